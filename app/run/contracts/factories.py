"""Finds the contracts that other contracts have created. Receipts name only those that a transaction deploys itself."""

from chain.contracts.evm.gas import CREATE
from chain.ledger.block import Block
from chain.ledger.block_run import runs_code
from chain.ledger.ledger import Ledger
from chain.units import Address


class FactoryWatch:
    """Looks for new code among the accounts that blocks change.

    The state of an old block may have to be computed again, so it is read only for accounts that are not explained.
    """

    def __init__(self) -> None:
        self._explained: set[Address | None] = set()
        """Senders, and contracts that transactions have deployed."""

    def find_created(self, ledger: Ledger, block: Block) -> dict[int, list[Address]]:
        """Return the contracts that factories create in a block, by the position of their transaction."""
        execution = ledger.execution(block.hash)
        suspects = [
            position
            for position, (signed, receipt) in enumerate(zip(block.transactions, execution.receipts, strict=True))
            if receipt.gas_used >= CREATE and receipt.is_success and runs_code(signed.transaction)
        ]
        if not suspects:
            return {}
        self._explained.update(signed.sender for signed in block.transactions)
        self._explained.update(receipt.created for receipt in execution.receipts)
        paid = {
            payment.recipient for signed in block.transactions for payment in signed.transaction.action.get_payments()
        }
        paid.add(block.header.proposer)
        new = [
            address
            for address, _ in execution.balances
            if address not in self._explained
            and address not in paid
            and ledger.state(block.hash).get_code(address)
            and not ledger.state(block.header.parent).get_code(address)
        ]
        if not new or len(suspects) == 1:
            return {suspects[0]: new}
        created = {}
        run = ledger.open_run(block.hash, 0)
        for position, signed in enumerate(block.transactions):
            run.apply(signed)
            created[position] = [address for address in new if run.changes.get_code(address)]
            new = [address for address in new if address not in created[position]]
        return created
