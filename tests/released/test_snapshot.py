"""snapshot.json has today's commands, routes, JSON-RPC methods, library names, exit codes and ``--json`` keys.

It makes every change to them show in a diff. To add a command line, give it the value ``null`` there, and rewrite it.
"""

import json
import os
from pathlib import Path
from typing import Any

import pytest

from tests.released.snapshot import READERS, read_types
from tests.released.tables import find_missing, read_tables, write_tables

FILE = Path(__file__).with_name("snapshot.json")
SNAPSHOT = read_tables(FILE)
CONTENTS = read_tables(FILE.with_name("contents.json"))
"""What commands print of a release's wallets, saves and proofs. That is users' data, so it is never rewritten."""
CALLS = "calls on the files of "
ADVICE = """If that is intended, run `CHAINROOM_UPDATE_GOLDENS=1 pytest tests/released/test_snapshot.py`.
What is removed or changed breaks users' programs: see docs/maintaining.md."""


def check_table(title: str, now: dict[str, Any]) -> None:
    """Compare a table of the snapshot with today's, or rewrite it if that is asked for."""
    was = SNAPSHOT[title]
    if os.environ.get("CHAINROOM_UPDATE_GOLDENS"):
        SNAPSHOT[title] = now
        write_tables(FILE, SNAPSHOT)
    elif was != now:
        added = [line.replace(": missing", ": new") for line in find_missing(now, was) if line.endswith(": missing")]
        pytest.fail("\n".join([*find_missing(was, now), *added, ADVICE]), pytrace=False)


def list_calls() -> list[tuple[str, str]]:
    """Return each command line after the release whose files it uses."""
    titles = [title for title in SNAPSHOT if title.startswith(CALLS)]
    return [(title.removeprefix(CALLS), line) for title in titles for line in SNAPSHOT[title]]


@pytest.mark.parametrize("title", READERS)
def test_the_program_offers_what_the_snapshot_has(title: str) -> None:
    check_table(title, READERS[title]())


@pytest.mark.slow
@pytest.mark.parametrize(("release", "line"), list_calls())
def test_a_command_keeps_its_exit_code_and_json_keys(chainroom: Any, release: str, line: str) -> None:
    result = chainroom(line)
    print(result.output)  # for the report of a failure
    assert not isinstance(result.exception, Exception), "a crash also exits with 1"
    outcome: dict[str, Any] = {"exit code": result.exit_code}
    if "--json" in line and result.stdout:
        outcome["keys"] = read_types(json.loads(result.stdout))
    if contents := CONTENTS.get(release, {}).get(line):
        assert list(find_missing(contents, json.loads(result.stdout))) == []
    check_table(CALLS + release, SNAPSHOT[CALLS + release] | {line: outcome})


def test_all_contents_are_compared_by_a_call() -> None:
    assert {(release, line) for release in CONTENTS for line in CONTENTS[release]} <= set(list_calls())
