// A student's team and strikes in the war game.
import { h, plural } from "../../components/dom.js";
import { Form } from "../../components/form.js";
import { act } from "../api.js";
import { order } from "../orders.js";
import { listNameOptions } from "../places.js";
import { Network } from "./network.js";
import { Purse } from "./purse.js";

/** @import {State} from "../state.js" */

const STRIKES = { lag: "slow down", churn: "make unreliable", partition: "cut off", stop: "switch off" };
const MAX_MATES = 4;
const MAX_NODES = 5;

/** @param {State} state */
export function OwnWarGame(state) {
  const me = state.seen;
  return [Purse(me), me.game && WarGame(state), Network(state, me)];
}

function describeTeam({ team, mates }) {
  const named = mates.slice(0, MAX_MATES);
  const others = mates.length > MAX_MATES ? ` and ${plural(mates.length - MAX_MATES, "other")}` : "";
  return `War game: you are ${team}${named.length ? `, with ${named.join(", ")}` : ""}${others}`;
}

/** @param {State} state */
export function WarGame(state) {
  const { game, score } = state.seen;
  const off = game.nodes_off;
  const summary = `Your team's nodes on the best chain: ${game.nodes.length - off.length} of ${game.nodes.length}.`;
  const allowance = `You may spend ${plural(game.allowance, "more coin")} of your team's.`;
  const strikes = Object.entries(game.prices).map(([value, price]) => {
    const name = STRIKES[value.split(" ")[0]] ?? value;
    return [value, `${name}: ${plural(price, "coin")} per minute`];
  });
  const strike = ({ what, whom, minutes }) => {
    if (!whom) throw new Error("Choose a rival who is in the class.");
    return order("strikes", { text: `${what.replace("half", () => `@${whom}`)} for ${minutes}m` });
  };
  const form = Form(
    {
      id: "game",
      feedback: state,
      lead: [
        h("h2", { id: "team" }, describeTeam(game)),
        h("p", { id: "score" }, score),
        h("p", { id: "allowance" }, allowance),
      ],
      fields: [
        { name: "what", label: "Strike", options: strikes },
        { name: "whom", label: "Rival", options: listNameOptions("game", game.rivals) },
        { name: "minutes", label: "Minutes", type: "number", min: 1, max: 10, value: 1, required: true },
      ],
      button: "Pay and strike",
      onSubmit: (values) => act("game", () => strike(/** @type {any} */ (values))),
    },
    h(
      "ul",
      { id: "nodes" },
      [summary, ...off.slice(0, MAX_NODES)].map((text) => h("li", null, text)),
    ),
  );
  return h("section", { key: "game" }, form);
}
