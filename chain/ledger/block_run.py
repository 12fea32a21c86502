"""Executes the transactions of a block one by one, each completely or not at all.

A transaction costs its sender the amount and the gas. The base fee is burned and the tip goes to the proposer
(EIP-1559). `BlockRun._act` applies the rest of an action. A contract call is charged its full gas limit in advance, and
unused gas is refunded. If it fails, its changes are reverted, but the used gas is paid.

Sources: Yellow Paper, section 6 (transaction execution); EIP-1559.
"""

from typing import Final

from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.host import Context
from chain.contracts.evm.message import Message
from chain.crypto.hashing import digest
from chain.ledger.actions import Action, Anchor, Batch, Call, Commit, Create, Deposit, Exit, SetBalance, Transfer, Vote
from chain.ledger.block import MAX_OUTPUT_BYTES, Receipt
from chain.ledger.context import BlockContext, BlockExecution, StakeChange
from chain.ledger.fees import compute_effective_tip, compute_intrinsic_gas
from chain.ledger.state import AccountState, State
from chain.ledger.state_changes import MachineHost, StateChanges
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.ledger.transaction_validation import (
    check_balance,
    check_fee_cap,
    check_gas_left,
    check_no_contract,
    check_nonce,
    check_unlocked,
    check_validity,
)
from chain.units import SECOND, Address, Hash
from chain.work import TRANSACTION_WORK, spend

RANDOMNESS_DOMAIN: Final = "randomness"


def compute_prev_randao(parent: Hash) -> Hash:
    """Return the random value that contracts in a block read.

    Simplification: it is a hash of the parent's hash, which the parent's proposer could influence. On Ethereum it comes
    from the validators' RANDAO.
    """
    return digest(RANDOMNESS_DOMAIN, parent)


def build_machine_context(context: BlockContext, gas_price: int) -> Context:
    """Return the block data that a contract can read, with a gas price in units."""
    return Context(
        chain_id=context.parameters.chain_id,
        number=context.height,
        time_s=context.parameters.start_s + context.time_us // SECOND,
        coinbase=context.proposer,
        gas_limit=context.parameters.gas_limit,
        prev_randao=context.prev_randao or compute_prev_randao(context.parent),
        base_fee=context.base_fee_per_gas,
        gas_price=gas_price,
        blob_base_fee=FORK_RULES[context.parameters.fork].blob_base_fee,
        fork=context.parameters.fork,
        max_code_bytes=context.parameters.max_code_bytes,
        has_bls=context.parameters.is_for_tests and FORK_RULES[context.parameters.fork].has_bls_in_tests,
    )


def runs_code(transaction: Transaction) -> bool:
    """Return whether the EVM executes a transaction. Payments from Ethereum accounts run the recipient's code."""
    return transaction.is_ethereum or isinstance(transaction.action, Create | Call)


def build_message(signed: SignedTransaction, action: Action) -> Message:
    """Return the EVM message of a transaction."""
    transaction = signed.transaction
    envelope = signed.envelope
    own = signed.transaction.action
    accesses, consents = (envelope.access_list, envelope.authorizations) if envelope else ((), ())
    # the EVM's gas limit excludes the gas for additional signatures of a policy
    signing = compute_intrinsic_gas(own, transaction.authority) - compute_intrinsic_gas(own)
    gas = transaction.gas_limit - signing
    what = (action.amount, transaction.data, accesses)
    return Message(signed.sender, action.recipient, gas, *what, transaction.nonce, authorizations=consents)


class BlockRun:
    """The changes and receipts of a block during execution."""

    __slots__ = ("changes", "context", "deposited", "gas_used", "has_run_code", "moved", "notices", "receipts")

    def __init__(self, parent_state: State, context: BlockContext) -> None:
        self.changes = StateChanges(parent_state)
        self.context = context
        self.receipts: list[Receipt] = []
        self.notices: list[StakeChange] = []
        self.moved: list[tuple[int, Address, int]] = []
        self.gas_used = self.deposited = 0
        self.has_run_code = False

    @property
    def host(self) -> MachineHost:
        """The current state as an EVM host."""
        parameters = self.context.parameters
        has_code_only = parameters.is_for_tests and FORK_RULES[parameters.fork].has_code_only_accounts
        return MachineHost(self.changes, self.context.get_ancestor_hash, has_code_only_accounts=has_code_only)

    def apply(self, signed: SignedTransaction) -> None:
        """Execute a transaction. Raises InvalidTransaction and then changes nothing."""
        spend(TRANSACTION_WORK)
        context = self.context
        transaction = signed.transaction
        base_fee = self.context.base_fee_per_gas
        check_validity(signed, context.parameters)
        check_unlocked(transaction, context.time_us)
        sender = signed.sender
        action = transaction.action
        account = self.changes.get_account(sender)
        check_nonce(transaction, account)
        check_no_contract(signed, self.changes.get_code)
        check_fee_cap(transaction, base_fee)
        check_gas_left(transaction, self.gas_used, context.parameters.gas_limit)
        check_balance(transaction, account.balance, context.parameters)
        tip = compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, base_fee)
        if runs_code(transaction):
            receipt = self._run_contract(signed, tip)
        else:
            receipt = Receipt(
                transaction=signed.id,
                is_success=True,
                gas_used=compute_intrinsic_gas(action, transaction.authority),
                base_fee_per_gas=base_fee,
                tip_per_gas=tip,
            )
            left = account.balance - action.amount - receipt.fee
            self.changes.accounts[sender] = AccountState(account.nonce + 1, left)
            self._act(sender, action)  # type: ignore[arg-type]  # all other actions run code
        self.changes.credit(context.proposer, receipt.tip)
        self.gas_used += receipt.gas_used
        self.receipts.append(receipt)

    def _act(
        self, sender: Address, action: Transfer | Batch | Vote | Deposit | Exit | Anchor | Commit | SetBalance
    ) -> None:
        """Apply an action, except for taking its amount from the sender."""
        match action:
            case Transfer(recipient, amount):
                self.changes.credit(recipient, amount)
            case Batch(transfers):
                for transfer in transfers:
                    self.changes.credit(transfer.recipient, transfer.amount)
            case Vote() | Deposit() | Exit():
                self.deposited += action.amount
                if isinstance(action, Deposit):
                    action = Deposit(action.units // self.context.parameters.gwei, action.validator)
                self.notices.append(StakeChange(sender, action))
            case SetBalance(account, units):
                before = self.changes.get_account(account)
                self.changes.accounts[account] = AccountState(before.nonce, units)
                self.moved.append((len(self.receipts), account, units - before.balance))
            case Anchor() | Commit():
                pass  # being in the block is their only effect

    def _run_contract(self, signed: SignedTransaction, tip: int) -> Receipt:
        from chain.contracts.evm.transaction import execute_message  # slow import that payments do not need

        base_fee = self.context.base_fee_per_gas
        gas_limit = signed.transaction.gas_limit
        self.has_run_code = True
        host, context, message = self.open_message(signed, signed.transaction.action)
        result = execute_message(host, context, message)
        self.moved += ((len(self.receipts), address, change) for address, change in host.moved.items())
        gas_used = result.gas_used + gas_limit - message.gas
        self.changes.credit(signed.sender, (gas_limit - gas_used) * context.gas_price)
        return Receipt(
            transaction=signed.id,
            is_success=result.success,
            gas_used=gas_used,
            base_fee_per_gas=base_fee,
            tip_per_gas=tip,
            logs=result.logs,
            created=result.created,
            error=str(result.error or ""),
            # the created code is in the state
            output=b"" if result.created else result.output[:MAX_OUTPUT_BYTES],
        )

    def open_message(self, signed: SignedTransaction, action: Action) -> tuple[MachineHost, Context, Message]:
        """Charge the sender for the full gas limit, and return the arguments for the EVM."""
        transaction = signed.transaction
        account = self.changes.get_account(signed.sender)
        base_fee = self.context.base_fee_per_gas
        price = base_fee + compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, base_fee)
        left = account.balance - transaction.gas_limit * price
        self.changes.accounts[signed.sender] = AccountState(account.nonce + 1, left)
        return self.host, build_machine_context(self.context, price), build_message(signed, action)

    def finish(self) -> tuple[State, BlockExecution]:
        """Pay the subsidy and rewards, and return the new state."""
        subsidy = self.context.parameters.compute_subsidy(self.context.height)
        self.changes.credit(self.context.proposer, subsidy)
        for reward in self.context.rewards:
            self.changes.credit(reward.address, reward.amount)
        has_details = self.has_run_code or self.context.parameters.gwei > 1
        touched = self.changes.accounts if has_details else {}
        execution = BlockExecution(
            receipts=tuple(self.receipts),
            gas_used=self.gas_used,
            burned=sum(receipt.burned for receipt in self.receipts),
            tips=sum(receipt.tip for receipt in self.receipts),
            subsidy=subsidy,
            rewards=self.context.rewards,
            deposited=self.deposited,
            changes=tuple(self.notices),
            balances=tuple((address, account.balance) for address, account in touched.items()),
            moved=tuple(self.moved),
        )
        return self.changes.build_state(), execution
