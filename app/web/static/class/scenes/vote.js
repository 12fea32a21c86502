// The vote on a step of a lesson. Counts of phones appear only once it is closed, so that nobody follows the crowd.
import { classes, h, plural } from "../../components/dom.js";
import { describeTurnout } from "../sections.js";

const MAX_CARDS = 4;
/** Answers up to this length get larger type, and those beyond the other flow around their letter. */
const SHORT_LETTERS = 14;
const LONG_LETTERS = 44;

export const listCandidates = (vote) => vote.options.filter(({ letter }) => letter);
export const hasCards = (vote) => vote.is_shown || listCandidates(vote).length > 0;
export const Letter = (letter) => h("b", { class: `letter choice-${"ABCD".indexOf(letter)}` }, letter);

/** Return what is laid over the figure: the candidates' letters, or else the votes. */
export function listOverlaid(vote) {
  if (!vote) return undefined;
  if (listCandidates(vote).length > 0) return vote.marks;
  return vote.is_shown ? vote.counts : undefined;
}

/** Return the candidates or the leading answers, and a last card for all other votes. */
function listCards(vote) {
  const candidates = listCandidates(vote);
  if (!vote.is_shown) return candidates;
  const leading = vote.options.length > MAX_CARDS ? vote.options.slice(0, MAX_CARDS - 1) : vote.options;
  const cards = candidates.length > 0 ? candidates : leading;
  const rest = cards.reduce((sum, { count }) => sum - count, vote.voted);
  return rest > 0 ? [...cards, { label: "Other answers", count: rest }] : cards;
}

function Invitation(seen) {
  const { vote, count, out_of: outOf } = seen;
  if (count === 0) {
    const hasCandidates = listCandidates(vote).length > 0;
    return h("p", { id: "invited" }, hasCandidates ? "Raise your hand for one letter." : "Try it out together.");
  }
  const style = `--share: ${(100 * vote.voted) / Math.max(1, vote.voted, outOf.vote)}%`;
  const ways = listCandidates(vote).length > 0 ? "Vote on your phone, or raise your hand. " : "Vote on your phone. ";
  return h("p", { id: "voted", style }, ways, describeTurnout(vote.voted, outOf.vote, seen));
}

/** The foot of the wall: a card for each answer. A count always has its noun, since the answer may be a number too. */
export function VoteStrip(seen) {
  const { vote } = seen;
  const cards = listCards(vote);
  const noun = seen.count === 0 ? "hand" : "vote";
  const drawCard = ({ letter = "", label, count, is_chosen: isChosen = false }) =>
    h(
      "li",
      {
        class: classes(isChosen && "chosen"),
        style: `--share: ${(100 * count) / Math.max(1, vote.voted)}%; --letters: ${label.length}`,
      },
      h("p", { class: "answer" }, letter && Letter(letter), h("span", null, label)),
      vote.is_shown && h("p", { class: "votes" }, plural(count, noun)),
    );
  const longest = Math.max(...cards.map(({ label }) => label.length));
  const length = classes(longest <= SHORT_LETTERS && "short", longest > LONG_LETTERS && "long");
  return h(
    "div",
    { id: "tally", key: "tally" },
    cards.length > 0 && h("ol", { class: length }, cards.map(drawCard)),
    !vote.is_shown && Invitation(seen),
  );
}

export const VoteResult = ({ result }) => h("p", { id: "result", class: "fit", role: "status" }, result);

/**
 * The vote on a form.
 * @param {import("../state.js").State} state
 */
export function VoteScene({ seen }) {
  const { vote, lesson_words: words, decision_form: form } = seen;
  const texts = [words.happened, words.text, ...form.inputs.map(({ shows }) => shows)].filter(Boolean);
  const asked = [texts.map((text) => h("p", null, text)), h("p", null, h("b", null, words.task))];
  return [h("div", { id: "ballot-words", class: "fit" }, asked, vote.is_closed && VoteResult(vote)), VoteStrip(seen)];
}
