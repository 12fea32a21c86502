"""A wallet with a list that the lesson describes, from which the learner picks."""

from collections.abc import Iterator
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from app.base.formatting import join_names
from app.course.conditions import fill_template
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet._holdings import get_holdings
from app.course.subjects.wallet.account import Letter, Name, build_message
from app.figures.model import COMMIT, Pick, State
from app.figures.wallet import Row, WalletFigure
from app.run.actions.accounts import LEARNER
from chain.errors import InvalidInput

MAX_ITEMS: Final = 4


class Item(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a row says besides the label of its choice."""

    what: str = ""
    """An amount, or a short value."""
    note: str = ""
    """A line below it."""


class Subject(BaseSubject, frozen=True):
    """Balances, a message, and up to four things to pick from, such as accounts, tokens, or details to send."""

    pick: str
    """An input that takes one or several of its choices. Each is a row."""
    heading: Annotated[str, Meta(min_length=1, max_length=56)]
    """What the list is."""
    items: dict[str, Item]
    """By the keys of the choices. `what` and `note` may contain measurements, which are taken when the step begins."""
    verb: Annotated[str, Meta(min_length=1, max_length=8)] = "Pick"
    """What picking a row does."""
    by_name: bool = False
    """Whether the rows are sorted by their labels, so that dice which draw the labels also shuffle the rows."""
    account: str = LEARNER
    """Whose wallet it is."""
    title: Name = "Your wallet"
    """What its card says."""
    message: Letter | None = None
    """It has `from` and `text`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> WalletFigure:
        field = moment.get_input(self.pick)
        if {*self.items} != {*field.choices} or not 0 < len(self.items) <= MAX_ITEMS:
            raise InvalidInput("items", ", ".join(self.items), f"one for each of up to {MAX_ITEMS} choices")
        labels = field.labels
        keys = sorted(labels, key=labels.__getitem__) if self.by_name else [*labels]
        picked = list_picked(moment, self.pick)
        holdings = get_holdings(moment, self.account, {})
        rows = [self._build_row(moment, key, labels[key], is_picked=key in picked) for key in keys]
        controls = [
            Pick(
                id=row.id,
                label=" ".join(filter(None, (f"{row.party}:", row.what, row.note))),
                sets={self.pick: " ".join(toggle_with_room(field, picked, key))},
                is_on=key in picked,
            )
            for key, row in zip(keys, rows, strict=True)
        ]
        choice = f"Your choice: {join_names([labels[key] for key in picked])}." if picked else ""
        return WalletFigure(
            sentence=choice if choice and moment.is_open else holdings.describe(),
            controls=tuple(controls),
            focus=COMMIT if len(picked) >= field.least else controls[0].id,
            title=self.title,
            assets=holdings.assets,
            message=build_message(moment, holdings, self.message) if self.message else None,
            heading=self.heading,
            rows=tuple(rows),
        )

    def _build_row(self, moment: Moment, key: str, label: str, *, is_picked: bool) -> Row:
        item = self.items[key]
        what, note = moment.remember(
            ("item", item), lambda: (fill_template(item.what, moment.start), fill_template(item.note, moment.start))
        )
        verb = self.verb if moment.is_open else ""
        state: State = "yours" if is_picked else "plain"
        return Row(f"item {label}", "", state, label, is_named=True, what=what, note=note, verb=verb)
