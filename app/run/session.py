"""The run on screen: its identity, and what the user does to it. Only the session changes the simulation.

It inherits its cursor from cursor.py and its clock from playback.py. Continuing from a past moment creates a branch.
"""

from collections.abc import Callable, Sequence
from functools import partial

import msgspec
from msgspec import field
from msgspec.structs import replace

from app.base.commands import NOW_KEY, name_key
from app.base.models import ExperimentResult
from app.run.bookmarks import Bookmarks
from app.run.class_messages import Answer, Asked
from app.run.cursor import SPEEDS
from app.run.destroying import Request
from app.run.lesson_records import read_record
from app.run.playback import SLICE_S, Playback
from app.run.snapshots.rebuilding import rebuild
from app.run.tag import RunTag
from app.run.work import RESULT, name_bookmarks, name_part
from chain.errors import CommandRefused, InvalidTransaction, SimulationFailed
from chain.replay import Bookmark
from chain.simulation import payees
from chain.simulation.commands import Command, DoubleSpend, MineBlock, RequestCoins, SetPayee, SubmitTransaction
from chain.simulation.simulation import Failure, Simulation
from chain.snapshot import Report, ignore_progress
from chain.trace.model import FAILED
from chain.units import TimeUs

__all__ = ["FOUND", "SPEEDS", "Answer", "Asked", "Session"]

FOUND = "is_found"
"""The value of a bookmark that the program has set for something that it noticed in the run."""
_BRANCH = name_key("run.branch")
PAST = f"You are looking at the past. Press esc, then {NOW_KEY}, to return to the present, or {_BRANCH} to branch here."
REPLAY = f"This is a replay. Press esc, then {_BRANCH}, to branch here and try again."


class Session(Playback):
    """An open run, which takes commands and can be saved and branched."""

    parent: Session | None = None
    """The future that this one branched from."""
    tag: RunTag = field(default_factory=RunTag)
    saved_changes: tuple[int, list[Bookmark]] = field(default_factory=lambda: (0, []))
    """``changes`` when the run was last read from the disk or written to it."""
    has_unsaved_captions: bool = False
    """Whether the user has changed the bookmarks of a replay, and no save has that yet."""
    scheduled: tuple[str, ...] = ()
    """The ids of the payments that were scheduled in this future (app/views/wallet/scheduled_payments.py)."""
    results: dict[str, ExperimentResult] = field(default_factory=dict)
    """Latest results of the Lab's experiments that are not recorded in the run, by title."""
    progress: dict[str, str] = field(default_factory=dict)
    """How far the running experiment has come, by title. It isn't saved: an experiment ends with the program."""
    class_name: str = ""
    """What the teacher calls the class that the tag refers to."""
    is_served: bool = False
    """Whether this program lets others join the run."""
    given_up: Request | None = None
    """What the user has asked for, if that ends the run without a save. Its journals then go too."""
    known_parts: set[str] = field(default_factory=set)
    """``list_parts`` when the run was last read or written."""
    is_story: bool = False
    """Whether the run is to be replayed from its start once it has been computed and checked."""
    asked: Asked | None = None
    """The question to answer, in a participant's terminal."""
    send: Callable[[msgspec.Struct], None] | None = None
    """Sends commands to the remote run that this one mirrors (app/terminal/participant.py). None for local runs."""
    own_node: int | None = None
    """The node of the participant who sends them."""
    away: str = ""
    """Why the remote run can't be followed at the moment, as a sentence, or empty."""
    is_copy: bool = False
    """Whether the run belongs to another program, whose commands and clock it follows."""
    has_own_account: bool = False
    """Whether the user has turned to an account of their own. Until then, a recording's future shows the story's."""
    own_from: int = -1
    """Position in the log of the first command that the user gave. By default, those so far are somebody else's."""

    def __post_init__(self) -> None:
        super().__post_init__()
        self.tag.is_visit |= self.replay is not None or bool(self.simulation.scenario.kind)
        self.known_parts = self.list_parts()
        if self.own_from < 0:
            self.own_from = len(self.simulation.log)

    @property
    def shown_bookmarks(self) -> Sequence[Bookmark]:
        """The bookmarks without the records of an assigned exam."""
        if any(guide.is_sealed for guide in self.guides):
            return [bookmark for bookmark in self.bookmarks if read_record(bookmark) is None]
        return self.bookmarks

    @property
    def has_applications(self) -> bool:
        """Whether simulated people use contracts. If not, the modules about them need not be imported."""
        return bool(self.simulation.scenario.application)  # type: ignore[attr-defined]  # built from a scenario

    @property
    def has_story(self) -> bool:
        """Whether it has a story: that of an application, or of a private or hybrid chain."""
        return self.has_applications or not self.simulation.world.access.is_public

    @property
    def first_view(self) -> str:
        """Name of the view that shows what the run is about: for a recording of a double spend, both chains."""
        entries = self.replay.document.commands if self.replay is not None else ()
        return "chain" if any(isinstance(entry.command, DoubleSpend) for entry in entries) else "network"

    @property
    def is_failure(self) -> bool:
        """Whether the tester of protocols has printed the run, because it went wrong."""
        return self.simulation.scenario.name.startswith(FAILED)

    @property
    def is_lesson(self) -> bool:
        """Whether the run belongs to a lesson."""
        return self.simulation.scenario.kind == "lesson"

    # Saving -----------------------------------------------------------------------------------------------------------

    @property
    def changes(self) -> tuple[int, list[Bookmark]]:
        """The number of commands and the bookmarks: what the user has changed."""
        return len(self.simulation.log), list(self.bookmarks)

    def stamp(self) -> RunTag:
        """Return the tag for a state of the run that is about to be written."""
        self.tag.revision += 1
        parts = self.list_parts()
        self.tag.dropped = tuple(sorted(self.known_parts.union(self.tag.dropped) - parts))
        self.known_parts = parts
        is_in_past = not self.is_live and not self.tag.class_id  # a class always returns to its present
        return replace(self.tag, cursor_us=self.cursor_us if is_in_past else None, speed=self.speed)

    def list_parts(self) -> set[str]:
        """Return the parts of the run's work that can be edited or removed."""
        return name_bookmarks(self.bookmarks) | {name_part(RESULT, text) for text in self.encode_results()}

    def encode_results(self) -> list[str]:
        """Return ``results`` as they are saved."""
        return [msgspec.json.encode(result).decode() for result in self.results.items()]

    # Inputs -----------------------------------------------------------------------------------------------------------

    def explain_not_live(self) -> str:
        """Return why nothing can be done at the cursor, and the way on; empty in the present of a live run."""
        if self.replay is not None:
            return REPLAY
        return "" if self.is_live else PAST

    def submit(self, command: Command) -> bytes:
        """Apply a command now, and return the ID of its transaction, if any.

        Raises CommandRefused, also in the past or during a replay, and InvalidTransaction if a node refuses the
        transaction, which the run records. Raises SimulationFailed after undoing a command in which the engine failed.
        A long event continues during the next ticks (``is_busy``).
        """
        if self.replay is not None:
            raise CommandRefused("session/replay", f"this is a replay: press {_BRANCH} to branch here and try it")
        if not self.is_live:
            raise CommandRefused("session/past", PAST)
        if isinstance(command, MineBlock) and not self.simulation.world.consensus.rules.proposes_on_demand:
            # Its key is hidden then, so it must not reach an agent.
            raise CommandRefused("command/propose", "under this protocol nobody can propose a block out of turn")
        if isinstance(command, SetPayee) and command.address is not None and (reason := self.explain_no_payee()):
            raise CommandRefused(payees.RULE, reason)
        if self.send is not None:
            self.send(command)  # the result arrives later
            return b""
        if self._job is not None:
            raise CommandRefused("session/busy", "contract code is still being executed: try again in a moment")
        if self.catch_up_us is not None:
            raise CommandRefused("session/branch", "the branch is still being computed: try again in a moment")
        earlier = self.failure
        if any(bookmark.time_us == self.now_us for bookmark in self.bookmarks):
            self._complete_moment(TimeUs(self.now_us + 1))  # a bookmark shows all commands of its microsecond
        with self._surviving_failure():
            if isinstance(command, SubmitTransaction | RequestCoins):  # these run no code, and their result is needed
                self.simulation.submit(command)
            else:
                self._work(partial(self.simulation.submit, command), SLICE_S)
        self.check_commands(earlier)
        self.bookmarks.slide = None
        self.has_own_account |= isinstance(command, SubmitTransaction | RequestCoins | SetPayee)
        if self._job is not None:  # the latest record may be an earlier command's
            return b""
        record = self.simulation.history.records[-1]
        if record.kind == "refused-transaction":
            raise InvalidTransaction(record.rule, record.recorded, sentence=record.reason)
        return record.subject

    def explain_no_payee(self) -> str:
        """Return why nobody may mine into a wallet in this run; empty if the user may."""
        if self.is_lesson:
            return "to keep marks fair, you can't mine into your wallet in a lesson"
        is_shared = self.send is not None or self.is_served
        return payees.IN_CLASS if is_shared else payees.explain_no_payee(self.simulation.world)

    def _complete_moment(self, time_us: TimeUs) -> None:
        """Handle all events up to a time. Not in a lesson, whose records and grading need the times of its actions."""
        if self.is_lesson:
            return
        with self._surviving_failure():
            self.simulation.run_until(time_us)
        self.cursor_us = self.now_us

    def check_commands(self, earlier: Failure | None) -> None:
        """Raise SimulationFailed if a command has failed since ``failure`` had this value."""
        if self.failure is not None and self.failure is not earlier and self.failure.entry is not None:
            raise SimulationFailed(f"this had no effect: {self.failure.describe()}")

    def bookmark(self, name: str, at_us: TimeUs | None = None) -> Bookmark:
        """Bookmark a moment, by default the one under the cursor."""
        if at_us is None and self.is_at_work and not (self.is_busy or self.is_copy or self.simulation.failure):
            self._complete_moment(self.now_us)  # a pause may lie between events of one microsecond, but a slide can't
        bookmark = Bookmark(self.cursor_us if at_us is None else at_us, name)
        self.bookmarks.add(bookmark)
        return bookmark

    # Branches ---------------------------------------------------------------------------------------------------------

    def branch(self, run: Simulation | None = None, at_us: TimeUs | None = None) -> Session:
        """Return a new future that continues from a moment, by default the cursor. This session is only paused.

        ``run`` is a simulation built in advance. The run is recomputed up to there, over several ticks if needed.
        """
        self.settle()
        at_us = self.cursor_us if at_us is None else at_us
        other = Session(run or self.build_branch(at_us), self.speed, self.is_playing, clock=self.clock, parent=self)
        other.tag = self.tag.derive(branched_us=at_us)
        other.own_from = min(self.own_from, sum(entry.time_us <= at_us for entry in self.simulation.log))
        other.bookmarks = Bookmarks(self.bookmarks.list_until(at_us))
        other.catch_up_us = at_us
        self.is_playing = False
        other.checkpoints = self.checkpoints.copy_until(at_us)
        other.tick(0)
        return other

    def build_branch(self, at_us: TimeUs, report: Report = ignore_progress) -> Simulation:
        """Return a simulation that reproduces this run up to a given time, once it has been run that far.

        It may take seconds for a long run, so a thread can do it while this run is paused.
        """
        return rebuild(self.simulation, self.checkpoints, at_us, report)

    def build_branch_before(self, kept: int, report: Report = ignore_progress) -> Simulation:
        """Return the same for the moment of a command, but with only the ``kept`` ones before it."""
        log = self.simulation.log
        run = self.build_branch(TimeUs(log[kept].time_us - 1), report)
        run.feed(log[:kept])
        return run

    def stop_computing(self) -> None:
        """Give up ``awaited_us``, and pause where the run is now."""
        if self.catch_up_us is not None:
            self.settle()
            self.simulation.feed([])
            self.own_from = min(self.own_from, len(self.simulation.log))
            self.catch_up_us = self.check = None
        self.is_playing = False
        self.seek(self.now_us)
