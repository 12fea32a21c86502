"""Annotated canonical encoding of transactions and headers.

Values are encoded as MessagePack arrays of their fields (chain/encoding.py), and Ethereum transactions as RLP lists
(chain/contracts/ethereum_transaction.py). The concatenated parts are exactly the encoded value.
"""

from typing import Any, Final, NamedTuple

import msgspec

from app.base.models import Cell, CellKind, Column, Explanation, Table
from chain.contracts.ethereum_transaction import FIELDS, EthereumEnvelope
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.encoding import encode
from chain.ledger.transaction import SignedTransaction, encode_transaction

BYTES_SHOWN: Final = 16
"""Bytes per row."""


class ByteRange(NamedTuple):
    """A range of bytes with its meaning."""

    start: int
    data: bytes
    name: str
    """Path of the field: ``transaction.action.amount``."""
    value: str
    meaning: str
    kind: CellKind


_MEANINGS: Final = {
    "array": "MessagePack's marker for an array, with its number of fields.",
    "tag": "The kind of action.",
    "chain_id": "The chain this transaction is valid on. This prevents replays on other chains (EIP-155).",
    "authority": "The public key that must sign; the sender's address is a hash of it.",
    "nonce": (
        "In a transaction: the number of the sender's earlier transactions. In a header: the value found by mining."
    ),
    "gas_limit": "The maximum amount of gas.",
    "max_fee_per_gas": "The maximum price in units per gas, including the base fee and tip (EIP-1559).",
    "max_tip_per_gas": "The maximum tip for the proposer in units per gas (EIP-1559).",
    "recipient": "The recipient: the last 20 bytes of a public key's hash.",
    "amount": "The amount in units. One coin is 1 000 000 000 units.",
    "memo": "A note in UTF-8 that everyone can read.",
    "type": "The type of Ethereum transaction (EIP-2718).",
    "list": "RLP's marker for a list, with the number of bytes that follow.",
    "to": "The recipient or contract. Empty if the transaction creates a contract.",
    "access_list": "Accounts and storage slots that are paid for in advance (EIP-2930).",
    "authorizations": "Accounts that delegate to a contract's code, with their signatures (EIP-7702).",
    "v": (
        "Identifies which of two possible keys was used to sign. "
        "Legacy transactions add the chain ID to this value (EIP-155)."
    ),
    "r": "The first half of the signature: a point on the secp256k1 curve.",
    "s": "The second half of the signature. The sender's address is derived from v, r and s.",
    "signature": "Ed25519, 64 bytes: a point and a number that only the key's owner can compute for this data.",
    "contract": "The contract that is called.",
    "value": "The number of units sent with the call.",
    "data": "The function and arguments, encoded according to the contract's ABI.",
    "code": "The program that returns the contract's code.",
    "validator": "The validator's account.",
    "threshold": "The number of required signatures.",
    "not_before_us": "The virtual time before which the account cannot pay.",
    "parent": "The hash of the previous block, which commits to all earlier blocks.",
    "height": "The number of earlier blocks on this branch.",
    "time_us": "The proposer's timestamp, in microseconds of virtual time.",
    "proposer": "The account that receives the subsidy and tips.",
    "state_root": "The Merkle root of all accounts after the block, used to prove any balance.",
    "transactions_root": "The Merkle root of the transactions, used to prove that a transaction is in the block.",
    "receipts_root": "The Merkle root of the transactions' receipts.",
    "gas_used": "The gas used by the block's transactions.",
    "base_fee_per_gas": "The base fee that is burned, in units per gas.",
    "consensus": "Protocol data, such as a target, slot or signature. The ledger ignores it.",
}


def build_parts(value: msgspec.Struct) -> list[ByteRange]:
    """Return the parts of a value's encoding in order, for Ethereum transactions those of the RLP encoding."""
    parts: list[ByteRange] = []
    if isinstance(value, SignedTransaction) and value.envelope is not None and value.is_signature_valid:
        _add_envelope(parts, value.envelope, encode_transaction(value))
    else:
        _add_struct(parts, value, "")
    return parts


def _add_envelope(parts: list[ByteRange], envelope: EthereumEnvelope, raw: bytes) -> None:
    start = int(envelope.type > 0)
    items = [encode_rlp(item) for item in decode_rlp(raw[start:])]
    if start:
        _add(parts, raw[:1], "type", str(envelope.type))
    size = sum(map(len, items))
    _add(parts, raw[start : len(raw) - size], "list", f"{size} bytes")
    for name, item in zip(FIELDS[envelope.type], items, strict=True):
        value = getattr(envelope, name)
        if isinstance(value, bytes):
            shown = value.hex()
        elif value is None:
            shown = "none"
        else:
            shown = str(value)
        if isinstance(value, tuple):
            _add(parts, item, name, f"{len(value)} items")
        else:
            _add(parts, item, name, shown, _get_cell_kind(value))


def _add(parts: list[ByteRange], data: bytes, name: str, value: str, kind: CellKind = "sentence") -> None:
    start = parts[-1].start + len(parts[-1].data) if parts else 0
    meaning = _MEANINGS.get(name.rpartition(".")[2], "")
    parts.append(ByteRange(start, data, name, value, meaning, kind))


def _add_struct(parts: list[ByteRange], value: msgspec.Struct, way: str) -> None:
    fields = msgspec.structs.asdict(value)
    tag = value.__struct_config__.tag
    count = len(fields) + (tag is not None)
    _add(parts, _encode_head(count), f"{way}array", f"{count} fields")
    if tag is not None:
        _add(parts, encode(tag), f"{way}tag", f"{tag}: {type(value).__name__}")
    for name, field in fields.items():
        _add_value(parts, field, way + name)


def _add_value(parts: list[ByteRange], value: Any, way: str) -> None:
    if isinstance(value, msgspec.Struct):
        _add_struct(parts, value, f"{way}.")
    elif isinstance(value, tuple):
        _add(parts, _encode_head(len(value)), f"{way}.array", f"{len(value)} items")
        for index, item in enumerate(value):
            _add_value(parts, item, f"{way}.{index}")
    else:
        shown = value.hex() if isinstance(value, bytes) else str(value)
        _add(parts, encode(value), way, shown, _get_cell_kind(value))


def _get_cell_kind(value: object) -> CellKind:
    return "integer" if isinstance(value, int) else "text"


def _encode_head(count: int) -> bytes:
    """Return the header of an array with ``count`` items."""
    return encode([None] * count)[: -count or None]


COLUMNS: Final = (
    Column("at", 4, "right", kind="sentence"),
    Column("bytes", 32),
    Column("field", 16, is_flexible=True),
    Column("value", 12, is_flexible=True),
)


def build_rows(parts: list[ByteRange]) -> list[tuple[ByteRange, int]]:
    """Return the rows, each as a part and an offset into it."""
    return [(part, start) for part in parts for start in range(0, max(1, len(part.data)), BYTES_SHOWN)]


def build_part_row(part: ByteRange, start: int) -> tuple[Cell, ...]:
    """Return the cells of a row, for COLUMNS. Only the first row of a part shows its name."""
    data = Cell(part.data[start : start + BYTES_SHOWN].hex())
    name, value = ("", "") if start else (part.name, part.value)
    return Cell(f"{part.start + start:x}", "muted"), data, Cell(name, "accent"), Cell(value, "muted", part.kind)


def explain_part(part: ByteRange) -> Explanation:
    """Return an explanation of a part."""
    numbers = (
        ("at", f"byte {part.start} to {part.start + len(part.data) - 1}"),
        ("bytes", part.data[:32].hex() + ("…" if len(part.data) > 32 else "")),
        ("value", part.value[:64]),
    )
    return Explanation(f"Bytes of {part.name}", "", numbers, part.meaning or "One of this value's fields.")


def build_raw_table(value: msgspec.Struct) -> Table[tuple[ByteRange, int]]:
    """Return the encoding of a transaction or header as a table."""
    return build_parts_table(build_parts(value))


def build_parts_table(parts: list[ByteRange]) -> Table[tuple[ByteRange, int]]:
    """Return the table of some annotated bytes."""
    title = f"Raw {parts[-1].start + len(parts[-1].data)} B"
    return Table(
        title, COLUMNS, build_rows(parts), lambda row: build_part_row(*row), explain=lambda row: explain_part(row[0])
    )
