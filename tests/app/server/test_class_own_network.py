"""A class shares a network that a scenario has laid out, and sees its names."""

import pytest_asyncio

from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from chain.scenario import build
from chain.simulation.commands import Lag, StopNode
from tests.helpers.class_client import SmallClass

STUDENTS = [f"Student {letter}" for letter in "ABCDEFGH"]


def open_cafe(saves, *settings: str) -> Session:
    return open_class(saves, read_shipped_scenario("cafe"), None, lambda _: None, settings, is_named=True)


@pytest_asyncio.fixture
async def room(saves, access):
    room = SmallClass(saves, access)
    room.serve(open_cafe(saves))
    yield room
    await room.host.close()


async def test_more_students_than_nodes_get_coins_and_pay(room):
    for name in STUDENTS:
        await room.join(name)
    world = room.host.world
    assert world.node_count == 6
    assert 5 not in map(world.get_used_node, room.nodes.values())  # it joins later
    room.wait(300)
    for name in STUDENTS:
        await room.do(name, "POST", "/class/me/payments", to="Café", amount="3")
    room.wait(90)
    for name in STUDENTS:
        assert (await room.do(name, "GET", "/class/me"))["coins"].startswith("96.9")
    assert (await room.do(STUDENTS[-1], "GET", "/class/me"))["mining"] is None
    assert "share a node" in await room.refuse(STUDENTS[-1], "POST", "/class/me/taps", count=1)
    screen = await room.do("teacher", "GET", "/class/screen")
    assert (screen["people"]["2"], screen["people"]["5"]) == ("Student C", "Newcomer")


async def test_the_teacher_names_nodes_and_a_student_keeps_their_name(room):
    await room.do("teacher", "POST", "/run/actions", text="lag cafe-@Mallory 2s")
    await room.do("teacher", "POST", "/run/actions", text="stop-node node=Mei")
    assert [entry.command for entry in room.host.session.simulation.log] == [Lag(where="n01-n02", by="2s"), StopNode(4)]
    assert "Mei is switched off" in await room.refuse("teacher", "POST", "/run/actions", text="stop-node node=@mei")
    await room.join("Mallory")
    assert (await room.do("teacher", "GET", "/class/screen"))["people"]["2"] == "n02"  # she has another node


async def test_the_class_is_continued_and_grows_by_seats(room, saves):
    await room.join("Ben")
    await room.host.close()
    for settings, seats in ((), 40), (("network.nodes=60",), 60), ((), 60):
        room.serve(open_cafe(saves, *settings))
        world = room.host.world
        assert (world.node_count, world.seat_count, len(world.tables.owners)) == (6, seats, 1)
        await room.host.close()


async def test_letting_others_join_keeps_the_network(saves, access):
    room = SmallClass(saves, access)
    room.serve(Session(build(read_shipped_scenario("cafe"))))
    room.wait(70)
    digest = room.host.session.simulation.history.compute_digest()
    await room.classroom.make_room()
    assert (room.host.world.node_count, room.host.world.seat_count) == (6, 40)
    assert room.host.session.simulation.history.compute_digest() == digest
    await room.host.close()
