"""The node page: a node's view of the chain, mempool, peers and events, with buttons to control it."""

from typing import Final

from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Button

from app.entities import Entity
from app.network.map import STRIP_HEIGHTS
from app.network.node import (
    build_events,
    build_fields,
    build_mempool_table,
    build_peers_table,
    describe_node,
    get_lag_us,
)
from app.run.heads import get_node_finalized, get_node_head
from app.run.session import Session
from app.run.tree import build_tree
from app.shell.bindings import CommandButtons, get_bindings
from app.shell.panels import Choosing
from app.shell.run_screen import RunScreen
from app.widgets.block_strip import BlockStrip
from app.widgets.node_panel import NodePanel
from app.widgets.virtual_table import VirtualTable
from chain.simulation import commands as c
from chain.units import SECOND

LAG_US: Final = 2 * SECOND
"""Delay that the Lag button adds to all messages to and from the node."""


class NodePage(Choosing, RunScreen):
    """Status and events on the left, peers and mempool on the right, the chain below."""

    BINDINGS = get_bindings("node")
    FRAMES = 4
    DEFAULT_CSS = """
    NodePage #lists { width: 1fr; }
    NodePage #node-lag { min-width: 13; }
    NodePage.-wide NodePanel.panel { width: 52; }
    """

    def __init__(self, node: int) -> None:
        super().__init__()
        self.node = node
        self._head: object = None

    def compose_body(self) -> ComposeResult:
        """Lay out panel, lists, strip and buttons."""
        with Horizontal(id="upper"):
            yield NodePanel(classes="panel")
            with Vertical(id="lists"):
                yield VirtualTable((), id="peers", classes="panel")
                yield VirtualTable((), id="mempool", classes="panel")
        strip = BlockStrip(classes="panel")
        strip.border_title = "Its chain"
        yield strip
        yield CommandButtons("node")

    def start(self, node: int) -> None:
        """Reset the page to show another node."""
        self.node = node
        self.pace.reset()
        if self.is_ready:
            for table in self.query(VirtualTable):
                table.cursor = 0
                table.scroll_to(y=0, animate=False)
            self.query_one(NodePanel).focus()
            self.show_body(self.app.run_shown)

    # Display ---------------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Update the node's view to the cursor."""
        simulation = session.simulation
        at_us = session.cursor_us
        world = simulation.world
        self.node = min(self.node, world.node_count - 1)
        head = get_node_head(world, self.node, at_us)
        final = get_node_finalized(world, self.node, at_us)
        key = (world, self.node, head.index, final.index, world.tree.count_published(at_us))
        if key != self._head:
            self._head = key
            first = head.height - STRIP_HEIGHTS
            last = head.height + STRIP_HEIGHTS
            self.query_one(BlockStrip).show(build_tree(world, at_us, low=first, high=last, node=self.node))
        if self.pace.is_due(session, self.node):
            panel = self.query_one(NodePanel)
            panel.border_title = describe_node(world, self.node)
            panel.show(build_fields(simulation, self.node, at_us), build_events(session, self.node, at_us))
            peers = build_peers_table(simulation, self.node, at_us)
            for name, table in (("peers", peers), ("mempool", build_mempool_table(world, self.node, at_us))):
                widget = self.query_one(f"#{name}", VirtualTable)
                widget.border_title = table.title
                widget.show_table(table)
            self._show_buttons(session, {peer.state for peer in peers.items})

    def _show_buttons(self, session: Session, links: set[str]) -> None:
        is_online = session.simulation.world.network.links.is_online(self.node, session.cursor_us)
        possible = {
            "stop": is_online,
            "start": not is_online,
            "cut": "open" in links,
            "reconnect": "cut" in links,
            "mine": is_online,
        }
        for name, is_possible in possible.items():
            self.query_one(f"#node-{name}", Button).disabled = not is_possible
        self.query_one("#node-mine").display = self.app.offers("node.mine")
        is_lagged = get_lag_us(session.simulation, self.node, session.cursor_us) > 0
        self.query_one("#node-lag", Button).label = "Lag off (l)" if is_lagged else "Lag (l)"

    def get_subject(self) -> Entity | None:
        """Return the node."""
        return Entity("node", self.node)

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_do(self, name: str) -> None:
        """Submit a command for this node."""
        session = self.app.run_shown
        lag_us = get_lag_us(session.simulation, self.node, session.cursor_us)
        commands: dict[str, c.Command] = {
            "stop": c.StopNode(self.node),
            "start": c.StartNode(self.node),
            "cut": c.CutNode(self.node),
            "reconnect": c.ReconnectNode(self.node),
            "lag": c.SetLag(self.node, 0 if lag_us else LAG_US),
            "mine": c.MineBlock(self.node),
        }
        if self.app.submit(commands[name]):
            self.renew()

    def action_turn(self, step: int) -> None:
        """Switch to the next or previous node."""
        self.node = (self.node + step) % self.app.world.node_count
        self.app.show()
