"""Who makes the blocks, and what comes of it if some cheat or leave: rewards, a deposit, or the difficulty."""

from collections.abc import Sequence
from functools import partial
from typing import Final

from app.base.formatting import name_node, name_nodes, name_simulated, plural
from app.figures.tally import Column, Group, Line, Segment, TallyFigure
from app.run.attacks.base import get_share
from app.run.attacks.selfish_mining import SIGNIFICANT_BLOCKS
from app.run.blocks.heads import get_canonical
from app.run.faults.side_words import name_holders
from app.run.faults.sides import Side, list_sides
from app.run.protocols.events import get_log
from app.run.protocols.presentation import get_presentation
from app.run.protocols.proof_of_stake import estimate_main_penalty
from app.timeline.overview.cheats import Cheats
from chain.adversary.selfish_mining import Selfish
from chain.consensus.gasper import GasperRules
from chain.simulation.facts import compute_reward_shares
from chain.simulation.world import World
from chain.units import COIN, TimeUs, format_amount

NO_LINE: Final = Line(0, "")
MANY_OFF: Final = 0.25
"""The share of the hash rate from whose absence the difficulty is shown."""


def build_makers(world: World, at_us: TimeUs, cheats: Sequence[Cheats]) -> TallyFigure | None:
    """Return all miners or validators by their weight; None if no node is running."""
    sides = list_sides(world, at_us)
    return _build_tally(_build_column(world, at_us, sides[0], cheats)) if sides and sides[0].turnout.total else None


def find_consequence(world: World, at_us: TimeUs, cheats: Sequence[Cheats]) -> TallyFigure | None:
    """Return what the latest cheat has gained or lost. Without one, how the difficulty follows the miners who left."""
    if not cheats:
        return _find_difficulty(world, at_us)
    node, since_us = next(iter(cheats[0].since_us.items()))
    if cheats[0].behaviour == Selfish.name:
        return _find_rewards(world, at_us, node, since_us)
    return _find_deposit(world, at_us, node)


def _build_tally(*columns: Column, line: Line = NO_LINE) -> TallyFigure:
    sentence = " ".join(f"{column.label}: {column.note}." for column in columns)
    return TallyFigure(sentence=sentence, columns=columns, line=line)


def _build_column(world: World, at_us: TimeUs, side: Side, cheats: Sequence[Cheats]) -> Column:
    total = side.turnout.total
    resource = side.turnout.resource
    holdings = {node: held for node, held in sorted(side.holdings.items()) if held}
    off = {node: held for node, held in holdings.items() if not world.network.links.is_online(node, at_us)}
    cheating = {node for group in cheats for node in group.since_us}
    hostile = {node: held for node, held in holdings.items() if node in cheating and node not in off}
    honest = {node: held for node, held in holdings.items() if node not in hostile and node not in off}

    def format_weight(amount: float) -> str:
        if resource == "stake":
            return f"{amount / COIN:.0f}"
        return f"{100 * amount / total:.0f}%" if resource == "hash rate" else ""

    name = partial(name_simulated, world)
    segments = (
        *Group(f"{len(honest)} nodes", "plain", honest).stack("makers", total, format_weight, name),
        *Group(f"{len(hostile)} cheats", "broken", hostile).stack("makers", total, format_weight, name),
        *Group(f"{len(off)} others", "faded", off).stack("makers", total, lambda _: "off", name),
    )
    weights = {"stake": ", by coins deposited", "hash rate": ", by computing power"}
    label = f"{name_holders(side.turnout).capitalize()}{weights.get(resource, '')}"
    note = f"all {len(holdings)} running"
    if hostile:
        note = f"{len(hostile)} of {len(holdings)} dishonest"
    elif off:
        note = f"{name_nodes(world, off)} is off" if len(off) == 1 else f"{len(off)} of {len(holdings)} are off"
    return Column("makers", label, "plain", note, segments)


def _find_difficulty(world: World, at_us: TimeUs) -> TallyFigure | None:
    sides = list_sides(world, at_us)
    if len(sides) != 1 or sides[0].turnout.resource != "hash rate":
        return None
    turnout = sides[0].turnout
    get_work = get_presentation(world).get_work
    first_work = get_work(world.tree.records[0].state)
    if turnout.present >= (1 - MANY_OFF) * turnout.total or not first_work:
        return None
    share = get_work(get_canonical(world, at_us).state) / first_work
    bar = Segment("work", "", "yours", min(1, share), "")
    label = "Difficulty, relative to the start"
    difficulty = Column("difficulty", label, "plain", _format_share(share), (bar,))
    return _build_tally(_build_column(world, at_us, sides[0], ()), difficulty)


def _find_rewards(world: World, at_us: TimeUs, node: int, since_us: TimeUs) -> TallyFigure | None:
    """Return a selfish miner's share of the rewards against that of the hash rate, once that is more than chance."""
    blocks = get_canonical(world, at_us).height - get_canonical(world, since_us).height
    if blocks < SIGNIFICANT_BLOCKS:
        return None
    name = name_node(world, node)

    def build_share(column: str, label: str, share: float) -> Column:
        own = Segment(f"{column}-own", name, "broken", share, "")
        others = Segment(f"{column}-others", "all others", "plain", 1 - share, "")
        return Column(column, label, "plain", f"{name} has {_format_share(share)}", (own, others))

    power = get_share(world, node, at_us)
    earned = compute_reward_shares(world, at_us, since_us).get(node, 0)
    return _build_tally(
        build_share("power", "Computing power", power),
        build_share("rewards", f"Rewards of {plural(blocks, 'block')}", earned),
        line=Line(power, "its fair share"),
    )


def _find_deposit(world: World, at_us: TimeUs, node: int) -> TallyFigure | None:
    """Return what a slashed validator has paid and will pay, until the rest is paid out."""
    rules = world.consensus.rules
    slashings = (event for event in get_log(world).get_until(at_us) if event.kind == "slashed")
    slashing = next((event for event in slashings if event.node == node), None)
    if slashing is None or not isinstance(rules, GasperRules):
        return None
    index = next(index for index, validator in enumerate(rules.keyring.validators) if validator.node == node)
    state = get_canonical(world, at_us).state
    validator = state.registry.validators[index]
    if not validator.is_slashed or state.epoch >= validator.withdrawable_epoch:
        return None
    slashed_in = world.tree[slashing.block]
    deposit = (slashed_in.parent or slashed_in).state.registry.balances[index]
    left = state.registry.balances[index]
    is_paid = state.epoch > validator.withdrawable_epoch - rules.constants.epochs_per_slashings // 2
    due = 0 if is_paid else min(left, estimate_main_penalty(validator, state, rules.constants))
    segments = (
        Segment("kept", "keeps about", "plain", (left - due) / deposit, f"{(left - due) / COIN:.0f}"),
        Segment("due", "pays later", "yours", due / deposit, f"{due / COIN:.0f}"),
        Segment("paid", "has paid", "broken", (deposit - left) / deposit, f"{(deposit - left) / COIN:.0f}"),
    )
    label = f"{name_node(world, node)} is slashed: its deposit of {deposit / COIN:.0f} coins"
    return _build_tally(Column("deposit", label, "plain", f"{format_amount(deposit - left, 3)} paid so far", segments))


def _format_share(share: float) -> str:
    return f"{100 * share:.0f} %"
