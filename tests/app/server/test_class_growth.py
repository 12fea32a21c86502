"""A class that moves to a larger network keeps its payments, or its teacher learns which are missing."""

from itertools import pairwise

import pytest

from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.run.saves.states import list_states
from app.run.session import Session
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings, build
from chain.simulation.commands import (
    CutNode,
    MineBlock,
    ReconnectNode,
    SetHashRate,
    SubmitTransaction,
)
from chain.units import COIN
from tests.helpers.class_client import SETTINGS, SmallClass

NAMES = ("Ana", "Ben", "Cem", "Dara", "Emil")


@pytest.fixture
async def room(saves, access, monkeypatch):
    monkeypatch.setattr("app.server.rate_limit.BURST", 10**6)
    room = SmallClass(saves, access)
    yield room
    await room.host.close()


def begin(room: SmallClass, seed: int) -> None:
    room.serve(Session(build(apply_settings(read_shipped_scenario("class"), SETTINGS), seed)))


async def enlarge(room: SmallClass, nodes: int) -> None:
    await room.host.close()
    settings = [f"network.nodes={nodes}"]
    room.serve(open_class(room.saves, read_shipped_scenario("class"), None, lambda _: None, settings))
    assert room.host.world.node_count == nodes


async def read_coins(room: SmallClass) -> dict[str, int]:
    """Return the whole coins by name. Fees differ between networks."""
    people = (await room.do("teacher", "GET", "/class"))["participants"]
    return {person["name"]: round(float(person["coins"].split()[0])) for person in people}


async def read_warnings(room: SmallClass) -> str:
    return " ".join((await room.do("teacher", "GET", "/class"))["warnings"])


async def pay_when_able(room: SmallClass, sender: str, recipient: str, coins: int) -> None:
    while (await read_coins(room))[sender] <= coins:
        room.wait(2)
    await room.do(sender, "POST", "/class/me/payments", to=recipient, amount=str(coins))


@pytest.mark.parametrize("seed", range(3))
async def test_a_chain_of_payments_survives_repeated_growth(room, seed):
    begin(room, seed)
    for name in NAMES:
        await room.join(name)
    for step, (sender, recipient) in enumerate(pairwise(NAMES), 1):
        await pay_when_able(room, sender, recipient, 95 * step)
    while (await read_coins(room))["Emil"] < 480:
        room.wait(2)
    room.wait(2)
    before = await read_coins(room)
    for nodes in 20, 31:
        await enlarge(room, nodes)
        assert await read_warnings(room) == ""
        room.wait(2)
        assert await read_coins(room) == before
    assert {state.document["scenario"]["network"]["nodes"] for state in list_states(room.saves)} >= {12, 20}


async def test_a_replaced_payment_does_not_take_the_place_of_the_confirmed_one(room):
    begin(room, 1)
    for name in "Ana", "Ben", "Cem":
        await room.join(name)
    room.wait(90)
    node = room.nodes["Ana"]
    signer = room.classroom.members.accounts.get_owner_signer(node)
    await room.host.submit(*(SetHashRate(miner, 0) for miner in range(12)))  # the new nodes will mine meanwhile
    for recipient, tip in ("Cem", 100), ("Ben", 1000):
        payment = Transfer(room.host.world.tables.owners[room.nodes[recipient]].address, 10 * COIN)
        signed = signer.sign(room.host.world.setup.ledger.chain_id, 0, payment, 10 * tip, tip)
        await room.host.submit(SubmitTransaction(node, encode_transaction(signed)))
        room.wait(200)
    await room.host.submit(MineBlock(0))
    room.wait(2)
    await enlarge(room, 20)
    assert await read_coins(room) == {"Ana": 90, "Ben": 110, "Cem": 100}


async def lose_a_reward(room: SmallClass) -> None:
    """Let Ana spend the reward of a block that wins only while no other node mines, as those of a larger network do."""
    begin(room, 1)
    for name in "Ana", "Ben":
        await room.join(name)
    room.wait(90)
    node = room.nodes["Ana"]
    await room.host.submit(*(SetHashRate(miner, 0) for miner in range(12)))
    room.wait(5)
    await room.host.submit(CutNode(node), MineBlock(node, ()))
    room.wait(300)
    await room.host.submit(ReconnectNode(node), *(SetHashRate(miner, 10**12) for miner in range(12)))
    room.wait(5)
    await pay_when_able(room, "Ana", "Ben", 103)
    await pay_when_able(room, "Ana", "Ben", 1)
    room.wait(120)
    assert (await read_coins(room))["Ben"] == 204


async def test_a_class_that_grows_during_a_lesson_learns_of_missing_payments_after_it(room):
    await lose_a_reward(room)
    await room.do("teacher", "PUT", "/class/lesson", name="forks")
    await room.host.close()
    room.serve(open_class(room.saves, read_shipped_scenario("class"), None, lambda _: None, ["network.nodes=50"]))
    await room.do("teacher", "DELETE", "/class/lesson")
    assert "103 CR from Ana to Ben" in await read_warnings(room)
    await room.restart()
    assert {state.document["scenario"]["network"]["nodes"] for state in list_states(room.saves)} >= {12, 50}


async def test_a_payment_that_cannot_be_paid_is_named_until_its_sender_has_the_coins(room):
    await lose_a_reward(room)
    for nodes in 20, 24:
        await enlarge(room, nodes)
    await room.restart()
    assert "lacks 2 payments: 103 CR from Ana to Ben; 1 CR from Ana to Ben. Each is" in await read_warnings(room)
    ana = await room.do("Ana", "GET", "/class/me")
    await room.do("teacher", "POST", f"/addresses/{ana['address']}/coins", node=ana["node"])
    room.wait(180)
    assert (await read_warnings(room), await read_coins(room)) == ("", {"Ana": 96, "Ben": 204})


async def test_a_payment_that_its_sender_makes_again_is_not_repeated(room):
    await lose_a_reward(room)
    await enlarge(room, 20)
    await pay_when_able(room, "Ana", "Ben", 1)
    room.wait(180)
    assert (await read_coins(room))["Ben"] == 101
    assert "lacks 1 payment: 103 CR from Ana to Ben. Only the sender" in await read_warnings(room)
