"""The rules of Gasper: block validity, state transition, fork choice and finality.

Gasper combines Casper FFG for finality with LMD-GHOST for the head. A block carries its slot, its proposer's signatures
and the votes the proposer has received (``Seal``). ``check`` validates them against the branch's state, and ``apply``
counts them. The fork choice uses all votes a node has received, whether or not they are in a block.

Source: Buterin et al., Combining GHOST and Casper (arXiv:2003.03052), sections 4.2 to 4.6; ethereum/consensus-specs
``beacon-chain.md`` (``process_block`` and what it calls) and ``fork-choice.md`` (``get_head``, ``on_attestation``,
``filter_block_tree``, ``get_proposer_score``). What is left out is listed in chain/consensus/proof_of_stake.py.
"""

from collections.abc import Callable, Collection, Iterator
from typing import Annotated, Any, Final

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from chain.consensus import beacon_chain as beacon
from chain.consensus import deposits_and_withdrawals as operations
from chain.consensus.base import Envelope, Finality, LocalView, Rules, Topic
from chain.consensus.beacon_chain import BeaconState
from chain.consensus.block_tree import BlockRecord
from chain.consensus.casper_ffg import VOTE_DOMAIN, Attestation, Checkpoint, CheckpointVote, Justification, is_slashable
from chain.consensus.fork_choice import Votes, choose_lmd_ghost_head
from chain.consensus.quorums import Quorum
from chain.consensus.slashing import Evidence, apply_slashing, is_slashable_validator
from chain.consensus.traits import MIN_DELAY_US, Attendance, Counted, Production, Rhythm, Traits
from chain.consensus.validator_rewards import TARGET_FLAG, StakeConstants
from chain.consensus.validators import Agents, Holdings, Keyring
from chain.crypto.hashing import digest
from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidMessage
from chain.ledger.block import Block, Header
from chain.ledger.context import Reward, StakeChange
from chain.units import Address, Hash, TimeUs

BLOCK_DOMAIN: Final = "gasper/block"
REVEAL_DOMAIN: Final = "gasper/randao"
KEPT_EPOCHS: Final = 20
"""Number of epochs for which votes are kept."""
MAX_REMEMBERED: Final = 256
FINALITY_EPOCHS: Final = 4
"""The first checkpoint is final after four epochs, and later ones within three."""


class Seal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Proof of stake's part of the header (``consensus``): the body of a beacon block."""

    slot: Annotated[int, Meta(ge=0)]
    proposer: Annotated[int, Meta(ge=0)]
    reveal: bytes
    """The proposer's signature of the epoch: randomness that it can withhold but not choose."""
    attestations: tuple[Attestation, ...] = ()
    slashed_votes: tuple[Evidence, ...] = ()
    slashed_proposals: tuple[tuple[Header, Header], ...] = ()
    """Pairs of headers by one proposer for one slot."""
    exits: tuple[operations.VoluntaryExit, ...] = ()
    """Exits signed by validators. Deposits, and other exits, are transactions."""
    signature: bytes = b""
    """The proposer's signature of the header's hash with this field empty."""


def read_proposal(header: Header) -> tuple[Seal, Hash]:
    """Return a header's seal and the hash that its proposer signed. Raises InvalidEncoding."""
    seal = decode(Seal, header.consensus)
    return seal, replace(header, consensus=encode(replace(seal, signature=b""))).hash


def get_vote_topic(epoch: int) -> Topic:
    """Return the topic of votes whose target is in an epoch."""
    return ("vote", epoch)


class GasperRules(Rules[BeaconState], Traits):
    """Checks and applies blocks and votes, and chooses heads. One object serves every node."""

    finality = Finality.ECONOMIC
    takes_stake = True
    production = Production.IN_TURNS
    counted = Counted.VOTES
    may_idle = False
    counts_energy = True
    loses_absent_turns = True
    slashes = True
    clock_tolerance_us = 0  # on_block puts a block off until its slot

    def __init__(
        self, constants: StakeConstants, keyring: Keyring, mix: bytes, interval_us: int, due_us: int, boost: int
    ) -> None:
        """``due_us`` is the latest time within a slot to vote, ``boost`` the proposer boost in percent."""
        self.constants = constants
        self.keyring = keyring
        self.mix = mix
        self.indices = {validator.account: validator.index for validator in keyring.validators}
        self.interval_us = interval_us
        self.due_us = due_us
        self.boost_percent = boost
        # Caches keyed by block hash, which determines the value. So copies of a run can share them.
        self._states: dict[tuple[Hash, int], BeaconState] = {}
        self._pulled_up: dict[tuple[Hash, int], Justification] = {}
        self._proposers: dict[tuple[Hash, int], list[int]] = {}

    def get_slot(self, time_us: int) -> int:
        """Return the slot at a time; genesis is in slot 0."""
        return time_us // self.interval_us

    def get_start_us(self, slot: int) -> TimeUs:
        """Return when a slot begins."""
        return TimeUs(slot * self.interval_us)

    def get_epoch(self, slot: int) -> int:
        """Return the epoch of a slot."""
        return slot // self.constants.slots_per_epoch

    def get_state(self, state: BeaconState, epoch: int) -> BeaconState:
        """Return a block's state advanced to an epoch, if that is later."""
        if state.epoch >= epoch:
            return state
        compute = lambda: beacon.apply_epochs(state, epoch, self.constants)  # noqa: E731  # a thunk
        return _memoise(self._states, (state.block, epoch), compute)

    def get_proposers(self, state: BeaconState) -> list[int]:
        """Return the proposer of each slot in the state's epoch."""
        slots = self.constants.slots_per_epoch
        compute = lambda: [beacon.get_proposer(state.duties, state.epoch * slots + offset) for offset in range(slots)]  # noqa: E731  # a thunk
        return _memoise(self._proposers, (state.block, state.epoch), compute)

    def get_justification(self, state: BeaconState, epoch: int) -> Justification:
        """Return a block's justification as seen from an epoch; blocks of earlier epochs are pulled up."""
        if state.epoch >= epoch:
            return state.justification
        compute = lambda: beacon.compute_justification(state, self.constants)  # noqa: E731  # a thunk
        return _memoise(self._pulled_up, (state.block, state.epoch), compute)

    # Blocks --------------------------------------------------------------------------------------------------------

    def genesis(self, block: Block) -> BeaconState:
        validators = self.keyring.validators
        stakes = tuple(validator.power for validator in validators)
        owners = tuple(validator.account if validator.power else Address(b"") for validator in validators)
        return beacon.build_genesis_state(block.hash, stakes, owners, self.mix, self.constants)

    def check(self, parent: BeaconState, block: Block) -> None:
        seal, signed = read_proposal(block.header)
        slot = self.get_slot(block.header.time_us)
        if seal.slot != slot or slot <= parent.slot:
            message = f"slot {seal.slot} at a time in slot {slot}, on a parent of slot {parent.slot}"
            raise InvalidBlock("proof-of-stake/slot", message)
        state = self.get_state(parent, self.get_epoch(slot))
        self._check_proposer(state, seal, signed)
        for one, other in seal.slashed_votes:
            self._check_evidence(state, one, other)
        for first, second in seal.slashed_proposals:
            self._check_double_proposal(state, first, second)
        for attestation in seal.attestations:
            self.check_attestation(state, slot, attestation)
            if not self._is_signed(attestation):
                raise InvalidBlock("proof-of-stake/attestation", f"not signed by validator {attestation.validator}")
        for request in seal.exits:
            operations.check_exit(state, request, self.constants)
            if not operations.is_signed(request, self.keyring):
                raise InvalidBlock("proof-of-stake/exit", f"not signed by validator {request.validator}")
            state = operations.apply_exit(state, request.validator, self.constants)

    def _check_proposer(self, state: BeaconState, seal: Seal, signed: Hash) -> None:
        chosen = beacon.get_proposer(state.duties, seal.slot)
        if seal.proposer != chosen:
            message = f"validator {seal.proposer} proposed in slot {seal.slot}, which is validator {chosen}'s"
            raise InvalidBlock("proof-of-stake/proposer", message)
        if state.registry.validators[chosen].is_slashed:
            raise InvalidBlock("proof-of-stake/proposer", f"validator {chosen} has been slashed")
        if not self.keyring.is_valid(chosen, BLOCK_DOMAIN, signed, seal.signature):
            raise InvalidBlock("proof-of-stake/signature", f"the block is not signed by validator {chosen}")
        if not self.keyring.is_valid(chosen, REVEAL_DOMAIN, encode(state.epoch), seal.reveal):
            raise InvalidBlock("proof-of-stake/reveal", f"not validator {chosen}'s signature of epoch {state.epoch}")

    def check_attestation(self, state: BeaconState, slot: int, attestation: Attestation) -> None:
        """Raise InvalidBlock unless a block at this slot may include the vote (process_attestation).

        Does not check the signature.
        """
        index = attestation.validator
        vote = attestation.vote
        rule = "proof-of-stake/attestation"
        epoch = vote.target.epoch
        if not (vote.slot < slot and epoch == self.get_epoch(vote.slot) and state.epoch - 1 <= epoch <= state.epoch):
            message = f"a vote of slot {vote.slot} for epoch {epoch} in a block of slot {slot}, epoch {state.epoch}"
            raise InvalidBlock(rule, message)
        duties = state.get_duties(epoch)
        if not (index < len(duties.slots) and duties.slots[index] == vote.slot):
            raise InvalidBlock(rule, f"validator {index} is not in the committee of slot {vote.slot}")
        source = beacon.get_source(state, vote)
        if vote.source != source:
            message = f"source of epoch {vote.source.epoch}; on this branch it is epoch {source.epoch}"
            raise InvalidBlock(rule, message)
        counted = state.flags if epoch == state.epoch else state.previous_flags
        if not beacon.compute_flags(state, slot, vote, self.constants) & ~counted[index]:
            raise InvalidBlock(rule, f"validator {index}'s vote of epoch {epoch} counts for nothing new")

    def _check_evidence(self, state: BeaconState, one: Attestation, other: Attestation) -> None:
        index = one.validator
        rule = "proof-of-stake/slashing"
        if index != other.validator or not is_slashable(one.vote, other.vote):
            raise InvalidBlock(rule, f"votes of validators {index} and {other.validator} that do not contradict")
        if not (self._is_signed(one) and self._is_signed(other)):
            raise InvalidBlock(rule, f"not both votes are signed by validator {index}")
        self._check_slashable(state, index)

    def _check_double_proposal(self, state: BeaconState, first: Header, second: Header) -> None:
        (one, signed) = read_proposal(first)
        (other, also_signed) = read_proposal(second)
        index = one.proposer
        rule = "proof-of-stake/slashing"
        if (one.slot, index) != (other.slot, other.proposer) or signed == also_signed:
            message = f"headers of validators {index} and {other.proposer}, slots {one.slot} and {other.slot}"
            raise InvalidBlock(rule, f"{message} do not contradict")
        is_signed_by = [self.keyring.is_valid(index, BLOCK_DOMAIN, signed, one.signature)]
        is_signed_by.append(self.keyring.is_valid(index, BLOCK_DOMAIN, also_signed, other.signature))
        if not all(is_signed_by):
            raise InvalidBlock(rule, f"not both headers are signed by validator {index}")
        self._check_slashable(state, index)

    def _check_slashable(self, state: BeaconState, index: int) -> None:
        if not is_slashable_validator(state, index):
            raise InvalidBlock("proof-of-stake/slashing", f"validator {index} cannot be slashed (any more)")

    def compute_rewards(
        self, parent: BeaconState, proposer: Address, consensus: bytes, subsidy: int
    ) -> tuple[Reward, ...]:
        """Pay out the stake of validators that have exited (process_withdrawals)."""
        state = self.get_state(parent, self.get_epoch(decode(Seal, consensus).slot))
        return tuple(reward for _, reward in operations.get_withdrawals(state))

    def apply(self, parent: BeaconState, block: Block, changes: tuple[StakeChange, ...] = ()) -> BeaconState:
        seal = decode(Seal, block.header.consensus)
        state = self.get_state(parent, self.get_epoch(seal.slot))
        state = operations.apply_withdrawals(state)
        state = beacon.apply_header(state, seal.slot, block.hash, seal.proposer, seal.reveal)
        for index in _list_offenders(seal):
            state = apply_slashing(state, index, seal.proposer, self.constants)
        state = beacon.apply_attestations(state, seal.slot, seal.proposer, seal.attestations, self.constants)
        for request in seal.exits:
            state = operations.apply_exit(state, request.validator, self.constants)
        return operations.apply_changes(state, changes, self.indices, self.constants) if changes else state

    def weight(self, state: BeaconState) -> int:
        """Return a weight that ranks by justified epoch, then slot. It selects the justified block, not the head."""
        return state.justification.justified.epoch << 40 | state.slot

    def wakes_agents(self, parent: BeaconState, state: BeaconState) -> Collection[int]:
        """Return the slot's committee, which votes when the block arrives."""
        return state.duties.committees[state.slot % self.constants.slots_per_epoch]

    # Messages ------------------------------------------------------------------------------------------------------

    def check_message(self, view: LocalView, message: Any) -> Envelope:
        """Return the envelope. A vote's value is its digest, so that double votes conflict."""
        rule = "proof-of-stake/message"
        if isinstance(message, operations.VoluntaryExit):
            if not operations.is_signed(message, self.keyring):
                raise InvalidMessage(rule, f"not signed by validator {message.validator}")
            return Envelope(operations.EXIT_TOPIC, encode(message.epoch), message.validator)
        if not isinstance(message, Attestation):
            return super().check_message(view, message)
        vote = message.vote
        if not vote.source.epoch <= vote.target.epoch == self.get_epoch(vote.slot):
            epochs = f"source {vote.source.epoch}, target {vote.target.epoch}"
            raise InvalidMessage(rule, f"a vote of slot {vote.slot} with {epochs}")
        if not self._is_signed(message):
            raise InvalidMessage(rule, f"not signed by validator {message.validator}")
        return Envelope(get_vote_topic(vote.target.epoch), digest(VOTE_DOMAIN, encode(vote)), message.validator)

    def _is_signed(self, attestation: Attestation) -> bool:
        data = encode(attestation.vote)
        return self.keyring.is_valid(attestation.validator, VOTE_DOMAIN, data, attestation.signature)

    # Fork choice ---------------------------------------------------------------------------------------------------

    def head(self, view: LocalView) -> BlockRecord:
        """Return the LMD-GHOST head from the justified checkpoint, or the latest block if there is no fork since."""
        tip = view.heaviest()
        slot = self.get_slot(view.now_us)
        justified = self.get_justification(tip.state, self.get_epoch(slot)).justified
        root = view.get_known(justified.block)
        assert root is not None
        is_straight = tip.index - root.index == tip.height - root.height and next(view.iter_known(tip), None) is None
        if is_straight and tip.state.slot <= slot:
            return tip
        if self.constants.rules_version >= 5:
            justified = self._find_highest_justified(view, root, slot, justified)
            root = view.get_known(justified.block)
            assert root is not None

        def iter_known(since: BlockRecord) -> Iterator[BlockRecord]:
            return (record for record in view.iter_known(since) if record.state.slot <= slot)

        def is_viable(leaf: BlockRecord) -> bool:
            source = self.get_justification(leaf.state, self.get_epoch(slot)).justified
            return justified.epoch in (0, source.epoch) or source.epoch + 2 >= self.get_epoch(slot)

        votes = self.get_votes(view, slot, self.get_state(root.state, justified.epoch))
        self._boost_timely(view, slot, votes)
        return choose_lmd_ghost_head(root, votes, iter_known, is_viable)

    def _find_highest_justified(
        self, view: LocalView, root: BlockRecord, slot: int, justified: Checkpoint
    ) -> Checkpoint:
        """Return the highest checkpoint that any known branch justifies, also with votes that it has not counted yet.

        Validators that have voted from it can never vote from a lower one again.
        """
        known = [record for record in view.iter_known(root) if record.state.slot <= slot]
        parents = {record.block.header.parent for record in known}
        leaves = [record for record in known if record.hash not in parents]
        others = [self.get_justification(leaf.state, self.get_epoch(slot)).justified for leaf in leaves]
        return max([justified, *others], key=lambda checkpoint: checkpoint.epoch)

    def get_votes(self, view: LocalView, slot: int, justified: BeaconState) -> Votes:
        """Return the stake voting for each block: latest votes before this slot, weighted by the justified state."""
        votes: Votes = {}
        for index, vote in self._get_latest(view, slot, len(justified.duties.active)).items():
            record = view.get_known(vote.head)
            validator = justified.registry.validators[index]
            counts = validator.is_active(justified.epoch) and not validator.is_slashed
            if counts and record is not None and record.state.slot <= vote.slot:
                _add_stake(votes, record, validator.effective_balance)
        return votes

    def _get_latest(self, view: LocalView, slot: int, voters: int) -> dict[int, CheckpointVote]:
        """Return each validator's latest vote before a slot. Stops searching once ``voters`` votes are found."""
        latest: dict[int, CheckpointVote] = {}
        equivocators: dict[int, None] = {}
        epoch = self.get_epoch(slot)
        for earlier in range(epoch, max(-1, epoch - KEPT_EPOCHS), -1):
            topic = get_vote_topic(earlier)
            equivocators.update((attestation.validator, None) for attestation, _ in view.get_conflicts(topic))
            for attestation in view.get_messages(topic):
                if attestation.vote.slot < slot:
                    latest.setdefault(attestation.validator, attestation.vote)
            if len(latest) >= voters:
                break
        return {index: vote for index, vote in latest.items() if index not in equivocators}

    def _boost_timely(self, view: LocalView, slot: int, votes: Votes) -> None:
        """Add the proposer boost to this slot's first block that arrived before the voting deadline."""
        start_us = self.get_start_us(slot)
        timely = []
        for record in view.iter_known_back():
            if record.published_us < start_us:
                break
            known_us = view.get_known_us(record)
            if record.state.slot == slot and known_us < start_us + self.due_us:
                timely.append((known_us, record.hash, record))
        if timely:
            record = min(timely, key=lambda entry: entry[:2])[2]
            committee = record.state.duties.total_balance // self.constants.slots_per_epoch
            _add_stake(votes, record, committee * self.boost_percent // 100)

    def get_holdings(self, state: BeaconState, agents: Agents) -> Holdings:
        active = state.registry.get_active(state.epoch)
        stakes = tuple(state.registry.validators[index].effective_balance for index in active)
        return Holdings("stake", stakes, 1, 3, is_reached_by_equal=True, nodes=self.keyring.get_nodes(active))

    def get_quorum(self, total: int) -> Quorum:
        return Quorum(-(-2 * total // 3), is_needed_for_blocks=False)

    def finalized(self, view: LocalView) -> BlockRecord:
        """Return the higher of the heaviest block's finalized checkpoint and the node's latest finalized block."""
        declared = view.latest_final()
        reached = view.get_known(view.heaviest().state.justification.finalized.block)
        final = reached if reached is not None and reached.height > declared.height else declared
        return _include_side_branches(view, final) if self.constants.rules_version >= 6 else final

    # Traits --------------------------------------------------------------------------------------------------------

    def get_rhythm(self, holders: int) -> Rhythm:
        slots = self.constants.slots_per_epoch
        return Rhythm(step=slots, finality=FINALITY_EPOCHS * slots, epoch=slots)

    def read_votes(self, head: BlockRecord, since_us: int) -> Attendance:
        """Return the votes of the last two epochs. As for finality, only those for this chain's checkpoint count."""
        state: BeaconState = head.state
        epochs = [(state.previous_duties, state.previous_flags)] if state.epoch else []
        due_us = self.get_start_us(state.slot) - MIN_DELAY_US  # later votes may be on their way
        votes: Attendance = {}
        for duties, flags in [*epochs, (state.duties, state.flags)]:
            for index in duties.active:
                slot_us = self.get_start_us(duties.slots[index])
                has_arrived = bool(flags[index] & TARGET_FLAG)
                if since_us <= slot_us and (has_arrived or slot_us <= due_us):
                    votes[self.keyring.validators[index].node] = has_arrived
        return votes

    def list_convicted(self, record: BlockRecord) -> list[int]:
        return _list_offenders(decode(Seal, record.block.header.consensus))

    def get_safe(self, state: BeaconState) -> Hash:
        return state.justification.justified.block


def _list_offenders(seal: Seal) -> list[int]:
    voters = [attestation.validator for attestation, _ in seal.slashed_votes]
    return voters + [read_proposal(proposal)[0].proposer for proposal, _ in seal.slashed_proposals]


def _include_side_branches(view: LocalView, final: BlockRecord) -> BlockRecord:
    """Return the heaviest block's highest ancestor that any known block has finalized: no reorg undoes that."""
    tip = view.heaviest()
    own = tip.state.justification
    if own.justified.epoch <= own.finalized.epoch + 1:
        return final  # to finalize more, a block would have to justify more, and so be heavier
    for checkpoint in dict.fromkeys(record.state.justification.finalized.block for record in view.iter_known(final)):
        block = view.get_known(checkpoint)
        if block is not None and block.height > final.height and tip.get_ancestor(block.height) is block:
            final = block
    return final


def _memoise[T](memory: dict[tuple[Hash, int], T], key: tuple[Hash, int], compute: Callable[[], T]) -> T:
    value = memory.get(key)
    if value is None:
        value = memory[key] = compute()
        if len(memory) > MAX_REMEMBERED:
            del memory[next(iter(memory))]
    return value


def _add_stake(votes: Votes, record: BlockRecord, amount: int) -> None:
    before = votes[record.index][1] if record.index in votes else 0
    votes[record.index] = record, before + amount


def get_checkpoint(state: BeaconState, constants: StakeConstants) -> Checkpoint:
    """Return the checkpoint of the state's epoch, which is the target of its votes."""
    return Checkpoint(state.epoch, state.get_root(state.epoch * constants.slots_per_epoch))
