"""Replays a run under another consensus protocol: the same network, people, payments and faults.

Each command is applied again at its own time. The result is an ordinary run with its own log, which can be saved and
replayed. Signed transactions stay valid, because the chain ID is the same. These things are adjusted, and named:

- A payment whose fee cap is below the base fee here is signed again with a higher cap, if the user has its key.
- A transaction that its node wouldn't accept yet, because the coins arrive later here, is sent as soon as it would.
- Mined coins come from the faucet: all of them where nobody mines, and elsewhere those that were spent.
- An account of the user that would be left without coins gets some from the faucet.

No fault is ended, even if it halts the new protocol. Otherwise the two runs could not be compared.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_coins, format_span, plural, to_sentence
from app.run.blocks.index import get_index
from app.run.commands.command_words import name_command
from app.run.new_run import describe_adaptation, set_protocol, warn_of_memory
from app.run.payments.income import list_income
from app.run.payments.transaction_view import TransactionViews
from chain.errors import ChainroomError, CommandRefused
from chain.ledger.transaction import SignedTransaction, decode_transaction, encode_transaction
from chain.scenario import Scenario, build, get_consensus_parameters
from chain.simulation import commands as c
from chain.simulation.faucet import FAUCET_LIMIT
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import SECOND, Address, NodeId, TimeUs

SLICE_EVENTS: Final = 20
RETRY_US: Final = SECOND
"""Interval between attempts to send a held transaction."""
HOLD_BLOCKS: Final = 12
"""Block intervals for which a transaction is held at most. Then its node refuses it, for all to see."""
PATIENCE_BLOCKS: Final = 60
"""Block intervals in which a healthy network finalises a block, in addition to ``PATIENCE_EPOCHS``."""
PATIENCE_EPOCHS: Final = 4
WORTH_WAITING: Final = ("ledger/balance", "access/send", "ledger/fee-cap")
"""Rules that may accept a transaction a few blocks later."""
SignAgain = Callable[[SignedTransaction, int], SignedTransaction | None]
"""Returns a transaction with another fee cap, or None without its key."""


class _Held(NamedTuple):
    """A transaction that waits for its node to accept it."""

    command: c.SubmitTransaction
    since_us: TimeUs


def get_patience_us(simulation: Simulation) -> int:
    """Return the virtual time after which a block that isn't final counts as stuck."""
    scenario = simulation.scenario
    assert isinstance(scenario, Scenario)
    parameters = get_consensus_parameters(scenario, simulation.rules_version)
    blocks = PATIENCE_BLOCKS + PATIENCE_EPOCHS * getattr(parameters, "slots_per_epoch", 0)
    return int(parameters.interval) * blocks


def advance(simulation: Simulation, until_us: int) -> Iterator[None]:
    """Run up to a time, and pause after every few events."""
    while not simulation.run_until(TimeUs(until_us), SLICE_EVENTS):
        yield


class ProtocolSwitch:
    """The replay of a run under another protocol. ``accounts`` are the user's. Raises InvalidScenario."""

    def __init__(
        self, original: Simulation, protocol: str, accounts: Sequence[Address] = (), sign_again: SignAgain | None = None
    ) -> None:
        before = original.scenario
        assert isinstance(before, Scenario)
        scenario = set_protocol(before, protocol)
        description = f"“{before.title or before.name}”, replayed under {protocol}."
        if warning := warn_of_memory(scenario):
            raise ChainroomError(warning)
        self.original = original
        self.simulation = build(replace(scenario, description=description), original.seed)
        self.notes = describe_adaptation(before, scenario)
        """What could not be carried over, as sentences."""
        self._accounts = accounts
        self._sign_again = sign_again
        self._cap_factors: dict[tuple[Address, int], int] = {}
        """By how much fee caps were raised, by sender and nonce. A replacement must stay above what it replaces."""
        self._interval_us = int(get_consensus_parameters(scenario).interval)
        self._held: list[_Held] = []
        self._delays_us: list[int] = []
        self._left_out = Counter[str]()
        self._mining_refusal = ""
        self._payees = set[Address]()
        self._stand_in_units = 0
        """What the faucet has sent in place of mined coins."""

    @property
    def percent(self) -> int:
        """How much of the original has been replayed."""
        return min(100, 100 * self.simulation.now_us // max(1, self.original.now_us))

    def iter_steps(self) -> Iterator[None]:
        """Do all the work, in steps of a few milliseconds."""
        for entry in list(self.original.log):
            yield from self._advance(entry.time_us)
            self._apply(entry.command)
        yield from self._advance(self.original.now_us)
        self._note_left_out()
        while self._held:
            yield from self._advance(self.simulation.now_us + RETRY_US)
        if self._cap_factors:
            count = plural(len(self._cap_factors), "transaction")
            self.notes.append(f"The base fee is higher here, so {count} had to be signed again with a higher fee cap.")
        if self._delays_us:
            count = plural(len(self._delays_us), "transaction")
            delay = format_span(max(self._delays_us))
            self.notes.append(f"{count} had to wait up to {delay} for coins, permissions or a lower base fee.")
        yield from self._restore_coins()

    def _advance(self, until_us: int) -> Iterator[None]:
        while self._held and self.simulation.now_us + RETRY_US <= until_us:
            yield from advance(self.simulation, self.simulation.now_us + RETRY_US)
            self._release()
            yield
        yield from advance(self.simulation, until_us)

    # Commands ---------------------------------------------------------------------------------------------------------

    def _apply(self, command: c.Command) -> None:
        if isinstance(command, c.SubmitTransaction) and self._was_accepted(command):
            command = self._raise_fee_cap(command)
            if self._is_early(command):
                self._held.append(_Held(command, self.simulation.now_us))
                return
        self._submit(command)
        if isinstance(command, c.SetPayee) and command.address and command.address not in self._payees:
            self._replace_rewards(command.node, Address(command.address))

    def _replace_rewards(self, node: int, address: Address) -> None:
        """Send an account in advance what it mines in the original, so that its payments don't depend on luck."""
        self._payees.add(address)
        world = self.original.world
        income = list_income(TransactionViews(world, world.now_us, NodeId(_find_online(world))), address)
        amount = sum(row.amount for row in income if row.is_paid and row.source in ("block reward", "uncle reward"))
        if not self._mining_refusal:
            records = get_index(world).get_payments(address, world.now_us)
            sent = (record.signed.transaction for record in records if record.signed.sender == address)
            amount = min(amount, sum(transaction.compute_max_cost() for transaction in sent))
        if amount := min(amount, FAUCET_LIMIT * world.setup.ledger.gwei):
            with suppress(CommandRefused):  # then the comparison says that coins are lacking
                self.simulation.submit(c.RequestCoins(node, address, amount))
                self._stand_in_units += amount

    def _was_accepted(self, command: c.SubmitTransaction) -> bool:
        return self.original.world.transactions.get(decode_transaction(command.transaction).id) is not None

    def _raise_fee_cap(self, command: c.SubmitTransaction) -> c.SubmitTransaction:
        """Return the command with a fee cap that pays the base fee here, and leaves room for it to rise."""
        signed = decode_transaction(command.transaction)
        world = self.simulation.world
        base_fee = world.ledger.next_base_fee(world.view(NodeId(command.node)).get_head().hash)
        cap = max(1, signed.transaction.max_fee_per_gas)
        key = signed.sender, signed.transaction.nonce
        needed = 2 * base_fee // cap + 1 if cap < base_fee + signed.transaction.max_tip_per_gas else 1
        factor = max(needed, self._cap_factors.get(key, 1))
        again = self._sign_again(signed, cap * factor) if factor > 1 and self._sign_again is not None else None
        if again is None:
            return command
        self._cap_factors[key] = factor
        return c.SubmitTransaction(command.node, encode_transaction(again))

    def _submit(self, command: c.Command) -> None:
        """Apply a command, or count it among those that this protocol has no use for."""
        try:
            if isinstance(command, c.MineBlock) and not self.simulation.world.consensus.rules.proposes_on_demand:
                raise CommandRefused("command/propose", "nobody can propose a block out of turn")
            self.simulation.submit(command)
        except CommandRefused as error:
            if isinstance(command, c.SetPayee):
                self._mining_refusal = error.message
            else:
                self._left_out[f"“{name_command(self.original.world, command)}” ({error.message})"] += 1

    def _is_early(self, command: c.SubmitTransaction) -> bool:
        """Return whether a transaction's node would refuse it now, but perhaps not in a few blocks."""
        signed = decode_transaction(command.transaction)
        try:
            self.simulation.world.view(NodeId(command.node)).check_admissible(signed)
        except ChainroomError as error:
            return getattr(error, "rule", "") in WORTH_WAITING
        return False

    def _release(self) -> None:
        """Send the held transactions that need not wait any longer, or have waited in vain."""
        for held in list(self._held):
            waited_us = self.simulation.now_us - held.since_us
            if waited_us > HOLD_BLOCKS * self._interval_us or not self._is_early(held.command):
                self._held.remove(held)
                self._delays_us.append(waited_us)
                self._submit(held.command)

    def _note_left_out(self) -> None:
        """Name the commands that were refused, including those that the scenario has scheduled."""
        known = set(_list_refusals(self.original.world))
        for reason in _list_refusals(self.simulation.world):
            if reason not in known:
                self._left_out[f"a scenario event ({reason})"] += 1
        if self._mining_refusal:
            self.notes.append(
                f"Mining rewards no longer go to your wallet in this run. {to_sentence(self._mining_refusal)}"
            )
        if self._stand_in_units:
            coins = format_coins(self._stand_in_units, self.original.world.setup.ledger, 4)
            self.notes.append(f"The faucet sent you {coins} to replace the coins that you had mined.")
        for text, count in self._left_out.items():
            times = {1: "", 2: " twice"}.get(count, f" {count} times")
            self.notes.append(f"Skipped {text}{times}.")

    # What the user must not be left with ------------------------------------------------------------------------------

    def _restore_coins(self) -> Iterator[None]:
        """Run on until every account that had coins has some. If none are on their way, the faucet sends them."""
        owed = {address: _get_balance(self.original.world, address) for address in self._accounts}
        owed = {address: amount for address, amount in owed.items() if amount}
        yield from self._wait_for_coins(list(owed))
        world = self.simulation.world
        ledger = world.setup.ledger
        unpaid = [address for address in self._list_empty(list(owed)) if not _is_being_paid(world, address)]
        for address in unpaid:
            amount = min(owed[address], FAUCET_LIMIT * ledger.gwei)
            self.simulation.submit(c.RequestCoins(_find_online(world), address, amount))
            self.notes.append(f"Your coins didn't arrive here, so the faucet sent you {format_coins(amount, ledger)}.")
        yield from self._wait_for_coins(unpaid)
        if self._list_empty(list(owed)):
            self.notes.append("Your coins haven't reached your node in this run yet.")

    def _wait_for_coins(self, addresses: list[Address]) -> Iterator[None]:
        end_us = self.simulation.now_us + HOLD_BLOCKS * self._interval_us
        while self._list_empty(addresses) and self.simulation.now_us < end_us:
            yield from advance(self.simulation, self.simulation.now_us + RETRY_US)
            yield

    def _list_empty(self, addresses: list[Address]) -> list[Address]:
        return [address for address in addresses if not _get_balance(self.simulation.world, address)]


def _find_online(world: World) -> NodeId:
    """Return the wallet's node: the first one that is online."""
    return NodeId(next((node for node in range(world.node_count) if world.network.links.is_online_now(node)), 0))


def _is_being_paid(world: World, address: Address) -> bool:
    """Return whether a payment to an account is still on its way to the chain of the wallet's node."""
    views = TransactionViews(world, world.now_us, _find_online(world))
    payments = map(views.get, get_index(world).get_payments(address, world.now_us))
    return any(payment.is_waiting and payment.sender != address for payment in payments)


def _get_balance(world: World, address: Address) -> int:
    return world.view(_find_online(world)).get_account_state().get_account(address).balance


def _list_refusals(world: World) -> list[str]:
    refused = (record for record in world.history.records if record.kind == "refused-command")
    return [record.reason for record in refused]
