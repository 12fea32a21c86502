"""The caption below a screen, with the presenter's note and the position in the slide show."""

from typing import Final

from textual.app import ComposeResult
from textual.containers import Horizontal
from textual.content import Content
from textual.widgets import Static

from app.base.models import CaptionView
from app.base.text import clean
from app.terminal.widgets.keys import build_way_back
from app.terminal.widgets.prose import PROSE_CELLS

MAX_LETTERS: Final = 1300
"""A note and the next caption, at their longest."""


class CaptionBar(Horizontal):
    """Takes no focus, so that the page keeps its keys. A click on an arrow steps through the captions."""

    SCOPED_CSS = False  # the rules match classes of the screen
    DEFAULT_CSS = """
    CaptionBar {
        display: none; height: auto; background: $panel; border-left: thick $primary; border-right: thick $primary;
    }
    .-captioned > CaptionBar { display: block; }
    CaptionBar > #caption {
        width: 1fr; height: auto; min-height: 3; max-height: 5; content-align: center middle; text-align: center;
        color: $foreground;
    }
    .-tall CaptionBar > #caption { max-height: 9; }
    CaptionBar > #slide-number {
        width: auto; height: 3; content-align: center middle; color: $muted; link-color: $primary; link-style: none;
    }
    .-wide.-tall CaptionBar { align-horizontal: center; }
    """
    DEFAULT_CSS += f".-wide.-tall CaptionBar > #caption {{ max-width: {PROSE_CELLS}; max-height: 50vh; }}"

    _view = CaptionView()

    def compose(self) -> ComposeResult:
        """Yield the words beside the number."""
        yield Static(id="caption", markup=False)
        yield Static(id="slide-number", markup=False)

    def show(self, view: CaptionView) -> None:
        """Show a caption."""
        if view == self._view:
            return
        self._view = view
        lines = [Content.styled(clean(view.text, 400), "bold"), Content(clean(view.aside, MAX_LETTERS))]
        self.query_one("#caption", Static).update(Content("\n").join(line for line in lines if line.plain))
        back = build_way_back(" ◂ ", "app.slide(-1)")
        on = build_way_back(" ▸ ", "app.slide(1)")
        self.query_one("#slide-number", Static).update(Content.assemble(back, view.number, on) if view.number else "")
