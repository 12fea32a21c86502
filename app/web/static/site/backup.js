// Export and Import on the course map. The terminal program has them in its bar.
import { byId, h } from "../components/dom.js";
import { callWhenReady } from "./engine.js";
import { Loading } from "./parts.js";
import { store } from "./state.js";
import { listWaitingFiles } from "./waiting.js";

async function importFile({ target }) {
  const [file] = target.files;
  if (!file) return;
  const isOnMap = store.state.route.kind !== "program";
  store.update({ importReports: [] });
  callWhenReady("restore", file.name, new Uint8Array(await file.arrayBuffer()), isOnMap);
  target.value = "";
}

/** The page has one such field, whichever button opens it. */
export const FileField = () => h("input", { id: "file", type: "file", hidden: true, onchange: importFile });
export const chooseFile = () => byId("file").click();

/** @param {import("./state.js").State} state */
export function Backup(state) {
  const { engine, awaitedCalls, importReports, notice, unsaved } = state;
  const reports = importReports.filter((report) => report !== notice);
  const notes = [...reports, ...listWaitingFiles(state).map((file) => `“${file}” is not imported yet.`)];
  return h(
    "section",
    { id: "backup", "aria-label": "Backup" },
    h("p", { class: "weak" }, "Export your progress as a backup, or to import it in another browser."),
    unsaved.isAtRisk && h("p", { class: "unsaved", role: "alert" }, `Not saved: ${unsaved.problem}`),
    h(
      "div",
      { class: "row" },
      h("button", { type: "button", onclick: () => callWhenReady("back_up") }, "Export"),
      h("button", { type: "button", onclick: chooseFile }, "Import"),
    ),
    notes.map((note) => h("p", null, note)),
    awaitedCalls.length > 0 && Loading(engine),
  );
}
