// Futures: a row of blocks for each, and how it ends.
import { h } from "../dom.js";
import { Mark, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {QueueFigure} from "./queue.d.ts" */
/** @import {Hands, State} from "./model.js" */

/**
 * @param {import("./futures.d.ts").FuturesModel} futures
 * @param {QueueFigure} figure
 * @param {Hands} hands
 */
export function Futures(futures, { box, ruler }, hands) {
  const { rows, key, deadline } = futures;
  const drawRow = ({ id, label, state, blocks }) =>
    h(
      "div",
      { key: id, class: `futures-row state-${state}` },
      h("div", { class: "futures-blocks", "aria-hidden": true }, blocks.map(Block)),
      h("b", null, label),
    );
  const drawMeaning = ({ label, state }) =>
    h("span", null, h("span", { "aria-hidden": true }, Block(state)), h("span", null, label));
  return h(
    "div",
    { class: "futures", style: vars({ columns: rows[0].blocks.length, deadline: deadline ?? 0 }) },
    h("div", { class: "futures-heading" }, h("b", null, box.label), h("span", null, futures.deadline_label)),
    h(
      "div",
      { class: "futures-rows" },
      rows.map(drawRow),
      deadline !== null && h("i", { key: "deadline", class: "futures-deadline" }),
    ),
    h("div", { class: "futures-key" }, key.map(drawMeaning)),
    ruler && Ruler(hands, ruler),
  );
}

function Block(/** @type {State} */ state) {
  return h("i", { class: `futures-block state-${state}` }, state !== "pending" && Mark(state));
}
