"""Lanes that the learner picks, to say which chains will last."""

from msgspec.structs import replace

from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import Moment
from app.figures.blocks import BlocksFigure
from app.figures.model import COMMIT, Pick
from chain.errors import InvalidInput


def offer_lanes(moment: Moment, key: str, figure: BlocksFigure) -> BlocksFigure:
    """Return a figure whose lanes stand for the choices of an input, in their order. Raises InvalidInput."""
    if not (key and moment.is_open):
        return figure
    field = moment.get_input(key)
    if len(field.choices) != len(figure.lanes):
        raise InvalidInput(
            "pick", key, f"an input with a choice for each of the {len(figure.lanes)} lanes", is_key=True
        )
    picked = list_picked(moment, key)
    picks = [
        Pick(id=lane.id, label=label, sets={key: " ".join(toggle(field, picked, choice))}, is_on=choice in picked)
        for lane, (choice, label) in zip(figure.lanes, field.labels.items(), strict=True)
    ]
    focus = COMMIT if picked and not field.takes_several else picks[0].id
    return replace(figure, controls=(*picks, *figure.controls), focus=focus)
