// The files for the teacher's gradebook, or the question that has to be answered first.
import { h } from "../components/dom.js";
import { Button, download, PRIVATE, Problem } from "./desk-parts.js";
import { chooseAtDesk } from "./engine.js";

/** @import {State} from "./state.js" */

function Field(label, key, choices, props) {
  const oninput = (event) => chooseAtDesk({ [key]: event.target.value });
  return h("label", null, label, h("input", { value: choices[key], oninput, ...PRIVATE, ...props }));
}

/** How to answer each subject of a question (app/course/homework/questions.py), and the answers that take one press. */
const SUBJECTS = {
  set: {
    advice: "In step 1, choose all that you assigned.",
    offer: (lessons) => Button("I assigned only what was handed in", () => chooseAtDesk({ lessons })),
  },
  column: {
    advice: "Choose the column, or enter a heading for a new one below.",
    offer: (headings) => headings.map((column) => Button(`Use “${column}”`, () => chooseAtDesk({ column }))),
  },
  points: { advice: "Enter the full mark below." },
};

function Question({ cause, subjects, candidates }) {
  const { advice = "", offer = null } = SUBJECTS[subjects[0]] ?? {};
  return h(
    "div",
    { id: "desk-question" },
    h("p", { class: "caution", role: "alert" }, `${cause} ${advice}`),
    offer && h("div", { class: "row" }, offer(candidates)),
  );
}

/** @param {State["desk"]} desk */
export function Gradebook({ choices, view: { marks, question, problems } }) {
  const isAsked = Boolean(question?.subjects.some((subject) => subject !== "set"));
  return h(
    "div",
    { id: "desk-gradebook" },
    h(
      "div",
      null,
      marks?.map((note) => h("p", null, note)),
      marks?.length === 0 && h("p", null, "No student on the list has a mark."),
      question && Question(question),
      Problem(problems.marks),
    ),
    h(
      "details",
      { open: isAsked || Boolean(choices.column || choices.points) },
      h("summary", null, "Another column or full mark"),
      h(
        "div",
        { class: "row" },
        Field("Heading of the mark's column", "column", choices, { placeholder: "the title of the homework" }),
        Field("Full mark", "points", choices, {
          inputmode: "decimal",
          placeholder: question ? "" : "from the list, or 100",
        }),
      ),
    ),
  );
}

/** @param {string[]} files The heading of the first column that each file has marks in. */
export function MarksButtons(files = []) {
  if (files.length < 2)
    return Button("Download the marks", download("marks"), { class: "main", disabled: files.length === 0 });
  return files.map((heading, index) =>
    Button(`Download “${heading}”`, download("marks", index + 1), { class: "main" }),
  );
}
