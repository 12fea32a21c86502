"""What the user does in a window: working in a run, going to others, and tidying."""

from contextlib import suppress
from unittest.mock import patch

from app.base.storage.saves import read_save_file
from app.run.saves.starting import Source, read_shipped_scenario
from chain.errors import InvalidTransaction
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings
from chain.simulation.commands import SubmitTransaction
from chain.simulation.signer import Signer
from chain.units import SECOND
from tests.helpers.week.acts import IN_VAIN, act
from tests.helpers.week.diary import Run, begins_with, read_state
from tests.helpers.week.programs import Window

NETWORK = apply_settings(read_shipped_scenario("quiet"), ["network.nodes=40"])
PAYER = Signer(b"k" * 32)
GOING_BACK = "Take the class back?"
TAKING_ALONG = "Take the class along?"


def has_window(user):
    return user.window is not None


def is_live(user):
    return has_window(user) and not user.window.shown.is_replay


def is_in_network(user):
    return has_window(user) and not user.window.shown.is_lesson


def has_named(user):
    return has_window(user) and bool(user.diary.named)


def list_presentable(user):
    return [name for name, save in user.diary.named.items() if not (save.is_lesson or save.is_dev_chain)]


# Starting and ending


@act(lambda user: user.count_programs() < 2, weight=2)
async def open_window(user):
    diary = user.diary
    is_alone = not user.count_programs()
    is_continued = user.saves.is_own("last") or any(user.saves.directory.glob("*.journal"))
    is_fresh = not ((is_alone and is_continued) or user.saves.is_own("last")) or _may_continue_dev_chain(user)
    user.windows.append(window := Window("quiet" if is_fresh else None))
    await window.wait_for_start()
    async with window.focus():
        await _skip_welcome(window)
        run = Run() if is_fresh else diary.recognise(window.session)
        if is_alone and diary.last and not is_fresh:
            assert run in diary.last, f"the start continues another run: {run.payments}"
        if (is_alone and run.is_lesson) or (is_alone and len(diary.last) == 1 and not is_fresh):
            window.own = diary.own
        if not window.session.tag.is_visit and (window.own is None or is_fresh):
            window.own = run
        diary.killed = []
        await arrive(user, run)


def _may_continue_dev_chain(user):
    last = user.shelf.read_automatic().get("last")
    return any(run.is_dev_chain for run in (*user.diary.killed, *filter(None, [last])))


async def _skip_welcome(window):
    await window.player.pause()
    if window.app.screen is not window.app.home:
        await window.player.press("escape")


@act(lambda user: user.count_programs() < 2 and list_presentable(user), weight=0.5)
async def play_save(user):
    """As with ``chainroom play NAME``."""
    name = user.dice.choice(list_presentable(user))
    own = None if user.count_programs() or len(user.diary.last) != 1 else user.diary.own
    user.windows.append(window := Window(name))
    await window.wait_for_start()
    window.own = window.inherited_own = own
    user.diary.killed = []
    async with window.focus():
        await arrive(user, _build_replay(user.diary.named[name]))


def _build_replay(save):
    replay = save.copy(is_replay=True)
    replay.link(save)
    return replay


async def _close_window(user, *, is_killed):
    window = user.window
    diary = user.diary
    _note_position(window)
    runs = [window.last, *([window.desk.run] if window.desk else [])]
    if window.desk:
        await window.desk.client.aclose()
    await user.end(window.quit, runs, is_killed=is_killed)
    user.windows.pop()
    diary.last = runs if all(run in diary.runs for run in runs) and not window.has_had_company else []
    diary.own = window.own


@act(has_window, weight=0.7)
async def quit_window(user):
    await _close_window(user, is_killed=False)


@act(lambda user: has_window(user) and user.count_programs() == 1, weight=0.7)
async def kill_window(user):
    await _close_window(user, is_killed=True)


@act(lambda user: len(user.windows) == 2, weight=3)
async def change_window(user):
    user.windows.reverse()


# In a run


@act(is_live)
async def pay(user):
    window = user.window
    window.session.speed = user.dice.choice([1, 2, 5])
    await user.pay(window.session, window.shown)


def _can_write_caption(user):
    return is_in_network(user) and not user.window.shown.is_link_unknown


@act(_can_write_caption, weight=2)
async def write_caption(user):
    caption = user.name("caption")
    await _change_caption(user, caption, user.window.enter(caption))


@act(lambda user: _can_write_caption(user) and user.window.shown.caption, weight=0.5)
async def remove_caption(user):
    await _change_caption(user, "", user.window.player.click("Remove"))


@act(lambda user: _can_write_caption(user) and user.window.shown.caption, weight=0.5)
async def edit_listed_caption(user):
    caption = user.name("caption")

    async def edit():
        await user.window.player.press("f2")
        await user.window.enter(caption)
        await user.window.player.press("escape")

    await _change_caption(user, caption, edit(), "run.captions")


@act(lambda user: _can_write_caption(user) and user.window.shown.caption, weight=0.5)
async def delete_listed_caption(user):
    await _change_caption(user, "", user.window.player.press("f8", "enter"), "run.captions")


@act(is_in_network, weight=0.3)
async def export_open_run(user):
    """It replaces a file only after a question, and no save at all."""
    window = user.window
    path = user.folder / "open run.json"
    path.write_text(notes := "Her own notes")
    await window.app.run_command("run.export")
    await window.player.see("as it is now")
    window.app.screen.query_one("#file").focus()
    await window.enter(str(path))
    await window.player.see("Replace the file?")
    assert path.read_text() == notes
    await window.player.press("enter")
    await window.player.until(lambda: path.read_bytes() != notes.encode())
    assert read_state(read_save_file(path)).caption == window.shown.caption
    assert b"Quiz " not in path.read_bytes(), "a run is shared with its class's answers"


async def _change_caption(user, caption, way, command="run.bookmark"):
    window = user.window
    run = window.shown
    save = run.save
    window.session.seek(0)
    window.app.clear_notifications()
    run.caption = caption
    names = {*user.shelf.read_saves()}
    await window.app.run_command(command)
    await way
    await window.player.home_again()
    if save in user.diary.named.values() and not save.is_protected and save.caption == run.saved_caption:
        save.caption = run.saved_caption = run.caption
    elif run.is_replay:
        (name,) = {*user.shelf.read_saves()} - names
        _note_save(user, name, run)
    if window.desk and window.desk.run is run:
        window.session.go_live()


def _note_save(user, name, run):
    user.diary.named[name] = save = run.copy(id=run.id)
    run.link(save)
    return save


@act(is_in_network, weight=2)
async def save(user):
    name = user.dice.choice(["day {}", "my future {}", "Lecture 1 May, day {}", "lesson-{}"]).format(next(user.numbers))
    await user.window.player.press("ctrl+s")
    await user.window.enter(name)
    _note_save(user, name, user.window.shown)


def _can_save_again(user):
    if not (is_live(user) and is_in_network(user)):
        return False
    run = user.window.shown
    is_linked = run.save in user.diary.named.values() and not run.is_link_unknown
    return is_linked and not run.save.is_protected and run.save.caption == run.saved_caption


@act(_can_save_again)
async def save_again(user):
    window = user.window
    run = window.shown
    await user.pay(window.session, run)
    await window.player.press("ctrl+s")
    await window.enter(next(name for name, save in user.diary.named.items() if save is run.save))
    await window.player.home_again()
    run.save.payments = [*run.payments]
    run.save.caption = run.saved_caption = run.caption
    run.save.class_id = run.class_id
    user.note_changed(run.save, but=run)


# Going to another run


async def arrive(user, run):
    """Note that the window in front shows a run. A class that it serves follows her into her own."""
    window = user.window
    window.shown = run
    desk = window.desk
    if desk and run is window.own and run is not desk.run:
        await window.player.until(lambda: window.get_title() == TAKING_ALONG or desk.host.session is window.session)
        if window.get_title() == TAKING_ALONG:
            await window.player.press("enter")
        await window.player.until(lambda: desk.host.session is window.session, "the class has followed her")
        if run.id not in ("", window.session.tag.id):  # the class has got a larger copy
            run = window.shown = window.own = _copy(run)
        run.class_id = desk.school.id
        desk.run = desk.school.network = run
        desk.school.lesson = None
        is_new = run not in user.diary.runs
        await user.take_up(window.session, run)
        if not is_new:
            await user.pay(window.session, run)
    await user.take_up(window.session, run)
    if not run.is_replay:
        window.last = run
    await window.player.pause()
    if window.app.is_in_lesson:
        await window.player.press("escape")


def _note_position(window):
    window.shown.position = (window.session.cursor_us, window.session.speed)


async def leave(window, way):
    left = window.session
    _note_position(window)
    await way
    await window.player.until(lambda: window.app.session is not left and not window.app.life_cycle.is_switching)
    if window.desk:  # a class follows her only to the present
        window.session.go_live()


async def go(user, run, way, *, is_own=False):
    await leave(user.window, way)
    if is_own:
        user.window.own = run
    await arrive(user, run)


async def _open(window, source):
    window.app.open_run(source)


async def _go_on_in(user, run, *, is_own=True, agrees=None):
    """Arrive in an earlier run. The class that she serves goes back there only if she agrees."""
    window = user.window
    desk = window.desk
    is_foreign = desk is not None and user.diary.classes.get(run.class_id) not in (None, desk.school)
    if desk and is_own and run.class_id == desk.school.id and run is not desk.run:
        network = desk.school.network
        await window.player.until(lambda: window.get_title() == GOING_BACK or desk.host.session is window.session)
        is_asked = window.get_title() == GOING_BACK
        assert is_asked or network is None or begins_with(run.payments, network.payments), "the class went back unasked"
        if is_asked and not (user.dice.random() < 0.5 if agrees is None else agrees):
            print("   keeps the later network")
            await user.take_up(window.session, run, is_marked=False)
            user.note_passed(run)
            window.shown = run
            await go(user, desk.run, window.player.press("escape"), is_own=not desk.run.is_lesson)
            return
        if is_asked:
            print("   takes the class back")
            await window.player.press("enter")
    if is_own and not is_foreign:
        window.own = run
    await arrive(user, run)


@act(has_window)
async def start_network(user):
    await go(user, Run(), _open(user.window, Source("scenario", "quiet", NETWORK, 1)), is_own=True)


@act(lambda user: has_window(user) and list_presentable(user), weight=2)
async def present(user):
    await _present(user, user.dice.choice(list_presentable(user)))


@act(lambda user: has_window(user) and list_presentable(user), weight=0.5)
async def present_latest(user):
    await _present(user, list_presentable(user)[-1])


async def _present(user, name):
    await _highlight_save(user.window, name)
    await go(user, _build_replay(user.diary.named[name]), user.window.player.press("f5"))


@act(lambda user: is_in_network(user) and user.window.shown.payments, weight=2)
async def branch(user):
    window = user.window
    session = window.session
    session.seek(session.end_us - SECOND)
    await window.player.until(lambda: session.awaited_us is None)
    await go(user, window.shown.copy(), window.player.press("B"), is_own=not session.tag.is_visit)


@act(lambda user: is_live(user) and is_in_network(user) and not user.window.desk, weight=0.3)
async def try_protocol(user):
    window = user.window
    is_mined = window.app.world.consensus.name == "proof-of-work"

    async def choose():
        await window.app.run_command("run.switch")
        await window.expect("Replay under another consensus")
        window.app.screen.choose("proof-of-authority" if is_mined else "proof-of-work")
        await window.player.see("Go on with")
        await window.player.press("enter")

    window.session.go_live()
    await go(user, window.shown.copy(), choose(), is_own=not window.session.tag.is_visit)


@act(lambda user: has_window(user) and not user.window.desk)
async def take_lesson(user):
    async def choose():
        user.window.app.action_page("course.lesson:open_listed", "keys")

    await go(user, Run(is_lesson=True), choose())


@act(lambda user: has_window(user) and user.list_left(), weight=2)
async def continue_run(user):
    return await _continue(user, user.dice.choice(user.list_left()))


def _list_older_networks(user):
    desk = user.window and user.window.desk
    if not (desk and desk.school.network):
        return []
    runs = [run for run in user.list_left() if run.class_id == desk.school.id]
    return [run for run in runs if not begins_with(run.payments, desk.school.network.payments)]


@act(_list_older_networks, weight=0.5)
async def keep_later_network(user):
    return await _continue(user, user.dice.choice(_list_older_networks(user)), agrees=False)


@act(_list_older_networks, weight=0.5)
async def take_class_back(user):
    return await _continue(user, user.dice.choice(_list_older_networks(user)), agrees=True)


async def _continue(user, run, agrees=None, command="run.open"):
    window = user.window
    key = await _highlight_run(user, run, command)
    if key is None:
        return IN_VAIN
    dialog = window.app.screen
    tag = next((future.tag for future in window.app.futures if future.tag.id == run.id), dialog._get_row().run.tag)
    is_own = not (dialog._find_future() and tag.is_visit) or run is window.own  # a future of a visit is one too
    await leave(window, window.player.press("f4" if dialog._list_ways()[0].startswith("save/") else "enter"))
    await _go_on_in(user, run if window.session.tag.id == run.id else _copy(run), is_own=is_own, agrees=agrees)
    return None


def _copy(run):
    return run.copy(is_link_unknown=True)


def _can_go_back(user):
    window = user.window
    return has_window(user) and _get_home(window) not in (None, window.shown, *_list_open_elsewhere(user))


def _get_home(window):
    return window.desk.run if window.desk else window.own


def _list_open_elsewhere(user):
    desks = [desk for desk in user.desks if desk is not user.window.desk]
    return [*(window.shown for window in user.windows[:-1]), *(desk.run for desk in desks)]


@act(_can_go_back, weight=3)
async def go_back(user):
    window = user.window
    home = _get_home(window)
    position = home.position
    await go(user, home, window.player.press("O"), is_own=not home.is_lesson)
    if position and not (home.class_id or window.has_had_company):
        assert (window.session.cursor_us, window.session.speed) == position, "her own run is not as she left it"


def _can_adopt(user):
    return is_in_network(user) and not user.window.desk and user.window.session.tag.is_visit


@act(_can_adopt)
async def adopt(user):
    window = user.window
    await window.app.run_command("run.adopt")
    await window.player.until(lambda: not window.session.tag.is_visit)
    window.own = window.shown
    window.shown.is_replay = False
    await arrive(user, window.shown)


# The list of runs


async def _highlight_save(window, name):
    await window.player.press("o")
    dialog = window.app.screen
    dialog.show_choices(dialog.find(""), dialog._find_save_key(name))


async def _highlight_run(user, run, command="run.open"):
    """Open the list at a run, and return the key of its line. None if only the replay of its save stands for it."""
    window = user.window
    await window.app.run_command(command)
    await window.expect("Replay or open")
    dialog = window.app.screen
    rows = dialog._runs.rows
    names = [row.name for row in rows.values()]
    assert len({*names}) == len(names), f"two rows read alike: {names}"
    states = {key: read_state(row.run.document) for key, row in rows.items() if row.run is not None}
    back = [state.payments for state in states.values() if state.id in user.diary.gone_runs]
    assert not back, f"a deleted run is listed again: {back}"
    listed = {(state.id, *state.payments): key for key, state in reversed(states.items())}
    saved = [save.payments for save in user.diary.named.values()]
    missing = [left.payments for left in user.list_left() if (left.id, *left.payments) not in listed]
    unsaved = [payments for payments in missing if not any(begins_with(whole, payments) for whole in saved)]
    assert not unsaved, f"a run is missing from the list: {unsaved}"
    if run.payments in missing:
        await _close_list(window)
        return None
    key = listed[run.id, *run.payments]
    dialog.show_choices(dialog.find(""), key)
    await window.player.pause()
    return key


async def _close_list(window):
    await window.player.press("escape")
    await window.player.home_again()


async def _delete_highlighted(window, kind):
    is_other = not window.app.screen._list_ways()[0].startswith(kind)
    await window.player.press("f8")
    await window.expect("Delete the")
    if is_other:
        await window.player.press("f4")
        await window.player.see("The run instead" if kind == "save" else "The save instead")
    await window.player.press("enter")
    await window.expect("Replay or open")
    await _close_list(window)


@act(has_named)
async def rename_save(user):
    window = user.window
    name = user.dice.choice([*user.diary.named])
    await _highlight_save(window, name)
    await window.player.press("f2")
    await window.enter(new_name := user.name("week"))
    await _close_list(window)
    user.diary.named[new_name] = user.diary.named.pop(name)


@act(lambda user: has_window(user) and user.list_left(), weight=0.5)
async def rename_run(user):
    window = user.window
    run = user.dice.choice(user.list_left())
    if await _highlight_run(user, run) is None:
        return IN_VAIN
    row = window.app.screen._get_row()
    if row.record is not None:  # it is named on the teacher's page
        await _close_list(window)
        return IN_VAIN
    await window.player.press("f2")
    await window.enter(name := user.name("week"))
    await _close_list(window)
    if row.save is None:
        save = _note_save(user, name, run)
        save.caption = run.saved_caption = user.shelf.read_saves()[name].caption
    else:
        user.diary.named[name] = user.diary.named.pop(row.save.name)
    return None


@act(has_named, weight=0.7)
async def delete_save(user):
    name = user.dice.choice([*user.diary.named])
    await _highlight_save(user.window, name)
    await _delete_highlighted(user.window, "save")
    user.delete(user.diary.named[name])


@act(lambda user: has_window(user) and user.list_left(), weight=0.7)
async def delete_run(user):
    run = user.dice.choice(user.list_left())
    if await _highlight_run(user, run) is None:
        return IN_VAIN
    waiting = [desk for desk in user.desks if desk.school.network is run]
    if user.window.desk in waiting:
        await _close_list(user.window)
        return IN_VAIN
    await _delete_highlighted(user.window, "live")
    if not waiting and all(future.tag.id != run.id for window in user.windows for future in window.app.futures):
        user.diary.gone_runs.add(run.id)
    user.delete(run)
    return None


# Futures


def _list_futures(user):
    if not is_in_network(user):
        return []
    return [run for run in user.list_left() if run.payments[0] in user.window.shown.payments[:1]]


@act(_list_futures, weight=1.5)
async def go_to_future(user):
    return await _continue(user, user.dice.choice(_list_futures(user)), command="run.futures")


@act(lambda user: is_live(user) and is_in_network(user) and not user.window.desk, weight=0.7)
async def undo_payment(user):
    """Sign a payment, go on, and undo the payment. What she did after it stays in the other future."""
    window = user.window
    session = window.session
    session.go_live()
    earlier = window.shown.copy()
    chain_id = session.simulation.world.setup.ledger.chain_id
    signed = PAYER.sign(chain_id, 0, Transfer(bytes(20), next(user.numbers)), 1, 1, None)
    with suppress(InvalidTransaction):  # the payer has no coins, but the run keeps the command
        session.submit(SubmitTransaction(0, encode_transaction(signed)))
    await user.pay(session, window.shown)

    async def undo():
        with patch.object(type(window.app), "own_addresses", (PAYER.address,)):  # she needs no wallet for it
            await window.app.run_command("thing.undo")
            await window.expect("Undo this payment?")
        await window.player.press("enter")

    await go(user, earlier, undo(), is_own=not session.tag.is_visit)
