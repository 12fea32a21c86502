"""A second ledger: what each block must do to each account, from its transactions and the published rules.

It shares no arithmetic with chain/ledger. The gas and the success of contract code are taken from receipts,
except in calls of the plans' own contract. Unknown contracts may pay anyone, so after them only the total of the
balances is compared.

Sources: EIP-1559 (base fee, tip, burning); EIP-2028, 2929, 3529 and Yellow Paper, appendix G (gas);
Bitcoin's halving.
"""

from collections import Counter

from chain.consensus.block_tree import BlockRecord
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.transactions import CONTRACT, INITCODE
from chain.lab.chaos.violation import Violation, check_equal, name_block
from chain.ledger.actions import Action, Batch, Call, Create, SetBalance, Transfer
from chain.ledger.block import Header, Receipt
from chain.ledger.multisig import Policy
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.simulation import commands as c
from chain.units import Address


def check_accounts(audit: Audit, parent: BlockRecord, block: BlockRecord) -> None:
    """Check a block's fees and issuance, and the balances, nonces and storage after it."""
    ledger = audit.world.ledger
    parameters = ledger.parameters
    header = block.block.header
    before = ledger.state(parent.hash)
    after = ledger.state(block.hash)
    books = _Books(before, block)
    if not audit.was_given(c.SetNextBlock):
        books.expect("base fee", header.base_fee_per_gas, _compute_base_fee(parent.block.header))
    if audit.was_given(c.SetAccount) and (before.root, after.root) != (
        parent.block.header.state_root,
        header.state_root,
    ):
        return  # the block may have been built before or after the edit
    receipts = ledger.receipts(block.hash)
    for signed, receipt in zip(block.block.transactions, receipts, strict=True):
        books.apply(signed, receipt)
    books.expect("gas used", header.gas_used, sum(receipt.gas_used for receipt in receipts))
    gwei = 10 ** (parameters.decimals - 9)
    subsidy = parameters.initial_subsidy * gwei >> block.height // parameters.halving_interval_blocks
    books.gains[header.proposer] += subsidy
    for address, amount in audit.list_rewards(parent, block, subsidy // gwei):
        books.gains[address] += amount * gwei
    books.compare(after)


def _compute_base_fee(parent: Header) -> int:
    target = parent.gas_limit // 2
    fee = parent.base_fee_per_gas
    if parent.gas_used > target:
        return fee + max(1, fee * (parent.gas_used - target) // (8 * target))
    return fee - fee * (target - parent.gas_used) // (8 * target)


def _compute_call_gas(call: Call, stored: int, gas_limit: int) -> int:
    """Return the gas of a call of ``CONTRACT``, given the value in its slot."""
    if len(call.data) > 1:
        return gas_limit
    gas = 21_000 + sum(16 if byte else 4 for byte in call.data)
    gas += 19 + 2_100  # up to the first jump, with the cold slot
    if call.amount == stored:
        gas += 100
    else:
        gas += 2_900 if stored else 20_000
    if call.data:
        return gas + 27  # from there to the revert
    return gas - min(4_800, gas // 5) if stored and not call.amount else gas


class _Books:
    """The changes that a block should make."""

    def __init__(self, before: State, block: BlockRecord) -> None:
        self.gains = Counter[Address]()
        self._before = before
        self._block = block
        self._sent = Counter[Address]()
        self._stored: dict[Address, int] = {}
        """For each copy of ``CONTRACT`` that was created or called, the value in its slot."""
        self._has_unknown_code = False

    def expect(self, subject: str, found: object, expected: object) -> None:
        check_equal("supply", f"{name_block(self._block)}, {subject}", found, expected)

    def apply(self, signed: SignedTransaction, receipt: Receipt) -> None:
        header = self._block.block.header
        transaction = signed.transaction
        action = transaction.action
        sender = signed.sender
        self.expect("a transaction's nonce", transaction.nonce, self._get_nonce(sender))
        self._sent[sender] += 1
        if not isinstance(action, Create | Call):
            further = len(action.transfers) - 1 if isinstance(action, Batch) else 0
            cosigners = transaction.authority.threshold - 1 if isinstance(transaction.authority, Policy) else 0
            gas = 21_000 + 9_000 * further + 3_000 * cosigners + 16 * action.payload_size
            self.expect("a transaction's gas", receipt.gas_used, gas)
        if isinstance(action, Call) and self._is_own(action.contract) and not self._has_unknown_code:
            stored = self._stored.get(action.contract, self._before.get_storage(action.contract, 0))
            gas = _compute_call_gas(action, stored, transaction.gas_limit)
            self.expect("a call's gas and success", (receipt.gas_used, receipt.is_success), (gas, not action.data))
        price = min(transaction.max_fee_per_gas, header.base_fee_per_gas + transaction.max_tip_per_gas)
        if price < header.base_fee_per_gas or not 21_000 <= receipt.gas_used <= transaction.gas_limit:
            raise Violation("supply", f"{name_block(self._block)} sells {receipt.gas_used} gas at {price}")
        self.gains[sender] -= receipt.gas_used * price
        if receipt.is_success:
            self.gains[sender] -= action.amount
            self._act(action, receipt)
        self.gains[header.proposer] += receipt.gas_used * (price - header.base_fee_per_gas)

    def _act(self, action: Action, receipt: Receipt) -> None:
        match action:
            case Transfer(recipient, amount):
                self.gains[recipient] += amount
            case Batch(transfers):
                self.expect("a batch's amount", action.amount, sum(transfer.amount for transfer in transfers))
                for transfer in transfers:
                    self._act(transfer, receipt)
            case SetBalance(account, units):
                self.gains[account] = units - self._before.get_account(account).balance
            case Create(amount, code) if receipt.created is not None:
                self.gains[receipt.created] += amount
                self._sent[receipt.created] += 1  # EIP-161
                self._stored[receipt.created] = 0
                self._has_unknown_code |= code != INITCODE
            case Call(contract, amount):
                self.gains[contract] += amount
                self._has_unknown_code |= not self._is_own(contract)
                self._stored[contract] = amount

    def _is_own(self, contract: Address) -> bool:
        return contract in self._stored or self._before.get_code(contract) == CONTRACT

    def _get_nonce(self, address: Address) -> int:
        return self._before.get_account(address).nonce + self._sent[address]

    def compare(self, after: State) -> None:
        before = self._before
        keys = [key for key, _, _ in before.iterate_differences(after)]
        addresses = sorted({*self.gains, *(Address(key[:20]) for key in keys)})
        gains = {
            address: after.get_account(address).balance - before.get_account(address).balance for address in addresses
        }
        self.expect("new units", sum(gains.values()), self.gains.total())
        if self._has_unknown_code:
            return
        for address in addresses:
            name = f"0x{address.hex()[:8]}"
            self.expect(f"units gained by {name}", gains[address], self.gains[address])
            self.expect(f"nonce of {name}", after.get_account(address).nonce, self._get_nonce(address))
        for contract, value in self._stored.items():
            self.expect("the value that a contract stores", after.get_storage(contract, 0), value)
        if any(len(key) > 20 and key[:20] not in self._stored for key in keys):
            raise Violation("supply", f"{name_block(self._block)} changes a contract without a successful call")
