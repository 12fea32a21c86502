// What the terminal needs on phones: text from their keyboards, and scrolling with a finger.
import { byId } from "../components/dom.js";
import { isClipboardKey } from "./clipboard.js";

const SPARE = " ".repeat(8); // phones don't report a backspace in an empty field
const BACKSPACE = "\x7f";
const DELETE_WORD = "\x17";
const COMPOSING_KEY = 229;
const SWIPE_PX = 24; // for two lines
const WHEEL_UP = 64;
const WHEEL_DOWN = 65;

/**
 * Phones, autofill and input methods change the text field, also words that are already in it. The program gets what has
 * changed, at once: it would reach another field if it came with the end of the word, as the terminal sends it.
 */
export function takeText(terminal, type) {
  const field = terminal.textarea;
  let before = [];
  let isKey = false;
  const renew = () => {
    field.value = SPARE;
  };
  const handlers = {
    beforeinput() {
      before = [...field.value];
    },
    input({ isComposing }) {
      const now = [...field.value];
      const changed = now.findIndex((letter, index) => letter !== before[index]);
      const kept = changed < 0 ? now.length : changed;
      const text = now.slice(kept).join("");
      const typed = text.length > 1 ? `\x1b[200~${text}\x1b[201~` : text.replace("\n", "\r");
      const keys = BACKSPACE.repeat(Math.max(0, before.length - kept)) + typed;
      if (keys && !isKey) type(keys);
      before = now;
      if (isKey || (!isComposing && now.length < SPARE.length)) renew();
    },
  };
  terminal.attachCustomKeyEventHandler((event) => {
    const isChange = event.type === "keydown" && event.keyCode === COMPOSING_KEY; // the text says which
    isKey = event.type === "keypress"; // the terminal sends it
    if (event.type === "keyup" && event.keyCode !== COMPOSING_KEY) renew();
    if (event.type === "keydown" && event.key === "Backspace" && event.ctrlKey && !isChange) {
      event.preventDefault();
      type(DELETE_WORD); // the terminal would send the code of a plain backspace
      return false;
    }
    return !isChange && !isClipboardKey(terminal, event);
  });
  field.addEventListener("paste", (event) => {
    event.preventDefault(); // the terminal has sent the text, and emptied the field
    renew();
  });
  const intercept = (event) => {
    event.stopPropagation();
    handlers[event.type]?.(event);
  };
  for (const name of ["beforeinput", "input", "compositionstart", "compositionupdate", "compositionend"]) {
    byId("terminal").addEventListener(name, intercept, true);
  }
  for (const name of ["focusin", "pointerdown"]) byId("program").addEventListener(name, renew);
}

/** One finger scrolls lists, as the wheel of a mouse does. Two zoom. */
export function takeSwipes(terminal, type) {
  const element = byId("terminal");
  let fromY = 0;
  const begin = ({ touches }) => {
    fromY = touches[0].clientY;
  };
  const move = ({ touches }) => {
    if (touches.length > 1) return;
    const { clientX, clientY } = touches[0];
    const { left, top, width, height } = element.querySelector(".xterm-screen").getBoundingClientRect();
    const column = Math.floor(((clientX - left) / width) * terminal.cols) + 1;
    const row = Math.floor(((clientY - top) / height) * terminal.rows) + 1;
    while (Math.abs(fromY - clientY) >= SWIPE_PX) {
      type(`\x1b[<${fromY > clientY ? WHEEL_DOWN : WHEEL_UP};${column};${row}M`);
      fromY -= SWIPE_PX * Math.sign(fromY - clientY);
    }
  };
  element.addEventListener("touchstart", begin, { passive: true });
  element.addEventListener("touchmove", move, { passive: true });
}
