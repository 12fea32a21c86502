import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Tally(_figure, _hands) {
  return h("div", { class: "tally-figure" });
}
