// A playground: fields to type in, and what follows from them with every key.
import { byId, classes, h } from "../components/dom.js";
import { Figures } from "../components/figures/index.js";
import { Field, Notice } from "../components/form.js";
import { act } from "./engine.js";

const ID = "playground";
const SHORT_LETTERS = 22;
/** The tones of hashes, addresses and recovery words. */
const VERBATIM = ["strong", "accent", "warning"];
const readFields = () => Object.fromEntries(new FormData(byId(ID)));

/** @param {import("./state.js").State} state */
export function Playground(state, { playground }, isSolved) {
  const { boxes, buttons, lines, figures, revision, has_reply: hasReply } = playground;
  const hasLongText = boxes.some((box) => box.value.length > SHORT_LETTERS);
  const drawField = ({ key, label, value }) =>
    Field({
      form: ID,
      feedback: state,
      name: key,
      label,
      value,
      readonly: isSolved,
      maxlength: 400,
      autocapitalize: "off",
      autocorrect: "off",
      spellcheck: "false",
    });
  const drawButton = ([button, label]) =>
    h(
      "button",
      {
        type: "button",
        value: button,
        "data-counts": true,
        onclick: () => act(ID, "press", { ...readFields(), button }),
      },
      label,
    );
  const drawLine = ({ label, text, tone }) =>
    h(
      "p",
      { class: classes("output", tone) },
      label && h("b", null, label, " "),
      h("span", { translate: VERBATIM.includes(tone) && "no" }, text),
    );
  const onsubmit = (event) => {
    event.preventDefault();
    if (!isSolved) act(ID, "submit", readFields());
  };
  return h(
    "form",
    {
      id: ID,
      class: "picture",
      "aria-label": playground.title,
      "aria-busy": state.busy.length > 0,
      oninput: () => act(ID, "type", readFields()),
      onsubmit,
    },
    // A button may change the fields. Otherwise they belong to the visitor, who types faster than Python answers.
    h("div", { key: revision, class: classes("boxes", hasLongText && "long") }, boxes.map(drawField)),
    !isSolved && buttons.length > 0 && h("div", { key: "buttons", class: "row minor" }, buttons.map(drawButton)),
    figures.length > 0 && Figures({ figures }),
    h("div", { id: "output" }, lines.map(drawLine)),
    !isSolved &&
      h(
        "div",
        { key: "check", class: "check" },
        hasReply && drawField({ key: "reply", label: "Your answer", value: "" }),
        Notice(state, ID),
        h("button", { type: "submit", class: "main" }, "Check"),
      ),
  );
}
