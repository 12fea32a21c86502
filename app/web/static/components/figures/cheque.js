// A payment as a signed paper: what it says, what it is signed with, and the verdict.
import { h } from "../dom.js";
import { Mark, Part } from "./parts.js";
import { Scale } from "./wallet_bars.js";

/** @import {Hands} from "./model.js" */
/** @import {Line, Paper, Signer} from "./cheque.d.ts" */

/**
 * @param {Line} line
 * @param {Hands} hands
 */
function Written(line, hands) {
  const change = hands.find(line.id) && h("span", { class: "cheque-change" }, "change");
  return Part(hands, line, { class: "cheque-line" }, h("small", null, line.label), h("b", null, line.value), change);
}

function Seal(/** @type {string} */ bits) {
  const cells = [...bits].map((bit) => h("i", { class: bit === "1" && "cheque-set" }));
  return h(
    "div",
    { class: "cheque-signature" },
    h("span", { class: "cheque-seal", "aria-hidden": true }, cells),
    h("small", null, bits ? "Signature" : "Not signed yet"),
  );
}

/**
 * @param {Signer} signer
 * @param {Hands} hands
 */
function Tool(signer, hands) {
  return Part(
    hands,
    signer,
    { class: "cheque-signer" },
    h("span", { class: `cheque-shape cheque-${signer.shape}` }),
    h("b", null, signer.label),
    signer.note && h("small", null, signer.note),
  );
}

function Verdict(/** @type {Line} */ { label, state, value }) {
  return h(
    "div",
    { class: `cheque-verdict state-${state}` },
    h("span", null, label),
    h("b", null, Mark(state), ` ${value}`),
  );
}

/**
 * @param {Paper} cheque
 * @param {Hands} hands
 */
export function Cheque({ lines, bits, signers, verdict }, hands) {
  const written = lines.map((line) => Written(line, hands));
  const tools = signers.map((signer) => Tool(signer, hands));
  const paper = h("div", { class: "cheque-paper" }, h("div", { class: "cheque-lines" }, written), Seal(bits));
  return h(
    "div",
    { class: "wallet-figure cheque" },
    h("div", { class: "wallet-top" }, paper, Scale(hands)),
    h("div", { class: "wallet-top" }, h("div", { class: "cheque-signers" }, tools), Verdict(verdict)),
  );
}
