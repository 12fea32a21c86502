// Payments, each with a bar for how far it is.
import { h } from "./dom.js";

/** @import {Payment} from "./models.js" */

const PERCENT_DONE = { "-1": 100, 0: 20, 1: 60, 2: 100 };

/** @param {Payment[]} payments newest first */
export function Payments(payments) {
  const drawPayment = ({ text, step, where, is_held_up }, index) =>
    h(
      "li",
      {
        key: `${payments.length - index} ${text}`,
        class: step < 0 ? "is-unpaid" : is_held_up && "is-held-up",
        style: `--done: ${PERCENT_DONE[step]}%`,
      },
      h("span", null, text),
      h("span", { class: "weak" }, where),
    );
  return h("ul", { id: "payments" }, payments.map(drawPayment));
}
