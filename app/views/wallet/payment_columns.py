"""The heading of a list of payments, which says in which columns the recipients, amounts and memos are."""

import re
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from app.base.storage.texts import fold_heading
from chain.errors import ChainroomError

AMOUNT: Final = r"amounts?|amt|betrag|montant|importe|monto|importo|bedrag|belopp|beløp|beløb|kwota|částka|tutar"
SUM: Final = (
    r"sum|value|coins|cr|total|price|how much|summe|somme|cantidad|valor|quantia|summa|suma|összeg|miktar|jumlah|"
    r"số tiền|сумма|сума|ποσό|المبلغ|مبلغ|סכום"
)
UNSPACED_AMOUNT: Final = r"金額|金额|数量|금액|राशि"
ADDRESS: Final = r"address(es)?|addr|wallet|account|adresse|konto|dirección|indirizzo|endereço|adres|адрес|地址|주소"
RECIPIENT: Final = (
    r"recipients?|to|payees?|receivers?|beneficiary|destination|empfänger(in)?|an|destinataire|bénéficiaire|"
    r"destinat[aá]rio|benefici[aá]rio|ontvanger|mottagare|odbiorca|příjemce|alıcı|получатель|宛先|收款人|받는 사람"
)
PERSON: Final = r"names?|who|whom|person|contact|student|employee|nom|nombre|nome|naam|namn|имя|名前|姓名|이름"
MEMO: Final = (
    r"memos?|message|reference|ref|purpose|verwendungszweck|zweck|betreff|nachricht|motif|libellé|référence|concepto|"
    r"causale|omschrijving|tytuł|назначение|メモ|备注|메모"
)
REMARK: Final = r"notes?|comments?|description|reason|remarks?|details|text|for|notiz|kommentar|bemerkung|nota"
THIRD_MEMO: Final = r"subject|label|what|why|referenz|beschreibung|grund|buchungstext|objet|communication|referencia"
BESIDE_MEMO: Final = rf"number|no|nr|line|public|optional|{RECIPIENT}"
"""These name a memo only where one is expected: in the last of three columns, as in “Reference number”."""
FILLER: Final = r"pay|paid|payment|send|transfer|full|of|the|s|in|cr"
"""Words that don't change what a heading means, as in “Pay to”."""


class PaymentColumns(NamedTuple):
    """The positions of the columns, from 0."""

    recipient: int = 0
    amount: int = 1
    memo: int | None = 2


class UnclearHeading(ChainroomError):
    """A heading that doesn't tell what to pay, or whom."""


def is_heading(cells: Sequence[str]) -> bool:
    """Return whether a row names columns. A payment with a mistake doesn't, even if its memo is “total”."""
    amounts = find_amounts(cells)
    if len(cells) < 2 or not amounts:
        return False
    if 1 in amounts and not re.search(r"\d", cells[1]):
        return True
    has_numbers = any(re.fullmatch(r"[\d.,\s]+( ?CR)?", cell) for cell in cells)
    return not has_numbers and (0 in amounts or bool(_find_recipients(cells)))


def find_columns(cells: Sequence[str], count_known: Callable[[int], int]) -> PaymentColumns:
    """Return the columns that a heading names. Raises UnclearHeading.

    ``count_known`` tells how many known recipients a column has, since an “Address” may be a street.
    """
    amounts = find_amounts(cells)
    recipients = _find_recipients(cells)
    is_short = len(cells) <= 3
    if is_short and 1 in amounts and (0 in recipients or not recipients):
        third = [cell.replace(",", " ") for cell in cells[2:]]
        is_memo = _find_named(third, f"{MEMO}|{REMARK}|{THIRD_MEMO}", BESIDE_MEMO)
        return PaymentColumns(memo=2 if is_memo else None)
    amount, *other_amounts = amounts
    if other_amounts:
        raise UnclearHeading(f"“{cells[amount]}” and “{cells[other_amounts[0]]}” could both be the amounts; rename one")
    memos = _find_named(cells, MEMO) + _find_named(cells, REMARK)
    unnamed = [column for column in range(len(cells)) if column not in (amount, *memos)]
    if not recipients and len(unnamed) != 1:
        recipients = _find_recipients([re.split("[,;]", cell)[0] for cell in cells])  # as in “Name, first name”
        if not recipients:
            raise UnclearHeading("no column is named for the recipients; call it “recipient”")
    return PaymentColumns(max(recipients or unnamed, key=count_known), amount, next(iter(memos), None))


def find_amounts(cells: Sequence[str]) -> list[int]:
    """Return the columns that are most clearly amounts: “Amount (CR)” before “Total”, and that before “Value date”."""
    mention = rf"\b({AMOUNT}|{SUM})\b|{UNSPACED_AMOUNT}"
    mentions = [column for column, cell in enumerate(cells) if re.search(mention, fold_heading(cell))]
    return _find_named(cells, f"{AMOUNT}|{UNSPACED_AMOUNT}", "to") or _find_named(cells, SUM, "to") or mentions


def _find_recipients(cells: Sequence[str]) -> list[int]:
    """Return the columns that may be recipients. Addresses come first, since a name may be someone else's here."""
    addresses = _find_named(cells, ADDRESS, RECIPIENT)
    return addresses + _find_named(cells, RECIPIENT, PERSON) + _find_named(cells, PERSON)


def _find_named(cells: Sequence[str], words: str, others: str = FILLER) -> list[int]:
    """Return the columns whose heading is one of some words, perhaps among ``others`` and with a remark in brackets."""
    beside = f"({words}|{others}|{FILLER})"
    headings = (fold_heading(re.sub(r"[(\[].*|['’]", " ", cell[:100])) for cell in cells)
    return [
        column
        for column, heading in enumerate(headings)
        if re.search(rf"(^| )({words})( |$)", heading) and not re.sub(rf"(^| ){beside}(?= |$)", "", heading)
    ]
