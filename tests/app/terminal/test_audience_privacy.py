"""What an audience sees is built without the user's labels, contacts and wallets."""

import asyncio
import builtins
import io
import os
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.base.entities import Entity
from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.cli.saves import export_save
from app.run.contracts.calls import build_create
from app.run.saves.saving import save_session
from app.terminal.exporting.formats import FORMATS
from app.terminal.main_screen import TABS
from app.terminal.timeline.locations import PAGES, find_selection, show_location
from app.timeline.locations import Location, write_subject
from app.views.explorer.pages import LISTS
from app.views.wallet.new_phrases import build_new_phrase
from chain.contracts.library import load_artifact
from chain.wallet.secret import Secret
from tests.helpers.projector import add_caption, watch
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.screen_tour import STRANGER, pay
from tests.helpers.wallet_player import PASSWORD, play_with_coins

PRIVATE = ("Lawyer", "Landlord", "Nestegg")
"""A label, a contact and another wallet."""
STORE = re.compile(r"(wallet(-\d+)?|labels|contacts)\.json")


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr("app.terminal.application.NOTE_EVERY_S", 0.1)
    monkeypatch.setattr("app.terminal.audience.POLL_INTERVAL_S", 0.05)


def record_opened_stores(monkeypatch):
    """Return a list that gets the stores which are opened from now on."""
    opened = []
    for module in (os, io, builtins):

        def record(path, *arguments, real=module.open, **options):
            opened.extend(STORE.findall(str(path)))
            return real(path, *arguments, **options)

        monkeypatch.setattr(module, "open", record)
    return opened


def read_stores(home):
    return {path: path.read_bytes() for path in home.glob("*.json*")}


async def pay_privately(presenter, home):
    """Pay another wallet and a contact, and label the payment. Return all screens on which that might show."""
    app = presenter.app
    keystore = Keystore(home / "wallet-2.json", cost=CHEAPEST)
    other = keystore.create(build_new_phrase(12, "english"), Secret(PASSWORD), label="A", name="Nestegg")
    contact = app.wallets.address_book.add("Landlord", STRANGER)
    app.wallets.reload()
    token = build_create(load_artifact("token"), ("Pizza", "PZZ", 6, 5_000_000))
    creation = app.payments.sign(app.payments.prepare(app.account, token, gas_limit=700_000))
    app.payments.submit(creation)
    await pay(presenter, other.address_text, "6")
    await pay(presenter, "Landlord", "4")
    await presenter.advance_until(lambda: all(payment.view.block for payment in presenter.payments))
    paid = presenter.payments[0].view
    for transaction in (paid.id, creation.id):
        app.wallets.labels.set_transaction_label(transaction, "Lawyer")
    entities = [Entity("transaction", paid.id), Entity("block", paid.block.hash), Entity("node", 0)]
    entities += [Entity("address", holder.address) for holder in (other, contact, app.account)]
    entities += [Entity("list", name) for name in LISTS if name != b"public"]  # that is of hybrid chains
    screens = [Location(tab.name) for tab in TABS]
    for name, page in PAGES.items():
        about = [Entity("transaction", creation.id)] if name == "debugger" else entities
        subjects = [write_subject(entity) for entity in about if entity.kind in page.kinds] or [""]
        screens += [Location(name, subject) for subject in (subjects if name == "page" else subjects[:1])]
    return [screen for screen in screens if screen.screen != "diagram"]  # it needs votes, and names only nodes


async def test_no_screen_of_the_projector_or_an_export_has_private_words(tmp_path, monkeypatch):
    async with play_with_coins(tmp_path, (160, 46), views=()) as presenter:
        screens = await pay_privately(presenter, tmp_path)
        await presenter.press("3")
        presenter.app.wallets.poll()
        opened = record_opened_stores(monkeypatch)
        own = shown = ""
        async with watch(presenter, (160, 46)) as projector:
            for screen in screens:
                await show_location(presenter.app, screen)
                await presenter.until(lambda screen=screen: screen.subject in find_selection(presenter.app).subject)
                await add_caption(presenter)
                await projector.until(lambda screen=screen: is_showing(projector, screen), str(screen))
                own += presenter.text
                shown += projector.text
            shown += "".join(journal.read_text() for journal in get_saves().glob("*.journal"))
        save_session(Saves(get_saves()), presenter.session, "talk")
    assert [word for word in PRIVATE if word in own] == list(PRIVATE)
    assert [word for word in PRIVATE if word in shown] == []
    assert "Maya" in shown
    for suffix in FORMATS:
        target = tmp_path / f"talk{suffix}"
        result = await asyncio.to_thread(CliRunner().invoke, export_save, ["talk", str(target)], catch_exceptions=False)
        assert result.exit_code == 0, result.output
        assert [word for word in PRIVATE if word.encode() in target.read_bytes()] == [], suffix
    assert "Maya" in (tmp_path / "talk.cast").read_text()
    assert (tmp_path / "talk.html").read_text().count('class="screen"') == len(screens)
    assert opened == []


async def test_presenter_mode_hides_labels_at_once_and_keeps_them(tmp_path):
    async with play_with_coins(tmp_path, (160, 46), views=()) as presenter:
        labelled = 0
        for screen in await pay_privately(presenter, tmp_path):
            await show_location(presenter.app, screen)
            await presenter.until(lambda screen=screen: screen.subject in find_selection(presenter.app).subject)
            if "Lawyer" in presenter.text:
                labelled += 1
                await presenter.press(*in_menu("Presenter mode"))
                await presenter.until(lambda: presenter.app.is_presenting and "Lawyer" not in presenter.text)
                await presenter.press(*in_menu("Presenter mode"))
                await presenter.see("Lawyer")
        assert labelled >= 2
        await show_location(presenter.app, Location("wallet"))
        await presenter.press(*in_menu("Presenter mode"), "n")
        await presenter.see("Your audience can read this note")
        await presenter.press("enter")
        await presenter.until(lambda: not presenter.app.screen.is_modal)
        assert [*presenter.app.wallets.labels.transactions.values()] == ["Lawyer", "Lawyer"]


def is_showing(projector, screen):
    shown = find_selection(projector.app)
    return shown.screen == screen.screen and screen.subject in shown.subject


async def test_the_projector_changes_no_store_and_learns_no_contact_from_an_undoing(tmp_path: Path):
    async with play_with_coins(tmp_path, (120, 36)) as presenter:
        presenter.app.wallets.address_book.add("Landlord", STRANGER)
        await pay(presenter, "Landlord", "4")
        before = read_stores(tmp_path)
        async with watch(presenter, (160, 46)) as projector:
            wallets = projector.app.wallets
            for change in (
                lambda: wallets.address_book.add("Omar", STRANGER),
                lambda: wallets.labels.set_transaction_label(bytes(32), "Rent"),
                lambda: wallets.import_file(tmp_path / "wallet.json"),
            ):
                with pytest.raises(StorageError, match="Use the other terminal"):
                    change()
            await presenter.press(*in_menu("Undo this payment"))
            await projector.see("payment to cr1")
            assert "Landlord" not in projector.text
        assert read_stores(tmp_path) == before
