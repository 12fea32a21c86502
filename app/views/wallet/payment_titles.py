"""What the titles in the heading of a list of payments mean."""

import re
import unicodedata
from collections.abc import Sequence
from typing import Final

from app.base.storage.texts import fold_heading
from app.views.wallet.memo_titles import BESIDE_MEMO, FOREIGN_MEMO, THIRD_MEMO

_FOREIGN: Final = {
    "amount": "betrag|montant|importe|monto|importo|bedrag|belopp|beløp|beløb|kwota|částka|tutar",
    "sum": "summe|somme|valor|quantia|summa|suma|összeg|jumlah|số tiền|сумма|сума|ποσό|المبلغ|مبلغ|סכום",
    "price": "cantidad|miktar|数量",
    "account": "konto",
    "address": "adresse|dirección|indirizzo|endereço|adres|адрес|地址|주소",
    "recipient": "empfänger(in)?|an|destinataire|bénéficiaire|destinat[aá]rio|benefici[aá]rio|ontvanger|mottagare|"
    "odbiorca|příjemce|alıcı|получатель|宛先|收款人|받는 사람",
    "person": "nom|nombre|nome|naam|namn|имя|名前|姓名|이름",
    "date": "datum|fecha|dato|дата|日付|日期|날짜",
    "currency": "währung|devise|moneda|moeda|valuta|валюта|通貨|货币|币种",
    "unit": "einheit|unité|unidad|unidade|unità|eenheid|единица|単位|单位",
}
_UNSPACED: Final = "金額|金额|금액|राशि"
AMOUNT: Final = f"amounts?|amt|{_FOREIGN['amount']}|{_UNSPACED}"
SUM: Final = f"sum|value|coins|cr|total|how much|{_FOREIGN['sum']}"
PRICE: Final = f"price|{_FOREIGN['price']}"
"""Beside an “Amount”, these are the price of one piece or the number of pieces."""
ANY_AMOUNT: Final = f"{AMOUNT}|{SUM}|{PRICE}"
ACCOUNT: Final = f"account|{_FOREIGN['account']}"
"""In an export, this is where the money comes from."""
ADDRESS: Final = f"{ACCOUNT}|wallet|address(es)?|addr|{_FOREIGN['address']}"
RECIPIENT: Final = f"recipients?|to|payees?|receivers?|beneficiary|destination|{_FOREIGN['recipient']}"
PERSON: Final = f"names?|who|whom|person|contact|student|employee|{_FOREIGN['person']}"
DATE: Final = f"date|data|{_FOREIGN['date']}"
UNIT: Final = f"unit|{_FOREIGN['unit']}"
CURRENCY: Final = f"tokens?|currency|currencies|ccy|assets?|coin|symbol|ticker|{_FOREIGN['currency']}"
TOTAL: Final = (
    r"(sub)?total(s|e|es)?|sum|(gesamt|zwischen|end)?summe|gesamt(betrag)?|insgesamt|somme|suma|soma|summa|totaal|"
    r"totalt|razem|celkem|toplam|összesen|итого?|всего|разом|σύνολο|المجموع|[合总總小][計计]|합계"
)
"""The labels of a row that adds up the others."""
FILLER: Final = r"pay|paid|payment|send|transfer|full|of|the|s|in|cr"
"""Words that don't change what a heading means, as in “Pay to”."""
MONTH: Final = "jan|feb|mar|march|apr|april|may|june?|july?|aug|sept?|oct|nov|dec"
BESIDE_AMOUNT: Final = (
    f"{AMOUNT}|{SUM}|{FILLER}|{MONTH}|coin|price|net|netto?|neto|gross|brut|bruto|due|owed|sent|each|all|new|old|final|"
    "max|min|est|fees?|tax|vat|gst|mwst|ust|ttc|ht|tva|iva|btw|ytd|week|month|year|daily"
)
"""Words that leave a sum a sum of coins, unlike those in “Total hours” and “Amount PZZ”."""


def find_named(cells: Sequence[str], words: str, others: str = FILLER) -> list[int]:
    """Return the columns whose heading is one of some words, perhaps among ``others`` and with a remark in brackets."""
    beside = f"({words}|{others}|{FILLER})"
    headings = {
        column: fold_heading(re.sub(r"[(\[].*|['’]", " ", cell[:100])) for column, cell in enumerate(cells) if cell
    }
    return [
        column
        for column, heading in headings.items()
        if re.search(rf"(^| )({words})( |$)", heading) and not re.sub(rf"(^| ){beside}(?= |$)", "", heading)
    ]


def find_mentions(cells: Sequence[str], words: str) -> list[int]:
    """Return the columns whose heading has one of some words among any others."""
    return [column for column, cell in enumerate(cells) if cell and re.search(rf"\b({words})\b", fold_heading(cell))]


def find_amounts(cells: Sequence[str], words: str = ANY_AMOUNT) -> list[int]:
    """Return the columns whose heading mentions an amount, even as in “Total hours”."""
    spaced = [re.sub(f"{_UNSPACED}|数量", " amount ", cell) for cell in cells]
    return find_mentions(spaced, words)


def find_recipients(cells: Sequence[str]) -> list[int]:
    """Return the columns that are named like recipients, the plainest first."""
    return find_named(cells, RECIPIENT, PERSON) + find_named(cells, PERSON) + find_named(cells, ADDRESS, RECIPIENT)


def is_heading(cells: Sequence[str]) -> bool:
    """Return whether a row names the amounts' column. A payment with a mistake doesn't, even if its memo is “total”."""
    amounts = find_amounts(cells)
    if len(cells) < 2 or not amounts:
        return False
    if 1 in amounts and not re.search(r"\d", cells[1]):
        return True
    has_numbers = any(re.fullmatch(r"[\d.,\s]+( ?CR)?", cell) for cell in cells)
    return not has_numbers and (0 in amounts or bool(find_recipients(cells)))


def is_english(titles: Sequence[str], amount_title: str) -> bool:
    """Return whether the amounts have an English title, and no column has one that we know from another language."""
    foreign = "|".join([*_FOREIGN.values(), _UNSPACED])
    is_foreign = find_mentions([amount_title], foreign) or find_named(titles, f"{foreign}|{FOREIGN_MEMO}")
    return not is_foreign and bool(find_mentions([amount_title], f"{BESIDE_AMOUNT}|cost|prize"))


def is_third_memo(title: str) -> bool:
    """Return whether the last of three columns is named like a memo."""
    words = _drop_accents(re.sub("[,#?°№&]", " ", title))
    beside = _drop_accents(f"{BESIDE_MEMO}|{RECIPIENT}")
    return bool(find_named([words], _drop_accents(THIRD_MEMO).casefold(), beside))


def has_total_label(cells: Sequence[str]) -> bool:
    """Return whether a cell says only “Total”, “Grand total:” or the like."""
    return bool(find_named(cells, TOTAL, rf"{AMOUNT}|grand|sub|sous|g[eé]n[eé]ral|overall|net|all|to|due|payments|\d+"))


def _drop_accents(text: str) -> str:
    return unicodedata.normalize("NFC", re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFD", text)))
