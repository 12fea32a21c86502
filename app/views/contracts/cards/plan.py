"""Turns steps into unsigned transactions. They are rehearsed in turn on a copy of the state, which gives their gas."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from app.base.formatting import format_count
from app.run.contracts.calls import build_call, build_create
from app.run.contracts.failures import describe_failure
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.signing import add_spare_gas, open_state
from app.run.session import Session
from app.views.contracts.cards.model import Made, Step
from chain.contracts.addresses import compute_create_address
from chain.contracts.evm.host import Account
from chain.contracts.evm.message import Halt, Message
from chain.contracts.evm.transaction import execute_message
from chain.contracts.gas_estimate import estimate_gas
from chain.contracts.library import load_artifact
from chain.errors import ChainroomError, InvalidTransaction
from chain.ledger.actions import Call, Create
from chain.ledger.multisig import Policy, get_address
from chain.ledger.transaction import Transaction
from chain.units import Address, NodeId

_MAX_GAS: Final = 5_000_000
"""More than any step needs, and less than a transaction may have."""


class TooLarge(ChainroomError):
    """A step needs more gas than a block of this run has."""


class Planned(NamedTuple):
    """A step as a transaction."""

    step: Step
    transaction: Transaction
    fee: FeeChoice
    needs: tuple[Address, ...]
    """The contracts that must exist before it is sent. Coins that go to an address without code are lost."""


class Plan(NamedTuple):
    """Transactions of one sender, with consecutive nonces."""

    sender: Address
    planned: tuple[Planned, ...]

    @property
    def fee(self) -> int:
        """What they would cost at today's base fee."""
        return sum(planned.fee.fee for planned in self.planned)

    @property
    def max_fee(self) -> int:
        return sum(planned.fee.max_fee for planned in self.planned)

    @property
    def value(self) -> int:
        return sum(planned.step.value for planned in self.planned)

    @property
    def max_cost(self) -> int:
        return self.value + self.max_fee


def build_action(step: Step, addresses: Mapping[str, Address]) -> Create | Call:
    """Return a step's action. ``addresses`` are those of the deployed contracts, by their names in the library."""
    artifact = load_artifact(step.contract)
    arguments = [addresses[given.name] if isinstance(given, Made) else given for given in step.arguments]
    if not step.function:
        return build_create(artifact, arguments, step.value)
    return build_call(addresses[step.contract], artifact.abi.get_function(step.function), arguments, step.value)


def build_plan(
    session: Session,
    node: NodeId,
    steps: Sequence[Step],
    *,
    authority: bytes | Policy,
    nonce: int,
    price: FeeChoice,
    deployed: Mapping[str, Address],
) -> Plan:
    """Return the transactions for steps, at a price per gas. Raises ChainroomError if one would fail.

    The rehearsal assumes that the sender has the coins.
    """
    world = session.simulation.world
    sender = get_address(authority)
    host, context = open_state(session.simulation, node, session.cursor_us)
    block_gas = world.setup.ledger.gas_limit
    addresses = dict(deployed)
    planned = []
    for step_nonce, step in enumerate(steps, nonce):
        action = build_action(step, addresses)
        host.set_account(sender, Account(step_nonce, step.value))
        message = Message(sender, action.recipient, min(block_gas, _MAX_GAS), step.value, action.data)
        too_large = TooLarge(f"This run's blocks hold only {format_count(block_gas)} gas, too little for this.")
        try:
            gas, result = estimate_gas(host, context, message)
        except InvalidTransaction:  # sending the code alone needs more gas
            raise too_large from None
        if result.error is Halt.OUT_OF_GAS:
            raise too_large
        if not result.success:
            reason = describe_failure(result, load_artifact(step.contract).abi).rstrip(".")
            raise ChainroomError(f"“{step.words}” would fail: {reason}.")
        execute_message(host, context, message)
        fee = price.with_limit(add_spare_gas(gas, authority, world)).after_trial(result.gas_used, authority)
        needs = tuple(addresses[name] for name in _iter_needed(step))
        planned.append(Planned(step, fee.build_transaction(world, authority, step_nonce, action), fee, needs))
        if not step.function:
            addresses[step.contract] = compute_create_address(sender, step_nonce)
    return Plan(sender, tuple(planned))


def _iter_needed(step: Step) -> Iterator[str]:
    if step.function:
        yield step.contract
    yield from (given.name for given in step.arguments if isinstance(given, Made))
