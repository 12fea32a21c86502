"""GHOST: Ethereum's difficulty, uncles and their rewards, the heaviest subtree, and runs at short intervals."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from fractions import Fraction
from importlib.resources import files
from typing import Any

import msgspec
import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.consensus.block_tree import BlockRecord, BlockTree
from chain.consensus.fork_choice import choose_ghost_head
from chain.consensus.ghost import (
    MIN_DIFFICULTY,
    GhostParameters,
    GhostRules,
    GhostSeal,
    GhostState,
    Uncle,
    compute_difficulty,
)
from chain.consensus.mining import decode_seal
from chain.crypto.hashing import digest
from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidScenario
from chain.ledger.block import Block, set_nonce
from chain.ledger.context import Reward
from chain.ledger.ledger import Ledger
from chain.ledger.parameters import LedgerParameters
from chain.node.view import NodeView
from chain.randomness import draw_exponential
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import Heal, MineBlock, Partition, SetHashRate, StopNode
from chain.simulation.report import compute_report
from chain.simulation.simulation import Simulation
from chain.units import COIN, HOUR, MINUTE, NEVER, SECOND, Address, Hash, NodeId, Span, TimeUs
from tests.helpers.shared_vectors import with_vectors

HASH_RATE_PER_S = 10**6
ANNA = Address(b"a" * 20)
BEN = Address(b"b" * 20)


# Difficulty -----------------------------------------------------------------------------------------------------------


PUBLISHED = [
    ("homestead", 100000, "7685953577214323730", 1, False, "7689706484234447911"),
    ("homestead", 900000, "1000000", 1000, False, "951816"),
    ("byzantium", 2000000, "7861600744443357308", 20, False, "7857762072204859575"),
    ("byzantium", 100000, "1965681193242797545", 20, True, "1965681193242797545"),
]
"""Source: ethereum/tests, DifficultyTests and BasicTests/difficultyCustomHomestead.json."""


def compute_ice_age(rule: str, height: int) -> int:
    periods = (height if rule == "homestead" else max(0, height - 2_999_999)) // 100_000
    return 2 ** (periods - 2) if periods > 1 else 0


@with_vectors(
    "rule, height, parent, elapsed_s, has_uncles, expected",
    PUBLISHED,
    "ethereum_difficulty.json",
    lambda file: file["rows"],
)
def test_difficulty_matches_ethereum_vectors(
    rule: str, height: int, parent: str, elapsed_s: int, has_uncles: bool, expected: str
) -> None:
    """The published values include the difficulty bomb at their height. We leave it out, so it is subtracted here."""
    rules = GhostRules(GhostParameters(difficulty_rule=rule), HASH_RATE_PER_S)  # type: ignore[arg-type]
    uncles = (Hash(bytes(32)),) if has_uncles else ()
    state = GhostState(height - 1, TimeUs(77), int(parent), 0, (), (uncles,))
    found = rules.compute_difficulty(state, 77 + elapsed_s * SECOND)
    assert found in (int(expected) - compute_ice_age(rule, height), MIN_DIFFICULTY)
    assert found == MIN_DIFFICULTY or int(expected) > MIN_DIFFICULTY


def test_difficulty_drops_every_nine_seconds_and_uncles_delay_the_drop() -> None:
    difficulty = 2048 * 1000
    step = 9 * SECOND
    seconds = [0, 8, 9, 17, 18, 27, 9 * 99, 9 * 100, 9 * 101, 10**6]
    alone = [(compute_difficulty(difficulty, s * SECOND, step, False) - difficulty) // 1000 for s in seconds]
    assert alone == [1, 1, 0, 0, -1, -2, -98, -99, -99, -99]
    with_uncles = [(compute_difficulty(difficulty, s * SECOND, step, True) - difficulty) // 1000 for s in seconds]
    assert with_uncles == [2, 2, 1, 1, 0, -1, -97, -98, -99, -99]
    assert compute_difficulty(MIN_DIFFICULTY, 10**9 * SECOND, step, False) == MIN_DIFFICULTY


@pytest.mark.parametrize(("rule", "step_s"), [("byzantium", 9), ("homestead", 10)])
def test_without_uncles_the_interval_converges_to_step_over_ln_2(rule: str, step_s: int) -> None:
    """E[1 - floor(t/s)] = 0 for an exponential t at mean s / ln 2: 12.98 s and 14.43 s."""
    parameters = GhostParameters(difficulty_rule=rule)  # type: ignore[arg-type]
    assert parameters.step_us == step_s * SECOND
    difficulty = 13 * 10**9
    total_us = 0
    blocks = 60_000
    for number in range(blocks):
        elapsed_us = draw_exponential(3, difficulty // 1000, "block", number)  # a thousand hashes a microsecond
        difficulty = compute_difficulty(difficulty, elapsed_us, parameters.step_us, False)
        total_us += elapsed_us
    assert total_us / blocks / SECOND == pytest.approx(step_s / 0.6931472, rel=0.01)


# Blocks and uncles ----------------------------------------------------------------------------------------------------


class Chain:
    """Real blocks on real branches. Each is named by a letter and its parent."""

    def __init__(self, **parameters: Any) -> None:
        self.rules = GhostRules(GhostParameters(**{"grind_hashes": 16} | parameters), HASH_RATE_PER_S)
        self.ledger = Ledger(LedgerParameters(), {})
        self.tree = BlockTree()
        genesis = self.ledger.genesis
        self.tree.add(genesis, self.rules.genesis(genesis), 0, NodeId(0), TimeUs(0), np.zeros(1, dtype=np.int64))

    def write(
        self, parent: BlockRecord, uncles: tuple[Uncle, ...] = (), miner: Address = ANNA, late: int = 13
    ) -> Block:
        """Return a mined block with uncles on a parent, ``late`` seconds after it."""
        time_us = parent.state.time_us + late * SECOND
        difficulty = self.rules.compute_difficulty(parent.state, time_us)
        seal = encode(GhostSeal(difficulty.to_bytes(4).lstrip(b"\0"), uncles))
        rewards = self.rules.compute_rewards(parent.state, miner, seal, 50 * COIN)
        block = self.ledger.build_block(parent.hash, miner, time_us, (), seal, rewards)
        return self.rules.seal(block)

    def check(self, parent: BlockRecord, block: Block) -> None:
        self.rules.check(parent.state, block)
        self.rules.check_references(block, self.tree.get)

    def add(self, parent: BlockRecord, *uncles: BlockRecord, miner: Address = ANNA, late: int = 13) -> BlockRecord:
        block = self.write(parent, tuple(describe(uncle) for uncle in uncles), miner, late)
        self.check(parent, block)
        header = block.header
        self.ledger.add(block, self.rules.compute_rewards(parent.state, header.proposer, header.consensus, 50 * COIN))
        state = self.rules.apply(parent.state, block)
        now = np.full(1, len(self.tree), dtype=np.int64)
        return self.tree.add(block, state, self.rules.weight(state), NodeId(0), TimeUs(len(self.tree)), now)

    def extend(self, count: int) -> list[BlockRecord]:
        """Return genesis followed by this many blocks."""
        records = [self.tree.records[0]]
        for _ in range(count):
            records.append(self.add(records[-1]))
        return records


def describe(record: BlockRecord) -> Uncle:
    header = record.block.header
    difficulty = decode(GhostSeal, header.consensus).difficulty
    return Uncle(record.hash, header.parent, record.height, header.proposer, difficulty)


def test_checks_the_difficulty_and_proof_of_work_of_a_block() -> None:
    chain = Chain()
    genesis = chain.tree.records[0]
    block = chain.write(genesis)
    chain.check(genesis, block)
    wrong = encode(GhostSeal((13 * 10**6 + 1).to_bytes(4).lstrip(b"\0")))
    with pytest.raises(InvalidBlock, match="ghost/difficulty"):
        chain.check(genesis, Block(msgspec.structs.replace(block.header, consensus=wrong), ()))
    refused = 0
    for nonce in range(40):
        other = set_nonce(block, nonce.to_bytes(8))
        if int.from_bytes(other.hash) > chain.rules.get_ground_target(13 * 10**6):
            refused += 1
            with pytest.raises(InvalidBlock, match="ghost/work"):
                chain.check(genesis, other)
    assert 30 <= refused < 40


@pytest.mark.parametrize("generations", [1, 2, 3, 4, 5, 6])
def test_uncle_and_nephew_rewards_follow_ethereums_formula(generations: int) -> None:
    chain = Chain()
    branch = chain.extend(7)
    stale = chain.add(branch[7 - generations], miner=BEN, late=14)
    nephew = chain.add(branch[7], stale)
    assert nephew.height - stale.height == generations
    execution = chain.ledger.execution(nephew.hash)
    assert execution.rewards == (
        Reward(BEN, 50 * COIN * (8 - generations) // 8),
        Reward(ANNA, 50 * COIN // 32),
    )
    before, after = (chain.ledger.state(one.hash) for one in (branch[7], nephew))
    assert after.get_account(BEN).balance == 50 * COIN * (8 - generations) // 8
    assert after.get_account(ANNA).balance - before.get_account(ANNA).balance == 50 * COIN * 33 // 32
    total = Fraction(8 - generations, 8) + Fraction(33, 32)
    assert after.compute_total_balance() - before.compute_total_balance() == 50 * COIN * total


def test_a_block_has_at_most_two_uncles() -> None:
    chain = Chain()
    branch = chain.extend(3)
    stale = [chain.add(branch[2], late=20 + number) for number in range(3)]
    chain.add(branch[3], *stale[:2])
    with pytest.raises(InvalidBlock, match=r"3 uncles.*ghost/uncle-count"):
        chain.add(branch[3], *stale)


INVALID: list[tuple[str, str, Callable[[Chain, list[BlockRecord]], Block]]] = [
    ("ghost/uncle-generation", "7 generations", lambda c, b: c.write(b[8], (describe(c.add(b[1], late=20)),))),
    ("ghost/uncle-generation", "0 generations", lambda c, b: c.write(b[8], (describe(c.add(b[8], late=20)),))),
    (
        "ghost/uncle-generation",
        "1 generations",
        lambda c, b: c.write(b[8], (describe(c.add(c.add(b[6], late=20))),)),
    ),
    ("ghost/uncle-ancestor", "is an ancestor", lambda c, b: c.write(b[8], (describe(b[8]),))),
    ("ghost/uncle-ancestor", "is an ancestor", lambda c, b: c.write(b[8], (describe(b[4]),))),
    ("ghost/uncle-twice", "a second time", lambda c, b: c.write(b[8], (describe(c.add(b[5], late=20)),) * 2)),
    ("ghost/uncle-twice", "a second time", lambda c, b: write_again(c, b)),  # noqa: PLW0108  # defined below
    ("ghost/uncle-unknown", "is no valid block", lambda c, b: c.write(b[8], (change(c, b, hash=Hash(bytes(32))),))),
    ("ghost/uncle-claims", "height 7 is not as", lambda c, b: c.write(b[8], (change(c, b, proposer=BEN),))),
    ("ghost/uncle-claims", "height 7 is not as", lambda c, b: c.write(b[8], (change(c, b, height=8),))),
    ("ghost/uncle-claims", "height 7 is not as", lambda c, b: c.write(b[8], (change(c, b, difficulty=b"\1"),))),
]


def write_again(chain: Chain, branch: list[BlockRecord]) -> Block:
    """Return a block that names an uncle which its grandparent has already named."""
    stale = chain.add(branch[5], late=20)
    nephew = chain.add(branch[8], stale)
    branch.append(chain.add(nephew))
    return chain.write(branch[-1], (describe(stale),))


def change(chain: Chain, branch: list[BlockRecord], **claims: Any) -> Uncle:
    return msgspec.structs.replace(describe(chain.add(branch[6], late=20)), **claims)


@pytest.mark.parametrize(("rule", "message", "write"), INVALID)
def test_rejects_invalid_uncles(rule: str, message: str, write: Callable[[Chain, list[BlockRecord]], Block]) -> None:
    chain = Chain()
    branch = chain.extend(8)
    block = write(chain, branch)
    with pytest.raises(InvalidBlock) as refused:
        chain.check(branch[-1], block)
    assert refused.value.rule == rule
    assert message in refused.value.message


@pytest.mark.parametrize(("fork_choice", "extra"), [("ghost", 0), ("total-difficulty", 1), ("yellow-paper", 0)])
def test_uncles_count_in_total_difficulty_when_configured(fork_choice: str, extra: int) -> None:
    chain = Chain(fork_choice=fork_choice)
    branch = chain.extend(2)
    stale = chain.add(branch[1], late=30)
    nephew = chain.add(branch[2], stale)
    own = sum(record.state.difficulty for record in (*branch[1:], nephew))
    assert nephew.weight == own + extra * stale.state.difficulty


def test_an_uncle_raises_the_next_difficulty_by_one_step() -> None:
    chain = Chain()
    branch = chain.extend(2)
    with_uncle = chain.add(branch[2], chain.add(branch[1], late=30))
    without = chain.add(branch[2])
    times = [record.state.time_us + 3 * SECOND for record in (with_uncle, without)]
    one, other = (chain.rules.compute_difficulty(r.state, t) for r, t in zip((with_uncle, without), times, strict=True))
    assert one - other == without.state.difficulty // 2048


# The heaviest subtree -------------------------------------------------------------------------------------------------


class Sight:
    """A view of a tree with the blocks that one node knows."""

    def __init__(self, tree: BlockTree, node: int = 0, now_us: int = NEVER) -> None:
        self.tree = tree
        self.node = node
        self.now_us = now_us

    def iter_known_back(self) -> Iterator[BlockRecord]:
        return (r for r in reversed(self.tree.records) if r.known_us.item(self.node) <= self.now_us)


def choose_naively(tree: BlockTree, node: int, now_us: int) -> BlockRecord:
    """Algorithm 1 of Sompolinsky and Zohar, literally: from genesis, to the child with the heaviest subtree."""
    children = defaultdict[int, list[BlockRecord]](list)
    for record in tree.records[1:]:
        if record.known_us.item(node) <= now_us:
            assert record.parent is not None
            children[record.parent.index].append(record)

    def weigh(record: BlockRecord) -> int:
        assert record.parent is not None
        return record.weight - record.parent.weight + sum(map(weigh, children[record.index]))

    head = tree.records[0]
    while children[head.index]:
        head = min(children[head.index], key=lambda child: (-weigh(child), child.hash))
    return head


def build_tree(shape: list[tuple[int, int, list[int]]]) -> BlockTree:
    """Return a tree from (parent, own work, delays by node) of each block in order of publication."""
    tree = BlockTree()
    genesis = Ledger(LedgerParameters(), {}).genesis
    tree.add(genesis, None, 0, NodeId(0), TimeUs(0), np.zeros(3, dtype=np.int64))
    for index, (parent, work, delays) in enumerate(shape, 1):
        above = tree.records[parent % index]
        salt = digest("test", str(index).encode())
        header = msgspec.structs.replace(
            genesis.header, parent=above.hash, height=above.height + 1, time_us=index, state_root=salt
        )
        arrival = np.array([index * 10 + delay for delay in delays], dtype=np.int64)
        tree.add(Block(header, ()), None, above.weight + work, NodeId(0), TimeUs(index * 10), arrival)
    return tree


def test_the_longest_chain_loses_to_the_heavier_subtree() -> None:
    """The figure in the paper: an attacker's secret chain of six against a public tree of twelve, four high."""
    public = [(0, 1), (1, 1), (1, 1), (1, 1), (2, 1), (2, 1), (2, 1), (3, 1), (5, 1), (5, 1), (5, 1), (4, 1)]
    secret = [(0, 1), (13, 1), (14, 1), (15, 1), (16, 1), (17, 1)]
    tree = build_tree([(parent, work, [0] * 3) for parent, work in public + secret])
    assert tree.get_head(NodeId(0), TimeUs(NEVER)).index == 18
    head = choose_ghost_head(Sight(tree))  # type: ignore[arg-type]  # as much of a view as it looks at
    assert head.height == 4
    assert head.parent is tree.records[5]


def test_equally_heavy_subtrees_are_settled_by_the_smaller_hash() -> None:
    tree = build_tree([(0, 2, [0] * 3), (0, 1, [0] * 3), (2, 1, [0] * 3)])
    one = tree.records[1]
    other = tree.records[2]
    assert choose_ghost_head(Sight(tree)) is (one if one.hash < other.hash else tree.records[3])  # type: ignore[arg-type]


SHAPES = st.lists(
    st.tuples(
        st.integers(0, 40), st.integers(1, 5), st.lists(st.sampled_from([0, 5, 40, 400]), min_size=3, max_size=3)
    ),
    max_size=40,
)
LINEAR = st.lists(  # long stretches without a fork, and occasionally one that goes back some blocks
    st.tuples(st.integers(0, 200), st.integers(1, 3), st.lists(st.sampled_from([0, 5, 40]), min_size=3, max_size=3)),
    max_size=80,
).map(lambda shape: [((i - back if back < 6 else i), work, delays) for i, (back, work, delays) in enumerate(shape)])


@given(SHAPES | LINEAR, st.integers(0, 900), st.integers(0, 2))
def test_the_fast_fork_choice_matches_the_reference_algorithm(
    shape: list[tuple[int, int, list[int]]], now_us: int, node: int
) -> None:
    """This holds for every node at every moment, whichever blocks it is missing."""
    tree = build_tree(shape)
    sight = Sight(tree, node, now_us)
    assert choose_ghost_head(sight) is choose_naively(tree, node, now_us)  # type: ignore[arg-type]


@given(SHAPES)
def test_the_lead_of_a_block_is_a_lower_bound(shape: list[tuple[int, int, list[int]]]) -> None:
    tree = build_tree(shape)
    for record in tree.records[1:]:
        before = tree.records[: record.index]
        path = 0
        above = record
        while above.parent is not None:
            path += above.weight - above.parent.weight
            for rival in before:
                if rival.parent is above.parent and rival is not above:
                    assert path - weigh_below(rival, before) >= record.lead
            above = above.parent


def weigh_below(root: BlockRecord, records: list[BlockRecord]) -> int:
    assert root.parent is not None
    return root.weight - root.parent.weight + sum(weigh_below(r, records) for r in records if r.parent is root)


# Runs -----------------------------------------------------------------------------------------------------------------


def start(*sets: str, seed: int = 5) -> Simulation:
    text = (files("chain") / "scenarios/classroom.toml").read_text(encoding="utf-8")
    quick = ["consensus.protocol=ghost", "consensus.grind_hashes=16", "traffic.rate_per_s=0"]
    return build(apply_settings(load_scenario(text, "classroom"), [*quick, *sets]), seed)


def get_uncles(record: BlockRecord) -> tuple[Uncle, ...]:
    return decode_seal(GhostSeal, record.block.header.consensus).uncles if record.parent is not None else ()


def test_stale_blocks_become_uncles_and_every_unit_is_accounted_for() -> None:
    simulation = start("consensus.interval=2s", "traffic.rate_per_s=0.2")
    simulation.run_until(TimeUs(HOUR // 2))
    world = simulation.world
    assert not world.invalid_blocks
    branch = list(world.tree.iter_branch(world.get_canonical()))[-2::-1]
    canonical = {record.hash for record in branch}
    named = [uncle.hash for record in branch for uncle in get_uncles(record)]
    stale = [record for record in world.tree.records[1:] if record.hash not in canonical]
    assert len(named) == len(set(named))
    assert len(stale) > 50
    assert len(named) > 0.85 * len(stale)
    supply = world.ledger.state(world.tree.records[0].hash).compute_total_balance()
    for record in branch:
        execution = world.ledger.execution(record.hash)
        uncles = get_uncles(record)
        expected = sum(5 * COIN * (8 - record.height + uncle.height) // 8 + 5 * COIN // 32 for uncle in uncles)
        assert sum(reward.amount for reward in execution.rewards) == expected
        supply += 5 * COIN + expected - execution.burned
    assert world.ledger.state(branch[-1].hash).compute_total_balance() == supply
    assert compute_report(simulation)["supply"] == supply


def test_blocks_and_uncles_together_match_the_target_interval() -> None:
    """EIP-100 includes uncles: in equilibrium, blocks and uncles together come every 13/9 steps."""
    simulation = start("consensus.interval=1s", "consensus.grind_hashes=0")
    simulation.run_until(TimeUs(30 * MINUTE))
    settled = [record for record in simulation.world.tree.records if record.published_us > 10 * MINUTE]
    assert 20 * MINUTE / len(settled) / SECOND == pytest.approx(1, rel=0.04)  # 0.94 if only blocks counted


@pytest.mark.parametrize("rules_version", [2, 3])
def test_hashes_spent_match_block_difficulties(rules_version: int) -> None:
    scenario = start(
        "consensus.interval=3s", "consensus.grind_hashes=0", "nodes.hash_rate_deviation_percent=0"
    ).scenario
    simulation = build(scenario, 6, rules_version=rules_version)
    for count, hash_rate_per_s in enumerate((10**12, 10**13, 0), start=1):
        simulation.submit(SetHashRate(3, hash_rate_per_s))
        simulation.run_until(TimeUs(count * HOUR // 4))
    hashes = 3 * 11 * 10**12 + 10**12 + 10**13
    found = sum(record.state.difficulty for record in simulation.world.tree.records[1:])
    assert found == pytest.approx(hashes * 900, rel=0.08)


def test_a_new_head_with_similar_difficulty_does_not_wake_miners() -> None:
    simulation = start("network.nodes=100")
    simulation.run_until(TimeUs(HOUR))
    assert simulation.world.kernel.steps < 20 * len(simulation.world.tree)


@pytest.mark.parametrize("fork_choice", ["ghost", "total-difficulty", "yellow-paper"])
def test_a_healed_partition_converges_with_a_deep_reorg(fork_choice: str) -> None:
    simulation = start(f"consensus.fork_choice={fork_choice}", "network.topology=complete")
    simulation.run_until(TimeUs(5 * MINUTE))
    simulation.submit(Partition((tuple(range(6)), tuple(range(6, 12)))))
    simulation.run_until(TimeUs(25 * MINUTE))
    world = simulation.world
    finals = [world.view(node).get_finalized() for node in (0, 11)]
    assert world.tree.get_fork_point(*finals) not in finals  # both final by depth, and in conflict
    simulation.submit(Heal())
    simulation.run_until(TimeUs(40 * MINUTE))
    quiet_us = world.tree.records[-1].published_us + 2 * SECOND
    simulation.run_until(TimeUs(quiet_us))
    head = world.get_canonical()
    assert {world.view(node, TimeUs(quiet_us)).get_head().index for node in range(12)} == {head.index}
    assert sum(world.tree.get_ancestor(head, final.height) is final for final in finals) == 1


def test_the_head_is_known_for_any_past_moment() -> None:
    simulation = start("consensus.interval=1s")
    simulation.run_until(TimeUs(2 * MINUTE))
    world = simulation.world
    moments = [(node, at_us) for node in range(0, 12, 5) for at_us in range(0, 2 * MINUTE, 7 * SECOND)]
    for node, at_us in moments:
        head = world.view(node, TimeUs(at_us)).get_head()
        assert head is choose_naively(world.tree, node, at_us)
    simulation.run_until(TimeUs(3 * MINUTE))
    for node, at_us in moments[-5:]:
        assert world.view(node, TimeUs(at_us)).get_head() is choose_naively(world.tree, node, at_us)


def test_energy_is_proportional_to_hashes() -> None:
    rates = "nodes.hash_rate_deviation_percent=0", "consensus.joules_per_terahash=50"
    simulation = start(*rates, "consensus.interval=5m")
    simulation.run_until(TimeUs(HOUR))
    simulation.submit(StopNode(3))
    simulation.submit(SetHashRate(4, 2 * 10**12))
    simulation.run_until(TimeUs(2 * HOUR))
    joules = [agent.compute_energy_joules(simulation.now_us) for agent in simulation.world.consensus.agents.values()]
    assert joules == [360_000 * {3: 1, 4: 3}.get(node, 2) // 2 for node in range(12)]


def test_a_manual_miner_mines_only_on_command() -> None:
    simulation = start("consensus.mining=manual")
    simulation.run_until(TimeUs(MINUTE))
    for node in (4, 5):
        simulation.submit(MineBlock(node))
    simulation.run_until(TimeUs(2 * MINUTE))
    simulation.submit(MineBlock(6))
    records = simulation.world.tree.records
    assert [record.height for record in records] == [0, 1, 1, 2]
    assert [uncle.hash for uncle in get_uncles(records[3])] == [
        record.hash for record in records[1:3] if record is not records[3].parent
    ]


def test_a_copied_run_continues_identically() -> None:
    simulation = start("consensus.interval=2s")
    simulation.run_until(TimeUs(5 * MINUTE))
    other = simulation.copy()
    for one in (simulation, other):
        one.run_until(TimeUs(8 * MINUTE))
    assert simulation.compute_digest() == other.compute_digest()
    assert isinstance(simulation.world.view(0), NodeView)


@pytest.mark.parametrize("interval", [Span(999), Span(367 * 24 * HOUR)])
def test_rejects_parameters_that_cannot_produce_a_chain(interval: Span) -> None:
    with pytest.raises(InvalidScenario, match=r"consensus\.interval"):
        GhostParameters(interval=interval)
