"""The race for the next block at a point in time: each miner's latest try, and the latest winners.

The engine draws when a miner finds a block, and computes hashes only then (chain/consensus/proof_of_work.py). The tries
in between are computed here, for the rows that are looked at. A miner's candidate is the valid block without payments
that it could build when it learned of its head. Its nonce counts up at the miner's hash rate, divided by the factor by
which the real target is easier. Nonces that would win are left out, since the run says that none did.
"""

from collections.abc import Collection
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from app.base.commands import name_key
from app.base.formatting import FULL_CELLS, format_count, format_hashes, format_span, name_maker, name_node, plural
from app.base.glyphs import RIVAL
from app.base.models import Explanation, NamedValue
from app.run.blocks.heads import get_canonical, get_node_head, name_block
from app.run.cache import per_world
from app.run.faults.byzantine import list_dishonest
from app.run.faults.liveness import Liveness, get_interval_us
from app.run.protocols.board import Board
from app.run.protocols.presentation import get_hash_rate, get_presentation
from app.views.explorer.block import count_real_work
from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingRules
from chain.encoding import encode
from chain.ledger.block import NONCE_BYTES, Header
from chain.simulation.payees import find_payee, get_paid_account
from chain.simulation.world import World
from chain.units import SECOND, Address, NodeId, TimeUs

MAX_CANDIDATES: Final = 256
"""That are kept: those of a few screens full of miners."""
MAX_LEFT_OUT: Final = 64
"""Winning nonces in a row, after which the target is taken to be too easy for a try that loses."""
WINNING_SHARE: Final = 5
"""A miner's row keeps its winning try for this part of the interval between blocks."""
DIGITS_IN_A_ROW: Final = 32
Status = Literal["too high", "won", "off", "waits", "not allowed", "dishonest", "at work"]


class Candidate(NamedTuple):
    """A block that a miner works on."""

    header: Header
    target: int
    """What its real hash must not exceed."""
    work: int
    """The difficulty: how many simulated hashes it takes on average."""

    @property
    def real_work(self) -> int:
        """How many real hashes it takes on average."""
        return count_real_work(self.target)


class MinerRow(NamedTuple):
    """A miner, and what it has done last."""

    node: int
    name: str
    share: float
    """Of the hash rate that is running."""
    status: Status
    block: str = ""
    """The name of the block that it works on, or has found."""
    header: Header | None = None
    """Its latest try."""
    is_own: bool = False
    """Whether that block pays the user."""


_candidates = per_world(dict[tuple[int, int, int, Address], Candidate])


def has_race(world: World) -> bool:
    """Return whether blocks are mined."""
    return world.consensus.traits.production.is_mined


def _get_candidate(world: World, node: int, head: BlockRecord, since_us: int, paid: Address) -> Candidate:
    known = _candidates(world)
    key = (node, head.index, since_us, paid)
    if key not in known:
        if len(known) >= MAX_CANDIDATES:
            known.clear()
        known[key] = _build_candidate(world, node, head, since_us, paid)
    return known[key]


def _build_candidate(world: World, node: int, head: BlockRecord, since_us: int, paid: Address) -> Candidate:
    rules = world.consensus.rules
    assert isinstance(rules, HashingRules)
    seal = rules.build_seal(head.state, since_us)
    block = world.view(NodeId(node), TimeUs(since_us)).build_block(head.hash, seal, is_empty=True, proposer=paid)
    state = rules.apply(head.state, block, ())
    presentation = get_presentation(world)
    return Candidate(block.header, presentation.get_target(rules, state), presentation.get_work(state))


class Race:
    """The miners at a time, largest first. Nothing is hashed until a row is asked for.

    A miner that pays one of the user's ``accounts`` comes before all others, so that it is in view.
    """

    def __init__(self, world: World, at_us: TimeUs, accounts: Collection[Address] = ()) -> None:
        self.world = world
        self.at_us = at_us
        self._accounts = accounts
        payee = find_payee(world, at_us)
        self.own_miner = payee.node if payee is not None and payee.address in accounts else None
        rates = ((int(node), get_hash_rate(world, node, at_us)) for node in world.consensus.agents)
        self._rates = {node: rate for node, rate in rates if rate}
        self.miners = sorted(self._rates, key=lambda node: (node != self.own_miner, -self._rates[node], node))
        self._running = self._rates.keys() & world.network.links.get_online(at_us).tolist()
        self._total = sum(self._rates[node] for node in self._running)
        self.largest_share = max((self._rates[node] / self._total for node in self._running), default=0)
        self._dishonest = set(list_dishonest(world, at_us))
        self._interval_us = get_interval_us(world)
        self._head = get_canonical(world, at_us)
        self.next = _get_candidate(world, 0, self._head, self._head.published_us, get_paid_account(world, 0, at_us))
        """A block on the canonical chain, for its target and difficulty."""

    def build_row(self, node: int) -> MinerRow:
        """Return what a miner is doing."""
        world = self.world
        name = name_node(world, node)
        if node not in self._running:
            return MinerRow(node, name, 0, "off", is_own=node == self.own_miner)
        row = MinerRow(node, name, self._rates[node] / self._total, "at work", is_own=node == self.own_miner)
        if node in self._dishonest:  # it may be mining on blocks that it keeps secret
            return row._replace(status="dishonest")
        head = get_node_head(world, node, self.at_us)
        if head.height and head.origin == node and self._is_new(head):
            return self._build_winner(head)
        if not world.view(NodeId(node), self.at_us).may_propose():
            return row._replace(status="not allowed")
        is_canonical = self._head.get_ancestor(head.height) is head
        row = row._replace(block=f"#{head.height + 1}{'' if is_canonical else RIVAL}")
        if self._interval_us is None:
            return row._replace(status="waits")
        header = self._find_try(node, head)
        return row if header is None else row._replace(status="too high", header=header)

    def _is_new(self, record: BlockRecord) -> bool:
        if self._interval_us is None:
            return record is self._head
        return self.at_us - record.published_us < self._interval_us // WINNING_SHARE

    def _find_try(self, node: int, head: BlockRecord) -> Header | None:
        """Return a miner's latest try; None if the target lets none lose."""
        since_us = max(head.published_us, head.get_known_us(NodeId(node)))
        candidate = _get_candidate(self.world, node, head, since_us, get_paid_account(self.world, node, self.at_us))
        hashes = self._rates[node] * (self.at_us - since_us) // SECOND
        count = hashes * candidate.real_work // candidate.work
        target = max(candidate.target, self.next.target)  # the latter is on the screen
        nonces = range(count, count + MAX_LEFT_OUT)
        tries = (replace(candidate.header, nonce=(nonce % 256**NONCE_BYTES).to_bytes(NONCE_BYTES)) for nonce in nonces)
        return next((header for header in tries if int.from_bytes(header.hash) > target), None)

    def list_winners(self, most: int) -> list[MinerRow]:
        """Return who has found the latest blocks, newest first."""
        published = self.world.tree.count_published(self.at_us)
        records = self.world.tree.records[max(1, published - most) : published]
        return [self._build_winner(record) for record in reversed(records)]

    def _build_winner(self, record: BlockRecord) -> MinerRow:
        node = record.origin
        return MinerRow(
            node=node,
            name=name_maker(self.world, record),
            share=self._rates[node] / self._total if node in self._running else 0,
            status="won",
            block=name_block(self.world, record, self.at_us),
            header=record.block.header,
            is_own=record.block.header.proposer in self._accounts,
        )

    def describe_state(self) -> str:
        """Return how many miners are running, and the age of the newest block."""
        if not self._running:
            return "no miner is running"
        if self._interval_us is None:
            return "manual mining"
        waited = format_span(self.at_us - self._head.published_us)
        return f"{plural(len(self._running), 'miner')} running · {waited} since #{self._head.height}"

    def describe_scale(self) -> str:
        """Return what leads to a block, and how the real hashes relate to the simulated ones."""
        if self._interval_us is None:
            lead = f"Nobody mines until you press {name_key('do.mine')}, which lets the selected miner find a block."
        elif self._running:
            lead = (
                f"Any attempt can win, and near misses don't count. The total rate is {format_hashes(self._total)}/s."
            )
        else:
            lead = "No block will be found until a miner is running again."
        real = self.next.real_work
        simulated = f"A simulated block takes about {format_hashes(self.next.work)} of work"
        if real == 1:
            return f"{lead} {simulated}, but this run skips the work and accepts any hash."
        if real >= self.next.work:
            return f"{lead} The hashes are real, and one in {format_count(real)} meets the target."
        easier = f"These hashes are real, but use an easier target: 1 in {format_count(real)} meets it."
        return f"{lead} {simulated}. {easier}"


_REASONS: Final[dict[Status, str]] = {
    "too high": (
        "This hash is above the target, so the miner tries the next nonce. The header belongs to a valid block "
        "without payments. The simulation decides at random when each miner wins, and only then adds the payments and "
        "searches for the block's actual nonce. Nonces that would have won earlier are not shown."
    ),
    "won": (
        "This is the block's own hash, and it meets the target. The simulation chose the winning moment at random, "
        "based on the miner's hash rate. It then added the payments and searched for this nonce, starting at zero. "
        "That search takes no simulated time, so the nonce can be far ahead of the other miners', especially after "
        "“Mine now”."
    ),
    "off": "This node is switched off, so it isn't mining.",
    "waits": "In this run, a block is mined only when you ask for one.",
    "not allowed": "This node doesn't have permission to make blocks.",
    "dishonest": "This miner is breaking the rules and may be working on blocks that nobody else has seen.",
    "at work": "In this run, any hash meets the target, so no attempt fails. The winner is chosen at random.",
}


def explain_row(row: MinerRow) -> Explanation:
    """Return why a row is as it is, with all that it takes to compute its hash again."""
    numbers = []
    if row.header is not None:
        for label, data in (("hash", row.header.hash), ("of the header", encode(row.header))):
            digits = data.hex()
            starts = range(0, len(digits), DIGITS_IN_A_ROW)
            numbers += [("" if start else label, digits[start : start + DIGITS_IN_A_ROW]) for start in starts]
        numbers.append(("nonce", f"{int.from_bytes(row.header.nonce)}, its last {NONCE_BYTES} bytes"))
    return Explanation(f"{row.name}: {row.status}", "proof-of-work/target", tuple(numbers), _REASONS[row.status])


def describe_turn(world: World, at_us: TimeUs) -> tuple[str, tuple[NamedValue, ...]]:
    """Return how the next block comes about without a race, and what the Consensus page says about whose turn it is."""
    presentation = get_presentation(world)
    rule = presentation.explained["proposer"][1]
    more = f"Press {name_key('go.consensus')} to watch this on the Consensus page."
    sentence = f"{presentation.title} has no mining race to show. {rule} {more}"
    node = Liveness(world, at_us, get_canonical(world, at_us)).find_strongest()
    if node is None:
        return sentence, ()
    board = Board(world, at_us, node, presentation.title, presentation.explained)
    presentation.draw(board)
    viewer = NamedValue("viewer", "as seen by", board.viewer, "muted", whole=name_node(world, node, FULL_CELLS))
    return sentence, (*(field for field in board.fields if field.label in presentation.wording.turn), viewer)
