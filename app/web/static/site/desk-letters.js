// The choice of a class list's encoding, and the question about names whose letters are only guessed.
import { h } from "../components/dom.js";
import { Button } from "./desk-parts.js";
import { chooseAtDesk } from "./engine.js";

/** @import {State} from "./state.js" */

/** @param {{encoding: string, label: string}[]} encodings */
function Encoding(value, encodings, props = {}) {
  const options = encodings.map(({ encoding, label }) => h("option", { key: encoding, value: encoding }, label));
  return h("label", null, "Encoding", h("select", { value, ...props }, options));
}

/** @param {State["desk"]} desk */
export function EncodingChooser({ choices, view }) {
  const onchange = (event) => chooseAtDesk({ encoding: event.target.value });
  return Encoding(choices.encoding, [{ encoding: "", label: "detected" }, ...view.encodings], { onchange });
}

/** Another encoding is an answer at once, and its names are then shown. The guess needs the button. */
export function LettersQuestion({ cause, guess, encodings }) {
  const onchange = (event) => chooseAtDesk({ encoding: event.target.value });
  return h(
    "div",
    { id: "desk-letters" },
    h("p", { class: "caution", role: "alert" }, `${cause} If that is wrong, choose another encoding.`),
    Encoding(guess, encodings, { onchange }),
    h(
      "div",
      { class: "row" },
      Button("These names are right", () => chooseAtDesk({ encoding: guess })),
    ),
  );
}
