"""Review, sign and submit transactions, for every page that signs.

``review_and_send`` shows the draft, unlocks the wallet if needed, signs or collects signatures, and submits. The other
functions handle batches, scheduled payments, replacements and multisig payments.
"""

import asyncio
import re
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from typing import Final

from app.base.commands import name_entry, name_key
from app.base.formatting import MOMENTS, format_clock_seconds, format_coins, name_simulated
from app.base.models import Choice
from app.base.storage.errors import StorageError
from app.base.storage.import_export import read_text
from app.base.text import clean
from app.run.engine_thread import run_in_turns
from app.run.payments.action_words import describe_action
from app.run.payments.payment import Payment, format_change
from app.terminal.shell.dialogs import SUBMIT_KEY, ChoiceDialog, TextDialog
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Values
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import find_page
from app.terminal.wallet_dialogs.dialogs import (
    QUICK_GAS,
    ReviewDialog,
    UnlockDialog,
    describe_deduction,
    describe_refusal,
)
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.manage import need_account, restore_wallet, unlock
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.proposal import ProposalDialog
from app.terminal.wallet_dialogs.recipients import Recipient, RecipientDialog
from app.terminal.wallet_dialogs.send import PaymentRequest, SendForm
from app.terminal.widgets.workers import start_worker
from app.views.wallet.batch_payments import check_fits_block, parse_payments
from app.views.wallet.column_question import ColumnQuestion
from app.views.wallet.multisig_proposals import (
    MultisigProposal,
    build_proposal,
    combine,
    finish,
    parse_proposal,
)
from app.views.wallet.payment_history import describe_other
from app.views.wallet.payments import Draft, build_action, explain_too_late
from app.views.wallet.proposal_obstacles import find_proposal_obstacle
from app.views.wallet.scheduled_payments import Scheduled
from chain.errors import ChainroomError, InvalidTransaction, describe_error
from chain.ledger.actions import Transfer
from chain.ledger.multisig import Policy
from chain.ledger.transaction import SignedTransaction, Transaction

WATCH_SPEED: Final = 2.0
"""Virtual seconds per second while the user's payment is pending in a lesson."""
WATCH_EVERY_S: Final = 0.1
_REPLACING: Final = {
    True: (
        "This sends a tiny amount to your own account, with the same nonce ({nonce}) and a higher fee. "
        "Only one of the two "
        "transactions can get into a block, and nodes keep the one with the higher fee."
    ),
    False: (
        "This replaces the payment with a copy that has the same nonce ({nonce}) and a higher fee. "
        "Only one of the two can get into a block, and nodes keep the one with the higher fee."
    ),
}


async def review_and_send(app: WalletProgram, draft: Draft, note: str, title: str = "Review and sign") -> bool:
    """Show a draft in full, and sign and submit it if the user confirms. Return whether it was submitted.

    Raises signing and submission errors, except for a refusal by the node, which the user is notified of.
    """
    if app.wallets.get_signer(draft.account) is None:
        caution = describe_refusal(app.payments.world, draft) or describe_deduction(draft, app.ledger)
        return await collect_signatures(app, build_proposal(draft.transaction, app.ledger), caution)
    preview = None
    if draft.transaction.gas_limit > QUICK_GAS:
        preview = await run_in_turns(partial(app.contract_lookup.preview, draft.account.address, draft.transaction))
    dialog = ReviewDialog(app, app.payments.renew(draft), title, note, preview)
    with _pause_to_replace(app, draft.transaction):
        answer = await app.push_screen_wait(dialog)
        if answer is True and app.wallets.get_account(draft.account.address) is None:
            raise ChainroomError("Nothing was sent, because another program has replaced or deleted the account.")
        if answer is True and app.wallets.is_locked:  # it has locked itself during the review
            answer = await app.push_screen_wait(UnlockDialog(app.wallets, "Unlock the wallet to sign."))
        if answer == "restore":
            await restore_wallet(app, app.wallets.summary)
    if answer == "restore":
        account = app.wallets.get_account(draft.account.address)
        if account is None or account.is_watch_only:
            raise ChainroomError(
                f"Nothing was sent because the restored wallet has no key for {clean(draft.account.label)}."
            )
        return await review_and_send(app, draft._replace(account=account), note, title)
    if answer is not True:
        return False
    draft = dialog.draft
    if lateness := app.payments.explain_lateness(draft):
        raise ChainroomError(lateness)
    if app.payments.renew(draft).transaction.nonce != draft.transaction.nonce:  # unlocking let a scheduled one go
        return await review_and_send(app, draft, "Another payment was sent first, so this one has a new nonce.", title)
    submit(app, app.payments.sign(draft))
    return True


@contextmanager
def _pause_to_replace(app: WalletProgram, transaction: Transaction) -> Iterator[None]:
    """Keep a payment waiting while the user reads about its replacement. A class does not wait for the reader."""
    session = app.run_shown
    is_held = session.is_playing and not app.world.tables.owners and bool(app.payments.list_replaced(transaction))
    if is_held:
        session.is_playing = False
    try:
        yield
    finally:
        session.is_playing |= is_held


def submit(app: WalletProgram, signed: SignedTransaction) -> bool:
    """Submit a signed transaction. A new single payment may open its journey.

    Return whether the node accepted it. Raises CommandRefused.
    """
    refusal = None
    is_new = not app.payments.list_replaced(signed.transaction)
    try:
        app.payments.submit(signed)
    except InvalidTransaction as error:
        refusal = error
    app.payments.confirmed = signed.id
    is_payment = isinstance(signed.transaction.action, Transfer)  # batches, calls and votes have their own pages
    if is_payment and is_new and find_page("timeline.follow:follow_signed")(app, signed.id):
        return refusal is None
    if refusal is not None:
        app.show_notice(
            f"{name_simulated(app.payments.world, app.payments.node)} refused it. "
            f"Select the payment in the history and press {name_key('thing.why')} to see why.",
            "warning",
        )
    elif not app.payments.session.is_playing:
        app.input_queue.call_at_rest(partial(_announce_pause, app))  # the key depends on where the focus ends up
    elif app.payments.session.is_lesson:
        start_worker(app, partial(_watch_spread, app, signed))
    return refusal is None


def _announce_pause(app: WalletProgram) -> None:
    way = describe_way(app, "run.pause")
    app.show_notice(f"The payment will wait while the run is paused. Press {way} to continue.")


async def _watch_spread(app: WalletProgram, signed: SignedTransaction) -> None:
    """Slow the clock until a block includes a transaction."""
    payments = app.payments
    session = app.payments.session
    speed = session.speed
    if speed <= WATCH_SPEED:
        return
    session.speed = WATCH_SPEED
    while session.speed == WATCH_SPEED and app.session is session:
        mine = payments.compute_account(signed.sender).payments
        if not any(payment.id == signed.id and payment.view.is_waiting for payment in mine):
            session.speed = speed
        await asyncio.sleep(WATCH_EVERY_S)


def explain_no_replacement(payment: Payment | None) -> str:
    """Return why a payment can't be sped up or cancelled; empty if it can."""
    if payment is not None and payment.is_outgoing and (lateness := explain_too_late(payment.view)):
        return lateness
    if payment is None or not payment.is_outgoing or not payment.view.is_waiting:
        return "Select one of your pending payments first."
    return ""


async def replace_payment(app: WalletProgram, payment: Payment | None, is_cancel: bool) -> None:
    """Replace a pending payment with one that pays a higher fee or cancels it."""
    if (obstacle := explain_no_replacement(payment)) or payment is None:
        raise ChainroomError(obstacle)
    draft = app.payments.prepare_replacement(payment.id, is_cancel=is_cancel)
    title = "Cancel by replacing" if is_cancel else "Speed up by replacing"
    count = len(payment.action.get_payments())
    if is_cancel and count > 1:
        title = f"{title}: {count} payments"
    elif is_cancel:
        other = describe_other(payment, get_holders(app, app.payments.world))
        title = f"{title}: {format_change(payment, app.ledger, 4)} {clean(other, 24)}"
    await review_and_send(app, draft, _REPLACING[is_cancel].format(nonce=draft.transaction.nonce), title)


async def replace_sent(app: WalletProgram, signed: SignedTransaction, is_cancel: bool) -> None:
    """Select a transaction and its account on the Wallet screen, and replace it."""
    addresses = [account.address for account in app.wallets.accounts]
    if signed.sender in addresses:
        app.wallets.chosen = addresses.index(signed.sender)
    app.payments.confirmed = signed.id
    app.show()
    rows = app.payments.compute_account(signed.sender).list_history()
    payment = next((row for row in rows if isinstance(row, Payment) and row.id == signed.id), None)
    await replace_payment(app, payment, is_cancel)


# Batches and scheduled payments ---------------------------------------------------------------------------------------


async def pay_many(app: WalletProgram, form: SendForm, pay: Callable[[PaymentRequest], Awaitable[bool]]) -> None:
    """Ask for several payments, one per line, to send in one transaction. The list is kept until it is sent."""
    account = need_account(app)
    if hindrance := app.payments.find_hindrance(account):
        raise ChainroomError(hindrance)

    async def read(text: str) -> PaymentRequest:
        recipients = form.recipients
        parse = partial(parse_payments, text, lambda name: recipients.read(name, "f3")[0], app.ledger)
        answers: list[int] = []
        while (reading := parse(recipients.read_holder, answers)).question:
            dialog.form.show_message("")  # it waits for the user, not for work
            answers.append(await _ask_column(app, reading.question))
        if reading.problems or not reading.payments:
            if reading.bad_line:
                dialog.area.move_cursor((reading.bad_line - 1, 0))
            raise ChainroomError((*reading.problems, "Enter at least one line, such as: Omar, 2.5, lunch")[0])
        check_fits_block(reading.payments, app.ledger, account.authority or b"")
        if reading.notes:
            app.show_notice("\n".join(reading.notes), "warning")
        action = build_action(reading.payments)
        choice = app.payments.get_fees(account, action)[form.fees.cursor]
        return PaymentRequest(action, f"{len(reading.payments)} recipients", choice)

    def pick(_: Values) -> None:
        app.push_screen(RecipientDialog(form.recipients.listed, app.ledger), take)

    def take(chosen: Recipient | None) -> None:
        """Replace the recipient in the cursor's line."""
        area = dialog.area
        row = dialog.area.cursor_location[0]
        if chosen is not None:
            end = len(re.split("[,;\t]", area.document.get_line(row))[0])
            area.replace(form.recipients.write(chosen), (row, 0), (row, end))

    lead = "Enter one payment per line: recipient, amount, memo. Either everyone is paid or no one is."
    while True:  # back in the review leads to the list
        names = FormButton("Choose a name", pick, "f3")
        dialog = TextDialog(
            title="Pay several at once", lead=lead, text=form.several, button="Review", act=read, others=[names]
        )
        request: PaymentRequest | None = await app.push_screen_wait(dialog)
        form.several = dialog.area.text
        if request is None:
            return
        is_sent = await pay(request)
        kept = (proposal.transaction for proposal in app.wallets.unsent.list_all(app.ledger))
        if is_sent or any((other.authority, other.action) == (account.policy, request.action) for other in kept):
            form.several = ""
            return


async def _ask_column(app: WalletProgram, question: ColumnQuestion) -> int:
    """Return the position of the column that the user chooses. Raises ChainroomError if they go back."""
    choices = [Choice(str(column.position), column.name, column.first_values) for column in question.choices]
    chosen = await app.push_screen_wait(ChoiceDialog(question.title, choices, lead=f"In this list, {question}"))
    if chosen is None:
        raise ChainroomError("No column was chosen. Change the list, or choose Review again.")
    return int(chosen)


async def pay_later(app: WalletProgram, form: SendForm) -> None:
    """Schedule the payment in the form."""
    account = need_account(app)
    (request, problem) = form.read()
    if request is None:
        form.enter()
        raise ChainroomError(problem or f"First press {name_key('do.send')}, and enter a recipient and an amount.")
    if app.wallets.get_signer(account) is None:
        raise ChainroomError("A payment that needs several signatures can't be scheduled.")
    payments = request.payment.get_payments()
    token = request.holding.token if request.holding else None
    fee = request.choice.name

    def keep(values: Values) -> Scheduled:
        return app.payments.schedule(account, payments, fee, values["when"], token)

    amount = token.write(request.payment.amount) if token else format_coins(request.payment.amount, app.ledger)
    whom = clean(request.name, 30) or "them"
    lead = (
        f"{amount} to {whom}. The wallet signs and sends it at that time or, if the wallet is locked, once you unlock "
        "it. You can cancel it until then. It won't carry over to a new run or a branch."
    )
    if await app.push_screen_wait(
        Dialog(
            Form(
                title="Pay later",
                lead=lead,
                fields=[Field("when", "when", "in 10m", MOMENTS)],
                button="Schedule",
                act=keep,
            )
        )
    ):
        app.show_notice(f"The payment is scheduled. Press {name_entry('Scheduled payments', 'f10')} to review it.")
        form.fill()
        form.screen.query_one("#wallet-history").focus()  # in a field, keys such as f would be typed


async def list_scheduled(app: WalletProgram) -> None:
    own_name = app.wallets.name if app.wallets.is_one_of_several else ""
    entries = [(entry, own_name) for entry in app.payments.get_scheduled()] + app.payments.get_scheduled_elsewhere()
    holders = get_holders(app, app.payments.world)
    if not entries:
        raise ChainroomError(
            "There are no scheduled payments. To add one, fill in the form and select 'Pay later' in the menu."
        )
    items = []
    for index, (entry, wallet_name) in enumerate(entries):
        whom = holders.describe(entry.payments[0].recipient) if len(entry.payments) == 1 else str(len(entry.payments))
        when = f"at block {entry.height}" if entry.at_us is None else f"at {format_clock_seconds(entry.at_us)}"
        source = f", from the wallet “{wallet_name}”" if wallet_name else ""
        items.append(Choice(str(index), when, f"{entry.describe_amount(app.ledger)} to {whom}{source}"))
    chosen = await app.push_screen_wait(ChoiceDialog("Scheduled payments · enter cancels one", items))
    if chosen is None:
        return
    if not app.wallets.schedule.remove(entries[int(chosen)][0]):
        raise ChainroomError("It is too late: this payment fell due while the list was open. See the history.")
    app.show_notice("The scheduled payment has been cancelled.")


# Multisig payments ----------------------------------------------------------------------------------------------------


async def open_proposal(app: WalletProgram) -> None:
    """Open a partially signed payment and continue collecting signatures."""
    kept = app.wallets.unsent.list_all(app.ledger)
    proposal = await _choose_proposal(app, kept) if kept else await _ask_proposal(app)
    if proposal is not None:
        await collect_signatures(app, proposal)


async def _choose_proposal(app: WalletProgram, kept: Sequence[MultisigProposal]) -> MultisigProposal | None:
    """Ask which of the unsent payments to open, or for another one."""
    holders = get_holders(app, app.payments.world)
    choices = []
    for index, proposal in enumerate(kept):
        action = proposal.transaction.action
        if payments := action.get_payments():
            names = ", ".join(holders.describe(payment.recipient) for payment in payments)
            title = f"{format_coins(action.amount, app.ledger)} to {names}"
        else:
            phrase = describe_action(action, holders)
            title = f"{phrase.verb} {phrase.object}"
        sender = holders.describe(proposal.policy.address)
        note = f"from {sender}, {len(proposal.signatures)} of {proposal.policy.threshold} signatures"
        if obstacle := find_proposal_obstacle(proposal, app.payments):
            note = f"{obstacle.label} · {note}"
        choices.append(Choice(str(index), title, note))
    choices.append(Choice("other", "Open another one", "from pasted text or a file"))
    chosen = await app.push_screen_wait(ChoiceDialog("Partially signed payments", choices))
    if chosen == "other":
        return await _ask_proposal(app)
    return None if chosen is None else kept[int(chosen)]


async def _ask_proposal(
    app: WalletProgram, known: MultisigProposal | None = None, *, is_file: bool = False
) -> MultisigProposal | None:
    """Ask for a partially signed payment as text or file, and merge its signatures into ``known``."""

    def read(text: str) -> MultisigProposal:
        proposal = parse_proposal(text, app.ledger)
        return proposal if known is None else combine([known, proposal])

    title = "Partially signed payment"
    result = None
    if not is_file:
        lead = f"Paste the full text, from {{ to }}. To open a file instead, leave this empty and press {SUBMIT_KEY}."
        dialog = TextDialog(
            title=title, lead=lead, text="", button="Open", act=lambda text: read(text) if text.strip() else "file"
        )
        result = await app.push_screen_wait(dialog)
    if is_file or result == "file":
        field = Field("path", "file", "", "such as ~/payment-1-signed.json")
        lead = "Enter the path of the file that another signer sent you."
        form = Dialog(
            Form(
                title=title,
                lead=lead,
                fields=[field],
                button="Open",
                act=lambda values: read(read_text(values["path"])),
            )
        )
        result = await app.push_screen_wait(form)
    return result if isinstance(result, MultisigProposal) else None


async def collect_signatures(app: WalletProgram, proposal: MultisigProposal, problem: str = "") -> bool:
    """Collect signatures until the payment is submitted or the user goes back. Return whether it was submitted."""
    unsent = app.wallets.unsent
    while True:
        proposal = unsent.complete(proposal)
        if proposal.signatures:  # at once, since the terminal may be closed while the dialog is open
            _keep(app, proposal)
        can_sign = bool(app.wallets.get_missing_signers(proposal))
        dialog = ProposalDialog(app, proposal, _name_signers(app, proposal.policy), can_sign, problem)
        with _pause_to_replace(app, proposal.transaction):
            choice = await app.push_screen_wait(dialog)
        problem = ""
        try:
            if choice is None:
                if proposal.signatures:
                    app.show_notice(
                        "This payment hasn't been sent yet. To continue, press "
                        f"{name_entry('Partially signed payment')}."
                    )
                return False
            if choice == "send":
                if submit(app, finish(proposal)):  # a refused one may be accepted later
                    app.attempt(partial(unsent.remove, proposal))
                return True
            if choice == "delete":
                unsent.remove(proposal)
                app.show_notice("The partially signed payment has been deleted.")
                return False
            with _pause_to_replace(app, proposal.transaction):
                if choice == "sign" and await unlock(app, "Unlock the wallet to sign."):
                    proposal = app.wallets.sign_proposal(proposal)
                elif choice in ("more", "file"):
                    proposal = await _ask_proposal(app, proposal, is_file=choice == "file") or proposal
        except ChainroomError as error:
            problem = f"✖ {describe_error(error)}"


def _keep(app: WalletProgram, proposal: MultisigProposal) -> None:
    try:
        app.wallets.unsent.keep(proposal)
    except StorageError as error:
        app.show_notice(f"This payment will be lost when you quit: {error}", "warning")


def _name_signers(app: WalletProgram, policy: Policy) -> list[str]:
    names = {account.public_key: f"{clean(account.label, 30)} (this wallet)" for account in app.wallets.get_all()}
    return [f"{key.hex()[:16]}…  {names.get(key, 'another signer')}" for key in policy.public_keys]
