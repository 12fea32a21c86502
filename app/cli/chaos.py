"""``chainroom check --chaos``: random short runs of all protocols, of one, or of each file in a folder."""

import secrets
import sys
from collections import Counter
from contextlib import redirect_stdout
from typing import Any, Final

import click

from app.base.formatting import plural
from app.base.storage.installation import name_command
from app.base.storage.protocol_files import is_protocol_path, load_protocol
from app.base.storage.texts import find_path
from app.cli.base import note, print_json, print_table, print_text, show_progress
from app.cli.submitted_protocols import check_folder
from app.views.lab.chaos import run_batch
from app.views.lab.watchdog import stop_endless_calls
from chain.consensus.protocol_file import find_file_name
from chain.consensus.registry import PROTOCOLS
from chain.lab.compare import check_protocols

FRESH_SEEDS: Final = 10**9
PROMISES: Final = {
    "progress": "It doesn't promise that final blocks never conflict, so that was not tested.",
    "crash-tolerant finality": "It doesn't claim to tolerate liars, so finality was tested without them.",
    "Byzantine finality": "It promises finality even with liars, and no run broke that promise.",
}


def check_chaos(count: int, seed: int | None, as_json: bool, argument: str = "") -> None:
    """Test runs and print the result. ``argument`` is that of ``--protocol``. Raises ClickException if one fails."""
    if seed is None:
        seed = secrets.randbelow(FRESH_SEEDS)
        note(f"To repeat these runs, add --seed {seed}.")
    if argument and argument not in PROTOCOLS and find_path(argument).is_dir():
        check_folder(find_path(argument), count, seed, as_json)
        return
    with stop_endless_calls(), redirect_stdout(sys.stderr):  # a protocol may print
        protocol = load_protocol(argument) if is_protocol_path(argument) else argument
        if protocol:
            check_protocols([protocol])
        with show_progress("checking", count) as advance:
            report = run_batch(count, seed, protocol, advance)
    failures = report["failures"]
    runs = report["runs"]
    if as_json:
        print_json(report)
    else:
        _print_rows(report["protocols"])
        for failure in failures:
            _print_failure(failure, argument)
        for hint in report["hints"]:
            note(hint)
    if failures:
        stopped = f" The remaining {plural(count - runs, 'run was', 'runs were')} skipped." if runs < count else ""
        raise click.ClickException(f"{len(failures)} of {plural(runs, 'run')} failed with seed {seed}.{stopped}")
    if not as_json:
        promise = f" {PROMISES[report['protocols'][0]['promise']]}" if protocol else ""
        print_text(f"{plural(runs, 'run')} passed with seed {seed}.{promise}")


def _name(protocol: str) -> str:
    return find_file_name(protocol) or protocol


def _print_rows(rows: list[dict[str, Any]]) -> None:
    keys = ("runs", "failed", "finality_held", "progressed")
    table = [[key.upper().replace("_", " ") for key in ("protocol", *keys)]]
    halted = Counter[str]()
    for row in rows:
        table.append([_name(row["protocol"]), *(str(row[key]) for key in keys)])
        halted.update(row["halted"])
    print_table(table)
    for reason, runs in halted.items():
        print_text(f"Progress was not required in {plural(runs, 'run')}: {reason}.")


def _print_failure(failure: dict[str, Any], argument: str) -> None:
    print_text("")
    print_text(
        f"Run {failure['run']}, {_name(failure['protocol'])}, {failure['check']}: {failure['message'].rstrip('.')}."
    )
    for sentence in failure["explanation"]:
        print_text(sentence)
    if failure["moment"] is None:
        return
    cause = "after this:" if failure["story"] else "with no earlier disturbance."
    print_text(
        f"This happened at {failure['seconds']:.1f} s in a network of {plural(failure['nodes'], 'node')}, {cause}"
    )
    for command, sentence in zip(failure["commands"], failure["story"], strict=True):
        print_text(f"{command['seconds']:8.2f} s  {sentence}")
    option = ("--protocol", argument) if is_protocol_path(argument) else ()
    as_text = " (or as text, with replay --trace in place of play)" if failure["explanation"] else ""
    print_text(f"To open that moment{as_text}:")
    print_text(name_command("play", *option, failure["moment"]))
