// A student's own place and score.
import { h, plural } from "../../components/dom.js";

const ORDINALS = new Intl.PluralRules("en", { type: "ordinal" });
const ENDINGS = { one: "st", two: "nd", few: "rd", other: "th" };

/** @param {import("../state.js").State} state */
export function OwnPodium({ seen }) {
  const { position: place, tied, right, questions, blocks } = seen.stage.standing;
  const ordinal = place && `${place}${ENDINGS[ORDINALS.select(place)]}`;
  return h(
    "div",
    { id: "idle" },
    place && h("b", { id: "medal", class: `rank-${place}`, "aria-hidden": true }, place),
    h("h2", null, place ? `You came ${ordinal}` : "No place this time"),
    tied > 0 && h("p", { class: "weak" }, `together with ${plural(tied, "other")}`),
    h("p", { id: "standing" }, questions > 0 && `${right} of ${questions} right · `, plural(blocks, "block")),
  );
}
