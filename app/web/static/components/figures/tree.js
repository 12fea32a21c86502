// The figure tree: hashes that climb to a root, keys that descend from a secret, or layers of things.
import { classes, h } from "../dom.js";
import { Layers } from "./layers.js";
import { Mark, Part, Sentence, TextField, Verbatim, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {Hands} from "./model.js" */
/** @import {Tray, TreeFigure, TreeNode} from "./tree.d.ts" */

/** The name of a node that lists its leaves, such as `AB`. */
const LETTERS = /^[A-Z]+$/;

const findMiddle = (/** @type {TreeNode} */ { start, end }) => (start + end) / 2;
/** A new value is a new element, so that it is seen to arrive. */
function drawValue(/** @type {TreeNode} */ { value, is_verbatim: isVerbatim }) {
  const props = { key: value, class: "tree-value" };
  return value && (isVerbatim ? Verbatim(value, props) : h("span", props, Sentence(value)));
}

/** @type {import("./model.js").Painter<TreeFigure>} */
export function Tree({ levels, climbs, header, tray, ruler, layers }, hands) {
  if (layers) return Layers(layers, hands);
  const drawLevel = (level, depth) => [
    depth > 0 && drawLinks(levels[depth - 1], level),
    h(
      "div",
      { class: "tree-level" },
      level.map((node) => drawHash(node, hands)),
    ),
  ];
  return h(
    "div",
    { class: classes("tree-figure", climbs ? "tree-climbs" : "tree-descends") },
    header && drawHeader(header),
    climbs ? levels.map(drawLevel) : levels.map((level, depth) => drawKeys(level, depth, hands)),
    tray && drawTray(tray, hands),
    ruler && Ruler(hands, ruler),
  );
}

function drawHeader(/** @type {TreeNode} */ { label, state, value }) {
  return h(
    "div",
    { key: "header", class: `tree-header state-${state}` },
    h("span", null, label),
    Verbatim(value),
    h("span", null, Mark(state)),
  );
}

/**
 * @param {TreeNode[]} above
 * @param {TreeNode[]} level
 */
function drawLinks(above, level) {
  const drawLink = (/** @type {TreeNode} */ node) => {
    const from = findMiddle(node);
    const to = findMiddle(above.find(({ id }) => id === node.parent) ?? node);
    const d = `M${from} 1C${from} .35 ${to} .65 ${to} 0`;
    const className = classes(`state-${node.link}`, node.is_sibling && "tree-sibling");
    return h("path", { key: `${node.id} ${node.link}`, class: className, d });
  };
  const props = { class: "tree-links", viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": true };
  return h("svg", props, level.map(drawLink));
}

/**
 * @param {TreeNode} node
 * @param {Hands} hands
 */
function drawHash(node, hands) {
  const { label, state, note, start, end } = node;
  const className = classes("tree-hash", node.is_sibling && "tree-sibling");
  return Part(
    hands,
    node,
    { class: className, style: vars({ x: findMiddle(node), width: end - start }) },
    h(
      "span",
      { class: "tree-box" },
      h("b", { translate: LETTERS.test(label) ? "no" : null }, state !== "pending" && Mark(state), label),
      drawValue(node),
    ),
    note && h("span", { class: "tree-note" }, note),
  );
}

/**
 * @param {TreeNode[]} level
 * @param {number} depth
 * @param {Hands} hands
 */
function drawKeys(level, depth, hands) {
  const [{ id, link, via }] = level;
  const style = vars({ depth });
  const drawCard = (/** @type {TreeNode} */ node) =>
    Part(
      hands,
      node,
      { class: "tree-card" },
      h("b", null, Mark(node.state), node.label),
      drawValue(node),
      node.note && h("span", { class: "tree-note" }, node.note),
    );
  return [
    depth > 0 && h("div", { key: `to ${id}`, class: `tree-arrow state-${link}`, style }, via),
    level.length > 1
      ? h("div", { key: `cards ${depth}`, class: "tree-cards", style }, level.map(drawCard))
      : drawKey(level[0], style, hands),
  ];
}

/**
 * @param {TreeNode} node
 * @param {string} style
 * @param {Hands} hands
 */
function drawKey(node, style, hands) {
  const { id, label, state, words, note } = node;
  const drawWord = (word) => Verbatim(word.label, { key: word.label, class: `tree-value state-${word.state}` });
  return Part(
    hands,
    node,
    { class: "tree-key", style },
    h("b", null, label),
    h("span", { class: "tree-note" }, Mark(state), note),
    words.length > 0
      ? h("span", { class: "tree-words" }, words.map(drawWord))
      : TextField(hands, id) || drawValue(node),
  );
}

/**
 * @param {Tray} tray
 * @param {Hands} hands
 */
function drawTray({ label, nodes, is_verbatim: isVerbatim }, hands) {
  const drawChip = (/** @type {TreeNode} */ node) =>
    Part(
      hands,
      node,
      { class: classes("tree-chip", node.is_sibling && "tree-sibling"), translate: isVerbatim ? "no" : null },
      isVerbatim ? Verbatim(node.label) : node.label,
      drawValue(node),
    );
  return h("div", { key: "tray", class: "tree-tray" }, label && h("span", null, label), nodes.map(drawChip));
}
