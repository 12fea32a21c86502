// Miners with their machines, and who wins each of the next blocks.
import { h } from "../dom.js";
import { Ruler } from "./ruler.js";

/**
 * @param {import("./model.js").Hands} hands
 * @param {import("./hash.d.ts").Lottery} lottery
 */
export function Lottery(hands, { miners, blocks, label, reading, rulers }) {
  const drawBlock = (state) => h("i", { class: `state-${state}` });
  return h(
    "div",
    { key: "lottery", class: "hash-afar hash-lottery" },
    h("div", { class: "hash-miners" }, miners.map(drawMiner)),
    h("div", { class: "hash-legend state-yours" }, h("span", null, label), h("b", null, reading)),
    h("div", { class: "hash-room", "aria-hidden": true }, h("div", { class: "hash-won" }, blocks.map(drawBlock))),
    h(
      "div",
      { class: "hash-rulers" },
      rulers.map((ruler) => Ruler(hands, ruler)),
    ),
  );
}

/** @param {import("./hash.d.ts").Miner} miner */
function drawMiner({ id, label, state, machines, note }) {
  return h(
    "div",
    { key: id, class: `hash-miner state-${state}` },
    h("b", null, label),
    h(
      "span",
      { class: "hash-machines", role: "img", "aria-label": `Machines: ${machines}` },
      Array.from({ length: machines }, () => h("i")),
    ),
    h("small", null, note),
  );
}
