"""Going to another future of the open run, and comparing the two."""

from typing import Final

from app.base.background import run_beside
from app.base.formatting import format_clock, format_span
from app.base.models import WorkView
from app.base.storage.errors import MissingFile
from app.base.storage.saves import Saves
from app.run.blocks.index import get_index
from app.run.futures.branches import compare, find_parting
from app.run.names import name_run
from app.run.saves.last_run import continue_state
from app.run.saves.run_list import OPEN
from app.run.saves.starting import parse_choice
from app.run.saves.states import SavedState, has_later_state, read_states
from app.run.session import Session
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.timeline.switching import compare_protocols
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram

FUTURE: Final = "future"
"""The kind of a source that leads to a future. Its name is that future's key in the list of runs."""
MAX_SEARCHED: Final = 1_000
"""Maximum number of accounts compared."""


async def _open_future(app: WalletProgram, key: str) -> Session | None:
    """Return a future from memory, or else from its save. None if the user cancels. Raises ChainroomError."""
    source = parse_choice(key)
    states = [] if source.kind == OPEN else read_states([app.saves.get_entry(source.name)])
    run_id = states[0].tag.id if states else source.name
    for future in (*filter(None, [app.class_run]), *app.futures):
        is_outdated = future is not app.class_run and has_later_state(states, future.tag)  # by another program
        if future.tag.id == run_id and future is not app.session and not is_outdated:
            return future
    if not states:
        raise MissingFile("This future can no longer be opened.")
    try:
        with app.waits.begin(WorkView("Opening the other future")) as wait:
            future = await run_beside(_continue_future, app.saves, states[0], wait)
    except Cancelled:
        return None
    app.futures = [*(other for other in app.futures if other.tag.id != future.tag.id), future]
    return future


def _continue_future(saves: Saves, state: SavedState, wait: Wait) -> Session:
    future = continue_state(saves, state, lambda percent: wait.report(percent / 100))
    future.is_playing = False
    get_index(future.simulation.world)
    return future


async def go_to_future(app: WalletProgram, key: str) -> None:
    """Switch to a future, and keep the one on screen."""
    if (future := await _open_future(app, key)) is not None:
        await app.switch_future(future)


async def compare_future(app: WalletProgram, key: str) -> None:
    """Show where a future and the one on screen diverge, and how they differ."""
    other = await _open_future(app, key)
    if other is None:
        return
    if other.simulation.world.consensus.name != app.world.consensus.name:
        await compare_protocols(app, other)
        return
    one = app.run_shown
    parting = find_parting(one, other)
    lead = f"They diverge at {format_clock(parting.time_us)}. {parting.reason}".rstrip()
    if ahead_us := abs(one.now_us - other.now_us):
        late = name_run(min(one, other, key=lambda session: session.now_us))
        lead += f" To compare like with like, let “{late}” run for another {format_span(ahead_us)} first."
    found = get_holders(app, one.simulation.world).search("", MAX_SEARCHED)
    accounts = [(holder.name, address) for address, holder in found]
    rows = [("", "on screen", "the other"), *compare((one, other), accounts)]
    text = "\n".join(f"{label[:20]:<20}  {left[:21]:>21}  {right[:21]:>21}" for label, left, right in rows)
    lead = f"The other one is “{name_run(other)}”. {lead}"
    app.push_screen(TextDialog("Two futures", lead, text, file_name="futures.txt"))
