"""What the user saw when they opened a menu. Its entries act on that, however long the reading takes."""

from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from textual.widget import Widget

    from app.base.entities import Entity
    from app.base.models import Explanation
    from app.terminal.widgets.lines import LinesWidget
    from app.timeline.locations import Location
    from chain.simulation.world import World
    from chain.units import TimeUs


class Aim(NamedTuple):
    """It lasts from the opening of a menu until the chosen entry has taken effect (``app/terminal/aiming.py``)."""

    stage: Widget | None
    """The page, or the numbered view."""
    world: World
    at_us: TimeUs
    location: Location
    item: Entity | None
    """The selected entity, or else the stage's subject. The menu is named after it."""
    chosen: tuple[Entity | None, Explanation | None]
    """The entity and the explanation of the selected line."""
    subject: Entity | None
    lists: tuple[LinesWidget, ...]
    """The stage's lists, each of which keeps the item under its cursor meanwhile."""
