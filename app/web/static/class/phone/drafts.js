// What a student has typed into a form. It outlasts the form, which a question may interrupt.
import { store } from "../state.js";

export function keepDraft(/** @type {string} */ name, /** @type {Record<string, any>} */ values) {
  store.update({ drafts: { ...store.state.drafts, [name]: values } });
}

/** Return these fields with the values of a draft, which they keep up to date. */
export function withDraft(/** @type {string} */ name, /** @type {any[]} */ fields) {
  const draft = store.state.drafts[name] ?? {};
  const oninput = ({ target }) => keepDraft(name, Object.fromEntries(new FormData(target.form)));
  return fields.map((field) => ({ ...field, value: draft[field.name] ?? "", oninput }));
}
