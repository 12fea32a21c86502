"""Recognising real data: hexadecimal text or bytes, of a Bitcoin block, header or transaction, or of Ethereum's."""

import os
import re
import sys
from collections.abc import Iterable, Sequence
from dataclasses import replace
from io import BytesIO
from pathlib import Path
from typing import Final

from btclib.block import Block, BlockHeader
from btclib.tx import Tx

from app.base.storage.atomic import read_whole
from app.base.storage.paths import expand_home
from app.base.storage.texts import decode_text
from app.views.explorer.inspector.blocks import HEADER_BYTES, RealBlock
from app.views.explorer.inspector.ethereum import RealEthereumTransaction, read_ethereum
from app.views.explorer.inspector.forms import (
    BLOCK_FILE,
    UnreadableData,
    decode_data,
    is_json,
    name_bytes,
    name_text,
    unwrap_record,
)
from app.views.explorer.inspector.networks import ASSUMED, Network
from app.views.explorer.inspector.rules import Rules
from app.views.explorer.inspector.transactions import RealTransaction

MAX_BYTES: Final = 4_000_000
"""No block is larger."""
MAX_FILE_BYTES: Final = 5 * MAX_BYTES
"""Room for hexadecimal digits in UTF-16, with line breaks."""
MAX_PATH: Final = 1000
_PARSE_ERRORS: Final = (ValueError, TypeError, RuntimeError, OverflowError, IndexError)
Specimen = RealBlock | RealTransaction | RealEthereumTransaction


def is_file(text: str) -> bool:
    """Return whether a text names a file, or standard input."""
    return text == "-" or (len(text) < MAX_PATH and os.path.lexists(expand_home(text.strip().strip("\"'"))))


def read_given(text: str) -> bytes:
    """Return the data in a text, or in the file that the text names. Raises ChainroomError."""
    is_path = len(text) < MAX_PATH and re.search(r"[./\\]", text) and not is_json(text) and not name_text(text)
    return read_file(expand_home(text.strip().strip("\"'"))) if is_path or is_file(text) else decode_data(text)


def read_file(path: Path) -> bytes:
    """Return the data in a file, which holds bytes, hexadecimal text or JSON. Raises ChainroomError."""
    is_block_file = re.fullmatch(r"blk[0-9]{5}\.dat", path.name) and os.path.isfile(path)
    if is_block_file and path.stat().st_size > MAX_BYTES:  # Bitcoin Core scrambles them, so only the name tells
        raise UnreadableData(BLOCK_FILE)
    data = sys.stdin.buffer.read(MAX_FILE_BYTES) if str(path) == "-" else read_whole(path, MAX_FILE_BYTES)
    has_byte_order_mark = data.startswith((b"\xff\xfe", b"\xfe\xff", b"\xef\xbb\xbf"))
    if has_byte_order_mark or re.fullmatch(rb"[\t\r\n -~]*", data[:200]):
        return decode_data(decode_text(data, path.name))
    return data


def read_specimen(raw: bytes, earlier: Sequence[Specimen] = (), network: Network | None = None) -> Specimen:
    """Return what some bytes are. They may spend the outputs in ``earlier`` data. Raises UnreadableData."""
    raw = unwrap_record(raw)
    if not raw:
        raise UnreadableData("There is no data here.")
    if len(raw) > MAX_BYTES:
        raise UnreadableData(f"The data is {len(raw)} bytes long, but a Bitcoin block can't exceed {MAX_BYTES} bytes.")
    if (ethereum := read_ethereum(raw)) is not None:
        return ethereum
    known = _collect_transactions(earlier)
    if (transaction := parse_transaction(raw)) is not None:
        payment = RealTransaction(raw, transaction, known, Rules(network or ASSUMED))
        return _relate_to_blocks(payment, [block for block in earlier if isinstance(block, RealBlock)])
    if (block := parse_block(raw)) is not None:
        return RealBlock(raw, block, known, network=network)
    raise UnreadableData(
        name_bytes(raw)
        or f"These {len(raw)} bytes are not a complete Bitcoin block, header or transaction, or a signed Ethereum "
        "transaction. The data may be cut off or contain extra bytes."
    )


def _relate_to_blocks(payment: RealTransaction, blocks: Sequence[RealBlock]) -> RealTransaction:
    """Return a transaction with the rules of the block that has it, or the network of one that it spends from."""
    sources = {spending.prev_out.tx_id for spending in payment.transaction.vin}
    for block in blocks:
        if payment.id in block.tree[0] and block.tree[-1] == [block.block.header.merkle_root]:
            mined = block.transactions[block.tree[0].index(payment.id)]
            return replace(payment, rules=mined.rules, inclusion=mined.inclusion)
        if sources.intersection(block.tree[0]):
            payment = replace(
                payment, rules=Rules(Network(block.rules.network.name, "same as the block it spends from"))
            )
    return payment


def parse_transaction(raw: bytes) -> Tx | None:
    """Return the transaction that some bytes encode exactly, valid or not; None if there is none."""
    try:
        transaction = Tx.parse(BytesIO(raw), check_validity=False)
        is_whole = transaction.vin and transaction.serialize(include_witness=True, check_validity=False) == raw
    except _PARSE_ERRORS:
        return None
    return transaction if is_whole else None


def parse_block(raw: bytes) -> Block | None:
    """Return the block that some bytes encode exactly, valid or not; None if there is none.

    Any 80 bytes have the form of a header, so they count as one only if their target is plausible.
    """
    try:
        if len(raw) == HEADER_BYTES:
            header = BlockHeader.parse(raw, check_validity=False)
            return Block(header, check_validity=False) if 0x10 <= header.bits[0] <= 0x20 else None
        block = Block.parse(BytesIO(raw), check_validity=False)
        is_whole = block.transactions and block.serialize(check_validity=False) == raw
    except _PARSE_ERRORS:
        return None
    return block if is_whole else None


def _collect_transactions(specimens: Iterable[Specimen]) -> dict[bytes, Tx]:
    """Return the Bitcoin transactions in some specimens, by their ID."""
    known: dict[bytes, Tx] = {}
    for specimen in specimens:
        if isinstance(specimen, RealBlock):
            known.update(zip(specimen.tree[0], specimen.block.transactions, strict=True))
        elif isinstance(specimen, RealTransaction):
            known[specimen.id] = specimen.transaction
    return known


def flip_bit(specimen: Specimen, offset: int, field: str) -> Specimen:
    """Return a copy in which the lowest bit of a byte is changed. Raises UnreadableData."""
    changed = bytearray(specimen.raw)
    changed[offset] ^= 1
    raw = bytes(changed)
    origin = f"A copy with one bit changed in byte {offset}: {field}."
    if isinstance(specimen, RealBlock) and (block := parse_block(raw)):
        network = Network(specimen.rules.network.name, "like the original")
        return replace(specimen, raw=raw, block=block, origin=origin, network=network)
    if isinstance(specimen, RealTransaction) and (transaction := parse_transaction(raw)):
        return replace(specimen, raw=raw, transaction=transaction, origin=origin, is_copy_doubtful=False)
    if isinstance(specimen, RealEthereumTransaction) and (ethereum := read_ethereum(raw)):
        return replace(ethereum, origin=origin)
    raise UnreadableData(f"With that bit of “{field}” changed, the data can't even be parsed, so every node drops it.")
