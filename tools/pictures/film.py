"""Screens of the program as one SVG, still or moving.

Cells that come and go together become one group. The animation is CSS, which also works where scripts are forbidden,
and stops for ``prefers-reduced-motion``. Dots, lines and symbols are shapes, so they need no font.
"""

from collections import defaultdict
from collections.abc import Iterator
from html import escape
from itertools import groupby
from typing import Final, NamedTuple

from rich.style import Style

from app.terminal.application import ChainroomApp
from app.terminal.widgets.internals import render_screen
from pictures.stage import COLUMNS

FRAME_S: Final = 0.1
WIDTH: Final = 10
HEIGHT: Final = 20
MARGIN: Final = 14
"""Size of a cell, and the room around all of them."""
BACKGROUND: Final = "#0b1021"
BORDER: Final = "#3a4876"
"""The card's colours, which are those of the default theme. The border sets it off from a dark page."""
STYLE: Final = """
svg{font:16px ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace}
text{fill:currentColor}.b{font-weight:700}path{fill:none;stroke:currentColor}
.dots{stroke-width:3;stroke-linecap:round}.thin{stroke-width:1.4}.heavy{stroke-width:3}
.dashed{stroke-width:1.4;stroke-dasharray:2 3}.solid{fill:currentColor;stroke:none}
.bullets{stroke-width:5;stroke-linecap:round}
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
    "┴": ("thin", "m0 10h10m-5 0v-10"),
    "┼": ("thin", "m0 10h10m-5-10v20"),
    "━": ("heavy", "m0 10h10"),
    "┃": ("heavy", "m5 0v20"),
    "┏": ("heavy", "m10 10h-5v10"),
    "┓": ("heavy", "m0 10h5v10"),
    "┗": ("heavy", "m10 10h-5v-10"),
    "┛": ("heavy", "m0 10h5v-10"),
    "┄": ("dashed", "m0 10h10"),
    "┆": ("dashed", "m5 0v20"),
    "•": ("bullets", "m5 10h0"),
    "○": ("thin", "m0 10a5 5 0 0 0 10 0a5 5 0 0 0-10 0"),
    "●": ("solid", "m0 10a5 5 0 0 0 10 0a5 5 0 0 0-10 0"),
    "◆": ("solid", "m5 3l6 7-6 7-6-7z"),
    "◇": ("thin", "m5 4l5 6-5 6-5-6z"),
    "■": ("solid", "m0 5h10v10h-10z"),
    "✔": ("heavy", "m1 10l3 4 5-9"),
    "◀": ("solid", "m0 10l10-6v12z"),
    "▀": ("solid", "m0 0h10.4v10h-10.4z"),
    **{glyph: ("solid", f"m0 20h10.4v-{2.5 * eighths}h-10.4z") for eighths, glyph in enumerate("▁▂▃▄▅▆▇", 1)},
    **{glyph: ("solid", f"m0 0h{1.25 * eighths}v20h-{1.25 * eighths}z") for eighths, glyph in enumerate("▏▎▍▌▋▊▉", 1)},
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

    title: str
    frames: list[set[Ink]]
    still: int = 0
    """The frame for people who want no motion."""


def read_frame(app: ChainroomApp) -> set[Ink]:
    """Return what is painted."""
    frame = set[Ink]()
    for row, strip in enumerate(render_screen(app.screen)):
        cells = ((glyph, segment.style) for segment in strip for glyph in segment.text)
        for column, (glyph, style) in enumerate(cells):
            frame.update(iter_inks(glyph, style or Style(), column * WIDTH, row * HEIGHT))
    return frame


def iter_inks(glyph: str, style: Style, x: int, y: int) -> Iterator[Ink]:
    """Yield what is painted in a cell."""
    colour, behind = (part.get_truecolor().hex if part else BACKGROUND for part in (style.color, style.bgcolor))
    if style.reverse:
        colour, behind = behind, colour
    if behind != BACKGROUND:
        yield Ink(False, behind, False, y, x, "█")
    bits = ord(glyph) - 0x2800
    if 0 <= bits < 256:
        for bit, (right, down) in enumerate(BRAILLE_DOTS):
            if bits >> bit & 1:
                yield Ink(True, colour, False, y + 2 + 5 * down, x + 2 + 5 * right, "")
    elif glyph != " ":
        yield Ink(True, colour, bool(style.bold) and glyph not in (*SHAPES, "█"), y, x, glyph)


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
    moments_of = defaultdict[bool, list[str]](list)
    for frame in range(frames):
        if not frame or (frame in visible) != (frame - 1 in visible):
            moments_of[frame in visible].append(f"{100 * frame / frames:.4g}%")
    moments_of[frames - 1 in visible].append("to")
    return "".join(f"{','.join(moments)}{{opacity:{is_shown:d}}}" for is_shown, moments in moments_of.items())


def build_animation(groups: list[tuple[int, ...]], frames: int) -> str:
    """Return the style that shows each group in its frames."""
    keyframes = (f"@keyframes k{number}{{{build_keyframes(shown, frames)}}}" for number, shown in enumerate(groups))
    return (
        f"{''.join(keyframes)}[style]{{animation:{frames * FRAME_S:.1f}s step-end infinite}}"
        "@media(prefers-reduced-motion:reduce){[style]{animation-name:none!important}}"
    )


def draw(film: Film) -> str:
    """Return the picture."""
    frames_of = defaultdict[Ink, list[int]](list)
    for number, frame in enumerate(film.frames):
        for ink in frame:
            frames_of[ink].append(number)
    inks_of = defaultdict[tuple[bool, tuple[int, ...]], list[Ink]](list)
    for ink, numbers in sorted(frames_of.items()):
        inks_of[ink.is_in_front, tuple(numbers)].append(ink)
    groups = sorted(inks_of)
    colours = sorted({ink.colour for ink in frames_of})

    parts = []
    for number, (is_in_front, shown) in enumerate(groups):
        parts.append(f'<g style="animation-name:k{number}" opacity="{film.still in shown:d}">')
        for (colour, is_bold), same in groupby(inks_of[is_in_front, shown], key=lambda ink: (ink.colour, ink.is_bold)):
            weight = " b" if is_bold else ""
            parts.append(f'<g class="c{colours.index(colour)}{weight}">{draw_inks(list(same))}</g>')
        parts.append("</g>")

    style = "".join(STYLE.splitlines())
    style += "".join(f".c{index}{{color:{colour}}}" for index, colour in enumerate(colours))
    if len(film.frames) > 1:
        style += build_animation([shown for _, shown in groups], len(film.frames))
    width = COLUMNS * WIDTH + 2 * MARGIN
    height = max(ink.y for ink in frames_of if ink.glyph) + HEIGHT + 2 * MARGIN
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" role="img">'
        f"<title>{escape(film.title)}</title><style>{style}</style>"
        f'<rect x="1" y="1" width="{width - 2}" height="{height - 2}" rx="14" fill="{BACKGROUND}" stroke="{BORDER}"/>'
        f'<g transform="translate({MARGIN} {MARGIN})">{"".join(parts)}</g></svg>\n'
    )
