// The scam drill: a request to sign on the phones and the projector, and how many have signed it.
import { h } from "../components/dom.js";
import { Figures } from "../components/figures/index.js";
import { Form, Notice } from "../components/form.js";
import { AGAIN, act, request } from "./api.js";
import { HandCount } from "./hands.js";
import { Action, describeTurnout } from "./sections.js";

/** @import {State} from "./state.js" */

const BAITS = [
  ["bonus", "A bonus that takes 20 CR"],
  ["doubling", "Send 40 CR, get 80 back"],
  ["approval", "A gift with an unlimited approval"],
  ["honest", "An honest bill of 3 CR"],
];

function describeCounts(seen) {
  const { signed, answered } = seen.bait;
  if (signed === null) return describeTurnout(answered, seen.out_of.bait, seen);
  return answered ? `${signed} signed, and ${answered - signed} rejected it.` : "";
}

function Answers({ id, has_signed: hasSigned, is_counted: isCounted, moral }) {
  if (hasSigned !== null) return h("h2", { role: "status" }, hasSigned ? "You signed." : "You rejected it.");
  if (isCounted) return h("h2", { role: "status" }, "Your answer was counted.");
  if (moral) return null;
  const isSettled = ({ bait }) => bait?.id !== id || bait.is_counted;
  const answer = (signs) => () => request("POST", "/class/me/bait", { signs, id }, { advice: AGAIN, isSettled });
  return h(
    "div",
    { class: "row" },
    Action("bait-sign", "Sign", answer(true)),
    Action("bait-reject", "Reject", answer(false)),
  );
}

export function OwnBait({ bait }) {
  return h(
    "div",
    { id: "bait", key: bait.id },
    Figures({ figures: [bait.figure] }),
    Answers(bait),
    h("p", null, bait.moral),
  );
}

/** @param {State} state */
export function BaitScene({ seen }) {
  const { figure, moral } = seen.bait;
  const [title, text] = moral ? [describeCounts(seen), moral] : ["Sign or reject?", describeCounts(seen)];
  return [
    Figures({ figures: [figure] }),
    h("div", { id: "bait", class: "fit" }, h("h2", null, title), h("p", null, text)),
  ];
}

/** @param {State} state */
export function BaitCounts({ seen }) {
  return seen.bait && h("p", null, describeCounts(seen));
}

/** @param {State} state */
export function BaitHands(state) {
  const { bait, count } = state.seen;
  if (!bait || bait.moral) return null;
  const drawAnswer = (label, index) =>
    h(
      "li",
      null,
      h("span", { class: "text" }, label),
      HandCount({
        label,
        hands: bait.hands[index],
        path: "/class/bait/hands",
        body: { signs: index === 0, id: bait.id },
      }),
    );
  return h(
    "details",
    { id: "hands", open: count === 0 },
    h("summary", null, count ? "Add a show of hands" : "Show of hands"),
    h("ul", { class: "hand-counts" }, ["Sign", "Reject"].map(drawAnswer)),
    Notice(state, "hands"),
  );
}

/** @param {State} state */
export function BaitControls(state) {
  const form = Form({
    id: "bait-send",
    feedback: state,
    lead: [h("p", null, "The class gets a request to sign. No coins move, and nobody sees who signed.")],
    fields: [
      { name: "name", label: "Bait", options: BAITS },
      { name: "text", label: "Your own wording (optional)", maxlength: 180 },
    ],
    button: "Send the bait",
    onSubmit: (values) => act("bait-send", () => request("PUT", "/class/bait", values)),
  });
  const { bait } = state.seen;
  const close = Action("bait-close", "End the drill", () => request("DELETE", "/class/bait", { id: bait.id }));
  const reveal = Action("bait-reveal", "Show the result", () => request("POST", "/class/bait/result", { id: bait.id }));
  const buttons = h("div", { class: "row" }, bait?.signed === null && reveal, close);
  const content = bait ? [BaitCounts(state), buttons] : form;
  return h("section", { id: "bait" }, h("h2", null, "Scam drill"), content);
}
