"""Checks of proof of stake: proposers, finality, the inactivity leak and slashing."""

from collections.abc import Callable
from typing import Any, Final

from chain.consensus.validator_rewards import (
    FAR_FUTURE_EPOCH,
    HEAD_FLAG,
    SOURCE_FLAG,
    TARGET_FLAG,
    Registry,
    StakeConstants,
    apply_epoch,
    build_registry,
    slash_validator,
)
from chain.lab.checks import Check, CheckContext, Outcome, compute_share_outcome, given
from chain.simulation.commands import StopNode, TurnByzantine
from chain.simulation.report import compute_energy_kwh
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, TimeUs

ALL_FLAGS: Final = SOURCE_FLAG | TARGET_FLAG | HEAD_FLAG
STAKE: Final = 32 * COIN
LEAKING: Final = -100
"""A finalized epoch old enough to cause a leak."""
CALM: Final = ("network.topology=complete", "traffic.rate_per_s=0")
SLOT_S = 6
SLOTS = 8
"""From ``classroom-pos``."""
SPECIFICATION: Final = "ethereum/consensus-specs"
TEACHING_QUOTIENT: Final = 4096


# Proposers -----------------------------------------------------------------------------------------------------------


@given
def measure_proposer(bench: CheckContext, protocol: str, stake: int, *settings: str) -> Outcome:
    """Return the share of blocks proposed by a validator with ``stake`` percent of the stake."""
    slots = bench.choose(1_200, 12_000)
    stakes = f"nodes.stakes_coins=[{stake}, {100 - stake}]"
    common = ("network.nodes=2", "network.topology=ring", "network.delay_model=constant", "network.delay_us=1000")
    chosen = (f"consensus.protocol={protocol}", stakes, *common, *CALM[1:], *settings)
    simulation = bench.run("classroom-pos", *chosen, until=f"{slots * SLOT_S}s")
    proposers = [record.origin for record in simulation.world.tree.records[1:]]
    return compute_share_outcome(sum(node == 0 for node in proposers), len(proposers))


# Finality ------------------------------------------------------------------------------------------------------------


def get_checkpoints(simulation: Simulation, node: int) -> tuple[int, int]:
    """Return a node's current justified and finalized epochs."""
    rules: Any = simulation.world.consensus.rules
    view = simulation.world.view(node)
    known = rules.get_justification(view.get_head().state, rules.get_epoch(rules.get_slot(view.now_us)))
    return known.justified.epoch, known.finalized.epoch


def run_epochs(simulation: Simulation, epochs: int) -> None:
    """Run to the start of an epoch, counted from the start of the run."""
    simulation.run_until(TimeUs(epochs * SLOTS * SLOT_S * SECOND + 1))


def measure_happy_path(bench: CheckContext) -> Outcome:
    """Return how many of the first full epochs are justified at their end, with the previous one finalized."""
    simulation = bench.run("classroom-pos", *CALM)
    hits = 0
    for epoch in range(2, 2 + HAPPY_EPOCHS):
        run_epochs(simulation, epoch + 1)
        finalized = epoch - 1 if epoch > 2 else 0  # the first two epochs end without a count of their votes
        hits += get_checkpoints(simulation, 0) == (epoch, finalized)
    return Outcome(hits, HAPPY_EPOCHS)


HAPPY_EPOCHS: Final = 8


@given
def measure_quorum(bench: CheckContext, away: int) -> Outcome:
    """Return whether twelve equal validators finalize epochs while ``away`` of them are offline."""
    simulation = bench.run("classroom-pos", *CALM, "consensus.inactivity_quotient=0")
    for node in range(away):
        simulation.submit(StopNode(node))
    run_epochs(simulation, 20)
    return Outcome(float(get_checkpoints(simulation, 11)[1] > 10))


def measure_smallest_quorum(bench: CheckContext) -> Outcome:
    """Return the smallest number of twelve equal validators that finalize epochs, or 0 if all together don't."""
    enough = (online for online in range(1, 13) if measure_quorum(12 - online)(bench).value)
    return Outcome(next(enough, 0))


# The leak ------------------------------------------------------------------------------------------------------------


def count_leak(
    away: int, validators: int, constants: StakeConstants, has_ended: Callable[[Registry, int], bool]
) -> int:
    """Return the number of leak epochs until ``has_ended``, with the first ``away`` validators offline."""
    registry = build_registry((STAKE,) * validators, constants)
    flags = bytes([0] * away + [ALL_FLAGS] * (validators - away))
    epochs = 0
    while not has_ended(registry, epochs):
        epochs += 1
        registry = apply_epoch(registry, flags, epoch=100 + epochs, finalized_epoch=LEAKING, constants=constants)
    return epochs


def measure_ejection(_bench: CheckContext) -> Outcome:
    """Return the number of epochs until an inactive validator is ejected by the inactivity penalty alone."""
    alone = StakeConstants(base_reward_factor=0)
    return Outcome(count_leak(1, 2, alone, lambda registry, _: registry.validators[0].exit_epoch < FAR_FUTURE_EPOCH))


def has_two_thirds(away: int) -> Callable[[Registry, int], bool]:
    """Return a condition: whether the online validators hold two thirds of the active effective balance."""

    def has(registry: Registry, epochs: int) -> bool:
        active = registry.get_active(100 + epochs)
        present = sum(registry.validators[index].effective_balance for index in active if index >= away)
        total = sum(registry.validators[index].effective_balance for index in active)
        return 3 * present >= 2 * total

    return has


@given
def measure_leak(_bench: CheckContext, away: int) -> Outcome:
    """Return the number of leak epochs until the online validators have two thirds, with ``away`` percent offline."""
    alone = StakeConstants(base_reward_factor=0)
    step = 5  # all equal validators lose the same, so twenty can stand for a hundred
    return Outcome(count_leak(away // step, 100 // step, alone, has_two_thirds(away // step)))


def measure_leak_in_world(bench: CheckContext) -> Outcome:
    """Return the number of leak epochs until a network with five of twelve validators offline finalizes again."""
    simulation = bench.run("classroom-pos", *CALM, f"consensus.inactivity_quotient={TEACHING_QUOTIENT}")
    away = 5
    for node in range(away):
        simulation.submit(StopNode(node))
    epoch = 20
    while get_checkpoints(simulation, 11)[0] == 0 and epoch < 200:
        epoch += 1
        run_epochs(simulation, epoch)
    constants: Any = simulation.world.consensus.rules
    first = constants.constants.min_epochs_to_inactivity_penalty + 2  # the leak starts at the end of this epoch
    return Outcome(epoch - first)


# Slashing ------------------------------------------------------------------------------------------------------------


@given
def measure_slashing(_bench: CheckContext, fork: str) -> Outcome:
    """Return the immediate penalty for slashing a validator with 32 coins, in units."""
    constants = StakeConstants(fork=fork)
    registry = slash_validator(
        registry=build_registry((STAKE,) * 10, constants), index=3, proposer=7, epoch=20, constants=constants
    )
    return Outcome(STAKE - registry.balances[3])


def measure_equivocators(bench: CheckContext) -> Outcome:
    """Return the number of slashed validators, if two of twelve equivocate."""
    simulation = bench.run("classroom-pos", *CALM)
    for node in 3, 7:
        simulation.submit(TurnByzantine(node, "equivocating"))
    run_epochs(simulation, 12)
    registry = simulation.world.get_canonical().state.registry
    return Outcome(sum(validator.is_slashed for validator in registry.validators))


def measure_energy(bench: CheckContext) -> Outcome:
    """Return the energy in kWh of twelve 100 W validators over an hour, with one offline for half of it."""
    simulation = bench.run("classroom-pos", *CALM, "consensus.interval=5m", until="30m")
    simulation.submit(StopNode(3))
    simulation.run_until(TimeUs(3600 * SECOND))
    return Outcome(round(compute_energy_kwh(simulation.world), 9))


ONE_VOTE: Final = ("consensus.sample_size=1", "consensus.alpha=1", "consensus.beta=1")
CHECKS: Final = (
    *(
        Check(
            name=f"proposals of 30 % of the stake, {name}",
            source=source,
            expected=0.3,
            tolerance=tolerance,
            measure=measure,
            quick_tolerance=quick_tolerance,
        )
        for name, source, tolerance, measure, quick_tolerance in (
            ("Gasper", "its share of the stake", 0.06, measure_proposer("proof-of-stake", 30), 0.2),
            ("Snowman", "its share of the stake", 0.06, measure_proposer("snowman", 30, *ONE_VOTE), 0.2),
            ("Tendermint", "priority queue: its share of the power", 0.005, measure_proposer("tendermint", 30), None),
        )
    ),
    Check(
        name=f"epochs justified at their end, the one before final, of {HAPPY_EPOCHS}",
        source=f"{SPECIFICATION}, phase0",
        expected=HAPPY_EPOCHS,
        tolerance=0,
        measure=measure_happy_path,
    ),
    Check(
        name="quorum of 12, Gasper",
        source="two thirds of the stake",
        expected=8,
        tolerance=0,
        measure=measure_smallest_quorum,
    ),
    Check(
        name="epochs of leak until ejection",
        source="Edgington, Upgrading Ethereum",
        expected=4686,
        tolerance=0,
        measure=measure_ejection,
    ),
    Check(
        name="epochs of leak until ejection, continuous",
        source="closed form: √(2·2²⁴·ln(32/16.75))",
        expected=4660.6,
        tolerance=0.01,
        measure=measure_ejection,
    ),
    *(
        Check(
            name=f"epochs of leak until finality, {away} % away",
            source="closed form: √(2·2²⁴·ln(32/b))",
            expected=epochs,
            tolerance=0.02,
            measure=measure_leak(away),
        )
        for away, epochs in ((35, 1564.1), (40, 2936.1), (45, 4024.0), (60, 4660.6))
    ),
    Check(
        name="epochs of leak in a network, 5 of 12 away",
        source=f"closed form with quotient {TEACHING_QUOTIENT}",
        expected=52.87,
        tolerance=0.1,
        measure=measure_leak_in_world,
    ),
    *(
        Check(
            name=f"slashing at once, {fork}, units",
            source=f"{SPECIFICATION}: 32 ETH / {quotient}",
            expected=32_000_000_000 // quotient,
            tolerance=0,
            measure=measure_slashing(fork),
        )
        for fork, quotient in (("phase0", 128), ("altair", 64), ("bellatrix", 32), ("electra", 4096))
    ),
    Check(
        name="validators slashed, 2 of 12 equivocate",
        source="Casper FFG: slashing conditions",
        expected=2,
        tolerance=0,
        measure=measure_equivocators,
    ),
    Check(
        name="energy of validators, kWh",
        source="CCRI: nodes × watts × hours",
        expected=1.15,
        tolerance=0,
        measure=measure_energy,
    ),
)
