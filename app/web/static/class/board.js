// A lesson's step on its figures: the teacher acts on them, and the projector shows them.
import { h } from "../components/dom.js";
import { anticipate, enqueue } from "../components/figures/gestures.js";
import { FigureBar, Figures } from "../components/figures/index.js";
import { discardLoads, refresh, request, showMessage, TOP } from "./api.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

/** The server takes 20 requests a second from one client, and the page needs some for itself. */
const GAP_MS = 90;
let sending = Promise.resolve();

/** Wait until the class has all gestures so far. */
export const flushGestures = () => sending;

function touch(/** @type {string} */ id, value = "") {
  const { gestures, seen } = store.state;
  store.update({ gestures: enqueue(gestures, seen.board.figures, id, value), message: null });
  if (gestures.length === 0) sending = sendGestures(seen.board.number);
}

async function sendGestures(/** @type {number} */ number) {
  try {
    while (store.state.gestures.length > 0) {
      const [{ id, value }] = store.state.gestures;
      const gap = new Promise((resolve) => setTimeout(resolve, GAP_MS));
      const board = await request("POST", "/class/lesson/gesture", { number, control: id, value });
      discardLoads();
      store.update({ seen: { ...store.state.seen, board } });
      await gap;
      store.update({ gestures: store.state.gestures.slice(1) });
    }
  } catch (error) {
    store.update({ gestures: [] });
    showMessage({ text: error.message, near: TOP });
  }
  refresh();
}

/** The outcome takes the place of the task. */
function Words({ text, task, happened, setback }, props = {}) {
  const asked = h("p", { key: "asked" }, text, " ", h("b", null, task));
  const outcome = happened && h("p", { key: "happened", class: "happened" }, `✓ ${happened}`);
  const failure = setback && h("p", { key: "setback", class: "setback" }, `✗ ${setback}`);
  return h("div", { id: "asked", role: "status", ...props }, outcome || failure || asked);
}

/** @param {State} state */
export function TeacherBoard({ seen: { board, is_playing: isBusy }, gestures }) {
  const figures = anticipate(board.figures, gestures);
  return h(
    "div",
    { id: "board", key: `board ${board.number}` },
    Words(board),
    Figures({ figures, onTouch: touch, isBusy }),
    FigureBar({ figures, onTouch: touch }),
  );
}

/** @param {State} state */
export function BoardScene({ seen: { board } }) {
  return h(
    "div",
    { id: "board", key: `board ${board.number}` },
    Words(board, { class: "fit" }),
    Figures({ figures: board.figures, isBusy: true }),
  );
}
