import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Blocks(_figure, _hands) {
  return h("div", { class: "blocks-figure" });
}
