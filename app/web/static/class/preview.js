// What a student's payment or call would do, and the wallet's warnings about it.
import { h } from "../components/dom.js";
import { Run } from "../components/life-cycle.js";
import { AGAIN, post } from "./api.js";
import { confirmFirst, store } from "./state.js";

const BAD_INPUT = [400, 409, 422];

/** Return null for bad input: sending it explains what is wrong. */
async function fetchPreview({ to = "", amount = "", text = "" }) {
  try {
    return await post("/class/me/previews", { to, amount, text }, AGAIN);
  } catch (error) {
    if (error.field !== "run" && BAD_INPUT.includes(error.status)) return null;
    throw error;
  }
}

function listLines({ effects, warnings }) {
  return [...warnings.flatMap(({ text, details }) => [`▲ ${text}`, ...details]), ...effects];
}

const previewing = new Run();

export function clearPreview() {
  previewing.close();
  store.update({ preview: [] });
}

/** Show what the payment in a form would do. */
export async function updatePreview(form) {
  const ticket = previewing.open();
  const preview = await fetchPreview(Object.fromEntries(new FormData(form))).catch(() => null);
  previewing.receive(ticket, () => store.update({ preview: preview ? listLines(preview) : [] }));
}

/** Return whether to send a payment or call. If a warning is serious, the student decides. */
export async function checkBeforeSigning(values) {
  const preview = await fetchPreview(values);
  if (!preview?.warnings.some((warning) => warning.is_serious)) return true;
  return Boolean(await confirmFirst(listLines(preview).join("\n"), "Sign anyway"));
}

/** @param {import("./state.js").State} state */
export function Preview(state) {
  return h("p", { id: "preview", class: "weak", "aria-live": "polite" }, state.preview.join("\n"));
}
