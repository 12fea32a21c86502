"""The dialog that shows a multisig payment and the signatures that it has collected."""

from collections.abc import Iterator, Sequence

from textual.widgets import Static

from app.base.text import clean
from app.run.address_holders import write_address
from app.terminal.shell.clipboard import copy_text
from app.terminal.shell.dialogs import build_save_dialog
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused, Values
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.review import Row, build_lines, build_preview_lines, build_review
from app.terminal.wallet_dialogs.widgets import Lines, Span
from app.views.wallet.multisig_proposals import (
    MultisigProposal,
    format_proposal,
)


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
        if not proposal.missing_count:
            next_step = "send"
        elif can_sign:
            next_step = "sign"
        else:
            next_step = "copy"
        actions = (
            ("Sign", self._sign, self.SIGN_KEY, "sign"),
            ("Copy", self._copy, "y", "copy"),
            ("File", self._write, "w", "write"),
            ("Paste", lambda _: "more", "p", "more"),
            ("Read", lambda _: "file", "f", "file"),
        )
        buttons = [
            FormButton(title, act, key, id=name, classes="entry" if name == next_step else "")
            for title, act, key, name in actions
        ]
        if proposal.signatures:
            buttons.append(FormButton("Delete", self._ask_to_delete, id="delete"))
        problem = problem or self._describe_used_nonce(app)
        said = Static(problem or self._describe_next(), classes="lead wrong" if problem else "lead good", markup=False)
        rows = [self._build_sender(app), *build_review(app, proposal.transaction), *self._build_signers()]
        if app.wallets.unsent.list_rivals(proposal):
            nonce = proposal.transaction.nonce
            conflict = (
                f"Another unsent payment from this account also has nonce {nonce}. Only one of them can go through."
            )
            rows.insert(0, ("▲ nonce", [(conflict, "warning")]))
        cells = min(84, app.size.width)
        preview = app.contract_lookup.preview(proposal.policy.address, proposal.transaction)
        fields = [Lines([*build_preview_lines(preview, cells), *build_lines(rows, cells)])]
        super().__init__(
            Form(
                title="Partially signed payment",
                lead="",
                fields=fields,
                button="Send",
                act=self._send,
                others=buttons,
                width=84,
                last=[said],
            )
        )

    def _sign(self, _: Values) -> str:
        if not self._can_sign:
            raise Refused("This wallet has no other keys that can sign this payment.")
        return "sign"

    def _send(self, _: Values) -> str:
        if self.proposal.missing_count:
            raise Refused(self._describe_next())
        return "send"

    def _ask_to_delete(self, _: Values) -> Form:
        lead = (
            "This deletes the payment and its signatures from your unsent payments. "
            "Copies that you have saved or passed on are not affected."
        )
        return Form("Delete this payment?", lead, button="Delete", act=lambda _: "delete", variant="error")

    def _describe_used_nonce(self, app: WalletProgram) -> str:
        """Return a warning if the payment's nonce is already used; otherwise an empty text."""
        nonce = self.proposal.transaction.nonce
        state = app.payments.world.view(app.payments.node, app.run_shown.cursor_us).get_account_state()
        if nonce < state.get_account(self.proposal.policy.address).nonce:
            return f"This account has already used nonce {nonce}, so your node would refuse this payment."
        return ""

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
            return "The payment has enough signatures and is ready to send."
        who = "One signature is" if missing == 1 else f"{missing} signatures are"
        if self._can_sign:
            return f"{who} missing. Press {self.SIGN_KEY} to sign with this wallet's keys."
        return (
            f"{who} missing. Copy (y) or save (w) the payment for the next signer, "
            "then paste (p) or read (f) their copy."
        )
