// The figure hash: an input, the 256 bits of its hash, and a scale on which each try leaves a dot.
import { classes, h } from "../dom.js";
import { Boxes } from "./hash-boxes.js";
import { Lottery } from "./hash-lottery.js";
import { Offers } from "./hash-offers.js";
import { Knob, Mark, Part, Slider, TextField, Verbatim, vars } from "./parts.js";

/** @import {Hands} from "./model.js" */
/** @import {Digest, HashFigure, Input, Scale, Target} from "./hash.d.ts" */

const SIDE = 16;
const drawSquare = (x, y) => `M${x + 0.18} ${y + 0.18}h.64v.64h-.64z`;
const drawDisc = (x, y) => `M${x + 0.5} ${y + 0.5}h0`;
const drawCross = (x, y) => `M${x + 0.22} ${y + 0.22}l.56 .56m0 -.56l-.56 .56`;
const drawRing = (x, y) => `M${x + 0.5} ${y + 0.18}a.32 .32 0 1 0 .01 0z`;
/** @type {Record<string, [name: string, draw: (x: number, y: number) => string]>} */
const BITS = {
  0: ["zero", drawSquare],
  1: ["one", drawSquare],
  f: ["flipped", drawDisc],
  m: ["met", drawRing],
  x: ["missed", drawCross],
};
const SHOWN_DIGITS = 14;
const shorten = (digest) => ({ ...digest, digits: `${digest.digits.slice(0, SHOWN_DIGITS)}…` });
const PILES = 48;
const MAX_PILE = 6;

/** @type {import("./model.js").Painter<HashFigure>} */
export function Hash({ input, digests, scale, boxes, lottery, offers }, hands) {
  if (boxes) return Boxes(boxes);
  if (lottery) return Lottery(hands, lottery);
  if (offers) return Offers(hands, offers);
  return h(
    "div",
    { class: classes("hash-figure", digests.length === 1 && "hash-single") },
    input && drawInput(input, hands),
    h(
      "div",
      { key: "digests", class: "hash-digests" },
      digests.map((digest) => drawDigest(digests.length > 1 ? shorten(digest) : digest, input)),
    ),
    scale && drawScale(scale, hands),
  );
}

/**
 * @param {Input} input
 * @param {Hands} hands
 */
function drawInput({ id, label, text, ending, neighbours }, hands) {
  const [previous, next] = neighbours;
  const hasWheel = neighbours.length > 0;
  return h(
    "div",
    { key: "input", class: classes("hash-input", hasWheel && "hash-spun") },
    h(
      "div",
      { class: "hash-text" },
      !(hasWheel && text) && h("span", { class: "hash-label" }, label),
      TextField(hands, id) || Verbatim([text, !hasWheel && h("b", null, ending)]),
    ),
    hasWheel &&
      h(
        "div",
        { class: "hash-wheel" },
        Part(hands, { id: "previous" }, null, Verbatim(previous)),
        h("b", null, Verbatim(ending, { key: ending })),
        Part(hands, { id: "next" }, null, Verbatim(next)),
      ),
  );
}

/**
 * @param {Digest} digest
 * @param {Input | null} input
 */
function drawDigest({ id, label, state, digits, bits, text, marked }, input) {
  const drawSort = ([sort, [name, drawBit]]) => {
    const shapes = [...bits].map((bit, index) => (bit === sort ? drawBit(index % SIDE, Math.floor(index / SIDE)) : ""));
    return h("path", { key: sort === "f" ? digits : sort, class: `hash-${name}`, d: shapes.join("") });
  };
  const isOfInput = !text && input?.text && input.neighbours.length > 0;
  return h(
    "div",
    { key: id, class: `hash-digest state-${state}` },
    h(
      "div",
      { class: "hash-title" },
      Mark(state),
      h("span", null, label),
      text && Verbatim(text),
      isOfInput && Verbatim([input.text, h("b", null, input.ending)]),
    ),
    h("svg", { viewBox: `0 0 ${SIDE} ${SIDE}`, "aria-hidden": true }, Object.entries(BITS).map(drawSort)),
    Verbatim([marked > 0 && h("b", null, digits.slice(0, marked)), digits.slice(marked)], { class: "hash-digits" }),
  );
}

/** Return the outline of dots that are piled up where they would overlap. */
function pileDots(/** @type {Scale} */ { dots, size, has_zones: hasZones }) {
  const piles = hasZones ? size * Math.round(PILES / size) : PILES;
  const heights = new Map();
  return dots.flatMap((position) => {
    const pile = Math.floor((position / size) * piles);
    const height = heights.get(pile) ?? 0;
    heights.set(pile, height + 1);
    return height < MAX_PILE ? [`M${(pile + 0.5) / piles} ${MAX_PILE - height - 0.5}h0`] : [];
  });
}

/**
 * @param {Scale} scale
 * @param {Hands} hands
 */
function drawScale(scale, hands) {
  const { size, ticks, label, latest, reading, state, target } = scale;
  const drawTick = ({ position, label }) =>
    h(
      "span",
      { key: position, style: vars({ x: position / size }), translate: label.length === 1 ? "no" : null },
      label,
    );
  return h(
    "div",
    { key: "scale", class: `hash-scale state-${state}` },
    h("div", { class: "hash-legend" }, h("span", null, label), h("b", null, reading)),
    h(
      "div",
      { class: classes("hash-axis", scale.has_zones && "hash-zoned"), style: vars({ zones: size }) },
      target && drawTarget(target, size, hands),
      h(
        "svg",
        { key: "dots", viewBox: `0 0 1 ${MAX_PILE}`, preserveAspectRatio: "none", "aria-hidden": true },
        h("path", { d: pileDots(scale).join("") }),
      ),
      latest !== null && h("span", { key: "latest", class: "hash-latest", style: vars({ x: latest / size }) }),
    ),
    h("div", { class: "hash-ticks" }, ticks.map(drawTick)),
  );
}

/**
 * @param {Target} target
 * @param {number} size
 * @param {Hands} hands
 */
function drawTarget(target, size, hands) {
  const drag = hands.find(target.id);
  const start = drag?.value ?? target.start;
  const style = vars({ x: start / size, end: target.end / size });
  return [
    h("div", { key: "target", class: `hash-target state-${target.state}`, style }, h("span", null, target.label)),
    drag &&
      h(
        "div",
        { key: "reach", class: "hash-reach", style: vars({ x: drag.least / size, end: drag.most / size }) },
        Knob({ style: vars({ x: (start - drag.least) / (drag.most - drag.least) }) }),
        Slider(hands, target.id),
      ),
  ];
}
