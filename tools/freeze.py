"""Freeze lessons as they were last released, so that they can be changed or removed (app/course/editions/README.md).

    python tools/freeze.py fees forks

The released units and exams are always frozen, so a change to them alone needs no names. The order doesn't matter: you
can run this before or after your change, and more than once.
"""

import argparse
import re
from collections.abc import Sequence
from pathlib import Path

from app.base.storage.saves import read_save_file
from app.course import editions
from app.course.runs import get_saved_revision

RELEASE = Path(__file__).resolve().parents[1] / "tests/released/files/991971ae"
"""The files of the latest release."""
CHECK_TABLE = r"^\[\[(?:claim|wrong)\]\].*\n(?:(?!\[).*\n)*"
SETBACK_KEY = r"^(?:claim|source) = .*\n"
INLINE_SETBACK_KEY = r', (?:claim|source) = "[^"\n]*"(?= })'
CHECKS = re.compile("|".join((CHECK_TABLE, SETBACK_KEY, INLINE_SETBACK_KEY)), re.MULTILINE)
"""What only ``lesson check`` reads of a lesson."""
SYLLABUS = re.compile(r"^(?:objectives|reading) = \[\n(?: .*\n)*\]\n", re.MULTILINE)
"""What only the map of the course shows of a unit."""


def read_revision(release: Path) -> int:
    """Return the revision of the course that a release had, as its homework names it."""
    homework = min(release.glob("homework/*.json"))
    return get_saved_revision(read_save_file(homework, homework.stat().st_size)["scenario"])


def write_frozen(source: Path, folder: Path, unneeded: re.Pattern[str]) -> None:
    """Copy a file into a folder, without some of its parts. A file that is already frozen stays as it is."""
    target = folder / source.name
    if not target.exists():
        folder.mkdir(parents=True, exist_ok=True)
        kept = unneeded.sub("", source.read_text(encoding="utf-8"))
        target.write_text(f"{kept.rstrip()}\n", encoding="utf-8", newline="\n")


def main(arguments: Sequence[str] | None = None) -> None:
    """Freeze the released units, and the lessons that the arguments name."""
    released = {path.stem: path for path in RELEASE.glob("lessons/*.toml")}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("lessons", nargs="*", help="their names")
    names = parser.parse_args(arguments).lessons
    if unknown := [name for name in names if name not in released]:
        parser.error(f"the latest release has no lesson '{unknown[0]}', and only released lessons need freezing")

    folder = editions.get_frozen_folder(read_revision(RELEASE))
    for unit in RELEASE.glob("units/*.toml"):
        write_frozen(unit, folder / "units", SYLLABUS)
    for task in RELEASE.glob("exams/*/*.toml"):
        write_frozen(task, folder / "exams" / task.parent.name, CHECKS)
    for name in names:
        write_frozen(released[name], folder, CHECKS)
    print(f"Frozen in {folder}: {', '.join(('the units', *names))}.")


if __name__ == "__main__":
    main()
