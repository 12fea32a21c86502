"""The vouchers that a payee has to choose from."""

from collections.abc import Iterator
from typing import Final

from app.course.subjects.queue._channel import DEPOSIT_LENGTH, Vouchers
from app.course.subjects.subject import Moment
from app.figures.model import COMMIT, Part, Pick, State
from app.figures.queue import QueueFigure, Row
from app.run.actions.vouchers import compute_signer
from chain.errors import InvalidInput

MAX_VOUCHERS: Final = 4
LONGEST: Final = 0.97


class Subject(Vouchers, frozen=True, kw_only=True):
    """Vouchers as bars below the deposit, each with the verdict on its signature. The learner picks one to hand in.

    Tags: a voucher whose signature doesn't fit has `forged`. The state of `closing` is the contract's verdict.
    """

    pick: str
    """An input with up to four choices, shown in the order of their labels. Each value is a voucher of `redeem`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> QueueFigure:
        field = moment.get_input(self.pick)
        if field.takes_several or not 0 < len(field.choices) <= MAX_VOUCHERS:
            raise InvalidInput(
                "pick", self.pick, f"an input that takes one of up to {MAX_VOUCHERS} choices", is_key=True
            )
        rows = {key: self._build_row(moment, key) for key in sorted(field.choices, key=field.get_label)}
        chosen = moment.entries.get(self.pick, "")
        controls = tuple(
            Pick(id=row.id, label=f"{row.label}, {row.note}", sets={self.pick: key}, is_on=key == chosen)
            for key, row in rows.items()
        )
        total = self._count_total(moment, chosen) if chosen in rows else 0
        channel = self.build_channel(moment, total, is_payer=False, link="You hand in this one.")
        sentences: dict[State, str] = {
            "pending": f"You hand in the voucher for {total} coins." if total else "No miner has seen these vouchers.",
            "holds": f"The contract has paid you {total} coins, and returned the rest.",
            "broken": f"The contract has refused the voucher for {total} coins.",
        }
        return QueueFigure(
            sentence=sentences[channel.closing.state],
            controls=controls,
            focus=COMMIT if total else controls[0].id,
            box=Part("vouchers", f"Vouchers from {self.payer}", "plain"),
            room=len(rows),
            inside=tuple(rows.values()),
            limit=DEPOSIT_LENGTH,
            channel=channel,
        )

    def _count_total(self, moment: Moment, key: str) -> int:
        voucher = self.read_voucher(moment, moment.get_input(self.pick).read(key))
        return voucher.total // moment.world.setup.ledger.coin

    def _build_row(self, moment: Moment, key: str) -> Row:
        field = moment.get_input(self.pick)
        voucher = self.read_voucher(moment, field.read(key))._replace(channel=self.find_address(moment))
        signer = moment.remember(("signer", self.payer), lambda: compute_signer(moment.world, self.payer))
        is_signed = moment.remember(voucher, voucher.recover_signer) == signer
        total = self._count_total(moment, key)
        state: State = "plain"
        if moment.entries.get(self.pick) == key:
            state = "broken" if self.judge_closing(moment) == "broken" else "yours"
        return Row(
            id=f"voucher-{key}",
            label=f"{total} in all",
            state=state,
            size=min(LONGEST, DEPOSIT_LENGTH * total / self.count_deposit(moment)),
            amount="",
            note=f"signed by {self.payer}" if is_signed else "signature doesn't fit",
            tags=() if is_signed else ("forged",),
        )
