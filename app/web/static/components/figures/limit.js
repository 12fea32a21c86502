// A chart with a line to drag up and down, the curve or the cases that cross it, and what a loan is left with.
import { classes, h } from "../dom.js";
import { Mark, vars } from "./parts.js";
import { Handle, Ticks, Trace } from "./plot.js";

/** @import {LimitModel, Snapshot, Stock} from "./limit.d.ts" */

/** A tick so near the line would run into its value. */
const CROWDED = 0.16;

/**
 * @param {import("./chart.d.ts").ChartFigure} figure
 * @param {LimitModel} limit
 * @param {import("./model.js").Hands} hands
 */
export function Limit({ x_axis: xAxis, y_axis: yAxis, curve, point }, limit, hands) {
  const { snapshots, stock, unknown_from: unknownFrom } = limit;
  const level = point.y ?? 0;
  /** @type {[number, number][]} */
  const stretches = [[0, level], ...limit.moves];
  const drawStretch = ([left, y], index) =>
    h("i", { class: "limit-zone", style: vars({ left, right: stretches[index + 1]?.[0] ?? 1, y }) });
  const drawDot = ({ x, y, is_in_zone: isInZone }) =>
    h("i", { class: classes("plot-dot", isInZone && "state-broken"), style: vars({ x, y }) });
  const ticks = yAxis.ticks.filter(({ position }) => Math.abs(position - level) > CROWDED);
  return h(
    "div",
    { class: "plot-figure limit-figure" },
    h("div", { class: "plot-title" }, h("span", null, yAxis.label), h("b", null, point.label)),
    h(
      "div",
      { class: "plot" },
      h("div", { key: "zones" }, stretches.map(drawStretch)),
      h("span", { key: "zone", class: "limit-words" }, limit.zone),
      unknownFrom < 1 && h("b", { key: "unknown", class: "limit-unknown", style: vars({ left: unknownFrom }) }, "?"),
      Trace(curve),
      h(
        "div",
        { key: "cases" },
        limit.strokes.map((stroke) => drawStroke(stroke, level)),
        curve.filter((sample) => sample.is_in_zone || sample === curve.at(-1)).map(drawDot),
      ),
      h("b", { key: "value", class: "plot-y", style: vars({ at: level }) }, point.reading),
      Handle(point, limit.reach, hands),
      Ticks("x", xAxis.ticks),
      Ticks("y", ticks),
    ),
    stock &&
      h(
        "div",
        { class: "limit-account" },
        h("div", { class: "limit-snapshots" }, snapshots.map(drawSnapshot)),
        drawStock(stock),
      ),
  );
}

function drawStroke(/** @type {LimitModel["strokes"][0]} */ { x, start, end, state, is_pushed: isPushed }, level) {
  const draw = (name, from, to) =>
    h("i", { class: name, style: vars({ x, bottom: Math.min(from, to), top: Math.max(from, to) }) });
  return [draw(`limit-stroke state-${state}`, start, end), isPushed && draw("limit-stroke limit-pushed", end, level)];
}

function drawSnapshot(/** @type {Snapshot} */ snapshot) {
  const { id, label, state, share, worth, debt } = snapshot;
  const drawBar = (word, amount, size) => [
    h("span", null, word),
    h("div", { class: `limit-${word}`, style: vars({ size, limit: snapshot.limit_size }) }, h("i")),
    h("b", null, amount),
  ];
  return h(
    "div",
    { key: id, class: `limit-snapshot state-${state}` },
    h("div", { class: "limit-day" }, h("span", null, label), h("b", null, state === "broken" && Mark(state), share)),
    worth && [drawBar("worth", worth, snapshot.worth_size), drawBar("debt", debt, snapshot.debt_size)],
  );
}

function drawStock(/** @type {Stock} */ { total, kept, kept_label: keptLabel, lost_label: lostLabel }) {
  const drawThing = (_, index) => h("i", { style: vars({ kept: Math.max(0, Math.min(1, kept - index)) }) });
  return h(
    "div",
    { class: "limit-stock" },
    h("div", { "aria-hidden": true }, Array.from({ length: total }, drawThing)),
    h("div", null, h("b", null, keptLabel), h("b", null, lostLabel)),
  );
}
