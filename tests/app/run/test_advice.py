"""Every refusal comes with advice, before and after signing, and the advice works."""

from pathlib import Path

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.run.advice import ADVICE, explain_mistake, get_advice
from app.terminal.views.network.permissions import AccessPage
from chain.access import Right
from chain.errors import ChainroomError, InvalidAddress, InvalidInput, InvalidTransaction
from chain.wallet.mnemonic import WrongChecksum
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play

BAKERY = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def test_advice_refers_only_to_existing_rules() -> None:
    rules = Path(__file__).parents[3].joinpath("docs", "rules.md").read_text(encoding="utf-8")
    assert [rule for rule in ADVICE if f"### {rule}\n" not in rules] == []
    assert get_advice("no/such-rule") == ""


@pytest.mark.parametrize(
    ("error", "text"),
    [
        (InvalidInput("label", "", "1 to 40 printable characters"), "must be 1 to 40 printable characters."),
        (InvalidInput("label", "x" * 50, "short"), f"The label must be short, not '{'x' * 9}…'."),
        (InvalidAddress("address length", 41, "42 characters"), "must be 42 characters, not 41."),
        (InvalidAddress("checksum", "dy0x", "…", sentence="The mistake is character 42."), "is character 42."),
        (InvalidTransaction("ledger/memo", "the memo has 300 bytes"), "the memo has 300 bytes"),
        (StorageError("is cut off", "some/where/wallet.json"), "is cut off"),
        (WrongChecksum("english"), "One word is wrong, or two are swapped."),
    ],
)
def test_explains_a_mistake_in_one_sentence(error: ChainroomError, text: str) -> None:
    advice = explain_mistake(error, 10)
    assert advice.endswith(text)
    assert "allowed" not in advice
    assert "some/where" not in advice


async def test_advice_in_a_private_network_explains_how_to_get_access(home: Path) -> None:
    account = Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, (80, 24), scenario="classroom-private") as player:
        access = player.session.simulation.world.access
        player.app.wallets.unlock(Secret(PASSWORD))
        await player.advance(10)
        await player.press("3", "f")
        await player.advance_until(lambda: player.payments and player.payments[0].state in ("confirmed", "final"))

        await player.pay(BAKERY, "5")
        await player.see("rule access/send", "What to do: press M", "Send it anyway", "esc back")
        await player.press("enter")  # submitted anyway, so that the history says the same
        await player.see("Refused by n00")
        await player.press("escape")
        await player.until(lambda: len(player.payments) == 2 and player.payments[0].state == "refused", "refused")
        await player.press("question_mark")
        await player.see("access/send", "What to do: press M", "“Permissions”")
        await player.press("escape")

        await player.press(*in_menu("Permissions"))
        await player.until(lambda: isinstance(player.app.screen, AccessPage), "the page of access")
        await player.press("w")
        assert access.is_allowed(Right.SEND, account.address, player.session.now_us)
        await player.press("escape")
        await player.home_again()
        await player.advance(30)
        await player.pay(BAKERY, "5")
        await player.press("enter")
        await player.see("pending")
        await player.advance_until(lambda: player.payments[0].state == "final")
        assert player.payments[0].amount == 5 * 10**9
