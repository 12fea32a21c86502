"""What **Let others join** does with a class that has a later network, or that another program serves."""

from contextlib import asynccontextmanager

import pytest

from app.base.storage.paths import get_saves
from app.course.catalogue import find_listed_lesson
from app.run.saves.starting import LIVE, Source
from app.run.saves.states import list_states
from app.server.classroom.bait import Bait
from app.server.classroom.closing_drills import list_revealed
from app.server.classroom.lifecycle import begin_class, delete_class
from app.terminal.course.lesson import open_lesson
from app.terminal.shell.forms import Dialog
from chain.ledger.actions import Transfer
from chain.units import MINUTE
from tests.helpers.class_client import get_room
from tests.helpers.class_home import ClassHome
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.served_class import find_traces
from tests.helpers.wallet_player import play


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    for name, value in {"find_addresses": tuple, "EVERYWHERE": "127.0.0.1", "PORT": 0}.items():
        monkeypatch.setattr(f"app.terminal.serve.{name}", value)
    return ClassHome(get_saves())


async def teach_two_periods(home):
    """Leave the save Monday, after which Ben has joined and a node was stopped."""
    await home.begin("Ana")
    await home.teach("PATCH", "/controls", name="7A")
    home.save_as("Monday")
    await home.join("Ben")
    await home.quiz("Why?", Ben=0)
    await home.do("teacher", "POST", "/run/actions", text="stop-node node=9")


def is_in_later_network(player):
    run = get_room(player.app).host.session.simulation
    return any(type(entry.command).__name__ == "StopNode" for entry in run.log)


def check_is_whole(player):
    room = get_room(player.app)
    names = {student.id: student.name for student in room.roster.select("present")}
    [question] = room.questions.list_all()
    assert ([*names.values()], [names[student] for student in question.list_votes()]) == (["Ana", "Ben"], ["Ben"])


@pytest.mark.parametrize("goes_back", [False, True])
async def test_an_older_save_leads_to_the_later_network_unless_the_teacher_goes_back(home, tmp_path, goes_back):
    await teach_two_periods(home)
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",), document=home.saves.read("Monday")) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at", "has a newer network", "[b] Go back")
        assert is_in_later_network(player)
        await player.press("b" if goes_back else "enter")
        await player.until(lambda: is_in_later_network(player) != goes_back)
        await player.until(lambda: get_room(player.app).host.session is player.session)
        await player.until(lambda: " 7A " in player.text.splitlines()[0], "the class in the header")
        check_is_whole(player)
        await player.press("ctrl+q")
    assert not [*home.saves.directory.glob("*.journal")]
    home.open()
    assert any(type(entry.command).__name__ == "StopNode" for entry in home.host.session.simulation.log) != goes_back
    await home.stop()


@pytest.mark.parametrize("goes_back", [False, True])
async def test_a_class_in_a_lesson_continues_there_unless_the_teacher_goes_back(home, tmp_path, goes_back):
    await teach_two_periods(home)
    await home.teach("PUT", "/lesson", name="forks")
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",), document=home.saves.read("Monday")) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at", "is in a lesson", "[b] Go back")
        await player.press("b" if goes_back else "enter")
        await player.until(lambda: get_room(player.app).host.session.is_lesson != goes_back)
        await player.until(lambda: get_room(player.app).host.session is player.session)
        assert [*get_room(player.app).questions.list_all()[0].list_votes().values()] == [0]


@pytest.mark.parametrize(("key", "goes_back"), [("escape", False), ("enter", True)])
async def test_a_served_class_follows_into_an_older_run_only_if_asked(home, tmp_path, key, goes_back):
    await teach_two_periods(home)
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at")
        assert "newer network" not in player.text
        await player.press("enter")
        player.app.open_run(Source(LIVE, "Monday"))
        await player.see("Take the class back?")
        assert is_in_later_network(player)
        await player.press(key)
        await player.until(lambda: get_room(player.app).host.session is player.session)
        assert is_in_later_network(player) != goes_back
        check_is_whole(player)


async def test_a_class_that_another_program_serves_gives_way_to_a_new_one(home, tmp_path):
    await teach_two_periods(home)
    async with play(tmp_path, (80, 24), ("network",), document=home.saves.read("Monday")) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("The class 7A is open in another instance of chainroom")
        await player.press("enter")
        await player.until(lambda: isinstance(player.app.screen, Dialog) and "Join at" in player.text)
        room = get_room(player.app)
        assert (room.id != home.classroom.id, room.host.world.tables.owners) == (True, {})
    await home.stop()


async def test_the_network_to_which_a_class_returns_after_its_lesson_is_not_deleted(home, tmp_path):
    await teach_two_periods(home)
    await home.teach("PUT", "/lesson", name="forks")
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press("escape", *in_menu("Let others join"))
        await player.see("Join at")
        await player.press("enter", "o")
        await player.see("Replay or open")
        dialog = player.app.screen
        network = get_room(player.app).keeper.record.network
        [key] = (key for key, row in dialog._runs.rows.items() if row.run and row.run.tag.id == network)
        dialog.show_choices(dialog.find(""), key)
        await player.press("f8")
        await player.see("Your class is using this run")


async def test_deleting_a_class_spares_the_small_network_of_which_it_got_a_copy(home, tmp_path):
    async with play(tmp_path, (80, 24), ("network",), scenario="quiet") as player:
        player.session.bookmark("mine")
        original = player.session.tag.id
        await player.press(*in_menu("Let others join"))
        await player.until(lambda: player.app.world.node_count == 40)
        room = get_room(player.app)
        await room.members.join(room.codes.compute(), "Ana")
        await delete_class(room)
        await player.press("escape", "ctrl+q")
    assert original in [state.tag.id for state in list_states(home.saves)]
    assert find_traces(tmp_path, '"Ana"') == []


async def let_ana_pay_ben(home):
    home.host.session.simulation.run_until(home.host.now_us + 3 * MINUTE)
    home.host.session.go_live()
    await home.do("Ana", "POST", "/class/me/payments", to="Ben", amount="5")


@asynccontextmanager
async def open_another_network(home, tmp_path):
    """Serve the class from the terminal, and start a new network there."""
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at")
        await player.press("enter")
        player.app.open_run(Source("scenario", "quiet"))
        yield player


def is_served(player, scenario):
    session = get_room(player.app).host.session
    return session is player.session and session.simulation.scenario.name == scenario


async def test_a_class_without_payments_follows_into_another_network(home, tmp_path):
    await teach_two_periods(home)
    async with open_another_network(home, tmp_path) as player:
        await player.until(lambda: is_served(player, "quiet"))
        check_is_whole(player)


async def test_a_class_leaves_its_payments_only_if_asked_and_can_return_to_them(home, tmp_path):
    await teach_two_periods(home)
    await let_ana_pay_ben(home)
    async with open_another_network(home, tmp_path) as player:
        await player.see("Take the class along?")
        assert is_in_later_network(player)
        await player.press("enter")
        await player.until(lambda: is_served(player, "quiet"))
        await get_room(player.app).host.store()
        await player.press("o", *"Monday", "f4")
        await player.see("Take the class back?")
        await player.press("enter")
        await player.until(lambda: is_in_later_network(player))
        check_is_whole(player)


async def test_a_class_waits_during_a_visit_and_is_asked_about_again_if_that_is_adopted(home, tmp_path):
    await teach_two_periods(home)
    await let_ana_pay_ben(home)
    async with open_another_network(home, tmp_path) as player:
        for way in (), in_menu("Make this my network"):
            await player.press(*way)
            await player.see("Take the class along?")
            await player.press("escape")
            assert player.session.simulation.scenario.name == "quiet"
            assert "Press O there" in get_room(player.app).host.hold
        await player.press("O")
        await player.until(lambda: is_served(player, "class"))
        assert is_in_later_network(player)
        check_is_whole(player)


async def test_an_open_invitation_follows_into_a_new_class(home, tmp_path):
    await teach_two_periods(home)
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("A class: 7A")
        room = get_room(player.app)
        await begin_class(room, "8B")
        await player.see("A class: 8B", room.codes.compute())
        await player.press("enter")
        await player.home_again()


async def test_undoing_in_a_class_does_not_call_the_run_that_is_left_by_the_name_of_the_class(home, tmp_path):
    await teach_two_periods(home)
    await home.stop()
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at")
        await player.press("enter")
        payments = player.app.payments
        account = player.app.wallets.take_account()
        payments.request_coins(account.address)
        await player.advance(60)
        payments.submit(payments.sign(payments.prepare(account, Transfer(bytes(range(20)), 5))))
        payments.request_coins(account.address)
        await player.press(*in_menu("Undo this payment"))
        await player.see("is kept in the run with the payment")


async def test_a_lesson_that_is_opened_in_the_terminal_replaces_a_drill(home, tmp_path):
    async with play(tmp_path, (80, 24), ("network",), scenario="class") as player:
        await player.press(*in_menu("Let others join"))
        await player.see("Join at")
        await player.press("enter")
        room = get_room(player.app)
        await room.members.join(room.codes.compute(), "Ana")
        room.show_drill(Bait(hands=(2, 9)))
        open_lesson(player.app, find_listed_lesson("forks"))
        await player.until(lambda: room.host.session.is_lesson)
        assert (room.bait, [drill.result for drill in list_revealed(room)]) == (None, [(2, 9)])
