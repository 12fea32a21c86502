"""The frames of a replay as an animated GIF, which slide programs play.

Drawing text is slow, and frames share most of theirs. So each distinct segment is drawn once, on a sheet with many
others, and the frames are put together from these tiles.
"""

from collections.abc import Iterable, Iterator, Sequence
from io import BytesIO
from itertools import batched
from typing import Final

from PIL import Image
from rich.segment import Segment
from textual.strip import Strip

from app.terminal.recording import Frame
from app.terminal.widgets.screenshot import build_plain_svg, build_png
from chain.snapshot import Report

COLOURS: Final = 255
"""The palette's last entry is transparent, and stands for all that a frame shares with the one before."""
SAMPLE_PIXELS: Final = 2_000_000
LAST_S: Final = 3.0
"""The least time for which the end is shown, before the animation begins again."""
CELL_WIDTH: Final = 12
CELL_HEIGHT: Final = 24
"""In whole pixels, so that a tile fits anywhere."""
SHEET_LINES: Final = 20
"""A sheet of this height has a whole number of pixels before it is scaled, too. Otherwise resvg stretches it."""

Line = dict[Segment, int]
"""Segments side by side, each with its first cell."""


def build_gif(frames: Sequence[Frame], report: Report) -> bytes:
    """Return a GIF that repeats."""
    cells = frames[0].rows[0].cell_length
    screens = [[_list_segments(row) for row in frame.rows] for frame in frames]
    distinct = dict.fromkeys(segment for screen in screens for row in screen for segment in row)
    tiles = _draw_tiles(distinct, cells, report)
    first, *others = (_join_tiles(screen, tiles, cells) for screen in screens)
    times_ms = [round(frame.lasts_s * 1000) for frame in frames]
    times_ms[-1] = max(times_ms[-1], round(LAST_S * 1000))
    file = BytesIO()
    first.save(file, "GIF", save_all=True, append_images=others, duration=times_ms, loop=0)
    return file.getvalue()


def _list_segments(row: Strip) -> list[Segment]:
    """Return what is visible of a row, so that segments which look alike are equal."""
    visible = (segment for segment in row.simplify() if segment.cell_length)
    return [Segment(text, style and style.clear_meta_and_links()) for text, style, _ in visible]


def _join_tiles(screen: list[list[Segment]], tiles: dict[Segment, Image.Image], cells: int) -> Image.Image:
    picture = Image.new("P", (cells * CELL_WIDTH, len(screen) * CELL_HEIGHT))
    picture.putpalette(tiles[screen[0][0]].getpalette() or ())
    for y, row in enumerate(screen):
        left = 0
        for segment in row:
            tile = tiles[segment]
            picture.paste(tile, (left, y * CELL_HEIGHT))
            left += tile.width
    return picture


def _draw_tiles(segments: Iterable[Segment], cells: int, report: Report) -> dict[Segment, Image.Image]:
    """Return a picture of each segment. All have the same palette."""
    sheets = list(batched(_arrange(segments, cells), SHEET_LINES, strict=False))
    pictures = []
    for number, sheet in enumerate(sheets):
        report(number / len(sheets))
        pictures.append(_draw_sheet(sheet, cells))
    palette = _choose_palette(pictures)
    tiles = {}
    for sheet, picture in zip(sheets, pictures, strict=True):
        image = _open(picture).quantize(palette=palette, dither=Image.Dither.NONE)
        for number, line in enumerate(sheet):
            top = 2 * number * CELL_HEIGHT
            for segment, x in line.items():
                right = (x + segment.cell_length) * CELL_WIDTH
                tiles[segment] = image.crop((x * CELL_WIDTH, top, right, top + CELL_HEIGHT))
    return tiles


def _arrange(segments: Iterable[Segment], cells: int) -> Iterator[Line]:
    """Fill lines with segments. An empty cell between them takes what a letter draws beyond its own."""
    line: Line = {}
    x = 0
    for segment in segments:
        if x + segment.cell_length > cells:
            yield line
            line = {}
            x = 0
        line[segment] = x
        x += segment.cell_length + 1
    yield line


def _draw_sheet(lines: Sequence[Line], cells: int) -> bytes:
    """Return lines as PNG. For the same reason, an empty row follows each."""
    rows = [Strip.blank(cells)] * (2 * SHEET_LINES)
    for number, line in enumerate(lines):
        spaced = Strip(part for segment in line for part in (segment, Segment(" ")))
        rows[2 * number] = spaced.adjust_cell_length(cells)
    return build_png(build_plain_svg(rows), width=cells * CELL_WIDTH)


def _open(picture: bytes) -> Image.Image:
    return Image.open(BytesIO(picture)).convert("RGB")


def _choose_palette(pictures: Sequence[bytes]) -> Image.Image:
    """Return one palette for all frames. With one for each, every pixel would change, and flicker."""
    width, height = _open(pictures[0]).size
    rows = max(1, min(height, SAMPLE_PIXELS // (width * len(pictures))))
    sample = Image.new("RGB", (width, rows * len(pictures)))
    for number, picture in enumerate(pictures):
        sample.paste(_open(picture).resize((width, rows), Image.Resampling.NEAREST), (0, number * rows))
    return sample.quantize(COLOURS, Image.Quantize.MAXCOVERAGE)
