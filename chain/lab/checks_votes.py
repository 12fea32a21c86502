"""Checks of voting: quorums, proposer order, message counts, finality lag and Snowball's rounds."""

from fractions import Fraction
from itertools import combinations
from math import sqrt
from typing import Any, Final

from chain.consensus.proposer_priority import build_seats, elect
from chain.consensus.snowball import run_snowball
from chain.lab.checks import Check, CheckContext, Outcome, given
from chain.simulation.commands import StopNode
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

SEQUENCE: Final = "foo baz foo bar foo foo baz foo bar foo foo baz foo foo bar foo baz foo foo bar"
POWERS: Final = {b"bar": 300, b"baz": 330, b"foo": 1000}
MESH: Final = (
    "network.topology=complete",
    "network.delay_model=constant",
    "network.delay_us=50000",
    "traffic.rate_per_s=0",
    "consensus.interval=5s",
)


def measure_sequence(_bench: CheckContext) -> Outcome:
    """Return how many proposers are elected in the published order."""
    seats = build_seats(POWERS)
    hits = 0
    names = SEQUENCE.split()
    for name in names:
        seats, address = elect(seats)
        hits += address.decode() == name
    return Outcome(hits, len(names))


def _run_mesh(bench: CheckContext, protocol: str, nodes: int, seconds: int) -> Simulation:
    settings = (f"consensus.protocol={protocol}", f"network.nodes={nodes}", *MESH)
    return bench.run("classroom", *settings, until=f"{seconds}s")


@given
def measure_tendermint_messages(bench: CheckContext, nodes: int) -> Outcome:
    """Return the number of messages per height on a full mesh."""
    heights = bench.choose(20, 100)
    simulation = _run_mesh(bench, "tendermint", nodes, 5 * heights + 4)
    assert simulation.world.get_finalized().height == heights
    return Outcome(simulation.world.network.messages / heights, heights)


def measure_raft_messages(bench: CheckContext) -> Outcome:
    """Return the messages per second of seven Raft members with a leader: heartbeats, blocks and replies."""
    simulation = _run_mesh(bench, "raft", 7, 20)
    before = simulation.world.network.messages
    seconds = bench.choose(200, 1_000)
    simulation.run_until(TimeUs((20 + seconds) * SECOND))
    return Outcome((simulation.world.network.messages - before) / seconds, seconds)


@given
def measure_halt(bench: CheckContext, protocol: str, nodes: int, away: int) -> Outcome:
    """Return whether blocks still become final after ``away`` nodes have stopped."""
    simulation = _run_mesh(bench, protocol, nodes, 30)
    for node in range(away):
        simulation.submit(StopNode(node))
    simulation.run_until(TimeUs(60 * SECOND))
    before = _get_final_height(simulation, nodes - 1)
    simulation.run_until(TimeUs(660 * SECOND))
    return Outcome(float(_get_final_height(simulation, nodes - 1) > before))


@given
def _measure_quorum(bench: CheckContext, protocol: str, nodes: int) -> Outcome:
    """Return the smallest number of running nodes with which blocks become final, or 0 if all together fail."""
    enough = (online for online in range(1, nodes + 1) if measure_halt(protocol, nodes, nodes - online)(bench).value)
    return Outcome(next(enough, 0))


def _get_final_height(simulation: Simulation, node: int) -> int:
    return simulation.world.view(node).get_finalized().height


@given
def measure_lag(bench: CheckContext, position: int) -> Outcome:
    """Return the minimum (0) or maximum (1) distance between EOS' head and its last irreversible block."""
    simulation = bench.once("eos", lambda: bench.run("eos", "traffic.rate_per_s=0", until="10m"))
    states: Any = [(record.height, record.state) for record in simulation.world.tree.records[800:]]
    lags = [height - state.confirmations.irreversible for height, state in states]
    return Outcome((min(lags), max(lags))[position])


def measure_difficulty(bench: CheckContext) -> Outcome:
    """Return the mean difficulty per block if all signers sign in turn."""
    simulation = _run_mesh(bench, "proof-of-authority", 6, 600)
    head = simulation.world.get_canonical()
    return Outcome(head.state.total_difficulty / head.height, head.height)


def measure_lone_signer(bench: CheckContext) -> Outcome:
    """Return the minimum distance between two blocks by the same Clique signer, with a bare majority online."""
    simulation = _run_mesh(bench, "proof-of-authority", 9, 30)
    for node in range(4):
        simulation.submit(StopNode(node))
    simulation.run_until(TimeUs(1_000 * SECOND))
    origins = [record.origin for record in simulation.world.tree.iter_branch(simulation.world.get_canonical())][:-10]
    pairs = combinations(range(len(origins)), 2)
    return Outcome(min(b - a for a, b in pairs if origins[a] == origins[b]), len(origins))


@given
def measure_snowball(bench: CheckContext, share: Fraction, beta: int) -> Outcome:
    """Return the mean number of rounds to acceptance if peers' preferences are fixed."""
    nodes = bench.choose(300, 1_000)
    supporters = int(nodes * share)
    decision = run_snowball(bench.seed, nodes, supporters, beta=beta, is_frozen=True, max_rounds=20_000)
    rounds = decision.rounds.astype(float)
    return Outcome(float(rounds.mean()), nodes, max(float(rounds.std()) / sqrt(nodes), 1e-9))


QUORUM: Final = "more than two thirds: ⌊2n/3⌋ + 1"
CHECKS: Final = (
    Check(
        name="proposers elected in their published turn, of 20",
        source="Tendermint, proposer selection",
        expected=20,
        tolerance=0,
        measure=measure_sequence,
    ),
    *(
        Check(
            name=f"quorum of {n}, Tendermint",
            source=QUORUM,
            expected=quorum,
            tolerance=0,
            measure=_measure_quorum("tendermint", n),
        )
        for n, quorum in ((4, 3), (6, 5), (7, 5))
    ),
    *(
        Check(
            name=f"quorum of {n}, Raft",
            source="Ongaro & Ousterhout 2014: a majority",
            expected=quorum,
            tolerance=0,
            measure=_measure_quorum("raft", n),
        )
        for n, quorum in ((5, 3), (6, 4))
    ),
    *(
        Check(
            name=f"messages per height, {n} validators, Tendermint",
            source="Algorithm 1 on a full mesh: (2n + 1)(n − 1)",
            expected=messages,
            tolerance=0,
            measure=measure_tendermint_messages(n),
        )
        for n, messages in ((4, 27), (7, 90))
    ),
    Check(
        name="messages per second, 7 members, Raft",
        source="3(n − 1) for each block, n − 1 for each heartbeat without news",
        expected=9.6,
        tolerance=0,
        measure=measure_raft_messages,
    ),
    *(
        Check(
            name=f"{word} irreversible lag of EOS, blocks",
            source="schedule: two passes of ⅔ + 1",
            expected=lag,
            tolerance=0,
            measure=measure_lag(position),
        )
        for position, word, lag in ((0, "least", 325), (1, "greatest", 336))
    ),
    Check(
        name="difficulty per block, all in turn, Clique",
        source="EIP-225: DIFF_INTURN",
        expected=2,
        tolerance=0,
        measure=measure_difficulty,
    ),
    Check(
        name="blocks between those of the same signer, Clique",
        source="EIP-225: ⌊9/2⌋ + 1",
        expected=5,
        tolerance=0,
        measure=measure_lone_signer,
    ),
    *(
        Check(
            name=f"rounds to acceptance, {float(share):g} agree, β = {beta}, Snowball",
            source="Markov chain of K = 20, α = 15",
            expected=rounds,
            tolerance=0.15,
            measure=measure_snowball(share, beta),
            quick_tolerance=0.35,
        )
        for share, beta, rounds in (
            (Fraction(1), 20, 20),
            (Fraction(9, 10), 20, 22.572),
            (Fraction(4, 5), 10, 40.028),
            (Fraction(7, 10), 5, 135.2),
        )
    ),
)
