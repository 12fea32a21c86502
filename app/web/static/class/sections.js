// What the pages of students, teacher and projector have in common.
import { h, plural } from "../components/dom.js";
import { Button } from "../components/form.js";
import { Step } from "../components/lesson.js";
import { Question } from "../components/question.js";
import { act } from "./api.js";
import { getSecondsLeft } from "./countdown.js";
import { store } from "./state.js";

const MAX_FAULTS = 3;

/** A button that does some work on the server. */
export function Action(id, label, work, props = {}) {
  return Button({ id, feedback: store.state, onclick: () => act(id, work), ...props }, label);
}

/** What has happened belongs to the step before, so it stands above the new step's text. */
export function Lesson({ lesson_words: words, setback }, ...children) {
  if (!words) return null;
  const { title, happened, text, task } = words;
  const step = [h("p", { class: "happened", role: "status" }, happened), Step({ text, task, setback })];
  return h("section", { id: "lesson" }, h("h2", null, title), step, children);
}

/** `outOf` is 0 if the server can't tell how many answers to expect, as after a show of hands. */
export function describeTurnout(voted, outOf, { count }) {
  if (outOf > 0) return `${voted} of ${outOf} have answered.`;
  if (count > 0 && !voted) return "Nobody has answered yet.";
  return voted ? `${plural(voted, "person has", "people have")} answered.` : "Vote by a show of hands.";
}

export function ClassQuestion(seen, props, ...children) {
  const { question } = seen;
  const { voted, left_s: left, reveal } = question;
  let time = "";
  if (left !== null) time = left ? ` ${plural(getSecondsLeft(question), "second")} left.` : " Time is up.";
  if (left && seen.bait) time = ` The drill has stopped the clock at ${plural(left, "second")}.`;
  const turnout = describeTurnout(voted, seen.out_of.question, seen);
  const state = h("p", { id: "voted", class: "weak" }, `${turnout}${time} ${reveal}`);
  return Question({ ...question, id: undefined, ...props }, state, children); // a round's id is no element's
}

export function describeFaults(faults, limit = MAX_FAULTS) {
  const newest = [...new Map(faults.map((fault) => [fault.text, fault])).values()]; // a strike may be paid for again
  const describe = ({ text, left_s: left }) => (left === null ? `${text}.` : `${text}. ${left} s left.`);
  const sentences = newest.slice(-limit).map(describe);
  const more = newest.length - sentences.length;
  return more ? [...sentences, `${plural(more, "more fault is", "more faults are")} active.`] : sentences;
}

export const describeSpeed = (speed) => (speed === 1 ? "real time" : `${speed} times as fast`);
export const describeCount = (count) => `${plural(count, "person has", "people have")} joined.`;
/** Browsers and `chainroom join` assume plain HTTP, so “https” has to be typed. */
export const withoutProtocol = (url) => url.replace(/^http:\/\//, "");
