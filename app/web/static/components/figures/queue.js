// Bars in a box and below it, which overtake each other.
import { classes, h } from "../dom.js";
import { Channel } from "./channel.js";
import { Futures } from "./futures.js";
import { Knob, Mark, Part, Slider, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {QueueFigure, Row} from "./queue.d.ts" */

// Heights, in rows of the box.
const TITLE = 0.5;
const FOOT = 0.15;
const HEADING = 0.65;
const OUTER_ROW = 0.76;
// Widths on a phone, as shares of the longest bar.
const FITS_AMOUNT = 0.16;
const PER_LETTER = 0.029;
const UNDER_KNOB = 0.04;
/** A longer bar leaves no room for its note after it. */
const CROWDS_NOTE = 0.7;

/** @type {import("./model.js").Painter<QueueFigure>} */
export function Queue(figure, hands) {
  if (figure.channel) return Channel(figure.channel, figure, hands);
  if (figure.futures) return Futures(figure.futures, figure, hands);
  const { box, room, inside, outside, track, limit, slots, ruler } = figure;
  const isOpen = Boolean(track && hands.find(track.control));
  const boxHeight = TITLE + room + FOOT;
  const total = boxHeight + HEADING + outside.length * OUTER_ROW;
  const span = (top, height) => ({ top: top / total, height: height / total });
  const rows = [
    ...inside.map((row, index) => ({ row, area: span(TITLE + index, 1) })),
    ...outside.map((row, index) => ({ row, area: span(boxHeight + HEADING + index * OUTER_ROW, OUTER_ROW) })),
  ];
  rows.sort((one, other) => one.row.id.localeCompare(other.row.id));
  return h(
    "div",
    { class: "queue-figure" },
    slots.length > 0 &&
      h(
        "div",
        { class: "queue-slots" },
        slots.map((slot) => Slot(slot, hands)),
      ),
    h(
      "div",
      { key: "board", class: classes("queue-board", limit !== null && "has-limit") },
      h(
        "div",
        { class: `queue-box state-${box.state}`, style: vars(span(0, boxHeight)) },
        h("b", null, box.label, box.state === "holds" && Mark(box.state)),
      ),
      h(
        "div",
        { class: "queue-heading", style: vars(span(boxHeight, HEADING)) },
        h("b", null, figure.outside_label),
        h("span", null, figure.legend),
      ),
      h(
        "div",
        { class: "queue-rows" },
        rows.map(({ row, area }) => Bar(row, area, row.id === track?.row && isOpen)),
        limit !== null &&
          h("div", {
            key: "limit",
            class: "queue-limit",
            style: vars({ limit, ...span(TITLE, total - TITLE - OUTER_ROW / 2) }),
          }),
        track &&
          h(
            "div",
            { key: "track", class: "queue-track", style: vars({ least: track.least, most: track.most }) },
            Slider(hands, track.control),
          ),
      ),
    ),
    ruler && Ruler(hands, ruler),
  );
}

function Slot(/** @type {QueueFigure["slots"][number]} */ slot, hands) {
  return Part(hands, slot, { class: "queue-slot" }, h("b", null, slot.label), h("span", null, slot.note));
}

function Bar(/** @type {Row} */ { id, label, state, size, amount, note, extra, seats }, area, isMovable) {
  const free = size - (isMovable ? UNDER_KNOB : 0);
  const fitsAmount = free >= FITS_AMOUNT;
  const isNoteInside = size > CROWDS_NOTE;
  const fitsLabel = isNoteInside || free >= FITS_AMOUNT + label.length * PER_LETTER;
  return h(
    "div",
    {
      key: id,
      class: classes("queue-row", `state-${state}`, isMovable && "movable"),
      style: vars({ ...area, size, extra }),
    },
    h(
      "div",
      { class: "queue-bar" },
      h("div", null, fitsLabel && h("span", null, label), isNoteInside && h("em", null, note)),
      h("b", null, fitsAmount && amount),
    ),
    extra > 0 && h("i", { class: "queue-extra" }),
    h(
      "div",
      { key: "words", class: "queue-words" },
      !fitsLabel && label && h("span", null, fitsAmount || !amount ? label : `${label}:`),
      !fitsAmount && h("b", null, amount),
      !isNoteInside && note && h("em", null, note),
    ),
    seats.length > 0 &&
      h(
        "div",
        { key: "seats", class: "queue-seats" },
        seats.map((seat) => h("i", { class: `state-${seat}` })),
      ),
    isMovable && Knob(),
  );
}
