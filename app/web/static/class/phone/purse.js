// A student's coins and node.
import { h } from "../../components/dom.js";
import { describeFaults } from "../sections.js";

function describeNode(me) {
  const areCoinsDue = me.coins === "0 CR" && me.sent.some((payment) => payment.step === 0 && !payment.is_held_up);
  const behind = me.best_height - me.height;
  if (!me.is_online) return "Your node is switched off.";
  if (!me.is_playing) {
    return `The network is paused.${areCoinsDue ? " Your coins arrive once your teacher resumes it." : ""}`;
  }
  if (areCoinsDue) return "Your coins arrive with the next block.";
  return `Your node in ${me.city} is at block ${me.height}${behind > 0 ? `, ${behind} behind the longest chain` : ""}.`;
}

export function Purse(me, ...heading) {
  return h(
    "section",
    { id: "purse" },
    me.game && h("span", { id: "side-name" }, `Team ${me.game.team}`),
    heading,
    h("div", { id: "balance" }, me.coins),
    h("p", { id: "place", class: "weak" }, describeNode(me)),
    h("p", { id: "struck", role: "status" }, describeFaults(me.own_faults).join(" ")),
  );
}
