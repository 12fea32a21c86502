"""Code: a few lines of a function, what each did in one call, and the calls that wait below it."""

from typing import Final, NamedTuple

from app.figures.model import Figure, Part

MAX_LINES: Final = 7
"""Below the heading."""
RUN: Final = "code-run"
"""The id of the control that drags through the calls."""
MOVE: Final = "code-move"
"""The id of the control that moves a line."""


class Token(NamedTuple):
    """A piece of source, with its pen from app/widgets/syntax.py."""

    pen: str
    text: str


class CodeLine(Part, frozen=True):
    """A line of source. It is ``yours`` while it runs, ``broken`` if it failed, and ``pending`` until it is reached."""

    tokens: tuple[Token, ...]
    note: str = ""
    """What it did."""
    is_movable: bool = False


class CodeFigure(Figure, frozen=True, kw_only=True, tag="code"):
    """A function, at one stop of its run."""

    heading: tuple[Token, ...]
    lines: tuple[CodeLine, ...]
    call: str = ""
    """Which call it shows: “call 3, from the thief”."""
    waiting: tuple[str, ...] = ()
    """The calls that haven't returned, outermost first."""
    stops: tuple[Part, ...] = ()
    """One for each value of the control ``RUN``."""
