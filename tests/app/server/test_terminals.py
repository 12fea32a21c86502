"""A participant's terminal repeats the class's run, acts only on its own node, and keeps its keys."""

import asyncio
import os
import socket
import sys
from collections.abc import AsyncIterator
from functools import partial
from pathlib import Path
from typing import Any

import httpx2
import pexpect
import pytest
import pytest_asyncio

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.classes.students import Removal
from app.run.snapshots import run_cache
from app.server.api import Server, build_api
from app.server.authentication import Authenticator
from app.server.classroom.room import Classroom
from app.server.classroom.steps import press_for_class, start_lesson
from app.server.host import SessionHost
from app.server.rate_limit import BURST
from app.server.routes import websockets
from app.server.routes.participants import pay
from app.terminal.audience import POLL_INTERVAL_S
from app.terminal.course.attempt import get_attempt
from app.terminal.course.column import build_column
from app.terminal.participant import Connection, Joined
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.replay import Bookmark
from chain.simulation.commands import MineBlock, PlayWarGame, RequestCoins, Stop, TurnByzantine
from chain.units import COIN, MINUTE, Address, TimeUs
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import PATIENCE_S, wait_until

PHRASE = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
PASSWORD = "violet tractor 81"
OWN = Address(b"\1" * 20)


@pytest.fixture
def room(host: SessionHost, access: Authenticator) -> Classroom:
    return Classroom(host, access)


@pytest_asyncio.fixture
async def joined(host: SessionHost, room: Classroom, access: Authenticator) -> AsyncIterator[Joined]:
    """Maya's terminal, connected to a local server. Ana has the first node."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        server = Server(build_api(host, access, {"127.0.0.1"}, room=room))
        tasks = [asyncio.create_task(coroutine) for coroutine in (server.serve([listener]), host.run())]
        await room.members.join(room.codes.compute(), "Ana")
        node = await room.members.join(room.codes.compute(), "Maya", OWN)
        url = f"ws://127.0.0.1:{listener.getsockname()[1]}/api/v1/class/run"
        connection = await asyncio.to_thread(
            Connection, url, access.issue("participant", room.members.get_ticket(node))
        )
        yield Joined(connection, node)
        server.should_exit = True
        tasks[1].cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


def has_paid(host: SessionHost, sender: Address, recipient: Address) -> bool:
    signed = [record.signed for record in host.world.transactions.records]
    return recipient in [payment.transaction.action.recipient for payment in signed if payment.sender == sender]


def shows(joined: Joined, *texts: str) -> bool:
    """Return whether texts are on the screen, possibly with line breaks."""
    strips = joined.screen._compositor.render_strips()
    words = " ".join("".join(part.text for part in strip) for strip in strips)
    return all(text in words for text in texts)


async def test_a_terminal_mirrors_the_run_and_mines_for_its_own_wallet(host: SessionHost, joined: Joined) -> None:
    async with joined.run_test(size=(80, 24)) as pilot:
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        assert joined.payments.node == 1
        await pilot.press("z")  # her own node is selected
        tree = joined.session.simulation.world.tree
        await wait_until(lambda: any(record.block.header.proposer == OWN for record in tree.records))
        world = joined.session.simulation.world
        assert world.ledger.state(world.get_canonical().hash).get_account(OWN).balance >= COIN
        before = len(host.session.simulation.log)
        assert not joined.submit(MineBlock(0))
        joined._connection.send(MineBlock(0))  # the server checks, too
        await wait_until(lambda: any("own node" in notice for notice in joined.notices))
        assert len(host.session.simulation.log) == before
        assert not joined.is_presenting


async def test_a_terminal_begins_at_a_cached_state(host: SessionHost, joined: Joined, monkeypatch: Any) -> None:
    monkeypatch.setattr(run_cache, "MIN_WORK", 10)
    earlier = host.session.build_branch(4 * MINUTE)
    earlier.run_until(4 * MINUTE)
    run_cache.cache_run(earlier)
    async with joined.run_test(size=(80, 24)):
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        assert not joined.session.is_mostly_new
        assert host.world.history.short_digests.startswith(joined.world.history.short_digests)


async def test_a_terminal_answers_the_teachers_question(access: Authenticator, joined: Joined) -> None:
    headers = {"Authorization": f"Bearer {access.issue('teacher', 'teacher')}"}
    url = joined._connection._url.replace("ws", "http", 1).removesuffix("/class/run")
    async with joined.run_test(size=(80, 24)) as pilot, httpx2.AsyncClient(base_url=url, headers=headers) as teacher:
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        question = {"ask": "Who can take a payment back?", "answers": ["The bank", "Nobody"]}
        (await teacher.put("/class/question", json=question)).raise_for_status()
        await wait_until(lambda: shows(joined, "Your teacher asks", "i  answer"))
        await pilot.press("i", "down", "enter")
        await wait_until(lambda: shows(joined, "Your answer: Nobody"))
        counts = (await teacher.get("/class")).json()["question"]["counts"]
        assert counts == [0, 1]
        (await teacher.post("/class/question/answer", json={"right": 1})).raise_for_status()
        await wait_until(lambda: shows(joined, "✓ Nobody"))
        (await teacher.delete("/class/question")).raise_for_status()
        await wait_until(lambda: not shows(joined, "Your teacher asks"))
        (await teacher.put("/class/lesson", json={"name": "forks"})).raise_for_status()
        await wait_until(lambda: shows(joined, "Your teacher asks", "i  answer"))
        await pilot.press("i", "enter")
        await wait_until(lambda: shows(joined, "step 1 of"))


async def test_a_terminal_strikes_in_a_war_game(host: SessionHost, joined: Joined) -> None:
    """Maya has node 1 and is in the blue team, Ana in the red one."""
    async with joined.run_test(size=(80, 24)) as pilot:
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        await pilot.press("f")
        await wait_until(lambda: any("only your teacher can do this" in notice for notice in joined.notices))
        await host.submit(PlayWarGame(teams=2, coins=5))
        await wait_until(lambda: any("you are Blue. Press f to strike" in notice for notice in joined.notices))
        await pilot.press("f")
        await wait_until(
            lambda: shows(joined, "you are Blue, with 5 coins", "partition Ana for 1m", "2 coins · the links")
        )
        await pilot.press(*"stop @ana for 1m", "enter")
        await wait_until(
            lambda: any(fault.command == Stop(where="n00", duration="1m", team=2) for fault in host.world.faults)
        )
        await pilot.press("f", *"partition @ana for 2m", "enter")
        await wait_until(
            lambda: any("This costs 4 coins. Your team has 2 left." in notice for notice in joined.notices)
        )
        await host.submit(PlayWarGame(teams=0, coins=0))
        await wait_until(lambda: any("The war game is over." in notice for notice in joined.notices))
        notices = [*joined.notices]
        joined._games = ()  # like a terminal that joins later
        joined._show_game_notice(joined.world)
        assert [*joined.notices] == notices


async def test_a_terminal_pays_a_participant_who_has_just_joined(
    host: SessionHost, room: Classroom, access: Authenticator, joined: Joined, tmp_path: Path
) -> None:
    joined.keystore = Keystore(tmp_path / "wallet.json", cost=CHEAPEST)
    own = joined.keystore.create(Secret(PHRASE), Secret(PASSWORD), label="Maya").address
    joined.wallets.unlock(Secret(PASSWORD))
    await host.submit(RequestCoins(1, own, 100 * COIN))
    async with joined.run_test(size=(80, 24)) as pilot:
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        await pilot.press("3")
        await wait_until(lambda: shows(joined, "spendable 100"))
        for name in ("Omar", "Ines", "Kenji"):  # simulated people have these names, too
            node = await room.members.join(room.codes.compute(), name)
            await pilot.press("s", *name)
            await wait_until(lambda: shows(joined, "  participant"))
            await pilot.press("enter", "1", "enter")
            await wait_until(lambda: isinstance(joined.screen, ReviewDialog))
            await pilot.press("enter")
            owner = host.world.tables.owners[node]
            await wait_until(partial(has_paid, host, own, owner.address))


async def test_rejects_a_wrong_code_before_creating_a_wallet(joined: Joined, tmp_path: Path) -> None:
    address = joined._connection._url.split("/")[2]
    command = f"{sys.executable} -m app join {address} AAAAAA --name Eve"
    run = partial(pexpect.run, env={**os.environ, "CHAINROOM_HOME": str(tmp_path)}, timeout=PATIENCE_S)
    output = await asyncio.to_thread(run, command)
    assert output.decode().strip() == "chainroom: This code is wrong. Check the projector."


async def test_limits_the_requests_of_a_terminal(joined: Joined) -> None:
    refusals = []

    def is_refused() -> bool:
        refusals.extend(joined._connection.receive())
        return any("too many requests" in refusal for refusal in refusals)

    for _ in range(2 * BURST):
        joined._connection.send(MineBlock(0))
    await wait_until(is_refused)


async def test_a_terminal_warns_when_its_run_diverges_from_the_server(joined: Joined) -> None:
    async with joined.run_test(size=(80, 24)):
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        joined._theirs[joined._compared + 1] ^= 1
        await wait_until(lambda: any("different runs" in notice for notice in joined.notices))


async def test_a_terminal_cannot_open_another_run_during_a_class(joined: Joined) -> None:
    async with joined.run_test(size=(80, 24)) as pilot:
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        session = joined.session
        await pilot.press("i", "enter")  # the first lesson
        await wait_until(lambda: any("Press q to quit before" in notice for notice in joined.notices))
        assert joined.session is session


@pytest.mark.usefixtures("first_edition")
async def test_a_lesson_reserves_privileged_actions_for_the_teacher(
    host: SessionHost, room: Classroom, joined: Joined
) -> None:
    def is_shown(text: str) -> bool:
        column = joined.session and build_column(joined)
        return column is not None and text in column.plain

    async with joined.run_test(size=(80, 24)):
        await start_lesson(room, "forks")
        room.questions.close()
        await wait_until(lambda: is_shown("Press z: your node finds a block. Two of you must do it."))
        await start_lesson(room, "partition")
        room.questions.close()
        await wait_until(lambda: is_shown("Your teacher chooses “partition half”."))
        joined.submit(MineBlock(joined.own_node))
        await wait_until(lambda: any("can't add blocks yourself" in notice for notice in joined.notices))


async def test_a_terminal_follows_the_decisions_of_the_class(
    host: SessionHost, room: Classroom, joined: Joined
) -> None:
    def is_shown(text: str) -> bool:
        column = joined.session and build_column(joined)
        return column is not None and text in column.plain

    async with joined.run_test(size=(80, 24)):
        await start_lesson(room, "money")
        room.questions.close()
        first, second, *_ = room.get_progress().lesson.step
        await wait_until(lambda: is_shown(first.task))
        press_for_class(room, first.solution)
        await wait_until(lambda: is_shown(second.task))


async def test_a_terminal_gets_the_teachers_caption_but_not_its_note(host: SessionHost, joined: Joined) -> None:
    host.session.bookmarks.add(Bookmark(host.now_us, "Aloud", "Whispered"))

    def read_lines() -> str:
        joined._connection.receive()
        return str(joined._connection.lines)

    await wait_until(lambda: "Aloud" in read_lines())
    assert "Whispered" not in read_lines()


async def test_a_terminal_shares_a_node_in_a_lesson_that_has_too_few(
    host: SessionHost, room: Classroom, access: Authenticator, joined: Joined
) -> None:
    node = await room.members.join(room.codes.compute(), "Ben")
    token = access.issue("participant", room.members.get_ticket(node))
    last = Joined(await asyncio.to_thread(Connection, joined._connection._url, token), node)
    async with last.run_test(size=(80, 24)) as pilot:
        await start_lesson(room, "money")
        await wait_until(lambda: last.session is not None and last.world.node_count == node)
        await pilot.press("1", "2", "3", "4")
        assert last.payments.node == 0
        before = len(host.session.simulation.log)
        last._connection.send(TurnByzantine(0, "honest"))
        await wait_until(lambda: any("own node" in notice for notice in last.notices))
        assert last.submit(RequestCoins(0, OWN, COIN))
        await wait_until(lambda: len(host.session.simulation.log) == before + 1)


async def test_a_classmates_payment_does_not_complete_a_terminals_step(
    host: SessionHost, room: Classroom, access: Authenticator, joined: Joined
) -> None:
    def run_on() -> None:
        host.session.simulation.run_until(TimeUs(host.now_us + 3 * MINUTE))
        host.session.go_live()

    await start_lesson(room, "your-first-payment")
    run_on()
    await pay(room, 0, "Maya", "5")
    run_on()
    async with joined.run_test(size=(80, 24)):
        await wait_until(
            lambda: joined.session and get_attempt(joined.session) and joined.session.now_us == host.now_us
        )
        progress = get_attempt(joined.session).progress
        await wait_until(lambda: not progress.is_behind(joined.world))
        assert len(progress.reached) == 1, "only her first coins have arrived"


async def test_a_terminal_reports_that_the_teacher_removed_its_user(
    host: SessionHost, room: Classroom, joined: Joined
) -> None:
    async with joined.run_test(size=(80, 24)):
        await wait_until(lambda: shows(joined, "live"))
        await room.unseat(joined.own_node, Removal.MAY_RETURN)
        await wait_until(lambda: shows(joined, "no class", "You are no longer in this class."))


async def test_a_terminal_rewinds_with_the_class(host: SessionHost, room: Classroom, joined: Joined) -> None:
    async with joined.run_test(size=(80, 24)):
        await wait_until(lambda: joined.session is not None and joined.session.now_us >= 5 * MINUTE)
        host.session.is_playing = False
        left = host.now_us
        await room.go_back(MINUTE)
        assert host.now_us == left - MINUTE
        await wait_until(lambda: joined.session is not None and joined.session.now_us < 5 * MINUTE)
        await wait_until(lambda: any("rewound" in notice for notice in joined.notices))
        room.host.session.is_playing = True
        await wait_until(lambda: joined.session is not None and joined.session.simulation.world.tables.owners != {})
        assert not any("different runs" in notice for notice in joined.notices)


async def test_a_terminal_reconnects_to_a_restarted_server(
    host: SessionHost, room: Classroom, access: Authenticator, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = await room.members.join(room.codes.compute(), "Maya", OWN)
    clock = asyncio.create_task(host.run())
    listener = socket.create_server(("127.0.0.1", 0))
    port = listener.getsockname()[1]
    token = access.issue("participant", room.members.get_ticket(node))

    async def serve(listener: socket.socket) -> tuple[Server, asyncio.Task[None]]:
        server = Server(build_api(host, access, {"127.0.0.1"}))
        return server, asyncio.create_task(server.serve([listener]))

    server, serving = await serve(listener)
    url = f"ws://127.0.0.1:{port}/api/v1/class/run"
    joined = Joined(await asyncio.to_thread(Connection, url, token), node)
    async with joined.run_test(size=(80, 24)):
        await wait_until(lambda: joined.session is not None and joined.session.is_at_work)
        server.should_exit = True
        await serving
        listener.close()
        await wait_until(lambda: shows(joined, "no class", "This terminal will reconnect automatically."))
        joined.session.is_playing = True
        await wait_until(lambda: not joined.session.is_playing)
        assert shows(joined, "no class")
        send_journal = websockets._send_journal

        async def send_late(*arguments: Any) -> None:  # a long run on a busy machine
            await asyncio.sleep(3 * POLL_INTERVAL_S)
            await send_journal(*arguments)

        monkeypatch.setattr(websockets, "_send_journal", send_late)
        with socket.create_server(("127.0.0.1", port)) as again:
            server, serving = await serve(again)
            await wait_until(lambda: any("class is back" in notice for notice in joined.notices))
            order = MineBlock(node, template=(bytes(32),))
            await wait_until(lambda: joined.session.is_at_work and joined.submit(order))
            await wait_until(lambda: any(map(host.world.tables.is_by_owner, host.world.tree.records)))
            assert all(entry.command != order for entry in host.session.simulation.log), "the server sets the template"
            server.should_exit = True
            await serving
    clock.cancel()
