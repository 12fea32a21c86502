// A token's table, and below it each holder's share of the total.
import { classes, h } from "../dom.js";
import { Knob, Part, Slider, vars } from "./parts.js";

/** @import {Balance, Table} from "./balances.d.ts" */
/** @import {Hands} from "./model.js" */
/** @import {Column, TallyFigure} from "./tally.d.ts" */

/**
 * @param {Table} table
 * @param {Pick<TallyFigure, "columns" | "line">} figure
 * @param {Hands} hands
 */
export function Balances(table, { columns, line }, hands) {
  const { title, power, minter, rows, total, tabs } = table;
  return h(
    "div",
    { class: classes("balances-figure", table.is_planned && "balances-planned") },
    tabs.length > 0 &&
      h(
        "div",
        { class: "balances-tabs" },
        tabs.map((tab) => Part(hands, tab, null, tab.label)),
      ),
    h(
      "div",
      { key: "table", class: "balances-table" },
      h("b", { class: "balances-title" }, title),
      h(
        "div",
        { class: "balances-row heading" },
        h("span", null, `${power} `, h("b", { class: `state-${minter.state}` }, minter.label)),
        h("span", null, "tokens"),
        h("span", null, "share"),
      ),
      rows.map((row) => Row(row, table.handle?.row === row.id ? table.handle : null, hands)),
      h(
        "div",
        { key: "total", class: "balances-row total" },
        h("b", null, total.label),
        h("b", null, total.amount),
        h("span", null, total.share),
      ),
    ),
    h(
      "div",
      { key: "shares", class: "balances-shares", style: vars({ at: line.position }) },
      h("div", { class: "balances-legend" }, h("span", null, line.note), h("b", null, line.label)),
      columns.map(Shares),
    ),
  );
}

/**
 * @param {Balance} row
 * @param {Table["handle"]} handle
 * @param {Hands} hands
 */
function Row({ id, label, state, amount, share, size, change }, handle, hands) {
  const slider = handle && Slider(hands, handle.control);
  return h(
    "div",
    { key: id, class: `balances-row state-${state}`, style: vars({ size, change: Math.abs(change) }) },
    h("b", null, label),
    h(
      "div",
      { class: "balances-bar" },
      size > 0 && h("i", { key: "kept" }),
      change !== 0 && h("i", { key: "change", class: change > 0 ? "added" : "taken" }),
      slider && Knob(),
      slider && h("div", { key: "track", style: vars({ least: handle.least, most: handle.most }) }, slider),
    ),
    h("b", null, amount),
    h("span", null, share),
  );
}

function Shares(/** @type {Column} */ { id, label, note, segments }) {
  const drawSegment = ({ id: key, label: name, state, size, amount }) =>
    h(
      "div",
      { key, class: `state-${state}`, style: vars({ size }) },
      h("b", null, h("span", null, name), h("span", null, ` ${amount}`)),
    );
  return [
    h("span", { key: `label ${id}` }, label),
    h(
      "div",
      { key: id, class: "balances-stack" },
      segments.length > 0 ? segments.map(drawSegment) : h("span", null, note),
    ),
  ];
}
