"""The page on which two protocols race: the picture, the conclusion, and the choice between the two runs."""

from collections.abc import Sequence
from typing import Final

from textual.content import Content
from textual.widgets import Static

from app.run.protocols.presentation import find_presentation
from app.terminal.shell.forms import Field, Form, FormButton
from app.terminal.timeline.race_picture import RacePicture
from app.terminal.widgets.buttons import ENTER
from app.terminal.widgets.keys import bind, build_way_back
from app.timeline.race import Race

OTHERS_KEY: Final = "e"
FULL_NAMES_FROM: Final = 80
"""Columns from which the buttons have room for the names of the protocols."""


class RaceForm(Form):
    """The same payments and faults under two protocols, on one time axis.

    Its dialog returns ``stay``, ``back`` or ``watch``.
    """

    BINDINGS = [bind(OTHERS_KEY, "turn", "race.earlier", "Cycle through your earlier payments")]
    DEFAULT_CSS = """
    RaceForm { height: 1fr; margin-bottom: 1; padding: 0 1; background: $background; }
    RaceForm RacePicture { height: 1fr; }
    RaceForm .conclusion { padding-left: 1; border-left: thick $primary; color: $foreground; text-style: bold; }
    RaceForm .notes { color: $muted; }
    RaceForm .message { display: none; }
    """

    def __init__(self, race: Race, notes: Sequence[str], way_to_futures: str, columns: int, *, is_tour: bool) -> None:
        """``notes`` is what a replay couldn't carry over. The tour offers no choice, as it returns to its own run."""
        self._race = race
        self._heat = race.find_first_heat()
        self._picture = RacePicture()
        self._conclusion = Static(classes="conclusion", markup=False)
        fields = [
            self._picture,
            self._conclusion,
            *(Static(f"▲ {note}", classes="notes", markup=False) for note in notes),
        ]
        short_names = [find_presentation(protocol).short for protocol in race.protocols]
        before, now = race.names if columns >= FULL_NAMES_FROM else short_names
        buttons = [
            FormButton(f"Back to {before}", lambda _: "back", compact=True),
            FormButton(f"Go on with {now}", lambda _: "stay", ENTER, classes="entry", compact=True),
        ]
        if is_tour:
            buttons = [FormButton("Continue the tour", lambda _: "back", ENTER, classes="entry", compact=True)]
        if not all(payment.is_from_faucet for payment in race.runs[-1].payments.values()):
            tooltip = f"Watch your latest payment under {now}."
            buttons.insert(0, FormButton("Watch it", lambda _: "watch", "w", tooltip=tooltip, compact=True))
        super().__init__(" and ".join(race.names), "", fields, others=buttons)
        self.styles.width = "100%"
        way_back = build_way_back("esc close", "screen.back")
        self.border_subtitle = Content.assemble(f"Both are kept: press {way_to_futures} · ", way_back)
        self._show_heat()

    def _show_heat(self) -> None:
        heats = len(self._race.heats)
        heat = self._race.build_heat(self._heat)
        others = "earlier" if self._heat + 1 < heats else "latest"
        self._picture.show(heat, f"{OTHERS_KEY} {others} payments" if heats > 1 else "")
        self._conclusion.update(heat.conclusion)

    def action_turn(self) -> None:
        """Show the next heat."""
        self._heat = (self._heat + 1) % max(1, len(self._race.heats))
        self._show_heat()

    def show_message(self, text: str, *, is_good: bool = False, field: Field | None = None) -> None:
        """Take a row from the picture only for a message."""
        self.query_one(".message").display = bool(text)
        super().show_message(text, is_good=is_good, field=field)
