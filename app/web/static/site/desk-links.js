// The desk's third step: the code of the assignment, and its links.
import { h, plural } from "../components/dom.js";
import { listCodes } from "./desk-codes.js";
import { Button, download, Problem, Row, Step } from "./desk-parts.js";
import { call, chooseAtDesk } from "./engine.js";
import { showNotice, store } from "./state.js";

/** @import {State} from "./state.js" */

async function copy(title, text) {
  try {
    await navigator.clipboard.writeText(text);
    showNotice(`Copied: ${title}`);
  } catch {
    store.update({ link: { title, url: text, isText: true } }); // only secure pages have a clipboard
  }
}

/**
 * The button that makes a code. For an exam, it first asks for the time, which no default could know.
 * @param {State["desk"]} desk
 */
function NewCode({ choices, view, codeProblem }, label, props = {}) {
  const onclick = (event) => {
    const field = event.target.closest(".new-code").querySelector("input");
    const opensMs = new Date(field?.value ?? "").getTime();
    call("at_desk", "make_code", Number.isNaN(opensMs) ? undefined : opensMs / 1000);
  };
  const question = [
    h("label", null, "Results open on", h("input", { type: "datetime-local", max: "2099-12-31T23:59" })),
    h(
      "p",
      { class: "weak" },
      "Until then, the links show no marks or solutions. Choose a time after the last hand-in.",
    ),
  ];
  return h(
    "div",
    { key: `new after ${choices.code}`, class: "new-code" },
    view.hasExam && question,
    Problem(codeProblem),
    Row(Button(label, onclick, props)),
  );
}

function describeOpen({ code, opens }) {
  const state = opens ? `opened its results on ${opens}` : "has no time for its results";
  return `The code ${code} ${state}, so any desk shows the solutions.`;
}

/**
 * The question before an exam's links are shown again.
 * @param {State["desk"]} desk
 */
function OpenCode(desk) {
  const question = `${describeOpen(desk.view)} For another class or a resit, make new links.`;
  return [
    Sittings(desk.choices),
    h("p", { id: "desk-open-code", class: "caution", role: "alert" }, question),
    h("p", { class: "weak" }, "To mark this sitting, go on to the hand-ins."),
    NewCode(desk, "Make new links", { class: "main" }),
    Row(Button("Show the old links", () => chooseAtDesk({ reusedCode: desk.view.code }))),
  ];
}

/** Says who can see an exam's results. */
function Opening(view) {
  const { opens, isLocked, hasKey } = view;
  if (!isLocked)
    return h(
      "p",
      { id: "desk-opening", class: "caution" },
      `${describeOpen(view)} For a new sitting, make new links below.`,
    );
  const advice = hasKey
    ? "This page's address has your key, which marks at any time. Bookmark it, and keep it from students."
    : "This desk doesn't have the teacher's key, so it marks the exam only from then on.";
  return h("p", { id: "desk-opening" }, h("b", null, `Results open on ${opens}. `), advice);
}

function Doubts() {
  return [
    h("p", { class: "caution" }, "Some of your list may be missing. Correct the lines shown above, or accept them."),
    Row(Button("Accept this reading", () => chooseAtDesk({ isAccepted: true }))),
  ];
}

function Link(label, link, title) {
  return h(
    "li",
    { key: link },
    h("b", null, label),
    h("code", null, link),
    Button("Copy", () => copy(title, link), { "aria-label": `Copy ${title}` }),
  );
}

function Namesakes(sentence) {
  return [
    h("p", { class: "caution", role: "alert" }, sentence),
    h("p", null, "Add their IDs, email addresses or middle names to your list. Or number them, and keep their order."),
    h("p", null, "If you number them, send each of them their own link. The link for the class can't tell them apart."),
    Row(Button("Number them", () => chooseAtDesk({ isNumbered: true }))),
  ];
}

function PersonalLinks(links) {
  const copyAll = () => copy("all names and links", links.map((pair) => pair.join("\t")).join("\n"));
  const items = links.map(([student, link]) =>
    Link(h("bdi", { translate: "no" }, student), link, `the link of ${student}`),
  );
  return [
    h("p", { class: "weak" }, "Or send each student their own link, with nothing to enter."),
    Row(Button("Download the list with links", download("links")), Button("Copy all", copyAll)),
    h("details", null, h("summary", null, "Each student's link"), h("ul", { class: "desk-links" }, items)),
  ];
}

/** @param {State["desk"]["choices"]} choices */
function Sittings({ lessons, code }) {
  const kept = listCodes(lessons);
  const drawOption = (own) => {
    const index = kept.indexOf(own);
    const sitting = index > 0 ? `Resit ${index}` : "First sitting";
    return h("option", { key: own, value: own }, `${index < 0 ? "Other links" : sitting} (code: ${own})`);
  };
  const options = [...new Set([...kept, code])].map(drawOption);
  const onchange = (event) => chooseAtDesk({ code: event.target.value });
  const label = "The links and the marks are those of";
  return options.length > 1 && h("label", null, label, h("select", { value: code, onchange }, options));
}

/** @param {State["desk"]} desk */
function Resit(desk) {
  const { code } = desk.view; // the choices are ahead of the links until the engine answers
  return h(
    "details",
    { key: "resit" },
    h("summary", null, "A resit, or another class"),
    h("p", null, `These links have the code ${code}. A new code gives everyone new numbers and a fresh start.`),
    h("p", null, "To repeat only the exam, choose only the exam."),
    desk.view.hasExam && h("p", null, "The time is part of the code, so another time needs new links too."),
    NewCode(desk, "Make new links"),
  );
}

/** @param {State["desk"]} desk */
function buildContent(desk) {
  const { choices, view } = desk;
  const { classLink, links, namesakes, problems } = view;
  if (choices.lessons.length === 0) return h("p", { class: "weak" }, "Choose lessons first.");
  if (problems.links) return Problem(problems.links);
  if (view.isInDoubt) return Doubts();
  if (namesakes) return Namesakes(namesakes);
  if (view.hasOpened) return OpenCode(desk);
  if (!classLink)
    return [
      h("p", { class: "weak" }, "If you have sent links already, go on to the hand-ins."),
      Sittings(choices),
      NewCode(desk, "Make the links", { class: "main" }),
    ];
  const isLocal = /^(localhost|127\.|\[::1\])/.test(location.hostname);
  const publishing = h("a", { href: "manual/browser.html#publishing", target: "_blank" }, "Publish the page");
  return [
    Sittings(choices),
    h("p", { class: "weak" }, "Post one link. Each student enters a name or ID, and gets their own numbers."),
    isLocal && h("p", { class: "caution" }, "These links work only on this computer. ", publishing),
    h("ul", { id: "class-link", class: "desk-links" }, Link("The whole class", classLink, "the link for the class")),
    links && PersonalLinks(links),
    view.hasExam && Opening(view),
    Resit(desk),
  ];
}

/** @param {State["desk"]} desk */
export function Links(desk) {
  const { classLink, links } = desk.view;
  const summary = links ? plural(links.length, "link") : classLink && "1 link";
  return Step("desk-links", 3, "Send the links", summary, buildContent(desk));
}
