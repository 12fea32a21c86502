"""Whoever joins a class gets the promised coins, once, however the network is split."""

from random import Random

import pytest

from app.base.storage.saves import Saves
from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.classroom.members import WELCOME
from app.server.host import SessionHost
from chain.scenario import build
from chain.units import MINUTE, SECOND
from tests.app.server.class_driver import Class


@pytest.mark.parametrize("seed", range(8))
async def test_everyone_who_joins_in_a_split_gets_the_coins_once(
    seed: int, saves: Saves, access: Authenticator
) -> None:
    random = Random(seed)
    host = SessionHost(Session(build(read_shipped_scenario("class"), seed)), saves)
    group = Class(host, access)
    for _ in range(3):
        await host.submit(parse_fault(f"partition half for {random.randint(1, 5)}m"))
        for _ in range(random.randint(3, 8)):
            await group.join(f"Pupil {len(group.students)}")
            group.run(random.randint(1, 30) * SECOND)
        group.run(random.randint(0, 200) * SECOND)
    group.run(10 * MINUTE)

    world = host.world
    gifts = []
    block = world.get_canonical()
    while block.parent is not None:
        sent = (signed for signed in block.block.transactions if signed.sender == world.faucet.address)
        gifts += [signed.transaction.action for signed in sent]
        block = block.parent
    promised = [(owner.address, WELCOME * world.setup.ledger.gwei) for owner in world.tables.owners.values()]
    assert sorted((gift.recipient, gift.amount) for gift in gifts) == sorted(promised)
