"""The teacher's menu of actions promises only what happens in a class."""

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from chain.units import MINUTE
from tests.helpers.class_rooms import open_room


async def test_more_payments_fill_no_block_of_a_class(saves: Saves, access: Authenticator) -> None:
    room = await open_room(saves, access, [])
    menu = {title: (text, effect) for text, title, effect in (await room.do("GET", "/class/choices"))["actions"]}
    text, effect = menu["Send more payments"]
    world = room.host.world
    room.run(MINUTE)
    before = world.get_canonical(world.now_us).block
    await room.do("POST", "/run/actions", text=text)
    room.run(MINUTE)
    after = world.get_canonical(world.now_us).block
    assert len(after.transactions) > len(before.transactions)
    assert after.header.base_fee_per_gas < before.header.base_fee_per_gas
    assert "blocks may not fill, and fees may even fall" in effect
    await room.host.close()
