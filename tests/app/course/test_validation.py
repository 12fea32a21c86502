"""A faulty lesson file is refused with its line and the reason."""

import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.catalogue import COURSE
from app.course.validation import InvalidLesson, parse_lesson
from tests.helpers.lesson_files import FIRST_EDITION

pytestmark = pytest.mark.usefixtures("first_edition")


@pytest.mark.parametrize(
    ("right", "faulty", "reason"),
    [
        ("seed = 3", "seed = = 3", "'seed' must be a whole number"),
        ("seed = 3", "sede = 3", "Did you mean 'seed'?"),
        ("view.speed=2", "view.sped=2", "view.sped"),
        ("right = 2", "right = 4", "there is no answer 4"),
        ('is = "standstill"', 'is = "standstil"', "standstill"),
        ('show = ["0s stop half"]', 'show = ["0s explode"]', "explode"),
        ('says = "Five"', 'says = "Eleven"', "the lesson doesn't say “Eleven”"),
        ("new_blocks >= 3", "new_block >= 3", "no measurement 'new_block'. Did you mean 'new_blocks'?"),
        ("new_blocks >= 3", "height_at > 3", "height_at(node)"),
        ("new_blocks >= 3", "height.real > 3", "numbers, texts, measurements"),
        ('wait = "20s"', 'wait = "soon"', "soon"),
    ],
)
@pytest.mark.parametrize("verb", ["check", "start"])
def test_names_the_line_and_the_reason(tmp_path: Path, verb: str, right: str, faulty: str, reason: str) -> None:
    text = Path(__file__).with_name("crashes.toml").read_text(encoding="utf-8")
    line = text[: text.index(right)].count("\n") + 1
    path = tmp_path / "mine.toml"
    path.write_text(text.replace(right, faulty), encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", verb, str(path)])
    assert result.exit_code == 1
    if verb == "start" and "doesn't say" in reason:  # a reworded lesson can be played
        assert "needs a terminal" in result.stderr
        return
    assert f"mine.toml, line {line}: " in result.stderr
    assert reason in result.stderr


SAMPLE = Path(__file__).with_name("sample.toml").read_text(encoding="utf-8")


def check(path: Path, text: str) -> list[str]:
    path.write_text(text, encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "1"])
    assert result.exit_code == 1
    return result.stderr.splitlines()


@pytest.mark.parametrize(
    ("faulty", "reason"),
    [("bid", "step 1 already has the id 'bid'"), ("Fee cap", "lower-case letters"), ("x" * 41, "up to 40")],
)
def test_refuses_a_repeated_or_malformed_id(tmp_path: Path, faulty: str, reason: str) -> None:
    text = (COURSE / "fees.toml").read_text(encoding="utf-8")
    line = text[: text.index('id = "cap"')].count("\n") + 1
    [message] = check(tmp_path / "mine.toml", text.replace('id = "cap"', f'id = "{faulty}"'))
    assert f"mine.toml, line {line}: step 3, id" in message
    assert reason in message


def test_reports_all_mistakes_at_once_without_their_consequences(tmp_path: Path) -> None:
    changes = [
        ("seed = 3", 'scenario = "../nowhere"', "scenario: There is no scenario '../nowhere'"),
        ("right = 2", "right = 4", "question.right: there is no answer 4"),
        ('button = "Stop members"', 'buton = "Stop members"', "step 1, buton is not a known key"),
        ('key = "last"', 'key = "LAST"', "step 1, input 1, key "),
        ('"seconds >= 30"', '"secnds >= 30"', "step 1, setback 1, holds: "),
        ('"Members can return."', "“Members can return.”", "step 3, text has curly quotes"),
        ('["0s heal"]', '["0s explode"]', "step 3, show 1: "),
        ('{ is = "puzzle", holds = "number', '{ holds = "number', "step 4, goal: "),
        ("step = 1", "step = 9", "wrong 1, step: "),
    ]
    text = SAMPLE
    for right, faulty, _ in changes:
        text = text.replace(right, faulty)
    for message, (right, _, reason) in zip(check(tmp_path / "MINE.TOML", text), changes, strict=True):
        line = SAMPLE[: SAMPLE.index(right)].count("\n") + 1
        assert message.startswith(f"chainroom: MINE.TOML, line {line}: {reason}")


def test_a_wrong_value_of_any_key_is_one_mistake_in_its_line() -> None:
    lines = SAMPLE.splitlines()
    assignments = [index for index, line in enumerate(lines) if re.match(r"\w+ = .*[^\[]$", line)]
    assert len(assignments) > 40
    for index in assignments:
        key = lines[index].split()[0]
        text = "\n".join([*lines[:index], f"{key} = 2030-01-02", *lines[index + 1 :]])
        with pytest.raises(InvalidLesson) as caught:
            parse_lesson(text, Path("mine.toml"))
        assert re.fullmatch(rf"mine.toml, line {index + 1}: [\w., ']*{key}'? (must|can't) be .*", str(caught.value))


def test_a_mistake_in_a_step_is_not_blamed_on_a_die(tmp_path: Path) -> None:
    text = SAMPLE.replace("[[step]]", "[dice]\njam = { min = 2, max = 5 }\n\n[[step]]", 1)
    [message] = check(tmp_path / "mine.toml", text.replace('key = "last"', 'key = "last", choices = ["Ana"]', 1))
    assert "step 1, input 1, choices " in message


def test_accepts_the_obvious_forms() -> None:
    text = SAMPLE.replace('last = "5"', "last = 5").replace("seed = 3", 'seed = "3"').replace('= "7"', "= 7")
    text = text.replace('["Count a majority."]', '"Count a majority."')
    assert parse_lesson(text, Path("mine.toml")) == parse_lesson(SAMPLE, Path("mine.toml"))


def test_a_goal_takes_a_number_in_quotes_and_names_all_its_mistakes() -> None:
    text = (FIRST_EDITION / "forks.toml").read_text(encoding="utf-8")
    lesson = parse_lesson(text.replace('is = "fork" ', 'is = "payment", blocks = "6" '), Path("mine.toml"))
    assert lesson.step[0].goal == {"is": "payment", "blocks": 6}
    with pytest.raises(InvalidLesson) as refusal:
        parse_lesson(text.replace('is = "fork" ', 'is = "payment", blocks = "six", facet = 1 '), Path("mine.toml"))
    blocks, facet = str(refusal.value).splitlines()
    assert blocks.endswith("goal.blocks must be a whole number, not 'six'.")
    assert facet.endswith("can't be 'facet'. Did you mean 'faucet'?")
