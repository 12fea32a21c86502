"""A rush of payments, in which blocks and mempools have to choose.

Its payers offer different tips, outbid themselves by just enough or too little, and spend more than they have. One of
them has a time lock, and tries a moment too early.
"""

from collections.abc import Iterator
from typing import Any, Final

from chain.encoding import encode
from chain.lab.chaos.steps import DISTURBED_US, INTERVAL_US, Dice, TimedCommand
from chain.lab.chaos.transactions import GAS_LIMIT, STRANGER, LockedPayer, Payer
from chain.ledger.actions import Transfer
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.simulation import commands as c
from chain.units import SECOND, TimeUs

PAYERS: Final = 3
COINS: Final = 100
"""What each of them has."""


class Rush:
    """The rush of one plan."""

    def __init__(self, dice: Dice, ledger: LedgerParameters) -> None:
        self._dice = dice
        self._ledger = ledger
        self._start_us = SECOND + dice.below(DISTURBED_US * 3 // 4)
        self._payers = [Payer(dice.seed, ledger, number) for number in range(PAYERS)]
        self._locked = LockedPayer(dice.seed, ledger, self._start_us)

    def list_accounts(self) -> list[dict[str, Any]]:
        """Return the payers as accounts of a scenario."""
        return [{"address": f"0x{payer.address.hex()}", "coins": COINS} for payer in (*self._payers, self._locked)]

    def iter_steps(self, nodes: int) -> Iterator[TimedCommand]:
        """Yield the commands, in no order."""
        dice = self._dice
        saving = encode(self._locked.sign(0, Transfer(STRANGER, 1)))
        for at_us in (self._start_us - 1, self._start_us):
            yield TimedCommand(TimeUs(at_us), c.SubmitTransaction(dice.below(nodes), saving))
        for payer in self._payers:
            payments = [self._pay(payer, nonce) for nonce in range(3)]
            for signed in (*payments, self._outbid(payer, dice.choose(payments))):
                at_us = self._start_us + 1 + dice.below(INTERVAL_US // 2)
                yield TimedCommand(TimeUs(at_us), c.SubmitTransaction(dice.below(nodes), encode(signed)))

    def _pay(self, payer: Payer, nonce: int) -> SignedTransaction:
        dice = self._dice
        cap = dice.choose((3000, 3000, 3000, 400))
        return payer.sign(
            nonce,
            Transfer(STRANGER, dice.choose((1, 1, COINS * 3 // 5)) * self._ledger.coin),
            gas_limit=dice.choose((2 * TRANSFER_GAS, GAS_LIMIT)),
            max_fee_per_gas=cap * self._ledger.price_step,
            max_tip_per_gas=dice.choose((100, 100, 200, 300, 400)) * self._ledger.price_step,
        )

    def _outbid(self, payer: Payer, signed: SignedTransaction) -> SignedTransaction:
        """Return a rival that raises both fees by the bump, or one of them by a unit less."""
        old = signed.transaction
        percent = 100 + self._ledger.replacement_bump_percent
        cap_lack, tip_lack = self._dice.choose(((0, 0), (0, 0), (1, 0), (0, 1)))
        cap = old.max_fee_per_gas * percent // 100 - cap_lack
        tip = old.max_tip_per_gas * percent // 100 - tip_lack
        return payer.sign(old.nonce, old.action, max_fee_per_gas=cap, max_tip_per_gas=min(tip, cap))
