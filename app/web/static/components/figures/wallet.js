import { h } from "../dom.js";

/** @type {import("./model.js").Painter<any>} */
export function Wallet(_figure, _hands) {
  return h("div", { class: "wallet-figure" });
}
