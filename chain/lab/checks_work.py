"""Checks of proof of work: intervals, attacks, difficulty, fees, propagation and energy."""

from functools import partial
from itertools import pairwise
from math import exp, log, sqrt
from statistics import fmean
from typing import Final

import numpy as np

from chain.consensus.difficulty import compute_next_bits, compute_work, decode_compact
from chain.lab import attack_simulations
from chain.lab.attack_races import play_selfish_mining, run_double_spends
from chain.lab.checks import Check, CheckContext, Outcome, compute_share_outcome, given, measure_mean
from chain.lab.deanonymization import measure_who_paid
from chain.lab.mining_strategies import build_strategy
from chain.lab.uncle_race import PARTS, measure_uncles, publish_selfishly
from chain.randomness import draw, draw_exponential
from chain.simulation.commands import SetHashRate
from chain.simulation.report import compute_energy_kwh, compute_propagation
from chain.simulation.simulation import Simulation
from chain.theory.statistics import compute_band, compute_mean_and_error
from chain.units import SECOND, TimeUs

BATCHES: Final = 50
MINERS: Final = ("network.nodes=20", "network.relay=push", "consensus.grind_hashes=0")
DELAYED: Final = ("network.topology=complete", "network.relay=push", "network.delay_model=constant")


# Intervals -----------------------------------------------------------------------------------------------------------


def _get_intervals_us(bench: CheckContext) -> list[int]:
    """Return the times between blocks of twenty miners, regardless of branches."""
    until = f"{bench.choose(6_000, 10_000) * 600}s"
    simulation: Simulation = bench.once("intervals", lambda: bench.run("bitcoin-2019", *MINERS, until=until))
    return [b - a for a, b in pairwise(record.published_us for record in simulation.world.tree.records)]


def measure_interval(bench: CheckContext) -> Outcome:
    """Return the mean time between blocks in seconds."""
    intervals = _get_intervals_us(bench)
    mean = sum(intervals) / len(intervals) / SECOND
    return Outcome(mean, len(intervals), mean / sqrt(len(intervals)))


def measure_long_intervals(bench: CheckContext) -> Outcome:
    """Return the share of intervals that are longer than the mean."""
    intervals = _get_intervals_us(bench)
    return compute_share_outcome(sum(interval > 600 * SECOND for interval in intervals), len(intervals))


def measure_share(bench: CheckContext) -> Outcome:
    """Return the share of blocks found by a miner with 75 % of the hash rate."""
    rates = "nodes.hash_rates_per_s=[3000, 1000]"
    blocks = bench.choose(3_000, 5_000)
    simulation = bench.run("bitcoin-2019", *MINERS, rates, until=f"{blocks * 600}s")
    found = [record.origin for record in simulation.world.tree.records[1:]]
    return compute_share_outcome(sum(origin == 0 for origin in found), len(found))


@given
def measure_equilibrium(bench: CheckContext, window: int, quick: int, full: int, growth: float = 1.0) -> Outcome:
    """Return the long-run interval in seconds under Bitcoin's retarget, with the given window.

    Waiting times are exponential for the work that the bits represent. The bits are computed exactly like Bitcoin's.
    The hash rate multiplies by ``growth`` in the time of ``window`` intervals of 600 s.
    """
    bits = 0x1D00FFFF
    work_per_s = compute_work(decode_compact(0x1D00FFFF)) / 600
    means = []
    for number in range(bench.choose(quick, full) + 1):
        work = compute_work(decode_compact(bits))
        waits = list[int]()
        for block in range(window):
            waits.append(draw_exponential(bench.seed, round(work * SECOND / work_per_s), "retarget", number, block))
            work_per_s *= growth ** (waits[-1] / SECOND / window / 600)
        if number:
            means.append(sum(waits) / window / SECOND)
        timespan_s = (sum(waits) - waits[0]) // SECOND
        bits = compute_next_bits(bits, timespan_s, window * 600, 1 << 255)
    mean, error = compute_mean_and_error(means)
    return Outcome(mean, len(means), error)


# Attacks -------------------------------------------------------------------------------------------------------------


@given
def measure_double_spend(
    bench: CheckContext, share: float, confirmations: int, lead: int, quick: int, full: int
) -> Outcome:
    """Return how often an attacker wins a race."""
    races = bench.choose(quick, full)
    won = run_double_spends(bench.seed, races, share, confirmations, lead)
    return compute_share_outcome(round(won * races), races)


@given
def measure_selfish(bench: CheckContext, share: float, gamma: float, name: str = "") -> Outcome:
    """Return a pool's share of the rewards with a strategy from the literature, by default selfish mining."""
    choose = build_strategy(name, share, gamma)[0] if name else None
    play = partial(play_selfish_mining, share=share, gamma=gamma, choose=choose)
    return measure_mean(lambda seed, blocks: play(seed, blocks).share, 4_000, 10_000)(bench)


def measure_double_spender(bench: CheckContext) -> Outcome:
    """Return how often a node with 30 % of the hash rate takes back a payment that has two confirmations."""
    networks = bench.choose(4, 24)
    attempts = 50
    reversed_payments = 0
    for number in range(networks):
        bench.networks += 1
        seed = draw(bench.seed, "check", number) % 2**32
        point = attack_simulations.measure_double_spend(seed, attempts, 0.3, 2, on_progress=id)
        reversed_payments += round(point.measured * attempts)
    return compute_share_outcome(reversed_payments, networks * attempts)


def measure_selfish_miner(bench: CheckContext) -> Outcome:
    """Return the share of the chain that a selfish node with 40 % of the hash rate has mined.

    It publishes only after hearing of the rival block, so it loses nearly every race to the other miners: gamma is 0.
    """
    bench.networks += 1
    blocks = bench.choose(10_000, 40_000)
    point, _ = attack_simulations.measure_selfish_mining(bench.seed, blocks, 0.4, on_progress=id)
    error = (point.interval[1] - point.measured) / compute_band(attack_simulations.BATCHES)
    return Outcome(point.measured, blocks, error)


@given
def measure_uncle_rewards(bench: CheckContext, share: float) -> Outcome:
    """Return the revenue of a selfish pool with a gamma of 0.5, with uncle rewards."""
    blocks = bench.choose(50_000, 200_000)
    point, _ = measure_uncles(
        bench.seed, blocks, share, gamma=0.5, on_progress=lambda _: None, choose=partial(publish_selfishly, most=1)
    )
    return Outcome(point.measured, blocks, (point.interval[1] - point.measured) / compute_band(PARTS))


def compute_intermittent_rewards(seed: int, blocks: int) -> float:
    """Return the rewards of selfish mining in every other difficulty period, relative to honest mining.

    The pool has 37 % of the hash rate, and gamma is 0. A period of selfish mining takes ``1 / growth`` times as long as
    usual, and the honest one after it ``growth`` times.
    """
    found = play_selfish_mining(seed, blocks, 0.37, 0)
    return (found.share / 0.37 + 1) / (1 / found.growth + found.growth)


# Fees ----------------------------------------------------------------------------------------------------------------


@given
def measure_base_fee(bench: CheckContext, gas_used: int) -> Outcome:
    """Return the mean factor by which the base fee changes after blocks that use this much of 42 000 gas."""
    settings = ("ledger.gas_limit=42000", "ledger.initial_base_fee_per_gas=1000000", "traffic.rate_per_s=0.1")
    simulation: Simulation = bench.once("fees", lambda: bench.run("classroom", *settings, *MINERS, until="1h"))
    headers = [record.block.header for record in simulation.world.tree.iter_branch(simulation.world.get_canonical())]
    factors = [
        child.base_fee_per_gas / parent.base_fee_per_gas
        for child, parent in pairwise(headers)
        if parent.gas_used == gas_used
    ]
    return Outcome(fmean(factors) if factors else 0.0, len(factors))


# Propagation and energy ----------------------------------------------------------------------------------------------


@given
def measure_spread(bench: CheckContext, scenario: str, key: str, quick: int, full: int) -> Outcome:
    """Return the mean time until a block has reached a share of the nodes, in ms."""
    until = f"{bench.choose(quick, full) * 600}s"
    simulation: Simulation = bench.once(f"spread {scenario}", lambda: bench.run(scenario, until=until))
    value = compute_propagation(simulation.world)[key]
    per_mille = 500 if key == "t50_ms" else 900
    spreads = list(simulation.world.spreads.values())
    _, error = compute_mean_and_error([spread.get_share_time_us(per_mille) / 1000 for spread in spreads])
    return Outcome(value or 0.0, len(spreads), error)


def measure_hops(bench: CheckContext, degree: int = 4) -> Outcome:
    """Return the mean distance between nodes of a random regular graph, derived from arrival times of blocks."""
    settings = ("network.nodes=1000", "network.topology=regular", f"network.degree={degree}", "network.delay_us=100000")
    until = f"{bench.choose(20, 60) * 600}s"
    simulation = bench.run("bitcoin-2019", *MINERS, *DELAYED[1:], *settings, until=until)
    means = [
        float(np.mean(record.arrival_us - record.published_us)) * 1000 / 999 / 100_000
        for record in simulation.world.tree.records[1:]
    ]
    mean, error = compute_mean_and_error(means)
    return Outcome(mean, len(means), error)


def measure_energy(bench: CheckContext) -> Outcome:
    """Return the energy in kWh of two miners, one of which changes its hash rate halfway."""
    rates = "nodes.hash_rates_per_s=[2000000000000, 1000000000000]"
    simulation = bench.run("bitcoin-2019", *MINERS, rates, "consensus.joules_per_terahash=50", until="10h")
    simulation.submit(SetHashRate(0, 7_000_000_000_000))
    simulation.run_until(TimeUs(20 * 3600 * SECOND))
    return Outcome(round(compute_energy_kwh(simulation.world), 9))


def measure_year(bench: CheckContext) -> Outcome:
    """Return the annual energy in TWh of a hundred miners with 10^18 hashes per second each, based on one day."""
    settings = ("network.nodes=100", "nodes.hash_rate_deviation_percent=0", "nodes.hash_rate_per_s=1000000000000000000")
    simulation = bench.run("bitcoin-2019", *MINERS[1:], *settings, until="24h")
    return Outcome(round(compute_energy_kwh(simulation.world) * 365.25 / 10**9, 6))


EYAL: Final = "Eyal & Sirer 2014, equation 8"
SOLVED: Final = "model of Bar-Zur et al. 2020, solved"
SIMBLOCK: Final = "SimBlock with its settings of 2019"
EIP_1559: Final = "EIP-1559: an eighth up or down"
CHECKS: Final = (
    Check(
        name="block interval, s", source="Poisson process: mean", expected=600, tolerance=0.05, measure=measure_interval
    ),
    Check(
        name="intervals over the mean",
        source="exponential law: 1/e",
        expected=exp(-1),
        tolerance=0.1,
        measure=measure_long_intervals,
    ),
    Check(
        name="share of a miner with three quarters",
        source="its share of the hash rate",
        expected=0.75,
        tolerance=0.05,
        measure=measure_share,
    ),
    *(
        Check(
            name=f"interval after many retargets of {window} blocks, s",
            source=reason,
            expected=interval_s,
            tolerance=tolerance,
            measure=measure_equilibrium(window, quick, 10 * quick),
            quick_tolerance=quick_tolerance,
        )
        for window, reason, interval_s, tolerance, quick, quick_tolerance in (
            (2016, "600 · 2016/2014", 600.5958, 0.01, 30, 0.02),
            (20, "600 · 20/18", 666.6667, 0.02, 2_000, 0.05),
        )
    ),
    Check(
        name="interval if the hash rate grows by 20 % per 100 blocks, s",
        source="Kraft 2016: blocks are too fast",
        expected=523.82,
        tolerance=0.02,
        measure=measure_equilibrium(100, 200, 800, 1.2),
        quick_tolerance=0.05,
    ),
    *(
        Check(
            name=f"double spend, q = {race[0]}, {words}",
            source=source,
            expected=expected,
            tolerance=tolerance,
            measure=measure_double_spend(*race, 400_000),
        )
        for words, source, expected, tolerance, race in (
            ("6 confirmations, tie wins", "Grunspan & Pérez-Marco 2017", 0.15645, 0.05, (0.3, 6, 0, 60_000)),
            ("2 confirmations, tie wins", "Rosenfeld 2014", 0.056, 0.05, (0.1, 2, 0, 120_000)),
            ("1 confirmation, longer", "exact race", 0.031111, 0.06, (0.1, 1, 1, 200_000)),
        )
    ),
    Check(
        name="double spend in a network, q = 0.3, 2 confirmations, longer",
        source="exact race",
        expected=0.23297,
        tolerance=0.22,
        measure=measure_double_spender,
        quick_tolerance=0.55,
    ),
    Check(
        name="selfish pool with 0.4000 in a network, γ ≈ 0",
        source=EYAL,
        expected=0.48372,
        tolerance=0.07,
        measure=measure_selfish_miner,
        quick_tolerance=0.14,  # an honest miner earns 17 % less
    ),
    *(
        Check(
            name=f"{name} selfish pool with {share:.4f}, γ = {gamma:g}".strip(),
            source=SOLVED if name else EYAL,
            expected=earned,
            tolerance=0.03,
            measure=measure_selfish(share, gamma, name),
        )
        for name, share, gamma, earned in (
            ("", 0.25, 0, 0.19512),
            ("", 1 / 3, 0.5, 0.38462),
            ("", 0.4, 1, 0.56744),
            ("optimal", 0.4, 0, 0.48868),
            ("lead-stubborn", 0.4, 0.9, 0.60681),
            ("equal-fork-stubborn", 0.4, 0.9, 0.58462),
            ("trail-stubborn", 0.4, 0, 0.48836),
        )
    ),
    *(
        Check(
            name=f"selfish pool with {share:.4f} where uncles are paid, γ = 0.5",
            source="simulator cpr, its data",
            expected=found,
            tolerance=0.1,
            measure=measure_uncle_rewards(share),
            published_error=error,
        )  # that of 10 000 blocks
        for share, found, error in ((0.33, 0.3406, 0.0059), (0.4, 0.4551, 0.0103), (0.45, 0.5889, 0.0198))
    ),
    Check(
        name="intermittent selfish mining with 0.3700, γ = 0, of honest rewards",
        source="Negy et al. 2020: breaks even",
        expected=1,
        tolerance=0.02,
        measure=measure_mean(compute_intermittent_rewards, 4_000, 10_000),
        published_error=0.003,
    ),  # it was rounded
    Check(
        name="payments traced by 20 % of the nodes, Dandelion++",
        source="Bojja Venkatakrishnan et al. 2017, bound",
        expected=0.2,
        tolerance=0.1,
        measure=measure_mean(
            lambda seed, count: (
                measure_who_paid(seed, payments=count, share=0.2, dandelion=True, on_progress=id).measured
            ),
            20,
            160,
        ),
        quick_tolerance=0.3,
    ),
    *(
        Check(
            name=f"base fee after {block} block, factor",
            source=EIP_1559,
            expected=factor,
            tolerance=0.005,  # fees are whole numbers
            measure=measure_base_fee(gas_used),
        )
        for block, gas_used, factor in (("an empty", 0, 0.875), ("a half-full", 21_000, 1), ("a full", 42_000, 1.125))
    ),
    *(
        Check(
            name=f"{who} of 600 nodes, 2019, ms",
            source=SIMBLOCK,
            expected=ms,
            tolerance=0.05,
            measure=measure_spread("bitcoin-2019", key, 150, 2_000),
            quick_tolerance=far,
            published_error=13,
        )  # four runs were 53 ms apart
        for who, ms, key, far in (("half", 975, "t50_ms", 0.16), ("nine tenths", 2186, "t90_ms", 0.1))
    ),
    Check(
        name="half of 6000 nodes, 2015, ms",
        source="Croman et al. 2016: 8.7 s",
        expected=8700,
        tolerance=0.2,
        measure=measure_spread("bitcoin-2015", "t50_ms", 10, 60),
        is_quick=False,
        published_error=0.05 * 8700,
    ),  # an assumption: the authors give none for their measurement
    Check(
        name="mean distance of 1000 nodes of degree 4, hops",
        source="Tishby et al. 2022, arXiv:2202.11368",
        expected=log(1000) / log(3) + 0.5 - (log(4 / 2) + np.euler_gamma) / log(3),
        tolerance=0.02,
        measure=measure_hops,
        published_error=0.02,
    ),  # graphs differ
    Check(
        name="a network of 100 EH/s at 50 J/TH, TWh per year",
        source="CBECI: EH/s × J/TH × 8.766e-3",
        expected=43.83,
        tolerance=0,
        measure=measure_year,
    ),
    Check(
        name="energy of miners with a changing hash rate, kWh",
        source="Cambridge method: hash rate × J/TH",
        expected=(10 * 3 + 10 * 8) * 50 * 3600 / 3_600_000,
        tolerance=0,
        measure=measure_energy,
    ),
)
