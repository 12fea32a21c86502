"""The menu: a few things that can be done now, and all others one level down or by typing.

Letters always search. So the keys beside the entries are digits, which no search needs first. An entry's shortcut is
named below the list, and works here as well: at once if it can't be typed, and otherwise as a search that finds it.
"""

from collections.abc import Callable, Iterable, Iterator
from functools import cache
from typing import Final, NamedTuple

from textual import events, getters, on
from textual.app import ComposeResult
from textual.containers import Vertical
from textual.content import Content
from textual.geometry import Offset
from textual.widgets import Input, OptionList
from textual.widgets.option_list import Option

from app.base.commands import format_key
from app.base.search import Terms, search
from app.base.text import clean
from app.terminal.shell.synonyms import SYNONYMS
from app.terminal.widgets.description import Description
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.plain_input import PlainInput

Act = Callable[[], object]
WIDTH: Final = 56
FRAME_ROWS: Final = 8
"""Rows besides the entries: the frame, the search field, and the explanation, each with its rule."""
DIGITS: Final = "123456789"
MAX_FOUND: Final = 30
WORD_LETTERS: Final = 3
"""A shorter search finds only commands."""
NOTHING_FOUND: Final = "Nothing found. Try other words, or type “manual” to search the manual."
NO_PASTE: Final = "Nothing was pasted, because the menu would show it. Press esc, then paste into the field."


class MenuEntry(NamedTuple):
    """A line of the menu: something to do, or a group of further lines."""

    title: str
    help: str = ""
    act: Act | None = None
    key: str = ""
    """Textual's name of its shortcut on the page."""
    obstacle: str = ""
    """Why it can't be done now."""
    words: str = ""
    """Synonyms for the search, besides those of its title."""
    weight: float = 1.0
    """Below 1 if it gives way to others that a search matches as well."""
    group: tuple[MenuEntry, ...] = ()
    unlisted: tuple[MenuEntry, ...] = ()
    """What only a search finds."""


def iter_entries(menu: MenuEntry) -> Iterator[MenuEntry]:
    """Yield the lines of a group and of all groups in it, and then the unlisted ones."""
    for entry in (*menu.group, *menu.unlisted):
        yield entry
        yield from iter_entries(entry)


def list_commands(entries: Iterable[MenuEntry]) -> list[MenuEntry]:
    """Return what can be chosen among some lines and in their groups. Of equal titles, the first counts."""
    commands: dict[str, MenuEntry] = {}
    for entry in iter_entries(MenuEntry("", group=tuple(entries))):
        if entry.act:
            commands.setdefault(entry.title, entry)
    return [*commands.values()]


def find_entries(entries: Iterable[MenuEntry], text: str) -> list[MenuEntry]:
    """Return the entry whose shortcut a text is, and those that have at least half of its words; the best first."""
    commands = sorted(list_commands(entries), key=lambda entry: bool(entry.obstacle))
    keyed = [entry for entry in commands if format_key(entry.key) == text]
    lines = ((entry, _get_terms(entry)) for entry in commands if entry not in keyed)
    found = search(lines, text, share=0.5, has_aliases=True)
    return [*keyed, *found][:MAX_FOUND]


def _get_terms(entry: MenuEntry) -> Terms:
    synonyms = f"{SYNONYMS.get(entry.title, '')},{entry.words}"
    return Terms(entry.title, synonyms, entry.help.partition("\n")[0], entry.weight)


class MenuScreen(Modal[Act]):
    """What can be done here. Choose with a digit, or with the arrows and enter. Type to search all commands."""

    AUTO_FOCUS = "Input"
    DEFAULT_CSS = """
    MenuScreen { background: $background 35%; }
    MenuScreen > Vertical {
        max-width: 100%; max-height: 100%; padding: 0 1; background: $surface;
        border: round $primary; border-title-color: $primary; border-title-style: bold; border-subtitle-color: $muted;
    }
    MenuScreen Input, MenuScreen Input:focus { background: $surface !important; background-tint: transparent; }
    MenuScreen #search { height: 2; border-bottom: solid $line; }
    MenuScreen OptionList {
        height: 1fr; max-height: 100%; background: $surface;
        text-wrap: nowrap; text-overflow: ellipsis; scrollbar-size-vertical: 1;
    }
    MenuScreen OptionList > .option-list--option-highlighted {
        color: $block-cursor-foreground; background: $block-cursor-background; text-style: $block-cursor-text-style;
    }
    MenuScreen #about { height: 4; border-top: solid $line; color: $muted; }
    MenuScreen #about.-obstacle { color: $warning; }
    """
    BINDINGS = [
        bind("escape", "back", "menu.back", "Clear the search, leave the group, or close the menu"),
        bind("f10", "close", "menu.close", "Close the menu"),
        bind("down", "move('cursor_down')", "menu.down", "Next line"),
        bind("up", "move('cursor_up')", "menu.up", "Previous line"),
        bind("pagedown", "move('page_down')", "menu.pagedown", "One page down"),
        bind("pageup", "move('page_up')", "menu.pageup", "One page up"),
    ]

    field = getters.query_one(Input)
    options = getters.query_one(OptionList)
    about = getters.query_one(Description)

    def __init__(
        self,
        menu: MenuEntry,
        pointer: Offset | None = None,
        group: str = "",
        list_offers: Callable[[], list[MenuEntry]] = list,
        read_typed: Callable[[str], MenuEntry | None] = lambda _: None,
        *,
        is_over_secret: bool = False,
    ) -> None:
        """``pointer`` is the cell of the click that opened it. ``group`` is the title of the group to begin in.

        ``list_offers`` returns more for the search to find. ``read_typed`` returns the entry that a text spells out.
        Over a form that asks for a secret, the search takes no paste, since it would show it.
        """
        super().__init__()
        self._menu = menu
        self._has_groups = any(entry.group for entry in menu.group)
        self._list_offers = cache(list_offers)
        self._read_typed = read_typed
        self._pointer = pointer
        self._is_over_secret = is_over_secret
        self._trail = [next((entry for entry in iter_entries(menu) if entry.group and entry.title == group), menu)]
        """The open groups, the innermost last."""
        self.entries: list[MenuEntry] = []
        """The lines that are listed now."""
        self._rows_by_digit: dict[str, int] = {}
        self.moved_in: OptionList | None = None
        """The list, once the user has moved in it: the terminal's cursor then leaves the search field."""
        self.when_closed: Callable[[], None] = lambda: None
        """Called however the menu goes, also if another page takes its place."""

    def compose(self) -> ComposeResult:
        with Vertical(id="box") as box:
            box.border_subtitle = build_way_back("esc back", "screen.back")
            with Vertical(id="search"):
                hint = "type to search all commands"
                yield PlainInput(placeholder=hint, take_paste=self._refuse_paste, compact=True, select_on_focus=False)
            options = OptionList(compact=True)
            options.can_focus = False
            yield options
            yield Description(id="about")

    def on_mount(self) -> None:
        """List the entries."""
        self._show()

    def on_unmount(self) -> None:
        """Report that the menu has gone."""
        self.when_closed()

    def list_keys(self) -> list[tuple[str, str]]:
        """Return how to use the menu."""
        return [("↑ ↓", "move"), ("enter", "choose")]

    def note_dropped(self, message: str) -> bool:
        """Say it in place of the explanation."""
        for line in self.query(Description):
            line.show(message)
        return True

    def _refuse_paste(self, _: str) -> bool:
        if self._is_over_secret:
            self.note_dropped(NO_PASTE)
        return self._is_over_secret

    # Showing ---------------------------------------------------------------------------------------------------------

    def _show(self) -> None:
        """List what the search finds, or else the open group."""
        text = self.field.value.strip()
        group = self._trail[-1]
        self.moved_in = None
        self.entries = self._find(text) if text else list(group.group)
        self.query_one("#box").border_title = Content(clean("Search" if text else group.title, WIDTH))
        rows = range(len(self.entries))
        is_numbered = not text and len(rows) <= len(DIGITS)
        self._rows_by_digit = dict(zip(DIGITS, rows, strict=False)) if is_numbered else {}
        digits = {row: digit for digit, row in self._rows_by_digit.items()}
        gap = "\n " if self.app.has_class("-touched") else ""
        self.options.set_options(
            Option(_build_line(entry, digits.get(row, " ")) + gap) for row, entry in enumerate(self.entries)
        )
        self.about.remove_class("-obstacle")
        self.about.show("" if self.entries else NOTHING_FOUND)
        self.options.action_first()
        self._fit()

    def _find(self, text: str) -> list[MenuEntry]:
        """Search the commands and the offers. Only its whole title finds a group, or it would hide its commands."""
        offers = self._list_offers() if len(text) >= WORD_LETTERS else []
        groups = (entry for entry in iter_entries(self._menu) if entry.group)
        named = [group for group in groups if group.title.casefold() == text.casefold()]
        found = [*named, *find_entries([self._menu, *offers], text)]
        typed = self._read_typed(text)
        if typed is None:
            return found
        others = [entry for entry in found if entry.title != typed.title]
        if len(text.split()) > 1:
            return [typed, *others]
        return [*found, typed] if others == found else found  # one word, such as "stop", more likely seeks a command

    @on(events.Resize)
    def _fit(self) -> None:
        """Keep near the pointer. Only a long group moves the box, so the search field stays in place while typing."""
        window = self.app.size
        entry_rows = 2 if self.app.has_class("-touched") else 1
        width = min(window.width, WIDTH)
        height = min(window.height, len(self._trail[-1].group) * entry_rows + FRAME_ROWS)
        corner = Offset((window.width - width) // 2, (window.height - height) // 2)
        if self._pointer is not None:
            corner = self._pointer + Offset(2, 1)
        box = self.query_one("#box")
        box.styles.width = width
        box.styles.height = height
        box.styles.offset = Offset(min(corner.x, window.width - width), min(corner.y, window.height - height))

    @on(OptionList.OptionHighlighted)
    def on_highlighted(self) -> None:
        """Explain the line, or why it can't be chosen."""
        if self.options.highlighted is None:
            return
        entry = self.entries[self.options.highlighted]
        self.about.set_class(bool(entry.obstacle), "-obstacle")
        if entry.obstacle:
            self.about.show(f"Not now. {entry.obstacle}")
        elif entry.key:
            self.about.show(entry.help, f"Without the menu: {format_key(entry.key)}")
        else:
            self.about.show(*entry.help.split("\n"))

    # Choosing --------------------------------------------------------------------------------------------------------

    def _choose(self, entry: MenuEntry) -> None:
        if entry.group:
            self._trail.append(entry)
            with self.field.prevent(Input.Changed):
                self.field.clear()
            self._show()
        elif not entry.obstacle:
            self.dismiss(entry.act)

    @on(OptionList.OptionSelected)
    def on_selected(self, message: OptionList.OptionSelected) -> None:
        """Do what the line says, or open its group."""
        self._choose(self.entries[message.option_index])

    @on(Input.Changed)
    def on_typed(self) -> None:
        """Choose the line with this digit, or else search."""
        row = self._rows_by_digit.get(self.field.value)
        if row is None:
            self._show()
            return
        with self.field.prevent(Input.Changed):
            self.field.clear()
        self.options.highlighted = row
        self._choose(self.entries[row])

    @on(Input.Submitted)
    def on_submitted(self) -> None:
        """Choose the highlighted line."""
        self.options.action_select()

    def action_move(self, way: str) -> None:
        """Move the highlight."""
        self.moved_in = self.options
        getattr(self.options, f"action_{way}")()

    def action_back(self) -> None:
        """Return from a search to the groups, leave the open group, or close."""
        if self.field.value and self._has_groups:
            self.field.clear()
        elif len(self._trail) == 1:
            self.dismiss()
        else:
            left = self._trail.pop()
            self._show()
            if left in self.entries:  # a search also opens groups further down
                self.options.highlighted = self.entries.index(left)

    def on_click(self, event: events.Click) -> None:
        """Close on a click beside the menu."""
        if not self.query_one("#box").region.contains_point(event.screen_offset):
            self.dismiss()

    def on_key(self, event: events.Key) -> None:
        """Choose the entry with a shortcut that the search field has no use for, such as ctrl+s."""
        if event.key not in self.active_bindings:
            for entry in [entry for entry in iter_entries(self._menu) if entry.key == event.key][:1]:
                event.stop()
                self._choose(entry)


def _build_line(entry: MenuEntry, digit: str) -> Content:
    title = clean(entry.title, WIDTH)
    if entry.obstacle:
        return Content.assemble(f" {digit}  ", (f"{title} · {clean(entry.obstacle, 2 * WIDTH)}", "dim"))
    return Content.assemble((f" {digit}  ", "bold"), f"{title} ▸" if entry.group else title)
