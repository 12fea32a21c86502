// The thief's secret chain racing the honest one.
import { h } from "../../components/dom.js";
import { Figures } from "../../components/figures/index.js";
import { LessonWords } from "./chain.js";

/** @param {import("../state.js").State} state */
export function ThiefScene({ seen }) {
  const { figure, text } = seen.stage.robbery;
  const needsWords = Boolean(seen.lesson_words) && !seen.is_playing;
  return [
    Figures({ figures: [figure], isBusy: true }),
    needsWords ? LessonWords(seen) : h("p", { id: "told", class: "fit", role: "status" }, text),
  ];
}
