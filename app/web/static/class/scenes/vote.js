// The vote on a step of a lesson. Counts appear only once it is closed, so that nobody follows the crowd.
import { classes, h } from "../../components/dom.js";
import { describeTurnout } from "../sections.js";

const MAX_LISTED = 6;
/** What fits above a figure, and how much of that a count takes. */
const LINE_LETTERS = 56;
const COUNT_LETTERS = 7;

function listLeading(options, letters) {
  const measure = (listed) => listed.reduce((sum, { label }) => sum + label.length + COUNT_LETTERS, 0);
  return options
    .slice(0, MAX_LISTED)
    .filter((_, index) => index === 0 || measure(options.slice(0, index + 1)) <= letters);
}

export function VoteTurnout({ voted }, count) {
  const style = `--share: ${(100 * voted) / Math.max(1, voted, count)}%`;
  return h("p", { id: "voted", style }, count > 0 && "Vote on your phone. ", describeTurnout(voted, count));
}

export function VoteTally({ options, voted }, heading, letters = LINE_LETTERS) {
  const leading = listLeading(options, letters);
  const rest = leading.reduce((sum, { count }) => sum - count, voted);
  const drawOption = ({ label, count, is_chosen: isChosen = false }) =>
    h("li", null, h("span", null, label), h("b", { class: classes("count", isChosen && "chosen") }, count));
  return h(
    "div",
    { id: "tally" },
    h("p", { id: "result", class: "fit", role: "status" }, heading),
    h("ol", null, leading.map(drawOption), rest > 0 && drawOption({ label: "others", count: rest })),
  );
}

/**
 * The result of a vote on a form.
 * @param {import("../state.js").State} state
 */
export function VoteScene({ seen: { vote, lesson_words: words } }) {
  return h("div", { class: "fit" }, h("p", null, words.task), VoteTally(vote, vote.result, Infinity));
}
