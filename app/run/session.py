"""The run on screen. Only the session changes the simulation.

Live runs and replays share one model: a timeline that ends at *now*, and a cursor for the moment that screens show.
While following, ``cursor_us`` equals ``now_us``. Otherwise, everything is read from history. Continuing from a past
moment creates a branch. The simulation gets a slice of each tick, so it never blocks the interface.

Replays are computed ahead of the cursor, which stops at their end.

If the engine raises an exception, the session returns the run to its state just before, and pauses it (``failure``).
"""

import time
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from typing import Protocol

import msgspec
from msgspec import field
from msgspec.structs import replace

from app.base.commands import NOW_KEY, name_key
from app.base.models import ExperimentResult
from app.run.blocks.index import get_index
from app.run.bookmarks import Bookmarks
from app.run.destroying import Request
from app.run.engine_thread import Job
from app.run.lesson_records import read_record
from app.run.snapshots.checkpoints import Checkpoints
from app.run.snapshots.run_cache import iter_cached
from app.run.tag import RunTag
from app.run.work import RESULT, name_bookmarks, name_part
from chain.errors import CommandRefused, InvalidTransaction, SimulationFailed
from chain.ledger.block_run import runs_code
from chain.replay import Bookmark, Replay
from chain.simulation import payees
from chain.simulation.commands import Command, DoubleSpend, MineBlock, RequestCoins, SetPayee, SubmitTransaction
from chain.simulation.simulation import Failure, Simulation
from chain.simulation.unlogged_commands import may_have_strays
from chain.simulation.world import World
from chain.snapshot import Report, ignore_progress
from chain.trace.model import FAILED
from chain.units import NEVER, SECOND, TimeUs

SPEEDS = (0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 60, 100, 200, 500, 1000, 2000, 5000, 10_000)
BEGINNING = TimeUs(0)
FOUND = "is_found"
"""The value of a bookmark that the program has set for something that it noticed in the run."""
_BRANCH = name_key("run.branch")
PAST = f"You are looking at the past. Press esc, then {NOW_KEY}, to return to the present, or {_BRANCH} to branch here."
SLICE_S = 0.006
"""Time per tick for the simulation."""
AHEAD_S = 0.012
"""Time per tick for computing a replay ahead of the cursor."""
GUIDED_S = 0.03
"""Time per tick for the simulation and its guides together."""
LONGEST_TICK_S = 0.25
SLICE_EVENTS = 2
"""Events between checks of the clock. It is low because a block takes milliseconds and would delay key presses."""
CATCH_UP_S = 0.03
"""Time per tick for computing a branch."""
HEAVY_GAS = 1_000_000
"""Gas of pending contract calls above which blocks are executed in turns with the interface. Hostile code can take up
to 0.7 s per million gas."""


class Asked(msgspec.Struct, frozen=True):
    """A teacher's question to a class, as a participant's terminal receives it."""

    ask: str
    answers: tuple[str, ...]
    own: int | None
    """Index of the participant's answer."""
    right: int | None
    """Index of the right answer, once it is revealed; -1 if there is none."""
    reveal: str


class Answer(msgspec.Struct, frozen=True, tag_field="command", tag="answer"):
    """A participant's answer, which is not a part of the run."""

    choice: int = msgspec.field(name="place")
    """The index of the chosen answer. Released clients send it as ``place``."""
    ask: str = ""
    """The question, since the teacher may have asked another one by now."""


class Guide(Protocol):
    """Acts on a live run at moments of its own choice, however fast the clock is, as a lesson does."""

    @property
    def due_us(self) -> TimeUs | None:
        """The next moment at which it has to act, or None."""

    @property
    def is_sealed(self) -> bool:
        """Whether its lesson's records would give verdicts away."""

    def advance(self) -> None:
        """Act on the run as it is now. It may give commands, and stop the clock."""


class Session(msgspec.Struct, eq=False, dict=True):
    """A simulation, the cursor in its timeline, and the speed."""

    simulation: Simulation
    speed: float = 10.0
    """Virtual seconds per real second."""
    is_playing: bool = True
    cursor_us: TimeUs = BEGINNING
    """The moment that screens show, at most ``now_us``."""
    bookmarks: Bookmarks = field(default_factory=Bookmarks)
    reached_speed: float = 0.0
    """Actual speed, averaged over about a second."""
    replay: Replay | None = None
    """The replay being watched. None once the user continues from its end."""
    parent: "Session | None" = None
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
    class_name: str = ""
    """What the teacher calls the class that the tag refers to."""
    is_served: bool = False
    """Whether this program lets others join the run."""
    given_up: Request | None = None
    """What the user has asked for, if that ends the run without a save. Its journals then go too."""
    known_parts: set[str] = field(default_factory=set)
    """``list_parts`` when the run was last read or written."""
    clock: Callable[[], float] = time.perf_counter
    catch_up_us: TimeUs | None = None
    """Start of a branch while the run is still being recomputed up to there, or None."""
    check: Callable[[], None] | None = None
    """Checks that the branch has reached the expected state. Raises InvalidReplay."""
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
    due_us: TimeUs | None = None
    """Virtual time that the run must not pass until the caller sets a later one, or None."""
    guides: list[Guide] = field(default_factory=list)
    """A program that serves a class has two: its own lesson, and that of the class."""
    is_copy: bool = False
    """Whether the run belongs to another program, whose commands and clock it follows."""
    failure: Failure | None = None
    """The latest exception in the engine, which has paused the clock."""
    own_from: int = -1
    """Position in the log of the first command that the user gave. By default, those so far are somebody else's."""
    hurried_speed: float | None = None
    """The speed of a replay that hurries between its author's actions (app/timeline/director.py), or None."""
    slide_speed: float = 1.0
    """The speed on the way to ``bookmarks.slide``."""
    checkpoints: Checkpoints = field(default_factory=Checkpoints)
    _computed_from_us: TimeUs = BEGINNING
    """Where the run stood when ``awaited_us`` was set."""
    _target_us: float = 0.0
    _wanted_us: TimeUs = BEGINNING
    """Target of a seek in a replay that has not been computed that far yet."""
    _job: Job[object] | None = None
    """A long event that is in progress."""
    _weighed: tuple[tuple[World | None, int], int, int] = (None, 0), 0, 0
    """The world and its number of blocks, the transactions counted, and the gas of those that run code."""

    def __post_init__(self) -> None:
        self._computed_from_us = self.now_us
        self.tag.is_visit |= self.replay is not None or bool(self.simulation.scenario.kind)
        self.known_parts = self.list_parts()
        if self.own_from < 0:
            self.own_from = len(self.simulation.log)

    @property
    def now_us(self) -> TimeUs:
        """The latest virtual time computed."""
        return self.simulation.now_us

    @property
    def current_speed(self) -> float:
        """The speed at which the cursor moves."""
        return self.slide_speed if self.is_on_way else self.hurried_speed or self.speed

    @property
    def is_on_way(self) -> bool:
        """Whether the cursor has yet to reach the caption that the user has stepped to."""
        return self.bookmarks.slide is not None and self.cursor_us < self.bookmarks.slide.time_us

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

    @property
    def end_us(self) -> TimeUs:
        """The end of the timeline."""
        return self.now_us if self.replay is None else self.replay.document.end_us

    @property
    def shown_bookmarks(self) -> Sequence[Bookmark]:
        """The bookmarks without the records of an assigned exam."""
        if any(guide.is_sealed for guide in self.guides):
            return [bookmark for bookmark in self.bookmarks if read_record(bookmark) is None]
        return self.bookmarks

    @property
    def changes(self) -> tuple[int, list[Bookmark]]:
        """The number of commands and the bookmarks: what the user has changed."""
        return len(self.simulation.log), list(self.bookmarks)

    @property
    def is_live(self) -> bool:
        """Whether the cursor follows a live run."""
        return self.replay is None and self.cursor_us >= self.now_us

    @property
    def is_over(self) -> bool:
        """Whether the cursor is at the end of a replay. Continuing from there turns it into a live run."""
        return self.replay is not None and self.replay.is_finished and self.cursor_us >= self.now_us

    @property
    def is_busy(self) -> bool:
        """Whether a long event is in progress, or a failed one is not undone yet. Such a run can't be saved."""
        return self._job is not None or self.simulation.is_damaged

    @property
    def is_at_work(self) -> bool:
        """Whether commands are applied to the run on screen now."""
        return self.is_live and self.catch_up_us is None

    @property
    def is_at_rest(self) -> bool:
        """Whether nothing changes without user input."""
        is_ahead = self.replay is None or self.replay.is_finished
        return is_ahead and not (self.is_playing or self.is_busy or self.catch_up_us is not None)

    @property
    def awaited_us(self) -> TimeUs | None:
        """The moment that will be shown once the run has been computed that far, or None."""
        if self.replay is not None and not self.replay.is_finished and self._wanted_us:
            return self._wanted_us
        return self.catch_up_us

    @property
    def computed_share(self) -> float:
        """How much of the way to ``awaited_us`` has been computed."""
        way_us = (self.awaited_us or 0) - self._computed_from_us
        return min(1.0, (self.now_us - self._computed_from_us) / way_us) if way_us > 0 else 1.0

    @property
    def is_mostly_new(self) -> bool:
        """Whether this session has computed more of its run than it began with."""
        return self.now_us > 2 * self._computed_from_us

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

    # Time ------------------------------------------------------------------------------------------------------------

    def tick(self, elapsed_s: float) -> None:
        """Advance by ``elapsed_s`` of real time, within the time per tick."""
        with self._surviving_failure():
            self._tick(elapsed_s)

    @contextmanager
    def _surviving_failure(self) -> Iterator[None]:
        """Recover from an exception in the engine, also from one that a direct user of the simulation has met."""
        if self.simulation.is_damaged:
            self._recover()
        try:
            yield
        except Exception:
            if not self.simulation.is_damaged:
                raise
            self._recover()

    def _recover(self) -> None:
        """Return the run to its state before a failure, and pause it there as a live run."""
        self.failure = self.simulation.failure
        assert self.failure is not None
        base = self.checkpoints.find(self.failure.sound_us)
        self.simulation.recover(None if base is None else base.build)
        self._job = self.replay = self.catch_up_us = self.check = None
        self.is_playing = False
        self.reached_speed = 0.0
        self.cursor_us = self.now_us
        self._target_us = float(self.now_us)
        self._wanted_us = BEGINNING

    def _tick(self, elapsed_s: float) -> None:
        if self._job is not None:
            self._go_on(self._job)
            return
        if self.catch_up_us is not None:
            self._catch_up()
            return
        if self.replay is not None:
            self._compute_ahead(self.replay)
        if not self.is_playing or elapsed_s <= 0:
            self.reached_speed = 0.0
            return
        if self.is_over:
            self.replay = None
        if not self.is_on_way:
            self.bookmarks.slide = None
        elapsed_s = min(elapsed_s, LONGEST_TICK_S)  # after a stall, do not rush to catch up
        before_us = self.cursor_us
        if self.is_live:
            self._advance(elapsed_s * self.speed * SECOND)
            self.cursor_us = self.now_us
        else:
            stop_us = NEVER if self.bookmarks.slide is None else self.bookmarks.slide.time_us
            target_us = self.cursor_us + round(elapsed_s * self.current_speed * SECOND)
            self.cursor_us = TimeUs(min(self.now_us, stop_us, target_us))
            self.is_playing = not self.is_over and self.cursor_us < stop_us
        if self.cursor_us == self.due_us:  # waits for something, so its speed means nothing
            self.reached_speed = 0.0
            return
        reached = (self.cursor_us - before_us) / SECOND / elapsed_s
        weight = min(1.0, elapsed_s)
        self.reached_speed += (reached - self.reached_speed) * (weight if self.reached_speed else 1.0)

    def _compute_ahead(self, replay: Replay) -> None:
        """Compute more of a replay, independently of the cursor. Raises ReplayDiverged."""
        deadline = self.clock() + AHEAD_S
        while not replay.is_finished and self._job is None and self.clock() < deadline:
            self._work(lambda: replay.advance(SLICE_EVENTS), AHEAD_S)
        if self._wanted_us:
            self.cursor_us = min(self._wanted_us, self.now_us)
            self._wanted_us = BEGINNING if self.cursor_us == self._wanted_us else self._wanted_us
        self._keep_checkpoint()

    def _keep_checkpoint(self) -> None:
        if not self.is_busy:
            self.checkpoints.keep(self.simulation, self.clock())

    def _advance(self, span_us: float) -> None:
        self._keep_checkpoint()  # first, in case a continued run fails at once
        self._target_us = max(self._target_us, float(self.now_us)) + span_us
        if self.due_us is not None and self.due_us >= self.now_us:
            self._target_us = min(self._target_us, float(self.due_us))
        deadline = self.clock() + (GUIDED_S if self.guides else SLICE_S)
        target_us = TimeUs(int(self._target_us))
        while self.clock() < deadline and self._job is None and self.is_playing:
            stop_us = self._heed_guides(target_us)
            if not self._work(partial(self.simulation.run_until, stop_us, SLICE_EVENTS), SLICE_S):
                continue
            for guide in self.guides:
                self.cursor_us = self.now_us
                guide.advance()
            if stop_us == target_us:
                return
        self._target_us = float(self.now_us)

    def _heed_guides(self, limit_us: TimeUs) -> TimeUs:
        """Return how far the run may go on its way to a limit before a guide has to act."""
        stops = [max(guide.due_us, self.now_us) for guide in self.guides if guide.due_us is not None]
        return min([limit_us, *stops])

    def _work(self, run: Callable[[], object], seconds: float) -> bool:
        """Process a few events. Return the result of ``run``, or False while a long event is in progress."""
        if not self._is_heavy():
            return bool(run())
        job = Job(run, self.clock)
        if job.go_on(seconds):
            return bool(job.get())
        self._job = job
        return False

    def _is_heavy(self) -> bool:
        """Return whether the next events may take long: to execute contract code, or to find an unlogged command.

        The gas of pending transactions is only counted anew after a block.
        """
        world = self.simulation.world
        if self.replay is not None and may_have_strays(world):
            return True
        records = world.transactions.records
        state = (world, len(world.tree.records))
        before, count, gas = self._weighed
        new = records[count:] if state == before else world.transactions.open.values()
        gas = gas if state == before else 0
        gas += sum(record.signed.transaction.gas_limit for record in new if runs_code(record.signed.transaction))
        self._weighed = state, len(records), gas
        return gas > HEAVY_GAS

    def _go_on(self, job: Job[object], seconds: float = SLICE_S) -> None:
        was_live = self.is_live
        if job.go_on(seconds):
            self._job = None
        if was_live:
            self.cursor_us = self.now_us

    def settle(self) -> None:
        """Finish an event in progress, so that the run can be copied or saved. May take seconds."""
        with self._surviving_failure():
            while self._job is not None:
                self._go_on(self._job, 3600.0)

    def step(self, direction: int) -> None:
        """Pause, and move the cursor to the next or previous event."""
        self.is_playing = False
        self.bookmarks.slide = None
        if self.replay is None:
            self.settle()
        if direction > 0 and self.is_live:
            self._step_on()
            self.cursor_us = self.now_us
            return
        records = self.simulation.history.records
        if direction > 0:
            after = bisect_right(records, self.cursor_us, key=lambda record: record.time_us)
            self.cursor_us = records[after].time_us if after < len(records) else self.now_us
        else:
            before = bisect_left(records, self.cursor_us, key=lambda record: record.time_us)
            self.cursor_us = records[before - 1].time_us if before else TimeUs(0)

    def play_for(self, span_us: int) -> None:
        """Play a span of virtual time, or as much of it as one tick can compute, and pause."""
        speed = self.speed
        self.speed = span_us / SECOND / LONGEST_TICK_S
        self.is_playing = True
        try:
            self.tick(LONGEST_TICK_S)
        finally:
            self.speed = speed
            self.is_playing = False

    def _step_on(self) -> None:
        limit_us = self.now_us + 3600 * SECOND
        if self.due_us is not None and self.due_us >= self.now_us:
            limit_us = min(limit_us, self.due_us)
        with self._surviving_failure():
            self.simulation.step(self._heed_guides(TimeUs(limit_us)))

    def seek(self, time_us: int) -> None:
        """Move the cursor to a point on the timeline as soon as it has been computed."""
        self.bookmarks.slide = None
        wanted_us = TimeUs(max(0, min(int(time_us), self.end_us)))
        self.cursor_us = min(wanted_us, self.now_us)
        self._wanted_us = wanted_us if wanted_us > self.now_us else BEGINNING
        if self._wanted_us:
            self._computed_from_us = self.now_us
        if self.replay is not None and wanted_us == self.end_us:
            self.is_playing = False  # otherwise, the replay would continue as a live run

    def stop_computing(self) -> None:
        """Give up ``awaited_us``, and pause where the run is now."""
        if self.catch_up_us is not None:
            self.settle()
            self.simulation.feed([])
            self.own_from = min(self.own_from, len(self.simulation.log))
            self.catch_up_us = self.check = None
        self.is_playing = False
        self.seek(self.now_us)

    def go_live(self) -> None:
        """Move the cursor to the end."""
        self.seek(self.end_us)

    def change_speed(self, steps: int) -> None:
        """Change to a faster or slower speed."""
        nearest = min(range(len(SPEEDS)), key=lambda index: abs(SPEEDS[index] - self.speed))
        self.speed = SPEEDS[max(0, min(len(SPEEDS) - 1, nearest + steps))]

    # Inputs ----------------------------------------------------------------------------------------------------------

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
        if self._job is not None:  # the latest record may be an earlier command's
            return b""
        record = self.simulation.history.records[-1]
        if record.kind == "refused-transaction":
            raise InvalidTransaction(record.rule, record.reason)
        return record.subject

    def explain_no_payee(self) -> str:
        """Return why nobody may mine into a wallet in this run; empty if the user may."""
        if self.is_lesson:
            return "in a lesson, you can't mine into your wallet, so that marks stay fair"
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

    def branch(self, run: Simulation | None = None, at_us: TimeUs | None = None) -> "Session":
        """Return a new future that continues from a moment, by default the cursor. This session is only paused.

        ``run`` is a simulation built in advance. The run is recomputed up to there, over several ticks if needed.
        """
        self.settle()
        at_us = self.cursor_us if at_us is None else at_us
        other = Session(run or self.build_branch(at_us), self.speed, self.is_playing, clock=self.clock)
        other.parent = self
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
        base = self.checkpoints.find(at_us)
        own = self.simulation
        commands = [entry for entry in own.log if entry.time_us <= at_us]
        done_work = 0 if base is None else base.steps + base.build.commands
        for run in iter_cached(own, commands, at_us, done_work=done_work, report=report):
            if own.history.short_digests.startswith(run.history.short_digests):
                return run
        run = base.build() if base is not None else Simulation(own.world.setup, own.scenario)
        run.feed(commands)
        if base is not None and (index := get_index.find(own.world)) is not None:
            with suppress(RuntimeError):  # another thread has added to it; then the branch is indexed anew
                get_index.put(run.world, index.copy_for(run.world))
        return run

    def build_branch_before(self, kept: int, report: Report = ignore_progress) -> Simulation:
        """Return the same for the moment of a command, but with only the ``kept`` ones before it."""
        log = self.simulation.log
        run = self.build_branch(TimeUs(log[kept].time_us - 1), report)
        run.feed(log[:kept])
        return run

    def _catch_up(self) -> None:
        assert self.catch_up_us is not None
        deadline = self.clock() + CATCH_UP_S
        catch_up_us = self.catch_up_us
        while not self._work(lambda: self.simulation.run_until(catch_up_us, SLICE_EVENTS), CATCH_UP_S):
            if self._job is not None or self.clock() >= deadline:
                self.cursor_us = self.now_us
                self._keep_checkpoint()
                return
        self.cursor_us = self.now_us
        self.catch_up_us = None
        self._target_us = float(self.now_us)
        if self.check is not None:
            check = self.check
            self.check = None
            check()
