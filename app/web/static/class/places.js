// Names don't move under a finger: while a list is on the page, each of its items keeps its place.
import { byId } from "../components/dom.js";

/** @type {Map<string, Map<any, any>>} For each list, the latest state of all items that it has shown, by key. */
const shown = new Map();

const isOpen = (id) => Boolean(byId(id)) && !byId(id).closest("details:not([open])");

/**
 * Return the places of a list. Newcomers are at the end, and an item that has gone stays until the list is next opened.
 * @template Item
 * @param {string} id that of the element which shows the list
 * @param {Item[]} items
 * @param {(item: Item) => any} [getKey]
 * @returns {{item: Item, isGone: boolean}[]}
 */
export function listPlaces(id, items, getKey = (item) => item) {
  const present = new Map(items.map((item) => [getKey(item), item]));
  const earlier = (isOpen(id) && shown.get(id)) || [];
  const places = new Map([...earlier, ...present]);
  shown.set(id, places);
  return [...places].map(([key, item]) => ({ item, isGone: !present.has(key) }));
}

/** Open a list anew, without the places of those who have gone. */
export function forgetPlaces(/** @type {string} */ id) {
  shown.delete(id);
}

/**
 * The options of a menu of names. One who has gone is not named, as the teacher may have removed the name.
 * @param {string} id that of the form
 * @param {string[]} names
 * @returns {[string, string, boolean][]}
 */
export function listNameOptions(id, names) {
  return listPlaces(id, names).map(({ item: name, isGone }) => [name, isGone ? "–" : name, isGone]);
}

function isInView(element) {
  const { top, bottom, height } = element.getBoundingClientRect();
  return height > 0 && bottom > 0 && top < innerHeight;
}

/** Return what the user may be aiming at: the row below the mouse, or else a list in view, unless busy elsewhere. */
function findAim() {
  const lists = [...document.querySelectorAll("[data-steady]")].filter(({ id }) => isOpen(id)).filter(isInView);
  const hovered = matchMedia("(hover: hover)").matches ? document.querySelector("section:hover") : null;
  const used = hovered ?? document.querySelector("section:has(input:focus, textarea:focus)");
  const list = lists.find((one) => !used || used.contains(one));
  return list?.querySelector(":scope > :hover") ?? list;
}

/** Draw the page, and scroll it so that a list with `data-steady` stays put when the text above it grows or shrinks. */
export function drawSteadily(/** @type {() => void} */ draw) {
  const aim = scrollY > 0 ? findAim() : null;
  const top = aim?.getBoundingClientRect().top ?? 0;
  draw();
  const shift = aim?.isConnected ? aim.getBoundingClientRect().top - top : 0;
  if (!aim || Math.abs(shift) < 1) return;
  const main = /** @type {HTMLElement} */ (aim.closest("main"));
  const missingPx = scrollY + shift + innerHeight - document.documentElement.scrollHeight;
  // If the shorter of two columns has grown, the page has not, and may end too soon.
  if (missingPx >= 1) main.style.minHeight = `${main.offsetHeight + missingPx}px`;
  scrollBy(0, shift);
}
