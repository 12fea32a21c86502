// The one state of a class's page: that of a student, of the teacher, or of the projector.
import { createStore } from "../components/dom.js";

/** @import {Gesture} from "../components/figures/gestures.js" */
/** @import {Press} from "./delivery.js" */
/** @import {Geography, Message} from "../components/models.js" */

/** Whether this is the static site, where no phone can join. */
export const IS_ALONE = "isAlone" in document.documentElement.dataset;
const ONE_SCREEN = "chainroom one screen";
const TOKEN = "chainroom";
const NEWS = "chainroom news";
const given = new URLSearchParams(location.hash.slice(1));
if (given.has("token")) sessionStorage.setItem(TOKEN, String(given.get("token")));
const isSecret = given.has("token") || given.has("name"); // a name comes with its personal code
if (isSecret) history.replaceState(null, "", location.pathname);
const news = sessionStorage.getItem(NEWS);
sessionStorage.removeItem(NEWS);

export const store = createStore({
  token: sessionStorage.getItem(TOKEN) || localStorage.getItem(TOKEN) || "",
  /** The code to join, from the link. */
  code: given.get("code") ?? "",
  name: given.get("name") ?? "",
  /** @type {{naming: string, is_ended: boolean, has_class: boolean} | null} How the class can be joined. */
  entrance: null,
  /** @type {string[] | null} The names of the class list that can be picked. */
  freeNames: null,
  /** @type {string[]} The absent students who last joined on this device. */
  returning: [],
  /** Whether the student's name waits for the teacher. */
  isWaiting: false,
  /** The student's code to rejoin. */
  ownCode: "",
  /** @type {{name: string, code: string, picture: string}[] | null} Those of all, while the teacher prints them. */
  slips: null,
  /** @type {string[]} How the class list was read. */
  listNotes: [],
  /**
   * A class list that waits for its encoding.
   * @type {{name: string, content: string, encoding: string, detail: string, choices: any[]} | null}
   */
  uncertainList: null,
  /** Whether the server has refused the token. */
  isOut: false,
  /** @type {any} The server's latest answer for this role. */
  seen: null,
  /** Whether that may show the effect of this page's own press. */
  isAfterPress: false,
  /** Whether the class sees the teacher's screen. */
  isOneScreen: sessionStorage.getItem(ONE_SCREEN) === "true",
  /** @type {any} The projector's state, on such a screen. */
  projected: null,
  /** @type {any} The student's page that the projector shows. */
  shown: null,
  /** @type {(Geography & {run: string}) | null} */
  geography: null,
  /** @type {any} The lessons, actions and plans that the teacher can choose from. */
  choices: null,
  /** The positions that the teacher has chosen in those lists. */
  chosen: { lesson: 0, action: 0, plan: 0 },
  /** @type {(Gesture & {press?: Press})[]} Those on their way to the server. */
  gestures: [],
  /** @type {import("./phone/answering.js").Tap[]} The answers that are on their way, in the order of the taps. */
  answering: [],
  /** What is wrong with the connection. */
  connection: "",
  /** Whether the browser fails to store a class that runs in it. */
  isUnsaved: false,
  /** @type {string[]} */
  busy: [],
  /** @type {Message | null} */
  message: news ? { text: news, near: "top", isGood: true } : null,
  /** @type {{text: string, yes: string, other?: string, name?: string, answer: (text: string) => void} | null} */
  dialog: null,
  /** @type {{id: string, title: string} | null} The menu's entry that keys have moved to, and that awaits Enter. */
  browsed: null,
  /** @type {string[]} What the payment in the form would do. */
  preview: [],
  /** @type {Record<string, Record<string, any>>} The payments that are being typed, by form. */
  drafts: {},
  /** Whether the student has tapped to mine, and has not paused since. */
  isMining: false,
});

/** @typedef {typeof store.state} State */

export const getRole = () => store.state.token.split(".")[0];

/** It outlasts a reload, which would otherwise show the answers to the class. */
export function setOneScreen(/** @type {boolean} */ isOneScreen) {
  sessionStorage.setItem(ONE_SCREEN, String(isOneScreen));
  store.update({ isOneScreen });
}

/** Nothing that was typed is left for the next student on this device. */
export function keepToken(token) {
  localStorage.setItem(TOKEN, token);
  store.update({ token, isOut: false, drafts: {}, preview: [] });
}

/** Load the teacher's page for another class, so that nothing of this one remains on it. */
export function restartWith(token, news) {
  sessionStorage.setItem(TOKEN, token);
  sessionStorage.setItem(NEWS, news);
  history.scrollRestoration = "manual"; // the news is at the top
  location.reload();
}

/**
 * Ask for confirmation or, with a name, for a new one. The answer is empty if the user cancels.
 * @param {string} text
 * @param {string} yes
 * @param {string} [name]
 * @returns {Promise<string>}
 */
export function confirmFirst(text, yes, name) {
  return new Promise((answer) => store.update({ dialog: { text, yes, name, answer } }));
}

/**
 * Ask for one of two choices. The answer is "yes" or "other", or empty if the user cancels.
 * @param {string} text
 * @param {string} yes
 * @param {string} other
 * @returns {Promise<string>}
 */
export function chooseFirst(text, yes, other) {
  return new Promise((answer) => store.update({ dialog: { text, yes, other, answer } }));
}
