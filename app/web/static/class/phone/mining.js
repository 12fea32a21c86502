// The mining race.
import { h } from "../../components/dom.js";
import { MineButton, Mining, Tries, Withholding } from "../mining.js";
import { Network } from "./network.js";
import { OwnPayments, PayForm } from "./paying.js";
import { Purse } from "./purse.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnMining(state) {
  const me = state.seen;
  const offers = (control) => me.stage.controls.includes(control);
  return [
    Purse(me),
    Mining(me),
    offers("secret-blocks") && Withholding(me),
    (me.is_withholding || !me.mining) && Network(state, me),
    offers("paying") && [PayForm(state), OwnPayments(me)],
    MiningBar(state),
  ];
}

/**
 * Stays below the thumb.
 * @param {State} state
 */
export function MiningBar(state, ...buttons) {
  return h("nav", { id: "deeds" }, Tries(state.seen), h("div", { class: "row" }, MineButton(state), buttons));
}
