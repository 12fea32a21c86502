// A question on the whole screen. Its bars appear only with the result, so that nobody follows the crowd.
import { classes, h, plural } from "../../components/dom.js";
import { Figures } from "../../components/figures/index.js";
import { Paragraphs } from "../../components/story.js";
import { getSecondsLeft } from "../countdown.js";
import { describeTurnout } from "../sections.js";

const LETTERS = "ABCD";
const HURRY_S = 5;
const LONG_S = 100;

const sum = (counts) => counts.reduce((total, count) => total + count, 0);
const toShare = (count, total) => `${(100 * count) / (total || 1)}%`;

/** @param {import("../state.js").State} state */
export function QuestionScene({ seen }) {
  const { question, stage } = seen;
  const drawAnswer = (answer, index) => Answer(question, answer, index, "li");
  return [
    stage.story && Story(stage.story),
    h(
      "div",
      { id: "question", key: question.id, class: "fit" },
      h("div", { class: "asking" }, h("h2", { id: "ask" }, question.ask), Countdown(question)),
      h("ol", { id: "answers" }, question.answers.map(drawAnswer)),
      h("p", { id: "reveal" }, question.reveal),
    ),
    Turnout(question, seen),
  ];
}

function Story(story) {
  return h(
    "div",
    { id: "story" },
    story.figures.length > 0 && Figures({ figures: story.figures }),
    h("div", { id: "story-words", class: "fit" }, Paragraphs(story)),
  );
}

/** Phones have the same letters and colours, on buttons. */
export function Answer({ right, counts, before }, answer, index, tag, props = {}, ...children) {
  const isWrong = right !== null && right >= 0 && right !== index;
  const style = counts && `--share: ${toShare(counts[index], sum(counts))}`;
  return h(
    tag,
    { ...props, class: classes("choice", `choice-${index}`, right === index && "right", isWrong && "wrong"), style },
    h("b", { class: "letter" }, right === index ? "✓" : LETTERS[index]),
    h("span", { class: "text" }, answer),
    counts && h("span", { class: "votes" }, before && h("small", null, `${before[index]} → `), counts[index]),
    before && h("i", { class: "before", style: `width: ${toShare(before[index], sum(before))}` }),
    children,
  );
}

export function Countdown(question) {
  const left = getSecondsLeft(question);
  if (left === null) return null;
  const clock = left < LONG_S ? left : `${Math.floor(left / 60)}:${String(left % 60).padStart(2, "0")}`;
  const style = `--left: ${toShare(left, question.limit_s ?? left)}`;
  return h(
    "div",
    { id: "countdown", role: "timer", class: classes(left <= HURRY_S && "hurry", left >= LONG_S && "long"), style },
    h("b", null, clock),
  );
}

function Turnout({ voted, left_s: left, changed }, seen) {
  const sentences = [
    describeTurnout(voted, seen.out_of.question, seen),
    left === 0 && "Time is up.",
    changed !== null && `${changed ? plural(changed, "person", "people") : "Nobody"} changed their mind.`,
  ];
  const style = `--share: ${toShare(voted, Math.max(voted, seen.out_of.question))}`;
  return h("p", { id: "voted", style }, sentences.filter(Boolean).join(" "));
}
