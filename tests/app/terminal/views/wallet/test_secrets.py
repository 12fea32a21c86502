"""Secrets stay where they were typed: no file, picture, log, report, argument or crash contains them."""

import asyncio
import json
import logging
import os
import re
import sys
from pathlib import Path

import pytest
from textual.widgets import Input

from app.base.crash_report import describe_crash
from app.run.saves.last_run import build_document
from app.terminal.shell.forms import Dialog
from app.terminal.wallet_dialogs.manage import RevealDialog
from chain.simulation.report import compute_report
from chain.wallet.derivation import derive_key
from chain.wallet.mnemonic import check_phrase, to_seed
from chain.wallet.secret import Secret
from tests.helpers.wallet_player import PASSWORD, make_wallet, play

PASSPHRASE = "seven purple anchors"
OTHER = "orange bicycle 52"


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def find_forms(phrase: str) -> list[str]:
    """All forms in which the wallet's secrets could leak: as text, in halves, and as hexadecimal bytes."""
    checked = check_phrase(phrase)
    seed = to_seed(checked, Secret(PASSPHRASE))
    key = derive_key(seed)
    words = phrase.split()
    values = (checked.entropy, seed, key.private_key, key.chain_code)
    return [
        " ".join(words[:3]),
        " ".join(words[-3:]),
        ",".join(words[:3]),
        PASSPHRASE,
        PASSWORD,
        OTHER,
        *(value.reveal().hex()[:32] for value in values),
    ]


async def test_a_wallet_s_lifecycle_leaks_no_secret(home: Path, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.DEBUG)
    async with play(home, (80, 24), scenario="quiet") as player:
        app = player.app
        wallets = player.app.wallets
        await player.press("3")
        phrase = await make_wallet(player, PASSPHRASE)
        forms = find_forms(phrase)
        seen = [app.export_screenshot()]

        await player.advance_until(lambda: player.payments and player.payments[0].state == "confirmed")
        await player.pay("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5", "rent")
        seen.append(app.export_screenshot())
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "paid")

        player.app.action_page("wallet_dialogs.manage:change_password")
        dialog = await player.expect(Dialog)
        for field, text in zip(dialog.query(Input), (PASSWORD, OTHER, OTHER), strict=True):
            field.value = text
        await player.pause()
        seen.append(app.export_screenshot())
        dialog.form.main.press()
        await player.home_again()

        app.push_screen(RevealDialog(wallets))  # the words, then masked again, then closed
        await player.expect(RevealDialog)
        await player.type(OTHER)
        await player.press("enter")
        await player.see(phrase.split()[0])
        await player.press("f2")
        seen.append(app.export_screenshot())
        await player.press("escape")
        await player.home_again()

        wallets.keystore.export(home / "copy.json")
        document = build_document(player.session)
        assert document is not None
        app.saves.write("life", document)
        seen += [repr(document), repr(compute_report(player.session.simulation))]
        seen += [app.clipboard, repr(wallets.__dict__), repr(wallets._unlocked.__dict__ if wallets._unlocked else "")]
        seen += [" ".join(sys.argv), json.dumps(dict(os.environ)), caplog.text]
        seen += [repr(task) for task in asyncio.all_tasks()]
        try:
            raise RuntimeError(phrase)
        except RuntimeError as error:
            seen.append(describe_crash(error))
    files = [path for path in home.rglob("*") if path.is_file()]
    assert {"wallet.json", "wallet.json.bak", "copy.json"} <= {path.name for path in files}
    seen += [path.read_bytes().decode("utf-8", "replace") for path in files]
    text = "\n".join(seen).lower().replace("&#160;", " ").replace("\xa0", " ")
    assert [number for number, form in enumerate(forms) if form.lower() in text] == []
    assert not re.search(r"\bmaya\b", text)  # as a word, since ciphertext has any four letters now and then
    assert "rent" in text, "the pictures were really searched"
