// The opening: a guess, a recorded story at the visitor's own pace, and then the live network to break.
import story from "OURS/story.js";
import { h } from "../components/dom.js";
import { Notice } from "../components/form.js";
import { Question } from "../components/question.js";
import { findNextLesson } from "./course.js";
import { act } from "./engine.js";
import { LinkButton, Loading, MainLink, Picture, VERIFIED } from "./parts.js";
import { LAST_SCENE, linkToLesson, linkToNetwork, linkToScene, remember } from "./routes.js";
import { ShareButton } from "./share.js";
import { store } from "./state.js";

/** @import {State} from "./state.js" */

export const QUESTION = "What if Europe goes offline?";
const PARIS = { names: { [story.payer]: "Paris" }, nameSize: 3.2 };

function goTo(scene, guess = store.state.guess) {
  remember({ scene, guess });
  store.update({ route: { kind: "front", scene }, scene, guess });
}

const Stage = (picture, ...words) =>
  h(
    "section",
    { id: "opening", class: "stage" },
    h("div", { class: "picture" }, picture),
    h("div", { class: "words" }, words),
  );

function Guess() {
  const question = { ask: "What happens to the payment?", answers: story.answers, onChoose: (index) => goTo(1, index) };
  return [h("p", { id: "lead" }, story.lead), Question(question)];
}

function describeGuess(guess) {
  if (guess === null) return "";
  return guess === story.right ? "✓ Your guess was right." : `You guessed: “${story.answers[guess]}”.`;
}

/** @param {State} state */
export function Story({ guess }, index) {
  const { scene, sentence, line } = story.scenes[index];
  const isLast = index === LAST_SCENE;
  const next = isLast
    ? { onclick: () => location.assign("#network"), label: "Now break it yourself" }
    : { onclick: () => goTo(index + 1), label: "Next" };
  const narration = [
    h(
      "p",
      { class: "weak" },
      guess === null ? story.before : `${index} of ${LAST_SCENE}. ${isLast ? describeGuess(guess) : ""}`,
    ),
    h("p", { id: "sentence", role: "status" }, sentence),
    h(
      "div",
      { class: "row controls" },
      h(
        "button",
        { id: "next", type: "button", class: "main", "data-counts": true, onclick: next.onclick },
        next.label,
      ),
    ),
    h(
      "div",
      { class: "row minor" },
      h("button", { type: "button", "data-counts": true, onclick: () => goTo(index - 1) }, "Back"),
      ShareButton(QUESTION, linkToScene(index)),
      LinkButton(`#${line}&view=${story.payment}`, "Look inside", { id: "inside" }),
    ),
  ];
  return Stage(
    Picture(story.geography, scene, PARIS),
    h("h1", { tabindex: -1 }, QUESTION),
    index ? narration : Guess(),
  );
}

const TOUCH = {
  onNode: (node) => act("toy", "node", { node: String(node) }),
  onLink: (link) => act("toy", "link", { link: String(link) }),
  onStroke: (links) => links.length && act("toy", "cut", { links: links.join(" ") }),
};

/** The same as the finger does on the map, for keyboards and screen readers. */
function Switchboard({ names, links }, { groups, closed }) {
  const drawSwitch = (label, isOn, onclick) =>
    h("li", { key: label }, h("button", { type: "button", role: "switch", "aria-checked": isOn, onclick }, label));
  const computers = names.map((name, node) => drawSwitch(name, groups[node] !== "-", () => TOUCH.onNode(node)));
  const cables = links.map(([one, other], link) =>
    drawSwitch(`${names[one]} – ${names[other]}`, !closed.includes(link), () => TOUCH.onLink(link)),
  );
  const drawList = (title, items) =>
    h("details", null, h("summary", null, title), h("ul", { class: "switches" }, items));
  return h("div", { class: "switchboard" }, drawList("All computers", computers), drawList("All cables", cables));
}

/** @param {State} state */
function Controls(state, { view, geography }, isShared) {
  const isDamaged = view.scene.closed.length > 0 || view.scene.groups.includes("-");
  const lesson = findNextLesson(state.visits);
  const isFirst = !Object.keys(state.visits.finished).length;
  return [
    isShared && h("p", { class: "happened" }, VERIFIED),
    h("p", { id: "sentence", role: "status" }, view.sentence),
    h("p", { class: "weak" }, "Swipe across cables to cut them. Tap a computer to switch it off."),
    Notice(state, "toy"),
    h(
      "div",
      { class: "row minor" },
      h("button", { type: "button", disabled: !isDamaged, onclick: () => act("toy", "mend") }, "Mend all"),
      h("button", { type: "button", onclick: () => act("toy", "clock") }, view.is_playing ? "Pause" : "Play"),
      view.line && ShareButton("I broke a blockchain network. Can you mend it?", linkToNetwork(view.line)),
    ),
    h(
      "div",
      { class: "row" },
      MainLink(linkToLesson(lesson.name), `${isFirst ? "First" : "Next"} lesson: ${lesson.title}`),
    ),
    Switchboard(geography, view.scene),
    view.line && h("p", null, h("a", { id: "inside", href: `#${view.line}&view=chain` }, "Look inside")),
  ];
}

/** @param {State} state */
export function LiveNetwork(state, isShared) {
  const { page, engine } = state;
  const title = h("h1", { tabindex: -1 }, isShared ? "Someone sent you this network" : "Now break it yourself");
  if (page.view && page.geography && !page.problem) {
    const picture = Picture(page.geography, page.view.scene, { touch: TOUCH });
    return Stage(picture, title, Controls(state, page, isShared));
  }
  const problem = [
    h("p", { class: "problem", role: "alert" }, `The link cannot be opened. ${page.problem}`),
    MainLink("#network", "Open a new network"),
  ];
  const still = { ...story.scenes[isShared ? 0 : LAST_SCENE].scene, wave: null };
  const cancel = isShared ? () => location.assign("#network") : undefined;
  return Stage(Picture(story.geography, still), title, page.problem ? problem : Loading(engine, cancel));
}
