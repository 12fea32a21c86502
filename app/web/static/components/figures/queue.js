import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Queue(_figure, _hands) {
  return h("div", { class: "queue-figure" });
}
