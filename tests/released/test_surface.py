"""What the releases offered is still there: surface.json has it as data.

For each kind, a function lists the current names in the form of surface.json. A failure names what is missing or has
changed. New things need no entry until they are released: then tools/record_release.py adds them.
"""

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.helpers.released_surface import SURFACE, WALKERS, read_names, read_promised
from tests.released.releases import FILES, RELEASES

ANY = {"*text": str, "*number": (int, float), "*": object}
"""Placeholder for a value that may change."""


def find_missing(was: Any, now: Any, where: str = "") -> Iterator[str]:
    """Yield where ``now`` lacks something in ``was``. Keys may be added, and tables to a list of tables."""
    if isinstance(was, dict) and isinstance(now, dict):
        for key, value in was.items():
            if key.startswith("_"):  # private fields of dataclasses
                continue
            path = f"{where} {key}".strip()
            yield from find_missing(value, now[key], path) if key in now else [f"{path}: missing"]
    elif isinstance(was, list) and isinstance(now, list) and any(isinstance(element, dict) for element in was):
        for value in was:  # the differences to the most similar table
            yield from min(
                (list(find_missing(value, candidate, where)) for candidate in now),
                key=len,
                default=[f"{where}: missing"],
            )
    elif where.endswith(" required") and now < was:
        return  # more parameters may be optional than before
    elif " argument " in where and now == f"{was} …":
        return  # one value still works where several are allowed
    elif not (isinstance(now, ANY[was]) if isinstance(was, str) and was in ANY else was == now):
        yield f"{where}: was {was!r}, is {now!r}"


@pytest.mark.parametrize("kind", WALKERS)
def test_every_released_name_is_still_offered(kind: str) -> None:
    assert list(find_missing(SURFACE[kind], WALKERS[kind]())) == []


def test_promised_entry_points_exist() -> None:
    now = read_names()
    promised = read_promised()
    assert len(promised) > 20
    missing = [(module, name) for module in promised for name in promised[module] if name not in {"all", *now[module]}]
    assert missing == []


def list_calls() -> list[tuple[str, str]]:
    """Return the releases' command lines. ``check`` is slow and reads only mine.py, so equal checks are made once."""
    calls = {}
    for release in RELEASES:
        protocol = [path.read_bytes() for path in FILES.glob(f"{release}/mine.py")]
        for line, outcome in SURFACE[f"calls, {release}"].items():
            inputs = tuple(protocol) if line.startswith("check ") else release
            calls.setdefault((line, inputs, json.dumps(outcome)), (release, line))
    return list(calls.values())


@pytest.mark.statistics
@pytest.mark.parametrize(("release", "line"), list_calls())
def test_a_command_keeps_its_exit_code_and_json_keys(chainroom: Any, release: str, line: str) -> None:
    exit_code, output = SURFACE[f"calls, {release}"][line]
    result = chainroom(line)
    assert result.exit_code == exit_code, result.output
    if output is not None:
        assert list(find_missing(output, json.loads(result.stdout))) == []
