"""The end of the tour: from the replay of the story back to the run in which it was made."""

from app.run.names import name_run
from app.run.saves.last_run import build_document
from app.run.saves.run_rows import RunRows
from app.run.saves.starting import LIVE
from app.run.saves.states import find_own, find_state, list_states
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.own_run import adopt
from app.terminal.timeline.open_futures import open_future
from app.terminal.wallet_dialogs.program import WalletProgram


async def resume_story(app: WalletProgram) -> None:
    """Continue the run whose replay is on screen. It stays a visit unless it is a future of the user's own run."""
    replay_tag = app.run_shown.tag
    states = list_states(app.saves)
    own = find_own(states, replay_tag.own_id)
    is_visit = own is not None and own.tag.family != replay_tag.family
    original = find_state(states, replay_tag.parent)
    if original is None:  # it has been deleted, so the replay is all that is left
        if not is_visit:
            await adopt(app)
        return
    story = await open_future(app, f"{LIVE}/{original.entry.name}")
    if story is None:
        return
    story.tag.is_visit = is_visit
    app.action_go(app.get_view_name())  # a payment's page gives the clock back
    await app.switch_future(story)
    app.futures = [story]
    story.is_playing = True
    await app.write_journal()


def describe_ending(app: WalletProgram) -> str:
    """Return where the tour has left the user, and how to reach the other runs."""
    session = app.run_shown
    listed = RunRows(app.saves, build_document(session), session.tag.own_id)
    listed.pass_names([session])
    sentences = [f"The tour is over, and you are in “{name_run(session)}”."]
    futures = (row for row in listed.rows if row.run and row.run.tag.parent == session.tag.id)
    if rival := next((row for row in futures if row.run and row.run.tag.is_switched), None):
        sentences.append(f"To switch to “{rival.name}”, press {describe_way(app, 'run.futures')}.")
    if session.tag.is_visit:
        sentences.append(f"Press {describe_way(app, 'run.own')} to return to your network.")
    return " ".join(sentences)
