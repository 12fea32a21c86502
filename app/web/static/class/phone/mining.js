// The mining race.
import { h } from "../../components/dom.js";
import { MineButton, Mining, Tries } from "../mining.js";
import { Purse } from "./purse.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnMining(state) {
  return [Purse(state.seen), Mining(state.seen), MiningBar(state)];
}

/**
 * Stays below the thumb.
 * @param {State} state
 */
export function MiningBar(state, ...buttons) {
  return h("nav", { id: "deeds" }, Tries(state.seen), h("div", { class: "row" }, MineButton(state), buttons));
}
