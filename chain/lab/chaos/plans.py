"""Random plans: a small scenario and the commands to give it.

Protocols come from ``PROTOCOLS``, and their variants from the ``Literal`` fields of their parameters, so new ones join
by being registered. Every other plan of a protocol is a mix of everything that a user can do. Those in between aim at
the edge of its promises (edges.py).
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final, Literal, NamedTuple, get_args

from msgspec import inspect

from chain.consensus import registry
from chain.consensus.proof_of_authority import CliqueRules
from chain.economy.applications import APPLICATIONS
from chain.encoding import encode
from chain.lab.chaos.edges import HOP_US, LAG_US, EdgeSchedule
from chain.lab.chaos.random_commands import DRAWN_KINDS, RandomCommands, get_fields
from chain.lab.chaos.rush import Rush
from chain.lab.chaos.steps import DISTURBED_US, HASH_RATE_PER_S, INTERVAL_US, Dice, TimedCommand
from chain.lab.chaos.transactions import Payer
from chain.ledger.parameters import LedgerParameters
from chain.network.parameters import NetworkParameters
from chain.randomness import draw_below
from chain.scenario import MAX_SEED, build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import HOUR, SECOND, TimeUs

MAX_COMMANDS: Final = 10
PEOPLE: Final = 8

_PARAMETERS: Final[dict[str, Sequence[Any]]] = {
    "interval": (f"{INTERVAL_US}us",),
    "grind_hashes": (16,),
    "confirmations": (3, 6),
    "slots_per_epoch": (2, 4, 4),
    "least_service_epochs": (0, 0, 256),
    "withdrawability_delay_epochs": (1,),
    "min_epochs_to_inactivity_penalty": (1, 4),
    "retarget_window": (0, 10, 20),
    "epoch_blocks": (7, 30_000),
    "producers": (3, 4, 21),
    "repetitions": (1, 2),
    "approvals": (1, 3),
    "election_interval": ("10s", "60s"),
    "refund_delay": ("10s", "10s", "3d"),
    "unbonding": ("20s", "20s", "21d"),
    "poll_interval": ("0s", *["250ms"] * 3, *["500ms"] * 8),  # frequent polls take most of a batch's time
}
"""Choices for the parameters of protocols, by name. Others keep their defaults, unless they name a variant."""
WayBack = Literal["original", "branch", "rewind", "snapshot"]


class Detour(NamedTuple):
    """Commands on a branch that is then abandoned. They must leave no trace in the run."""

    at_us: TimeUs
    commands: tuple[c.Command, ...]
    way_back: WayBack
    """From what the run goes on."""


@dataclass(frozen=True, slots=True)
class Plan:
    """The input of one run."""

    table: dict[str, Any]
    """The scenario, with its seed."""
    steps: tuple[TimedCommand, ...]
    """In order of time."""
    detour: Detour | None = None
    replay: Literal["here", "elsewhere", "never"] = "here"
    """In which process its save is verified."""
    switch_to: str = ""
    """Another protocol, under which the run is repeated afterwards."""
    absent: tuple[int, ...] = ()
    """Nodes that are switched off in the end. The others must go on without them."""
    patience_us: int = 300 * INTERVAL_US
    """How long a healed network may take to finalize a new block."""
    checks_refusals: bool = True
    """Whether the whole state is compared around each refused command."""

    @property
    def protocol(self) -> str:
        """The value of ``consensus.protocol``."""
        return str(self.table["consensus"]["protocol"])


def draw_plan(seed: int, number: int, protocol: str = "") -> Plan:
    """Return the plan of a batch's run. Unless one is named, protocols take turns."""
    dice = Dice(draw_below(seed, MAX_SEED, "chaos-run", number))
    protocols = [protocol] if protocol else [name for name, entry in registry.PROTOCOLS.items() if not entry.file]
    turn, position = divmod(number, len(protocols))
    table = draw_scenario(dice, protocols[position])
    is_edge = turn % 2 == 1
    table |= draw_edge_setting(dice) if is_edge else _draw_mixed_setting(dice)
    side_dice = Dice(dice.seed + 1)
    rush = _add_payments(side_dice, table, is_edge)
    try:
        world = build(convert_scenario(table)).world
    except Exception:  # the trial will run into it again, and report it
        return Plan(table, ())
    if is_edge:
        schedule = tuple(EdgeSchedule(dice, world).draw(turn // 2))
        return Plan(table, schedule, replay="here" if dice.is_one_in(8) else "never", checks_refusals=False)
    commands = RandomCommands(dice, world.node_count, world.setup.ledger)
    kinds = DRAWN_KINDS
    featured = kinds[(seed + turn // 2 * len(protocols) + position) % len(kinds)]  # each kind has its turn
    given = [*commands.draw_series(featured), *(commands.draw() for _ in range(dice.below(MAX_COMMANDS)))]
    steps = [*spread(dice, given, DISTURBED_US), *spread(dice, _iter_business(dice, world), DISTURBED_US // 2)]
    steps += [*rush, *spread(side_dice, [_draw_delay(side_dice, world)], DISTURBED_US // 2)]
    tried = [command for _ in range(3) for command in commands.draw_series(dice.choose(kinds))]
    others = [other for other in protocols if other != protocols[position]]
    return Plan(
        table,
        tuple(sorted(steps, key=lambda step: step.at_us)),
        Detour(TimeUs(dice.below(DISTURBED_US // 2)), tuple(tried), dice.choose(get_args(WayBack))),
        replay="elsewhere",
        switch_to=dice.choose(others) if others and dice.is_one_in(12) else "",
    )


def _add_payments(dice: Dice, table: dict[str, Any], is_edge: bool) -> list[TimedCommand]:
    """Give a scenario payments that forks can undo, or a rush that may overflow its mempools; return the rush."""
    if is_edge:
        table["traffic"] = {"rate_per_s": 0.2, "people": table["network"]["nodes"]}
        return []
    if "application" in table or dice.is_one_in(3):
        return []
    table["ledger"] |= {"max_transactions": dice.choose((5, 5120)), "expiry_us": dice.choose((10 * SECOND, HOUR))}
    rush = Rush(dice, LedgerParameters(**table["ledger"]))
    table["account"] += rush.list_accounts()
    return list(rush.iter_steps(table["network"]["nodes"]))


def _draw_delay(dice: Dice, world: World) -> c.Command:
    """Return a delay that takes effect. Among all commands they are rare, and most name no link or last no time."""
    one, other = dice.choose(world.network.topology.links)
    everyone = tuple(range(world.node_count))
    delays = (
        c.SetLinkLag(one, other, LAG_US),
        c.Lag(where=f"n{one:02d}-n{other:02d}", by=f"{LAG_US}us", duration="15s"),
        c.Loss(where=f"n{one:02d}", duration="5s"),
        c.HoldMessages(everyone, (one,), span_us=2 * INTERVAL_US, release_us=3 * INTERVAL_US),
    )
    return dice.choose(delays)


def spread(dice: Dice, commands: Iterable[c.Command], until_us: int) -> list[TimedCommand]:
    """Return the commands at random times."""
    return [TimedCommand(TimeUs(SECOND + dice.below(until_us - SECOND)), command) for command in commands]


def _iter_business(dice: Dice, world: World) -> Iterator[c.Command]:
    """Yield what a chain is used for: transactions, and changes of its validators."""
    nodes = world.node_count
    rules = world.consensus.rules
    validators = world.setup.proposers if rules.takes_stake else ()
    for signed in Payer(dice.seed, world.setup.ledger).iter_valid(dice, validators):
        yield c.SubmitTransaction(dice.below(nodes), encode(signed))
    if dice.is_one_in(3):
        return
    leaving = dice.below(nodes)
    if rules.takes_stake:
        yield c.ExitValidator(leaving)
        yield c.TurnByzantine(dice.below(nodes), dice.choose(("equivocating", "honest")))
    if isinstance(rules, CliqueRules):
        yield from (c.ProposeSigner(node, leaving, authorize=False) for node in range(nodes))


def draw_scenario(dice: Dice, protocol: str) -> dict[str, Any]:
    """Return a scenario with a random variant of a protocol, and without a network."""
    parameters = registry.PROTOCOLS[protocol].parameters
    consensus = _draw_variant(dice, parameters) | {"protocol": protocol}
    consensus |= {name: dice.choose(_PARAMETERS[name]) for name in parameters.__struct_fields__ if name in _PARAMETERS}
    if consensus.get("mining") == "manual" and not dice.is_one_in(4):  # little happens in such a run
        del consensus["mining"]
    payer = Payer(dice.seed, LedgerParameters())
    return {
        "name": "chaos",
        "seed": dice.seed,
        "consensus": consensus,
        "account": [{"address": f"0x{payer.address.hex()}", "coins": 1000}],
    }


def draw_edge_setting(dice: Dice) -> dict[str, Any]:
    """Return a full mesh of equals. Its sizes have every remainder of a half and a third, for one liar or two."""
    nodes = dice.choose((4, 4, 4, 5, 5, 6, 7))
    return {
        "network": {"nodes": nodes, "topology": "complete", "delay_model": "uniform", "delay_us": HOP_US},
        "ledger": {"is_for_tests": True},
        "nodes": {"hash_rate_per_s": HASH_RATE_PER_S},
        "traffic": {"people": 2},
    }


def _draw_mixed_setting(dice: Dice) -> dict[str, Any]:
    table: dict[str, Any] = {
        "network": _draw_network(dice),
        "ledger": {"is_for_tests": dice.is_one_in(5), "halving_interval_blocks": dice.choose((7, 210_000))},
        "nodes": {"hash_rate_per_s": HASH_RATE_PER_S},
        "traffic": {"rate_per_s": 0.2, "people": PEOPLE},
    }
    if dice.is_one_in(3):
        table["nodes"]["stakes_coins"] = [dice.choose((32, 64, 96)) for _ in range(table["network"]["nodes"])]
    if dice.is_one_in(5):
        table["access"] = {"kind": dice.choose(("private", "private", "hybrid")), "payloads_per_1000_s": 50}
    elif dice.is_one_in(10):
        name = dice.choose(list(APPLICATIONS))
        table["application"] = [{"name": name, "people": max(PEOPLE, APPLICATIONS[name].least_people)}]
    if "application" not in table:  # those need nine decimals, and room for their contracts
        table["ledger"] |= {"decimals": dice.choose((9, 9, 18)), "gas_limit": dice.choose((150_000, 900_000))}
    return table


def _draw_network(dice: Dice) -> dict[str, Any]:
    network = _draw_variant(dice, NetworkParameters) | {"nodes": dice.choose((2, 3, 4, 4, 5, 6, 7, 8)), "degree": 2}
    if network["topology"] == "explicit" or network["nodes"] == 2:
        network["topology"] = "explicit"
        network["edges"] = [[node - 1, node] for node in range(1, network["nodes"])]
    return network


def _draw_variant(dice: Dice, parameters: type) -> dict[str, Any]:
    """Return a value for each parameter that is a choice or a switch."""
    variant: dict[str, Any] = {}
    for field in get_fields(parameters):
        if isinstance(field.type, inspect.LiteralType):
            variant[field.encode_name] = dice.choose(field.type.values)
        elif isinstance(field.type, inspect.BoolType):
            variant[field.encode_name] = dice.is_one_in(2)
    return variant
