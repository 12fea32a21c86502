// Recovery phrases with the accounts that follow from each, and the lines by which a thief reaches them.
import { classes, h } from "../dom.js";
import { Mark, Part } from "./parts.js";

/** @import {Hands} from "./model.js" */
/** @import {Phrase, Purse, Ring} from "./keyring.d.ts" */

const WORDS = 12;

/**
 * @param {Purse} purse
 * @param {Hands} hands
 */
function Account(purse, hands) {
  return Part(hands, purse, { class: "keyring-account" }, h("b", null, purse.label), h("small", null, purse.coins));
}

function Secret(/** @type {Phrase} */ { label, state, marks }) {
  const words = Array.from({ length: WORDS }, () => h("i", null));
  return h(
    "div",
    { class: "keyring-phrase" },
    h("b", null, Mark(state), ` ${label}`),
    h("span", { class: "keyring-words", "aria-hidden": true }, words),
    h(
      "span",
      { class: "keyring-marks" },
      marks.map((mark) => h("small", null, mark)),
    ),
  );
}

/**
 * @param {Ring} keyring
 * @param {Hands} hands
 */
export function Keyring({ thief, phrases }, hands) {
  const lastKnown = phrases.map((phrase) => phrase.state).lastIndexOf("broken");
  const drawBranch = (/** @type {Phrase} */ phrase, /** @type {number} */ index) =>
    h(
      "div",
      {
        key: phrase.id,
        class: classes("keyring-branch", `state-${phrase.state}`, index < lastKnown && "keyring-passed"),
      },
      Secret(phrase),
      h(
        "div",
        { class: "keyring-accounts" },
        phrase.accounts.map((account) => h("div", { class: "keyring-twig" }, Account(account, hands))),
      ),
    );
  return h(
    "div",
    { class: "wallet-figure keyring" },
    h("div", { class: "keyring-thief state-broken" }, h("b", null, thief.label), h("small", null, thief.coins)),
    phrases.map(drawBranch),
  );
}
