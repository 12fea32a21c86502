// A card with a function's source and its notes, on a pile of the calls that wait, and a scale of the run.
import { classes, h } from "../dom.js";
import { Knob, locate, Mark, Slider, Verbatim, vars } from "./parts.js";

/** @import {CodeFigure, CodeLine, Token} from "./code.d.ts" */
/** @import {Hands} from "./model.js" */

const RUN = "code-run";
const MOVE = "code-move";
const PILE = 2;
const FEW_STOPS = 9;

/**
 * @param {CodeFigure} figure
 * @param {Hands} hands
 */
export function Code(figure, hands) {
  const { heading, lines, call, waiting } = figure;
  const letters = Math.max(...lines.map(({ label }) => label.length));
  return h(
    "div",
    { class: "code-figure", style: vars({ letters, rows: lines.length }) },
    Pile(waiting),
    h(
      "div",
      { key: "card", class: "code-card" },
      h("div", { class: "code-heading" }, Source(heading), h("span", { class: "code-call" }, call)),
      h("div", { class: "code-lines", role: "list" }, Lines(lines, hands), Mover(lines, hands)),
    ),
    Scale(figure, hands),
  );
}

/** The nearest waiting calls. The farthest one counts those behind it. */
function Pile(/** @type {string[]} */ waiting) {
  const hidden = Math.max(0, waiting.length - PILE);
  const drawCard = (title, index) =>
    h(
      "div",
      { key: title, class: "code-waiting", style: vars({ depth: waiting.length - hidden - index }) },
      index === 0 && hidden > 0 ? `${title}, like ${hidden} more` : title,
    );
  return h("div", { key: "pile", class: "code-pile" }, waiting.slice(hidden).map(drawCard));
}

function Source(/** @type {Token[]} */ tokens) {
  const drawToken = ([pen, text]) => h("span", { class: `code-pen-${pen}` }, text);
  return Verbatim(tokens.map(drawToken), { class: "code-source" });
}

/** The movable line comes last whatever its row, since an element that changes its position among others jumps. */
function Lines(/** @type {CodeLine[]} */ lines, /** @type {Hands} */ hands) {
  const drawLine = (line) =>
    h(
      "div",
      {
        key: line.id,
        role: "listitem",
        "aria-posinset": lines.indexOf(line) + 1,
        "aria-setsize": lines.length,
        class: classes(`code-line state-${line.state}`, line.is_movable && hands.find(MOVE) && "code-movable"),
        style: vars({ row: lines.indexOf(line) }),
      },
      Source(line.tokens),
      line.note && h("span", { class: "code-note" }, Mark(line.state), line.note),
    );
  return [...lines.filter((line) => !line.is_movable), ...lines.filter((line) => line.is_movable)].map(drawLine);
}

function Mover(/** @type {CodeLine[]} */ lines, /** @type {Hands} */ hands) {
  const drag = hands.find(MOVE);
  if (!drag) return null;
  const top = lines.findIndex((line) => line.is_movable) - drag.value;
  return h(
    "div",
    {
      key: "mover",
      class: "code-mover",
      style: vars({ top: Math.max(0, top), moves: drag.most, share: locate(drag) }),
    },
    Knob({ class: "vertical" }),
    Slider(hands, MOVE),
  );
}

function Scale(/** @type {CodeFigure} */ { stops }, /** @type {Hands} */ hands) {
  const drag = hands.find(RUN);
  if (!drag) return h("div", { key: "no scale", class: "code-scale" });
  const drawStop = (stop, index) =>
    h(
      "span",
      {
        key: stop.id,
        class: `code-stop state-${stop.state === "plain" && index <= drag.value ? "yours" : stop.state}`,
        style: vars({ at: index / drag.most }),
        "aria-hidden": true,
      },
      stop.state === "broken" ? Mark(stop.state) : stops.length <= FEW_STOPS && stop.label,
    );
  return h(
    "div",
    { key: "scale", class: "code-scale code-track", style: vars({ share: locate(drag) }) },
    stops.map(drawStop),
    Knob(),
    Slider(hands, RUN),
  );
}
