// Crowds of drawn cases, and the average loss above each place of a ruler.
import { classes, h } from "../dom.js";
import { Mark, Sentence, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {Crowd, MarginModel} from "./margin.d.ts" */

/** How many times as wide as high the dots of all crowds are together. */
const SHAPES = { 1: 4, 2: 1 };

export function Margin(/** @type {MarginModel} */ margin, /** @type {import("./model.js").Hands} */ hands) {
  const { crowds, title, causes, cut, scale, ruler } = margin;
  return h(
    "div",
    { class: "margin-figure" },
    h(
      "div",
      { class: "margin-crowds" },
      crowds.map((crowd, index) => Cases(crowd, index, SHAPES[crowds.length])),
    ),
    h(
      "div",
      { class: "margin-losses" },
      h(
        "div",
        { class: "margin-legend" },
        h("b", null, `${title}:`),
        causes.map((cause, index) => h("span", null, h("i", { class: `margin-cause-${index}` }), cause)),
        scale && h("span", null, cut.length > 0 && h("i", { class: "margin-cut" }), scale),
      ),
      Chart(margin),
      Ruler(hands, ruler),
    ),
  );
}

function Cases(/** @type {Crowd} */ { id, label, note, sizes, hits, outcome, working, loss }, index, shape) {
  const columns = Math.ceil(Math.sqrt(sizes.length * shape));
  const rows = Math.ceil(sizes.length / columns);
  return h(
    "div",
    { key: id, class: classes("margin-crowd", index ? "second" : "first", hits.length > 0 && "has-hits") },
    h("b", null, label),
    h("small", null, note),
    h(
      "div",
      { class: "margin-dots", style: vars({ columns, rows }), "aria-hidden": true },
      sizes.map((size, at) => h("i", { class: classes(hits.includes(at) && "hit"), style: vars({ size }) })),
    ),
    h("b", { class: "margin-outcome" }, outcome),
    h("small", null, Sentence(working + loss)),
  );
}

function Chart(/** @type {MarginModel} */ { bars, cut, band, ruler }) {
  const { stops, position } = ruler;
  const { first, last } = band ?? { first: 0, last: 0 };
  const drawBar = (heights, stop) =>
    h(
      "div",
      { class: classes("margin-bar", stop === position && "chosen") },
      heights.map((height, index) => height > 0 && h("i", { class: `margin-cause-${index}`, style: vars({ height }) })),
      cut.includes(stop) && h("i", { key: "cut", class: "margin-cut" }),
    );
  return h(
    "div",
    { class: "margin-chart", style: vars({ stops, first, last }) },
    h("div", { class: "margin-band-words" }, band && h("b", null, Mark("holds"), " ", band.label)),
    h(
      "div",
      { class: classes("margin-bars", bars.length === 0 && "unknown") },
      band && h("div", { key: "band", class: "margin-band" }),
      bars.length ? bars.map(drawBar) : h("b", null, "?"),
    ),
  );
}
