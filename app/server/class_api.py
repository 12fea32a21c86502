"""The part of the API that the pages of a class use. It needs no socket, so it also runs in a browser tab."""

from typing import Any, Final

from fastapi import FastAPI

from app.server.authentication import Authenticator
from app.server.classroom.room import Classroom
from app.server.errors import HANDLERS
from app.server.presses import Presses
from app.server.routes.bait import bait
from app.server.routes.classroom import projector
from app.server.routes.controls import controls
from app.server.routes.mining import mining
from app.server.routes.network import faults, run
from app.server.routes.participants import participants
from app.server.routes.previews import previews
from app.server.routes.stage import stage
from app.server.routes.teacher import teacher
from app.server.routes.votes import votes

ROUTERS: Final = (participants, votes, mining, run, faults, controls, previews, bait, projector, teacher, stage)
"""Routes are tried in order, and students send most requests."""


def build_class_api(room: Classroom, access: Authenticator, **options: Any) -> FastAPI:
    """Return an application with the routes of a class. The options are FastAPI's."""
    api = FastAPI(exception_handlers=HANDLERS, **options)
    api.state.host = room.host
    api.state.access = access
    api.state.classroom = room
    api.state.presses = Presses()
    for router in ROUTERS:
        api.include_router(router)
    return api
