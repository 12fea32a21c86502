"""Slow, normal and fast fees with the blocks that they wait, estimated from a node's mempool and base fee.

The sender pays base fee and tip, and keeps the rest of the fee cap (EIP-1559, chain/ledger/fees.py). It waits for as
many blocks as higher tips fill. app/run/payments/outlook.py says how long those take.
"""

from collections.abc import Mapping, Sequence
from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from chain.ledger.actions import Action
from chain.ledger.fees import SIGNATURE_GAS, compute_effective_tip, compute_fee_cap
from chain.ledger.multisig import Policy
from chain.ledger.transaction import Transaction
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

NORMAL_TIP: Final = 60
_LEAST_TIPS: Final = {"slow": 20, "normal": NORMAL_TIP, "fast": 200}
"""Minimum tips per gas (see `World.sign_action`), as the simulated users pay. A full mempool raises them."""
_PLACES: Final = {"slow": 300, "normal": 100, "fast": 40}
"""Maximum gas ahead in the queue, in percent of a block's gas."""


class FeeChoice(Struct, frozen=True):
    """A fee that the user can select."""

    name: str
    gas_limit: int
    base_fee_per_gas: int
    """Of the next block."""
    tip_per_gas: int
    max_fee_per_gas: int
    blocks: int
    """Expected blocks until inclusion, if miners take the highest tips first."""
    gas_used: int | None = None
    """What a trial of contract code has used. Without code, the whole limit is used."""

    def build_transaction(self, world: World, authority: bytes | Policy, nonce: int, action: Action) -> Transaction:
        """Return an unsigned transaction with this fee."""
        fees = self.gas_limit, self.max_fee_per_gas, self.tip_per_gas
        return Transaction(world.setup.ledger.chain_id, authority, nonce, *fees, action)

    def with_limit(self, gas_limit: int) -> FeeChoice:
        """Return the same price for another amount of gas."""
        return replace(self, gas_limit=gas_limit, gas_used=None)

    def after_trial(self, gas_used: int | None, authority: bytes | Policy | None) -> FeeChoice:
        """Return this fee for code that has used so much gas in a trial, if any has run."""
        if gas_used is None:
            return self
        return replace(self, gas_used=min(self.gas_limit, gas_used + compute_signature_gas(authority)))

    @property
    def fee(self) -> int:
        """Fee in the next block, in units."""
        return (self.gas_used or self.gas_limit) * min(self.max_fee_per_gas, self.base_fee_per_gas + self.tip_per_gas)

    @property
    def max_fee(self) -> int:
        """Maximum fee, in units."""
        return self.gas_limit * self.max_fee_per_gas


def compute_signature_gas(authority: bytes | Policy | None) -> int:
    """Return the gas for further signatures, which a trial of code leaves out."""
    return SIGNATURE_GAS * (authority.threshold - 1) if isinstance(authority, Policy) else 0


def compute_fees(
    world: World, node: NodeId, at_us: TimeUs, gas_limit: int, tips: Mapping[str, int] | None = None
) -> tuple[FeeChoice, ...]:
    """Return the slow, normal and fast fee, or those for custom tips by name (in the unit of `World.sign_action`)."""
    view = world.view(node, at_us)
    head = view.get_head()
    base_fee = world.ledger.next_base_fee(head.hash)
    waiting = sorted(
        (
            (
                compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, base_fee),
                transaction.gas_limit,
            )
            for transaction in (signed.transaction for signed in view.compute_mempool(head).pending)
        ),
        reverse=True,
    )
    block_gas = world.ledger.parameters.gas_limit
    step = world.ledger.parameters.price_step
    least = {name: tip * step for name, tip in (tips or _LEAST_TIPS).items()}
    if tips is None:
        least = {speed: max(tip, _find_tip(waiting, block_gas * _PLACES[speed] // 100)) for speed, tip in least.items()}
    choices = []
    for name, tip in least.items():
        blocks = 1 + sum(gas for other, gas in waiting if other >= tip) // block_gas
        choices.append(
            FeeChoice(
                name=name,
                gas_limit=gas_limit,
                base_fee_per_gas=base_fee,
                tip_per_gas=tip,
                max_fee_per_gas=compute_fee_cap(base_fee, tip),
                blocks=blocks,
            )
        )
    return tuple(choices)


def _find_tip(waiting: Sequence[tuple[int, int]], gas_ahead: int) -> int:
    """Return the lowest tip with at most ``gas_ahead`` before it in the queue; ``waiting`` has the highest first."""
    passed = 0
    for tip, gas in waiting:
        passed += gas
        if passed > gas_ahead:
            return tip + 1
    return 0
