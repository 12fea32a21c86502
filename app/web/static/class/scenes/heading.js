// A plain heading with its text, such as a task to talk about.
import { h } from "../../components/dom.js";

/** @param {import("../state.js").State} state */
export function HeadingScene({ seen }) {
  const { title, text } = seen.stage;
  return h("div", { id: "heading", class: "fit" }, h("h2", null, title), h("p", null, text));
}
