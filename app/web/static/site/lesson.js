// A lesson as a web page. It draws what app/web/web_lesson.py describes, and knows no lesson in particular.
import { classes, h } from "../components/dom.js";
import { FigureBar, Figures } from "../components/figures/index.js";
import { Notice } from "../components/form.js";
import { Step, StepButton } from "../components/lesson.js";
import { Legend } from "../components/map.js";
import { Payments } from "../components/payment.js";
import { Question } from "../components/question.js";
import { findNextLesson } from "./course.js";
import { findEarlyView, guessEarly, startEarly } from "./early-question.js";
import { act } from "./engine.js";
import { FigureStep, isOnFigures } from "./figure-step.js";
import {
  Action,
  Continue,
  GoBack,
  HandIn,
  Hints,
  LessonHeader,
  linkInside,
  Onward,
  SeeSolution,
} from "./lesson-frame.js";
import { Story } from "./lesson-story.js";
import { Loading, MainLink, Picture, Preparing } from "./parts.js";
import { Playground } from "./playground.js";
import { findListed, linkToLesson } from "./routes.js";
import { ShareButton } from "./share.js";
import { store } from "./state.js";
import { SamePerson } from "./who.js";

/** @import {State} from "./state.js" */

const MAX_BUTTONS = 8;

export const getLessonTitle = (name, view) => view?.title ?? findListed(name)?.title ?? "Lesson";

function Ask(question, action, occasion, props = {}) {
  const onChoose = (index) => act(action, action, { answer: String(index) });
  return [
    h("p", { class: "occasion" }, occasion),
    Question({ ...question, onChoose, ...props }, Notice(store.state, action)),
  ];
}

function StoryFigure(figures, isBusy) {
  const onTouch = (_, value) => act("story", "drag_story", { value });
  return h(
    "div",
    { id: "story", key: "story" },
    Figures({ figures, onTouch, isBusy }),
    FigureBar({ figures, onTouch }),
  );
}

function Network({ page: { geography, view } }) {
  if (!view.scene) return null;
  const { run_story: story, scene } = view;
  const drawMap = () => [
    Picture(geography, scene, { names: view.names, nameSize: 3, hasMakers: true }),
    Legend(scene.legend, scene.chain),
  ];
  return h(
    "div",
    { key: "network", class: classes("picture", view.is_hurried && "hurried") },
    story && h("p", { id: "headline", key: "headline" }, story.headline),
    story?.figures.length > 0 ? StoryFigure(story.figures, view.is_playing) : drawMap(),
    story?.caveat && h("p", { id: "caveat", key: "caveat", class: "weak" }, story.caveat),
    h("p", { id: "news", class: "weak" }, view.caption),
    view.payments.length > 0 && Payments(view.payments),
  );
}

/** Stands in for the explorer. It is open after a setback, whose text may ask to follow the coins. */
function Contents({ blocks, setback }) {
  const drawBlock = ({ height, sentences }) => [
    h("dt", null, `Block ${height}`),
    sentences.map((sentence) => h("dd", null, sentence)),
  ];
  return h(
    "details",
    { id: "contents", key: `contents ${Boolean(setback)}`, open: Boolean(setback) || null },
    h("summary", null, "Explorer: the newest transactions"),
    h("dl", { tabindex: 0 }, blocks.map(drawBlock)),
  );
}

/** What leads on in a step that isn't done in a playground. */
function Controls(state, { step, is_playing: isPlaying }) {
  if (step.lead === "solution") return SeeSolution({ class: "main" });
  if (step.lead === "go_back") return GoBack({ class: "main" });
  if (step.lead === "program") {
    const text = "This step needs the whole program. Your progress goes with you, and comes back.";
    return [h("p", null, text), MainLink(linkInside(state.route), "Look inside")];
  }
  const onSubmit = (values) => act("step", "submit", values);
  if (step.form) return StepButton({ form: step.form, feedback: state, maxButtons: MAX_BUTTONS, onSubmit });
  return h(
    "div",
    { class: "row minor" },
    Action("clock", isPlaying ? "Pause" : "Let the clock run", { class: !isPlaying && "main" }),
    Action("faster", "Faster", { "data-counts": true }),
    step.can_go_back && GoBack(),
  );
}

/** @param {State} state */
function Work(state, view) {
  const { step } = view;
  const isReached = view.stage === "reached";
  const lead = isReached
    ? Continue(view, { class: "main" })
    : (!step.playground || step.lead === "solution") && Controls(state, view);
  return {
    words: [
      Step(isReached ? { text: step.text, happened: step.answer || `✓ ${step.happened}` } : step),
      h("div", { key: "lead", class: "controls" }, lead),
      step.blocks.length > 0 && Contents(step),
      h("div", { key: "hints", class: "hints" }, Hints(step)),
    ],
    picture: step.playground ? Playground(state, step, isReached) : Network(state),
  };
}

function Result(question, id) {
  const verdict = question.own === question.right ? "You were right. " : "";
  return Question({ ...question, id }, h("p", null, verdict, question.reveal));
}

function WayOn(view) {
  const { name, title } = view;
  const next = findNextLesson(view);
  return [
    h("div", { class: "row" }, MainLink(linkToLesson(next.name), `Next: ${next.title}`)),
    h("div", { class: "row minor" }, Action("restart", "Do it again"), ShareButton(title, `lessons/${name}.html`)),
  ];
}

function Summary(view, student) {
  const { summary } = view;
  const [latest, ...earlier] = [summary.review, summary.guess].filter(Boolean);
  const words = [
    h(
      "p",
      { id: "mark", class: "happened" },
      summary.mark ? `✓ Complete. Your mark: ${summary.mark}.` : "✓ The lesson is complete.",
    ),
    view.story && h("p", null, view.idea),
    summary.losses && h("p", { id: "losses", class: "weak" }, summary.losses),
    view.list && h("div", { class: "row" }, Onward(view)),
    student &&
      !view.list && [
        h("div", { class: "row" }, HandIn("Hand in", { class: "main" })),
        h("p", { class: "weak" }, "This downloads one file. Upload or send it to your teacher yourself."),
      ],
    latest && Result(latest, "latest"),
  ];
  const background = summary.background.length > 0 && h("h2", null, "In real systems");
  const reading = [
    earlier.map((question) => Result(question, "guessed")),
    background,
    summary.background.map((text) => h("p", null, text)),
    !student && !view.list && WayOn(view),
  ];
  return { words, picture: h("div", { key: "reading", class: "picture reading" }, reading) };
}

/** What a lesson begins with, around its question or its button. */
function Introduction(view, lead) {
  const warning = view.needs_program && "A part of this lesson needs the whole program, which is made for a keyboard.";
  return [
    !view.story && h("p", { class: "idea" }, view.idea), // it is often the answer
    view.rule && h("p", { id: "rule", class: "weak" }, view.rule),
    lead,
    h("p", { class: "weak" }, warning),
  ];
}

/** @param {State} state */
function EarlyQuestion({ earlyGuess, engine, page }, view) {
  const { question } = view;
  const onChoose = (choice) => guessEarly(question, choice);
  const own = earlyGuess && question.answers.indexOf(earlyGuess.question.answers[earlyGuess.choice]);
  const isWaiting = engine.phase === "failed" || (earlyGuess && !page.view);
  return [
    Introduction(view, Ask(question, "guess", "Guess first", { onChoose, own })),
    h("div", { id: "waiting", "aria-live": "polite" }, isWaiting && Loading(engine)),
  ];
}

/** @param {State} state */
function build(state, { name, student }) {
  const { view, problem, question } = state.page;
  if (problem) {
    const alert = h("p", { class: "problem", role: "alert" }, `This lesson cannot be opened. ${problem}`);
    return { words: [alert, MainLink("#course", "Choose a lesson")] };
  }
  if (question) return { words: Preparing(state.engine, state.page) };
  if (view?.begun_as) return { words: SamePerson(view.begun_as) };
  const early = findEarlyView(state);
  if (early) return { words: EarlyQuestion(state, early) };
  if (!view?.stage) {
    const waiting = Preparing(state.engine, state.page) || Loading(state.engine);
    return { words: [h("p", { class: "idea" }, findListed(name)?.teaser), waiting] };
  }
  if (view.stage === "summary") return Summary(view, student);
  if (view.stage === "review")
    return { words: Ask(view.question, "review", "One last question"), picture: Network(state) };
  if (view.step) return Work(state, view);
  const begin = () => h("div", { class: "row" }, Action("continue", "Begin", { class: "main" }));
  const words = Introduction(view, view.stage === "rule" ? begin() : Ask(view.question, "guess", "Guess first"));
  return { words, picture: Network(state) };
}

/** @param {State} state */
function Stage(state, route) {
  const { words, picture = null } = build(state, route);
  return h("div", { class: classes("stage", !picture && "is-bare") }, h("div", { class: "words" }, words), picture);
}

/**
 * Until Python has loaded, the story is the recorded one, which may lack its picture. A failure takes
 * the picture's place.
 * @param {State} state
 */
function Opening({ page, engine }, early) {
  const props = { class: "main leading" };
  if (!early) return Story(page.view.story, Action("start", "Start", props));
  const start = h("button", { id: "start", type: "button", onclick: startEarly, ...props }, "Start");
  const story = page.view?.story ?? early.story;
  return Story(engine.phase === "failed" ? { ...story, figures: [] } : story, start, !page.view && Loading(engine));
}

/** @param {State} state */
export function LessonPage(state, route) {
  const { view, question } = state.page;
  const { problem } = state.unsaved;
  const early = findEarlyView(state);
  const shown = early ? { ...early, ...view, stage: early.stage } : view;
  const isAsking = question || view?.begun_as;
  const isStory = shown?.stage === "story" && !isAsking;
  const hasFigures = isOnFigures(view) && !isAsking;
  const data = { "data-stage": view && shown.stage, "data-step": view?.number, "data-busy": state.busy.length > 0 };
  return h(
    "section",
    { id: "lesson", class: (hasFigures || isStory) && "on-figures", ...data },
    LessonHeader(route, getLessonTitle(route.name, view), view?.begun_as ? null : shown),
    problem && h("p", { class: "unsaved", role: "alert" }, `Not saved: ${problem}`),
    isStory && Opening(state, early),
    hasFigures && FigureStep(state, view),
    !isStory && !hasFigures && Stage(state, route),
  );
}
