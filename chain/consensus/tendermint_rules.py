"""Tendermint's rules: block validation, validator sets, and the weight of messages.

A block names its proposer and may include evidence. Validators convicted by evidence lose their seat, and deposits and
exits change voting power. Both take effect two heights later (H + 2). Proposers are selected by
chain/consensus/proposer_priority.py. A block does not contain the precommits that decided it, which are sent as
messages. See chain/consensus/tendermint.py for the voting.

Source: Buchman, Kwon & Milosevic, arXiv:1807.04938v3, section 3; CometBFT, ``state/execution.go`` (``updateState``:
validators, next validators); Cosmos SDK x/staking (power is stake in whole coins, and withdrawn stake is refunded after
``unbonding``).

Simplifications. A convicted validator is excluded permanently, but its stake is not burned and can be withdrawn.
"""

from bisect import bisect_left
from collections.abc import Iterable
from itertools import accumulate
from typing import Annotated, Any

import msgspec
from msgspec import Meta

from chain.consensus.base import Envelope, Finality, LocalView, Rules, Timed
from chain.consensus.block_tree import BlockRecord, Times
from chain.consensus.proposer_priority import Seats, build_seats, elect, update_seats
from chain.consensus.quorums import Quorum, compute_max_faulty, compute_quorum
from chain.consensus.stake_book import StakeBook, apply_deposit, apply_exit, drop_due
from chain.consensus.tendermint_messages import (
    EVIDENCE,
    NIL,
    NOBODY,
    PRECOMMIT,
    PREVOTE,
    PROPOSAL,
    CatchUp,
    CommitCertificate,
    Evidence,
    Proposal,
    Vote,
    get_signed_data,
    get_topic,
)
from chain.consensus.traits import Counted, Production, Traits
from chain.consensus.validators import Agents, Holdings, Keyring
from chain.encoding import decode
from chain.errors import InvalidBlock, InvalidMessage
from chain.ledger.actions import Deposit, Exit
from chain.ledger.block import Block
from chain.ledger.context import Reward, StakeChange
from chain.units import COIN, DAY, MILLISECOND, SECOND, Address, Hash, Span


class TendermintParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for Tendermint. Timeouts default to CometBFT's."""

    spans = ("interval", "timeout_propose", "timeout_prevote", "timeout_precommit", "timeout_delta")
    protocol: str = "tendermint"
    interval: Span = Span(5 * SECOND)
    """Minimum time from the making of a block to the next proposal."""
    timeout_propose: Span = Span(3 * SECOND)
    """How long a validator waits for the proposal of round 0 before it votes for none."""
    timeout_prevote: Span = Span(1 * SECOND)
    """How long it waits for more prevotes in round 0 once two thirds have voted without agreeing."""
    timeout_precommit: Span = Span(1 * SECOND)
    """The same for precommits."""
    timeout_delta: Span = Span(500 * MILLISECOND)
    """How much these timeouts grow per round."""
    unbonding: Span = Span(21 * DAY)
    """Time until withdrawn stake is paid back. Cosmos Hub: 21 days."""
    watts_per_node: Annotated[int, Meta(ge=0, le=10**6)] = 100
    """Power of a running node, in watts."""


class TendermintSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Tendermint's part of the header (``consensus``)."""

    proposer: int
    """Index of the validator that built the block. Another validator may propose it again in a later round."""
    evidence: tuple[Evidence, ...] = ()


class ValidatorSet(msgspec.Struct, frozen=True, array_like=True):
    """The validators of a height."""

    seats: Seats
    """The queue of proposers after the election for round 0."""
    proposer: int
    """Index of the proposer of round 0."""
    powers: tuple[int, ...]
    """Power by index; 0 where a validator has no seat."""


class TendermintState(msgspec.Struct, frozen=True, array_like=True):
    """The validators of the height after a block."""

    height: int
    now: ValidatorSet
    quorum: int
    """Smallest power above two thirds of the total."""
    witness: int
    """Smallest power that includes an honest validator: f + 1."""
    following: ValidatorSet
    """The validators one height later, to which changes apply (CometBFT, NextValidators)."""
    convicted: tuple[int, ...]
    """Indices of permanently excluded validators, in ascending order."""
    book: StakeBook
    time_us: int
    """The block's time."""

    @property
    def seats(self) -> Seats:
        """The queue of proposers after the election for round 0."""
        return self.now.seats

    @property
    def proposer(self) -> int:
        """Index of the proposer of round 0."""
        return self.now.proposer

    @property
    def powers(self) -> tuple[int, ...]:
        """Power by index; 0 where a validator has no seat."""
        return self.now.powers


class TendermintRules(Rules[TendermintState], Traits):
    """Checks blocks, signatures and evidence. One object serves every node."""

    finality = Finality.INSTANT
    takes_stake = True
    production = Production.IN_TURNS
    counted = Counted.VOTES
    may_idle = False
    counts_energy = True
    loses_absent_turns = True
    counts_ticks = True

    def __init__(self, parameters: TendermintParameters, keyring: Keyring, book: StakeBook) -> None:
        """``book`` holds the stakes at genesis."""
        self.parameters = parameters
        self.keyring = keyring
        self.book = book
        self.timeout_us = parameters.timeout_propose
        self._index: dict[bytes, int] = {validator.account: validator.index for validator in keyring.validators}

    def genesis(self, block: Block) -> TendermintState:
        powers = tuple(validator.power for validator in self.keyring.validators)
        now = self._elect(
            build_seats(
                {validator.account: validator.power for validator in self.keyring.validators if validator.power}
            ),
            powers,
        )
        return self._build_state(
            height=0,
            now=now,
            following=self._elect(now.seats, powers),
            convicted=(),
            book=self.book,
            time_us=block.header.time_us,
        )

    def _elect(self, seats: Seats, powers: tuple[int, ...]) -> ValidatorSet:
        seats, account = elect(seats)
        return ValidatorSet(seats, self._index[account], powers)

    def _build_state(
        self,
        height: int,
        now: ValidatorSet,
        following: ValidatorSet,
        convicted: tuple[int, ...],
        book: StakeBook,
        time_us: int,
    ) -> TendermintState:
        total = sum(now.powers)
        quorum = compute_quorum(total)
        witness = compute_max_faulty(total) + 1
        return TendermintState(
            height=height,
            now=now,
            quorum=quorum,
            witness=witness,
            following=following,
            convicted=convicted,
            book=book,
            time_us=time_us,
        )

    def compute_rewards(
        self, parent: TendermintState, proposer: Address, consensus: bytes, subsidy: int
    ) -> tuple[Reward, ...]:
        """Refund withdrawn stake that is due."""
        return parent.book.get_due(parent.time_us)

    def check(self, parent: TendermintState, block: Block) -> None:
        seal = decode(TendermintSeal, block.header.consensus)
        header = block.header
        height = parent.height + 1
        powers = parent.powers
        if not 0 <= seal.proposer < len(powers) or not powers[seal.proposer]:
            raise InvalidBlock("tendermint/proposer", f"validator {seal.proposer} has no power at height {height}")
        if header.proposer != self.keyring.validators[seal.proposer].account:
            message = f"the account {header.proposer.hex()[:16]}… is not that of validator {seal.proposer}"
            raise InvalidBlock("tendermint/proposer", message)
        convicted = [piece.one.validator for piece in seal.evidence]
        for evidence in seal.evidence:
            culprit = evidence.one.validator
            if not (self.is_evidence(evidence) and self.may_convict(parent, culprit) and convicted.count(culprit) == 1):
                message = f"what is said of validator {culprit} at height {evidence.one.height} convicts nobody"
                raise InvalidBlock("tendermint/evidence", message)
        if len(convicted) >= len(parent.following.seats):
            raise InvalidBlock("tendermint/evidence", f"it leaves none of {len(parent.following.seats)} validators")

    def may_convict(self, state: TendermintState, index: int) -> bool:
        """Return whether evidence against a validator can still take its seat."""
        return bool(state.following.powers[index]) and index not in state.convicted

    def apply(self, parent: TendermintState, block: Block, changes: tuple[StakeChange, ...] = ()) -> TendermintState:
        accused = {piece.one.validator for piece in decode(TendermintSeal, block.header.consensus).evidence}
        convicted = tuple(sorted({*parent.convicted, *accused})) if accused else parent.convicted
        book = self._apply_changes(drop_due(parent.book, parent.time_us), changes, block.header.time_us)
        seats = parent.following.seats
        powers = parent.following.powers
        if accused or book.stakes is not parent.book.stakes:
            updated = self._compute_powers(book, convicted)
            if any(updated):  # the last validator stays
                seats = update_seats(seats, self._find_changed(powers, updated))
                powers = updated
        following = self._elect(seats, powers)
        return self._build_state(
            height=parent.height + 1,
            now=parent.following,
            following=following,
            convicted=convicted,
            book=book,
            time_us=block.header.time_us,
        )

    def _find_changed(self, before: tuple[int, ...], after: tuple[int, ...]) -> dict[bytes, int]:
        """Return the changed powers by account."""
        changed = [
            validator for validator in self.keyring.validators if before[validator.index] != after[validator.index]
        ]
        return {validator.account: after[validator.index] for validator in changed}

    def _apply_changes(self, book: StakeBook, changes: tuple[StakeChange, ...], time_us: int) -> StakeBook:
        for sender, action in changes:
            if isinstance(action, Deposit):
                book = apply_deposit(book, sender, action.validator, action.units)
            elif isinstance(action, Exit):
                book = apply_exit(book, sender, action.validator, time_us + self.parameters.unbonding)
        return book

    def _compute_powers(self, book: StakeBook, convicted: tuple[int, ...]) -> tuple[int, ...]:
        stakes = book.compute_stakes()
        powers = [stakes.get(validator.account, 0) // COIN for validator in self.keyring.validators]
        return tuple(0 if index in convicted else power for index, power in enumerate(powers))

    def weight(self, state: TendermintState) -> int:
        return state.height

    def head(self, view: LocalView) -> BlockRecord:
        return view.latest_final()

    def get_holdings(self, state: TendermintState, agents: Agents) -> Holdings:
        seated = [index for index, power in enumerate(state.powers) if power]
        stakes = tuple(state.powers[index] * COIN for index in seated)
        return Holdings("stake", stakes, 1, 3, is_reached_by_equal=True, nodes=self.keyring.get_nodes(seated))

    def get_quorum(self, total: int) -> Quorum:
        return Quorum(compute_quorum(total), is_needed_for_blocks=True)

    def find_timestamp_skew_us(self, state: TendermintState, node: int, skews_us: Times) -> int:
        """Return the median of the validators' clocks, by voting power (CometBFT's BFT Time)."""
        validators = self.keyring.validators
        clocks = sorted((int(skews_us[validator.node]), state.powers[validator.index]) for validator in validators)
        totals = list(accumulate(power for _, power in clocks))
        median_us, _ = clocks[bisect_left(totals, (totals[-1] + 1) // 2)]
        return median_us

    def list_convicted(self, record: BlockRecord) -> list[int]:
        return [piece.one.validator for piece in decode(TendermintSeal, record.block.header.consensus).evidence]

    def get_proposer(self, state: TendermintState, round_: int) -> int:
        """Return the proposer's index for a round at the height after ``state``: proposer(h, round)."""
        return self._index[elect(state.seats, round_)[1]] if round_ else state.proposer

    def choose_evidence(self, state: TendermintState, known: Iterable[Evidence]) -> tuple[Evidence, ...]:
        """Return evidence for a block, one piece per seated validator, leaving at least one validator."""
        pieces = {piece.one.validator: piece for piece in known if self.may_convict(state, piece.one.validator)}
        return tuple(pieces[index] for index in sorted(pieces)[: len(state.following.seats) - 1])

    def find_latest_round(self, view: LocalView, state: TendermintState, round_: int) -> int:
        """Return the highest round, from this one on, in which more than f power has sent messages."""
        proposals = view.get_messages((PROPOSAL, state.height + 1))
        while True:
            topics = [(kind, state.height + 1, round_ + 1) for kind in (PREVOTE, PRECOMMIT)]
            votes = [message for topic in topics for message in view.get_messages(topic)]
            senders = {vote.validator for vote in votes}
            senders.update(proposal.validator for proposal in proposals if proposal.round == round_ + 1)
            if sum(state.powers[index] for index in sorted(senders)) < state.witness:
                return round_
            round_ += 1

    def find_decided(self, view: LocalView, commit: CommitCertificate) -> BlockRecord | None:
        """Return the block that a commit with valid signatures decides; None if it is unknown or undecided."""
        vote = commit.votes[0]
        record = view.get_known(Hash(vote.block))
        if record is None or record.parent is None:
            return None
        subjects = {(vote.kind, vote.height, vote.round, vote.block) for vote in commit.votes}
        state: TendermintState = record.parent.state
        power = sum(state.powers[index] for index in sorted({vote.validator for vote in commit.votes}))
        is_decided = subjects == {(PRECOMMIT, record.height, vote.round, vote.block)} and power >= state.quorum
        return record if is_decided else None

    def is_evidence(self, evidence: Evidence) -> bool:
        """Return whether two votes prove equivocation."""
        one = evidence.one
        other = evidence.other
        ballots = [(vote.kind, vote.height, vote.round, vote.validator) for vote in (one, other)]
        return ballots[0] == ballots[1] and one.block != other.block and all(map(self.is_signed, (one, other)))

    def sign[Message: (Proposal, Vote)](self, message: Message) -> Message:
        """Return a message signed by the validator it names."""
        return msgspec.structs.replace(
            message, signature=self.keyring.sign(message.validator, *get_signed_data(message))
        )

    def is_signed(self, message: Vote | Proposal) -> bool:
        """Return whether a message was signed by the validator it names."""
        domain, data = get_signed_data(message)
        return self.keyring.is_valid(message.validator, domain, data, message.signature)

    def get_power(self, view: LocalView, height: int, index: int) -> int:
        """Return a validator's power at a height. Raises InvalidMessage for heights the view's node has not reached."""
        record = view.latest_final()
        if not 0 < height <= record.height + 1:
            raise InvalidMessage("tendermint/height", f"height {height}; the node is at height {record.height + 1}")
        while record.height >= height and record.parent is not None:
            record = record.parent
        state: TendermintState = record.state
        return state.powers[index]

    def check_message(self, view: LocalView, message: Any) -> Envelope:
        match message:
            case Proposal():
                self._check_signed(message)
                power = self.get_power(view, message.height, message.validator)
                return Envelope((PROPOSAL, message.height), message.block, message.validator, power)
            case Vote():
                self._check_signed(message)
                power = self.get_power(view, message.height, message.validator)
                topic = get_topic(message)
                return Envelope(topic, message.block, message.validator, power)
            case Evidence():
                if not self.is_evidence(message):
                    raise InvalidMessage("tendermint/evidence", f"it does not convict {message.one.validator}")
                return Envelope(EVIDENCE, NIL, message.one.validator)
            case CommitCertificate():
                if not message.votes:
                    raise InvalidMessage("tendermint/commit", "a commit without votes")
                for vote in message.votes:
                    self._check_signed(vote)
                return Envelope(("commit", message.node), message.votes[0].block, NOBODY)
            case CatchUp():
                return Envelope(("catch-up", message.node), NIL, NOBODY)  # needs no signature
        return super().check_message(view, message)

    def _check_signed(self, message: Vote | Proposal) -> None:
        if not self.is_signed(message):
            kind = type(message).__name__.lower()
            detail = f"a {kind} of validator {message.validator} is not signed by whom it names"
            raise InvalidMessage("tendermint/signature", detail)
