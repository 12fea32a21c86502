// Forms and buttons. Each shows whether its action is under way, and the message about it.
import { byId, h } from "./dom.js";

/** @import {Child} from "./dom.js" */
/** @import {Feedback, Message} from "./models.js" */

/**
 * Show the message if it belongs to this form or button and, with `field`, to this field of it.
 * @param {Feedback} feedback
 * @param {string} near
 * @param {string} [field]
 */
export function Notice({ message }, near, field = "") {
  if (!message || message.near !== near || (message.field ?? "") !== field) return null;
  const choose = (name) => {
    const form = byId(near);
    form.elements[field].value = name;
    form.querySelector("[type=submit]").click();
  };
  return h(
    "p",
    { id: "problem", class: message.isGood ? "sent" : "problem", role: message.isGood ? "status" : "alert" },
    message.text,
    message.candidates?.map((name) => h("button", { type: "button", onclick: () => choose(name) }, `Pay ${name}`)),
  );
}

/**
 * Bring a new message into view, and focus its field.
 * @param {Message} message
 */
export function revealMessage({ near, field }) {
  if (field) byId(near)?.elements?.[field]?.focus();
  byId("problem")?.scrollIntoView({ block: "nearest" });
}

/**
 * @param {{id: string, feedback: Feedback} & Record<string, any>} props
 * @param {Child[]} label
 */
export function Button({ feedback, ...props }, ...label) {
  const isBusy = feedback.busy.includes(props.id);
  return [h("button", { type: "button", "aria-busy": isBusy || null, ...props }, label), Notice(feedback, props.id)];
}

/**
 * A labelled input or, with `options`, a menu of values, each with its title and whether it is disabled.
 * @param {{form: string, feedback: Feedback, name: string, label: Child, options?: [any, string, boolean?][]} & Record<string, any>} props
 */
export function Field({ form, feedback, label, options, tag = "input", ...props }) {
  const notice = Notice(feedback, form, props.name);
  const attributes = { autocomplete: "off", ...props };
  if (notice) Object.assign(attributes, { "aria-invalid": true, "aria-describedby": "problem" });
  const entries = options?.map(([value, title, disabled]) => h("option", { key: value, value, disabled }, title));
  return [h("label", { key: props.name }, label, h(options ? "select" : tag, attributes, entries)), notice];
}

/**
 * Like a menu, but with a button for each value.
 * @param {{form: string, feedback: Feedback, name: string, label: Child, choices: [string, string][]}} props
 */
function Choices({ form, feedback, name, label, choices }) {
  const drawChoice = ([value, title]) =>
    h("label", { key: value }, h("input", { type: "radio", name, value, required: true }), h("span", null, title));
  return [
    h("fieldset", { key: name, class: "choices" }, h("legend", null, label), choices.map(drawChoice)),
    Notice(feedback, form, name),
  ];
}

/**
 * `fields` are props of `Field` or `Choices`, and `onSubmit` gets their values by name. `children` follow the button.
 * @param {{id: string, feedback: Feedback, button: string, fields?: any[], lead?: Child, key?: string,
 *   onSubmit: (values: Record<string, any>) => void}} props
 * @param {Child[]} children
 */
export function Form({ id, key, feedback, button, fields = [], lead, onSubmit }, ...children) {
  const onsubmit = (event) => {
    event.preventDefault();
    onSubmit(Object.fromEntries(new FormData(event.target)));
  };
  const { message } = feedback;
  const hasField = fields.some((field) => field.name === message?.field);
  return h(
    "form",
    { id, key, onsubmit },
    lead,
    fields.map((field) => (field.choices ? Choices : Field)({ form: id, feedback, ...field })),
    h("button", { type: "submit", class: "main", "aria-busy": feedback.busy.includes(id) || null }, button),
    !hasField && Notice(feedback, id, message?.field),
    children,
  );
}
