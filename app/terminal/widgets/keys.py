"""Key bindings of widgets, and texts that press a key or close a dialog when they are clicked."""

import re
from collections.abc import Iterable
from typing import Final

from textual.binding import Binding
from textual.content import Content
from textual.style import Style

from app.base.text import list_offers

_ENTRY: Final = re.compile(r"(?:[Pp]ress |then |and |or |, )\w+ and type (“[^”]+”)")
"""The way to an entry of the menu, which a click takes at once."""


class Offer(str):
    """A text that begins with a key and says what it does, such as ``w keep it``. A click presses the key."""

    __slots__ = ()

    @property
    def key(self) -> str:
        return self[0]

    @property
    def text(self) -> str:
        """What the key does."""
        return self[1:].strip()


def find_offer(text: str, index: int) -> Offer | None:
    """Return the key that a text names at a place."""
    return next((Offer(key) for start, end, key in list_offers(text) if start <= index < end), None)


def bind(key: str, action: str, name: str, tooltip: str, *, show: bool = False, priority: bool = False) -> Binding:
    """Return a binding. ``name`` is its id, such as ``map.left``."""
    return Binding(key, action, tooltip, show=show, id=name, tooltip=tooltip, priority=priority)


def build_way_back(text: str, action: str = "screen.close") -> Content:
    """Return plain ``text`` that runs ``action`` when it is clicked."""
    return Content(text).stylize(Style.from_meta({"@click": action}))


def build_key_link(text: str, key: str) -> Content:
    """Return plain ``text`` that presses ``key`` when it is clicked."""
    return build_way_back(text, f"app.simulate_key({key!r})")


def build_key_links(links: Iterable[tuple[str, str]]) -> Content:
    """Return hints for a frame, from pairs of a text and the key that a click on it presses."""
    return Content(" ").join(build_key_link(text, key) for text, key in links)


def link_keys(text: str, action: str = "app.press") -> Content:
    """Return plain ``text`` that presses the keys it names when they are clicked."""
    content = Content(text)
    for start, end, key in list_offers(text):
        entry = _ENTRY.match(text, start)
        pressed = key if entry is None else entry[1]
        content = content.stylize(Style.from_meta({"@click": f"{action}({pressed!r})"}), start, end)
    return content
