"""Replays a run under another setup, such as another protocol, with the same payments and faults.

Each command is applied again at its own time. The result is an ordinary run with its own log and the original's rules
version. Signed transactions stay valid, because the seed and the chain ID are the same. These things are adjusted only
where they have to be, so that the same setup gives the same run, and each is named:

- A payment whose fee cap is below the higher base fee here is signed again, if the user has its key.
- A transaction that its node wouldn't accept yet, because the coins arrive later here, is sent as soon as it would.
- A transaction whose node is gone goes through the wallet's.
- Mined coins come from the faucet: all of them where nobody mines, and elsewhere those that a payment lacks.
- An account of the user that would be left without coins gets some from the faucet.

No fault is ended, even if it halts the new network. Otherwise the two runs could not be compared.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_coins, format_span, name_node, to_sentence
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.run.commands.caveats import describe_simplification
from app.run.commands.command_words import name_command
from app.run.differences import list_differences, name_change, read_setup
from app.run.futures.what_if import find_obstacle
from app.run.new_run import describe_adaptation
from app.run.payments.income import list_income
from app.run.payments.transaction_view import TransactionViews
from chain.errors import ChainroomError, CommandRefused, RuleBroken
from chain.ledger.transaction import SignedTransaction, decode_transaction, encode_transaction
from chain.scenario import Scenario, build, get_consensus_parameters
from chain.simulation import commands as c
from chain.simulation.faucet import FAUCET_LIMIT
from chain.simulation.fault_base import find_active
from chain.simulation.history import Record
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
BALANCE: Final = "ledger/balance"
AWAITED: Final = {BALANCE: "coins", "access/send": "permission", "ledger/fee-cap": "a lower base fee"}
"""The rules that may accept a transaction a few blocks later, with what it then waits for."""
SignAgain = Callable[[SignedTransaction, int], SignedTransaction | None]
"""Returns a transaction with another fee cap, or None without its key."""


class _Held(NamedTuple):
    """A transaction that waits for its node to accept it."""

    command: c.SubmitTransaction
    since_us: TimeUs
    rule: str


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


class ScenarioSwitch:
    """The replay of a run under another scenario. ``accounts`` are the user's. Raises ChainroomError."""

    def __init__(
        self,
        original: Simulation,
        scenario: Scenario,
        accounts: Sequence[Address] = (),
        sign_again: SignAgain | None = None,
        holders: Holders | None = None,
    ) -> None:
        if obstacle := find_obstacle(original, scenario, original.seed):
            raise ChainroomError(obstacle)
        before = read_setup(original)
        self.differences = list_differences(before, scenario)
        change = f" with {name_change(self.differences)}" if self.differences else ""
        described = replace(scenario, description=f"“{before.title or before.name}”, replayed{change}.")
        self.original = original
        self.simulation = build(described, original.seed, rules_version=original.rules_version)
        self._notes = Counter(describe_adaptation(before, scenario))
        self._losses = Counter[str]()
        """The notes on what was skipped or refused, which matter most."""
        self._accounts = accounts
        self._sign_again = sign_again
        self._holders = holders or Holders(original.world)
        self._cap_factors: dict[tuple[Address, int], int] = {}
        """By how much fee caps were raised, by sender and nonce. A replacement must stay above what it replaces."""
        self._interval_us = self.simulation.world.consensus.rules.interval_us
        self._held: list[_Held] = []
        self._payees = set[Address]()

    @property
    def percent(self) -> int:
        """How much of the original has been replayed."""
        return min(100, 100 * self.simulation.now_us // max(1, self.original.now_us))

    @property
    def notes(self) -> list[str]:
        """What could not be carried over as it was, as sentences."""
        notes = self._losses + self._notes
        return [note if count == 1 else f"{note[:-1]} ({count} times)." for note, count in notes.items()]

    def iter_steps(self) -> Iterator[None]:
        """Do all the work, in steps of a few milliseconds."""
        for entry in list(self.original.log):
            yield from self._reach(entry.time_us, entry.step)
            self._apply(entry.command)
        yield from self._reach(self.original.now_us, self.original.world.kernel.steps)
        self._note_refused_events()
        while self._held:
            yield from self._advance(self.simulation.now_us + RETRY_US)
        yield from self._restore_coins()

    def _reach(self, time_us: TimeUs, step: int) -> Iterator[None]:
        """Run to a moment of the original, which may lie between two events of the same microsecond."""
        run = self.simulation
        if run.now_us < time_us:
            yield from self._advance(time_us - 1)
        run.run_until(time_us, max(0, step - run.world.kernel.steps))
        if run.now_us < time_us:
            yield from advance(run, time_us)

    def _advance(self, until_us: int) -> Iterator[None]:
        while self._held and self.simulation.now_us + RETRY_US <= until_us:
            yield from advance(self.simulation, self.simulation.now_us + RETRY_US)
            self._release()
            yield
        yield from advance(self.simulation, until_us)

    # Commands ---------------------------------------------------------------------------------------------------------

    def _name(self, command: c.Command) -> str:
        return f"“{name_command(self.original.world, command, holders=self._holders)}”"

    def _apply(self, command: c.Command) -> None:
        world = self.simulation.world
        if isinstance(command, c.SubmitTransaction | c.RequestCoins) and command.node >= world.node_count:
            node = _find_online(world)
            way = f"{name_node(world, node)}, since {name_node(self.original.world, command.node)} is gone"
            self._notes[f"{self._name(command)} went through {way}."] += 1
            command = replace(command, node=node)
        if isinstance(command, c.SubmitTransaction):
            self._send(command)
        elif isinstance(command, c.Heal) and command.fault:
            self._end_fault(command.fault)
        elif isinstance(command, c.SetPayee):
            self._set_payee(command)
        else:
            self._submit(command)

    def _submit(self, command: c.Command) -> Record | None:
        """Apply a command, or note why it is skipped."""
        world = self.simulation.world
        try:
            if isinstance(command, c.MineBlock) and not world.consensus.rules.proposes_on_demand:
                raise CommandRefused("command/propose", "nobody can propose a block out of turn")
            record = self.simulation.submit(command)
        except CommandRefused as error:
            reason = "it names a node that is gone" if self._names_gone_node(command) else error.message
            self._losses[f"Skipped {self._name(command)} ({reason})."] += 1
            return None
        if simplification := describe_simplification(command, world):
            self._notes[simplification] = 1
        return record

    def _names_gone_node(self, command: c.Command) -> bool:
        faults = (fault for fault in self.original.world.faults if fault.command == command)
        named = [c.get_node(command), getattr(command, "other", 0), *(node for one in faults for node in one.nodes)]
        return max(named) >= self.simulation.world.node_count

    def _end_fault(self, number: int) -> None:
        """End the counterpart of a fault. It has another number if an earlier one was skipped, and none if it was."""
        ended = self.original.world.faults[number - 1]
        for fault in find_active(self.simulation.world):
            if (fault.command, fault.since_us) == (ended.command, ended.since_us):
                self._submit(c.Heal(fault.number))
                return

    def _note_refused_events(self) -> None:
        known = set(_list_refusals(self.original.world))
        for reason in _list_refusals(self.simulation.world):
            if reason not in known:
                self._losses[f"Skipped a scenario event ({reason})."] += 1

    # Transactions -----------------------------------------------------------------------------------------------------

    def _send(self, command: c.SubmitTransaction) -> None:
        record = self.original.world.transactions.get(decode_transaction(command.transaction).id)
        if record is None or record.submitted_us != self.simulation.now_us:  # the original has refused it
            self._submit(command)
            return
        command = self._raise_fee_cap(command, record.origin)
        rule = self._find_awaited(command)
        if not rule:
            self._deliver(command)
            return
        self._held.append(_Held(command, self.simulation.now_us, rule))
        signed = record.signed
        lacks_rewards = rule == BALANCE and signed.sender in self._payees
        if lacks_rewards and (coins := self._fund(signed.sender, signed.transaction.compute_max_cost())):
            self._notes[f"The faucet sent {coins} for {self._name(command)}, since you had mined less here."] += 1

    def _deliver(self, command: c.SubmitTransaction) -> bool:
        """Submit a transaction that the original has accepted, and return whether this run does too."""
        record = self._submit(command)
        if record is not None and record.kind == "refused-transaction":
            self._losses[f"{self._name(command)} was refused here: {record.reason.removesuffix('.')}."] += 1
        return record is not None and record.kind != "refused-transaction"

    def _raise_fee_cap(self, command: c.SubmitTransaction, origin: NodeId) -> c.SubmitTransaction:
        """Return the command with a fee cap that pays a higher base fee here, and leaves room for it to rise."""
        signed = decode_transaction(command.transaction)
        now_us = self.simulation.now_us
        base_fee = _get_base_fee(self.simulation.world, command.node, now_us)
        cap = max(1, signed.transaction.max_fee_per_gas)
        is_short = cap < base_fee + signed.transaction.max_tip_per_gas
        is_dearer = is_short and base_fee > _get_base_fee(self.original.world, origin, now_us)
        key = signed.sender, signed.transaction.nonce
        factor = max(2 * base_fee // cap + 1 if is_dearer else 1, self._cap_factors.get(key, 1))
        again = self._sign_again(signed, cap * factor) if factor > 1 and self._sign_again is not None else None
        if again is None:
            return command
        self._cap_factors[key] = factor
        self._notes[f"{self._name(command)} was signed again, since the base fee is higher here."] += 1
        return c.SubmitTransaction(command.node, encode_transaction(again))

    def _find_awaited(self, command: c.SubmitTransaction) -> str:
        """Return the rule by which a transaction's node would refuse it now, but perhaps not in a few blocks."""
        world = self.simulation.world
        node = NodeId(command.node)
        try:
            world.view(node).check_admissible(decode_transaction(command.transaction), world.get_admitted_gas(node))
        except RuleBroken as error:
            return error.rule if error.rule in AWAITED else ""
        return ""

    def _release(self) -> None:
        """Send the held transactions that need not wait any longer, or have waited in vain."""
        for held in list(self._held):
            waited_us = self.simulation.now_us - held.since_us
            if waited_us > HOLD_BLOCKS * self._interval_us or not self._find_awaited(held.command):
                self._held.remove(held)
                if self._deliver(held.command):
                    wait = f"{format_span(waited_us)} later, since it had to wait for {AWAITED[held.rule]}"
                    self._notes[f"{self._name(held.command)} was sent {wait}."] += 1

    # Mining into the wallet -------------------------------------------------------------------------------------------

    def _set_payee(self, command: c.SetPayee) -> None:
        """Let a miner pay the user. Where none can, the faucet sends in advance what the original has paid."""
        address = Address(command.address) if command.address else None
        is_new = bool(address) and address not in self._payees
        self._payees.update(filter(None, [address]))
        try:
            self.simulation.submit(command)
        except CommandRefused as error:
            if not (address and is_new):
                return
            reason = "Its miner is gone." if self._names_gone_node(command) else to_sentence(error.message)
            self._losses[f"Mining rewards no longer go to your wallet in this run. {reason}"] = 1
            if coins := self._fund(address, _sum_rewards(self.original.world, address)):
                self._notes[f"The faucet sent you {coins} to replace the coins that you had mined."] += 1

    def _fund(self, address: Address, amount: int) -> str:
        """Have the faucet send an amount, up to its limit. Return that in words; empty if nothing was sent."""
        world = self.simulation.world
        if amount := min(amount, FAUCET_LIMIT * world.setup.ledger.gwei):
            with suppress(CommandRefused):  # then the comparison says that coins are lacking
                self.simulation.submit(c.RequestCoins(_find_online(world), address, amount))
                return format_coins(amount, world.setup.ledger, 4)
        return ""

    # What the user must not be left with ------------------------------------------------------------------------------

    def _restore_coins(self) -> Iterator[None]:
        """Run on until every account that had coins has some. If none are on their way, the faucet sends them."""
        owed = {address: _get_balance(self.original.world, address) for address in self._accounts}
        owed = {address: amount for address, amount in owed.items() if amount}
        yield from self._wait_for_coins(list(owed))
        world = self.simulation.world
        unpaid = [address for address in self._list_empty(list(owed)) if not _is_being_paid(world, address)]
        for address in unpaid:
            if coins := self._fund(address, owed[address]):
                self._notes[f"Your coins didn't arrive here, so the faucet sent you {coins}."] += 1
        yield from self._wait_for_coins(unpaid)
        if self._list_empty(list(owed)):
            self._notes["Your coins haven't reached your node in this run yet."] = 1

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


def _sum_rewards(world: World, address: Address) -> int:
    income = list_income(TransactionViews(world, world.now_us, _find_online(world)), address)
    return sum(row.amount for row in income if row.is_paid and row.source in ("block reward", "uncle reward"))


def _get_base_fee(world: World, node: int, at_us: TimeUs) -> int:
    return world.ledger.next_base_fee(world.recall(at_us).view(node, at_us).get_head().hash)


def _get_balance(world: World, address: Address) -> int:
    return world.view(_find_online(world)).get_account_state().get_account(address).balance


def _list_refusals(world: World) -> list[str]:
    refused = (record for record in world.history.records if record.kind == "refused-command")
    return [record.reason for record in refused]
