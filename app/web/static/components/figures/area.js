// A rectangle under a chart's curve, whose corner is dragged, and the cost of each portion that it buys.
import { classes, h } from "../dom.js";
import { Mark, vars } from "./parts.js";
import { Handle, Ticks, Trace } from "./plot.js";

/** @import {AreaModel, Patch} from "./area.d.ts" */

/**
 * @param {import("./chart.d.ts").ChartFigure} figure
 * @param {AreaModel} area
 * @param {import("./model.js").Hands} hands
 */
export function Area({ x_axis: xAxis, y_axis: yAxis, curve, point }, area, hands) {
  const [x, y] = area.first_corner;
  return h(
    "div",
    { class: classes("plot-figure", area.is_planned && "plot-planned") },
    h("div", { class: "plot-title" }, yAxis.label),
    h(
      "div",
      { class: "plot" },
      Trace(curve),
      area.patches.map(drawPatch),
      h("i", { key: "before", class: "plot-dot", style: vars({ x, y }) }),
      h("i", { key: "after", class: "plot-dot state-yours", style: vars({ x: point.x, y: point.y ?? 0 }) }),
      h(
        "div",
        { key: "notes", class: "area-notes" },
        area.notes.map(({ label, state }) => h("b", { class: `state-${state}` }, label)),
      ),
      h("span", { key: "axis", class: "area-axis" }, xAxis.label),
      Handle(point, area.reach, hands),
      Ticks("x", xAxis.ticks),
      Ticks("y", yAxis.ticks),
    ),
    area.portions_label &&
      h(
        "div",
        { class: "area-costs" },
        area.portions_label,
        h("div", { class: "area-portions" }, area.portions.map(drawPortion)),
      ),
  );
}

function drawPatch(/** @type {Patch} */ { id, label, state, note, left, right, bottom, top }) {
  return h(
    "div",
    { key: id, class: `area-patch state-${state}`, style: vars({ left, right, bottom, top }) },
    h("div", null, h("b", null, label), h("span", null, note)),
  );
}

function drawPortion(/** @type {AreaModel["portions"][0]} */ { id, label, state, size, note }) {
  return h(
    "div",
    { key: id, class: `state-${state}`, style: vars({ size }) },
    h("b", null, label),
    h("span", null, Mark(state), note),
  );
}
