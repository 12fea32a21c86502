"""Tests a folder of protocols. Each gets a process, so that it can't stop the others; that is no sandbox."""

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import TemporaryFile
from typing import Any, Final

import click

from app.base.formatting import plural
from app.base.storage.file_names import has_suffix
from app.cli.base import note, print_result, show_progress
from chain.errors import InvalidInput

LEAST_S: Final = 120
RUN_S: Final = 10
"""A file may take ``LEAST_S``, and this much for each run."""
TAIL_BYTES: Final = 2000


def check_folder(folder: Path, count: int, seed: int, as_json: bool) -> None:
    """Test all Python files in and below a folder with the same seed. Raises ClickException if one fails."""
    files = (path for path in folder.rglob("*") if has_suffix(path.name, ".py") and path.is_file())
    names = sorted(path.relative_to(folder) for path in files)
    names = [name for name in names if not any(part.startswith((".", "__")) for part in name.parts)]
    if not names:
        raise InvalidInput("folder", str(folder), "one with files whose names end in .py")
    note(f"Running the code in {plural(len(names), 'file')} with your permissions.")
    rows: list[dict[str, Any]] = []
    with ThreadPoolExecutor(os.cpu_count()) as pool, show_progress("checking", len(names)) as advance:
        for row in pool.map(lambda name: {"file": name.as_posix()} | _check_file(folder / name, count, seed), names):
            rows.append(row)
            advance(len(rows))
    keys = ("file", "promise", "verdict", "message")
    table = [[key.upper() for key in keys], *([row[key] for key in keys] for row in rows)]
    print_result(as_json, {"seed": seed, "files": rows}, table)
    if failed := sum(row["verdict"] != "passed" for row in rows):
        raise click.ClickException(f"{failed} of {plural(len(rows), 'file')} failed with seed {seed}.")


def _check_file(path: Path, count: int, seed: int) -> dict[str, Any]:
    arguments = ["check", f"--chaos={count}", f"--seed={seed}", f"--protocol={path}", "--json"]
    command = [sys.executable, "-P", "-X", "utf8", "-m", "app", *arguments]
    limit_s = LEAST_S + count * RUN_S
    with TemporaryFile() as errors:  # with all that the protocol prints
        try:
            done = subprocess.run(
                command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors, timeout=limit_s, check=False
            )
            return _summarize(json.loads(done.stdout))
        except subprocess.TimeoutExpired:
            problem = f"not finished after {limit_s} s"
        except ValueError, LookupError, TypeError:
            errors.seek(max(0, errors.seek(0, os.SEEK_END) - TAIL_BYTES))
            lines = errors.read().decode(errors="replace").splitlines()
            problem = lines[-1] if lines else "it ended the program"
    return {"promise": "", "verdict": "error", "message": problem, "failures": []}


def _summarize(report: dict[str, Any]) -> dict[str, Any]:
    failures = report["failures"]
    return {
        "promise": report["protocols"][0]["promise"],
        "verdict": "failed" if failures else "passed",
        "message": "run {run}, {check}: {message}".format_map(failures[0])
        if failures
        else plural(report["runs"], "run"),
        "failures": failures,
    }
