// The one state of the page. main.js draws it, and engine.js makes Python follow it.
import story from "OURS/story.js";
import { createStore } from "../components/dom.js";
import { parseRoute } from "./routes.js";

/** @import {Geography, Message} from "../components/models.js" */

const VISITS = "chainroom visits";
const NOTICE_MS = 3000;
const NOTICE_MS_PER_LETTER = 80;

/** What the terminal program reports (app/tab/program.py), before it has reported anything. */
export const NEW_PROGRAM = {
  isShown: false,
  progress: 0,
  canCancel: false,
  share: /** @type {number | null} */ (null),
  question: "",
  problem: "",
  payment: "",
  runId: "",
  isVerified: false,
  hasMoved: false,
  hasLeft: false,
  isTyping: false,
  isHomework: false,
  isPresenting: false,
  slide: "",
  slideText: "",
  fieldHelp: "",
  height: 0,
  digest: "",
  lesson: "",
  /** @type {string[]} */
  keys: [],
};

/**
 * What Python reports about a lesson or the live network (app/tab/page.py), likewise.
 * @type {{geography: Geography | null, view: any, problem: string, share: number | null, question: string}}
 */
export const NEW_PAGE = { geography: null, view: null, problem: "", share: null, question: "" };

/** The teacher's desk. `choices` and `view` are those of app/web/desk.py. It is never stored. */
export const NEW_DESK = {
  choices: {
    lessons: /** @type {string[]} */ ([]),
    code: "",
    packageCode: "",
    reusedCode: "",
    encoding: "",
    isAccepted: false,
    isNumbered: false,
    matches: /** @type {Record<string, string>} */ ({}),
    opened: /** @type {number | null} */ (null),
    column: "",
    points: "",
  },
  pasted: "",
  lessonProblem: "",
  codeProblem: "",
  /** @type {any} */
  view: null,
};

/**
 * `stored` is null while it is unknown, as after a visit to an earlier release.
 * @returns {{finished: Record<string, string>, begun: string[], stored: string[] | null, next: string, resume: string}}
 */
function recallVisits() {
  const none = { finished: {}, begun: [], stored: [], next: story.shortPath.lessons[0], resume: "" };
  try {
    return localStorage[VISITS] ? { ...none, stored: null, ...JSON.parse(localStorage[VISITS]) } : none;
  } catch {
    return none; // this browser stores nothing
  }
}

export const store = createStore({
  route: parseRoute(location.hash, history.state),
  /** Whether the visitor has been at this entry of the history before. */
  isRevisit: Boolean(history.state),
  /** Whether the page is in a frame, and hasn't been clicked yet. */
  isWaiting: parent !== window,
  /**
   * If the host keeps the progress: that, the target of its set, and whether it wants the score at each opening.
   * @type {{state: string, list: string, wantsScore: boolean} | null}
   */
  hosted: null,
  /** Where the visitor has left the opening. */
  scene: history.state?.scene ?? 0,
  /** @type {number | null} The answer to the opening's question. */
  guess: history.state?.guess ?? null,
  /** @type {{question: {ask: string, answers: string[]}, choice: number, isSent: boolean} | null} early-question.js */
  earlyGuess: history.state?.earlyGuess ?? null,
  /** Whether the visitor has gone on from the recorded story; early-question.js */
  hasStarted: Boolean(history.state?.hasStarted),
  /**
   * `hasCrashed` means that the problem is an error of the program. If Python is still ready, only its run has ended.
   * @type {{phase: "idle" | "loading" | "ready" | "failed", progress: number, problem: string, hasCrashed: boolean}}
   */
  engine: { phase: "idle", progress: 0, problem: "", hasCrashed: false },
  /** @type {[string, ...any[]][]} Exports and imports, while they wait for Python to start; waiting.js */
  awaitedCalls: [],
  /** @type {string[]} What has become of the latest imports. */
  importReports: [],
  /** Whether Python has been computing for a while without a sign of life. */
  isComputing: false,
  page: NEW_PAGE,
  program: NEW_PROGRAM,
  desk: NEW_DESK,
  /** @type {{name: string, isEntered: boolean} | null} What a student has typed after opening a class's link. */
  who: null,
  isCaptionClosed: false,
  /** The progress in the course; app/web/history.py. */
  visits: recallVisits(),
  unsaved: { problem: "", isAtRisk: false },
  notice: "",
  /** @type {{url: string, title: string, code?: string, isText?: boolean, isEmbed?: boolean, result?: string} | null} What to share. */
  link: null,
  /** @type {string[]} */
  busy: [],
  /** @type {import("../components/figures/gestures.js").Gesture[]} */
  gestures: [],
  /** @type {Message | null} */
  message: null,
});

/** @typedef {typeof store.state} State */

/** @param {Partial<State["desk"]>} changes */
export const updateDesk = (changes) => store.update({ desk: { ...store.state.desk, ...changes } });

/** Python takes seconds to start, so the next visit begins with what this one knew. */
export function keepVisits(visits) {
  store.update({ visits });
  try {
    localStorage[VISITS] = JSON.stringify(visits);
  } catch {
    // this browser stores nothing
  }
}

let noticeTimer = 0;

export function showNotice(/** @type {string} */ notice) {
  store.update({ notice });
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => store.update({ notice: "" }), NOTICE_MS + NOTICE_MS_PER_LETTER * notice.length);
}
