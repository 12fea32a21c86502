// Draws the page from its state, and keeps the state in step with the address.
import { byId, h, render } from "../components/dom.js";
import { startScreen } from "../components/life-cycle.js";
import { Backup } from "./backup.js";
import { Course } from "./course.js";
import { DESK_TITLE, DeskPage } from "./desk.js";
import { findEarlyView, noteStoredLessons, passOnGuess } from "./early-question.js";
import { Cover, confine, IS_FRAMED, joinHost, mayTakeFocus } from "./embedding.js";
import { call, followRoute, keepForLater, startEngine } from "./engine.js";
import { isOnFigures, keepFocus, watchKeyboard } from "./figure-step.js";
import { Doors, Footer } from "./front.js";
import { getLessonTitle, LessonPage } from "./lesson.js";
import { LiveNetwork, QUESTION, Story } from "./opening.js";
import { Header } from "./parts.js";
import { ProgramPage, watchClicker } from "./program.js";
import { parseRoute, remember } from "./routes.js";
import { getSetTitle, SetPage } from "./set.js";
import { ShareDialog } from "./share.js";
import { NEW_PAGE, store } from "./state.js";
import { getTerminal } from "./terminal.js";
import { listWaitingFiles, reportDroppedFiles } from "./waiting.js";
import { WHO_TITLE, WhoPage } from "./who.js";

/** @import {State} from "./state.js" */

const root = document.documentElement;
/** Whether the next change of the address continues the last run, instead of opening the visitor's own. */
let isResuming = false;

/** @param {State} state */
function buildContent(state) {
  const { route, visits } = state;
  if (route.kind === "lesson") return LessonPage(state, route);
  if (route.kind === "set") return SetPage(state, route);
  if (route.kind === "who") return WhoPage(state, route);
  if (route.kind === "desk") return DeskPage(state);
  if (route.kind === "network") return LiveNetwork(state, route.isShared);
  const isOnFront = route.kind === "front";
  const course = [Course(visits, { isOnFront }), Backup(state)];
  return isOnFront ? [Story(state, route.scene), course, Doors()] : course;
}

/** @param {State} state */
function WebPage(state) {
  const { route, visits } = state;
  const onclick = () => {
    isResuming = true;
  };
  const hasOwnWork = ["who", "set"].includes(route.kind); // the link would seem to continue that
  const canResume = visits.resume && !hasOwnWork;
  const resume = canResume && h("a", { id: "back", href: `#${visits.resume}`, onclick }, "Go on where you stopped");
  const isHomework = route.kind === "who" || (route.kind === "set" && Boolean(route.student));
  const links = [
    h("a", { href: "#course" }, "Course"),
    !isHomework && h("a", { href: "#desk" }, "Teach"), // the desk would show the solutions
    resume || h("a", { href: "manual/" }, "Manual"),
  ];
  const hasFooter = ["front", "course"].includes(route.kind);
  return h(
    "div",
    { id: "front" },
    route.kind !== "lesson" && !state.hosted && Header(links),
    h("main", null, buildContent(state)),
    hasFooter && Footer(),
  );
}

/** @param {State} state */
function getTitle({ route, page, program }) {
  if (route.kind === "lesson") return getLessonTitle(route.name, page.view);
  if (route.kind === "set") return getSetTitle(page.view);
  if (route.kind === "who") return WHO_TITLE;
  const titles = { front: QUESTION, course: "The course", desk: DESK_TITLE, network: "Break a blockchain network" };
  return titles[route.kind] ?? (program.payment || "The program");
}

/**
 * Identify what is on the screen. When that changes, reading begins at the top.
 * @param {State} state
 */
function getScreen(state) {
  const { route, page, isWaiting } = state;
  if (isWaiting) return "cover";
  const view = findEarlyView(state) ?? page.view;
  const stage = view?.stage === "reached" ? "step" : view?.stage;
  if (route.kind === "lesson") return `${route.target} ${stage} ${view?.number}`;
  if (route.kind === "set") return route.target;
  return route.kind === "front" ? `front ${route.scene > 0}` : route.kind;
}

/**
 * @param {State} state
 * @param {State} before
 * @param {Element | null} focused the element that had the focus before the page was drawn
 */
function moveFocus(state, before, focused) {
  const isTouched = matchMedia("(pointer: coarse)").matches; // focusing the terminal would open the keyboard
  if (state.route.kind === "program") {
    const isNew = state.route !== before.route || state.program.isShown !== before.program.isShown;
    if (!isTouched && (isNew || (before.link && !state.link))) getTerminal()?.focus();
    return;
  }
  const isReached = state.page.view?.stage === "reached" && before.page.view?.stage === "step";
  const isNewScreen = getScreen(state) !== getScreen(before);
  const hasFailed = Boolean(state.page.view?.step?.setback) && !before.page.view?.step?.setback;
  const isObjected = Boolean(state.page.view?.step?.objection) && !before.page.view?.step?.objection;
  if (isNewScreen || isReached || hasFailed || isObjected) scrollTo(0, 0);
  if (isNewScreen) document.querySelector(".figure-area")?.scrollTo(0, 0);
  if (isReached) (byId("continue") ?? byId("onward"))?.focus({ preventScroll: true });
  else if (isNewScreen) document.querySelector("h1")?.focus({ preventScroll: true });
  else if (hasFailed) (byId("retry") ?? byId("onward"))?.focus({ preventScroll: true });
  else if (isOnFigures(state.page.view)) keepFocus(state, before, focused);
}

/**
 * @param {State} state
 * @param {State} before
 */
function draw(state, before) {
  const { route, program, notice, link, unsaved } = state;
  const focused = document.activeElement;
  document.title = `${getTitle(state)} · chainroom`;
  if (state.isWaiting) {
    render(byId("page"), Cover(route, getTitle(state)));
    return;
  }
  render(
    byId("page"),
    route.kind !== "program" && WebPage(state),
    ProgramPage(state),
    h("p", { id: "notice", class: "notice", role: "status" }, notice),
    link && ShareDialog(link),
  );
  if (link && !before.link) byId("sharing").showModal();
  if (program.isPresenting !== before.program.isPresenting) getTerminal()?.fit();
  if (mayTakeFocus()) moveFocus(state, before, focused);
  Object.assign(root.dataset, { engine: state.engine.phase, height: program.height, digest: program.digest });
  getTerminal()?.field.setAttribute("inputmode", program.isTyping ? "text" : "none"); // phones hide their keyboard
  const hasWorkAtRisk = unsaved.isAtRisk || listWaitingFiles(state).length > 0;
  const asksFirst = hasWorkAtRisk && !IS_FRAMED; // a frame would hold up its host
  window.onbeforeunload = asksFirst ? (event) => event.preventDefault() : null;
}

function followAddress() {
  const route = confine(parseRoute(location.hash, history.state, store.state.scene));
  const isSame = JSON.stringify(route) === JSON.stringify(store.state.route);
  const page = isSame ? store.state.page : NEW_PAGE;
  const isRevisit = Boolean(history.state) || isResuming;
  isResuming = false;
  remember({}); // also drops the query
  store.update({
    route,
    page,
    isRevisit,
    link: null,
    who: null,
    scene: route.kind === "front" ? route.scene : store.state.scene,
    guess: history.state.guess ?? store.state.guess,
    earlyGuess: history.state.earlyGuess ?? null,
    hasStarted: Boolean(history.state.hasStarted),
  });
}

/** The tab in use is the one that saves. */
function claimStorage() {
  const { route, engine } = store.state;
  if (["program", "lesson", "set"].includes(route.kind) && engine.phase === "ready" && !document.hidden) call("use");
}

function start() {
  for (const name of ["keydown", "pointerdown", "input", "focus", "visibilitychange"])
    addEventListener(name, claimStorage, true);
  addEventListener("hashchange", followAddress);
  addEventListener("online", () => store.state.engine.phase === "failed" && startEngine());
  watchKeyboard();
  watchClicker();
  byId("fallback").remove();
  remember({});
  startScreen(store, draw);
  reportDroppedFiles();
  if (!IS_FRAMED && !(/** @type {any} */ (navigator).connection?.saveData)) startEngine();
  store.subscribe(followRoute);
  store.subscribe(passOnGuess);
  store.subscribe(noteStoredLessons);
  store.subscribe(keepForLater);
  if (IS_FRAMED) joinHost();
}

if (!byId("fallback").dataset.cause) start();
