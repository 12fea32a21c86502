"""Replay the open run under another setup: the choice of a protocol, the progress, and the comparison."""

import asyncio
import time
from collections.abc import Generator, Sequence
from contextlib import suppress
from functools import partial
from typing import Final

from msgspec.structs import replace
from textual.widgets import Static

from app.base.models import Choice
from app.base.storage.errors import WalletLocked
from app.base.text import truncate
from app.run.caption_labels import label_caption
from app.run.differences import NAMES, PROTOCOL, list_differences, name_change, name_sides, read_saved_setup, read_setup
from app.run.futures.payment_comparison import RunCourse, compare_runs
from app.run.futures.switching import ScenarioSwitch
from app.run.futures.what_if import describe_other_deeds
from app.run.new_run import set_protocol, warn_of_memory
from app.run.payments.signing import sign
from app.run.protocols.presentation import find_presentation, rank_protocols
from app.run.saves.states import find_state, list_states
from app.run.session import Session
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import TALL_ROWS, Dialog, Form
from app.terminal.shell.keys_in_force import describe_way, find_target
from app.terminal.timeline.follow import follow_transaction
from app.terminal.timeline.protocol_comparison import RaceDialog, RaceForm
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.manage import unlock
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.race import Race
from app.timeline.slides import is_caption
from chain.errors import ChainroomError, describe_error
from chain.ledger.transaction import SignedTransaction
from chain.replay import Bookmark
from chain.scenario import Scenario
from chain.units import NEVER, Hash

TITLE: Final = "Replay under another consensus"
SLICE_S: Final = 0.03
"""Time for the replay between two turns of the interface."""
PAUSE_S: Final = 0.003
LABEL_CELLS: Final = 40
WHY_UNLOCK: Final = (
    "Fees are higher in the new run, so one of your payments must be signed again with a higher fee cap."
)


class _Cancelled(ChainroomError):
    """The user closed the dialog that shows the progress."""


def find_refusal(app: WalletProgram) -> str:
    """Return why the run isn't the user's to replay under another setup; empty if it is."""
    session = app.run_shown
    if session.is_lesson:
        way = describe_way(app, "run.own")
        return f"You can't change a lesson's protocol or settings. Press {way} to return to your own network first."
    if app.is_following or session.is_served:
        return "You can't change the protocol or its settings while others are sharing this run."
    return ""


def check_own(app: WalletProgram) -> None:
    """Raise that reason as a ChainroomError."""
    if refusal := find_refusal(app):
        raise ChainroomError(refusal)


def list_protocols(session: Session) -> list[Choice]:
    """Return the protocols, those that can't be chosen marked with the reason."""
    scenario = read_setup(session.simulation)
    choices = []
    for protocol in rank_protocols():
        presentation = find_presentation(protocol)
        title = presentation.title
        if presentation.short not in title:
            title += f" ({presentation.short})"  # as a narrow header has it
        if protocol == session.simulation.world.consensus.name:
            choices.append(Choice(protocol, title, "in use now: change its settings…", detail=presentation.suits[1]))
            continue
        problem = _find_problem(scenario, protocol)
        choices.append(
            Choice(protocol, title, problem or presentation.brief, not problem, detail=presentation.suits[1])
        )
    return choices


def _find_problem(scenario: Scenario, protocol: str) -> str:
    try:
        return (
            "This network is too large for that protocol." if warn_of_memory(set_protocol(scenario, protocol)) else ""
        )
    except ChainroomError as error:
        return describe_error(error)


async def ask_protocol(app: WalletProgram) -> None:
    """Ask for a protocol, and replay the run under it."""
    check_own(app)
    lead = (
        "Replay the same accounts, payments and faults under another protocol. This run is kept, so you can compare "
        "the two."
    )
    selected = find_selected_payment(app)
    current = app.world.consensus.name
    choices = list_protocols(app.run_shown)
    first = next((choice.key for choice in choices if choice.is_possible and choice.key != current), "")
    protocol = await app.push_screen_wait(ChoiceDialog(TITLE, choices, first, lead=lead))
    if protocol == current:
        app.action_page("timeline.new_run:ask_what_if")
    elif protocol:
        await replay_under(app, protocol, selected=selected)


def find_selected_payment(app: WalletProgram) -> Hash | None:
    """Return the payment on which a comparison opens."""
    payment = find_target(app.screen, "thing.follow")
    return None if payment is None else Hash(payment.key)


async def replay_under(
    app: WalletProgram, protocol: str, *, selected: Hash | None = None, is_tour: bool = False
) -> None:
    """Replay the run under a protocol, as ``replay_with`` does."""
    check_own(app)
    await replay_with(app, set_protocol(read_setup(app.run_shown.simulation), protocol), selected, is_tour=is_tour)


async def replay_with(
    app: WalletProgram, scenario: Scenario, selected: Hash | None = None, *, is_tour: bool = False
) -> None:
    """Replay the run under a setup, continue there, and compare the two. The user can cancel."""
    check_own(app)
    session = app.run_shown
    was_playing = session.is_playing
    session.is_playing = False
    try:
        try:
            switch, courses = await _replay(app, scenario, selected, can_sign=True)
        except WalletLocked:
            switch, courses = await _replay(app, scenario, selected, can_sign=await unlock(app, WHY_UNLOCK))
    except _Cancelled:
        return
    except ChainroomError as error:
        raise ChainroomError(f"The run can't be replayed like that: {describe_error(error)}") from None
    finally:
        session.is_playing = was_playing
    app.action_go(app.get_view_name())  # open pages show blocks of this run
    other = Session(switch.simulation, session.speed, is_playing=False, parent=session)
    other.tag = session.tag.derive(branched_us=session.now_us, is_switched=True)
    other.tag.label = _name_replay(app, switch, scenario)
    other.bookmarks.replace_all(_copy_bookmarks(session, read_setup(switch.simulation)))
    if session.own_from == 0:  # otherwise its position is unknown, since commands may have been left out
        other.own_from = 0
    other.go_live()
    app.futures.append(other)
    await app.switch_future(other)
    try:
        if courses:
            await _show_comparison(app, session, courses, switch.notes, selected=selected, is_tour=is_tour)
    finally:
        app.run_shown.is_playing = was_playing


def _copy_bookmarks(session: Session, scenario: Scenario) -> list[Bookmark]:
    """Return a run's bookmarks for its replay. Under another setup, the captions get a label."""
    own = read_setup(session.simulation)
    if not list_differences(own, scenario):
        return [*session.bookmarks]
    side, _ = name_sides(own, scenario)
    return [label_caption(bookmark, side.name) if is_caption(bookmark) else bookmark for bookmark in session.bookmarks]


def _name_replay(app: WalletProgram, switch: ScenarioSwitch, scenario: Scenario) -> str:
    """Return all in which a replay differs from the first run, since changes add up. A protocol names it anyway."""
    differences = list_differences(_find_first_setup(app), scenario)
    if {difference.key for difference in (*differences, *switch.differences)} == {PROTOCOL}:
        return ""
    return truncate(name_change(differences), LABEL_CELLS) or "replay"


def _find_first_setup(app: WalletProgram) -> Scenario:
    """Return the setup of the run from which the open one descends. If that is gone, return the open one's."""
    shown = app.run_shown
    for future in (shown, *app.futures):
        if future.tag.id == shown.tag.family:
            return read_setup(future.simulation)
    with suppress(ChainroomError):  # it may need a protocol file that isn't loaded
        if state := find_state(list_states(app.saves, shown.simulation.seed), shown.tag.family):
            return read_saved_setup(state.document)
    return read_setup(shown.simulation)


async def _replay(
    app: WalletProgram, scenario: Scenario, selected: Hash | None, *, can_sign: bool
) -> tuple[ScenarioSwitch, list[RunCourse]]:
    """Raises WalletLocked if a payment must be signed again, and _Cancelled."""
    app.run_shown.settle()
    original = app.run_shown.simulation.copy()  # a recording goes on being computed meanwhile
    accounts = [account.address for account in app.wallets.get_all() if not account.is_watch_only]
    sign_again = partial(_sign_again, app) if can_sign else None
    switch = ScenarioSwitch(original, scenario, accounts, sign_again, get_holders(app, app.world))
    change = f" with {truncate(name_change(switch.differences), LABEL_CELLS)}" if switch.differences else ""

    def work() -> Generator[str | None, None, list[RunCourse]]:
        for _ in switch.iter_steps():
            yield f"Replaying{change} … {switch.percent} %"
        if [difference.key for difference in switch.differences] == [NAMES]:  # the two runs are the same
            return []
        return (yield from compare_runs(original, switch.simulation, selected=selected))

    return switch, await _show_progress(app, work())


def _sign_again(app: WalletProgram, signed: SignedTransaction, fee_cap: int) -> SignedTransaction | None:
    """Return the same transaction with another fee cap, if one of the wallet's keys can sign it alone."""
    account = app.wallets.get_account(signed.sender)
    signer = None if account is None else app.wallets.get_signer(account)
    if signer is None:
        return None
    key = app.wallets.get_key(signer).private_key
    again = sign(replace(signed.transaction, max_fee_per_gas=fee_cap), key.reveal())
    app.wallets.labels.pass_on(signed.id, again.id)
    return again


async def _show_progress[T](app: WalletProgram, work: Generator[str | None, None, T]) -> T:
    """Do work in turns with the interface, and show the texts that it yields. Raises _Cancelled."""
    line = Static("Following the payments …", classes="lead", markup=False)
    dialog = Dialog(Form("Comparing two runs", "", [line], way_back="esc cancel"))
    await app.push_screen(dialog)
    text = None
    try:
        while dialog in app.screen_stack:
            end_s = time.perf_counter() + SLICE_S
            while time.perf_counter() < end_s:
                text = next(work) or text
            if text is not None:
                line.update(text)
            await asyncio.sleep(PAUSE_S)
    except StopIteration as done:
        result: T = done.value
        return result
    finally:
        dialog.dismiss()
    raise _Cancelled("cancelled")


async def compare_setups(app: WalletProgram, other: Session) -> None:
    """Compare the run on screen with a future that has another setup."""
    for session in (other, app.run_shown):
        session.settle()
    runs = other.simulation.copy(), app.run_shown.simulation.copy()
    try:
        courses = await _show_progress(app, compare_runs(*runs))
    except _Cancelled:
        return
    await _show_comparison(app, other, courses, [*filter(None, [describe_other_deeds(*runs)])], is_replay=False)


async def _show_comparison(
    app: WalletProgram,
    other: Session,
    courses: Sequence[RunCourse],
    notes: Sequence[str],
    *,
    selected: Hash | None = None,
    is_tour: bool = False,
    is_replay: bool = True,
) -> None:
    """Show both runs, and let the user choose one. ``notes`` is what differs besides their setups."""
    own = (entry.time_us for run in (other, app.run_shown) for entry in run.simulation.log[run.own_from :])
    race = Race(
        courses,
        get_holders(app, app.world),
        may_pair=app.size.height >= TALL_ROWS,
        selected=selected,
        own_since_us=min(own, default=NEVER),
    )
    form = RaceForm(race, notes, describe_way(app, "run.futures"), app.size, is_tour=is_tour, is_replay=is_replay)
    choice = await app.push_screen_wait(RaceDialog(form))
    if choice == "back" or (is_tour and choice is None):
        await app.switch_future(other)
    elif choice == "watch":
        sent = [payment for payment in courses[-1].payments.values() if not payment.is_from_faucet]
        follow_transaction(app, sent[-1].id)
