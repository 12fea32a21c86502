"""Authority Round (AuRa): time is divided into steps, and each step has one signer that may propose.

Rules. The step is ``time // interval`` and its primary is signer ``step mod N``. A block states its step, which must be
later than its parent's, and is signed by the primary. Its score is 2^128 - 1 + parent's step - step, so the longest
chain wins, and the earliest last step breaks ties.

Finality. A block is final once more than half of the signers (or two thirds, see ``majority``) have signed it or a
descendant. This is only finality by depth: an honest signer that switches branches counts on both, so a partition can
finalise two branches, one of which is reverted later. See Ekparinya, Gramoli and Jourjon, "The Attack of the Clones
Against Proof-of-Authority" (NDSS 2020).

Source: OpenEthereum, crates/ethcore/src/engines/authority_round: ``calculate_score``, ``step_proposer``,
``verify_block_family``, ``verify_external`` (mod.rs), ``RollingFinality`` (finality.rs).
Simplifications: The set of signers is fixed, without a contract to report or change them. There are no empty-step
messages. A block of a later step waits for the local clock, where OpenEthereum refuses it. A node follows the highest
score even if that reverts a final block, where OpenEthereum would stay on its branch and split permanently.
"""

from collections.abc import Iterable, Iterator
from typing import Final

import msgspec

from chain.consensus.base import Agent, Effects, Finality, LocalView, Publish, Rules, SetTimer, Setup
from chain.consensus.block_tree import BlockRecord
from chain.consensus.quorums import Quorum, compute_majority, compute_quorum
from chain.consensus.traits import Attendance, Counted, Production, Traits
from chain.consensus.turn_votes import Turns
from chain.consensus.uptime import RunningAgent
from chain.consensus.validators import Agents, Holdings, Keyring, is_signed, sign_block
from chain.encoding import decode, encode
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.ledger.context import StakeChange
from chain.units import Address, NodeId, TimeUs

MAX_SCORE: Final = (1 << 128) - 1
SEAL_DOMAIN: Final = "aura-seal"
_STEP: Final = "step"


class AuraSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Aura's part of the header (``consensus``)."""

    step: int
    score: bytes
    """The block's score as a 128-bit big-endian integer."""
    signature: bytes = b""
    """The primary's signature of the header without this field."""


class AuraState(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The consensus state after a block."""

    step: int
    total_score: int


def compute_score(parent_step: int, step: int) -> int:
    """Return a block's score."""
    return MAX_SCORE + parent_step - step


def count_unfinal(signers: Iterable[Address], total: int, is_two_thirds: bool = False) -> int | None:
    """Return the number of blocks at the tip that are not final yet, or None if no block is final.

    ``signers`` are the signers of a branch's blocks, newest first. ``total`` is the number of authorized signers.
    """
    seen: set[Address] = set()
    for count, signer in enumerate(signers):
        seen.add(signer)
        if 3 * len(seen) > 2 * total if is_two_thirds else 2 * len(seen) > total:
            return count
    return None


class AuraRules(Rules[AuraState], Traits):
    """Checks steps and primaries. One object serves every node."""

    finality = Finality.DEPTH
    production = Production.IN_TURNS
    counted = Counted.SIGNERS
    may_idle = False
    counts_energy = True
    loses_absent_turns = True
    clock_tolerance_us = 0

    def __init__(self, keyring: Keyring, interval_us: int, is_two_thirds: bool) -> None:
        self.keyring = keyring
        self.interval_us = interval_us
        self.is_two_thirds = is_two_thirds

    def genesis(self, block: Block) -> AuraState:
        return AuraState(0, 0)

    def get_primary(self, step: int) -> int:
        """Return the index of the step's signer."""
        return step % len(self.keyring.validators)

    def check(self, parent: AuraState, block: Block) -> None:
        header = block.header
        seal = decode(AuraSeal, block.header.consensus)
        if seal.step != header.time_us // self.interval_us:
            message = f"step {seal.step} at {header.time_us} µs; that is in step {header.time_us // self.interval_us}"
            raise InvalidBlock("aura/step-time", message)
        if seal.step <= parent.step:
            raise InvalidBlock("aura/step", f"step {seal.step} is not after the parent's step {parent.step}")
        score = compute_score(parent.step, seal.step)
        if seal.score != score.to_bytes(16):
            raise InvalidBlock("aura/score", f"score {seal.score.hex()}; the steps ask for {score:032x}")
        primary = self.keyring.validators[self.get_primary(seal.step)]
        if header.proposer != primary.account:
            message = f"step {seal.step} is that of {primary.account.hex()[:16]}…, not of {header.proposer.hex()[:16]}…"
            raise InvalidBlock("aura/primary", message)
        if not is_signed(header, seal, self.keyring, primary.index, SEAL_DOMAIN):
            message = f"{seal.signature.hex()[:16]}… is no signature of this header by {primary.account.hex()[:16]}…"
            raise InvalidBlock("aura/signature", message)

    def apply(self, parent: AuraState, block: Block, changes: tuple[StakeChange, ...] = ()) -> AuraState:
        step = decode(AuraSeal, block.header.consensus).step
        return AuraState(step, parent.total_score + compute_score(parent.step, step))

    def weight(self, state: AuraState) -> int:
        return state.total_score

    def get_holdings(self, state: AuraState, agents: Agents) -> Holdings:
        nodes = tuple(validator.node for validator in self.keyring.validators)
        return Holdings("signers", (1,) * len(nodes), 1, 2, is_reached_by_equal=False, nodes=nodes)

    def get_quorum(self, total: int) -> Quorum:
        amount = compute_quorum(total) if self.is_two_thirds else compute_majority(total)
        return Quorum(amount, is_needed_for_blocks=False)

    def finalized(self, view: LocalView) -> BlockRecord:
        record = view.heaviest()
        count = count_unfinal(_iter_signers(record), len(self.keyring.validators), self.is_two_thirds)
        return record.get_ancestor(0 if count is None else record.height - count)

    def read_votes(self, head: BlockRecord, since_us: int) -> Attendance:
        signers = self.keyring.validators
        turns = Turns(self.interval_us, len(signers), 1, lambda _, step: signers[self.get_primary(step)].node)
        return turns.read_votes(head, since_us)


def _iter_signers(record: BlockRecord) -> Iterator[Address]:
    while record.parent is not None:
        yield record.block.header.proposer
        record = record.parent


class Authority(RunningAgent):
    """An honest signer. In each of its steps it builds on the best block it knows."""

    __slots__ = ("index", "rules")

    def __init__(self, rules: AuraRules, index: int, watts: int) -> None:
        self.rules = rules
        self.index = index
        super().__init__(watts)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        head = view.heaviest()
        if head.state.step > data:  # another signer's clock is ahead of this one's
            return self.plan(view)
        seal = AuraSeal(data, compute_score(head.state.step, data).to_bytes(16))
        block = view.build_block(head.hash, encode(seal))
        return [Publish(sign_block(block, seal, self.rules.keyring, self.index, SEAL_DOMAIN)), *self.plan(view)]

    def plan(self, view: LocalView) -> Effects:
        step = view.now_us // self.rules.interval_us + 1
        step += (self.index - step) % len(self.rules.keyring.validators)
        return [SetTimer(_STEP, TimeUs(step * self.rules.interval_us), step)]


def build(name: str, keyring: Keyring, interval_us: int, is_two_thirds: bool, watts: int) -> Setup[AuraState]:
    """Return the rules and an agent for every signer."""
    rules = AuraRules(keyring, interval_us, is_two_thirds)
    agents: dict[NodeId, Agent] = {
        validator.node: Authority(rules, validator.index, watts) for validator in keyring.validators
    }
    depth = rules.get_quorum(len(keyring.validators)).amount  # if no signer misses its step
    return Setup(name, rules, agents, depth)
