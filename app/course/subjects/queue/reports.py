"""A queue of the reports from which an oracle takes the median."""

from collections.abc import Iterator
from statistics import median
from typing import Annotated, Final

from msgspec import Meta

from app.course.subjects._loan import Loan, format_tokens
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.planning import iter_planned_calls
from app.course.subjects.queue._controls import MAX_SLOTS
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Part, Pick, State
from app.figures.queue import QueueFigure, Row, Slot
from app.run.actions.language import find_address
from chain.errors import InvalidInput

HEADROOM: Final = 1.05


class Subject(BaseSubject, frozen=True):
    """The reports of a lending market's oracle, highest first, with their median. The learner picks whom to bribe.

    A line marks the price below which a borrower can be liquidated. False reports come from the step's `do`.
    """

    borrower: str
    """Whose loan is at stake."""
    bribes: Annotated[dict[str, int], Meta(min_length=1, max_length=MAX_SLOTS)]
    """All reporters by name, with what each asks in the token that is lent."""
    pick: str
    """The input whose choices have those names as their keys."""
    market: str = "lending"
    """The contract's name, as in actions."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> QueueFigure:
        if moment.get_input(self.pick).choices.keys() != self.bribes.keys():
            raise InvalidInput("pick", self.pick, f"an input with the choices {', '.join(self.bribes)}", is_key=True)
        loan = moment.remember(
            ("loan", self.market, self.borrower), lambda: Loan(moment.start, self.market, self.borrower)
        )
        picked = list_picked(moment, self.pick)
        honest = self._read_reports(moment, loan, at_start=True)
        reports = honest | self._plan_lies(moment, loan) if moment.is_open else self._read_reports(moment, loan)
        ranked = sorted(reports, key=lambda name: -(reports if moment.shows_outcome else honest)[name])
        middle = ranked[(len(ranked) - 1) // 2 : len(ranked) // 2 + 1] if moment.shows_outcome or not picked else []
        limit = moment.remember(("limit", loan), lambda: loan.compute_limit(loan.read_position(moment.start.head)))
        longest = HEADROOM * max(limit, *honest.values(), *reports.values())
        price = self._find_price(moment, loan, reports)

        def build_row(name: str) -> Row:
            lying: State = "pending" if moment.is_open else "broken"
            asks = f"asks {self.bribes[name]} {loan.lent.unit}" if len({*self.bribes.values()}) > 1 else ""
            return Row(
                id=name,
                label=f"{name} (median)" if name in middle else name,
                state=lying if name in picked else "plain",
                size=reports[name] / longest,
                amount=f"{reports[name]:.2f}",
                note="bribed" if name in picked else asks,
            )

        verdict: State = "broken" if price < limit else "plain"
        slots, picks = self._offer(moment, loan.lent.unit)
        return QueueFigure(
            sentence=self._describe(moment, loan, limit),
            controls=picks,
            focus=COMMIT if picked else picks[0].id,
            box=Part("oracle", f"The oracle's price: {loan.format_price(price)}", verdict),
            room=len(ranked),
            inside=tuple(map(build_row, ranked)),
            outside=(),
            outside_label="",
            legend=f"line: {self.borrower}'s limit",
            limit=limit / longest,
            slots=slots,
        )

    def _read_reports(self, moment: Moment, loan: Loan, *, at_start: bool = False) -> dict[str, float]:
        head = (moment.start if at_start else moment.probe).head
        reports = moment.remember(
            ("reports", loan.oracle, head.hash),
            lambda: {name: loan.read_report(head, find_address(moment.world, name)) for name in self.bribes},
        )
        if not all(reports.values()):
            raise InvalidInput("bribes", ", ".join(self.bribes), "reporters who have reported a price")
        return reports

    def _plan_lies(self, moment: Moment, loan: Loan) -> dict[str, float]:
        if not list_picked(moment, self.pick):
            return {}
        names = {find_address(moment.world, name): name for name in self.bribes}
        calls = iter_planned_calls(moment, loan.oracle, loan.oracle_abi.get_function("report"))
        return {names[sender]: loan.to_price(price) for sender, price in calls if sender in names}

    def _find_price(self, moment: Moment, loan: Loan, reports: dict[str, float]) -> float:
        if moment.is_open and moment.shows_outcome:
            return median(reports.values())
        head = moment.probe.head
        return moment.remember(("price", loan.oracle, head.hash), lambda: loan.read_price(head)) or 0

    def _offer(self, moment: Moment, unit: str) -> tuple[tuple[Slot, ...], tuple[Pick, ...]]:
        field = moment.get_input(self.pick)
        picked = list_picked(moment, self.pick)
        slots = []
        picks = []
        for name, bribe in self.bribes.items():
            slot = Slot(f"{self.pick}-{name}", name, "yours" if name in picked else "plain", f"{bribe} {unit}")
            slots.append(slot)
            toggled = toggle(field, picked, name)
            if len(toggled) <= field.most:
                sets = {self.pick: " ".join(toggled)}
                picks.append(Pick(id=slot.id, label=f"Bribe {name}, {slot.note}", sets=sets, is_on=name in picked))
        return tuple(slots), tuple(picks)

    def _describe(self, moment: Moment, loan: Loan, limit: float) -> str:
        spent = sum(self.bribes[name] for name in list_picked(moment, self.pick))
        bribes = f"Your bribes: {spent} {loan.lent.unit}."
        if not any(map(loan.is_liquidated_in, moment.probe.iter_new_blocks())):
            return f"{bribes} {self.borrower} can be liquidated at a price below {loan.format_price(limit)}."
        before, after = (loan.read_position(probe.head) for probe in (moment.start, moment.probe))
        units = before.collateral - after.collateral
        seized = format_tokens(loan.pledged, units)
        worth = units / 10**loan.pledged.decimal_count * (loan.read_price(moment.start.head) or 0)
        repaid = format_tokens(loan.lent, before.debt - after.debt)
        return (
            f"{bribes} For {repaid} more, you took {seized} from {self.borrower}, worth {worth:.0f} {loan.lent.unit}."
        )
