"""Whoever joins a class gets the promised coins, once, however the network is split."""

from random import Random

import pytest

from app.base.storage.saves import Saves
from app.run.faults.syntax import parse_fault
from app.run.saves.saved_classes import grow
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.classroom.members import WELCOME
from app.server.host import SessionHost
from chain.scenario import apply_settings, build
from chain.simulation.commands import RequestCoins
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, Address
from tests.app.server.class_driver import Class


async def join_during_splits(group: Class, host: SessionHost, seed: int) -> None:
    random = Random(seed)
    for _ in range(3):
        await host.submit(parse_fault(f"partition half for {random.randint(1, 5)}m"))
        for _ in range(random.randint(3, 8)):
            await group.join(f"Pupil {len(group.students)}")
            group.run(random.randint(1, 30) * SECOND)
        group.run(random.randint(0, 200) * SECOND)


def check_gifts(world: World, *extra: tuple[Address, int]) -> None:
    gifts = []
    block = world.get_canonical()
    while block.parent is not None:
        sent = (signed for signed in block.block.transactions if signed.sender == world.faucet.address)
        gifts += [signed.transaction.action for signed in sent]
        block = block.parent
    promised = [(owner.address, WELCOME * world.setup.ledger.gwei) for owner in world.tables.owners.values()]
    assert sorted((gift.recipient, gift.amount) for gift in gifts) == sorted([*promised, *extra])


@pytest.mark.parametrize("seed", range(8))
async def test_everyone_who_joins_in_a_split_gets_the_coins_once(
    seed: int, saves: Saves, access: Authenticator
) -> None:
    host = SessionHost(Session(build(read_shipped_scenario("class"), seed)), saves)
    group = Class(host, access)
    await join_during_splits(group, host, seed)
    group.run(10 * MINUTE)
    check_gifts(host.world)

    assert await host.close() == ""
    larger = SessionHost(grow(host.session, 60), saves)
    Class(larger, access).run(10 * MINUTE)
    check_gifts(larger.world)


async def test_a_larger_class_keeps_a_second_gift_that_was_meant(saves: Saves, access: Authenticator) -> None:
    host = SessionHost(Session(build(read_shipped_scenario("class"), 1)), saves)
    group = Class(host, access)
    await group.join("Ana")
    [owner] = host.world.tables.owners.values()
    gift = (owner.address, WELCOME * host.world.setup.ledger.gwei)
    await host.submit(RequestCoins(owner.node, *gift))
    group.run(3 * MINUTE)
    check_gifts(grow(host.session, 60).simulation.world, gift)


async def test_undone_coins_do_not_wait_for_finality(saves: Saves, access: Authenticator) -> None:
    scenario = apply_settings(read_shipped_scenario("class"), ["consensus.protocol=proof-of-stake"])
    host = SessionHost(Session(build(scenario, 1)), saves)
    group = Class(host, access)
    await host.submit(parse_fault("partition half for 2m"))
    for number in range(8):
        await group.join(f"Pupil {number}")
        group.run(15 * SECOND)
    group.run(3 * MINUTE)
    check_gifts(host.world)
