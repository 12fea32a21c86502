"""Plans for testing one protocol against what its rules declare.

Half of them hunt for conflicting finality. For a shipped protocol, the others are those of the self-test. A user's file
is spared what it has never promised to survive, such as wrong clocks, permissions, or more liars than it tolerates.
"""

from dataclasses import replace
from typing import Any, Final

from chain.consensus import registry
from chain.consensus.base import Rules
from chain.lab.chaos.edges import EdgeSchedule
from chain.lab.chaos.finality import is_too_strong, promises_finality
from chain.lab.chaos.hunting import hunt
from chain.lab.chaos.plans import PEOPLE, Detour, Plan, draw_edge_setting, draw_plan, draw_scenario, spread
from chain.lab.chaos.steps import DISTURBED_US, INTERVAL_US, Dice, name_nodes
from chain.randomness import draw_below
from chain.scenario import MAX_SEED, build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import Span, TimeUs

FAULTS: Final[tuple[type[c.LocalFault], ...]] = (c.Partition, c.Stop, c.Crash, c.Lag, c.Loss)
MAX_FAULTS: Final = 5
CALM_PATIENCE_US: Final = 100 * INTERVAL_US


def draw_protocol_plan(seed: int, number: int, protocol: str) -> Plan:
    """Return the plan of a run in a batch for one protocol."""
    dice = Dice(draw_below(seed, MAX_SEED, "protocol-run", number))
    entry = registry.PROTOCOLS[protocol]
    table = draw_scenario(dice, protocol) | draw_edge_setting(dice)
    if entry.file:
        table["consensus"] = {"protocol": protocol} | _scale_spans(entry.parameters())
    plan = Plan(table, (), replay="never", checks_refusals=False)
    try:
        start = build(convert_scenario(table))
    except Exception:  # the trial will run into it again, and report it
        return plan
    turn, position = divmod(number, 4)
    has_hunts = promises_finality(start.world.consensus.rules)
    if has_hunts and position >= 2:
        return replace(plan, steps=tuple(hunt(dice, start)))
    if not entry.file:
        return draw_plan(seed, 2 * turn + position if has_hunts else number, protocol)
    if position:
        return replace(plan, steps=tuple(EdgeSchedule(dice, start.world).draw(turn, halts=False)))
    plan = replace(plan, absent=_list_absent(start.world, first=turn))
    if number == 0:  # a first draft needs no faults to fail, and its author shouldn't have to wait
        return replace(plan, patience_us=CALM_PATIENCE_US)
    return _draw_everyday_plan(dice, plan, start.world)


def _scale_spans(parameters: Any) -> dict[str, str]:
    """Return the durations among the parameters, in their own proportions, at the interval that plans are made for."""
    values = {name: getattr(parameters, name) for name in parameters.__struct_fields__}
    spans = {name: value for name, value in values.items() if isinstance(value, Span)}
    return {name: f"{span * INTERVAL_US // parameters.interval}us" for name, span in spans.items()}


def _draw_everyday_plan(dice: Dice, plan: Plan, world: World) -> Plan:
    """Return a plan with payments and outages, a branch, and a replay in another process."""
    commands = [_draw_fault(dice, world) for _ in range(1 + dice.below(MAX_FAULTS))]
    liar = dice.below(world.node_count)
    if world.consensus.rules.tolerates_liars and not is_too_strong(world, {liar}, world.tree.records[0]):
        commands.append(c.TurnByzantine(liar, dice.choose(("censoring", "withholding"))))
    return replace(
        plan,
        table=plan.table | {"traffic": {"rate_per_s": 0.2, "people": PEOPLE}},
        steps=tuple(sorted(spread(dice, commands, DISTURBED_US), key=lambda step: step.at_us)),
        detour=Detour(TimeUs(dice.below(DISTURBED_US // 2)), (_draw_fault(dice, world),), "branch"),
        replay="elsewhere",
    )


def _draw_fault(dice: Dice, world: World) -> c.Command:
    nodes = dice.shuffle(range(world.node_count))[: 1 + dice.below(world.node_count - 1)]
    kind = dice.choose(FAULTS)
    return kind(where=name_nodes(sorted(nodes)), duration=dice.choose(("2s", "5s", "15s")))


def _list_absent(world: World, first: int) -> tuple[int, ...]:
    """Return as many neighbouring nodes as the protocol says it can do without; none if it doesn't say."""
    rules = world.consensus.rules
    if type(rules).get_quorum is Rules.get_quorum:
        return ()
    holdings = rules.get_holdings(world.tree.records[0].state, world.consensus.agents)
    spare = sum(holdings.amounts) - max(1, rules.get_quorum(sum(holdings.amounts)).amount)
    holders = list(zip(holdings.nodes, holdings.amounts, strict=True))
    first %= len(holders)
    absent = []
    for node, amount in holders[first:] + holders[:first]:
        spare -= amount
        if spare >= 0:
            absent.append(node)
    return tuple(sorted(absent))
