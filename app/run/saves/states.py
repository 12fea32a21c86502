"""Saves as states of runs: which one is a run's latest, which are outdated, and which is the user's own run."""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from app.base.storage.errors import ChangedFile, DamagedFile, NewerFile, StorageError
from app.base.storage.save_names import LAST
from app.base.storage.saves import SaveDocument, SaveEntry, Saves
from app.run.tag import RunTag, find_tag, holds_lesson, read_tag
from app.run.work import contains, continues
from chain.errors import InvalidReplay
from chain.replay import read
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION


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
    def is_replaceable(self) -> bool:
        """Whether it is known to be automatic, and a later state of its run is known by its tag."""
        return self.entry.is_automatic and self.is_tagged and not self.entry.is_guessed

    @property
    def is_named(self) -> bool:
        """Whether the user has saved it. The saves in which lessons keep their progress have no tag."""
        return not self.entry.is_automatic and (self.is_tagged or not holds_lesson(self.entry.summary))


def read_run(saves: Saves, name: str) -> SaveDocument:
    """Return a saved run that this release can continue. Raises the errors of ``Saves.read``, which name the file."""
    document = saves.read(name)
    _check_run(document, saves.get_entry(name).path)
    return document


def _check_run(document: SaveDocument, path: Path) -> None:
    try:
        version = read(document).rules_version
    except InvalidReplay as error:
        raise DamagedFile(str(error), path) from None
    if not OLDEST_RULES_VERSION <= version <= RULES_VERSION:
        known = f"this release supports only versions {OLDEST_RULES_VERSION} to {RULES_VERSION}"
        raise NewerFile(f"was recorded with rules version {version}, but {known}", path)


def read_states(entries: Iterable[SaveEntry]) -> list[SavedState]:
    """Return those of some saves that can be continued. Of one run's, the one to continue comes first."""
    states = []
    for entry in entries:
        if entry.document is not None and not entry.is_shipped:
            with suppress(StorageError):
                _check_run(entry.document, entry.path)
                states.append(SavedState(entry, entry.document, read_tag(entry.document)))
    return sorted(states, key=_rank, reverse=True)


def _rank(state: SavedState) -> tuple[bool, int, int, bool]:
    return state.entry.is_automatic, state.tag.revision, state.document["end_us"], state.entry.name == LAST


def list_states(saves: Saves, seed: int | None = None) -> list[SavedState]:
    """Return the user's saves in the order of ``read_states``. A seed spares reading those of other families."""
    return read_states(entry for entry in saves.get_own_entries() if seed in (None, entry.summary.get("seed")))


def find_state(states: Iterable[SavedState], run_id: str) -> SavedState | None:
    """Return the save from which a run continues."""
    return next((state for state in states if state.tag.id == run_id), None)


def find_again(saves: Saves, listed: SaveEntry) -> SaveEntry:
    """Return a listed save as it is now. A run may have moved to another automatic save. Raises StorageError."""
    if saves.is_unchanged(listed):
        return listed
    if not listed.is_automatic and (entry := saves.find_entry(listed.identity, listed.name)):
        return entry
    if listed.is_automatic and (former := read_states([listed])):
        for state in list_states(saves):
            if state.entry.is_automatic and precedes(former[0].document, state.document):
                return state.entry
    raise ChangedFile("The selected run or save has been deleted or replaced in the meantime.")


def has_later_state(states: Iterable[SavedState], tag: RunTag) -> bool:
    """Return whether a run has been saved since it had a tag."""
    return any(state.tag.id == tag.id and state.tag.revision > tag.revision for state in states)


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
    own = (state for state in states if state.tag.id == run_id and state.is_replaceable)
    return [state for state in own if is_earlier(state.document, document)]


def precedes(old: SaveDocument, new: SaveDocument) -> bool:
    """Return whether a run has gone on from a saved state, or still is in it. Without a tag, only the events tell."""
    if not continues(new, old):  # two programs may have continued one run in different ways
        return False
    old_tag = read_tag(old)
    new_tag = read_tag(new)
    if old_tag.id == new_tag.id:
        return old_tag.revision <= new_tag.revision
    return None in (find_tag(old), find_tag(new)) and contains(new, old)


def is_earlier(old: SaveDocument, new: SaveDocument) -> bool:
    """Return whether a saved state precedes another one, which has all of its work."""
    return precedes(old, new) and contains(new, old)
