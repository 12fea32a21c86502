"""Applies commands to the world. A refused command raises CommandRefused, and changes nothing.

Each handler checks first and then calls ``record_command``, after which ``apply_command`` lets no refusal through. An
agent may refuse a request for a block at any point, even after changing itself, so what it did until then is discarded.
"""

from contextlib import suppress
from functools import singledispatch
from typing import Any, cast

from chain.adversary.behaviours import BEHAVIOURS, WITH_LIST, describe_refusal, get_refusal, turn
from chain.adversary.byzantine import OtherView
from chain.characters import JOINERS, is_storable
from chain.consensus.base import Effects, LocalView
from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingAgent
from chain.errors import (
    ChainroomError,
    CommandRefused,
    InputRefused,
    InvalidEncoding,
    InvalidInput,
    InvalidProtocol,
    InvalidTransaction,
    NodeRefused,
)
from chain.ledger.actions import Deposit, Exit, SetBalance
from chain.ledger.parameters import MAINNET, MAX_UNITS
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.network.holds import Hold
from chain.node.twin import Twin
from chain.randomness import draw
from chain.simulation import commands as c
from chain.simulation.access_commands import apply_access, apply_payload, apply_sending
from chain.simulation.admission import check_joined, get_joined_links, is_active
from chain.simulation.agent_changes import replace_agent
from chain.simulation.double_spend_attack import start_double_spend
from chain.simulation.facts import is_heaviest_followed
from chain.simulation.faucet import request_coins, send_from_faucet
from chain.simulation.faults import begin_fault, end_faults, find_faults, get_payers
from chain.simulation.payees import apply_payee, end_payee, has_payee
from chain.simulation.planned_payment import Pay, make_payment
from chain.simulation.world import World
from chain.units import COIN, DAY, Address, Hash, NodeId
from chain.work import KEY_WORK, spend

DEPOSIT_LIMIT = 1_000_000 * COIN
"""Maximum amount per deposit, in 10⁻⁹ coins."""
NAME_LIMIT = 24
"""Maximum length of a name in characters."""
MAX_LAG_US = DAY
MAX_HASH_RATE_PER_S = 10**18
MAX_PUBLISHED_BYTES = 2 * 1024 * 1024


class _LazyRefusal(CommandRefused):
    """A refusal that an agent raised only when its effects were read. Rules version 4 had recorded the command."""


def apply_command(world: World, command: c.Command) -> None:
    """Check, record and apply a command. Raises CommandRefused."""
    limit = world.seat_count if isinstance(command, c.TakeNode | c.LeaveNode) else world.node_count
    for name in ("node", "other"):
        node = getattr(command, name, 0)
        if not 0 <= node < limit:
            raise CommandRefused("command/node", f"there is no node {node}; nodes are 0 to {world.node_count - 1}")
    world.network.settle()  # queued items were sent before this command
    count = len(world.history.records)
    try:
        _apply(command, world)
    except ChainroomError as error:
        if len(world.history.records) == count or isinstance(error, InvalidProtocol):
            raise
        raise RuntimeError(f"a command was refused after it had taken effect: {error}") from error


def leave_stray(world: World, command: c.Command, error: CommandRefused) -> bool:
    """Leave the traces that a refused command left under the run's rules version. Return whether there are any."""
    version = world.setup.rules_version
    is_lazy = isinstance(error, _LazyRefusal)
    if version >= 5 or not (is_lazy or (version < 4 and error.rule == "command/propose")):
        return False
    if is_lazy and isinstance(command, c.Reorg):
        with suppress(CommandRefused):
            _replace_blocks(command, world)
    else:
        world.record_command(command)
    return True


@singledispatch
def _apply(command: Any, world: World) -> None:
    raise NotImplementedError(type(command).__name__)


def _check_online(world: World, node: int, is_online: bool = True) -> None:
    if world.network.links.is_online_now(node) != is_online:
        raise NodeRefused("command/online", "{} is switched off" if is_online else "{} is already running", node)


def _read_transaction(raw: bytes, world: World) -> SignedTransaction:
    """Return a signed transaction. Raises CommandRefused if this run does not accept its kind."""
    try:
        signed = decode_transaction(raw)
    except InvalidEncoding as error:
        message = f"the bytes {error.value}… are not the canonical encoding of a signed transaction"
        raise CommandRefused("command/transaction", message) from None
    except InvalidTransaction as error:
        raise CommandRefused(error.rule, error.recorded, sentence=error.message) from None
    if signed.transaction.is_ethereum and world.setup.rules_version < 3:
        message = "this run's rules do not support Ethereum transactions yet; begin a new run"
        raise CommandRefused("ethereum/type", message)
    if signed.transaction.is_ethereum and world.setup.ledger.chain_id == MAINNET and world.setup.rules_version >= 4:
        message = "this run has the chain ID of Ethereum's mainnet, where it would be valid, too; begin a new run"
        raise CommandRefused("ledger/chain-id", message)
    return signed


@_apply.register
def _(command: c.SubmitTransaction, world: World) -> None:
    signed = _read_transaction(command.transaction, world)
    world.record_command(command)
    world.submit_transaction(NodeId(command.node), signed)


@_apply.register
def _(command: c.RequestCoins, world: World) -> None:
    _check_online(world, command.node)
    request_coins(world, command)


@_apply.register
def _(command: Pay, world: World) -> None:
    _check_online(world, command.node)
    make_payment(world, command)


def is_name(text: str, rules_version: int) -> bool:
    """Return whether the owner of a node can have this name."""
    visible = text if rules_version < 5 else "".join(letter for letter in text if letter not in JOINERS)
    return bool(visible) and len(text) <= NAME_LIMIT and is_storable(visible)


@_apply.register
def _(command: c.TakeNode, world: World) -> None:
    if not is_name(command.name, world.setup.rules_version) or len(command.address) != 20:
        limit = f"1 to {NAME_LIMIT} letters, digits or signs, and an address of 20 bytes"
        raise CommandRefused("command/name", f"the owner of a node needs a name of {limit}")
    tables = world.tables
    owner = world.tables.owners.get(command.node)
    if owner is not None and owner.address != command.address:  # the same address only changes the name
        raise CommandRefused("command/name", f"node n{command.node:02d} already has an owner")
    if command.name.casefold() in [known.name.casefold() for known in tables.owners.values() if known is not owner]:
        raise CommandRefused("command/name", f"the owner of another node is called {command.name}")
    world.record_command(command)
    end_payee(world)  # the run is a class from now on
    tables.owners = {**tables.owners, command.node: command}
    if world.setup.rules_version >= 6:  # what a node mines by itself is not its owner's doing
        return
    if owner is None:
        tables.owned_since_us = {**tables.owned_since_us, command.node: world.now_us}
    if world.consensus.find(HashingAgent, command.node):  # a miner's blocks need no key
        tables.set_proposer(command.node, Address(command.address))


@_apply.register
def _(command: c.LeaveNode, world: World) -> None:
    tables = world.tables
    node = command.node
    if node not in tables.owners:
        raise CommandRefused("command/node", f"nobody has taken node n{node:02d}")
    world.record_command(command)
    tables.owners = {other: known for other, known in tables.owners.items() if other != node}
    if node < world.node_count:
        tables.set_proposer(node, world.setup.proposers[node])


@_apply.register
def _(command: c.PlayWarGame, world: World) -> None:
    world.record_command(command)
    world.tables.games = (*world.tables.games, (world.now_us, command))


@_apply.register
def _(command: c.MineBlock, world: World) -> None:
    node = NodeId(command.node)
    _check_online(world, node)
    if node not in world.consensus.agents:
        raise NodeRefused("command/proposer", "{} does not propose blocks", node)
    effects = _request_block(world, node, command.template)
    world.record_command(command)
    world.apply_effects(node, effects)


def _request_block(world: World, node: NodeId, template: tuple[bytes, ...] | None = None) -> Effects:
    """Return all effects of asking an agent for a block. Raises CommandRefused, and then undoes what the agent did."""
    agents = world.consensus.agents
    tables = world.tables
    agent_before = agents[node].copy()
    draws_before = tables.draw_counts.copy()
    templates_before = tables.templates
    tables.set_template(node, world.now_us, template)
    effects = None
    try:
        effects = agents[node].on_demand(world.view(node))
        return list(effects)
    except ChainroomError as error:
        agents[node] = agent_before
        tables.draw_counts = draws_before
        tables.templates = templates_before
        if effects is None or not isinstance(error, CommandRefused):
            raise
        raise _LazyRefusal(error.rule, error.recorded, sentence=error.message) from None


@_apply.register
def _(command: c.Reorg, world: World) -> None:
    trial = world.copy()  # the agent may refuse any of the blocks, also after others have been published
    try:
        _replace_blocks(command, trial)
    except CommandRefused as error:
        if len(trial.history.records) == len(world.history.records):
            raise
        raise _LazyRefusal(error.rule, error.recorded, sentence=error.message) from None
    _replace_blocks(command, world)


def _replace_blocks(command: c.Reorg, world: World) -> None:
    node = NodeId(command.node)
    _check_online(world, node)
    head = world.view(node).get_head()
    agent = world.consensus.agents.get(node)
    if agent is None or not is_heaviest_followed(world):
        raise CommandRefused("command/reorg", "under this protocol, a single node cannot replace blocks")
    if not 1 <= command.depth <= head.height:
        raise CommandRefused("command/reorg", f"{command.depth} blocks cannot be replaced: there are {head.height}")
    if wrong := [position for position, _ in command.transactions if not 0 <= position <= command.depth]:
        raise CommandRefused("command/reorg", f"there is no new block {wrong[0]}; the last one is {command.depth}")
    parent = world.tree.get_ancestor(head, head.height - command.depth)
    chosen = [(position, _read_transaction(raw, world)) for position, raw in command.transactions]

    def propose(index: int, parent: BlockRecord) -> Effects:
        own = tuple(signed for position, signed in chosen if position == index)
        return agent.on_demand(cast(LocalView, OtherView(world.view(node), None, parent, is_empty=True, instead=own)))

    effects = propose(0, parent)
    world.record_command(command)
    for _, signed in chosen:
        if world.transactions.get(signed.id) is None:
            world.add_transaction(node, signed)
    for index in range(1, command.depth + 1):
        world.apply_effects(node, effects)
        effects = propose(index, world.tree.records[-1])
    world.apply_effects(node, effects)
    if world.setup.ledger.is_for_tests:
        world.transactions.forget()
        world.faucet.update(MAX_UNITS, world.now_us, 0)  # also forget what the faucet has sent


@_apply.register
def _(command: c.SetBalance, world: World) -> None:
    _check_online(world, command.node)
    action = SetBalance(Address(command.address), command.amount)
    try:
        action.check(world.setup.ledger)
    except InvalidTransaction as error:
        raise CommandRefused(error.rule, error.recorded, sentence=error.message) from None
    send_from_faucet(world, command, action, "; try again later")


@_apply.register
def _(command: c.SetAccount, world: World) -> None:
    _check_tests(world)
    if (command.balance or 0) > (most := world.setup.ledger.max_units):
        raise CommandRefused("ledger/amount", f"a balance is at most {world.setup.ledger.format(most)}")
    world.record_command(command)
    what = Address(command.address), command.nonce, command.balance, command.code, command.storage
    world.ledger.set_account(world.view(command.node).get_head().hash, *what)


@_apply.register
def _(command: c.SetNextBlock, world: World) -> None:
    _check_tests(world)
    tables = world.tables
    head = world.view(command.node).get_head()
    world.record_command(command)
    tables.ledger.set_next(head.hash, base_fee=command.base_fee_per_gas, prev_randao=command.prev_randao)
    if command.gas_limit is not None:
        rule = head.height + 1, command.gas_limit
        tables.limits = {node: (*tables.limits.get(node, ()), rule) for node in range(world.node_count)}
    if command.coinbase is not None:
        if has_payee(world, command.node):
            end_payee(world)
        tables.set_proposer(command.node, Address(command.coinbase))


@_apply.register
def _(command: c.DropTransactions, world: World) -> None:
    _check_tests(world)
    world.record_command(command)
    world.transactions.forget(Hash(command.transaction))


def _check_tests(world: World) -> None:
    if not world.setup.ledger.is_for_tests:
        raise CommandRefused("ledger/set-balance", "only chains for tests (ledger.is_for_tests) allow this")


@_apply.register(c.StopNode)
@_apply.register(c.StartNode)
def _(command: c.StopNode | c.StartNode, world: World) -> None:
    starts = isinstance(command, c.StartNode)
    _check_online(world, command.node, not starts)
    world.record_command(command)
    world.switch_node(command.node, starts)


@_apply.register(c.CutNode)
@_apply.register(c.CutLink)
@_apply.register(c.ReconnectNode)
@_apply.register(c.OpenLink)
def _(command: c.CutNode | c.CutLink | c.ReconnectNode | c.OpenLink, world: World) -> None:
    network = world.network
    nodes = [command.node]
    if isinstance(command, c.CutLink | c.OpenLink):
        nodes.append(command.other)
    links = network.topology.get_links(command.node) if len(nodes) == 1 else [_find_link(world, *nodes)]
    change = network.close_links
    if isinstance(command, c.ReconnectNode | c.OpenLink):
        check_joined(world, *nodes)
        links = get_joined_links(world, links)
        change = network.open_links
    world.record_command(command)
    world.refresh_arrivals(change(links, world.now_us))


def _find_link(world: World, node: int, other: int) -> int:
    link = world.network.topology.get_link(node, other)
    if link is None:
        raise NodeRefused("command/link", "{} and {} are not linked", node, other)
    return link


@_apply.register(c.Fault)
def _(command: c.AnyFault, world: World) -> None:
    begin_fault(world, command)


@_apply.register
def _(command: c.Heal, world: World) -> None:
    if command.fault and command.fault not in [fault.number for fault in find_faults(world, world.now_us)]:
        raise CommandRefused("command/heal", f"there is no fault {command.fault}, or it is over")
    world.record_command(command)
    end_faults(world, command.fault)
    if not command.fault:
        for host in list(world.twins):
            world.end_twin(host)
        if world.network.holds:
            world.network.holds = tuple(hold.release(world.now_us) for hold in world.network.holds)
            world.refresh_arrivals(world.network.refresh_opened())
        every_link = get_joined_links(world, range(len(world.network.topology.links)))
        world.refresh_arrivals(world.network.open_links(every_link, world.now_us))


@_apply.register(c.SetLag)
@_apply.register(c.SetLinkLag)
def _(command: c.SetLag | c.SetLinkLag, world: World) -> None:
    links = [_find_link(world, command.node, command.other)] if isinstance(command, c.SetLinkLag) else []
    nodes = [] if links else [command.node]
    if not 0 <= command.extra_us <= MAX_LAG_US:
        raise CommandRefused("command/lag", f"a lag is 0 to {MAX_LAG_US} microseconds, not {command.extra_us}")
    world.record_command(command)
    world.refresh_arrivals(world.network.set_lag(world.now_us, nodes=nodes, links=links, extra_us=command.extra_us))


@_apply.register
def _(command: c.SetHashRate, world: World) -> None:
    node = NodeId(command.node)
    if not 0 <= command.hash_rate_per_s <= MAX_HASH_RATE_PER_S:
        raise CommandRefused("command/hash-rate", f"a hash rate is 0 to 10**18, not {command.hash_rate_per_s}")
    miner = world.consensus.find(HashingAgent, node)
    if miner is None:
        raise NodeRefused("command/hash-rate", "{} does not mine", node)
    world.record_command(command)
    effects = miner.set_hash_rate(world.view(node), command.hash_rate_per_s)
    if world.network.links.is_online_now(node):
        world.apply_effects(node, effects)


@_apply.register(c.ProposeSigner)
@_apply.register(c.WithdrawProposal)
def _(command: c.ProposeSigner | c.WithdrawProposal, world: World) -> None:
    from chain.consensus.proof_of_authority import CliqueSigner

    signer = world.consensus.find(CliqueSigner, command.node)
    if signer is None:
        raise CommandRefused("command/signer", f"node n{command.node:02d} does not vote on who signs blocks")
    world.record_command(command)
    signer.set_proposal(world.tables.proposers[command.other], getattr(command, "authorize", None))


@_apply.register
def _(command: c.DepositStake, world: World) -> None:
    ledger = world.setup.ledger
    if not 1 <= command.amount <= DEPOSIT_LIMIT * ledger.gwei:
        limit = ledger.format(DEPOSIT_LIMIT * ledger.gwei)
        given = ledger.format(command.amount)
        raise CommandRefused("command/stake", f"a deposit is at most {limit} coins, not {given}")
    _send_stake(command, world, Deposit(command.amount, world.tables.proposers[command.node]))


@_apply.register
def _(command: c.ExitValidator, world: World) -> None:
    from chain.consensus.proof_of_stake import GasperValidator

    validator = world.consensus.find(GasperValidator, command.node)
    if validator is None:
        _send_stake(command, world, Exit(world.tables.proposers[command.node]))
        return
    _check_online(world, command.node)
    world.record_command(command)
    world.apply_effects(NodeId(command.node), validator.leave(world.view(command.node)))


def _send_stake(command: c.DepositStake | c.ExitValidator, world: World, action: Deposit | Exit) -> None:
    """Submit a transaction of the faucet for a node's validator, through that node."""
    _check_online(world, command.node)
    if not world.consensus.rules.takes_stake:
        raise CommandRefused("command/stake", "this protocol does not use stake")
    send_from_faucet(world, command, action, ", or no coins")


@_apply.register
def _(command: c.TurnByzantine, world: World) -> None:
    node = NodeId(command.node)
    agent = world.consensus.agents.get(node)
    if agent is None:
        raise NodeRefused("command/byzantine", "{} takes no part in the protocol", node)
    refusal = get_refusal(world.consensus.rules, command.behaviour)
    if refusal:
        raise CommandRefused("command/byzantine", refusal, sentence=describe_refusal(refusal))
    if command.accounts and (command.behaviour not in WITH_LIST or world.setup.rules_version < 5):
        reason = f"a list of accounts is for {' and '.join(WITH_LIST)}, from rules version 5 on"
        raise CommandRefused("command/byzantine", reason)
    if command.behaviour not in (names := ("honest", *BEHAVIOURS)):  # a refusal is recorded, but no save can hold this
        raise InvalidInput("behaviour", command.behaviour, choices=names)
    world.record_command(command)
    replace_agent(world, node, turn(agent, command.behaviour, command.accounts))


@_apply.register
def _(command: c.HoldMessages, world: World) -> None:
    for nodes in (command.senders, command.receivers):
        if not nodes or len(set(nodes) & set(range(world.node_count))) < len(nodes):
            raise CommandRefused("command/node", f"name nodes from 0 to {world.node_count - 1}, each once")
    if not 0 < command.span_us <= command.release_us <= MAX_LAG_US:
        raise CommandRefused("command/lag", "held messages are released after the span, and within a day")
    world.record_command(command)
    now_us = world.now_us
    hold = Hold(command.senders, command.receivers, now_us, now_us + command.span_us, now_us + command.release_us)
    world.network.holds += (hold,)
    world.refresh_arrivals(world.network.refresh_opened())


@_apply.register
def _(command: c.StartTwin, world: World) -> None:
    host = NodeId(command.node)
    original = NodeId(command.other)
    for node in (host, original):
        if node not in world.consensus.agents or not is_active(world, node):
            raise NodeRefused("command/byzantine", "{} takes no part in the protocol", node)
    if host == original or host in world.twins:
        raise NodeRefused("command/byzantine", "{} can host only one twin, and not its own", host)
    spend(KEY_WORK * world.node_count)
    world.record_command(command)
    world.twins[host] = Twin(original, host, world.setup.build_consensus().agents[original], world.setup.rules_version)
    world.call_twin(host, lambda agent, view: agent.start(view))


@_apply.register
def _(command: c.Redraw, world: World) -> None:
    if not 0 <= command.future <= 10**18:
        raise CommandRefused("command/redraw", f"futures are numbered from 0 to 10**18, not {command.future}")
    world.record_command(command)
    world.tables.seed = draw(world.tables.seed, "redraw", command.future)
    for node in world.consensus.agents:
        miner = world.consensus.find(HashingAgent, node)
        if miner is not None and world.network.links.is_online_now(node):
            world.apply_effects(node, miner.set_hash_rate(world.view(node), miner.hash_rate_per_s))


@_apply.register
def _(command: c.SetTraffic, world: World) -> None:
    people = get_payers(world)
    if not 0 <= command.per_1000_s <= 10**7:
        raise CommandRefused(
            "command/traffic", f"traffic is 0 to 10000000 payments per 1000 seconds, not {command.per_1000_s}"
        )
    if not people:
        raise CommandRefused("command/traffic", "this scenario has no people who pay each other")
    world.record_command(command)
    for actor in people:
        actor.set_rate(world, command.per_1000_s)


_apply.register(c.DoubleSpend, lambda command, world: start_double_spend(world, command))
_apply.register(c.SetPayee, lambda command, world: apply_payee(world, command))
_apply.register(c.GrantAccess, lambda command, world: apply_access(world, command))
_apply.register(c.RevokeAccess, lambda command, world: apply_access(world, command))
_apply.register(c.GrantSending, lambda command, world: apply_sending(world, command))
_apply.register(c.RevokeSending, lambda command, world: apply_sending(world, command))
_apply.register(c.SharePayload, lambda command, world: apply_payload(world, command))


@_apply.register
def _(command: c.PublishContract, world: World) -> None:
    from chain.contracts.artifact import read_artifact  # slow import

    if len(command.artifact) > MAX_PUBLISHED_BYTES:
        message = f"the contract takes {len(command.artifact)} bytes; a run keeps up to {MAX_PUBLISHED_BYTES}"
        raise CommandRefused("command/contract", message)
    try:
        read_artifact(command.artifact)
    except InvalidInput as error:
        raise InputRefused("command/contract", error, str(error)) from None
    world.record_command(command)
