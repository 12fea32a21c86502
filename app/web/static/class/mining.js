// Mining on a phone. The server announces the next hashes, so each tap shows its own at once. The taps are then sent in
// batches, and only the server says who has won. Its answer also has any other news, so a phone that taps needn't ask.
import { byId, classes, h, plural } from "../components/dom.js";
import { Notice } from "../components/form.js";
import { act, post, postAndLoad, request, showMessage } from "./api.js";
import { Action } from "./sections.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

/** The longest that taps wait. They usually go earlier, when the page is due to be loaded. */
const BATCH_MS = 2500;
const SHOWN_MS = 6000;
const SPARE_TAPS = 2;
const NEWS_S = 6;

const taps = {
  /** The text that is being hashed, and the number of the last try that a tap has shown. */
  prefix: "",
  tries: 0,
  unsent: 0,
  /** The time up to which the allowance of taps is used, counted as the server does. */
  spentUntilMs: 0,
  /** @type {string[]} The hashes of the latest tap, and their target. */
  hashes: [],
  target: "",
  /** What the last of them is the hash of. */
  shown: { prefix: "", nonce: 0 },
  remark: "",
  isSending: false,
  batchTimer: 0,
  hideTimer: 0,
};

const wins = (hash) => hash.slice(0, taps.target.length) < taps.target;
const formatCount = (count) => count.toLocaleString("en");

function show(changes) {
  Object.assign(taps, changes);
  clearTimeout(taps.hideTimer);
  taps.hideTimer = setTimeout(() => {
    Object.assign(taps, { hashes: [], remark: "" });
    store.update({});
  }, SHOWN_MS);
  store.update(store.state.message?.near === "mine" ? { message: null } : {});
}

function tap() {
  const { mining } = store.state.seen;
  const nowMs = performance.now();
  const everyMs = 1000 / mining.taps_per_s;
  const spentUntilMs = Math.max(taps.spentUntilMs, nowMs - SPARE_TAPS * everyMs) + everyMs;
  if (spentUntilMs > nowMs) return; // it would not count
  if (taps.prefix !== mining.prefix) Object.assign(taps, { tries: 0, unsent: 0 }); // those were misses on an old text
  const first = Math.max(0, taps.tries - mining.tries);
  const hashes = mining.upcoming.slice(first, first + mining.hashes_per_tap);
  const tries = mining.tries + first + hashes.length;
  const { prefix, target } = mining;
  show({
    prefix,
    target,
    shown: { prefix, nonce: tries },
    tries,
    hashes,
    spentUntilMs,
    unsent: taps.unsent + 1,
    remark: "",
  });
  if (hashes.some(wins) || !hashes.length) sendTaps();
  else taps.batchTimer ||= setTimeout(sendTaps, BATCH_MS);
}

export const canSendTaps = () => taps.unsent > 0 && !taps.isSending;

/** Return whether the answer has brought the page up to date. */
export async function sendTaps() {
  clearTimeout(taps.batchTimer);
  taps.batchTimer = 0;
  if (!canSendTaps()) return false;
  const count = taps.unsent;
  const isHopeful = taps.hashes.some(wins);
  Object.assign(taps, { unsent: 0, isSending: true });
  let isLoaded = false;
  try {
    const { answer, showPage } = await postAndLoad("/class/me/taps", { count }, "tap again");
    receive(answer, isHopeful);
    await showPage();
    isLoaded = true;
  } catch (error) {
    show({ hashes: [], prefix: "" });
    const field = error.field === "node" ? "node" : "";
    const message = { text: error.message, near: "mine", field, textWhenBack: error.textWhenBack };
    if (byId("mine")) showMessage(message); // the last taps of a race are sent when the next scene is there
  }
  taps.isSending = false;
  if (taps.unsent) taps.batchTimer ||= setTimeout(sendTaps, taps.hashes.some(wins) ? 0 : BATCH_MS);
  return isLoaded;
}

function receive({ hashes, has_won: hasWon, mining }, isHopeful) {
  if (!store.state.seen || !mining) return;
  const isSameText = mining.prefix === taps.prefix;
  taps.tries = mining.tries + taps.unsent * mining.hashes_per_tap;
  taps.prefix = mining.prefix;
  store.update({ seen: { ...store.state.seen, mining } });
  if (hasWon) {
    const { prefix, nonce, target } = mining.winner;
    show({ hashes: hashes.slice(-mining.hashes_per_tap), target, shown: { prefix, nonce }, remark: "" });
    navigator.vibrate?.(200);
  } else if (isHopeful) {
    show({ hashes: [], remark: isSameText ? "That tap came too fast to count." : "Too late: the text had changed." });
  }
}

/** A near miss looks like any other. */
function Hash(digits, isWinner = false) {
  return h("code", { class: classes("digits", isWinner && "wins") }, `${digits}…`);
}

/** Exactly what is hashed. */
export function HashedText(prefix, nonce) {
  return h("code", { class: "hashed verbatim" }, prefix, h("b", null, nonce));
}

function Try(hash, index) {
  const nonce = taps.shown.nonce - taps.hashes.length + index + 1;
  const mark = h("b", { class: wins(hash) ? "sent" : "missed" }, wins(hash) ? " ✓" : " ✗");
  return h("li", null, h("small", null, `try ${nonce} `), Hash(hash.slice(0, taps.target.length), wins(hash)), mark);
}

function describeWinner({ mining: { winner }, node }) {
  const who = winner.node === node ? "You" : h("bdi", null, winner.name);
  if (winner.height === null) return [who, winner.node === node ? " found a secret block" : " found a block"];
  return [who, ` found block ${winner.height}`, winner.pool && ` for the ${winner.pool}`];
}

/** What stands above the button while a student taps. */
export function Tries(me) {
  const { mining } = me;
  if (!mining || mining.closed || !(taps.hashes.length || taps.remark)) return null;
  const isOwn = mining.winner?.node === me.node && mining.winner.age_s < NEWS_S;
  const news = taps.remark || (isOwn && "You won the round!");
  return h(
    "div",
    { id: "tries" },
    h("p", { class: classes(isOwn && "sent"), role: "status" }, news),
    h("p", { class: "weak" }, "Get below ", Hash(taps.target), " Close doesn't count."),
    h("ul", null, taps.hashes.map(Try)),
  );
}

/** @param {State} state */
export function MineButton(state) {
  const { mining, is_online: isOnline } = state.seen;
  if (!mining) return null;
  const isClosed = Boolean(mining.closed) || !isOnline;
  const hint = isClosed ? "not now" : `each tap tries ${plural(mining.hashes_per_tap, "hash", "hashes")}`;
  const props = { id: "mine", type: "button", class: "main", "data-repeats": true, disabled: isClosed, onclick: tap };
  return [h("button", props, "Find a block", h("small", null, hint)), Notice(state, "mine")];
}

function describeRound({ closed, odds, miners, taps_per_s: rate }) {
  if (closed) return closed;
  const rivals = miners ? `${plural(miners, "person is", "people are")} tapping.` : "Nobody is tapping.";
  return `1 in ${formatCount(odds)} hashes wins the next block. ${rivals} Up to ${rate} taps a second count.`;
}

function Income({ income, earned }) {
  if (!income.length) return null;
  const paid = income.filter(Boolean).length;
  const bars = income.map((percent) => h("i", { class: percent > 0 && "paid", style: `--share: ${percent}%` }));
  const blocks = income.length === 1 ? "the class's last block" : `${paid} of the class's last ${income.length} blocks`;
  const nothing = income.length === 1 ? blocks : `the class's last ${income.length} blocks`;
  return [
    paid > 0 && h("div", { id: "income", "aria-hidden": true }, bars),
    h("p", { id: "earned" }, paid ? `You earned ${earned}, from ${blocks}.` : `You earned nothing from ${nothing}.`),
  ];
}

function Pools({ pools, pool: own, new_pool: fresh, is_changing: isChanging }) {
  const choose = (name, label) => {
    const work = () => request("PUT", "/class/me/pool", { name });
    return Action(`pool ${name}`, label, work, { "aria-pressed": name === own });
  };
  const drawPool = ({ name, members, percent }) =>
    choose(name, [name, h("small", null, `${plural(members, "member")}, ${percent}% of taps`)]);
  const canStart = fresh && !pools.some(({ name, members }) => own && name === own && members === 1);
  const rule = "A pool shares each of its blocks among its members, by their taps.";
  return [
    h("p", { class: "weak" }, isChanging ? "Your choice counts from the next round on." : rule),
    h(
      "div",
      { id: "pools", class: "row" },
      choose("", "Mine alone"),
      pools.filter(({ name }) => name).map(drawPool),
      canStart && choose(fresh, "Start a pool"),
    ),
  ];
}

export function Mining(me) {
  const { mining } = me;
  if (!mining) return null;
  const { winner } = mining;
  const { prefix, nonce } = taps.hashes.length ? taps.shown : { prefix: mining.prefix, nonce: mining.tries + 1 };
  return h(
    "section",
    { id: "mining" },
    me.stage.controls.includes("pools") && Pools(mining), // first, so that a longer text doesn't move its buttons
    h("h2", null, mining.pool ? `Mining with the ${mining.pool}` : "The text that you hash"),
    HashedText(prefix, nonce),
    winner && h("p", { id: "found" }, describeWinner(me), " with ", Hash(winner.hash.slice(0, 12))),
    winner?.is_lost && h("p", null, "A longer chain has replaced this block, so it earns nothing."),
    Income(mining),
    h("p", { id: "odds", class: "weak" }, describeRound(mining)),
  );
}

export function Withholding({ can_find_blocks: canFindBlocks, is_withholding: isOn }) {
  if (!canFindBlocks && !isOn) return null;
  const toggle = () => request("POST", "/class/me/withholding", { is_on: !isOn });
  const text = "Your node publishes secret blocks when the others have nearly caught up. Their work is then lost.";
  return [
    Action("withhold", isOn ? "Stop withholding blocks" : "Keep my blocks secret", toggle, { "aria-pressed": isOn }),
    h("p", { id: "secret", class: "weak" }, text),
  ];
}

/**
 * The teacher's button, for a class without phones.
 * @param {State} state
 */
export function TapForClass(state) {
  if (state.seen.scene !== "mining") return null;
  const onclick = () => act("class-tap", () => post("/class/taps"));
  const props = { id: "class-tap", type: "button", "data-repeats": true, onclick };
  return [h("button", props, "Tap for the class"), Notice(state, "class-tap")];
}
