"""The forms in which nodes, wallets and explorers hand out data. Each is unwrapped, or else named."""

import json
import re
from typing import Final

from btclib.script.script_pub_key import type_and_payload

from chain.errors import ChainroomError

RAW_KEYS: Final = ("result", "hex", "raw", "rawTransaction", "raw_transaction", "rawtx", "psbt")
"""Where JSON has its data: in an answer of JSON-RPC, of bitcoin-cli, or of one of Ethereum's signers."""
BLOCK_FILE: Final = (
    "This is all or part of a Bitcoin Core block file (blk*.dat), not a single block. "
    "To get one block, run “bitcoin-cli getblock HASH 0”."
)
_PSBT: Final = (
    "This is a partially signed transaction (PSBT). "
    "Once it is signed, “bitcoin-cli finalizepsbt” prints the raw transaction."
)
_SCRIPT: Final = (
    "This is a script, not a transaction. To step through it, open “Real Bitcoin data” and choose "
    "“A script of your own”."
)
_TEXTS: Final = {
    r"cHNidP[\w+/=\s]*": _PSBT,
    r"https?://\S+|[\w.-]+\.[a-z]+/(\S+/)?(tx|block)/\w+": (
        "This is a link, not the data. Copy the raw hex from its page, or look up a Bitcoin hash on an Esplora server."
    ),
    r"(bc|tb|bcrt)1[a-z0-9]{8,87}|[123mn][1-9A-HJ-NP-Za-km-z]{25,34}": (
        "This looks like an address. Only blocks and transactions can be checked."
    ),
    r"(\S+\s+)*OP_[A-Z0-9_]+(\s.*)?": _SCRIPT,
}
_MAX_NAMED_LETTERS: Final = 2000
_SIZES: Final = {
    20: "These 20 bytes may be an address. Only blocks and transactions can be checked.",
    32: "These 32 bytes may be a hash, which identifies a block or transaction but isn't its raw data.",
}
_MAGICS: Final = tuple(map(bytes.fromhex, ("f9beb4d9", "0b110907", "1c163f28", "0a03cf40", "fabfb5da")))
"""How a record of a block file begins on each network. Source: Bitcoin Core, ``pchMessageStart``."""


class UnreadableData(ChainroomError):
    """Data that is not a whole block or transaction."""


def is_json(text: str) -> bool:
    """Return whether a text begins as a JSON object or list."""
    return text.lstrip().startswith(("{", "["))


def name_text(text: str) -> str | None:
    """Return a sentence about a text in a known form that holds no raw data."""
    beginning = text.strip().strip("\"'")[:_MAX_NAMED_LETTERS]
    return next((sentence for form, sentence in _TEXTS.items() if re.fullmatch(form, beginning, re.DOTALL)), None)


def name_bytes(raw: bytes) -> str | None:
    """Return a sentence about bytes in a known form that is no block or transaction."""
    if raw.startswith(b"psbt\xff"):
        return _PSBT
    if raw.startswith(_MAGICS):
        return BLOCK_FILE
    return _SIZES.get(len(raw)) if type_and_payload(raw)[0] == "unknown" else _SCRIPT


def unwrap_record(raw: bytes) -> bytes:
    """Return the block in a block file with one record, and any other bytes as they are."""
    end = 8 + int.from_bytes(raw[4:8], "little")
    is_record = raw.startswith(_MAGICS) and len(raw.rstrip(b"\0")) <= end <= len(raw)
    return raw[8:end] if is_record else raw


def unwrap_json(text: str, keys: tuple[str, ...] = RAW_KEYS) -> str:
    """Return the text that JSON has under the first of some keys, however nested. Raises UnreadableData."""
    try:
        value = json.loads(text)
    except ValueError, RecursionError:
        raise UnreadableData("This looks like JSON, but it is cut off or damaged.") from None
    while not isinstance(value, str):
        match value:
            case [only]:
                value = only
            case [_, *_]:
                raise UnreadableData(f"This JSON is a list of {len(value)} items. Open them one at a time.")
            case dict() if present := [key for key in keys if value.get(key)]:
                value = value[present[0]]
            case {"error": error} if error:
                raise UnreadableData("This JSON is an error message from a node and contains no data.")
            case _:
                raise UnreadableData(
                    "This JSON has no raw data, such as a “hex” field. Get it from a node with “getrawtransaction ID”, "
                    "“getblock HASH 0” or “eth_getRawTransactionByHash”."
                )
    return value


def decode_data(text: str) -> bytes:
    """Return the bytes in JSON, or in hexadecimal text, which may have spaces, quotes and 0x. Raises UnreadableData."""
    text = unwrap_json(text) if is_json(text) else text
    digits = "".join(text.split()).strip("\"'").removeprefix("0x").removeprefix("0X")
    if stray := re.search(r"[^0-9a-fA-F]", digits):
        raise UnreadableData(
            name_text(text) or f"This is not hexadecimal: character {stray.start() + 1} is {stray[0]!r}."
        )
    if len(digits) % 2:
        raise UnreadableData("This has an odd number of hexadecimal digits, so some of it is missing.")
    return bytes.fromhex(digits)
