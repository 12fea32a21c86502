// A student's taps on answers. Each is sent at once, and the server keeps the one that was tapped last.
import { AGAIN, act, request } from "../api.js";
import { isOrdered } from "../delivery.js";
import { store } from "../state.js";

/** @typedef {{id: string, answer: number, end: AbortController}} Tap `id` is the question's. */

/** More would take up the browser's connections when the link is dead. */
const MAX_UNDER_WAY = 2;

/** @type {Promise<unknown>} */
let latest = Promise.resolve();

/** Stop waiting for taps. Later ones have replaced them, so nobody needs their outcome. */
function drop(/** @type {Tap[]} */ replaced) {
  for (const tap of replaced) tap.end.abort();
  return store.state.answering.filter((tap) => !replaced.includes(tap));
}

function listEarlier(/** @type {Tap} */ tap) {
  const taps = store.state.answering.filter(({ id }) => id === tap.id);
  return taps.slice(0, taps.indexOf(tap));
}

/** The page's next look at the class may take long, and each further tap would outdate it. */
function showGiven(/** @type {Tap} */ tap) {
  const { seen } = store.state;
  const isShown = seen?.question?.id === tap.id;
  const given = isShown ? { ...seen, question: { ...seen.question, own: tap.answer } } : seen;
  store.update({ seen: given, answering: drop(listEarlier(tap)) });
}

async function send(/** @type {Tap} */ tap) {
  const { id, answer, end } = tap;
  const isSettled = ({ question }) => question?.id !== id || question.own === answer || question.is_counted;
  try {
    await request("POST", "/class/me/vote", { answer, id }, { advice: AGAIN, isSettled, signal: end.signal });
    if (!end.signal.aborted) showGiven(tap);
  } catch (error) {
    error.isReplaced ||= store.state.answering.findLast((other) => other.id === id) !== tap;
    throw error;
  } finally {
    store.update({ answering: drop([tap]) });
  }
}

export function giveAnswer(/** @type {string} */ id, /** @type {number} */ answer) {
  const tap = { id, answer, end: new AbortController() };
  const taps = [...store.state.answering.filter((other) => other.id === id), tap];
  store.update({ answering: [...drop(isOrdered() ? taps.slice(0, -MAX_UNDER_WAY) : []), tap] });
  const sendTap = () => send(tap);
  latest = isOrdered() ? sendTap() : latest.then(sendTap, sendTap); // behind such a proxy, only a queue keeps the order
  act("answers", () => latest);
}
