import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Chart(_figure, _hands) {
  return h("div", { class: "chart-figure" });
}
