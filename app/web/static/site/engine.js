// Starts Python in a worker, makes it run what the route asks for, and puts what it reports into the state.

import { showFault, showScriptFault } from "../components/fault.js";
import { COMMIT, enqueue, isCommitting } from "../components/figures/gestures.js";
import { revealMessage } from "../components/form.js";
import { Run } from "../components/life-cycle.js";
import { createWorker } from "./create-worker.js";
import {
  findLatestCodes,
  getKeys,
  holdKey,
  keepCode,
  keepKey,
  keepPackageCode,
  listAssignments,
} from "./desk-codes.js";
import { linkToDesk, parseLesson, remember, SITE } from "./routes.js";
import { keepVisits, NEW_PAGE, NEW_PROGRAM, showNotice, store, updateDesk } from "./state.js";
import { getTerminal, loadTerminal } from "./terminal.js";
import { canReload, keepFile, keepPage } from "./updates.js";
import { reportImport, setAwaitedCalls } from "./waiting.js";

/** @import {State} from "./state.js" */

const RETRY_MS = [1000, 3000];
const SILENCE_MS = 2000;
const OWN = "program";
const NO_PROBLEM = { problem: "", hasCrashed: false };
const STARTING = { phase: "loading", progress: 0, ...NO_PROBLEM };
/** What a refused gesture's message is near. */
export const FIGURE = "figure";

/** @type {Worker | null} */
let worker = null;
let failures = 0;
let isKept = false;
let silenceTimer = 0;
const run = new Run();
/** @type {{kind: string, key: string} | null} What that run is. */
let running = null;
/** The link that the program had open before a web page took its place. */
let lastTarget = "";

export function call(/** @type {string} */ name, ...values) {
  worker?.postMessage({ name, values });
}

/** Call Python from a page that doesn't need it otherwise, so that it may have to start first. */
export function callWhenReady(/** @type {string} */ name, ...values) {
  const { phase } = store.state.engine;
  if (phase === "ready") return call(name, ...values);
  const isRepeated = values.length === 0 && store.state.awaitedCalls.at(-1)?.[0] === name;
  if (!isRepeated) setAwaitedCalls([...store.state.awaitedCalls, [name, ...values]]);
  if (phase !== "loading") startEngine();
}

/** Pass on what the visitor has done with the control `near` of a lesson or the live network. */
export function act(near, action, values = {}) {
  run.send(() => {
    call("act", action, JSON.stringify(values));
    store.update({ busy: [...store.state.busy, near], message: null });
  });
}

/** Pass on a gesture on a lesson's figures, once those before it have been answered. */
export function touch(/** @type {string} */ id, value = "") {
  run.send(() => {
    const { gestures, page } = store.state;
    if (isCommitting(gestures)) return;
    store.update({ gestures: enqueue(gestures, page.view.step.figures, id, value) });
    if (gestures.length === 0) sendGesture();
  });
}

function sendGesture() {
  const [{ id, value }] = store.state.gestures;
  if (id === COMMIT) act(FIGURE, "commit");
  else act(FIGURE, "touch", { control: id, value });
}

/** Pass on what the teacher has ticked or typed. The address names the assignment, and has her key, for a bookmark. */
export function chooseAtDesk(changes) {
  const before = store.state.desk.choices;
  const known = changes.lessons ? findLatestCodes(changes.lessons) : before;
  const code = changes.code ?? known.code;
  const packageCode = changes.packageCode ?? known.packageCode;
  const choices = { ...before, matches: code === before.code ? before.matches : {}, ...changes, code, packageCode };
  const keys = getKeys();
  if (store.state.route.kind === "desk") remember({}, linkToDesk(choices, keys.get(code)));
  updateDesk({ choices, codeProblem: "" });
  if (store.state.engine.phase === "ready")
    call("at_desk", "choose", JSON.stringify({ ...choices, keys: [...keys.values()], assignments: listAssignments() }));
}

const setEngine = (changes) => store.update({ engine: { ...store.state.engine, ...changes } });

const RECEIVERS = {
  write: (text) => getTerminal()?.write(text),
  progress: (progress) => setEngine({ progress }),
  ready() {
    for (const awaited of store.state.awaitedCalls) call(...awaited);
    setAwaitedCalls([]);
    setEngine({ phase: "ready" });
    call("report_history");
  },
  downloaded: keepFile,
  awake() {
    clearTimeout(silenceTimer);
    if (store.state.isComputing) store.update({ isComputing: false });
    silenceTimer = setTimeout(() => store.update({ isComputing: true }), SILENCE_MS);
  },
  history: keepVisits,
  changed(isOutdated) {
    const { route } = store.state;
    if (route.kind === "set") call("open_set", run.ticket, route.target, store.state.hosted?.state);
    if (!isOutdated || !(route.kind === "lesson" || (route.kind === "program" && parseLesson(route.target)))) return;
    closeRun();
    showNotice("This lesson has gone on in another tab.");
  },
  desk: (view) => updateDesk({ view }),
  deskProgress: (progress) => updateDesk({ view: { ...store.state.desk.view, progress } }),
  deskCode({ code, key, problem }) {
    if (problem) return updateDesk({ codeProblem: problem });
    const { lessons, code: inUse } = store.state.desk.choices;
    if (store.state.desk.view.hasKey) keepKey(inUse); // the new address may replace the bookmark that has it
    keepCode(lessons, inUse, { code, key });
    chooseAtDesk({ code });
    if (inUse && store.state.desk.view.code)
      showNotice(`These are new links. The earlier ones have the code ${inUse}.`);
  },
  deskPackageCode({ lessons, code }) {
    keepPackageCode(lessons, code);
    const { lessons: ticked, packageCode: earlier } = store.state.desk.choices;
    if (String(ticked) !== String(lessons)) return;
    chooseAtDesk({ packageCode: code });
    if (earlier && earlier !== code) showNotice(`This is a new package. The earlier one has the code ${earlier}.`);
  },
  deskLesson({ name, problem }) {
    updateDesk({ lessonProblem: problem });
    if (name) chooseAtDesk({ lessons: [...new Set([...store.state.desk.choices.lessons, name])] });
  },
  notice: showNotice,
  link: (link) => store.update({ link }),
  unsaved(unsaved) {
    if (!store.state.hosted) store.update({ unsaved });
  },
  page: ({ ticket, ...parts }) => run.receive(ticket, () => showPage(parts)),
  program: ({ ticket, ...parts }) => run.receive(ticket, () => showProgram(parts)),
  acted(refusal) {
    const [near, ...busy] = store.state.busy;
    const message = refusal && near ? { text: refusal, near } : null;
    const gestures = store.state.gestures.slice(near === FIGURE ? 1 : 0);
    store.update({ busy, message, gestures });
    if (near === FIGURE && gestures.length > 0) sendGesture();
    if (message && near !== "playground") revealMessage(message); // there it sticks to the screen
  },
  ended(code) {
    if (running?.kind === "program") closeRun();
    if (code) RECEIVERS.crashed("The terminal program has ended.");
    else if (store.state.route.kind === "program") location.hash = "";
  },
  importReport: reportImport,
  imported(text) {
    const { route } = store.state;
    closeRun();
    reportImport(text);
    call("report_history");
    if (route.kind === "program" && !route.target.startsWith("join=")) remember({}, `#${OWN}`); // a class goes on
    const target = location.hash.slice(1);
    store.update({
      isRevisit: true,
      route: route.kind === "program" ? { ...route, target } : route,
    });
  },
  file([download, bytes]) {
    Object.assign(document.createElement("a"), { href: URL.createObjectURL(new Blob([bytes])), download }).click();
  },
  error: (problem) => fail(problem),
  crashed: (problem) => fail(problem, { hasCrashed: true }),
  stopped: ({ ticket, problem }) => run.receive(ticket, () => showStop(problem)),
  fault: showFault,
};

/** Show what Python reports about a lesson or the live network. */
function showPage(parts) {
  const { page, route } = store.state;
  const { line, stage } = parts.view ?? {};
  const isNewLine = line && line !== (page.view?.line ?? line);
  if (route.kind === "network" && isNewLine) remember({ line });
  if (stage === "summary" && page.view?.stage !== stage) call("report_history");
  store.update({ page: { ...page, ...parts } });
}

/** Show what the terminal program reports. */
function showProgram(parts) {
  store.update({ program: { ...store.state.program, ...parts } });
  if (parts.hasMoved && running?.key !== OWN) moveToOwn(); // the link names another run
}

/** An error has ended the run, or its opening. Python goes on, since it may have files that aren't stored yet. */
function showStop(/** @type {string} */ problem) {
  run.close();
  store.update({
    page: NEW_PAGE,
    program: NEW_PROGRAM,
    engine: { ...store.state.engine, problem, hasCrashed: true },
  });
}

function moveToOwn() {
  running = { kind: "program", key: OWN };
  if (store.state.route.kind !== "program") return;
  remember({}, `#${OWN}`);
  store.update({ route: { kind: "program", target: OWN } });
}

/** Start again after a pause. When that has failed a few times, the page explains it and offers a button. */
function fail(problem, { hasCrashed = false } = {}) {
  if (!worker) return;
  worker.terminate();
  worker = null;
  closeRun();
  clearTimeout(silenceTimer);
  const pause = hasCrashed ? undefined : RETRY_MS[failures];
  failures += 1;
  if (pause) setTimeout(startWorker, pause);
  setEngine(pause ? { phase: "loading", progress: 0 } : { phase: "failed", problem, hasCrashed });
}

function startWorker() {
  worker = createWorker();
  isKept = false;
  worker.onmessage = ({ data }) => RECEIVERS[data.name](data.value);
  worker.onerror = (event) => {
    event.preventDefault();
    if (store.state.engine.phase === "ready") showScriptFault(event);
    else fail(event.message ?? "A script could not be downloaded.");
  };
  call("start", SITE, undefined, store.state.route.kind === "program");
}

export function startEngine() {
  failures = 0;
  startWorker();
  setEngine(STARTING);
}

/** Open the run again. Without Python, fetch the page afresh: the files of this version may be gone from the host. */
export async function tryAgain() {
  if (worker) {
    closeRun();
    return store.update({});
  }
  setEngine(STARTING);
  if (!(await canReload())) return startEngine();
  const { route, isRevisit } = store.state;
  const isUnopened = route.kind === "program" && !isRevisit && !lastTarget;
  if (isUnopened) history.replaceState(null, ""); // or the last run would be resumed in place of the link
  // Nothing is left to ask about: the changes have ended with the worker, and the next page asks for a waiting file.
  store.update({ unsaved: { problem: "", isAtRisk: false }, awaitedCalls: [] });
  location.reload();
}

/**
 * Store what later visits need, but not while the visitor waits for a lesson.
 * @param {State} state
 */
export function keepForLater({ engine, route, page, earlyGuess }) {
  const isAwaited = route.kind === "lesson" && !page.problem && (!page.view || earlyGuess);
  if (isKept || engine.phase !== "ready" || isAwaited) return;
  isKept = true;
  call("keep");
  keepPage();
}

/** Let the lesson of the link compute as much as it needs, and open it again. */
export function trustLesson() {
  call("trust", parseLesson(location.hash.slice(1))?.target);
  closeRun();
  store.update({});
}

/** Stop preparing a lesson, and go to the course. */
export function giveUpLesson() {
  call("give_up");
  closeRun();
  store.update({ route: { kind: "course" } }); // at once, or the next report would open the lesson again
  location.assign("#course");
}

/** Return from a lesson or an attack to the visitor's own network. */
export function openOwn() {
  if (running?.kind === "program") call("open_own");
}

/** @param {State} state */
function openProgram({ isRevisit, program }, target) {
  const terminal = getTerminal();
  if (!terminal) return;
  if (running?.kind === "program" && [running.key, OWN].includes(target)) {
    running.key = target;
    rememberRun(target, program.runId);
    return;
  }
  const wasOpenLast = [lastTarget, OWN].includes(target) || !lastTarget;
  const opening = {
    ticket: begin({ kind: "program", key: target }),
    target,
    isResumed: isRevisit && wasOpenLast,
    runId: history.state?.runId ?? "",
    isTouched: matchMedia("(pointer: coarse)").matches,
    isCalm: matchMedia("(prefers-reduced-motion: reduce)").matches,
    size: terminal.fit(),
  };
  lastTarget = target;
  call("open_program", JSON.stringify(opening));
}

/** Tie this entry of the history to its run, so that a reload or Back doesn't start another in its place. */
function rememberRun(/** @type {string} */ target, /** @type {string} */ runId) {
  const isAtEntry = location.hash === `#${target}`; // the route follows the address a little later
  if (runId && isAtEntry && history.state?.runId !== runId) remember({ runId });
}

/** Open a run, and return its ticket. */
function begin(subject) {
  running = subject;
  const ticket = run.open();
  store.update({ page: NEW_PAGE, program: NEW_PROGRAM, isCaptionClosed: false, busy: [], gestures: [], message: null });
  setEngine(NO_PROBLEM);
  if (ticket === 1) navigator.storage?.persist?.().catch(() => false); // or the browser may evict the files
  return ticket;
}

function closeRun() {
  running = null;
  run.close();
}

/** @type {State["route"] | null} The route whose lessons the desk has taken over. */
let deskRoute = null;

/** @param {State["route"] & {kind: "desk"}} route */
function followDesk(route, hasStarted) {
  const isNew = route !== deskRoute;
  deskRoute = route;
  const { lessons, code, key, packageCode } = route;
  if (isNew) holdKey(code, key);
  if (isNew && packageCode) keepPackageCode(lessons, packageCode); // ticking a lesson takes it out of the address
  if (isNew || hasStarted) chooseAtDesk(isNew && lessons.length > 0 ? { lessons, code, packageCode } : {});
}

/**
 * Make Python run what the route shows. The program goes on behind the front page; a lesson is saved and closed.
 * @param {State} state
 * @param {State} before
 */
export function followRoute(state, before) {
  const { route, engine } = state;
  if (state.isWaiting) return;
  const needsEngine = !["front", "course"].includes(route.kind);
  if (route.kind === "program" && engine.phase === "loading") prepareTerminal();
  if (engine.phase === "idle" && needsEngine) startEngine();
  if (route.kind === "desk") followDesk(route, engine.phase === "ready" && before.engine.phase !== "ready");
  if (engine.phase !== "ready") return;
  if (route.kind === "program") {
    prepareTerminal();
    openProgram(state, route.target);
  } else if (route.kind === "set") {
    const { kind, target: key } = route;
    if (running?.kind !== kind || running.key !== key) call("open_set", begin({ kind, key }), key, state.hosted?.state);
  } else if (route.kind === "lesson" || route.kind === "network") {
    const key = route.kind === "lesson" ? route.target : route.line;
    const kind = route.kind === "network" && route.isShared ? "shared" : route.kind;
    if (running?.kind !== kind || running.key !== key)
      call("open_page", begin({ kind, key }), kind, key, state.hosted?.state);
  } else if (route.kind !== before.route.kind) {
    if (running?.kind !== "program" || engine.hasCrashed) closeRun();
    if (engine.hasCrashed) setEngine(NO_PROBLEM);
    call("close_page");
    call("report_history");
  }
}

let isLoadingTerminal = false;

async function prepareTerminal() {
  if (getTerminal() || isLoadingTerminal) return;
  isLoadingTerminal = true;
  try {
    await loadTerminal({
      onKey: (data) => call("key", data, Date.now()),
      onResize: (columns, rows) => call("resize", columns, rows),
    });
    store.update({});
  } catch {
    fail("The terminal could not be downloaded.");
  } finally {
    isLoadingTerminal = false;
  }
}
