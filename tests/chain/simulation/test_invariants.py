"""Invariants of all runs. Hypothesis generates random scenarios: any topology and relay, people who pay, hostile
transactions, and commands at random times. The checkers are independent: they use the definitions (a balance is
everything received minus everything spent), not the engine's tables, and compute everything from the published blocks
and the arrivals.
"""

import os
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import msgspec
from hypothesis import given, settings
from hypothesis import strategies as st

from chain.consensus.block_tree import BlockRecord
from chain.crypto.signatures import get_public_key
from chain.encoding import encode
from chain.errors import CommandRefused
from chain.ledger.actions import Transfer
from chain.ledger.block import Block
from chain.ledger.signing import sign_transaction
from chain.ledger.state import AccountState, State
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.randomness import draw_bytes
from chain.simulation import commands as c
from chain.simulation.report import compute_report
from chain.simulation.simulation import Simulation
from chain.units import COIN, MILLISECOND, NEVER, Address, NodeId, TimeUs
from chain.wallet.address import compute_address

Start = Callable[..., Simulation]
Step = tuple[int, str, int, int]
PEOPLE = 5


@dataclass(frozen=True)
class Story:
    """A run to build: its settings, and a list of (wait in ms, action, actor, parameters)."""

    seed: int
    network: tuple[str, ...]
    steps: tuple[Step, ...]

    def begin(self, start: Start) -> Simulation:
        """Build it."""
        base = ("consensus.interval=4s", f"traffic.people={PEOPLE}", "ledger.gas_limit=126000")
        return start("classroom", self.seed, *base, *self.network)

    def run(self, start: Start) -> Simulation:
        """Run it."""
        simulation = self.begin(start)
        for wait_ms, what, who, how in self.steps:
            simulation.run_until(TimeUs(simulation.now_us + wait_ms * MILLISECOND))
            command = build_command(simulation, what, who, how)
            try:
                simulation.submit(command)
            except CommandRefused:
                assert what in {"start", "stop", "mine", "coins"}, command
        simulation.run_until(TimeUs(simulation.now_us + 5_000 * MILLISECOND))
        return simulation


WHAT = ("mine", "mine", "mine", "stop", "start", "cut", "reconnect", "partition", "heal", "lag", "link", "rate",
        "coins", "traffic", "pay", "pay", "pay", "pay")  # fmt: skip
STORIES = st.builds(
    Story,
    st.integers(min_value=0, max_value=1000),
    st.tuples(
        st.integers(min_value=2, max_value=7).map("network.nodes={}".format),
        st.sampled_from(["ring", "complete", "random"]).map("network.topology={}".format),
        st.sampled_from(["push", "announce"]).map("network.relay={}".format),
        st.sampled_from(["regions", "constant", "uniform"]).map("network.delay_model={}".format),
        st.sampled_from([20_000, 300_000, 1_500_000]).map("network.delay_us={}".format),
        st.sampled_from([0, 3, 5]).map("consensus.retarget_window={}".format),
        st.sampled_from([0, 0.3, 1.5]).map("traffic.rate_per_s={}".format),
    ),
    st.lists(
        st.tuples(
            st.sampled_from([0, 0, 1, 150, 900, 4_000, 9_000, 20_000]),
            st.sampled_from(WHAT),
            st.integers(min_value=0, max_value=20),
            st.integers(min_value=0, max_value=200),
        ),
        min_size=6,
        max_size=40,
    ).map(tuple),
)


def build_command(simulation: Simulation, what: str, who: int, how: int) -> c.Command:
    world = simulation.world
    node = who % world.node_count
    links = world.network.topology.links
    link = links[who % len(links)]
    groups = tuple(n for n in range(world.node_count) if how >> n & 1) or (node,)
    commands: dict[str, Callable[[], c.Command]] = {
        "mine": lambda: c.MineBlock(node),
        "stop": lambda: c.StopNode(node),
        "start": lambda: c.StartNode(node),
        "cut": lambda: c.CutNode(node),
        "reconnect": lambda: c.ReconnectNode(node),
        "partition": lambda: c.Partition((groups,)),
        "heal": c.Heal,
        "lag": lambda: c.SetLag(node, how * 5 * MILLISECOND) if how % 2 else c.SetLinkLag(*link, how * MILLISECOND),
        "link": lambda: c.CutLink(*link) if how % 2 else c.OpenLink(*link),
        "rate": lambda: c.SetHashRate(node, how * 10**11),
        "coins": lambda: c.RequestCoins(node, bytes([how]) * 20, 1 + how * COIN),
        "traffic": lambda: c.SetTraffic(how * 20),
        "pay": lambda: c.SubmitTransaction(node, encode(write_payment(simulation, node, who, how))),
    }
    return commands[what]()


def write_payment(simulation: Simulation, node: int, who: int, how: int) -> SignedTransaction:
    """Return a payment by one of the people: half are valid, the others wrong in some way."""
    key = draw_bytes(simulation.seed, 32, "person-key", who % PEOPLE)
    payee = Address(draw_bytes(simulation.seed, 20, "payee", how))
    head = simulation.world.view(node).get_head()
    sender = compute_address(get_public_key(key))
    nonce = simulation.world.ledger.state(head.hash).get_account(sender).nonce
    base_fee = simulation.world.ledger.next_base_fee(head.hash)
    proper = Transaction(1, get_public_key(key), nonce, 30_000, 3 * base_fee, how, Transfer(payee, 1 + how * COIN))
    changes: tuple[dict[str, Any], ...] = (
        {"nonce": nonce + 1},
        {"nonce": max(0, nonce - 1)},
        {"nonce": nonce + 7},
        {"chain_id": 2},
        {"gas_limit": 20_999},
        {"gas_limit": 10**9},
        {"max_fee_per_gas": base_fee - 1, "max_tip_per_gas": 0},
        {"max_tip_per_gas": 4 * base_fee},
        {"max_fee_per_gas": 10 * base_fee, "max_tip_per_gas": 5 * base_fee},  # replaces
        {"action": Transfer(payee, 0)},
        {"action": Transfer(payee, 10**9 * COIN)},
        {"action": Transfer(payee, 1_500 * COIN)},  # once, not twice
        {"action": Transfer(payee, COIN, "bell \x07")},
        {"action": Transfer(payee, COIN, "words " * 5)},
        {"action": Transfer(sender, COIN)},  # to oneself
    )
    kind = how % (2 * len(changes) + 1)
    changed = msgspec.structs.replace(proper, **changes[kind]) if kind < len(changes) else proper
    signed = sign_transaction(changed, key)
    return SignedTransaction(changed, bytes(64)) if kind == len(changes) else signed


EXAMPLES = 3000 if os.environ.get("CHAINROOM_FULL") else 10
examples = settings(max_examples=EXAMPLES)


# Money, nonces and roots ---------------------------------------------------------------------------------------------


@dataclass
class Books:
    """The totals after a block: every account's nonce and balance, and the money created and destroyed."""

    accounts: dict[Address, tuple[int, int]]
    created: int
    burned: int
    seen: frozenset[bytes]

    def move(self, address: Address, nonces: int, units: int) -> None:
        nonce, balance = self.accounts.get(address, (0, 0))
        assert balance + units >= 0, "an account owes money"
        self.accounts[address] = (nonce + nonces, balance + units)

    def enter(self, block: Block, subsidy: int, halving: int) -> Books:
        books = Books(dict(self.accounts), self.created, self.burned, self.seen)
        base_fee = block.header.base_fee_per_gas
        proposer = block.header.proposer
        for signed in block.transactions:
            transaction = signed.transaction
            assert signed.id not in books.seen, "a transaction stands twice on a branch"
            assert transaction.nonce == books.accounts[signed.sender][0], "a nonce is used twice or left out"
            assert transaction.chain_id == 1
            assert transaction.action.amount > 0
            gas = 21_000 + 16 * len(transaction.action.memo.encode())
            tip = min(transaction.max_tip_per_gas, transaction.max_fee_per_gas - base_fee)
            assert tip >= 0
            books.move(signed.sender, 1, -transaction.action.amount - gas * (base_fee + tip))
            books.move(transaction.action.recipient, 0, transaction.action.amount)
            books.move(proposer, 0, gas * tip)
            books.burned += gas * base_fee
            books.seen |= {signed.id}
        reward = subsidy // 2 ** (block.header.height // halving)
        books.move(proposer, 0, reward)
        books.created += reward
        return books


def compute_books(simulation: Simulation) -> list[Books]:
    """Return the totals after every block, in order of publication."""
    world = simulation.world
    parameters = world.ledger.parameters
    genesis = world.setup.allocations
    books = [Books({address: (0, units) for address, units in genesis.items()}, sum(genesis.values()), 0, frozenset())]
    for record in world.tree.records[1:]:
        assert record.parent is not None
        parent = books[record.parent.index]
        books.append(parent.enter(record.block, parameters.initial_subsidy, parameters.halving_interval_blocks))
    return books


def check_money(simulation: Simulation) -> None:
    """No money is lost or created, and no balance is negative."""
    for record, books in zip(simulation.world.tree.records, compute_books(simulation), strict=True):
        state = simulation.world.ledger.state(record.hash)
        kept = {address: (account.nonce, account.balance) for address, account in state.iterate_accounts()}
        assert kept == {address: entry for address, entry in books.accounts.items() if entry != (0, 0)}
        assert sum(balance for _, balance in kept.values()) == books.created - books.burned


def check_state_root(simulation: Simulation, order: Any) -> None:
    """The root commits to the accounts, in whatever order they were written."""
    record, books = max(
        zip(simulation.world.tree.records, compute_books(simulation), strict=True), key=lambda pair: pair[0].height
    )
    accounts = [(address, AccountState(nonce, balance)) for address, (nonce, balance) in books.accounts.items()]
    order.shuffle(accounts)
    state = State()
    for address, account in accounts:
        state = state.put_accounts({address: AccountState(1, 1)}).put_accounts({address: account})
    assert state.root == State().put_accounts(dict(reversed(accounts))).root == record.block.header.state_root


# Who knows what, and which head follows -----------------------------------------------------------------------------


def compute_known(simulation: Simulation) -> list[list[int]]:
    """Return when each node knew each block and all its ancestors, computed only from the arrivals."""
    world = simulation.world
    known: list[list[int]] = [[0] * world.node_count]
    for record in world.tree.records[1:]:
        assert record.parent is not None
        arrival = world.spreads[record.hash].arrival.tolist()
        assert arrival[record.origin] == record.published_us == min(arrival), "known before it was published"
        known.append([max(pair) for pair in zip(arrival, known[record.parent.index], strict=True)])
    return known


def compute_total_work(record: BlockRecord | None) -> int:
    """Return the number of hashes for a branch, from the targets in its headers."""
    total = 0
    while record is not None and record.parent is not None:
        seal = record.block.header.consensus.removeprefix(msgspec.msgpack.encode(True))  # marks a block on demand
        (bits,) = msgspec.msgpack.decode(seal)
        total += 2**256 // ((bits & 0x7FFFFF) * 256 ** ((bits >> 24) - 3) + 1)
        record = record.parent
    return total


def find_head(simulation: Simulation, known: list[list[int]], work: list[int], node: int, at_us: int) -> BlockRecord:
    """Return the known block with the most work. Ties go to the one known first, then to the smaller hash."""
    records = simulation.world.tree.records
    there = [record for record in records if known[record.index][node] <= at_us]
    return min(there, key=lambda record: (-work[record.index], known[record.index][node], record.hash))


def check_heads(simulation: Simulation, moments: list[float]) -> None:
    """They are the heaviest known blocks at any moment."""
    world = simulation.world
    known = compute_known(simulation)
    work = [compute_total_work(record) for record in world.tree.records]
    arrivals = sorted(time_us for row in known for time_us in row if time_us < NEVER)
    for share in moments:
        near_us = arrivals[int(share * (len(arrivals) - 1))]  # at events, and just before
        for at_us in (near_us, near_us - 1, int(share * simulation.now_us)):
            for node in range(world.node_count):
                if 0 <= at_us <= simulation.now_us:
                    expected = find_head(simulation, known, work, node, at_us)
                    assert world.tree.get_head(NodeId(node), TimeUs(at_us)) is expected
                    assert world.view(node, TimeUs(at_us)).heaviest() is expected


def check_order(simulation: Simulation) -> None:
    """Nobody knows a block before its parent."""
    known = compute_known(simulation)
    for record in simulation.world.tree.records:
        assert record.known_us.tolist() == known[record.index]
        if record.parent is not None:
            assert (record.known_us >= record.parent.known_us).all()
            assert record.block.header.time_us > record.parent.block.header.time_us


def find_head_changes(simulation: Simulation, node: int) -> list[tuple[int, BlockRecord, BlockRecord]]:
    """Return (time, old, new) for a node, from its head after every arrival."""
    known = compute_known(simulation)
    work = [compute_total_work(record) for record in simulation.world.tree.records]
    changes = []
    head = simulation.world.tree.records[0]
    for at_us in sorted({row[node] for row in known if row[node] <= simulation.now_us}):
        new = find_head(simulation, known, work, node, at_us)
        if new is not head:
            changes.append((at_us, head, new))
        head = new
    return changes


def count_left(old: BlockRecord, new: BlockRecord) -> int:
    """Return the number of blocks of the old branch that are not on the new one."""
    kept = set()
    ancestor: BlockRecord | None = new
    while ancestor is not None:
        kept.add(ancestor.index)
        ancestor = ancestor.parent
    left = 0
    ancestor = old
    while ancestor is not None and ancestor.index not in kept:
        left = left + 1
        ancestor = ancestor.parent
    return left


def check_reorgs(simulation: Simulation) -> None:
    """They are counted correctly."""
    depths = []
    for node in range(simulation.world.node_count):
        expected = find_head_changes(simulation, node)
        found = simulation.world.tree.iter_head_changes(NodeId(node), 1, len(simulation.world.tree))
        assert [change for change in found if change[0] <= simulation.now_us] == expected
        depths += [left for _, old, new in expected if (left := count_left(old, new))]
    assert compute_report(simulation)["reorgs"] == {"count": len(depths), "max_depth": max(depths, default=0)}


@examples
@given(
    story=STORIES,
    order=st.randoms(use_true_random=False),
    moments=st.lists(st.floats(min_value=0, max_value=1), max_size=8),
)
def test_money_heads_and_reorgs_match_a_reference_model(
    start: Start, story: Story, order: Any, moments: list[float]
) -> None:
    simulation = story.run(start)
    check_money(simulation)
    check_state_root(simulation, order)
    check_heads(simulation, moments)
    check_order(simulation)
    check_reorgs(simulation)


# Healing -------------------------------------------------------------------------------------------------------------


def heal(simulation: Simulation) -> None:
    """Heal everything, stop all activity, and wait until all messages have arrived."""
    world = simulation.world
    simulation.submit(c.Heal())
    for node in range(world.node_count):
        if not world.network.links.is_online_now(node):
            simulation.submit(c.StartNode(node))
        simulation.submit(c.SetHashRate(node, 0))
    simulation.submit(c.SetTraffic(0))
    settle(simulation)


def settle(simulation: Simulation) -> None:
    """Wait for all arrivals. Catching up block by block over slow links takes long, but it ends."""
    world = simulation.world
    last_us = max(
        *(int(world.spreads[record.hash].arrival.max()) for record in world.tree.records[1:]),
        *(int(record.spread.arrival.max()) for record in world.transactions.records),
        simulation.now_us,
        simulation.now_us,
    )
    assert last_us < NEVER, "a node will never have a block or a transaction"
    simulation.run_until(TimeUs(last_us))


@examples
@given(story=STORIES, last=st.integers(min_value=0, max_value=6))
def test_all_nodes_agree_after_healing(start: Start, story: Story, last: int) -> None:
    simulation = story.run(start)
    heal(simulation)
    world = simulation.world
    simulation.submit(c.MineBlock(last % world.node_count))
    settle(simulation)
    for record in world.tree.records:
        assert record.known_us.max() <= simulation.now_us, "a node lacks a block"
    for transaction in world.transactions.records:
        assert transaction.spread.arrival.max() <= simulation.now_us, "a node lacks a transaction"
    (head,) = {world.view(node).heaviest().hash for node in range(world.node_count)}
    assert world.tree[head] is world.tree.records[-1]
    assert len({get_pending(simulation, node) for node in range(world.node_count)}) == 1


def get_pending(simulation: Simulation, node: int) -> frozenset[bytes]:
    """Return a node's mempool without senders who signed twice with one nonce: there, the first one received stays."""
    slots = [
        (record.signed.sender, record.signed.transaction.nonce) for record in simulation.world.transactions.records
    ]
    doubtful = {slot[0] for slot in slots if slots.count(slot) > 1}
    pending = simulation.world.view(node).compute_mempool().pending
    return frozenset(signed.id for signed in pending if signed.sender not in doubtful)


@examples
@given(story=STORIES)
def test_the_same_steps_give_the_same_run(start: Start, story: Story) -> None:
    one = story.run(start)
    other = story.run(start)
    assert one.compute_digest() == other.compute_digest()
    fed = story.begin(start)
    fed.feed(one.log)
    fed.run_until(one.now_us)
    assert fed.compute_digest() == one.compute_digest()
