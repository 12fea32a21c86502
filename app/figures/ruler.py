"""A plain scale below a figure, for a value that has no place in the picture, such as a delay."""

from app.figures.model import Part


class Ruler(Part, frozen=True):
    """It stays when its control has gone, and then shows what was chosen."""

    text: str
    """The present value in words."""
    position: int
    """Of the present value among the stops, from 0."""
    stops: int
