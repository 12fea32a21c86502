"""``chainroom wallet``: create, restore, protect and back up wallets."""

import math
import os
import shutil
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING

import click

from app.base.formatting import plural
from app.base.storage.accounts import check_label
from app.base.storage.atomic import STANDARD_STREAM
from app.base.storage.auto_lock import Unlocked
from app.base.storage.errors import ExistingFile
from app.base.storage.keystore import Keystore
from app.base.storage.passwords import check_password
from app.base.storage.wallet_files import check_name_is_free, choose_path, get_free_path, list_quietly, name_twins
from app.cli.base import TargetFile, json_option, note, print_result, print_text, saves_option
from app.cli.scenario_options import protocol_file_option
from app.cli.secrets import (
    PasswordSource,
    ask,
    ask_lines,
    passphrase_options,
    password_options,
    read_line,
    read_secrets,
)
from app.cli.wallet import (
    announce,
    get_fields,
    name_account,
    name_among_several,
    open_keystore,
    open_settings,
    open_wallets,
    select_keystore,
    suggest_command,
    wallet,
)
from app.views.wallet.paper_backup import NOT_RESTORED, build_paper, names_passphrase
from app.views.wallet.real_addresses import check_available, compute_real_addresses
from chain.errors import InvalidInput
from chain.wallet.derivation import DEFAULT_PRESET, PRESETS, get_path
from chain.wallet.mnemonic import (
    BIP39_LANGUAGES,
    ENTROPY_BYTES,
    LANGUAGES,
    WORD_COUNTS,
    build_phrase,
    check_phrase,
    to_seed,
)
from chain.wallet.secret import Secret
from chain.wording import join_choices

if TYPE_CHECKING:
    from chain.simulation.world import World

_ENTROPY = dict(zip(map(str, WORD_COUNTS), ENTROPY_BYTES, strict=True))


@wallet.command("create")
@click.option("--words", type=click.Choice(list(_ENTROPY)), default="12", show_default=True, help="Number of words.")
@click.option(
    "--language",
    type=click.Choice(LANGUAGES),
    default="english",
    help="Language of the words. Russian and Turkish are for restoring only, as BIP-39 has no lists for them.",
)
@click.option("--label", default="Main", show_default=True, help="Name of the first account.")
@click.option(
    "--name", default="", help="Name of the wallet. If you give it a name, it is added alongside existing wallets."
)
@click.option("--show-words", is_flag=True, help="Print the words on standard output.")
@password_options
@passphrase_options
@click.option("--force", is_flag=True, help="Replace an existing wallet. Its file is renamed, not deleted.")
@json_option
def create_wallet(
    words: str,
    language: str,
    label: str,
    name: str,
    show_words: bool,
    password: PasswordSource,
    read_passphrase: Callable[..., Secret[str]],
    force: bool,
    as_json: bool,
) -> None:
    """Create a wallet with a new recovery phrase.

    A terminal shows the words once, so that you can write them down. Otherwise, add --show-words to print them.
    """
    if language not in BIP39_LANGUAGES:
        readable = f"{join_choices([*BIP39_LANGUAGES])} (other wallets cannot read these words)"
        raise InvalidInput(
            "language",
            language,
            f"{', '.join(BIP39_LANGUAGES)}; other wallets cannot read these words",
            phrase=readable,
        )
    keystore = choose_keystore(name, force)
    check_label(label)
    secret = password.read(is_new=True)
    check_password(secret)
    passphrase = read_passphrase(is_new=True)
    phrase = build_phrase(os.urandom(_ENTROPY[words]), language)
    with _creating(keystore, may_replace=force and not name) as replacement:
        account = replacement.create(phrase, secret, passphrase, label=label, name=name)
    shown = {"words": phrase.reveal()} if show_words else {}
    fields = {"file": str(keystore.path), "account": get_fields(account), **shown}
    lines = (f"{name}  {text}" for name, text in shown.items())
    print_result(as_json, fields, f"created {keystore.path}", name_account(account), *lines)
    if as_json or show_words:
        return
    command = suggest_command(keystore, "export", "--show-words")
    if sys.stdin.isatty() and sys.stdout.isatty():
        show_once(phrase, name_among_several(keystore))
        click.echo(f"The words are hidden. To see them again, run: {command}")
    else:
        note(f"The recovery phrase was not shown. To see it, run: {command}")


def choose_keystore(name: str, force: bool) -> Keystore:
    """Return the keystore for a new wallet. A name adds it to existing ones. Raises ExistingFile, InvalidInput."""
    keystore = select_keystore()
    if name:
        check_name_is_free(keystore.at(keystore.path.with_name("none")), check_label(name))
        return keystore.at(get_free_path(keystore))
    if keystore.exists() and not force:
        raise ExistingFile(
            "A wallet already exists. Add another with --name, or replace it with --force.", keystore.path
        )
    announce(keystore, "Replacing")
    return keystore


@contextmanager
def _creating(keystore: Keystore, *, may_replace: bool) -> Iterator[Keystore]:
    """Yield the keystore in which to create a wallet. The selected wallet stays selected."""
    folder = keystore.path.parent
    settings = open_settings()
    selected = choose_path(folder, settings)
    with keystore.replacing() if may_replace else nullcontext(keystore) as new:
        yield new
    if choose_path(folder, settings) != selected:  # the new wallet has the file name of a deleted one
        settings.change("wallet", selected.name)
    announce(keystore, "Created")


def show_once(phrase: Secret[str], name: str = "") -> None:
    """Show the words until a key is pressed, on the alternate screen, which has no scrollback."""
    words = [f"{number:2}  {word:<12}" for number, word in enumerate(phrase.reveal().split(), 1)]
    rows = min(len(words), max(3, shutil.get_terminal_size().lines - 8))
    click.echo("\x1b[?1049h\x1b[2J\x1b[H", nl=False)
    try:
        noun = f"wallet “{name}”" if name else "wallet"
        click.echo(f"These words are your {noun}. Write them down in order.\nYou can't restore it without them.\n")
        click.echo("\n".join("".join(words[row::rows]) for row in range(rows)))
        click.pause("\nPress any key when you have written them down.")
    finally:
        click.echo("\x1b[2J\x1b[?1049l", nl=False)


@wallet.command("restore")
@click.option("--words-stdin", is_flag=True, help="Read the words from the rest of standard input.")
@click.option("--words-file", type=click.Path(path_type=Path), help="Read the words from a file.")
@click.option("--language", type=click.Choice(LANGUAGES), help="Language of the words [default: detected]")
@click.option("--label", default="Main", show_default=True, help="Name of the first account.")
@click.option("--name", default="", help="Name of the wallet. With a name, it is added to existing wallets.")
@click.option(
    "--preset",
    default=DEFAULT_PRESET,
    metavar="NAME|PATH",
    help=f"Key derivation: {', '.join(PRESETS)}, or a path such as m/44'/501'/{{account}}'.",
)
@click.option("--run", "run_name", metavar="SAVE", help="Also restore the accounts that were used in this saved run.")
@protocol_file_option
@saves_option
@password_options
@passphrase_options
@click.option("--force", is_flag=True, help="Replace an existing wallet. Its file is renamed, not deleted.")
@json_option
def restore_wallet(
    words_stdin: bool,
    words_file: Path | None,
    language: str | None,
    label: str,
    name: str,
    preset: str,
    run_name: str | None,
    password: PasswordSource,
    read_passphrase: Callable[..., Secret[str]],
    force: bool,
    as_json: bool,
) -> None:
    """Restore a wallet from its recovery phrase of 12 to 24 words.

    With both --password-stdin and --words-stdin, the password is the first line and the words are the second.
    """
    keystore = choose_keystore(name, force)
    check_label(label)
    get_path(0, preset)
    world = None if run_name is None else _open_world(run_name)
    secret = password.read(is_new=True) if password.is_stdin else None
    words = _read_words(words_stdin, words_file)
    phrase = check_phrase(words.reveal(), language)
    secret = secret or password.read(is_new=True)
    check_password(secret)
    passphrase = read_passphrase()
    if names_passphrase(words.reveal()) and not passphrase.reveal():
        raise click.ClickException("This backup also has a passphrase. Add --passphrase or --passphrase-file.")
    with _creating(keystore, may_replace=force and not name) as replacement:
        account = replacement.create(phrase.text, secret, passphrase, label=label, preset=preset, name=name)
    fields: dict[str, object] = {"file": str(keystore.path), "account": get_fields(account)}
    lines = [f"restored {keystore.path}", name_account(account)]
    if world is not None:
        from app.views.wallet.used_accounts import add_used_accounts, describe_found  # imports the engine

        with Unlocked(to_seed(phrase, passphrase), time.monotonic, math.inf) as unlocked:
            found = add_used_accounts(keystore.at(keystore.path, account.address), unlocked, preset, world)
        fields["found"] = [get_fields(other) for other in found]
        lines += [*map(name_account, found), describe_found(found)]
    print_result(as_json, fields, *lines)
    if not as_json and (twins := name_twins(list_quietly(keystore.path.parent), keystore.path)):
        note(f"This wallet shows the same coins as {twins}, because the account is the same.")
    if world is None and not as_json:
        note("This is the phrase's first account. Restoring with --run NAME also finds those used in a saved run.")
    if not as_json:
        note(NOT_RESTORED)


def _open_world(name: str) -> World:
    from app.cli.run import reopen  # imports the engine

    return reopen(name).simulation.world


def _read_words(is_stdin: bool, file: Path | None) -> Secret[str]:
    if is_stdin or file is not None:
        return Secret(read_secrets(file if file and not is_stdin else Path(STANDARD_STREAM), "--words-file"))
    return ask_lines("Words", instead="--words-stdin or --words-file")


@wallet.command("password")
@password_options
def change_password(password: PasswordSource) -> None:
    """Change the password of the wallet. Existing copies of its file keep the old one.

    With --password-stdin, the old password is the first line of standard input and the new one is the second.
    """
    keystore = open_keystore(must_exist=True)
    old = password.read()
    new = (
        read_line("the new password")
        if password.is_stdin
        else ask("New password", is_new=True, instead="--password-stdin")
    )
    keystore.change_password(old, new)
    print_text("The password is changed.")


@wallet.command("paper")
@click.option("--show-words", is_flag=True, help="Also print the recovery phrase. Needs the password.")
@password_options
def print_paper(show_words: bool, password: PasswordSource) -> None:
    """Print a paper backup with the accounts and blanks for the recovery phrase."""
    wallets = open_wallets(must_exist=True)
    if show_words:
        phrase, passphrase = wallets.keystore.reveal_phrase(password.read())
        sheet = build_paper(wallets.name, wallets.get_all(), phrase, has_passphrase=bool(passphrase.reveal()))
    else:
        sheet = build_paper(wallets.name, wallets.get_all())
    for line in sheet.reveal().splitlines():
        print_text(line)


@wallet.command("addresses")
@password_options
@json_option
def print_addresses(password: PasswordSource, as_json: bool) -> None:
    """Show the recovery phrase's first addresses on Bitcoin, Ethereum, Solana, Cardano and others.

    If a restored wallet looks empty, it may use another path or address type, or lack the passphrase. Keys and words
    stay hidden.
    """
    check_available()
    phrase, passphrase = open_keystore(must_exist=True).reveal_phrase(password.read())
    found = compute_real_addresses(check_phrase(phrase.reveal()), passphrase)
    print_result(as_json, [address._asdict() for address in found], [("CHAIN", "KIND", "PATH", "ADDRESS"), *found])


@wallet.command("export")
@click.argument("target", required=False, type=TargetFile())
@click.option("--show-words", is_flag=True, help="Print the recovery phrase instead. Needs the password.")
@password_options
def export_wallet(target: Path | None, show_words: bool, password: PasswordSource) -> None:
    """Copy the encrypted wallet to the new file TARGET, or print its recovery phrase."""
    if (target is None) != show_words:
        raise click.UsageError("Use either a file to copy to or --show-words")
    if target is not None:
        open_keystore().export(target)
        print_text(f"exported to {target}", target)
        return
    phrase, passphrase = open_keystore(must_exist=True).reveal_phrase(password.read())
    print_text(f"words  {phrase.reveal()}")
    if passphrase.reveal():
        print_text(f"passphrase  {passphrase.reveal()}")


@wallet.command("import")
@click.argument("source", required=False, type=click.Path(path_type=Path))
@click.option("--watch", metavar="ADDRESS", help="Add this address as a watch-only account instead.")
@click.option("--label", default="Watched", show_default=True, help="With --watch: name of the account.")
@click.option("--name", default="", help="Name of the wallet. With a name, it is added to existing wallets.")
@click.option("--force", is_flag=True, help="Replace an existing wallet. Its file is renamed, not deleted.")
def import_wallet(source: Path | None, watch: str | None, label: str, name: str, force: bool) -> None:
    """Import a wallet that 'chainroom wallet export' wrote to SOURCE, or watch an address."""
    if (source is None) == (watch is None):
        raise click.UsageError("Use either an exported wallet or --watch")
    if watch is not None:
        if name:
            raise click.UsageError("--name is for a wallet. To name a watched address, use --label")
        print_text(name_account(open_keystore().add_watch_only(watch, label)))
    elif source is not None:
        keystore = choose_keystore(name, force)
        Keystore.check_file(source)
        with _creating(keystore, may_replace=force and not name) as replacement:
            accounts = replacement.import_file(source, name)
        print_text(f"imported {plural(len(accounts), 'account')} into {keystore.path}")
