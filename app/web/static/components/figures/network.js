import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Network(_figure, _hands) {
  return h("div", { class: "network-figure" });
}
