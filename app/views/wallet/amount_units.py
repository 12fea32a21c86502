"""Finds the unit in the heading of a column of amounts, as in “amount (USD)”, “Betrag in €” or “PZZ amount”."""

import re
import unicodedata
from typing import Final

from app.views.wallet.payment_titles import BESIDE_AMOUNT

_CODES: Final = (
    r"usd[ct]?|eur|gbp|chf|jpy|cny|rmb|inr|cad|aud|nzd|sek|nok|dkk|pln|czk|huf|ron|rub|uah|brl|mxn|ars|clp|cop|zar|"
    r"ngn|kes|egp|aed|sar|ils|krw|sgd|hkd|twd|thb|idr|myr|php|vnd|pkr|w?btc|w?eth|wcr|dai"
)
_NAMES: Final = (
    r"(dollar|euro|pound|franc|peso|rupee|shilling|dirham|ruble|rouble|cent|bitcoin|satoshi|sat|token|unit)s?|"
    r"sterling|pence|yen|yuan|rupiah|reais|dólares|franken|kronor|kroner|lira|naira|ether|g?wei|currency|"
    r"thousands|millions|kr|rs|rp|zł|kč|руб\w*|грн|евро"
)
_KNOWN_UNIT: Final = re.compile(rf"\b({_CODES}|{_NAMES})\b(?! price)|[美欧日]?[円元]|ドル|人民币|\b원\b", re.IGNORECASE)
_SET_OFF: Final = re.compile(r"(?:[(\[] ?|\b(?:in|en|em) )([a-z]{1,5})\.? ?(?:[)\]]|$)", re.IGNORECASE)
"""A short word where a unit would stand. Anyone can make a token, so no list has all symbols."""
_CAPITALS: Final = re.compile(r"\b[A-Z]{3,5}\b")


def find_other_unit(title: str) -> str:
    """Return the unit that a title names, as it is written; nothing if it names none, or only the coin."""
    words = re.sub(r"_|(?<=[a-z]{2})(?=[A-Z])", " ", unicodedata.normalize("NFKC", title))
    if known := _KNOWN_UNIT.search(words):
        return known[0]
    signs = [sign for sign in words if unicodedata.category(sign) == "Sc"]
    symbols = _SET_OFF.findall(words) + ([] if words.isupper() else _CAPITALS.findall(words))
    return next((unit for unit in (*signs, *symbols) if not re.fullmatch(BESIDE_AMOUNT, unit.lower())), "")
