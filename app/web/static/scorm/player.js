// The page of a SCORM 1.2 package. It frames the lessons, and passes their progress on to the learning platform (LMS).
// Packages stay on platforms for years, so this knows only the messages of docs/embedding.md. It is no module, since
// those need the right content type from the platform's server.
const MAX_SUSPEND_LETTERS = 4096;
const MAX_STUDENT_LETTERS = 200;
const PATIENCE_MS = 20_000;
const NO_PLATFORM = "No learning platform answers, so your work is not graded. Open these lessons from your course.";
const NOT_STORED = "Your course has not stored your latest progress. Check your connection, and keep this page open.";
const NO_CREDIT = "Your course has opened this only for a look, so nothing that you do here is stored or graded.";
const HOW_TO_GO_ON = "To go on, reload the whole page, or open these lessons from your course again.";
const OUTDATED = `This page may not have your latest progress, so it has stopped. ${HOW_TO_GO_ON}`;
const PLATFORM_FAILED = `Your course could not start these lessons. ${HOW_TO_GO_ON}`;
const PREVIEW_STUDENT = "preview";
const RETRY_MS = 10_000;

const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("lessons"));
const site = new URL(frame.dataset.address ?? "");
const openedMs = Date.now();
const platform = findPlatform(window) ?? findPlatform(window.top?.opener) ?? findPlatform(window.opener);
const api = platform?.API;
/** Moodle writes the stored values into its page, so they are as old as that page. */
const valuesReadMs = platform?.performance.timeOrigin;
/** The progress that the platform has given to this page. */
let given = "";
/** The key under which this browser notes when one of its tabs last stored this student's progress. */
let noteKey = "";
/** Whether the platform takes the set for unfinished. */
let isUnfinished = false;
/** Whether this page has stopped for good. It then calls the platform no more. */
let isStopped = false;
/** The text from which the lessons go on. */
let suspended = "";
/** @type {Record<string, string>} All that the platform should hold, by the names of its elements. */
const wanted = {};
/** Whether the work counts. Otherwise, none of it is written to the platform. */
let isGraded = false;
/** Whether the platform may lack some of that. */
let isInDoubt = false;
/** Whether this page can fetch itself, and so tell whether the platform is reachable. */
let canProbe = false;
let retryTimer = 0;

function showProblem(text) {
  if (isStopped) return;
  /** @type {HTMLElement} */ (document.getElementById("problem")).textContent = text;
}

function stopWith(problem) {
  showProblem(problem);
  isStopped = true;
  frame.hidden = true;
}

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

const isTrue = (answer) => String(answer) === "true";
const getValue = (name) => String(api.LMSGetValue(name) ?? "");

/** After Back or Forward, and in a restored tab, a browser shows its old copy of the platform's page. */
const isFromHistory = () => platform?.performance.getEntriesByType("navigation")[0]?.type === "back_forward";

/** Return a number that stands for a text (FNV-1a), so that a shared browser holds nobody's ID or results. */
function computeChecksum(text) {
  return [...text].reduce((sum, letter) => Math.imul(sum ^ letter.codePointAt(0), 0x01000193) >>> 0, 0x811c9dc5);
}

/** The note is never resumed from, so a new attempt starts empty. */
function tellOtherTabs() {
  const progress = wanted["cmi.suspend_data"];
  try {
    if (progress) localStorage.setItem(noteKey, JSON.stringify({ atMs: Date.now(), sum: computeChecksum(progress) }));
  } catch {
    // the browser denies storage
  }
}

/** Return whether other progress has been stored since the platform's page was loaded. */
function isOvertaken() {
  try {
    const { atMs, sum } = JSON.parse(localStorage.getItem(noteKey) ?? "{}");
    const isNewer = valuesReadMs < atMs && atMs <= Date.now(); // a clock that was set back must lock nobody out
    return isNewer && sum !== computeChecksum(wanted["cmi.suspend_data"] ?? given);
  } catch {
    return false;
  }
}

/** Stop if this page would overwrite newer progress. Return whether it may go on. */
function confirmCurrent() {
  if (isOvertaken()) stopWith(OUTDATED);
  return !isStopped;
}

/** Return the time since the page was opened as a CMITimespan, `HH:MM:SS`. */
function writeSessionTime() {
  const seconds = Math.max(0, Math.floor((Date.now() - openedMs) / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.map((part) => String(part).padStart(2, "0")).join(":");
}

/** Objectives are optional, so a platform may refuse them. Return whether it has taken all other values. */
function setValues(values) {
  const entries = Object.entries({ ...values, "cmi.core.session_time": writeSessionTime() });
  const refused = entries.filter(([name, value]) => !isTrue(api.LMSSetValue(name, value)));
  return refused.every(([name]) => name.startsWith("cmi.objectives."));
}

/** Store values at once, because browsers drop the requests of a page that is closing. Return whether that worked. */
function commit(values) {
  try {
    return setValues(values) && navigator.onLine && isTrue(api.LMSCommit(""));
  } catch {
    return false; // a platform may pass on the error of its request
  }
}

/** Return another value, which does no harm if it is the last to arrive. */
function findStandIn(name, value) {
  if (name.endsWith(".score.raw")) return Math.abs(Number(value) - 0.01).toFixed(2);
  if (name.endsWith("status")) return value === "incomplete" ? "browsed" : "incomplete";
  if (name === "cmi.core.exit") return "";
  if (name.endsWith(".id")) return `${value}-`;
  return value.length < MAX_SUSPEND_LETTERS ? `${value} ` : value;
}

/**
 * Moodle sends only the values that differ from its last request, whether that arrived or not. So after an outage,
 * each value has to change before it is sent again. Return whether that request has arrived.
 */
function commitStandIns() {
  const entries = Object.entries(wanted).map(([name, value]) => [name, findStandIn(name, value)]);
  const isStored = commit(Object.fromEntries(entries));
  setValues(wanted); // for whichever request comes next
  return isStored;
}

function store() {
  const isStored = (!isInDoubt || commitStandIns()) && commit(wanted);
  tellOtherTabs();
  if (!isStored) return doubt();
  isInDoubt = false;
  clearTimeout(retryTimer);
  showProblem("");
  if (canProbe) probe()?.catch(doubt); // without a connection, Moodle reports success
}

function doubt() {
  if (!confirmCurrent()) return;
  if (!isInDoubt) commitStandIns(); // so that leaving the page sends everything
  isInDoubt = true;
  showProblem(NOT_STORED);
  clearTimeout(retryTimer);
  retryTimer = setTimeout(retry, RETRY_MS);
}

function retry() {
  if (isInDoubt && confirmCurrent()) store();
}

const probe = () => window.fetch?.("player.js", { method: "HEAD", cache: "no-store" });

/** Return the set's two numbers, as far as it has them, as objectives. */
function listObjectives({ lessons_percent: lessons, exam_percent: exam }) {
  const numbers = Object.entries({ "lessons-completed": lessons, "exam-mark": exam });
  const given = numbers.filter(([, percent]) => typeof percent === "number");
  return given.flatMap(([id, percent], index) => [
    [`cmi.objectives.${index}.id`, id],
    [`cmi.objectives.${index}.score.raw`, String(percent)],
  ]);
}

function keep(report) {
  const correctsStatus = report.is_complete && isUnfinished;
  if ((report.state === suspended && !correctsStatus) || !confirmCurrent()) return;
  suspended = report.state;
  isUnfinished = !report.is_complete;
  if (!isGraded) return;
  if (report.state.length > MAX_SUSPEND_LETTERS) return showProblem(NOT_STORED);
  const { score = report.percent } = report; // a site of 0.6.0 sends only the latter
  Object.assign(wanted, Object.fromEntries(listObjectives(report)), {
    "cmi.suspend_data": report.state,
    ...(score !== null && { "cmi.core.score.raw": String(score) }),
    "cmi.core.lesson_status": report.is_complete ? "completed" : "incomplete",
  });
  store();
}

/** Begin the session, and return its student; empty if that fails. Unreadable progress must not be overwritten. */
function connect() {
  if (!api || !isTrue(api.LMSInitialize(""))) return "";
  given = getValue("cmi.suspend_data").trim();
  if (Number(api.LMSGetLastError()) !== 0) return "";
  noteKey = `chainroom-scorm-${computeChecksum(`${site.href} ${getStudent()}`)}`;
  if (!confirmCurrent()) return "";
  addEventListener("storage", confirmCurrent);
  addEventListener("pagehide", finish, { once: true });
  const mode = getValue("cmi.core.lesson_mode"); // optional, so it may be empty
  isGraded = !["browse", "review"].includes(mode) && getValue("cmi.core.credit") !== "no-credit";
  // In any mode, Moodle takes leaving without a status for completion, and then opens the attempt only for review.
  const status = getValue("cmi.core.lesson_status") || "not attempted";
  if (isGraded) beginStoring(status);
  else if (status === "not attempted") commit({ "cmi.core.lesson_status": "browsed" });
  // With the student's own numbers, a preview would be a free try at the exam.
  if (!isGraded && mode !== "review") return PREVIEW_STUDENT;
  suspended = given;
  return getStudent();
}

function beginStoring(status) {
  const isNew = ["not attempted", "browsed"].includes(status);
  isUnfinished = isNew || status === "incomplete";
  // Without "suspend", a platform may drop the progress.
  Object.assign(wanted, { "cmi.core.exit": "suspend" }, isNew && { "cmi.core.lesson_status": "incomplete" });
  isInDoubt = !commit(wanted);
  probe()?.then(
    () => (canProbe = true),
    () => {},
  );
  addEventListener("online", retry);
}

/** Return whom the lessons' numbers are drawn for. Unlike a name, the identifier is unique and stays the same. */
function getStudent() {
  const student = getValue("cmi.core.student_id").trim() || getValue("cmi.core.student_name").trim() || "student";
  return student.slice(0, MAX_STUDENT_LETTERS);
}

function finish() {
  if (!confirmCurrent()) return; // finishing stores values too
  stopWith(OUTDATED); // Back may bring this very page to life again
  if (isInDoubt) tellOtherTabs();
  if (isGraded) api.LMSSetValue("cmi.core.session_time", writeSessionTime());
  api.LMSFinish("");
}

function openLessons(student) {
  const whyUngraded = student ? NO_CREDIT : NO_PLATFORM;
  const usualProblem = isGraded ? "" : whyUngraded;
  const unreachable = `The lessons don't load from ${site.origin}${site.pathname}. Check your connection, or tell your teacher.`;
  const silenceTimer = setTimeout(showProblem, PATIENCE_MS, unreachable);
  addEventListener("message", ({ source, origin, data }) => {
    if (source !== frame.contentWindow || origin !== site.origin || data?.source !== "chainroom") return;
    if (data.type === "ready") {
      clearTimeout(silenceTimer);
      showProblem(usualProblem);
      const resume = { source: "chainroom", version: 1, type: "resume", state: suspended };
      if (student) frame.contentWindow?.postMessage(resume, site.origin);
    } else if (data.type === "suspend") keep(data);
  });
  showProblem(usualProblem);
  frame.src = student ? `${site.href}&student=${encodeURIComponent(student)}` : site.href;
}

function begin() {
  if (isFromHistory()) return stopWith(OUTDATED);
  try {
    const student = connect();
    if (!isStopped) openLessons(student);
  } catch {
    stopWith(PLATFORM_FAILED); // Moodle throws if this frame loads a second time within its page
  }
}

begin();
