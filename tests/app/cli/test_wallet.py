"""``wallet``: creating, restoring, signing, and paying in a saved run. Secrets appear only where they belong."""

import json
import os
import re
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import Result

from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_wallet_file
from app.run.actions.accounts import LOOK_ALIKES
from chain.simulation.signer import Signer
from chain.wallet.address import encode_address
from chain.wallet.derivation import derive_key, get_path
from chain.wallet.mnemonic import check_phrase, to_seed
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import PATIENCE_S

Chainroom = Callable[..., Result]
CheckFailure = Callable[..., None]

WORDS = "legal winner thank year wave sausage worth useful legal winner thank yellow"
PASSWORD = "correct horse battery"
OTHER = "quite another password"
KEY = derive_key(to_seed(check_phrase(WORDS)))


@pytest.fixture
def restored(chainroom: Chainroom) -> str:
    """Create the wallet of WORDS and return its first address."""
    arguments = ("wallet", "restore", "--password-stdin", "--words-stdin", "--json")
    result = chainroom(*arguments, stdin=f"{PASSWORD}\n{WORDS}\n")
    assert result.exit_code == 0, result.stderr
    return str(json.loads(result.stdout)["account"]["address"])


# --- making and restoring ---------------------------------------------------------------------------------------


def test_create_shows_the_phrase_only_on_request(chainroom: Chainroom, home: Path) -> None:
    result = chainroom("wallet", "create", "--password-stdin", stdin=PASSWORD + "\n")
    assert result.exit_code == 0
    assert (home / "wallet.json").exists()
    words = chainroom("wallet", "export", "--show-words", "--password-stdin", stdin=PASSWORD).stdout
    phrase = words.removeprefix("words  ").strip()
    assert len(phrase.split()) == 12
    assert check_phrase(phrase).language == "english"
    assert phrase not in result.output
    assert "The recovery phrase was not shown" in result.stderr


@pytest.mark.parametrize(
    ("count", "language"), [("12", "english"), ("24", "french"), ("15", "korean"), ("18", "japanese")]
)
def test_the_phrase_restores_the_same_wallet(
    chainroom: Chainroom, home: Path, tmp_path: Path, count: str, language: str
) -> None:
    options = ("--words", count, "--language", language, "--show-words", "--json", "--password-stdin")
    made = json.loads(chainroom("wallet", "create", *options, stdin=PASSWORD).stdout)
    assert len(made["words"].split()) == int(count)
    (tmp_path / "words.txt").write_text(made["words"] + "\n", encoding="utf-8")
    (home / "wallet.json").rename(tmp_path / "lost.json")
    again = chainroom(
        "wallet", "restore", "--words-file", tmp_path / "words.txt", "--password-stdin", "--json", stdin=OTHER
    )
    assert json.loads(again.stdout)["account"] == made["account"]


def test_restoring_finds_the_accounts_that_a_saved_run_has_used(chainroom: Chainroom) -> None:
    second = encode_address(derive_key(to_seed(check_phrase(WORDS)), get_path(1)).address)
    chainroom("run", "quiet", "--until", "1s", "--save", "mine")
    chainroom("wallet", "send", second, "7", "--faucet", "--run", "mine")
    arguments = ("wallet", "restore", "--password-stdin", "--words-stdin", "--run", "mine")
    result = chainroom(*arguments, stdin=f"{PASSWORD}\n{WORDS}\n")
    assert "Found 1 more used account in this run: Account 2." in result.stdout
    assert chainroom("wallet", "address", "Account 2").stdout.strip() == second


def test_two_created_wallets_differ(chainroom: Chainroom) -> None:
    options = ("wallet", "create", "--show-words", "--json", "--password-stdin", "--force")
    one, other = (json.loads(chainroom(*options, stdin=PASSWORD).stdout)["words"] for _ in range(2))
    assert one != other


def test_a_passphrase_derives_different_keys(chainroom: Chainroom, restored: str, tmp_path: Path) -> None:
    (tmp_path / "extra").write_text("TREZOR\n")
    arguments = ("wallet", "restore", "--password-stdin", "--words-stdin", "--passphrase-file", tmp_path / "extra")
    result = chainroom(*arguments, "--json", "--force", stdin=f"{PASSWORD}\n{WORDS}\n")
    assert json.loads(result.stdout)["account"]["address"] != restored
    shown = chainroom("wallet", "export", "--show-words", "--password-stdin", stdin=PASSWORD).stdout
    assert shown == f"words  {WORDS}\npassphrase  TREZOR\n"


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (
            WORDS.replace("sausage", "sausge"),
            "Word 6, 'sausge', is not in the English list. Did you mean sausage",
        ),
        (WORDS + " legal", "words, but this one has 13"),
        (WORDS.replace("yellow", "year"), "Every word is in the English list, but the checksum does not match."),
        ("", "words, but this one has 0"),
    ],
)
def test_each_kind_of_invalid_phrase_has_its_own_error(
    chainroom: Chainroom, check_failure: CheckFailure, home: Path, words: str, message: str
) -> None:
    result = chainroom("wallet", "restore", "--password-stdin", "--words-stdin", stdin=f"{PASSWORD}\n{words}\n")
    check_failure(result, message)
    assert not home.exists()


def test_rejects_a_weak_password_before_creating_anything(
    chainroom: Chainroom, check_failure: CheckFailure, home: Path
) -> None:
    check_failure(chainroom("wallet", "create", "--password-stdin", stdin="12345678\n"), "This password")
    assert not home.exists()


def test_a_wallet_is_set_aside_never_overwritten(
    chainroom: Chainroom, check_failure: CheckFailure, restored: str, home: Path
) -> None:
    before = (home / "wallet.json").read_bytes()
    create = ("wallet", "create", "--password-stdin")
    check_failure(chainroom(*create, stdin=OTHER), "A wallet already exists. Add another with --name")
    assert chainroom(*create, "--force", "--label", "x" * 99, stdin=OTHER).exit_code == 1
    assert (home / "wallet.json").read_bytes() == before
    assert chainroom(*create, "--force", stdin=OTHER).exit_code == 0
    (kept,) = home.glob("wallet.json.replaced-*")
    assert kept.read_bytes() == before


def test_password_comes_from_a_file_or_a_variable(
    chainroom: Chainroom, check_failure: CheckFailure, restored: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "password").write_text(PASSWORD + "\n")
    export = ("wallet", "export", "--show-words")
    check_failure(chainroom(*export), "Cannot ask for the password without a terminal. Use --password-stdin")
    assert WORDS in chainroom(*export, "--password-file", tmp_path / "password").stdout
    check_failure(chainroom(*export, "--password-file", tmp_path / "none"), "There is no such file")
    check_failure(chainroom(*export, "--password-stdin"), "Standard input ended before the password")
    monkeypatch.setenv("CHAINROOM_PASSWORD_FILE", str(tmp_path / "password"))
    assert WORDS in chainroom(*export).stdout


def test_password_is_never_an_argument(chainroom: Chainroom) -> None:
    for command in ("create", "restore", "export", "sign", "send", "address"):
        result = chainroom("wallet", command, "--password", PASSWORD)
        assert result.exit_code == 2
        assert PASSWORD not in result.stderr


# --- accounts -----------------------------------------------------------------------------------------------------


def test_accounts_are_listed_added_and_watched(
    chainroom: Chainroom, check_failure: CheckFailure, restored: str
) -> None:
    new = chainroom("wallet", "address", "--new", "Savings", "--password-stdin", stdin=PASSWORD).stdout.strip()
    watched = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"
    assert chainroom("wallet", "import", "--watch", watched, "--label", "Shop").exit_code == 0
    accounts = json.loads(chainroom("wallet", "list", "--json").stdout)
    assert [
        (account["number"], account["label"], account["address"], account["watch_only"]) for account in accounts
    ] == [
        (0, "Main", restored, False),
        (1, "Savings", new, False),
        (2, "Shop", watched, True),
    ]
    assert chainroom("wallet", "address").stdout == restored + "\n"
    assert chainroom("wallet", "address", "Savings").stdout == new + "\n"
    assert "watch-only" in chainroom("wallet", "list").stdout
    check_failure(chainroom("wallet", "address", "Nobody"), "Choose 0 (Main), 1 (Savings) or 2 (Shop)")
    check_failure(chainroom("wallet", "import", "--watch", watched[:-1] + "q"), "This address has a typo")
    check_failure(chainroom("wallet", "address", "--new", "X", "--password-stdin", stdin=OTHER), "not the password")


def test_adds_an_ethereum_account(chainroom: Chainroom, check_failure: CheckFailure, restored: str) -> None:
    add = ("wallet", "address", "--new", "Tools", "--ethereum", "--password-stdin")
    text = chainroom(*add, stdin=PASSWORD).stdout.strip()
    assert text.startswith("0x")
    account = json.loads(chainroom("wallet", "address", text.lower(), "--json").stdout)
    assert (account["path"], account["public_key"], account["watch_only"]) == ("m/44'/60'/0'/0/0", None, False)
    sign = chainroom("wallet", "sign", "hello", "--account", "Tools", "--password-stdin", stdin=PASSWORD)
    check_failure(sign, "Ethereum accounts sign in a different format")
    check_failure(chainroom("wallet", "address", "--ethereum"), "need --new", 2)


def test_every_command_reports_a_missing_wallet(
    chainroom: Chainroom, check_failure: CheckFailure, home: Path, tmp_path: Path
) -> None:
    for arguments in (
        ["list"],
        ["address"],
        ["address", "--new", "x"],
        ["sign", "hello"],
        ["balance", "--run", "x"],
        ["export", tmp_path / "copy.json"],
        ["export", "--show-words"],
        ["import", "--watch", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"],
    ):
        check_failure(chainroom("wallet", *arguments), "There is no wallet yet. Create one with '")
    assert not home.exists()


def test_imports_an_exported_wallet(
    chainroom: Chainroom, check_failure: CheckFailure, restored: str, home: Path, tmp_path: Path
) -> None:
    copy = tmp_path / "copy.json"
    assert chainroom("wallet", "export", copy).stdout == f"exported to {copy}\n"
    check_failure(chainroom("wallet", "export", copy), "already exists")
    check_failure(chainroom("wallet", "import", copy), "A wallet already exists")
    (tmp_path / "junk.json").write_text("junk")
    check_failure(chainroom("wallet", "import", tmp_path / "junk.json", "--force"), "is not JSON")
    assert chainroom("wallet", "address").stdout.strip() == restored
    (home / "wallet.json").unlink()
    assert chainroom("wallet", "import", copy).exit_code == 0
    assert WORDS in chainroom("wallet", "export", "--show-words", "--password-stdin", stdin=PASSWORD).stdout


# --- messages -----------------------------------------------------------------------------------------------------


def test_signed_message_verifies_and_a_changed_one_does_not(
    chainroom: Chainroom, check_failure: CheckFailure, restored: str, tmp_path: Path
) -> None:
    armour = chainroom("wallet", "sign", "-", "--password-stdin", stdin=f"{PASSWORD}\nI owe you 5 CR\nMaya\n").stdout
    (tmp_path / "signed.txt").write_text(armour)
    assert chainroom("wallet", "verify", tmp_path / "signed.txt").stdout == f"valid: signed by {restored}\n"
    verified = json.loads(chainroom("wallet", "verify", "-", "--json", stdin=armour).stdout)
    assert verified == {"valid": True, "address": restored, "message": "I owe you 5 CR\nMaya"}
    check_failure(chainroom("wallet", "verify", "-", stdin=armour.replace("5 CR", "9 CR")), "signature")
    check_failure(chainroom("wallet", "verify", "-", stdin="nothing"), "signed message")
    check_failure(chainroom("wallet", "verify", tmp_path / "none"), "doesn't exist")
    check_failure(
        chainroom("wallet", "sign", "x", "--account", "7", "--password-stdin", stdin=PASSWORD),
        "There is no account '7'",
    )


# --- paying in a saved run -----------------------------------------------------------------------------------------


@pytest.fixture
def run(chainroom: Chainroom, restored: str) -> str:
    """Save a minute of the classroom with 100 coins from the faucet, and return the name of the save."""
    few = "--set", "traffic.rate_per_s=0.1"
    assert chainroom("run", "classroom", *few, "--until", "1m", "--save", "one").exit_code == 0
    result = chainroom("wallet", "send", "Main", "100", "--run", "one", "--faucet", "--json")
    assert result.exit_code == 0, result.stderr
    assert json.loads(result.stdout)["confirmations"] > 0
    return "one"


def get_balances(chainroom: Chainroom, run: str) -> list[int]:
    return [account["balance"] for account in json.loads(chainroom("wallet", "balance", "--run", run, "--json").stdout)]


def test_pays_faucet_coins_to_another_account(chainroom: Chainroom, run: str) -> None:
    assert get_balances(chainroom, run) == [100 * 10**9]
    chainroom("wallet", "address", "--new", "Savings", "--password-stdin", stdin=PASSWORD)
    arguments = ("wallet", "send", "Savings", "2.5", "--run", run, "--memo", "lunch", "--password-stdin")
    sent = json.loads(chainroom(*arguments, "--save", "two", "--json", stdin=PASSWORD).stdout)
    assert (sent["amount"], sent["nodes_reached"], sent["nodes"]) == (2_500_000_000, 12, 12)
    assert sent["block_height"] > 0
    main, savings = get_balances(chainroom, "two")
    assert savings == 2_500_000_000
    assert 97 * 10**9 < main < 97_500_000_000
    assert get_balances(chainroom, run) == [100 * 10**9, 0], "the first save is as it was"
    for save in (run, "two"):
        assert chainroom("replay", save, "--verify").exit_code == 0
    assert "100 CR" in chainroom("wallet", "balance", "Main", "--run", run).stdout


def test_refused_payment_names_rule_and_numbers_and_changes_nothing(
    chainroom: Chainroom, check_failure: CheckFailure, run: str, home: Path
) -> None:
    save = home / "saves" / "one.json"
    before = save.read_bytes()
    send = ("wallet", "send")
    to = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"
    options = ("--run", run, "--password-stdin")
    overspent = chainroom(*send, to, "5000", *options, stdin=PASSWORD)
    check_failure(overspent, "You need 5 000.0")
    check_failure(overspent, " CR including fees, but have only ")
    check_failure(overspent, " CR (rule: ledger/balance).")
    check_failure(chainroom(*send, to, "5", *options, stdin=OTHER), "That is not the password for this wallet")
    check_failure(chainroom(*send, to[:-1] + "q", "5", *options, stdin=PASSWORD), "address has a typo")
    check_failure(chainroom(*send, to, "five", *options, stdin=PASSWORD), "amount")
    check_failure(chainroom(*send, to, "5", *options, "--node", "99", stdin=PASSWORD), "no node 99")
    check_failure(chainroom(*send, to, "99999", "--run", run, "--faucet"), "rule: faucet/amount")
    check_failure(chainroom(*send, to, "5", "--run", run, "--faucet", "--save", run), "already exists")
    check_failure(chainroom(*send, to, "5", "--run", save, "--faucet"), "Use --save to save the result")
    check_failure(chainroom(*send, to, "5", *options, "--memo", "a\u202eb", stdin=PASSWORD), "memo")
    assert save.read_bytes() == before


# --- secrets -------------------------------------------------------------------------------------------------------

SECRETS = [WORDS, "winner thank", PASSWORD, OTHER, KEY.private_key.reveal().hex(), "TREZOR passphrase"]


def check_nothing_secret(text: str) -> None:
    for secret in SECRETS:
        assert secret.lower() not in text.lower()


def test_no_file_and_no_output_holds_a_secret(chainroom: Chainroom, run: str, home: Path, tmp_path: Path) -> None:
    """Run every command with valid and invalid input, with and without --debug, and search all files and output."""
    (tmp_path / "extra").write_text("TREZOR passphrase")
    both = f"{PASSWORD}\n{WORDS}\n"
    restore = ["wallet", "restore", "--words-stdin", "--password-stdin", "--passphrase-file", tmp_path / "extra"]
    calls: list[tuple[list[object], str]] = [
        (["wallet", "list"], ""),
        (["wallet", "address", "--new", "Two", "--password-stdin"], PASSWORD),
        (["wallet", "address", "--new", "Three", "--password-stdin"], OTHER),
        (["wallet", "sign", "hello", "--password-stdin"], PASSWORD),
        (["wallet", "sign", "hello", "--password-stdin"], OTHER),
        (["wallet", "send", "Two", "1", "--run", run, "--password-stdin"], PASSWORD),
        (["wallet", "send", "Two", "1000000", "--run", run, "--password-stdin"], PASSWORD),
        (["wallet", "export", tmp_path / "copy.json"], ""),
        (["wallet", "export", "--show-words", "--password-stdin"], OTHER),
        (restore, both),
        ([*restore, "--force"], both),
        ([*restore, "--force"], f"{PASSWORD}\n{WORDS} thank\n"),
        ([*restore, "--force"], f"password1\n{WORDS}\n"),
        (["wallet", "create", "--password-stdin", "--force"], PASSWORD),
        (["saves", "show", run], ""),
    ]
    for arguments, stdin in calls:
        for debug in ([], ["--debug"]):
            result = chainroom(*arguments, *debug, stdin=stdin)
            check_nothing_secret(result.output)
    (tmp_path / "extra").unlink()
    files = [Path(folder) / name for folder, _, names in os.walk(tmp_path) for name in names]
    assert len(files) >= 6
    for file in files:
        check_nothing_secret(file.read_bytes().decode("utf-8", "replace"))
        assert KEY.private_key.reveal() not in file.read_bytes()


# --- at a terminal -------------------------------------------------------------------------------------------------


@pytest.mark.needs("pseudo-terminals")
def test_at_a_terminal_the_password_is_hidden_and_the_words_are_shown_once(home: Path) -> None:
    import pexpect

    child = pexpect.spawn(
        sys.executable,
        ["-m", "app", "wallet", "create"],
        env={**os.environ, "CHAINROOM_HOME": str(home), "TERM": "xterm", "NO_COLOR": "1"},
        encoding="utf-8",
        timeout=PATIENCE_S,
    )
    answers = {"lol12345": "attackers would try", PASSWORD: "Press any key when you have written them down"}
    for password, answer in answers.items():
        child.expect("New password: ")
        child.sendline(password)
        child.expect("Repeat for confirmation: ")
        child.sendline(password)
        child.expect(answer)
    shown = child.before
    child.send(" ")
    while child.expect(["The words are hidden", pexpect.TIMEOUT], timeout=1):
        child.send(" ")  # the terminal drops what is typed just before the program reads a single key
    child.expect(pexpect.EOF)
    assert child.wait() == 0  # before the window closes, which would end it
    child.close()
    assert PASSWORD not in shown
    words = [word for _, word in sorted((int(number), word) for number, word in re.findall(r"(\d+)  ([a-z]+)", shown))]
    assert len(words) == 12
    phrase, _ = Keystore(home / "wallet.json").reveal_phrase(Secret(PASSWORD))
    assert phrase.reveal().split() == words


def test_stores_the_wallet_in_the_home_directory(home: Path) -> None:
    assert get_wallet_file() == home / "wallet.json"


def test_send_warns_of_a_lookalike(chainroom: Chainroom, run: str) -> None:
    shop, twin = (encode_address(Signer(seed=number.to_bytes(32)).address) for number in LOOK_ALIKES.values())
    options = "--run", run, "--password-stdin", "--json"
    first = chainroom("wallet", "send", shop, "1", *options, stdin=PASSWORD)
    assert "This is your first payment" in first.stderr
    assert "resembles" not in first.stderr
    refused = chainroom("wallet", "send", twin, "2", *options, stdin=PASSWORD)
    assert (refused.exit_code, refused.stdout) == (1, "")
    assert "resembles" in refused.stderr
    second = chainroom("wallet", "send", twin, "2", "--yes", *options, stdin=PASSWORD)
    assert f"[{twin[8:-4]}]" in second.stderr
    assert "You pay 2 CR" in second.stderr
    assert json.loads(second.stdout)["amount"] == 2 * 10**9


def test_the_memo_option_fills_in_the_lines_without_one(chainroom: Chainroom, run: str, tmp_path: Path) -> None:
    (tmp_path / "list.csv").write_text("Mei,1\nOmar,2,lunch\n")
    chainroom("wallet", "send", "Main", "100", "--faucet", "--run", run)
    options = ("--many", tmp_path / "list.csv", "--memo", "refund", "--run", run, "--password-stdin")
    assert "refund" in chainroom("wallet", "send", *options, stdin=PASSWORD).stderr
    chainroom("wallet", "history", "--run", run, "--csv", tmp_path / "history.csv")
    history = (tmp_path / "history.csv").read_text("utf-8")
    assert re.search("Mei.*refund", history)
    assert re.search("Omar.*lunch", history)


@pytest.mark.needs("pseudo-terminals")
def test_restore_reads_all_lines_of_a_pasted_phrase(home: Path, tmp_path: Path) -> None:
    import pexpect

    (tmp_path / "password").write_text(PASSWORD)
    arguments = ["-m", "app", "wallet", "restore", "--password-file", str(tmp_path / "password")]
    with pexpect.spawn(sys.executable, arguments, encoding="utf-8", timeout=PATIENCE_S) as child:
        child.expect("Words:")
        child.send(
            "\r".join(f"{number:2}  {word}" for number, word in enumerate(WORDS.split(), 1))
        )  # no last line break
        child.expect(pexpect.EOF)
    assert encode_address(KEY.address) in child.before


def test_a_password_file_that_ends_in_a_space_makes_no_wallet_but_opens_one(chainroom, check_failure, tmp_path):
    file = tmp_path / "password.txt"
    file.write_bytes(f"{PASSWORD.strip()} \r\n".encode())  # as from Windows' echo
    check_failure(chainroom("wallet", "create", "--password-file", file), "ends in spaces. Remove them")
    assert chainroom("wallet", "create", "--password-stdin", stdin=f"{PASSWORD.strip()} \n").exit_code == 0
    assert chainroom("wallet", "sign", "hello", "--password-file", file).exit_code == 0


@pytest.mark.parametrize(("answer", "is_sent"), [("", False), ("y", True)])
def test_send_asks_at_a_terminal_before_coins_are_lost(chainroom, run, monkeypatch, answer, is_sent):
    monkeypatch.setattr("app.cli.wallet.preview.can_ask", lambda: True)
    file = get_wallet_file().with_name("password.txt")
    file.write_text(PASSWORD)
    result = chainroom(
        "wallet", "send", encode_address(bytes(20)), "1", "--run", run, "--password-file", file, stdin=f"{answer}\n"
    )
    assert "lost for good" in result.stderr
    assert (result.exit_code == 0) == is_sent
    assert ("-1" in chainroom("wallet", "history", "--run", run).stdout.replace("−", "-")) == is_sent


@pytest.mark.parametrize("is_list", [False, True])
def test_a_script_loses_no_coins_unless_it_says_yes(chainroom, run, tmp_path, is_list):
    nobody = encode_address(bytes(20))
    (tmp_path / "list.csv").write_text(f"Mei,1\n{nobody},1\n")
    payment = ("--many", tmp_path / "list.csv") if is_list else (nobody, "1")
    send = ("wallet", "send", *payment, "--run", run, "--password-stdin")
    before = chainroom("saves", "show", run, "--json").stdout
    refused = chainroom(*send, stdin=PASSWORD)
    assert refused.exit_code == 1
    assert "lost for good" in refused.stderr
    assert "add --yes" in refused.stderr
    assert chainroom("saves", "show", run, "--json").stdout == before
    assert chainroom(*send, "--yes", stdin=PASSWORD).exit_code == 0
    assert "zero address" in chainroom("wallet", "history", "--run", run).stdout


def test_a_damaged_address_book_pays_no_namesake_of_a_contact(chainroom, run):
    book = get_wallet_file().with_name("contacts.json")
    book.write_text('{"contacts": {"1": {"label": "Omar", "addr')
    send = ("wallet", "send", "Omar", "1", "--run", run, "--faucet")
    refused = chainroom(*send)
    assert refused.exit_code == 1
    assert "repair or move contacts.json" in refused.stderr
    book.rename(book.with_name("damaged.txt"))
    assert chainroom(*send).exit_code == 0
