"""Responsive panels: side by side if there is room, otherwise as tabs.

In all panels, enter opens the selected item, ``?`` explains it, and ``v`` switches to the next panel.
"""

import asyncio
import time
from collections.abc import Callable, Iterator, Sequence
from functools import cached_property, partial
from itertools import chain, count
from typing import TYPE_CHECKING, ClassVar, Final, NamedTuple

from msgspec.structs import replace
from textual import events
from textual.content import Content
from textual.geometry import Offset, Size
from textual.style import Style
from textual.widget import Widget

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.models import Explanation
from app.base.text import clean_lines, clip
from app.run.session import Session
from app.terminal.shell.accessibility import is_field
from app.terminal.shell.copy_notices import copy_text
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import build_key_link
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.node_panel import NodePanel
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.timeline import Timeline
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from app.timeline.locations import Location, write_subject

if TYPE_CHECKING:
    from app.terminal.shell.aim import Aim
    from app.terminal.shell.program import Program
    from app.terminal.shell.run_screen import RunScreen

    _Base = Widget
else:
    _Base = object


NEXT: Final = build_key_link(f"{name_key('go.panel')} next", name_key("go.panel"))

FRAME: Final = 6
"""Columns of a panel's frame that a title can't use."""


class Panel(NamedTuple):
    """A widget with its title."""

    widget: Widget
    title: str
    is_there: bool = True
    """Whether it has any content now."""
    is_alone: bool = False
    """Whether it never stands beside others."""


def build_tabs(titles: Sequence[str], visible: Sequence[int], room: int, own: int) -> Content:
    """Return clickable tabs for the frame of panel ``own``. An ellipsis leads to those that don't fit."""
    texts = [clip(title, 24) for title in titles]
    first = 0
    end = max(visible) + 1

    def fits(start: int, stop: int) -> bool:
        ellipses = ["…"] * ((start > 0) + (stop < len(texts)))
        return len("▸" + "  ".join([*texts[start:stop], *ellipses])) <= room

    while first < min(visible) and not fits(first, end):
        first += 1
    stop = next((stop for stop in range(len(texts), end, -1) if fits(first, stop)), end)
    parts = [Content.styled("…", "dim").stylize(Style.from_meta({"panel": first - 1}))] if first else []
    for index, text in enumerate(texts[first:stop], first):
        style = Style.from_meta({"panel": index})
        marked = Content.styled(f"▸{text}", "bold") if index == own else Content.styled(text, "dim")
        parts.append(marked.stylize(style))
    if stop < len(texts):
        parts.append(Content.styled("…", "dim").stylize(Style.from_meta({"panel": stop})))
    return Content("  ").join(parts)


SLOW_S: Final = 0.2
REST: Final = 4
"""A slow update, as with thousands of pending payments, is followed by a pause of this many times its CPU time."""


class Pace:
    """Decides when to update: every few frames while screens may lag, otherwise at once. Each run needs its own."""

    def __init__(self, frames: int) -> None:
        self.frames = frames
        self._count = 0
        self._seen: tuple[object, object] | None = None
        self._rest_until_s = 0.0

    def is_due(self, session: Session, *subject: object) -> bool:
        """Return whether to update now. A change of ``subject``, such as the selection, always does."""
        seen = subject, (session.cursor_us, len(session.simulation.world.history.records))
        self._count += 1
        is_early = self._count % self.frames or time.perf_counter() < self._rest_until_s
        is_same = self._seen is not None and self._seen[0] == seen[0]
        if is_same and (seen == self._seen or (session.may_lag and is_early)):
            return False
        self._seen = seen
        asyncio.get_running_loop().call_soon(self._rest, time.process_time())  # when the caller has updated the view
        return True

    def _rest(self, began_s: float) -> None:
        if (took_s := time.process_time() - began_s) > SLOW_S:
            self._rest_until_s = time.perf_counter() + REST * took_s

    def reset(self) -> None:
        """Update with the next frame."""
        self._seen = None


class Choosing(_Base):
    """Mixin for screens and views with selectable lines."""

    app: Program
    screen: RunScreen  # a screen's ``screen`` is itself
    FRAMES: ClassVar[int] = 3
    """Frames between updates of its slow parts while the run is playing."""

    @cached_property
    def pace(self) -> OfRun[Pace]:
        """Decides when to update the slow parts."""
        return Pace(self.FRAMES)

    def renew(self) -> None:
        """Update everything now."""
        self.pace.reset()
        self.app.show()

    def get_subject(self) -> Entity | None:
        """Return the subject of the whole screen."""
        return None

    def get_location(self) -> Location:
        """Return what a caption remembers of this screen: its subject, the focused part, and the line there."""
        focused = self.screen.focused
        part = next((name for name, widget in self._name_parts().items() if widget is focused), "")
        location = Location(subject=write_subject(self.get_subject()), part=part)
        if part and isinstance(focused, VoteGrid):
            return replace(location, row=focused.row, column=focused.column)
        return replace(location, row=focused.cursor) if part and isinstance(focused, LinesWidget) else location

    def show_location(self, location: Location) -> None:
        """Select what a caption remembers, as far as it is there. Screens that can change their subject add that."""
        part = self._name_parts().get(location.part)
        if part is None or not all(node.display for node in part.ancestors_with_self):
            return
        part.focus()
        if isinstance(part, LinesWidget) and location.row is not None and location.row < part.count:
            part.choose(location.row)
        elif isinstance(part, VoteGrid) and location.row is not None:
            part.choose((location.row, location.column))

    def _name_parts(self) -> dict[str, Widget]:
        """Return the widgets that can hold a selection, by their ids or else their classes and a number."""
        parts: dict[str, Widget] = {}
        for widget in self.query("*"):
            if widget.can_focus and not is_field(widget):
                name = widget.id or type(widget).__name__
                numbered = chain([name], (f"{name} {number}" for number in count(2)))
                parts[next(free for free in numbered if free not in parts)] = widget
        return parts

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the entity and the explanation of the focused panel's selected line."""
        focused = self.screen.focused
        if isinstance(focused, FieldList) and focused.fields:
            field = focused.fields[focused.cursor]
            return field.entity, field.why
        if isinstance(focused, VirtualTable) and focused.cursor < focused.model.count:
            return focused.model.get_entity(focused.cursor), focused.model.get_why(focused.cursor)
        if isinstance(focused, Timeline) and focused.events:
            event = focused.events[focused.cursor]
            return event.entity, event.why
        if isinstance(focused, NodePanel) and (milestone := focused.get_chosen()) is not None:
            return milestone.entity, milestone.why
        if isinstance(focused, BlockStrip) and focused.selected is not None:
            return Entity("block", bytes.fromhex(focused.selected.block)), None
        return None, None

    @property
    def aim(self) -> Aim | None:
        """What a menu that was opened here is about."""
        return self.app.get_aim(self)

    def get_aimed(self) -> tuple[Entity | None, Explanation | None]:
        """Return what ``get_chosen`` does, unless a menu names something else.

        An entity that has left its line loses that line's explanation, which may no longer be true.
        """
        chosen = self.get_chosen()
        if self.aim is None:
            return chosen
        entity, why = self.aim.chosen
        focused = self.screen.focused
        if chosen[0] == entity and not (isinstance(focused, LinesWidget) and focused.has_lost_item):
            return chosen
        return entity, why if entity is None else None

    def get_aimed_subject(self) -> Entity | None:
        """Return the screen's subject, as it was when a menu was opened."""
        return self.get_subject() if self.aim is None else self.aim.subject

    def get_focused_entity(self) -> Entity | None:
        """Return the selected entity, or the screen's subject."""
        return self.get_aimed()[0] or self.get_aimed_subject()

    def get_why(self) -> Explanation | None:
        """Return the selected line's own explanation."""
        return self.get_aimed()[1]

    def open_chosen(self) -> None:
        """Open the selected entity, or explain the line if it has none."""
        entity = self.get_aimed()[0]
        if entity is None:
            self.screen.action_why()
        else:
            self.app.open_entity(entity)

    def on_field_list_copy_asked(self) -> None:
        """Copy the selected field's entity, or else its whole value."""
        focused = self.screen.focused
        assert isinstance(focused, FieldList)
        field = None if focused.has_lost_item else focused.fields[focused.cursor]
        if field is None or field.entity is not None:
            self.screen.action_copy()
        elif text := clean_lines(field.whole or field.value):
            copy_text(self.app, text, field.label.strip())
        else:
            self.app.show_notice("This line has no value to copy.")

    def _open(self) -> None:
        self.open_chosen()

    on_painted_widget_opened = on_virtual_table_row_opened = _open


class Panels(Choosing):
    """Mixin for screens and views made of panels. List it first: ``(Panels, View)``.

    Panels have the CSS class ``panel``. A container with the class ``panels`` is hidden when all its panels are.
    """

    BESIDE: ClassVar[tuple[int, int]] = (1, 2)
    """Number of panels beside the first one on short and tall terminals; 0 shows all panels as tabs."""
    BESIDE_FROM: ClassVar[int] = 0
    """Columns that this needs, if more than in the narrowest windows."""
    ALL_FROM: ClassVar[Size | None] = None
    """Columns and rows from which all panels are shown. The class ``-spread`` is then set, for arranging them."""
    active = 0
    """Index of the panel to show when there isn't room for all."""
    _there: Sequence[Panel] = ()
    _turning: Sequence[Panel] = ()
    _folded: object = None

    def get_panels(self) -> list[Panel]:
        """Return all panels in order, with their current titles."""
        raise NotImplementedError

    @property
    def is_spread(self) -> bool:
        """Whether the window is large enough for all panels."""
        if self.ALL_FROM is None:
            return False
        window = self.screen.size
        width = self.size.width or window.width  # a view that was hidden has no size yet
        return width >= self.ALL_FROM.width and window.height >= self.ALL_FROM.height

    def get_location(self) -> Location:
        """Add the open tab."""
        return replace(super().get_location(), panel=_find_focused(self._there) if self.is_spread else self.active)

    def show_location(self, location: Location) -> None:
        """Open the tab first. That of the focused part wins, since the caption may come from a larger window."""
        part = self._name_parts().get(location.part)
        around = [] if part is None else part.ancestors_with_self
        there = [panel.widget for panel in self.get_panels() if panel.is_there]
        index = next((index for index, widget in enumerate(there) if widget in around), location.panel)
        self.open_tab(index if index < len(there) else 0)
        self.app.show()
        super().show_location(location)

    def open_tab(self, index: int) -> None:
        """Show one of the panels that have content, and leave the focus where it is."""
        self.active = index
        self.fold()

    def on_resize(self, event: events.Resize) -> None:
        """Fold or unfold once the screen has its new size, unless it is closed by then."""

        def fold() -> None:
            if self.screen.is_ready:
                self.fold()

        self.call_after_refresh(fold)

    def fold(self) -> None:
        """Show the panels that fit, with tabs for the others."""
        is_narrow = self.screen.has_class("-narrow") or self.size.width < self.BESIDE_FROM
        panels = self.get_panels() if self.screen.is_ready else []
        is_alone = any(panel.is_alone for panel in panels[self.active : self.active + 1])
        beside = 0 if is_narrow or is_alone else self.BESIDE[self.screen.has_class("-tall")]
        if is_spread := self.is_spread:
            beside = len(panels)
        there = [panel for panel in panels if panel.is_there and not (beside and panel.is_alone)]
        if self.has_class("-spread") and not is_spread:
            self.active = _find_focused(there)  # it stays in view
        state = (panels, beside, self.active, self.size.width)
        if state == self._folded or not there:
            return
        self._folded = state
        self._there = there
        fixed = there[:1] if 0 < beside < len(there) - 1 else []
        turning = there[len(fixed) :]
        self._turning = turning
        lead = max(0, self.active - len(fixed)) % len(turning)
        if fixed:
            room = beside
        elif beside:
            room = len(turning)
        else:
            room = 1
        indices = sorted((lead + step) % len(turning) for step in range(min(room, len(turning))))
        visible = [*fixed, *(turning[index] for index in indices)]
        first = turning[lead] if len(visible) < len(there) else None
        for panel in panels:
            widget = panel.widget
            title = Content(clip(panel.title, 60))
            widget.display = panel in visible
            if panel is first:
                box = (panel if beside else there[0]).widget.parent  # it is laid out already, unlike the panel
                width = box.size.width if isinstance(box, Widget) else 0
                if not width:  # it was hidden, so the tabs are fitted again in the next frame
                    width = self.size.width
                    self._folded = None
                title = build_tabs([panel.title for panel in turning], indices, width - FRAME, own=lead)
                widget.border_subtitle = "" if self.app.is_for_audience else NEXT
            elif widget.border_subtitle == NEXT.markup:
                widget.border_subtitle = ""
            if widget.border_title != title.markup:  # setting it repaints the whole widget
                widget.border_title = title
        for box in self.query(".panels"):
            box.display = any(panel.display for panel in box.query(".panel"))
        self.set_class(not beside, "-folded")
        self.set_class(is_spread, "-spread")

    def on_click(self, event: events.Click) -> None:
        """Switch to the clicked tab."""
        if (index := event.style.meta.get("panel")) is not None:
            self.turn_to(index)

    def find_tabs(self) -> Iterator[tuple[Offset, Callable[[], None]]]:
        """Yield the position of each tab, with a function that switches to its panel."""
        found = set[int]()
        for region in (panel.widget.region for panel in self._there if panel.widget.region):
            for x in range(region.x, region.right):
                index = self.screen.get_style_at(x, region.y).meta.get("panel")
                if index is not None and index not in found:
                    found.add(index)
                    yield Offset(x - 1, region.y), partial(self.turn_to, index)

    def action_panel(self) -> None:
        """Switch to the next panel. If all are shown, skip those in which nothing can be selected."""
        if self.has_class("-spread"):
            later = range(_find_focused(self._turning) + 1, len(self._turning))
            self.turn_to(next((index for index in later if _find_target(self._turning[index]) is not None), 0))
        elif self._turning:
            index = max(0, self.active - len(self._there) + len(self._turning))
            self.turn_to((index + 1) % len(self._turning))

    def turn_to(self, index: int) -> None:
        """Switch to one of the tabs, where the arrows then move."""
        panel = self._turning[index]
        self.active = self._there.index(panel)
        self.fold()
        if (target := _find_target(panel)) is not None:
            target.focus()


def _find_target(panel: Panel) -> Widget | None:
    """Return the part of a panel in which the arrows move."""
    lists = panel.widget.query("VirtualTable, OptionList")
    return next((widget for widget in (panel.widget, *lists) if widget.focusable), None)


def _find_focused(panels: Sequence[Panel]) -> int:
    """Return the index of the panel with the focus, or else of the first."""
    return next((index for index, panel in enumerate(panels) if panel.widget.has_focus_within), 0)
