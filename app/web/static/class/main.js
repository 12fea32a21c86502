// Draws the page of a class from its state, and keeps asking the server.
import { byId, h, render } from "../components/dom.js";
import { placeCounts } from "../components/figures/counts.js";
import { fitFigures } from "../components/figures/fit.js";
import { Notice } from "../components/form.js";
import { startScreen } from "../components/life-cycle.js";
import { isAtEntrance, refresh, TOP } from "./api.js";
import { followClicker } from "./clicker.js";
import { followCountdown } from "./countdown.js";
import { JoinPage, watchEntrance } from "./join.js";
import { EndedPage, recoverLink } from "./lifecycle.js";
import { canSendTaps, sendTaps } from "./mining.js";
import { OneScreenPage } from "./one-screen.js";
import { followThumb } from "./phone/thumb.js";
import { drawSteadily } from "./places.js";
import { ProjectorPage } from "./projector.js";
import { PupilPage, scrollToNews } from "./pupil.js";
import { OwnCode, SlipsPage } from "./rejoining.js";
import { fitTexts } from "./scenes/fit.js";
import { getRole, store } from "./state.js";
import { TeacherPage } from "./teacher.js";
import { UnsavedNotice } from "./unsaved.js";

/** @import {State} from "./state.js" */

const PAGES = { participant: PupilPage, teacher: TeacherPage, reader: ProjectorPage };
const POLL_MS = 1000;
const PHONE_POLL_MS = 2000;
/** A figure moves with the teacher's finger. */
const FIGURE_POLL_MS = 400;

/** @param {State} state */
function Page(state) {
  if (isAtEntrance()) return JoinPage(state) ?? Loading(state);
  if (!state.seen) return Loading(state);
  if (state.seen.is_ended) return EndedPage(state);
  if (state.projected) return OneScreenPage(state);
  if (state.slips) return SlipsPage(state);
  return PAGES[getRole()](state);
}

/** @param {State} state */
function Loading({ connection }) {
  return !connection && h("p", { id: "loading", role: "status" }, "Loading the class…");
}

/** @param {NonNullable<State["dialog"]>} dialog */
function Confirmation({ text, yes, other, name, answer }) {
  const hasName = name !== undefined;
  const onclose = ({ target }) => {
    const typed = hasName ? target.querySelector("input").value : target.returnValue;
    store.update({ dialog: null });
    answer(target.returnValue && typed);
  };
  const form = h(
    "form",
    { method: "dialog" },
    h("p", null, text),
    hasName &&
      h("label", null, "Name", h("input", { value: name, maxlength: 24, autocomplete: "off", required: true })),
    h(
      "div",
      { class: "row" },
      h("button", { class: "main", value: "yes" }, yes),
      other && h("button", { value: "other" }, other),
      h("button", { value: "", formnovalidate: true, autofocus: Boolean(other) }, "Cancel"),
    ),
  );
  return h("dialog", { id: "sure", onclose }, form);
}

/** Set the sizes and places that only the page's layout can tell. */
function arrange() {
  fitTexts();
  fitFigures(document.querySelectorAll("#screen .figure"));
  placeCounts();
}

/** The forms that begin a question or a drill are far below the button that reveals it. */
function scrollToConductor(seen, before) {
  const isNewDrill = Boolean(seen?.bait) && seen.bait.id !== before?.bait?.id;
  const isNewQuestion = seen?.question?.id !== before?.question?.id;
  if (isNewDrill || isNewQuestion) byId("conductor")?.scrollIntoView({ block: "nearest" });
  if (isNewDrill) byId("next")?.scrollIntoView({ block: "nearest" }); // a small screen has no room for all of it
}

/**
 * @param {State} state
 * @param {State} before
 */
function draw(state, before) {
  const { message } = state;
  const page = [
    UnsavedNotice(state),
    Notice(state, TOP, message?.field),
    Page(state),
    state.connection && OwnCode(state, "Has the class moved to a new address?"), // at the end, so that nothing moves
    h("p", { id: "connection", role: "status" }, state.connection),
    state.dialog && Confirmation(state.dialog),
  ];
  drawSteadily(() => render(byId("page"), page));
  arrange();
  if (state.dialog && !before.dialog) byId("sure").showModal();
  if (getRole() === "teacher" && state.isAfterPress) scrollToConductor(state.seen, before.seen);
  const isPhone = getRole() === "participant" && state.seen && before.seen;
  if (isPhone) scrollToNews(state.seen, before.seen);
  const isHomeless = message && message.near !== TOP && !byId("problem"); // its control has gone
  if (isHomeless) store.update({ message: message.isGood ? null : { ...message, near: TOP } });
}

/** The browser reports an empty field itself. A form that has just been sent is empty, and was pressed twice. */
function onInvalid(event) {
  if (event.target.form.querySelector(".sent")) event.preventDefault();
  else store.update({ message: null });
}

function choosePollMs() {
  const { seen } = store.state;
  if (getRole() === "participant") return seen?.board && seen.is_playing ? POLL_MS : PHONE_POLL_MS;
  return seen?.board ? FIGURE_POLL_MS : POLL_MS;
}

/** Return whether the answer to a student's taps has brought the page. One that is stuck doesn't hold up the next load. */
function loadWithTaps() {
  const patience = new Promise((resolve) => setTimeout(resolve, PHONE_POLL_MS, false));
  return Promise.race([sendTaps(), patience]);
}

async function follow() {
  const begunMs = performance.now();
  // A question may get the next taps refused, and then needs a request of its own. So they leave that much earlier.
  let headStartMs = 0;
  try {
    const isLoaded = canSendTaps() && (await loadWithTaps());
    if (isLoaded) headStartMs = performance.now() - begunMs;
    else await refresh();
    await recoverLink();
  } finally {
    setTimeout(follow, choosePollMs() - headStartMs); // one state that can't be drawn must not freeze the page
  }
}

addEventListener("invalid", onInvalid, true);
addEventListener("input", () => store.state.message?.isGood && store.update({ message: null }));
addEventListener("resize", arrange);
startScreen(store, draw);
store.subscribe(watchEntrance);
followClicker();
followCountdown();
followThumb();
follow();
