"""What lessons say about the simulation is true, and ``lesson check`` notices when it is not."""

import os
import re
import runpy
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.cli.root import cli
from app.course.catalogue import iter_lessons
from app.course.checking import check_seed
from app.course.claims import SEEDS, Examination, judge_claims, list_seeds
from app.course.driver import LessonRun
from app.course.exploring import find_route
from app.course.gestures import find_control, list_figures
from app.course.lesson import Lesson
from app.course.points import compute_percent
from app.course.public import read_public
from app.course.solving import Stages, play_entries, try_lesson
from app.figures.model import COMMIT
from tests.app.figures.rewording import reword_figures

FULL_SEEDS = 100
CRASHES = Path(__file__).with_name("crashes.toml").read_text(encoding="utf-8")


def check(path: Path, text: str) -> Result:
    path.write_text(text, encoding="utf-8")
    return CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "2"])


def solve_by_gestures(run: LessonRun) -> LessonRun:
    """Enter each step's solution on its figure, as a learner does."""
    while not run.progress.is_done:
        number = run.progress.number
        run.go_on()
        run.leave_moment()
        for control, value in find_route(run, run.progress.step.solution):
            if control != COMMIT:
                run.entries |= find_control(list_figures(run), control).apply(value)
        assert play_entries(run), f"step {number}"
        assert list_figures(run)
    return run


def summarize(run: LessonRun) -> tuple[object, ...]:
    results = [(record.time_us, record.text) for record in run.progress.reached]
    return results, run.session.simulation.compute_digest(), compute_percent(run.progress, run.records)


@pytest.mark.slow
@pytest.mark.parametrize("lesson", [*iter_lessons()], ids=lambda lesson: lesson.name)
def test_solutions_and_claims_hold_whatever_the_figures_say(lesson: Lesson, monkeypatch: pytest.MonkeyPatch) -> None:
    is_full = bool(os.environ.get("CHAINROOM_FULL"))
    seeds = list_seeds(lesson, FULL_SEEDS if is_full else 2)
    own = Examination(lesson, lesson.seed)
    stages = own.get_stages()
    assert stages.reaches(len(lesson.step))

    reword_figures(monkeypatch)
    assert summarize(solve_by_gestures(stages.open(0))) == summarize(stages.last)
    met = try_lesson(stages).met
    results = [check_seed(lesson, seed) for seed in seeds[1:SEEDS]]
    assert [result.problem for result in results if result.problem] == []
    assert [setback for setback in met.union(*(result.met for result in results)) if setback.doubt] == []
    verdicts = judge_claims(lesson, [own.find_refutations(), *(result.refutations for result in results)])
    assert [(verdict.claim.says, verdict.describe()) for verdict in verdicts if not verdict.is_true] == []
    assert own.find_empty_claims() == []
    for seed in seeds[SEEDS:]:
        try_lesson(Stages(lesson, seed))


def test_negating_a_claim_fails_the_check(tmp_path: Path) -> None:
    passed = check(tmp_path / "mine.toml", CRASHES)
    assert passed.exit_code == 0
    assert "true   “Five” holds on 2 of 2 seeds" in passed.stdout
    failed = check(tmp_path / "mine.toml", re.sub(r'holds = "(.*)"', r'holds = "not (\1)"', CRASHES, count=1))
    assert failed.exit_code == 1
    assert "FALSE  “Five” holds on 0 of 2 seeds; with seed 3, at 00:01:30.000: new_blocks is" in failed.stdout
    assert "refutes 1 claim" in failed.stderr


def test_a_claim_that_only_holds_at_first_is_false(tmp_path: Path) -> None:
    claim = '[[claim]]\nsays = "Five"\nafter = 0\nholds = "new_blocks < 3"\n'
    assert check(tmp_path / "mine.toml", f'{CRASHES}{claim}lasts = "0s"').exit_code == 0
    assert check(tmp_path / "mine.toml", CRASHES + claim).exit_code == 1


def test_a_node_that_does_not_exist_is_reported(tmp_path: Path) -> None:
    result = check(tmp_path / "mine.toml", CRASHES.replace("new_blocks >= 3", "height_at('n99') > 0"))
    assert result.exit_code == 1
    assert "nodes of this run" in result.stderr


def test_the_manual_lists_every_measurement() -> None:
    root = Path(__file__).parents[3]
    page = runpy.run_path(str(root / "tools" / "make_measurements.py"))["build_page"]()
    assert set(re.findall(r"^\| `(\w+)", page, re.MULTILINE)) == read_public().measurements
    assert (root / "docs/measurements.md").read_text(encoding="utf-8") == page, "run tools/make_measurements.py"
