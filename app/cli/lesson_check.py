"""The report of ``chainroom lesson check``."""

from collections.abc import Callable, Sequence
from contextlib import closing
from functools import partial
from itertools import islice
from operator import call
from time import process_time
from typing import Any, Final

import click

from app.base.formatting import format_clock, plural
from app.cli.base import collect, note, print_text
from app.cli.waiting import show_preparing
from app.course.checking import SeedResult, check_seed, measure_coverage
from app.course.claims import ClaimVerdict, Examination, judge_claims, list_seeds
from app.course.editions import get_edition
from app.course.evidence import reads_wording
from app.course.lesson import Lesson, LessonClaim, Setback, choose_rules
from app.course.solving import FaultyLesson, MetSetback, SetbackId, Survey, Trial, survey_step, try_lesson
from app.views.lab.batches import iter_results
from chain.rules_version import RULES_VERSION

REWORDED: Final = (
    "The words that figure_has or caption looks for may have changed. Use tagged, which doesn't depend on wording."
)


def check(lesson: Lesson, seed_count: int, *, lists_outcomes: bool) -> None:
    """Print what a lesson's solutions and claims lead to. Raises ClickException if it is faulty."""
    version = choose_rules(lesson)
    if lesson.rules is None and version < RULES_VERSION:
        note(f"This lesson was written for an earlier release, so it follows version {version} of the rules.")
    with show_preparing() as report:
        own = Examination(lesson, lesson.seed, report)
    seeds = list_seeds(lesson, seed_count)
    try:
        trial, surveys, results = _play(lesson, own, seeds[1:], lists_outcomes=lists_outcomes)
    except FaultyLesson as fault:
        raise click.ClickException(f"{lesson.name}: {fault}") from None
    verdicts = judge_claims(lesson, [own.find_refutations(), *(result.refutations for result in results)])
    empty = own.find_empty_claims()
    problems = [result.problem for result in results if result.problem]
    _print_claims(own.lesson, verdicts, empty)
    for problem in problems:
        print_text(f"FAULT  {problem}")
    on_figures = (outcome.met for survey in surveys for outcome in survey.outcomes)
    met = trial.met.union(*on_figures, *(result.met for result in results))
    doubts = _print_doubts(met)
    _print_coverage(own.lesson, {setback.id for setback in met})

    doubts += sum(not (verdict.is_true or verdict.is_refuted) for verdict in verdicts)
    doubts += sum(reads_wording(claim.holds) for claim in empty)
    if doubts:
        note(f"Warning: {plural(doubts, 'claim')} could not be confirmed. {REWORDED}")
    if false := sum(verdict.is_refuted for verdict in verdicts):
        raise click.ClickException(f"{lesson.name}: the simulation refutes {plural(false, 'claim')}.")
    for weakness in _list_weaknesses(len(problems), sum(not reads_wording(claim.holds) for claim in empty)):
        if get_edition(version).is_checked_strictly:
            raise click.ClickException(f"{lesson.name}: {weakness}.")
        note(f"Under the current rules it would be faulty: {weakness}.")
    if not verdicts:
        note("The lesson has no claims to test, so its text was not checked.")
    played = f"the solution passed and {plural(len(trial.setbacks) + 1, 'other attempt')} failed"
    print_text(
        f"{lesson.name} is valid as far as it was tested: on {plural(len(seeds) - len(problems), 'seed')}, {played}."
    )


def _play(
    lesson: Lesson, own: Examination, other_seeds: Sequence[int], *, lists_outcomes: bool
) -> tuple[Trial, list[Survey], list[SeedResult]]:
    """Play and print the lesson's own seed. Its figures and the other seeds are one batch. Raises FaultyLesson."""
    started_s = process_time()
    trial = try_lesson(own.get_stages())
    seed_s = process_time() - started_s

    steps = [number for number, step in enumerate(own.lesson.step, 1) if step.figure]
    tasks: list[Callable[[], Any]] = [partial(survey_step, lesson, number) for number in steps]
    tasks += [partial(check_seed, lesson, seed) for seed in other_seeds]
    with closing(iter_results(tasks, call, seed_s)) as results:
        surveys = collect("playing the figures", len(steps), islice(results, len(steps)))
        _print_trial(trial)
        for survey in surveys:
            _print_survey(survey, lists_outcomes=lists_outcomes)
        return trial, surveys, collect("playing other seeds", len(other_seeds), results)


def _list_weaknesses(faulty_seeds: int, empty_claims: int) -> list[str]:
    weaknesses = []
    if faulty_seeds:
        weaknesses.append(f"its solutions don't end as they should on {plural(faulty_seeds, 'seed')}")
    if empty_claims:
        advice = "Add evidence of the cause to the condition, or write given = true"
        weaknesses.append(f"{plural(empty_claims, 'claim')} would also hold if nothing were done. {advice}")
    return weaknesses


def _print_trial(trial: Trial) -> None:
    for record in trial.reached:
        print_text(f"step {record.step} of {record.steps}  {format_clock(record.time_us)}  {record.text}")
    for wrong, setback in trial.setbacks:
        print_text(f"fails  “{wrong.name}” {setback}".rstrip())


def _print_survey(survey: Survey, *, lists_outcomes: bool) -> None:
    right = sum(outcome.is_right for outcome in survey.outcomes)
    are_all = survey.is_whole and not survey.is_sampled
    played = f"{'' if are_all else 'a sample of '}{plural(len(survey.outcomes), 'value')}"
    print_text(f"played {played} on the figure of step {survey.step}: {right} right, the others explained")
    for outcome in survey.outcomes if lists_outcomes else ():
        entries = " ".join(f"{key}={entry!r}" for key, entry in outcome.entries.items())
        print_text(f"  {'✓' if outcome.is_right else '✗'} {entries}  {outcome.says}")


def _print_claims(lesson: Lesson, verdicts: list[ClaimVerdict], empty: list[LessonClaim]) -> None:
    for verdict in verdicts:
        given = ", as a given" if verdict.claim.given and verdict.is_true else ""
        print_text(f"{_name_verdict(verdict)}  “{verdict.claim.says}” {verdict.describe()}{given}")
    for claim in empty:
        heading = "WORDS" if reads_wording(claim.holds) else "EMPTY"
        print_text(f"{heading}  “{claim.says}” also holds when nothing is done")
    statements: list[LessonClaim | Setback] = [*lesson.claim]
    statements += (setback for step in lesson.step for setback in step.setback)
    for statement in statements:
        if statement.source:
            print_text(f"cited  “{statement.says}” {statement.source}")


def _name_verdict(verdict: ClaimVerdict) -> str:
    if verdict.is_true:
        return "true "
    return "FALSE" if verdict.is_refuted else "WORDS"


def _print_doubts(met: set[MetSetback]) -> int:
    """Print the setbacks whose claims miss the words of a figure, each once, and return their number."""
    doubts = {setback.id: setback.doubt for setback in sorted(met) if setback.doubt}
    for (step, number), doubt in doubts.items():
        print_text(f"WORDS  the claim of setback {number} of step {step} is false {doubt}")
    return len(doubts)


def _print_coverage(lesson: Lesson, met: set[SetbackId]) -> None:
    coverage = measure_coverage(lesson, met)
    for gap in coverage.gaps:
        print_text(f"open   {gap}")
    print_text(f"coverage: {coverage.summary}. Other sentences are tested only if a claim quotes them.")
