"""Pens: named styles for all widgets, resolved once per theme.

A pen's number is its index in the table. Rows are stored as text plus one pen byte per cell and painted in runs of
equal pens, which is 20 times faster than a new Style per cell (measured on Textual 8.2). Pens are not component
classes, because Textual matches those against every CSS rule on each change of focus or class, which dominated the time
to open a page.
"""

from functools import lru_cache
from typing import Final, NamedTuple

from rich.style import Style
from textual.color import TRANSPARENT, Color

from app.base.glyphs import HEADS
from app.base.models import Tone


class Pen(NamedTuple):
    """A style made of theme variables or colours."""

    colour: str
    is_bold: bool = False
    background: str = ""
    """Empty for the widget's background."""
    strength: float = 1.0
    """Opacity of the colour."""


_GROUPS: Final = range(1, len(HEADS) + 1)
PEN_RULES: Final[dict[str, Pen]] = {
    # The map's pens come first, in drawing order: in a braille cell, the higher number is on top.
    "text": Pen("foreground"),
    "land": Pen("land"),
    "link": Pen("link"),
    "cut": Pen("attack", strength=0.75),
    "link-active": Pen("link-active"),
    "pulse": Pen("flight-tail"),
    "transaction": Pen("flight-transaction"),
    "carrier": Pen("head-1", is_bold=True),
    "block-tail": Pen("flight-tail"),
    "block-flight": Pen("flight-block", is_bold=True),
    "strong": Pen("foreground", is_bold=True),
    "muted": Pen("muted"),
    "title": Pen("primary", is_bold=True),
    "key": Pen("accent", is_bold=True),
    "border": Pen("line"),
    "good": Pen("success"),
    "warning": Pen("warning"),
    "bad": Pen("error", is_bold=True),
    "accent": Pen("accent"),
    "brand": Pen("background", is_bold=True, background="primary"),
    "tab": Pen("primary", is_bold=True, background="panel"),
    "button": Pen("foreground", background="panel"),
    "button-key": Pen("accent", is_bold=True, background="panel"),
    "cursor": Pen("background", is_bold=True, background="primary"),
    "cursor-dim": Pen("foreground", is_bold=True, background="panel"),
    "hover": Pen("foreground", background="panel"),
    "final": Pen("final"),
    "canonical": Pen("head-1", is_bold=True),
    "stale": Pen("stale"),
    "pending": Pen("pending"),
    "attack": Pen("attack", is_bold=True),
    "zeros": Pen("primary", is_bold=True),
    "fill": Pen("primary"),
    "unfilled": Pen("unfilled"),
    "payment": Pen("primary", is_bold=True),
    "chip-final": Pen("background", is_bold=True, background="final"),
    "loud-text": Pen("foreground", is_bold=True),
    "loud-accent": Pen("accent", is_bold=True),
    "loud-pending": Pen("pending", is_bold=True),
    "loud-warning": Pen("warning", is_bold=True),
    "loud-good": Pen("success", is_bold=True),
    "loud-final": Pen("final", is_bold=True),
    "loud-bad": Pen("error", is_bold=True),
    "yours": Pen("primary", is_bold=True),
    "solid-plain": Pen("foreground", is_bold=True, background="panel"),
    "solid-yours": Pen("background", is_bold=True, background="primary"),
    "solid-holds": Pen("background", is_bold=True, background="success"),
    "solid-broken": Pen("background", is_bold=True, background="error"),
    "solid-sibling": Pen("background", is_bold=True, background="accent"),
    "qr": Pen("#000000", background="#ffffff"),
    **{f"head-{number}": Pen(f"head-{number}", is_bold=True) for number in _GROUPS},
    **{f"chip-{number}": Pen("background", is_bold=True, background=f"head-{number}") for number in _GROUPS},
    **{f"series-{number}": Pen(f"head-{number}") for number in _GROUPS},
    **{f"fee-{number}": Pen(f"fee-{number}") for number in range(1, 6)},
}
"""Styles by name. ``app.terminal.shell.themes`` defines the variables that Textual doesn't have."""
PEN: Final = {name: number for number, name in enumerate(PEN_RULES)}


def get_style(tone: Tone) -> str:
    """Return a tone as a Textual style: ``bold $error``."""
    pen = PEN_RULES[tone]
    return f"{'bold ' if pen.is_bold else ''}${pen.colour}"


_WITHOUT_COLOUR: Final[dict[str, Style]] = {
    **dict.fromkeys(("cursor", "brand", "chip-final", *(f"chip-{number}" for number in _GROUPS)), Style(reverse=True)),
    **dict.fromkeys(("solid-yours", "solid-holds", "solid-broken", "solid-sibling"), Style(reverse=True)),
    **dict.fromkeys(("tab", "hover", "cursor-dim", "attack", "bad", "zeros"), Style(underline=True)),
}


@lru_cache(maxsize=64)
def build_pens(variables: tuple[tuple[str, str], ...], behind: Color, text: Style, *, has_colour: bool) -> list[Style]:
    """Return the styles by pen number for a theme and a widget's background."""
    colours = dict(variables)
    styles = []
    for name, pen in PEN_RULES.items():
        colour = Color.parse(colours.get(pen.colour, pen.colour))
        own = Color.parse(colours.get(pen.background, pen.background)) if pen.background else TRANSPARENT
        background = behind + own
        ink = background + colour.multiply_alpha(pen.strength)
        plain = Style() if has_colour else _WITHOUT_COLOUR.get(name, Style())
        if plain.reverse:  # Textual keeps the greys, so a fill would be reversed twice
            ink, background = background, ink
        style = Style.from_color(ink.rich_color, background.rich_color)
        styles.append(text + style + Style(bold=pen.is_bold or None) + plain)
    return styles
