// A student's vote on a step of a lesson: on its figures, or else on its form.
import { classes, h } from "../../components/dom.js";
import { anticipate, COMMIT, isCommitting } from "../../components/figures/gestures.js";
import { FigureBar, Figures } from "../../components/figures/index.js";
import { StepButton } from "../../components/lesson.js";
import { AGAIN, act, request } from "../api.js";
import { touch, Words } from "../board.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnBoard({ seen: { board, vote }, gestures }) {
  const isOpen = Boolean(vote) && !vote.is_shown;
  const figures = anticipate(board.figures, gestures);
  const isMoving = gestures.some((gesture) => !gesture.commits); // the label would name the value before
  const button = board.button && isMoving ? { label: "Vote", is_ready: true } : board.button;
  return h(
    "div",
    { id: "board", key: `board ${board.number}` },
    Words(board),
    Figures({ figures, onTouch: isOpen ? touch : undefined, isBusy: !isOpen }),
    isOpen && FigureBar({ figures, onTouch: touch, button, onCommit: () => touch(COMMIT) }),
    vote && OwnBallot(vote, isCommitting(gestures)),
  );
}

/** @param {State} state */
export function BallotForm(state) {
  const { vote, decision_form: form } = state.seen;
  const send = (values) => request("PUT", "/class/me/ballot", { number: vote.number, values }, { advice: AGAIN });
  const onSubmit = (values) => act("step", () => send(values));
  const props = { form: { ...form, label: "Vote" }, feedback: state, maxButtons: Infinity, onSubmit };
  return h("div", { id: "decision", key: vote.number }, !vote.is_shown && StepButton(props), OwnBallot(vote));
}

function describeBallot({ own, is_shown: isShown }) {
  if (own) return `Your vote: ${own}`;
  return isShown ? "You did not vote." : "You have not voted yet.";
}

function OwnBallot(vote, isSending = false) {
  const text = isSending ? "Sending your vote…" : describeBallot(vote);
  return h(
    "div",
    { id: "ballot", role: "status" },
    h("p", { id: "result" }, vote.result),
    h("p", { class: classes("own-vote", vote.own && !isSending && "is-cast") }, text),
  );
}
