"""Parse several payments, typed or copied from a spreadsheet, one per line: ``recipient, amount, memo``.

The recipient is an address or a known name. The memo is optional and can contain commas. Cells are separated by tabs,
semicolons or commas, and can be quoted. Empty rows, rows that begin with ``#`` or ``sep=``, and a heading are left
out. A first row is a heading only if it has a word for “amount”: any other one may be a payment with mistakes.
"""

import csv
import re
from collections.abc import Callable
from typing import Final, NamedTuple

from app.formatting import read_amount
from app.run.advice import explain_mistake
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import MAX_TRANSFERS, Transfer
from chain.ledger.parameters import LedgerParameters
from chain.units import Address

FindAddress = Callable[[str], Address]
"""Name or address → address; raises ChainroomError."""
AMOUNT_WORDS: Final = re.compile(
    r"\b(amounts?|sum|value|coins|cr|total|price|how much|betrag|summe|montant|somme|importe|cantidad|monto|importo|"
    r"valor|quantia|bedrag|belopp|beløp|beløb|summa|kwota|částka|suma|összeg|tutar|miktar|jumlah|số tiền|сумма|сума|"
    r"ποσό|المبلغ|مبلغ|סכום)\b|金額|金额|数量|금액|राशि",
    re.IGNORECASE,
)


class ParsedPayments(NamedTuple):
    """The result of parsing payments."""

    payments: tuple[Transfer, ...]
    problems: tuple[str, ...]
    """Errors, with line numbers."""
    notes: tuple[str, ...] = ()
    """The lines that were left out, and the columns that were used."""
    bad_line: int = 0
    """Number of the line with the first problem, from 1; 0 if that concerns the whole text."""

    @property
    def amount(self) -> int:
        """Total, in units."""
        return sum(payment.amount for payment in self.payments)


def parse_payments(text: str, find_address: FindAddress, ledger: LedgerParameters) -> ParsedPayments:
    """Parse a text into payments and errors by line."""
    lines = [(number, line) for number, line in enumerate(text.splitlines(), 1) if line.strip(" \t;,")]
    if huge := [number for number, line in lines if len(line) > csv.field_size_limit()]:
        return ParsedPayments(
            (), (f"line {huge[0]}: it has more than {csv.field_size_limit():,} characters",), bad_line=huge[0]
        )
    comments = {number for number, line in lines if _is_comment(line, find_address)}
    notes = [f"Left out line {number}, a comment" for number in sorted(comments)]
    lines = [(number, line) for number, line in lines if number not in comments]
    rows = [(number, _split(line)) for number, line in lines]
    if len(rows) > 1 and _is_heading(rows[0][1], find_address):
        number, heading = rows.pop(0)
        notes.append(
            f"Left out line {number}, the heading. Recipients are from “{heading[0]}”, amounts from “{heading[1]}”"
        )
        if others := re.split("[,;\t]", "".join(heading[2:]), maxsplit=1)[1:]:  # they would end up in the memos
            return ParsedPayments(
                (), (f"the heading has an extra column '{others[0]}'; keep only recipient, amount and memo",)
            )
    if len(rows) > MAX_TRANSFERS:
        return ParsedPayments((), (f"a transaction can have at most {MAX_TRANSFERS} payments, not {len(rows)}",))
    has_commas = any("," in "".join(cells[1:2]) for _, cells in rows)
    has_commas |= any(re.match("[^,\t]*;", line) for _, line in lines)  # usual in locales with decimal commas
    payments: list[Transfer] = []
    problems: dict[int, str] = {}  # by line
    for number, cells in rows:
        try:
            if has_commas and re.fullmatch(r"\d{1,3}\.\d{3}", "".join(cells[1:2])):
                raise InvalidInput("amount", cells[1], "unambiguous in a list with decimal commas: 1000 or 1,0")
            payments.append(_read_row(cells, find_address, ledger))
        except ChainroomError as error:
            may_be_heading = number == lines[0][0] and len(rows) > 1 and not re.search(r"\d", "".join(cells))
            advice = " (if this is a heading, begin it with #)" if may_be_heading else ""
            problems[number] = f"line {number}: {explain_mistake(error, 40)}{advice}"
    return ParsedPayments(tuple(payments), tuple(problems.values()), tuple(notes), min(problems, default=0))


def _is_comment(line: str, find_address: FindAddress) -> bool:
    """Return whether a line is a comment. A contact's name can begin with # too."""
    return line.lstrip().lower().startswith(("#", "sep=")) and not _is_known(_split(line)[0], find_address)


def _split(line: str) -> list[str]:
    """Split a line into recipient, amount and memo. The memo keeps its commas, but loses empty cells at the end."""
    if "\t" in line:
        separator = "\t"
    elif ";" in line and "," not in line.partition(";")[0]:
        separator = ";"
    else:
        separator = ","
    if '"' in line:
        cells = next(csv.reader([line], delimiter=separator, skipinitialspace=True))
        cells[2:] = [separator.join(cells[2:])]
    else:
        cells = line.split(separator, 2)
    return [cell.strip().rstrip(separator).rstrip() for cell in cells]


def _is_heading(cells: list[str], find_address: FindAddress) -> bool:
    """Return whether the first row names the columns: a word for the amount, and an unknown recipient."""
    amount = "".join(cells[1:2])
    return bool(AMOUNT_WORDS.search(amount)) and not re.search(r"\d", amount) and not _is_known(cells[0], find_address)


def _is_known(whom: str, find_address: FindAddress) -> bool:
    try:
        find_address(whom)
    except ChainroomError:
        return False
    return True


def _read_row(cells: list[str], find_address: FindAddress, ledger: LedgerParameters) -> Transfer:
    is_alike = len(cells) > 1 and re.match(r"\D{0,4}\d", cells[1])
    if len(cells) < 2 or not (is_alike or _is_known(cells[0], find_address)):
        raise InvalidInput("payment", "", "a recipient and an amount are needed")  # it may be a password
    memo = cells[2] if len(cells) > 2 else ""
    is_cut = re.match(r"\d[\d.]*( ?CR)?(,|$)", memo)  # 2,5 would pay 2 with the memo 5, and 1,000.50 only 1
    if is_cut and re.fullmatch(r"\d[\d\s]*(\.\d{3})?", cells[1]):
        raise InvalidInput(
            "payment", ",".join(cells), "unambiguous: write 2.5 or quote the amount, and begin the memo with a word"
        )
    transfer = Transfer(find_address(cells[0]), read_amount(cells[1], ledger), memo)
    transfer.check(ledger)
    return transfer
