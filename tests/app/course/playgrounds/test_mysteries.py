"""The cases of the lesson on diagnosis."""

from app.course.playgrounds.mysteries import CAUSES, build_mystery, draw_cause, read_cause
from app.course.playgrounds.playground import PLAYGROUNDS
from chain.rules_version import RULES_VERSION

[PLAYGROUND] = (playground for playground in PLAYGROUNDS if playground.key == "case")


def show(number: int, cause: str = "", block: int = 0) -> str:
    lines = PLAYGROUND.compute({"case": str(number), "cause": cause, "block": str(block)})
    return "\n".join(f"{line.label} {line.text}" for line in lines)


def test_the_log_names_no_cause_until_the_learner_has_found_it_and_its_evidence() -> None:
    numbers = {draw_cause(number): number for number in range(20)}
    assert numbers.keys() == set(CAUSES)
    for cause, number in numbers.items():
        clues = build_mystery(number, RULES_VERSION).clues
        clue = min(clues, default=0)
        assert not any(name in show(number) for name in CAUSES)
        assert all(show(number, other, clue) == show(number) for other in CAUSES if other != cause)
        assert ("the model" in show(number, cause, block=999)) == (not clues)
        assert "the model" in show(number, cause, clue)


def test_reads_a_cause_as_people_type_it() -> None:
    assert read_cause(" Selfish ") == read_cause("selfish-mining") == "selfish mining"
    assert read_cause("a partition") == "partition"
    assert read_cause("") == read_cause("s") == read_cause("healthy partition") == ""
