// How newcomers get their names: typed, approved by the teacher, generated, or picked from the class list.
import { h, plural } from "../components/dom.js";
import { Field, Form, Notice } from "../components/form.js";
import { act, request } from "./api.js";
import { BrowsedEntry, confirmKeys } from "./menu.js";
import { listPlaces } from "./places.js";
import { Action } from "./sections.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

/** In base 64, it has to fit into one request. */
const MAX_LIST_KB = 190;
/** @type {[string, string][]} */
const NAMINGS = [
  ["typed", "Students type any name"],
  ["approved", "I approve each name first"],
  ["generated", "Generated, such as “Swift Heron”"],
  ["listed", "Students pick from my class list"],
];

async function sendList(list) {
  try {
    store.update({ listNotes: await request("PUT", "/class/list", list), uncertainList: null });
  } catch (error) {
    if (!error.guess) throw error;
    store.update({ uncertainList: { ...list, encoding: error.guess, detail: error.detail, choices: error.choices } });
  }
}

async function sendFile(file) {
  store.update({ uncertainList: null });
  if (file.size > 1000 * MAX_LIST_KB) throw new Error(`${file.name} is larger than ${MAX_LIST_KB} kB. Remove columns.`);
  const bytes = new Uint8Array(await file.arrayBuffer()); // the server detects their encoding
  const content = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  await sendList({ name: file.name, content });
}

/** @param {State} state */
function EncodingQuestion(state) {
  const list = state.uncertainList;
  if (!list) return null;
  const { name, content, encoding } = list;
  const options = list.choices.map((choice) => [choice.encoding, `${choice.title}: ${choice.examples}`]);
  const onchange = ({ target }) => store.update({ uncertainList: { ...list, encoding: target.value } });
  return Form({
    id: "list-encoding",
    key: "encoding",
    feedback: state,
    lead: h("p", { role: "alert" }, list.detail),
    fields: [{ name: "encoding", label: "Encoding", value: encoding, options, onchange }],
    button: "Use this list",
    onSubmit: () => act("list-encoding", () => sendList({ name, content, encoding })),
  });
}

/** @param {State} state */
function ClassList(state) {
  const names = state.seen.controls.class_list;
  const onchange = async ({ target }) => {
    if (target.files.length) await act("class-list", () => sendFile(target.files[0]));
    target.value = ""; // so that the same file can be chosen again
  };
  const found = h(
    "details",
    { id: "listed", open: state.listNotes.length > 0 },
    h("summary", null, `${plural(names.length, "name")} on the list`),
    h("p", null, names.join(" · ")),
    state.listNotes.map((note) => h("p", { class: "weak" }, note)),
  );
  const missing = !state.uncertainList && h("p", { class: "locked" }, "Nobody new can join until you choose a file.");
  return [
    h(
      "label",
      { key: "list" },
      "Class list (CSV or text)",
      h("input", { type: "file", accept: ".csv,.tsv,.txt", onchange }),
    ),
    Notice(state, "class-list"),
    EncodingQuestion(state),
    names.length ? found : missing,
  ];
}

/** @param {State} state */
export function NamingChoice(state) {
  const value = state.seen.controls.naming;
  const choose = (naming) => {
    store.update({ uncertainList: null });
    act("naming", () => request("PATCH", "/class/controls", { naming }));
  };
  return [
    Field({
      form: "naming",
      feedback: state,
      name: "naming",
      label: "How students are named",
      value,
      options: NAMINGS,
      ...confirmKeys("naming", value, choose), // a step past the class list would erase it
    }),
    BrowsedEntry("naming"),
    Notice(state, "naming"),
    value === "listed" && ClassList(state),
  ];
}

/** @param {State} state */
export function WaitingNames({ seen }) {
  const { waiting } = seen.controls;
  if (!waiting.length) return null;
  const decide = (names, isApproved) => () => request("POST", "/class/approvals", { names, is_approved: isApproved });
  const drawPlace = ({ item: name, isGone }) =>
    h(
      "li",
      { key: name, class: isGone && "is-gone" },
      h("bdi", null, name),
      Action(`approve ${name}`, "Let in", decide([name], true), { "aria-label": `Let in ${name}`, disabled: isGone }),
      Action(`refuse ${name}`, "Refuse", decide([name], false), { "aria-label": `Refuse ${name}`, disabled: isGone }),
    );
  return h(
    "section",
    { id: "applicants" },
    h("h2", null, `${plural(waiting.length, "name is", "names are")} waiting`),
    Action("approve-all", "Let them all in", decide(waiting, true)), // first, so that no new name moves it
    h("ul", { id: "applicant-names", "data-steady": true }, listPlaces("applicant-names", waiting).map(drawPlace)),
  );
}
