// The thief's secret chain racing the honest one.
import { classes, h } from "../../components/dom.js";
import { LessonWords } from "./chain.js";

const MIN_COLUMNS = 12;
const MAX_COLUMNS = 30;
const HONEST = "The honest chain · ★ payment · ◆ delivery";
const VERDICTS = {
  waiting: "The shop waits",
  delivered: "The goods are handed over",
  robbed: "The shop is robbed!",
  failed: "The thief has failed",
};

/** @param {import("../state.js").State} state */
export function ThiefScene({ seen }) {
  const { robbery } = seen.stage;
  const { honest, secret, phase } = robbery;
  const longest = Math.max(honest, secret);
  const first = Math.max(0, longest - MAX_COLUMNS);
  const columns = Math.min(MAX_COLUMNS, Math.max(MIN_COLUMNS, longest + 1, robbery.needed + 1));
  const isRobbed = phase === "robbed";
  const needsWords = Boolean(seen.lesson_words) && !seen.is_playing;
  const thief = `${isRobbed ? "The thief's chain" : "The thief's secret chain"} · ${robbery.share} % of the power`;
  return [
    h("h2", { id: "outcome", class: phase }, VERDICTS[phase]),
    Lane({
      id: "honest",
      title: HONEST,
      count: honest,
      columns,
      first,
      isLost: isRobbed,
      mark: markHonest(robbery),
    }),
    Lane({ id: "secret", title: thief, count: secret, columns, first, isLost: phase === "failed", mark: () => "" }),
    needsWords ? LessonWords(seen) : h("p", { id: "told", class: "fit", role: "status" }, robbery.text),
  ];
}

function markHonest({ paid_in: paidIn, needed }) {
  return (number) => {
    if (number === paidIn) return "★";
    return paidIn !== null && number === paidIn + needed - 1 ? "◆" : "";
  };
}

/** The blocks after number `first`. Both lanes begin there, so a lead is a difference in length. */
function Lane({ id, title, count, columns, first, isLost, mark }) {
  const drawSlot = (_, column) => {
    const number = first + column + 1;
    return h("li", { key: number, class: classes(number <= count && "found", mark(number) && "marked") }, mark(number));
  };
  return h(
    "div",
    { id, class: classes("lane", isLost && "lost") },
    h("h3", null, title),
    h("b", { class: "length" }, count),
    h("ol", { "aria-hidden": true }, Array.from({ length: columns }, drawSlot)),
  );
}
