"""Base class of applications: simulated users who deploy smart contracts and call them.

Each user has a key. Before an application opens, its plan is carried out: contracts to deploy and calls to make. Each
step is sent once the previous one is in the chain that its sender's node follows. Then users act as a Poisson process:
a random user reads the contracts' state from their node and may request a call. The call is first simulated on the
node's state. If it would fail, it is sent only if it is forced.

A subclass (one per file in chain/economy/applications) implements ``plan`` and ``act``. It must keep its own state in
``self.memory``, a dictionary of immutable values, so that runs can be copied.

In addition, ``at`` schedules an action of one user, such as a stage of an attack, and ``watch`` repeats one
periodically, like a bot that monitors the mempool. An action is a method that takes a `PersonView` and returns the
calls to make, in order. If it returns None, it is too early, and the action is retried.

Simplification: Users see the state at their node's head, without pending transactions.
"""

from abc import abstractmethod
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any, ClassVar, Final, NamedTuple, Self

from chain.access import Right
from chain.contracts.abi import Abi, encode_arguments
from chain.contracts.addresses import compute_create_address
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.message import Message, Result
from chain.contracts.library import load_artifact
from chain.economy.application_parameters import ApplicationParameters
from chain.economy.market_price import WAVES, MarketPrice
from chain.errors import InvalidEncoding, InvalidTransaction
from chain.ledger.actions import Call, Create
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.node.view import NodeView
from chain.randomness import draw_below, draw_exponential
from chain.simulation.event_queue import LANE_TRAFFIC
from chain.simulation.signer import Signer
from chain.simulation.world import Actor, World
from chain.units import SECOND, Address, NodeId

if TYPE_CHECKING:
    from chain.contracts.evm.transaction import Known

MAX_UNDER_WAY: Final = 4
PLAN_INTERVAL_US: Final = 2 * SECOND
"""How often the progress of a plan is checked."""
RETRY_US: Final = 600 * SECOND
"""Time after which a step that is still not in the chain is sent again."""
TIP_PER_GAS: Final = 100
"""Default tip of a call, in units per gas."""
MAX_KNOWN: Final = 1000
"""Number of results of view functions that are kept."""
SPARE_GAS: Final = 20_000
"""Extra gas on top of 125 % of the simulated use, because the state may change before the call is executed."""


class PlannedCall(NamedTuple):
    """A contract call requested by a user."""

    person: int
    label: str
    """Label of the contract."""
    function: str
    """Name of the function; empty to only send coins."""
    arguments: tuple[Any, ...] = ()
    value: int = 0
    """Amount to send, in units."""
    is_forced: bool = False
    """Whether to send the call even if it would fail, for attacks and lessons."""
    tip_per_gas: int = TIP_PER_GAS


class Pending(NamedTuple):
    """A pending call to one of the application's contracts."""

    signed: SignedTransaction
    label: str
    function: str
    arguments: tuple[Any, ...]

    @property
    def tip_per_gas(self) -> int:
        """The maximum tip per gas, in units."""
        return self.signed.transaction.max_tip_per_gas


class Deploy(NamedTuple):
    """A contract deployment requested by a user."""

    person: int
    label: str
    artifact: str
    arguments: tuple[Any, ...] = ()
    value: int = 0


@dataclass(frozen=True, slots=True)
class PersonView:
    """A user's current view: the contracts' state at their node's head, and random draws."""

    application: Application
    person: int
    time_s: int
    """The chain's time, in seconds."""
    count: int
    """Number of the application's action, which makes each draw unique."""
    host: Host
    context: Context
    view: NodeView
    """The view of the user's node."""

    def iter_pending(self) -> Iterator[Pending]:
        """Yield pending calls to the application's contracts from the node's mempool, highest tip first."""
        labels = {address: label for label, address in self.application.addresses.items()}
        for signed in self.view.compute_mempool().pending:
            action = signed.transaction.action
            label = labels.get(action.contract) if isinstance(action, Call) else None
            if label is None or not isinstance(action, Call):
                continue
            function = self.application.get_abi(label).find_function(action.data)
            if function is not None:
                with suppress(InvalidEncoding):  # skip malformed call data
                    yield Pending(signed, label, function.name, tuple(function.decode_call(action.data)))

    def is_waiting(self, label: str, function: str, *arguments: Any) -> bool:
        """Return whether the same call, from any sender, is already in the mempool."""
        return any(
            (call.label, call.function, call.arguments) == (label, function, arguments) for call in self.iter_pending()
        )

    def read(self, label: str, function: str, *arguments: Any) -> Any:
        """Return the result of a view function, as a tuple if it has several values. Raises InvalidTransaction."""
        from chain.contracts.evm.transaction import execute_view  # slow import

        entry = self.application.get_abi(label).get_function(function)
        address = self.application.addresses[label]
        data = entry.encode_call(arguments)
        known = self.application.known_views
        if len(known) > MAX_KNOWN:
            known.clear()
        result = execute_view(
            self.host, self.context, Message(sender=self.me, target=address, gas=30_000_000, value=0, data=data), known
        )
        if not result.success:
            raise InvalidTransaction("contract/revert", self.application.get_abi(label).explain_revert(result.output))
        values = entry.decode_output(result.output)
        return values[0] if len(values) == 1 else values

    @property
    def is_busy(self) -> bool:
        """Whether the user has a pending call."""
        return any(pending.signed.sender == self.me for pending in self.iter_pending())

    @property
    def me(self) -> Address:
        """The user's address."""
        return self.application.signers[self.person].address

    def seen_by(self, person: int) -> PersonView:
        """Return the view of another user on the same node."""
        return replace(self, person=person)

    def run(self, message: Message) -> Result:
        """Execute a message without changing the state."""
        from chain.contracts.evm.transaction import execute_message  # slow import

        return execute_message(self.host, self.context, message, write=False)

    def would_succeed(self, ask: PlannedCall) -> bool:
        """Return whether a call would succeed now, given a whole block's gas."""
        action = self.application.build_action(ask)
        assert isinstance(action, Call)
        sender = self.get_address(ask.person)
        message = Message(
            sender=sender, target=action.contract, gas=self.context.gas_limit, value=action.value, data=action.data
        )
        return self.run(message).success

    def get_balance(self, who: int | str | None = None) -> int:
        """Return the balance of a user (by number) or contract (by label) in units; the user's own by default."""
        account = self.host.get_account(self.get_address(self.person if who is None else who))
        return account.balance if account else 0

    def get_address(self, who: int | str) -> Address:
        """Return the address of a user (by number) or contract (by label)."""
        application = self.application
        return application.addresses[who] if isinstance(who, str) else application.signers[who].address

    def draw(self, n: int, purpose: str) -> int:
        """Draw a random integer from 0 to n − 1 for a purpose. It stays the same during one action."""
        return draw_below(self.application.seed, n, f"{self.application.name}-{purpose}", self.count)

    def ask(self, label: str, function: str, *arguments: Any, value: int = 0) -> PlannedCall:
        """Return a call by this user."""
        return PlannedCall(self.person, label, function, arguments, value)


class ScheduledAction(NamedTuple):
    """A scheduled action of one user."""

    at_us: int
    """Earliest simulated time. The action also waits until the application is open."""
    person: int
    method: str
    """Name of the application's method, which takes a `PersonView` and returns `PlannedCalls`."""
    arguments: tuple[Any, ...] = ()
    """Further arguments of the method."""
    every_us: int = 0
    """Interval of repetition; 0 runs the action once."""


PlannedCalls = Sequence[PlannedCall] | None
NOTHING: Final[tuple[PlannedCall, ...]] = ()


class Application(Actor):
    """The actor that simulates an application's users."""

    name: str
    title: str
    """Heading in the interface."""
    roles: ClassVar[tuple[str, ...]] = ("founder", "user")
    """Roles in order of the users. The last role applies to all remaining users."""
    least_people: ClassVar[int] = 2
    """Minimum number of users."""
    is_patient: ClassVar[bool] = False
    """Whether users wait until their pending call is in a block before they send another."""
    rules_version: int

    def __init__(self, seed: int, parameters: ApplicationParameters, signers: tuple[Signer, ...], index: int) -> None:
        self.seed = seed
        self.parameters = parameters
        self.signers = signers
        self.index = index
        self.per_1000_s = round(parameters.rate_per_s * 1000)
        self.addresses: dict[str, Address] = {}
        self.artifacts: dict[str, str] = {}
        """Names of the packaged contracts, by label."""
        self.steps: list[Deploy | PlannedCall] = []
        self.memory: dict[str, Any] = {}
        self.done = 0
        """Number of completed steps of the plan."""
        self.skipped_calls = 0
        """Number of calls not sent because they would have failed; ``last_reason`` explains the latest."""
        self.last_reason = ""
        self.known_views: Known = {}
        """What users have read. Copies of a run share it, since each entry says what it depends on."""
        self._count = 0
        self._sent_us = -1
        self._nonces = [0] * len(signers)
        self._step_nonces: list[int] = []
        self.moments: list[ScheduledAction] = []
        self.plan()

    # For subclasses ----------------------------------------------------------------------------------------------

    @abstractmethod
    def plan(self) -> None:
        """Define the steps before the application opens, with ``deploy`` and ``ask``."""

    @abstractmethod
    def act(self, view: PersonView) -> PlannedCall | None:
        """Return the call a user wants to make now, or None."""

    def build_price(self, start: int, turns: tuple[tuple[int, int], ...]) -> MarketPrice:
        """Return the market price: the path in the scenario, or else ``turns`` with noise."""
        path = self.parameters.price_ppm
        return MarketPrice(
            seed=self.seed, name=self.name, start=start, turns=path or turns, waves=() if path else WAVES
        )

    def get_person_name(self, person: int) -> str:
        """Return a user's display name: the role, numbered if several users share it."""
        role = self.roles[min(person, len(self.roles) - 1)]
        is_alone = self.roles.count(role) == 1 and role != self.roles[-1]
        return role if is_alone else f"{role} {person - self.roles.index(role) + 1}"

    def deploy(self, artifact: str, *arguments: Any, label: str = "", person: int = 0, value: int = 0) -> Address:
        """Plan a deployment and return the contract's future address."""
        label = label or artifact
        self._step_nonces.append(self._nonces[person])
        address = compute_create_address(self.signers[person].address, self._nonces[person])
        self._nonces[person] += 1
        self.addresses[label] = address
        self.artifacts[label] = artifact
        self.steps.append(Deploy(person, label, artifact, arguments, value))
        return address

    def ask(self, person: int, label: str, function: str, *arguments: Any, value: int = 0) -> None:
        """Plan a call."""
        self._step_nonces.append(self._nonces[person])
        self._nonces[person] += 1
        self.steps.append(PlannedCall(person, label, function, arguments, value))

    def at(self, at_us: int, person: int, method: str, *arguments: Any) -> None:
        """Schedule an action of a user."""
        self.moments.append(ScheduledAction(at_us, person, method, arguments))

    def watch(self, every_us: int, person: int, method: str) -> None:
        """Schedule a periodic action of a user."""
        self.moments.append(ScheduledAction(at_us=0, person=person, method=method, arguments=(), every_us=every_us))

    def get_abi(self, label: str) -> Abi:
        """Return a contract's ABI."""
        return load_artifact(self.artifacts[label]).abi

    def count_done(self, state: State) -> int:
        """Return the number of completed steps in a state, judged by the senders' nonces."""
        nonces = [state.get_account(signer.address).nonce for signer in self.signers]
        steps = zip(self.steps, self._step_nonces, strict=True)
        return next((n for n, (step, nonce) in enumerate(steps) if nonces[step.person] <= nonce), len(self.steps))

    # The actor ---------------------------------------------------------------------------------------------------

    @property
    def is_open(self) -> bool:
        """Whether the whole plan is in the chain."""
        return self.done == len(self.steps)

    def start(self, world: World) -> None:
        """Schedule the first step of the plan, and the scheduled actions."""
        self.rules_version = world.setup.rules_version
        self._schedule(world, world.now_us)
        for number, moment in enumerate(self.moments, 1):
            self._schedule(world, max(world.now_us, moment.at_us), number)

    def _schedule(self, world: World, at_us: int, number: int = 0) -> None:
        event = ("actor", self.index, "", number)
        world.kernel.schedule(at_us, LANE_TRAFFIC, *event)

    def on_due(self, world: World, data: int) -> None:
        """Run the scheduled action with number ``data``. If it is 0, continue the plan, or let a random user act."""
        if data:
            moment = self.moments[data - 1]
            is_done = self.is_open and self._come_to(world, moment)
            if moment.every_us or not is_done:
                self._schedule(world, world.now_us + (moment.every_us or PLAN_INTERVAL_US), data)
            return
        if self.is_open:
            self._let_random_user_act(world)
        else:
            self._go_on_with_plan(world)
        if not self.is_open:
            self._schedule(world, world.now_us + PLAN_INTERVAL_US)
        elif self.per_1000_s:
            mean_us = 1000 * SECOND // self.per_1000_s
            wait_us = draw_exponential(self.seed, mean_us, f"{self.name}-wait", self._count)
            self._schedule(world, world.now_us + wait_us)

    def _go_on_with_plan(self, world: World) -> None:
        step = self.steps[self.done]
        node = self.get_node(world, step.person)
        if not world.network.links.is_online_now(node):
            return
        view = world.view(node)
        if self._sent_us >= 0:
            account = view.get_account_state().get_account(self.signers[step.person].address)
            if account.nonce > self._step_nonces[self.done]:
                self.done = self.done + 1
                self._sent_us = -1
                return
            if world.now_us < self._sent_us + RETRY_US:
                return
        if self._send(world, node, step):
            self._sent_us = world.now_us

    def _let_random_user_act(self, world: World) -> None:
        self._count += 1
        person = draw_below(self.seed, len(self.signers), f"{self.name}-person", self._count)
        node = self.get_node(world, person)
        if not world.network.links.is_online_now(node):
            return
        view = self._build_view(world, node, person)
        try:
            planned = self.act(view)
        except (InvalidTransaction, InvalidEncoding) as error:  # no price, or no contract on this branch
            self._note(str(error))
            return
        if planned is not None:
            node = self.get_node(world, planned.person)
            if not (self.is_patient and self._build_view(world, node, planned.person).is_busy):
                self._send(world, node, planned)

    def _come_to(self, world: World, moment: ScheduledAction) -> bool:
        """Run an action and send its calls. Return False if it is too early."""
        node = self.get_node(world, moment.person)
        if not world.network.links.is_online_now(node):
            return False
        calls: PlannedCalls = getattr(self, moment.method)(
            self._build_view(world, node, moment.person), *moment.arguments
        )
        for call in calls or NOTHING:
            self._send(world, node, call)
        return calls is not None

    def get_node(self, world: World, person: int) -> NodeId:
        """Return a user's node."""
        return NodeId((person + self.index) % world.node_count)

    def _build_view(self, world: World, node: NodeId, person: int) -> PersonView:
        head = world.view(node).get_head()
        host, context = world.ledger.open_next(head.hash, world.now_us)
        return PersonView(
            application=self,
            person=person,
            time_s=context.time_s,
            count=self._count,
            host=host,
            context=context,
            view=world.view(node),
        )

    def _send(self, world: World, node: NodeId, step: Deploy | PlannedCall) -> bool:
        action = self.build_action(step)
        view = self._build_view(world, node, step.person)
        limit = world.setup.ledger.gas_limit
        signer = self.signers[step.person]
        target, data = (None, action.code) if isinstance(action, Create) else (action.contract, action.data)
        try:
            result = view.run(Message(sender=signer.address, target=target, gas=limit, value=action.value, data=data))
        except InvalidTransaction as error:
            self._note(str(error))
            return False
        is_forced = isinstance(step, PlannedCall) and step.is_forced
        if not result.success and not is_forced:
            abi = load_artifact(step.artifact).abi if isinstance(step, Deploy) else self.get_abi(step.label)
            self._note(abi.explain_revert(result.output) if result.output else str(result.error))
            return False
        gas = min(limit, result.gas_before_refund * 5 // 4 + SPARE_GAS)
        tip = step.tip_per_gas if isinstance(step, PlannedCall) else TIP_PER_GAS
        signed = world.sign_action(signer, node, action, tip, MAX_UNDER_WAY, gas)
        if signed is None:
            return False
        is_taken = world.submit_transaction(node, signed) is not None
        if not is_taken and not world.access.is_allowed(Right.SEND, signed.sender, world.now_us):
            signer.forget_last()  # refused permanently, so reuse the nonce
        return is_taken

    def _note(self, reason: str) -> None:
        self.skipped_calls += 1
        self.last_reason = reason

    def build_action(self, step: Deploy | PlannedCall) -> Create | Call:
        """Return the transaction's action for a step."""
        if isinstance(step, Deploy):
            artifact = load_artifact(step.artifact, self.rules_version)
            arguments = encode_arguments(artifact.abi.constructor.inputs, step.arguments)
            return Create(step.value, artifact.bytecode + arguments)
        abi = self.get_abi(step.label)
        data = abi.get_function(step.function).encode_call(step.arguments) if step.function else b""
        return Call(self.addresses[step.label], step.value, data)

    def copy(self) -> Self:
        other = super().copy()
        other.memory = dict(self.memory)
        return other
