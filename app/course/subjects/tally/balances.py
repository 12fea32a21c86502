"""A token's contract as the table that it keeps."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.course.measurements.views import name_account, read_view
from app.course.probe import Probe
from app.course.subjects.picking import list_picked
from app.course.subjects.queue._controls import build_drag
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._balances import MAX_HOLDERS, Balances, Book, format_holder
from app.course.subjects.tally._controls import build_picks
from app.figures.balances import Balance, Handle, Table
from app.figures.model import Caption, Drag, Part, State
from app.figures.tally import Column, Line, Segment, TallyFigure
from app.run.actions.accounts import LEARNER
from chain.errors import InvalidInput

NOBODY: Final = "nobody"
UNKNOWN: Final = "?"
POWER: Final = "May mint:"
HALF: Final = Line(0.5, "half", "Shares")


class Subject(BaseSubject, frozen=True):
    """The table of a `managed_token`: who may mint, each holder's row, and their shares now and after the step.

    The learner drags a row longer, or looks up several tokens. All numbers are the contract's own answers.

    Tags: a row is named like `row-you`, with its `share=` in per cent if that is shown. The caption has `minter=NAME`.
    """

    holders: Annotated[tuple[str, ...], Meta(min_length=1, max_length=MAX_HOLDERS)]
    """Up to five accounts, including `you`."""
    token: str = ""
    """Its symbol, as in actions."""
    pick: str = ""
    """Instead, an input whose choices have symbols as their keys."""
    drag: str = ""
    """The input for the whole tokens that a row gains."""
    row: str = ""
    """The holder of that row."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much it moves."""
    preview: str = "mint"
    """The function that does it. Until the commit, the step's calls of it are tried on a copy."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        for name in (LEARNER, *([self.row] if self.drag else [])):
            if name not in self.holders:
                raise InvalidInput("holders", ", ".join(self.holders), f"a list that has {name}")
        labels = moment.get_input(self.pick).labels if self.pick else {}
        picks = build_picks(moment, self.pick, labels) if self.pick else []
        drags = [build_drag(moment, self.drag, self.step)] if self.drag else []
        tabs = tuple(Part(pick.id, pick.label, "yours" if pick.is_on else "plain") for pick in picks)
        token = next(iter(list_picked(moment, self.pick)), self.token)
        if picks and not token:
            return TallyFigure(
                sentence="Anyone can look up what a token's contract records.",
                controls=tuple(picks),
                columns=(Column("now", "Now", "plain", UNKNOWN, ()),),
                line=HALF,
                table=self._build_blank(tabs),
            )
        book = Book(token, self.holders)
        calls = book.list_calls(moment, self.preview) if drags and moment.is_open else ()
        scene = _Scene(
            before=book.read(moment, moment.start),
            after=book.read(moment, moment.probe, calls),
            minter=moment.remember(("minter", token), lambda: _find_minter(moment.start, token)),
            is_planned=bool(calls),
            is_shown=moment.shows_outcome or not calls,
        )
        columns = [scene.build_column("now", "Now" if moment.is_open else "Before", scene.before)]
        if drags or not moment.is_open:
            columns.append(scene.build_column("after", "After", scene.after if scene.is_shown else None))
        caption = scene.describe()
        return TallyFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(*picks, *drags),
            focus=self.drag,
            columns=tuple(columns),
            line=HALF,
            table=scene.build_table(self.row, next(iter(drags), None), tabs),
        )

    def _build_blank(self, tabs: tuple[Part, ...]) -> Table:
        names = (*self.holders, "total")
        *rows, total = (
            Balance(f"row-{name}", format_holder(name), "plain", amount=UNKNOWN, share="") for name in names
        )
        minter = Part("minter", UNKNOWN, "plain")
        return Table(
            title="A contract", power=POWER, minter=minter, rows=tuple(rows), total=total, is_planned=False, tabs=tabs
        )


def _format_share(table: Balances, name: str) -> str:
    return f"{100 * table.get_share(name):.0f} %"


def _find_minter(probe: Probe, token: str) -> str:
    may_mint = read_view(probe, token, "may_mint")
    owner = read_view(probe, token, "owner")
    return name_account(probe, owner[1]) if owner and may_mint and may_mint[1] else NOBODY


class _Scene(NamedTuple):
    """Puts a change of the table into parts and words."""

    before: Balances
    after: Balances
    minter: str
    is_planned: bool
    is_shown: bool

    def get_state(self, name: str) -> State:
        """Return the colour of a holder."""
        states: dict[str, State] = {self.minter: "broken", LEARNER: "yours"}
        return states.get(name, "plain")

    def build_table(self, dragged: str, drag: Drag | None, tabs: tuple[Part, ...]) -> Table:
        """Return the table. A holder without tokens has no row, unless it is dragged."""
        token = self.before.token
        before = self.before.balances
        after = self.after.balances
        stops = (drag.stops[0], drag.stops[-1]) if drag else ()
        ends = [before[dragged] + int(stop) * 10**token.decimal_count for stop in stops]
        longest = max(1, *before.values(), *after.values(), *ends)
        names = [name for name in before if before[name] or after[name] or name == dragged]
        total = token.format_whole(self.before.supply)
        if self.after.supply != self.before.supply:
            total = f"{total} → {token.format_whole(self.after.supply) if self.is_shown else UNKNOWN}"
        return Table(
            title=f"The {token.unit} contract",
            power=POWER,
            minter=Part("minter", self.minter, "holds" if self.minter == NOBODY else "broken"),
            rows=tuple(self._build_row(name, longest) for name in names),
            total=Balance("total", "Total", "plain", amount=total, share="100 %"),
            is_planned=self.is_planned,
            handle=Handle(f"row-{dragged}", drag.id, ends[0] / longest, ends[1] / longest) if drag else None,
            tabs=tabs,
        )

    def _build_row(self, name: str, longest: int) -> Balance:
        before = self.before.balances[name]
        after = self.after.balances[name]
        amount = self.after.token.format_whole(after)
        return Balance(
            f"row-{name}",
            format_holder(name),
            self.get_state(name),
            amount=f"+{amount}" if self.is_planned and not before else amount,
            share=_format_share(self.after, name) if self.is_shown else UNKNOWN,
            size=min(before, after) / longest,
            change=(after - before) / longest,
            tags=(f"share={round(100 * self.after.get_share(name))}",) if self.is_shown else (),
        )

    def build_column(self, column_id: str, label: str, table: Balances | None) -> Column:
        """Return the shares, with the learner's first. Without a table, they are unknown."""
        if table is None:
            return Column(column_id, label, "pending", UNKNOWN, ())
        segments = tuple(
            Segment(
                id=f"{column_id}-{name}",
                label=format_holder(name),
                state=self.get_state(name),
                size=table.get_share(name),
                amount=_format_share(table, name),
            )
            for name in sorted(table.balances, key=lambda name: name != LEARNER)
            if table.balances[name]
        )
        return Column(column_id, label, "plain", "", segments)

    def describe(self) -> Caption:
        """Return what becomes of the learner's row and share."""
        own = self.after.format(self.after.balances[LEARNER])
        was = _format_share(self.before, LEARNER)
        share = _format_share(self.after, LEARNER)
        have = "would have" if self.is_planned else "have"
        if self.after.refusal:
            sentence = f"The contract would refuse: “{self.after.refusal}”."
        elif not self.is_shown:
            sentence = f"You now have {was} of all {self.before.token.unit}. The new shares will show afterwards."
        elif self.after.supply > self.before.supply:
            falls = "would fall" if self.is_planned else "has fallen"
            sentence = f"You {have} the same {own}, but your share {falls} from {was} to {share}."
        else:
            sentence = f"You {have} {own} of {self.after.token.format_whole(self.after.supply)}, which is {share}."
        return Caption(sentence, (f"minter={self.minter}",))
