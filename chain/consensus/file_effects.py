"""Checks the effects of a user's handler before the engine applies them, while it is still known whose they are."""

from collections.abc import Iterable
from numbers import Integral
from typing import Any, Final

from msgspec.structs import replace

from chain.consensus.base import (
    Await,
    Broadcast,
    CancelTimer,
    Effect,
    Finalize,
    Forget,
    Publish,
    Rules,
    SetTimer,
    Submit,
)
from chain.consensus.file_messages import copy_message
from chain.consensus.protocol_file import Misuse
from chain.consensus.validators import ProtocolContext
from chain.encoding import encode
from chain.errors import format_value
from chain.ledger.block import Block
from chain.ledger.transaction import SignedTransaction
from chain.units import format_time

Expected = tuple[Any, str]
"""A type, and what a message calls it."""
INTEGER: Final[Expected] = (int | Integral, "an integer")
_NAME: Final[Expected] = (str, "a string")
_FIELDS: Final[dict[type, dict[str, Expected]]] = {
    Publish: {"block": (Block, "a Block")},
    Submit: {"transaction": (SignedTransaction, "a SignedTransaction")},
    SetTimer: {"name": _NAME, "at_us": INTEGER},
    CancelTimer: {"name": _NAME},
    Broadcast: {"block": (Block | None, "a Block or None"), "target": (int | None, "a node or None")},
    Await: {"name": _NAME, "value": (bytes | None, "bytes or None"), "threshold": INTEGER},
    Forget: {"topics": (tuple | list, "a tuple of topics")},
    Finalize: {"block": (bytes, "the hash of a block")},
}


def check_type(what: str, value: object, expected: Expected) -> None:
    """Raise Misuse unless a value has the expected type."""
    kind, description = expected
    if not isinstance(value, kind):
        raise Misuse(f"{what} must be {description}, not {format_value(repr(value))}")


def check_topic(topic: object) -> None:
    """Raise Misuse unless a topic can be looked up."""
    try:
        hash(topic)
    except TypeError:
        raise Misuse(f"a topic must be a tuple of strings and integers, not {format_value(topic)}") from None


def read_effects(
    result: Any, view: Any, rules: Rules[Any], context: ProtocolContext, *, has_clock_jumped: bool
) -> list[Effect]:
    """Return what a handler has returned or yielded as a list. Raises Misuse."""
    check_type("the result", result, (Iterable, "a list of effects ([] for none)"))
    effects: list[Effect] = []
    for effect in result:
        check_type("each item of the result", effect, (Effect, "an effect"))
        for name, expected in _FIELDS.get(type(effect), {}).items():
            check_type(f"{type(effect).__name__}.{name}", getattr(effect, name), expected)
        effects.append(effect)
        match effect:
            case SetTimer(name, at_us) if at_us < view.now_us:
                if not has_clock_jumped:
                    early_us = view.now_us - at_us
                    raise Misuse(
                        f"at {format_time(view.now_us)}, the timer '{name}' is set {early_us} µs in the past. "
                        "For a delay, add view.now_us"
                    )
                effects[-1] = replace(effect, at_us=view.now_us)
            case Broadcast():
                _check_broadcast(effect, rules, context.nodes)
                if context.rules_version >= 7:  # at once, since a handler that yields may go on to change it
                    effects[-1] = replace(effect, message=copy_message(effect.message))
            case Await():
                check_topic(effect.topic)
            case Finalize(block) if view.get_published(block) is None:
                sent = [other.block for other in effects if isinstance(other, Publish | Broadcast)]
                if not any(new is not None and new.hash == block for new in sent):
                    raise Misuse(f"it finalises {block.hex()[:16]}…, which is not the hash of a valid, published block")
    return effects


def _check_broadcast(effect: Broadcast, rules: Rules[Any], nodes: int) -> None:
    if type(rules).check_message is Rules.check_message:
        raise Misuse("Broadcast needs Rules.check_message, which returns the message's Envelope")
    if effect.target is not None and not 0 <= effect.target < nodes:
        raise Misuse(f"Broadcast.target must be a node from 0 to {nodes - 1}, not {effect.target}")
    try:
        encode(effect.message)
    except (TypeError, OverflowError, RecursionError) as error:
        advice = "Use a msgspec.Struct or dataclass of integers, bytes, strings and tuples"
        raise Misuse(f"the message can't be encoded ({error}). {advice}") from None
