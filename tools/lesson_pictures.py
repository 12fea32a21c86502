"""Play a lesson through its figures' controls, and take pictures of every step.

::

    python tools/lesson_pictures.py terminal NAME... OUT [--size 120x36] [--light] [--ascii]
    python tools/lesson_pictures.py web NAME... OUT [--size 844x390] [--light]

NAME is a lesson, a task of an exam, or a file. Each step is pictured at its start, ready to commit, after its first
wrong solution, and after its success. A task has one try, so it is only solved. The contact sheet has them all.
"""

import argparse
import os
import tempfile
from importlib import import_module
from pathlib import Path

from pictures.contact_sheet import build_contact_sheet

SIZES = {"terminal": "80x24", "web": "390x664"}
"""The usual size of each front end. Its module in ``pictures`` has ``take_pictures(name, size, options)``."""


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("front_end", choices=SIZES)
    parser.add_argument("names", nargs="+")
    parser.add_argument("out", type=Path)
    parser.add_argument("--size", help="width x height")
    parser.add_argument("--light", action="store_true", help="use the light theme")
    parser.add_argument("--ascii", action="store_true", help="in the terminal, use only ASCII")
    options = parser.parse_args()
    for name in options.names:
        write_pictures(name, options)


def write_pictures(name: str, options: argparse.Namespace) -> None:
    """Write the pictures of a lesson, and their contact sheet."""
    size = options.size or SIZES[options.front_end]
    width, height = map(int, size.split("x"))
    with tempfile.TemporaryDirectory() as home:
        os.environ["CHAINROOM_HOME"] = home
        pictures = import_module(f"pictures.{options.front_end}").take_pictures(name, (width, height), options)
    stem = f"{Path(name).stem}-{size}{'-light' if options.light else ''}"
    options.out.mkdir(parents=True, exist_ok=True)
    for moment, picture in pictures.items():
        (options.out / f"{stem}-{moment}.png").write_bytes(picture)
    sheet = options.out / f"{stem}.png"
    sheet.write_bytes(build_contact_sheet(pictures))
    print(f"{sheet}, and one file each for {', '.join(pictures)}")


if __name__ == "__main__":
    main()
