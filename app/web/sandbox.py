"""The live network of the front page, in which the visitor cuts cables and switches computers off."""

from collections import Counter
from collections.abc import Iterable
from contextlib import suppress
from typing import Any, Final

from app.base.formatting import plural
from app.run.saves.starting import build_session
from app.run.sharing import write_line
from app.web.page_run import PageRun, Values
from app.web.scene import Scene, build_scene, list_links
from chain.errors import InvalidInput
from chain.simulation.commands import Command, CutLink, Heal, OpenLink, StartNode, StopNode
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, TimeUs

SPEED: Final = 4
IDLE_US: Final = 10 * MINUTE
"""Virtual time without an action after which the clock stops, so that a link stays quick to compute."""
LINE_EVERY_US: Final = 10 * SECOND


class Sandbox(PageRun):
    """Continues a moment. It is computed again first, and checked against its digest."""

    def __init__(self, line: str, *, is_playing: bool) -> None:
        """Raises InvalidReplay."""
        super().__init__(build_session(line, None, None))
        self.session.speed = SPEED
        self.session.is_playing = is_playing
        self._line = line
        self._line_us = self._acted_us = self.session.catch_up_us or 0

    def tick(self, elapsed_s: float) -> None:
        """Let real time pass. Raises InvalidReplay if the moment differs from the shared one."""
        super().tick(elapsed_s)
        if self.session.now_us > self._acted_us + IDLE_US:
            self.session.is_playing = False
        if self.session.now_us > self._line_us + LINE_EVERY_US:
            self._renew_line()

    def _renew_line(self) -> None:
        self._line_us = self.session.now_us
        self._line = ""
        with suppress(InvalidInput):  # too long for a link
            self._line = write_line(self.session.simulation, self.session.now_us)

    def _submit(self, commands: Iterable[Command]) -> None:
        for command in commands:
            self.session.submit(command)
        self.session.is_playing = True
        self._acted_us = self.session.now_us
        self._renew_line()

    def on_clock(self, values: Values) -> None:
        """Start or stop the clock."""
        super().on_clock(values)
        self._acted_us = self.session.now_us
        self._renew_line()

    def on_node(self, values: Values) -> None:
        """Switch a computer off, or on again."""
        node = int(values["node"])
        is_online = self.world.network.links.is_online_now(node)
        self._submit([StopNode(node) if is_online else StartNode(node)])

    def on_link(self, values: Values) -> None:
        """Cut a cable, or mend it."""
        link = int(values["link"])
        ends = list_links(self.world)[link]
        self._submit([CutLink(*ends) if self._is_open(link) else OpenLink(*ends)])

    def on_cut(self, values: Values) -> None:
        """Cut several cables."""
        links = list_links(self.world)
        self._submit([CutLink(*links[link]) for link in map(int, values["links"].split()) if self._is_open(link)])

    def on_mend(self, values: Values) -> None:
        """Mend all cables, and switch all computers on."""
        links = self.world.network.links
        stopped = [node for node in range(self.world.node_count) if not links.is_online_now(node)]
        self._submit([*map(StartNode, stopped), Heal()])

    def _is_open(self, link: int) -> bool:
        return self.world.network.links.is_open(link, self.session.now_us)

    def describe(self) -> dict[str, Any]:
        """Return the scene, a sentence about it, and the line of a recent moment."""
        now_us = self.session.now_us
        scene = build_scene(self.world, now_us)
        return {
            "scene": scene,
            "sentence": f"{_describe_damage(self.world, now_us, scene)} {_describe_chains(scene)}".strip(),
            "line": self._line,
            "is_playing": self.session.is_playing,
        }

    def save(self) -> None:
        """Keep nothing: the page has the line."""


def _measure_parts(world: World, at_us: TimeUs) -> list[int]:
    """Return the sizes of the groups of running computers that can reach each other, largest first."""
    links = world.network.links
    part_of = {node: node for node in links.get_online(at_us).tolist()}
    usable = [ends for link, ends in enumerate(links.topology.links) if links.is_open(link, at_us)]
    for one, other in (*usable, *links.get_new_links(at_us)):
        if one in part_of and other in part_of and part_of[one] != part_of[other]:
            joined = part_of[other]
            part_of = {node: part_of[one] if part == joined else part for node, part in part_of.items()}
    return sorted(Counter(part_of.values()).values(), reverse=True)


def _describe_damage(world: World, at_us: TimeUs, scene: Scene) -> str:
    parts = _measure_parts(world, at_us)
    if not parts:
        return "All computers are off. No block is made, and none is lost."
    if len(parts) > 1:
        return f"The network is in {len(parts)} parts. The largest has {plural(parts[0], 'computer')}."
    stopped = world.node_count - parts[0]
    damage = [f"{plural(len(scene.closed), 'cable')} cut"] if scene.closed else []
    if stopped:
        damage.append(f"{plural(stopped, 'computer')} off")
    if not damage:
        return f"All {world.node_count} computers are connected."
    way = "over new connections" if scene.new_links else "by other ways"
    return f"With {' and '.join(damage)}, news still reaches every running computer, {way}."


def _describe_chains(scene: Scene) -> str:
    states = Counter(block.state for block in scene.chain)
    if states["rival"]:
        return "There are rival chains now."
    if states["lost"] and not (scene.closed or "-" in scene.groups):
        return f"The longest chain counts: {plural(states['lost'], 'block')} dropped."
    return ""
