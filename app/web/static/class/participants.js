// The teacher's table of participants, with a menu of actions for each.
import { h, plural } from "../components/dom.js";
import { Notice } from "../components/form.js";
import { act, request } from "./api.js";
import { Action } from "./sections.js";
import { confirmFirst } from "./state.js";

const KEPT = "Answers to earlier questions stay in your report, but not on the podium.";
const run = (text) => request("POST", "/run/actions", { text });

async function rename({ name, node }) {
  const other = await confirmFirst(`New name for ${name}? Points, coins and payments stay.`, "Rename", name);
  if (other) await request("PATCH", `/class/participants/${node}`, { name: other });
}

async function remove({ name, node }) {
  const text = [
    `Remove ${name}? ${KEPT}`,
    `${name} can join again with the code. The points return on the same device, or when you confirm who it is.`,
  ].join("\n\n");
  if (await confirmFirst(text, "Remove")) await request("DELETE", `/class/participants/${node}`);
}

async function ban({ name, node }) {
  const text = [
    `Ban ${name}? This name and browser can't join again. To keep out other browsers, too, lock the class.`,
    KEPT,
  ].join("\n\n");
  if (await confirmFirst(text, "Ban")) await request("POST", `/class/participants/${node}/ban`);
}

/** Offers a participant the points of an absent student who has the same name. */
function EarlierPoints(person, earlier) {
  const points = plural(earlier.right, "point");
  const text = [
    `An earlier ${earlier.name} ${earlier.status === "left" ? "left" : "was removed"} with ${points}.`,
    `If that was the same person, ${person.name} gets those answers back. This can't be undone.`,
  ].join(" ");
  const restore = async () => {
    if (!(await confirmFirst(text, "It is the same person"))) return;
    await request("POST", `/class/students/${person.id}/points`, { earlier: earlier.id });
  };
  return Action(`restore-${earlier.id}`, "Restore earlier points", restore);
}

const setHashRate = (name, rate) => run(`set-hash-rate node=@${name} hash_rate_per_s=${Math.ceil(rate)}`);
const ACTIONS = {
  "give 100 coins": ({ address, node }) => request("POST", `/addresses/${address}/coins`, { node }),
  "show on the projector": ({ node }) => request("PUT", "/class/shown", { node }),
  "stop showing": () => request("PUT", "/class/shown", { node: null }),
  "code to rejoin": ({ name, code }) =>
    confirmFirst(`To join on another device, ${name} needs the code ${code}.`, "OK"),
  rename,
  remove,
  ban,
  "cut off for a minute": ({ name }) => run(`partition @${name} for 1m`),
  "surround for a minute": ({ name }) => run(`eclipse @${name} for 1m`),
  "switch off": ({ name }) => run(`stop-node node=@${name}`),
  "switch on": ({ name }) => run(`start-node node=@${name}`),
  "ten times the power": ({ name, hash_rate: rate }) => setHashRate(name, rate * 10),
  "a tenth of the power": ({ name, hash_rate: rate }) => setHashRate(name, rate / 10),
  "mine selfishly": ({ name }) => run(`turn-byzantine node=@${name} behaviour=selfish`),
};

/** @param {import("./state.js").State} state */
export function Participants(state) {
  const drawRow = (person) => {
    const id = `person-${person.node}`;
    const onchange = ({ target }) => {
      const action = ACTIONS[target.value];
      target.selectedIndex = 0;
      act(id, () => action(person));
    };
    const options = ["…", ...Object.keys(ACTIONS)].map((title) => h("option", null, title));
    const name = [person.name, person.team].filter(Boolean).join(" · ");
    const offers = person.earlier.map((earlier) => EarlierPoints(person, earlier));
    return h(
      "tr",
      { key: person.id },
      h("td", null, person.has_done && "✓ ", name, h("small", null, person.trouble), offers, Notice(state, id)),
      h("td", null, person.blocks),
      h("td", null, person.coins),
      h("td", null, h("select", { id, "aria-label": `Action for ${person.name}`, onchange }, options)),
    );
  };
  const titles = ["Name", "Blocks", "Coins", "Action"].map((title) => h("th", null, title));
  const rows = h("tbody", { id: "participants" }, state.seen.participants.map(drawRow));
  return h("section", { key: "participants" }, h("table", null, h("thead", null, h("tr", null, titles)), rows));
}
