"""What counts as work in a saved run, and whether another saved run has all of it.

Work is the commands, the bookmarks, and every highlight that isn't listed here as disposable, whoever has added it.
Disposable are the cursor, the speed, time that has merely passed, and what can be computed again.
"""

import hashlib
from collections.abc import Collection, Iterable
from typing import Final

import msgspec

from app.base.storage.saves import SaveDocument
from app.run.tag import CLASS, FAMILY, ORIGIN, TAG, find_tag, read_tag
from chain.errors import ChainroomError
from chain.replay import LINE, Bookmark, read
from chain.scenario import convert_scenario

PAUSED: Final = "paused"
"""Highlight kind for the moment at which the clock was stopped when the run was saved."""
RESULT: Final = "result"
"""Highlight kind that keeps the result of an experiment."""
SCHEDULED: Final = "scheduled"
"""Highlight kind that keeps ``Session.scheduled``, separated by spaces."""
OWN_FROM: Final = "own from"
"""Highlight kind that keeps ``Session.own_from``."""
AUTHOR_FROM: Final = "author from"
"""Takes the place of ``OWN_FROM`` in a file for other people."""
_DISPOSABLE: Final = (PAUSED, OWN_FROM, AUTHOR_FROM, LINE, TAG, CLASS, FAMILY, ORIGIN, "block", "command", "anchor")
"""Of the tag, only the class counts. The last three are events of the history."""
_REFUSED: Final = "refused-"
"""Begins the kinds of the history's other events."""


def is_work(kind: str) -> bool:
    """Return whether highlights of a kind count as work."""
    return kind not in _DISPOSABLE and not kind.startswith(_REFUSED)


def name_part(kind: str, content: object) -> str:
    """Return a short digest of a bookmark or of a highlight's text."""
    return hashlib.sha256(msgspec.json.encode((kind, content))).hexdigest()[:16]


def name_bookmarks(bookmarks: Iterable[Bookmark]) -> set[str]:
    """Return the parts that some bookmarks are."""
    return {name_part("bookmark", bookmark) for bookmark in bookmarks}


def list_parts(document: SaveDocument) -> set[str]:
    """Return the work of a readable run, apart from its commands."""
    parts = name_bookmarks(msgspec.convert(document.get("bookmarks", ()), list[Bookmark]))
    for highlight in document.get("highlights", ()):
        kind = highlight["kind"]
        if kind == SCHEDULED:
            parts.update(name_part(kind, name) for name in highlight["text"].split())
        elif is_work(kind):
            parts.add(name_part(kind, highlight["text"]))
    tag = find_tag(document)  # a lesson's progress names its class, but the class can't find its run there
    if tag is not None and tag.class_us is not None:
        parts.add(name_part("class", tag.class_id))
    return parts


def holds_work(document: SaveDocument) -> bool:
    """Return whether anything was done in a readable run."""
    return bool(document["commands"] or list_parts(document))


def contains(document: SaveDocument, other: SaveDocument, dropped: Collection[str] = ()) -> bool:
    """Return whether a run has all the work of another one. Of one that can't be read, that isn't known.

    It may lack what has been edited or removed in the same run since. ``dropped`` adds to that, for one without a tag.
    """
    if not has_commands(document, other):
        return False
    tag = read_tag(document)
    if tag.id == read_tag(other).id:
        dropped = (*dropped, *tag.dropped)
    return list_parts(other) <= list_parts(document).union(dropped)


def is_saved_in(run: SaveDocument, save: SaveDocument) -> bool:
    """Return whether a named save has all the work of a run that it can hold, which is all but the Lab's results.

    This is only for describing a save. Whether the run may go is a question for ``contains``.
    """
    highlights = tuple(highlight for highlight in run.get("highlights", ()) if highlight["kind"] != RESULT)
    return contains(save, run | {"highlights": highlights})


def has_commands(document: SaveDocument, other: SaveDocument) -> bool:
    """Return whether a run has all commands of another one, and the same events for as long as both have run."""
    try:
        if not (continues(document, other) or continues(other, document)):
            return False
        commands = read(other).commands
        return read(document).commands[: len(commands)] == commands
    except ChainroomError:
        return False


def continues(document: SaveDocument, other: SaveDocument) -> bool:
    """Return whether a run has had all events of another one. It may lack its other work."""
    try:
        is_longer = str(document["digests"]["short"]).startswith(other["digests"]["short"])
        return is_longer and document["seed"] == other["seed"] and _has_same_scenario(document, other)
    except KeyError, TypeError:
        return False


def _has_same_scenario(document: SaveDocument, other: SaveDocument) -> bool:
    """Return whether two saves mean the same scenario. That of an earlier release lacks the keys added since."""
    if msgspec.json.encode(document["scenario"]) == msgspec.json.encode(other["scenario"]):
        return True
    try:
        ours, theirs = (convert_scenario(save["scenario"], save["rules_version"]) for save in (document, other))
    except ChainroomError:
        return False
    return ours == theirs
