"""Amounts with a token's symbol in the form of a call, such as ``5 WCR``."""

from collections.abc import Iterable

from app.run.payments.tokens import Token
from chain.errors import ChainroomError


def read_token_amount(text: str, own: Token | None, tokens: Iterable[Token]) -> int | None:
    """Return the units in an amount; None if it names no token. Raises ChainroomError.

    The called contract's ``own`` symbol comes first. Anybody can copy a symbol, so any other must leave no doubt.
    """
    text = text.strip()
    named = [own] if own is not None and _is_named(own, text) else [token for token in tokens if _is_named(token, text)]
    if not named:
        return None
    if len({(token.unit.lower(), token.decimal_count) for token in named}) > 1:
        raise ChainroomError(f"“{text}” could mean more than one token. Enter the amount in units, without a symbol.")
    return named[0].read_amount(text[: -len(named[0].unit)])


def _is_named(token: Token, text: str) -> bool:
    """Return whether a text is a number and this token's unit. The end of a longer symbol doesn't count."""
    has_unit = bool(token.decimals) and text.lower().endswith(token.unit.lower())
    return has_unit and not text[: -len(token.unit)].rstrip()[-1:].isalpha()
