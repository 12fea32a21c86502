// The page that opens a lesson: a picture, a few sentences, and one button.
import { h } from "../components/dom.js";
import { Figures } from "../components/figures/index.js";
import { Paragraphs } from "../components/story.js";

/** `standIn` takes the place of a picture that is missing. */
export function Story(story, start, /** @type {import("../components/dom.js").Child} */ standIn = null) {
  return h(
    "div",
    { key: "story", class: "lesson-story" },
    story.figures.length > 0 ? Figures({ figures: story.figures }) : h("div", { class: "stand-in" }, standIn),
    h("div", { id: "story-words" }, Paragraphs(story)),
    h("div", { class: "figure-bar" }, start),
  );
}
