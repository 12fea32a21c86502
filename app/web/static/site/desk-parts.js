// What the steps of the teacher's desk have in common.
import { h } from "../components/dom.js";
import { call } from "./engine.js";

export const download = (kind) => () => call("at_desk", "download", kind);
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
