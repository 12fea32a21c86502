"""The network view: a map with messages in flight, the newest blocks, and details of one node.

The map is drawn in every frame. The node panel needs a mempool query, so it is updated only once per second.
"""

from functools import cached_property
from typing import Any, Final

from msgspec.structs import replace
from textual import on
from textual.app import ComposeResult
from textual.containers import Horizontal

from app.base.entities import Entity
from app.base.formatting import insert_names
from app.run.faults.syntax import write_fault
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.live_strip import FAST, LiveStrip
from app.terminal.shell.panels import Pace, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.widgets.network_map import LAYOUTS, NetworkMap
from app.terminal.widgets.node_panel import NodePanel
from app.terminal.widgets.run_memory import OfRun
from app.timeline.locations import Location, read_key
from app.views.network.map import NetworkPresenter, compute_mining, describe_mining
from app.views.network.node import MAX_EVENTS, build_events, build_fields, describe_node
from chain.simulation.faults import find_faults
from chain.units import SECOND

GLOW_S: Final = 0.9
"""Real time for which a new block's ring and trail stay visible."""
STRIP_EVERY: Final = 2
"""Frames between updates of the block strip, as of the clock."""
PANEL_EVERY: Final = 10
"""Frames between updates of the node panel and the titles."""
FAST_PACE: Final = 3
"""Factor by which strip and panel are updated less often at a high speed, to keep the keyboard responsive."""


class NetworkView(Panels, View):
    """Map, node panel and block strip."""

    BINDINGS = get_bindings("network")
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    NetworkView { layout: vertical; }
    NetworkView NodePanel.panel { width: 38; }
    .-wide NetworkView NodePanel.panel { width: 46; }
    .-narrow NetworkView NodePanel.panel { width: 1fr; }
    """
    _presenter: OfRun[NetworkPresenter | None] = None
    _mean_us = 0
    _laid_out: object = None
    """The scenario whose layout the map was given. Its branches keep the one that the user has chosen."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._map = NetworkMap(classes="panel")
        self._panel = NodePanel(classes="panel")
        self._strip = LiveStrip(classes="panel")

    @cached_property
    def _strip_pace(self) -> OfRun[Pace]:
        return Pace(STRIP_EVERY)

    @cached_property
    def _panel_pace(self) -> OfRun[Pace]:
        return Pace(PANEL_EVERY)

    def compose(self) -> ComposeResult:
        """Lay out the map beside the panel, with the strip below."""
        with Horizontal(id="upper"):
            yield self._map
            yield self._panel
        yield self._strip

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update map, strip and panel to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        if self._presenter is None:
            self._begin(session)
        assert self._presenter is not None
        pace = FAST_PACE if session.speed >= FAST else 1
        self._strip_pace.frames = max(pace, STRIP_EVERY)
        self._panel_pace.frames = PANEL_EVERY * pace
        if self._strip_pace.is_due(session):
            mining = compute_mining(world, at_us)
            self._mean_us = mining.mean_us
            self._strip.show_run(session)
            self._strip.show_activity(describe_mining(mining))
        glow_us = max(round(GLOW_S * session.speed * SECOND), 1)
        glow_us = min(glow_us, self._mean_us or glow_us)  # avoid overlapping rings at high speed
        self._map.is_large = self.app.is_presenting
        self._map.show(self._presenter.build_view(at_us, glow_us))
        self._show_panel(session)

    def _show_panel(self, session: Session) -> None:
        """Update the panel and the titles."""
        world = session.simulation.world
        at_us = session.cursor_us
        node = self.get_node()
        panel = self._panel
        if self.is_new("node", node):
            panel.forget_selection()
        is_shown = self._panel.display
        is_scrolled = panel.has_focus or panel.is_scrolled or panel.is_holding
        most = MAX_EVENTS if is_scrolled else panel.canvas.height or MAX_EVENTS
        if self._panel_pace.is_due(session, node, is_shown, most, len(world.history.commands)):
            if is_shown:
                fields = build_fields(session.simulation, node, at_us, self.app.own_addresses)
                panel.show(fields, build_events(session, node, at_us, most))
            self.fold()

    def get_panels(self) -> list[Panel]:
        """Return the map, whose title lists active faults, and the selected node."""
        session = self.app.run_shown
        faults = find_faults(session.simulation.world, session.cursor_us)
        title = " · ".join(("Network", *(write_fault(fault.command) for fault in faults)))
        return [
            Panel(self._map, insert_names(session.simulation.world, title)),
            Panel(self._panel, describe_node(session.simulation.world, self.get_node())),
        ]

    def fold(self) -> None:
        """Show the map's layout in its border."""
        super().fold()
        if not self.has_class("-folded") and self._map.border_subtitle != self._map.node_layout:
            self._map.border_subtitle = self._map.node_layout

    def _begin(self, session: Session) -> None:
        self._presenter = NetworkPresenter(session.simulation.world)
        self._map.choose(self.app.own_node)
        scenario: Any = session.simulation.scenario
        if scenario != self._laid_out:
            self._laid_out = scenario
            self._map.node_layout = scenario.view.layout

    def get_node(self) -> int:
        """Return the node selected on the map."""
        count = len(self._presenter.world.network.places) if self._presenter is not None else 1
        return min(self._map.chosen or 0, count - 1)

    # Selection -------------------------------------------------------------------------------------------------------

    def get_subject(self) -> Entity | None:
        """Return the selected node."""
        return Entity("node", self.get_node())

    def get_location(self) -> Location:
        """Add the layout."""
        return replace(super().get_location(), layout=self._map.node_layout)

    def show_location(self, location: Location) -> None:
        """Select a caption's node, in its layout."""
        if (node := read_key(location, "node")) in range(self.app.world.node_count):
            self._map.choose(node)
        if location.layout in LAYOUTS:
            self._map.node_layout = location.layout
        super().show_location(location)

    @on(NetworkMap.NodeFocused)
    def on_node_focused(self) -> None:
        """Update the panel when another node is selected, after its name on the map."""
        if self._presenter is not None:
            self.call_after_refresh(lambda: self._show_panel(self.app.run_shown))

    @on(NetworkMap.NodeOpened)
    def on_node_opened(self, message: NetworkMap.NodeOpened) -> None:
        """Open the page of a node."""
        self.app.open_entity(Entity("node", message.node))

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_layout(self) -> None:
        """Cycle through the layouts: map, graph, ring."""
        self._map.action_next_layout()
