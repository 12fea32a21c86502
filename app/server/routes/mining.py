"""Routes for the mining game: taps and pools."""

from typing import Annotated

from fastapi import Body
from pydantic import BaseModel, Field

from app.server.authentication import is_teacher
from app.server.classroom.race_pages import SHOWN_DIGITS, MiningModel, describe_mining, explain_closed
from app.server.classroom.stage import check_control
from app.server.routes.base import build_router
from app.server.routes.classroom import Own, Room
from app.server.routes.own_page import OwnModel, describe_own_page
from app.server.routes.page_version import UNKNOWN, identify_page
from app.server.routes.participants import check_online
from chain.errors import CommandRefused
from chain.simulation.commands import MineBlock

mining = build_router("class")


class TapsModel(BaseModel):
    """The result of some taps."""

    hashes: list[str] = Field(description="How the hashes that were tried begin. Empty if the taps came too fast.")
    has_won: bool = Field(description="Whether the last of them has found a block.")
    mining: MiningModel | None
    page: OwnModel | None = Field(default=None, description="Your `/class/me`, if it differs from the `version`.")


@mining.post("/me/taps")
async def tap(
    room: Room,
    node: Own,
    count: Annotated[int, Body(ge=1, le=10**6)] = 1,
    version: Annotated[str | None, Body(max_length=120)] = None,
) -> TapsModel:
    """Try hashes for the next block. Taps beyond `mining.taps_per_s` don't count.

    With the `version` of your `/class/me`, the answer says whether anything else has changed, which spares a request.
    """
    await room.host.settle()
    check_online(room, node)
    if reason := room.share(explain_closed):
        raise CommandRefused("command/moment", reason)
    room.check_order(MineBlock(node))
    made, has_won = await room.mining.tap(node, count)
    hashes = [found.hash[:SHOWN_DIGITS] for found in made]
    has_news = version is not None and (version == UNKNOWN or version != identify_page(room, node))
    if not has_news:
        return TapsModel(hashes=hashes, has_won=has_won, mining=describe_mining(room, node))
    page = describe_own_page(room, node)
    return TapsModel(hashes=hashes, has_won=has_won, mining=page.mining, page=page)


@mining.post("/taps", dependencies=is_teacher)
async def tap_for_class(room: Room) -> None:
    """Tap once for a class without phones. Its blocks pay no student."""
    await room.host.settle()
    if reason := explain_closed(room):
        raise CommandRefused("command/moment", reason)
    if (node := room.mining.find_class_node()) is None:
        raise CommandRefused("command/node", "Every running node belongs to a student, so let them tap.")
    await room.mining.tap(node, 1)


@mining.put("/me/pool")
async def choose_pool(room: Room, node: Own, name: Annotated[str, Body(embed=True, max_length=40)]) -> None:
    """Join one of `mining.pools`, start `mining.new_pool`, or with an empty name mine alone.

    During a race, this takes effect in the next round.
    """
    if name:
        check_control(room, "pools")
    room.mining.pools.choose(node, name)
    await room.host.store()
