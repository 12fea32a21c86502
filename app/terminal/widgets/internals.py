"""The only module that uses private names of Textual and Rich, or changes how they behave.

Any release of these libraries may change such names. ``tests/app/terminal/widgets/test_internals.py`` fails when one
does, and when another module uses one. Prefer the public API, and add something here only if there is none.
"""

import asyncio
import os
import re
import signal
import sys
from abc import abstractmethod
from annotationlib import Format
from collections.abc import Iterable
from contextlib import suppress
from functools import partial
from inspect import signature
from typing import Any, Final
from weakref import WeakKeyDictionary

import rich._wrap
import textual._callback
from rich.color import ColorSystem
from rich.console import Console
from rich.text import Text
from textual._ansi_sequences import SYNC_END, SYNC_START
from textual._compositor import ChopsUpdate, Compositor, CompositorUpdate
from textual._context import active_message_pump
from textual._xterm_parser import _MAX_SEQUENCE_SEARCH_THRESHOLD, XTermParser
from textual.app import App
from textual.binding import Binding
from textual.containers import Vertical
from textual.content import Content
from textual.css.model import RuleSet
from textual.dom import DOMNode
from textual.driver import Driver
from textual.geometry import Region
from textual.keys import _character_to_key
from textual.notifications import Notification
from textual.reactive import Reactive
from textual.screen import Screen
from textual.strip import Strip
from textual.widget import Widget
from textual.widgets import OptionList
from textual.widgets._select import SelectCurrent, SelectOverlay
from textual.widgets._toast import ToastRack
from textual.widgets._toggle_button import ToggleButton

from app.base.quantities import SPACE_IN_NUMBER
from app.base.text import clean_lines, measure_kept

__all__ = [
    "SYNC_END",
    "SYNC_START",
    "ChopsUpdate",
    "CompositorUpdate",
    "SelectCurrent",
    "SelectOverlay",
    "ToggleButton",
    "XTermParser",
]
"""Names that other modules import from here, besides those defined below."""
MAX_STYLE_SHEETS: Final = 1024
MAX_SEQUENCE_LENGTH: Final = _MAX_SEQUENCE_SEARCH_THRESHOLD
"""``XTermParser`` reads a longer escape sequence as single keys."""
_TRUNCATE: Final = Content.truncate

# Text -----------------------------------------------------------------------------------------------------------------


def disable_markup() -> None:
    """Make every widget of this process show a ``str`` as it is, without control and direction characters.

    Textual reads a ``str`` as markup in border titles, tooltips, notifications, labels, buttons, options, tabs and the
    palette. Most of these have no switch, but all of them call ``Content.from_markup``. The program itself has no
    markup: it builds styled text from ``Content`` and ``Style``.
    """
    Content.from_markup = staticmethod(_read_as_text)  # type: ignore[method-assign, assignment]


def _read_as_text(markup: str | Content) -> Content:
    return markup if isinstance(markup, Content) else Content(clean_lines(markup))


def keep_numbers_on_one_line() -> None:
    """Make this process treat a number such as ``5 000 CR`` as one word when it wraps or shortens text."""
    rich._wrap.re_word = re.compile(rf"\s*\S+(?:{SPACE_IN_NUMBER}\S+)*\s*")
    Content.truncate = _truncate  # type: ignore[method-assign, assignment]


def _truncate(content: Content, max_width: int, *, ellipsis: bool = False, pad: bool = False) -> Content:
    if ellipsis and 0 < max_width < content.cell_length:
        content = _TRUNCATE(content, measure_kept(content.plain[: 8 * max_width + 64], max_width) + 1, ellipsis=True)
    return _TRUNCATE(content, max_width, pad=pad)


def get_border_title(node: DOMNode) -> str:
    """Return a border title as plain text. The public property returns markup."""
    title: Content | None = getattr(node, "_border_title", None)
    return title.plain if title else ""


# Keys and focus -------------------------------------------------------------------------------------------------------


def list_bindings(node: DOMNode) -> list[Binding]:
    """Return a node's bindings, including the inherited ones."""
    return [binding for bindings in node._bindings.key_to_bindings.values() for binding in bindings]


def get_key_bindings(node: DOMNode, key: str) -> list[Binding]:
    """Return a node's bindings for one key."""
    return node._bindings.key_to_bindings.get(key, [])


def get_key_name(character: str) -> str:
    """Return Textual's name for the key of a character, such as ``question_mark``."""
    return _character_to_key(character)


def get_highlighted_line(options: OptionList) -> int:
    """Return the first line of the highlighted option. An option can have several lines."""
    return options._index_to_line.get(options.highlighted or 0, 0)


class FocusedLast(Vertical):
    """A container that tab reaches after its siblings, wherever it is on the screen."""

    @property
    def _focus_sort_key(self) -> tuple[int, int]:
        return sys.maxsize, 0


# Painting -------------------------------------------------------------------------------------------------------------


def get_colour_system(console: Console) -> ColorSystem:
    """Return the colour system in which a console writes."""
    return console._color_system or ColorSystem.TRUECOLOR


def render_screen(screen: Screen[Any]) -> list[Strip]:
    """Return all lines of a screen."""
    return screen._compositor.render_strips()


class AreaCompositor(Compositor):
    """Asks only the widgets that are visible in a changed area to repaint their lines.

    Textual asks all between the first and the last area, which is everything if the clock moves at the top and bottom.
    """

    _areas: tuple[Region, ...] = ()

    def __init__(self) -> None:
        super().__init__()
        self._painted_heights = WeakKeyDictionary[Widget, int]()

    def render_partial_update(self) -> ChopsUpdate | None:
        """Remember the changed areas."""
        self._areas = tuple(self._dirty_regions)
        try:
            return super().render_partial_update()
        finally:
            self._areas = ()

    def _get_renders(self, crop: Region | None = None) -> Iterable[tuple[Region, Region, list[Strip]]]:
        shown = self.visible_widgets
        if not crop:
            self._drop_lines_of_other_heights(shown)
            return super()._get_renders(crop)
        changed = {}
        areas = self._areas or (crop,)
        for widget, (region, clip) in shown.items():  # from front to back
            seen = region.intersection(clip)
            if any(map(seen.overlaps, areas)):
                changed[widget] = region, clip
                areas = tuple(area for area in areas if not seen.contains_region(area))
        self._drop_lines_of_other_heights(changed)
        self._visible_widgets = changed
        try:
            return list(super()._get_renders(crop))
        finally:
            if self._visible_widgets is changed:  # otherwise Textual has discarded or renewed it meanwhile
                self._visible_widgets = shown

    def _drop_lines_of_other_heights(self, widgets: dict[Widget, tuple[Region, Region]]) -> None:
        """Textual may paint a widget at a height of which it never tells it, and would keep those lines."""
        for widget, (region, _) in widgets.items():
            if self._painted_heights.get(widget) != region.height:
                self._painted_heights[widget] = region.height
                widget._styles_cache.clear()


class BaseScreen(Screen[None]):
    """A screen that paints only what has changed and will be shown."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._compositor = AreaCompositor()

    def _compositor_refresh(self) -> None:
        if self.app._batch_count:  # Textual would draw everything, but not show it
            return
        behind = self.app._background_screens
        changed = self._compositor._dirty_regions
        if changed and self in behind:
            for dialog in behind[behind.index(self) + 1 :]:  # Textual renews this screen's picture only in the top one
                dialog._set_dirty(*changed)
        super()._compositor_refresh()


# The application ------------------------------------------------------------------------------------------------------


class BaseApp(App[None]):
    """An application whose subclass decides what is written to the terminal, and how a crash is reported."""

    def __init__(self) -> None:
        super().__init__()
        # Textual keeps 64 parsed style sheets. With more, it parses all of them again for each new kind of widget.
        self.stylesheet._parse_cache.grow(MAX_STYLE_SHEETS)
        # Styling a widget hashes every rule of the program. This is Textual's hash by identity, without a Python call.
        RuleSet.__hash__ = object.__hash__  # type: ignore[method-assign]

    def update_styles(self, node: DOMNode, animate: bool = True) -> None:
        """Leave a widget that is still being built alone. It is styled when it is mounted."""
        if node is self or node.parent is not None:
            super().update_styles(node, animate)

    @abstractmethod
    def reduce_update(self, update: ChopsUpdate, *, is_synced: bool) -> CompositorUpdate:
        """Return what to write instead of a partial update. With ``is_synced``, it includes the marks for that."""

    @abstractmethod
    def forget_output(self) -> None:
        """Called before the whole screen is written."""

    @abstractmethod
    def describe_crash(self, error: Exception | None) -> str:
        """Return what to print instead of Textual's traceback, which shows local variables."""

    def _display(self, screen: Screen[Any], renderable: Any) -> None:
        is_synced = self._sync_available
        if isinstance(renderable, ChopsUpdate):
            renderable = self.reduce_update(renderable, is_synced=is_synced)
            self._sync_available = False
        elif renderable is not None:
            self.forget_output()
        try:
            super()._display(screen, renderable)
        finally:
            self._sync_available = is_synced

    def _refresh_notifications(self) -> None:
        """Remove a withdrawn notification with its holder. Textual would leave that, as a blank row."""
        current = {ToastRack._toast_id(notification) for notification in self._notifications}
        for screen in self._screen_stack:
            for rack in screen.query_children(ToastRack):
                rack.remove_children([holder for holder in rack.children if holder.id not in current])
        super()._refresh_notifications()

    async def _shutdown(self) -> None:
        """Cancel widgets' workers before their children go. Textual does so on ``exit``, but not on a headless stop."""
        for worker in self.workers:
            if worker.node is not self:
                worker.cancel()
        await super()._shutdown()

    def _handle_exception(self, error: Exception) -> None:
        """Ignore errors of a page or a program that was closed while it was still loading."""
        node = active_message_pump.get(self)
        is_closed = isinstance(node, DOMNode) and any(ancestor._pruning for ancestor in node.ancestors_with_self)
        # A headless program is stopped without ``exit``. From then on, Textual starts no widget's children.
        is_stopped = isinstance(node, Widget) and not self.is_running
        if not (self._exit or is_closed or is_stopped):
            super()._handle_exception(error)

    def _fatal_error(self) -> None:
        self.bell()
        self._exit_renderables.append(Text(self.describe_crash(self._exception)))
        self._close_messages_no_wait()


def allow_unresolved_annotations() -> None:
    """Let a callback's annotations use names that are imported only for type checkers.

    Textual counts the parameters of each handler and callback with ``signature``, which by default evaluates them.
    """
    textual._callback.signature = partial(signature, annotation_format=Format.FORWARDREF)  # type: ignore[attr-defined]


def is_closing(node: DOMNode) -> bool:
    """Return whether a widget or a screen is being removed, or has been."""
    return node._pruning or node._closing or node._closed


def report_crash(app: App[Any], error: Exception) -> None:
    """End the program as Textual does when a message handler raises."""
    app._handle_exception(error)


def mount_installed_screen(app: App[Any], name: str) -> Screen[Any]:
    """Return an installed screen. On first use, mount it without showing it."""
    screen, _ = app._get_screen(name)
    return screen


def list_screens(app: App[Any]) -> list[Screen[Any]]:
    """Return the open screens, and the installed ones that are not open."""
    installed = [screen for screen in app._installed_screens.values() if isinstance(screen, Screen)]
    return list(dict.fromkeys((*app.screen_stack, *installed)))


def get_default(attribute: Reactive[Any]) -> Any:
    """Return the value with which a reactive attribute begins."""
    return attribute._default


def list_notifications(app: App[Any]) -> list[Notification]:
    """Return the notifications that haven't expired."""
    return list(app._notifications)


def remove_notification(app: App[Any], notification: Notification) -> None:
    """Remove one notification. The public method removes all."""
    app._unnotify(notification)


def is_loop_idle() -> bool:
    """Return whether asyncio's event loop has nothing to run but the caller."""
    return not getattr(asyncio.get_running_loop(), "_ready", None)


# The terminal ---------------------------------------------------------------------------------------------------------


def set_output(driver: Driver, output: object) -> None:
    """Make a terminal's driver write to ``output``, which needs ``write`` and ``flush``."""
    driver._file = output  # type: ignore[attr-defined]


def suspend_process(app: App[Any], farewell: str) -> None:
    """Give the terminal back to the shell, print a line there, and stop the process."""
    driver = app._driver
    if driver is None or not driver.can_suspend or app._exit:
        return
    driver.suspend_application_mode()
    driver._must_signal_resume = True  # type: ignore[attr-defined]
    with suppress(OSError):
        os.write(2, f"{farewell}\n".encode())
    os.kill(os.getpid(), signal.Signals["SIGSTOP"])


def resume_terminal(app: App[Any]) -> None:
    """Take the terminal back after a pause. Textual would also do so while the program ends, and never end it."""
    driver = app._driver
    if driver is None or not driver.can_suspend or app._exit:
        return
    if not getattr(driver, "_must_signal_resume", False):  # it was stopped without notice
        driver.suspend_application_mode()
        driver._must_signal_resume = True  # type: ignore[attr-defined]  # that signal repaints the screen
    driver.resume_application_mode()
