// The sentences with which a lesson opens; app/course/story.py.
import { h } from "./dom.js";
import { Sentence } from "./figures/parts.js";

/** New terms are bold. */
export function Paragraphs({ paragraphs }) {
  const drawPiece = ([words, isTerm]) => (isTerm ? h("b", null, words) : Sentence(words));
  return paragraphs.map((pieces) => h("p", null, pieces.map(drawPiece)));
}
