"""A house whose rent a contract splits, beside the land register."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.conditions import format_value
from app.course.lesson import Long, Short
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._balances import Book, format_holder
from app.figures.house import House, Party
from app.figures.model import COMMIT, Control, Drag, Part, Pick
from app.figures.tally import Line, TallyFigure
from app.run.actions.accounts import LEARNER
from chain.errors import InvalidInput

MAX_SHARES: Final = 40
UNKNOWN: Final = "?"


class Subject(BaseSubject, frozen=True):
    """The shares of a `fraction` contract as the windows of a house, and the rent that follows them.

    The land register is outside the chain, so it says what the lesson makes up. The learner drags across the windows
    to buy shares with the step's `transfer`, or picks people.

    Tags: a person is `party-NAME`, and has `gets=N` once the rent is shown.
    """

    token: str
    """The symbol of the shares, of which there are up to 40."""
    holders: Annotated[tuple[str, ...], Meta(min_length=1, max_length=3)]
    """All who have shares. If they are dragged, the first is `you`."""
    street: Short
    """Where the house is."""
    register: Annotated[tuple[Short, ...], Meta(min_length=1, max_length=2)]
    """The land register's lines, of which the last is in force."""
    says: Long
    """The caption, with measurements."""
    rent: Annotated[int, Meta(ge=0, le=9999)] = 0
    """The coins that the tenant pays; with 0, there is no tenant."""
    landlord: str = ""
    """Someone outside the chain whom the tenant pays instead of the contract."""
    drag: str = ""
    """The input for the number of shares that the learner buys."""
    pick: str = ""
    """An input whose choices have holders or the landlord as their keys."""
    hides_owner: bool = False
    """Whether a prediction shows the last entry of the register only after the commit."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        book = Book(self.token, self.holders)
        calls = book.list_calls(moment, "transfer") if self.drag and moment.is_open else ()
        table = book.read(moment, moment.probe, calls)
        if not 0 < sum(table.balances[name] for name in self.holders) == table.supply <= MAX_SHARES:
            raise InvalidInput("holders", ", ".join(self.holders), f"all who hold the up to {MAX_SHARES} shares")
        per_share = 0 if self.landlord else self.rent / table.supply
        holders = [self._build_party(moment, name, table.balances[name], per_share) for name in self.holders]
        outsiders = [Party("tenant", "Tenant", "plain", f"pays {self.rent}")] if self.rent else []
        if self.landlord:
            outsiders.append(self._build_payee(moment, self.landlord, self.rent))
        house = House(
            roof=self.street,
            roof_note=f"{table.supply} shares",
            holders=tuple(holders),
            outsiders=tuple(outsiders),
            register=Part("register", "Land register", "plain"),
            entries=(*self.register[:-1], UNKNOWN) if self.hides_owner and not moment.shows_outcome else self.register,
            is_rented=bool(per_share) and moment.shows_outcome,
            is_planned=bool(calls),
            drag=self.drag,
        )
        if house.is_rented:
            house = replace(house, roof=f"{self.rent} coins", roof_note=f"{format_value(per_share)} for each share")
        return TallyFigure(
            sentence=moment.fill(self.says),
            controls=tuple(self._iter_controls(moment)),
            focus=COMMIT if moment.entries.get(self.pick) else self.drag,
            columns=(),
            line=Line(0, ""),
            house=house,
        )

    def _build_party(self, moment: Moment, name: str, shares: int, per_share: float) -> Party:
        party = self._build_payee(moment, name, shares * per_share)
        return replace(party, shares=shares, note=party.note if self.rent else f"{shares} shares")

    def _build_payee(self, moment: Moment, name: str, coins: float) -> Party:
        is_shown = bool(self.rent) and moment.shows_outcome
        amount = format_value(coins) if is_shown else UNKNOWN
        return Party(
            f"party-{name}",
            format_holder(name),
            "yours" if name == LEARNER else "plain",
            f"{'get' if name == LEARNER else 'gets'} {amount}",
            is_paid=is_shown and coins > 0,
            tags=(f"gets={amount}",) if is_shown else (),
        )

    def _iter_controls(self, moment: Moment) -> Iterator[Control]:
        if self.drag:
            field = moment.get_input(self.drag)
            shares = moment.read_number(self.drag, field.min)
            yield Drag(
                id=self.drag,
                label=field.label,
                key=self.drag,
                value=shares,
                least=field.min,
                most=field.max,
                text=str(shares),
            )
        if self.pick:
            field = moment.get_input(self.pick)
            picked = list_picked(moment, self.pick)
            for name, label in field.labels.items():
                if name not in (*self.holders, self.landlord):
                    raise InvalidInput("choice", name, "a holder or the landlord")
                sets = {self.pick: " ".join(toggle(field, picked, name))}
                yield Pick(id=f"party-{name}", label=label, sets=sets, is_on=name in picked)
