"""Saves as states of runs: which one is a run's latest, which are outdated, and which is the user's own run."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import NamedTuple

import msgspec

from app.base.storage.errors import DamagedFile, NewerFile
from app.base.storage.saves import LAST, SaveDocument, SaveEntry, Saves
from app.run.saves.class_stamp import read_stamp
from app.run.saves.starting import read_scheduled
from app.run.tag import LESSON, NOTES, RunTag, find_tag, read_highlight, read_tag
from chain.errors import ChainroomError, InvalidReplay
from chain.replay import read
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION
from chain.scenario import convert_scenario


class SavedState(NamedTuple):
    """One of the user's saves that this release can continue."""

    entry: SaveEntry
    document: SaveDocument
    tag: RunTag

    @property
    def is_tagged(self) -> bool:
        """Whether its tag is recorded, and not made up."""
        return find_tag(self.document) is not None

    @property
    def is_named(self) -> bool:
        """Whether the user has saved it. The saves in which lessons keep their progress have no tag."""
        is_lesson = str(self.entry.summary.get("scenario")).startswith(LESSON)
        return not self.entry.is_automatic and (self.is_tagged or not is_lesson)


def read_run(saves: Saves, name: str) -> SaveDocument:
    """Return a saved run that this release can continue. Raises the errors of ``Saves.read``, which name the file."""
    document = saves.read(name)
    try:
        version = read(document).rules_version
    except InvalidReplay as error:
        raise DamagedFile(str(error), saves.get_entry(name).path) from None
    if not OLDEST_RULES_VERSION <= version <= RULES_VERSION:
        known = f"this program has versions {OLDEST_RULES_VERSION} to {RULES_VERSION}"
        raise NewerFile(f"recorded with rules version {version}; {known}", saves.get_entry(name).path)
    return document


def read_states(saves: Saves, entries: Iterable[SaveEntry]) -> list[SavedState]:
    """Return those of some saves that can be continued. Of one run's, the one to continue comes first."""
    states = []
    for entry in entries:
        if entry.error is None and not entry.is_shipped:
            with suppress(ChainroomError):
                document = read_run(saves, entry.name)
                states.append(SavedState(entry, document, read_tag(document)))
    return sorted(states, key=_rank, reverse=True)


def _rank(state: SavedState) -> tuple[bool, int, int, bool]:
    return state.entry.is_automatic, state.tag.revision, state.document["end_us"], state.entry.name == LAST


def list_states(saves: Saves, seed: int | None = None) -> list[SavedState]:
    """Return the user's saves in the order of ``read_states``. A seed spares reading those of other families."""
    return read_states(saves, (entry for entry in saves.get_own_entries() if seed in (None, entry.summary.get("seed"))))


def find_state(states: Iterable[SavedState], run_id: str) -> SavedState | None:
    """Return the save from which a run continues."""
    return next((state for state in states if state.tag.id == run_id), None)


def find_own(states: Sequence[SavedState], own_id: str = "") -> SavedState | None:
    """Return the save of the user's own run. Without its id, the last run says which that is."""
    last = next((state for state in states if state.entry.name == LAST), None)
    if own_id or last is None:
        return find_state(states, own_id)
    if last.is_tagged or not last.tag.is_visit:
        return find_state(states, last.tag.own_id)
    networks = (state for state in states if not state.tag.is_visit)  # an earlier release has left a lesson
    return max(networks, key=lambda state: state.entry.changed_at, default=None)


def list_earlier(states: Iterable[SavedState], document: SaveDocument) -> list[SavedState]:
    """Return the automatic saves that a state of their run replaces. Those of earlier releases always stay."""
    run_id = read_tag(document).id
    own = (state for state in states if state.tag.id == run_id and state.entry.is_automatic and state.is_tagged)
    return [state for state in own if is_earlier(state.document, document)]


def is_earlier(old: SaveDocument, new: SaveDocument) -> bool:
    """Return whether one saved run is the same state as another, or an earlier state of the same run.

    Where one of them has no tag, the new one has to hold all that the old one does.
    """
    old_notes = get_notes(old)
    new_notes = get_notes(new)
    if old_notes and not (new_notes and read_stamp(old_notes).id in ("", read_stamp(new_notes).id)):
        return False
    old_tag = read_tag(old)
    new_tag = read_tag(new)
    if old_tag.id == new_tag.id:  # two programs may still have continued it in different ways
        return old_tag.revision <= new_tag.revision and continues(new, old, has_bookmarks=False)
    return None in (find_tag(old), find_tag(new)) and old_notes in ("", new_notes) and continues(new, old)


def get_notes(document: SaveDocument) -> str:
    """Return what a class has saved besides its run, or an empty string."""
    return read_highlight(document, NOTES)


def continues(document: SaveDocument, other: SaveDocument, *, has_bookmarks: bool = True) -> bool:
    """Return whether a run continues another one. With ``has_bookmarks``, it must also have the other's bookmarks."""
    try:
        has_same_start = document["seed"] == other["seed"] and _has_same_scenario(document, other)
        is_complete = not has_bookmarks or all(
            bookmark in document.get("bookmarks", ()) for bookmark in other.get("bookmarks", ())
        )
        has_schedule = {*read_scheduled(other)} <= {*read_scheduled(document)}
        is_longer = str(document["digests"]["short"]).startswith(other["digests"]["short"])
    except (KeyError, TypeError):  # unreadable anyway
        return True
    return has_same_start and is_longer and is_complete and has_schedule


def _has_same_scenario(document: SaveDocument, other: SaveDocument) -> bool:
    """Return whether two saves mean the same scenario. That of an earlier release lacks the keys added since."""
    if msgspec.json.encode(document["scenario"]) == msgspec.json.encode(other["scenario"]):
        return True
    try:
        ours, theirs = (convert_scenario(save["scenario"], save["rules_version"]) for save in (document, other))
    except ChainroomError:
        return False
    return ours == theirs
