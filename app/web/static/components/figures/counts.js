// The votes of a class or the letters of its candidates, laid over the parts and sliders of its figures.
// Painters know nothing of them.
import { classes, h, plural } from "../dom.js";
import { locate } from "./parts.js";

/** @import {Figure} from "./model.js" */
/** @typedef {{control: string, value: number | null, count?: number, is_chosen?: boolean, letter?: string}} Count */

/** Votes on a longer scale are gathered in this many heaps, so that they don't cover each other. */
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
  const drags = figures.flatMap((figure) => figure.controls).filter((control) => control.gesture === "drag");
  const findDrag = (id) => drags.find((drag) => drag.id === id);
  const drawLetter = ({ control: id, value, letter = "" }) => {
    const drag = findDrag(id);
    const along = drag ? locate({ ...drag, value }) : 0;
    const tone = `choice-${"ABCD".indexOf(letter)}`;
    return h("b", { key: `${id} ${letter}`, class: `letter ${tone}`, "data-on": id, "data-along": along }, letter);
  };
  const overlaid = counts.some(({ letter }) => letter) ? counts.map(drawLetter) : drawVotes(counts, findDrag);
  return h("div", { key: "counts", class: "counts", "aria-hidden": true }, overlaid);
}

/** On a scale, a number would read as a value, so votes are dots of their size. The handle marks the choice. */
function drawVotes(counts, findDrag) {
  const heaps = new Map();
  for (const { control: id, value, count, is_chosen: isChosen } of counts) {
    const drag = findDrag(id);
    const chosen = counts.find((other) => other.control === id && other.is_chosen);
    const along = drag ? findHeap(drag, value, chosen?.value ?? drag.least) : 0;
    const key = `${id} ${along}`;
    heaps.set(key, { key, id, along, isChosen, isDot: value !== null, count: count + (heaps.get(key)?.count ?? 0) });
  }
  const most = Math.max(...[...heaps.values()].map(({ count }) => count));
  const drawHeap = ({ key, id, count, along, isChosen, isDot }) => {
    const props = { key, class: classes("count", isDot && "heap", isChosen && "chosen"), "data-on": id };
    return h("b", { ...props, "data-along": along, "data-weight": count / most }, !isDot && plural(count, "vote"));
  };
  return [...heaps.values()].filter(({ isDot, isChosen }) => !(isDot && isChosen)).map(drawHeap);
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

const buildBox = ([x, y], { width, height }) => new DOMRect(x - width / 2, y - height / 2, width, height);

function measureOverlap(one, other) {
  const width = Math.min(one.right, other.right) - Math.max(one.left, other.left);
  const height = Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top);
  return Math.max(0, width) * Math.max(0, height);
}

/** Return the first of some places where a box covers the least. */
function choosePlace(places, size, obstacles) {
  const measure = (place) => obstacles.reduce((sum, box) => sum + measureOverlap(buildBox(place, size), box), 0);
  const covered = places.map(measure);
  return places[covered.indexOf(Math.min(...covered))];
}

/** Return places along the edge of a part, from inside to outside. */
function listEdgePlaces(part, size) {
  const { left, top, width, height } = part.getBoundingClientRect();
  return [0.6, 0.2, -0.2, -0.5].flatMap((depth) => {
    const [insetX, insetY] = [depth * size.width, depth * size.height];
    return EDGES.map(([x, y]) => [left + insetX + x * (width - 2 * insetX), top + insetY + y * (height - 2 * insetY)]);
  });
}

/** Return the place of a value, and others across the slider for when that one is taken. */
function listSliderPlaces(input, along, size) {
  const [x, y] = placeOnSlider(input, along, size.height);
  const isVertical = Boolean(input.closest(".slider.vertical"));
  return [0, -1, 1, -2, -3].map((step) => (isVertical ? [x + step * size.width, y] : [x, y + step * size.height]));
}

/** Return where the screen has words, apart from the counts themselves. */
function listTextBoxes(layer) {
  const texts = document.createTreeWalker(layer.closest("main"), NodeFilter.SHOW_TEXT);
  const range = new Range();
  const boxes = [];
  while (texts.nextNode()) {
    if (layer.contains(texts.currentNode)) continue;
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
  const taken = listTextBoxes(layer);
  const picks = [...figures.querySelectorAll("button")];
  for (const count of layer.children) {
    const id = CSS.escape(count.dataset.on);
    const control = figures.querySelector(`[data-control="${id}"]`) ?? figures.querySelector(`[data-part="${id}"]`);
    count.hidden = !control?.getClientRects().length;
    if (count.hidden) continue;
    count.style.setProperty("--weight", count.dataset.weight ?? "");
    const size = count.getBoundingClientRect();
    const neighbours = picks.filter((pick) => pick !== control).map((pick) => pick.getBoundingClientRect());
    const [x, y] =
      control.type === "range"
        ? choosePlace(listSliderPlaces(control, Number(count.dataset.along), size), size, taken)
        : choosePlace(listEdgePlaces(control, size), size, [...taken, ...neighbours]);
    taken.push(buildBox([x, y], size));
    count.style.left = `${x - origin.left}px`;
    count.style.top = `${y - origin.top}px`;
  }
}
