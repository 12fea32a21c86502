// What the charts share whose point is dragged within a part of the plot.
import { classes, h } from "../dom.js";
import { Knob, Slider, vars } from "./parts.js";

/** @import {ChartFigure} from "./chart.d.ts" */

/** The curve as one line. */
export function Trace(/** @type {ChartFigure["curve"]} */ curve) {
  return h(
    "svg",
    {
      key: "trace",
      class: "chart-curve plot-trace",
      viewBox: "0 0 1 1",
      preserveAspectRatio: "none",
      "aria-hidden": true,
    },
    h("polyline", { points: curve.map(({ x, y }) => `${x},${1 - y}`).join(" ") }),
  );
}

/**
 * The labels of an axis, beside the plot.
 * @param {"x" | "y"} axis
 * @param {import("./chart.d.ts").Tick[]} ticks
 */
export function Ticks(axis, ticks) {
  return ticks.map(({ position, label }) => h("span", { class: `plot-${axis}`, style: vars({ at: position }) }, label));
}

/**
 * The point's knob, and its slider from one end of its reach to the other.
 * @param {ChartFigure["point"]} point
 * @param {[number, number]} reach
 * @param {import("./model.js").Hands} hands
 */
export function Handle({ id, x, y }, [first, last], hands) {
  const drag = hands.find(id);
  return (
    drag && [
      Knob({ class: classes("plot-knob", drag.is_vertical && "vertical"), style: vars({ x, y: y ?? 0 }) }),
      Slider(hands, id, { class: "plot-slider", style: vars({ first, last }) }),
    ]
  );
}
