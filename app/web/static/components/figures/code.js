import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Code(_figure, _hands) {
  return h("div", { class: "code-figure" });
}
