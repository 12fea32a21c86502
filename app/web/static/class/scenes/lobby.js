// How to join, and who has. The newest name comes first, so that everybody sees their own.
import { h } from "../../components/dom.js";
import { describeCount, withoutProtocol } from "../sections.js";
import { Names } from "./names.js";

const MAX_NAMES = 42;

/** A long address wraps before a slash or a dot. */
function Address(url) {
  const pieces = withoutProtocol(url).split(/\b(?=\/|\.[a-z])/);
  return pieces.map((piece) => [piece, h("wbr")]);
}

function describeLobby({ count, stage }) {
  if (stage.is_locked) return "The class is locked.";
  return count ? describeCount(count) : "Scan the code with your phone.";
}

/** @param {import("../state.js").State} state */
export function LobbyScene({ seen }) {
  const names = [...seen.stage.names].reverse();
  return [
    h(
      "div",
      { id: "invitation" },
      h("img", { src: seen.picture, alt: "QR code to join the class" }),
      h("p", { id: "address", class: "fit" }, Address(seen.url)),
      h("p", { id: "entry", class: "fit" }, seen.code),
    ),
    h("h2", { id: "present" }, describeLobby(seen)),
    Names({ id: "arrivals", names, limit: MAX_NAMES }),
  ];
}
