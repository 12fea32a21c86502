"""Testing what a lesson says against what the simulation does, on many seeds and well past the goals.

A claim's run is the lesson's own solution of some steps, followed by the claim's actions. Its condition must hold at
several moments of a span after that.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import chain
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.formatting import format_clock, plural
from app.lessons.conditions import evaluate, format_value, list_names, list_terms
from app.lessons.driver import LessonRun
from app.lessons.gestures import build_moment, list_figures
from app.lessons.lesson import Lesson, LessonClaim, Values, perform
from app.lessons.probe import Probe
from app.lessons.progress import Progress
from app.lessons.solving import copy_run, iter_solution, play_entries
from app.run.sharing import is_line
from chain.simulation.simulation import Simulation
from chain.units import TimeUs, parse_span

SEEDS: Final = 20
LASTS_BLOCKS: Final = 60
"""Block intervals for which a claim must keep holding, unless it says otherwise."""
MOMENTS: Final = 7
"""Moments at which it is measured, evenly spread over that span."""
OF_FIGURES: Final = frozenset({"caption", "figure_has"})


class Refutation(NamedTuple):
    """A run in which a claim is false."""

    claim: LessonClaim
    seed: int
    evidence: str


class ClaimVerdict(NamedTuple):
    """The result of testing a claim on several seeds."""

    claim: LessonClaim
    seeds: int
    refutations: list[Refutation]

    @property
    def is_true(self) -> bool:
        """Whether it holds on as many seeds as it claims. A fraction of a seed is not required."""
        return self.seeds - len(self.refutations) >= max(1, self.seeds * self.claim.percent // 100)

    def describe(self) -> str:
        """Return on how many seeds it holds, and the first one on which it doesn't."""
        text = f"holds on {self.seeds - len(self.refutations)} of {plural(self.seeds, 'seed')}"
        if self.is_true:
            return text
        first = self.refutations[0]
        return f"{text}; with seed {first.seed}, {first.evidence}"


class _Test(NamedTuple):
    """A claim as it is tested in one run."""

    claim: LessonClaim
    holds: str
    fields: Values


def list_seeds(lesson: Lesson, count: int = SEEDS) -> range:
    """Return the seeds on which to test a lesson, beginning with its own. A moment has only one."""
    return range(lesson.seed, lesson.seed + (1 if is_line(lesson.scenario) else count))


def find_refutations(lesson: Lesson, seed: int) -> list[Refutation]:
    """Play the solution with a seed, and return the claims that this run refutes. Raises ChainroomError."""
    by_settings: dict[tuple[str, ...], list[LessonClaim]] = defaultdict(list)
    for claim in lesson.claim:
        if claim.holds:
            by_settings[claim.settings].append(claim)
    refutations: list[Refutation] = []
    for settings, claims in by_settings.items():
        variant = replace(lesson, settings=(*lesson.settings, *settings))
        refutations += _iter_refutations(variant, seed, claims)
    return refutations


def judge_claims(lesson: Lesson, refutations_by_seed: Sequence[list[Refutation]]) -> list[ClaimVerdict]:
    """Return the verdict on each claim about the simulation."""
    verdicts = []
    for claim in lesson.claim:
        if claim.holds:
            own = [refutation for refutation in chain(*refutations_by_seed) if refutation.claim is claim]
            verdicts.append(ClaimVerdict(claim, len(refutations_by_seed), own))
    return verdicts


def _iter_refutations(lesson: Lesson, seed: int, claims: list[LessonClaim]) -> Iterator[Refutation]:
    """Solve as many steps as the claims need, and test each one when its step is complete."""
    pending = claims
    for played in iter_solution(lesson, seed):
        simulation = played.session.simulation
        progress = played.progress
        solved = len(progress.reached)
        by_actions: dict[tuple[str, ...], list[_Test]] = defaultdict(list)
        for claim in pending:
            if _count_steps(lesson, claim) > solved:
                continue
            filled = progress.lesson.claim[lesson.claim.index(claim)]
            if list_names(claim.holds) & OF_FIGURES:
                probe = _probe_figures(copy_run(lesson, played), filled)
                if not evaluate(filled.holds, probe):
                    yield Refutation(claim, seed, _describe_evidence(filled.holds, probe))
            else:
                test, actions = _prepare(claim, filled, simulation, progress)
                by_actions[actions].append(test)
        for actions, due in by_actions.items():
            since_us = simulation.now_us if actions else _get_last_step_begin(progress)
            run = simulation.copy()
            perform(run, actions, run.now_us)
            yield from _measure(run, Probe(run.world, since_us, run.now_us, progress.begin_us), due)
        pending = [claim for claim in pending if _count_steps(lesson, claim) > solved]
        if not pending:
            return
    for claim in pending:
        yield Refutation(claim, seed, f"the solution doesn't reach the goal of step {solved + 1}")


def _count_steps(lesson: Lesson, claim: LessonClaim) -> int:
    return len(lesson.step) if claim.after is None else claim.after


def _probe_figures(run: LessonRun, claim: LessonClaim) -> Probe:
    """Return the end of the last solved step; or the next one with the claim's values, played if the claim waits."""
    if claim.values or not run.progress.reached:
        run.leave_moment()
        run.enter(run.progress.fill_values(claim.values, run.world, run.session.now_us) if claim.values else {})
        if parse_span(claim.wait):
            play_entries(run)
    else:
        run.seen -= 1
    figures = list_figures(run)
    if not figures:
        return build_moment(run).probe
    parts = [replace(figure, controls=(), focus="") for figure in figures]
    texts = [text for text in _iter_texts(msgspec.to_builtins(parts)) if text != figures[0].sentence]
    return build_moment(run).probe._replace(shown=(figures[0].sentence, *texts))


def _iter_texts(data: object) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict):
        yield from _iter_texts([value for key, value in data.items() if key not in ("id", "kind", "state")])
    elif isinstance(data, list | tuple):
        for value in data:
            yield from _iter_texts(value)


def _prepare(
    claim: LessonClaim, filled: LessonClaim, simulation: Simulation, progress: Progress
) -> tuple[_Test, tuple[str, ...]]:
    """Return a claim's test and its actions. ``filled`` is the claim with the words and digits of the run."""
    if not filled.values:
        return _Test(claim, filled.holds, {}), filled.do
    entries = progress.fill_values(filled.values, simulation.world, simulation.now_us)
    test = _Test(claim, filled.holds, progress.step.read_values(entries))
    return test, (*progress.step.build_actions(entries), *filled.do)


def _measure(simulation: Simulation, start: Probe, tests: list[_Test]) -> Iterator[Refutation]:
    """Continue a run that some tests share, and yield the first refutation of each."""
    moments = [(at_us, index) for index, test in enumerate(tests) for at_us in _list_moments(simulation, test.claim)]
    refuted = set()
    for at_us, index in sorted(moments):
        if index in refuted:
            continue
        simulation.run_until(at_us)
        test = tests[index]
        probe = start._replace(at_us=at_us, fields=test.fields)
        if not evaluate(test.holds, probe):
            refuted.add(index)
            yield Refutation(test.claim, simulation.seed, _describe_evidence(test.holds, probe))


def _get_last_step_begin(progress: Progress) -> TimeUs:
    return progress.reached[-2].time_us if len(progress.reached) > 1 else progress.begin_us


def _list_moments(simulation: Simulation, claim: LessonClaim) -> set[TimeUs]:
    first_us = simulation.now_us + parse_span(claim.wait)
    span_us = parse_span(claim.lasts) if claim.lasts else LASTS_BLOCKS * simulation.world.consensus.rules.interval_us
    return {TimeUs(first_us + span_us * moment // (MOMENTS - 1)) for moment in range(MOMENTS)}


def _describe_evidence(holds: str, probe: Probe) -> str:
    values = (f"{term} is {format_value(evaluate(term, probe))}" for term in list_terms(holds))
    return f"at {format_clock(probe.at_us)}: {', '.join(values)}"
