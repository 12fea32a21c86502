// The teacher's table of participants, with a menu of actions for each, and the students who have left.
import { h, plural } from "../components/dom.js";
import { Notice } from "../components/form.js";
import { act, request } from "./api.js";
import { BrowsedEntry, confirmKeys } from "./menu.js";
import { listPlaces } from "./places.js";
import { Action } from "./sections.js";
import { confirmFirst, store } from "./state.js";

const KEPT = "Answers to earlier questions stay in your report, but not on the podium.";
const run = (text) => request("POST", "/run/actions", { text });

/** Return a student's route now. While a dialog was open, someone else may have taken their node. */
function getPath({ id, name }) {
  const present = store.state.seen.participants.find((person) => person.id === id);
  if (!present) throw new Error(`${name} has already left the class.`);
  return `/class/participants/${present.node}`;
}

async function rename(person) {
  const { name } = person;
  const text = [
    `New name for ${name}? Points, coins and payments stay.`,
    "The personal code changes, so a printed one stops working. “code to rejoin” in this menu shows the new one.",
  ].join("\n\n");
  const other = await confirmFirst(text, "Rename", name);
  if (other) await request("PATCH", getPath(person), { name: other, id: person.id });
}

async function remove(person) {
  const { name } = person;
  const text = [
    `Remove ${name}? ${KEPT}`,
    `${name} can join again with the code. Points and coins return on the same device, or when you confirm who it is.`,
  ].join("\n\n");
  if (await confirmFirst(text, "Remove")) await request("DELETE", getPath(person), { id: person.id });
}

async function ban(person) {
  const { name } = person;
  const text = [
    `Ban ${name}? This name and browser can't join again. To keep out other browsers, too, lock the class.`,
    KEPT,
  ].join("\n\n");
  if (await confirmFirst(text, "Ban")) await request("POST", `${getPath(person)}/ban`, { id: person.id });
}

/** Return what restoring does to the two accounts. */
function describeAccounts(name, { coins, present_coins: presentCoins, returns_account: returnsAccount }) {
  if (coins === null) return `If that was the same person, ${name} gets those answers back.`;
  const balances = `That account has ${coins}, and the present one has ${presentCoins}.`;
  const outcome = returnsAccount
    ? "gets those answers and that account back. The present account is given up"
    : "gets those answers back, and keeps the present account. That other account is given up";
  return `${balances}\n\nIf that was the same person, ${name} ${outcome}, with its coins and blocks.`;
}

/** Offers a participant the points of an absent student who has the same name, and the account of a removed one. */
function EarlierPoints(person, earlier, isGone) {
  const points = plural(earlier.right, "point");
  const text = [
    `An earlier ${earlier.name} ${earlier.status === "left" ? "left" : "was removed"} with ${points}.`,
    describeAccounts(person.name, earlier),
    "This can't be undone.",
  ].join(" ");
  const restore = async () => {
    if (!(await confirmFirst(text, "It is the same person"))) return;
    await request("POST", `/class/students/${person.id}/points`, { earlier: earlier.id });
  };
  return Action(`restore-${earlier.id}`, "Restore earlier points", restore, { disabled: isGone });
}

function Absentee([id, name]) {
  const text = `Remove ${name}? ${KEPT}`;
  const onRemove = async () => (await confirmFirst(text, "Remove")) && request("DELETE", `/class/absent/${id}`);
  return h(
    "li",
    { key: id },
    h("span", null, h("bdi", null, name), " has left."),
    Action(`remove-${id}`, "Remove", onRemove, { "aria-label": `Remove ${name}` }),
  );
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
  const drawRow = ({ item: person, isGone }) => {
    const id = `person-${person.id}`;
    const none = isGone ? "gone" : "…";
    const handlers = confirmKeys(id, none, (title) => act(id, () => ACTIONS[title](person)));
    const options = [none, ...Object.keys(ACTIONS)].map((title) => h("option", null, title));
    const remark = BrowsedEntry(id) || person.trouble;
    const name = [person.name, person.team].filter(Boolean).join(" · ");
    const offers = person.earlier.map((earlier) => EarlierPoints(person, earlier, isGone));
    return h(
      "tr",
      { key: person.id, class: isGone && "is-gone" },
      h("td", null, person.has_done && "✓ ", name, h("small", null, remark), offers, Notice(state, id)),
      h("td", null, person.blocks),
      h("td", null, person.coins),
      h(
        "td",
        null,
        h("select", { id, "aria-label": `Action for ${person.name}`, disabled: isGone, ...handlers }, options),
      ),
    );
  };
  const titles = ["Name", "Blocks", "Coins", "Action"].map((title) => h("th", null, title));
  const places = listPlaces("participants", state.seen.participants, (person) => person.id);
  const rows = h("tbody", { id: "participants", "data-steady": true }, places.map(drawRow));
  return h(
    "section",
    { id: "students" },
    h("table", null, h("thead", null, h("tr", null, titles)), rows),
    h("ul", { id: "absent" }, Object.entries(state.seen.controls.absent).map(Absentee)), // above, it would move the rows
  );
}
