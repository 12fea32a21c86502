"""Proof of authority (Clique): authorized signers take turns and vote on adding and removing signers.

Rules. A block must be signed by one of its parent's signers, at least ``interval`` after the parent. A signer may sign
only one of SIGNER_LIMIT = floor(N/2) + 1 consecutive blocks. In-turn blocks have difficulty 2, others 1, and the chain
with the highest total difficulty wins. A header may vote to add or drop one account. A proposal takes effect with the
block that brings it to SIGNER_LIMIT votes. Each epoch starts with a checkpoint block, which lists the signers and
discards pending votes.

Agents. The in-turn signer signs as soon as the interval is over. The others wait up to N × ``wiggle`` longer, and give
up if a better head arrives (chain/consensus/signing_turns.py). Users add proposals with the command ProposeSigner, and
each block votes on one of them.

Fields. The seal holds the EIP's ``difficulty`` and ``beneficiary`` and, from ``extraData``, the checkpoint's signers
and the signature. The vote is the header's nonce, and the signer is its ``proposer``. See
chain/consensus/validators.py for how the block's hash commits to the signature.

Finality is by depth: a signer may sign on two branches, so any block can be reverted.

Sources: EIP-225 (Clique), with the names of its reference implementation, go-ethereum consensus/clique; EIP-3436 for
heads of equal difficulty, which EIP-225 leaves open and which have halted networks. Rule 3 follows Hyperledger
Besu (``CliqueHelpers``): the smallest distance from the signer's turn wins, while the EIP's text says the largest.

Simplifications: Signatures are Ed25519 instead of secp256k1, so a block names its signer. There are no vanity bytes.
The variant ``aura`` is in chain/consensus/aura.py.
"""

from collections.abc import Iterable
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta

from chain.consensus import aura
from chain.consensus.base import (
    Agent,
    CancelTimer,
    Effects,
    Finality,
    LocalView,
    Publish,
    Rules,
    SetTimer,
    Setup,
    Timed,
)
from chain.consensus.block_tree import BlockRecord
from chain.consensus.quorums import Quorum, compute_majority
from chain.consensus.signing_turns import SigningTurns
from chain.consensus.traits import Counted, Production, Traits
from chain.consensus.uptime import RunningAgent
from chain.consensus.validators import Agents, Holdings, Keyring, ProtocolContext, build_keyring, is_signed, sign_block
from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidScenario
from chain.ledger.block import EMPTY_NONCE, Block, set_nonce
from chain.ledger.context import StakeChange
from chain.rules_version import RULES_VERSION
from chain.units import DAY, MILLISECOND, SECOND, Address, Hash, NodeId, Span, TimeUs

DIFF_NOTURN: Final = 1
DIFF_INTURN: Final = 2
NONCE_AUTH: Final = b"\xff" * 8
NONCE_DROP: Final = EMPTY_NONCE
NOBODY: Final = Address(bytes(20))
"""The beneficiary of a block without a vote."""
SEAL_DOMAIN: Final = "clique-seal"
_SEAL: Final = "seal"


class ProofOfAuthorityParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for proof of authority."""

    protocol: str = "proof-of-authority"
    variant: Literal["clique", "aura"] = "clique"
    """The rules of Clique (EIP-225) or of Aura (OpenEthereum)."""
    interval: Span = Span(15 * SECOND)
    """Clique: minimum time between blocks (``BLOCK_PERIOD``). Aura: length of a step (``stepDuration``)."""
    signers: Annotated[int, Meta(ge=0, le=10_000)] = 0
    """Number of signers at the start, beginning with n00; 0 means every node with stake."""
    epoch_blocks: Annotated[int, Meta(ge=1, le=10**9)] = 30_000
    """Clique: number of blocks between checkpoints (``EPOCH_LENGTH``)."""
    wiggle: Span = Span(500 * MILLISECOND)
    """Clique: out of turn, a signer waits up to this long for each signer there is."""
    fork_choice: Literal["eip-3436", "first-seen"] = "eip-3436"
    """Clique: which of two heads with equal total difficulty counts. ``first-seen`` can halt the chain."""
    confirmations: Annotated[int, Meta(ge=1, le=10_000)] = 6
    """Clique: confirmations after which a block is called final by depth."""
    majority: Literal["half", "two-thirds"] = "half"
    """Aura: a block is final when more than this share of the signers has built on it."""
    watts_per_node: Annotated[int, Meta(ge=0, le=10**6)] = 100
    """Power of a running node, in watts."""

    def __post_init__(self) -> None:
        """Check the parameters. Raises InvalidScenario naming the key."""
        super().__post_init__()
        if not 0 <= self.wiggle <= DAY:
            raise InvalidScenario("consensus.wiggle", str(self.wiggle), '"0s" to "1d"', between=("0s", "1d"))


class CliqueSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Clique's part of the header (``consensus``)."""

    difficulty: int
    """2 in turn, 1 out of turn."""
    beneficiary: Annotated[Address, Meta(min_length=20, max_length=20)] = NOBODY
    """The account voted on. The header's nonce says whether to add or drop it."""
    signers: tuple[Annotated[Address, Meta(min_length=20, max_length=20)], ...] = ()
    """All signers in ascending order; empty except in checkpoints."""
    signature: bytes = b""
    """The signer's signature of the header without this field."""


# Voting on signers (EIP-225) ----------------------------------------------------------------------------------------


class SignerVote(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """A signer's pending vote on an account."""

    signer: Address
    beneficiary: Address
    authorize: bool


class Snapshot(msgspec.Struct, frozen=True, array_like=True):
    """Authorized signers and pending votes after a block."""

    number: int
    signers: tuple[Address, ...]
    """In ascending order."""
    recents: tuple[tuple[int, Address], ...] = ()
    """Height and signer of recent blocks, whose signers may not sign again yet."""
    votes: tuple[SignerVote, ...] = ()
    """Pending votes in the order they were cast. All votes on an account agree on whether to add or drop it."""

    @property
    def signer_limit(self) -> int:
        """Number of blocks of which a signer may sign one, and of votes that carry a proposal."""
        return len(self.signers) // 2 + 1

    @property
    def next_in_turn(self) -> Address:
        """The in-turn signer of the next block, even if it may not sign."""
        return self.signers[(self.number + 1) % len(self.signers)]

    def get_able(self) -> list[Address]:
        """Return the signers that may sign the next block."""
        barred = {signer for height, signer in self.recents if height > self.number + 1 - self.signer_limit}
        return [signer for signer in self.signers if signer not in barred]

    def get_difficulty(self, signer: Address) -> int:
        """Return the difficulty of the next block if signed by this signer: 2 in turn, 1 out of turn."""
        return DIFF_INTURN if signer == self.next_in_turn else DIFF_NOTURN

    def get_seen(self, signer: Address) -> int | None:
        """Return the height of the recent block that bars a signer from signing the next one, or None."""
        oldest = self.number + 1 - self.signer_limit
        return next((height for height, recent in self.recents if recent == signer and height > oldest), None)

    def may_sign(self, signer: Address) -> bool:
        """Return whether an account may sign the next block."""
        return signer in self.signers and self.get_seen(signer) is None

    def is_valid_vote(self, beneficiary: Address, authorize: bool) -> bool:
        """Return whether a vote would change the set: add a new signer or drop an existing one."""
        return (beneficiary in self.signers) != authorize


def check_signer(snapshot: Snapshot, signer: Address) -> None:
    """Raise InvalidBlock unless the signer may sign the next block. Rules: clique/signer, clique/recently-signed."""
    if signer not in snapshot.signers:
        message = f"{signer.hex()[:16]}… is none of the {len(snapshot.signers)} signers"
        raise InvalidBlock("clique/signer", message)
    seen = snapshot.get_seen(signer)
    if seen is not None:
        message = f"the signer of block {seen} may sign again from block {seen + snapshot.signer_limit} on"
        raise InvalidBlock("clique/recently-signed", message + f", not {snapshot.number + 1}")


def apply_vote(
    snapshot: Snapshot, signer: Address, beneficiary: Address, authorize: bool, epoch_blocks: int
) -> Snapshot:
    """Return the snapshot after a block with this signer and vote. Raises the errors of ``check_signer``.

    Only the account voted on can join or leave, even if fewer signers would now carry another proposal too.
    """
    check_signer(snapshot, signer)
    height = snapshot.number + 1
    carried_over = () if height % epoch_blocks == 0 else snapshot.votes
    votes = [vote for vote in carried_over if (vote.signer, vote.beneficiary) != (signer, beneficiary)]
    if snapshot.is_valid_vote(beneficiary, authorize):
        votes.append(SignerVote(signer, beneficiary, authorize))

    signers = snapshot.signers
    if sum(vote.beneficiary == beneficiary for vote in votes) >= snapshot.signer_limit:
        signers = tuple(sorted({*signers} ^ {beneficiary}))
        votes = [vote for vote in votes if vote.beneficiary != beneficiary and vote.signer in signers]

    remembered_blocks = min(len(signers), len(snapshot.signers)) // 2 + 1
    recents = (recent for recent in (*snapshot.recents, (height, signer)) if recent[0] > height - remembered_blocks)
    return Snapshot(height, signers, tuple(recents), tuple(votes))


# Blocks --------------------------------------------------------------------------------------------------------------


class CliqueState(msgspec.Struct, frozen=True, array_like=True):
    """The consensus state after a block."""

    snapshot: Snapshot
    time_us: TimeUs
    total_difficulty: int
    turn: int = 0
    """Number of blocks since the signer's turn: (height - index) mod N (EIP-3436, rule 3)."""
    hash: bytes = bytes(32)


class CliqueRules(Rules[CliqueState], Traits):
    """Checks signers, turns and votes. One object serves every node."""

    finality = Finality.DEPTH
    production = Production.IN_TURNS
    counted = Counted.BLOCKS
    may_idle = False
    counts_energy = True
    offers_reserves = True
    clock_tolerance_us = 0  # go-ethereum, ErrFutureBlock

    def __init__(
        self,
        parameters: ProofOfAuthorityParameters,
        keyring: Keyring,
        signers: list[Address],
        rules_version: int = RULES_VERSION,
    ) -> None:
        self.parameters = parameters
        self.keyring = keyring
        self.rules_version = rules_version
        self.signers = tuple(sorted(signers))
        self.indexes = {validator.account: validator.index for validator in keyring.validators}

    def genesis(self, block: Block) -> CliqueState:
        return CliqueState(
            snapshot=Snapshot(0, self.signers),
            time_us=TimeUs(block.header.time_us),
            total_difficulty=0,
            turn=0,
            hash=block.hash,
        )

    def check(self, parent: CliqueState, block: Block) -> None:
        header = block.header
        seal = decode(CliqueSeal, block.header.consensus)
        snapshot = parent.snapshot
        self._check_vote(snapshot, header.nonce, seal)
        if header.time_us < parent.time_us + self.parameters.interval:
            message = f"{header.time_us - parent.time_us} µs after its parent; the period is {self.parameters.interval}"
            raise InvalidBlock("clique/period", message)
        check_signer(snapshot, header.proposer)
        difficulty = snapshot.get_difficulty(header.proposer)
        if seal.difficulty != difficulty:
            raise InvalidBlock(
                "clique/difficulty", f"difficulty {seal.difficulty}; the signer's turn asks {difficulty}"
            )
        if not is_signed(header, seal, self.keyring, self.indexes.get(header.proposer, -1), SEAL_DOMAIN):
            message = f"{seal.signature.hex()[:16]}… is no signature of this header by {header.proposer.hex()[:16]}…"
            raise InvalidBlock("clique/signature", message)

    def _check_vote(self, snapshot: Snapshot, nonce: bytes, seal: CliqueSeal) -> None:
        number = snapshot.number + 1
        if nonce not in (NONCE_AUTH, NONCE_DROP):
            raise InvalidBlock(
                "clique/vote", f"nonce {nonce.hex()} is neither {NONCE_AUTH.hex()} nor {NONCE_DROP.hex()}"
            )
        if number % self.parameters.epoch_blocks:
            if seal.signers:
                message = f"{len(seal.signers)} signers listed in block {number}, which is no checkpoint"
                raise InvalidBlock("clique/extra-signers", message)
            return
        if seal.beneficiary != NOBODY or nonce != NONCE_DROP:
            message = f"checkpoint {number} votes on {seal.beneficiary.hex()[:16]}… with nonce {nonce.hex()}"
            raise InvalidBlock("clique/checkpoint-vote", message)
        if seal.signers != snapshot.signers:
            message = (
                f"checkpoint {number} lists {len(seal.signers)} signers, not the {len(snapshot.signers)} there are"
            )
            raise InvalidBlock("clique/checkpoint-signers", message)

    def apply(self, parent: CliqueState, block: Block, changes: tuple[StakeChange, ...] = ()) -> CliqueState:
        header = block.header
        seal = decode(CliqueSeal, block.header.consensus)
        before = parent.snapshot
        authorize = header.nonce == NONCE_AUTH
        after = apply_vote(
            snapshot=before,
            signer=header.proposer,
            beneficiary=seal.beneficiary,
            authorize=authorize,
            epoch_blocks=self.parameters.epoch_blocks,
        )
        turn = (after.number - before.signers.index(header.proposer)) % len(before.signers)
        total_difficulty = parent.total_difficulty + seal.difficulty
        return CliqueState(
            snapshot=after,
            time_us=TimeUs(header.time_us),
            total_difficulty=total_difficulty,
            turn=turn,
            hash=block.hash,
        )

    def weight(self, state: CliqueState) -> int:
        """Return the total difficulty. EIP-3436 adds tie-breakers: lowest height, smallest ``turn``, lowest hash."""
        if self.parameters.fork_choice == "first-seen":
            return state.total_difficulty
        weight = state.total_difficulty << 64 | ~state.snapshot.number & (1 << 64) - 1
        return weight << 272 | ((1 << 16) - 1 - state.turn) << 256 | ((1 << 256) - 1 - int.from_bytes(state.hash))

    def get_holdings(self, state: CliqueState, agents: Agents) -> Holdings:
        signers = [self.indexes[signer] for signer in state.snapshot.signers if signer in self.indexes]
        ones = (1,) * len(signers)
        return Holdings("signers", ones, 1, 2, is_reached_by_equal=False, nodes=self.keyring.get_nodes(signers))

    def get_quorum(self, total: int) -> Quorum:
        return Quorum(compute_majority(total), is_needed_for_blocks=True)

    def finalized(self, view: LocalView) -> BlockRecord:
        record = view.heaviest()
        return record.get_ancestor(record.height - max(0, self.parameters.confirmations - 1))

    def wakes_agents(self, parent: CliqueState, state: CliqueState) -> bool:
        return self.rules_version < 3  # from version 3 on, chain/consensus/signing_turns.py does

    def may_go_on(self, state: CliqueState, accounts: Iterable[Address]) -> bool:
        """Return whether one of some signers has a turn left. A minority doesn't stop at once."""
        return any(map(state.snapshot.may_sign, accounts))


class CliqueSigner(RunningAgent):
    """An honest node that signs whenever it is allowed to (EIP-225, "Authorization strategies")."""

    __slots__ = ("_armed", "index", "proposals", "rules")

    def __init__(self, rules: CliqueRules, index: int) -> None:
        self.rules = rules
        self.index = index
        self.proposals: dict[Address, bool] = {}
        """Accounts this node votes to add (True) or drop (False)."""
        self._armed = Hash(b"")  # the head it is waiting to build on
        super().__init__(rules.parameters.watts_per_node)

    @property
    def address(self) -> Address:
        """The account this node signs with."""
        return self.rules.keyring.validators[self.index].account

    def plan(self, view: LocalView) -> Effects:
        return self._arm(view, view.heaviest())

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        head = view.heaviest()
        is_early = view.now_us < head.state.time_us + self.rules.parameters.interval
        if self.rules.rules_version >= 5 and head is block and is_early:  # its clock is slow
            return self._arm(view, head)
        if self.rules.rules_version >= 3:  # SigningTurns wakes it once the wait is over
            return self._sign(view, head) if head is block else ()
        return () if head.hash == self._armed else self._arm(view, head)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        head = view.heaviest()
        return self._sign(view, head) if self.rules.rules_version < 3 or head.hash == self._armed else ()

    def on_refused(self, view: LocalView) -> Effects:
        """Try again after an interval. If no other signer may sign, no new head will ever wake this one."""
        return self._arm(view, view.heaviest(), pause_us=self.rules.parameters.interval)

    def _sign(self, view: LocalView, head: BlockRecord) -> Effects:
        snapshot: Snapshot = head.state.snapshot
        is_checkpoint = (snapshot.number + 1) % self.rules.parameters.epoch_blocks == 0
        beneficiary = NOBODY if is_checkpoint else self._choose_proposal(view, snapshot)
        seal = CliqueSeal(snapshot.get_difficulty(self.address), beneficiary, snapshot.signers if is_checkpoint else ())
        nonce = NONCE_AUTH if self.proposals.get(beneficiary) else NONCE_DROP
        block = set_nonce(view.build_block(head.hash, encode(seal)), nonce)
        return [Publish(sign_block(block, seal, self.rules.keyring, self.index, SEAL_DOMAIN))]

    def set_proposal(self, account: Address, authorize: bool | None) -> None:
        """Vote in this node's blocks to add (True) or drop (False) an account; None withdraws the proposal."""
        others = {candidate: vote for candidate, vote in self.proposals.items() if candidate != account}
        self.proposals = others if authorize is None else others | {account: authorize}

    def _arm(self, view: LocalView, head: BlockRecord, pause_us: int = 0) -> Effects:
        self._armed = head.hash
        parameters = self.rules.parameters
        snapshot: Snapshot = head.state.snapshot
        if not snapshot.may_sign(self.address):
            return [CancelTimer(_SEAL)]
        at_us = max(view.now_us + pause_us, head.state.time_us + parameters.interval)
        if snapshot.get_difficulty(self.address) == DIFF_NOTURN:
            at_us += view.draw_below(max(1, len(snapshot.signers) * parameters.wiggle), "wiggle")
        return [SetTimer(_SEAL, TimeUs(at_us))]

    def _choose_proposal(self, view: LocalView, snapshot: Snapshot) -> Address:
        valid = [
            candidate
            for candidate in sorted(self.proposals)
            if snapshot.is_valid_vote(candidate, self.proposals[candidate])
        ]
        return valid[view.draw_below(len(valid), "proposal")] if valid else NOBODY


def build(
    parameters: ProofOfAuthorityParameters, context: ProtocolContext
) -> Setup[CliqueState] | Setup[aura.AuraState]:
    """Return the rules and agents. Under Clique every node has one, since any node may be voted in."""
    count = min(parameters.signers, context.nodes)
    chosen = list(range(count)) if count else [node for node, stake in enumerate(context.stakes) if stake]
    if parameters.variant == "aura":
        nodes = [NodeId(node) for node in chosen]
        keyring = build_keyring(context, nodes, [1] * len(nodes))
        is_two_thirds = parameters.majority == "two-thirds"
        return aura.build(
            name=parameters.protocol,
            keyring=keyring,
            interval_us=parameters.interval,
            is_two_thirds=is_two_thirds,
            watts=parameters.watts_per_node,
        )
    nodes = [NodeId(node) for node in range(context.nodes)]
    keyring = build_keyring(context, nodes, [1] * len(nodes))
    rules = CliqueRules(parameters, keyring, [context.accounts[node] for node in chosen], context.rules_version)
    agents: dict[NodeId, Agent] = {node: CliqueSigner(rules, index) for index, node in enumerate(nodes)}
    turns = SigningTurns(rules.indexes, parameters.interval, parameters.wiggle) if context.rules_version >= 3 else None
    return Setup(name=parameters.protocol, rules=rules, agents=agents, depth=parameters.confirmations, ensemble=turns)
