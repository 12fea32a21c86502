"""Testing what a lesson says against what the simulation does, on many seeds and well past the goals.

A claim's run is the lesson's own solution of some steps, followed by the claim's actions. Its condition must hold at
several moments of a span after that. Its control is the same run without what was done last, and must refute it.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import plural
from app.course.conditions import evaluate
from app.course.driver import LessonRun
from app.course.evidence import describe_evidence, is_about_figure, may_be_reworded, probe_figures
from app.course.lesson import Lesson, LessonClaim, Values, choose_rules, roll_lesson
from app.course.probe import Probe
from app.course.runs import perform
from app.course.solving import Stages, play_entries
from app.run.actions.language import parse_actions
from app.run.sharing import is_line
from chain.errors import CommandRefused, InvalidInput
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress
from chain.units import TimeUs, parse_span

SEEDS: Final = 20
LASTS_BLOCKS: Final = 60
"""Block intervals for which a claim must keep holding, unless it says otherwise."""
MOMENTS: Final = 7
"""Moments at which it is measured, evenly spread over that span."""


class Refutation(NamedTuple):
    """A run in which a claim is false."""

    position: int
    """The claim's index among those of the lesson."""
    seed: int
    evidence: str
    is_by_wording: bool = False
    """Whether the claim is false only in what it says about a figure's words."""


class ClaimVerdict(NamedTuple):
    """The result of testing a claim on several seeds."""

    claim: LessonClaim
    seeds: int
    refutations: list[Refutation]

    @property
    def is_true(self) -> bool:
        """Whether the claim holds on as many seeds as it says."""
        return self._allows(len(self.refutations))

    @property
    def is_refuted(self) -> bool:
        """Whether the claim is false whatever the words of figures are."""
        return not self._allows(sum(not refutation.is_by_wording for refutation in self.refutations))

    def _allows(self, failures: int) -> bool:
        """Return whether the claim may fail on so many seeds. A fraction of a seed is not required."""
        return self.seeds - failures >= max(1, self.seeds * self.claim.percent // 100)

    def describe(self) -> str:
        """Return on how many seeds the claim holds, and the first one on which it doesn't."""
        text = f"holds on {self.seeds - len(self.refutations)} of {plural(self.seeds, 'seed')}"
        if self.is_true:
            return text
        first = self.refutations[0]
        return f"{text}; with seed {first.seed}, {first.evidence}"


class _Setup(NamedTuple):
    """A run that several claims may share."""

    settings: tuple[str, ...]
    solved: int
    actions: tuple[str, ...] = ()


class _Test(NamedTuple):
    """A claim as it is measured in one run."""

    position: int
    claim: LessonClaim
    setup: _Setup
    fields: Values
    since_us: TimeUs
    from_us: TimeUs
    """When its last action is due."""


def list_seeds(lesson: Lesson, count: int = SEEDS) -> range:
    """Return the seeds on which to test a lesson, beginning with its own. A moment has only one."""
    return range(lesson.seed, lesson.seed + (1 if is_line(lesson.scenario) else count))


def judge_claims(lesson: Lesson, refutations_by_seed: Sequence[list[Refutation]]) -> list[ClaimVerdict]:
    """Return the verdict on each claim about the simulation."""
    verdicts = []
    for position, claim in enumerate(roll_lesson(lesson, lesson.seed, choose_rules(lesson)).claim):
        if claim.holds:
            own = [refutation for refutation in chain(*refutations_by_seed) if refutation.position == position]
            verdicts.append(ClaimVerdict(claim, len(refutations_by_seed), own))
    return verdicts


class Examination:
    """The claims of a lesson on one seed. Its methods raise ChainroomError."""

    def __init__(self, lesson: Lesson, seed: int, report: Report = ignore_progress) -> None:
        """Prepare the lesson's run. ``report`` is told how far the run before the first step is."""
        self.seed = seed
        self._written = lesson
        self._stages: dict[tuple[str, ...], Stages] = {(): Stages(lesson, seed, report)}
        self.lesson = self.get_stages().last.lesson
        """With the dice of this seed."""

    def get_stages(self, settings: tuple[str, ...] = ()) -> Stages:
        """Return the lesson's solution under further settings."""
        if settings not in self._stages:
            variant = replace(self._written, settings=(*self._written.settings, *settings))
            self._stages[settings] = Stages(variant, self.seed)
        return self._stages[settings]

    def find_refutations(self) -> list[Refutation]:
        """Return the claims that are false on this seed."""
        tests, unreached = self._prepare_all()
        return [*unreached, *self._iter_refutations(tests, is_control=False)]

    def find_empty_claims(self) -> list[LessonClaim]:
        """Return the claims that also hold when nothing is done, and aren't marked as given."""
        tests, _ = self._prepare_all()
        controls = [_build_control(test) for test in tests if not test.claim.given]
        refuted = {refutation.position for refutation in self._iter_refutations(controls, is_control=True)}
        return [control.claim for control in controls if control.position not in refuted]

    def _prepare_all(self) -> tuple[list[_Test], list[Refutation]]:
        """Return the tests of the claims whose steps the solution completes, and refutations of the others."""
        tests = []
        unreached = []
        for position, claim in enumerate(self.lesson.claim):
            if not claim.holds:
                continue
            solved = len(self.lesson.step) if claim.after is None else claim.after
            stages = self.get_stages(claim.settings)
            if stages.reaches(solved):
                tests.append(_prepare(position, claim, stages.open(solved)))
            else:
                evidence = f"the solution doesn't reach the goal of step {stages.last.progress.number}"
                unreached.append(Refutation(position, self.seed, evidence))
        return tests, unreached

    def _iter_refutations(self, tests: list[_Test], *, is_control: bool) -> Iterator[Refutation]:
        shared: dict[_Setup, list[_Test]] = defaultdict(list)
        for test in tests:
            if is_about_figure(test.claim.holds):
                run = self.get_stages(test.setup.settings).open(test.setup.solved)
                probe = _probe_untouched(run) if is_control else _probe_claim(run, test.claim)
                yield from self._judge(test, probe, is_control=is_control)
            else:
                shared[test.setup].append(test)
        for setup, due in shared.items():
            yield from self._measure(setup, due, is_control=is_control)

    def _measure(self, setup: _Setup, tests: list[_Test], *, is_control: bool) -> Iterator[Refutation]:
        """Continue a run that some tests share, and yield the first refutation of each."""
        run = self.get_stages(setup.settings).open(setup.solved)
        simulation = run.session.simulation
        perform(simulation, setup.actions, simulation.now_us)
        moments = [(at_us, index) for index, test in enumerate(tests) for at_us in _list_moments(simulation, test)]
        refuted = set()
        for at_us, index in sorted(moments):
            if index in refuted:
                continue
            simulation.run_until(at_us)
            test = tests[index]
            probe = Probe(simulation.world, test.since_us, at_us, run.progress.begin_us, test.fields)
            for refutation in self._judge(test, probe, is_control=is_control):
                refuted.add(index)
                yield refutation

    def _judge(self, test: _Test, probe: Probe, *, is_control: bool) -> Iterator[Refutation]:
        """Yield the refutation of a claim if it is false at a moment."""
        holds = test.claim.holds
        try:
            if evaluate(holds, probe):
                return
            if is_control:
                yield Refutation(test.position, self.seed, "")
            else:
                evidence = describe_evidence(holds, probe)
                yield Refutation(test.position, self.seed, evidence, may_be_reworded(holds, probe))
        except InvalidInput, CommandRefused:
            if not is_control:
                raise
            yield Refutation(test.position, self.seed, "")  # without the actions, there is nothing to measure


def _prepare(position: int, claim: LessonClaim, run: LessonRun) -> _Test:
    """Return a claim's test, given the run in which its steps are solved."""
    progress = run.progress
    now_us = run.session.now_us
    actions = claim.do
    fields: Values = {}
    if claim.values and not is_about_figure(claim.holds):
        entries = progress.fill_values(claim.values, run.world, now_us)
        fields = progress.step.read_values(entries)
        actions = (*progress.step.build_actions(entries), *claim.do)
    begins = [progress.begin_us, *(record.time_us for record in progress.reached[:-1])]
    last_us = max((at_us for at_us, _ in parse_actions(actions)), default=0)
    setup = _Setup(claim.settings, len(progress.reached), actions)
    since_us = now_us if actions else begins[-1]
    return _Test(position, claim, setup, fields, since_us=since_us, from_us=TimeUs(now_us + last_us))


def _build_control(test: _Test) -> _Test:
    """Return a test without the claim's own actions; or else without its last solved step; or else its settings."""
    settings, solved, _ = test.setup
    if test.claim.values or test.claim.do:
        setup = _Setup(settings, solved)
    else:
        setup = _Setup(settings, solved - 1) if solved else _Setup((), 0)
    return test._replace(setup=setup, fields={})


def _probe_claim(run: LessonRun, claim: LessonClaim) -> Probe:
    """Return the figures that a claim is about: those at the end of the last solved step.

    A claim with values is about the next step instead, which is played if the claim waits.
    """
    if run.progress.reached and not claim.values:
        run.seen -= 1
        return probe_figures(run)
    run.leave_moment()
    run.enter(run.progress.fill_values(claim.values, run.world, run.session.now_us) if claim.values else {})
    if parse_span(claim.wait):
        play_entries(run)
    return probe_figures(run)


def _probe_untouched(run: LessonRun) -> Probe:
    """Return the figures of the next step, before anything is entered."""
    run.leave_moment()
    return probe_figures(run)


def _list_moments(simulation: Simulation, test: _Test) -> set[TimeUs]:
    claim = test.claim
    first_us = max(test.from_us, simulation.now_us) + parse_span(claim.wait)
    span_us = parse_span(claim.lasts) if claim.lasts else LASTS_BLOCKS * simulation.world.consensus.rules.interval_us
    return {TimeUs(first_us + span_us * moment // (MOMENTS - 1)) for moment in range(MOMENTS)}
