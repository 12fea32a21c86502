// A show of hands: the teacher enters how many are raised for each answer.
import { h } from "../components/dom.js";
import { Notice } from "../components/form.js";
import { act, request } from "./api.js";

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
    await act("hands", () => sent, { canRepeat: true });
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
  const { question, scene, count } = state.seen;
  if (scene !== "question") return null;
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
