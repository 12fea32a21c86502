import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Hash(_figure, _hands) {
  return h("div", { class: "hash-figure" });
}
