"""Which run this is, what it came from, and where it belongs.

A run's tag is written into its journal and its saves, as a highlight, so it is outside the digest. Only for a file
without one is a tag made up from what the file holds.
"""

import hashlib
import json
from contextlib import suppress
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.storage.saves import SaveDocument, fit_name, is_automatic_name, make_identity

TAG: Final = "tag"
"""Highlight kind that keeps a ``RunTag``."""
FAMILY: Final = "family"
ORIGIN: Final = "origin"
"""The two kinds that releases up to 0.6.2 wrote instead."""
NOTES: Final = "notes"
"""Highlight kind for what a class has besides its run."""
LESSON: Final = "lesson-"
"""Prefix of the names of lesson scenarios."""


class SaveLink(NamedTuple):
    """A save as a run last saw it. A name alone doesn't tell: a save can be renamed, and another can take its name."""

    name: str = ""
    identity: str = ""
    """Empty for what only lends its name, such as a recording of the program or a file outside the saves."""
    bookmarks_digest: str = ""
    """Of its bookmarks, to notice when they have been changed elsewhere."""
    is_automatic: bool = False
    """An automatic save moves from file to file, so its identity is the id of its run."""


NO_LINK: Final = SaveLink()


class RunTag(msgspec.Struct, omit_defaults=True):
    """What is recorded about a run besides what happens in it."""

    id: str = msgspec.field(default_factory=make_identity)
    revision: int = 0
    """Rises whenever the run is written, so that its states have an order without a clock."""
    family: str = ""
    """The id of the run from which it descends, or else its own."""
    branched_us: int | None = None
    """When it was branched off another run of its family."""
    is_switched: bool = False
    """Whether it began as another run of its family under another protocol."""
    is_visit: bool = False
    home: str = ""
    """For a visit, the id of the user's own run. While it is empty, the last run knows."""
    save: SaveLink = NO_LINK
    """What the run was opened from or last saved as, and the home of its captions."""
    cursor_us: int | None = None
    """The moment at which it was left, if that was in its past."""
    speed: float = 0.0
    """The speed at which it was left, if that is known."""

    def __post_init__(self) -> None:
        self.family = self.family or self.id

    @property
    def own_id(self) -> str:
        """The id of the user's own run, while this one is open."""
        return self.home if self.is_visit else self.id

    def derive(self, *, branched_us: int | None = None, is_switched: bool = False) -> "RunTag":
        """Return the tag for another future of this run. It has no save yet."""
        name = "" if self.save.is_automatic else self.save.name
        return replace(self.copy(), branched_us=branched_us, is_switched=is_switched, save=SaveLink(name))

    def copy(self) -> "RunTag":
        """Return the tag for a copy of this run, whose saves must not replace those of the original."""
        return replace(self, id=make_identity(), revision=0)

    def encode(self) -> str:
        """Return the text of its highlight."""
        return msgspec.json.encode(self).decode()


def is_experiment(scenario: str) -> bool:
    """Return whether a scenario belongs to a lesson or an attack."""
    return scenario.startswith((LESSON, "attack-"))


def read_highlight(document: SaveDocument, kind: str) -> str:
    """Return the text that a readable run keeps in highlights of a kind, or an empty string."""
    return "".join(highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == kind)


def find_tag(document: SaveDocument) -> RunTag | None:
    """Return the tag that is recorded in a readable run."""
    with suppress(msgspec.DecodeError):
        tag = msgspec.json.decode(read_highlight(document, TAG), type=RunTag)
        tag.save = tag.save._replace(name=tag.save.name and fit_name(tag.save.name))  # it is looked up as a file
        return tag
    return None


def read_tag(document: SaveDocument) -> RunTag:
    """Return the tag of a readable run. One that has none always gets the same."""
    if (tag := find_tag(document)) is not None:
        return tag
    scenario = str(document["scenario"].get("name"))
    content = json.dumps([scenario, document["digest"], document.get("bookmarks", ()), read_highlight(document, NOTES)])
    run_id = hashlib.sha256(content.encode()).hexdigest()[:16]
    tag = RunTag(run_id, family=read_highlight(document, FAMILY), is_visit=is_experiment(scenario))
    match read_highlight(document, ORIGIN).split(" ", 2):
        case [identity, bookmarks_digest, name] if not is_automatic_name(name):
            tag.save = SaveLink(fit_name(name), identity, bookmarks_digest)
    return tag


def put_tag(document: SaveDocument, tag: RunTag) -> SaveDocument:
    """Return a saved run with this tag, in place of any that it had."""
    others = (kept for kept in document.get("highlights", ()) if kept["kind"] not in (TAG, FAMILY, ORIGIN))
    return document | {"highlights": (*others, {"time_us": document["end_us"], "kind": TAG, "text": tag.encode()})}
