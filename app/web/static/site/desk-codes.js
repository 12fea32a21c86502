// The codes of the assignments that were made in this browser, by their lessons. app/course/homework/codes.py has the
// command line's. Nothing about students is stored.
const KEY = "chainroom codes";
const LETTERS = "bcdfghjkmnpqrstvwxz23456789";
const LENGTH = 6;
/** Stands for the work from links without a code. */
export const NO_CODE = "none";

/** @returns {Record<string, string[]>} */
function recall() {
  try {
    return JSON.parse(localStorage[KEY] ?? "{}");
  } catch {
    return {}; // this browser stores nothing, so only the address has the code
  }
}

const nameAssignment = (/** @type {string[]} */ lessons) => `set=${[...lessons].sort().join(",")}`;

/** Return the codes of some lessons, that of the first sitting first. */
export const listCodes = (/** @type {string[]} */ lessons) => recall()[nameAssignment(lessons)] ?? [];

/** Make a new code for some lessons, and keep it after those that they have, including the one in use. */
export function makeCode(/** @type {string[]} */ lessons, /** @type {string} */ inUse) {
  const numbers = crypto.getRandomValues(new Uint32Array(LENGTH));
  const code = [...numbers].map((number) => LETTERS[number % LETTERS.length]).join("");
  const codes = [...new Set([...listCodes(lessons), inUse, code])].filter((own) => own && own !== NO_CODE);
  try {
    localStorage[KEY] = JSON.stringify({ ...recall(), [nameAssignment(lessons)]: codes });
  } catch {
    // this browser stores nothing
  }
  return code;
}
