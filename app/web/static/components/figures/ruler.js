// The plain scale that some figures have below them.
import { h } from "../dom.js";
import { Knob, locate, Slider, vars } from "./parts.js";

/** @typedef {import("./model.js").Part & {text: string, position: number, stops: number}} RulerModel */

const MAX_TICKS = 16;

/**
 * @param {import("./model.js").Hands} hands
 * @param {RulerModel} ruler
 */
export function Ruler(hands, { id, label, text, position, stops }) {
  const control = hands.find(id);
  const at = locate(control ?? { value: position, least: 0, most: stops - 1 });
  const ticks = Array.from({ length: stops <= MAX_TICKS ? stops : 0 }, () => h("i"));
  return h(
    "div",
    { key: id, class: "ruler", style: vars({ at }) },
    h("div", { class: "ruler-words" }, h("span", null, label), h("b", null, text)),
    h(
      "div",
      { class: "ruler-track" },
      h("span", { class: "ruler-ticks" }, ticks),
      control && Knob(),
      Slider(hands, id),
    ),
  );
}
