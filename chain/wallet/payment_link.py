"""Payment links: an address with an optional amount and purpose, to paste or to show as a QR code.

A link has the form ``cr1…?amount=12.5&label=Bakery&memo=two%20rolls``, where all parameters are optional. ``amount`` is
in coins, ``label`` names the payee, and ``memo`` is added to the payment. The prefix ``chainroom:`` is optional.

Invariants: formatting a parsed link gives the same link. Unknown parameters are ignored unless their name starts with
``req-``, which makes the link invalid. Duplicate parameters are rejected, because programs could use different ones.

Source: BIP-21 and BIP-321, whose ``message`` is called ``memo`` here. A plus sign is literal, as it is there.
"""

from typing import Final, NamedTuple
from urllib.parse import quote, unquote

from chain.errors import ChainroomError, InvalidInput, format_value
from chain.units import COIN_DECIMALS, COIN_SYMBOL, Address, Amount, format_amount, parse_amount
from chain.wallet.address import decode_address, encode_address, is_address

SCHEME: Final = "chainroom:"
MAX_LENGTH: Final = 2_048
LABEL_LIMIT: Final = 40
_PARTS: Final = ("amount", "label", "memo")


class PaymentLink(NamedTuple):
    """A payment request."""

    recipient: Address
    amount: Amount | None = None
    """In units; None if the payer decides."""
    label: str = ""
    """The payee's name. Not verified."""
    memo: str = ""


def is_link(text: str) -> bool:
    """Return whether a text looks like a link rather than an address or a name."""
    return text.strip().lower().startswith(SCHEME) or ("?" in text and is_address(text))


def format_link(link: PaymentLink, coin_decimals: int = COIN_DECIMALS) -> str:
    """Return the text of a link. Raises InvalidInput for invalid Unicode or a label that is too long."""
    if len(link.label) > LABEL_LIMIT:
        raise InvalidInput(
            "label", link.label, f"at most {LABEL_LIMIT} characters", phrase=f"at most {LABEL_LIMIT} characters long"
        )
    amount = "" if link.amount is None else format_amount(link.amount, coin_decimals=coin_decimals).replace(" ", "")
    values = zip(_PARTS, (amount, link.label, link.memo), strict=True)
    query = "&".join(f"{name}={_encode_part(name, value)}" for name, value in values if value)
    return encode_address(link.recipient) + (f"?{query}" if query else "")


def parse_link(text: str, coin_decimals: int = COIN_DECIMALS) -> PaymentLink:
    """Parse a payment link. Raises InvalidInput or InvalidAddress with the invalid part."""
    clean = text.strip()
    if len(clean) > MAX_LENGTH:
        raise InvalidInput("payment link length", len(clean), f"at most {MAX_LENGTH} characters")
    has_scheme = clean[: len(SCHEME)].lower() == SCHEME  # schemes are case-insensitive (RFC 3986, section 3.1)
    address, _, query = clean[len(SCHEME) if has_scheme else 0 :].partition("?")
    recipient = decode_address(address)
    parts: dict[str, str] = {}
    for part in filter(None, query.split("&")):
        name, _, value = part.partition("=")
        name = name.lower()  # QR codes in upper case are smaller, and names in BIP-321 are case-insensitive
        if name in parts:
            sentence = f"The payment link contains '{format_value(name)}' twice. Remove one of them."
            raise InvalidInput("payment link", name, "each part once", sentence=sentence)
        if name.startswith("req-"):
            sentence = (
                f"This payment link requires the feature '{format_value(name)}', which chainroom doesn't support."
            )
            raise InvalidInput(
                "payment link",
                name,
                f"{', '.join(_PARTS)}; this link requires an unsupported feature",
                sentence=sentence,
            )
        parts[name] = _decode_part(name, value)
    label = parts.get("label", "")
    if len(label) > LABEL_LIMIT:
        raise InvalidInput(
            "label of the payment link",
            label,
            f"at most {LABEL_LIMIT} characters",
            phrase=f"at most {LABEL_LIMIT} characters long",
        )
    return PaymentLink(recipient, _read_amount(parts, coin_decimals), label, parts.get("memo", ""))


def check_amount(link: PaymentLink, units: int | None, typed: str, coin_decimals: int = COIN_DECIMALS) -> None:
    """Raise ChainroomError if a link asks for another amount. ``units`` is None if ``typed`` is no number of coins."""
    if link.amount is not None and units != link.amount:
        asked = f"{format_amount(link.amount, coin_decimals=coin_decimals)} {COIN_SYMBOL}"
        raise ChainroomError(
            f"The link asks for {asked}, but the amount is {format_value(typed.strip())}. "
            "Make them agree, or use only the address."
        )


def _read_amount(parts: dict[str, str], coin_decimals: int) -> Amount | None:
    if "amount" not in parts:
        return None
    amount = parse_amount(parts["amount"], coin_decimals)
    if amount < 1:
        raise InvalidInput("amount of the payment link", parts["amount"], "more than 0")
    return amount


def _encode_part(name: str, value: str) -> str:
    try:
        return quote(value, safe="")
    except UnicodeEncodeError as error:
        character = f"U+{ord(value[error.start]):04X} at position {error.start}"
        sentence = f"The {name} contains an incomplete character: {character}."
        thing = f"{name} of the payment link"
        raise InvalidInput(thing, character, "whole Unicode characters", sentence=sentence) from None


def _decode_part(name: str, value: str) -> str:
    try:
        return unquote(value, errors="strict")
    except UnicodeDecodeError:
        raise InvalidInput(f"{name} of the payment link", value, "text in UTF-8, percent-encoded") from None
