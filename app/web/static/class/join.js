// The form to join a class.
import { byId, h } from "../components/dom.js";
import { Form } from "../components/form.js";
import { AGAIN, act, request } from "./api.js";
import { confirmFirst, keepToken } from "./state.js";

function getDevice() {
  localStorage.device ||= crypto.getRandomValues(new Uint32Array(4)).join("-");
  return localStorage.device;
}

async function join(values) {
  keepToken(await request("POST", "/join", { ...values, device: getDevice() }, AGAIN));
}

/** Leave the class, so that someone else can join on this device. */
export async function leave(name) {
  const question = `Leave the class? Your coins wait for you until you join again as ${name}.`;
  if (!(await confirmFirst(question, "Leave"))) return;
  const code = await request("DELETE", "/class/me");
  keepToken("");
  await confirmFirst(`You have left. To come back on another device, ${name} needs the code ${code}.`, "OK");
  location.reload(); // so that nothing of this student remains on the page
}

async function openProgram() {
  const { code, name } = byId("join").elements;
  await request("POST", "/join/check", { code: code.value, name: name.value, device: getDevice() });
  location.href = `try/#${new URLSearchParams({ join: code.value, name: name.value })}`;
}

/** @param {import("./state.js").State} state */
export function JoinPage(state) {
  const program = h(
    "div",
    { id: "whole" },
    h("button", { type: "button", onclick: () => act("join", openProgram) }, "Open the whole program in this tab"),
    h(
      "p",
      { class: "weak" },
      "For laptops: your browser computes the whole network itself, and only it has your keys.",
    ),
  );
  const form = Form(
    {
      id: "join",
      feedback: state,
      lead: [
        h("h1", null, "Join the network"),
        state.isOut && h("p", { class: "weak" }, "You are not in this class. Join with the code on the projector."),
      ],
      fields: [
        { name: "code", label: "Code", value: state.code, autocapitalize: "characters", maxlength: 20, required: true },
        { name: "name", label: "Your name", autocomplete: "name", maxlength: 24, required: true },
      ],
      button: "Join",
      onSubmit: (values) => act("join", () => join(values)),
    },
    h(
      "p",
      { class: "weak" },
      "You get a node, a key and 100 coins (CR) to play with. The computer that runs the network stores your key.",
    ),
    document.documentElement.dataset.hasSite === "true" && program,
  );
  return h("main", { id: "entrance" }, h("section", null, form));
}
