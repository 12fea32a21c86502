"""Shortens a name without losing what distinguishes it, such as the 2 in ``Main (Wallet 2)``."""

from collections.abc import Iterable

from rich.cells import cell_len

from app.base.text import cut


def cut_apart(name: str, names: Iterable[str], cells: int, *, keeps_end: bool = False) -> str:
    """Cut off a name's end. If others begin with what is left, cut out its middle, up to where it differs.

    With ``keeps_end``, the last word stays even if no other name is similar.
    """
    short = cut(name, cells)
    similar = [other for other in names if other != name and other.startswith(short.removesuffix("…"))]
    if short == name or not (similar or keeps_end):
        return short
    differences = [_find_difference(name, other) for other in similar] or [len(name) - 1]
    first = min(differences)
    last = max(differences)
    room = cells - len("M…")
    endings = [name[start:] for start in (_find_word(name, first), first, _find_word(name, last), last)]
    ending = next((ending for ending in endings if cell_len(ending) <= room), cut(endings[-1], room))
    return cut(name, cells - cell_len(ending)) + ending


def _find_difference(name: str, other: str) -> int:
    """Return the index of the first letter that the other name lacks, or else of the last one."""
    return next((index for index, letter in enumerate(name) if letter != other[index : index + 1]), len(name) - 1)


def _find_word(name: str, index: int) -> int:
    """Return where the word at an index begins. At a space, that is the next word."""
    return name.rfind(" ", 0, index + 1) + 1
