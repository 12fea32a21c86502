"""A list of payments is paid if it has one reading, and refused with the cause if it has two."""

import csv
import io
from random import Random

import pytest

from app.base.storage.errors import StorageError
from app.base.storage.list_table import parse_table
from app.views.wallet.batch_payments import ParsedPayments, parse_payments
from chain.ledger.actions import Transfer
from chain.ledger.parameters import NINE_DECIMALS
from chain.units import COIN, Address
from chain.wallet.address import decode_address, encode_address

NAMES = {name: Address(name.encode().ljust(20)) for name in ("Bakery", "Savings", "Mill, Ltd")}
BAKERY = encode_address(NAMES["Bakery"])
SAVINGS = encode_address(NAMES["Savings"])


def read(text: str) -> ParsedPayments:
    return parse_payments(text, lambda name: NAMES.get(name) or decode_address(name), NINE_DECIMALS)


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("Account,Payee,Amount\nSavings,Bakry,2", "“Account” and “Payee” could both be the recipients"),
        ("Account,Name,Amount\nSavings,Bakry,2", "both be the recipients"),
        ("Account,Amount,Payee\nSavings,2,Bakery", "both be the recipients"),
        ("Account,Counter Party,Amount\nSavings,Bakery,2", "both be the recipients"),
        (f"Account,Payee,Amount\n{SAVINGS},Bakry,2", "both be the recipients"),
        (f"Payee,Account,Amount\nBakery,{SAVINGS},2", "both be the recipients"),
        (f"Name,Amount,Address\nBakery,2,{SAVINGS}", "both be the recipients"),
        ("To,Contact,Amount\nBakery,Savings,2\nBakry,Savings,3", "both be the recipients"),
        ("Name,Contact,Amount\nBakry,Savings,2", "both be the recipients"),
        ("Name,Price,Line total\nBakery,2,10", "both be the amounts"),
        ("Name,Amount,Price,Total\nBakery,5,2,10", "both be the amounts"),
        ("Name,Amount due,Amount paid\nBakery,2,10", "both be the amounts"),
        ("Date,Counter Party,Reference,Amount\nMay,Bakery,rent,2", "call it “recipient”"),
        ("Bakery,5\nName,Amount\nSavings,7", "line 1: it looks like a payment, but is above the heading in line 2"),
        ("Books,Bakry,5\nMemo,Name,Amount\nRent,Savings,7", "above the heading"),
        ("Books,Bakery,5\nMemo,Name,Amount", "above the heading"),
        ("Order,Name,Amount\n#1,Bakry,5\n#2,Savings,7", "line 2: "),
        ("Bakery,1,000 coins", "1,000 could be one number"),
        ("Bakery,2,50 rent", "2,50 could be one number"),
        ("Bakery, 2,5 rent", "2,5 could be one number"),
        ("Name, Amount, Memo\nBakery, 2,50 rent", "2,50 could be one number"),
        ("Name,Amount,Date,Memo\nBakery,2,500", "2,500 could be one number"),
        ('Bakery, 2, "rent\nSavings, 2, nails of 5"', "line 2: it could be a payment, or part of the quoted text"),
    ],
)
def test_refuses_a_list_with_two_readings(text: str, cause: str) -> None:
    assert cause in read(text).problems[0]


@pytest.mark.parametrize(
    ("text", "memo"),
    [
        ("Account,Payee,Amount\nChecking,Bakery,2", ""),
        ("Name,Wallet,Amount\nThe corner shop,Bakery,2", ""),
        ("From,Account,Amount\nSavings,Bakery,2", ""),
        (f"Name,Address,Amount\nSavings,{BAKERY},2", ""),
        (f"Account,Payee,Amount\n{BAKERY},Bakery,2", ""),
        ("Name,Amount,Total\nBakery,2,2", ""),
        ("Name,Unit price,Total\nBakery,1,2", ""),
        ("Name,Amount (CR),Amount (EUR)\nBakery,2,7", ""),
        ("Nombre;Importe;Valor\nBakery;2;02.03.2026", ""),
        ("Account,Savings\nTotal,2\nMemo,Name,Amount\nrent,Bakery,2", "rent"),
        ("Name,Amount,Year,Memo\nBakery,2,2026", ""),
        ("Name,Amount,Reference\nBakery,2,4711", "4711"),
        ("Bakery,2,3 tickets", "3 tickets"),
        ("Bakery,2,2026 fees", "2026 fees"),
        ('Bakery, 2, "rent\nMay"', "rent May"),
        ('Bakery;2;"a\nSavings, 2, b\nSavings, 3, c"', "a Savings, 2, b Savings, 3, c"),
    ],
)
def test_pays_a_list_with_one_reading(text: str, memo: str) -> None:
    assert read(text)[:2] == ((Transfer(NAMES["Bakery"], 2 * COIN, memo),), ())


@pytest.mark.parametrize(
    "title",
    ["", ";", "Invoice #", "Descripcion", "Motif du paiement", "AÇIKLAMA", "ΣΗΜΕΙΩΣΕΙΣ", "Комментарий", "備考", "비고"],
)
def test_a_third_column_is_the_memo_if_it_is_named_like_one_or_not_at_all(title: str) -> None:
    reading = read(f"Name;Amount;{title}\nBakery;2;rent")
    assert reading.payments[0].memo == "rent"
    assert "memos from" in reading.notes[0]


@pytest.mark.parametrize(("titles", "name"), [("Private note", "“Private note”"), (";Date", "column 3, “Date”")])
def test_the_note_says_how_to_send_a_private_column(titles: str, name: str) -> None:
    reading = read(f"Name;Amount;{titles}\nBakery;2;secret")
    assert reading.payments[0].memo == ""
    assert f"Not used: {name}. To send a column as the public memo" in reading.notes[0]


def test_a_list_has_at_most_20_000_columns() -> None:
    widest, too_wide = (f"Name,Amount{',' * (columns - 2)}\nBakery,2" for columns in (20_000, 20_001))
    assert read(widest).amount == 2 * COIN
    assert read(too_wide).problems == ("line 1: a list can have at most 20,000 columns, not 20,001",)
    assert parse_table(widest.encode(), "class.csv").rows
    with pytest.raises(StorageError, match="more than 20,000 columns"):
        parse_table(too_wide.encode(), "class.csv")


@pytest.mark.quick
def test_what_the_csv_module_writes_is_read_back_or_refused_with_the_cause() -> None:
    pieces = (*',;|"\n #', "rent", "50", "Savings, 2, ", "\nBakery;3;", "Name,Amount", "total")
    for seed in range(300):
        random = Random(seed)
        titles = ["Name", "Amount", "Memo"]
        has_heading = random.randrange(3) > 0
        if has_heading:
            titles += random.choice([[], ["Room"]])
            random.shuffle(titles)
        file = io.StringIO()
        quoting = random.choice([csv.QUOTE_MINIMAL, csv.QUOTE_ALL])
        writer = csv.DictWriter(file, titles, restval="12", delimiter=random.choice(",;\t|"), quoting=quoting)
        if has_heading:
            writer.writeheader()
        expected = []
        for _ in range(random.randint(1, 3)):
            name = random.choice(list(NAMES))
            coins = random.choice([2, 2.5, 1200])
            memo = "".join(random.choices(pieces, k=random.randrange(5)))
            writer.writerow({"Name": name, "Amount": coins, "Memo": memo})
            expected.append(Transfer(NAMES[name], int(coins * COIN), memo.replace("\n", " ").strip()))
        reading = read(file.getvalue())
        if reading.problems and not has_heading:
            assert all("could be one number" in problem for problem in reading.problems), file.getvalue()
        else:
            assert reading[:2] == (tuple(expected), ()), file.getvalue()
