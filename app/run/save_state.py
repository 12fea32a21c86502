"""Which saves an open run belongs to.

A name doesn't tell: a save can be renamed, and another can take its name. So a run remembers the identity that each
save has (app/base/storage/saves.py). Its journal and its automatic saves record that, so it outlasts the program.
"""

import hashlib
import json
import os
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from app.base.storage.saves import LAST, SaveDocument, Saves, fit_name, name_file
from chain.errors import ChainroomError
from chain.replay import Bookmark
from chain.simulation.simulation import Simulation

ORIGIN: Final = "origin"
"""Highlight kind that keeps ``SaveState.lasting_link``."""


class SaveLink(NamedTuple):
    """A save as a run last saw it."""

    name: str = ""
    identity: str = ""
    """Empty for what the run must never change: a recording of the program, a file outside the saves, or ``last``."""
    bookmarks_digest: str = ""
    """Of its bookmarks, to notice when another program has changed them."""

    def encode(self) -> str:
        """Return the text of its highlight, which is empty if it leads to no save."""
        return f"{self.identity} {self.bookmarks_digest} {self.name}" if self.identity else ""


NO_LINK: Final = SaveLink()


class SaveState(msgspec.Struct):
    """The saves of an open run, and what they lack."""

    origin: SaveLink = NO_LINK
    """What the run was opened from, or last saved as (app/run/saves/saving.py)."""
    continued: SaveLink = NO_LINK
    """The automatic save that the run was continued from. It takes changed captions too."""
    future: SaveLink = NO_LINK
    """The save that holds this future while it is not on screen."""
    family: str = ""
    """What the saves of all futures of a run have in common. Empty until it has a second one."""
    changes_in_last: tuple[int, list[Bookmark]] | None = None
    """``Session.changes`` as the save ``last`` has them, if that is an earlier state of this run."""
    has_unsaved_captions: bool = False
    """Whether the user has changed the bookmarks of a replay, and no save has that yet."""

    @property
    def lasting_link(self) -> SaveLink:
        """The save that the run still belongs to after a restart."""
        return self.origin if self.origin.name else self.continued

    def update(self, identity: str, link: SaveLink) -> None:
        """Replace the links to a save."""
        if not identity:
            return
        if self.origin.identity == identity:
            self.origin = link
        if self.continued.identity == identity:
            self.continued = link
        if self.future.identity == identity:
            self.future = link

    def rename(self, identity: str, name: str) -> None:
        """Follow a save that has been renamed, or forget one that has been deleted if the name is empty."""
        for link in self.origin, self.continued, self.future:
            if link.identity == identity:
                self.update(identity, link._replace(name=name) if name else NO_LINK)

    def found_family(self, simulation: Simulation) -> None:
        """Let this run and the futures that begin from it be found together, also after a restart."""
        self.family = self.family or simulation.compute_digest()


def digest_bookmarks(document: SaveDocument) -> str:
    """Return a digest of a saved run's bookmarks."""
    return hashlib.sha256(json.dumps(document.get("bookmarks", ())).encode()).hexdigest()[:16]


def link_save(saves: Saves, name: str, document: SaveDocument) -> SaveLink:
    """Return the link to a save that has just been read or written. Raises MissingFile, InvalidInput."""
    entry = saves.get_entry(name)
    return SaveLink(entry.name, "" if entry.name == LAST else entry.identity, digest_bookmarks(document))


def link_file(saves: Saves, path: Path, document: SaveDocument) -> SaveLink:
    """Return the link to a file that has just been read. It only lends its name, unless it is one of the saves."""
    name = name_file(path)
    with suppress(ChainroomError, OSError):
        if os.path.samefile(saves.get_entry(name).path, path):
            return link_save(saves, name, document)
    return SaveLink(name)


def read_link(document: SaveDocument) -> SaveLink:
    """Return the link that is recorded in a saved run that is known to be readable."""
    text = "".join(highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == ORIGIN)
    match text.split(" ", 2):
        case [identity, bookmarks_digest, name]:
            return SaveLink(fit_name(name), identity, bookmarks_digest)
    return NO_LINK


def put_link(document: SaveDocument, link: SaveLink) -> SaveDocument:
    """Return a saved run with this link, in place of any that it had."""
    highlights = tuple(highlight for highlight in document.get("highlights", ()) if highlight["kind"] != ORIGIN)
    if text := link.encode():
        highlights += ({"time_us": document["end_us"], "kind": ORIGIN, "text": text},)
    return document | {"highlights": highlights}
