"""Data model of the explorer's pages, which are all shown by ``screens/page.py``."""

from collections.abc import Callable
from typing import Any, NamedTuple

from app.base.entities import Entity
from app.base.models import Explanation, Milestone, NamedValue, Table, Tone
from app.views.explorer.transaction_safety import SafetyCurve


class Page(NamedTuple):
    """A page about an entity at a point in time."""

    title: str
    state: str
    """Status with its glyph."""
    tone: Tone
    meaning: str
    """One or two sentences that explain the status."""
    fields: tuple[NamedValue, ...]
    tables: tuple[Table[Any], ...]
    copy: tuple[str, str]
    """Text that ``y`` copies, and its description."""
    explain: Callable[[], Explanation]
    """Returns the explanation (``?``) of the entity."""
    timeline: tuple[Milestone, ...] = ()
    """The entity's history, or the steps of a proof."""
    previous: Entity | None = None
    next: Entity | None = None
    build_safety: Callable[[int], SafetyCurve] | None = None
    """Takes the attacker's share in per cent, or 0 for the default. Returns the payment's risk over time."""


class Listing(NamedTuple):
    """Content of a list page. ``pages.py`` adds the title."""

    state: str
    meaning: str
    """Explanation of the listed entities."""
    fields: tuple[NamedValue, ...]
    table: Table[Any]


class NotThere(NamedTuple):
    """Message for an entity that does not exist at this moment."""

    title: str
    message: str
