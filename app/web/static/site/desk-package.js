// The desk's SCORM package, and its code.
import { h } from "../components/dom.js";
import { listCodes, listPackageCodes, NO_CODE } from "./desk-codes.js";
import { Button, Row } from "./desk-parts.js";
import { call, chooseAtDesk } from "./engine.js";

/** @import {State} from "./state.js" */

const NO_LOCK =
  "A package shows each student their mark as soon as they finish. “Results open on” applies only to links.";

/**
 * A first package takes the code of the links, as the packages of earlier releases did.
 * @param {State["desk"]["choices"]} choices
 */
const findCode = ({ packageCode, code }) => packageCode || (code === NO_CODE ? "" : code);

/** @param {State["desk"]["choices"]} choices */
function Code(choices) {
  const code = findCode(choices);
  const known = new Set([...listCodes(choices.lessons), ...listPackageCodes(choices.lessons), code]);
  const options = [...known].map((own) => h("option", { key: own, value: own }, own));
  const onchange = (event) => chooseAtDesk({ packageCode: event.target.value });
  return [
    h(
      "p",
      { id: "desk-package-code" },
      "The package's code is ",
      h("b", { translate: "no" }, code),
      ". The next download has it too, and so does a bookmark of this page. A resit needs a new code.",
    ),
    options.length > 1 &&
      h("label", null, "Code for the next download", h("select", { value: code, onchange }, options)),
  ];
}

/** @param {State["desk"]} desk */
export function Package({ choices, view }) {
  const code = findCode(choices);
  const download = (wanted) => () => call("at_desk", "download_package", wanted);
  return h(
    "details",
    { id: "desk-package" },
    h("summary", null, "Or put them into your platform, without links or hand-ins"),
    h(
      "p",
      null,
      "The score is reported by the student's browser, and is not verified. ",
      h("a", { href: "manual/embedding.html#scorm", target: "_blank" }, "How it works"),
    ),
    view.hasExam && h("p", { class: "caution" }, NO_LOCK),
    code && Code(choices),
    Row(Button("Download a SCORM package", download(code)), code && Button("Download with a new code", download(""))),
  );
}
