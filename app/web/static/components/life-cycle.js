// The life cycle of screens and runs: each is opening, ready or closing, and gets only what is meant for it.
//
// A press opens a screen: for a moment, the button and the spot below the finger take no other. So a double tap neither
// acts twice nor answers what has just appeared. While the page waits for the outcome, the screen is closing, and the
// busy button takes no press. Everything else stays in reach, so that quick input is never lost. `<html data-phase>`
// tells the phase.
//
// A button that takes every tap has `data-counts`. With `data-repeats`, it also takes a key that is held.

/** @typedef {"opening" | "ready" | "closing"} Phase */
/** @typedef {{control: Element, below: Element | undefined, x: number, y: number}} Press `below` lies at x, y now. */

const OPENING_MS = 400;
const SLIP_PX = 9;
const CONTROLS = "button, a[href]";

/** Lies below the finger while a screen is opening. Unlike a dropped event, it also protects sliders and fields. */
const shield = Object.assign(document.createElement("span"), { id: "shield", hidden: true });
/** @type {{target: any, x: number, y: number, isSpent: boolean} | null} The finger that is down. */
let finger = null;
/** @type {Press | null} The latest one, until the screen is ready. */
let press = null;
let openingTimer = 0;
let isBusy = false;

/** Something that answers later: Python's run, or a request. Only the one that was opened last may draw. */
export class Run {
  /** @type {Phase} */
  phase = "closing";
  ticket = 0;

  /** Begin a run in place of the present one, and return the ticket that its answers must carry. */
  open() {
    this.phase = "opening";
    this.ticket += 1;
    return this.ticket;
  }

  /** Ignore the answers that are under way. */
  close() {
    this.phase = "closing";
  }

  /** Draw an answer of this run, which is ready from then on. */
  receive(/** @type {number} */ ticket, /** @type {() => void} */ draw) {
    if (ticket !== this.ticket || this.phase === "closing") return;
    this.phase = "ready";
    draw();
  }

  /** Write to the run, if it is ready. */
  send(/** @type {() => void} */ write) {
    if (this.phase === "ready") write();
  }
}

/**
 * Draw a page after every change of its state, and deliver its presses.
 * @template {{busy: string[]}} State
 * @param {{subscribe: (listener: (state: State, before: State) => void) => void, state: State}} store
 * @param {(state: State, before: State) => void} draw
 */
export function startScreen(store, draw) {
  addEventListener("pointerdown", onFingerDown, true);
  addEventListener("pointercancel", onScroll, true);
  addEventListener("pointerdown", noteDevice, true);
  addEventListener("keydown", noteDevice, true);
  addEventListener("touchend", onFingerUp, { capture: true, passive: false });
  addEventListener("click", onFingerUp, true);
  addEventListener("click", refuseIfBusy, true);
  addEventListener("keydown", refuseHeldEnter, true);
  shield.onmousedown = refuse; // the focus stays where it is
  store.subscribe((state, before) => {
    draw(state, before);
    isBusy = store.state.busy.length > 0;
    noticeChange();
    showPhase();
  });
}

/** Press a button that is being held. Lifting the finger is then no further press. */
export function pressAgain(/** @type {HTMLElement} */ button) {
  if (finger) finger.isSpent = true;
  button.click();
}

/** Tell the styles whether a pointer is in use. The browser can't know, because it doesn't get the taps on buttons. */
function noteDevice({ type }) {
  document.documentElement.toggleAttribute("data-pointing", type === "pointerdown");
}

function refuse(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

function refuseIfBusy(event) {
  if (event.target.closest("button[aria-busy=true]")) refuse(event);
}

/** The focus moves on after a press, so a held key would press what has not been read. */
function refuseHeldEnter(event) {
  const isOnControl = event.target.matches(`:is(${CONTROLS}, input):not([data-repeats])`);
  if (event.key === "Enter" && event.repeat && isOnControl) refuse(event);
}

function onFingerDown({ target: chosen, clientX: x, clientY: y }) {
  // Browsers move a touch to a small target nearby, which the shield must not profit from.
  const target = chosen === shield ? (document.elementFromPoint(x, y) ?? shield) : chosen;
  finger = { target, x, y, isSpent: target === shield };
  if (target !== shield) forgetPress(); // a tap elsewhere is no double tap
}

function onScroll() {
  finger = null;
}

/**
 * Press the button on which the finger came down, also when the page has moved below it, or it has stayed long. The
 * browser's own click would go to what is there now.
 */
function onFingerUp(event) {
  const isKeyboard = event.type === "click" && !event.detail;
  if (!finger || !event.isTrusted || !event.cancelable || isKeyboard) return;
  const { target, x, y, isSpent } = finger;
  const button = target.closest("button");
  const reached = event.target.closest("button");
  const isForBrowser = !button && !reached && !isSpent;
  if (isForBrowser && event.type === "touchend") return; // its click follows
  finger = null;
  if (isForBrowser) {
    const link = target.closest("a[href]");
    if (link) notePress({ control: link, below: findControlAt(x, y), x, y });
    return;
  }
  refuse(event);
  const hasSlipped = event.type === "click" && Math.hypot(event.clientX - x, event.clientY - y) > SLIP_PX;
  if (isSpent || !button?.isConnected || (hasSlipped && reached !== button)) return;
  const takesFocus = button.dispatchEvent(new MouseEvent("mousedown", { bubbles: true, cancelable: true }));
  if (takesFocus) button.focus({ preventScroll: true, focusVisible: false });
  const newPress = { control: button, below: findControlAt(x, y), x, y };
  button.click();
  notePress(newPress);
}

/** @param {Press} newPress */
function notePress(newPress) {
  press = newPress;
  rememberPress({ isShielded: !press.control.matches("[data-counts], [data-repeats]") });
  noticeChange();
  showPhase();
}

/** Open the screen anew if it has changed below the finger, as when a question takes the place of a button. */
function noticeChange() {
  if (!press) return;
  press.control.removeAttribute("data-pressed"); // which hides it from the search
  const below = findControlAt(press.x, press.y);
  if (below === press.below) return;
  press.below = below;
  rememberPress({ isShielded: true });
}

function findControlAt(x, y) {
  return document.elementsFromPoint(x, y).find((element) => element.matches(CONTROLS));
}

/** Remember the press for as long as a double tap takes, and while the page is busy with it. */
function rememberPress({ isShielded }) {
  shield.hidden = !isShielded;
  clearTimeout(openingTimer);
  openingTimer = setTimeout(() => {
    openingTimer = 0;
    shield.hidden = true;
    showPhase();
  }, OPENING_MS);
}

function forgetPress() {
  press?.control.removeAttribute("data-pressed");
  press = null;
  clearTimeout(openingTimer);
  shield.hidden = true;
  showPhase();
}

/** @returns {Phase} */
function getPhase() {
  if (!shield.hidden) return "opening";
  return isBusy ? "closing" : "ready";
}

function showPhase() {
  document.documentElement.dataset.phase = getPhase();
  if (!press) return;
  press.control.toggleAttribute("data-pressed", !shield.hidden);
  shield.style.left = `${press.x}px`;
  shield.style.top = `${press.y}px`;
  const top = document.querySelector("dialog[open]") ?? document.body; // a dialog lies above everything else
  if (shield.parentNode !== top) top.append(shield);
  if (!openingTimer && !isBusy) press = null;
}
