"""Renaming and deleting what the list of runs shows. There, an automatic save stands for its run's earlier states too.

``sessions`` are the open runs, beginning with the one on screen. They follow the change.
"""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress

from msgspec.structs import replace

from app.base.storage.errors import ChangedFile, ExistingFile
from app.base.storage.save_names import LAST, check_lasting_name
from app.base.storage.saves import SaveDocument, SaveEntry, Saves
from app.run.destroying import NOT_DELETED, Remains, replace_save
from app.run.saves.erasing import erase_save
from app.run.saves.last_run import choose_own
from app.run.saves.saving import link_save
from app.run.saves.states import SavedState, find_own, list_earlier, list_states, read_run, read_states
from app.run.session import Session
from app.run.tag import NO_LINK, RunTag, put_tag, read_tag


def rename_save(saves: Saves, selected: SaveEntry, new_name: str, sessions: Sequence[Session]) -> None:
    """Rename a save, and with it the run that belongs to it. Raises ChangedFile, StorageError."""
    identity = selected.identity
    new_name = check_lasting_name(new_name)
    with saves.hold_unchanged(selected, "Nothing was renamed."), _explain_taken(new_name):
        saves.rename(selected.name, new_name)

    def rename(tag: RunTag) -> RunTag:
        if not identity or tag.save.identity != identity:
            return tag
        return replace(tag, label=tag.label and new_name, save=tag.save._replace(name=new_name))

    _change_tags(saves, sessions, rename)


def rename_run(saves: Saves, document: SaveDocument, name: str, sessions: Sequence[Session]) -> None:
    """Name a run that has no save, by saving it: so commands know the name too. Raises StorageError."""
    name = check_lasting_name(name)
    tag = read_tag(document)
    with _explain_taken(name):
        saves.write(name, put_tag(document, replace(tag.share(), home="", save=NO_LINK)))
    link = link_save(saves, name, document)

    def rename(old: RunTag) -> RunTag:
        if old.id != tag.id:
            return old
        return replace(old, label=name, number=1, save=link)  # a lesson isn't named after its save

    _change_tags(saves, sessions, rename)


def _change_tags(saves: Saves, sessions: Sequence[Session], change: Callable[[RunTag], RunTag]) -> None:
    """Change the tags of the open runs, and of each run's latest state, which ``last`` and another save may have."""
    for session in sessions:
        session.tag = change(session.tag)
    automatic = [state for state in list_states(saves) if state.entry.is_automatic]
    latest = {state.tag.id: state.tag.revision for state in reversed(automatic)}
    for state in automatic:
        if change(state.tag) != state.tag and state.tag.revision == latest[state.tag.id]:
            with saves.lock(state.entry.name):
                saved = read_run(saves, state.entry.name)
                changed = put_tag(saved, change(read_tag(saved)))
                replace_save(saves, state.entry.name, changed, Remains(), saved_s=state.entry.changed_at.timestamp())


@contextmanager
def _explain_taken(name: str) -> Iterator[None]:
    try:
        yield
    except ExistingFile:
        raise ExistingFile(f"A run named {name} already exists. Choose another name.") from None


def delete_runs(saves: Saves, confirmed: Sequence[SaveEntry], sessions: Sequence[Session]) -> set[str]:
    """Delete saves for good, unless one has changed since the user saw it. Raises ChangedFile, StorageError.

    Return the ids of the runs whose automatic saves were deleted.
    """
    for entry in confirmed:
        saves.check_unchanged(entry, NOT_DELETED)
    states = list_states(saves)
    own = find_own(states, sessions[0].tag.own_id)
    for entry in confirmed:
        erase_save(saves, entry)
        _detach(sessions, entry)
    deleted = read_states(entry for entry in confirmed if entry.is_automatic)
    for state in deleted:
        for earlier in list_earlier(states, state.document):
            if earlier.entry.path != state.entry.path:
                with suppress(ChangedFile):  # it may hold another run by now
                    erase_save(saves, earlier.entry)
        if own is not None and own.entry.path != state.entry.path:
            _remember_own(saves, own, sessions[0])
    return {state.tag.id for state in deleted}


def _detach(sessions: Sequence[Session], deleted: SaveEntry) -> None:
    """Let the open runs forget a deleted save. They keep its name, as runs that were left do."""
    for session in sessions:
        if deleted.identity and session.tag.save.identity == deleted.identity:
            session.tag.save = NO_LINK
            if not session.is_lesson:
                session.tag.label = deleted.name


def _remember_own(saves: Saves, own: SavedState, shown: Session) -> None:
    """The last run says which is the user's own. If it goes during a visit, the own run takes its place."""
    if shown.tag.is_visit and not saves.is_own(LAST):
        choose_own(saves, own.tag.id)
