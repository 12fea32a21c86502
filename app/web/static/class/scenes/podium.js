// The three best results, and the winner of the war game.
import { h, plural } from "../../components/dom.js";
import { Names } from "./names.js";

const MAX_NAMES = 5;

/** @param {import("../state.js").State} state */
export function PodiumScene({ seen }) {
  const { podium, winner, text } = seen.stage;
  if (!podium.length) {
    const summary = h("h2", null, text || "Nobody has a right answer or a block yet.");
    return h("div", { id: "heading", class: "fit" }, summary, h("p", null, winner));
  }
  const hasBlocks = podium.some((rank) => rank.blocks > 0);
  const hasAnswers = podium[0].right > 0;
  const drawRank = ({ names, right, blocks }, index) =>
    h(
      "li",
      { key: index, class: `rank-${index + 1}` },
      Names({ names, limit: MAX_NAMES }),
      h(
        "div",
        { class: "step" },
        h("b", null, index + 1),
        h(
          "p",
          null,
          [hasAnswers && `${right} right`, hasBlocks && plural(blocks, "block")].filter(Boolean).join(" · "),
        ),
      ),
    );
  return [h("ol", { id: "podium" }, podium.map(drawRank)), h("p", { id: "told", class: "fit" }, winner || text)];
}
