"""Code: a few lines of a contract, what each did, and the calls that wait; or scripts and their stack."""

from typing import Final, NamedTuple

from app.figures.model import Figure, Part

MAX_LINES: Final = 7
"""Below the heading, in a figure with a scale and waiting calls."""
RUN: Final = "code-run"
"""The id of the control that drags through the calls, or through the words of scripts."""
MOVE: Final = "code-move"
"""The id of the control that moves a line."""
TEXT: Final = "code-text"
"""The id of the control in which a script is typed."""


class Token(NamedTuple):
    """A piece of source, with its pen from app/base/syntax.py."""

    pen: str
    text: str


class CodeLine(Part, frozen=True):
    """A line of source. It is ``yours`` while it runs, ``broken`` if it failed, and ``pending`` until it is reached."""

    tokens: tuple[Token, ...]
    note: str = ""
    """What it did."""
    is_movable: bool = False
    is_prose: bool = False
    """Whether it is told in plain words, which a browser may translate."""


class Passage(Part, frozen=True):
    """Lines that are picked as one. Its label is a sign in their margin; ``pending`` lines aren't in the source."""

    row: int
    rows: int


class Tab(Part, frozen=True):
    """Something else that the figure can show; or, without a control, a fact about what it shows."""

    is_shown: bool = False


class Script(Part, frozen=True):
    """A script in Bitcoin's language. The word that has just run is ``yours``, and one that is skipped ``faded``."""

    words: tuple[Part, ...]
    caret: int | None = None
    """After how many words a picked one would be put."""


class CodeFigure(Figure, frozen=True, kw_only=True, tag="code"):
    """Source or scripts, at one stop of their run."""

    tabs: tuple[Tab, ...] = ()
    heading: tuple[Token, ...] = ()
    lines: tuple[CodeLine, ...] = ()
    passages: tuple[Passage, ...] = ()
    call: str = ""
    """Which call it shows: “call 3, from the thief”."""
    waiting: tuple[str, ...] = ()
    """The calls that haven't returned, outermost first."""
    scripts: tuple[Script, ...] = ()
    """They take the place of the source."""
    stack: tuple[Part, ...] = ()
    """From the bottom up."""
    keys: tuple[Part, ...] = ()
    """The words that can be picked into a script."""
    stops: tuple[Part, ...] = ()
    """One for each value of the control ``RUN``."""
