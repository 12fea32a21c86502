"""Prepare, sign, submit, replace and schedule the payments of one wallet in one run.

Shared by the screens and the command line. A payment is a ``Draft`` until a key signs it. A draft that the
node would refuse can still be submitted; the refusal names the rule.
"""

import secrets
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.commands import name_key, name_keys
from app.base.formatting import format_coins, name_simulated, parse_moment
from app.base.storage.accounts import WalletAccount
from app.base.storage.errors import WalletLocked
from app.base.text import clean
from app.run.advice import describe_barred, explain_mistake, get_advice
from app.run.blocks.heads import get_node_head
from app.run.blocks.movements import read_token_movement
from app.run.payments.fee_estimates import FeeChoice, compute_fees
from app.run.payments.outlook import Outlook, compute_outlook
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.payments.signing import SPARE_PERCENT, add_spare_gas, open_state, sign, sign_action
from app.run.payments.tokens import Token
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.session import Session
from app.views.wallet.balances import MAX_SHOWN, AccountView, Balance, Listing, compute_account
from app.views.wallet.holdings import Holding, list_holdings
from app.views.wallet.scheduled_payments import Scheduled
from app.views.wallet.wallet import Wallets, find_signer
from chain.contracts.abi import Abi
from chain.contracts.evm.gas import MAX_TRANSACTION_GAS
from chain.contracts.evm.message import Message, Result
from chain.contracts.gas_estimate import estimate_gas
from chain.errors import ChainroomError, InvalidInput, InvalidTransaction
from chain.ledger.actions import Action, Batch, Call, Create, Transfer
from chain.ledger.fees import compute_intrinsic_gas, compute_replacement_fee
from chain.ledger.multisig import get_address
from chain.ledger.transaction import SignedTransaction, Transaction, check_form, encode_transaction
from chain.ledger.transaction_validation import check_balance, check_fee_cap, check_nonce_unused, check_unlocked
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs
from chain.wording import quote_value

CANCEL_MEMO: Final = "cancelled"
MAX_TOKEN_GAS: Final = 2_000_000
"""A token's transfer is tried while the user types, so one that never ends must be stopped soon."""


class NotSent(ChainroomError):
    """A scheduled payment failed and was removed from the schedule."""


class Draft(NamedTuple):
    """An unsigned transaction, with what the user should know before signing it."""

    account: WalletAccount
    node: NodeId
    """The node that it will be submitted to."""
    transaction: Transaction
    choice: FeeChoice
    problem: InvalidTransaction | None
    """Why the node would refuse it now; None if it would accept it."""
    waits: bool = False
    """Whether the node would keep it nevertheless, until the account has more coins."""
    is_max: bool = False
    """Whether the amount is whatever the fee leaves of the balance."""
    replaces: Hash | None = None
    """The pending transaction whose nonce it takes."""
    deducted: int = 0
    """By how much a replacement's amount is lower, so that the balance covers its higher fee."""


class Payments:
    """The payments of one wallet in one run, at the session's cursor."""

    def __init__(self, session: Session, wallets: Wallets, node: int | None = None) -> None:
        self.session = session
        self.wallets = wallets
        self._node = None if node is None else NodeId(node)
        self.confirmed: Hash | None = None
        """The transaction that the user has confirmed last, until the history has selected it."""
        self._trials: dict[tuple[Hash, Address, Call | Create], tuple[int, Result]] = {}
        self._listings: dict[tuple[Address, int], Listing] = {}
        """The latest of each account and limit, since screens ask in every frame."""

    @property
    def world(self) -> World:
        return self.session.simulation.world

    # Looking ---------------------------------------------------------------------------------------------------------

    @property
    def node(self) -> NodeId:
        """The wallet's node at the cursor."""
        return self.find_node(self.session.cursor_us)

    def find_node(self, at_us: TimeUs) -> NodeId:
        """Return the node passed to the constructor, or the first one that is online at a moment."""
        if self._node is not None:
            return self._node
        world = self.world
        running = (node for node in range(world.node_count) if world.network.links.is_online(node, at_us))
        return NodeId(next(running, 0))

    def describe_stand_in(self) -> str:
        """Say so if the wallet has had to change its node, since the other one may be on another side."""
        if self._node is not None or not self.node:
            return ""
        return f"{name_simulated(self.world, 0)} is off, so this is {name_simulated(self.world, self.node)}'s view."

    def compute_account(self, address: Address, most: int = MAX_SHOWN) -> AccountView:
        """Return an address's balance and newest payments as the wallet's node sees them."""
        earlier = self._listings.get((address, most))
        view = compute_account(self.world, self.node, self.session.cursor_us, address, most, earlier)
        self._listings[address, most] = view.listing
        return view

    def compute_balance(self, address: Address) -> Balance:
        return self.compute_account(address).balance

    def list_holdings(self, address: Address) -> tuple[Holding, ...]:
        """Return an address's tokens as the wallet's node sees them."""
        return list_holdings(TransactionViews(self.world, self.session.cursor_us, self.node), address)

    def compute_outlook(self) -> Outlook:
        """Return what a payment that is sent now can expect of the network."""
        return compute_outlook(self.world, self.node, self.session.cursor_us)

    def get_fees(
        self,
        account: WalletAccount,
        action: Action,
        gas_limit: int | None = None,
        tips: Mapping[str, int] | None = None,
    ) -> tuple[FeeChoice, ...]:
        """Return the slow, normal and fast fee for an action, or those for custom tips.

        Contract calls pass their own gas limit.
        """
        gas = gas_limit or self._compute_gas(account, action)
        return compute_fees(self.world, self.node, at_us=self.session.cursor_us, gas_limit=gas, tips=tips)

    def price_token_transfer(
        self, account: WalletAccount, holding: Holding, transfer: Transfer, fee: FeeChoice
    ) -> FeeChoice:
        """Return a fee with the gas that a transfer of tokens needs. Raises ChainroomError if it would fail."""
        token = holding.token
        if transfer.amount > holding.spendable:
            pending = ", after your pending transfers" if holding.outgoing else ""
            raise ChainroomError(f"You have only {token.write(holding.spendable)}{pending}.")
        gas, result = self._try_call(account.address, token.build_transfer(transfer))
        if not result.success:
            from app.run.contracts.failures import describe_failure  # slow import

            reason = clean(describe_failure(result, Abi()), 60).rstrip(".")
            raise ChainroomError(f"{token.unit} refuses this transfer: {reason}.")
        if result.output == bytes(32):  # ERC-20 lets a token answer false instead of failing
            raise ChainroomError(f"{token.unit} refuses this transfer.")
        limit = add_spare_gas(gas, account.authority, self.world)
        return fee.with_limit(limit).after_trial(result.gas_used, account.authority)

    def raise_limit(self, draft: Draft) -> Draft | None:
        """Return a call with the gas that it needs now; None unless it would succeed with more than it has."""
        transaction = draft.transaction
        if not isinstance(transaction.action, Call | Create):
            return None
        try:
            gas, result = self._try_call(draft.account.address, transaction.action)
        except InvalidTransaction:
            return None
        limit = add_spare_gas(gas, transaction.authority, self.world)
        if not result.success or gas <= transaction.gas_limit:
            return None
        raised = replace(transaction, gas_limit=limit)
        return self.renew(draft._replace(transaction=raised, choice=draft.choice.with_limit(limit)))

    def count_arriving(self, sender: Address, token: Token, transfer: Transfer) -> int:
        """Return the units that the recipient would get, since a token may keep a part."""
        _, result = self._try_call(sender, token.build_transfer(transfer))
        movements = filter(None, (read_token_movement(log) for log in result.logs if log.address == token.address))
        amounts = [movement.amount for movement in movements if movement.target == transfer.recipient]
        return sum(amounts) if amounts else transfer.amount

    def _try_call(self, sender: Address, call: Call | Create) -> tuple[int, Result]:
        """Return the gas that a call needs, and its result. The form asks in every frame, so the latest is kept."""
        at_us = self.session.cursor_us
        key = self.world.view(self.node, at_us).get_head().hash, sender, call
        if key not in self._trials:
            host, context = open_state(self.session.simulation, self.node, at_us)
            message = Message(sender, call.recipient, min(context.gas_limit, MAX_TOKEN_GAS), call.value, call.data)
            self._trials = {key: estimate_gas(host, context, message)}
        return self._trials[key]

    def _compute_gas(self, account: WalletAccount, action: Action) -> int:
        """Return the gas that an action needs. A payment from an Ethereum account also runs the recipient's code."""
        least = compute_intrinsic_gas(action, account.authority or b"")
        if account.is_ethereum and isinstance(action, Transfer):
            host, context = open_state(self.session.simulation, self.node, self.session.cursor_us)
            most = min(context.gas_limit, MAX_TRANSACTION_GAS)
            message = Message(account.address, action.recipient, most, action.amount)
            with suppress(InvalidTransaction):  # the draft reports that it cannot be paid
                gas, result = estimate_gas(host, context, message)
                gas = gas if result.success else result.gas_before_refund  # enough for the contract to revert
                return gas + (gas - least) * SPARE_PERCENT // 100 if gas < most else least
        return least

    def find_hindrance(self, account: WalletAccount) -> str:
        """Return why an account cannot pay at the moment; empty if it can."""
        if account.is_watch_only:
            return "This account is watch-only: the wallet has no key for it."
        if account.is_ethereum and self.world.setup.rules_version < 3:
            return "This run's rules don't support Ethereum accounts. Start a new run."
        return self.session.explain_not_live()

    def find_sender_refusal(self, account: WalletAccount) -> str:
        """Return why the node would refuse any transaction of an account, and what to do; empty if it wouldn't."""
        head = self.world.view(self.node, self.session.cursor_us).get_head()
        try:
            self.world.access.check_sender(account.address, head.height + 1)
        except InvalidTransaction as error:
            return f"{describe_barred(account.label)} {get_advice(error.rule)}"
        balance = self.compute_account(account.address).balance
        if balance.confirmed:
            return ""
        if balance.incoming:
            return "The coins you need for the fee will arrive with the next block."
        way = name_keys("go.wallet", "wallet.faucet")
        return f"This account has no coins for the fee. To get some, leave the form and press {way}."

    # Preparing -------------------------------------------------------------------------------------------------------

    def prepare(
        self, account: WalletAccount, action: Action, choice: FeeChoice | None = None, gas_limit: int | None = None
    ) -> Draft:
        """Return an account's next transaction, by default with the normal fee.

        Raises InvalidInput for a watch-only account.
        """
        choice = choice or self.get_fees(account, action, gas_limit)[1]
        balance = self.compute_account(account.address).balance
        return self._draft(account, action, choice, balance.next_nonce, balance.committed)

    def renew(self, draft: Draft) -> Draft:
        """Return a draft as it would be prepared now. A replacement keeps its nonce and fees."""
        account = draft.account
        action = draft.transaction.action
        if draft.replaces is not None:
            return draft._replace(problem=self.find_problem(draft.transaction, account.address))
        fees = self.get_fees(account, action, draft.transaction.gas_limit)
        choice = next((fee for fee in fees if fee.name == draft.choice.name), draft.choice)
        if draft.is_max and isinstance(action, Transfer):
            spendable = self.compute_account(account.address).balance.spendable
            action = replace(action, amount=max(1, spendable - choice.max_fee))
        return self.prepare(account, action, choice)._replace(is_max=draft.is_max)

    def prepare_replacement(self, transaction: Hash, *, is_cancel: bool) -> Draft:
        """Return a draft that replaces a pending payment: the same nonce, with fees high enough.

        Cancelling uses up the nonce with a payment of one unit to the sender. If the balance has nothing left for a
        higher fee, that is taken from the amount. Raises InvalidInput if this wallet has no such pending payment, and
        ChainroomError if the account can't pay for a replacement.
        """
        world = self.world
        record = world.transactions.get(transaction)
        account = None if record is None else self.wallets.get_account(record.signed.sender)
        if record is None or account is None:
            raise InvalidInput("payment", transaction.hex()[:16], "one of this wallet that is still pending")
        old = record.signed.transaction
        percent = world.ledger.parameters.replacement_bump_percent
        memo = "" if account.is_ethereum else CANCEL_MEMO
        action = Transfer(account.address, 1, memo) if is_cancel else old.action
        fast = self.get_fees(account, action, None if is_cancel else old.gas_limit)[-1]
        least_tip = compute_replacement_fee(old.max_tip_per_gas, percent)
        least_cap = max(compute_replacement_fee(old.max_fee_per_gas, percent), fast.base_fee_per_gas + least_tip)
        tip = max(fast.tip_per_gas, least_tip)
        choice = replace(fast, tip_per_gas=tip, max_fee_per_gas=max(fast.max_fee_per_gas, least_cap, tip))
        available = self._compute_available(account.address, old.nonce)
        for_fee = available - action.amount
        deducted = 0
        if (affordable_cap := for_fee // choice.gas_limit) >= least_cap:
            cap = min(choice.max_fee_per_gas, affordable_cap)
            choice = replace(choice, tip_per_gas=min(tip, cap), max_fee_per_gas=cap)
        elif isinstance(action, Transfer) and for_fee >= 0 and available > choice.max_fee:
            deducted = choice.max_fee - for_fee
            action = replace(action, amount=action.amount - deducted)
        else:
            needed = action.amount + choice.gas_limit * least_cap
            cost, left = (format_coins(amount, world.setup.ledger) for amount in (needed, max(0, available)))
            raise ChainroomError(
                f"A replacement may cost {cost}, but this account has only {left} available. To get more coins, press "
                f"{name_key('wallet.faucet')}."
            )
        draft = self._draft(account, action, choice, nonce=old.nonce, committed=0)
        return draft._replace(replaces=transaction, deducted=deducted)

    def explain_lateness(self, draft: Draft) -> str:
        """Return why a replacement has come too late; empty if it hasn't, and for any other draft."""
        record = None if draft.replaces is None else self.world.transactions.get(draft.replaces)
        if record is None:
            return ""
        return explain_too_late(TransactionViews(self.world, self.session.cursor_us, self.node).get(record))

    def list_cancelled(self, transaction: Transaction) -> Sequence[Transfer]:
        """Return the pending payments that a transaction would cancel; none unless it is a cancellation."""
        if not _is_cancellation(transaction):
            return ()
        paying = (old for old in self.list_replaced(transaction) if not _is_cancellation(old))
        return next((old.action.get_payments() for old in paying), ())

    def list_replaced(self, transaction: Transaction) -> list[Transaction]:
        """Return the sender's other waiting transactions with the same nonce, the newest first."""
        payments = self.compute_account(get_address(transaction.authority)).payments
        waiting = (payment.view for payment in payments if payment.is_outgoing and payment.view.is_waiting)
        sent = (view.signed.transaction for view in waiting)
        return [old for old in sent if old.nonce == transaction.nonce and old != transaction]

    def _compute_available(self, address: Address, nonce: int) -> int:
        """Return the coins that an account's pending transactions leave for the one with a nonce."""
        views = TransactionViews(self.world, self.session.cursor_us, self.node)
        pending = (signed.transaction for signed in views.get_sent(address).pending)
        earlier = sum(transaction.compute_max_cost() for transaction in pending if transaction.nonce < nonce)
        return self.world.ledger.state(views.head.hash).get_account(address).balance - earlier

    def _draft(self, account: WalletAccount, action: Action, choice: FeeChoice, nonce: int, committed: int) -> Draft:
        """Return a draft; ``committed`` is the maximum cost of the account's pending payments."""
        if account.authority is None:
            sentence = f"The account {quote_value(account.label)} is watch-only. Choose one with a key."
            raise InvalidInput("account", account.label, "one with a key; this one is watch-only", sentence=sentence)
        self.wallets.check_action(action)
        least = self._compute_gas(account, action)
        if choice.gas_limit < least:  # the fee estimate assumed a shorter memo or a recipient without code
            choice = replace(choice, gas_limit=least)
        transaction = choice.build_transaction(self.world, account.authority, nonce, action)
        problem = self.find_problem(transaction, account.address, committed)
        waits = problem is not None and self.find_problem(transaction, account.address) is None
        return Draft(
            account=account, node=self.node, transaction=transaction, choice=choice, problem=problem, waits=waits
        )

    def find_problem(self, transaction: Transaction, sender: Address, committed: int = 0) -> InvalidTransaction | None:
        """Return why the node would refuse a transaction, judged by its chain alone."""
        world = self.world
        at_us = self.session.cursor_us
        view = world.view(self.node, at_us)
        head = get_node_head(world, self.node, at_us)
        account = view.get_account_state(head).get_account(sender)
        try:
            check_form(transaction, world.ledger.parameters)
            world.access.check_sender(sender, head.height + 1)
            check_nonce_unused(transaction, account)
            check_fee_cap(transaction, world.ledger.next_base_fee(head.hash))
            is_own = isinstance(transaction.authority, bytes)  # an account with a policy may be shared
            check_balance(transaction, account.balance - committed, world.ledger.parameters, is_own=is_own)
            check_unlocked(transaction, at_us)
        except InvalidTransaction as error:
            return error
        return None

    # Signing and submitting ------------------------------------------------------------------------------------------

    def sign(self, draft: Draft) -> SignedTransaction:
        """Sign a draft. Raises WalletLocked, DamagedFile, and InvalidInput if it needs more than one signature."""
        signer = self.wallets.get_signer(draft.account)
        if signer is None:
            raise InvalidInput("account", draft.account.label, "one that needs a single signature")
        self.wallets.check_action(draft.transaction.action)  # again: a locked wallet didn't recognize its password
        return sign(draft.transaction, self.wallets.get_key(signer).private_key.reveal())

    def submit(self, signed: SignedTransaction) -> None:
        """Submit a signed transaction to the node. It inherits the label of the one that it replaces.

        Raises CommandRefused if the run accepts no commands at the moment, and InvalidTransaction if the node refuses
        it. The run records that refusal.
        """
        sent = TransactionViews(self.world, self.session.cursor_us, self.node).get_sent(signed.sender)
        try:
            self.session.submit(SubmitTransaction(self.node, encode_transaction(signed)))
        except InvalidTransaction as error:
            problem = self.find_problem(signed.transaction, signed.sender)  # its words address the owner
            if problem is not None and problem.rule == error.rule:
                raise problem from None
            raise
        for earlier in (*sent.pending, *(queued.signed for queued in sent.queued)):
            if earlier.transaction.nonce == signed.transaction.nonce:
                self.wallets.labels.pass_on(earlier.id, signed.id)

    def request_coins(self, recipient: Address, amount: int | None = None) -> SignedTransaction:
        """Request coins from the faucet, by default 100, and return its payment. Raises the errors of ``submit``."""
        amount = FAUCET_AMOUNT * self.world.ledger.parameters.gwei if amount is None else amount
        self.session.submit(RequestCoins(self.node, recipient, amount))
        return self.world.transactions.records[-1].signed

    def find_customer(self, payment: Transfer) -> Address:
        """Let the richest simulated person pay, and return their address. Raises ChainroomError."""
        if self.world.tables.owners:
            raise ChainroomError(
                "In a class, your classmates are your customers. Copy the link and send it to one of them."
            )
        state = self.world.view(self.node).get_account_state()
        people = {state.get_account(person.address).balance: person for person in reversed(get_people(self.world))}
        most = max(people, default=0)
        if most <= payment.amount:
            has = format_coins(most, self.world.setup.ledger, 2)
            raise ChainroomError(
                f"Nobody here can afford this: the richest person has {has}. Pay the request from another account."
            )
        self.submit(sign_action(self.world, self.node, payment, people[most]))
        return people[most].address

    # Later -----------------------------------------------------------------------------------------------------------

    @property
    def chain_name(self) -> str:
        """The hash of the genesis block, which is all that a payment of 0.6.0 or earlier knows about its run."""
        return self.world.tree.records[0].hash.hex()

    def schedule(
        self, account: WalletAccount, payments: tuple[Transfer, ...], fee: str, moment: str, token: Token | None = None
    ) -> Scheduled:
        """Schedule a payment for a time or height as typed. Raises InvalidInput, InvalidTransaction, StorageError."""
        if self.wallets.get_signer(account) is None:
            raise InvalidInput("account", account.label, "one that needs a single signature")
        at_us, height = parse_moment(moment, self.session.now_us)
        if at_us is not None and at_us <= self.session.now_us:
            raise InvalidInput("moment", moment, "in the future")
        for payment in payments:
            action = payment if token is None else token.build_transfer(payment)
            self.wallets.check_action(action)
            action.check(self.world.setup.ledger)
        name = secrets.token_hex(8)
        entry = self.wallets.schedule.add(name, account.address, payments, fee, at_us, height, token=token)
        self.session.scheduled += (name,)
        return entry

    def get_scheduled(self) -> tuple[Scheduled, ...]:
        """Return this wallet's scheduled payments in this run, the next one first."""
        return self._get_scheduled_from(self.wallets.get_all())

    def get_scheduled_elsewhere(self) -> list[tuple[Scheduled, str]]:
        """Return the payments in this run that only another wallet can send, each with that wallet's name."""
        listed = {entry.number for entry in self.get_scheduled()}
        found = []
        for wallet in self.wallets.others:
            for entry in self._get_scheduled_from(wallet.accounts):
                if entry.number not in listed:
                    listed.add(entry.number)
                    found.append((entry, self.wallets.name_wallet(wallet)))
        return found

    def _get_scheduled_from(self, accounts: Sequence[WalletAccount]) -> tuple[Scheduled, ...]:
        senders = [account.address for account in accounts if find_signer(account, accounts)]
        return self.wallets.schedule.get_entries((*self.session.scheduled, self.chain_name), senders)

    def get_next_due_us(self) -> TimeUs | None:
        """Return when the next payment is due, so that the clock stops there."""
        if not self.session.is_at_work:
            return None
        moments = (payment.at_us for payment in self.get_scheduled() if payment.at_us is not None)
        return min((TimeUs(moment) for moment in moments if moment > self.session.now_us), default=None)

    def send_due(self) -> Scheduled | None:
        """Sign, submit and return the next payment that is due; None if there is none.

        Raises WalletLocked or StorageError if the payment stays scheduled, NotSent if it failed and was removed.
        """
        session = self.session
        entries = self.get_scheduled()
        elsewhere = self.get_scheduled_elsewhere()
        if not (entries or elsewhere) or not session.is_at_work:
            return None
        height = get_node_head(self.world, self.node, session.now_us).height
        entry = next((entry for entry in entries if entry.is_due(session.now_us, height)), None)
        if entry is None:
            for waiting, name in elsewhere:
                if waiting.is_due(session.now_us, height):
                    raise WalletLocked(f"A scheduled payment is due. To send it, switch to the wallet “{name}”.")
            return None
        if self.wallets.is_locked:
            raise WalletLocked(f"A scheduled payment is due. Unlock the {self.wallets.noun} to send it.")
        if not self.wallets.schedule.remove(entry):
            return None  # another process is sending it
        try:
            self._send_scheduled(entry)
        except ChainroomError as error:
            amount = entry.describe_amount(self.world.setup.ledger)
            raise NotSent(
                f"The scheduled payment of {amount} failed and was removed: {explain_mistake(error)}"
            ) from error
        return entry

    def _send_scheduled(self, entry: Scheduled) -> None:
        account = self.wallets.get_account(entry.sender)
        assert account is not None, "only the wallet's own accounts are listed"
        token = entry.token
        action = build_action(entry.payments) if token is None else token.build_transfer(entry.payments[0])
        choice = next(fee for fee in self.get_fees(account, action) if fee.name == entry.fee)
        if token is not None:
            held = {holding.token.address: holding for holding in self.list_holdings(account.address)}
            if token.address not in held:
                raise ChainroomError(f"You have no {token.unit}.")
            choice = self.price_token_transfer(account, held[token.address], entry.payments[0], choice)
        self.submit(self.sign(self.prepare(account, action, choice)))


def _is_cancellation(transaction: Transaction) -> bool:
    action = transaction.action
    return (
        isinstance(action, Transfer) and action.amount == 1 and action.recipient == get_address(transaction.authority)
    )


def build_action(payments: Sequence[Transfer]) -> Transfer | Batch:
    """Return a transfer for one payment, or an atomic batch for several."""
    return payments[0] if len(payments) == 1 else Batch(tuple(payments))


def explain_too_late(view: TransactionView) -> str:
    """Return that a transaction can no longer be replaced because its nonce is used; empty if that isn't so."""
    if view.height is not None:
        return f"It is too late: this payment is already in block {view.height}. Only the recipient can send it back."
    if view.standing == "replaced":
        return "It is too late: another transaction from this account has taken this payment's nonce."
    return ""
