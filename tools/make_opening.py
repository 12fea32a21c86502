"""Film the moving picture at the top of the README: the tour, from the first payment to the replay.

::

    python tools/make_opening.py

The program runs in a headless terminal, and every painted cell is recorded. Cells
that come and go together become one group of the SVG. The animation is CSS, which also works where scripts are
forbidden, and stops for ``prefers-reduced-motion``. Dots, lines and symbols are shapes, so they need no font.
"""

import asyncio
import os
import tempfile
import tomllib
from collections import defaultdict
from collections.abc import Callable
from functools import cache
from html import escape
from itertools import groupby
from math import dist
from pathlib import Path
from typing import Final, NamedTuple

from screenshots import fund_wallet
from textual.pilot import Pilot

from app.terminal.application import ChainroomApp
from app.terminal.timeline.follow import FollowPage, follow_transaction
from app.terminal.timeline.race_picture import RacePicture
from app.terminal.widgets.internals import render_screen
from app.timeline.follow.journey import Stage
from app.timeline.tour import Step
from chain.ledger.actions import Transfer
from chain.units import COIN, SECOND, TimeUs

ROOT: Final = Path(__file__).resolve().parents[1]
TARGET: Final = ROOT / "docs" / "screenshots" / "opening.svg"
SEED: Final = 7
PAID_US: Final = TimeUs(170 * SECOND)
TERMINAL: Final = (116, 34)
ROWS: Final = range(1, TERMINAL[1] - 2)
"""The page, without the bars around it."""
FRAME_S: Final = 0.1
STAGE_HASTE: Final = {
    Stage.SIGNED: 1.5,
    Stage.SPREADING: 1.5,
    Stage.MEMPOOL: 2,
    Stage.BLOCK: 1.5,
    Stage.CONFIRMING: 2.5,
}
HASTE: Final = {Step.AWAIT_BLOCK: 2, Step.AWAIT_LEAD: 2}
"""Factors on the page's speed, which keep the film short."""
STILL_EVERY_S: Final = 8
STILL_FRAMES: Final = 15
"""The replay is shown as a few stills, since its motion would double the size of the file."""
OFFER_FRAMES: Final = 30
"""Frames for reading an offer."""
RACE_FRAMES: Final = 55
MAX_FRAMES: Final = 800
WIDTH: Final = 10
HEIGHT: Final = 20
MARGIN: Final = 16
"""Size of a cell, and the room around all of them."""
STYLE: Final = """
svg{font:16px ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace}
text{fill:currentColor}.b{font-weight:700}path{fill:none;stroke:currentColor}
.dots{stroke-width:3;stroke-linecap:round}.thin{stroke-width:1.4}.heavy{stroke-width:3}
.dashed{stroke-width:1.4;stroke-dasharray:2 3}.solid{fill:currentColor;stroke:none}
.bullets{stroke-width:5;stroke-linecap:round}.card{fill:var(--background);stroke:var(--line)}
"""
SHAPES: Final = {
    "─": ("thin", "m0 10h10"),
    "│": ("thin", "m5 0v20"),
    "╭": ("thin", "m10 10q-5 0-5 5v5"),
    "╮": ("thin", "m0 10q5 0 5 5v5"),
    "╰": ("thin", "m10 10q-5 0-5-5v-5"),
    "╯": ("thin", "m0 10q5 0 5-5v-5"),
    "├": ("thin", "m5 0v20m0-10h5"),
    "┤": ("thin", "m5 0v20m0-10h-5"),
    "┬": ("thin", "m0 10h10m-5 0v10"),
    "━": ("heavy", "m0 10h10"),
    "┃": ("heavy", "m5 0v20"),
    "┏": ("heavy", "m10 10h-5v10"),
    "┓": ("heavy", "m0 10h5v10"),
    "┗": ("heavy", "m10 10h-5v-10"),
    "┛": ("heavy", "m0 10h5v-10"),
    "▎": ("heavy", "m2 0v20"),
    "┄": ("dashed", "m0 10h10"),
    "┆": ("dashed", "m5 0v20"),
    "•": ("bullets", "m5 10h0"),
    "○": ("thin", "m0 10a5 5 0 0 0 10 0a5 5 0 0 0-10 0"),
    "●": ("solid", "m0 10a5 5 0 0 0 10 0a5 5 0 0 0-10 0"),
    "◆": ("solid", "m5 3l6 7-6 7-6-7z"),
    "■": ("solid", "m0 5h10v10h-10z"),
    "✔": ("heavy", "m1 10l3 4 5-9"),
    "◀": ("solid", "m0 10l10-6v12z"),
}
"""Style and outline of glyphs, relative to the corner of their cell."""
BRAILLE_DOTS: Final = ((0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2), (0, 3), (1, 3))
"""Column and row of each bit of a braille character."""


class Ink(NamedTuple):
    """Something painted: a glyph in a cell, or one dot of a braille character."""

    is_in_front: bool
    colour: str
    is_bold: bool
    y: int
    x: int
    glyph: str
    """Empty for a dot."""


class Film(NamedTuple):
    """What was painted, frame by frame."""

    frames: list[set[Ink]]
    captions: list[str]
    still: int
    """The frame for people who want no motion."""


class StillApp(ChainroomApp):
    """The program with a clock that is moved by hand."""

    def start_clock(self) -> None:
        """Leave the clock stopped."""

    def _prepare_pages(self, step: int = 0) -> None:
        """Mount no pages in the background."""

    def play_replay(self, elapsed_s: float) -> None:
        """Let real time pass in a replay, at its own pace."""
        self.run_shown.tick(self.clock.pace_replay(self.run_shown, elapsed_s))
        self.follow_run()
        self.show()


def read_colours(name: str) -> dict[str, str]:
    """Return the colours of one of the program's themes."""
    theme = tomllib.loads((ROOT / "themes" / f"chainroom-{name}.toml").read_text(encoding="utf-8"))
    return {key: value for key, value in (theme | theme["variables"]).items() if str(value).startswith("#")}


@cache
def name_colour(painted: str) -> str:
    """Return the name of the dark theme's nearest colour: Textual rounds some."""
    colours = read_colours("dark")
    return min(colours, key=lambda name: dist(bytes.fromhex(colours[name][1:7]), bytes.fromhex(painted[1:])))


def read_frame(app: ChainroomApp) -> set[Ink]:
    """Return what is painted."""
    frame = set()
    for row, strip in enumerate(render_screen(app.screen)[ROWS.start : ROWS.stop]):
        cells = ((glyph, segment.style) for segment in strip for glyph in segment.text)
        for column, (glyph, style) in enumerate(cells):
            if style is None or style.bgcolor is None:
                continue
            x = column * WIDTH
            y = row * HEIGHT
            behind = name_colour(style.bgcolor.get_truecolor().hex)
            if behind != "background":
                frame.add(Ink(False, behind, False, y, x, "█"))
            if style.color is None:
                continue
            colour = name_colour(style.color.get_truecolor().hex)
            bits = ord(glyph) - 0x2800
            if 0 <= bits < 256:
                dots = (dot for bit, dot in enumerate(BRAILLE_DOTS) if bits >> bit & 1)
                frame |= {Ink(True, colour, False, y + 2 + 5 * down, x + 2 + 5 * right, "") for right, down in dots}
            elif glyph != " ":
                frame.add(Ink(True, colour, bool(style.bold) and glyph not in (*SHAPES, "█"), y, x, glyph))
    return frame


async def pay_bakery(app: ChainroomApp, pilot: Pilot[None], memo: str) -> FollowPage:
    """Let Maya pay, and return the page that follows the payment."""
    payment = Transfer(app.wallets.contacts[0].address, 5 * COIN, memo)
    signed = app.payments.sign(app.payments.prepare(app.wallets.accounts[0], payment))
    app.payments.submit(signed)
    follow_transaction(app, signed.id)
    await pilot.pause()
    assert isinstance(app.screen, FollowPage)
    return app.screen


async def record_ending(app: StillApp, pilot: Pilot[None]) -> list[set[Ink]]:
    """Return the frames of the race, and of the replay up to the offer to share it."""
    assert app.tour is not None
    app.tour.take()
    await wait_for(pilot, lambda: bool(app.screen.query(RacePicture)))
    frames = [read_frame(app)] * RACE_FRAMES
    await app.screen.dismiss("stay")
    await wait_for(pilot, lambda: not app.screen.is_modal)
    app.follow_run()
    app.tour.take()
    await wait_for(pilot, lambda: app.session is not None and app.session.replay is not None)
    app.run_shown.clock = lambda: 0.0
    while not app.run_shown.is_over:
        for _ in range(round(STILL_EVERY_S / FRAME_S)):
            app.play_replay(FRAME_S)
        frames += [await read_still(app, pilot)] * STILL_FRAMES
    return frames + frames[-1:] * STILL_FRAMES


async def read_still(app: StillApp, pilot: Pilot[None]) -> set[Ink]:
    """Return the screen with the clock stopped, since panels lag behind a running one."""
    session = app.run_shown
    was_playing = session.is_playing
    session.is_playing = False
    app.show()
    await pilot.pause(FRAME_S)
    frame = read_frame(app)
    session.is_playing = was_playing
    return frame


async def wait_for(pilot: Pilot[None], is_ready: Callable[[], bool]) -> None:
    """Let the program work until something is on screen."""
    while not is_ready():
        await pilot.pause(FRAME_S)
    await pilot.pause(FRAME_S)


async def record() -> Film:
    """Take the tour, from the first payment to the end of its replay."""
    app = StillApp(scenario="sandbox", seed=SEED)
    async with app.run_test(size=TERMINAL) as pilot:
        while app.life_cycle.is_starting:
            await asyncio.sleep(0.01)
        session = app.run_shown
        session.clock = lambda: 0.0  # no tick is cut short on a slow machine
        fund_wallet(app, PAID_US)
        session.simulation.run_until(PAID_US)
        session.go_live()
        app.settings.change("tour", "on")
        app.action_tour("follow_run")
        assert app.tour is not None
        page = await pay_bakery(app, pilot, "two loaves")
        frames: list[set[Ink]] = []
        captions = []
        mined = []
        while len(frames) < MAX_FRAMES:
            app.follow_run()
            app.show()
            await pilot.pause()
            scene = app.tour.scene
            invitation = app.tour.build_invitation()
            assert page.journey is not None
            assert scene is not None
            assert invitation is not None
            captions.append(page.card.caption.title)
            if page.journey.stage is Stage.BLOCK and scene.step is Step.AWAIT_FINALITY:
                mined.append(len(frames))
            if not invitation.button:
                frames.append(read_frame(app))
                session.tick(FRAME_S * HASTE.get(scene.step, 1) * STAGE_HASTE.get(page.journey.stage, 1))
                continue
            frames += [read_frame(app)] * OFFER_FRAMES
            if scene.step is Step.RACE:
                titles = [title for title in dict.fromkeys(captions) if "confirmations" not in title]
                frames += await record_ending(app, pilot)
                return Film(frames, [*titles, "The race", "The replay"], mined[len(mined) // 2])
            app.tour.take()
            if scene.step is Step.CUT:
                await wait_for(pilot, lambda: app.screen.is_modal)
                await app.screen.dismiss()  # the review of the tour's own payment
                page = await pay_bakery(app, pilot, "a cake")
    raise SystemExit("The tour did not come to its race.")


def draw_inks(inks: list[Ink]) -> str:
    """Return the elements for inks of one colour and weight."""
    paths = defaultdict[str, str](str)
    letters = []
    filled = []
    last_dot = (0, 0)
    for ink in inks:
        if not ink.glyph:
            paths["braille"] += f"m{ink.x - last_dot[0]} {ink.y - last_dot[1]}h0"
            last_dot = (ink.x, ink.y)
        elif ink.glyph == "█":
            filled.append(ink)
        elif ink.glyph in SHAPES:
            kind, outline = SHAPES[ink.glyph]
            paths[kind] += f"M{ink.x} {ink.y}{outline}"
        else:
            letters.append(ink)
    for _, run in groupby(enumerate(filled), key=lambda pair: (pair[1].y, pair[1].x - pair[0] * WIDTH)):
        cells = [ink for _, ink in run]
        paths["solid"] += f"M{cells[0].x} {cells[0].y}h{len(cells) * WIDTH}.4v{HEIGHT}.4H{cells[0].x}z"
    parts = [f'<path class="{kind.replace("braille", "dots")}" d="{outline}"/>' for kind, outline in paths.items()]
    for y, row in groupby(letters, key=lambda ink: ink.y):
        in_row = list(row)
        xs = " ".join(str(ink.x) for ink in in_row)
        parts.append(f'<text x="{xs}" y="{y + 15}">{escape("".join(ink.glyph for ink in in_row))}</text>')
    return "".join(parts)


def build_keyframes(shown: tuple[int, ...], frames: int) -> str:
    """Return the steps of a group that is shown in these frames."""
    visible = set(shown)
    changes = (frame for frame in range(frames) if not frame or (frame in visible) != (frame - 1 in visible))
    steps = "".join(f"{100 * frame / frames:.4g}%{{opacity:{frame in visible:d}}}" for frame in changes)
    return f"{steps}to{{opacity:{frames - 1 in visible:d}}}"


def draw(film: Film) -> str:
    """Return the picture."""
    frames_of = defaultdict[Ink, list[int]](list)
    for number, frame in enumerate(film.frames):
        for ink in frame:
            frames_of[ink].append(number)
    groups = defaultdict[tuple[bool, tuple[int, ...]], list[Ink]](list)
    for ink, shown in sorted(frames_of.items()):
        groups[ink.is_in_front, tuple(shown)].append(ink)
    colours = sorted({ink.colour for ink in frames_of} | {"background", "line"})
    keyframes = []
    parts = []
    for number, ((_, shown), inks) in enumerate(sorted(groups.items())):
        keyframes.append(f"@keyframes k{number}{{{build_keyframes(shown, len(film.frames))}}}")
        parts.append(f'<g style="animation-name:k{number}" opacity="{film.still in shown:d}">')
        for (colour, is_bold), same in groupby(inks, key=lambda ink: (ink.colour, ink.is_bold)):
            weight = " b" if is_bold else ""
            parts.append(f'<g class="c{colours.index(colour)}{weight}">{draw_inks(list(same))}</g>')
        parts.append("</g>")
    dark, light = (";".join(f"--{name}:{read_colours(theme)[name]}" for name in colours) for theme in ("dark", "light"))
    style = (
        f"svg{{{dark}}}@media(prefers-color-scheme:light){{svg{{{light}}}}}{''.join(STYLE.splitlines())}"
        + "".join(f".c{index}{{color:var(--{name})}}" for index, name in enumerate(colours))
        + f"{''.join(keyframes)}[style]{{animation:{len(film.frames) * FRAME_S:.1f}s step-end infinite}}"
        + "@media(prefers-reduced-motion:reduce){[style]{animation-name:none!important}}"
    )
    width = TERMINAL[0] * WIDTH + 2 * MARGIN
    height = len(ROWS) * HEIGHT
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" role="img">'
        f"<title>{escape('. '.join(film.captions))}.</title><style>{style}</style>"
        f'<rect class="card" x="1" y="1" width="{width - 2}" height="{height - 2}" rx="14"/>'
        f'<g transform="translate({MARGIN})">{"".join(parts)}</g></svg>\n'
    )


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as home:
        os.environ["CHAINROOM_HOME"] = home
        os.environ.pop("NO_COLOR", None)
        TARGET.write_text(draw(asyncio.run(record())), encoding="utf-8")
    print(TARGET.relative_to(ROOT))
