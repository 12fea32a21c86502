// The page inside someone else's: it waits for a click, and reports to its host. docs/embedding.md has the messages.
import { h } from "../components/dom.js";
import { findListed, remember } from "./routes.js";
import { store } from "./state.js";

/** @import {Route} from "./routes.js" */
/** @import {State} from "./state.js" */

const VERSION = 1;
const HEIGHT_PX = 600;
/** A screen reader may cause only the last two. */
const ACTIVITY_EVENTS = ["pointerdown", "keydown", "click", "input"];
const ESCAPES = { "&": "&amp;", '"': "&quot;", "<": "&lt;", ">": "&gt;" };

export const IS_FRAMED = parent !== window;

/** In a frame, the keyboard belongs to the host until the visitor has clicked here, and again after a click there. */
export const mayTakeFocus = () => !IS_FRAMED || document.hasFocus();

/** Return the HTML that shows a link in another page. */
export function writeEmbedCode(/** @type {string} */ url, /** @type {string} */ title) {
  const quote = (text) => `"${text.replace(/[&"<>]/g, (letter) => ESCAPES[letter])}"`;
  const look = `width="100%" height="${HEIGHT_PX}" style="border: 0"`;
  return `<iframe src=${quote(url)} title=${quote(title)} ${look} loading="lazy" allow="clipboard-write"></iframe>`;
}

/**
 * What a frame shows until it is clicked.
 * @param {Route} route
 * @param {string} title
 */
export function Cover(route, title) {
  const teaser = route.kind === "lesson" && findListed(route.name)?.teaser;
  const onclick = () => {
    window.focus(); // Safari doesn't focus a button that is clicked
    store.update({ isWaiting: false });
  };
  return h(
    "main",
    { id: "cover" },
    h("p", { class: "name" }, "chainroom"),
    h("h1", null, route.kind === "program" ? "Look inside a blockchain" : title),
    teaser && h("p", null, teaser),
    h("button", { type: "button", class: "main", onclick }, "Start"),
    h("p", { class: "weak" }, "This loads a simulated blockchain, which runs on your device."),
    !store.state.hosted && h("a", { href: location.href, target: "_blank" }, "Open it in a tab of its own"),
  );
}

/** Any page may be the host, so a message holds nothing that identifies the visitor. */
function tellHost(type, fields = {}) {
  parent.postMessage({ source: "chainroom", version: VERSION, type, ...fields }, "*");
}

/**
 * @param {State} state
 * @param {State} before
 */
function reportProgress({ page }, before) {
  const progress = page.view?.progress;
  if (progress && JSON.stringify(progress) !== JSON.stringify(before.page.view?.progress))
    tellHost("progress", progress);
}

/** @param {State} state */
function reportSuspended({ page, hosted }, before) {
  const suspended = page.view?.suspended;
  if (!hosted || !suspended || suspended === before.page.view?.suspended) return;
  // A host may have the progress with a wrong score or status. It has to ask, since early packages store every report.
  const mayRepair = !before.page.view?.suspended && (hosted.wantsScore || suspended.is_complete);
  if (suspended.state === hosted.state && !mayRepair) return;
  tellHost("suspend", suspended);
  store.update({ hosted: { ...hosted, state: suspended.state } });
}

/** A task can take long without changing the progress, and the host can't see events in this frame. */
function reportActivity() {
  if (store.state.hosted) tellHost("activity");
}

/** Return the target of the list of a student's set; empty if the address names none. */
function findList(/** @type {string} */ hash) {
  const fields = new URLSearchParams(hash.slice(1));
  const [set, code, student] = ["set", "code", "student"].map((key) => encodeURIComponent(fields.get(key) ?? ""));
  return set && student && `set=${set}${code && `&code=${code}`}&student=${student}`;
}

/**
 * While the host keeps the progress, the page stays in the host's set. It isn't homework, so nothing is handed in.
 * @param {Route} route
 * @returns {Route}
 */
export function confine(route) {
  const { hosted } = store.state;
  if (!hosted) return route;
  const isInside = (route.kind === "lesson" || route.kind === "set") && findList(location.hash) === hosted.list;
  if (isInside) return { ...route, student: "" };
  remember({}, `#${hosted.list}`);
  return { kind: "set", student: "", target: hosted.list };
}

function onMessage({ source, data }) {
  const list = findList(location.hash);
  const isResume = source === parent && data?.source === "chainroom" && data.type === "resume";
  if (!isResume || typeof data.state !== "string" || !list || !store.state.isWaiting) return;
  store.update({ hosted: { state: data.state, list, wantsScore: data.wants_score === true } });
  store.update({ route: confine(store.state.route) });
}

/** A sandbox without `allow-forms` drops the event that a form's button causes, although no form is ever sent. */
function submitByHand(event) {
  const button = event.target.closest("form button[type=submit]");
  if (!button) return;
  event.preventDefault();
  if (button.form.reportValidity()) button.form.dispatchEvent(new Event("submit", { cancelable: true }));
}

export function joinHost() {
  addEventListener("click", submitByHand);
  addEventListener("message", onMessage);
  for (const type of ACTIVITY_EVENTS) addEventListener(type, reportActivity, { capture: true });
  store.subscribe(reportProgress);
  store.subscribe(reportSuspended);
  tellHost("ready");
}
