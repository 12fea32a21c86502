// A lesson's step, with only the controls that it needs.
import { byId, h } from "../../components/dom.js";
import { StepButton } from "../../components/lesson.js";
import { act, order, showMessage } from "../api.js";
import { checkBeforeSigning } from "../preview.js";
import { Action, Lesson } from "../sections.js";
import { MiningBar } from "./mining.js";
import { Network } from "./network.js";
import { OwnPayments, PayForm } from "./paying.js";
import { Purse } from "./purse.js";
import { WarGame } from "./war-game.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnLesson(state) {
  const me = state.seen;
  return [
    Lesson(me, Decision(me.decision), OwnStep(state)),
    me.game && WarGame(state),
    Purse(me),
    !me.step_form && PayForm(state),
    OwnPayments(me),
    Network(state, me),
    MiningBar(state),
  ];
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
