// A student's task, opened from its cell at the desk. It draws what app/web/desk_answer.py describes.
import { byId, h } from "../components/dom.js";
import { Figures } from "../components/figures/index.js";
import { Button, Problem } from "./desk-parts.js";
import { chooseAtDesk } from "./engine.js";
import { Asked, Outcome } from "./figure-step.js";

/** @import {State} from "./state.js" */

export function openTask(/** @type {number} */ submission) {
  chooseAtDesk({ opened: submission });
  byId("desk-answer").showModal();
}

function Panel(id, heading, step, words = Outcome(step)) {
  return h("section", { id }, h("h3", null, heading), words, Figures({ figures: step.figures }));
}

function Task({ asked, answered, solved }) {
  return h(
    "div",
    { class: "desk-panels" },
    Panel("desk-asked", "The question", asked, Asked(asked)),
    Panel("desk-answered", "The student's answer", answered),
    solved && Panel("desk-solved", "The solution", solved),
  );
}

/** @param {State["desk"]} desk */
export function OpenedTask({ choices, view: { opened, results, problems } }) {
  const row = results.rows.find(({ cells }) => cells.some(({ submission }) => submission === choices.opened));
  const task = opened?.submission === choices.opened && opened;
  const heading = [h("bdi", { translate: "no" }, row?.student), task && ` · ${task.title}`];
  return h(
    "dialog",
    { id: "desk-answer", "aria-labelledby": "desk-answer-title", onclose: () => chooseAtDesk({ opened: null }) },
    h(
      "div",
      { class: "desk-heading" },
      h("h2", { id: "desk-answer-title" }, h("span", null, heading)),
      Button("Close", () => byId("desk-answer").close()),
    ),
    task ? Task(task) : Problem(problems.opened) || h("p", { role: "status" }, "Replaying the task…"),
  );
}
