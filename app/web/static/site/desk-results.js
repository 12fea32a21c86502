// The tables of the teacher's desk.
import { classes, h, plural } from "../components/dom.js";
import { openTask } from "./desk-answer.js";
import { Button } from "./desk-parts.js";
import { chooseAtDesk } from "./engine.js";
import { store } from "./state.js";

const PARTS = { guess: "The guess", review: "The last question" };
const VERDICTS = { right: "✓", wrong: "✗", shown: "?" };

export function Notes(title, notes, open = false) {
  const items = notes.map((note) => h("li", null, note));
  return notes.length > 0 && h("details", { open }, h("summary", null, title), h("ul", { class: "notes" }, items));
}

const Lacking = (result, colspan = 1) => h("td", { class: result.replace(" ", "-"), colspan }, result);

function TaskCell({ result, label, submission }, title, student) {
  const name = `${student}, ${title}: ${label}`;
  const sign = VERDICTS[label]
    ? Button(VERDICTS[label], () => openTask(submission), { "aria-label": name, "aria-haspopup": "dialog" })
    : h("span", { role: "img", "aria-label": label || result, title: result }, result === "handed in" ? "•" : "–");
  return h("td", { class: "task" }, sign);
}

function Cell(cell, { isTotal, task, title }, student) {
  const { result, percent, label, detail } = cell;
  if (task) return TaskCell(cell, title, student);
  if (percent === null) return Lacking(result);
  return h(
    "td",
    { class: classes(isTotal && "total"), style: `--share: ${percent}%` },
    h("b", null, label),
    " ",
    h("small", null, detail),
  );
}

function Owner(handIn, student, students) {
  const onchange = ({ target }) =>
    chooseAtDesk({ matches: { ...store.state.desk.choices.matches, [handIn]: target.value } });
  const options = students.map((name) => h("option", { key: name, value: name, translate: "no" }, name));
  return h(
    "select",
    { value: student, onchange, "aria-label": `Whose work is that done as ${handIn}?` },
    h("option", { value: "" }, student ? "Nobody's" : "Whose is it?"),
    options,
  );
}

export function Problems({ problems, students }) {
  const drawProblem = ({ text, hand_in: handIn, student, code }) =>
    h(
      "li",
      { key: handIn || text },
      h("span", null, text),
      handIn && students.length > 0 && Owner(handIn, student, students),
      code && Button("Mark that sitting instead", () => chooseAtDesk({ code })),
    );
  return (
    problems.length > 0 && [
      h("h3", null, `${plural(problems.length, "thing")} to look at`),
      h("ul", { id: "desk-problems" }, problems.map(drawProblem)),
    ]
  );
}

/** Says who has handed in an exam that this desk can't mark yet, and when and how it can be marked. */
export function Locked(exams) {
  const drawExam = ({ opens, students }) => [
    h("p", { class: "caution" }, `Results open on ${opens}. From then on, any desk marks this exam.`),
    h("p", null, "Handed in: ", h("bdi", { translate: "no" }, students.join("; "))),
  ];
  const advice =
    "To mark it now, use the browser that made the links, your bookmark of the desk, " +
    "or the desk link from “chainroom lesson assign”.";
  const manual = h(
    "a",
    { href: "manual/homework.html#when-results-open", target: "_blank" },
    "If you have none of these",
  );
  return (
    exams.length > 0 &&
    h("div", { id: "desk-locked", role: "alert" }, exams.map(drawExam), h("p", null, advice, " ", manual))
  );
}

export function Results({ columns, rows }) {
  const drawRow = ({ student, remark, cells }) =>
    h(
      "tr",
      { key: student },
      h("th", { scope: "row" }, h("bdi", { translate: "no" }, student), remark && [" ", h("small", null, remark)]),
      cells.every(({ percent, result }) => percent === null && result === cells[0].result)
        ? Lacking(cells[0]?.result ?? "missing", cells.length)
        : cells.map((cell, index) => Cell(cell, columns[index], student)),
    );
  const headings = [{ title: "Student" }, ...columns].map(({ title, task }) =>
    h("th", { scope: "col", title: task }, title),
  );
  const table = h("table", null, h("thead", null, h("tr", null, headings)), h("tbody", null, rows.map(drawRow)));
  return h("div", { class: "desk-table", role: "region", "aria-label": "Results", tabindex: 0 }, table);
}

function Part(counts) {
  const [{ part, prompt }] = counts;
  const drawCount = ({ label, verdict, note, students, of }, index) =>
    h(
      "li",
      { class: verdict },
      h(
        "div",
        { class: "chosen", style: `--share: ${(100 * students) / of}%` },
        h("span", { class: "verdict", role: "img", "aria-label": verdict }, VERDICTS[verdict]),
        h("span", null, label || verdict),
        h("b", null, `${students} of ${of}`),
      ),
      counts.findIndex((count) => count.note === note) === index && h("p", { class: "weak" }, note),
    );
  return h(
    "div",
    { class: "desk-part" },
    h("h3", null, PARTS[part] ?? part.replace("step", "Step")),
    h("p", null, prompt),
    h("ul", null, counts.map(drawCount)),
  );
}

export function Misconceptions(lessons) {
  return lessons.map(({ title, counts }, index) => {
    const names = [...new Set(counts.map((count) => count.part))];
    const parts = names.map((name) => Part(counts.filter((count) => count.part === name)));
    return h("details", { open: index === 0 }, h("summary", null, title), h("div", { class: "desk-parts" }, parts));
  });
}
