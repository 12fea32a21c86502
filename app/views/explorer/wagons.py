"""A tampered copy of the chain as the wagons of the figure ``blocks``."""

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Final

from app.base.formatting import format_amount, plural
from app.figures.blocks import Wagon
from app.figures.model import Tags
from app.run.address_holders import MARK, Holders
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Transfer
from chain.ledger.block import Block
from chain.simulation.tampering import StoredCopy
from chain.simulation.world import World
from chain.wallet.address import encode_address

HASH_DIGITS: Final = 4
YOU: Final = "you"
NO_NAMES: Final[Mapping[str, str]] = MappingProxyType({})
VERDICTS: Final = {
    "ledger/parent": "wrong parent hash",
    "ledger/transactions-root": "doesn't match header",
    "ledger/state-root": "wrong balances",
    "ledger/signature": "wrong signature",
    "proof-of-work/target": "hash misses the target",
    "consensus/parent": "its parent was refused",
}
"""Why a block is refused, in a few words."""
_BREAKS: Final = {
    "ledger/transactions-root": "Block {height}'s payments no longer match its header.",
    "ledger/state-root": "Block {height}'s header no longer matches the balances.",
    "ledger/signature": "Block {height} has a new header, but the old signature doesn't match the edited payment.",
    "ledger/nonce": "A payment in block {height} no longer has its sender's next sequence number.",
    "proof-of-work/target": "Block {height}'s hash no longer meets the target.",
}


def build_edited_copy(world: World, branch: Sequence[BlockRecord], edit: str, mined: int) -> StoredCopy:
    """Return a copy of a branch after an edit of its very first payment, and mining some blocks again.

    The edit is ``amount``, ``recipient`` or ``remove``.
    """
    first, *later = branch
    copy = StoredCopy(world, first, later)
    if edit == "remove":
        copy.drop(0)
    else:
        values = {"amount": "0.01", "recipient": encode_address(first.block.transactions[0].sender)}
        copy.edit(f"{edit}-0", values[edit])
    for index in range(min(mined, len(copy.blocks))):
        copy.mine_again(index)
    return copy


def list_refused(copy: StoredCopy) -> list[int]:
    """Return the positions of the blocks that other nodes refuse."""
    return [position for position in range(len(copy.blocks)) if copy.get_opinion(position).rule]


def describe_break(copy: StoredCopy, position: int) -> str:
    """Return why other nodes refuse a block whose parent they accept."""
    opinion = copy.get_opinion(position)
    height = copy.records[position].height
    if not opinion.is_linked and position - 1 in copy.mined:
        new = abbreviate(copy.blocks[position - 1].hash)
        old = abbreviate(copy.blocks[position].header.parent)
        return f"Mining gave block {height - 1} the hash {new}. Block {height} still points to {old}."
    return _BREAKS.get(opinion.rule, "Block {height}: {message}.").format(height=height, message=opinion.message)


def abbreviate(digest: bytes) -> str:
    """Return the end of a block's hash. Its beginning may be only zeros."""
    return digest.hex()[-HASH_DIGITS:]


def identify_wagon(height: int | str) -> str:
    """Return the id of the wagon at a height."""
    return f"block-{height}"


def build_wagon(record: BlockRecord, holders: Holders, names: Mapping[str, str] = NO_NAMES) -> Wagon:
    """Return a block as all nodes have it. ``names`` says what to call some people instead."""
    content, tags = _describe_content(record.block, holders, names)
    return Wagon(
        identify_wagon(record.height),
        str(record.height),
        "holds",
        parent=abbreviate(record.block.header.parent),
        hash=abbreviate(record.hash),
        original=abbreviate(record.hash),
        is_coupled=True,
        content=content,
        tags=tags,
        verdict="valid",
    )


def build_copied_wagon(
    copy: StoredCopy, position: int, holders: Holders, names: Mapping[str, str] = NO_NAMES, payment: int = 0
) -> Wagon:
    """Return a block of a copy, with the verdict of other nodes. ``payment`` is the index of the one to show."""
    record = copy.records[position]
    block = copy.blocks[position]
    opinion = copy.get_opinion(position)
    is_struck = len(block.transactions) < len(record.block.transactions)
    content, tags = _describe_content(record.block if is_struck else block, holders, names, payment)
    change = "" if block is record.block else "edited"
    return Wagon(
        identify_wagon(record.height),
        str(record.height),
        "broken" if opinion.rule else "holds",
        parent=abbreviate(block.header.parent),
        hash=abbreviate(block.hash),
        original=abbreviate(record.hash),
        is_coupled=opinion.is_linked,
        content=content,
        tags=tags,
        is_struck=is_struck,
        change="mined again" if position in copy.mined else change,
        verdict=VERDICTS.get(opinion.rule, opinion.message),
    )


def _describe_content(block: Block, holders: Holders, names: Mapping[str, str], payment: int = 0) -> tuple[str, Tags]:
    """Return the words and tags of one of a block's payments."""
    if not block.transactions:
        return "no payments", ()
    signed = block.transactions[payment]
    action = signed.transaction.action
    if not isinstance(action, Transfer):
        return plural(len(block.transactions), "transaction"), ()
    amount = format_amount(action.amount, holders.ledger)
    people = map(holders.describe, (signed.sender, action.recipient))
    payer, payee = (names.get(name.removesuffix(MARK), name) for name in people)
    words = f"You pay {payee} {amount}" if payer == YOU else f"{payer} pays {payee} {amount}"
    return words, (f"payer={payer}", f"payee={payee}", f"amount={amount}")
