// The codes of the assignments that were made in this browser, by their lessons, and the teacher's keys to their exams.
// app/course/homework/codes.py has the command line's. Nothing about students is stored.
const CODES = "chainroom codes";
const KEYS = "chainroom keys";
/** Stands for the work from links without a code. */
export const NO_CODE = "none";

/** @type {Record<string, string>} The keys of this visit, by code. One from an address is stored only with a resit's. */
const held = {};

function recall(/** @type {string} */ item) {
  try {
    return JSON.parse(localStorage[item] ?? "{}");
  } catch {
    return {}; // this browser stores nothing, so only the address has the code and the key
  }
}

function keep(/** @type {string} */ item, /** @type {string} */ name, value) {
  try {
    localStorage[item] = JSON.stringify({ ...recall(item), [name]: value });
  } catch {
    // this browser stores nothing
  }
}

const nameAssignment = (/** @type {string[]} */ lessons, kind = "set") => `${kind}=${[...lessons].sort().join(",")}`;

/** @returns {string[]} The codes of some lessons, that of the first sitting first. */
export const listCodes = (/** @type {string[]} */ lessons) => recall(CODES)[nameAssignment(lessons)] ?? [];

/** Return the lessons of each code, earlier sittings first. */
export function listAssignments() {
  return Object.entries(recall(CODES))
    .filter(([name]) => name.startsWith("set="))
    .flatMap(([name, codes]) => codes.map((code) => [name.slice("set=".length).split(","), code]));
}

/** Keep a new code for some lessons after those that they have, including the one in use. */
export function keepCode(/** @type {string[]} */ lessons, /** @type {string} */ inUse, { code, key }) {
  const codes = [...new Set([...listCodes(lessons), inUse, code])].filter((own) => own && own !== NO_CODE);
  keep(CODES, nameAssignment(lessons), codes);
  holdKey(code, key);
  if (key) keepKey(code);
}

/** Store the key that is held for a code. */
export const keepKey = (/** @type {string} */ code) => keep(KEYS, code, getKeys().get(code));

/**
 * The codes of packages are kept apart, so that links never take one. Up to 0.15.0, a single one was stored.
 * @returns {string[]} The one that was used last comes last.
 */
export const listPackageCodes = (/** @type {string[]} */ lessons) =>
  [recall(CODES)[nameAssignment(lessons, "scorm")] ?? []].flat();

export function keepPackageCode(/** @type {string[]} */ lessons, /** @type {string} */ code) {
  const others = listPackageCodes(lessons).filter((own) => own !== code);
  keep(CODES, nameAssignment(lessons, "scorm"), [...others, code]);
}

/** Return the codes with which the links and the package of some lessons go on. */
export const findLatestCodes = (/** @type {string[]} */ lessons) => ({
  code: listCodes(lessons).at(-1) ?? "",
  packageCode: listPackageCodes(lessons).at(-1) ?? "",
});

export function holdKey(/** @type {string | null} */ code, /** @type {string | null} */ key) {
  if (code && key) held[code] = key;
}

/** @returns {Map<string, string>} The keys that this browser has made or holds, by code. */
export const getKeys = () => new Map(Object.entries({ ...held, ...recall(KEYS) }));

export function dropHeldKeys() {
  for (const code of Object.keys(held)) delete held[code];
}
