"""What follows from a recovery phrase, as the nodes of a tree."""

from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace

from app.base.formatting import format_amount
from app.course.subjects.subject import Moment
from app.figures.model import Part
from app.figures.tree import Node
from app.run.actions.backups import restore_key
from chain.crypto.signatures import get_public_key
from chain.units import Address
from chain.wallet.address import compute_address, encode_address

PHRASE: Final = "phrase"
PRIVATE_KEY: Final = "private-key"
LABELS: Final = {PRIVATE_KEY: "Private key", "public-key": "Public key", "address": "Address"}
SHOWN_DIGITS: Final = 32
ONE_WAY: Final = "one way only"


def build_phrase_node(words: Sequence[str]) -> Node:
    """Return the node of a recovery phrase."""
    parts = tuple(Part(f"word-{number}", word, "plain") for number, word in enumerate(words, 1))
    return Node(PHRASE, "Recovery phrase", "plain", words=parts)


def derive_nodes(words: Sequence[str]) -> tuple[list[Node], Address]:
    """Return the keys and the address of a phrase's first account. Raises InvalidMnemonic."""
    private_key = restore_key(" ".join(words), "", 0).reveal()
    public_key = get_public_key(private_key)
    address = compute_address(public_key)
    values = (*(f"{key.hex()[:SHOWN_DIGITS]}…" for key in (private_key, public_key)), encode_address(address))
    pairs = zip(list_unknown_nodes(), values, strict=True)
    return [replace(node, state="plain", value=value) for node, value in pairs], address


def list_unknown_nodes() -> list[Node]:
    """Return the keys and the address before they can be computed."""
    return [Node(part_id, label, "pending", via=ONE_WAY) for part_id, label in LABELS.items()]


def link(nodes: Sequence[Node]) -> tuple[tuple[Node, ...], ...]:
    """Return the levels in which each node follows from the one before it, and takes its link's state from it."""
    parents = ("", *(node.id for node in nodes))
    pairs = zip(nodes, parents, strict=False)
    return tuple((replace(node, parent=parent, link=node.state),) for node, parent in pairs)


def format_balance(moment: Moment, address: Address) -> str:
    """Return the coins at an address, with their unit; empty if there are none."""
    coins = format_coins(moment, address)
    return f"{coins} coins" if coins else ""


def format_coins(moment: Moment, address: Address) -> str:
    """Return the number of coins at an address; empty if there are none."""
    balance = moment.world.ledger.state(moment.probe.head.hash).get_account(address).balance
    return format_amount(balance, moment.world.setup.ledger, 2) if balance else ""
