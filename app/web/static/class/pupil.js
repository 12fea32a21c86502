// A student's page.
import { Chain } from "../components/chain.js";
import { byId, classes, h, plural } from "../components/dom.js";
import { Form, Notice } from "../components/form.js";
import { StepButton } from "../components/lesson.js";
import { Legend, WorldMap } from "../components/map.js";
import { Payments } from "../components/payment.js";
import { AGAIN, act, order, request, showMessage } from "./api.js";
import { OwnBait } from "./bait.js";
import { leave } from "./join.js";
import { MineButton, Mining, Tries } from "./mining.js";
import { checkBeforeSigning, clearPreview, Preview, updatePreview } from "./preview.js";
import { Action, ClassQuestion, describeFaults, Lesson } from "./sections.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

export const WAYS_UP = {
  bait: "Go to the request",
  question: "Go to the question",
  game: "Go to the war game",
  lesson: "Go to the lesson",
};
const STRIKES = { lag: "slow down", churn: "make unreliable", partition: "cut off", stop: "switch off" };
const MAX_MATES = 4;
const MAX_NODES = 5;
const MARGINS_PX = 66;
const MAX_WIDTH_PX = 672;
/** Five columns leave room for names on the projector. */
const SHOWN_CHAIN_PX = 300;
const WORDS = {
  Node: "a computer in the network, with its own copy of the chain. Those with a number, such as n07, run without a person.",
  Block: "a list of payments. The chain contains all blocks in order, and shows who owns what.",
  "Finding a block":
    "takes many tries, the work. The finder gets new coins. Nodes also try by themselves, without taps.",
  Hash: "a number computed from a text, written with 0 to 9 and a to f. Nobody can predict it, so finding a low one takes luck.",
  Confirmations: "the block with a payment, and those after it. The more there are, the harder it is to reverse.",
  CR: "the coins of this network. They are worth nothing outside it.",
};

/** @param {State} state */
export function PupilPage(state) {
  const me = state.seen;
  const notice = [me.result, me.notice, me.is_shown && "Your page is on the projector."].filter(Boolean).join(" ");
  const canPay = me.coins !== "0 CR";
  return h(
    "main",
    { id: "own", class: getTeamClass(me) },
    h("p", { id: "notice", role: "status" }, notice),
    Purse(me),
    OwnBait(me),
    me.question && OwnQuestion(state),
    Lesson(me, Decision(me.decision), OwnStep(state)),
    me.game && WarGame(state),
    Mining(me),
    Network(state, me, Math.min(innerWidth, MAX_WIDTH_PX) - MARGINS_PX),
    canPay && PayForm(state),
    OwnPayments(me),
    OwnBlocks(me),
    Action("leave", "Leave the class", () => leave(me.name)),
    ActionBar(state, canPay),
  );
}

/** A student's page on the projector, without its controls. */
export function ShownPage(state, me) {
  const sections = [Purse(me), Network(state, me, SHOWN_CHAIN_PX), OwnPayments(me)];
  return h("div", { id: "own", class: getTeamClass(me) }, sections);
}

const getTeamClass = ({ game }) => game && `team-${game.team.toLowerCase()}`;

function describeNode(me) {
  const areCoinsDue = me.coins === "0 CR" && me.sent.some((payment) => payment.step === 0 && !payment.is_held_up);
  const behind = me.best_height - me.height;
  if (!me.is_online) return "Your node is switched off.";
  if (!me.is_playing) {
    return `The network is paused.${areCoinsDue ? " Your coins arrive once your teacher resumes it." : ""}`;
  }
  if (areCoinsDue) return "Your coins arrive with the next block.";
  return `Your node in ${me.city} is at block ${me.height}${behind > 0 ? `, ${behind} behind the longest chain` : ""}.`;
}

function Purse(me) {
  return h(
    "section",
    { id: "purse" },
    me.game && h("span", { id: "side-name" }, `Team ${me.game.team}`),
    h("h1", { id: "name" }, me.name),
    h("div", { id: "balance" }, me.coins),
    h("p", { id: "place", class: "weak" }, describeNode(me)),
    h("p", { id: "struck", role: "status" }, describeFaults(me.own_faults).join(" ")),
  );
}

function Verdict({ own, right }) {
  if (right === null || right < 0) return null;
  const otherwise = own === null ? "You did not answer." : "Not this time.";
  const props = { id: "verdict", class: classes(own === right && "right"), role: "status" };
  return h("p", props, own === right ? "You were right!" : otherwise);
}

/** @param {State} state */
function OwnQuestion(state) {
  const { question } = state.seen;
  const onChoose = (index) => vote(question, index);
  return ClassQuestion(state.seen, { onChoose }, Verdict(question), Notice(state, "answers"));
}

/** @type {Promise<unknown>} Answers arrive in the order of the taps. */
let latestVote = Promise.resolve();

function vote(question, answer) {
  const send = () => request("POST", "/class/me/vote", { answer, question: question.ask }, AGAIN);
  latestVote = latestVote.then(send, send);
  act("answers", () => latestVote, { canRepeat: true });
}

/** What the teacher's form asks. */
function Decision(fields) {
  if (!fields.length) return null;
  const advice = h("p", { class: "weak" }, "Decide together. Your teacher enters the class's choice.");
  const lines = fields.map((field) => h("p", null, field));
  return h("div", { id: "decision" }, lines, advice);
}

/** @param {State} state */
function OwnStep(state) {
  const { calls, step_form: form } = state.seen;
  const send = async (id, path, body) => {
    if (path === "calls" && !(await checkBeforeSigning(body))) return;
    await order(path, body);
    if (byId(id)) showMessage({ text: "Sent.", near: id, isGood: true });
  };
  if (form) {
    const onSubmit = (values) => act("step", () => send("step", "step", { values }));
    return StepButton({ form, feedback: state, onSubmit });
  }
  const drawCall = (text) =>
    h(
      "li",
      { key: text },
      Action(text, text, () => send(text, "calls", { text })),
    );
  return h("ul", { id: "calls", class: "answers" }, calls.map(drawCall));
}

function describeTeam({ team, mates }) {
  const named = mates.slice(0, MAX_MATES);
  const others = mates.length > MAX_MATES ? ` and ${plural(mates.length - MAX_MATES, "other")}` : "";
  return `War game: you are ${team}${named.length ? `, with ${named.join(", ")}` : ""}${others}`;
}

/** @param {State} state */
function WarGame(state) {
  const { game, score } = state.seen;
  const off = game.nodes_off;
  const summary = `Your team's nodes on the best chain: ${game.nodes.length - off.length} of ${game.nodes.length}.`;
  const allowance = `You may spend ${plural(game.allowance, "more coin")} of your team's.`;
  const strikes = Object.entries(game.prices).map(([value, price]) => {
    const name = STRIKES[value.split(" ")[0]] ?? value;
    return [value, `${name}: ${plural(price, "coin")} per minute`];
  });
  const strike = ({ what, whom, minutes }) =>
    order("strikes", { text: `${what.replace("half", () => `@${whom}`)} for ${minutes}m` });
  const form = Form(
    {
      id: "game",
      feedback: state,
      lead: [
        h("h2", { id: "team" }, describeTeam(game)),
        h("p", { id: "score" }, score),
        h("p", { id: "allowance" }, allowance),
      ],
      fields: [
        { name: "what", label: "Strike", options: strikes },
        { name: "whom", label: "Rival", options: game.rivals.map((name) => [name, name]) },
        { name: "minutes", label: "Minutes", type: "number", min: 1, max: 10, value: 1, required: true },
      ],
      button: "Pay and strike",
      onSubmit: (values) => act("game", () => strike(/** @type {any} */ (values))),
    },
    h(
      "ul",
      { id: "nodes" },
      [summary, ...off.slice(0, MAX_NODES)].map((text) => h("li", null, text)),
    ),
  );
  return h("section", { key: "game" }, form);
}

function explainBlocks(blocks) {
  const states = blocks.map((block) => block.state);
  if (states.includes("secret")) return "Red blocks are secret: only your node has them.";
  return states.includes("unheard") ? "Your node has not received blocks with a dashed border." : "";
}

function Network({ geography }, me, chainPx) {
  const isOwn = ({ number }) => me.own_faults.some((fault) => fault.number === number); // those are at the top
  const faults = describeFaults(me.broken.filter((fault) => !isOwn(fault))).join(" ");
  const isRepeated = me.notice === me.caption;
  const words = Object.entries(WORDS).map(([word, text]) => h("p", null, h("b", null, `${word}: `), text));
  return h(
    "section",
    { key: "network" },
    h("h2", null, "The chain, as your node sees it"),
    Chain({ id: "chain", blocks: me.chain, widthPx: chainPx }),
    h("p", { id: "legend", class: "weak" }, explainBlocks(me.chain)),
    h("p", { id: "caption", role: "status" }, !isRepeated && me.caption),
    WorldMap({
      id: "map",
      label: `Map of the nodes. Yours is in ${me.city}. Colours show branches.`,
      geography,
      groups: me.groups,
      names: { [me.node]: me.name },
      nameSize: 5,
      own: me.node,
    }),
    Legend(me.legend, me.chain),
    h("p", { id: "broken", class: "weak" }, faults),
    h("details", null, h("summary", null, "What do these words mean?"), words),
  );
}

async function pay(values) {
  if (!(await checkBeforeSigning(values))) return;
  const { recipient } = await order("payments", values);
  clearPreview();
  byId("pay")?.reset();
  showMessage({ text: `Sent: ${values.amount} CR to ${recipient}`, near: "pay", isGood: true });
}

function chooseRecipient(name) {
  const { to, amount } = byId("pay").elements;
  to.value = name;
  amount.focus();
  updatePreview(byId("pay"));
  store.update({ message: null });
}

function Recipients(people) {
  const chosen = byId("pay")?.elements.to.value;
  const drawName = (name) => {
    const props = { key: name, type: "button", "aria-label": `Recipient ${name}`, "aria-pressed": name === chosen };
    return h("button", { ...props, onclick: () => chooseRecipient(name) }, name);
  };
  return h("div", { id: "recipients" }, people.map(drawName));
}

/** @param {State} state */
function PayForm(state) {
  const people = state.seen.people.map((name) => h("option", { key: name, value: name }, name));
  const form = Form(
    {
      id: "pay",
      feedback: state,
      lead: [h("h2", null, "Pay a person"), Recipients(state.seen.people)],
      fields: [
        { name: "to", label: "To", list: "people", required: true },
        { name: "amount", label: "Coins", inputmode: "decimal", required: true },
        state.seen.has_messages && { name: "memo", label: "Message", maxlength: 60 },
      ].filter(Boolean),
      button: "Sign and send",
      onSubmit: (values) => act("pay", () => pay(values)),
    },
    h("datalist", { id: "people" }, people),
    Preview(state),
  );
  return h("section", { key: "pay", onchange: () => updatePreview(byId("pay")) }, form);
}

function OwnPayments(me) {
  return h("section", { key: "payments" }, h("h2", null, "Your payments"), Payments(me.sent));
}

function OwnBlocks(me) {
  const text = `You have ${plural(me.blocks, "block")} on the chain, each with new coins.`;
  return h("section", { key: "blocks" }, h("h2", null, "Your blocks"), h("p", { id: "blocks" }, text), Withholding(me));
}

function Withholding({ can_find_blocks: canFindBlocks, is_withholding: isOn }) {
  if (!canFindBlocks && !isOn) return null;
  const toggle = () => request("POST", "/class/me/withholding", { is_on: !isOn });
  const text = "Your node publishes secret blocks when the others have nearly caught up. Their work is then lost.";
  return [
    Action("withhold", isOn ? "Stop withholding blocks" : "Keep my blocks secret", toggle, { "aria-pressed": isOn }),
    h("p", { id: "secret", class: "weak" }, text),
  ];
}

function goToPayment() {
  byId("recipients").querySelector("button")?.focus({ preventScroll: true, focusVisible: false });
  byId("pay").scrollIntoView();
}

/** @param {State} state */
function ActionBar(state, canPay) {
  const { seen: me, passed } = state;
  const isAnswered = passed === "question" && me.question?.own !== null;
  const wayUp = {
    id: "up",
    type: "button",
    class: !isAnswered && "main",
    onclick: () => byId(passed).scrollIntoView(),
  };
  return h(
    "nav",
    { id: "deeds" },
    passed && h("button", wayUp, WAYS_UP[passed]),
    Tries(me),
    h(
      "div",
      { class: "row" },
      MineButton(state),
      canPay && h("button", { id: "go", type: "button", onclick: goToPayment }, "Pay"),
    ),
  );
}
