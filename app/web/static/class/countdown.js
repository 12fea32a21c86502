// The time left for a question. It moves between the server's responses, but only the server says that it is up.
import { store } from "./state.js";

const TICK_MS = 200;
/** The server rounds to seconds. */
const ROUNDING_MS = 500;

let endsMs = 0;
let shownS = 0;

/**
 * Take the time from a response. It is counted from the request, because an answer needs as long to get there.
 * @param {number | null | undefined} leftS
 * @param {number} askedMs
 */
export function setCountdown(leftS, askedMs) {
  if (!leftS) return;
  const earliestMs = askedMs + 1000 * leftS;
  const latestMs = performance.now() + 1000 * leftS;
  const isStillRight = earliestMs - 2 * ROUNDING_MS <= endsMs && endsMs <= latestMs + ROUNDING_MS;
  if (!isStillRight) endsMs = earliestMs; // otherwise it would stutter with each response
  shownS = computeSeconds();
}

const computeSeconds = () => Math.max(0, Math.round((endsMs - performance.now()) / 1000));

/** @returns {number | null} */
export const getSecondsLeft = ({ left_s: leftS }) => leftS && shownS;

export function followCountdown() {
  setInterval(() => {
    if (!store.state.seen?.question?.left_s || shownS === computeSeconds()) return;
    shownS = computeSeconds();
    store.update({});
  }, TICK_MS);
}
