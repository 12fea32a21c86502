"""A lesson as a web page. It leaves the same bookmarks and saves as in the terminal, so either can continue it."""

import math
import sys
import time
from functools import partial
from typing import TYPE_CHECKING, Any, Final

from app.lessons.actions import Plan, parse_actions
from app.lessons.answers import roll
from app.lessons.catalogue import find_lesson_of
from app.lessons.glossary import find_entries, find_terms
from app.lessons.hints import iter_entries
from app.lessons.lesson import Question, Step
from app.lessons.links import LESSON_KEY, read_assignment
from app.lessons.marks import (
    build_hint_mark,
    build_review_mark,
    build_shown_mark,
    compute_independence,
    find_review_answer,
)
from app.lessons.playground import RULES, Playground, act
from app.lessons.probe import Probe
from app.lessons.progress import Progress, encode_fields
from app.lessons.saving import save_lesson
from app.run.address_holders import get_person_name
from app.run.last_run import continue_document
from app.run.session import SPEEDS, Session
from app.storage.saves import Saves
from app.timeline.captions import ANSWER, GUESS, build_caption
from app.web.history import find_attempt
from app.web.page_run import PageRun, Values
from app.web.payments import list_payments
from app.web.scene import build_scene
from app.web.step_form import build_actions, build_form, is_offered, is_plain_payment
from chain.errors import ChainroomError, CommandRefused, InvalidTransaction
from chain.node.transaction_records import TransactionRecord
from chain.replay import Bookmark, record
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.double_spend_attack import get_people
from chain.units import SECOND, TimeUs

if TYPE_CHECKING:
    from app.web.transactions import BlockContents

EXPLORERS: Final = ("go.chain", "go.contracts")
"""A step that opens one of these views in the program lists the newest transactions on its page."""
SECONDS_A_TICK: Final = 200
"""Virtual seconds in which goals are checked per tick."""
SLICE_S: Final = 0.04
"""Longest time for a tick. A slow device then runs below the chosen speed."""
MIN_ANIMATED_US: Final = 2 * SECOND
"""Real time between blocks below which each one's animation would be cut short by the next."""
MAX_NAMED_NODES: Final = 16
REPLY: Final = "reply"
"""The field for an answer that is read off a playground."""


class WebLesson(PageRun):
    """Continues the newest attempt at a lesson, or begins one.

    Its stages are ``guess``, then ``step`` and ``reached`` for each step, then ``review`` and ``summary``.
    """

    def __init__(self, target: str, saves: Saves) -> None:
        """``target`` is what follows ``#lesson=`` in a link. Raises ChainroomError."""
        self._assignment = read_assignment(f"{LESSON_KEY}{target}")
        self._saves = saves
        self._save_name = ""
        self._revision = 0
        """Changes when the page has to replace what the playground's fields contain."""
        self._saved: object = None
        """The number of commands and the bookmarks when the run was last saved."""
        try:
            document = saves.read(find_attempt(saves, self._assignment))
            self._open(continue_document(document, lambda _: None, sys.maxsize))
        except ChainroomError:  # there is none, or the program says what is wrong with it
            self.on_restart({})

    def _open(self, session: Session) -> None:
        self.session = session
        session.is_playing = False
        self.progress = Progress(find_lesson_of(session.simulation), session.simulation)
        self.progress.resume(session.bookmarks)
        self._seen = len(self.progress.reached)
        """The number of steps that the learner has gone on from."""
        self._outcome = ""
        self._hints = 0
        self._begin_step()

    def _begin_step(self) -> None:
        self._pending: list[tuple[TimeUs, Plan]] = []
        self._playground: Playground | None = None
        self._fields: dict[str, str] = {}
        self._revision += 1
        self._is_started = False
        self.session.due_us = None
        if not self.progress.is_done:
            self._is_started = bool(self.progress.step.do or self.progress.step.show) and bool(self._list_commands())
            self._playground = self.progress.playground if is_offered(self.progress.step) else None
        if self._playground is not None:
            usual = {box.key: box.value for box in self._playground.boxes}
            is_puzzle = self.progress.step.is_puzzle
            self._fields = self.progress.build_boxes(self.world, self.session.now_us) if is_puzzle else usual
        self._given = dict(self._fields)

    @property
    def stage(self) -> str:
        """What the page shows."""
        bookmarks = self.session.bookmarks
        if not self._get_guess() and not self.progress.reached:
            return "guess"
        if self._seen < len(self.progress.reached):
            return "reached"
        if not self.progress.is_done:
            return "step"
        return "review" if self.progress.lesson.review and not find_review_answer(bookmarks) else "summary"

    def _get_guess(self) -> str:
        names = (mark.name for mark in self.session.bookmarks)
        return next((name.removeprefix(GUESS) for name in names if name.startswith(GUESS)), "")

    def _list_commands(self) -> list[TimeUs]:
        """Return when commands were given during the current step, newest first."""
        probe = self.progress.build_probe(self.world, TimeUs(self.session.now_us + 1))
        return [time_us for time_us, _ in probe.iter_commands()]

    # Time ------------------------------------------------------------------------------------------------------------

    def tick(self, elapsed_s: float) -> None:
        """Let real time pass, perform the actions that are due, and note completed steps."""
        session = self.session
        deadline_s = time.perf_counter() + SLICE_S
        parts = max(1, math.ceil(elapsed_s * session.speed))  # of a virtual second at most, so no goal is overrun
        for _ in range(parts):
            super().tick(elapsed_s / parts)
            if self.stage == "step" and not session.is_busy:
                self._perform_due()
                self._advance()
            if not session.is_playing or time.perf_counter() > deadline_s:
                return

    def _perform_due(self) -> None:
        session = self.session
        while self._pending and self._pending[0][0] <= session.now_us:
            _, plan = self._pending.pop(0)
            for command in plan(session.simulation):
                session.settle()
                try:
                    session.submit(command)
                except InvalidTransaction:  # a result of the experiment, which the run records
                    if is_plain_payment(self.progress.step):
                        raise
        session.due_us = self._pending[0][0] if self._pending else None

    def _advance(self, *answers: Bookmark) -> None:
        progress = self.progress
        before = len(progress.reached)
        for _ in range(SECONDS_A_TICK):  # one by one, to stop at the end of the step
            progress.advance(self.world, answers, 1)
            if len(progress.reached) > before or progress.setback or progress.is_up_to_date(self.world):
                break
        if len(progress.reached) > before or progress.setback:
            self.session.is_playing = False
            self._pending = []
        if mark := progress.build_retry_mark():
            self._add_mark(mark)
        if len(progress.reached) > before:
            self._outcome = progress.describe_reached(self.world, before)
            self._add_mark(progress.reached[-1])

    def _start(self, actions: list[str]) -> None:
        """Perform actions, each at its time, and start the clock. Raises ChainroomError if the first is refused."""
        plans = sorted(parse_actions(actions), key=lambda action: action[0])
        session = self.session
        session.settle()
        session.simulation.run_until(TimeUs(session.now_us + 1))  # so that the run can return to before the commands
        session.go_live()
        self._pending = [(TimeUs(session.now_us + after_us), plan) for after_us, plan in plans]
        try:
            self._perform_due()
        except ChainroomError:
            self._pending = []
            raise
        self._is_started = True
        session.speed = self.progress.step.speed or session.speed
        session.is_playing = True

    # What the learner does -------------------------------------------------------------------------------------------

    def act(self, action: str, values: Values) -> None:
        """Ignore an action that was meant for an earlier stage, such as the second of a double tap."""
        stage = {"guess": "guess", "continue": "reached", "review": "review", "restart": "summary"}.get(action, "step")
        if stage == self.stage:
            super().act(action, values)

    def on_guess(self, values: Values) -> None:
        """Note the guess."""
        answer = self.progress.lesson.question.answers[int(values["answer"])]
        self._add_mark(Bookmark(self.progress.begin_us, f"{GUESS}{answer}"))

    def on_review(self, values: Values) -> None:
        """Note the answer to the last question."""
        review = self.progress.lesson.review
        assert review is not None
        self._add_mark(build_review_mark(self.progress.begin_us, review, int(values["answer"])))

    def on_continue(self, values: Values) -> None:
        """Go on from a completed step."""
        self._seen = len(self.progress.reached)
        self._hints = 0
        self._begin_step()

    def on_restart(self, values: Values) -> None:
        """Begin a new attempt. Earlier ones stay saved."""
        simulation: Any = self._assignment.build_start()
        self._save_name = ""
        self._open(Session(simulation, simulation.scenario.view.speed, cursor_us=simulation.now_us))

    def on_retry(self, values: Values) -> None:
        """Return to just before the current step's first command."""
        times = self._list_commands()
        since_us = self.progress.since_us
        self.session.seek(max(since_us, times[-1] - 1) if times else since_us)
        branch = self.session.branch()
        branch.parent = None
        while branch.catch_up_us is not None:
            branch.tick(0)
        hints = self._hints
        self._open(branch)
        self._hints = hints
        if self._save_name:
            self._saves.write(self._save_name, record(branch.simulation, tuple(branch.bookmarks)), overwrite=True)

    def on_faster(self, values: Values) -> None:
        """Let time pass faster."""
        self.session.speed = next((speed for speed in SPEEDS if speed >= 2 * self.session.speed), SPEEDS[-1])
        self.session.is_playing = True

    def on_type(self, values: Values) -> None:
        """Take what the playground's fields contain."""
        self._fields |= {key: value for key, value in values.items() if key in self._fields}

    def on_press(self, values: Values) -> None:
        """Press a button of the playground."""
        assert self._playground is not None
        self.on_type(values)
        dice = partial(roll, self.session.simulation.seed)
        self._set_fields(act(self._playground.key, values["button"], self._get_values(), dice))

    def _get_values(self) -> dict[str, str]:
        return self._fields | {RULES: str(self.session.simulation.rules_version)}

    def _set_fields(self, fields: Values) -> None:
        self._fields |= fields
        self._given = dict(self._fields)
        self._revision += 1

    def on_submit(self, values: Values) -> None:
        """Judge an answer, or perform the step's actions with the learner's values. Raises ChainroomError."""
        step = self.progress.step
        self.on_type(values)
        if step.is_puzzle:
            fields = self._fields if self._playground else dict(values)
            step.read_values(fields)  # says what is wrong with a field
            self._answer(encode_fields(fields), fields)
        elif self.progress.is_asked:
            self._answer(values.get(REPLY, ""), {})
        elif not self._is_started:
            self._start(build_actions(step, values))

    def _answer(self, text: str, fields: dict[str, str]) -> None:
        step = self.progress.step
        self._advance(self.progress.mark(self.session.now_us, f"{ANSWER}{text}"))
        if self.stage == "step":
            reason = self.progress.describe_setback(self.world, self.session.now_us, step.read_values(fields))
            raise CommandRefused("lesson/answer", reason or "That doesn't solve it yet.")

    def _list_hints(self) -> list[str]:
        """Return the step's hints. The last one has the values, except in a challenge, which has no recipe."""
        progress = self.progress
        entries = []
        if progress.lesson.kind == "lesson" and is_offered(progress.step):
            solution = progress.fill_templates(progress.step.solution, self.world, self.session.now_us)
            entries = [entry.replace("Press Enter.", "").strip() for entry in iter_entries(progress, solution)]
        recipe = " ".join(filter(None, entries))
        return [*progress.step.hints, recipe] if recipe else [*progress.step.hints]

    def on_hint(self, values: Values) -> None:
        """Show the next hint."""
        self._hints += 1
        self._add_mark(build_hint_mark(self.progress.begin_us, self._seen + 1))

    def on_show(self, values: Values) -> None:
        """Perform the step's own solution."""
        self._add_mark(build_shown_mark(self.progress.begin_us, self._seen + 1))
        if not self.progress.is_asked:
            self.on_retry({})
            self._start(self.progress.list_solving_actions(self.world, self.session.now_us))
            return
        if self._playground is not None and self.progress.step.is_puzzle:
            self._set_fields(self.progress.fill_values(self.progress.step.solution, self.world, self.session.now_us))
        self._answer(self.progress.choose_answer(self.world, self.session.now_us), self._fields)

    # Saving ----------------------------------------------------------------------------------------------------------

    def _add_mark(self, mark: Bookmark) -> None:
        if mark not in self.session.bookmarks:
            self.session.replace_bookmark(None, mark)
            self.save()

    def save(self) -> None:
        """Save the run if the learner has changed it."""
        session = self.session
        if not session.bookmarks or session.changes == self._saved:
            return
        self._save_name = save_lesson(self._saves, session, self._save_name)
        self._saved = session.changes

    # What the page shows ---------------------------------------------------------------------------------------------

    def describe(self) -> dict[str, Any]:
        """Return the stage with its texts, and the network."""
        lesson = self.progress.lesson
        stage = self.stage
        view: dict[str, Any] = {
            "name": lesson.name,
            "title": lesson.title,
            "idea": lesson.idea,
            "needs_program": not all(map(is_offered, lesson.step)),
            "stage": stage,
            "number": self._seen + 1,
            "count": len(lesson.step),
            "is_playing": self.session.is_playing,
        }
        if stage == "summary":
            return view | {"summary": self._describe_summary()}
        question = lesson.review if stage == "review" and lesson.review else lesson.question
        view["question"] = {"ask": question.ask, "answers": question.answers}
        if stage in ("step", "reached"):
            step = lesson.step[self._seen]
            view |= {"step": self._describe_step(step), "terms": _explain_terms(f"{step.text} {step.task}")}
        return view | self._describe_network()

    def _describe_step(self, step: Step) -> dict[str, Any]:
        is_open = self.stage == "step"
        hints = self._list_hints() if is_open and self._hints else []
        has_form = is_open and is_offered(step) and not self._is_started and self._playground is None
        return {
            "text": step.text,
            "task": step.task,
            "happened": "" if is_open else self._outcome,
            "setback": self.progress.setback,
            "hints": hints[: self._hints],
            "has_more_hints": self._hints < len(hints) if hints else bool(step.hints or step.solution),
            "needs_program": not is_offered(step),
            "can_retry": self._is_started and bool(step.do or step.show),
            "form": build_form(self.progress.fill_step(self.world), self._list_recipients()) if has_form else None,
            "playground": self._playground and self._describe_playground(self._playground, step),
            "blocks": self._list_contents() if step.opens in EXPLORERS and not self.session.is_playing else [],
        }

    def _list_contents(self) -> "list[BlockContents]":
        from app.web.transactions import list_contents

        return list_contents(Probe(self.world, self.progress.since_us, self.session.now_us, self.progress.begin_us, {}))

    def _list_recipients(self) -> list[str]:
        """Return the names of the simulated people. The learner is the last of them."""
        names = map(get_person_name, range(len(get_people(self.world)) - 1))
        return [name for name in names if " " not in name]

    def _describe_playground(self, playground: Playground, step: Step) -> dict[str, Any]:
        return {
            "title": playground.title,
            "revision": self._revision,
            "boxes": [box._replace(value=self._given[box.key])._asdict() for box in playground.boxes],
            "buttons": playground.buttons,
            "lines": [line._asdict() for line in playground.compute(self._get_values())],
            "has_reply": not step.is_puzzle,
        }

    def _find_payment(self) -> TransactionRecord | None:
        """Return the transaction of the latest command, if it has sent one."""
        history = self.world.history
        index = next(reversed(history.commands), None)
        if index is None or not isinstance(history.commands[index], SubmitTransaction | RequestCoins):
            return None
        at_us = history.records[index].time_us
        return next(reversed(self.world.transactions.get_recent(at_us - 1, at_us)), None)

    def _describe_network(self) -> dict[str, Any]:
        world = self.world
        now_us = self.session.now_us
        payment = self._find_payment()
        payments = list_payments(world, now_us, 0, get_people(world)[-1].address) if payment else []
        nodes = range(world.node_count) if world.node_count <= MAX_NAMED_NODES else ()
        bare = Session(self.session.simulation, self.session.speed, cursor_us=now_us)  # bookmarks would be captions
        bare.own_from = self.session.own_from
        return {
            "scene": build_scene(world, now_us, payment),
            "is_hurried": world.consensus.rules.interval_us / self.session.speed < MIN_ANIMATED_US,
            "names": {node: f"n{node:02d}" for node in nodes},
            "caption": build_caption(bare),
            "payments": payments[:2],
        }

    def _describe_summary(self) -> dict[str, Any]:
        lesson = self.progress.lesson
        bookmarks = self.session.bookmarks
        answers = lesson.question.answers
        guess = answers.index(self._get_guess()) if self._get_guess() in answers else None
        return {
            "mark": compute_independence(bookmarks),
            "guess": _describe_result(lesson.question, guess),
            "review": lesson.review and _describe_result(lesson.review, find_review_answer(bookmarks) - 1),
            "background": lesson.background,
        }


def _describe_result(question: Question, own: int | None) -> dict[str, Any]:
    texts = {"ask": question.ask, "answers": question.answers, "reveal": question.reveal}
    return texts | {"right": question.right - 1, "own": own}


def _explain_terms(text: str) -> list[dict[str, str]]:
    return [find_entries(term)[0]._asdict() for _, _, term in find_terms(text)]
