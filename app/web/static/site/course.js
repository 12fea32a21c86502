// The course as a map: the short path, and its parts with their units and exams, with the visitor's progress.
import story from "OURS/story.js";
import { classes, h } from "../components/dom.js";
import { findListed, LESSONS, linkToLesson } from "./routes.js";

/** @import {State} from "./state.js" */

export const SHORT_PATH = story.shortPath.lessons.flatMap((name) => LESSONS.filter((lesson) => lesson.name === name));

/** Python chooses it (app/course/syllabus.py). The choice that the browser remembers may have left the course. */
export const findNextLesson = ({ next }) => findListed(next) ?? SHORT_PATH[0];

const countFinished = ({ finished }, lessons) => lessons.filter((lesson) => lesson.name in finished).length;

function List(title, texts) {
  const items = texts.map((text) => h("li", null, text));
  return texts.length > 0 && h("details", null, h("summary", null, title), h("ul", null, items));
}

/** @param {State["visits"]} visits */
function Trail(visits, entries) {
  const next = findNextLesson(visits);
  const invitation = countFinished(visits, LESSONS) ? "next" : "start here";
  const drawEntry = ({ name, title, idea, teaser, kind, needsProgram }) => {
    const mark = visits.finished[name];
    const isNext = name === next.name && !mark;
    const tags = [
      mark ?? (visits.begun.includes(name) ? "begun" : isNext && invitation),
      kind === "exam" ? !mark && idea : kind !== "lesson" && kind,
      needsProgram && "needs the program",
    ];
    const words = [h("b", null, title), h("small", null, tags.filter(Boolean).join(" · "))];
    return h(
      "li",
      { key: name, class: classes(mark && "finished", isNext && "next", kind !== "lesson" && "challenge") },
      h("a", { href: linkToLesson(name), title: teaser }, words),
    );
  };
  return h("ol", { class: "trail" }, entries.filter(Boolean).map(drawEntry));
}

function Unit(visits, unit, subheading) {
  return h(
    "li",
    { class: "unit" },
    h(subheading, null, `${story.units.indexOf(unit) + 1}. ${unit.title}`),
    h("p", { class: "weak" }, unit.question),
    Trail(visits, [...unit.lessons, unit.exam]),
    List("What you will be able to do", unit.objectives),
    List("Further reading", unit.reading),
  );
}

function Part(visits, title, { isFolded, subheading }) {
  const units = story.units.filter((unit) => unit.part === title);
  const lessons = units.flatMap((unit) => unit.lessons);
  const done = countFinished(visits, lessons);
  const count = done ? `${done} of ${lessons.length} lessons finished` : `${lessons.length} lessons and an exam`;
  const subjects = h("small", null, units.map((unit) => unit.title).join(" · "));
  return h(
    "details",
    { key: `${title} ${isFolded}`, class: "course-part", open: !isFolded || null },
    h("summary", null, h("b", null, title), " ", h("span", null, count), isFolded && subjects),
    h(
      "ol",
      { class: "units" },
      units.map((unit) => Unit(visits, unit, subheading)),
    ),
  );
}

/**
 * The front page folds all but the short path.
 * @param {State["visits"]} visits
 */
export function Course(visits, { isOnFront }) {
  const [heading, subheading] = isOnFront ? ["h2", "h3"] : ["h1", "h2"];
  const done = countFinished(visits, LESSONS);
  const parts = [...new Set(story.units.map((unit) => unit.part))];
  return h(
    "section",
    { id: "lessons" },
    h(heading, { tabindex: -1 }, "The course"),
    h("p", { class: "weak" }, `${done} of ${LESSONS.length} finished. In each lesson you guess, try it, and see.`),
    h("progress", { "aria-label": "Finished lessons", max: LESSONS.length, value: done }),
    h(
      "div",
      { id: "short-path", class: "unit" },
      h(subheading, null, story.shortPath.title),
      h("p", { class: "weak" }, story.shortPath.question),
      Trail(visits, [...SHORT_PATH, story.shortPath.exam]),
    ),
    parts.map((title) => Part(visits, title, { isFolded: isOnFront, subheading })),
  );
}
