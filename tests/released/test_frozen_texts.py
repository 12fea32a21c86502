"""Some sentences are part of the file formats: they enter the digests of saves, or old lessons' goals read them."""

from pathlib import Path

import pytest

from tests.released.frozen_texts import DIGESTS, GRADES, find_texts, read_record
from tests.released.source_texts import Source, find_argument

IN_DIGESTS = """These texts enter the digests of runs. With other words, saves that contain them no longer replay.
Restore them. To display other words, also pass `sentence=` to the RuleBroken or InvalidInput.
If the words are msgspec's, limit its version in pyproject.toml, or translate them back."""
IN_GRADES = """The goals of released lessons read these texts. With other words, finished homework loses its marks.
Restore them. To display other words, set `shown` in the OutputLine, or add such a field to the line or event."""
NEW = """These texts are new, and can never change once they are released. Proofread them, then record them with
`python -m tests.released.frozen_texts`. If one replaces a text that is still used elsewhere, restore that instead."""


def list_lines(heading: str, texts: set[str]) -> str:
    return "\n  ".join([f"\n{heading}:", *sorted(texts)])


@pytest.mark.parametrize("group", DIGESTS | GRADES)
def test_recorded_and_graded_texts_never_change(group: str) -> None:
    recorded = set(read_record()[group])
    found = find_texts(group)
    added = list_lines("New", found - recorded)
    if lost := recorded - found:
        reason = IN_DIGESTS if group in DIGESTS else IN_GRADES
        pytest.fail(reason + list_lines("Changed or removed", lost) + added, pytrace=False)
    if found != recorded:
        pytest.fail(NEW + added, pytrace=False)


@pytest.mark.parametrize(
    "code",
    [
        'def check(node): raise Refused(f"node {node} is off")',
        'def check(index): raise Refused(message=f"node {index} is off", sentence="It is not running.")',
        'def check(node):\n text = f"node {node}"\n raise Refused(text + " is off")',
        'OFF = "node {} is off"\ndef check(node): raise Refused(OFF.format(node))',
        'def describe(node) -> str: return f"node {node} is off"\ndef check(node): raise Refused(describe(node))',
        'def refuse(node, state: str): raise Refused(f"node {node} is {state}")\ndef check(): refuse(1, "off")',
    ],
)
def test_a_text_is_found_however_the_code_is_arranged(code: str, tmp_path: Path) -> None:
    (tmp_path / "rules.py").write_text(code, encoding="utf-8")
    source = Source(tmp_path, ".")
    [call] = source.calls["Refused"]
    assert source.read(find_argument(call, 0, "message")) == {"node {} is off"}
