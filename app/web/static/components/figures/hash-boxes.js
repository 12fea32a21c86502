// A box for each way in which a hash can begin: the first digit chooses the row, and the second the column.
import { classes, h } from "../dom.js";
import { Mark, Verbatim } from "./parts.js";

const DIGITS = [..."0123456789abcdef"];
const BOX_DIGITS = 2;

/** @param {import("./hash.d.ts").Boxes} boxes */
export function Boxes({ texts, filled, latest, wanted, is_match: isMatch, label, reading }) {
  const taken = new Set(filled);
  const drawBox = (box) =>
    h("i", {
      class: classes(
        taken.has(box) && "hash-filled",
        box === latest && "hash-newest",
        (box === wanted || (isMatch && box === latest)) && "hash-wanted",
      ),
    });
  const drawRow = (digit, row) => [Verbatim(digit), DIGITS.map((_, column) => drawBox(row * DIGITS.length + column))];
  return h(
    "div",
    { key: "boxes", class: `hash-afar hash-boxes state-${isMatch ? "holds" : "yours"}` },
    h("div", { class: "hash-texts" }, texts.map(drawText)),
    h(
      "div",
      { class: "hash-room", "aria-hidden": true },
      h(
        "div",
        { class: "hash-grid" },
        h("span"),
        DIGITS.map((digit) => Verbatim(digit)),
        DIGITS.map(drawRow),
      ),
    ),
    h("div", { class: "hash-legend" }, h("span", null, label), h("b", null, reading)),
  );
}

/** @param {import("./hash.d.ts").Hashed} hashed */
function drawText({ id, label, state, text, digits }) {
  return h(
    "div",
    { key: id, class: `hash-hashed state-${state}` },
    h("span", { class: "hash-label" }, state === "holds" && Mark(state), label),
    Verbatim(text),
    Verbatim([digits && h("b", null, digits.slice(0, BOX_DIGITS)), digits.slice(BOX_DIGITS) || " "], {
      class: "hash-digits",
    }),
  );
}
