"""The formats in which a run can be exported. The command line and the dialog offer the same ones."""

from pathlib import Path
from typing import Final, NamedTuple

from chain.errors import InvalidInput
from chain.wording import join_choices


class Format(NamedTuple):
    """A kind of exported file."""

    suffix: str
    noun: str
    purpose: str
    """A few words for the dialog."""
    holds_notes: bool = False
    shows_screens: bool = True
    """Whether a second, hidden program draws it."""


SAVE: Final = Format(".json", "save file", "to replay in chainroom", holds_notes=True, shows_screens=False)
HANDOUT: Final = Format(".html", "handout", "each caption, to print", holds_notes=True)
GIF: Final = Format(".gif", "animation", "the replay, for slides")
PNG: Final = Format(".png", "picture", "the end of the run")
SVG: Final = Format(".svg", "picture", "the same, at any size")
CAST: Final = Format(".cast", "recording", "the replay, for asciinema")
TABLE: Final = Format(".csv", "table", "blocks and transactions", shows_screens=False)
FORMATS: Final = {kind.suffix: kind for kind in (SAVE, HANDOUT, GIF, PNG, SVG, CAST, TABLE)}
LESSON_NOTES: Final = "the lesson's answers and notes for the teacher"
_OTHER_SUFFIXES: Final = (
    *(".jpg", ".jpeg", ".webp", ".bmp", ".mp4", ".webm", ".mov", ".avi"),
    *(".pdf", ".htm", ".md", ".doc", ".docx", ".odt", ".ppt", ".pptx", ".odp"),
    *(".tsv", ".xls", ".xlsx", ".ods", ".xml", ".toml", ".yaml", ".zip", ".gz"),
)
"""Whoever names one of these expects that format, and would get a file that its programs can't open."""


def find_format(suffix: str) -> Format | None:
    """Return the format that a suffix names, if it names any. Raises InvalidInput for one that can't be written."""
    if suffix.lower() in _OTHER_SUFFIXES:
        sentence = f"A run can't be exported as {suffix}. Use {_describe_formats()}."
        raise InvalidInput("file", suffix, join_choices(list(FORMATS)), sentence=sentence)
    return FORMATS.get(suffix.lower())


def add_suffix(path: Path, kind: Format) -> Path:
    """Return a path that ends in a format's suffix. A dot in a name, as in ``week 1.2``, begins none."""
    return path if path.suffix.lower() == kind.suffix else path.with_name(path.name + kind.suffix)


def _describe_formats() -> str:
    suffixes: dict[str, list[str]] = {}
    for kind in FORMATS.values():
        suffixes.setdefault(kind.noun, []).append(kind.suffix)
    return ", ".join(f"{' or '.join(own)} ({noun})" for noun, own in suffixes.items())
