"""``wallet``: several wallets, labels, history, links, batches and multisig accounts."""

import csv
import json
import os
import re
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import Result

from app.base.storage.list_encoding import guess_encoding
from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.run.contracts.calls import build_create
from app.run.saves.last_run import build_document
from app.run.session import Session
from app.views.wallet.multisig_proposals import build_proposal, format_proposal
from chain.contracts.abi_types import encode_value, parse_type
from chain.contracts.library import load_artifact
from chain.ledger.actions import Call, Transfer
from chain.ledger.multisig import build_policy
from chain.ledger.parameters import NINE_DECIMALS, LedgerParameters
from chain.ledger.transaction import Transaction
from chain.simulation.signer import Signer
from chain.units import Address
from chain.wallet.address import decode_address, encode_address
from chain.wallet.derivation import derive_key
from chain.wallet.mnemonic import check_phrase, to_seed
from tests.app.views.wallet.published_labels import PUBLISHED_LABELS
from tests.helpers.payer import Payer, call, deploy
from tests.helpers.quiet_pilot import PATIENCE_S

Chainroom = Callable[..., Result]
CheckFailure = Callable[..., None]

WORDS = "legal winner thank year wave sausage worth useful legal winner thank yellow"
OTHER_WORDS = "zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo wrong"
PASSWORD = "correct horse battery"
NEW_PASSWORD = "violet tractor 81"
TO = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"


@pytest.fixture
def do(chainroom: Chainroom) -> Callable[..., str]:
    """Run ``chainroom wallet …``, which must succeed, and return its output."""

    def run(*arguments: object, stdin: str = "") -> str:
        result = chainroom("wallet", *arguments, stdin=stdin)
        assert result.exit_code == 0, result.stderr
        return result.stdout

    return run


Do = Callable[..., str]


@pytest.fixture
def restored(do: Do) -> str:
    """Create the wallet of WORDS and return its first address."""
    shown = do("restore", "--password-stdin", "--words-stdin", "--json", stdin=f"{PASSWORD}\n{WORDS}\n")
    return str(json.loads(shown)["account"]["address"])


@pytest.fixture
def other(do: Do, restored: str) -> str:
    """Add a second wallet called Work, and return its first public key."""
    options = ("--password-stdin", "--words-stdin", "--name", "Work", "--json")
    shown = do("restore", *options, stdin=f"{PASSWORD}\n{OTHER_WORDS}\n")
    return str(json.loads(shown)["account"]["public_key"])


@pytest.fixture
def run(chainroom: Chainroom, do: Do, restored: str) -> str:
    """Save a minute of the quiet network with 100 coins from the faucet, and return the name of the save."""
    small = "--set", "network.nodes=4", "--set", "traffic.rate_per_s=0.1"
    assert chainroom("run", "classroom", *small, "--until", "1m", "--save", "one").exit_code == 0
    do("send", "Main", "100", "--run", "one", "--faucet")
    return "one"


def test_pays_the_people_of_a_run_by_name_and_says_why_a_payment_waits(chainroom: Chainroom, do: Do, restored) -> None:
    settings = "--set", "consensus.protocol=tendermint", "--fault", "90s stop n01 n02 n03 n04 n05 n06"
    assert chainroom("run", "sandbox", *settings, "--until", "10s", "--save", "one").exit_code == 0
    do("send", "Main", "100", "--run", "one", "--faucet", "--for", "30s")
    send = "send", "omar", "5 CR", "--run", "one", "--node", "n00", "--for", "1m", "--password-stdin"
    healthy, halted = (chainroom("wallet", *send, stdin=PASSWORD) for _ in range(2))
    assert "paid to Omar" in healthy.stdout
    assert "You pay 5 CR to Omar." in healthy.stderr
    assert "must vote" not in healthy.stderr
    assert "6 of 12 validators are off, and 9 must vote." in halted.stderr


def test_derives_keys_at_the_paths_of_other_wallets(do: Do, check_failure: CheckFailure, chainroom: Chainroom) -> None:
    seed = to_seed(check_phrase(WORDS))
    for name, preset, path in (("A", "solana-cli", "m/44'/501'"), ("B", "m/44'/9'/{account}'", "m/44'/9'/0'")):
        options = ("--password-stdin", "--words-stdin", "--json", "--name", name, "--preset", preset)
        account = json.loads(do("restore", *options, stdin=f"{PASSWORD}\n{WORDS}\n"))["account"]
        assert (account["path"], account["public_key"]) == (path, derive_key(seed, path).public_key.hex())
    do("--wallet", "B", "address", "--new", "Next", "--password-stdin", stdin=PASSWORD)
    assert json.loads(do("--wallet", "B", "list", "--json"))[1]["path"] == "m/44'/9'/1'"
    check_failure(
        chainroom("wallet", "--wallet", "A", "address", "--new", "Next", "--password-stdin", stdin=PASSWORD),
        "leads to one account",
    )
    check_failure(chainroom("wallet", "restore", "--name", "C", "--preset", "doge"), "--preset must be")


def test_wallets_are_chosen_renamed_and_deleted(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, other: str, home: Path
) -> None:
    assert [wallet["name"] for wallet in json.loads(do("wallets", "--json"))] == ["Wallet", "Work"]
    do("wallets", "--choose", "Work")
    assert json.loads(do("list", "--json"))[0]["public_key"] == other
    do("wallets", "--rename", "Shop")
    assert json.loads(do("--wallet", "Wallet", "list", "--json"))[0]["public_key"] != other
    check_failure(chainroom("wallet", "wallets", "--delete", "Shop"), "Nothing was deleted")
    check_failure(chainroom("wallet", "--wallet", "Nobody", "list"), "wallet can't be 'Nobody'")
    do("wallets", "--delete", "Shop", "--yes")
    assert [wallet["name"] for wallet in json.loads(do("wallets", "--json"))] == ["Wallet"]
    assert not list(home.glob("wallet-2.json*"))


def test_the_password_is_changed(do: Do, chainroom: Chainroom, check_failure: CheckFailure, restored: str) -> None:
    change = ("wallet", "password", "--password-stdin")
    check_failure(chainroom(*change, stdin=f"{PASSWORD}\npassword1\n"), "attackers would try")
    check_failure(chainroom(*change, stdin=f"wrong one here\n{NEW_PASSWORD}\n"), "not the password")
    do("password", "--password-stdin", stdin=f"{PASSWORD}\n{NEW_PASSWORD}\n")
    assert "legal" in do("paper", "--show-words", "--password-stdin", stdin=NEW_PASSWORD)
    sheet = do("paper")
    assert "24. ____" in sheet
    assert "legal" not in sheet


def test_an_account_is_hidden_and_renamed(do: Do, restored: str) -> None:
    do("import", "--watch", TO, "--label", "Shop")
    do("account", "Shop", "--rename", "Bakery", "--hide")
    accounts = json.loads(do("list", "--json"))
    assert [(account["label"], account["hidden"]) for account in accounts] == [("Main", False), ("Bakery", True)]


def test_exports_and_imports_labels(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, restored: str, tmp_path: Path
) -> None:
    bakery = json.dumps({"type": "addr", "ref": TO, "label": "Bakery"})
    (tmp_path / "in.jsonl").write_text(bakery + "\n" + PUBLISHED_LABELS)
    assert json.loads(do("labels", "import", tmp_path / "in.jsonl", "--json"))["addresses"] == 1
    do("labels", "export", tmp_path / "out.jsonl")
    exported = [json.loads(line) for line in (tmp_path / "out.jsonl").read_text().splitlines()]
    assert all(json.loads(line) in exported for line in PUBLISHED_LABELS.splitlines())
    assert do("labels", "export") == do("labels", "export", "-") == (tmp_path / "out.jsonl").read_text()
    check_failure(chainroom("wallet", "labels", "import", tmp_path / "none"), "doesn't exist")
    check_failure(chainroom("wallet", "labels", "export", tmp_path / "out.jsonl"), "already exists")
    (tmp_path / "home" / "wallet.json").write_text("{")
    assert "account labels are missing" in chainroom("wallet", "labels", "export").stderr


def test_pays_a_payment_link_and_a_batch(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, run: str, tmp_path: Path
) -> None:
    link = do("link", "Main", "--amount", "2.5", "--label", "Maya", "--memo", "rolls & tea").strip()
    assert link.endswith("?amount=2.5&label=Maya&memo=rolls%20%26%20tea")
    assert "▀" in do("link", "--qr")
    check_failure(chainroom("wallet", "link", "--amount", "0"), "more than 0")
    sent = json.loads(do("send", link, "--run", run, "--password-stdin", "--json", "--for", "1m", stdin=PASSWORD))
    assert sent["amount"] == 2_500_000_000
    (tmp_path / "wages.txt").write_text(f"# wages\n{TO}, 1, one\nMain, 2, two\n")
    send = ("send", "--many", tmp_path / "wages.txt", "--run", run, "--password-stdin")
    sent = json.loads(do(*send, "--json", stdin=PASSWORD))
    assert (sent["amount"], len(sent["to"])) == (3_000_000_000, 2)
    rows = json.loads(do("history", "--run", run, "--json"))
    assert [row["memo"] for row in rows] == ["one · two", "rolls & tea", "faucet"]
    assert [row["amount"] for row in json.loads(do("history", "--run", run, "--search", "rolls", "--json"))] == [
        2_500_000_000
    ]
    do("history", "--run", run, "--csv", tmp_path / "table.csv")
    table = list(csv.DictReader((tmp_path / "table.csv").read_text().splitlines()))
    assert [row["amount"] for row in table] == ["100", "0", "-1", "0"]
    (tmp_path / "wages.txt").write_text("Nobody, 1")
    check_failure(chainroom("wallet", *send, stdin=PASSWORD), "line 1")


@pytest.fixture
def send_list(run: str, tmp_path: Path) -> list[str]:
    """Return the arguments that pay a list."""
    path = tmp_path / "list.csv"
    path.write_text(f"{TO},12 CR,10 pizzas\nMain,0.000000001\n")
    return ["wallet", "send", "--many", str(path), "--run", run, "--for", "0s"]


@pytest.mark.needs("pseudo-terminals")
def test_at_a_terminal_a_list_is_shown_before_the_password(send_list: list[str], home: Path) -> None:
    import pexpect

    env = {**os.environ, "CHAINROOM_HOME": str(home)}
    arguments = ["-m", "app", *send_list]
    with pexpect.spawn(sys.executable, arguments, env=env, encoding="utf-8", timeout=PATIENCE_S) as child:
        child.expect("Password: ")
        first, second = child.before.splitlines()[-2:]
        assert first.endswith(f"12 CR to {TO}, memo “10 pizzas”")
        assert "0.000000001 CR to Main" in second
        child.sendline(PASSWORD)
        child.expect(pexpect.EOF)
        assert child.wait() == 0


@pytest.fixture
def send_unclear_list(send_list: list[str]) -> list[str]:
    """Return the arguments that pay a list with two columns of numbers, and a memo that chardet misreads."""
    text = f"Name,Total hours,Pay,Memo\r\n{TO},10,12,crêpes\r\nMain,4,3,\r\n"
    Path(send_list[3]).write_bytes(text.encode("cp1252"))
    return send_list


def test_a_script_answers_with_options(
    send_unclear_list: list[str], chainroom: Chainroom, check_failure: CheckFailure, run: str
) -> None:
    send = (*send_unclear_list, "--password-stdin")
    before = chainroom("wallet", "history", "--run", run).stdout
    asked = chainroom(*send, stdin=PASSWORD)
    assert asked.exit_code == 1
    assert "--column 2 for “Total hours” (10 · 4) or --column 3 for “Pay” (12 · 3)" in asked.stderr
    guess = guess_encoding(Path(send[3]).read_bytes())
    check_failure(chainroom(*send, "--column", "Pay", stdin=PASSWORD), f"add --encoding {guess}")
    assert chainroom("wallet", "history", "--run", run).stdout == before
    paid = chainroom(*send, "--column", "3", "--encoding", "windows-1252", stdin=PASSWORD)
    assert f"12 CR to {TO}, memo “crêpes”" in paid.stderr
    assert "sent 15 CR" in paid.stdout


@pytest.mark.needs("pseudo-terminals")
def test_a_terminal_is_asked_for_the_column_and_the_encoding(send_unclear_list: list[str], home: Path) -> None:
    import pexpect

    env = {**os.environ, "CHAINROOM_HOME": str(home)}
    arguments = ["-m", "app", *send_unclear_list]
    with pexpect.spawn(sys.executable, arguments, env=env, encoding="utf-8", timeout=PATIENCE_S) as child:
        child.expect_exact("Which column has the amounts?")
        assert "3  “Pay”: 12 · 3" in child.before
        child.sendline("3")
        child.expect(r"Which one is right\? \[(\d+)\]")
        guess = guess_encoding(Path(send_unclear_list[3]).read_bytes())
        assert re.search(rf" {child.match[1]} .*\({guess}\)", child.before)
        child.sendline(re.findall(r"(\d+) +Western, DOS.*“crÛpes”", child.before)[0])
        child.expect("Password: ")
        assert f"12 CR to {TO}, memo “crÛpes”" in child.before
        child.sendline(PASSWORD)
        child.expect("sent 15 CR")
        child.expect(pexpect.EOF)


def test_letters_that_are_not_used_need_no_answer(send_list: list[str], do: Do) -> None:
    Path(send_list[3]).write_bytes("Name;Betrag;Größe\nMain;2;groß\n".encode("cp1252"))
    assert "sent 2 CR" in do(*send_list[1:], "--password-stdin", stdin=PASSWORD)


def test_a_space_only_groups_thousands(chainroom: Chainroom, check_failure: CheckFailure, do: Do, run: str) -> None:
    options = ("--faucet", "--run", run, "--for", "0s")
    check_failure(chainroom("wallet", "send", "Main", "2 50", *options), "spaces only between thousands")
    assert "1.25 CR" in do("send", "Main", "1.250", *options)


def test_a_script_sees_its_list_only_on_standard_error(
    send_list: list[str], chainroom: Chainroom, restored: str
) -> None:
    result = chainroom(*send_list, "--password-stdin", stdin=PASSWORD)
    assert re.sub("[0-9a-f]{64}", "ID", result.stdout).splitlines() == [
        f"sent 12.000000001 CR to {TO}, {restored}",
        "transaction ID, known to 1 of 4 nodes",
        "not yet in a block on the best chain",
        "It is the only pending transaction and will fit in the next block.",
        "addressed to Main",
    ]
    assert "memo “10 pizzas”" in result.stderr


def test_a_spreadsheet_in_dollars_is_paid_only_without_its_totals_and_in_coins(
    send_list: list[str], chainroom: Chainroom, tmp_path: Path
) -> None:
    payments = f"date,recipient,amount (USD)\r\n1 May,{TO},12.00\r\n2 May,Main,7.50\r\n"
    (tmp_path / "list.csv").write_bytes(f"{payments}Total,,19.50\r\n".encode("utf-8-sig"))
    refused = chainroom(*send_list, "--password-stdin", stdin=PASSWORD)
    assert (refused.exit_code, refused.stdout) == (1, "")
    assert "line 1: the heading names “USD”" in refused.stderr
    payments = payments.replace("USD", "CR")
    (tmp_path / "list.csv").write_bytes(f"{payments}Total,,19.50\r\n".encode("utf-8-sig"))
    refused = chainroom(*send_list, "--password-stdin", stdin=PASSWORD)
    assert refused.exit_code == 1
    assert "line 4: This looks like a row of totals" in refused.stderr
    (tmp_path / "list.csv").write_bytes(payments.encode("utf-8-sig"))
    assert "sent 19.5 CR" in chainroom(*send_list, "--password-stdin", stdin=PASSWORD).stdout


@pytest.mark.parametrize(
    ("options", "cause"),
    [(("--save", "{run}"), "already exists"), (("--node", "99"), "99"), (("--for", "soon"), "soon")],
)
def test_a_wrong_option_is_not_blamed_on_the_list(
    send_list: list[str], chainroom: Chainroom, run: str, tmp_path: Path, options: tuple[str, str], cause: str
) -> None:
    (tmp_path / "list.csv").write_text("Omar,1")
    refused = chainroom(*send_list, *(word.format(run=run) for word in options), "--password-stdin", stdin=PASSWORD)
    assert refused.exit_code == 1
    assert cause in refused.stderr
    assert "list.csv" not in refused.stderr


@pytest.fixture
def other_labels(do: Do, restored: str, tmp_path: Path) -> Path:
    """Return a file that has another name for an account and a contact."""
    path = tmp_path / "labels.jsonl"

    def write(names: dict[str, str]) -> None:
        records = ({"type": "addr", "ref": ref, "label": name} for ref, name in names.items())
        path.write_text("\n".join(map(json.dumps, records)))

    write({TO: "Bakery", restored: "Mine"})
    do("labels", "import", path)  # a restored account's “Main” gives way
    write({TO: "Mill", restored: "Theirs"})
    return path


def test_a_scripts_import_keeps_labels_and_lists_the_differences(
    do: Do, chainroom: Chainroom, other_labels: Path
) -> None:
    before = do("labels", "export")
    result = chainroom("wallet", "labels", "import", other_labels, "--json")
    assert f"contact {TO}: “Bakery” here, “Mill” in the file" in result.stderr
    assert "import the file at a terminal" in result.stderr
    assert json.loads(result.stdout)["conflicts"][0] == {"what": "account 0", "own": "Mine", "in_file": "Theirs"}
    assert do("labels", "export") == before


@pytest.mark.needs("pseudo-terminals")
@pytest.mark.parametrize(("answer", "names"), [("", {"Mine", "Bakery"}), ("y", {"Theirs", "Mill"})])
def test_at_a_terminal_an_import_asks_before_it_replaces_labels(
    do: Do, other_labels: Path, home: Path, answer: str, names: set[str]
) -> None:
    import pexpect

    env = {**os.environ, "CHAINROOM_HOME": str(home)}
    arguments = ["-m", "app", "wallet", "labels", "import", str(other_labels)]
    with pexpect.spawn(sys.executable, arguments, env=env, encoding="utf-8", timeout=PATIENCE_S) as child:
        child.expect("Replace your labels")
        child.sendline(answer)
        child.expect(pexpect.EOF)
    assert {json.loads(line)["label"] for line in do("labels", "export").splitlines()} == names


def test_the_advice_on_a_list_can_be_followed(
    chainroom: Chainroom, check_failure: CheckFailure, do: Do, restored: str, tmp_path: Path
) -> None:
    assert chainroom("run", "classroom", "--until", "10s", "--save", "small").exit_code == 0
    do("send", "Main", "100", "--faucet", "--run", "small", "--for", "2m")

    def send(text: str, *options: str) -> Result:
        (tmp_path / "list.csv").write_text(text)
        arguments = ("--many", tmp_path / "list.csv", "--run", "small", "--for", "3m", "--password-stdin", *options)
        return chainroom("wallet", "send", *arguments, stdin=PASSWORD)

    check_failure(send("5,Omar"), "line 1: Put the recipient first")
    assert "paid to Omar" in send("Omar,5").stdout
    check_failure(send("Omar,0.1\n" * 46), "Split them into lists of at most 45 payments.")
    assert "paid to Omar" in send("Omar,0.1\n" * 45).stdout
    memo = ("--memo", "for the school trip in the second week of May")
    size = int(re.findall(r"at most (\d+)", send("Omar,0.1\n" * 45, *memo).stderr)[0])
    assert "paid to Omar" in send("Omar,0.1\n" * size, *memo).stdout
    check_failure(send("Omar,2,50 rent"), "write the amount as “2 CR”")
    assert "sent 2 CR" in send("Omar,2 CR,50 rent").stdout


def test_restoring_a_phrase_again_names_its_other_wallet(chainroom: Chainroom, restored: str) -> None:
    restore = ("wallet", "restore", "--password-stdin", "--words-stdin", "--name")
    assert "same coins as" in chainroom(*restore, "Twin", stdin=f"{PASSWORD}\n{WORDS}").stderr
    assert "same coins as" not in chainroom(*restore, "Other", stdin=f"{PASSWORD}\n{OTHER_WORDS}").stderr


def test_a_scheduled_payment_waits_until_its_time(
    do: Do, run: str, chainroom: Chainroom, check_failure: CheckFailure
) -> None:
    send = ("send", TO, "2", "--run", run, "--password-stdin", "--for", "1m")
    sent = json.loads(do(*send, "--at", "block 30", "--json", stdin=PASSWORD))
    assert sent["block_height"] > 30
    check_failure(chainroom("wallet", *send, "--at", "00:00:05", stdin=PASSWORD), "in the future")
    check_failure(chainroom("wallet", *send, "--at", "soon", stdin=PASSWORD), "“in 10m”, “02:30:00”")


def test_two_wallets_sign_a_multisig_payment(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, run: str, other: str, tmp_path: Path
) -> None:
    create = ("multisig", "create", "Both", "--threshold", "2", "--key", other, "--key")
    made = json.loads(do(*create, "Main", "--json"))
    own = json.loads(do("list", "--json"))[0]["public_key"]
    check_failure(chainroom("wallet", *create, "Main", "--key", own), "is the same key as Main")
    theirs = json.loads(do("--wallet", "Work", *create, own, "--json"))
    assert made["address"] == theirs["address"], "the order of the keys does not matter"
    do("send", "Both", "50", "--run", run, "--faucet")
    files = [tmp_path / f"{name}.json" for name in ("plain", "mine", "theirs", "whole")]
    burn = ("multisig", "propose", "Both", encode_address(bytes(20)), "20", tmp_path / "burn.json", "--run", run)
    assert "add --yes" in chainroom("wallet", *burn).stderr
    assert not (tmp_path / "burn.json").exists()
    do(*burn, "--yes")
    do("multisig", "propose", "Both", "Main", "20", tmp_path / "own.json", "--run", run)
    do("multisig", "propose", "Both", TO, "20", files[0], "--run", run, "--memo", "rent")
    check_failure(
        chainroom("wallet", "send", TO, "1", "--account", "Both", "--run", run, "--password-stdin", stdin=PASSWORD),
        "multisig propose",
    )
    check_failure(chainroom("wallet", "multisig", "send", files[0], "--run", run), "2 of the account's keys")
    do("multisig", "sign", files[0], files[1], "--password-stdin", stdin=PASSWORD)
    check_failure(
        chainroom("wallet", "multisig", "sign", files[1], files[3], "--password-stdin", stdin=PASSWORD),
        "still need to sign",
    )
    do("--wallet", "Work", "multisig", "sign", files[0], files[2], "--password-stdin", stdin=PASSWORD)
    do("multisig", "combine", files[1], files[2], "--to", files[3])
    assert json.loads(do("multisig", "show", files[3], "--json"))["missing"] == 0
    sent = json.loads(do("multisig", "send", files[3], "--run", run, "--json"))
    assert (sent["from"], sent["amount"]) == (made["address"], 20 * 10**9)
    assert sent["block_height"] > 0
    assert chainroom("replay", run, "--verify").exit_code == 0
    for file in files:
        assert PASSWORD not in file.read_text()


def test_a_time_locked_account_cannot_pay_early(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, run: str
) -> None:
    do("multisig", "create", "Later", "--key", "Main", "--not-before", "20m")
    do("send", "Later", "50", "--run", run, "--faucet")
    send = ("wallet", "send", TO, "1", "--account", "Later", "--run", run, "--password-stdin")
    check_failure(chainroom(*send, stdin=PASSWORD), "rule: ledger/locked")
    do("send", "Main", "1", "--run", run, "--faucet", "--for", "20m")
    assert chainroom(*send, stdin=PASSWORD).exit_code == 0
    do("multisig", "create", "Alone", "--key", "Main")
    assert [line.split("  ")[-1].strip() for line in do("list").splitlines()[2:]] == [
        "time lock",
        "1 of 1 keys must sign",
    ]


@pytest.mark.slow
def test_the_paper_backup_restores_a_locked_multisig_account(
    do: Do, chainroom: Chainroom, other: str, run: str
) -> None:
    keys = ("--key", "Main", "--key", other)
    address = do("multisig", "create", "Piggy", *keys, "--not-before", "1s234567us").split()[-1]
    do("send", "Piggy", "50", "--run", run, "--faucet")
    sheet = do("paper", "--show-words", "--password-stdin", stdin=PASSWORD)
    name = json.loads(do("wallets", "--json"))[0]["name"]
    refused = chainroom("wallet", "wallets", "--delete", name)
    assert refused.exit_code != 0
    assert "alone doesn't restore “Piggy”:" in refused.stderr
    assert not chainroom("wallet", "wallets", "--delete", "Work", "--yes").stderr
    do("wallets", "--delete", name, "--yes")

    do("restore", "--password-stdin", "--words-stdin", stdin=f"{PASSWORD}\n{sheet}")
    options = [
        "--threshold",
        *re.findall(r"(\d+) of these", sheet),
        "--not-before",
        *re.findall(r"  until (.+)", sheet),
    ]
    options += [word for key in re.findall(r"[0-9a-f]{64}", sheet) for word in ("--key", key)]
    assert do("multisig", "create", "Back", *options).split()[-1] == address
    assert "sent 49 CR" in do("send", TO, "49", "--account", "Back", "--run", run, "--password-stdin", stdin=PASSWORD)


@pytest.mark.slow
def test_a_watched_address_gets_its_key_or_its_policy(do: Do, chainroom: Chainroom, restored: str) -> None:
    adding = (("address", "--new", "Second", "--password-stdin"), ("multisig", "create", "Piggy", "--key", "Main"))
    addresses = [do(*command, stdin=PASSWORD).split()[-1] for command in adding]
    accounts = do("list", "--json")
    do("restore", "--password-stdin", "--words-stdin", "--force", stdin=f"{PASSWORD}\n{WORDS}\n")
    for address, label in zip(addresses, ("Old savings", "Piggy"), strict=True):
        do("import", "--watch", address, "--label", label)
    do("account", "Old savings", "--hide")
    for command in adding:
        do(*command, stdin=PASSWORD)
    assert do("list", "--json") == accounts
    assert "is already account 1" in chainroom("wallet", "import", "--watch", addresses[0]).stderr


@pytest.mark.slow
def test_max_sends_what_the_fee_leaves_and_is_not_called_paid_before_a_block(do: Do, restored: str, run: str) -> None:
    shown = do("send", "Omar", "max", "--run", run, "--for", "0s", "--password-stdin", stdin=PASSWORD)
    assert "sent 99.9" in shown
    assert "not yet in a block" in shown
    assert shown.endswith("addressed to Omar\n")


def test_every_printed_form_of_the_phrase_restores_the_wallet(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, tmp_path: Path
) -> None:
    secret = tmp_path / "passphrase.txt"
    secret.write_text("violet\n")
    made = ("--password-stdin", "--name", "A b 1. c", "--label", "2. Savings", "--json", "--passphrase-file", secret)
    address = json.loads(do("create", *made, "--words", "24", stdin=PASSWORD))["account"]["address"]
    for command in "paper", "export":
        printed = tmp_path / f"{command}.txt"
        sheet = do("--wallet", "A b 1. c", command, "--show-words", "--password-stdin", stdin=PASSWORD)
        printed.write_text("".join(f"  {line}  \n\n" for line in sheet.splitlines()), encoding="utf-16")
        restore = ("restore", "--name", command, "--words-file", printed, "--password-stdin", "--json")
        check_failure(chainroom("wallet", *restore, stdin=PASSWORD), "This backup also has a passphrase")
        shown = do(*restore, "--passphrase-file", secret, stdin=PASSWORD)
        assert json.loads(shown)["account"]["address"] == address


def test_never_alters_a_passphrase_silently(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, tmp_path: Path
) -> None:
    secret = tmp_path / "passphrase.txt"
    create = ("wallet", "create", "--password-stdin", "--passphrase-file", secret)
    for text in "", "\nviolet\n":
        secret.write_text(text)
        check_failure(chainroom(*create, stdin=PASSWORD), "The first line is empty")
    secret.write_text("violet \n")
    check_failure(chainroom(*create, stdin=PASSWORD), "ends in spaces. Remove them")
    assert "must be english, " in chainroom("wallet", "create", "--language", "turkish").stderr


def test_contacts_are_paid_by_name(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, run: str, tmp_path: Path
) -> None:
    labels = tmp_path / "labels.jsonl"
    payments = tmp_path / "payments.csv"
    names = (TO, "Zoë"), ("cr1qfy39faz5zm9332swywdmxyedyj7h3g4wggfnca", "Faucet")
    labels.write_text("\n".join(json.dumps({"type": "addr", "ref": ref, "label": label}) for ref, label in names))
    do("labels", "import", labels)
    do("send", "faucet", "1", "--run", run, "--password-stdin", stdin=PASSWORD)
    assert "Faucet (address book)" in do("history", "--run", run)
    payments.write_text("zoe, 2.5, lunch\nMain, 1\nZoe\u0308, 1")
    send = ("send", "--many", payments, "--run", run, "--password-stdin", "--json")
    assert json.loads(do(*send, stdin=PASSWORD))["to"][0] == TO
    western = ("--encoding", "windows-1252", "--for", "1s")
    for memo in "4711", "à 5 €":
        payments.write_text(f";May;\nName;Amount;Reference\nZoë;15;{memo}\n", encoding="cp1252")
        assert json.loads(do(*send, *western, stdin=PASSWORD))["to"] == TO
        assert memo in [row["memo"] for row in json.loads(do("history", "--run", run, "--json"))]
    misread = chainroom("wallet", *send, stdin=PASSWORD)
    assert misread.exit_code == 1
    assert re.search(r"Read as windows-1251, it has .*“Zoл”.*--encoding", misread.stderr)
    for memo in ("• rent", "© 2026", "µ"):
        payments.write_text(f"Nom;Montant;Commentaire\nMain;1;{memo}\n", encoding="cp1252")
        do(*send, *western, stdin=PASSWORD)
        assert memo in [row["memo"] for row in json.loads(do("history", "--run", run, "--json"))]
    for line, reason in (
        ("Fauset, 2.5", "line 1: There is no recipient with this name. Did you mean Faucet? Write lines such as"),
        ("Faucet, 1,000.50, rent", "in “Faucet, 1,000.50, rent”, 1,000.50 could be one number"),
        ("PK\3\4", "is not plain text"),
        (
            "my secret password",
            "line 1: A payment needs a recipient and an amount, in separate columns. Write lines such as: Omar, 2.5",
        ),
    ):
        payments.write_text(line)
        check_failure(chainroom("wallet", *send, stdin=PASSWORD), reason)


def test_real_addresses_are_printed_without_a_secret(do: Do, restored: str) -> None:
    pytest.importorskip("bip_utils")
    shown = do("addresses", "--json", "--password-stdin", stdin=PASSWORD)
    assert [account["path"] for account in json.loads(shown) if account["chain"] == "Bitcoin"] == [
        f"m/{purpose}'/0'/0'/0/0" for purpose in (44, 49, 84, 86)
    ]
    assert "legal" not in shown


def test_a_shared_call_is_shown_with_the_names_of_its_run(
    do: Do, restored: str, chainroom: Chainroom, tmp_path: Path
) -> None:
    """Names and units come from ``--run``, or from the last run if the payment belongs to it."""
    wei = ("--set", "ledger.decimals=18", "--set", "ledger.chain_id=5")
    assert chainroom("run", "quiet", *wei, "--until", "1s", "--save", "wei").exit_code == 0
    Saves(get_saves()).rename("wei", "last")
    policy = build_policy(1, (derive_key(to_seed(check_phrase(WORDS)), "m/44'/9'/0'").public_key,))
    token = Address(bytes.fromhex("27c4e907f81bd6d38bd212c6a60fe0635b1cc4cd"))
    data = bytes.fromhex("a9059cbb") + encode_value(parse_type("(address,uint256)"), [token, 7 * 10**18])
    file = tmp_path / "call.json"
    for action, ledger, shown, options in (
        (Call(token, 0, data), NINE_DECIMALS, ("calls      transfer", "amount"), ("--run", "a-token-is-born")),
        (Transfer(token, 2 * 10**18), LedgerParameters(chain_id=5, decimals=18), ("pays 2 ",), ()),
    ):
        transaction = Transaction(ledger.chain_id, policy, 0, 100_000, 2000, 1, action)
        file.write_text(format_proposal(build_proposal(transaction, ledger)))
        text = do("multisig", "show", file, *options)
        assert all(part in text for part in shown)


def test_a_name_is_paid_only_if_it_is_complete_and_unique(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, run: str, tmp_path: Path
) -> None:
    other = "cr1qfy39faz5zm9332swywdmxyedyj7h3g4wggfnca"
    names = (TO, "Zoe"), (TO, "Zoë Müller-Lang"), (other, "Main"), (other[:-1] + "q", "Mistyped")
    labels = tmp_path / "labels.jsonl"
    labels.write_text("\n".join(json.dumps({"type": "addr", "ref": ref, "label": name}) for ref, name in names))
    notes = chainroom("wallet", "labels", "import", labels).stderr
    assert "line 2: it replaces the label 'Zoe'" in notes
    assert "'Mistyped': kept, but not as a contact" in notes
    options = ("1", "--run", run, "--faucet")
    check_failure(chainroom("wallet", "send", "Zoe", *options), "Did you mean Zoë Müller-Lang?")
    check_failure(chainroom("wallet", "send", "Main", *options), f"{other} (Main)")  # an account and a contact
    assert "paid to Zoë Müller-Lang" in do("send", "zoe muller-lang", *options)


def test_the_history_has_coins_from_genesis_and_from_a_contract(chainroom: Chainroom, do: Do, restored) -> None:
    assert chainroom("run", "vault", "--seed", "1", "--until", "6m", "--save", "paid").exit_code == 0
    do("import", "--watch", "cr1q96r2qdtxs6p8ey9um80n7w04smn6smqxrfu8e4", "--label", "Supplier")
    (account,) = json.loads(do("balance", "Supplier", "--run", "paid", "--json"))
    *paid, genesis = json.loads(do("history", "Supplier", "--run", "paid", "--json"))
    assert genesis["amount"] + sum(row["amount"] for row in paid) == account["balance"]
    assert (genesis["block"], genesis["transaction"], genesis.keys()) == (0, "", paid[0].keys())
    table = do("history", "Supplier", "--run", "paid")
    assert "← vault  +110" in table
    assert "held from the start" in table


@pytest.mark.slow
def test_the_history_has_tokens_apart_from_the_coins(do: Do, restored: str) -> None:
    payer = Payer()
    token = deploy(payer, build_create(load_artifact("token"), ("Pizza", "PZZ", 2, 1000)))
    payer.include(call(payer, token, "transfer(address,uint256)", decode_address(restored), 250))
    Saves(get_saves()).write("pizza", build_document(Session(payer.simulation)))
    assert "+2.5 PZZ" in do("history", "--run", "pizza")
    [entry] = json.loads(do("history", "--run", "pizza", "--json"))
    assert (entry["amount"], entry["fee"]) == (0, 0)
    assert [(tokens["token"], tokens["amount"], tokens["decimals"]) for tokens in entry["tokens"]] == [("PZZ", 250, 2)]
    [row] = csv.DictReader(do("history", "--run", "pizza", "--csv", "-").splitlines()[:2])
    assert (row["change"], row["token"], row["token_change"]) == ("0", "PZZ", "2.5")


def test_ones_own_token_is_not_paid_by_a_bare_name_and_spoils_no_list(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, restored: str, tmp_path: Path
) -> None:
    payer = Payer()
    payer.include(payer.send(Transfer(decode_address(restored), 10**10)))
    payer.signer = Signer(derive_key(to_seed(check_phrase(WORDS))).private_key.reveal())
    payer.address = payer.signer.address
    payer.nonce = 0
    token = deploy(payer, build_create(load_artifact("token"), ("Waffle", "WAF", 2, 1000)))
    Saves(get_saves()).write("mine", build_document(Session(payer.simulation)))
    options = ("--run", "mine", "--for", "0s", "--password-stdin", "--json")
    for bare in "WAF", "Waffle", "WAF (token)":
        check_failure(chainroom("wallet", "send", bare, "1", *options, stdin=PASSWORD), "whole name: Waffle (token)")
    file = tmp_path / "list.csv"
    file.write_text(f"Waffle (token)\nRecipient,Amount\n{TO},1\nWaffle (token),2\n")
    sent = do("send", "--many", file, "--yes", *options, stdin=PASSWORD)
    assert json.loads(sent)["to"] == [TO, encode_address(token)]


def test_the_name_of_a_scenarios_contract_spoils_no_list(
    do: Do, chainroom: Chainroom, restored: str, tmp_path: Path
) -> None:
    assert chainroom("run", "lending-market", "--until", "1s", "--save", "market").exit_code == 0
    do("send", "Main", "50", "--faucet", "--run", "market", "--for", "60s")
    file = tmp_path / "list.csv"
    options = ("--run", "market", "--for", "0s", "--password-stdin", "--json")
    for text in f"dollar\nRecipient,Amount\n{TO},1\n{TO},2\n", f"Account,Payee,Amount\ndollar,{TO},1\ndollar,{TO},2\n":
        file.write_text(text)
        assert json.loads(do("send", "--many", file, *options, stdin=PASSWORD))["to"] == [TO, TO]


def test_a_contract_is_paid_only_by_its_whole_name(
    do: Do, chainroom: Chainroom, check_failure: CheckFailure, restored: str
) -> None:
    payer = Payer()
    token = deploy(payer, build_create(load_artifact("token"), ("0xPizza", "PZZ", 2, 1000)))
    deploy(payer, build_create(load_artifact("token"), ("Imitation", "MAI", 2, 1000)))
    payer.include(payer.send(Transfer(decode_address(restored), 10**10)))
    Saves(get_saves()).write("pizza", build_document(Session(payer.simulation)))
    name = f"0xPizza@{encode_address(token)[-4:]} (token)"
    options = ("1", "--run", "pizza", "--for", "0s", "--password-stdin")
    refused = chainroom("wallet", "send", "PZZ", *options, stdin=PASSWORD)
    check_failure(refused, name)
    assert "cr1" not in refused.stderr  # an example would be a stranger's address
    check_failure(chainroom("wallet", "send", "MAI", *options, stdin=PASSWORD), "Did you mean Main? For the contract")
    kept = chainroom("wallet", "send", name, *options, stdin=PASSWORD)
    assert (kept.exit_code, "may be stuck" in kept.stderr, "add --yes" in kept.stderr) == (1, True, True)
    assert f"sent 1 CR to {encode_address(token)}" in do("send", name, "--yes", *options, stdin=PASSWORD)
    for word in ("pizza", encode_address(token)[:8]):
        assert f"→ {name}" in do("history", "--run", "pizza", "--search", word)
    assert "Pizza" not in do("history", "--run", "pizza", "--json") + do("history", "--run", "pizza", "--csv", "-")


def test_refuses_a_link_with_another_amount(do, chainroom, check_failure, run):
    link = f"{TO}?amount=2.75"
    options = ("--run", run, "--password-stdin")
    check_failure(
        chainroom("wallet", "send", link, "27.5", *options, stdin=PASSWORD), "2.75 CR, but the amount is 27.5"
    )
    assert json.loads(do("send", link, "2.75 CR", *options, "--json", stdin=PASSWORD))["amount"] == 2_750_000_000
