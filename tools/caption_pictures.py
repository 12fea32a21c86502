"""Step through recordings with PageDown, and take a picture of every caption.

::

    python tools/caption_pictures.py OUT [NAME...] [--size 120x36] [--png] [--private] [--light] [--ascii]

Without names, it takes all shipped recordings. OUT gets all screens as one text, and with ``--png`` a contact sheet for
each recording. Each flaw of the layout is printed.
"""

import argparse
import asyncio
import os
import tempfile
from pathlib import Path

from pictures.contact_sheet import build_contact_sheet
from pictures.terminal import build_picture

from app.base.storage.paths import get_shipped_saves
from app.terminal.application import ChainroomApp
from tests.helpers.caption_walk import list_flaws, read_screen, walk_captions


class StillApp(ChainroomApp):
    """The program without its clock."""

    def start_clock(self) -> None:
        """Keep the clock stopped."""


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("out", type=Path)
    parser.add_argument("names", nargs="*", default=sorted(path.stem for path in get_shipped_saves().glob("*.json")))
    parser.add_argument("--size", default="80x24", help="width x height")
    parser.add_argument("--png", action="store_true", help="also write pictures")
    parser.add_argument("--private", action="store_true", help="stay out of presenter mode")
    parser.add_argument("--light", action="store_true", help="use the light theme")
    parser.add_argument("--ascii", action="store_true", help="use only ASCII")
    options = parser.parse_args()
    options.out.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as home:
        os.environ["CHAINROOM_HOME"] = home
        asyncio.run(write_pictures(options))


async def write_pictures(options: argparse.Namespace) -> None:
    """Write the screens of all captions."""
    width, height = map(int, options.size.split("x"))
    app = StillApp("classroom", ascii_glyphs=options.ascii)
    app.animation_level = "none"
    rows = []
    async with app.run_test(size=(width, height)) as pilot:
        while app.life_cycle.is_starting:
            await asyncio.sleep(0.01)
        app.set_presenting(not options.private)
        if options.light:
            app.apply_theme("chainroom-light", is_kept=False)
        for name in options.names:
            pictures = {}
            number = 0
            async for _ in walk_captions(app, pilot, name):
                number += 1
                title = f"{name} {number}"
                rows += [title, *read_screen(app), ""]
                for flaw in list_flaws(app):
                    print(f"{title}: {flaw}")
                if options.png:
                    pictures[title] = build_picture(app)
            if pictures:
                (options.out / f"{name}-{options.size}.png").write_bytes(build_contact_sheet(pictures))
    sheet = options.out / f"captions-{options.size}.txt"
    sheet.write_text("\n".join(rows), encoding="utf-8")
    print(sheet)


if __name__ == "__main__":
    main()
