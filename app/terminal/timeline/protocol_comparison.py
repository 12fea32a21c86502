"""The page on which two setups race: the conclusion, the picture, and the choice between the two runs."""

from collections.abc import Sequence
from typing import Final

from textual.content import Content
from textual.geometry import Size
from textual.widget import Widget
from textual.widgets import Static

from app.base.commands import name_key
from app.base.models import Explanation
from app.run.protocols.presentation import find_presentation
from app.terminal.shell.forms import Dialog, Form, FormButton
from app.terminal.shell.program import Program
from app.terminal.timeline.race_picture import RacePicture
from app.terminal.widgets.buttons import ENTER, write_label
from app.terminal.widgets.keys import bind, build_key_link, build_way_back
from app.timeline.race import Race

OTHERS_KEY: Final = "e"
FULL_NAMES_FROM: Final = 80
"""Columns from which the buttons have room for the whole names."""
CAVEAT_ROW_FROM: Final = 100
"""Columns from which the conclusion fits one row, so that its caveat can begin the next."""
SETUP: Final = "The same payments and faults are played twice, under two sets of rules (protocols)."
CHANGED_SETUP: Final = "The same payments and faults are played twice, under one protocol with different settings."
LUCK: Final = "This is one run, in which luck plays a part."
COST: Final = (
    "The row below the lanes counts for the whole network, first for the upper lane. A stale block has lost a fork, "
    "a reorg is one node changing to another branch, and a payment waits until the best chain has it."
)
ROWS_PER_NOTE: Final = 12
"""A window shows one note for so many of its rows. The explanation has them all."""
LEGEND: Final = (
    "Time runs to the right, and each box is a block. A payment waits, gets into a block, and at last counts as "
    "settled, or final. It is undone if its block loses to another branch. A count such as “2 of 12” says how "
    "many voters its side of the network has."
)


def _choose_notes(notes: Sequence[str], most: int) -> Sequence[str]:
    """Return the notes that there is room for, and how to read the others."""
    if len(notes) <= most + 1:
        return notes
    way = f"Press {name_key('thing.why')} to list them."
    return [*notes[:most], f"{len(notes) - most} more things were adjusted or skipped. {way}"]


class RaceForm(Form):
    """The same payments and faults under two setups, on one time axis."""

    app: Program
    BINDINGS = [bind(OTHERS_KEY, "turn", "race.earlier", "Cycle through earlier payments")]
    DEFAULT_CSS = """
    RaceForm { height: 1fr; margin-bottom: 1; padding: 0 1; background: $background; }
    RaceForm RacePicture { height: 1fr; }
    RaceForm .conclusion { padding-left: 1; border-left: thick $primary; color: $muted; }
    RaceForm .conclusion, RaceForm .notes { max-width: 116; }
    RaceForm .notes { color: $muted; }
    RaceForm .message { display: none; }
    """

    def __init__(
        self,
        race: Race,
        notes: Sequence[str],
        way_to_futures: str,
        size: Size,
        *,
        is_tour: bool,
        is_replay: bool = True,
    ) -> None:
        """``notes`` is what differs besides the setups. The tour offers no choice, as it returns to its own run."""
        self._race = race
        self._notes = notes
        self._is_tour = is_tour
        self._is_replay = is_replay
        columns = size.width
        self._heat = race.find_first_heat()
        self._separator = "\n" if columns >= CAVEAT_ROW_FROM else " "
        self._picture = RacePicture()
        self._conclusion = Static(classes="conclusion", markup=False)
        fields: list[Widget] = [self._conclusion, self._picture]
        if not is_tour:
            fields.append(Static(race.describe_cost(), classes="notes", markup=False))
        shown = _choose_notes(notes, max(1, size.height // ROWS_PER_NOTE))
        fields += [Static(f"▲ {note}", classes="notes", markup=False) for note in shown]
        before, now = (side.name if columns >= FULL_NAMES_FROM else side.short for side in race.sides)
        self.stay = FormButton(f"Go on with {now}", lambda _: "stay", ENTER, classes="entry", compact=True)
        way = "Back to" if is_replay else "Open"
        buttons = [FormButton(f"{way} {before}", lambda _: "back", compact=True), self.stay]
        if is_tour:
            buttons = [FormButton("Continue the tour", lambda _: "back", ENTER, classes="entry", compact=True)]
        if not all(payment.is_from_faucet for payment in race.runs[-1].payments.values()):
            tooltip = "Watch the latest payment in the lower run."
            buttons.insert(0, FormButton("Watch it", lambda _: "watch", "w", tooltip=tooltip, compact=True))
        super().__init__("", "", fields, others=buttons, why=self._explain)
        self.styles.width = "100%"
        way_back = build_way_back("esc close", "screen.back")
        self.border_subtitle = Content.assemble(f"Both are kept: press {way_to_futures} · ", way_back)
        self._show_heat()

    def _explain(self) -> Explanation:
        protocols = dict.fromkeys(self._race.protocols)
        ideas = (f"{shown.title}: {shown.idea or shown.brief}" for shown in map(find_presentation, protocols))
        notes = (f"▲ {note}" for note in self._notes)
        title, setup = ("Two ways to agree on blocks", SETUP) if len(protocols) > 1 else ("What if", CHANGED_SETUP)
        paragraphs = [*notes]
        if self._is_replay:  # other runs may not have the same payments
            paragraphs.append(setup)
        paragraphs += [*ideas, LEGEND]
        if not self._is_tour:
            paragraphs.append(COST)
        return Explanation(title, text="\n\n".join(paragraphs))

    def name_others(self) -> str:
        """Return which payments are shown next; nothing if there are no others."""
        heats = len(self._race.heats)
        if heats < 2:
            return ""
        return "earlier payments" if self._heat + 1 < heats else "latest payments"

    def _show_heat(self) -> None:
        heat = self._race.build_heat(self._heat)
        self._picture.show(heat)
        text, caveat = heat.conclusion
        caveat = caveat if self._is_tour else f"{caveat} {LUCK}".lstrip()
        self._conclusion.update(Content.assemble((text, "bold $foreground"), f"{self._separator}{caveat}".rstrip()))
        title = Content(" and ".join(self._race.names))
        if others := self.name_others():
            link = build_key_link(write_label(others, OTHERS_KEY), OTHERS_KEY)
            title = Content.assemble(title, " · ", link.stylize("not bold $accent"))
        self.border_title = title

    def action_turn(self) -> None:
        """Show the next heat."""
        self._heat = (self._heat + 1) % max(1, len(self._race.heats))
        self._show_heat()
        self.app.show_hints()

    def show_message(self, text: str, *, is_good: bool = False) -> None:
        """Take a row from the picture only for a message."""
        self.query_one(".message").display = bool(text)
        super().show_message(text, is_good=is_good)


class RaceDialog(Dialog):
    """Shows a race. Returns ``stay``, ``back`` or ``watch``."""

    escape_title = "close"  # "back" would promise the other run

    def __init__(self, form: RaceForm) -> None:
        super().__init__(form)
        self._race_form = form

    def list_keys(self) -> list[tuple[str, str]]:
        """Add the key for the other payments. To make room for it, "go on" loses the run's name."""
        keys = dict(super().list_keys())
        if others := self._race_form.name_others():
            keys[OTHERS_KEY] = others
            if self.focused is self._race_form.stay:
                keys["enter"] = "Go on"
        return [*keys.items()]
