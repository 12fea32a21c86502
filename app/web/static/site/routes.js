// What the part of the address after # means. docs/browser.md lists the forms.
import story from "OURS/story.js";

/**
 * @typedef {{kind: "front", scene: number} | {kind: "course"} | {kind: "lesson", name: string, student: string, target: string}
 *   | {kind: "set", student: string, target: string} | {kind: "network", line: string, isShared: boolean}
 *   | {kind: "desk", lessons: string[], code: string | null, key: string | null, packageCode: string | null}
 *   | {kind: "who", code: string, target: string}
 *   | {kind: "program", target: string}} Route
 */

export const LAST_SCENE = story.scenes.length - 1;
export const LESSONS = story.units.flatMap((unit) => unit.lessons);
const EXAMS = [story.shortPath, ...story.units].flatMap((unit) => unit.exam ?? []);
/** The address without its query, which may identify the visitor. */
export const SITE = new URL(".", location.href).href;

/** Earlier releases and the terminal program open these links too, as the map of the network. */
export const linkToScene = (/** @type {number} */ scene) => `#${story.scenes[scene].line}&view=network`;
export const linkToNetwork = (/** @type {string} */ line) => `#${line}&view=network&on=page`;

/** Return a lesson or an exam of the course. */
export const findListed = (/** @type {string} */ name) => [...LESSONS, ...EXAMS].find((entry) => entry.name === name);
export const linkToLesson = (/** @type {string} */ name) =>
  `#${findListed(name)?.kind === "exam" ? "set" : "lesson"}=${name}`;

/** Return the address that brings an assignment back, with the teacher's key. */
export function linkToDesk({ lessons, code, packageCode }, key = "") {
  if (lessons.length === 0) return "#desk";
  const given = Object.entries({ code, key, package: packageCode }).filter(([, value]) => value);
  const fields = given.map(([name, value]) => `&${name}=${encodeURIComponent(value)}`);
  return `#desk=${lessons.map(encodeURIComponent).join(",")}${fields.join("")}`;
}

/** Return a link's target if it names a set, and otherwise nothing. */
export const getSet = (/** @type {string} */ target) => (new URLSearchParams(target).has("set") ? target : "");

/** Return the lesson that a link names, also in the program, and whose homework it is. */
export function parseLesson(/** @type {string} */ target) {
  const fields = new URLSearchParams(target);
  if (!target.startsWith("lesson=")) return null;
  const withoutView = target.slice("lesson=".length).replace(/&view=[^&]*/, "");
  return { name: fields.get("lesson") ?? "", student: fields.get("student") ?? "", target: withoutView };
}

/**
 * @param {string} hash
 * @param {any} remembered what the browser's history holds for this entry
 * @param {number} lastScene where the visitor has left the opening
 * @returns {Route}
 */
export function parseRoute(hash, remembered, lastScene = 0) {
  const target = hash.slice(1);
  const lesson = !target.includes("&view=") && parseLesson(target);
  const shared = /^(moment:[^&]*)&view=network&on=page$/.exec(target)?.[1];
  const scene = story.scenes.findIndex((_, index) => hash === linkToScene(index));
  if (!target || scene >= 0) return { kind: "front", scene: remembered?.scene ?? (target ? scene : lastScene) };
  if (target === "course") return { kind: "course" };
  const fields = new URLSearchParams(target);
  const code = fields.get("code");
  if (/^desk(=|$)/.test(target)) {
    const lessons = fields.get("desk")?.split(",").filter(Boolean) ?? [];
    return { kind: "desk", lessons, code, key: fields.get("key"), packageCode: fields.get("package") };
  }
  if (/^(lesson|set)=/.test(target) && code && !fields.get("student")?.trim())
    return { kind: "who", code, target: target.replace(/&student=[^&]*/g, "") };
  if (lesson) return { kind: "lesson", ...lesson };
  if (target.startsWith("set=")) return { kind: "set", student: fields.get("student") ?? "", target };
  if (shared) return { kind: "network", line: remembered?.line ?? shared, isShared: !remembered?.line };
  if (target !== "network") return { kind: "program", target };
  return { kind: "network", line: remembered?.line ?? story.scenes[LAST_SCENE].line, isShared: false };
}

/** Keep something with this entry of the browser's history, for Back, Forward and reloading. */
export function remember(values, hash = location.hash) {
  history.replaceState({ ...history.state, ...values }, "", `${location.pathname}${hash}`);
}
