import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Flows(_figure, _hands) {
  return h("div", { class: "flows-figure" });
}
