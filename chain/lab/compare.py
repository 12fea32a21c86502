"""Compares protocols on the same scenario, seed, people and network.

Payments, locations, links and latencies are drawn by name from the seed, independently of the protocol
(chain/randomness.py), so each protocol gets the same traffic over the same network. What differs is when blocks are
produced, when they become final, and the cost. docs/experiments.md explains the columns.

``Comparison`` runs in slices of events, so that a screen can show progress and cancel it.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from math import fsum
from statistics import median
from typing import Any

import msgspec

from chain.consensus import registry
from chain.consensus.block_tree import BlockRecord
from chain.errors import ChainroomError, CommandRefused, InvalidInput, InvalidProtocol, InvalidScenario, describe_error
from chain.lab.attack_cost import compute_majority_cost, compute_nakamoto_coefficient, describe_holdings, get_holdings
from chain.lab.energy import MODELLED, get_network
from chain.lab.fault_plan import FaultStep, apply_step, begins_fault
from chain.lab.finality_words import describe_finality
from chain.scenario import Scenario, apply_settings, build
from chain.simulation.joining import Joining
from chain.simulation.report import compute_blocks, compute_energy_kwh, compute_final_times, compute_verdict
from chain.simulation.simulation import Simulation
from chain.simulation.stalls import compute_judging_us
from chain.units import NEVER, SECOND, Span, TimeUs

SLICE_EVENTS = 2_000


@dataclass(slots=True)
class Comparison:
    """A comparison in progress. Raises InvalidInput or InvalidScenario naming the protocol if it cannot be run."""

    scenario: Scenario
    protocols: tuple[str, ...]
    seed: int | None
    until_us: TimeUs
    scores: list[dict[str, Any]] = field(default_factory=list)
    """Results of the finished protocols, in order."""
    _running: Simulation | None = None
    refusals: list[str] = field(default_factory=list)
    """A sentence for each event or fault that a finished protocol has refused, and so was scored without."""
    faults: Sequence[FaultStep] = ()
    """What each run is given in addition to the scenario's events, in the order of time."""
    applied: set[int] = field(default_factory=set)
    """The positions in ``faults`` of the steps that at least one protocol has taken."""
    judging_us: dict[str, int] = field(default_factory=dict)
    """How long each protocol must run after a fault for a failure to show."""
    _next_fault: int = 0
    shown_scores: list[dict[str, Any]] = field(default_factory=list)
    """The same as ``scores``, with each ``Period`` as its description needs it."""

    def __post_init__(self) -> None:
        """Build every run once, so that errors appear before the first one starts."""
        check_protocols(self.protocols)
        for protocol in self.protocols:
            self.judging_us[protocol] = compute_judging_us(self._build(protocol).world)

    @property
    def is_done(self) -> bool:
        """Whether all protocols have been run."""
        return len(self.scores) == len(self.protocols)

    @property
    def protocol(self) -> str:
        """The protocol being run, or the last one."""
        return self.protocols[min(len(self.scores), len(self.protocols) - 1)]

    def list_scenarios(self) -> list[Scenario]:
        """Return the scenario under each protocol."""
        return [apply_settings(self.scenario, {"consensus.protocol": protocol}) for protocol in self.protocols]

    def get_progress(self) -> float:
        """Return the progress from 0 to 1, in virtual time."""
        part = self._running.now_us / self.until_us if self._running is not None else 0.0
        return (len(self.scores) + part) / len(self.protocols)

    def advance(self, max_events: int = SLICE_EVENTS) -> bool:
        """Run a slice. Return whether the comparison is finished. Errors name the protocol."""
        if self.is_done:
            return True
        if self._running is None:
            self._running = self._build(self.protocol)
            self._next_fault = 0
        try:
            if self._run_slice(self._running, max_events):
                self.refusals += describe_refusals(self._running)
                self.shown_scores.append(compute_score(self._running))
                self.scores.append(msgspec.to_builtins(self.shown_scores[-1]))
                self._running = None
        except InvalidProtocol:
            raise
        except ChainroomError as error:
            sentence = f"{self.protocol} can't run here: {describe_error(error)}"
            raise InvalidScenario(
                "consensus.protocol",
                self.protocol,
                f"a protocol that runs here ({describe_error(error)})",
                sentence=sentence,
            ) from None
        return self.is_done

    def _run_slice(self, run: Simulation, max_events: int) -> bool:
        """Run towards the next fault, or else towards the end. Return whether the end has been reached."""
        if self._next_fault == len(self.faults) or self.faults[self._next_fault].time_us > self.until_us:
            return run.run_until(self.until_us, max_events)
        step = self.faults[self._next_fault]
        if run.run_until(step.time_us, max_events):
            try:
                if apply_step(run, step):
                    self.applied.add(self._next_fault)
            except CommandRefused as error:
                if begins_fault(step.command):  # an ending is refused if there is nothing to end
                    run.world.record_refusal(step.command, error)
            self._next_fault += 1
        return False

    def _build(self, protocol: str) -> Simulation:
        try:
            return build(apply_settings(self.scenario, [f"consensus.protocol={protocol}"]), self.seed)
        except InvalidScenario as error:
            first = error.list_mistakes()[0]
            named = InvalidScenario(f"{error.thing} under {protocol}", error.value, error.allowed)
            raise named.shown_as(first._replace(key=f"{first.key} under {protocol}")) from None


def describe_refusals(simulation: Simulation) -> list[str]:
    """Return a sentence for each event of its scenario that a run has refused."""
    protocol = simulation.world.consensus.name
    refused = (record for record in simulation.history.records if record.kind == "refused-command")
    return [f"the event at {Span(record.time_us)} was skipped under {protocol}: {record.reason}" for record in refused]


def check_protocols(protocols: Sequence[str]) -> None:
    """Raise InvalidInput for unknown, duplicate or missing protocols."""
    known = list(registry.PROTOCOLS)
    for protocol in protocols:
        if protocol not in known:
            raise InvalidInput("protocol", protocol, f"one of {', '.join(known)}", choices=known)
        if protocols.count(protocol) > 1:
            sentence = f"The protocol {protocol} is listed twice. List each protocol only once."
            raise InvalidInput("protocol", protocol, "each protocol once", sentence=sentence)
    if not protocols:
        sentence = f"Choose at least one of these protocols: {', '.join(known)}."
        raise InvalidInput("protocols", "none", f"one or more of {', '.join(known)}", sentence=sentence)


def compute_score(simulation: Simulation) -> dict[str, Any]:
    """Return the scoreboard row of a run."""
    world = simulation.world
    canonical = Joining(world).list_chain()
    blocks = compute_blocks(world, canonical)
    holdings = get_holdings(simulation)
    inclusion_s, finality_s = compute_waits(simulation, canonical)
    confirmed = len(inclusion_s)
    sent = world.network
    parameters = getattr(world.consensus.rules, "parameters", None)
    network, real_kwh = get_network(world.consensus.name, world.now_us)
    is_scaled = simulation.scenario.name in MODELLED
    energy_kwh = real_kwh if is_scaled and real_kwh is not None else compute_energy_kwh(world)
    return {
        "protocol": world.consensus.name,
        "finality": world.consensus.rules.finality.value,
        "finality_meaning": describe_finality(world.consensus.name, world.consensus.rules.finality),
        "virtual_seconds": world.now_us / SECOND,
        "blocks": blocks["canonical"],
        "interval_seconds": blocks["interval_mean_seconds"],
        "submitted": len(world.transactions),
        "confirmed": confirmed,
        "throughput_per_s": confirmed * SECOND / world.now_us if world.now_us else 0.0,
        "inclusion_seconds_mean": _divide(fsum(inclusion_s), len(inclusion_s)),
        "inclusion_seconds_median": median(inclusion_s) if inclusion_s else None,
        "finality_seconds_mean": _divide(fsum(finality_s), len(finality_s)),
        "finality_seconds_median": median(finality_s) if finality_s else None,
        "stale_rate": blocks["stale_rate"],
        "messages": sent.messages,
        "messages_per_block": _divide(sent.messages, blocks["canonical"]),
        "messages_per_transaction": _divide(sent.messages, confirmed),
        "bytes": sent.bytes_sent,
        "bytes_per_block": _divide(sent.bytes_sent, blocks["canonical"]),
        "bytes_per_transaction": _divide(sent.bytes_sent, confirmed),
        "energy_kwh": energy_kwh,
        "energy_kwh_per_transaction": _divide(energy_kwh, confirmed),
        "energy_real_kwh": real_kwh,
        "energy_real_network": network,
        "nakamoto_coefficient": compute_nakamoto_coefficient(holdings),
        "nakamoto_rule": describe_holdings(holdings),
        "majority_cost": compute_majority_cost(holdings, getattr(parameters, "joules_per_terahash", 50)),
        **compute_verdict(world),
    }


def compute_waits(simulation: Simulation, canonical: list[BlockRecord]) -> tuple[list[float], list[float]]:
    """Return the waiting times of confirmed transactions in seconds, from submission to inclusion and to finality."""
    final_times_us = compute_final_times(simulation.world, canonical)
    joined_us = Joining(simulation.world).compute_times(canonical)
    inclusion_s = []
    finality_s = []
    for index, record in enumerate(canonical):
        final_us = final_times_us[index] if index < len(final_times_us) else NEVER
        for known in filter(
            None, (simulation.world.transactions.get(transaction.id) for transaction in record.block.transactions)
        ):
            inclusion_s.append((joined_us[index] - known.submitted_us) / SECOND)
            if final_us < NEVER:
                finality_s.append((final_us - known.submitted_us) / SECOND)
    return inclusion_s, finality_s


def _divide(amount: float, count: int) -> float | None:
    return amount / count if count else None
