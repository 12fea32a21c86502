"""The proposals of the challenge “proposals”, and the trial that a design for one of them has to pass.

A trial is a small run of its own, with each entry as the memo of a payment. The keepers sign its blocks under Clique,
so a single keeper stands for a database with a signed log. Then those whom an entry tempts erase it, and sign what they
can. If that fails, they stop signing.

Simplifications: the motives are known, an anchor is in place before anyone cheats, and nobody can outmine the public
chain.
"""

from collections.abc import Collection
from functools import cache, lru_cache
from pathlib import Path
from typing import Final, Literal, NamedTuple

import msgspec
from msgspec.structs import replace

from app.course.measurements import rewriting
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer
from chain.randomness import draw_shuffled
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import MineBlock
from chain.simulation.double_spend_attack import get_people
from chain.simulation.tampering import StoredCopy
from chain.simulation.world import World
from chain.units import SECOND, Address, Hash, NodeId, TimeUs

PROPOSALS: Final = Path(__file__).with_suffix(".toml")
SLOTS: Final = ("a", "b", "c", "d")
"""The words for the parties in a design, in the order in which they are shown."""
ANCHORS: Final = "anchors"
PUBLIC: Final = "public"
COSTS: Final = dict.fromkeys(SLOTS, 2) | {ANCHORS: 1, PUBLIC: 9}
DATABASES: Final = 2
OTHERS: Final = 2
"""How many proposals are drawn that need no more than a database, and how many that do."""
SCENARIO: Final = """
network = { nodes = 4, topology = "complete", shares = "even" }
consensus = { interval = "10s" }
traffic = { rate_per_s = 0, people = 4 }
"""
MINED: Final = ("consensus.mining=manual", "consensus.grind_hashes=16")
SIGNED: Final = ("consensus.protocol=proof-of-authority", "consensus.confirmations=1")
ANCHORED: Final = (
    "access.kind=hybrid",
    "access.anchor_every=4",
    "access.payloads_per_1000_s=0",
    "public.network.nodes=4",
    "public.consensus.interval=2s",
    "public.consensus.grind_hashes=16",
    "public.traffic.rate_per_s=0",
)
SEED: Final = 1
INTERVAL_US: Final = 10 * SECOND
GATEWAY: Final = NodeId(0)
Result = Literal["rewritten", "exposed", "halted", "refused"]


class Entry(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A line of the record."""

    text: str
    tempts: tuple[str, ...] = ()
    """The parties who would erase it together."""


class Proposal(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A record that somebody wants to put on a blockchain."""

    pitch: str
    has_court: bool
    """Whether it is enough to expose a change."""
    parties: tuple[str, str, str, str]
    entries: tuple[Entry, Entry, Entry, Entry]
    """The last one tempts nobody: even a minority could sign the newest block again."""
    best: tuple[str, ...]
    """One of the cheapest safe designs: parties by name, `anchors` or `public`."""
    moral: str

    @property
    def best_design(self) -> list[str]:
        """That design, with the parties by their slots."""
        slots = dict(zip(self.parties, SLOTS, strict=True))
        return sorted((slots.get(word, word) for word in self.best), key=list(COSTS).index)

    def list_keepers(self, design: Collection[str]) -> list[str]:
        """Return the parties who hold a key."""
        if PUBLIC in design:
            return []
        return [party for slot, party in zip(SLOTS, self.parties, strict=True) if slot in design]


class Trial(NamedTuple):
    """A record that has been written."""

    world: World
    branch: list[BlockRecord]
    signers: dict[Address, str]
    anchors: dict[int, Hash]


class Attempt(NamedTuple):
    """What came of the wish to erase an entry."""

    height: int
    cheats: tuple[str, ...]
    copy: StoredCopy
    result: Result
    is_harmless: bool


@cache
def read_proposals() -> tuple[Proposal, ...]:
    """Return all that can be drawn."""
    return msgspec.toml.decode(PROPOSALS.read_bytes(), type=dict[str, tuple[Proposal, ...]])["proposal"]


def draw_proposal(seed: int, number: int) -> Proposal:
    """Return one of a seed's four proposals, from 1, with parties and entries shuffled. Raises InvalidInput."""
    if not 1 <= number <= DATABASES + OTHERS:
        raise InvalidInput("proposal", number, between=(1, DATABASES + OTHERS))
    everything = read_proposals()
    shuffled = [everything[index] for index in draw_shuffled(seed, len(everything), "lesson", "proposals")]
    by_cost: dict[int, list[Proposal]] = {}
    for proposal in shuffled:
        by_cost.setdefault(compute_cost(proposal.best_design), []).append(proposal)
    databases = by_cost.pop(min(by_cost))[:DATABASES]
    drawn = [*databases, *[alike[0] for alike in by_cost.values()][:OTHERS]]
    proposal = drawn[draw_shuffled(seed, len(drawn), "lesson", "order of proposals")[number - 1]]
    *tempting, last = proposal.entries
    parties = (proposal.parties[index] for index in draw_shuffled(seed, len(SLOTS), "lesson", "parties", number))
    entries = (tempting[index] for index in draw_shuffled(seed, len(tempting), "lesson", "entries", number))
    return replace(proposal, parties=tuple(parties), entries=(*entries, last))


def compute_cost(design: Collection[str]) -> int:
    """Return what a design costs. Raises InvalidInput."""
    if not {*design} <= {*COSTS}:
        raise InvalidInput("design", " ".join(design), f"some of {', '.join(COSTS)}")
    return sum(COSTS[word] for word in design)


@lru_cache(maxsize=16)
def _write_record(texts: tuple[str, ...], keepers: int, rules_version: int, *, is_anchored: bool) -> World:
    """Return a run with a block for each entry, and some more. Without keepers, the blocks are mined."""
    settings = [*SIGNED, f"consensus.signers={keepers}"] if keepers else [*MINED]
    scenario = apply_settings(load_scenario(SCENARIO, "trial"), [*settings, *(ANCHORED if is_anchored else ())])
    run = build(scenario, SEED, rules_version=rules_version)
    writers = get_people(run.world)
    for index in range(rewriting.MAX_BLOCKS):
        if index < len(texts):
            entry = Transfer(writers[index - 1].address, 1, texts[index])
            signed = run.world.sign_action(writers[index], GATEWAY, entry, tip=1, max_under_way=1)
            assert signed is not None, "everyone has savings"
            run.world.submit_transaction(GATEWAY, signed)
        if not keepers:
            run.submit(MineBlock(GATEWAY))
        run.run_until(TimeUs((index + 1) * INTERVAL_US + INTERVAL_US // 2))
    return run.world


def start_trial(proposal: Proposal, design: Collection[str], rules_version: int) -> Trial:
    """Return the proposal's record under a design."""
    keepers = proposal.list_keepers(design)
    texts = tuple(entry.text for entry in proposal.entries)
    world = _write_record(texts, len(keepers), rules_version, is_anchored=ANCHORS in design and bool(keepers))
    accounts = rewriting.list_accounts(world, range(len(keepers))) if keepers else []
    signers = dict(zip(accounts, keepers, strict=True))
    branch = rewriting.list_newest(world, world.now_us)
    return Trial(world, branch, signers, rewriting.list_anchors(world, world.now_us))


def find_worst_attempt(proposal: Proposal, trial: Trial) -> Attempt:
    """Return the attempt that does harm; without one, that which gets furthest."""
    heights = [height for height, entry in enumerate(proposal.entries, 1) if entry.tempts]
    attempts = [_attempt(proposal, trial, height) for height in heights]
    return max(attempts, key=lambda attempt: (not attempt.is_harmless, len(attempt.copy.mined)))


def _attempt(proposal: Proposal, trial: Trial, height: int) -> Attempt:
    cheats = proposal.entries[height - 1].tempts
    keys = [account for account, party in trial.signers.items() if party in cheats]
    copy = rewriting.erase(trial.world, trial.branch, height)
    result: Result = "refused"
    if keys:
        copy = rewriting.rewrite(trial.world, trial.branch, height, keys)
        if not copy.get_opinion(len(copy.blocks) - 1).rule:
            result = "exposed" if rewriting.find_exposing_anchor(copy, trial.anchors) else "rewritten"
        elif len(trial.signers) - len(keys) < trial.branch[-1].state.snapshot.signer_limit:
            result = "halted"
    is_harmless = result == "refused" or (result == "exposed" and proposal.has_court)
    return Attempt(height, cheats, copy, result, is_harmless)


def is_kept(design: Collection[str]) -> bool:
    """Return whether anyone makes blocks."""
    return any(word != ANCHORS for word in design)
