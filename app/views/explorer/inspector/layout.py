"""The bytes of real data, field by field."""

from collections.abc import Sequence
from typing import Final

from btclib import var_int

from app.base.models import CellKind
from app.views.explorer.inspector.blocks import RealBlock
from app.views.explorer.inspector.ethereum import RealEthereumTransaction
from app.views.explorer.inspector.reading import Specimen
from app.views.explorer.inspector.transactions import RealTransaction, format_bitcoin
from app.views.explorer.raw import ByteRange
from chain.contracts.rlp import encode_rlp

_MEANINGS: Final = {
    "version": "Determines which rules apply. Numbers are stored with the least significant byte first.",
    "previous block": "The hash of the previous header, with its bytes in reverse order.",
    "Merkle root": "One hash that commits to all transactions and their order.",
    "time": "Seconds since 1970, by the miner's clock.",
    "bits": "The target in compact form: three digits and an exponent, in base 256.",
    "nonce": "The number that miners vary until the header's hash meets the target.",
    "count": "The number of items that follow.",
    "length": "The number of bytes that follow.",
    "SegWit marker": "Indicates that witnesses follow the outputs (BIP 144). It is not part of the ID.",
    "source": "The ID of the transaction whose output is spent; zeros in a coinbase.",
    "source index": "Which output of that transaction is spent.",
    "script": "In an input, the unlocking script, or a coinbase's free text. In an output, the locking script.",
    "sequence": "Enables the lock time, and can set a minimum age for the spent output (BIP 68).",
    "amount": "The amount in satoshis. One bitcoin is 100 000 000 satoshis.",
    "item": "An item of the witness, such as a signature or a script. It is not part of the ID.",
    "lock time": "The height or time after which the transaction can be mined; 0 means immediately.",
}


class _Parts:
    """Cuts bytes into named parts, in order."""

    def __init__(self, raw: bytes) -> None:
        self._raw = raw
        self._end = 0
        self.parts: list[ByteRange] = []

    def add(self, size: int, name: str, value: object = "", owner: str = "", kind: CellKind = "text") -> None:
        """Add the next bytes, if there are any. ``kind`` is that of a value which is no integer."""
        data = self._raw[self._end : self._end + size]
        if data:
            path = f"{owner} {name}".strip()
            kind = "integer" if isinstance(value, int) else kind
            meaning = _MEANINGS.get(name, "")
            self.parts.append(ByteRange(self._end, data, name=path, value=str(value), meaning=meaning, kind=kind))
        self._end += size

    def add_count(self, items: Sequence[object], owner: str, name: str = "count") -> None:
        """Add the variable-length integer that counts some items."""
        self.add(len(var_int.serialize(len(items))), name, len(items), owner)

    def add_sized(self, data: bytes, name: str, owner: str) -> None:
        """Add a length, and as many bytes."""
        self.add_count(data, owner, "length")
        self.add(len(data), name, owner=owner)


def list_parts(specimen: Specimen) -> list[ByteRange]:
    """Return the fields in order. A block's transactions have their own."""
    parts = _Parts(specimen.raw)
    if isinstance(specimen, RealBlock):
        _add_header(parts, specimen)
    elif isinstance(specimen, RealTransaction):
        _add_transaction(parts, specimen)
    else:
        _add_ethereum(parts, specimen)
    return parts.parts


def _add_header(parts: _Parts, block: RealBlock) -> None:
    header = block.block.header
    parts.add(4, "version", f"{header.version:#x}")
    parts.add(32, "previous block", header.previous_block_hash.hex())
    parts.add(32, "Merkle root", header.merkle_root.hex())
    parts.add(4, "time", f"{header.time:%Y-%m-%d %H:%M:%S}", kind="sentence")
    parts.add(4, "bits", header.bits.hex())
    parts.add(4, "nonce", header.nonce)
    parts.add_count(block.block.transactions, "transaction")


def _add_transaction(parts: _Parts, payment: RealTransaction) -> None:
    transaction = payment.transaction
    parts.add(4, "version", transaction.version)
    parts.add(2 if transaction.is_segwit else 0, "SegWit marker")
    parts.add_count(transaction.vin, "input")
    for index, spending in enumerate(transaction.vin):
        owner = f"input {index}"
        parts.add(32, "source", spending.prev_out.tx_id.hex(), owner)
        parts.add(4, "source index", spending.prev_out.vout, owner)
        parts.add_sized(spending.script_sig, "script", owner)
        parts.add(4, "sequence", f"{spending.sequence:#x}", owner)
    parts.add_count(transaction.vout, "output")
    for index, output in enumerate(transaction.vout):
        parts.add(8, "amount", format_bitcoin(output.value), f"output {index}", "quantity")
        parts.add_sized(output.script_pub_key.script, "script", f"output {index}")
    for index, spending in enumerate(transaction.vin if transaction.is_segwit else ()):
        parts.add_count(spending.script_witness.stack, f"witness {index}")
        for item in spending.script_witness.stack:
            parts.add_sized(item, "item", f"witness {index}")
    parts.add(4, "lock time", transaction.lock_time)


def describe_ethereum_item(payment: RealEthereumTransaction, name: str) -> str:
    """Return the value of a field of an Ethereum transaction."""
    item = payment.items[name]
    if isinstance(item, list):
        return f"a list of {len(item)}"
    if name in ("to", "data", "r", "s"):
        return f"0x{item.hex()}" if item else "none"
    unit = " wei" if name == "value" or name.endswith("_gas") else ""
    return f"{payment.get_number(name)}{unit}"


def _add_ethereum(parts: _Parts, payment: RealEthereumTransaction) -> None:
    sizes = {name: len(encode_rlp(item)) for name, item in payment.items.items()}
    type_bytes = 1 if payment.type else 0
    parts.add(type_bytes, "type", payment.type)
    parts.add(len(payment.raw) - type_bytes - sum(sizes.values()), "length", sum(sizes.values()))
    for name, size in sizes.items():
        label = name.replace("_", " ") if name != "nonce" else "account nonce"
        parts.add(size, label, describe_ethereum_item(payment, name), kind="integer")
