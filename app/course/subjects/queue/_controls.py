"""The controls of a queue: a bar to drag, and slots to pick."""

from collections.abc import Callable
from typing import Final

from app.course.subjects.planning import MAX_STOPS, find_entry, list_entries
from app.course.subjects.subject import Moment
from app.figures.model import Drag, Pick
from app.figures.queue import Slot, Track
from chain.errors import InvalidInput

MAX_SLOTS: Final = 6


def build_drag(moment: Moment, key: str, step: int) -> Drag:
    """Return the control for a price or an amount. Raises InvalidInput."""
    field = moment.get_input(key)
    stops = range(field.min, field.max + 1, step)
    if field.choices or field.min < 0 or not 1 < len(stops) <= MAX_STOPS:
        raise InvalidInput("input", key, f"a number from 0 up, with 2 to {MAX_STOPS} values in steps of {step}")
    number = moment.read_number(key, field.min)
    return Drag(
        id=key,
        label=field.label,
        key=key,
        value=max(0, min(len(stops) - 1, (number - field.min) // step)),
        least=0,
        most=len(stops) - 1,
        text=str(number),
        stops=tuple(map(str, stops)),
    )


def build_track(drag: Drag, longest: float) -> Track:
    """Return the ends of a bar's scale, if a bar of full length stands for ``longest``."""
    return Track(drag.key, drag.id, int(drag.stops[0]) / longest, int(drag.stops[-1]) / longest)


def offer_slots(
    moment: Moment, key: str, noun: str, explain: Callable[[str], str] = lambda _: ""
) -> tuple[tuple[Slot, ...], list[Pick]]:
    """Return a slot and its control for each entry of an input, such as “Nonce 2”. Raises InvalidInput."""
    if not key:
        return (), []
    field = moment.get_input(key)
    entries = list_entries(field)
    if len(entries) > MAX_SLOTS:
        raise InvalidInput("input", key, f"one with up to {MAX_SLOTS} values")
    slots = []
    picks = []
    for entry in entries:
        is_on = entry == find_entry(moment, field)
        slot = Slot(f"{key}-{entry}", f"{noun} {field.get_label(entry)}", "yours" if is_on else "plain", explain(entry))
        slots.append(slot)
        label = ", ".join(filter(None, (slot.label, slot.note)))
        picks.append(Pick(id=slot.id, label=label, sets={key: entry}, is_on=is_on))
    return tuple(slots), picks
