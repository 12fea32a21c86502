"""Ethereum's proof of stake: Gasper's parameters and the honest validator.

Time is divided into slots, with 32 slots per epoch. In each slot a validator, drawn by stake, proposes a block, and a
committee of 1/32 of all validators votes for the head (fork_choice.py) and for a link between checkpoints
(casper_ffg.py). Votes are sent as messages and count once a block includes them (gasper.py). At the end of an epoch,
two thirds of the stake justify and finalize checkpoints (beacon_chain.py), and rewards, penalties, activations and
exits are applied (validator_rewards.py). Duties derive from on-chain randomness, to which each proposer contributes a
signature it cannot choose (RANDAO; shuffling.py).

Source: Buterin et al., Combining GHOST and Casper (arXiv:2003.03052); ethereum/consensus-specs ``validator.md``
(phase0: ``get_committee_assignment``, "Attesting", "How to avoid slashing") and configs/mainnet.yaml; EIP-3076.

Simplifications:

- Signatures are Ed25519 instead of BLS, so a block carries each vote with its own signature.
- Each slot has one committee, without aggregators or a sync committee.
- Each node has one validator, with the node's index.
- Rewards and penalties change the stake. They reach the ledger's accounts only on withdrawal.
- A view's justified checkpoint is that of the block with the highest justified epoch. If an inactivity leak has
  finalized conflicting blocks in a partition, the heavier branch counts.
- Votes older than ``KEPT_EPOCHS`` are dropped.
- A validator looks up its duties at the start of an epoch, and not again if its head moves to another branch.
- The proposer boost uses the stake in the boosted block's state, and does not compare its shuffling with the head's.
"""

from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from chain.consensus.base import (
    Agent,
    Broadcast,
    CancelTimer,
    Effect,
    Effects,
    Finalize,
    Forget,
    LocalView,
    Publish,
    SetTimer,
    Setup,
    Timed,
)
from chain.consensus.beacon_chain import BeaconState, get_proposer
from chain.consensus.block_tree import BlockRecord
from chain.consensus.casper_ffg import VOTE_DOMAIN, Attestation, CheckpointVote
from chain.consensus.deposits_and_withdrawals import get_pending_exits, sign_exit
from chain.consensus.gasper import (
    BLOCK_DOMAIN,
    KEPT_EPOCHS,
    REVEAL_DOMAIN,
    GasperRules,
    Seal,
    get_checkpoint,
    get_vote_topic,
)
from chain.consensus.proposer_reorg import get_proposer_head
from chain.consensus.slashing import Evidence, find_slashable_votes, is_slashable_validator
from chain.consensus.uptime import RunningAgent
from chain.consensus.validator_rewards import StakeConstants
from chain.consensus.validators import ProtocolContext, build_keyring
from chain.encoding import encode
from chain.errors import InvalidBlock, InvalidScenario
from chain.ledger.block import Block, Header
from chain.randomness import draw_bytes
from chain.rules_version import RULES_VERSION
from chain.units import COIN, SECOND, NodeId, Span, TimeUs

ACTIVATION_COINS: Final = 32
_EPOCH = "epoch"
_ATTEST = "attest"
_PROPOSE = "propose"
_Epochs = Annotated[int, Meta(ge=0, le=10**6)]


class ProofOfStakeParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for proof of stake; the defaults are Ethereum mainnet's."""

    protocol: str = "proof-of-stake"
    interval: Span = Span(12 * SECOND)
    """Length of a slot."""
    slots_per_epoch: Annotated[int, Meta(ge=2, le=1024)] = 32
    """Number of slots in an epoch."""
    fork: Literal["phase0", "altair", "bellatrix", "electra"] = "electra"
    """The Ethereum upgrade whose penalties apply."""
    attestation_due_bps: Annotated[int, Meta(ge=0, le=9999)] = 3333
    """When a committee votes at the latest, in 1/10 000 of the slot."""
    proposer_boost_percent: Annotated[int, Meta(ge=0, le=100)] = 40
    """Extra weight of a timely block during its slot, as a share of a committee's weight."""
    max_effective_balance_coins: Annotated[int, Meta(ge=1, le=10**9)] = 2048
    """Stake beyond this has no weight. If a stake at genesis is larger, the cap is raised to match it. Ethereum:
    2048 since electra, before that 32."""
    base_reward_factor: Annotated[int, Meta(ge=0, le=10**6)] = 64
    """Scales all rewards, and the penalties for missed votes."""
    min_epochs_to_inactivity_penalty: _Epochs = 4
    """Epochs without finality before the inactivity leak begins."""
    inactivity_quotient: Annotated[int, Meta(ge=0, le=1 << 40)] = 0
    """Divides the penalties of the leak, so a smaller value is faster; 0 uses that of ``fork``, 2²⁴ since bellatrix."""
    epochs_per_slashings: Annotated[int, Meta(ge=2, le=10**6)] = 8192
    """Epochs during which slashings count together; the correlation penalty is due after half of them."""
    withdrawability_delay_epochs: _Epochs = 256
    """Epochs between leaving and the return of the stake."""
    least_service_epochs: _Epochs = 256
    """Epochs before a validator may leave (``SHARD_COMMITTEE_PERIOD``)."""
    min_churn_per_epoch: Annotated[int, Meta(ge=1, le=10**6)] = 4
    """Validators that may enter, and that may leave, per epoch."""
    churn_quotient: Annotated[int, Meta(ge=1, le=10**9)] = 65_536
    """One in this many validators may enter or leave per epoch, if that is more than ``min_churn_per_epoch``."""
    watts_per_node: Annotated[int, Meta(ge=0, le=10**6)] = 100
    """Power of a running node, in watts (C. Beekhuizen, Ethereum Foundation blog, 2021)."""


class GasperValidator(RunningAgent):
    """An honest validator. It performs its duties and never signs a slashable message."""

    __slots__ = ("_proposed_slot", "_source_epoch", "_target_epoch", "index", "rules")

    def __init__(self, rules: GasperRules, index: int, watts: int) -> None:
        self.rules = rules
        self.index = index
        super().__init__(watts)
        # Slashing protection (EIP-3076): the latest slot and epochs signed.
        self._proposed_slot = 0
        self._source_epoch = 0
        self._target_epoch = -1

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        if name == _EPOCH:
            return self.plan(view)
        return self._attest(view, data) if name == _ATTEST else self._propose(view, data)

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        """Vote as soon as the slot's block arrives."""
        slot = self.rules.get_slot(view.now_us)
        return self._attest(view, slot) if block.state.slot == slot else ()

    # Duties --------------------------------------------------------------------------------------------------------

    def plan(self, view: LocalView) -> Effects:
        """Schedule this epoch's duties and finalize the latest final checkpoint."""
        rules = self.rules
        now_us = view.now_us
        epoch = rules.get_epoch(rules.get_slot(now_us))
        head = rules.head(view)
        state = rules.get_state(head.state, epoch)
        first = epoch * rules.constants.slots_per_epoch
        next_us = rules.get_start_us(first + rules.constants.slots_per_epoch)
        effects: list[Effect] = [SetTimer(_EPOCH, next_us)]
        final = view.get_known(state.justification.finalized.block)
        if final is not None and final.height > view.latest_final().height:
            effects.append(Finalize(final.hash))
        if self.index not in state.duties.active:
            return effects
        due_us = TimeUs(rules.get_start_us(state.duties.slots[self.index]) + rules.due_us)
        if due_us >= now_us:
            effects.append(SetTimer(_ATTEST, due_us, state.duties.slots[self.index]))
        for slot, proposer in enumerate(rules.get_proposers(state), first):
            if proposer == self.index and slot > head.state.slot and rules.get_start_us(slot) >= now_us:
                effects.append(SetTimer(f"{_PROPOSE} {slot}", rules.get_start_us(slot), slot))
        return effects

    def _attest(self, view: LocalView, slot: int) -> Effects:
        rules = self.rules
        head = rules.head(view)
        state = rules.get_state(head.state, rules.get_epoch(slot))
        vote = CheckpointVote(slot, head.hash, state.justification.justified, get_checkpoint(state, rules.constants))
        has_duty = state.duties.slots[self.index] == slot
        if not has_duty or vote.target.epoch <= self._target_epoch or vote.source.epoch < self._source_epoch:
            return ()
        self._source_epoch = vote.source.epoch
        self._target_epoch = vote.target.epoch
        return [CancelTimer(_ATTEST), self.build_vote(vote)]

    def build_vote(self, vote: CheckpointVote) -> Broadcast:
        """Return a message with the signed vote."""
        return Broadcast(Attestation(self.index, vote, self.rules.keyring.sign(self.index, VOTE_DOMAIN, encode(vote))))

    def _propose(self, view: LocalView, slot: int) -> Effects:
        rules = self.rules
        head = get_proposer_head(rules, view, slot)
        if head.state.slot >= slot or slot <= self._proposed_slot:
            return ()
        state = rules.get_state(head.state, rules.get_epoch(slot))
        is_chosen = get_proposer(state.duties, slot) == self.index
        if not is_chosen or state.registry.validators[self.index].is_slashed:
            return ()
        self._proposed_slot = slot
        return [Publish(self.build_proposal(view, head, state, slot)), self._forget_old_votes(view, state.epoch)]

    def _forget_old_votes(self, view: LocalView, epoch: int) -> Forget:
        rules = self.rules
        if rules.constants.rules_version >= 9:  # all nodes lose these votes, so no fast clock may choose them
            epoch = min(epoch, rules.get_epoch(rules.get_slot(view.get_true_us())))
        return Forget(tuple(map(get_vote_topic, range(epoch - KEPT_EPOCHS - 2, epoch - KEPT_EPOCHS))))

    def build_proposal(self, view: LocalView, head: BlockRecord, state: BeaconState, slot: int) -> Block:
        """Return a signed block on ``head`` with all pending votes, evidence and exits.

        ``state`` is the head's state, advanced to the slot's epoch.
        """
        rules = self.rules
        keyring = self.rules.keyring
        seal = Seal(
            slot=slot,
            proposer=self.index,
            reveal=keyring.sign(self.index, REVEAL_DOMAIN, encode(state.epoch)),
            attestations=tuple(self._get_includable(view, state, slot)),
            slashed_votes=tuple(self._find_slashable_votes(view, state)),
            slashed_proposals=tuple(self._find_double_proposals(view, head, state)),
            exits=get_pending_exits(view, state, rules.constants),
        )
        block = view.build_block(head.hash, encode(seal))
        signed = replace(seal, signature=keyring.sign(self.index, BLOCK_DOMAIN, block.hash))
        return Block(replace(block.header, consensus=encode(signed)), block.transactions)

    # What a block carries ------------------------------------------------------------------------------------------

    def _get_includable(self, view: LocalView, state: BeaconState, slot: int) -> list[Attestation]:
        """Return the votes of the current and previous epoch that this branch has not counted yet, in order."""
        chosen: dict[tuple[int, int], Attestation] = {}
        for epoch, counted in ((state.epoch - 1, state.previous_flags), (state.epoch, state.flags)):
            for attestation in view.get_messages(get_vote_topic(epoch)):
                if not counted[attestation.validator] and self._is_includable(state, slot, attestation):
                    chosen.setdefault((epoch, attestation.validator), attestation)
        return [chosen[key] for key in sorted(chosen)]

    def _is_includable(self, state: BeaconState, slot: int, attestation: Attestation) -> bool:
        try:
            self.rules.check_attestation(state, slot, attestation)
        except InvalidBlock:
            return False  # for another branch, or too late to count
        return True

    def _find_slashable_votes(self, view: LocalView, state: BeaconState) -> list[Evidence]:
        """Return evidence of double and surround votes among the known votes."""
        conflicts = []
        recent = []
        for epoch in (state.epoch - 1, state.epoch):
            conflicts += view.get_conflicts(get_vote_topic(epoch))
            recent += view.get_messages(get_vote_topic(epoch))
        wide = [
            attestation for attestation in recent if attestation.vote.target.epoch - attestation.vote.source.epoch > 2
        ]  # only these can surround votes
        first = max(
            state.epoch - KEPT_EPOCHS,
            min((attestation.vote.source.epoch + 1 for attestation in wide), default=state.epoch),
        )
        older = [message for epoch in range(first, state.epoch) for message in view.get_messages(get_vote_topic(epoch))]
        found = {one.validator: (one, other) for one, other in [*conflicts, *find_slashable_votes(wide, older)]}
        return [found[index] for index in sorted(found) if is_slashable_validator(state, index)]

    def _find_double_proposals(
        self, view: LocalView, head: BlockRecord, state: BeaconState
    ) -> list[tuple[Header, Header]]:
        """Return evidence of double proposals in the current and previous epoch among the known blocks."""
        since = head
        first_slot = (state.epoch - 1) * self.rules.constants.slots_per_epoch
        while since.parent is not None and since.state.slot >= first_slot:
            since = since.parent
        seen: dict[tuple[int, int], Header] = {}
        found: dict[int, tuple[Header, Header]] = {}
        for record in view.iter_known(since):
            key = (record.state.slot, record.state.proposer)
            header = record.block.header
            if seen.setdefault(key, header) is not header and is_slashable_validator(state, record.state.proposer):
                found.setdefault(record.state.proposer, (seen[key], header))
        return [found[index] for index in sorted(found)]

    # Stake ---------------------------------------------------------------------------------------------------------

    def leave(self, view: LocalView) -> Effects:
        """Request an exit. The validator keeps its duties until the exit queue releases it."""
        epoch = self.rules.get_epoch(self.rules.get_slot(view.now_us))
        return [Broadcast(sign_exit(self.index, epoch, self.rules.keyring))]


def build_constants(
    parameters: ProofOfStakeParameters, stakes: tuple[int, ...], rules_version: int = RULES_VERSION
) -> StakeConstants:
    """Return the constants of a run.

    The limits adapt to the stakes at genesis, so that all of them count fully: activation takes 32 coins or the
    smallest stake, ejection happens at half of that, and the maximum effective balance is at least the largest stake.
    Raises InvalidScenario if no node has any stake.
    """
    positive = [amount for amount in stakes if amount]
    if not positive:
        sentence = "At least one node needs a stake."
        raise InvalidScenario("nodes.stake_coins", 0, "a stake for at least one node", sentence=sentence)
    activation = min(ACTIVATION_COINS * COIN, *positive)
    return replace(
        msgspec.convert(parameters, StakeConstants, from_attributes=True),  # their common fields
        max_effective_balance=max(parameters.max_effective_balance_coins * COIN, *positive),
        activation_balance=activation,
        ejection_balance=activation // 2,
        rules_version=rules_version,
    )


def build(parameters: ProofOfStakeParameters, context: ProtocolContext) -> Setup[BeaconState]:
    """Return the rules and a validator for every node. Those without stake wait for a deposit."""
    nodes = [NodeId(node) for node in range(context.nodes)]
    rules = GasperRules(
        constants=build_constants(parameters, context.stakes, context.rules_version),
        keyring=build_keyring(context, nodes, list(context.stakes)),
        mix=draw_bytes(context.seed, 32, "randao"),
        interval_us=parameters.interval,
        due_us=parameters.interval * parameters.attestation_due_bps // 10_000,
        boost=parameters.proposer_boost_percent,
    )
    agents: dict[NodeId, Agent] = {node: GasperValidator(rules, node, parameters.watts_per_node) for node in nodes}
    return Setup(parameters.protocol, rules, agents, 0)
