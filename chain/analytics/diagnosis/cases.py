"""Random networks with a known cause of trouble, or none: what the model learns from and is tested on.

A seed determines the network, its harmless disturbances and its fault. Times are in target block intervals. Every class
has the same networks and disturbances, and large pools, so that nothing but the fault gives a label away.
"""

import math
from base64 import b64encode
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Any, Final, NamedTuple

from chain.adversary.behaviours import WITH_LIST
from chain.economy.traffic import TrafficParameters, build_signers
from chain.ledger.parameters import TRANSFER_GAS
from chain.randomness import draw_below, draw_shuffled, draw_weighted
from chain.scenario import Scenario, apply_settings, load_scenario
from chain.units import COIN, SECOND

WORK: Final = "proof-of-work"
STAKE: Final = "proof-of-stake"
TENDERMINT: Final = "tendermint"
MAX_NODES: Final = {WORK: 48, STAKE: 16, TENDERMINT: 12}
"""The protocols that the model covers. Votes make large networks slow to simulate."""
_TOTAL_HASH_RATE: Final = 10**13
_STEPS: Final = 10**6


@dataclass(frozen=True, slots=True)
class LabelledCase:
    """A scenario with its fault."""

    scenario: Scenario
    fault: str
    """A key of RECIPES."""
    earlier_fault: str
    """What is wrong from the start of the run; mostly "none"."""
    start: float
    end: float
    """When the fault begins and ends; infinite if it doesn't end."""
    observers: tuple[int, ...]
    """Nodes that are honest and keep running."""
    moments: tuple[float, ...]
    """When they are asked, in order."""


class _CaseBuilder:
    """Draws the parts of one case."""

    def __init__(self, protocol: str, seed: int) -> None:
        self.protocol = protocol
        self.seed = seed
        self.draws = 0
        self.events: list[tuple[float, dict[str, Any]]] = []
        self.fault = _draw_fault(protocol, seed)
        self.recipe = RECIPES[self.fault]
        self.nodes = round(self.draw_scale(4, MAX_NODES[protocol]))
        intervals_s = (4, 10, 10, 15, 30, 60, 150, 600) if protocol == WORK else (2, 4, 6, 6, 12, 30)
        self.interval_s = self.choose([span_s for span_s in intervals_s if span_s <= self.recipe.max_interval_s])
        self.room = self.choose((5, 10, 20) if self.recipe.fills_blocks else (10, 20, 20, 42, 42, 200, 1400))
        """Payments that fit into a block."""
        self.load = self.draw_scale(0.5, min(10, 0.45 * self.room))
        """Payments per interval."""
        if not self.recipe.needs_payments and self.happens(0.1):
            self.load = 0
        # Node 0 is the pool, and never observes.
        others = [1 + index for index in draw_shuffled(seed, self.nodes - 1, "case-observers")]
        self.observers = others[:2]
        self.others = [0, *others[2:]]
        self.start = self.draw(10, 70 if protocol == WORK else 40)
        if self.recipe.cause != "partition" and self.happens(0.25):
            self.start = self.draw(0.1, 8)
        self.end = math.inf

    def draw(self, low: float, high: float) -> float:
        self.draws += 1
        return low + (high - low) * draw_below(self.seed, _STEPS, "case", self.protocol, self.draws) / _STEPS

    def draw_scale(self, low: float, high: float) -> float:
        """Draw so that each order of magnitude is equally likely."""
        return math.exp(self.draw(math.log(low), math.log(high)))

    def happens(self, chance: float) -> bool:
        return self.draw(0, 1) < chance

    def choose[T](self, options: Sequence[T]) -> T:
        return options[int(self.draw(0, len(options)))]

    def choose_nodes(self, candidates: Sequence[int], low: float, high: float) -> list[int]:
        """Return at least one of the candidates, and a share of all nodes between two limits."""
        count = max(1, round(self.nodes * self.draw(low, high)))
        return [candidates[index] for index in draw_shuffled(self.seed, len(candidates), "case", self.draws)[:count]]

    def format_span(self, intervals: float) -> str:
        return f"{max(1, round(intervals * self.interval_s * 1000))}ms"

    def add(self, at: float, command: str, **keys: object) -> None:
        self.events.append((at, {"at": self.format_span(at), "command": command, **keys}))

    def add_fault(self, at: float, command: str, nodes: Sequence[int], length: float, **keys: object) -> None:
        if length < math.inf:
            keys["for"] = self.format_span(length)
        self.add(at, command, where=" ".join(f"n{node:02d}" for node in nodes), **keys)

    def set_load(self, at: float, load: float) -> None:
        self.add(at, "set-traffic", per_1000_s=max(1, round(1000 * load / self.interval_s)))

    def build_network(self) -> dict[str, Any]:
        relay = self.choose(("push", "push", "announce"))
        topology = self.choose(("random", "random", "small-world", "regular", "ring", "complete"))
        if self.nodes < 6 or (topology in ("ring", "complete") and self.nodes > 12):
            topology = "random"
        longest_delay = 0.05 if self.protocol == WORK else 0.025
        crossings = 3 if relay == "announce" else 1  # an announced block crosses each link three times
        delay = self.draw_scale(0.0005, longest_delay) / crossings
        has_regions = self.interval_s >= 6 and self.happens(0.3)
        return {
            "network.nodes": self.nodes,
            "network.topology": topology,
            "network.degree": self.choose((2, 3)) if topology == "random" else 4,
            "network.relay": relay,
            "network.shares": self.choose(("even", "btc2019")),
            "network.delay_model": "regions" if has_regions else "uniform",
            "network.delay_us": round(delay * self.interval_s * SECOND),
            "consensus.protocol": self.protocol,
            "consensus.interval": self.format_span(1),
            "ledger.gas_limit": TRANSFER_GAS * self.room,
            "traffic.rate_per_s": round(self.load / self.interval_s, 3),
            "traffic.people": self.choose((12, 24, 24, 24, 60)),
            "traffic.skew": self.choose((0, 1, 1, 1, 2)),
        }

    def build_power(self) -> dict[str, Any]:
        spread = self.draw(1, 5)
        weights = [self.draw_scale(1 / spread, spread) for _ in range(self.nodes)]
        if self.protocol != WORK:
            is_equal = self.happens(0.6)
            return {
                "nodes.stakes_coins": [32 if is_equal else round(32 * weight / min(weights)) for weight in weights],
                "consensus.slots_per_epoch": self.choose((8, 8, 32)),
            }
        if self.recipe.pool_share or self.happens(0.65):
            share = self.draw(*self.recipe.pool_share or (0.1, self.choose((0.5, 0.5, 0.8))))
            weights[0] = sum(weights[1:]) * share / (1 - share)
        rates = [round(_TOTAL_HASH_RATE * weight / sum(weights)) for weight in weights]
        if self.happens(0.6):  # a real difficulty is never exactly right
            drift = self.draw_scale(0.65, 1.5)
            at = self.choose((0, 0, self.draw(0, 100)))
            for node, rate in enumerate(rates):
                self.add(at, "set-hash-rate", node=node, hash_rate_per_s=round(rate * drift))
        return {
            "nodes.hash_rates_per_s": rates,
            "consensus.grind_hashes": 0,
            "consensus.retarget_window": self.choose((0, 0, 60)),
        }

    def add_disturbances(self) -> None:
        """Add what a healthy network lives with: wrong clocks, changing traffic, some lag and loss, a restart."""
        everyone = range(self.nodes)
        for chance in (0.55, 0.2):
            if self.happens(chance):
                # Only proof of work doesn't depend on clocks.
                skew = self.draw_scale(0.1, 12) if self.protocol == WORK else self.draw_scale(0.02, 0.6)
                nodes = self.choose_nodes(everyone, 0.1, self.choose((0.4, 0.6, 1)))
                by = self.choose(("-", "-", "")) + self.format_span(skew)
                self.add_fault(self.choose((0, self.draw(0, 90))), "clock-skew", nodes, math.inf, by=by)
        if self.load and not self.recipe.fills_blocks and self.happens(0.55):
            self.set_load(self.draw(5, 100), min(self.load * self.draw_scale(0.25, 4), 0.55 * self.room, 16))
        if self.happens(0.15):
            by = self.format_span(self.draw_scale(0.005, 0.04))
            self.add_fault(self.draw(0, 90), "lag", self.choose_nodes(everyone, 0.05, 0.4), self.draw(10, 90), by=by)
        if self.interval_s >= 6 and self.happens(0.15):
            nodes = self.choose_nodes(everyone, 0.1, 1)
            self.add_fault(self.draw(0, 90), "loss", nodes, self.draw(10, 90), percent=round(self.draw(1, 10)))
        if self.nodes >= 8 and self.happens(0.15):
            length = self.draw(1, 20 if self.protocol == WORK else 5)
            self.add_fault(self.draw(0, 100), "stop", [self.choose(self.others[1:])], length)

    def begin(self, nodes: Sequence[int], **keys: object) -> None:
        """Add the case's own fault."""
        self.add_fault(self.start, self.fault, nodes, self.end - self.start, **keys)

    def turn(self, nodes: Sequence[int]) -> None:
        """Give nodes the case's behaviour. A sanctions list has the busiest people."""
        keys = {}
        if self.fault in WITH_LIST and self.happens(0.35):
            listed = build_signers(self.seed, TrafficParameters(people=self.choose((2, 3, 6))))
            keys["accounts"] = [b64encode(signer.address).decode() for signer in listed]
        for node in nodes:
            self.add(self.start, "turn-byzantine", node=node, behaviour=self.fault, **keys)

    def turn_pool(self) -> None:
        self.turn([0])

    def turn_some(self) -> None:
        self.turn(sorted({0, *self.choose_nodes(self.others, 0.05, self.choose((0.3, 0.7)))}))

    def turn_many(self) -> None:
        self.turn(self.choose_nodes(self.others, 0.25, 0.9))

    def add_lag(self) -> None:
        self.begin(self.choose_nodes(range(self.nodes), 0.7, 1.3), by=self.format_span(self.draw_scale(0.12, 1)))

    def add_loss(self) -> None:
        self.begin(range(self.nodes), percent=round(self.draw(50, 85)))

    def add_overload(self) -> None:
        self.set_load(self.start, self.room * self.draw_scale(1.1, 12))

    def add_double_spend(self) -> None:
        self.add(self.start, "double-spend", node=0, victim=1, amount=COIN, confirmations=self.choose((1, 2, 3, 6)))

    def draw_end(self, chance: float, shortest: float) -> None:
        if self.happens(chance):
            self.end = self.start + self.draw(shortest, 50)

    def add_split(self) -> None:
        self.draw_end(0.7, shortest=3)
        self.begin(self.choose_nodes(range(self.nodes), 0.15, 0.5))

    def add_outage(self) -> None:
        self.draw_end(0.4, shortest=15)
        self.begin(range(self.nodes) if self.happens(0.15) else self.choose_nodes(self.others, 0.3, 0.9))

    def add_eclipse(self) -> None:
        self.draw_end(0.5, shortest=8)
        self.begin(self.observers)

    def add_churn(self) -> None:
        self.begin(self.others, every=self.format_span(self.draw_scale(8, 30) / self.nodes))

    def add_wrong_clocks(self) -> None:
        by = self.choose(("-", "")) + self.format_span(self.draw_scale(1.2, 12))
        self.begin(self.choose_nodes(range(self.nodes), 0.25, 0.6), by=by)

    def add_collusion(self) -> None:
        self.draw_end(0.7, shortest=5)
        self.begin(self.choose_nodes(self.others, 0.4, 0.7))

    def add_long_range(self) -> None:
        self.begin(self.others, after=self.format_span(self.draw(4, 16)), newcomer=self.observers[0])

    def add_rule_change(self) -> None:
        """Add a soft or hard fork, and enough payments for blocks that one side rejects."""
        percent = self.choose((25, 50, 200, 200))
        self.set_load(self.start, self.room * min(1, percent / 100) * self.draw(0.9, 1.5))
        self.begin(self.choose_nodes(range(self.nodes), 0.3, 0.7), percent=percent)

    def add_strain(self) -> str:
        """Make some networks with an attack or a partition slow from the start, and return that fault or "none".

        Otherwise the model would call every slow network just slow, whatever else happens in it.
        """
        if self.recipe.cause in ("healthy", "slow") or self.recipe.fills_blocks or not self.happens(0.15):
            return "none"
        if self.load and self.room <= 20 and self.happens(0.6):
            self.events = [(at, event) for at, event in self.events if event["command"] != "set-traffic"]
            self.set_load(0, self.room * self.draw(1, 1.5))
            return "overload"
        self.add_fault(0, "lag", range(self.nodes), math.inf, by=self.format_span(self.draw_scale(0.1, 0.25)))
        return "lag"

    def draw_moments(self) -> tuple[float, ...]:
        """Return a moment just before the fault, and three at which it began a short or a long time ago."""
        latest = 90 if self.end == math.inf and self.happens(0.3) else 58
        ages = (-0.01, self.draw(12, 25), self.draw(30, 45), self.draw(48, latest))
        return tuple(self.start + age for age in ages)


class Recipe(NamedTuple):
    """How the runs of one fault or behaviour are made."""

    cause: str
    """The label. To the others, nodes that are cut off, stopped or silent look the same."""
    add: Callable[[_CaseBuilder], None]
    weight: int = 5
    """How often it is drawn."""
    protocols: tuple[str, ...] = tuple(MAX_NODES)
    needs_payments: bool = False
    fills_blocks: bool = False
    pool_share: tuple[float, float] | None = None
    """The range of node 0's share of the hash rate."""
    max_interval_s: float = math.inf


_VOTING: Final = (STAKE, TENDERMINT)
RECIPES: Final[dict[str, Recipe]] = {
    "none": Recipe("healthy", lambda _: None, weight=36),
    "lag": Recipe("slow", _CaseBuilder.add_lag, weight=7),
    # A lost message is sent again after seconds, which a slow chain doesn't notice.
    "loss": Recipe("slow", _CaseBuilder.add_loss, weight=4, max_interval_s=10),
    "overload": Recipe("slow", _CaseBuilder.add_overload, weight=6, needs_payments=True, fills_blocks=True),
    "censoring": Recipe("censorship", _CaseBuilder.turn_many, weight=12, needs_payments=True),
    "boycotting": Recipe(
        "censorship", _CaseBuilder.turn_pool, protocols=(WORK,), needs_payments=True, pool_share=(0.4, 0.8)
    ),
    "partition": Recipe("partition", _CaseBuilder.add_split, weight=13),
    "stop": Recipe("partition", _CaseBuilder.add_outage, weight=4),
    "crash": Recipe("partition", _CaseBuilder.add_outage, weight=3),
    "eclipse": Recipe("partition", _CaseBuilder.add_eclipse, weight=3),
    "churn": Recipe("partition", _CaseBuilder.add_churn, weight=3),
    "silent": Recipe("partition", _CaseBuilder.turn_many, weight=3),
    "selfish": Recipe("selfish-mining", _CaseBuilder.turn_pool, weight=11, protocols=(WORK,), pool_share=(0.15, 0.5)),
    "double-spend": Recipe(
        "double-spend", _CaseBuilder.add_double_spend, protocols=(WORK,), needs_payments=True, pool_share=(0.35, 0.7)
    ),
    "withholding": Recipe("outside", _CaseBuilder.turn_some, weight=7, pool_share=(0.15, 0.7)),
    "forging": Recipe("outside", _CaseBuilder.turn_some, weight=4),
    "equivocating": Recipe("outside", _CaseBuilder.turn_some, protocols=_VOTING),
    # Under proof of work, wrong clocks are one of the harmless disturbances, and Tendermint takes no notice of them.
    "clock-skew": Recipe("outside", _CaseBuilder.add_wrong_clocks, weight=6, protocols=(STAKE,)),
    "collude": Recipe("outside", _CaseBuilder.add_collusion, weight=4, protocols=_VOTING),
    "long-range": Recipe("outside", _CaseBuilder.add_long_range, weight=4, protocols=(TENDERMINT,)),
    "block-size": Recipe("outside", _CaseBuilder.add_rule_change, needs_payments=True, fills_blocks=True),
}
"""By the name of the fault or behaviour, except that too much `traffic` is called overload."""


def _list_faults(protocol: str) -> list[str]:
    return [fault for fault, recipe in RECIPES.items() if protocol in recipe.protocols]


def _draw_fault(protocol: str, seed: int) -> str:
    faults = _list_faults(protocol)
    weights = list(accumulate(RECIPES[fault].weight for fault in faults))
    return faults[draw_weighted(seed, weights, "case-fault")]


def list_balanced_seeds(protocol: str, first: int, runs: int) -> list[int]:
    """Return the lowest seeds, from the first on, that give this many runs of each fault and of none."""
    missing = Counter(dict.fromkeys(_list_faults(protocol), runs))
    seeds = []
    seed = first
    while missing.total():
        fault = _draw_fault(protocol, seed)
        if missing[fault]:
            missing[fault] -= 1
            seeds.append(seed)
        seed += 1
    return seeds


def build_case(protocol: str, seed: int) -> LabelledCase:
    """Return the case of a seed under one of the protocols in MAX_NODES."""
    builder = _CaseBuilder(protocol, seed)
    settings = builder.build_network() | builder.build_power()
    builder.add_disturbances()
    builder.recipe.add(builder)
    moments = builder.draw_moments()
    earlier_fault = builder.add_strain()
    settings["event"] = [event for _, event in sorted(builder.events, key=lambda entry: entry[0])]
    return LabelledCase(
        scenario=apply_settings(load_scenario("", "dataset"), settings),
        fault=builder.fault,
        earlier_fault=earlier_fault,
        start=builder.start,
        end=builder.end,
        observers=tuple(builder.observers),
        moments=moments,
    )
