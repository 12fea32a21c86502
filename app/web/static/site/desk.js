// The teacher's desk: lessons, class list, links, hand-ins and marks. app/web/desk.py computes all of it.
import story from "OURS/story.js";
import { h, plural } from "../components/dom.js";
import { SHORT_PATH } from "./course.js";
import { OpenedTask } from "./desk-answer.js";
import { dropHeldKeys } from "./desk-codes.js";
import { DropZone, FileButton } from "./desk-files.js";
import { Gradebook, MarksButtons } from "./desk-gradebook.js";
import { EncodingChooser, LettersQuestion } from "./desk-letters.js";
import { Links } from "./desk-links.js";
import { Package } from "./desk-package.js";
import { Button, download, PRIVATE, Problem, Step } from "./desk-parts.js";
import { Locked, Misconceptions, Notes, Problems, Results } from "./desk-results.js";
import { call, chooseAtDesk } from "./engine.js";
import { Loading } from "./parts.js";
import { NEW_DESK, showNotice, store, updateDesk } from "./state.js";

/** @import {State} from "./state.js" */
/** @import {Given} from "./desk-files.js" */

export const DESK_TITLE = "The teacher's desk";
const MAX_FILE_BYTES = 500 * 2 ** 20;
const MAX_LIST_BYTES = 2 ** 20 + 1;
/** The answers that belong to one class list. */
const NEW_LIST = {
  encoding: "",
  reusedCode: "",
  isAccepted: false,
  isNumbered: false,
  matches: {},
  column: "",
  points: "",
};
const TYPING_MS = 300;

const listNames = ({ lessons, exam }) => [...lessons, ...(exam ? [exam] : [])].map((lesson) => lesson.name);
const EXAMS = [story.shortPath, ...story.units].flatMap((unit) => unit.exam ?? []);
/** An exam covers several units, so it is in none of them. */
const UNITS = [
  { ...story.shortPath, lessons: SHORT_PATH },
  { title: "Exams", lessons: EXAMS, exam: null },
  ...story.units.map((unit) => ({ ...unit, exam: null })),
];
const COURSE = UNITS.flatMap(listNames);
const readBytes = async (/** @type {Blob} */ file) => new Uint8Array(await file.arrayBuffer());

// 1. Lessons

/** Tick or untick some lessons. Students do them in the order in which they were ticked. */
function tick(names, isTicked) {
  const others = store.state.desk.choices.lessons.filter((name) => !names.includes(name));
  chooseAtDesk({ lessons: isTicked ? [...others, ...names] : others });
}

function Tick(chosen, names, title, idea = "") {
  const isTicked = names.every((name) => chosen.includes(name));
  const onchange = (event) => tick(names, event.target.checked);
  const box = h("input", { type: "checkbox", checked: isTicked, onchange });
  const place = isTicked && names.length === 1 && h("span", { class: "place" }, chosen.indexOf(names[0]) + 1);
  return h("label", { class: "tick" }, box, h("span", null, h("b", null, title), " ", h("small", null, idea)), place);
}

function Unit(chosen, unit) {
  const names = listNames(unit);
  const count = names.filter((name) => chosen.includes(name)).length;
  return h(
    "details",
    { key: unit.title },
    h("summary", null, unit.title, " ", count > 0 && h("span", { class: "count" }, `${count} chosen`)),
    Tick(chosen, names, "All of these"),
    [...unit.lessons, unit.exam].map((lesson) => lesson && Tick(chosen, [lesson.name], lesson.title, lesson.idea)),
  );
}

/** @param {Given[]} files */
async function addLessons(files) {
  for (const { file } of files)
    call("at_desk", "add_lesson", file.name, await readBytes(file.slice(0, MAX_LIST_BYTES)));
}

/** @param {State["desk"]} desk */
function Lessons(desk) {
  const { view, lessonProblem } = desk;
  const chosen = desk.choices.lessons;
  const own = view?.own ?? [];
  const known = [...COURSE, ...own.map((lesson) => lesson.name)];
  const lacking = chosen.filter((name) => !known.includes(name));
  return Step(
    "desk-lessons",
    1,
    "Choose lessons",
    chosen.length > 0 && `${chosen.length} chosen`,
    h(
      "p",
      { class: "weak" },
      "Students do them in the order that you tick. Only an exam gives a mark. A bookmark keeps your choice.",
    ),
    h(
      "div",
      { class: "desk-units" },
      UNITS.map((unit) => Unit(chosen, unit)),
    ),
    own.map(({ name, title }) => Tick(chosen, [name], title, "Your own")),
    lacking.map((name) => Tick(chosen, [name], view?.titles[name] ?? name, "From your bookmark")),
    view && FileButton("desk-own", "Add a lesson of your own…", addLessons, { accept: ".toml,.txt" }),
    Problem(lessonProblem || view?.problems.lessons),
    view && chosen.length > 0 && Package(desk),
  );
}

// 2. The class

let typingTimer = 0;

function typeList(/** @type {string} */ pasted) {
  updateDesk({ pasted });
  clearTimeout(typingTimer);
  typingTimer = setTimeout(() => {
    chooseAtDesk(NEW_LIST);
    call("at_desk", "set_list", "class.csv", new TextEncoder().encode(pasted && `\ufeff${pasted}`)); // for Excel
  }, TYPING_MS);
}

/** @param {Given[]} files */
async function takeList([{ file }]) {
  clearTimeout(typingTimer);
  updateDesk({ pasted: "" });
  chooseAtDesk(NEW_LIST);
  call("at_desk", "set_list", file.name, await readBytes(file.slice(0, MAX_LIST_BYTES)));
}

/** @param {State["desk"]} desk */
function ClassList(desk) {
  const { pasted, choices } = desk;
  const { list, problems } = desk.view;
  const oninput = (event) => typeList(event.target.value);
  const isGuessed = (Boolean(choices.encoding) || list?.isGuessed) && !list?.letters;
  return Step(
    "desk-class",
    2,
    "Add your class",
    list && [
      plural(list.students, "student"),
      list.doubts.length > 0 && `, ${plural(list.doubts.length, "line")} to check`,
    ],
    DropZone(
      takeList,
      h("p", null, list && !pasted ? h("b", null, list.name) : "Drop your gradebook's export here, or any list."),
      FileButton("desk-list", list && !pasted ? "Choose another file…" : "Choose a file…", takeList),
      h("label", null, "Or paste the names", h("textarea", { rows: 3, value: pasted, oninput, ...PRIVATE })),
    ),
    Problem(problems.list),
    list?.letters && LettersQuestion(list.letters),
    list?.doubts.length > 0 &&
      h(
        "ul",
        { id: "desk-doubts", class: "notes caution", role: "alert", tabindex: 0 },
        list.doubts.map((doubt) => h("li", null, doubt)),
      ),
    list && Notes("How the list was read", list.notes, isGuessed),
    (isGuessed || Boolean(problems.list)) && EncodingChooser(desk),
  );
}

// 4. Hand-ins

/** @param {Given[]} files */
async function takeHandIns(files) {
  for (const { path, file, isUnread } of files) {
    const content = file.size > MAX_FILE_BYTES ? undefined : await readBytes(file).catch(() => null);
    if (isUnread || content === null) call("at_desk", "fail_to_read", path);
    else call("at_desk", "add_hand_in", path, content);
  }
  call("at_desk", "report");
}

function GoOn(unjudged) {
  return [
    h(
      "p",
      { class: "caution", role: "alert" },
      `Judging has stopped for ${plural(unjudged, "file")}. Go on without a limit?`,
    ),
    h(
      "div",
      { class: "row" },
      Button("Go on", () => call("at_desk", "go_on")),
    ),
  ];
}

function HandIns({ progress: { graded, files, share, unjudged }, problems }) {
  const isGrading = graded < files;
  return Step(
    "desk-files",
    4,
    "Add the hand-ins",
    files > 0 && (isGrading ? "Grading…" : `${plural(files, "lesson or task", "lessons and tasks")} read`),
    DropZone(
      takeHandIns,
      h("p", null, "Drop files, folders or your platform's zip file here. You can add more later."),
      FileButton("desk-hand-ins", "Choose files…", takeHandIns, { multiple: true }),
    ),
    isGrading && h("progress", { "aria-label": "Graded files", max: files, value: graded + share }),
    isGrading && h("p", { class: "weak" }, `${graded} of ${files} lessons and tasks replayed.`),
    isGrading &&
      h(
        "div",
        { class: "row" },
        Button("Skip this file", () => call("at_desk", "skip")),
      ),
    !isGrading && unjudged > 0 && GoOn(unjudged),
    Problem(problems.files),
  );
}

// 5. Marks

/** @param {State["desk"]} desk */
function Marks(desk) {
  const { results, list, marksFiles, locked } = desk.view;
  return Step(
    "desk-marks",
    5,
    "Get the marks",
    `${results.accepted} of ${plural(list?.students ?? results.rows.length, "student")} marked`,
    Locked(locked),
    Problems(results),
    Results(results),
    results.rows.some(({ cells }) => cells.some((cell) => "submission" in cell)) &&
      h("p", { class: "weak" }, "Choose a ✓ or ✗ to see the task as it was answered."),
    list ? Gradebook(desk) : h("p", null, "Add your class above to get the marks in a file for your gradebook."),
    h("div", { class: "row" }, MarksButtons(marksFiles), Button("Download all results", download("grades"))),
    h(
      "p",
      { class: "weak" },
      "Each answer is checked against its student's numbers. The desk can't tell whether it was a first try, ",
      "whether the file was edited, or whether the student had help. Supervise an exam that matters. ",
      h("a", { href: "manual/homework.html#what-a-mark-rests-on", target: "_blank" }, "What a mark rests on"),
    ),
  );
}

function FirstChoices(results) {
  return h(
    "section",
    { id: "desk-choices", class: "desk-step" },
    h("h2", null, "What the class chose first"),
    h("p", { class: "weak" }, "Students have different numbers, so a step shows one example of each kind of answer."),
    Misconceptions(results.choices),
    h("div", { class: "row" }, Button("Download this table", download("misconceptions"))),
  );
}

function clear() {
  clearTimeout(typingTimer);
  call("at_desk", "clear");
  dropHeldKeys();
  updateDesk({ ...NEW_DESK, view: store.state.desk.view });
  chooseAtDesk({});
  showNotice("The desk is empty.");
}

/** @param {State} state */
export function DeskPage({ desk, engine }) {
  const { view } = desk;
  const results = view?.progress.graded === view?.progress.files && view?.results;
  const ignore = (event) => event.dataTransfer.types.includes("Files") && event.preventDefault();
  return h(
    "div",
    { id: "desk", ondragover: ignore, ondrop: ignore }, // a file that misses its place would replace the page
    h("h1", { tabindex: -1 }, DESK_TITLE),
    h(
      "p",
      { class: "weak" },
      "Set homework and mark it. Names and files are not sent anywhere, and are gone when you close this tab. ",
      h("a", { href: "manual/homework.html", target: "_blank" }, "The guide"),
      " · ",
      h("a", { href: "class.html", target: "_blank" }, "Teach with a projector"),
    ),
    h(
      "div",
      { class: "desk-columns" },
      Lessons(desk),
      h("div", null, view ? [ClassList(desk), Links(desk), HandIns(view)] : Loading(engine)),
    ),
    results && [Marks(desk), OpenedTask(desk)],
    results?.choices?.length > 0 && FirstChoices(results),
    view && Button("Clear the desk", clear, { id: "desk-clear" }),
  );
}
