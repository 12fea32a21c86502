// Copying and pasting in the terminal of the program. The browser does both, so the program must not get their keys.
import { byId } from "../components/dom.js";

// By code, which is the same with Caps Lock and in other alphabets.
const C_KEY = 67;
const V_KEY = 86;

/** Return whether a key pastes, or copies the terminal's own selection, which is made by dragging with shift. */
export function isClipboardKey(terminal, { ctrlKey, metaKey, altKey, keyCode }) {
  const isShortcut = (ctrlKey || metaKey) && !altKey; // on Windows, AltGr is ctrl and alt
  return isShortcut && (keyCode === V_KEY || (keyCode === C_KEY && terminal.hasSelection()));
}

/** Any input clears the terminal's selection, even the report that the mouse has moved. */
export function keepSelection(terminal) {
  const holdBack = (event) => {
    if (terminal.hasSelection() && !event.buttons) event.stopPropagation();
  };
  byId("terminal").addEventListener("mousemove", holdBack, true);
}
