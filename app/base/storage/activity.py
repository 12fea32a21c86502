"""What was done in a saved run, for its name and for lists: ``3 payments, 1 attack``."""

from collections import Counter
from collections.abc import Mapping
from typing import Any, Final

import msgspec

_NOUNS: Final = {
    "request-coins": "faucet request",
    **dict.fromkeys(("double-spend", "turn-byzantine", "reorg"), "attack"),
}
"""By the names of commands in a save."""
_COUNTED: Final = ("payment", "transaction", "attack", "change", "bookmark")
_TRANSFER: Final = 1
_BATCH: Final = 2
_CALL: Final = 4
_TOKEN_TRANSFER: Final = bytes.fromhex("a9059cbb")


def name_saved_command(command: Mapping[str, Any]) -> str:
    """Return the noun for a command of a save. Raises KeyError or TypeError if it is damaged."""
    if command["command"] == "submit-transaction":
        return "payment" if _is_payment(command["transaction"]) else "transaction"
    return _NOUNS.get(command["command"], "change")


def _is_payment(transaction: object) -> bool:
    """Return whether a transaction is known to pay coins or tokens.

    This only glances at its action, since decoding all transactions would make a list of saves slow.
    """
    try:
        signed = msgspec.msgpack.decode(msgspec.convert(transaction, bytes))
    except (msgspec.DecodeError, ValueError, RecursionError):  # such as one in Ethereum's format
        return False
    match signed:
        case [[*_, [tag, _, _, bytes(data)]], _] if tag == _CALL:
            return data.startswith(_TOKEN_TRANSFER)
        case [[*_, [tag, *_]], _]:
            return tag in (_TRANSFER, _BATCH)
    return False


def describe_activity(document: Mapping[str, Any]) -> str | None:
    """Return what was done in a run. None if nothing was, or the run is damaged."""
    try:
        counts = Counter(name_saved_command(entry["command"]) for entry in document["commands"])
        counts["bookmark"] = len(document["bookmarks"])
    except (KeyError, TypeError):
        return None
    parts = []
    kinds = [kind for kind in _COUNTED if counts[kind]]
    for kind in kinds or ["faucet request"]:  # only worth a mention if nothing else was done
        if counts[kind] == 1:
            parts.append(f"1 {kind}")
        elif counts[kind] > 1:
            parts.append(f"{counts[kind]} {kind}s")
    return ", ".join(parts) or None
