// How the teacher keeps order: lock the class, change its code, lift bans, and read or stop payment messages.
import { h } from "../components/dom.js";
import { refresh, request } from "./api.js";
import { NamingChoice } from "./naming.js";
import { openSlips } from "./rejoining.js";
import { Action } from "./sections.js";
import { confirmFirst } from "./state.js";

export const changeControls = (settings) => request("PATCH", "/class/controls", settings);

async function changeCode() {
  const text = "Change the code? The present one stops working at once. Those who have joined stay in the class.";
  if (await confirmFirst(text, "Change the code")) await request("POST", "/class/code");
}

function Ban(name) {
  const lift = () => request("DELETE", "/class/bans", { name });
  return h(
    "li",
    { key: name },
    h("span", null, h("bdi", null, name), " is banned."),
    Action(`ban ${name}`, "Lift", lift),
  );
}

function Message({ sender, recipient, amount, text }) {
  const parties = [h("bdi", null, sender), " to ", h("bdi", null, recipient), `, ${amount}`];
  return h("li", null, h("small", { class: "weak" }, parties), h("p", { dir: "auto" }, text));
}

/** The list is closed at first, as the teacher's screen may be in view. `load` fetches it only while it is open. */
function Messages(messages) {
  return h(
    "details",
    { id: "messages", ontoggle: refresh },
    h("summary", null, "Read the messages in payments"),
    messages?.length === 0 && h("p", { class: "weak" }, "Nobody has written one."),
    h("ul", null, messages?.map(Message)),
  );
}

/** @param {import("./state.js").State} state */
export function Controls(state) {
  const { controls, messages } = state.seen;
  const { is_locked: isLocked, has_messages: hasMessages, banned } = controls;
  const door = isLocked ? "The class is locked: nobody new can join." : "Anyone with the code can join.";
  const chat = hasMessages ? "Payments can carry messages." : "Messages are off, and phones hide earlier ones.";
  return h(
    "section",
    { id: "controls" },
    h("h2", null, "Keep order"),
    h("p", { id: "door", class: isLocked ? "locked" : "weak" }, `${door} ${chat}`),
    h(
      "div",
      { class: "pairs" },
      Action("lock", isLocked ? "Unlock the class" : "Lock the class", () => changeControls({ is_locked: !isLocked })),
      Action("recode", "Change the code", changeCode),
      Action("mute", `Switch messages ${hasMessages ? "off" : "on"}`, () =>
        changeControls({ has_messages: !hasMessages }),
      ),
      Action("open-slips", "Print codes to rejoin", openSlips),
    ),
    NamingChoice(state),
    h("ul", { id: "banned" }, banned.map(Ban)),
    Messages(messages),
  );
}
