"""The form of a card or an offer, and the review of a plan."""

from collections.abc import Callable, Mapping, MutableMapping, Sequence
from typing import Final

from textual.widgets import Static

from app.base.formatting import format_coins, name_simulated, plural, round_up
from app.base.models import Explanation
from app.base.text import clean
from app.run.payments.signing_warnings import Preview
from app.run.payments.transaction_words import describe_reason
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Values
from app.terminal.views.contracts.proposing import Proposed
from app.terminal.wallet_dialogs.dialogs import RENEW_EVERY_S
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.review import ReviewLines, Row
from app.views.contracts.cards.model import Question
from chain.errors import ChainroomError, describe_error

_FEE_DECIMALS: Final = 4
_NO_PREVIEW: Final = Preview((), ())
_WHY: Final = (
    "Nothing is signed or sent until you confirm. Each numbered line is one transaction, and costs a fee of its own.",
    "They were rehearsed on a copy of the chain, which gave the fees. The fee per unit of gas can change before a "
    "block takes them, but the total is never above the second figure.",
    "A transaction that needs a new contract is sent once that contract is in a block.",
)


async def ask(
    app: WalletProgram,
    heading: tuple[str, str],
    questions: Sequence[Question],
    typed: MutableMapping[str, str],
    *,
    act: Callable[[Mapping[str, str]], object],
    others: Sequence[FormButton] = (),
) -> object:
    """Show a prefilled form with a title and a lead, and return what ``act`` does; None if the user leaves.

    ``typed`` keeps what the user has changed, however the form ends.
    """
    fields = [
        Field(question.name, question.label, typed.get(question.name, question.value), question.hint)
        for question in questions
    ]
    result = await app.push_screen_wait(Dialog(Form(*heading, fields, "Review", act, others)))
    typed.clear()
    for question, field in zip(questions, fields, strict=True):
        if (text := str(field.control.value)) != question.value:
            typed[question.name] = text
    return result


class PlanReview(Dialog):
    """Lists every transaction before any is signed, with the total fee. Returns True to sign and send them.

    They are planned again after each block, and what is on screen is what gets signed.
    """

    DEFAULT_CSS = """
    PlanReview ReviewLines { margin-top: 1; }
    PlanReview .outage { color: $warning; }
    """
    app: WalletProgram
    signs = True

    def __init__(self, title: str, proposed: Proposed, renew: Callable[[], Proposed], button: str) -> None:
        self.proposed = proposed
        self._renew = renew
        self._basis: object = None
        self._lines = ReviewLines(_NO_PREVIEW, [("", [])])
        self._total = ReviewLines(_NO_PREVIEW, [("", [])])
        self._outage = Static(classes="lead outage", markup=False)
        why = Explanation("Before you sign", text="\n\n".join(_WHY))
        last = [self._total, self._outage]
        super().__init__(Form(title, "", [self._lines], button, self._confirm, last=last, why=lambda: why))

    def on_mount(self) -> None:
        self._basis = self._read_basis()
        self._show()
        self.set_interval(RENEW_EVERY_S, self._follow_run)

    def _read_basis(self) -> object:
        payments = self.app.payments
        head = payments.world.view(payments.node, payments.session.cursor_us).get_head()
        return head.hash, payments.compute_balance(self.proposed.plan.sender).next_nonce

    def _follow_run(self) -> None:
        if self.is_busy or not self.is_current:
            return
        if (basis := self._read_basis()) != self._basis:
            self._basis = basis
            try:
                self.proposed = self._renew()
                self.form.show_message("")
            except ChainroomError as error:
                self.form.show_message(f"✖ {describe_error(error)}")
        self._show()

    def _confirm(self, _: Values) -> bool:
        """Refuse a plan that would fail by now."""
        self._renew()
        return True

    def _show(self) -> None:
        self._lines.show(_NO_PREVIEW, self._list_steps())
        self._total.show(_NO_PREVIEW, self._list_totals())
        outage = self.app.payments.compute_outlook().outage
        self._outage.display = outage is not None
        if str(self._outage.content) != (text := f"▲ {describe_reason(outage, self.app.world)}"):
            self._outage.update(text)

    def _write(self, amount: int) -> str:
        return format_coins(amount, self.app.ledger, _FEE_DECIMALS)

    def _list_steps(self) -> list[Row]:
        plan, signer, faucet_amount = self.proposed
        rows: list[Row] = [("from", [(signer, "strong")])]
        if faucet_amount:
            rows.append(("first", [(f"The faucet sends you {self._write(faucet_amount)}, for free", "text")]))
        for number, planned in enumerate(plan.planned, 1):
            rows.append((str(number) if len(plan.planned) > 1 else "does", [(clean(planned.step.words, 1000), "text")]))
        return rows

    def _list_totals(self) -> list[Row]:
        plan = self.proposed.plan
        ledger = self.app.ledger
        most = format_coins(round_up(plan.max_fee, ledger), ledger)
        count = plural(len(plan.planned), "transaction")
        rows: list[Row] = [
            ("total fee", [(f"about {self._write(plan.fee)}", "strong"), (f", at most {most}", "muted")])
        ]
        if plan.value:
            rows.insert(0, ("coins", [(format_coins(plan.value, ledger), "strong")]))
        node = name_simulated(self.app.world, self.app.payments.node)
        return [*rows, ("through", [(node, "text"), (f"  {count}", "muted")])]
