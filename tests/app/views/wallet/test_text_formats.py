"""The wallet's text formats: labels, the history as a table, a paper backup, payment lists."""

import csv
import io
import json
from pathlib import Path
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.base.storage.accounts import check_label
from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_shipped_scenarios
from app.run.address_holders import Holders
from app.run.csv_export import make_harmless
from app.run.payments.payment import Payment
from app.views.wallet.address_book import MAX_CONTACTS, AddressBook
from app.views.wallet.balances import compute_account
from app.views.wallet.batch_payments import parse_payments
from app.views.wallet.label_exchange import export_labels, import_labels, make_label
from app.views.wallet.paper_backup import build_paper
from app.views.wallet.payment_history import build_csv, filter_payments
from app.views.wallet.payments import build_action
from app.views.wallet.wallet import Wallets
from chain.errors import InvalidInput
from chain.ledger.actions import Batch, Transfer
from chain.ledger.parameters import NINE_DECIMALS
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import MineBlock, RequestCoins
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, Address, NodeId, TimeUs
from chain.wallet.address import decode_address, encode_address
from chain.wallet.secret import Secret
from tests.app.views.wallet.published_labels import PUBLISHED_LABELS, TRANSACTION_ID

WORDS = Secret("abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about")
PASSWORD = Secret("violet tractor 81")
BAKERY = Address(bytes(range(20)))
BAKERY_TEXT = encode_address(BAKERY)


@pytest.fixture
def wallets(tmp_path: Path) -> Wallets:
    wallets = Wallets(Keystore(tmp_path / "wallet.json", cost=CHEAPEST))
    wallets.create(WORDS, PASSWORD, label="Maya")
    return wallets


def line(kind: str, ref: str, label: str) -> str:
    return json.dumps({"type": kind, "ref": ref, "label": label}) + "\n"


# Labels


def test_import_applies_known_labels_and_preserves_the_rest(wallets: Wallets) -> None:
    maya = wallets.accounts[0]
    assert maya.public_key is not None
    text = line("addr", BAKERY_TEXT.upper(), "Bakery") + line("pubkey", maya.public_key.hex(), "Mine")
    imported = import_labels(wallets, text + PUBLISHED_LABELS)
    assert (imported.accounts, imported.addresses, imported.transactions, imported.kept) == (1, 1, 1, 2)
    assert wallets.accounts[0].label == "Mine"
    assert [(contact.label, contact.address) for contact in wallets.contacts] == [("Bakery", BAKERY)]
    transaction = bytes.fromhex(TRANSACTION_ID)
    assert wallets.labels.get_transaction_label(transaction) == "Transaction"
    exported = [json.loads(line) for line in export_labels(wallets).splitlines()]
    assert all(json.loads(line) in exported for line in PUBLISHED_LABELS.splitlines())
    assert {"type": "addr", "ref": BAKERY_TEXT, "label": "Bakery"} in exported


def test_labels_move_to_another_computer(wallets: Wallets, tmp_path: Path) -> None:
    wallets.address_book.add("Bakery", BAKERY_TEXT)
    wallets.labels.set_transaction_label(bytes(32), "rent")
    text = export_labels(wallets)
    (tmp_path / "elsewhere").mkdir()
    other = Wallets(Keystore(tmp_path / "elsewhere" / "wallet.json", cost=CHEAPEST))
    other.create(WORDS, PASSWORD, label="Main")
    import_labels(other, text)
    import_labels(other, text)
    assert export_labels(other) == text


def test_an_imported_duplicate_name_does_not_replace_a_contact(wallets: Wallets) -> None:
    wallets.address_book.add("Bakery", BAKERY_TEXT)
    other = Address(bytes(20))
    import_labels(wallets, line("addr", encode_address(other), "Bakery"))
    assert {contact.label: contact.address for contact in wallets.contacts} == {"Bakery": BAKERY, "Bakery (2)": other}


def test_an_import_updates_the_address_book_atomically(wallets: Wallets, monkeypatch) -> None:
    changes = []
    change = AddressBook._change
    monkeypatch.setattr(AddressBook, "_change", lambda *args: changes.append(1) or change(*args))
    lines = [line("addr", encode_address(Address(number.to_bytes(20))), "Person") for number in range(MAX_CONTACTS + 1)]
    with pytest.raises(InvalidInput, match="at most 500"):
        import_labels(wallets, line("tx", "00" * 32, "rent") + "".join(lines))
    assert not wallets.contacts
    assert not wallets.labels.records
    assert import_labels(wallets, "".join(lines[1:])).addresses == MAX_CONTACTS
    import_labels(wallets, lines[1].replace("Person", "Omar"))  # a full address book can still be edited
    assert len({contact.label for contact in wallets.contacts}) == MAX_CONTACTS
    assert len(changes) == 2


def test_rejects_a_label_with_a_number_invalid_in_json(wallets: Wallets) -> None:
    text = line("tx", "00" * 32, "rent")
    assert len(import_labels(wallets, text + text.replace("}", ', "fee": NaN}')).problems) == 1


def test_rejects_text_without_labels(wallets: Wallets) -> None:
    with pytest.raises(StorageError, match=r"Electrum.*line 1"):
        import_labels(wallets, json.dumps({"00" * 32: "rent"}, indent=4))


@given(st.text(max_size=300))
def test_any_text_becomes_a_label_or_nothing(text: str) -> None:
    label = make_label(text)
    assert label == "" or check_label(label) == label


def test_keeps_zero_width_joiners_in_names() -> None:
    assert make_label("علی\u200cرضا") == "علی\u200cرضا"
    assert make_label("\u200dOm\u200car\u200c") == "Omar"
    with pytest.raises(InvalidInput):
        check_label("Om\u200car")


# The history


@pytest.fixture(scope="module")
def simulation() -> Simulation:
    text = (get_shipped_scenarios() / "quiet.toml").read_text()
    simulation = build(apply_settings(load_scenario(text, "quiet"), ["network.nodes=6"]), 3)
    for _ in range(3):
        simulation.submit(RequestCoins(0, BAKERY, 25 * COIN // 2))
        simulation.submit(MineBlock(0))
        simulation.run_until(TimeUs(simulation.now_us + 5 * SECOND))
    return simulation


@pytest.fixture
def payments(simulation: Simulation) -> tuple[Payment, ...]:
    return compute_account(simulation.world, NodeId(0), simulation.now_us, BAKERY).payments


def test_the_history_is_searched_by_any_word(simulation: Simulation, payments: tuple[Payment, ...]) -> None:
    holders = Holders(simulation.world)

    def find(text: str) -> int:
        return len(
            filter_payments(
                payments, text, holders, lambda transaction: "Rent" if transaction == payments[0].id else ""
            )
        )

    assert [find(text) for text in ("", "faucet in", "FAUCET out", "rent", payments[1].id.hex()[:9])] == [3, 3, 0, 1, 1]
    assert find("12.5") == 3
    assert find("block 1") >= 1


def test_the_csv_has_every_payment_and_no_formula(simulation: Simulation, payments: tuple[Payment, ...]) -> None:
    holders = Holders(simulation.world, {simulation.world.faucet.address: "=cmd|' /C calc'!A0"})
    text = build_csv(payments, holders, lambda _: '@SUM(1)\r\n"quoted"\u202e')
    rows = list(csv.DictReader(io.StringIO(text, newline="")))
    assert len(rows) == 3
    assert {row["amount"] for row in rows} == {"12.5"}
    assert {row["name"] for row in rows} == {"'=cmd|' /C calc'!A0"}
    assert {row["label"] for row in rows} == {'\'@SUM(1)  "quoted"'}
    assert [int(row["time_us"]) for row in rows] == sorted(int(row["time_us"]) for row in rows)


@given(st.text(max_size=100))
def test_no_cell_begins_like_a_formula(text: str) -> None:
    cell = make_harmless(text)
    assert not cell.startswith(("=", "+", "-", "@", "\t", "\r", "\n", " "))
    assert "\n" not in cell


# On paper


def test_the_paper_backup_includes_the_words_only_on_request(wallets: Wallets) -> None:
    masked = build_paper("Home", wallets.accounts).reveal()
    assert "abandon" not in masked
    assert "24. ____" in masked
    assert wallets.accounts[0].address_text in masked
    shown = build_paper("Home", wallets.accounts, WORDS, has_passphrase=True).reveal()
    assert shown.count("abandon") == 11
    assert "without it, these words open another wallet" in shown
    assert all(len(row) <= 80 for row in shown.splitlines())
    assert "abandon" not in repr(build_paper("Home", (), WORDS, has_passphrase=False))


# Several payments


def find_address(text: str) -> Address:
    return BAKERY if text == "Bakery" else decode_address(text)


def test_parses_one_payment_per_line() -> None:
    text = f"# wages\nBakery, 2.5, rolls, and coffee\n\n{BAKERY_TEXT}\t1\tfrom a table\nBakery,3"
    reading = parse_payments(text, find_address, NINE_DECIMALS)
    assert reading.problems == ()
    assert [(payment.amount, payment.memo) for payment in reading.payments] == [
        (2_500_000_000, "rolls, and coffee"),
        (COIN, "from a table"),
        (3 * COIN, ""),
    ]
    assert reading.amount == 6_500_000_000
    assert build_action(reading.payments) == Batch(reading.payments)
    assert build_action(reading.payments[:1]) == Transfer(BAKERY, 2_500_000_000, "rolls, and coffee")


@pytest.mark.parametrize(
    "text",
    [
        "Bakery",
        "Nobody, 1",
        "Bakery, none",
        "Bakery, 0",
        "Bakery, 1, a\u202eb",
        "Bakery,1\n" * 101,
        "Bakery, 2,5, lunch",
        "Bakery, 1,000",
        "Bakery, 1,000.50 CR, rent",
        "Bakery, 1.000,50",
    ],
)
def test_reports_an_invalid_payment_line(text: str) -> None:
    reading = parse_payments(text, find_address, NINE_DECIMALS)
    assert len(reading.problems) == 1


@pytest.mark.parametrize(
    "text",
    [
        "Bakery, 2.5, rent, May",
        'to,amount,memo\n"Bakery","2.5","rent, May"',
        'Bakery,"2,5","rent, May",,\n,,,\n',
        "Recipient;Amount;Memo\nBakery;2,5;rent, May\n;;",
        "Bakery\t2,5\trent, May\t\t",
        "sep=;\nto;amount;memo;;\nBakery;2,5;rent, May",
        "# March\n\nBakery , 2.50 , rent, May ,,",
    ],
)
def test_reads_payment_lists_saved_by_spreadsheets(text: str) -> None:
    paid = Transfer(find_address("Bakery"), 5 * COIN // 2, "rent, May")
    assert parse_payments(text, find_address, NINE_DECIMALS)[:2] == ((paid,), ())


@pytest.mark.parametrize(
    ("text", "memos"),
    [
        ("Bakery, 2, rent; May\nBakery; 2; a, b\nBakery\t2\tc|d", ["rent; May", "a, b", "c|d"]),
        ("to, amount\nBakery;2;rent\nBakery;2", ["rent", ""]),
        ('Bakery, 2, "rent\nBakery, 2, 5" nails\nBakery, 2, "open\n# end', ["rent", '5" nails', "open"]),
        ("Bakery, 2, two  spaces <a@b.org>", ["two  spaces <a@b.org>"]),
        ('Bakery, 2, 4711\nBakery,"2",5\nBakery,2,02.03.2026', ["4711", "5", "02.03.2026"]),
        ("Name;Amount;Reference number\nBakery;2;4711", ["4711"]),
        ("Name;Amount;Email\nBakery;2;a@b.org", [""]),
        ("Name;Amount;Memo;\nBakery;2;rent;a@b.org", ["rent"]),
    ],
)
def test_a_memo_is_paid_as_it_is_written_and_no_other_column_becomes_one(text: str, memos: list[str]) -> None:
    paid = tuple(Transfer(BAKERY, 2 * COIN, memo) for memo in memos)
    assert parse_payments(text, find_address, NINE_DECIMALS)[:2] == (paid, ())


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
        expected = parse_payments(clean, find_address, NINE_DECIMALS).payments
        assert len(expected) == len(payments)
        text = write_in_any_dialect(payments, random)
        assert parse_payments(text, find_address, NINE_DECIMALS)[:2] == (expected, ()), text


def test_rejects_a_list_with_too_many_lines() -> None:
    assert parse_payments("nobody\n" * 50_000, find_address, NINE_DECIMALS).problems == (
        "a transaction can have at most 100 payments, not 50000",
    )


@pytest.mark.parametrize("text", ["Bakery;1.000;rent", "Bakery\t2,5\nBakery\t1.000"])
def test_rejects_an_ambiguous_thousands_separator(text: str) -> None:
    (problem,) = parse_payments(text, find_address, NINE_DECIMALS).problems
    assert "1000 or 1,0" in problem
    assert parse_payments("Bakery\t1.000\trent; May", find_address, NINE_DECIMALS).amount == COIN


@pytest.mark.parametrize(
    "text",
    [
        "to,amount,memo,checked by\nBakery,2.5,rent,Omar",
        "memo,amount,to\nrent,2.5,Bakery",
        "AMOUNT (CR);Note;Pay To\n2,5;rent;Bakery",
        "Betrag\tVerwendungszweck\tEmpfänger\n2,5\trent\tBakery",
        "#,Payee,Value date,Price,Amount,Description\n1,Bakery,1 May,1.25,2.5,rent",
        "Order,recipient_name,total,reference\n#12,Bakery,2.5,rent",
        'Name,Address,Amount,Memo\nBakery,"1 Mill Lane, Leeds",2.5,rent',
        "Payments of May;;\n\nmemo;to;amount;;\nrent;Bakery;2,5;;",
        "amount,Mpokeaji,memo\n2.5,Bakery,rent",
    ],
)
def test_columns_are_found_by_their_headings(text: str) -> None:
    paid = Transfer(find_address("Bakery"), 5 * COIN // 2, "rent")
    assert parse_payments(text, find_address, NINE_DECIMALS)[:2] == ((paid,), ())


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("to,memo,price,total\nBakery,rent,1,2", "line 1: “price” and “total” could both be the amounts"),
        ("a,amount,b,c\nBakery,1,x,y", "line 1: no column is named for the recipients"),
        ("memo,to,amount\nrent,Bakery,2,5", "line 2: "),
        ("to,amount,team,memo\nBakery,2,5,sales,rent", "line 2: it has more cells than the heading"),
        ("id,to,amount,memo,date\n1,Bakery,2,5", "in “1,Bakery,2,5”, 2,5 could be one number"),
        ("to,amount,email\nBakery,2,5,a@b.org", "could be one number"),
        ("Bakry,2\nto,amount\nBakery,2", "line 1: "),
        ("Bakry,2,total\nBakery,2", "line 1: "),
    ],
)
def test_pays_nothing_if_the_columns_are_in_doubt(text: str, problem: str) -> None:
    assert problem in parse_payments(text, find_address, NINE_DECIMALS).problems[0]


def test_an_error_names_its_line() -> None:
    (problem,) = parse_payments("Bakery, 1\nBakery, x", find_address, NINE_DECIMALS).problems
    assert problem.startswith("line 2: amount 'x': it must be")
    with pytest.raises(InvalidInput):
        decode_address("Bakery")


@pytest.mark.parametrize("first", ["Bakry,,rent", "Bakry,two,rent", "Mpokeaji,Kiasi"])
def test_rejects_a_header_row_that_could_be_a_payment(first: str) -> None:
    (problem,) = parse_payments(f"{first}\nBakery,2\nBakery,3", find_address, NINE_DECIMALS).problems
    assert problem.startswith("line 1: ")
    assert "if this is a heading, begin it with #" in problem


def test_reports_lines_that_are_not_payments() -> None:
    assert parse_payments("# May\n宛先,金額\nBakery,2", find_address, NINE_DECIMALS).notes == (
        "Left out line 1, a comment",
        "Left out line 2, the heading. Recipients are from “宛先”, amounts from “金額”",
    )


def test_rejects_a_huge_line_with_a_short_message() -> None:
    problems = parse_payments(f'Bakery,1,"{"x" * 200_000}"', find_address, NINE_DECIMALS).problems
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
    reading = parse_payments(text, find_address, NINE_DECIMALS)
    assert [payment.memo for payment in reading.payments] == ["rent", "food"]


def test_padding_does_not_hide_the_title_of_the_amounts() -> None:
    text = "Name;" + "How".ljust(100) + "'much\nBakery;5"
    assert parse_payments(text, find_address, NINE_DECIMALS).payments == (Transfer(BAKERY, 5 * COIN, ""),)


def test_a_recipients_title_can_have_a_remark_after_a_comma() -> None:
    reading = parse_payments("Name, first;Amount;Memo;Date\nBakery;5;rent;1 May", find_address, NINE_DECIMALS)
    assert [(payment.recipient, payment.memo) for payment in reading.payments] == [(BAKERY, "rent")]


@pytest.mark.parametrize("delimiter", "\t;")
def test_a_comma_in_a_title_does_not_turn_a_reference_into_the_amount(delimiter: str) -> None:
    text = "Name, first|Reference|Amount\nBakery|4711|5".replace("|", delimiter)
    reading = parse_payments(text, find_address, NINE_DECIMALS)
    assert reading.payments == (Transfer(BAKERY, 5 * COIN, "4711"),)
