// Whether this page may write. Moodle puts the stored values into its page, so they are as old as that page, and
// SCORM 1.2 has no way to read them again.
import { isStopped, setProblem } from "./banner.js";
import { platform } from "./platform.js";

/** @import {Note} from "./note.js" */

const JUST_LOADED_MS = 2 * 60_000;
/** After this long, the student may have gone on elsewhere. */
const MAX_UNUSED_MS = 30 * 60_000;
/** Under this key, a platform's page keeps when it first opened lessons. */
const FIRST_USED_MS = Symbol.for("chainroom.firstUsedMs");

let lastUsedMs = Date.now();

/** Only the calendar's clock goes on during sleep. If it was set back, the time is unknown. */
const isLongAgo = (timeMs) => Math.abs(Date.now() - timeMs) > MAX_UNUSED_MS;

/** Return how long ago a window's page was reloaded; Infinity if it wasn't. */
function findReloadAgeMs(view) {
  try {
    const { performance, document } = view;
    const { type, transferSize } = performance.getEntriesByType("navigation")[0] ?? {};
    const isReloaded = type ? type === "reload" : performance.navigation?.type === 1;
    const isRestored = transferSize === 0 && document.wasDiscarded;
    return isReloaded && !isRestored ? performance.now() : Infinity;
  } catch {
    return Infinity; // a window of another origin
  }
}

/**
 * Return the best that the platform's page can prove about itself: that it has just been reloaded, has just come from
 * the server, or is at least neither old nor a copy. A reload counts even from a cache, so that nobody is locked out.
 * An earlier reload counts as much as coming from the server.
 * @returns {"reloaded" | "fresh" | "recent" | "nothing"}
 */
export function findProof() {
  const { performance } = platform;
  const { type, transferSize } = performance.getEntriesByType("navigation")[0] ?? {};
  // A frame doesn't call itself reloaded if the page around it was.
  const isJustReloaded = [platform, platform.top].some((view) => findReloadAgeMs(view) <= JUST_LOADED_MS);
  const isReloaded = isJustReloaded || findReloadAgeMs(platform) < Infinity;
  const isCopy = type === "back_forward" || (transferSize === 0 && !isReloaded);
  const ageMs = performance.now();
  const isFirstUse = !platform[FIRST_USED_MS];
  platform[FIRST_USED_MS] ??= Date.now();
  if (isCopy || ageMs > MAX_UNUSED_MS || isLongAgo(platform[FIRST_USED_MS])) return "nothing";
  if (!isFirstUse) return "recent";
  if (isJustReloaded) return "reloaded";
  return isReloaded || (transferSize > 0 && ageMs <= JUST_LOADED_MS) ? "fresh" : "recent";
}

/** The less a page knows of what this browser has stored, the more it has to prove. */
export const SUFFICIENT_PROOFS = {
  same: ["reloaded", "fresh", "recent"],
  other: ["reloaded", "fresh"],
  lacksUnconfirmed: ["reloaded", "fresh"],
  lacksConfirmed: ["reloaded"],
};

/** Stop the page if newer progress may have been stored since it began. Return whether it may go on. */
export function confirmCurrent(/** @type {Note} */ note) {
  if (isLongAgo(lastUsedMs) || note.isOvertaken()) setProblem("outdated");
  return !isStopped();
}

/** Postpone the timeout, unless it has passed. */
export function countUse() {
  if (!isLongAgo(lastUsedMs)) lastUsedMs = Date.now();
}
