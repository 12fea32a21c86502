"""Going to another future of the open run, and comparing the two."""

from typing import Final

from rich.cells import cell_len

from app.base.background import run_beside
from app.base.formatting import format_clock, format_span
from app.base.models import WorkView
from app.base.short_names import shorten_name
from app.base.storage.errors import MissingFile
from app.base.storage.saves import Saves
from app.base.text import clean, fit
from app.run.blocks.index import get_index
from app.run.differences import list_differences, read_setup
from app.run.futures.balances import compare_balances
from app.run.futures.branches import compare, find_parting
from app.run.names import name_run
from app.run.saves.last_run import build_document, continue_state
from app.run.saves.run_list import OPEN
from app.run.saves.run_rows import RunRows
from app.run.saves.starting import parse_choice
from app.run.saves.states import SavedState, has_later_state, read_states
from app.run.session import Session
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.timeline.switching import compare_setups
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram

FUTURE: Final = "future"
"""The kind of a source that leads to a future. Its name is that future's key in the list of runs."""
LABEL_CELLS: Final = 24
VALUE_CELLS: Final = 19


async def open_future(app: WalletProgram, key: str) -> Session | None:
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
    if (future := await open_future(app, key)) is not None:
        await app.switch_future(future)


async def compare_future(app: WalletProgram, key: str) -> None:
    """Show where a future and the one on screen diverge, and how they differ."""
    other = await open_future(app, key)
    if other is None:
        return
    if list_differences(read_setup(other.simulation), read_setup(app.run_shown.simulation)):
        await compare_setups(app, other)
        return
    one = app.run_shown
    RunRows(app.saves, build_document(one), one.tag.own_id).pass_names([other])
    parting = find_parting(one, other)
    lead = f"They diverge at {format_clock(parting.time_us)}. {parting.reason}".rstrip()
    if ahead_us := abs(one.now_us - other.now_us):
        late = name_run(min(one, other, key=lambda session: session.now_us))
        lead += f" To compare like with like, let “{late}” run for another {format_span(ahead_us)} first."
    futures = one, other
    balances = compare_balances(futures, get_holders(app, app.world), app.own_addresses)
    names = [clean(name_run(future)) for future in futures]
    rows = [
        ("", "on screen", "the other"),
        ("", *(shorten_name(name, VALUE_CELLS, names) for name in names)),
        *balances.leading,
        *compare(futures),
        *balances.rest,
    ]
    lead = f"The other future is “{name_run(other)}”. {lead}"
    app.push_screen(TextDialog("Two futures", lead, _format_table(rows), file_name="futures.txt"))


def _format_table(rows: list[tuple[str, ...]]) -> str:
    """Return rows in columns. Labels may be shortened, but values never are."""
    labels = [row[0] for row in rows]
    lines = []
    for label, *values in rows:
        cells = [fit(shorten_name(label, LABEL_CELLS, labels), LABEL_CELLS)]
        cells += [fit(value, max(VALUE_CELLS, cell_len(value)), "right") for value in values]
        lines.append("  ".join(cells))
    return "\n".join(lines)
