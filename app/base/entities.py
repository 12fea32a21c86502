"""Entities with their own page: blocks, transactions, addresses, nodes, events, lists and real data."""

from typing import Any, Literal, NamedTuple

Kind = Literal["block", "transaction", "address", "node", "event", "list", "real"]


class Entity(NamedTuple):
    """A reference to an entity, which ``enter`` opens and ``y`` copies."""

    kind: Kind
    key: Any  # bytes or int, depending on the kind
    """Hash of a block or transaction, 20 bytes of an address, index of a node or of a record of history, name of a
    list (app/views/explorer/pages.py), or an object with the ``page`` of real data
    (app/views/explorer/inspector/pages.py)."""
