"""Which columns of a list have the recipients, amounts and memos. What the heading leaves open is asked."""

import re
from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple

from app.base.storage.texts import fold_heading
from app.views.wallet import payment_titles as words
from app.views.wallet.amount_units import find_other_unit
from app.views.wallet.column_question import Answer, Column, ColumnQuestion, Subject, UnclearHeading, read_answer
from app.views.wallet.memo_titles import MEMO, REMARK
from app.views.wallet.payment_titles import find_amounts, find_mentions, find_named, find_recipients
from chain.units import Address

Resolve = Callable[[str], Address | None]
"""Name or address → address, if it is known."""
NUMBER: Final = re.compile(r"(?!\d+\.\d\d?\.\d)\W{0,2}([A-Z]{2,3} )?\d[\d\s.,'’]*(\W{1,2}|[^\W\d]{1,5}|[Ee][+-]?\d+)?")
"""What may be meant as an amount, even with a sign or a unit that can't be paid. A full date is not."""
_DAY_OR_CLASS: Final = re.compile(rf"\d\d?(\.\d\d?\.|\.? ?({words.MONTH})|[a-g])", re.IGNORECASE)
"""Such as ``1 May`` or ``7b``."""
_JUST_AMOUNT: Final = re.compile(rf"({words.AMOUNT})(\W*(in )?(cr|coins)\W*)?")
_WRITTEN_ADDRESS: Final = re.compile(r"\b(cr1|0x)\w{20}", re.IGNORECASE)
_NAME: Final = re.compile(r"[^\W\d][^\d@]+")


class PaymentColumns(NamedTuple):
    """The positions of the columns, from 0."""

    recipient: int = 0
    amount: int = 1
    memo: int | None = 2


class Heading:
    """The titles of a list, with the cells under them. ``resolve`` must not know contracts' names."""

    def __init__(self, titles: Sequence[str], columns: Sequence[Column], resolve: Resolve) -> None:
        """``titles`` end with the last one that isn't empty."""
        self._titles = titles
        self._columns = columns
        self._resolve = resolve
        self._numeric = self._select(
            range(len(columns)), lambda cell: NUMBER.fullmatch(cell) and not _DAY_OR_CLASS.fullmatch(cell)
        )
        self._named = find_recipients(titles)
        self._memos = find_named(titles, MEMO) + find_named(titles, REMARK)
        if len(titles) == 2 or (len(titles) == 3 and words.is_third_memo(titles[2])):
            self._memos.append(2)

    def find_columns(self, answers: Sequence[Answer]) -> PaymentColumns:
        """Return the columns to use. Raises ColumnQuestion, and UnclearHeading if no answer would help."""
        chosen = {read_answer(answer, self._columns) for answer in answers}
        amounts = chosen.intersection([*self._numeric, *find_amounts(self._titles)]).difference(self._named)
        if len(amounts) > 1 or len(chosen - amounts) > 1:
            raise UnclearHeading("choose only one column for the amounts, and one for the recipients.")
        amount = min(amounts) if amounts else self._choose_amount()
        recipients = self._list_recipients(amount)
        for position in chosen - {amount}:
            if position not in recipients:
                raise UnclearHeading(f"{self._columns[position].name} has no amounts. Choose another column.")
            recipients = [position]
        recipients.sort(key=lambda position: (position not in self._named, self._columns[position].cells.count("")))
        recipient = self._choose("recipients", recipients, lambda cell: self._resolve(cell) or cell)
        memos = (position for position in self._memos if position not in (amount, recipient))
        return PaymentColumns(recipient, amount, next(memos, None))

    def find_currencies(self) -> list[int]:
        """Return the columns that may say what is to be paid, such as “Token address”. “Units” may be a count."""
        units = [position for position in find_named(self._titles, "units") if position not in self._numeric]
        return find_mentions(self._titles, words.CURRENCY) + find_named(self._titles, words.UNIT, words.AMOUNT) + units

    def find_other_payees(self, used: PaymentColumns) -> list[int]:
        """Return the unused columns in which a contract's name may be meant. A name beside an address is not."""
        titles = self._titles
        has_addresses = self._select([used.recipient], _WRITTEN_ADDRESS.search)
        named = find_named(titles, words.ADDRESS, words.RECIPIENT) if has_addresses else self._named
        return sorted(set(named) - {used.recipient, used.amount, *find_named(titles, words.ACCOUNT)})

    def _select(self, positions: Iterable[int], is_wanted: Callable[[str], object]) -> list[int]:
        return [position for position in positions if any(map(is_wanted, self._columns[position].cells))]

    def _choose(self, subject: Subject, positions: list[int], read: Callable[[str], object]) -> int:
        """Return the first column, unless another one has something else in one of the rows. Raises ColumnQuestion."""
        columns = [self._columns[position] for position in positions]
        pairs = (pair for column in columns[1:] for pair in zip(column.cells, columns[0].cells, strict=True))
        if any(cell and read(cell) != read(used) for cell, used in pairs):
            raise ColumnQuestion(subject, columns)
        return positions[0]

    def _choose_amount(self) -> int:
        titles = self._titles
        if plain := [position for position, title in enumerate(titles) if _JUST_AMOUNT.fullmatch(fold_heading(title))]:
            sums = find_named(titles, f"{words.AMOUNT}|{words.SUM}", f"{words.PRICE}|to|due|owed")
            if find_mentions([titles[plain[0]]], "cr"):  # then a sum in another currency is not meant
                sums = [position for position in sums if not find_other_unit(titles[position])]
            return self._choose("amounts", [plain[0], *self._select(sums, NUMBER.fullmatch)], str)
        skipped = {*self._memos, *find_named(titles, words.DATE, "value|due|booking|invoice")}
        numeric = [self._columns[position] for position in self._numeric]
        counted = [column for column in numeric if column.position not in skipped and not _has_row_numbers(column)]
        if len(counted) == 1 and _is_word_for_amount(counted[0].title):
            return counted[0].position
        if offered := [column for column in counted or numeric if column.position not in self._named]:
            raise ColumnQuestion("amounts", offered)
        if mentions := find_amounts(titles):
            return mentions[0]  # it has no number, so each row is refused
        raise UnclearHeading("no column has amounts.")

    def _list_recipients(self, amount: int) -> list[int]:
        """Return the columns that may be the recipients, judged by their cells too: an “Address” may be a street."""
        titles = self._titles
        others = sorted(set(range(len(titles))) - {amount, *self._memos})
        is_usual = amount == 1 and len(titles) <= 3
        named = self._named
        if not named and (is_usual or len(others) == 1):
            named = [0] if is_usual else others
        named = named or find_recipients([re.split("[,;]", title)[0] for title in titles])  # as in “Name, first name”
        if not named:
            raise UnclearHeading("no recipient column was found; give that column the heading “recipient”")
        written = self._select(named, _WRITTEN_ADDRESS.search)  # the name beside an address may be someone else's here
        accounts = find_named(titles, words.ACCOUNT)
        filled = self._select((position for position in named if position not in accounts), bool)  # as by contracts
        likely = written or self._select(named, self._resolve) or filled or named[:1]
        first = likely[0]
        # Unknown names may be misspelled, which must not send their coins to those in another column.
        payees = self._select(find_named(titles, words.RECIPIENT, words.PERSON), _NAME.fullmatch)
        people = self._select(find_named(titles, words.PERSON), _NAME.fullmatch)
        if is_usual and 0 in named:  # an address in third place may be a memo
            likely = self._select([0], self._resolve) + likely
        if first in accounts:  # it may be the sender's
            known = {*named, *self.find_currencies(), *find_mentions(titles, f"from|sender|by|{words.DATE}")}
            unknown = [position for position in others if position not in known]
            with_names = self._select(unknown, lambda cell: _NAME.fullmatch(cell) or self._resolve(cell))
            likely += [position for position in with_names if not words.is_third_memo(titles[position])]
            if not written:
                return likely + payees + people
            return likely + self._select(payees, self._resolve) + [position for position in payees if position > first]
        if written or first in find_named(titles, words.RECIPIENT, f"{words.PERSON}|{words.ADDRESS}"):
            return likely
        return likely + payees + (people[:1] if first in people else [])


def _has_row_numbers(column: Column) -> bool:
    if column.position or find_amounts([column.title]):
        return False
    numbers = [cell.removesuffix(".") for cell in column.cells if NUMBER.fullmatch(cell)]
    is_counted = numbers == [str(number) for number in range(1, len(numbers) + 1)]
    is_titled = fold_heading(column.title) in ("#", "no", "nr", "n°", "row", "line", "id")
    return is_counted or is_titled or all(number.startswith("#") for number in numbers)


def _is_word_for_amount(title: str) -> bool:
    """Return whether a title is like “Total” or “Invoice amount”, and not like “Total hours” or “Amount of work”."""
    if find_amounts([title], words.AMOUNT) and not find_mentions([title], "of"):
        return True
    bare = re.sub(r"[^\w']+", " ", title)
    is_sum = find_named([bare], words.ANY_AMOUNT, f"{words.BESIDE_AMOUNT}|to|line|grand|incl")
    return bool(is_sum or (find_amounts([title]) and find_other_unit(title)))
