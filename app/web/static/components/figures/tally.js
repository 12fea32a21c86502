// Columns that are stacked against a line, or piles side by side, with the members and gauges that fill them.
import { classes, h } from "../dom.js";
import { Balances } from "./balances.js";
import { House } from "./house.js";
import { Margin } from "./margin.js";
import { Knob, Mark, Part, Slider, vars } from "./parts.js";

/** @import {Column, Gauge, Member, Piles, Segment, TallyFigure} from "./tally.d.ts" */
/** @import {Hands} from "./model.js" */

const NODE_NAME = /^n\d+$/;

/** @type {import("./model.js").Painter<TallyFigure>} */
export function Tally({ columns, line, piles, members, gauges, margin, table, house }, hands) {
  if (margin) return Margin(margin, hands);
  if (table) return Balances(table, { columns, line }, hands);
  if (house) return House(house, hands);
  const areEqual = members.every((member) => member.amount === 1);
  return h(
    "div",
    { class: "tally-figure" },
    piles ? Yard(piles, hands) : Board(columns, line),
    members.length + gauges.length > 0 &&
      h(
        "div",
        { class: "tally-controls" },
        members.length > 0 &&
          h(
            "div",
            { class: "tally-members" },
            members.map((member) => Card(member, areEqual, hands)),
          ),
        gauges.map((gauge) => Meter(gauge, hands)),
      ),
  );
}

function Board(/** @type {Column[]} */ columns, /** @type {TallyFigure["line"]} */ line) {
  return h(
    "div",
    { class: "tally-board", style: vars({ columns: columns.length, "line-at": line.position }) },
    h("div", { key: "line", class: "tally-line" }),
    columns.map((column, index) => [Heading(column, index), Stack(column, index)]),
    h("div", { key: "legend", class: "tally-legend" }, h("b", null, line.label), h("span", null, line.note)),
  );
}

function Yard(/** @type {Piles} */ { title, members, are_racks: areRacks }, /** @type {Hands} */ hands) {
  return h(
    "div",
    { class: classes("tally-piles", areRacks && "racks"), style: vars({ columns: members.length }) },
    h("span", { key: "title", class: "tally-title" }, title),
    members.map((pile) =>
      Part(
        hands,
        pile,
        { class: "tally-pile" },
        h("div", { class: "tally-heap" }, Segments(pile.segments)),
        Label("strong", pile.label),
        h("small", null, pile.note),
      ),
    ),
  );
}

function Heading(/** @type {Column} */ { id, label, state, note, side }, index) {
  return h(
    "div",
    { key: `heading ${id}`, class: classes("tally-heading", `state-${state}`, side), style: vars({ index }) },
    h("span", null, label),
    h("b", null, note),
    Mark(state),
  );
}

function Stack(/** @type {Column} */ { id, segments, side }, index) {
  return h("div", { key: id, class: classes("tally-stack", side), style: vars({ index }) }, Segments(segments));
}

function Segments(/** @type {Segment[]} */ segments) {
  let reached = 0;
  const placed = segments.map((segment) => {
    const from = reached;
    reached += segment.size;
    return { ...segment, from };
  });
  placed.sort((one, other) => one.id.localeCompare(other.id));
  return placed.map(({ id: key, label, state, amount, from, size }) =>
    h(
      "div",
      { key, class: `tally-segment state-${state}`, style: vars({ from, size }) },
      h("div", null, Label("span", label), h("b", null, amount)),
    ),
  );
}

function Card(/** @type {Member} */ member, /** @type {boolean} */ areEqual, /** @type {Hands} */ hands) {
  return Part(
    hands,
    member,
    { class: "tally-member" },
    !areEqual && h("b", null, member.amount),
    Label(areEqual ? "strong" : "span", member.label),
    h("small", null, member.note),
  );
}

function Label(/** @type {string} */ tag, /** @type {string} */ label) {
  return h(tag, { translate: NODE_NAME.test(label) ? "no" : null }, label);
}

function Meter(/** @type {Gauge} */ { id, label, state, share, text, needed }, /** @type {Hands} */ hands) {
  const slider = Slider(hands, id);
  const notch = needed !== null && h("span", { class: "tally-notch", style: vars({ needed }) });
  return h(
    "div",
    { key: id, class: classes("tally-gauge", `state-${state}`, slider && "movable"), style: vars({ share }) },
    h("span", null, label),
    h("div", { class: "tally-track" }, h("i"), notch, slider && Knob(), slider),
    h("b", null, text),
  );
}
