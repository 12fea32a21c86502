// A step of a lesson: what has happened, one idea, one task, and the step's button with its form.
import { classes, h } from "./dom.js";
import { Sentence } from "./figures/parts.js";
import { Form } from "./form.js";

/** @import {Feedback, StepForm} from "./models.js" */

/** @param {{happened?: string, text?: string, task?: string, setback?: string, is_play?: boolean}} props */
export function Step({ happened, text, task, setback, is_play: isPlay }) {
  return [
    h("p", { key: "text", class: "idea" }, text),
    h(
      "div",
      { id: "task", role: "status" },
      h("p", { class: "happened" }, happened),
      h("p", { class: "task" }, task),
      h("p", { class: classes("setback", isPlay && "in-play") }, setback),
    ),
  ];
}

/** Why an attempt hasn't completed a step on figures. In play, that is no failure. */
export function Setback(/** @type {string} */ reason, /** @type {boolean} */ isPlay) {
  const props = { key: "setback", class: classes("setback", isPlay && "in-play") };
  return h("p", props, Sentence(`${isPlay ? "→" : "✗"} ${reason}`));
}

/** What the learner has to judge is set off above the field's name. */
const Label = (shows, name) => (shows ? [h("span", { class: "shown" }, `${shows}\n`), name] : name);

/**
 * @param {StepForm["inputs"]} inputs
 * @param {number} maxButtons more choices than this are a menu
 */
export function toFields(inputs, maxButtons = 0) {
  return inputs.map(({ key, label, shows, choices, keys, min, max }) => {
    const field = { name: key, label: Label(shows, label), required: true };
    const options = choices.map((choice, index) => [keys[index], choice]);
    if (options.length > maxButtons) return { ...field, options: [["", "Choose…"], ...options] };
    if (options.length > 0) return { ...field, choices: options };
    if (min === null) return { ...field, inputmode: "decimal" };
    return { ...field, label: Label(shows, `${label} (${min} to ${max})`), type: "number", min, max };
  });
}

/**
 * @param {{form: StepForm, feedback: Feedback, maxButtons?: number,
 *   onSubmit: (values: Record<string, string>) => void}} props
 */
export function StepButton({ form, feedback, maxButtons, onSubmit }) {
  const fields = toFields(form.inputs, maxButtons);
  return Form({ id: "step", key: form.label, feedback, button: form.label, fields, onSubmit });
}
