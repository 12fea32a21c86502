"""Paints crowds side by side, and below them the average loss above each location of a ruler."""

from bisect import bisect_left
from itertools import accumulate
from math import ceil
from typing import Final, NamedTuple

from app.base.glyphs import RISING
from app.base.text import cut, set_in
from app.figures.margin import Band, Crowd, Margin
from app.terminal.figures.sheet import Sheet

MARGIN_ROWS: Final = 12
WORD_ROWS: Final = 6
"""Two of the crowds, the legend, the band, and two of the ruler."""
MIN_CHART_ROWS: Final = 3
MAX_CHART_ROWS: Final = 8
GAP: Final = 3
KNOB: Final = "◂●▸"
CUT: Final = "▲"
CAUSE_STYLES: Final = (("█", "bad"), ("▒", "accent"), ("░", "text"))


class DotStyle(NamedTuple):
    """How the cases of a crowd are drawn."""

    by_size: str
    pen: str
    hit: str
    hit_pen: str


CROWD_STYLES: Final = (DotStyle("·•●", "muted", "✗", "solid-broken"), DotStyle("·•●", "good", "○", "solid-sibling"))


def paint_margin(sheet: Sheet, margin: Margin) -> None:
    """Draw the crowds, with gaps between the dots if that leaves the chart enough rows."""
    width = max(1, (sheet.width + GAP) // len(margin.crowds) - GAP)
    free = max(2, sheet.height - WORD_ROWS)
    count = max(len(crowd.sizes) for crowd in margin.crowds)
    is_roomy = ceil(count / ((width + 1) // 2)) <= free - MIN_CHART_ROWS
    pitch = 2 if is_roomy else 1
    dot_rows = ceil(count / ((width + pitch - 1) // pitch))
    chart_rows = max(1, min(MAX_CHART_ROWS, free - dot_rows))
    gap = int(chart_rows > MIN_CHART_ROWS + 1)
    top = max(0, (free - dot_rows - chart_rows) // 2)
    for index, (crowd, style) in enumerate(zip(margin.crowds, CROWD_STYLES, strict=False)):
        _draw_crowd(sheet, crowd, style, (index * (width + GAP), top, width, dot_rows), pitch)
    legend_y = top + dot_rows + 2 + gap
    foot = legend_y + 1 + chart_rows - gap
    _draw_legend(sheet, margin, legend_y)
    _draw_bars(sheet, margin, range(foot - 1, legend_y, -1))
    _draw_ruler(sheet, margin, foot)
    if margin.band:
        _draw_band(sheet, margin, margin.band, foot + 1)


def _draw_crowd(sheet: Sheet, crowd: Crowd, style: DotStyle, area: tuple[int, int, int, int], pitch: int) -> None:
    left, top, width, rows = area
    _put_pair(sheet, (left, top, width), crowd.label, "strong", crowd.note)
    columns = ceil(len(crowd.sizes) / rows)
    for index, size in enumerate(crowd.sizes):
        row, column = divmod(index, columns)
        glyph = style.by_size[round(size * (len(style.by_size) - 1))]
        drawn = (style.hit, style.hit_pen) if index in crowd.hits else (glyph, style.pen)
        sheet.put(left + column * pitch, top + 1 + row, *drawn)
    has_room = len(f"{crowd.outcome}  {crowd.working}{crowd.loss}") <= width
    loss = crowd.working + crowd.loss if has_room else crowd.loss
    _put_pair(sheet, (left, top + 1 + rows, width), crowd.outcome, "bad" if crowd.hits else "good", loss)


def _put_pair(sheet: Sheet, location: tuple[int, int, int], text: str, pen: str, note: str) -> None:
    left, y, width = location
    after = sheet.put(left, y, cut(text, width), pen) + 2
    if after < left + width:
        sheet.put(after, y, cut(note, left + width - after), "muted")


def _draw_legend(sheet: Sheet, margin: Margin, y: int) -> None:
    x = sheet.put(0, y, f"{margin.title}:", "strong")
    for cause, style in zip(margin.causes, CAUSE_STYLES, strict=False):
        x = sheet.put(x + 2, y, *style)
        x = sheet.put(x + 1, y, cause, "muted")


def _find_stop(sheet: Sheet, margin: Margin, x: int) -> int:
    return x * margin.ruler.stops // sheet.width


def _find_left(sheet: Sheet, margin: Margin, stop: int) -> int:
    return ceil(stop * sheet.width / margin.ruler.stops)


def _draw_bars(sheet: Sheet, margin: Margin, rows: range) -> None:
    """``rows`` run from the foot up."""
    if not margin.bars:
        sheet.put(0, rows[len(rows) // 2], "?".center(sheet.width), "muted")
        return
    for x in range(sheet.width):
        stop = _find_stop(sheet, margin, x)
        tops = [height * len(rows) for height in accumulate(margin.bars[stop])]
        for level, y in enumerate(rows):
            filled = min(1, tops[-1] - level)
            if filled > 0:
                glyph, pen = CAUSE_STYLES[bisect_left(tops, level + filled / 2)]
                if glyph == RISING[-1]:
                    glyph = RISING[ceil(filled * 8)]
                elif filled < 1 / 2:  # a partial block is solid, and would style like the first cause
                    glyph = "_"
                sheet.put(x, y, glyph, pen)
        if stop in margin.cut:
            sheet.put(x, rows[-1], CUT, "text")


def _draw_ruler(sheet: Sheet, margin: Margin, y: int) -> None:
    """The knob lies below the middle of its bar, and the row below it is kept for the band."""
    ruler = margin.ruler
    knob = min(sheet.width - 1, int((sheet.ease(ruler.id, ruler.position) + 0.5) * sheet.width / ruler.stops))
    sheet.put(0, y, "─" * sheet.width, "border")
    sheet.put(0, y, "━" * knob, "fill")
    if sheet.get_spot(ruler.id):
        sheet.put(knob - 1, y, KNOB, "cursor" if sheet.cursor == ruler.id else "yours", ruler.id)
    else:
        sheet.put(knob, y, "●", "yours")
    after = sheet.put(0, y + 2, f"{ruler.label}  ", "muted")
    after = sheet.put(after, y + 2, ruler.text, "yours")
    scale = f"{CUT} {margin.scale}" if margin.cut else margin.scale
    if after + len(scale) < sheet.width:
        sheet.put(sheet.width - len(scale), y + 2, scale, "muted")
    sheet.mark_scale((0, y - 1, sheet.width, 3), ruler.id, lambda x, _: _find_stop(sheet, margin, x))


def _draw_band(sheet: Sheet, margin: Margin, band: Band, y: int) -> None:
    left = _find_left(sheet, margin, band.first)
    inner = max(0, _find_left(sheet, margin, band.last + 1) - left - 2)
    label = f"✓ {band.label}"
    if len(label) + 2 <= inner:
        sheet.put(left, y, f"╰{set_in(label, inner, '─')}╯", "good")
        return
    after = sheet.put(left, y, f"╰{'─' * inner}╯", "good")
    sheet.put(after + 1 if after + len(label) < sheet.width else left - len(label) - 1, y, label, "good")
