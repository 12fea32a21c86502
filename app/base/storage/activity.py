"""What was done in a saved run, for its name and for lists: ``3 payments, 1 attack``."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain, pairwise
from typing import Any, Final, NamedTuple

import msgspec

_NOUNS: Final = {
    "request-coins": "faucet request",
    **dict.fromkeys(("double-spend", "reorg"), "attack"),
}
"""By the names of commands in a save."""
_COUNTED: Final = ("payment", "transaction", "attack", "change", "bookmark")
_TRANSFER: Final = 1
_BATCH: Final = 2
_CALL: Final = 4
_TOKEN_TRANSFER: Final = bytes.fromhex("a9059cbb")


class SavedCommand(NamedTuple):
    """A command of a save, with its noun."""

    noun: str
    command: Mapping[str, Any]
    replaced: Mapping[str, Any] | None = None
    """The previous payment with the same sender and nonce, which this one may speed up or cancel."""
    is_repeat: bool = False
    """Whether it does to one more node what the command before it did, as when a cartel begins or ends an attack."""

    @property
    def is_counted(self) -> bool:
        """Whether it is a payment, attack or change of its own."""
        return self.replaced is None and not self.is_repeat


def name_saved_commands(commands: Iterable[Mapping[str, Any]]) -> Iterator[SavedCommand]:
    """Yield each command of a save with its noun. Raises KeyError or TypeError if one is damaged."""
    latest_payments: dict[str, Mapping[str, Any]] = {}
    for previous, command in pairwise(chain([{}], commands)):
        if command["command"] == "turn-byzantine":
            behaviour = command.get("behaviour")
            is_same = previous.get("command") == "turn-byzantine" and previous.get("behaviour") == behaviour
            yield SavedCommand("change" if behaviour == "honest" else "attack", command, is_repeat=is_same)
        elif command["command"] != "submit-transaction":
            yield SavedCommand(_NOUNS.get(command["command"], "change"), command)
        elif identity := _identify_payment(command["transaction"]):
            yield SavedCommand("payment", command, latest_payments.get(identity))
            latest_payments[identity] = command
        else:
            yield SavedCommand("transaction", command)


def _identify_payment(transaction: object) -> str:
    """Return the sender and nonce of a transaction that is known to pay coins or tokens, or else an empty string.

    This only glances at its fields, since decoding all transactions would make a list of saves slow.
    """
    try:
        match msgspec.msgpack.decode(msgspec.convert(transaction, bytes)):
            case [[_, authority, nonce, *_, action], _] if _is_payment(action):
                return repr((authority, nonce))
    except msgspec.DecodeError, ValueError, RecursionError:  # such as one in Ethereum's format
        pass
    return ""


def _is_payment(action: object) -> bool:
    match action:
        case [tag, _, _, bytes(data)] if tag == _CALL:
            return data.startswith(_TOKEN_TRANSFER)
        case [tag, *_]:
            return tag in (_TRANSFER, _BATCH)
    return False


def describe_activity(document: Mapping[str, Any]) -> str | None:
    """Return what was done in a run. None if nothing was, or the run is damaged."""
    try:
        commands = name_saved_commands(entry["command"] for entry in document["commands"])
        counts = Counter(saved.noun for saved in commands if saved.is_counted)
        counts["bookmark"] = len(document["bookmarks"])
    except KeyError, TypeError:
        return None
    parts = []
    kinds = [kind for kind in _COUNTED if counts[kind]]
    for kind in kinds or ["faucet request"]:  # only worth a mention if nothing else was done
        if counts[kind] == 1:
            parts.append(f"1 {kind}")
        elif counts[kind] > 1:
            parts.append(f"{counts[kind]} {kind}s")
    return ", ".join(parts) or None
