"""Reads what is typed into a card's form. Every mistake is an InvalidInput that names its field."""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Final

from app.base.formatting import read_amount
from app.base.text import clean
from app.run.contracts.times import MAX_LATER_S, read_timestamp
from app.run.contracts.values import parse_value
from app.run.payments.token_approvals import NOBODY
from app.run.payments.tokens import Token
from app.views.contracts.cards.cast import YOU, Cast
from chain.contracts.abi_types import Elementary
from chain.errors import ChainroomError, InvalidInput, describe_error
from chain.units import Address

MAX_ITEMS: Final = 8
"""In a list of people, so that the review stays readable."""
MAX_TOKEN_UNITS: Final = 2**256 - 1
_SEPARATOR: Final = re.compile(r";|,(?!\d)|(?<!\d),")
"""A comma between digits belongs to a number."""
_SHARE: Final = re.compile(r"(?P<name>.+?):? +(?P<amount>[-\d.,][\d.,]*(?: *[^\d\s]\S*)?)")


def refuse(field: str, sentence: str) -> InvalidInput:
    """Return the error for a field."""
    return InvalidInput(field, "", "", sentence=sentence)


class Answers:
    """The texts of a form, by field."""

    def __init__(self, texts: Mapping[str, str], cast: Cast) -> None:
        self._texts = texts
        self.cast = cast

    def _get(self, field: str) -> str:
        if text := self._texts.get(field, "").strip():
            return text
        raise refuse(field, "Fill in this field.")

    def read_words(self, field: str, most_bytes: int) -> str:
        text = self._get(field)
        if len(text.encode()) > most_bytes:
            unit = "characters" if text.isascii() else "bytes, and each special letter takes several"
            raise refuse(field, f"This is too long: the contract has room for {most_bytes} {unit}.")
        return text

    def read_count(self, field: str, most: int) -> int:
        text = self._get(field)
        if not re.fullmatch("[0-9]{1,9}", text) or not 1 <= int(text) <= most:
            raise refuse(field, f"Enter a whole number from 1 to {most}.")
        return int(text)

    def read_span_s(self, field: str, *, least_s: int = 1) -> int:
        text = self._get(field)
        span_s = 0 if text == "0" else read_timestamp(f"now + {text}", 0)
        is_bare = text.isdecimal() and span_s != 0
        if span_s is None or is_bare or not least_s <= span_s <= MAX_LATER_S:
            raise refuse(field, "Enter a duration with its unit, such as 30 seconds, 15 minutes or 2 days.")
        return span_s

    def read_coins(self, field: str) -> int:
        return self._read_amount(field, self._get(field), lambda text: read_amount(text, self.cast.ledger))

    def read_tokens(self, field: str, token: Token) -> int:
        """Read whole tokens, with or without their symbol."""
        return self._read_tokens(field, self._get(field), token)

    def _read_tokens(self, field: str, text: str, token: Token) -> int:
        number = re.sub(rf"(?<=[\d\s]){re.escape(token.unit)}$", "", text, flags=re.IGNORECASE)
        if any(map(str.isalpha, number)):
            raise refuse(field, f"“{clean(text, 30)}” is not an amount of {token.unit}. Enter a number such as 5.")
        amount = self._read_amount(field, number, token.read_amount)
        if amount * MAX_ITEMS > MAX_TOKEN_UNITS:
            raise refuse(field, "This amount is too large.")
        return amount

    def _read_amount(self, field: str, text: str, read: Callable[[str], int]) -> int:
        try:
            amount = read(text)
        except ChainroomError as error:
            raise refuse(field, describe_error(error)) from None
        if amount <= 0:
            raise refuse(field, "Enter an amount above 0.")
        return amount

    def read_person(self, field: str) -> Address:
        return self._read_person(field, self._get(field))

    def read_people(self, field: str) -> list[Address]:
        return [self._read_person(field, item) for item in self._split(field)]

    def read_shares(self, field: str, token: Token) -> dict[Address, int]:
        """Read a list such as ``you 70, Omar 20``."""
        people = []
        amounts = []
        for item in self._split(field):
            found = _SHARE.fullmatch(item)
            if found is None:
                raise refuse(field, f"Write a name and then an amount, such as “Omar 20”, not “{clean(item, 30)}”.")
            people.append(self._read_person(field, found["name"]))
            amounts.append(self._read_tokens(field, found["amount"], token))
        self.check_distinct(field, people)
        return dict(zip(people, amounts, strict=True))

    def check_distinct(self, field: str, people: Sequence[Address]) -> None:
        for address in people:
            if people.count(address) > 1:
                raise refuse(field, f"This list names {self.cast.name(address)} twice.")

    def _split(self, field: str) -> list[str]:
        items = [item.strip() for item in _SEPARATOR.split(self._get(field)) if item.strip()]
        if not 1 <= len(items) <= MAX_ITEMS:
            raise refuse(field, f"List 1 to {MAX_ITEMS}, with commas between them.")
        return items

    def _read_person(self, field: str, text: str) -> Address:
        cast = self.cast
        if text.casefold() == YOU and cast.you is not None:
            return cast.you
        try:
            known = cast.holders.find(text)
        except InvalidInput as error:
            raise refuse(field, describe_error(error)) from None
        try:
            address = Address(known or parse_value(Elementary("address"), text, cast.ledger, lambda _: None))
        except InvalidInput:
            names = ", ".join([YOU, *cast.list_others(2)])
            sentence = f"“{clean(text, 30)}” is neither a known name nor an address. Try one of these: {names}."
            raise refuse(field, sentence) from None
        if address == NOBODY:
            raise refuse(field, "Nobody has the key of the zero address. Enter another one.")
        return address
