"""The consensus page: a tally, and behind it the protocol's values, its members, and a grid of votes or turns.

It shows the run at the cursor, from the view of one node (``[`` and ``]``) or of an observer who hears everything at
once. Each value, cell and member has an explanation. The buttons change the selected member.
"""

from collections.abc import Callable, Sequence
from typing import Final

from msgspec.structs import replace
from textual import events, getters, on
from textual.actions import SkipAction
from textual.app import ComposeResult
from textual.containers import Horizontal
from textual.widgets import Static

from app.base.commands import get_command, get_key, name_keys
from app.base.entities import Entity
from app.base.formatting import format_clock, format_clock_seconds, name_node
from app.base.models import Cell, Choice, Column, Explanation, Table
from app.run.commands.command_words import describe_command
from app.run.payments.transaction_words import YOU
from app.run.protocols.board import Board
from app.run.protocols.events import MemberEvent, get_log
from app.run.protocols.presentation import NodeChange
from app.run.session import Session
from app.terminal.figures.view import FigureView
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog
from app.terminal.shell.forms import Refused
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.network.diagram import DiagramPage
from app.terminal.wallet_dialogs.pay import review_and_send
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import KeyButton
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.virtual_table import Row, VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from app.timeline.locations import Location, read_key, write_subject
from app.views.network.consensus import build_board, list_changes
from app.views.network.tally import build_tally
from chain.adversary.behaviours import BEHAVIOURS
from chain.consensus.protocol_file import find_file_name
from chain.errors import ChainroomError, describe_error
from chain.ledger.actions import Action
from chain.trace.tracer import MAX_NODES, can_trace
from chain.units import Address

MAX_BUTTONS: Final = 8
LINKS: Final = ("run.switch", "go.access", "run.new")
"""Related commands, each with a button."""
DIAGRAM_KEY: Final = "d"
DIAGRAM_HELP: Final = "Step through the messages between the nodes"
EVENT_COLUMNS: Final = (
    Column("when", 8, kind="quantity"),
    Column("what happened", 20, is_flexible=True, kind="sentence"),
)


def open_consensus(app: Program) -> None:
    """Open the page. That of a protocol file begins with its messages, of which the tally knows nothing."""
    if not isinstance(app.screen, ConsensusPage | DiagramPage):
        is_file = find_file_name(app.world.consensus.name) is not None
        has_diagram_first = (is_file or app.run_shown.is_failure) and can_trace(app.world)
        app.push_screen(DiagramPage() if has_diagram_first else ConsensusPage())


class TallyView(FigureView, can_focus=True):
    """The arrows move over its cards, so tab can lead on to the page's buttons."""

    def action_tab(self, step: int) -> None:
        """Leave the key to the page."""
        raise SkipAction


def _build_event_table(changes: Sequence[MemberEvent]) -> Table[MemberEvent]:
    def build_row(event: MemberEvent) -> Row:
        return Cell(format_clock_seconds(event.time_us), "muted"), Cell(event.text, event.tone)

    return Table("Changes", EVENT_COLUMNS, changes, build_row, identify=lambda event: event, is_newest_first=True)


class ConsensusPage(Panels, RunScreen):
    """The tally and its details as tabs. In a tall window, the tally stays above them."""

    app: WalletProgram

    BINDINGS = [*get_bindings("consensus"), bind(DIAGRAM_KEY, "diagram", "consensus.diagram", DIAGRAM_HELP)]
    BESIDE = (0, 1)
    DEFAULT_CSS = """
    ConsensusPage #consensus-tally { height: 17; padding: 0 1; }
    ConsensusPage.-folded #consensus-tally { height: 1fr; }
    ConsensusPage .buttons { height: 1; padding: 0 1; }
    ConsensusPage .buttons Button { margin-right: 1; }
    ConsensusPage #consensus-chosen { width: auto; margin-right: 1; color: $muted; }
    ConsensusPage.-for-audience #consensus-chosen { visibility: hidden; }
    """

    _tally = getters.query_one(TallyView)
    _fields = getters.query_one(FieldList)
    _grid = getters.query_one(VoteGrid)
    _members = getters.query_one("#consensus-members", VirtualTable)
    _events = getters.query_one("#consensus-events", VirtualTable)
    _node: OfRun[int | None] = None
    """Whose view is shown."""
    _board: OfRun[Board | None] = None
    _changes: OfRun[tuple[NodeChange, ...]] = ()
    _shown_events: OfRun[Sequence[MemberEvent]] = ()

    def compose_body(self) -> ComposeResult:
        """Lay out the panels and a row of buttons."""
        yield TallyView(id="consensus-tally", classes="panel")
        yield FieldList(empty="Nothing has happened yet", classes="panel")
        yield VirtualTable((), empty="No nodes are taking part.", id="consensus-members", classes="panel")
        yield VoteGrid(classes="panel")
        yield VirtualTable((), id="consensus-events", classes="panel")
        with Horizontal(id="consensus-buttons", classes="buttons"):
            yield Static(id="consensus-chosen", markup=False)
            for index in range(MAX_BUTTONS):
                yield KeyButton(id=f"change-{index}", action=f"screen.begin({index})")
        with Horizontal(id="consensus-links", classes="buttons"):
            yield KeyButton(
                "Messages", DIAGRAM_KEY, id="consensus-diagram", action="screen.diagram", tooltip=DIAGRAM_HELP
            )
            for spec in map(get_command, LINKS):
                name = spec.id.replace(".", "-")
                yield KeyButton(
                    spec.title, get_key(spec) if spec.key else "", id=name, action=spec.action, tooltip=spec.help
                )

    def on_mount(self) -> None:
        """Size the members' columns to the rows that scroll into view."""
        self._grid.has_title = True
        self.watch(self._members, "scroll_y", self._fit_members, init=False)

    # Display ---------------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Update the panels to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        if self.pace.is_due(session, self._node, world.kernel.steps if not session.is_playing else 0):
            self._board = board = build_board(world, at_us, self._node)
            self._tally.show([build_tally(board)])
            self._fields.show(tuple(board.fields))
            self._grid.show(board.grid)
            self._members.show(len(board.members), board.get_member_cells, board.member_nodes.__getitem__)
            self._fit_members()
            self.query_one("#consensus-diagram").display = can_trace(world)
            self._choose(self.get_node())
            self._shown_events = get_log(world).get_until(at_us)[::-1]
            self._events.show_table(_build_event_table(self._shown_events))
        self.fold()

    def _fit_members(self) -> None:
        if self._board is not None:
            top = min(self._members.scroll_offset.y, max(0, self._members.count - 1))
            self._members.columns = self._board.measure_columns(slice(top, top + self.size.height))

    def _show_buttons(self, session: Session) -> None:
        self.query_one("#consensus-chosen", Static).update(f"{name_node(self.app.world, self.get_node())}:")
        self._changes = tuple(list_changes(session.simulation.world, self.get_node(), session.cursor_us))
        for index in range(MAX_BUTTONS):
            button = self.query_one(f"#change-{index}", KeyButton)
            button.display = index < len(self._changes)
            if button.display and button.tooltip != (change := self._changes[index]).help:
                button.relabel(change.title)
                button.tooltip = change.help

    def get_panels(self) -> list[Panel]:
        """Return the tally and its details, in the order in which they are turned to."""
        board = self._board
        if board is None:
            return []
        viewer = f"side {board.sides.index(board.side) + 1}" if board.side and board.node is None else board.viewer
        numbers = Panel(self._fields, f"Numbers · {viewer}")
        members = Panel(self._members, "Members")
        grid = Panel(self._grid, "Grid", is_there=bool(board.grid.title))
        changes = Panel(self._events, "Changes", is_there=bool(self._shown_events))
        if self.has_class("-tall") and not self.has_class("-narrow"):
            return [Panel(self._tally, board.title), grid, numbers, members, changes]
        return [Panel(self._tally, "Tally"), numbers, members, grid, changes]

    def action_turn(self, step: int) -> None:
        """Switch to the next node's view. The observer's view comes between the last node and the first."""
        index = (-1 if self._node is None else self._node) + step
        node = (index + 1) % (self.app.world.node_count + 1) - 1
        self._node = node if node >= 0 else None
        self.renew()

    def action_diagram(self) -> None:
        """Turn to the message diagram, or say which runs have one."""
        if can_trace(self.app.world):
            self.app.switch_screen(DiagramPage())
        else:
            self.app.show_notice(
                f"Diagrams are available for Tendermint, Raft and protocol files, with up to {MAX_NODES} nodes."
            )

    # Selection -------------------------------------------------------------------------------------------------------

    def get_node(self) -> int:
        """Return the selected member's node, which the buttons apply to."""
        node = self._members.selected_key
        return node if isinstance(node, int) else self._node or 0

    def _choose(self, node: int | None) -> None:
        """Select a member in the tally and in the list. Instead of a node that is none, select the first."""
        if self._board is not None and not self._members.has_lost_item:
            nodes = self._board.member_nodes
            self._members.choose_quietly(nodes.index(node) if node in nodes else 0)
        node = self.get_node()
        if str(node) in self._tally.list_stops() and self._tally.cursor != str(node):
            self._tally.move_to(str(node))
            self._tally.redraw()
        self._show_buttons(self.app.run_shown)

    def get_location(self) -> Location:
        """Add the selected member, and whose view is shown."""
        subject = write_subject(Entity("node", self.get_node()))
        return replace(super().get_location(), subject=subject, viewer=self._node)

    def show_location(self, location: Location) -> None:
        """Select a caption's member and view."""
        self._node = location.viewer if location.viewer in range(self.app.world.node_count) else None
        self.renew()
        self._choose(read_key(location, "node"))
        super().show_location(location)

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the entity and the explanation of the selected value, cell, event or member."""
        board = self._board
        if board is None or self._fields.has_focus:
            return super().get_chosen()
        if self._tally.has_focus:
            return Entity("node", self.get_node()), board.explain("proposer", "Who makes the next block", ())
        if self._grid.has_focus:
            cell = self._grid.get_chosen()
            why = (
                Explanation(board.grid.title, board.grid_rule, (), cell.words)
                if cell is not None and cell.words
                else None
            )
            return board.get_entity(self._grid.row, self._grid.column), why
        if self._events.has_focus:
            if not self._shown_events:
                return None, None
            event = self._shown_events[self._events.cursor]
            numbers = (("when", format_clock(event.time_us)),)
            return Entity("block", event.block), Explanation(event.text, "", numbers, event.why)
        return Entity("node", self.get_node()), board.explain_member(self._members.cursor) if board.members else None

    @on(VirtualTable.RowChosen, "#consensus-members")
    def on_row_chosen(self) -> None:
        """Select the member of a row."""
        if self._board is not None and self._board.member_nodes:
            self._choose(self._board.member_nodes[self._members.cursor])

    @on(events.DescendantFocus)
    def on_card_chosen(self, event: events.DescendantFocus) -> None:
        """Select the member whose card the cursor has moved to."""
        if event.widget is self._tally and self._tally.cursor and self.is_ready:
            self._choose(int(self._tally.cursor))

    def on_figure_view_touched(self, message: FigureView.Touched) -> None:
        """Ask what to change about the member whose card was picked."""
        self._choose(int(message.control_id))
        self.action_change()

    # What can be changed ---------------------------------------------------------------------------------------------

    def action_change(self) -> None:
        """Ask what to change about the selected member."""
        node = self.get_node()
        changes = self._changes
        choices = [Choice(str(index), change.title, change.help) for index, change in enumerate(changes)]
        dialog = ChoiceDialog(f"Change {name_node(self.app.world, node)}", choices)
        self.app.push_screen(dialog, lambda key: self._begin(node, changes[int(key)]) if key else None)

    def action_begin(self, index: int) -> None:
        """Make the change of a button."""
        self._begin(self.get_node(), self._changes[index])

    def _begin(self, node: int, change: NodeChange) -> None:
        """Make a change, after asking for its input if it needs any."""
        title = f"{change.title}: {name_node(self.app.world, node)}"
        if change.choices:
            summaries = {name: behaviour.summary for name, behaviour in BEHAVIOURS.items()}
            ways = ChoiceDialog(title, [Choice(choice, choice, summaries.get(choice, "")) for choice in change.choices])
            self.app.push_screen(ways, lambda way: self._try(node, change, way) if way else None)
        elif change.prompt:
            lead = f"{change.help} Type {change.prompt}."
            self.app.push_screen(NameDialog(title, lead, change.value, lambda value: self._make(node, change, value)))
        else:
            self._try(node, change, "")

    def _try(self, node: int, change: NodeChange, value: str) -> None:
        try:
            self._make(node, change, value)
        except ChainroomError as error:
            self.app.show_notice(describe_error(error), "warning")

    def _make(self, node: int, change: NodeChange, value: str) -> None:
        """Submit a change's commands or ask the user to sign. Raises ChainroomError."""
        world = self.app.world
        if all(change.title != possible.title for possible in list_changes(world, node, self.app.run_shown.cursor_us)):
            raise Refused(f"Nothing was done, because “{change.title}” no longer applies to {name_node(world, node)}.")
        if change.build_action is not None:
            self._sign(change, change.build_action, value)
            return
        commands = [change.build_command(value)] if change.build_command is not None else change.commands
        are_applied = [self.app.submit(command) for command in commands]
        if not all(are_applied):
            refusal = self.app.last_refusal
            raise Refused(refusal.text if refusal is not None else "The change was refused.")
        self.renew()
        self.app.show_notice(describe_command(self.app.world, commands[0], YOU) if value else change.help)

    def _sign(self, change: NodeChange, build: Callable[[str, Address], Action], value: str) -> None:
        """Send a vote or deposit from the user's account. Raises ChainroomError."""
        account = self.app.wallets.account
        payments = self.app.payments
        if account is None or account.authority is None:
            raise Refused(f"You need an account to vote. To get one, press {name_keys('go.wallet', 'wallet.faucet')}.")
        draft = payments.prepare(account, build(value, account.address))
        self.app.start(review_and_send, self.app, draft, change.help, change.title)
