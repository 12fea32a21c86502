"""Other people's test vectors, which are not in the repository. Tests that need a missing file are skipped."""

import json
import os
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

import pytest

FOLDER = Path(os.environ.get("CHAINROOM_VECTORS") or Path(__file__).parents[3] / "shared" / "vectors").absolute()


def explain_skip(file: str) -> str:
    """Return why a file can't be read. In CI, only a missing folder is an expected reason."""
    if FOLDER.is_dir():
        return f"{FOLDER} has no {file}"
    return f"there is no folder {FOLDER}: set CHAINROOM_VECTORS"


def find_vectors(file: str) -> Path:
    """Return the path of a file in the folder. If it is missing, the test is skipped."""
    if not (FOLDER / file).is_file():
        pytest.skip(explain_skip(file))
    return FOLDER / file


def with_vectors(
    names: str, kept: Iterable[Any], file: str, select: Callable[[Any], Iterable[Any]]
) -> pytest.MarkDecorator:
    """Parametrize a test with the cases that are kept beside it, and those that ``select`` takes from a JSON file.

    If the file is missing, one skipped case stands for its cases.
    """
    if (FOLDER / file).is_file():
        shared = list(select(json.loads((FOLDER / file).read_text(encoding="utf-8"))))
        assert shared, f"no cases in {file}"
    else:
        blanks = [None for _ in names.split(",")]
        shared = [pytest.param(*blanks, id=file, marks=pytest.mark.skip(reason=explain_skip(file)))]
    return pytest.mark.parametrize(names, [*kept, *shared])
