// What differs on the static site, where no phone can join and the browser keeps the class.
import { h } from "../components/dom.js";
import { server } from "./delivery.js";
import { Action } from "./sections.js";
import { confirmFirst } from "./state.js";

const KEPT = "This browser keeps your place in the plan and the numbers of hands. Nothing is sent anywhere.";

export function WelcomeScene() {
  return h(
    "div",
    { id: "heading", class: "fit" },
    h("h2", null, "Hands up!"),
    h("p", null, "You need no phone today. We vote by a show of hands."),
  );
}

async function erase() {
  const warning = "Delete this class with all its votes, and begin a new one? This can't be undone.";
  if (await confirmFirst(warning, "Delete")) await server.erase();
}

/** @param {import("./state.js").State} state */
export function BrowserCard({ isUnsaved }) {
  return h(
    "section",
    { id: "browser" },
    h("h2", null, "This class"),
    !isUnsaved && h("p", null, KEPT),
    Action("erase", "Delete this class", erase),
    h("p", null, h("a", { href: "manual/teaching-guide.html", target: "_blank" }, "The guide for teachers")),
  );
}
