// A menu whose entries act. Keys change a menu's value at each step, so what they reach waits for Enter.
import { h } from "../components/dom.js";
import { store } from "./state.js";

/** @type {WeakSet<Element>} The menus that were last used with a key. */
const keyed = new WeakSet();

const isBrowsed = (/** @type {string} */ id) => store.state.browsed?.id === id;

/** Names the entry that keys have moved to, since a narrow menu cuts it off. */
export function BrowsedEntry(/** @type {string} */ id) {
  return isBrowsed(id) && h("span", { role: "status" }, `Press Enter for “${store.state.browsed?.title}”.`);
}

/**
 * Return the handlers of a `select`. It shows `value` unless it is being browsed.
 * @param {string} id
 * @param {string} value
 * @param {(chosen: string) => void} onChoose
 */
export function confirmKeys(id, value, onChoose) {
  const reset = ({ target }) => {
    keyed.delete(target);
    target.value = value;
    if (isBrowsed(id)) store.update({ browsed: null });
  };
  const choose = (event) => {
    const chosen = event.target.value;
    reset(event);
    if (chosen !== value) onChoose(chosen);
  };
  const onchange = (event) => {
    const [entry] = event.target.selectedOptions;
    if (keyed.has(event.target)) store.update({ browsed: entry.value === value ? null : { id, title: entry.text } });
    else choose(event);
  };
  const onkeydown = (event) => {
    if (event.key === "Enter" && isBrowsed(id)) {
      event.preventDefault(); // it would open the menu, or answer the entry's dialog
      choose(event);
    } else if (event.key === "Escape") reset(event);
    else keyed.add(event.target);
  };
  // An open list keeps the press of Enter to itself, and passes only its release on.
  const onkeyup = (event) => {
    if (event.key === "Enter" && isBrowsed(id)) choose(event);
  };
  // Removing a menu blurs it while the page is being drawn.
  const onblur = (event) => queueMicrotask(() => reset(event));
  return { onchange, onkeydown, onkeyup, onblur, onpointerdown: reset };
}
