"""Tells whether a participant's page has changed, without building it. The mining race in it doesn't count.

tests/app/server/test_hall.py holds this against the pages themselves.
"""

from hashlib import blake2b
from typing import Final

from app.run.blocks.heads import get_canonical, get_node_head
from app.run.blocks.index import get_index
from app.run.payments.mempools import identify_mempools
from app.server.classroom.block_text import list_secret_finds
from app.server.classroom.room import Classroom
from app.server.classroom.scenes import describe_common_stage, shows_ledger
from app.server.routes.classroom import describe_all, describe_run, find_leader
from app.web.blocks import HEIGHTS

UNKNOWN: Final = ""
"""The version of a page that may change at any moment."""
_WITH_OWN_PARTS: Final = ("question", "bait", "lesson_words", "score")
"""With any of these, a page has parts that aren't followed here."""


def identify_page(room: Classroom, node: int) -> str:
    """Return a text that stays the same only while the page of a node's owner does, or ``UNKNOWN``."""
    common = room.share(_identify_common)
    return UNKNOWN if common == UNKNOWN else _digest(common, node, room.shown, identify_chain(room, node))


def identify_chain(room: Classroom, node: int) -> object:
    """Return what stays the same only while a participant's coins, payments and blocks look the same."""
    world = room.host.world
    now_us = room.host.now_us
    used = world.get_used_node(node)
    head = get_node_head(world, used, now_us)
    heard = [block.known_us.item(used) <= now_us for block in world.tree.records[-HEIGHTS:]]
    blocks = head.hash, heard, list_secret_finds(world, used)
    payments = get_index(world).payments.get(world.tables.owners[node].address, ())
    may_wait = head is not world.transactions.best or not world.transactions.open.keys().isdisjoint(payments)
    shows_mempool = may_wait or room.share(shows_ledger)
    mempools = identify_mempools(world, now_us, head) if shows_mempool else None
    can_be_overdue = not world.consensus.traits.production.is_mined
    return room.share(_identify_network), blocks, len(payments), mempools, now_us if can_be_overdue else None


def _identify_network(room: Classroom) -> str:
    world = room.host.world
    now_us = room.host.now_us
    run = room.share(describe_run)
    commands = len(room.host.session.simulation.log), len(world.history.commands)
    heads = get_canonical(world, now_us).hash, room.share(find_leader).hash, run["groups"], run["legend"]
    return _digest(commands, heads, len(world.tree), world.network.links.count_changes(now_us))


def _identify_common(room: Classroom) -> str:
    shared = describe_all(room)
    if any(shared[name] for name in _WITH_OWN_PARTS):
        return UNKNOWN
    return _digest(shared, room.share(describe_common_stage), room.get_notice(), room.host.change_count)


def _digest(*parts: object) -> str:
    return blake2b(repr(parts).encode(), digest_size=8).hexdigest()
