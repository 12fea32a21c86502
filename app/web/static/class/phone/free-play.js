// All controls on one page, for a class without a plan.
import { byId, h, plural } from "../../components/dom.js";
import { Mining, Withholding } from "../mining.js";
import { forgetPlaces } from "../places.js";
import { store } from "../state.js";
import { MiningBar } from "./mining.js";
import { Network } from "./network.js";
import { canPay, OwnPayments, PayForm } from "./paying.js";
import { Purse } from "./purse.js";
import { WarGame } from "./war-game.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function FreePlay(state) {
  const me = state.seen;
  return [
    Purse(me),
    me.game && WarGame(state),
    Mining(me),
    Network(state, me),
    PayForm(state),
    OwnPayments(me),
    OwnBlocks(me),
    MiningBar(state, canPay(me) && h("button", { id: "go", type: "button", onclick: goToPayment }, "Pay")),
  ];
}

function OwnBlocks(me) {
  const text = `You have ${plural(me.blocks, "block")} on the chain, each with new coins.`;
  return h("section", { key: "blocks" }, h("h2", null, "Your blocks"), h("p", { id: "blocks" }, text), Withholding(me));
}

function goToPayment() {
  forgetPlaces("recipients");
  store.update({});
  byId("recipients").querySelector("button")?.focus({ preventScroll: true, focusVisible: false });
  byId("pay").scrollIntoView();
}
