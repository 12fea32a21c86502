"""Small widgets of the wallet: styled lines and the fee picker."""

from collections.abc import Sequence
from typing import Any, Final

from textual.message import Message
from textual.reactive import reactive

from app.base.models import Tone
from app.base.text import clean, cut
from app.run.payments.fee_estimates import FeeChoice
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import GAP, draw_button, measure_offer
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import Offer, bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.selectable_text import TextCanvas
from app.views.wallet.payment_history import format_fee

Span = tuple[str, Tone]
"""A text and its tone."""
Line = Sequence[Span | Offer]
"""An offer is drawn as a button, or not at all if it doesn't fit."""
FEE_GAP: Final = "  "
HEAL_KEY: Final = "f4"
"""Not a letter, which a field would take."""


def draw_lines(canvas: Canvas, lines: Sequence[Line]) -> None:
    """Draw one line per row, truncated at the right."""
    for y, line in enumerate(lines[: canvas.height]):
        x = 0
        for part in line:
            room = max(0, canvas.width - x)
            if not isinstance(part, Offer):
                text, tone = part
                x = canvas.put(x, y, cut(clean(text, 400), room), tone)
            elif measure_offer(part) <= room:
                x = draw_button(canvas, x, y, part) + GAP


class Lines(TextCanvas):
    """Styled lines, truncated at the right and redrawn only when they change."""

    DEFAULT_CSS = "Lines { height: auto; }"
    lines: reactive[tuple[Line, ...]] = reactive(())

    def show(self, lines: Sequence[Line]) -> None:
        """Replace the lines."""
        self.lines = tuple(lines)

    def get_content_height(self, *_: Any) -> int:
        """Return one row per line."""
        return len(self.lines)

    def draw(self, canvas: Canvas) -> None:
        """Draw one line per row."""
        draw_lines(canvas, self.lines)

    def get_text(self) -> str:
        """Return the lines as plain text."""
        return "\n".join("".join(part if isinstance(part, Offer) else part[0] for part in line) for line in self.lines)


class FeePicker(LinesWidget, CanvasWidget, can_focus=True):
    """Selects the slow, normal or fast fee with the arrow keys or a click."""

    BINDINGS = [
        bind("left", "move(-1)", "fee.cheaper", "Choose a lower fee", show=True),
        bind("right", "move(1)", "fee.faster", "Choose a higher fee", show=True),
        bind("enter", "take", "fee.take", "Continue with this fee", show=True),
    ]
    choices: reactive[tuple[FeeChoice, ...]] = reactive(())
    cursor: reactive[int] = reactive(1)

    class FeeChosen(Message):
        """The selected fee has changed."""

    class FeeTaken(Message):
        """The user has confirmed the selected fee."""

    app: WalletProgram

    @property
    def count(self) -> int:
        return len(self.choices)

    @property
    def choice(self) -> FeeChoice | None:
        """The selected fee; None while there are no choices."""
        return self.choices[self.cursor] if self.choices else None

    def show(self, choices: tuple[FeeChoice, ...]) -> None:
        """Update the fees and keep the selection."""
        self.choices = choices

    def draw(self, canvas: Canvas) -> None:
        """Draw the three fees in one row; with as many amounts as fit whole: all, the selected one, or none."""
        rows = (self._list_labels(priced) for priced in (range(self.count), [self.cursor]))
        labels = next((row for row in rows if len(FEE_GAP.join(row)) <= canvas.width), self._list_labels([]))
        x = 0
        for index, label in enumerate(labels):
            pen = "muted"
            if index == self.cursor:
                pen = "cursor" if self.has_focus else "strong"
            x = canvas.put(x, 0, label, pen, index) + len(FEE_GAP)

    def _list_labels(self, priced: Sequence[int]) -> list[str]:
        """Return a label for each choice, with an amount for those at some indexes."""
        labels = []
        for index, choice in enumerate(self.choices):
            mark = "●" if index == self.cursor else "○"
            amount = f" {format_fee(choice.fee, self.app.ledger)}" if index in priced else ""
            labels.append(f"{mark} {choice.name}{amount}")
        return labels

    def choose(self, entity: int) -> bool:
        return super().choose(entity) and self.post_message(self.FeeChosen())

    def action_open(self) -> None:
        """A second click opens nothing."""

    def action_take(self) -> None:
        """Confirm the selected fee."""
        self.post_message(self.FeeTaken())
