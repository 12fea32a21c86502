// What a student is asked at the moment. A new question or step is announced, and scrolled to.
import { h } from "../../components/dom.js";

/** @typedef {{key: string, words: string, selector: string}} Topic `selector` finds the words on the page. */

/** @returns {Topic | null} */
export function findTopic(seen, /** @type {string} */ scene) {
  const { question, bait, board, lesson_words: lesson } = seen;
  if (scene === "question") return { key: `question ${question.id}`, words: question.ask, selector: "#ask" };
  if (scene === "bait") return { key: `bait ${bait.id}`, words: "Sign or reject?", selector: "#bait" };
  const step = board ?? lesson;
  const isStep = scene === "lesson" && Boolean(board || lesson?.text); // after the last, the task counts who is done
  if (!isStep) return null;
  const words = `${step.text} ${step.task}`;
  return { key: `step ${board?.number} ${words}`, words, selector: board ? "#asked" : "#lesson" };
}

/** It stays on the page, since screen readers miss a live region that comes together with its words. */
export function Announcement(/** @type {Topic | null} */ topic) {
  const props = { id: "announcement", class: "unseen", "aria-live": "polite", "aria-atomic": true };
  return h("div", props, topic && h("span", { key: topic.key }, topic.words));
}

/** Show the top of the page, or as much of it as leaves room for the words. The focus stays where it is. */
export function scrollToTopic(/** @type {Topic | null} */ topic) {
  scrollTo(0, 0);
  if (topic) document.querySelector(topic.selector)?.scrollIntoView({ block: "nearest" });
}
