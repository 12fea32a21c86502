// A student's page: the projector's scene, with what a student can do in it. phone/ has a file for each.
import { h } from "../components/dom.js";
import { OwnBait } from "./bait.js";
import { leave } from "./join.js";
import { FreePlay } from "./phone/free-play.js";
import { OwnLesson } from "./phone/lesson.js";
import { OwnMining } from "./phone/mining.js";
import { Network } from "./phone/network.js";
import { OwnPaying, OwnPayments } from "./phone/paying.js";
import { OwnPodium } from "./phone/podium.js";
import { Purse } from "./phone/purse.js";
import { OwnQuestion } from "./phone/question.js";
import { OwnThief } from "./phone/thief.js";
import { ThumbGuard } from "./phone/thumb.js";
import { Announcement, findTopic, scrollToTopic } from "./phone/topic.js";
import { LookUp, OwnLobby } from "./phone/waiting.js";
import { OwnWarGame } from "./phone/war-game.js";
import { OwnCode } from "./rejoining.js";
import { Action } from "./sections.js";

/** @import {State} from "./state.js" */

const SCENES = {
  free: FreePlay,
  lobby: OwnLobby,
  chain: OwnPaying,
  mining: OwnMining,
  lesson: OwnLesson,
  thief: OwnThief,
  "war-game": OwnWarGame,
  podium: OwnPodium,
  question: OwnQuestion,
  bait: (/** @type {State} */ { seen }) => OwnBait(seen),
};
/** These take the whole phone even in a class without a plan. */
const EXCLUSIVE = ["question", "lesson", "bait", "podium"];
/** Five columns leave room for names on the projector. */
const SHOWN_CHAIN_PX = 300;

function chooseOwnScene({ stage: { scene }, has_plan: hasPlan, lesson_words: lesson }) {
  if (scene === "thief" && lesson) return "lesson";
  return hasPlan || EXCLUSIVE.includes(scene) ? scene : "free";
}

/** @param {State} state */
export function PupilPage(state) {
  const me = state.seen;
  const scene = chooseOwnScene(me);
  const notice = [me.result, me.notice, me.is_shown && "Your page is on the projector."].filter(Boolean).join(" ");
  return h(
    "main",
    { id: "own", class: getTeamClass(me), "data-scene": scene },
    h(
      "header",
      null,
      h("h1", { id: "name" }, me.name),
      Action("leave", "Leave the class", () => leave(me.name)),
    ),
    h("p", { id: "notice", role: "status" }, notice),
    Announcement(findTopic(me, scene)),
    (SCENES[scene] ?? LookUp)(state),
    ["lobby", "free"].includes(scene) && OwnCode(state, "Your code to rejoin"),
    ThumbGuard(state),
  );
}

/** Call this after drawing. Reading begins anew with each scene, question and step. */
export function scrollToNews(me, before) {
  const scene = chooseOwnScene(me);
  const sceneBefore = chooseOwnScene(before);
  const topic = findTopic(me, scene);
  if (scene !== sceneBefore || topic?.key !== findTopic(before, sceneBefore)?.key) scrollToTopic(topic);
}

/** A student's page on the projector, without its controls. */
export function ShownPage(state, me) {
  const purse = Purse(me, h("h1", { id: "name" }, me.name));
  return h("div", { id: "own", class: getTeamClass(me) }, purse, Network(state, me, SHOWN_CHAIN_PX), OwnPayments(me));
}

const getTeamClass = ({ game }) => game && `team-${game.team.toLowerCase()}`;
