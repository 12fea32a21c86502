"""The node page: a node's view of the chain, mempool, peers and events, with buttons to control it."""

from typing import Final, NamedTuple

from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical

from app.base.entities import Entity
from app.base.formatting import name_node
from app.run.session import Session
from app.terminal.shell.bindings import CommandButtons, get_bindings
from app.terminal.shell.live_strip import LiveStrip
from app.terminal.shell.panels import Choosing
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.buttons import KeyButton
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.node_panel import NodePanel
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.network.node import (
    build_events,
    build_fields,
    build_mempool_table,
    build_peers,
    build_peers_table,
    describe_node,
    get_lag_us,
)
from chain.simulation import commands as c
from chain.units import SECOND

LAG_US: Final = 2 * SECOND
"""Delay that the Lag button adds to all messages to and from the node."""


class Switch(NamedTuple):
    """One direction of a command that goes both ways."""

    title: str
    command: c.Command
    result: str
    """What the node is afterwards."""


def list_switches(session: Session, node: int) -> dict[str, Switch]:
    """Return what each of the commands that go both ways would do to a node now."""
    simulation = session.simulation
    at_us = session.cursor_us
    is_online = simulation.world.network.links.is_online(node, at_us)
    is_cut = any(peer.state == "cut" for peer in build_peers(simulation, node, at_us))
    is_lagged = get_lag_us(simulation, node, at_us) > 0
    stop = Switch("Stop", c.StopNode(node), "switched off")
    start = Switch("Start", c.StartNode(node), "running")
    cut = Switch("Cut", c.CutNode(node), "cut off from some or all of its peers")
    reconnect = Switch("Reconnect", c.ReconnectNode(node), "connected")
    lag = Switch("Lag", c.SetLag(node, LAG_US), "lagging")
    end_lag = Switch("Lag off", c.SetLag(node, 0), "without lag")
    return {
        "stop": stop if is_online else start,
        "cut": reconnect if is_cut else cut,
        "lag": end_lag if is_lagged else lag,
    }


def flip_switch(app: Program, node: int, name: str, offered: Switch) -> None:
    """Do what a button or a menu has offered, unless that has happened meanwhile."""
    if list_switches(app.run_shown, node)[name] == offered:
        app.submit(offered.command)
    else:
        app.show_notice(f"{name_node(app.world, node)} is already {offered.result}.", is_answer=True)


class NodePage(Choosing, RunScreen):
    """Status and events on the left, peers and mempool on the right, the chain below."""

    BINDINGS = get_bindings("node")
    FRAMES = 4
    DEFAULT_CSS = """
    NodePage #lists { width: 1fr; }
    NodePage #node-lag { min-width: 13; }
    NodePage #node-stop { min-width: 11; }
    NodePage #node-cut { min-width: 15; }
    NodePage.-wide NodePanel.panel { width: 52; }
    """

    _switches: OfRun[dict[str, Switch] | None] = None
    """As the buttons show them."""

    def __init__(self, node: int) -> None:
        super().__init__()
        self.node = node

    def compose_body(self) -> ComposeResult:
        """Lay out panel, lists, strip and buttons."""
        with Horizontal(id="upper"):
            yield NodePanel(classes="panel")
            with Vertical(id="lists"):
                yield VirtualTable((), id="peers", classes="panel")
                yield VirtualTable((), id="mempool", classes="panel")
        strip = LiveStrip(classes="panel")
        strip.border_title = "Its chain"
        yield strip
        yield CommandButtons("node", also=("do.mine",))

    def start(self, node: int) -> None:
        """Reset the page to show another node."""
        self.node = node
        self.pace.reset()
        if self.is_ready:
            self._forget_selections()
            self.query_one(NodePanel).focus()
            self.show_body(self.app.run_shown)

    def _forget_selections(self) -> None:
        self.app.release_aim(self.aim)
        for lines in self.query(LinesWidget):
            lines.forget_selection()
        self.query_one(LiveStrip).forget_selection()

    # Display ---------------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Update the node's view to the cursor."""
        simulation = session.simulation
        at_us = session.cursor_us
        world = simulation.world
        self.node = min(self.node, world.node_count - 1)
        self.query_one(LiveStrip).show_run(session, self.node)
        if self.pace.is_due(session, self.node):
            panel = self.query_one(NodePanel)
            panel.border_title = describe_node(world, self.node)
            fields = build_fields(simulation, self.node, at_us, self.app.own_addresses)
            panel.show(fields, build_events(session, self.node, at_us))
            peers = build_peers_table(simulation, self.node, at_us)
            for name, table in (("peers", peers), ("mempool", build_mempool_table(world, self.node, at_us))):
                widget = self.query_one(f"#{name}", VirtualTable)
                widget.border_title = table.title
                widget.show_table(table)
            self._show_buttons(session)

    def _show_buttons(self, session: Session) -> None:
        self.query_one("#do-mine").display = self.app.offers("do.mine")
        self._switches = list_switches(session, self.node)
        for name, switch in self._switches.items():
            self.query_one(f"#node-{name}", KeyButton).relabel(switch.title)

    def get_subject(self) -> Entity | None:
        """Return the node."""
        return Entity("node", self.node)

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_do(self, name: str) -> None:
        """Do what the button of one of the node's switches says."""
        switches = self._switches or list_switches(self.app.run_shown, self.node)
        flip_switch(self.app, self.node, name, switches[name])
        self.renew()

    def action_mine(self) -> None:
        """Let this node propose a block, whichever peer is selected."""
        if self.app.submit(c.MineBlock(self.node)):
            self.renew()

    def action_edit(self) -> None:
        """Open the node's form."""
        self.app.action_page("timeline.nodes_and_plan:ask_node_change", self.node)

    def action_turn(self, step: int) -> None:
        """Switch to the next or previous node."""
        self.node = (self.node + step) % self.app.world.node_count
        self._forget_selections()
        self.app.show()
