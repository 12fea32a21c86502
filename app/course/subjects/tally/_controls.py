"""The cards and sliders with which a learner fills a tally."""

from collections.abc import Mapping, Sequence
from typing import Final

from msgspec.structs import replace

from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import Moment
from app.figures.model import COMMIT, Control, Drag, Pick
from app.figures.tally import Gauge

TOUCHED: Final = "tally-touched"
"""The entry with the control that was used last."""


def build_picks(moment: Moment, key: str, labels: Mapping[str, str]) -> list[Pick]:
    """Return a pick for each choice in ``labels`` that can be taken or given back. Its id is ``KEY-CHOICE``."""
    field = moment.get_input(key)
    picked = list_picked(moment, key)
    picks = []
    for choice, label in labels.items():
        entry = toggle(field, picked, choice)
        if len(entry) <= field.most:
            control_id = f"{key}-{choice}"
            sets = {key: " ".join(entry), TOUCHED: control_id}
            picks.append(Pick(id=control_id, label=label, sets=sets, is_on=choice in picked))
    return picks


def build_slider(moment: Moment, key: str) -> tuple[Gauge, Drag]:
    """Return a slider with all that an input allows. Raises InvalidInput."""
    _, drag = build_ruler(moment, key)
    gauge = Gauge(key, drag.label, "yours", drag.value / max(1, drag.most), drag.text)
    return gauge, replace(drag, sets={TOUCHED: key})


def find_focus(moment: Moment, key: str, controls: Sequence[Control]) -> str:
    """Return the next card until enough are picked, then a slider or the button."""
    if key and len(list_picked(moment, key)) < max(1, moment.get_input(key).least):
        return next((control.id for control in controls if isinstance(control, Pick) and not control.is_on), "")
    sliders = [control.id for control in controls if isinstance(control, Drag)]
    touched = moment.entries.get(TOUCHED, "")
    if touched in sliders:
        return touched
    return sliders[0] if sliders else COMMIT
