"""Ethereum's transaction format, as wallets and client libraries sign and send it.

A typed transaction (EIP-2718) is a type byte followed by an RLP list; a legacy transaction is the list alone. Supported
types are 0 with or without a chain ID (EIP-155), 1 (access lists, EIP-2930), 2 (base fee and tip, EIP-1559) and 4 (set
code, EIP-7702). The sender is not part of the data but recovered from the signature.
"""

from dataclasses import astuple
from typing import Any, Final, NamedTuple

from chain.contracts.evm.authorization import recover_address
from chain.contracts.evm.message import Authorization
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import N, sign
from chain.errors import InvalidEncoding, InvalidTransaction
from chain.units import Address

MAX_BYTES: Final = 131_072
"""Maximum size of a transaction. Source: go-ethereum legacypool, txMaxSize."""
AccessList = tuple[tuple[Address, tuple[int, ...]], ...]


class EthereumEnvelope(NamedTuple):
    """The fields of an Ethereum transaction."""

    type: int
    chain_id: int
    """0: valid on every chain, as all type 0 transactions were before EIP-155."""
    nonce: int
    gas_limit: int
    max_fee_per_gas: int
    max_tip_per_gas: int
    """Types 0 and 1 have a single gas price, which sets both."""
    to: Address | None
    """None: creates a contract from ``data``."""
    value: int
    data: bytes
    access_list: AccessList = ()
    authorizations: tuple[Authorization, ...] = ()
    v: int = 0
    """As encoded: the parity of y. Type 0 adds 27, or 35 plus twice the chain ID."""
    r: int = 0
    s: int = 0
    sender: Address = Address(b"")


_PRICE: Final = ("nonce", "max_fee_per_gas", "gas_limit", "to", "value", "data")
_PRICE_AND_TIP: Final = ("chain_id", "nonce", "max_tip_per_gas", *_PRICE[1:], "access_list")
_SIGNATURE: Final = ("v", "r", "s")
FIELDS: Final[dict[int, tuple[str, ...]]] = {
    0: (*_PRICE, *_SIGNATURE),
    1: ("chain_id", *_PRICE, "access_list", *_SIGNATURE),
    2: (*_PRICE_AND_TIP, *_SIGNATURE),
    4: (*_PRICE_AND_TIP, "authorizations", *_SIGNATURE),
}
"""The fields of each type, in the order of the encoding."""
_FORMS: Final[dict[str, Any]] = {
    "nonce": 8,
    "gas_limit": 8,
    "to": (0, 20),
    "data": (),
    "access_list": [[(20,), [(32,)]]],
    "blob_hashes": [(32,)],
    "authorizations": [[32, (20,), 8, 1, 32, 32]],
}
"""Field formats for ``_read``; all other fields are numbers of up to 32 bytes."""


def _read(item: Any, form: Any) -> Any:
    """Return an item in the given format, or raise ValueError.

    An int is the maximum size of a number in bytes; a tuple lists the allowed lengths of a byte string. A list holds
    the formats of a list's items, or a single format for all of them.
    """
    if isinstance(form, int):
        if not isinstance(item, bytes) or item[:1] == b"\0" or len(item) > form:
            raise ValueError(f"a number of at most {form} bytes without zeros in front is needed")
        return int.from_bytes(item)
    if isinstance(form, tuple):
        if not isinstance(item, bytes) or (form and len(item) not in form):
            raise ValueError(f"{' or '.join(map(str, form))} bytes are needed".lstrip())
        return item
    forms = form * len(item) if len(form) == 1 else form
    if not isinstance(item, list) or len(item) != len(forms):
        raise ValueError(f"a list of {len(forms)} items is needed" if len(form) > 1 else "a list is needed")
    return tuple(map(_read, item, forms, strict=True))


def read_field(name: str, item: Any) -> Any:
    """Return the value of a field's RLP item. Raises ValueError."""
    return _read(item, _FORMS.get(name, 32))


def is_envelope(data: bytes) -> bool:
    """Return whether bytes can only be an Ethereum transaction: chainroom's own start with 0x92."""
    return data[:1] > b"\xbf" or b"\0" < data[:1] < b"\x05"


def read_envelope(raw: bytes) -> EthereumEnvelope:
    """Decode a signed transaction and recover its sender. Raises InvalidTransaction.

    Rules: ethereum/type, ethereum/encoding, ethereum/signature.
    """
    type_ = 0 if raw[:1] > b"\xbf" else int.from_bytes(raw[:1]) or -1
    names = FIELDS.get(type_)
    if names is None:
        why = "its blobs would lie beside the blocks, which this chain does not have" if type_ == 3 else "it is unknown"
        raise InvalidTransaction("ethereum/type", f"type {raw[:1].hex()}: {why}; types 0, 1, 2 and 4 are accepted")
    if len(raw) > MAX_BYTES:
        raise InvalidTransaction("ethereum/encoding", f"{len(raw)} bytes; a transaction has at most {MAX_BYTES}")
    name = "transaction"
    fields = dict[str, Any]()
    try:
        items = decode_rlp(raw[type_ > 0 :])
        if not isinstance(items, list) or len(items) != len(names):
            raise ValueError(f"a list of {len(names)} items is needed")
        for name, item in zip(names, items, strict=True):
            fields[name] = read_field(name, item)
            if not fields[name] and (name in ("chain_id", "authorizations") or (name, type_) == ("to", 4)):
                raise ValueError("it must not be empty or 0")
    except (InvalidEncoding, ValueError) as error:
        raise InvalidTransaction("ethereum/encoding", f"{name}: {error}") from None
    fields["to"] = fields["to"] or None
    fields["access_list"] = tuple(
        (address, tuple(map(int.from_bytes, keys))) for address, keys in fields.get("access_list", ())
    )
    fields["authorizations"] = tuple(Authorization(*values) for values in fields.get("authorizations", ()))
    fields.setdefault("max_tip_per_gas", fields["max_fee_per_gas"])
    v = fields["v"]
    unsigned = items[:-3]
    if type_ == 0:
        fields["chain_id"], v = divmod(v - 35, 2) if v > 36 else (0, v - 27)
        unsigned += [fields["chain_id"], b"", b""] if fields["chain_id"] else []
    digest = compute_keccak(raw[:1] * (type_ > 0) + encode_rlp(unsigned))
    sender = recover_address(digest, v, fields["r"], fields["s"]) if v in (0, 1) and fields["s"] <= N // 2 else None
    if not fields["s"] and 0 < fields["r"] < 1 << 160:
        sender = fields["r"].to_bytes(20)  # unsigned transaction: only test chains accept it
    if sender is None:
        raise InvalidTransaction("ethereum/signature", "v, r and s are nobody's signature; s must be low (EIP-2)")
    return EthereumEnvelope(type_, **fields, sender=Address(sender))


def sign_ethereum(envelope: EthereumEnvelope, key: int) -> bytes:
    """Return the encoding of a transaction signed with a private key. Its current signature and sender are ignored.

    With key 0 the transaction stays unsigned and carries the sender in place of a signature, for test chains.
    """
    type_ = envelope.type
    chain_id = envelope.chain_id
    accesses = [(address, [key.to_bytes(32) for key in keys]) for address, keys in envelope.access_list]
    consents = list(map(astuple, envelope.authorizations))
    said = envelope._asdict() | {"to": envelope.to or b"", "access_list": accesses, "authorizations": consents}
    items = [said[name] for name in FIELDS[type_][:-3]]
    head = bytes([type_]) if type_ > 0 else b""
    protected = type_ == 0 and chain_id > 0
    digest = compute_keccak(head + encode_rlp([*items, *((chain_id, 0, 0) if protected else ())]))
    signature = sign(key, digest) if key else envelope.sender.rjust(32, b"\0") + bytes(33)
    v = signature[64]
    if type_ == 0:
        v += 35 + 2 * chain_id if protected else 27
    return head + encode_rlp([*items, v, int.from_bytes(signature[:32]), int.from_bytes(signature[32:64])])
