"""A screen that is pulled apart, with a label above each of its parts."""

from typing import Final

from rich.style import Style

from pictures.film import BACKGROUND, HEIGHT, WIDTH, Ink, iter_inks

LABEL_STYLE: Final = Style(color=BACKGROUND, bgcolor="#ffffff", bold=True)
GAP: Final = HEIGHT * 3 // 4
"""The room between a label and the part before it."""
PADDING: Final = HEIGHT // 4
"""The room between a label and its own part."""


def add_labels(frame: set[Ink], labels: dict[int, str]) -> set[Ink]:
    """Return a frame with a label inserted above each of these rows, of which the first is row 0."""
    step = GAP + HEIGHT + PADDING
    labelled = set[Ink]()
    for ink in frame:
        labels_above = sum(row * HEIGHT <= ink.y for row in labels)
        labelled.add(ink._replace(y=ink.y + labels_above * step - GAP))
    for number, (row, label) in enumerate(sorted(labels.items())):
        for column, glyph in enumerate(f" {label} "):
            labelled.update(iter_inks(glyph, LABEL_STYLE, column * WIDTH, row * HEIGHT + number * step))
    return labelled
