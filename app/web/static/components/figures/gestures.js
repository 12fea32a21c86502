// Gestures on their way to Python. Only the first is under way, so a fast finger never builds up a backlog.

/** @import {Figure} from "./model.js" */
/** @typedef {{id: string, value: string, commits: boolean}} Gesture */

/** The id of the button that commits, as `Figure.focus` has it. */
export const COMMIT = "commit";

/** Whether a commit is on its way. Unless it is a vote, a later gesture would be for a figure that is gone by then. */
export const isCommitting = (/** @type {Gesture[]} */ queue) => queue.some((gesture) => gesture.commits);

/**
 * Return the queue with another gesture. One that lasts takes the place of its own earlier value, if that still waits.
 * @param {Gesture[]} queue
 * @param {Figure[]} figures
 * @returns {Gesture[]}
 */
export function enqueue(queue, figures, /** @type {string} */ id, value = "") {
  const control = figures.flatMap((figure) => figure.controls).find((control) => control.id === id);
  const pick = control?.gesture === "pick" ? control : null;
  const isReplaced = queue.length > 1 && queue.at(-1)?.id === id && (!pick || pick.repeats);
  return [
    ...(isReplaced ? queue.slice(0, -1) : queue),
    { id, value, commits: id === COMMIT || Boolean(pick?.commits) },
  ];
}

/**
 * Give sliders and fields the values that are still on their way, so that an earlier reply doesn't set them back.
 * @param {Figure[]} figures
 * @param {Gesture[]} queue
 * @returns {Figure[]}
 */
export function anticipate(figures, queue) {
  const update = (control) => {
    const value = queue.findLast(({ id }) => id === control.id)?.value;
    if (value === undefined || control.gesture === "pick") return control;
    return { ...control, value: control.gesture === "drag" ? Number(value) : value };
  };
  return figures.map((figure) => ({ ...figure, controls: figure.controls.map(update) }));
}
