// Exports and imports that wait for Python to start. A reload ends them, so the next page asks for the files again.
import { showNotice, store } from "./state.js";

/** @import {State} from "./state.js" */

const WAITING = "chainroom waiting imports";
const IMPORT = "restore";

/** @returns {string[]} The names of the files that wait to be imported. */
export const listWaitingFiles = (/** @type {State} */ { awaitedCalls }) =>
  awaitedCalls.filter(([name]) => name === IMPORT).map(([, file]) => file);

/** @param {State["awaitedCalls"]} awaitedCalls */
export function setAwaitedCalls(awaitedCalls) {
  store.update({ awaitedCalls });
  try {
    sessionStorage[WAITING] = JSON.stringify(listWaitingFiles(store.state));
  } catch {
    // this browser stores nothing, so it couldn't have kept the import either
  }
}

/** Say what has become of an import. The map keeps saying so, since an export's notice may follow at once. */
export function reportImport(/** @type {string} */ report) {
  showNotice(report);
  store.update({ importReports: [...store.state.importReports, report] });
}

/** Name the files that were still waiting when this tab's previous page ended. */
export function reportDroppedFiles() {
  let files = [];
  try {
    files = JSON.parse(sessionStorage[WAITING] ?? "[]");
  } catch {
    // this browser stores nothing
  }
  setAwaitedCalls([]);
  const names = files.map((file) => `“${file}”`).join(", ");
  if (names) reportImport(`Not imported, since the page was reloaded: ${names}. Press Import, and choose it again.`);
}
