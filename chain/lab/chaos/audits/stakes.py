"""Bonded stake, as under Tendermint and delegated proof of stake: what is deposited comes back once, and on time."""

from collections import Counter

from chain.consensus.block_tree import BlockRecord
from chain.consensus.stake_book import StakeBook
from chain.lab.chaos.audits.base import Audit, Payments
from chain.lab.chaos.violation import check_equal, name_block
from chain.ledger.actions import Deposit, Exit
from chain.units import Address


class BondAudit(Audit):
    """Keeps its own book of stakes and refunds after each block, from the transactions."""

    def begin(self) -> None:
        sponsor = self.world.faucet.address
        self._bonds = {self.genesis: Counter({(sponsor, account): stake for account, stake in self.stakes.items()})}
        self._refunds = {self.genesis: list[tuple[int, Address, int]]()}
        """Time due, owner and amount."""

    def check_book(self, parent: BlockRecord, block: BlockRecord, book: StakeBook, refund_us: int) -> None:
        """Apply a block's deposits and exits, whose refunds are due at a time, and compare with the engine's book."""
        bonds = self._bonds[parent.hash].copy()
        refunds = [refund for refund in self._refunds[parent.hash] if refund[0] > parent.block.header.time_us]
        for signed in block.block.transactions:
            match signed.transaction.action:
                case Deposit(units, validator):
                    bonds[signed.sender, validator] += units // 10 ** (self.world.setup.ledger.decimals - 9)
                case Exit(validator):
                    refunds.append((refund_us, signed.sender, bonds.pop((signed.sender, validator), 0)))
        self._bonds[block.hash] = bonds
        self._refunds[block.hash] = refunds
        name = name_block(block)
        check_equal("supply", f"{name}, stake", sum(stake.units for stake in book.stakes), bonds.total())
        owed = sum(amount for _, _, amount in refunds)
        check_equal("supply", f"{name}, stake to be refunded", sum(refund.units for refund in book.refunds), owed)

    def compute_stake(self, block: BlockRecord, account: Address) -> int:
        """Return a validator's stake after a block."""
        return sum(units for (_, validator), units in self._bonds[block.hash].items() if validator == account)

    def list_rewards(self, parent: BlockRecord, block: BlockRecord, subsidy: int) -> Payments:
        refunds = self._refunds[parent.hash]
        return [(owner, amount) for due_us, owner, amount in refunds if due_us <= parent.block.header.time_us]
