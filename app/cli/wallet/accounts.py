"""``chainroom wallet``: manage accounts, addresses and labels, sign and verify messages."""

import sys
from pathlib import Path

import click

from app.base.formatting import read_amount
from app.base.storage.atomic import STANDARD_STREAM, write_new
from app.base.storage.keystore import Keystore
from app.base.storage.texts import read_text
from app.base.storage.wallet_files import (
    check_name_is_free,
    find_wallet,
    list_quietly,
    list_wallets,
    match_wallets,
    name_for_command,
    name_wallet,
)
from app.cli.base import TargetFile, json_option, note, print_result, print_text
from app.cli.secrets import PasswordSource, password_options
from app.cli.wallet import (
    LIMIT_BYTES,
    account_option,
    find_account,
    get_fields,
    open_keystore,
    open_settings,
    open_wallets,
    select_keystore,
    wallet,
)
from app.views.wallet.label_exchange import export_labels, import_labels
from app.views.wallet.labels import LIMIT_BYTES as LABELS_LIMIT_BYTES
from app.views.wallet.paper_backup import describe_kind, describe_unrestored
from chain.errors import InvalidInput
from chain.ledger.actions import check_memo
from chain.ledger.parameters import NINE_DECIMALS
from chain.wallet.address import encode_address
from chain.wallet.message_signing import format_armour, sign_message, verify_armour
from chain.wallet.payment_link import PaymentLink, format_link

MESSAGE_LIMIT = 1024 * 1024


@wallet.command("list")
@json_option
def list_accounts(as_json: bool) -> None:
    """List the accounts. Needs no password."""
    accounts = open_keystore().get_accounts()
    rows = [
        (str(account.number), account.label, account.address_text, account.path or describe_kind(account))
        for account in accounts
    ]
    print_result(as_json, [*map(get_fields, accounts)], [("NO", "LABEL", "ADDRESS", "PATH"), *rows])


@wallet.command("wallets")
@click.option("--choose", metavar="NAME", help="Select the default wallet.")
@click.option("--rename", metavar="NAME", help="Rename the selected wallet.")
@click.option("--delete", metavar="NAME", help="Delete a wallet and its backup; needs --yes.")
@click.option("--yes", is_flag=True, help="Confirm deletion. You need a backup to restore the wallet.")
@json_option
def manage_wallets(choose: str | None, rename: str | None, delete: str | None, yes: bool, as_json: bool) -> None:
    """List the wallets, or select, rename or delete one. Needs no password."""
    keystore = select_keystore()
    if sum(value is not None for value in (choose, rename, delete)) > 1:
        raise click.UsageError("Use only one of --choose, --rename and --delete")
    if choose is not None:
        entry = find_wallet(list_quietly(keystore.path.parent), choose)
        open_settings().change("wallet", entry.path.name)
        keystore = keystore.at(entry.path)
    elif rename is not None:
        check_name_is_free(keystore, rename)
        keystore.rename(rename)
    elif delete is not None:
        _delete_wallet(keystore, delete, is_confirmed=yes)
    entries = list_wallets(keystore)
    fields = [
        {
            "name": entry.name,
            "file": entry.path.name,
            "accounts": len(entry.addresses),
            "chosen": entry.path == keystore.path,
            "problem": entry.problem,
        }
        for entry in entries
    ]
    rows = [
        ("●" if field["chosen"] else "", str(field["name"]), str(field["accounts"]), str(field["file"]))
        for field in fields
    ]
    print_result(as_json, fields, [("", "NAME", "ACCOUNTS", "FILE"), *rows])
    for entry in entries:
        if entry.problem:
            note(f"{entry.name} can't be read. {entry.problem}")


def _delete_wallet(keystore: Keystore, name: str, *, is_confirmed: bool) -> None:
    from app.run.destroying import erase_wallet  # slow import

    folder = keystore.path.parent
    entries = list_quietly(folder)
    entry = find_wallet(entries, name)
    if len(matches := match_wallets(entries, name)) > 1:
        files = " or ".join(name_for_command(entries, match) for match in matches)
        raise click.ClickException(
            f"Several wallets are called “{entry.name}”, so nothing was deleted. Enter the file name instead: {files}"
        )
    if unrestored := describe_unrestored(entry.accounts):
        note(unrestored)
    if not is_confirmed:
        allowed = f"--yes, once the recovery phrase of “{name_wallet(entries, entry)}” is on paper; nothing was deleted"
        sentence = (
            "Nothing was deleted. Make sure that you have written down the recovery phrase for "
            f"“{name_wallet(entries, entry)}”, then add --yes to confirm."
        )
        raise InvalidInput("confirmation", "none", allowed, sentence=sentence)
    erase_wallet(keystore, entry)
    print_text(f"deleted {entry.name}")


@wallet.command("account")
@click.argument("account")
@click.option("--rename", metavar="LABEL", help="New name for the account.")
@click.option("--hide/--show", "is_hidden", default=None, help="Hide the account in the interface, or show it again.")
@json_option
def change_account(account: str, rename: str | None, is_hidden: bool | None, as_json: bool) -> None:
    """Rename, hide or show ACCOUNT, a number or a label. Needs no password."""
    keystore = open_keystore()
    chosen = find_account(keystore, account)
    if rename is not None:
        keystore.rename_account(chosen, rename)
    if is_hidden is not None:
        keystore.hide_account(chosen, is_hidden=is_hidden)
    changed = keystore.get_account(chosen.number)
    text = f"account {changed.number}  {changed.label}  {'hidden' if changed.is_hidden else 'shown'}"
    print_result(as_json, get_fields(changed), text)


@wallet.command("link")
@click.argument("account", required=False)
@click.option("--amount", help="Number of coins [default: the payer decides]")
@click.option("--label", default="", help="Your name.")
@click.option("--memo", default="", help="Memo for the payment.")
@click.option("--qr", is_flag=True, help="Draw the QR code too.")
@json_option
def build_link(account: str | None, amount: str | None, label: str, memo: str, qr: bool, as_json: bool) -> None:
    """Print a payment link for ACCOUNT [default: the first one]."""
    chosen = find_account(open_keystore(), account or None)
    check_memo(memo)
    open_wallets().check_public(f"{label} {memo}")
    units = None if amount is None else read_amount(amount, NINE_DECIMALS)
    if units == 0:
        raise InvalidInput(
            "amount",
            amount,
            "more than 0; omit it to let the payer decide",
            phrase="more than 0 (omit it to let the payer decide)",
        )
    link = format_link(PaymentLink(chosen.address, units, label, memo))
    print_result(as_json, {"link": link}, link)
    if qr and not as_json:
        from app.terminal.widgets.qr_code import get_qr_rows

        click.echo("\n".join(get_qr_rows(link)))


@wallet.command("address")
@click.argument("account", required=False)
@click.option("--new", "new_label", metavar="LABEL", help="Add the next account and show its address.")
@click.option("--path", help="With --new: use this derivation path.")
@click.option("--ethereum", is_flag=True, help="With --new: add an account for Ethereum tools.")
@password_options
@json_option
def show_address(
    account: str | None,
    new_label: str | None,
    path: str | None,
    ethereum: bool,
    password: PasswordSource,
    as_json: bool,
) -> None:
    """Show the address of ACCOUNT, a number or a label [default: the first one]."""
    keystore = open_keystore()
    if new_label is None:
        if path is not None or ethereum:
            raise click.UsageError("--path and --ethereum need --new")
        chosen = find_account(keystore, account or None)
    elif account is not None:
        raise click.UsageError("Use either an account or --new")
    else:
        keystore.get_accounts()  # reports a missing wallet before asking for the password
        with keystore.unlock(password.read()) as unlocked:
            chosen = keystore.add_account(unlocked, new_label, path, "ethereum" if ethereum else "")
    print_result(as_json, get_fields(chosen), chosen.address_text)


@wallet.command("sign")
@click.argument("message")
@account_option(help="Account to sign with, by number or label.")
@password_options
def sign_text(message: str, account: str | None, password: PasswordSource) -> None:
    """Sign MESSAGE (- for standard input) and print the signed text.

    With --password-stdin, the password is the first line of standard input, before the message.
    """
    keystore = open_keystore()
    chosen = find_account(keystore, account)
    if chosen.is_ethereum:
        sentence = "Ethereum accounts sign in a different format. Choose an account with an Ed25519 key."
        allowed = "one with an Ed25519 key; Ethereum accounts sign in another format"
        raise InvalidInput("account", chosen.label, allowed, sentence=sentence)
    secret = password.read()
    text = message if message != "-" else read_text(message, MESSAGE_LIMIT).removesuffix("\n")
    if len(text) > MESSAGE_LIMIT:
        raise click.ClickException(f"The message is longer than {MESSAGE_LIMIT:,} characters.")
    with keystore.unlock(secret) as unlocked:
        armour = format_armour(sign_message(unlocked.get_key(chosen).private_key, text))
    if sys.stdout.isatty():
        for line in armour.splitlines():
            print_text(line)
    else:
        click.echo(armour, nl=False)  # unchanged, or it would no longer verify


@wallet.command("verify")
@click.argument("file", type=click.Path(path_type=Path, allow_dash=True))
@json_option
def verify_text(file: Path, as_json: bool) -> None:
    """Verify the signed message in FILE (- for standard input). Exits with 1 if it is invalid."""
    message = verify_armour(read_text(file, LIMIT_BYTES))
    signer = encode_address(message.address)
    print_result(as_json, {"valid": True, "address": signer, "message": message.text}, f"valid: signed by {signer}")


MAX_NOTES = 20
_HOW_TO_REPLACE = (
    "Your labels were kept. To be asked whether to replace them, import the file at a terminal, without --json or "
    "pipes, or choose “Import labels” in the Wallet screen's menu."
)


@wallet.group("labels")
def labels() -> None:
    """Exchange labels with other wallets. They are not encrypted, but can reveal who pays whom."""


@labels.command("export", short_help="Write all labels to a file.")
@click.argument("target", required=False, type=TargetFile())
def _export(target: Path | None) -> None:
    """Write all labels to the new file TARGET, or to standard output."""
    text = export_labels(wallets := open_wallets())
    if wallets.problem:
        note(f"The account labels are missing. {wallets.problem}")
    if target is None:
        click.echo(text, nl=False)
        return
    write_new(target, text.encode())
    print_text(f"{len(text.splitlines())} labels written to {target}", target)


@labels.command("import", short_help="Import labels from a file.")
@click.argument("source", type=click.Path(path_type=Path))
@json_option
def _import(source: Path, as_json: bool) -> None:
    """Import the labels in the file SOURCE. Unknown ones are kept for the next export.

    Accounts, contacts and payments that have a different label keep it. At a terminal, you are asked whether to use the
    file's labels instead.
    """
    wallets = open_wallets()
    text = read_text(source, LABELS_LIMIT_BYTES)
    imported = import_labels(wallets, text)
    for conflict in imported.conflicts:
        note(str(conflict))
    if imported.conflicts:
        if as_json or str(source) == STANDARD_STREAM or not (sys.stdin.isatty() and sys.stderr.isatty()):
            note(_HOW_TO_REPLACE)
        elif click.confirm("Replace your labels with those in the file?", err=True):
            imported = import_labels(wallets, text, replaces=True)
    for problem in imported.problems[:MAX_NOTES]:
        note(str(problem))
    if others := [problem.where for problem in imported.problems[MAX_NOTES:]]:
        note(f"{len(others)} more lines had problems: {', '.join(others)}")
    fields = imported._asdict() | {
        "problems": [str(problem) for problem in imported.problems],
        "conflicts": [conflict._asdict() for conflict in imported.conflicts],
    }
    print_result(as_json, fields, imported._replace(problems=()).describe())
