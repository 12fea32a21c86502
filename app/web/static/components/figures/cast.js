// Parties as little pictures, on a grid whose even rows and columns hold the arrows between neighbours.
import { classes, h } from "../dom.js";
import { Icon } from "./icons.js";
import { Mark, Part, Sentence } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {Child} from "../dom.js" */
/** @import {CastModel, Link, Member} from "./cast.d.ts" */
/** @import {Hands} from "./model.js" */
/** @typedef {{row: number, column: number, span: number}} Cell */

const toStyle = (/** @type {Cell} */ { row, column, span }) => `grid-area: ${row} / ${column} / auto / span ${span}`;

/** @returns {Cell} */
function findCell(/** @type {string[][]} */ seats, /** @type {string} */ id) {
  const row = seats.findIndex((ids) => ids.includes(id));
  const first = seats[row].indexOf(id);
  return { row: 2 * row + 1, column: 2 * first + 1, span: 2 * (seats[row].lastIndexOf(id) - first) + 1 };
}

/**
 * @param {CastModel} cast
 * @param {Hands} hands
 */
export function Cast({ members, links, seats, ruler }, hands) {
  /** @type {Map<string, Child[]>} */
  const gaps = new Map();
  const joinedColumns = new Set();
  for (const link of links) {
    const { gap, heading } = findWay(findCell(seats, link.source), findCell(seats, link.target));
    gaps.set(toStyle(gap), [...(gaps.get(toStyle(gap)) ?? []), Arrow(link, heading, members)]);
    joinedColumns.add(gap.column);
  }
  const sizeGap = (column) => (joinedColumns.has(column) ? "var(--way)" : "0.6rem");
  const columns = seats[0].map((_, index) => `${index ? sizeGap(2 * index) : ""} minmax(min-content, 1fr)`);
  return h(
    "div",
    { class: "cast" },
    h(
      "div",
      { class: "cast-room" },
      h(
        "div",
        {
          class: classes("cast-stage", seats.length > 1 ? "cast-rows" : "cast-row", `cast-of-${seats[0].length}`),
          style: `grid-template-columns: ${columns.join(" ")}`,
        },
        members.map((member) => Party(hands, member, findCell(seats, member.id))),
        [...gaps].map(([style, arrows]) => h("div", { key: style, class: "cast-gap", style }, arrows)),
      ),
    ),
    ruler && Ruler(hands, ruler),
  );
}

/** Return the cell between two neighbours, and where an arrow in it points. */
function findWay(/** @type {Cell} */ source, /** @type {Cell} */ target) {
  if (source.row === target.row) {
    const gap = { row: source.row, column: (source.column + target.column) / 2, span: 1 };
    return { gap, heading: source.column < target.column ? "right" : "left" };
  }
  const gap = { row: 2, column: Math.max(source.column, target.column), span: 1 };
  return { gap, heading: source.row < target.row ? "down" : "up" };
}

/**
 * @param {Hands} hands
 * @param {Member} member
 * @param {Cell} seat
 */
function Party(hands, member, seat) {
  const { label, icon, note, state, is_chosen: isChosen } = member;
  const props = {
    class: classes("cast-party", seat.span > 1 && "cast-broad", isChosen && "cast-chosen"),
    style: toStyle(seat),
    "aria-label": hands.find(member.id) && [label, note].filter(Boolean).join(", "),
  };
  return Part(
    hands,
    member,
    props,
    h("span", { class: "cast-picture" }, Icon(icon)),
    h(
      "span",
      { class: "cast-words" },
      h("b", null, state === "broken" && Mark(state), Sentence(label)),
      note && h("small", null, Sentence(note)),
    ),
    isChosen && h("span", { class: "cast-choice" }, "chosen"),
  );
}

/**
 * @param {Link} link
 * @param {string} heading
 * @param {Member[]} members
 */
function Arrow({ id, label, note, state, source, target }, heading, members) {
  const name = (memberId) => members.find((member) => member.id === memberId)?.label;
  const isLevel = heading === "left" || heading === "right";
  return h(
    "div",
    {
      key: id,
      class: `cast-arrow cast-${heading} ${isLevel ? "cast-level" : "cast-upright"} state-${state}`,
      role: "group",
      "aria-label": `From ${name(source)} to ${name(target)}`,
    },
    h("i", { class: "cast-tail" }),
    h(
      "span",
      { class: "cast-words" },
      h("b", null, state === "broken" && Mark(state), Sentence(label)),
      note && h("small", null, Sentence(note)),
    ),
    h("i", { class: "cast-shaft" }),
  );
}
