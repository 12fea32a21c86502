"""Opens a class whose students have given names."""

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class


async def open_room(saves: Saves, access: Authenticator, names: list[str]) -> Class:
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    for name in names:
        await room.join(name)
    return room
