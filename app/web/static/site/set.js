// The list of a set or an exam, with the progress and the hand-in. It draws what app/course/sets.py describes.
import { classes, h } from "../components/dom.js";
import { call } from "./engine.js";
import { HandIn, Student } from "./lesson-frame.js";
import { LinkButton, Loading, MainLink } from "./parts.js";
import { linkToLesson } from "./routes.js";
import { SamePerson } from "./who.js";

/** @import {State} from "./state.js" */

const linkInSet = (route, name) => `#lesson=${encodeURIComponent(name)}&${route.target}`;

function Section(route, view, { rows, exam, rule, result }) {
  const drawRow = ({ name, title, state, note }) =>
    h(
      "li",
      { key: name, class: classes(state === "done" ? "finished" : state, name === view.next?.name && "next") },
      h("a", { href: linkInSet(route, name) }, h("b", null, title), h("small", null, note)),
    );
  return h(
    "div",
    { class: "unit" },
    exam && exam !== view.title && h("h2", null, exam),
    result ? h("p", { class: "happened result" }, `Your result: ${result}.`) : rule && h("p", null, rule),
    h("ol", { class: "trail" }, rows.map(drawRow)),
  );
}

/** What leads on. It is above the list, which can be longer than a phone's screen. */
function Lead(route, view) {
  if (view.next)
    return MainLink(linkInSet(route, view.next.name), `${view.is_begun ? "Go on" : "Start"}: ${view.next.title}`);
  if (view.suspended) return h("p", { class: "happened" }, "✓ Complete. You can go back to your course.");
  if (route.student) return HandIn("Hand in", { class: "main" });
  return MainLink(linkToLesson(view.onward), "Go on with the course");
}

function Foot(route, view) {
  const onclick = () => call("retake", route.target);
  if (view.suspended) return h("p", { id: "score" }, view.score);
  if (view.can_retake)
    return h("div", { class: "row minor" }, h("button", { type: "button", onclick }, "Take it again"));
  if (!route.student) return h("div", { class: "row minor" }, LinkButton("#course", "The whole course"));
  return [
    view.next && view.is_begun && h("div", { class: "row minor" }, HandIn("Hand in unfinished")),
    h("p", { class: "weak" }, "Your link continues here, in this browser."),
  ];
}

/** @param {State} state */
function build({ page: { view, problem }, engine }, route) {
  if (problem) {
    const alert = h("p", { class: "problem", role: "alert" }, `This link cannot be opened. ${problem}`);
    return [alert, MainLink("#course", "Choose a lesson")];
  }
  if (!view?.sections) return Loading(engine);
  const advice = "This downloads one file for all of it. Upload or send it to your teacher yourself.";
  const done = h("p", { id: "done", class: "weak" }, `${view.done} of ${view.count} done`);
  if (view.begun_as) return [done, SamePerson(view.begun_as)];
  return [
    done,
    h("progress", { "aria-labelledby": "done", max: view.count, value: view.done }),
    h("div", { class: "row" }, Lead(route, view)),
    route.student && !view.next && h("p", { class: "weak" }, advice),
    view.sections.map((section) => Section(route, view, section)),
    Foot(route, view),
  ];
}

export const getSetTitle = (view) => (view?.sections ? view.title : "Your lessons");

/** @param {State} state */
export function SetPage(state, route) {
  const { problem } = state.unsaved;
  return h(
    "section",
    { id: "set" },
    h("h1", { tabindex: -1 }, getSetTitle(state.page.view)),
    Student(route),
    problem && h("p", { class: "unsaved", role: "alert" }, `Not saved: ${problem}`),
    build(state, route),
  );
}
