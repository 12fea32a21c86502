// A wallet: its card, a message, and below them the replies and rows, or the sheet on which one signs.
import { classes, h } from "../dom.js";
import { Cheque } from "./cheque.js";
import { Keyring } from "./keyring.js";
import { Mark, Part, Sentence, Verbatim, vars } from "./parts.js";
import { Bars, Scale } from "./wallet_bars.js";

/** @import {Hands} from "./model.js" */
/** @import {AddressLine, Asset, Message, Review, Row, WalletFigure} from "./wallet.d.ts" */

/** Digits on wheels, which turn when the number changes. They are keyed by their place. */
function Counter(/** @type {string} */ number) {
  const wheels = [...number].map((digit, index) => {
    const key = number.length - index;
    return h(
      "span",
      digit === " " ? { key, class: "wallet-space" } : { key, class: "wallet-wheel", style: vars({ digit }) },
    );
  });
  return h("span", { class: "wallet-counter", role: "img", "aria-label": number }, wheels);
}

function Balance(/** @type {Asset} */ { id, label, whole, fraction, change }) {
  return h(
    "div",
    { key: id, class: "wallet-asset" },
    h("span", { class: "wallet-number" }, Counter(whole), h("span", { class: "wallet-fraction" }, fraction)),
    h("span", { class: "wallet-unit" }, label, change && h("b", { key: change, class: "wallet-change" }, change)),
  );
}

function Card(/** @type {WalletFigure} */ { title, assets }) {
  return h(
    "div",
    { key: "card", class: "wallet-card" },
    h("div", { class: "wallet-title" }, title),
    h("div", { class: "wallet-assets" }, assets.map(Balance)),
  );
}

function Bubble(/** @type {Message} */ { label, state, text, address }) {
  return h(
    "div",
    { key: `message ${text}`, class: `wallet-message state-${state}` },
    h("b", null, label),
    h("div", null, text),
    address && Verbatim(address, { class: "wallet-address" }),
  );
}

/**
 * @param {Row} row
 * @param {Hands} hands
 */
function Entry(row, hands) {
  return Part(
    hands,
    row,
    { class: "wallet-row" },
    row.is_named ? h("b", null, row.party) : Verbatim(row.party),
    h("b", { class: "wallet-what" }, row.what),
    h("span", { class: "wallet-note" }, Mark(row.state), [row.label, row.note].filter(Boolean).join(" · ")),
    row.verb && h("span", { class: "wallet-verb" }, row.verb),
    Bars(row.bars),
  );
}

/**
 * @param {WalletFigure} figure
 * @param {Hands} hands
 */
function List({ heading, rows }, hands) {
  return h(
    "div",
    { key: "list", class: "wallet-list" },
    h("div", { class: "wallet-heading" }, heading),
    rows.map((row) => Entry(row, hands)),
    rows.length === 0 && h("div", { class: "wallet-empty" }, "Nothing so far"),
    Scale(hands),
  );
}

function Address(/** @type {AddressLine} */ { label, start, difference, end }) {
  const parts = difference ? [h("span", null, start), h("mark", null, difference), h("span", null, end)] : start;
  return [h("span", { class: "wallet-source" }, label), Verbatim(parts, { class: difference && "wallet-bracketed" })];
}

function Caution({ text, is_serious: isSerious }) {
  return h("div", { class: classes("wallet-warning", isSerious && "wallet-serious") }, Sentence(text));
}

/**
 * @param {Review} review
 * @param {Hands} hands
 */
function Sheet({ title, effects, balance, warnings, addresses, bars }, hands) {
  return h(
    "div",
    { key: "sheet", class: "wallet-sheet", role: "status" },
    h("div", { class: "wallet-heading" }, h("span", null, title), h("span", null, balance)),
    h(
      "div",
      { class: "wallet-effects" },
      effects.map((effect) => h("div", null, Sentence(effect))),
    ),
    warnings.slice(0, 1).map(Caution),
    addresses.length > 0 && h("div", { key: "addresses", class: "wallet-addresses" }, addresses.map(Address)),
    warnings.slice(1).map(Caution),
    Bars(bars),
    Scale(hands),
  );
}

/** @type {import("./model.js").Painter<WalletFigure>} */
export function Wallet(figure, hands) {
  const { message, replies, review, cheque, keyring } = figure;
  if (cheque) return Cheque(cheque, hands);
  if (keyring) return Keyring(keyring, hands);
  if (!figure.title) return h("div", { class: "wallet-figure wallet-charted" }, List(figure, hands));
  const buttons = replies.map((reply) => Part(hands, reply, { class: "wallet-reply" }, reply.label));
  return h(
    "div",
    { class: classes("wallet-figure", review && "wallet-signing") },
    h(
      "div",
      { key: "top", class: "wallet-top" },
      Card(figure),
      message && Bubble(message),
      buttons.length > 0 && h("div", { key: "replies", class: "wallet-replies" }, buttons),
    ),
    review ? Sheet(review, hands) : figure.heading && List(figure, hands),
  );
}
