"""Access control at a point in time: the permission matrix, refusals, members-only texts and anchors.

Members-only texts are read as the selected node. A node without permission sees the rule instead.
"""

import secrets
from bisect import bisect_right
from typing import Final

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import (
    format_clock,
    format_clock_seconds,
    insert_names,
    name_node,
    plural,
    shorten_hash,
    widen_for_names,
)
from app.base.models import Cell, Column, Explanation, Grid, GridCell, GridRow, NamedValue, Table, Tone
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.blocks.private_network import explain_anchor
from app.run.payments.signing import sign_action
from app.run.typed_nodes import write_location_ids
from chain.access import Access, Right
from chain.consortium import build_members
from chain.encoding import encode
from chain.errors import AccessRefused, CommandRefused, InvalidInput
from chain.ledger.actions import Commit
from chain.network.placement import find_nodes
from chain.node.payloads import SALT_BYTES, Payload, PayloadRecord, compute_commitment
from chain.simulation.anchoring import AnchorRecord, get_anchoring
from chain.simulation.commands import SharePayload
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs

RIGHTS: Final = (Right.JOIN, Right.READ, Right.SEND, Right.PROPOSE)
MAX_NAMED: Final = 8
DECIDING: Final = "Permissions are set by you and by the scenario's events. Members don't vote on them."
KINDS: Final = {
    "public": "Anyone can join, read and send. The protocol alone decides who proposes blocks.",
    "private": "Only listed members have access.",
    "hybrid": "A private network whose blocks are anchored in a public chain, where anyone can verify them.",
}


# The matrix ------------------------------------------------------------------------------------------------------


def build_matrix(world: World, at_us: TimeUs) -> Grid:
    """Return a matrix of nodes and rights. SEND cells count the permitted accounts at the node."""
    rows = tuple(
        GridRow(name_node(world, node), tuple(_build_cell(world, right, node, at_us) for right in RIGHTS))
        for node in range(world.node_count)
    )
    kind = world.access.kind
    legend = "✓ allowed   ✗ refused   2/3 accounts there may send" if kind != "public" else "✓ allowed: it is public"
    return Grid(f"Who may do what · {kind}", tuple(right.value for right in RIGHTS), rows, legend)


def _build_cell(world: World, right: Right, node: int, at_us: TimeUs) -> GridCell:
    access = world.access
    name = name_node(world, node)
    if access.is_public:
        return GridCell("✓", "good", f"{name} may {right.value}: the network is public.")
    if right is Right.SEND:
        return _build_send_cell(access, name, node, at_us)
    if access.is_allowed(right, node, at_us):
        return GridCell("✓", "good", f"{name} may {right.value}.")
    return GridCell("✗", "bad", f"{name} may not {right.value}.")


def _build_send_cell(access: Access, name: str, node: int, at_us: TimeUs) -> GridCell:
    residents = access.residents[node] if node < len(access.residents) else ()
    count = sum(access.is_allowed(Right.SEND, account, at_us) for account in residents)
    tone: Tone = "good"
    if count < len(residents):
        tone = "warning" if count else "bad"
    glyph = {"good": "✓", "bad": "✗", "warning": "~"}[tone]
    words = f"{count} of the {plural(len(residents), 'account')} at {name} may send transactions."
    return GridCell(f"{glyph} {count}/{len(residents)}", tone, words)


def explain_cell(world: World, node: int, right: Right, at_us: TimeUs) -> Explanation:
    """Return why a node has a right or not, and who else has it."""
    access = world.access
    cell = _build_cell(world, right, node, at_us)
    if access.is_public:
        return Explanation(f"{name_node(world, node)}: {right.value}", "access/kind", (), cell.words)
    allowed = access.get_allowed(right, at_us)
    named = ", ".join(name_node(world, who) for who in allowed[:MAX_NAMED] if isinstance(who, int))
    more = f" and {len(allowed) - MAX_NAMED} more" if len(allowed) > MAX_NAMED else ""
    holders: tuple[int | Address, ...] = (node,)
    if right is Right.SEND:
        holders = access.residents[node] if node < len(access.residents) else ()
    changed_us = max((access.get_changed_us(right, holder, at_us) for holder in holders), default=0)
    numbers = (
        ("who may", named + more if named else plural(len(allowed), "account")),
        ("last changed", format_clock_seconds(changed_us) if changed_us else "never"),
    )
    title = f"{name_node(world, node)}: {right.value}"
    text = f"{cell.words} {DECIDING}"
    return Explanation(title, f"access/{right.value}", numbers, text)


def describe_change(name: str, right: Right, is_allowed: bool) -> str:
    """Return the effect of granting or revoking a right."""
    may = "may now" if is_allowed else "may no longer"
    if right is Right.SEND:
        return f"The accounts at {name} {may} send."
    if is_allowed:
        implied = {Right.READ: " (and join)", Right.PROPOSE: " (and join, and read)"}
    else:
        implied = {Right.JOIN: ", read or propose", Right.READ: " or propose"}
    verb = {Right.JOIN: "join", Right.READ: "read", Right.PROPOSE: "propose"}.get(right, "")
    return f"{name} {may} {verb}{implied.get(right, '')}."


def build_reading_field(world: World, node: int, at_us: TimeUs) -> NamedValue | None:
    """Return the status of a node that may not join or read; None if it may."""
    for right, word in ((Right.JOIN, "not a member"), (Right.READ, "not allowed to read")):
        if not world.access.is_allowed(right, node, at_us):
            return NamedValue(
                "state", "state", f"✗ {word}", "bad", note=f"access/{right.value} · press {name_key('go.access')}"
            )
    return None


# Refusals --------------------------------------------------------------------------------------------------------

_REFUSAL_COLUMNS: Final = (
    Column("time", 12, kind="quantity"),
    Column("node", 4),
    Column("rule", 14),
    Column("why", 20, is_flexible=True, kind="sentence"),
)


def build_refusals(world: World, at_us: TimeUs) -> Table[Record]:
    """Return the refusals by access lists up to a point in time, newest first."""

    def build_row(record: Record) -> tuple[Cell | str, ...]:
        node = name_node(world, record.node) if record.node >= 0 else "–"
        reason = insert_names(world, record.reason)
        return (format_clock(record.time_us), Cell(node, "strong"), Cell(record.rule, "bad"), reason)

    records = get_index(world).access_refusals
    refused = records[: bisect_right(records, at_us, key=lambda record: record.time_us)][::-1]
    empty = "No refusals yet"
    return Table(
        title="Refused",
        columns=widen_for_names(world, _REFUSAL_COLUMNS, "node"),
        items=refused,
        build_row=build_row,
        empty=empty,
        explain=explain_refusal,
        identify=lambda record: record,
        is_newest_first=True,
    )


def explain_refusal(record: Record) -> Explanation:
    """Return the rule and the message of a refusal."""
    what = record.kind.removeprefix("refused-")
    return Explanation(f"A {what} was refused", record.rule, (("when", format_clock(record.time_us)),), record.reason)


# Members only ----------------------------------------------------------------------------------------------------


_PAYLOAD_COLUMNS: Final = (
    Column("commitment", 10),
    Column("from", 4),
    Column("may read", 15, kind="sentence"),
    Column("content", 16, is_flexible=True),
)


def build_payloads(world: World, node: int, at_us: TimeUs) -> Table[PayloadRecord]:
    """Return the texts that members have shared so far, newest first, with the content if ``node`` may read it."""

    def build_row(record: PayloadRecord) -> tuple[Cell | str, ...]:
        members = " ".join(name_node(world, member) for member in record.members)
        try:
            content = Cell(f"✓ {world.view(node, at_us).get_payload(record.commitment).content.decode()}", "good")
        except AccessRefused:
            content = Cell("✗ members only", "muted")
        return (Cell(shorten_hash(record.commitment), "strong"), name_node(world, record.origin), members, content)

    shared = [record for record in reversed(world.tables.payloads.records.values()) if record.shared_us <= at_us]
    return Table(
        f"Members only · seen by {name_node(world, node)}",
        widen_for_names(world, _PAYLOAD_COLUMNS, "from"),
        shared,
        build_row,
        empty="Members haven't shared anything yet",
        explain=lambda record: explain_payload(world, record.commitment, node, at_us),
        identify=lambda record: record.commitment,
        is_newest_first=True,
    )


def explain_payload(world: World, commitment: Hash, node: int, at_us: TimeUs) -> Explanation:
    """Return the verification of a commitment by a node that may read the text, or the rule that forbids it."""
    title = f"Commitment {shorten_hash(commitment)}, seen by {name_node(world, node)}"
    try:
        payload = world.view(node, at_us).get_payload(commitment)
    except AccessRefused as error:
        return Explanation(title, error.rule, (("on the chain", commitment.hex()),), error.message)
    computed = compute_commitment(payload)
    verdict = "the one on the chain" if computed == commitment else "NOT the one on the chain"
    numbers = (("on the chain", commitment.hex()), ("salt", payload.salt.hex()), ("hash of both", computed.hex()))
    return Explanation(
        title, "access/read", numbers, f"“{payload.content.decode()}” – its hash with the salt is {verdict}."
    )


# Anchors ---------------------------------------------------------------------------------------------------------


_ANCHOR_COLUMNS: Final = (
    Column("private", 8, "right", kind="integer"),
    Column("block", 9, kind="sentence"),
    Column("public", 8, "right", kind="integer"),
    Column("conf.", 5, "right", kind="quantity"),
    Column("state", 12, is_flexible=True, kind="sentence"),
)


def build_anchors(world: World, at_us: TimeUs) -> Table[AnchorRecord]:
    """Return the anchors so far, newest first, with their status on the public chain."""
    anchoring = get_anchoring(world)

    def build_row(anchor: AnchorRecord) -> tuple[Cell | str, ...]:
        assert anchoring is not None, "only a hybrid network has anchors"
        inclusion = anchoring.get_inclusion(anchor, at_us)
        if anchoring.is_rewritten(world, anchor, at_us):
            state = Cell("✗ rewritten since", "bad")
        elif inclusion is None:
            state = Cell("◔ on its way", "pending")
        else:
            state = Cell("✔ final there", "final") if inclusion.is_final else Cell("✓ in a block", "good")
        public = f"#{inclusion.block.height}" if inclusion else "–"
        count = str(inclusion.confirmations) if inclusion else "0"
        return (Cell(f"#{anchor.height}", "strong"), shorten_hash(anchor.block), public, count, state)

    return Table(
        title="Anchors in the public chain",
        columns=_ANCHOR_COLUMNS,
        items=anchoring.get_sent(at_us)[::-1] if anchoring is not None else [],
        build_row=build_row,
        name_entity=lambda anchor: Entity("block", anchor.block),
        empty="No block has been anchored yet",
        explain=lambda anchor: explain_anchor(world, anchor, at_us),
        is_newest_first=True,
    )


# Kind of network -------------------------------------------------------------------------------------------------


def describe_kind(world: World, at_us: TimeUs) -> str:
    """Return a description of the kind of network and of what outsiders see."""
    kind = world.access.kind
    text = KINDS[world.access.kind]
    if kind == "public":
        return f"{text} Outsiders see everything."
    anchoring = get_anchoring(world)
    if anchoring is None:
        return f"{text} Outsiders see nothing (access/read)."
    public = anchoring.public.world
    sent = len(anchoring.get_sent(at_us))
    return (
        f"{text} Outsiders see {plural(sent, 'anchor')} in the public chain "
        f"(#{get_canonical(public, at_us).height}, {public.node_count} nodes)."
    )


# Sharing ---------------------------------------------------------------------------------------------------------


def build_share(world: World, node: int, text: str, members: str) -> SharePayload:
    """Return the command that shares a text with other members, and commits to it on the chain.

    Members and their keys are simulated, so the program signs for them. Raises InvalidInput, CommandRefused."""
    if world.access.is_public:
        raise CommandRefused("access/kind", "this network is public, so it has no members to share a text with")
    if not text:
        raise InvalidInput("text", text, "a text for the other members", phrase="a message for the other members")
    payload = Payload(secrets.token_bytes(SALT_BYTES), text.encode("utf-8", "replace"))
    member = build_members(world.setup.seed, world.node_count)[node]
    signed = sign_action(world, NodeId(node), Commit(compute_commitment(payload)), member)
    return SharePayload(
        node=node,
        transaction=encode(signed),
        salt=payload.salt,
        content=payload.content,
        members=find_nodes(world.network.places, write_location_ids(world, members)),
    )
