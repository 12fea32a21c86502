"""Which run this is, what it came from, and where it belongs.

A run's tag is written into its journal and its saves, as a highlight, so it is outside the digest. Only for a file
without one is a tag made up from what the file holds.
"""

import hashlib
import json
import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.storage.save_names import is_automatic_name, keep_name
from app.base.storage.saves import SaveDocument, make_identity
from chain.scenario import find_kind

TAG: Final = "tag"
"""Highlight kind that keeps a ``RunTag``."""
FAMILY: Final = "family"
ORIGIN: Final = "origin"
"""The two kinds that releases up to 0.6.2 wrote instead."""
CLASS: Final = "class"
"""Highlight kind that names the class of a lesson's progress, which has no tag."""
NOTES: Final = "notes"
"""Highlight kind for the record of a class, in an export and in the saves of releases up to 0.7.0."""
LESSON: Final = "lesson-"
"""Prefix of the names of lesson scenarios."""
CLASS_ID: Final = re.compile(r"[0-9a-f]{8}")


class SaveLink(NamedTuple):
    """A save as a run last saw it. A name alone doesn't tell: a save can be renamed, and another can take its name."""

    name: str = ""
    identity: str = ""
    """Empty for what only lends its name, such as a recording of the program or a file outside the saves."""
    bookmarks_digest: str = ""
    """Of its bookmarks, to notice when they have been changed elsewhere."""
    is_automatic: bool = False
    """An automatic save moves from file to file, so its identity is the id of its run."""

    @property
    def is_shipped(self) -> bool:
        """Whether it is a recording of the program. Unlike a file outside the saves, that has a digest."""
        return bool(self.bookmarks_digest) and not (self.identity or self.is_automatic)


NO_LINK: Final = SaveLink()


class _ClassLink(msgspec.Struct):
    """As in ``RunTag``, so that a search for the files of a class finds it."""

    class_id: Annotated[str, msgspec.Meta(pattern=rf"\A{CLASS_ID.pattern}\Z")]
    class_us: int


class RunTag(msgspec.Struct, omit_defaults=True):
    """What is recorded about a run besides what happens in it."""

    id: str = msgspec.field(default_factory=make_identity)
    revision: int = 0
    """Rises whenever the run is written, so that its states have an order without a clock."""
    family: str = ""
    """The id of the run from which it descends, or else its own."""
    parent: str = ""
    """The id of the run that it has left, or is a copy of."""
    branched_us: int | None = None
    """When it was branched off another run of its family."""
    is_switched: bool = False
    """Whether it began as another run of its family, replayed under another setup."""
    label: str = ""
    """The name that the user or an undoing has given it."""
    number: int = 0
    """Tells it from other runs of its name (app/run/saves/run_rows.py). 0 until that is known."""
    is_visit: bool = False
    home: str = ""
    """For a visit, the id of the user's own run. While it is empty, the last run knows."""
    save: SaveLink = NO_LINK
    """What the run was opened from or last saved as, and the home of its captions."""
    cursor_us: int | None = None
    """The moment at which it was left, if that was in its past."""
    speed: float = 0.0
    """The speed at which it was left, if that is known."""
    view: str = ""
    """The screen on which it was left."""
    class_id: str = ""
    """The class that it was served to (app/run/classes/record.py)."""
    class_us: int | None = None
    """From when on the run is that class's. None while nothing has happened in the class."""
    dropped: tuple[str, ...] = ()
    """The parts that were edited or removed in this run (app/run/work.py), so that no save is kept for them."""

    def __post_init__(self) -> None:
        self.family = self.family or self.id

    @property
    def own_id(self) -> str:
        """The id of the user's own run, while this one is open."""
        return self.home if self.is_visit else self.id

    def derive(self, *, branched_us: int | None = None, is_switched: bool = False) -> RunTag:
        """Return the tag for another future of this run. It has no save yet."""
        name = "" if self.save.is_automatic else self.save.name
        tag = replace(self.copy(), branched_us=branched_us, is_switched=is_switched, save=SaveLink(name))
        if branched_us is not None or is_switched:
            tag.label = ""
        is_before_class = branched_us is not None and branched_us < (self.class_us or 0)
        return replace(tag, class_id="", class_us=None) if is_before_class else tag

    def copy(self) -> RunTag:
        """Return the tag for a copy of this run, whose saves must not replace those of the original."""
        return replace(self.share(), id=make_identity(), revision=0, parent=self.id, number=0)

    def share(self) -> RunTag:
        """Return the tag without what only this run needs. A class that hasn't begun stays behind."""
        return replace(self, class_id="" if self.class_us is None else self.class_id, dropped=())

    def encode(self) -> str:
        """Return the text of its highlight."""
        return msgspec.json.encode(self).decode()


def is_lesson(document: SaveDocument) -> bool:
    """Return whether a readable run is a lesson's."""
    return find_kind(document["scenario"]) == "lesson"


def holds_lesson(summary: Mapping[str, object]) -> bool:
    """Return the same for a save's summary."""
    return find_kind({"name": summary.get("scenario"), "is_own": summary.get("is_own")}) == "lesson"


def read_highlight(document: SaveDocument, kind: str) -> str:
    """Return the text that a readable run keeps in highlights of a kind, or an empty string."""
    return "".join(highlight["text"] for highlight in document.get("highlights", ()) if highlight["kind"] == kind)


def find_tag(document: SaveDocument) -> RunTag | None:
    """Return the tag that is recorded in a readable run."""
    with suppress(msgspec.DecodeError):
        tag = msgspec.json.decode(read_highlight(document, TAG), type=RunTag)
        tag.save = tag.save._replace(name=tag.save.name and keep_name(tag.save.name))  # it is looked up as a file
        return tag if CLASS_ID.fullmatch(tag.class_id) else replace(tag, class_id="", class_us=None)
    return None


def read_tag(document: SaveDocument) -> RunTag:
    """Return the tag of a readable run. One that has none always gets the same."""
    if (tag := find_tag(document)) is not None:
        return tag
    scenario = str(document["scenario"].get("name"))
    content = json.dumps([scenario, document["digest"], document.get("bookmarks", ()), read_highlight(document, NOTES)])
    run_id = hashlib.sha256(content.encode()).hexdigest()[:16]
    tag = RunTag(run_id, family=read_highlight(document, FAMILY), is_visit=bool(find_kind(document["scenario"])))
    match read_highlight(document, ORIGIN).split(" ", 2):
        case [identity, bookmarks_digest, name] if not is_automatic_name(name, scenario):
            tag.save = SaveLink(keep_name(name), identity, bookmarks_digest)
    if text := read_highlight(document, CLASS):
        with suppress(msgspec.DecodeError):
            link = msgspec.json.decode(text, type=_ClassLink)
            return replace(tag, class_id=link.class_id, class_us=link.class_us)
    return tag


def put_class(document: SaveDocument, tag: RunTag) -> SaveDocument:
    """Return a run that is saved without its tag with the class of that tag, if one has begun in it."""
    if tag.class_us is None:
        return document
    text = msgspec.json.encode(_ClassLink(tag.class_id, tag.class_us)).decode()
    link = {"time_us": document["end_us"], "kind": CLASS, "text": text}
    return document | {"highlights": (*document.get("highlights", ()), link)}


def put_tag(document: SaveDocument, tag: RunTag) -> SaveDocument:
    """Return a saved run with this tag, in place of any that it had."""
    others = (kept for kept in document.get("highlights", ()) if kept["kind"] not in (TAG, FAMILY, ORIGIN, CLASS))
    return document | {"highlights": (*others, {"time_us": document["end_us"], "kind": TAG, "text": tag.encode()})}


def pin_tag(changed: SaveDocument, original: SaveDocument) -> SaveDocument:
    """Return a changed save with the id of the original, to which other files may refer, even if that was made up.

    The saves in which lessons keep their progress stay without a tag, by which they are known.
    """
    is_needed = find_tag(changed) is None and not is_lesson(original)
    return put_tag(changed, read_tag(original)) if is_needed else changed
