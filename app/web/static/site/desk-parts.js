// What the steps of the teacher's desk have in common.
import { h } from "../components/dom.js";
import { call } from "./engine.js";

/** No browser may keep what is typed here, or send it to a spelling service. */
export const PRIVATE = { autocomplete: "off", spellcheck: "false", translate: "no" };

export function download(/** @type {string} */ kind, number = 1) {
  return () => call("at_desk", "download", kind, number);
}

export const Problem = (text) => text && h("p", { class: "problem", role: "alert" }, text);
export const Button = (label, onclick, props = {}) => h("button", { type: "button", onclick, ...props }, label);

export function Step(id, number, title, summary, ...content) {
  const heading = h("h2", { id: `${id}-title` }, h("span", { class: "number" }, number), title);
  return h(
    "section",
    { id, class: summary ? "desk-step ready" : "desk-step", "aria-labelledby": `${id}-title` },
    h("div", { class: "desk-heading" }, heading, h("span", { class: "weak", role: "status" }, summary)),
    content,
  );
}

export const Row = (...buttons) => h("div", { class: "row" }, buttons);
