// Amounts as lengths in a wallet: bars, and the scale on which one is dragged.
import { h } from "../dom.js";
import { Knob, locate, Slider, vars } from "./parts.js";

/** @import {Hands} from "./model.js" */
/** @import {Bar} from "./wallet.d.ts" */

const AMOUNT = "amount";

export function Bars(/** @type {Bar[]} */ bars) {
  const cells = bars.map(({ label, state, share, amount }) => [
    h("span", null, label),
    h("span", { class: `wallet-track state-${state}`, style: vars({ share }) }),
    h("b", null, amount),
  ]);
  return bars.length > 0 && h("span", { key: "bars", class: "wallet-bars" }, cells);
}

export function Scale(/** @type {Hands} */ hands) {
  const drag = hands.find(AMOUNT);
  if (!drag) return null;
  return h(
    "div",
    { key: AMOUNT, class: "wallet-amount", style: vars({ at: locate(drag) }) },
    h("div", { class: "wallet-limit" }, h("span", null, drag.label), h("b", null, drag.text)),
    h("div", { class: "wallet-scale" }, Knob(), Slider(hands, AMOUNT)),
  );
}
