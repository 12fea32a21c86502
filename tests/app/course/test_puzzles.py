"""The measurements of puzzles agree with the engine, and a challenge leaves few ways to win."""

from itertools import product

import pytest

from app.course.catalogue import find_lesson
from app.course.conditions import evaluate
from app.course.lesson import fill_lesson
from app.course.probe import Probe
from app.course.runs import build_start
from chain.crypto.merkle import build_proof


@pytest.fixture(scope="module")
def probe() -> Probe:
    run = build_start(find_lesson("treasury"))
    return Probe(run.world, run.now_us, run.now_us)


@pytest.mark.parametrize("leaves", [1, 2, 3, 8, 11, 1024, 1025])
def test_counts_the_hashes_of_a_real_proof(probe: Probe, leaves: int) -> None:
    proof = build_proof([str(number).encode() for number in range(leaves)], 0)
    assert evaluate(f"proof_hashes({leaves})", probe) == len(proof.path)


def test_one_design_protects_the_treasury_and_all_others_get_a_reason(probe: Probe) -> None:
    lesson = find_lesson("treasury")
    step = fill_lesson(lesson, lesson.seed).step[-1]
    assert step.figure["spare"] == "5"
    designs = (numbers for numbers in product(range(6), range(6), range(6), range(1, 7)) if sum(numbers[:3]) == 5)
    winners = []
    for numbers in designs:
        fields = {field.key: str(number) for field, number in zip(step.input, numbers, strict=True)}
        attempt = probe._replace(fields=fields)
        if evaluate(str(step.goal["holds"]), attempt):
            winners.append(fields)
        else:
            assert any(evaluate(setback.holds, attempt) for setback in step.setback)
    assert winners == [step.solution]
