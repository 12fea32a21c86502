// The votes of a class, laid over the parts and sliders of its figures. Painters know nothing of them.
import { classes, h } from "../dom.js";
import { locate } from "./parts.js";

/** @import {Figure} from "./model.js" */
/** @typedef {{control: string, value: number | null, count: number, is_chosen: boolean}} Count */

/** Votes on a longer scale are gathered in this many heaps, so that their numbers don't cover each other. */
const HEAPS = 20;
/** The middles of a part's sides and its corners, as shares of its width and height. */
const EDGES = [
  [1, 0.5],
  [0.5, 1],
  [0.5, 0],
  [0, 0.5],
  [1, 0],
  [1, 1],
  [0, 0],
  [0, 1],
];

/**
 * @param {Figure[]} figures
 * @param {Count[]} counts
 */
export function Counts(figures, counts) {
  const controls = figures.flatMap((figure) => figure.controls);
  const heaps = new Map();
  for (const { control: id, value, count, is_chosen: isChosen } of counts) {
    const control = controls.find((control) => control.id === id);
    const chosen = counts.find((other) => other.control === id && other.is_chosen);
    const along = control?.gesture === "drag" ? findHeap(control, value, chosen?.value ?? control.least) : 0;
    const key = `${id} ${along}`;
    heaps.set(key, { key, id, along, isChosen, count: count + (heaps.get(key)?.count ?? 0) });
  }
  const drawHeap = ({ key, id, count, along, isChosen }) =>
    h("b", { key, class: classes("count", isChosen && "chosen"), "data-on": id, "data-along": along }, count);
  return h("div", { key: "counts", class: "counts", "aria-hidden": true }, [...heaps.values()].map(drawHeap));
}

/** Return where a value is counted on a scale. The chosen one shares its heap with no other. */
function findHeap({ least, most }, value, chosen) {
  const span = Math.max(1, (most - least) / HEAPS);
  const distance = Math.max(least, Math.min(most, value)) - chosen;
  const steps = Math.sign(distance) * Math.max(1, Math.round(Math.abs(distance) / span));
  return locate({ value: chosen + steps * span, least, most });
}

/** Return the place of a value on a slider. One that covers a whole chart has its counts along the axis. */
function placeOnSlider(input, along, size) {
  const { left, right, top, bottom, width, height } = input.getBoundingClientRect();
  if (input.closest(".slider.vertical")) return [right - Math.min(width, size) / 2, top + along * height];
  const axis = Math.min(bottom, input.closest(".slider").parentElement.getBoundingClientRect().bottom);
  return [left + along * width, height > 2 * size ? axis - size / 2 : top + height / 2];
}

const buildSquare = ([x, y], size) => new DOMRect(x - size / 2, y - size / 2, size, size);

function measureOverlap(one, other) {
  const width = Math.min(one.right, other.right) - Math.max(one.left, other.left);
  const height = Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top);
  return Math.max(0, width) * Math.max(0, height);
}

/** Return the place at the edge of a part where a count covers the least. */
function placeOnPart(part, size, obstacles) {
  const { left, top, width, height } = part.getBoundingClientRect();
  const places = [size * 0.6, size * 0.2, -size * 0.2].flatMap((inset) =>
    EDGES.map(([x, y]) => [left + inset + x * (width - 2 * inset), top + inset + y * (height - 2 * inset)]),
  );
  const measure = (place) => obstacles.reduce((sum, box) => sum + measureOverlap(buildSquare(place, size), box), 0);
  const covered = places.map(measure);
  return places[covered.indexOf(Math.min(...covered))];
}

function listTextBoxes(element) {
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  const range = new Range();
  const boxes = [];
  while (texts.nextNode()) {
    range.selectNodeContents(texts.currentNode);
    boxes.push(...range.getClientRects());
  }
  return boxes;
}

/** Move each count to its control. Call this after drawing, and whenever the parts may have moved. */
export function placeCounts() {
  /** @type {any} */
  const layer = document.querySelector(".figure-area > .counts");
  if (!layer) return;
  const figures = layer.previousElementSibling;
  const origin = layer.getBoundingClientRect();
  const taken = [figures, layer.parentElement.nextElementSibling].flatMap(listTextBoxes);
  const picks = [...figures.querySelectorAll("button")];
  for (const count of layer.children) {
    const id = CSS.escape(count.dataset.on);
    const control = figures.querySelector(`[data-control="${id}"]`) ?? figures.querySelector(`[data-part="${id}"]`);
    count.hidden = !control?.getClientRects().length;
    if (count.hidden) continue;
    const size = count.offsetWidth;
    const neighbours = picks.filter((pick) => pick !== control).map((pick) => pick.getBoundingClientRect());
    const [x, y] =
      control.type === "range"
        ? placeOnSlider(control, Number(count.dataset.along), count.offsetHeight)
        : placeOnPart(control, size, [...taken, ...neighbours]);
    taken.push(buildSquare([x, y], size));
    count.style.left = `${x - origin.left}px`;
    count.style.top = `${y - origin.top}px`;
  }
}
