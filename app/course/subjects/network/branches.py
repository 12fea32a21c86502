"""Who follows which branch, and who finds the next block."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from app.course.subjects.planning import Planned, build_ruler, find_entry, list_entries, list_planned
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Caption, Control, Pick
from app.figures.network import NetworkFigure
from app.views.network.branches import MAX_NODES, Branches, number_node
from chain.errors import ChainroomError, InvalidInput
from chain.simulation.commands import MineBlock
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, TimeUs

MAX_FORESIGHT_US: Final = MINUTE


class Subject(BaseSubject, frozen=True):
    """Up to 500 nodes, with the fork that they disagree about. Stopped nodes fade, and a partition forms groups.

    If the learner picks a miner, the step's `do` has to end with its `mine-block`, within a minute. Until the button
    is pressed, the figure shows the moment before that action, and the block that would be found.

    Tags: a branch has its `maker=`, and the number of its `followers=`. If the picked miner would extend another node's
    block, the caption has `builds-on=` with that node.
    """

    miner: str = ""
    """The input for picking a node. Its values are the numbers of nodes."""
    delay: str = ""
    """The input on the scale below the nodes, in seconds."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.miner, self.delay))

    def build(self, moment: Moment) -> NetworkFigure:
        if moment.world.node_count > MAX_NODES:
            raise InvalidInput("number of nodes", moment.world.node_count, f"up to {MAX_NODES} in this figure")
        entries = self._list_miners(moment)
        entry = find_entry(moment, moment.get_input(self.miner)) if self.miner else ""
        picked = next((node for node in entries if entries[node] == entry), None)
        if self.miner and moment.is_open and moment.shows_outcome:
            figure = _foresee(moment, entries, picked)
        else:
            figure = Branches(moment.world, moment.probe.since_us, moment.probe.at_us).build_figure(entries, picked)
        controls: list[Control] = [
            Pick(id=f"node-{node}", label=_describe_node(figure, node), sets={self.miner: key}, is_on=node == picked)
            for node, key in entries.items()
        ]
        focus = controls[0].id if controls and picked is None else self.delay or COMMIT
        if self.delay:
            ruler, drag = build_ruler(moment, self.delay, "s")
            controls.append(drag)
            figure = replace(figure, ruler=ruler)
        return replace(figure, controls=tuple(controls), focus=focus)

    def _list_miners(self, moment: Moment) -> dict[int, str]:
        """Return the entry for each node that can be picked."""
        if not self.miner:
            return {}
        field = moment.get_input(self.miner)
        entries = {field.read(entry): entry for entry in list_entries(field)}
        if not {*entries} <= {*map(str, range(moment.world.node_count))}:
            raise InvalidInput("miner", self.miner, f"an input with values from 0 to {moment.world.node_count - 1}")
        return {int(number): entry for number, entry in entries.items()}


def _describe_node(figure: NetworkFigure, index: int) -> str:
    node = figure.nodes[index]
    branch = next((branch for branch in figure.branches if branch.camp == node.camp), None)
    if node.state == "faded":
        return f"Pick {node.label}, which is stopped"
    return f"Pick {node.label}, on the branch {branch.label}" if branch else f"Pick {node.label}"


def _foresee(moment: Moment, offered: Collection[int], miner: int | None) -> NetworkFigure:
    """Return the moment before the last action."""
    planned = list_planned(moment)
    if not planned or not isinstance(planned[-1][1], MineBlock) or planned[-1][0] > MAX_FORESIGHT_US:
        raise InvalidInput(
            "do", "; ".join(moment.step.do), "actions that end with a mine-block, within a minute", is_key=True
        )
    *earlier, (delay_us, _) = planned
    probe = moment.probe
    now_us = moment.simulation.now_us
    if not earlier:
        branches = Branches(moment.world, probe.since_us, probe.at_us)
    else:
        rehearsal = _rehearse(moment, earlier)
        rehearsal.run_until(TimeUs(max(rehearsal.now_us, now_us + delay_us)))
        branches = Branches(rehearsal.world, probe.since_us, TimeUs(now_us + delay_us))
    caption = Caption(branches.describe()) if miner is None else _expect(branches, miner)
    if earlier and miner is None:
        reached = sum(len(camp.followers) for camp in branches.camps)
        caption = Caption(
            f"After {delay_us / SECOND:g} s, {reached} of the {len(branches.heads)} nodes would have a new block."
        )
    figure = branches.build_figure(offered, miner, dashed_from_us=TimeUs(now_us) if earlier else None)
    return replace(figure, sentence=caption.sentence, tags=caption.tags)


def _rehearse(moment: Moment, planned: list[Planned]) -> Simulation:
    """Return a copy of the run after some actions. The latest one is kept, so that dragging stays cheap."""
    kept = moment.remember("rehearsal", dict[tuple[int, str], Simulation])
    now_us = moment.simulation.now_us
    key = (now_us, repr(planned))
    if key not in kept:
        kept.clear()
        rehearsal = kept[key] = moment.simulation.copy()
        for at_us, command in planned:
            rehearsal.run_until(TimeUs(now_us + at_us))
            with suppress(ChainroomError):  # the attempt will say why
                rehearsal.submit(command)
    return kept[key]


def _expect(branches: Branches, miner: int) -> Caption:
    """Add the block that a miner would find, and say where it goes."""
    name = number_node(miner)
    if miner not in branches.heads:
        return Caption(f"{name} is stopped, and would find no block.")
    camp = branches.expect(miner)
    if camp.blocks and camp.maker == miner:
        return Caption(f"{name} would build on its own branch.")
    if camp.blocks:
        maker = branches.name(camp)
        return Caption(f"{name} follows {maker}'s block, and would build on that one.", (f"builds-on={maker}",))
    if len(branches.camps) == 1:
        return Caption(f"{name} would build on block {camp.parent.height}.")
    height = camp.parent.height + 1
    return Caption(f"{name} would not have the newest block yet, and would find a rival block {height}.")
