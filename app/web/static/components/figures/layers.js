// Layers of drawn things, with lines from each layer down to the next.
import { classes, h } from "../dom.js";
import { Icon } from "./icons.js";
import { Knob, locate, Mark, Part, Sentence, Slider, vars } from "./parts.js";

/** @import {Card, Layer, LayersModel, Link} from "./layers.d.ts" */
/** @import {Hands} from "./model.js" */

const FEW_ROWS = 2;
/** How a slanting line ends, in pixels from its last point. It comes from the left. */
const HEADS = { arrow: "M2 0L-10 -6V6Z", blocked: "M-10 -10h4v20h-4Z" };
/** The outlines of shapes, and what is drawn inside them, in a square of 100 that is stretched over the card. */
const OUTLINES = {
  sack: ["M42 22L34 3H66L58 22H72Q97 22 97 50V72Q97 97 72 97H28Q3 97 3 72V50Q3 22 28 22Z", "M42 22H58"],
  hall: ["M3 98V28L50 3L97 28V98Z", "M20 38H80V49H20ZM20 57H80V68H20ZM20 76H80V87H20Z"],
};

/**
 * @param {LayersModel} layers
 * @param {Hands} hands
 */
export function Layers({ rows, frame, heading, footing }, hands) {
  const parts = rows.flatMap((layer, depth) => [depth > 0 && Gap(layer, depth), Row(layer, depth, hands)]);
  if (frame) {
    const framed = parts.splice(2 * frame.first + 1, 2 * (frame.last - frame.first) + 1);
    const style = vars({ gaps: frame.last - frame.first });
    const title = h("b", { key: "title", class: "layers-title" }, frame.label);
    const box = h("div", { key: "frame", class: `layers-frame state-${frame.state}`, style }, title, framed);
    parts.splice(2 * frame.first + 1, 0, box);
  }
  return h(
    "div",
    { class: classes("layers", rows.length <= FEW_ROWS && "layers-roomy") },
    heading && h("span", { key: "heading", class: "layers-legend" }, heading),
    parts,
    footing && h("span", { key: "footing", class: "layers-legend" }, footing),
  );
}

function Gap(/** @type {Layer} */ { links }, /** @type {number} */ depth) {
  const slanting = links.filter(({ top, bottom }) => top !== bottom);
  const straight = links.filter(({ top, bottom }) => top === bottom);
  const isLabelled = links.some(({ label, ending }) => label && ending !== "none");
  return h(
    "div",
    {
      key: `gap ${depth}`,
      class: classes("layers-gap", isLabelled && "layers-labelled", slanting.length > 0 && "layers-slanting"),
      style: vars({ depth }),
    },
    h("svg", { "aria-hidden": true }, slanting.map(Slanting)),
    straight.map(Straight),
  );
}

/** A marker takes its colour from where it is defined, so each state has its own. */
function Slanting(/** @type {Link} */ { source, target, state, ending, top, bottom }) {
  const id = `layers-${ending}-${state}`;
  const marker = { id, markerUnits: "userSpaceOnUse", orient: "auto", overflow: "visible" };
  const ends = { x1: `${100 * top}%`, y1: 0, x2: `${100 * bottom}%`, y2: "100%" };
  const hasHead = ending in HEADS;
  return h(
    "g",
    { key: `${source} ${target} ${state}`, class: `state-${state}` },
    hasHead && h("marker", marker, h("path", { d: HEADS[ending] })),
    h("line", { ...ends, "marker-end": hasHead && `url(#${id})` }),
  );
}

/** A line that its label interrupts. */
function Straight(/** @type {Link} */ { source, target, state, label, ending, top }) {
  return h(
    "div",
    { key: `${source} ${target}`, class: `layers-link layers-${ending} state-${state}`, style: vars({ x: top }) },
    h("i"),
    label && [h("span", null, label), h("i")],
  );
}

function Row(/** @type {Layer} */ { cards }, /** @type {number} */ depth, /** @type {Hands} */ hands) {
  const style = vars({ margin: cards[0].start });
  const drawCard = (card) => (card.shape === "bar" ? Bar(card, hands) : Thing(card, hands));
  return h("div", { key: `row ${depth}`, class: "layers-row", style }, cards.map(drawCard));
}

function Thing(/** @type {Card} */ card, /** @type {Hands} */ hands) {
  const { shape, icon, state, label, value, note, badge, dots } = card;
  const drawDot = (dot) => h("i", { class: `state-${dot}` });
  return Part(
    hands,
    card,
    { class: `layers-card layers-${shape}`, style: vars({ width: card.end - card.start }) },
    shape in OUTLINES && Outline(OUTLINES[shape]),
    badge && h("span", { key: "badge", class: "layers-badge" }, badge),
    icon && Icon(icon, { key: "icon", class: "layers-icon" }),
    shape === "box" && state !== "pending" && Mark(state),
    label && h("b", { key: "label" }, label),
    value && h("span", { key: "value", class: "layers-value" }, Sentence(value)),
    dots.length > 0 && h("span", { key: "dots", class: "layers-dots" }, dots.map(drawDot)),
    note && h("span", { key: "note", class: "layers-note" }, Sentence(note)),
    Handle(card, hands),
  );
}

function Outline(/** @type {string[]} */ paths) {
  const props = { key: "outline", viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": true };
  return h(
    "svg",
    props,
    paths.map((d) => h("path", { d })),
  );
}

function Handle(/** @type {Card} */ { id }, /** @type {Hands} */ hands) {
  const drag = hands.find(id);
  if (drag?.gesture !== "drag") return null;
  const props = { key: "handle", class: "layers-handle", style: vars({ at: locate(drag) }) };
  return h("div", props, Knob(), Slider(hands, id));
}

function Bar(/** @type {Card} */ card, /** @type {Hands} */ hands) {
  const drawStretch = ({ id, label, state, share }) =>
    h("span", { key: id, class: `layers-stretch state-${state}`, style: vars({ share }) }, label);
  return Part(
    hands,
    card,
    { class: "layers-bar" },
    h("div", { class: "layers-gauge" }, card.stretches.map(drawStretch), Handle(card, hands)),
    h("b", null, card.label),
    card.note && h("span", { class: "layers-note" }, card.note),
  );
}
