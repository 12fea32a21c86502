"""The two top lines: the state of the run, and the tabs."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from rich.cells import cell_len
from textual.message import Message
from textual.reactive import reactive

from app.base.glyphs import FINAL, HEADS, OFFLINE, WAITING
from app.base.models import HeaderView
from app.base.short_names import shorten_name
from app.base.text import clean, clip
from app.terminal.widgets.canvas import Canvas, CanvasWidget

_NARROW: Final = 100
"""Below this width, time and heights are abbreviated."""
_NARROWEST: Final = 72
"""Below this width, the state is only a glyph, and the run has no name."""
_RUN_CELLS: Final = 32
_LEAST_RUN_CELLS: Final = 7
_MAIN_FACTS: Final = 3
"""So many facts matter more than the heights in words, unless the window is narrow."""
_STATES: Final = {
    "playing": (HEADS[0], "live", "bad"),
    "paused": (WAITING, "paused", "pending"),
    "computing": (WAITING, "computing", "accent"),
    "saving": (WAITING, "saving", "accent"),
    "past": ("◂", "past", "accent"),
    "away": (OFFLINE, "no class", "bad"),
}
_REPLAYING: Final = ("▸", "replaying", "good")


def draw_way_back(canvas: Canvas, end: int, keys: str) -> int:
    """Name the keys that end a visit before a column, if there are any and they have room. Return where they begin."""
    if not keys or canvas.width < _NARROWEST:
        return end
    start = end - cell_len(f" {keys} my network")
    canvas.put(canvas.put(start + 1, 0, keys, "key"), 0, " my network", "muted")
    return start


class HeaderBar(CanvasWidget):
    """``chainroom  sandbox  Proof of Work · public · 24 nodes   height 812 · final 806   02:14:37.250   ● live``."""

    has_buttons = True
    DEFAULT_CSS = "HeaderBar { height: 1; }"
    view = HeaderView()

    class ProtocolChosen(Message):
        """The protocol's name was clicked."""

    def show(self, view: HeaderView) -> None:
        self.view = view
        self.redraw()

    def draw(self, canvas: Canvas) -> None:
        """Draw state, time and heights from the right. The name of the run and its facts fill the rest."""
        view = self.view
        glyph, word, tone = _REPLAYING if view.is_replay and view.state == "playing" else _STATES[view.state]
        end = canvas.width - 1
        parts = [
            (f"{glyph} {word}" if canvas.width >= _NARROWEST else glyph, tone),
            (clip(view.clock if view.clock and canvas.width < _NARROW else view.moment, 24), "strong"),
        ]
        x = canvas.put(0, 0, f" {clip(view.name, 16)} ", "brand") + 1
        room = end - x - sum(cell_len(text) + 3 for text, _ in parts)
        if view.run and canvas.width >= _NARROWEST:
            run_cells = max(_LEAST_RUN_CELLS, min(_RUN_CELLS, room - self._measure_least()))
            x_before = x
            run = shorten_name(clean(view.run), run_cells, [clean(name) for name in view.futures])
            x = canvas.put(x, 0, run, "strong") + 2
            room -= x - x_before
        heights, first = self._choose_words(room, is_narrow=canvas.width < _NARROW)
        parts.append((heights, "final"))
        for text, colour in parts:
            if text and end - cell_len(text) - 2 > x:
                canvas.put(end - cell_len(text), 0, text, colour)
                end -= cell_len(text) + 3
        for number, fact in enumerate((first, *view.facts[1:])):
            text = (" · " if number else "") + clip(fact, 30)
            if x + cell_len(text) > end:
                break
            if number:
                x = canvas.put(x, 0, text, "muted")
            elif text:
                mark = " ▾" if x + cell_len(text) + 2 <= end else ""
                x = canvas.put(x, 0, text + mark, "text", entity="protocol")

    def choose(self, entity: str) -> bool:
        return self.post_message(self.ProtocolChosen())

    def _measure_least(self) -> int:
        """Return the room that the protocol and the heights need in their shortest forms, with their gaps."""
        view = self.view
        return cell_len(f"  {clip(view.short, 12)} ▾   #{view.height} {FINAL}{clip(view.final, 20)}")

    def _choose_words(self, room: int, *, is_narrow: bool) -> tuple[str, str]:
        """Return the heights and the first fact, in the longest form that fits."""
        view = self.view
        final = clip(f"{view.final} {view.finality}".strip(), 20)
        first = clip(view.facts[0], 30) if view.facts else ""
        long = f"height {view.height}" + (f" · final {final}" if final else "")
        middle = f"#{view.height}" + (f" · final {final}" if final else "")
        short = f"#{view.height}" + (f" {FINAL}{clip(view.final, 20)}" if final else "")
        brief = clip(view.short, 12) or first
        choices = [(middle, first), (middle, brief), (short, first), (short, brief), (short, "")]
        if not is_narrow:
            main_cells = cell_len(" · ".join(view.facts[:_MAIN_FACTS]) + " ▾")
            for heights in (long, middle, short):
                if main_cells + cell_len(heights) + 3 <= room:
                    return heights, first
        return next(
            (choice for choice in choices if cell_len(choice[0]) + cell_len(f"{choice[1]} ▾") + 3 <= room), choices[-1]
        )


class TabBar(CanvasWidget):
    """`` 1 Network  2 Chain  3 Wallet …``: click a tab or press its number."""

    has_buttons = True
    DEFAULT_CSS = "TabBar { height: 1; }"
    active: reactive[int] = reactive(0)
    way_back = ""

    @dataclass
    class TabChosen(Message):
        """The user chose a tab. ``index`` is 0-based."""

        index: int

    def __init__(self, names: Sequence[str], active: int = 0, **options: Any) -> None:
        super().__init__(active, **options)
        self.names = [clip(name, 16) for name in names]

    def show(self, active: int) -> None:
        self.active = active

    def show_way_back(self, key: str) -> None:
        """Name the key that ends a visit, or nothing."""
        if key != self.way_back:
            self.way_back = key
            self.redraw()

    def draw(self, canvas: Canvas) -> None:
        """Draw the tabs. As room gets scarce, they lose their spaces, then their numbers, or at last their names."""
        width = draw_way_back(canvas, canvas.width, self.way_back)
        names = list(self.names)
        numbers = [str(index + 1) for index in range(len(names))]
        missing = sum(len(name) + 2 for name in names) - width
        if 0 < missing <= len(numbers):
            numbers = [""] * len(names)
        elif missing > 0:
            names = [name if index == self.active else "" for index, name in enumerate(names)]
        spaces = (width - sum(len(name) + 2 for name in names)) // len(names)
        before = " " if spaces > 0 else ""
        after = " " if spaces > 1 else ""
        x = 0
        for index, name in enumerate(names):
            number_pen, name_pen = ("tab", "tab") if index == self.active else ("key", "muted")
            x = canvas.put(x, 0, f" {numbers[index]}", number_pen, index)
            x = canvas.put(x, 0, f"{before}{name}{after}", name_pen, index)

    def choose(self, entity: int) -> bool:
        return self.post_message(self.TabChosen(entity))
