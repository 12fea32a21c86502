// The bait: a fraudulent request on all phones, and how many have signed it.
import { h } from "../components/dom.js";
import { AGAIN, request } from "./api.js";
import { Action } from "./sections.js";

function describeCounts({ bait, count }) {
  if (bait.signed === null) return `${bait.answered} of ${count} have answered the request on their phones.`;
  return `${bait.signed} of ${count} signed, and ${bait.answered - bait.signed} rejected it.`;
}

function Answers({ has_signed: hasSigned, moral }) {
  if (hasSigned !== null) return h("p", { role: "status" }, hasSigned ? "You have signed." : "You have rejected it.");
  if (moral) return null;
  const answer = (signs) => () => request("POST", "/class/me/bait", { signs }, AGAIN);
  return h(
    "div",
    { class: "row" },
    Action("bait-sign", "Sign", answer(true), { class: "main" }),
    Action("bait-reject", "Reject", answer(false)),
  );
}

export function OwnBait({ bait }) {
  if (!bait) return null;
  return h(
    "section",
    { id: "bait" },
    h("h2", null, "A request to sign"),
    h("p", null, bait.story),
    h("p", { class: "weak" }, `If you sign: ${bait.preview.join(" ")}`),
    Answers(bait),
    bait.moral && h("p", null, bait.moral),
  );
}

export function BaitScene({ seen }) {
  const { bait } = seen;
  return bait && h("section", { id: "bait" }, h("h2", null, describeCounts(seen)), h("p", null, bait.moral));
}

export function BaitControls(room) {
  const { bait } = room;
  const about = "All phones get a fraudulent request. No coins move, and nobody sees who signed.";
  return h(
    "section",
    { id: "bait" },
    h("h2", null, "Scam drill"),
    h("p", null, bait ? describeCounts(room) : about),
    h(
      "div",
      { class: "row" },
      !bait && Action("bait-send", "Send the bait", () => request("PUT", "/class/bait")),
      bait?.signed === null && Action("bait-show", "Show how many signed", () => request("POST", "/class/bait/result")),
      bait && Action("bait-close", "End the drill", () => request("DELETE", "/class/bait")),
    ),
  );
}
