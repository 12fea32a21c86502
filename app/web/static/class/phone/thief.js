// A thief's secret chain races the honest one.
import { h } from "../../components/dom.js";
import { Figures } from "../../components/figures/index.js";

/** @import {State} from "../state.js" */

/** @param {State} state */
export function OwnThief({ seen: { stage } }) {
  const { text, figure } = stage.robbery;
  return h("div", { id: "board" }, h("p", null, text), Figures({ figures: [figure], isBusy: true }));
}
