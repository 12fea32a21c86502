// The course as a map: its units in order, each a chain of lessons, with the visitor's progress.
import story from "OURS/story.js";
import { classes, h } from "../components/dom.js";
import { findListed, LESSONS, linkToLesson } from "./routes.js";

/** @import {State} from "./state.js" */

export const SHORT_PATH = story.shortPath.lessons.flatMap((name) => LESSONS.filter((lesson) => lesson.name === name));

/** Python chooses it (app/course/catalogue.py). The choice that the browser remembers may have left the course. */
export const findNextLesson = ({ next }) => findListed(next) ?? SHORT_PATH[0];

function List(title, texts) {
  const items = texts.map((text) => h("li", null, text));
  return texts.length > 0 && h("details", null, h("summary", null, title), h("ul", null, items));
}

/** @param {State["visits"]} visits */
export function Course(visits, heading) {
  const next = findNextLesson(visits);
  const done = LESSONS.filter((lesson) => lesson.name in visits.finished).length;
  const drawLesson = ({ name, title, idea, kind, needsProgram }) => {
    const mark = visits.finished[name];
    const isNext = name === next.name && !mark;
    const invitation = done ? "next" : "start here";
    const tags = [
      mark ?? (visits.begun.includes(name) ? "begun" : isNext && invitation),
      kind === "exam" ? !mark && idea : kind !== "lesson" && kind,
      needsProgram && "needs the program",
    ];
    return h(
      "li",
      { key: name, class: classes(mark && "finished", isNext && "next", kind !== "lesson" && "challenge") },
      h(
        "a",
        { href: linkToLesson(name), title: idea },
        h("b", null, kind === "exam" ? "Exam" : title),
        h("small", null, tags.filter(Boolean).join(" · ")),
      ),
    );
  };
  const subheading = heading === "h1" ? "h2" : "h3";
  const shortPath = h(
    "div",
    { id: "short-path", class: "unit" },
    h(subheading, null, story.shortPath.title),
    h("p", { class: "weak" }, story.shortPath.question),
    h("ol", { class: "trail" }, SHORT_PATH.map(drawLesson)),
  );
  const drawUnit = ({ title, question, lessons, exam, objectives, reading }, index) =>
    h(
      "li",
      { class: "unit" },
      h(subheading, null, `${index + 1}. ${title}`),
      h("p", { class: "weak" }, question),
      h("ol", { class: "trail" }, lessons.map(drawLesson), exam && drawLesson(exam)),
      List("What you will be able to do", objectives),
      List("Further reading", reading),
    );
  return h(
    "section",
    { id: "lessons" },
    h(heading, { tabindex: -1 }, "The course"),
    h("p", { class: "weak" }, `${done} of ${LESSONS.length} finished. In each lesson you guess, try it, and see.`),
    h("progress", { "aria-label": "Finished lessons", max: LESSONS.length, value: done }),
    shortPath,
    h("ol", { class: "units" }, story.units.map(drawUnit)),
  );
}
