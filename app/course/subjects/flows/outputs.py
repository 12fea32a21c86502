"""A payment from unspent outputs."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import format_count, plural
from app.course.measurements.outputs import BASE_BYTES, INPUT_BYTES, OUTPUT_BYTES, Payment, compute_worth, pay_at_rate
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.flows import AMOUNT, FlowsFigure, Holder, Piece, Slot, Spending
from app.figures.model import COMMIT, Caption, Control, Drag, Pick, State, Tags
from chain.errors import InvalidInput

MAX_OUTPUTS: Final = 8
FEE: Final = "miner"
Amount = Annotated[int, Meta(ge=0, le=10**8)]


class Subject(BaseSubject, frozen=True):
    """Bitcoin's model: the learner picks whole outputs as inputs, and drags the border between change and fee.

    Tags: the caption of a payment that nodes don't take has `spent-input`, `short`, `too-little` or `dust`. Otherwise
    it has the `fee=`; with a fee rate, also the `rate=` and, unless there is a later one, the `size=` and the numbers
    of `inputs=` and `outputs=`.
    """

    pick: str
    """An input that takes several of up to eight choices. Their values are amounts, and labels may name them."""
    price: Amount = 0
    """What the payee gets. Without a price, the inputs are only merged."""
    payee: Annotated[str, Meta(min_length=1, max_length=14)] = "The shop"
    """Who gets it."""
    change: str = ""
    """The input for the change. Without it, the wallet takes whatever `rate` leaves."""
    step: Annotated[int, Meta(ge=1)] = 1
    """How far the border moves at a time."""
    spent: tuple[str, ...] = ()
    """The choices that an earlier transaction has used up."""
    rate: Amount = 0
    """A fee rate in sat/vB. With one, amounts are satoshis, and the size is shown."""
    later_rate: Amount = 0
    """With one, the sentence says what the wallet could spend at that rate afterwards."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.change))

    def build(self, moment: Moment) -> FlowsFigure:
        amounts = self._read_amounts(moment)
        picked = list_picked(moment, self.pick)
        payment = self._build_payment(moment, [amounts[key] for key in picked])
        problem = self._find_problem(payment, picked)
        shown_problem = problem if moment.shows_outcome or not picked else None
        holders = self._list_holders(payment, is_valid=not shown_problem, is_shown=moment.shows_outcome)
        caption = shown_problem or self._describe_plan(payment)
        cost = f"{payment.size} virtual bytes"
        rate_tags: Tags = ()
        if moment.shows_outcome and not problem:
            caption = self._describe(payment, [*amounts.values()])
            cost += f", {payment.rate:g} sat each"
            rate_tags = (f"rate={payment.rate:g}",) if self.rate else ()
        inputs = [
            _build_piece(f"input {key}", amounts[key], "broken" if shown_problem and key in self.spent else "yours")
            for key in picked
        ]
        controls = tuple(self._iter_controls(moment, amounts, picked, payment))
        onward = AMOUNT if self.change and payment.fee else COMMIT
        is_picking = problem or (self.change and not self.price)  # only a price tells when enough are picked
        return FlowsFigure(
            sentence=caption.sentence,
            tags=(*caption.tags, *rate_tags),
            controls=controls,
            focus=controls[0].id if is_picking else onward,
            holders=tuple(holder for holder, _ in holders),
            spending=Spending(
                heading="Your coins, in satoshis" if self.rate else "Your outputs in the ledger",
                unspent=tuple(self._iter_notes(moment, amounts, picked)),
                inputs=tuple(inputs),
                outputs=tuple(Piece(holder.id, holder.balance, holder.state, amount) for holder, amount in holders),
                space=_list_space(payment) if self.rate else (),
                cost=cost,
            ),
        )

    def _read_amounts(self, moment: Moment) -> dict[str, int]:
        field = moment.get_input(self.pick)
        values = field.meanings
        if not (field.takes_several and len(values) <= MAX_OUTPUTS and all(map(str.isdecimal, values.values()))):
            raise InvalidInput(
                "pick", self.pick, f"an input that takes several of up to {MAX_OUTPUTS} amounts", is_key=True
            )
        if not {*self.spent} <= {*values}:
            raise InvalidInput("spent", ", ".join(self.spent), choices=values, is_key=True)
        return {key: int(value) for key, value in values.items()}

    def _build_payment(self, moment: Moment, inputs: list[int]) -> Payment:
        if self.change:
            return Payment(inputs, self.price, moment.read_number(self.change))
        return pay_at_rate(inputs, self.price, self.rate)

    def _find_most_change(self, moment: Moment, total: int) -> int:
        most = min(total - self.price, moment.get_input(self.change).max)
        return max(0, most - most % self.step)

    def _iter_controls(
        self, moment: Moment, amounts: dict[str, int], picked: list[str], payment: Payment
    ) -> Iterator[Control]:
        field = moment.get_input(self.pick)
        for key, label in field.labels.items():
            toggled = toggle_with_room(field, picked, key)
            sets = {self.pick: " ".join(toggled)}
            if self.change:
                most = self._find_most_change(moment, sum(amounts[other] for other in toggled))
                sets[self.change] = str(min(payment.change, most))
            spoken = label if label.isdecimal() else f"{amounts[key]}, {label}"
            yield Pick(id=f"output {key}", label=spoken, sets=sets, is_on=key in picked)
        if self.change and (most := self._find_most_change(moment, sum(payment.inputs))):
            yield Drag(
                id=AMOUNT,
                label=moment.get_input(self.change).label,
                key=self.change,
                value=min(payment.change, most) // self.step,
                least=0,
                most=most // self.step,
                text=f"change {payment.change}" + (f", fee {payment.fee}" if moment.shows_outcome else ""),
                stops=tuple(map(str, range(0, most + 1, self.step))),
            )

    def _iter_notes(self, moment: Moment, amounts: dict[str, int], picked: list[str]) -> Iterator[Piece]:
        for key, label in moment.get_input(self.pick).labels.items():
            state: State = "yours" if key in picked else "plain"
            if key in self.spent or (key in picked and moment.phase == "done"):
                state = "faded"
            use = "input" if key in picked else "unspent"
            name = use if label.isdecimal() else label
            note = "spent" if state == "faded" else name
            yield Piece(f"output {key}", format_count(amounts[key]), state, amounts[key], note)

    def _list_holders(self, payment: Payment, *, is_valid: bool, is_shown: bool) -> list[tuple[Holder, int]]:
        """Return who gets what. Nobody gets anything from a transaction that nodes refuse."""
        shares: list[tuple[str, str, int, State, str]] = [
            ("payee", self.payee, self.price, "holds", "new output"),
            ("change", "Change", payment.change, "yours", "new output" if payment.change else "no output"),
            (FEE, "Miner's fee", max(0, payment.fee), "plain", "left over"),
        ]
        holders = []
        for rank, (part_id, label, amount, state, note) in enumerate(shares if self.price else shares[1:]):
            text = format_count(amount) if is_shown or part_id != FEE else "?"
            holders.append(
                (Holder(part_id, label, state if is_valid else "pending", Slot(rank), text, note=note), amount)
            )
        return holders

    def _find_problem(self, payment: Payment, picked: list[str]) -> Caption | None:
        """Return why nodes wouldn't take a payment; None if they would."""
        if not picked:
            return Caption("No inputs yet. An output is spent whole, or not at all.")
        if {*picked} & {*self.spent}:
            sentence = "An earlier transaction has spent one of these inputs, so nodes refuse this one."
            return Caption(sentence, ("spent-input",))
        if payment.fee < 0:
            return Caption(f"The inputs are {format_count(-payment.fee)} short of the outputs.", ("short",))
        if self.rate and not self.change and not (payment.is_relayed and payment.rate >= self.rate):
            return Caption(f"These inputs leave too little after a fee of {self.rate} sat/vB.", ("too-little",))
        if self.rate and not payment.is_relayed:
            return Caption("So small an output is dust, and nodes don't pass the transaction on.", ("dust",))
        return None

    def _describe_plan(self, payment: Payment) -> Caption:
        size = f" The transaction takes {payment.size} virtual bytes." if self.rate else ""
        return Caption(f"You have picked {plural(len(payment.inputs), 'input')}.{size}")

    def _describe(self, payment: Payment, unspent: list[int]) -> Caption:
        fee = format_count(payment.fee)
        tags = (f"fee={payment.fee}",)
        if self.later_rate:
            worth = format_count(compute_worth(unspent, payment, self.later_rate))
            return Caption(
                f"For a fee of {fee} today, your wallet can spend {worth} at {self.later_rate} sat/vB.", tags
            )
        if self.rate:
            shape = f"{plural(len(payment.inputs), 'input')} and {plural(len(payment.outputs), 'output')}"
            counts = (f"inputs={len(payment.inputs)}", f"outputs={len(payment.outputs)}", f"size={payment.size}")
            return Caption(f"{shape} take {payment.size} virtual bytes, for a fee of {fee}.", (*tags, *counts))
        total = format_count(sum(payment.inputs))
        taken = format_count(sum(payment.outputs))
        return Caption(f"{total} go in, and the outputs take {taken}. That leaves the miner {fee}.", tags)


def _build_piece(part_id: str, amount: int, state: State) -> Piece:
    return Piece(part_id, format_count(amount), state, amount)


def _list_space(payment: Payment) -> tuple[Piece, ...]:
    inputs = (Piece(f"in {index}", "in", "yours", INPUT_BYTES) for index in range(len(payment.inputs)))
    outputs = (Piece(f"out {index}", "out", "holds", OUTPUT_BYTES) for index in range(len(payment.outputs)))
    return Piece("base", "", "plain", BASE_BYTES), *inputs, *outputs
