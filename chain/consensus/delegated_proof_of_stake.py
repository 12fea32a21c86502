"""Delegated proof of stake: stakeholders elect producers, who take turns.

Rules. Stakeholders approve candidates, and those with the most approval produce blocks
(chain/consensus/producer_elections.py). Time is divided into slots of length ``interval``. In each round a producer has
``repetitions`` consecutive slots. The order is fixed (EOS: by account) or shuffled after every round (BitShares). A
block's slot must be later than its parent's and belong to its producer. A missed slot stays empty.

Last irreversible block. In EOS, each block states how many previous blocks its producer confirms, excluding any it may
have contradicted. Confirmation by more than two thirds of the producers proposes a block as irreversible. It becomes
irreversible once more than two thirds have built on that proposal. This takes two passes through the producers, hence
the lag of 325 blocks or more with 21 producers and 12 slots each. In BitShares, a block is irreversible once 70 % of
the producers have built on it.

Finality. Under the EOS rule, the two sides of a partition cannot both make blocks irreversible while fewer than a third
of the producers are Byzantine. But a producer is not locked to a branch, so a series of partitions can make two
branches irreversible even if all producers are honest. The fork choice prefers the highest irreversible block, then the
longest branch. Under the BitShares rule, a producer that switches branches counts on both, so finality is only by
depth and a partition can revert it.

Sources: EOSIO 1.8, libraries/chain/block_header_state.cpp (``next``, ``calc_dpos_last_irreversible``,
``get_scheduled_producer``), plugins/producer_plugin (watermarks), fork_database.cpp (``by_lib_block_num``); BitShares,
graphene libraries/chain/db_update.cpp (``update_last_irreversible_block``). BitShares asks for 70 %
(GRAPHENE_IRREVERSIBLE_THRESHOLD).

Simplifications: At genesis each stakeholder approves itself and the candidates after it, ``approvals`` in total.
Signatures are Ed25519 instead of secp256k1, so a block must name its producer.
"""

from typing import Annotated, Any, Final, Literal

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from chain.consensus.base import Agent, Effects, Finality, LocalView, Publish, Rules, SetTimer, Setup, Timed
from chain.consensus.block_tree import BlockRecord
from chain.consensus.producer_elections import (
    Electorate,
    Producers,
    ProducerSchedule,
    apply_changes,
    count_votes,
    elect,
    promote,
    shuffle_producers,
)
from chain.consensus.quorums import Quorum, compute_quorum
from chain.consensus.stake_book import build_book
from chain.consensus.traits import Attendance, Counted, Production, Rhythm, Traits
from chain.consensus.turn_votes import Turns
from chain.consensus.uptime import RunningAgent
from chain.consensus.validators import Agents, Holdings, Keyring, ProtocolContext, build_keyring, is_signed, sign_block
from chain.encoding import decode, encode
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.ledger.context import Reward, StakeChange
from chain.units import DAY, SECOND, Address, NodeId, Span, TimeUs

SEAL_DOMAIN: Final = "dpos-seal"
MAX_TRACKED: Final = 1024
"""Maximum number of blocks whose confirmations are tracked (EOSIO, maximum_tracked_dpos_confirmations)."""
IRREVERSIBLE_PERCENT: Final = 70
CLOCK_TOLERANCES_US: Final = {"eos": 7 * SECOND, "bitshares": 5 * SECOND // 2}
"""How far ahead a block may be (EOSIO, producer_plugin.cpp; BitShares, application.cpp)."""
_SLOT: Final = "slot"


class DelegatedParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario. The scenarios eos and bitshares match those chains."""

    protocol: str = "delegated-proof-of-stake"
    interval: Span = Span(3 * SECOND)
    """Length of a slot. EOS: 0.5 s; BitShares: 3 s."""
    producers: Annotated[int, Meta(ge=1, le=125)] = 21
    """Number of elected producers, or of candidates if there are fewer. EOS: 21."""
    repetitions: Annotated[int, Meta(ge=1, le=1000)] = 1
    """Consecutive slots per producer. EOS: 12; BitShares: 1."""
    order: Literal["fixed", "shuffled"] = "fixed"
    """Whether producers follow each other by account (EOS) or are shuffled after each round (BitShares)."""
    irreversible: Literal["eos", "bitshares"] = "eos"
    """Whose rule makes blocks irreversible."""
    approvals: Annotated[int, Meta(ge=1, le=1000)] = 1
    """Number of candidates that each holder of stake approves at genesis. EOS: up to 30."""
    election_interval: Span = Span(60 * SECOND)
    """How often votes are counted. EOS: every minute; BitShares: once a day."""
    refund_delay: Span = Span(3 * DAY)
    """Time until withdrawn stake is paid back. EOS: three days."""
    watts_per_node: Annotated[int, Meta(ge=0, le=10**6)] = 100
    """Power of a running node, in watts."""


class Confirmations(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """Irreversibility state after a block (part of EOSIO's block_header_state)."""

    height: int
    missing: bytes
    """Confirmations that each block not yet proposed still needs; the last entry is this block (confirm_count)."""
    proposed: int = 0
    """Height proposed as irreversible (dpos_proposed_irreversible_blocknum)."""
    implied: tuple[int, ...] = ()
    """Height proposed when each producer last produced (producer_to_last_implied_irb)."""
    irreversible: int = 0
    """Height of the last irreversible block (dpos_irreversible_blocknum)."""
    produced: tuple[int, ...] = ()
    """Height of each producer's last block (producer_to_last_produced)."""


def build_confirmations(producers: int) -> Confirmations:
    """Return the state at genesis."""
    return Confirmations(
        height=0, missing=b"", proposed=0, implied=(0,) * producers, irreversible=0, produced=(0,) * producers
    )


def apply_eos_block(before: Confirmations, producer: int, confirmed: int) -> Confirmations:
    """Return the state after a block that confirms itself and the ``confirmed`` blocks before it.

    It takes two rounds. A block is proposed once more than two thirds of the producers have confirmed it, and
    irreversible once as many have produced a block after that.
    """
    height = before.height + 1
    quorum = 2 * len(before.produced) // 3 + 1
    waiting = (before.missing + bytes([quorum]))[-MAX_TRACKED:]
    start = max(0, len(waiting) - 1 - confirmed)
    counted = waiting[:start] + bytes(needed - 1 for needed in waiting[start:])
    _, completed, later = counted.rpartition(b"\0")  # at the newest block that needs no more
    implied = _put(before.implied, producer, before.proposed)
    return Confirmations(
        height=height,
        missing=later,
        proposed=height - len(later) if completed else before.proposed,
        implied=implied,
        irreversible=sorted(implied)[-quorum],
        produced=_put(before.produced, producer, height),
    )


def _put(heights: tuple[int, ...], producer: int, height: int) -> tuple[int, ...]:
    return (*heights[:producer], height, *heights[producer + 1 :])


def apply_bitshares_block(before: Confirmations, producer: int | None) -> Confirmations:
    """Return the state after a block by the producer at this index.

    ``producer`` is None if it has been voted out but still has a turn in the current round.
    """
    height = before.height + 1
    produced = before.produced if producer is None else _replace(before.produced, producer, height)
    rank = (100 - IRREVERSIBLE_PERCENT) * len(produced) // 100
    irreversible = max(before.irreversible, sorted(produced)[rank])
    return Confirmations(
        height=height, missing=b"", proposed=0, implied=(), irreversible=irreversible, produced=produced
    )


def change_producers(before: Confirmations, old: Producers, new: Producers) -> Confirmations:
    """Return the state for a new set of producers. Newcomers start at the irreversible height (EOS) or at 0."""
    positions = {index: position for position, index in enumerate(old)}
    start = before.irreversible if before.implied else 0

    def carry_over(heights: tuple[int, ...]) -> tuple[int, ...]:
        return tuple(heights[positions[producer]] if producer in positions else start for producer in new)

    implied = carry_over(before.implied) if before.implied else ()
    return replace(before, produced=carry_over(before.produced), implied=implied)


def _replace(values: tuple[int, ...], position: int, value: int) -> tuple[int, ...]:
    return (*values[:position], value, *values[position + 1 :])


# Blocks --------------------------------------------------------------------------------------------------------------


class DelegatedSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Delegated proof of stake's part of the header (``consensus``)."""

    slot: int
    confirmed: Annotated[int, Meta(ge=0)]
    """Number of previous blocks this one confirms; 0 under the BitShares rule."""
    signature: bytes = b""
    """The producer's signature of the header without this field."""


class DelegatedState(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The consensus state after a block."""

    slot: int
    missed: int
    """Number of empty slots on this branch."""
    order: Producers
    """The round's producers in order of their turns."""
    confirmations: Confirmations
    schedule: ProducerSchedule
    electorate: Electorate


class DelegatedRules(Rules[DelegatedState], Traits):
    """Checks slots, turns and confirmations. One object serves every node."""

    takes_stake = True
    production = Production.IN_TURNS
    may_idle = False
    counts_energy = True
    loses_absent_turns = True
    has_overlapping_quorums = True

    def __init__(
        self, parameters: DelegatedParameters, keyring: Keyring, producers: list[int], electorate: Electorate
    ) -> None:
        self.parameters = parameters
        self.keyring = keyring
        self.producers = self.sort(producers)
        """The producers elected at genesis, in order."""
        self.is_eos = parameters.irreversible == "eos"
        self.finality = Finality.INSTANT if self.is_eos else Finality.DEPTH
        self.counted = Counted.VOTES if self.is_eos else Counted.SIGNERS
        self.clock_tolerance_us = CLOCK_TOLERANCES_US[parameters.irreversible]
        self.timeout_us = parameters.repetitions * parameters.interval
        self.electorate = electorate
        self.candidates = {validator.account: validator.index for validator in keyring.validators}

    def sort(self, producers: list[int]) -> Producers:
        """Return producers in order of account, as EOS sorts them by account name."""
        return tuple(sorted(producers, key=lambda index: self.keyring.validators[index].account))

    def genesis(self, block: Block) -> DelegatedState:
        confirmations = build_confirmations(len(self.producers))
        return DelegatedState(
            slot=0,
            missed=0,
            order=self.producers,
            confirmations=confirmations,
            schedule=ProducerSchedule(self.producers),
            electorate=self.electorate,
        )

    def get_turn(self, state: DelegatedState, slot: int) -> int:
        """Return the validator that owns a slot after this state."""
        turn = slot % (len(state.order) * self.parameters.repetitions) // self.parameters.repetitions
        return state.order[turn]

    def check(self, parent: DelegatedState, block: Block) -> None:
        header = block.header
        seal = decode(DelegatedSeal, block.header.consensus)
        if seal.slot <= parent.slot or seal.slot * self.parameters.interval != header.time_us:
            message = f"slot {seal.slot} at {header.time_us} µs, after slot {parent.slot}"
            raise InvalidBlock("dpos/slot", f"{message}; slots last {int(self.parameters.interval)} µs")
        producer = self.keyring.validators[self.get_turn(parent, seal.slot)]
        if header.proposer != producer.account:
            message = f"slot {seal.slot} is that of {producer.account.hex()[:16]}…"
            raise InvalidBlock("dpos/producer", f"{message}, not of {header.proposer.hex()[:16]}…")
        self._check_confirmed(parent, producer.index, seal.confirmed)
        if not is_signed(header, seal, self.keyring, producer.index, SEAL_DOMAIN):
            message = f"{seal.signature.hex()[:16]}… is no signature of this header by {producer.account.hex()[:16]}…"
            raise InvalidBlock("dpos/signature", message)

    def _check_confirmed(self, parent: DelegatedState, index: int, confirmed: int) -> None:
        before = parent.confirmations
        most = 0
        if self.is_eos:
            most = before.height - before.produced[parent.schedule.producers.index(index)]
        if confirmed > most:
            message = f"{confirmed} blocks confirmed, {most} came since the producer's last"
            raise InvalidBlock("dpos/double-confirm", message)

    def compute_rewards(
        self, parent: DelegatedState, proposer: Address, consensus: bytes, subsidy: int
    ) -> tuple[Reward, ...]:
        """Refund withdrawn stake that is due."""
        return parent.electorate.book.get_due(parent.slot * self.parameters.interval)

    def apply(self, parent: DelegatedState, block: Block, changes: tuple[StakeChange, ...] = ()) -> DelegatedState:
        seal = decode(DelegatedSeal, block.header.consensus)
        parameters = self.parameters
        index = self.get_turn(parent, seal.slot)
        schedule = parent.schedule
        position = schedule.producers.index(index) if index in schedule.producers else None
        if self.is_eos:
            assert position is not None
            after = apply_eos_block(parent.confirmations, position, seal.confirmed)
            schedule = promote(schedule, after.height, after.irreversible)
        else:
            after = apply_bitshares_block(parent.confirmations, position)
        if (seal.slot - schedule.counted_slot) * parameters.interval > parameters.election_interval:
            ballots = dict(parent.electorate.ballots)
            stakes = parent.electorate.book.compute_stakes()
            elected = self.sort(elect(ballots, stakes, parameters.producers))
            schedule = count_votes(schedule, elected, seal.slot, after.height, self.is_eos)
        if schedule.producers != parent.schedule.producers:
            after = change_producers(after, parent.schedule.producers, schedule.producers)
        electorate = apply_changes(
            parent.electorate,
            changes,
            self.candidates,
            parent_us=parent.slot * parameters.interval,
            refund_us=parameters.refund_delay,
        )
        order = self._get_order(parent, schedule, after.height, block.header.time_us)
        return DelegatedState(
            slot=seal.slot,
            missed=parent.missed + seal.slot - parent.slot - 1,
            order=order,
            confirmations=after,
            schedule=schedule,
            electorate=electorate,
        )

    def _get_order(self, parent: DelegatedState, schedule: ProducerSchedule, height: int, time_us: int) -> Producers:
        """Return the order of producers after a block. In BitShares it changes only between rounds."""
        is_new = schedule.producers != parent.schedule.producers
        is_shuffled = self.parameters.order == "shuffled"
        if is_shuffled and height % (len(schedule.producers) * self.parameters.repetitions) == 0:
            return shuffle_producers(schedule.producers, time_us)
        if is_new and (self.is_eos or not is_shuffled):
            return schedule.producers
        return parent.order

    def weight(self, state: DelegatedState) -> int:
        """Return the height, after the irreversible height under the EOS rule (fork_database, by_lib_block_num)."""
        return (state.confirmations.irreversible << 64 if self.is_eos else 0) + state.confirmations.height

    def get_holdings(self, state: DelegatedState, agents: Agents) -> Holdings:
        elected = state.schedule.producers
        seats = (1,) * len(elected)
        return Holdings("seats", seats, 1, 3, is_reached_by_equal=True, nodes=self.keyring.get_nodes(elected))

    def get_quorum(self, total: int) -> Quorum:
        amount = compute_quorum(total) if self.is_eos else total - (100 - IRREVERSIBLE_PERCENT) * total // 100
        return Quorum(amount, is_needed_for_blocks=False)

    def finalized(self, view: LocalView) -> BlockRecord:
        record = view.heaviest()
        return record.get_ancestor(record.state.confirmations.irreversible)

    def wakes_agents(self, parent: DelegatedState, state: DelegatedState) -> list[int]:
        """Return the nodes whose turns may have changed."""
        if state.order == parent.order:
            return []
        return [self.keyring.validators[index].node for index in sorted({*parent.order, *state.order})]

    def get_rhythm(self, holders: int) -> Rhythm:
        """Return two rounds until finality. Under EOS's rule, the first final block takes between two and three."""
        turn = self.parameters.repetitions
        return Rhythm(step=turn, finality=2 * holders * turn, round=holders * turn, is_first_late=self.is_eos)

    def read_votes(self, head: BlockRecord, since_us: int) -> Attendance:
        def get_owner(state: DelegatedState, slot: int) -> int:
            return self.keyring.validators[self.get_turn(state, slot)].node

        turns = Turns(self.interval_us, len(head.state.order), self.parameters.repetitions, get_owner)
        return turns.read_votes(head, since_us)


class Producer(RunningAgent):
    """An honest producer. In each of its slots it builds on the best block it knows."""

    __slots__ = ("_watermark", "index", "rules")

    def __init__(self, rules: DelegatedRules, index: int) -> None:
        self.rules = rules
        self.index = index
        super().__init__(rules.parameters.watts_per_node)
        self._watermark = 0  # highest block it has signed on any branch

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        return self.plan(view)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        head = view.heaviest()
        rules = self.rules
        state: DelegatedState = head.state
        if state.slot >= data or rules.get_turn(state, data) != self.index:
            return self.plan(view)
        # confirm no earlier block at a height that it may have signed on another branch (producer_plugin, watermarks)
        confirmed = min(max(0, head.height - self._watermark), head.height - state.confirmations.irreversible)
        seal = DelegatedSeal(data, confirmed if rules.is_eos and self._watermark else 0)
        self._watermark = max(self._watermark, head.height + 1)
        block = view.build_block(head.hash, encode(seal))
        return [Publish(sign_block(block, seal, rules.keyring, self.index, SEAL_DOMAIN)), *self.plan(view)]

    def plan(self, view: LocalView) -> Effects:
        """Return a timer for this producer's next slot in the current order."""
        rules = self.rules
        state = view.heaviest().state
        interval = rules.parameters.interval
        first = view.now_us // rules.parameters.interval + 1
        for slot in range(first, first + len(state.order) * rules.parameters.repetitions):
            if rules.get_turn(state, slot) == self.index:
                return [SetTimer(_SLOT, TimeUs(slot * interval), slot)]
        return ()


def build(parameters: DelegatedParameters, context: ProtocolContext) -> Setup[Any]:
    """Return the rules and an agent for every node, since any node may be elected."""
    staking = [node for node, stake in enumerate(context.stakes) if stake]
    others = [node for node, stake in enumerate(context.stakes) if not stake]
    nodes = [NodeId(node) for node in staking + others]
    keyring = build_keyring(context, nodes, [context.stakes[node] for node in nodes])
    accounts = [validator.account for validator in keyring.validators]
    count = len(staking)
    approved = range(min(parameters.approvals, count))
    ballots = {accounts[index]: tuple((index + step) % count for step in approved) for index in range(count)}
    stakes = {validator.account: validator.power for validator in keyring.validators}
    electorate = Electorate(tuple(sorted(ballots.items())), build_book(stakes, context.sponsor))
    rules = DelegatedRules(parameters, keyring, elect(ballots, stakes, parameters.producers), electorate)
    agents: dict[NodeId, Agent] = {validator.node: Producer(rules, validator.index) for validator in keyring.validators}
    depth = 0 if rules.is_eos else rules.get_quorum(len(rules.producers)).amount  # if no slot is missed
    return Setup(parameters.protocol, rules, agents, depth)
