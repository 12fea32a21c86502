"""A lesson as a web page: it passes on what the visitor does, saves the run, and adds the network to the lesson."""

import sys
from functools import lru_cache
from typing import TYPE_CHECKING, Any, Final

import msgspec

from app.base.formatting import name_simulated
from app.base.storage.saves import Saves
from app.course import gestures
from app.course.catalogue import find_lesson_of
from app.course.driver import LessonRun, Stage
from app.course.glossary import find_entries, find_terms
from app.course.history import SavedAttempt, gather_attempt, read_attempts
from app.course.homework.links import LESSON_KEY, read_assignment, resume_assignment
from app.course.points import compute_score
from app.course.probe import Probe
from app.course.progress import Progress
from app.course.saving import can_replace, save_lesson
from app.course.view import describe
from app.course.wording import Reader
from app.figures.model import Figure
from app.run.destroying import Request, replace_save
from app.run.saves.last_run import continue_document
from app.run.saves.starting import record_session
from app.run.session import SPEEDS, Session
from app.timeline.captions import build_caption
from app.timeline.headlines import find_shown_story
from app.web.history import read_visits
from app.web.page_run import PageRun, Values
from app.web.payments import list_payments
from app.web.scene import build_scene
from app.web.web_set import find_begun_as, find_list, find_onward
from chain.errors import ChainroomError
from chain.node.transaction_records import TransactionRecord
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.double_spend_attack import get_people
from chain.units import SECOND
from chain.work import Job, finish

if TYPE_CHECKING:
    from app.web.transactions import BlockContents

EXPLORERS: Final = ("go.chain", "go.contracts")
"""A step that opens one of these views in the program lists the newest transactions on its page."""
MIN_ANIMATED_US: Final = 2 * SECOND
"""Real time between blocks below which each one's animation would be cut short by the next."""
MAX_NAMED_NODES: Final = 16
STAGES: Final = {
    "start": ("story",),
    "guess": ("story", "guess"),
    "touch": ("step", "reached"),
    "continue": ("rule", "reached"),
    "review": ("review",),
    "restart": ("summary",),
    "drag_story": ("guess", "rule", "step", "reached", "review"),
}
"""The stages that an action belongs to, unless that is only a step."""


class PageStory(msgspec.Struct):
    """What the page shows of the run's story."""

    headline: str
    caveat: str
    figures: tuple[Figure, ...]
    """At most one, which takes the map's place."""


class WebLesson(PageRun):
    """Continues the furthest attempt at a lesson, or begins one."""

    is_for_files = True
    """Whether its run is saved."""

    def __init__(self, target: str, saves: Saves, *, is_prepared_later: bool = False) -> None:
        """``target`` is what follows ``#lesson=`` in a link. Raises ChainroomError."""
        self._link = f"{LESSON_KEY}{target}"
        self._assignment = read_assignment(self._link)
        self._saves = saves
        self._save_name = ""
        self._saved: object = None
        """The number of commands and the bookmarks when the run was last saved."""
        self._list = find_list(self._link, self._assignment)
        self._begun_as = ""
        if not is_prepared_later:
            finish(self.prepare())

    def _list_attempts(self) -> list[SavedAttempt]:
        return read_attempts(self._saves)

    def prepare(self) -> Job[None]:
        """Compute the run that the page begins with. Raises ChainroomError."""
        attempts = self._list_attempts()
        self._assignment = resume_assignment(self._link, attempts)
        self._begun_as = find_begun_as(attempts, self._assignment.student)
        try:
            document = self._saves.read(gather_attempt(self._saves, attempts, *self._assignment))
            self._open(continue_document(document, lambda _: None, sys.maxsize))
        except ChainroomError:  # there is none, or the program says what is wrong with it
            start = yield from self._assignment.prepare_next_start(attempts)
            self._begin(start)

    def _begin(self, simulation: Any) -> None:
        self._save_name = ""
        self._open(Session(simulation, simulation.scenario.view.speed, cursor_us=simulation.now_us))

    def _open(self, session: Session) -> None:
        self.session = session
        session.is_playing = False
        self.progress = Progress(find_lesson_of(session.simulation), session.simulation, Reader.PAGE)
        self.run = LessonRun(session, self.progress, is_for_files=self.is_for_files)
        self._bookmarks = tuple(session.bookmarks)
        self._figures: list[Figure] = []
        """Those that the page shows, until the next action. A gesture then needs only the next ones to be computed."""
        self._story_index = 0
        """Where the story's figure has been dragged to."""
        self._way_on: dict[str, Any] = {}
        """Where the lesson leads, once it is over."""
        self.run.follow()

    @property
    def stage(self) -> Stage:
        """What the page shows."""
        return self.run.stage

    @property
    def has_map(self) -> bool:
        return not all(step.figure for step in self.run.lesson.step)

    def tick(self, elapsed_s: float) -> None:
        """Let real time pass."""
        super().tick(elapsed_s)
        if not self.session.is_busy:
            self.run.advance()
            self._keep_records()

    # What the learner does -------------------------------------------------------------------------------------------

    def act(self, action: str, values: Values) -> None:
        """Ignore an action that was meant for an earlier stage, such as the second of a double tap."""
        if self.stage in STAGES.get(action, ("step",)):
            try:
                super().act(action, values)
            finally:
                self._figures = []
                self._keep_records()

    def on_start(self, values: Values) -> None:
        """Leave the story."""
        self.run.start()

    def on_guess(self, values: Values) -> None:
        """Note the guess."""
        self.run.guess(int(values["answer"]))

    def on_review(self, values: Values) -> None:
        """Note the answer to the last question."""
        self.run.review(int(values["answer"]))

    def on_continue(self, values: Values) -> None:
        """Go on from the rule, or from a completed step."""
        self.run.go_on()

    def on_restart(self, values: Values) -> None:
        """Begin a new attempt. Earlier ones stay saved."""
        self._begin(self._assignment.build_start())

    def on_retry(self, values: Values) -> None:
        """Leave a wrong answer, or return to the beginning of the step."""
        if self.progress.objection:
            self.run.return_to_task()
        else:
            self.run.go_back()

    def on_faster(self, values: Values) -> None:
        """Let time pass faster."""
        self.session.speed = next((speed for speed in SPEEDS if speed >= 2 * self.session.speed), SPEEDS[-1])
        self.session.is_playing = True

    def on_type(self, values: Values) -> None:
        """Take what the playground's fields contain."""
        self.run.enter(values)

    def on_press(self, values: Values) -> None:
        """Press a button of the playground."""
        self.run.enter(values)
        self.run.press(values["button"])

    def on_submit(self, values: Values) -> None:
        """Press the step's button. Raises ChainroomError."""
        self.run.commit(values)

    def on_touch(self, values: Values) -> None:
        """Use a control of the step's figures. Raises ChainroomError."""
        control = gestures.find_control(self._figures or gestures.list_figures(self.run), values["control"])
        if control is not None:  # it may have gone, as for the second of a double tap
            gestures.use(self.run, control, values["value"])

    def on_commit(self, values: Values) -> None:
        """Press the button below the figures. Raises ChainroomError."""
        if not (self.progress.setback or self.run.is_task_over):
            gestures.press(self.run)

    def on_drag_story(self, values: Values) -> None:
        """Drag through the figures of the run's story."""
        self._story_index = int(values["value"])

    def on_hint(self, values: Values) -> None:
        """Show the next hint."""
        self.run.hint()

    def on_show(self, values: Values) -> None:
        """Perform the step's own solution."""
        self.run.show()

    # Saving ----------------------------------------------------------------------------------------------------------

    def _keep_records(self) -> None:
        """Save the run after each new record. A run that has gone back replaces its own save."""
        session = self.run.session
        if session is not self.session:
            self.session = session
            if self._save_name and can_replace(self._saves, self._save_name, session):
                replace_save(self._saves, self._save_name, record_session(session), Request.RETRY)
        if session.bookmarks != self._bookmarks:
            self._bookmarks = tuple(session.bookmarks)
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
        """Return the driver's description, the terms of its step, and the network where the page shows it."""
        view = describe(self.run)
        page: dict[str, Any] = msgspec.to_builtins(view)
        page["list"] = self._list
        page["begun_as"] = self._begun_as
        if view.stage == "summary" or self.run.is_task_over:
            self._way_on = self._way_on or self._find_way_on()
            page |= self._way_on
        steps = self.run.lesson.step
        page["progress"] = self._describe_progress()
        if view.step is None:
            is_on_map = view.stage not in ("story", "summary") and not any(step.figure for step in steps)
        else:
            self._figures = view.step.figures
            page["terms"] = _explain_terms(f"{view.step.text} {view.step.task}")
            has_blocks = steps[view.number - 1].opens in EXPLORERS and not (view.is_playing or view.step.figures)
            page["step"]["blocks"] = self._list_contents() if has_blocks else []
            is_on_map = not (view.step.figures or view.step.playground)
        return page | self._describe_network() if is_on_map else page

    def _find_way_on(self) -> dict[str, Any]:
        lesson = self.run.lesson
        if self._list:
            return {"onward": find_onward(self._list, lesson, self._list_attempts(), is_hosted=not self.is_for_files)}
        return {"next": read_visits(self._saves, lesson.name).next}

    def _list_contents(self) -> list[BlockContents]:
        from app.web.transactions import list_contents

        return list_contents(Probe(self.world, self.progress.since_us, self.session.now_us, self.progress.begin_us, {}))

    def _describe_progress(self) -> dict[str, object]:
        """Return what a framed page tells its host, who may be anyone. docs/embedding.md promises these keys."""
        progress = self.progress
        score = compute_score(progress, self.run.records) if progress.has_points else None
        is_over = progress.is_done and (progress.lesson.review is None or self.stage == "summary")
        is_secret = progress.is_sealed and (progress.lesson.is_task or not is_over)  # a task's point is its verdict
        return {
            "lesson": progress.lesson.name,
            "steps_done": 1 if progress.is_sealed and self.run.is_task_over else len(progress.reached),
            "steps": len(progress.lesson.step),
            "points": score.points if score and not is_secret else None,
            "max_points": len(score.parts) if score else None,
            "is_complete": is_over or self.run.is_missed,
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
        session = self.session
        # bookmarks would be captions
        bare = Session(session.simulation, session.speed, is_playing=session.is_playing, cursor_us=now_us)
        bare.own_from = session.own_from
        story = self._describe_story(bare)
        caption = build_caption(bare)
        return {
            "scene": build_scene(world, now_us, payment),
            "is_hurried": world.consensus.rules.interval_us / self.session.speed < MIN_ANIMATED_US,
            "names": {node: name_simulated(world, node) for node in nodes},
            "run_story": story,
            "caption": "" if story is not None and caption == story.headline else caption,
            "payments": payments[:2],
        }

    def _describe_story(self, session: Session) -> PageStory | None:
        story = find_shown_story(session)
        if story is None:
            return None
        index = max(0, min(self._story_index, len(story.figures) - 1))
        return PageStory(story.headline, story.caveat, story.figures[index : index + 1])


@lru_cache(maxsize=1)
def _explain_terms(text: str) -> list[dict[str, str]]:
    return [find_entries(term)[0]._asdict() for _, _, term in find_terms(text)]
