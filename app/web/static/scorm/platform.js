// The learning platform: its SCORM 1.2 API, its page and its server.

/** @typedef {"accepted" | "refused" | "unknown"} Outcome What has become of a write. */

const PROBE_PATIENCE_MS = 20_000;
/** While this variable of its page is true, Moodle sends beacons, which get no answer, instead of requests. */
const MOODLE_BEACON_SWITCH = "mod_scorm_useBeaconAPI";
const openedMs = Date.now();

/** Return the window with the platform's API. It is around this one, or around the one that has opened it. */
function findPlatform(view) {
  if (!view) return null;
  try {
    if (view.API) return view;
  } catch {
    // a window of another origin
  }
  return view.parent === view ? null : findPlatform(view.parent);
}

export const platform = findPlatform(window) ?? findPlatform(window.top?.opener) ?? findPlatform(window.opener);
/** The part of this page's path that identifies an activity in Moodle. The rest changes with each upload. */
export const moodleActivity = location.pathname.match(/^.*\/mod_scorm\//)?.[0] ?? "";
const api = platform?.API;
/** Whether the platform has ever tried a request that gets an answer. If not, a beacon is no sign of trouble. */
let prefersRequests = false;
/** Whether a probe has ever reached the server. If not, the platform may forbid probes. */
let canProbe = false;

const isTrue = (answer) => String(answer) === "true";

export const getValue = (name) => String(api.LMSGetValue(name) ?? "").trim();

/** Begin the session, and return the stored progress; null if that fails. */
export function beginSession() {
  if (!api || !isTrue(api.LMSInitialize(""))) return null;
  const progress = getValue("cmi.suspend_data");
  return Number(api.LMSGetLastError()) === 0 ? progress : null;
}

export const endSession = () => api.LMSFinish("");

/** Return the time since the page was opened as a CMITimespan, `HH:MM:SS`. */
function writeSessionTime() {
  const seconds = Math.max(0, Math.floor((Date.now() - openedMs) / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.map((part) => String(part).padStart(2, "0")).join(":");
}

/** Objectives are optional, so a platform may refuse them. Return whether it has taken all other values. */
export function setValues(values) {
  const entries = Object.entries({ ...values, "cmi.core.session_time": writeSessionTime() });
  const refused = entries.filter(([name, value]) => !isTrue(api.LMSSetValue(name, value)));
  return refused.every(([name]) => name.startsWith("cmi.objectives."));
}

/** Replace a property, if the object has it. Return a function that undoes this. */
function replaceProperty(object, name, value) {
  if (!(name in object)) return () => {};
  const original = object[name];
  object[name] = value;
  return () => (object[name] = original);
}

/** Call `onCall` whenever an object's method is called. Return a function that ends this. */
function watchMethod(object, name, onCall) {
  const method = object[name];
  /** @this {unknown} */
  function watched(...parts) {
    onCall();
    return method.apply(this, parts);
  }
  return replaceProperty(object, name, watched);
}

/**
 * Moodle reports success when it sends a beacon, although a beacon gets no answer. It sends one if its request has
 * failed, and nothing else once it believes that its page is closing. It also believes that after a download.
 * @returns {Outcome}
 */
function commitWatchingBeacons(isLeaving) {
  let isBeaconSent = false;
  let isRequestSent = false;
  const undos = [
    replaceProperty(platform, MOODLE_BEACON_SWITCH, isLeaving || document.hidden),
    watchMethod(platform.navigator, "sendBeacon", () => (isBeaconSent = true)),
    watchMethod(platform.XMLHttpRequest.prototype, "send", () => (isRequestSent = true)),
  ];
  try {
    if (!isTrue(api.LMSCommit(""))) return "refused";
  } finally {
    for (const undo of undos) undo();
    prefersRequests ||= isRequestSent;
  }
  return isBeaconSent && prefersRequests ? "unknown" : "accepted";
}

/**
 * Store values at once.
 * @returns {Outcome}
 */
export function commit(values, { isLeaving = false } = {}) {
  try {
    if (!setValues(values)) return "refused";
    if (!navigator.onLine) return "unknown";
    const outcome = commitWatchingBeacons(isLeaving);
    return document.hidden ? "unknown" : outcome; // in a hidden tab, platforms don't wait for their server
  } catch {
    return "unknown"; // a platform may pass on the error of its request
  }
}

/**
 * Make the platform's page believe that it has sent some values, but drop its beacon or fetch, which could overtake the
 * next one. In Moodle, nothing leaves the browser. Another platform may still send the values in some other way.
 */
export function feignCommit(values) {
  const undos = [
    replaceProperty(platform, MOODLE_BEACON_SWITCH, true),
    replaceProperty(platform.navigator, "sendBeacon", () => true),
    replaceProperty(platform, "fetch", () => Promise.reject(new TypeError("The request was not sent."))),
  ];
  try {
    setValues(values);
    api.LMSCommit("");
  } catch {
    // a platform may pass on the error of its request
  } finally {
    for (const undo of undos) undo();
  }
}

/**
 * Return the state of the platform's server. One that asks for a login is up.
 * @returns {Promise<"up" | "down" | "unknown">}
 */
export async function probeServer() {
  const isUp = await fetch("player.js", {
    method: "HEAD",
    cache: "no-store",
    redirect: "manual",
    keepalive: true, // leaving the page is no outage
    signal: AbortSignal.timeout(PROBE_PATIENCE_MS),
  }).then(
    ({ status }) => status < 500 && status !== 429,
    () => false,
  );
  canProbe ||= isUp;
  if (isUp) return "up";
  return canProbe ? "down" : "unknown";
}
