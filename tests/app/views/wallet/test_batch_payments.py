"""What a list of payments pays, and why it is refused."""

import csv
import io
from random import Random

import pytest

from app.base.formatting import format_amount
from app.base.storage.errors import StorageError
from app.base.storage.list_table import parse_table
from app.views.wallet.batch_payments import ParsedPayments, parse_payments
from chain.errors import ChainroomError
from chain.ledger.actions import Transfer
from chain.ledger.parameters import NINE_DECIMALS
from chain.units import COIN, Address
from chain.wallet.address import encode_address
from tests.app.views.wallet.payment_lists import LISTS, NAMES, Refused


def find_address(text: str) -> Address:
    for name, address in NAMES.items():
        if text in (name, encode_address(address)):
            return address
    raise ChainroomError("There is no recipient with this name.")


def read(text: str, *answers: str | int) -> ParsedPayments:
    return parse_payments(text, find_address, NINE_DECIMALS, answers=answers)


def describe(payment: Transfer) -> str:
    (name,) = (name for name, address in NAMES.items() if address == payment.recipient)
    memo = f": {payment.memo}" if payment.memo else ""
    return f"{name} {format_amount(payment.amount, NINE_DECIMALS)}{memo}"


@pytest.mark.parametrize("text", LISTS)
def test_a_list_is_read_as_the_table_says(text: str) -> None:
    expected = LISTS[text]
    reading = read(text)
    if isinstance(expected, Refused):
        (problem,) = reading.problems
        assert reading.bad_line == expected.line
        assert problem.startswith(f"line {expected.line}: ")
        assert expected.cause in problem
        return
    assert not reading.problems
    assert [describe(payment) for payment in reading.payments] == expected.payments


def test_one_refusal_names_every_line_with_a_doubtful_comma() -> None:
    assert read("Omar,2,50 rent\nInes,5,rent\nInes,1,5 kg\nOmar,12,10 pizzas").problems == (
        "line 1: in “Omar,2,50 rent”, 2,50 could be one number. If it is, write it like 1000 or 2.5; if not, write "
        "the amount as “2 CR”. Also check lines 3, 4.",
    )


@pytest.mark.parametrize(
    ("text", "advice", "corrections"),
    [
        ("Omar,2,50 rent", "“2 CR”", {"Omar,2 CR,50 rent": ["Omar 2: 50 rent"], "Omar,2.5,rent": ["Omar 2.5: rent"]}),
        ("Omar,1,5", "“1 CR”", {"Omar,1 CR,5": ["Omar 1: 5"], "Omar,1.5,": ["Omar 1.5"]}),
        ("Omar;1;12,50", "Recipient, Amount, Memo", {"Recipient;Memo;Amount\nOmar;1;12,50": ["Omar 12.5: 1"]}),
        (
            "Name\tBetrag\nOmar\t1.125",
            "English heading",
            {"Recipient\tAmount\nOmar\t1.125": ["Omar 1.125"], "Name\tBetrag\nOmar\t1125": ["Omar 1 125"]},
        ),
        ("Name,Amount (USD)\nOmar,25", "“Amount (CR)”", {"Name,Amount (CR)\nOmar,20": ["Omar 20"]}),
        ("Name,Amount,Token\nOmar,25,PZZ", "change that cell to CR", {"Name,Amount,Token\nOmar,25,CR": ["Omar 25"]}),
        (
            'Omar, 2, "rent\nInes, 3, 5"',
            "delete the quotation mark",
            {
                'Omar, 2, rent\nInes, 3, 5"': ["Omar 2: rent", 'Ines 3: 5"'],
                'Omar, 2, "rent Ines, 3, 5"': ["Omar 2: rent Ines, 3, 5"],
            },
        ),
    ],
)
def test_the_advice_leads_to_each_reading(text: str, advice: str, corrections: dict[str, list[str]]) -> None:
    [problem] = read(text).problems
    assert advice in problem
    for corrected, payments in corrections.items():
        reading = read(corrected)
        assert ([describe(payment) for payment in reading.payments], reading.problems) == (payments, ())


@pytest.mark.parametrize(
    ("text", "payments"),
    [
        ("Name;Total hours;Pay\nOmar;10;120", {"Total hours": "Omar 10", "Pay": "Omar 120"}),
        ("Name;Amount;Total\nOmar;3;12", {"Amount": "Omar 3", "Total": "Omar 12"}),
        ("Name,Pay\nOmar,3,rent", {"Pay": "Omar 3: rent"}),
        ("Name;Account;Total\nOmar;4711;3", {"Total": "Omar 3"}),
        ("Account,Member,Amount\nSavings,Omar,2", {"Account": "Savings 2", "Member": "Omar 2"}),
    ],
)
def test_each_answer_pays_its_column(text: str, payments: dict[str, str]) -> None:
    asked = read(text)
    assert not asked.payments
    assert [column.title for column in asked.question.choices] == list(payments)
    for column in asked.question.choices:
        for answer in column.position, column.title.upper(), str(column.position + 1):
            reading = read(text, answer)
            assert ([*map(describe, reading.payments)], reading.problems) == ([payments[column.title]], ())


def test_the_amounts_and_the_recipients_are_asked_in_turn() -> None:
    text = "Account;Member;Hours;Pay\nSavings;Omar;10;120"
    assert read(text).question.title == read(text, "Member").question.title == "Which column has the amounts?"
    assert read(text, "Pay").question.title == "Which column has the recipients?"
    assert [*map(describe, read(text, "Member", "Pay").payments)] == ["Omar 120"]


@pytest.mark.parametrize(
    ("text", "answers", "cause"),
    [
        ("Name;Hours;Pay\nOmar;1;2", ["Wage"], "no column is called “Wage”"),
        ("Name;Pay;Pay\nOmar;1;2", ["Pay"], "several columns are called “Pay”"),
        ("Name;Hours;Pay\nOmar;1;2", ["Hours", "Pay"], "only one column for the amounts"),
        ("Name;Amount;Checked by\nOmar;1;Ines", ["Checked by"], "“Checked by” has no amounts"),
        ("Name;Amount;Total\nOmar;;2", ["Amount"], "The amount must be"),
        ("Name;Hours;Pay (USD)\nOmar;1;2", ["3"], "names “USD”"),
        ("Name\tStunden\tLohn\nOmar\t1\t1.250", ["Lohn"], "1.250 is ambiguous"),
        ("Omar;1;2", ["3"], "no heading was recognised"),
    ],
)
def test_an_answer_that_does_not_fit_is_refused(text: str, answers: list[str], cause: str) -> None:
    reading = read(text, *answers)
    assert cause in reading.problems[0]
    assert reading.question is None


def test_only_recipients_and_memos_are_words_in_use() -> None:
    assert read("Empfänger;Betrag;Größe;Memo\nZoë;1;groß;crêpes\nPaßwort").words == ("Zoë", "crêpes")


@pytest.mark.parametrize("text", ["Omar,1", "Name,Amount\nOmar,1"])
def test_a_storage_error_is_not_blamed_on_a_line(text: str) -> None:
    def fail(_: str) -> Address:
        raise StorageError("cannot be read", "wallet.json")

    with pytest.raises(StorageError):
        parse_payments(text, fail, NINE_DECIMALS)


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
        if reading.is_ambiguous or (reading.problems and not has_heading):
            assert all("could be one number" in problem for problem in reading.problems), file.getvalue()
        else:
            assert reading[:2] == (tuple(expected), ()), file.getvalue()


def write_in_any_dialect(payments: list[tuple[str, str]], random: Random) -> str:
    """Return amounts and memos for the bakery, as some spreadsheet would save them."""
    delimiter = random.choice(",;\t")
    point = random.choice(".,")
    titles = ["Name", "Amount", "Reference", *random.sample(["Email", "Date"], random.randrange(3))]
    if random.randrange(2):
        random.shuffle(titles)
    rows = [*random.choice([[], [["Wages, May"]], [["", "Wages"], []], [["Exported", "02.03.2026"]]]), titles]
    for amount, memo in payments:
        cells = {"Name": "Bakery", "Email": "a@b.org", "Date": "02.03.2026"}
        cells["Amount"] = amount.replace(".", point)
        cells["Reference"] = memo.replace(" ", random.choice(" \n"))
        rows += [[cells[title] for title in titles], *[[]] * random.randrange(2)]
    width = len(titles) + random.randrange(3)
    quoting = random.choice([csv.QUOTE_ALL, csv.QUOTE_MINIMAL])
    text = io.StringIO()
    text.write(random.choice(["", f"sep={delimiter}\n"]))
    writer = csv.writer(text, delimiter=delimiter, quoting=quoting, lineterminator=random.choice(["\n", "\r\n"]))
    writer.writerows(row + [""] * (width - len(row)) for row in rows)
    return text.getvalue()


def test_a_list_gives_the_same_payments_in_any_dialect() -> None:
    amounts = ("15", "2.5", "1200", "0.25", "3 CR")
    memos = ("", "4711", "02.03.2026", "rent, May", "a; b", 'the "big" one', "für März", "total", "5 rolls")
    for seed in range(300):
        random = Random(seed)
        payments = [(random.choice(amounts), random.choice(memos)) for _ in range(random.randint(1, 4))]
        clean = "\n".join(f"Bakery, {amount}, {memo}" for amount, memo in payments)
        expected = read(clean).payments
        assert len(expected) == len(payments)
        text = write_in_any_dialect(payments, random)
        reading = read(text)
        assert reading.payments == expected, text
        assert all("could be one number" in problem for problem in reading.problems), text


def test_rejects_a_list_with_too_many_lines() -> None:
    assert read("Bakery,1\n" * 100).amount == 100 * COIN
    assert read("Bakery,1\n" * 101).problems
    assert read("nobody\n" * 50_000).problems == ("a transaction can have at most 100 payments, not 50000",)


def test_reports_lines_that_are_not_payments() -> None:
    assert read("# May\n宛先,金額\nBakery,2").notes == (
        "Skipped line 1, a comment",
        "Skipped the heading on line 2. Recipients come from “宛先”, amounts from “金額”",
    )


def test_rejects_a_huge_line_with_a_short_message() -> None:
    problems = read(f'Bakery,1,"{"x" * 200_000}"').problems
    assert problems == ("a cell has more than 131,072 characters",)


@pytest.mark.parametrize("in_rows", "\t;,")
@pytest.mark.parametrize(
    "heading",
    [
        "Name\tAmount\tMemo, optional",
        "Recipient;Amount (CR);Memo, optional",
        "Name, first\tAmount, CR\tNote",
        "Name, first;Amount, CR;Note",
        "Name; Amount; Memo, optional",
        "Name,Amount; CR,Memo",
    ],
)
def test_a_pasted_heading_keeps_its_own_delimiter_above_typed_rows(heading: str, in_rows: str) -> None:
    text = "\n".join([heading, in_rows.join(["Bakery", "5", "rent"]), in_rows.join(["Bakery", "2", "food"])])
    reading = read(text)
    assert [payment.memo for payment in reading.payments] == ["rent", "food"]


def test_padding_does_not_hide_the_title_of_the_amounts() -> None:
    text = "Name;" + "How".ljust(100) + "'much\nBakery;5"
    assert read(text).payments == (Transfer(NAMES["Bakery"], 5 * COIN, ""),)


def test_the_refusal_names_the_second_of_two_lines_with_a_doubtful_comma() -> None:
    [problem] = read("Omar,2,50 rent\nInes,5,rent\nInes,1,5 kg").problems
    assert problem.endswith("Also check line 3.")


@pytest.mark.parametrize("title", ["Token", "Currency", "token_address", "Currency code", "Währung"])
def test_refuses_another_currency(title: str) -> None:
    reading = read(f"Recipient,{title},Amount\nOmar,cr,1\nOmar,PZZ,5\nInes,,2\nInes,€,3")
    [problem] = reading.problems
    assert problem.startswith("line 3: it names “PZZ”, but a list can only pay coins.")
    assert problem.endswith("Also check line 5.")
    assert not read(f"Recipient,Amount,{title}\nOmar,1,CR\nInes,2").problems


@pytest.mark.parametrize("recipient", ["Omar", "Omr", encode_address(NAMES["Omar"])])
def test_says_to_put_the_recipient_first(recipient: str) -> None:
    assert read(f"5,{recipient}").problems == ("line 1: Put the recipient first, then the amount.",)
    assert "Put the amount first" in read(f"Amount,Recipient\n1,Ines\n{recipient},5").problems[0]


@pytest.mark.parametrize(
    ("title", "unit"),
    [
        ("amount (USD)", "USD"),
        ("Amount\n[eur]", "eur"),
        ("AMOUNT IN GBP", "GBP"),
        ("amount_usd", "usd"),
        ("AmountChf", "Chf"),
        ("USD amount", "USD"),
        ("Amount, $", "$"),
        ("Amount/€", "€"),
        ("Total (US dollars)", "dollars"),
        ("Betrag in Euro", "Euro"),
        ("Сумма, руб.", "руб"),
        ("金額（円）", "円"),
        ("Token amount", "Token"),
        ("Amount PZZ", "PZZ"),
        ("Amount (gold)", "gold"),
        ("Amount (net, TRY)", "TRY"),
        ("Amount (mCR)", "mCR"),
    ],
)
@pytest.mark.parametrize("delimiter", ",;\t")
def test_refuses_another_unit_in_the_heading_of_the_amounts(title: str, unit: str, delimiter: str) -> None:
    reading = read(f'Wages\nRecipient{delimiter}"{title}"\nOmar{delimiter}5')
    [problem] = reading.problems
    assert problem.startswith(f"line 2: the heading names “{unit}”, but a list can only pay coins.")


@pytest.mark.parametrize(
    "title",
    [
        "Amount (CR)",
        "amount in coins",
        "AMOUNT DUE",
        "Amount (net)",
        "Amount (incl. VAT)",
        "Amount (required)",
        "Amount in May",
        "Montant TTC",
        "金額（税込）",
        "Amount (CR);Amount (EUR)",
        "Amount;Fee (USD)",
    ],
)
def test_a_remark_in_the_heading_is_not_a_unit(title: str) -> None:
    reading = read(f"Recipient;{title}\nOmar;5")
    assert (reading.amount, reading.problems) == (5 * COIN, ())


@pytest.mark.parametrize(
    "text",
    [
        "Date,Name,Amount,Memo\n1 May,Omar,12,rent\n2 May,Ines,7.5,tea\nTotal,,19.50,",
        "Date,Name,Amount\n1 May,Omar,12\n2 May,Ines,7.5\nTotal,2,19.50",
        "Name,Amount\nOmar,12\nInes,7.5\n,\nGrand Total:,=SUM(B2:B3)",
        "Name,Amount\nOmar,1200\nInes,7.5\nTOTAL,1,207.50",
        "Amount,Name\n12,Omar\nTotal,12",
        "Name;Betrag\nOmar;12\nInes;7,5\nSumme;19,50 €",
        "宛先\t金額\nOmar\t12\n合計\t12",
        "Omar, 12\nInes, 7.5\nSubtotal, 19.5",
        "Omar,12\nInes,7.5\nTotal,$19.50",
    ],
)
def test_a_row_of_totals_is_refused_as_such(text: str) -> None:
    line = len(text.splitlines())
    reading = read(text)
    assert reading.problems == (
        f"line {line}: This looks like a row of totals, not a payment. Remove it from the list.",
    )
    assert reading.bad_line == line


@pytest.mark.parametrize(
    ("row", "cause"),
    [("Omr,19", "no recipient with"), ("Total Energies,4", "no recipient with"), (",4", "The recipient is missing")],
)
def test_another_mistake_in_the_last_row_is_not_called_a_total(row: str, cause: str) -> None:
    (problem,) = read(f"Name,Amount\nOmar,12\nInes,7\n{row}").problems
    assert cause in problem


def test_a_recipient_called_total_is_paid(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(NAMES, "Total", Address(b"t" * 20))
    reading = read("Name,Amount\nOmar,12\nInes,7\nTotal,19")
    assert (describe(reading.payments[-1]), reading.problems) == ("Total 19", ())
    assert "The amount must be" in read("Omar,12\nTotal,0.0000000001").problems[0]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Waffle (token),1", ["Waffle (token)"]),
        ("Omar,1\nInes,2\nWaffle (token);2;rooms 3,5", ["Omar", "Ines", "Waffle (token)"]),
        ("Amount,Payee\n1,Waffle (token)", ["Waffle (token)"]),
        ("Name,Wallet,Amount\nThe shop,Waffle (token),1", "could both be the recipients"),
        ("Account,Payee,Amount\nChecking,Waffle (token),1", ["Waffle (token)"]),
        (f"Name,Address,Amount\nWaffle (token),{encode_address(NAMES['Omar'])},1", ["Omar"]),
        ("Waffle (token)\nRecipient,Amount\nOmar,1", ["Omar"]),
        ("Waffle (token)\nRecipient,Amount\nWaffle (token),1", ["Waffle (token)"]),
        ("Waffle (token),Amount\nOmar,1", ["Omar"]),
        ("Account,Payee,Amount\nWaffle (token),Omar,1\nWaffle (token),Omar,2", ["Omar", "Omar"]),
        ("Waffle (token)\nRecipient,Amount\nOmr,1", "line 3: There is no recipient"),
        ("Waffle (token),1\nRecipient,Amount\nOmar,1", "line 1: it looks like a payment"),
        ("Account,Member,Amount\nWaffle (token),Omar,1", "could both be the recipients"),
        ("To,Contact,Amount\nOmar,Waffle (token),1", "line 2: this could pay Omar or the contract"),
        ("Name,Address,Amount\nOmar,Waffle (token),1", "line 2: this could pay Omar or the contract"),
        ("Name,Address,Amount\nWaffle (token),Waffle (token),1", ["Waffle (token)"]),
        ("Name,Address,Amount\nOmar,,1", ["Omar"]),
        ("Amount,Wallet\n1,Waffle (token)", ["Waffle (token)"]),
    ],
)
def test_a_contracts_name_can_be_paid_but_spoils_no_list(text: str, expected: list[str] | str) -> None:
    def find_payee(name: str) -> Address:
        return Address(b"\x77" * 20) if name == "Waffle (token)" else find_address(name)

    reading = parse_payments(text, find_payee, NINE_DECIMALS, find_address)
    if isinstance(expected, str):
        assert expected in reading.problems[0]
    else:
        assert not reading.problems
        assert [payment.recipient for payment in reading.payments] == list(map(find_payee, expected))


@pytest.mark.parametrize(
    ("line", "times", "limit"),
    [("\n", 100_001, "100,000 lines"), ("a," * 1001 + "\n", 100, "100,000 filled cells"), ("#\n", 1001, "1,000 lines")],
    ids=["lines", "cells", "comments"],
)
def test_refuses_an_oversize_list(line: str, times: int, limit: str) -> None:
    (problem,) = read(line * times).problems
    assert problem.startswith(f"a list can have at most {limit}")
