// Close up, blocks couple by their hashes like wagons. From afar, chains race in lanes.
import { classes, h } from "../dom.js";
import { Mark, Part, Verbatim, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** @import {Banner, Block, BlocksFigure, Card, Lane, Wagon} from "./blocks.d.ts" */
/** @import {Hands} from "./model.js" */

/** @type {import("./model.js").Painter<BlocksFigure>} */
export function Blocks(figure, hands) {
  if (figure.cards.length > 0) return Cards(hands, figure);
  if (figure.wagons.length === 0) return Lanes(hands, figure);
  return figure.members.length > 0 ? Consortium(hands, figure) : Wagons(hands, figure.wagons);
}

/**
 * @param {Hands} hands
 * @param {BlocksFigure} figure
 */
function Consortium(hands, { banner, wagons, members, members_label: label }) {
  const drawMember = (member) => Part(hands, member, { class: "blocks-cause" }, Mark(member.state), member.label);
  return h(
    "div",
    { key: "consortium", class: "blocks-log blocks-consortium" },
    banner && drawBanner(hands, banner),
    Wagons(hands, wagons),
    h("small", null, label),
    h("div", { class: "blocks-causes" }, members.map(drawMember)),
  );
}

/**
 * @param {Hands} hands
 * @param {Wagon[]} wagons
 */
function Wagons(hands, wagons) {
  const drawSlot = (/** @type {Wagon} */ wagon, index) =>
    h(
      "li",
      { key: wagon.id, class: classes("blocks-slot", !wagon.is_coupled && "blocks-adrift") },
      wagon.original && h("div", { class: "blocks-original" }, h("span", null, "others"), Verbatim(wagon.original)),
      h("div", { class: "blocks-break" }, !wagon.is_coupled && Break(wagons[index - 1], wagon)),
      drawWagon(hands, wagon, wagons[index + 1]),
      wagon.anchor && Anchor(wagon.anchor),
    );
  const className = classes("blocks-wagons", wagons.some((wagon) => wagon.anchor) && "blocks-anchored");
  return h("ol", { key: "wagons", class: className }, wagons.map(drawSlot));
}

/** @param {NonNullable<Wagon["anchor"]>} anchor */
function Anchor({ state, label }) {
  return h(
    "div",
    { key: "anchor", class: `blocks-anchor state-${state}` },
    h("small", null, "public anchor"),
    h("b", null, Mark(state), Verbatim(label)),
  );
}

/**
 * @param {Wagon | undefined} before
 * @param {Wagon} wagon
 */
function Break(before, wagon) {
  return [Mark("broken"), before && Verbatim(`${before.hash} ≠ ${wagon.parent}`)];
}

/**
 * @param {Hands} hands
 * @param {Wagon} wagon
 * @param {Wagon | undefined} next
 */
function drawWagon(hands, wagon, next) {
  const tools = wagon.tools.filter((tool) => hands.find(tool.id));
  const drawTool = (tool) => Part(hands, tool, { class: "blocks-tool" }, tool.label);
  return Part(
    hands,
    wagon,
    { class: classes("blocks-wagon", tools.length > 1 && "blocks-open") },
    h("b", { class: "blocks-height" }, wagon.label),
    Coupler("parent", wagon.parent, wagon),
    Coupler("hash", wagon.hash, next),
    h(
      "span",
      { class: "blocks-words" },
      h(wagon.is_struck ? "s" : "span", { class: "blocks-content" }, wagon.content),
      h("small", null, wagon.state === "broken" ? wagon.verdict : wagon.change || wagon.verdict),
    ),
    h("span", { class: "blocks-tools" }, tools.length > 0 ? tools.map(drawTool) : Mark(wagon.state)),
  );
}

/**
 * One half of a coupling. Both halves take their look from the later wagon.
 * @param {"parent" | "hash"} name
 * @param {string} digits
 * @param {Wagon | undefined} later
 */
function Coupler(name, digits, later) {
  const look = later?.is_coupled === false ? "loose" : (later?.state ?? "end");
  return h(
    "span",
    { key: name, class: `blocks-coupler blocks-${name} blocks-link-${look}` },
    Verbatim(digits),
    h("small", null, name),
  );
}

/**
 * @param {Hands} hands
 * @param {BlocksFigure} figure
 */
function Cards(hands, { cards, causes }) {
  const drawCause = (cause) => Part(hands, cause, { class: "blocks-cause" }, cause.label);
  const drawCard = (/** @type {Card} */ card) =>
    Part(
      hands,
      card,
      { class: classes("blocks-card", card.is_stale && "blocks-stale") },
      h(card.is_stale ? "s" : "b", null, card.label, Mark(card.state)),
      Verbatim(card.miner, { class: "blocks-miner", style: vars({ miner: `var(--head-${card.camp + 1})` }) }),
      h("small", null, `after ${card.gap_s} s`),
      h("small", null, `took ${card.included}/${card.waiting}`),
    );
  return h(
    "div",
    { key: "cards", class: "blocks-log" },
    h("small", null, "Height (struck if stale), miner, payments taken / waiting"),
    h("div", { class: "blocks-cards" }, cards.map(drawCard)),
    h("div", { class: "blocks-causes" }, causes.map(drawCause)),
  );
}

/**
 * @param {Hands} hands
 * @param {BlocksFigure} figure
 */
function Lanes(hands, { banner, lanes, columns, ruler }) {
  return h(
    "div",
    { key: "lanes", class: "blocks-lanes", style: vars({ columns, lanes: lanes.length }) },
    banner && drawBanner(hands, banner),
    h(
      "div",
      { class: "blocks-field" },
      lanes.map((lane, index) => drawLane(hands, lane, index)),
    ),
    ruler && Ruler(hands, ruler),
  );
}

/**
 * @param {Hands} hands
 * @param {Banner} banner
 */
function drawBanner(hands, banner) {
  const note = banner.note && h("span", null, banner.note);
  return Part(hands, banner, { class: "blocks-banner" }, h("b", null, banner.label), note);
}

const isBranch = (/** @type {Lane} */ lane, /** @type {number} */ index) => index > 0 && !lane.is_apart;

/** Return the blocks at which a lane branches off the first one. */
export function listStarts(/** @type {Lane} */ lane, /** @type {number} */ index) {
  const columns = new Set(lane.blocks.map((block) => block.column));
  return lane.blocks.filter(({ column }) => isBranch(lane, index) && column > 0 && !columns.has(column - 1));
}

/**
 * @param {Hands} hands
 * @param {Lane} lane
 * @param {number} index
 */
function drawLane(hands, lane, index) {
  const starts = listStarts(lane, index);
  const place = (/** @type {Block} */ { column, size }) => vars({ column, size });
  const letters = Math.max(1, ...lane.blocks.map(({ label }) => label.length));
  const drawBlock = (/** @type {Block} */ block) =>
    Part(
      hands,
      block,
      { class: classes("blocks-block", block.mark && "blocks-marked"), style: place(block) },
      h("b", null, block.mark),
      h("span", null, block.label),
      h("small", null, block.note),
    );
  return Part(
    hands,
    lane,
    { class: classes("blocks-lane", isBranch(lane, index) && "blocks-branch", lane.is_secret && "blocks-secret") },
    h("div", { class: "blocks-heading" }, h("span", null, lane.label), h("b", null, lane.note)),
    h(
      "div",
      {
        class: "blocks-track",
        style: vars({ letters }),
        "aria-hidden": !lane.blocks.some((block) => hands.find(block.id)),
      },
      starts.map((block) => h("i", { key: block.column, class: "blocks-elbow", style: place(block) })),
      lane.limit !== null && h("i", { class: "blocks-limit", style: vars({ size: lane.limit }) }),
      lane.blocks.map(drawBlock),
    ),
  );
}
