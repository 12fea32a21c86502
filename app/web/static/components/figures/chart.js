// One curve, and a point to drag along it.
import { classes, h } from "../dom.js";
import { Area } from "./area.js";
import { Limit } from "./limit.js";
import { Knob, Slider, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {ChartFigure, Count, Tick} from "./chart.d.ts" */

const THINGS_ACROSS = 40;
/** A tick so near the zone's edge would run into its label. */
const CROWDED = 0.07;
/** The width of a digit on a phone, as a share of the horizontal axis. */
const LETTER = 0.03;

/** @type {import("./model.js").Painter<ChartFigure>} */
export function Chart(figure, hands) {
  if (figure.area) return Area(figure, figure.area, hands);
  if (figure.limit) return Limit(figure, figure.limit, hands);
  const { x_axis: xAxis, y_axis: yAxis, point, zone, count } = figure;
  const ticks = yAxis.ticks.filter((tick) => !zone || Math.abs(tick.position - zone.edge.position) > CROWDED);
  const isClear = ({ position, label }) =>
    Math.abs(position - point.x) > ((label.length + point.label.length + 2) * LETTER) / 2;
  const letters = Math.max(1, ...[...ticks, zone?.edge].map((tick) => tick?.label.length ?? 0));
  return h(
    "div",
    { class: classes("chart-figure", count && "with-count", !zone && "without-zone"), style: vars({ letters }) },
    h("div", { class: "chart-title" }, h("span", null, yAxis.label), zone?.label && ZoneName(zone.label)),
    h(
      "div",
      { class: "chart-plot" },
      ticks.map((tick) => Level(tick)),
      zone && Zone(zone),
      zone && Level(zone.edge, "edge"),
      h(
        "div",
        { class: "chart-scale" },
        figure.guides.map(Guide),
        Curve(figure),
        Point(point, hands),
        Slider(hands, point.id),
      ),
    ),
    h(
      "div",
      { class: "chart-ticks", "aria-hidden": true },
      xAxis.ticks.filter(isClear).map(({ position, label }) => h("span", { style: vars({ x: position }) }, label)),
      h("b", { style: vars({ x: point.x }) }, point.label),
    ),
    h("div", { class: "chart-axis" }, xAxis.label),
    count && Things(count),
    figure.ruler && Ruler(hands, figure.ruler),
  );
}

function Level(/** @type {Tick} */ { position, label }, name = "") {
  return h("div", { class: classes("chart-level", name), style: vars({ y: position }) }, h("span", null, label));
}

function Zone(/** @type {NonNullable<ChartFigure["zone"]>} */ { edge, is_below: isBelow }) {
  return h("div", { class: classes("chart-zone", !isBelow && "above"), style: vars({ y: edge.position }) });
}

/** It stands above the plot, since a zone may be thin, and the knob can be anywhere in it. */
const ZoneName = (/** @type {string} */ label) => h("b", { class: "chart-zone-name" }, label);

function Guide(/** @type {ChartFigure["guides"][0]} */ guide) {
  const { id, label, state, position, is_vertical: isVertical, is_labelled_left: isLeft } = guide;
  const name = classes("chart-guide", `state-${state}`, isVertical && "vertical", isLeft && "left");
  return h("div", { key: id, class: name, style: vars({ at: position }) }, h("span", null, label));
}

function Curve(/** @type {ChartFigure} */ { curve: samples, has_stops: hasStops }) {
  const locate = ({ x, y }) => `${x} ${1 - y}`;
  const trace = (chosen) => chosen.map((sample) => `M${locate(sample)}h0`).join("");
  const inside = samples.filter((sample) => sample.is_in_zone);
  const outside = samples.filter((sample) => !sample.is_in_zone);
  const steps = samples.slice(1).map((end, index) => [samples[index], end]);
  const join = (isInside) =>
    steps
      .filter(([start, end]) => (start.is_in_zone && end.is_in_zone) === isInside)
      .map(([start, end]) => `M${locate(start)}L${locate(end)}`)
      .join("");
  return h(
    "svg",
    { class: "chart-curve", viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": true },
    h("path", { d: join(false) }),
    h("path", { class: "inside", d: join(true) }),
    hasStops && h("path", { class: "dots", d: trace(outside) }),
    hasStops && h("path", { class: "dots inside", d: trace(inside) }),
  );
}

function Point(/** @type {ChartFigure["point"]} */ { id, x, y, reading }, hands) {
  return h(
    "div",
    { class: classes("chart-point", x > 0.7 && "flipped"), style: vars({ x, y: y ?? 0.5 }) },
    hands.find(id) ? Knob() : h("i"),
    h("b", null, reading),
  );
}

function Things(/** @type {Count} */ { marked, total, number, label }) {
  const rows = Math.ceil(total / THINGS_ACROSS);
  const lines = Array.from({ length: rows }, (_, row) => `M0 ${row}h${THINGS_ACROSS - 0.5}`);
  const dots = marked.map((index) => `M${index % THINGS_ACROSS} ${Math.floor(index / THINGS_ACROSS)}h0`);
  return h(
    "div",
    { class: classes("chart-count", marked.length ? "state-broken" : "state-holds") },
    h("div", null, h("b", null, number), ` ${label}`),
    h(
      "svg",
      { viewBox: `-1 -1 ${THINGS_ACROSS + 1} ${rows + 1}`, "aria-hidden": true },
      h("path", { class: "all", d: lines.join("") }),
      h("path", { d: dots.join("") }),
    ),
  );
}
