"""Who belongs to a private chain, who is kept out, and who can read what its members share."""

from bisect import bisect_right
from collections.abc import Iterator
from typing import Final, NamedTuple

from app.base.formatting import FULL_CELLS, join_names, name_node, name_nodes, plural, shorten_hash
from app.base.models import NamedValue
from app.figures.flows import Flow, FlowsFigure, Holder, Slot
from app.run.blocks.index import get_index
from chain.access import NODE_RIGHTS, Right
from chain.node.payloads import PayloadRecord
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Address, TimeUs

CAVEAT: Final = "Outsiders can't check this chain, and its members could jointly rewrite it."
CIRCLES: Final = (
    ("outsiders", "can't connect"),
    ("relays", "see only encrypted data"),
    ("readers", "can read, not propose"),
    ("proposers", "can make blocks"),
)
"""What nodes are called, by the number of their rights."""
GRANTED: Final = {
    Right.JOIN: "{who} can now connect, but can't read the chain.",
    Right.READ: "{who} can now read the chain, including its history.",
    Right.PROPOSE: "{who} can now propose blocks.",
    Right.SEND: "More accounts at {who} can now send transactions.",
}
REVOKED: Final = {
    Right.JOIN: "{who} can no longer connect, but keeps any data already read.",
    Right.READ: "{who} can no longer read the chain, but keeps any data already read.",
    Right.PROPOSE: "{who} can no longer propose blocks.",
    Right.SEND: "Accounts at {who} can no longer send transactions.",
}
REFUSED: Final = {
    "access/join": "A connection was refused: {reason}.",
    "access/propose": "A block was refused: {reason}.",
    "access/send": "A transaction was refused at {node}: its sender is not on the list.",
}


class News(NamedTuple):
    """A candidate for the headline. The greatest is the latest."""

    time_us: int
    sentence: str


def list_news(world: World, at_us: TimeUs) -> list[News]:
    """Return the opening sentence, and the latest event of each kind."""
    readers = len(world.access.get_allowed(Right.READ, 0))
    news = [News(-1, f"This chain is members-only: {readers} of {plural(world.node_count, 'node')} can read it.")]
    news += _list_changed_rights(world, at_us)
    for refusal in _list_refusals(world, at_us)[-1:]:
        template = REFUSED.get(refusal.rule, "A request was refused: {reason}.")
        reason = refusal.reason.partition(";")[0]
        news.append(News(refusal.time_us, template.format(node=name_node(world, refusal.node), reason=reason)))
    for shared in _list_shared(world, at_us)[-1:]:
        recipients = join_names([name_node(world, node) for node in shared.members if node != shared.origin])
        sent = f"{name_node(world, shared.origin)} sent a confidential message to {recipients or 'nobody else'}"
        news.append(News(shared.shared_us, f"{sent}; other members can see only its hash."))
    return news


def _list_refusals(world: World, at_us: TimeUs) -> list[Record]:
    refusals = get_index(world).access_refusals
    return refusals[: bisect_right(refusals, at_us, key=lambda record: record.time_us)]


def _list_shared(world: World, at_us: TimeUs) -> list[PayloadRecord]:
    return [record for record in world.tables.payloads.records.values() if record.shared_us <= at_us]


class _Change(NamedTuple):
    time_us: int
    node: int
    right: Right
    is_allowed: bool


def _iter_changes(world: World, at_us: TimeUs) -> Iterator[_Change]:
    """Yield the last change of each right of each node, and of the accounts at it."""
    access = world.access
    for node, residents in enumerate(access.residents):
        asked: list[tuple[Right, int | Address]] = [(right, node) for right in NODE_RIGHTS]
        asked += [(Right.SEND, account) for account in residents]
        for right, who in asked:
            if time_us := access.get_changed_us(right, who, at_us):
                yield _Change(time_us, node, right, access.is_allowed(right, who, at_us))


def _list_changed_rights(world: World, at_us: TimeUs) -> list[News]:
    """Return the latest change. Of rights that changed together, it names the one that implies the others."""
    changes = list(_iter_changes(world, at_us))
    if not changes:
        return []
    last = max(changes, key=lambda change: change.time_us)
    together = [change for change in changes if (change.time_us, change.is_allowed) == (last.time_us, last.is_allowed)]
    order = (*NODE_RIGHTS[::-1], Right.SEND) if last.is_allowed else (*NODE_RIGHTS, Right.SEND)
    right = min((change.right for change in together), key=order.index)
    nodes = sorted({change.node for change in together if change.right is right})
    who = join_names([name_node(world, node) for node in nodes])
    return [News(last.time_us, (GRANTED if last.is_allowed else REVOKED)[right].format(who=who))]


def _count_rights(world: World, node: int, at_us: TimeUs) -> int:
    return sum(world.access.is_allowed(right, node, at_us) for right in NODE_RIGHTS)


def build_fields(world: World, at_us: TimeUs) -> tuple[NamedValue, ...]:
    """Return the nodes by their rights, and the numbers of confidential texts and refusals."""
    rights = [_count_rights(world, node, at_us) for node in range(world.node_count)]
    circles = []
    for count, (name, note) in enumerate(CIRCLES):
        if nodes := [node for node, has in enumerate(rights) if has == count]:
            whole = name_nodes(world, nodes, FULL_CELLS)
            circles.append(NamedValue(name, name, name_nodes(world, nodes), note=note, whole=whole))
    shared = plural(len(_list_shared(world, at_us)), "message")
    refused = len(_list_refusals(world, at_us))
    fields = [*reversed(circles), NamedValue("shared", "confidential", shared, note="kept off the chain")]
    if refused:
        fields.append(NamedValue("refused", "refused", plural(refused, "time"), "warning", note="by the access lists"))
    return tuple(fields)


def build_figure(world: World, at_us: TimeUs) -> FlowsFigure:
    """Return who may see how much of the latest confidential text, or else of the chain."""
    shared = _list_shared(world, at_us)
    trusted = shared[-1].members if shared else ()
    others = [node for node in range(world.node_count) if node not in trusted]
    reading = [node for node in others if world.access.is_allowed(Right.READ, node, at_us)]
    readers = name_nodes(world, reading)
    excluded = name_nodes(world, sorted(set(others) - set(reading)))
    barrier = Flow("barrier", "no key", "broken", "readers", "excluded", shape="unpaid")
    if not shared:
        return FlowsFigure(
            sentence="Only nodes on the list can read blocks and transactions.",
            holders=(
                Holder("readers", "The chain", "holds", Slot(0), note=readers),
                Holder("excluded", "Nothing", "plain", Slot(1), note=excluded),
            ),
            flows=(barrier,),
        )
    return FlowsFigure(
        sentence=f"This shows who can see the latest confidential message from {name_node(world, shared[-1].origin)}.",
        holders=(
            Holder("trusted", "The message", "holds", Slot(0), note=name_nodes(world, trusted)),
            Holder("readers", "Only its hash", "plain", Slot(1), note=readers),
            Holder("excluded", "Nothing", "plain", Slot(2), note=excluded),
        ),
        flows=(Flow("hash", shorten_hash(shared[-1].commitment), "plain", "trusted", "readers"), barrier),
    )
