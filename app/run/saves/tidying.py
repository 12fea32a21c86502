"""Renaming and deleting what the list of runs shows. There, an automatic save stands for its run's earlier states too.

``sessions`` are the open runs, beginning with the one on screen. They follow the change.
"""

from collections.abc import Sequence

from msgspec.structs import replace

from app.base.storage.errors import ExistingFile
from app.base.storage.saves import LAST, Saves
from app.run.saves.erasing import erase_save
from app.run.saves.last_run import choose_own, find_save
from app.run.saves.saving import link_save
from app.run.saves.states import SavedState, find_own, list_earlier, list_states
from app.run.session import Session
from app.run.tag import NO_LINK, put_tag


def rename_run(saves: Saves, name: str, new_name: str, sessions: Sequence[Session]) -> None:
    """Rename a save. An automatic one becomes the named save of its run. Raises StorageError."""
    identity = saves.get_entry(name).identity
    states = list_states(saves)
    own = find_own(states, sessions[0].tag.own_id)
    try:
        saves.rename(name, new_name)
    except ExistingFile:
        raise ExistingFile(f"A run named {new_name} already exists. Choose another name.") from None
    for session in sessions:
        if identity and session.tag.save.identity == identity:
            session.tag.save = session.tag.save._replace(name=new_name)
    if (state := _find_automatic(states, name)) is None:
        return
    for earlier in _list_others(states, state):
        saves.delete(earlier)
    link = link_save(saves, new_name, state.document)
    for session in sessions:
        if state.tag.id in (session.tag.id, session.tag.save.identity):
            session.tag.save = link
    if state is own:  # the way back must not depend on a named save, which a replay may write over
        find_save(saves, put_tag(state.document, replace(state.tag, save=link)))
    _remember_own(saves, own)


def delete_run(saves: Saves, name: str, sessions: Sequence[Session]) -> str:
    """Delete a save for good. For an automatic one, return the id of its run. Raises StorageError."""
    identity = saves.get_entry(name).identity
    states = list_states(saves)
    own = find_own(states, sessions[0].tag.own_id)
    erase_save(saves, name)
    for session in sessions:
        if identity and session.tag.save.identity == identity:
            session.tag.save = NO_LINK
    if (state := _find_automatic(states, name)) is None:
        return ""
    for earlier in _list_others(states, state):
        erase_save(saves, earlier)
    if state is not own:
        _remember_own(saves, own)
    return state.tag.id


def _find_automatic(states: Sequence[SavedState], name: str) -> SavedState | None:
    return next((state for state in states if state.entry.name == name and state.entry.is_automatic), None)


def _list_others(states: Sequence[SavedState], state: SavedState) -> list[str]:
    return [earlier.entry.name for earlier in list_earlier(states, state.document) if earlier is not state]


def _remember_own(saves: Saves, own: SavedState | None) -> None:
    """The last run says which is the user's own. If it is gone, the own run takes its place."""
    if own is not None and not saves.is_own(LAST):
        choose_own(saves, own.tag.id)
