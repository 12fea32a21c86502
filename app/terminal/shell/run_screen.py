"""The frame of every full screen: header, transport bar and key hints.

The application calls ``show`` up to 10 times a second, only on the top screen, and only while that is ready
(``app/terminal/delivery.py``). Screens read the run at the session's cursor and never change it.
"""

from collections.abc import Callable
from math import inf
from typing import TYPE_CHECKING, Final

from textual import events, on
from textual.app import ComposeResult
from textual.content import Content
from textual.widget import Widget
from textual.widgets import Button, Select, Static

from app.base.commands import RUN, name_key
from app.base.entities import Entity
from app.base.models import Bars, Explanation, Invitation, WorkView
from app.terminal.shell.accessibility import is_field
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.hints import build_hints
from app.terminal.shell.keys_in_force import explain_key
from app.terminal.shell.presses import read_time_s
from app.terminal.shell.program import Program
from app.terminal.shell.way_back import follow_newest, is_escape_free, is_now_free
from app.terminal.widgets.caption_bar import CaptionBar
from app.terminal.widgets.header import HeaderBar, TabBar
from app.terminal.widgets.internals import BaseScreen, ToggleButton, get_key_bindings
from app.terminal.widgets.invitation_bar import InvitationBar
from app.terminal.widgets.key_hints import KeyHints
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.node_panel import NodePanel
from app.terminal.widgets.phase import Phased
from app.terminal.widgets.selecting import Selecting
from app.terminal.widgets.transport_bar import TransportBar
from app.terminal.widgets.workers import start_worker

if TYPE_CHECKING:
    from app.run.session import Session


SMALLEST: Final = (60, 18)
"""Minimum terminal size: columns, rows."""


class LessonColumn(Static):
    """The column of a lesson, or the line in its place."""

    shown_s = -inf
    """When it last began to offer another lesson, on the clock of Textual's events. A finger may be on its way."""
    _is_ending = False

    def show(self, text: Content, *, is_ending: bool) -> None:
        """Show a text. ``is_ending`` says that it offers to leave the lesson."""
        if is_ending and not self._is_ending:
            self.shown_s = read_time_s()
        self._is_ending = is_ending
        self.update(text)


class RunScreen(Phased, Selecting, BaseScreen):
    """Base class for full screens: override ``compose_body``, ``show_body``, ``get_focused_entity`` and ``get_why``."""

    BINDINGS = get_bindings(RUN)
    HORIZONTAL_BREAKPOINTS = [(0, "-narrow"), (100, "-medium"), (150, "-wide")]
    VERTICAL_BREAKPOINTS = [(0, "-short"), (30, "-tall")]
    DEFAULT_CSS = """
    RunScreen { layout: vertical; overflow: hidden; }
    RunScreen.-presenting > KeyHints, RunScreen.-for-audience > KeyHints { display: none; }
    RunScreen.-for-audience KeyButton { visibility: hidden; }
    RunScreen > #lesson { display: none; dock: right; width: 26; height: 1fr; padding: 0 1; background: $panel; }
    RunScreen.-taught > #lesson { display: block; }
    RunScreen.-narrow.-tall > #lesson { dock: none; width: 1fr; height: auto; max-height: 50%; }
    RunScreen.-reminded > #lesson, RunScreen.-narrow.-tall.-reminded > #lesson {
        display: block; dock: none; width: 1fr; height: 1; link-style: none;
    }
    RunScreen > #too-small { display: none; width: 1fr; height: 1fr; content-align: center middle; text-align: center; }
    RunScreen .panel {
        width: 1fr; height: 1fr; padding: 0;
        border: round $line; border-title-color: $primary; border-subtitle-color: $muted;
    }
    RunScreen BlockStrip.panel { height: 8; }
    RunScreen.-short BlockStrip.panel { height: 6; }
    RunScreen .panel:focus, RunScreen .panel:focus-within { border: round $primary; }
    RunScreen.-too-small > * { display: none; }
    RunScreen.-too-small > #too-small { display: block; }
    """

    app: Program
    _is_built: bool = False
    _invitation_bar: InvitationBar | None = None
    """Mounted when the tour needs it."""

    @property
    def is_built(self) -> bool:
        """Whether its widgets have been mounted, which they are before ``on_mount``."""
        return self._is_built

    @property
    def has_invitation(self) -> bool:
        """Whether the tour's line is shown, and says what enter and escape do."""
        return self._invitation_bar is not None

    def compose(self) -> ComposeResult:
        """Yield the body between the bars."""
        yield HeaderBar()
        yield from self.compose_body()
        yield CaptionBar()
        yield LessonColumn(id="lesson", markup=False)
        yield TransportBar()
        yield KeyHints()
        yield Static(id="too-small", markup=False)

    def compose_body(self) -> ComposeResult:
        """Yield the widgets between the bars."""
        yield from ()

    async def mount_composed_widgets(self, widgets: list[Widget]) -> None:
        """Mount the composed widgets, and mark the screen as built."""
        await super().mount_composed_widgets(widgets)
        for notices in self.query_children("ToastRack"):
            self.move_child(notices, before=self.query_children("TransportBar, KeyHints").first())
        self._is_built = True

    def on_resize(self, event: events.Resize) -> None:
        """Show only a notice if the terminal is too small. Keys still work."""
        size = event.size
        is_small = size.width < SMALLEST[0] or size.height < SMALLEST[1]
        self.set_class(is_small, "-too-small")
        if is_small:
            quit_key = name_key("app.quit")
            needs = f"{SMALLEST[0]}×{SMALLEST[1]}"
            has = f"{size.width}×{size.height}"
            self.query_one("#too-small", Static).update(
                f"chainroom needs a window of {needs}\nthis one has {has}\nmake it larger, or press {quit_key} to quit"
            )

    def on_key(self, event: events.Key) -> None:
        """Say why a key can't work now. Keep ``home`` in a form or a list from leaving the moment.

        A node's panel has the focus when its page opens, so it leaves the key to the clock.
        """
        if problem := explain_key(self, event.key, self.get_focused_entity):
            event.stop()
            event.prevent_default()
            self.app.show_notice(problem)
        focused = self.focused
        if (
            event.key != "home"
            or focused is None
            or get_key_bindings(focused, "home")
            or isinstance(focused, NodePanel)
        ):
            return
        if isinstance(focused, LinesWidget):
            focused.choose(0)
        if is_field(focused) or isinstance(focused, LinesWidget | Button | Select | ToggleButton):
            event.stop()

    # What is shown ---------------------------------------------------------------------------------------------------

    def on_descendant_focus(self) -> None:
        """Update the key hints."""
        self.app.show_hints()

    on_painted_widget_behind_changed = on_key_hints_resized = on_descendant_focus

    def on_screen_suspend(self) -> None:
        """Show the keys of the dialog that has opened over this screen, and leave the notices to it."""
        self.query("ToastHolder").remove()
        self.app.call_after_refresh(self.app.show_hints)

    def show_hints(self) -> None:
        """Show the keys in force, which are those of the top screen."""
        top = self.app.screen
        line = self.query_one(KeyHints)
        width = line.size.width or self.size.width  # it has no size before the first layout
        line.show(build_hints(top, width, is_in_tour=self.has_invitation and top is self))

    def on_screen_resume(self) -> None:
        """Show changes made in a dialog or another page at once."""
        self.app.show()

    def show(self, session: Session) -> None:
        """Update the body to the run at the cursor, also in a window that is too small, where keys still act on it."""
        self.show_body(session)

    def show_bars(self, bars: Bars, lesson: Content | None = None, reminder: Content | None = None) -> None:
        """Update everything around the body. ``lesson`` is the lesson's column, ``reminder`` a line in its place."""
        self.show_hints()
        for notices in self.query_children("ToastRack"):
            notices.display = bool(notices.children)  # when the last one is over, it would keep a row
        self.query_one(HeaderBar).show(bars.header)
        self.query_one(TransportBar).show(bars.transport)
        self.set_class(self.app.is_presenting, "-presenting")
        self.set_class(self.app.is_for_audience, "-for-audience")
        for tabs in self.query_children(TabBar):  # presenter mode has no key line
            tabs.show_way_back(name_key("run.own") if self.app.is_presenting and self.app.is_visiting else "")
        for node in (self, self.app):  # messages over a dialog keep clear of the column, too
            node.set_class(lesson is not None, "-taught")
        self.set_class(lesson is None and reminder is not None, "-reminded")
        if (text := lesson or reminder) is not None:
            self.query_one(LessonColumn).show(text, is_ending=self.app.is_lesson_complete)
        self.set_class(bool(bars.caption.text), "-captioned")
        self.query_one(CaptionBar).show(bars.caption)

    def show_work(self, work: WorkView) -> None:
        """Let the bars say how far some work is, without reading the run."""
        if self.app.is_presenting and work.escape:  # there is no key line
            work = work._replace(title=f"{work.title} · {name_key('go.back')} to {work.escape}")
        for header in self.query_children(HeaderBar):
            header.show(header.view._replace(state=work.state))
        for transport in self.query_children(TransportBar):
            transport.show(transport.view._replace(work=work))
            self.show_hints()

    def release_clock(self) -> None:
        """Give the run the user's speed back, if this page has borrowed it."""

    def show_invitation(self, invitation: Invitation | None) -> None:
        """Show the tour's line, or remove it."""
        if invitation is None and self._invitation_bar is not None:
            self._invitation_bar.remove()
            self._invitation_bar = None
        elif invitation is not None and self._invitation_bar is None:
            self._invitation_bar = InvitationBar(invitation)
            self.mount(self._invitation_bar, after="#lesson")
        elif invitation is not None and self._invitation_bar is not None:
            self._invitation_bar.show(invitation)

    def show_body(self, session: Session) -> None:
        """Update the widgets between the bars."""

    def get_focused_entity(self) -> Entity | None:
        """Return the selected entity, for enter, y and ?."""
        return None

    def get_why(self) -> Explanation | None:
        """Return the selected line's own explanation, if it has more to say than its entity's."""
        return None

    # What the bars ask for -------------------------------------------------------------------------------------------

    @on(KeyHints.HintChosen)
    def on_hint_chosen(self, message: KeyHints.HintChosen) -> None:
        """Press the hint's key."""
        if message.key == "escape" and self.app.find_work() is not None:  # it has no binding
            self.app.post_message(events.Key("escape", None))
        else:
            self.app.simulate_key(message.key)

    @on(HeaderBar.ProtocolChosen)
    async def on_protocol_chosen(self) -> None:
        """Offer the other protocols."""
        await self.app.run_command("run.switch")

    @on(TransportBar.SeekTo)
    def on_seek_to(self, message: TransportBar.SeekTo) -> None:
        """Move the cursor."""
        self._steer(lambda session: session.seek(round(message.fraction * session.end_us)))

    # Actions: the clock ----------------------------------------------------------------------------------------------

    def _steer(self, act: Callable[[Session], object]) -> None:
        """Change the clock or the cursor, and show it. While the program starts, there is no run yet."""
        self.app.guard(act)
        self.app.show()

    def action_pause(self) -> None:
        """Pause or resume."""
        self._steer(lambda session: setattr(session, "is_playing", not session.is_playing))

    def action_steer(self, way: str, *given: int) -> None:
        """Call a method of the session that changes the speed or moves the cursor, such as ``step``."""
        if way == "go_live" and is_now_free(self.app):
            follow_newest(self)
        self._steer(lambda session: getattr(session, way)(*given))

    def action_branch(self) -> None:
        """Branch from this moment, in the background."""
        start_worker(self.app, self.app.branch, exclusive=True, group="open")

    # Actions: things -------------------------------------------------------------------------------------------------

    def action_back(self) -> None:
        """Close this page. On the home screen, return to the newest items."""
        if is_escape_free(self.app):
            follow_newest(self)
        elif self.is_current and len(self.app.screen_stack) > 1:
            self.app.pop_screen()
        self.app.show()

    def action_panel(self) -> None:
        """Show the next panel, on pages that have panels (``Panels``)."""

    def action_open(self) -> None:
        """Open the selected entity's page."""
        entity = self.get_focused_entity()
        if entity is not None:
            self.app.open_entity(entity)

    def action_copy(self) -> None:
        """Copy the selected entity's name or hash; on the transport bar, the current moment."""
        if isinstance(self.focused, TransportBar):
            self.app.action_page("timeline.bookmarks:share")
        else:
            self.app.copy_entity(self.get_focused_entity())

    def action_why(self) -> None:
        """Explain the selection, the timeline if it has the focus, or else what the focused part is for."""
        why = self.focused.WHY if isinstance(self.focused, TransportBar) else None
        why = why or self.get_why() or self.app.explain_entity(self.get_focused_entity()) or self.app.last_refusal
        if why is None:
            from app.terminal.shell.help import HelpScreen

            self.app.push_screen(HelpScreen(self))
        else:
            self.app.show_why(why)

    def action_mine(self) -> None:
        """Let the selected node propose a block, or the user's own if none is selected."""
        from app.base.formatting import name_simulated
        from chain.simulation.commands import MineBlock
        from chain.simulation.payees import find_payee

        payee = None if self.app.session is None else find_payee(self.app.world, self.app.world.now_us)
        own = self.app.own_node if payee is None else payee.node
        entity = self.get_focused_entity()
        node = entity.key if isinstance(entity, Entity) and entity.kind == "node" else own
        is_in_class = self.app.session is not None and self.app.session.send is not None  # its server says the result
        if self.app.submit(MineBlock(node)) and not is_in_class:
            self.app.show_notice(f"{name_simulated(self.app.world, node)} made a block.")

    def action_heal(self) -> None:
        """End all faults."""
        from app.terminal.shell.healing import heal_network

        heal_network(self.app)

    def action_list(self, name: str) -> None:
        """Open one of the explorer's lists."""
        if self.app.session is not None:
            self.app.open_entity(Entity("list", name.encode()))
