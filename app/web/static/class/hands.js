// A show of hands: the teacher enters how many are raised for each answer.
import { h } from "../components/dom.js";
import { Form, Notice } from "../components/form.js";
import { toFields } from "../components/lesson.js";
import { act, request } from "./api.js";
import { Action, describeTurnout } from "./sections.js";

/** @import {State} from "./state.js" */

const MAX_HANDS = 999;
/** @type {Map<string, number>} Counts that are on their way, so that an earlier reply doesn't set a field back. */
const unsent = new Map();
let sending = Promise.resolve();

/** Wait until the class has all counts so far. */
export const flushHands = () => sending;

/**
 * A number between − and +.
 * @param {{label: string, hands: number, path: string, body: object}} props `body` names the answer to the server
 */
export function HandCount({ label, hands, path, body }) {
  const key = `${path} ${JSON.stringify(body)}`;
  const read = () => unsent.get(key) ?? hands;
  const set = async (number) => {
    const count = Math.max(0, Math.min(MAX_HANDS, Math.trunc(number) || 0));
    unsent.set(key, count);
    const sent = sending.then(() => request("PUT", path, { ...body, count }));
    sending = sent.catch(() => {}); // `act` shows it
    await act("hands", () => sent);
    if (unsent.get(key) === count) unsent.delete(key);
  };
  const drawStep = (sign, word, change) => {
    const props = { type: "button", tabindex: -1, "data-repeats": true, "aria-label": `One hand ${word}` };
    return h("button", { ...props, onclick: () => set(read() + change) }, sign);
  };
  return h(
    "span",
    { key, class: "hand-count" },
    drawStep("−", "fewer", -1),
    h("input", {
      inputmode: "numeric",
      maxlength: 3,
      placeholder: "0",
      "aria-label": `Hands for ${label}`,
      value: read() || "",
      oninput: ({ target }) => set(Number(target.value)),
    }),
    drawStep("+", "more", 1),
  );
}

/** @param {State} state */
export function ShowOfHands(state) {
  const { question, vote, scene, count } = state.seen;
  if (scene !== "question") return vote && scene !== "bait" && StepVotes(state);
  const path = `/class/questions/${question.number}/hands`;
  const drawAnswer = (label, answer) =>
    h(
      "li",
      null,
      h("span", { class: "text" }, `${"ABCD"[answer]}: ${label}`),
      HandCount({ label, hands: question.hands[answer] ?? 0, path, body: { answer } }),
    );
  return h(
    "details",
    { id: "hands", open: count === 0 },
    h("summary", null, count ? "Add a show of hands" : "Show of hands"),
    h("ul", { class: "hand-counts" }, question.answers.map(drawAnswer)),
    Notice(state, "hands"),
  );
}

/**
 * The answers to a lesson's step with their votes. The teacher can add hands to each, or overrule the class with it.
 * @param {State} state
 */
function StepVotes(state) {
  const { vote, count, board } = state.seen;
  const { number } = vote;
  const drawOption = ({ label, values, count: total, hands, is_chosen: isChosen }, index) => {
    const choose = () => request("PUT", "/class/lesson/choice", { number, values });
    return h(
      "li",
      { key: JSON.stringify(values) },
      h("b", { class: isChosen ? "count chosen" : "count" }, total),
      h("span", { class: "text" }, label),
      HandCount({ label, hands, path: "/class/lesson/hands", body: { number, values } }),
      Action(`choose-${index}`, "Choose", choose, { "aria-label": `Choose ${label}`, class: "overrule" }),
    );
  };
  const advice = "Enter raised hands, or choose an answer yourself.";
  return h(
    "details",
    { id: "hands", key: "votes", open: true },
    h("summary", null, describeTurnout(vote.voted, count), " ", h("b", null, vote.result)),
    h("ul", { class: "hand-counts" }, vote.options.map(drawOption)),
    Notice(state, "hands"),
    h("p", { class: "weak" }, advice, board && " To list another one, set it on the figure."),
    !board && Proposal(state),
  );
}

/**
 * Hands for an answer of a form that isn't listed yet.
 * @param {State} state
 */
function Proposal(state) {
  const { vote, decision_form: form } = state.seen;
  if (form.inputs.length === 1 && form.inputs[0].choices.length > 0) return null;
  const send = ({ "raised-hands": hands, ...values }) =>
    request("PUT", "/class/lesson/hands", { number: vote.number, values, count: Number(hands) });
  const hands = { name: "raised-hands", label: "Hands", type: "number", min: 1, max: MAX_HANDS, required: true };
  const onSubmit = (values) => act("proposal", () => send(values));
  const fields = [...toFields(form.inputs), hands];
  const proposal = Form({ id: "proposal", feedback: state, button: "Count them", fields, onSubmit });
  return h("details", null, h("summary", null, "Hands for another answer"), proposal);
}
