// The terminal of the program. It fills the element #terminal, which the page never redraws.
import { byId } from "../components/dom.js";
import { keepSelection } from "./clipboard.js";
import { copyFromProgram } from "./share.js";
import { takeSwipes, takeText } from "./touch-input.js";

const FONT = "DejaVu Mono";
const LETTER_WIDTH = 0.603;
const LINE_HEIGHT = 1.17;
const MIN_FONT_PX = 7;
const MAX_FONT_PX = 16;
const MIN_ROWS = 24;
/** Half as large again as MAX_FONT_PX, once the page is zoomed to 200 %. */
const ZOOMED_FONT_PX = 12;
/** The height of a window, in font sizes, that has room for the bar and for 24 or 20 rows of whole pixels. */
const WINDOW_OF_24_ROWS = 31.2;
const WINDOW_OF_20_ROWS = 25.2;
const CLIPBOARD_SEQUENCE = 52;
export const LEAVE_KEY = "F6";

/** @type {{write: (text: string) => void, fit: () => number[], focus: () => void, type: (data: string) => void, field: HTMLElement} | null} */
let current = null;
let attempts = 0;

export const getTerminal = () => current;

/**
 * Return the largest font that the window's height allows. Rows give way, down to 20, before it falls below
 * ZOOMED_FONT_PX. It follows the whole window: the bar grows with the zoom, so what is left below it would shrink.
 */
function findFontForWindow() {
  const height = byId("program").clientHeight;
  return Math.max(height / WINDOW_OF_24_ROWS, Math.min(ZOOMED_FONT_PX, height / WINDOW_OF_20_ROWS));
}

function fit(terminal, addon) {
  const { clientWidth: width, clientHeight: height } = byId("terminal");
  if (width) {
    const columns = width < 600 ? 60 : 80;
    const isPresenting = byId("program").hasAttribute("data-presenting");
    const keepsRows = isPresenting || matchMedia("(pointer: coarse)").matches;
    const byHeight = keepsRows ? height / MIN_ROWS / LINE_HEIGHT : findFontForWindow();
    const byWidth = width / columns / LETTER_WIDTH;
    const largest = isPresenting ? Infinity : MAX_FONT_PX; // for the back row
    const { options } = terminal;
    options.fontSize = Math.max(MIN_FONT_PX, Math.min(largest, byHeight, byWidth));
    // Some browsers round letters to whole pixels.
    const isCramped = ({ cols, rows }) => cols < columns || (options.fontSize > MAX_FONT_PX && rows < MIN_ROWS);
    while (options.fontSize > MIN_FONT_PX && isCramped(addon.proposeDimensions())) options.fontSize -= 0.25;
    addon.fit();
  }
  return [terminal.cols, terminal.rows];
}

/** Screen readers hear what the cursor moves to, such as a row of a table, but not what is being typed. */
function speakCursor(terminal) {
  let last = { x: -1, y: -1, word: "" };
  terminal.onWriteParsed(() => {
    const { cursorX: x, cursorY: y } = terminal.buffer.active;
    const line = terminal.buffer.active.getLine(y).translateToString(true);
    const end = line.indexOf("│", x + 1);
    const cell = line.slice(line.lastIndexOf("│", x) + 1, end < 0 ? undefined : end);
    const text = cell.replace(/[\s─-╿⠀-⣿]+/g, " ");
    const [word] = text.trim().split(" ");
    const hasMoved = y !== last.y || Math.abs(x - last.x) > 1 || (x === last.x && word !== last.word);
    if (hasMoved) byId("spoken").textContent = text;
    last = { x, y, word };
  });
}

/** The terminal replaces every row between two that have changed. The browser would lay out and paint them all. */
function keepUnchangedRows() {
  const { replaceChildren } = Element.prototype;
  HTMLDivElement.prototype.replaceChildren = function (/** @type {any[]} */ ...parts) {
    const { childNodes } = this;
    const isSame =
      parts.length === childNodes.length && parts.every((part, index) => part.isEqualNode(childNodes[index]));
    if (!isSame) replaceChildren.apply(this, parts);
  };
}

export async function loadTerminal({ onKey, onResize }) {
  const query = attempts ? `?attempt=${attempts}` : ""; // browsers remember that an import has failed
  attempts += 1;
  const fonts = ["", "bold "].map((weight) => document.fonts.load(`${weight}16px "${FONT}"`, "a⣿").catch(console.warn));
  const modules = [import(`PACKAGES/xterm.js${query}`), import(`PACKAGES/addon-fit.js${query}`)];
  const [{ Terminal }, { FitAddon }] = await Promise.all([...modules, ...fonts]);
  const background = getComputedStyle(byId("program")).getPropertyValue("--background");
  const terminal = new Terminal({
    fontFamily: `"${FONT}", monospace`,
    theme: { background },
    scrollback: 0,
    macOptionClickForcesSelection: true,
  });
  const addon = new FitAddon();
  keepUnchangedRows();
  terminal.loadAddon(addon);
  terminal.open(byId("terminal"));
  terminal.onData(onKey);
  terminal.onResize(({ cols, rows }) => onResize(cols, rows));
  terminal.parser.registerOscHandler(CLIPBOARD_SEQUENCE, (data) => {
    const bytes = Uint8Array.from(atob(data.split(";")[1]), (letter) => letter.charCodeAt(0));
    copyFromProgram(new TextDecoder().decode(bytes));
    return true;
  });
  speakCursor(terminal);
  keepSelection(terminal);
  takeText(terminal, onKey);
  takeSwipes(terminal, onKey);
  const leave = (event) => {
    if (event.key !== LEAVE_KEY) return;
    event.preventDefault();
    event.stopPropagation();
    byId("bar").querySelector("a").focus(); // Tab belongs to the program
  };
  byId("terminal").addEventListener("keydown", leave, true);
  new ResizeObserver(() => fit(terminal, addon)).observe(byId("terminal"));
  current = {
    write: (text) => terminal.write(text),
    fit: () => fit(terminal, addon),
    focus: () => terminal.focus(),
    type: onKey,
    field: terminal.textarea,
  };
}
