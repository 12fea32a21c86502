// A house whose windows are shares, inside the chain's frame. The tenant and the land register are outside it.
import { classes, h } from "../dom.js";
import { Knob, Mark, Part, Slider, vars } from "./parts.js";

/** @import {HouseModel, Party} from "./house.d.ts" */
/** @import {Hands} from "./model.js" */

/**
 * @param {HouseModel} house
 * @param {Hands} hands
 */
export function House(house, hands) {
  const { register, entries } = house;
  const drawParty = (/** @type {Party} */ party) =>
    Part(
      hands,
      party,
      { class: classes("house-party", party.is_paid && "paid") },
      h("b", null, hands.find(party.id)?.is_on && Mark("holds"), party.label),
      h("span", null, party.note),
    );
  return h(
    "div",
    { class: classes("house-figure", house.is_planned && "house-planned") },
    h(
      "div",
      { class: "house-chain" },
      h("b", { class: "house-title" }, "On the chain"),
      h("div", { class: "house-roof" }, h("b", null, house.roof), h("span", null, house.roof_note)),
      Windows(house, hands),
      h("div", { class: "house-holders" }, house.holders.map(drawParty)),
      house.is_rented && h("div", { class: "house-pipe" }, h("b", null, "rent")),
    ),
    h("div", { class: "house-border" }, h("span", null, "Outside the chain"), h("b", null, Mark("broken"), " no link")),
    h(
      "div",
      { class: "house-outside" },
      house.outsiders.map(drawParty),
      h(
        "div",
        { key: register.id, class: "house-register" },
        h("b", null, register.label),
        entries.map((entry) => h("span", null, entry)),
      ),
    ),
  );
}

/**
 * @param {HouseModel} house
 * @param {Hands} hands
 */
function Windows({ holders, drag: id }, hands) {
  const owners = holders.flatMap((holder) => Array(holder.shares).fill(holder));
  const drag = hands.find(id);
  const locate = (shares) => shares / owners.length;
  const drawWindow = (/** @type {Party} */ owner) =>
    h(
      "span",
      { class: classes(`state-${owner.state}`, `house-holder-${holders.indexOf(owner)}`), "aria-hidden": true },
      owner.state === "yours" ? "◆" : owner.label[0],
    );
  return h(
    "div",
    { class: "house-windows" },
    owners.map(drawWindow),
    drag && Knob({ style: vars({ at: locate(drag.value) }) }),
    drag && Slider(hands, id, { style: vars({ least: locate(drag.least), most: locate(drag.most) }) }),
  );
}
