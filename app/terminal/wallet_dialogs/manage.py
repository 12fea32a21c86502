"""Actions on wallets: create, restore, unlock, switch, protect and back up.

Menus, keys and other pages start them through ``Program.action_page``, which also reports their errors.
"""

from collections.abc import Callable
from functools import partial
from typing import Final

from app.base.background import run_beside
from app.base.formatting import plural
from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.storage.atomic import make_directory
from app.base.storage.errors import MissingFile, WeakPassword
from app.base.storage.import_export import propose_path, read_path, read_target, read_text
from app.base.storage.passwords import is_same_secret
from app.base.storage.wallet_files import WalletSummary, name_twins, name_wallet
from app.base.text import clean
from app.terminal.shell.dialogs import ChoiceDialog, TextDialog, build_save_dialog
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Values
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.dialogs import UnlockDialog
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.restore import RestoreWallet
from app.terminal.wallet_dialogs.steps import WordGrid, WordsForm
from app.views.wallet.label_exchange import Imported, export_labels, import_labels
from app.views.wallet.paper_backup import build_paper, describe_unrestored
from app.views.wallet.real_addresses import WHY_EMPTY, check_available, compute_real_addresses
from app.views.wallet.throwaway import Throwaway
from app.views.wallet.used_accounts import describe_found
from app.views.wallet.wallet import Wallets
from chain.errors import ChainroomError, InvalidInput
from chain.wallet.mnemonic import check_phrase
from chain.wallet.secret import Secret

IDLE_CHECK_S: Final = 0.25
DELETE_WORD: Final = "delete"
OF_LESSON: Final = "This account belongs to the lesson, so only the lesson can sign its transactions."


def need_account(app: WalletProgram) -> WalletAccount:
    """Return the account that the Wallet screen shows. Raises MissingFile if there is none."""
    account = app.account
    if account is None:
        raise MissingFile("You don't have an account yet. Create or restore a wallet on the Wallet page (3).")
    return account


def need_wallet(app: WalletProgram) -> WalletAccount:
    """Return the selected account. Raises MissingFile if there is none, or if no wallet file has it."""
    if app.lesson_account is not None:
        raise MissingFile(OF_LESSON)
    account = need_account(app)
    if app.wallets.throwaway is not None:
        raise MissingFile(
            f"A throwaway account is in no wallet. Press {describe_way(app, 'wallet.make')} to keep it in one first."
        )
    return account


async def make_wallet(app: WalletProgram) -> None:
    """Store the throwaway account, or create another wallet and request its first coins from the faucet."""
    is_new = app.wallets.throwaway is None
    if app.wallets.problem:
        raise ChainroomError(
            "The wallet file can't be read. "
            f"Press {describe_way(app, 'wallet.restore')} to restore it from the recovery phrase."
        )
    account = await app.push_screen_wait(CreateWallet(app.wallets))
    if isinstance(account, WalletAccount):
        app.action_go("wallet")
        if is_new and app.lesson_account is None:
            app.payments.request_coins(account.address)
    elif account == "restore":
        await restore_wallet(app)


class PartingDialog(Dialog):
    """Asks whether to keep a throwaway account whose file can't be written."""

    def __init__(self) -> None:
        lead = (
            "If you give up this account, you will lose its coins. To keep it, write down twelve words and choose a "
            "password. This takes two minutes."
        )
        leave = FormButton("Give it up", lambda _: "leave", "x")
        super().__init__(
            Form(
                title="Keep your throwaway account?",
                lead=lead,
                fields=(),
                button="Keep it",
                act=lambda _: "keep",
                others=[leave],
            )
        )


async def part_with_throwaway(app: WalletProgram, onward: str = "Continue") -> bool:
    """Offer to keep the throwaway account if it would be lost. Return whether it is stored or given up."""
    if app.wallets.throwaways.synchronize():
        return True
    choice = await app.push_screen_wait(PartingDialog())
    if choice == "keep":
        return isinstance(await app.push_screen_wait(CreateWallet(app.wallets, onward)), WalletAccount)
    return bool(choice == "leave")


async def restore_wallet(app: WalletProgram, forgotten: WalletSummary | None = None) -> None:
    """Restore a wallet from its recovery phrase. ``forgotten`` is a wallet whose password the user has forgotten."""
    if not await part_with_throwaway(app):
        return
    dialog = RestoreWallet(app.wallets, forgotten)
    account = await app.push_screen_wait(dialog)
    if isinstance(account, WalletAccount):
        app.action_go("wallet")
        if forgotten is not None and forgotten.first_address == account.address:
            app.show_notice(
                f"The {app.wallets.noun} has your new password and all the accounts of "
                f"“{app.wallets.name_wallet(forgotten)}”, which you can now delete."
            )
            return
        twins = name_twins(app.wallets.list_wallets(), app.wallets.keystore.path)
        note = f" It shows the same coins as {clean(twins)}, because the account is the same." if twins else ""
        restored = f"{clean(account.label, 40)} is restored, and the {app.wallets.noun} is unlocked.{note}"
        if dialog.found:
            way_on = f"Press {describe_way(app, 'wallet.next')} for the next account."
        else:
            way_on = f"Press {describe_way(app, 'wallet.add')} to recover accounts used in other runs, one at a time."
        app.show_notice(f"{restored} {describe_found(dialog.found)} {way_on}")


async def unlock(app: WalletProgram, why: str = "") -> bool:
    """Ask for the password if the wallet is locked. Return whether it is unlocked now."""
    if app.wallets.is_locked and await app.push_screen_wait(UnlockDialog(app.wallets, why)) == "restore":
        await restore_wallet(app, app.wallets.summary)
    return not app.wallets.is_locked


async def lock(app: WalletProgram) -> None:
    """Lock the wallet, or unlock it if it is locked."""
    if not app.wallets.is_locked:
        need_wallet(app)
        app.wallets.lock()
        app.show_notice(f"The {app.wallets.noun} is locked.")
    elif app.wallets.exists:
        await unlock(app)


async def switch_wallet(app: WalletProgram) -> None:
    wallets = app.wallets
    wallets.poll()
    throwaways = wallets.throwaways.list_summaries()
    entries = (*wallets.list_wallets(), *throwaways.values())
    here = wallets.summary if wallets.throwaway is None else throwaways[wallets.throwaway]
    if all(entry == here for entry in entries):
        raise ChainroomError(
            f"There is only one wallet. Press {describe_way(app, 'wallet.make')} to make another, "
            f"or {describe_way(app, 'wallet.restore')} to restore one."
        )
    items = []
    for index, entry in enumerate(entries):
        twins = name_twins(entries, entry.path)
        words = plural(len(entry.addresses), "account") + (f", the same coins as in {twins}" if twins else "")
        mark = "●" if entry == here else "○"
        items.append(Choice(str(index), f"{mark} {name_wallet(entries, entry)}", entry.problem or words))
    chosen = await app.push_screen_wait(ChoiceDialog("Wallets", items))
    if chosen is not None and entries[int(chosen)] != here and await part_with_throwaway(app):
        wallets.switch(entries[int(chosen)])


def rename_wallet(app: WalletProgram) -> None:
    need_wallet(app)
    lead = "The name helps you tell your wallets apart. It is not secret."
    assert app.wallets.summary is not None
    field = Field("name", "name", app.wallets.summary.name, "such as Savings")
    app.push_screen(
        Dialog(
            Form(
                title=f"Rename the {app.wallets.noun}",
                lead=lead,
                fields=[field],
                button="Rename",
                act=app.wallets.guard(lambda values: app.wallets.rename_wallet(values["name"])),
            )
        )
    )


def delete_wallet(app: WalletProgram) -> None:
    """Delete the wallet's file, or the throwaway accounts, after a typed confirmation."""
    wallets = app.wallets
    wallets.poll()
    if wallets.throwaway is not None:
        _delete_throwaway(app, wallets.throwaway)
        return
    shown = wallets.summary
    if shown is None:
        raise MissingFile("No wallet is open." if wallets.others else "There is no wallet to delete.")
    content = ", which can't be read" if shown.problem else f" with {plural(len(shown.accounts), 'account')}"
    lead = (
        f"This deletes “{wallets.name}”{content}, and "
        "its backup file. Only the recovery phrase (and passphrase) can restore its keys. "
        "Have you written the phrase down?"
        f"\n\n{describe_unrestored(wallets.get_all())}"
    ).rstrip()
    _ask_to_delete(app, "wallet", lead, partial(wallets.delete_wallet, shown), f"The {wallets.noun} is deleted.")


def _delete_throwaway(app: WalletProgram, throwaway: Throwaway) -> None:
    count = len(throwaway.accounts)
    lead = (
        f"This deletes {plural(count, 'throwaway account')} and the recovery phrase, in all windows. You lose the "
        "coins, the tokens and the control of contracts in every run."
    )
    delete = partial(app.wallets.delete_throwaway, throwaway, count)
    _ask_to_delete(app, "throwaway accounts", lead, delete, "The throwaway accounts are deleted.")


def _ask_to_delete(app: WalletProgram, noun: str, lead: str, delete: Callable[[], None], done: str) -> None:
    def confirm(values: Values) -> None:
        if values["word"].lower() != DELETE_WORD:
            sentence = f"Type the word {DELETE_WORD} to confirm, or press esc to keep the {noun}."
            raise InvalidInput(
                "confirmation", values["word"], f"the word {DELETE_WORD}, or esc to keep the {noun}", sentence=sentence
            )
        delete()
        app.show_notice(done)

    field = Field("word", f"type {DELETE_WORD}")
    form = Form(title=f"Delete the {noun}", lead=lead, fields=[field], button="Delete", act=confirm, variant="error")
    app.push_screen(Dialog(form))


def change_password(app: WalletProgram) -> None:
    need_wallet(app)

    @app.wallets.guard
    async def change(values: Values) -> None:
        if not is_same_secret(values["new"], values["again"]):
            raise WeakPassword("The new passwords don't match.")
        await run_beside(app.wallets.change_password, values["old"], values["new"])
        app.show_notice("The password has been changed.")

    fields = [
        Field("old", "old password", is_secret=True),
        Field("new", "new password", is_secret=True, hint="at least 8 characters, hard to guess"),
        Field("again", "repeat it", is_secret=True),
    ]
    lead = "Your recovery phrase and addresses stay the same. Existing copies of the key file keep the old password."
    title = _add_name("Change the password", app.wallets)
    app.push_screen(Dialog(Form(title=title, lead=lead, fields=fields, button="Change", act=change)))


def set_auto_lock(app: WalletProgram) -> None:
    def change(values: Values) -> None:
        if not (values["minutes"].isascii() and values["minutes"].isdecimal()):
            raise InvalidInput("minutes", values["minutes"], "a whole number from 1 to 1440")
        app.wallets.set_auto_lock(int(values["minutes"]))
        app.show_notice("The auto-lock time has been changed.")

    lead = (
        "Any key press or click restarts the timer, which also counts the time that the computer sleeps. "
        "A locked wallet still shows balances."
    )
    field = Field("minutes", "minutes", str(round(app.wallets.keystore.auto_lock_s / 60)))
    app.push_screen(Dialog(Form(title="Auto-lock", lead=lead, fields=[field], button="Set", act=change)))


async def show_paper(app: WalletProgram) -> None:
    """Show the sheet for a paper backup. Revealing the words takes the password; files never contain them."""
    need_wallet(app)
    sheet = build_paper(app.wallets.name, app.wallets.get_all())
    lead = "Print this sheet or copy it by hand. Then reveal your recovery phrase and write it on the sheet."
    dialog = SheetDialog(
        "Backup on paper", lead, sheet.reveal(), file_name="wallet-sheet.txt", extra="Reveal the words"
    )
    ask_password = app.wallets.guard(RevealDialog)  # the words must belong to this sheet
    if await app.push_screen_wait(dialog) == "extra":
        app.push_screen(ask_password(app.wallets))


async def show_addresses(app: WalletProgram) -> None:
    """Show the phrase's addresses on real blockchains. Hidden in presenter mode, as they link the user's wallets."""
    need_wallet(app)
    check_available()
    if app.is_presenting:
        raise ChainroomError(
            f"Everyone can see this screen. Press {describe_way(app, 'app.presenter')} to leave presenter mode, then "
            "try again."
        )

    def compute(password: Secret[str]) -> str:
        phrase, passphrase = app.wallets.keystore.reveal_phrase(password)
        found = compute_real_addresses(check_phrase(phrase.reveal()), passphrase)
        return "\n".join(
            f"{address.chain}  {address.kind}".strip() + f"  {address.path}\n  {address.address}" for address in found
        )

    title = _add_name("Addresses on real chains", app.wallets)
    field = Field("password", "password", is_secret=True)
    lead = "One recovery phrase gives you an address on every blockchain. The phrase and its keys stay hidden."
    form = Form(
        title=title,
        lead=lead,
        fields=[field],
        button="Show",
        act=app.wallets.guard(lambda values: run_beside(compute, values["password"])),
    )
    if (text := await app.push_screen_wait(Dialog(form))) and not app.is_presenting:
        app.push_screen(TextDialog(title, WHY_EMPTY, text, file_name="addresses.txt"))


def export_key_file(app: WalletProgram) -> None:
    need_wallet(app)
    keystore = app.wallets.keystore
    file_name = f"{keystore.path.stem}-copy.json"

    @app.wallets.guard
    def export(values: Values) -> None:
        target = read_target(values["path"], file_name)
        make_directory(target.parent)
        keystore.export(target)
        app.show_notice("The key file has been copied.")

    field = Field("path", "file", str(propose_path(file_name)))
    lead = "The copy has the same password. It restores all accounts and their names on any computer."
    title = _add_name("Copy the key file", app.wallets)
    app.push_screen(Dialog(Form(title=title, lead=lead, fields=[field], button="Copy", act=export)))


async def import_key_file(app: WalletProgram) -> None:
    """Import a copied key file as another wallet."""
    if not await part_with_throwaway(app):
        return

    def restore(values: Values) -> None:
        app.wallets.import_file(read_path(values["path"]))
        app.show_notice(
            f"The {app.wallets.noun} has been restored. "
            f"Press {describe_way(app, 'wallet.lock')} to unlock it with its password."
        )

    lead = (
        "Enter the path of a file made by 'Copy the key file' or 'chainroom wallet export'. It will be added as a "
        "separate wallet."
    )
    field = Field("path", "file", "", "such as ~/wallet-copy.json")
    app.push_screen(
        Dialog(Form(title="Restore from a key file", lead=lead, fields=[field], button="Restore", act=restore))
    )


def save_labels(app: WalletProgram) -> None:
    app.push_screen(build_save_dialog("labels.jsonl", export_labels(app.wallets), "The labels were saved to {}."))


def read_labels(app: WalletProgram) -> None:
    def read(values: Values) -> tuple[str, Imported]:
        text = read_text(values["path"])
        return text, import_labels(app.wallets, text)

    def report(result: tuple[str, Imported] | None) -> None:
        if result is None:
            return
        text, imported = result
        if imported.conflicts:
            app.push_screen(_build_conflicts_dialog(app, text, imported))
        else:
            app.show_notice(imported.describe())

    field = Field("path", "file", "", "such as ~/labels.jsonl")
    lead = "Enter the path of a BIP-329 file, as exported by Sparrow and other wallets. Unknown entries are kept."
    app.push_screen(Dialog(Form(title="Import labels", lead=lead, fields=[field], button="Import", act=read)), report)


def _build_conflicts_dialog(app: WalletProgram, text: str, imported: Imported) -> Dialog:
    """Return a dialog that lists the labels that an import has left out, and offers to use them."""

    def replace(_: Values) -> bool:
        app.show_notice(import_labels(app.wallets, text, replaces=True).describe())
        return True

    lines = "\n".join(clean(str(conflict), 700) for conflict in imported.conflicts)
    buttons = [FormButton("Use the file's labels", replace, "u")]
    return TextDialog("Your labels were kept", imported.describe(), lines, file_name="differences.txt", others=buttons)


def _add_name(title: str, wallets: Wallets) -> str:
    """Return a dialog's title, with the wallet's name if there are several."""
    return f"{title} · {wallets.name}" if wallets.is_one_of_several else title


class BackupDialog(Dialog):
    """A step of the backup on paper. It closes when the auto-lock's time is up, even if the wallet was locked."""

    app: WalletProgram

    def on_mount(self) -> None:
        """Start the timer."""
        self._idle = self.app.wallets.start_timer()
        self.set_interval(IDLE_CHECK_S, self._close_if_idle)

    def _close_if_idle(self) -> None:
        app = self.app
        if self._idle.is_up and self in app.screen_stack:
            self.dismiss()
            app.show_notice(f"Backup on paper was closed {app.wallets.describe_auto_lock()}.")


class SheetDialog(BackupDialog, TextDialog):
    """Shows the sheet on which to write the recovery phrase."""


class RevealDialog(BackupDialog):
    """Asks for the password, then shows the recovery phrase. Never opened in presenter mode."""

    def __init__(self, wallets: Wallets) -> None:
        title = _add_name("Recovery phrase", wallets)

        @wallets.guard
        async def open_file(values: Values) -> Form:
            phrase, passphrase = await run_beside(wallets.keystore.reveal_phrase, values["password"])
            has_passphrase = bool(passphrase.reveal())
            note = "This wallet also has a passphrase (not shown). Without it, these words open a different wallet."
            lead = note if has_passphrase else "This wallet has no passphrase."
            grid = WordGrid(phrase, is_revealed=True)
            return WordsForm(title, lead, grid, button="Done", act=lambda _: True, result=True)

        lead = "Anyone who sees these words can take all the coins. Make sure no one is watching."
        super().__init__(
            Form(
                title=title,
                lead=lead,
                fields=[Field("password", "password", is_secret=True)],
                button="Reveal",
                act=open_file,
            )
        )
