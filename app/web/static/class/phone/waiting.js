// Scenes in which a student has nothing to press.
import { h } from "../../components/dom.js";
import { describeCount } from "../sections.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnLobby({ seen: me }) {
  return Waiting(`You're in, ${me.name}`, `${describeCount(me.count)} Keep this page open: it follows the class.`);
}

/** @param {State} state */
export function LookUp({ seen: me }) {
  return Waiting(me.stage.title, me.stage.text || "Look at the projector.");
}

function Waiting(title, text) {
  return h("div", { id: "idle" }, h("h2", null, title), h("p", { class: "weak" }, text));
}
