"""The dialog that shows a multisig payment and the signatures that it has collected."""

from collections.abc import Iterator, Sequence
from typing import Any, Final

from textual.widgets import Static

from app.base.text import clean
from app.run.address_holders import write_address
from app.terminal.shell.copy_notices import copy_text
from app.terminal.shell.dialogs import build_save_dialog
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused, Values
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.review import ReviewLines, Row, build_review
from app.terminal.wallet_dialogs.widgets import Span
from app.views.wallet.multisig_proposals import (
    MultisigProposal,
    format_proposal,
)
from app.views.wallet.proposal_obstacles import find_proposal_obstacle

_MAIN_BUTTON: Final[dict[str, Any]] = {"classes": "entry", "variant": "primary"}


class ProposalDialog(Dialog):
    """Returns ``sign``, ``more``, ``file``, ``delete`` or ``send``; None if dismissed."""

    SIGN_KEY = "s"
    DEFAULT_CSS = "ProposalDialog Form { padding: 0 1; }"  # so that the buttons fit a row of 80 columns

    def __init__(
        self, app: WalletProgram, proposal: MultisigProposal, names: Sequence[str], can_sign: bool, problem: str = ""
    ) -> None:
        self.proposal = proposal
        self._names = tuple(names)
        self._can_sign = can_sign
        self._obstacle = find_proposal_obstacle(proposal, app.payments)
        actions = (
            ("Sign", self._sign, self.SIGN_KEY, "sign"),
            ("Copy", self._copy, "y", "copy"),
            ("File", self._write, "w", "write"),
            ("Paste", lambda _: "more", "p", "more"),
            ("Read", lambda _: "file", "f", "file"),
        )
        next_step = "sign" if can_sign else "copy"
        buttons = []
        for title, act, key, name in actions:
            options = _MAIN_BUTTON if proposal.missing_count and name == next_step else {}
            buttons.append(FormButton(title, act, key, id=name, **options))
        if proposal.signatures:
            buttons.append(FormButton("Delete", self._ask_to_delete, id="delete"))
        rows = [self._build_sender(app), *build_review(app, proposal.transaction), *self._build_signers()]
        if app.wallets.unsent.list_rivals(proposal):
            nonce = proposal.transaction.nonce
            conflict = (
                f"Another unsent payment from this account also has nonce {nonce}. Only one of them can go through."
            )
            rows.insert(0, ("▲ nonce", [(conflict, "warning")]))
        preview = app.contract_lookup.preview(proposal.policy.address, proposal.transaction)
        super().__init__(
            Form(
                title="Partially signed payment",
                lead="",
                fields=[ReviewLines(preview, rows)],
                button="" if proposal.missing_count else "Send",
                act=lambda _: "send",
                others=buttons,
                width=84,
                last=[self._build_status(problem)],
            )
        )

    def _sign(self, _: Values) -> str:
        if not self._can_sign:
            raise Refused("This wallet has no other keys that can sign this payment.")
        return "sign"

    def _ask_to_delete(self, _: Values) -> Form:
        lead = (
            "This deletes the payment and its signatures from your unsent payments. "
            "Copies that you have saved or passed on are not affected."
        )
        return Form("Delete this payment?", lead, button="Delete", act=lambda _: "delete", variant="error")

    def _build_status(self, problem: str) -> Static:
        """Return the line above the buttons. Only a payment with nothing in its way is called ready."""
        obstacle = self._obstacle
        if problem:
            return Static(problem, classes="lead wrong", markup=False)
        if obstacle is None:
            return Static(self._describe_next(), classes="lead good", markup=False)
        if obstacle.is_refused:
            return Static(obstacle.text, classes="lead wrong", markup=False)
        return Static(f"{obstacle.text} {self._describe_next()}", classes="lead", markup=False)

    def _copy(self, _: Values) -> None:
        copy_text(self.app, format_proposal(self.proposal), "the partially signed payment")

    def _write(self, _: Values) -> None:
        name = f"payment-{self.proposal.transaction.nonce}-{len(self.proposal.signatures)}-signed.json"
        self.app.push_screen(build_save_dialog(name, format_proposal(self.proposal)))

    def _build_sender(self, app: WalletProgram) -> Row:
        account = app.wallets.get_account(self.proposal.policy.address)
        label = f"{clean(account.label, 30)}  " if account else ""
        return "from", [(label, "strong"), (write_address(self.proposal.policy.address, app.ledger), "muted")]

    def _build_signers(self) -> Iterator[Row]:
        policy = self.proposal.policy
        yield "needs", [(f"{policy.threshold} of {len(policy.public_keys)} signatures", "text")]
        for key, name in zip(policy.public_keys, self._names, strict=True):
            has_signed = key in self.proposal.signed_keys
            mark: Span = ("✔ signed   ", "good") if has_signed else ("○ missing  ", "muted")
            yield "", [mark, (name, "text")]

    def _describe_next(self) -> str:
        missing = self.proposal.missing_count
        if not missing:
            return f"The payment has enough signatures{'' if self._obstacle else ' and is ready to send'}."
        who = "One signature is" if missing == 1 else f"{missing} signatures are"
        if self._can_sign:
            return f"{who} missing. Press {self.SIGN_KEY} to sign with this wallet's keys."
        return (
            f"{who} missing. Copy (y) or save (w) the payment for the next signer, "
            "then paste (p) or read (f) their copy."
        )
