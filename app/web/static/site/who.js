// What a link for a whole class opens: the student says who they are, and goes on with a link of their own.
import { byId, h } from "../components/dom.js";
import { LinkButton, MainLink } from "./parts.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

export const WHO_TITLE = "Who are you?";
const KEY = "chainroom name";
const MAX_LETTERS = 100;

/** Return what was entered in this browser for an assignment. */
function recall(/** @type {string} */ code) {
  try {
    return localStorage[`${KEY} ${code}`] ?? "";
  } catch {
    return ""; // this browser stores nothing
  }
}

function keep(/** @type {string} */ code, /** @type {string} */ name) {
  try {
    localStorage[`${KEY} ${code}`] = name;
  } catch {
    // this browser stores nothing
  }
}

function edit(/** @type {string} */ name) {
  store.update({ who: { name, isEntered: false } });
  byId("who-name")?.focus();
}

function Entry(/** @type {string} */ name, /** @type {boolean} */ hasBegun) {
  const oninput = (event) => store.update({ who: { name: event.target.value, isEntered: false } });
  const onsubmit = (event) => {
    event.preventDefault();
    const tidy = name.replace(/[\s\p{C}\ufffd]+/gu, " ").trim();
    store.update({ who: { name: tidy, isEntered: /[\p{L}\p{N}]/u.test(tidy) } });
    byId("who-begin")?.focus();
  };
  const typing = { autocomplete: "off", autocorrect: "off", autocapitalize: "words", spellcheck: "false" };
  return h(
    "form",
    { key: "entry", onsubmit },
    h(
      "label",
      null,
      "Your full name, or your student ID",
      h("input", { id: "who-name", value: name, required: true, maxlength: MAX_LETTERS, oninput, ...typing }),
    ),
    h(
      "p",
      { class: "weak" },
      "Write it as your teacher has it. If a classmate has the same name, add your ID or ask for your own link.",
    ),
    hasBegun && h("p", null, "If you have begun under another name, keep it. Starting again counts as a second try."),
    h("div", { class: "row" }, h("button", { type: "submit", class: "main" }, "Next")),
  );
}

function Confirmation({ code, target }, /** @type {string} */ name, /** @type {boolean} */ isKnown) {
  const link = MainLink(`#${target}&student=${encodeURIComponent(name)}`, isKnown ? "Go on" : "Begin", {
    id: "who-begin",
    onclick: () => keep(code, name),
  });
  const onclick = () => edit(isKnown ? "" : name);
  return h(
    "div",
    { key: "confirmation" },
    h("p", { class: "who-name" }, h("bdi", { translate: "no" }, name)),
    h("p", { class: "weak" }, isKnown ? "You have begun this homework here." : "Is that right? It goes on your work."),
    h("div", { class: "row" }, link),
    h(
      "div",
      { class: "row minor" },
      h("button", { type: "button", onclick }, isKnown ? "I am someone else" : "Correct it"),
    ),
  );
}

/** Asks before a name goes on with the work of one that has other accents. */
export function SamePerson(/** @type {string} */ begunAs) {
  const code = new URLSearchParams(location.hash.slice(1)).get("code") ?? "";
  const classLink = location.hash.replace(/&student=[^&]*/g, "");
  const ownLink = `${classLink}&student=${encodeURIComponent(begunAs)}`;
  return h(
    "div",
    { id: "same-person" },
    h("p", { role: "alert" }, h("bdi", { translate: "no" }, begunAs), " has begun this homework here. Is that you?"),
    h("p", { class: "weak" }, "If not, add your student ID to your name. If you have no ID, add any number."),
    h("div", { class: "row" }, LinkButton(ownLink, "Yes, go on", { onclick: () => keep(code, begunAs) })),
    h("div", { class: "row" }, LinkButton(classLink, "I am someone else", { onclick: () => keep(code, "") })),
  );
}

/** @param {State} state */
export function WhoPage({ who }, route) {
  const known = recall(route.code);
  const { name, isEntered } = who ?? { name: known, isEntered: Boolean(known) };
  return h(
    "section",
    { id: "who" },
    h("h1", { tabindex: -1 }, WHO_TITLE),
    isEntered ? Confirmation(route, name, name === known) : Entry(name, Boolean(known)),
  );
}
