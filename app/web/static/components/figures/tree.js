import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Tree(_figure, _hands) {
  return h("div", { class: "tree-figure" });
}
