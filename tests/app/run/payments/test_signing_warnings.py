"""Reviews say what will happen and warn of scams, in the smallest window."""

import random
from pathlib import Path

import pytest

from app.run.actions.accounts import LOOK_ALIKES
from app.run.address_holders import Holders
from app.run.contracts.approvals import build_revocation, list_approvals
from app.run.contracts.calls import build_call, build_create
from app.run.lookalikes import find_distinct_parts
from app.run.payments.effects import Effects, Permission
from app.run.payments.signing_warnings import Acquaintances, find_warnings
from app.run.payments.token_approvals import Approval
from app.run.payments.tokens import list_tokens
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.pay import review_and_send
from app.views.wallet.preview import preview_in_wallet
from chain.contracts.library import load_artifact
from chain.ledger.actions import Action, Transfer
from chain.simulation.signer import Signer
from chain.units import COIN, Address
from chain.wallet.address import encode_address, shorten_address
from tests.helpers.runs import begin
from tests.helpers.wallet_player import Player, play_with_coins
from tests.helpers.wallet_steps import MENU

APPROVALS = next(entry.key for entry in MENU if entry.title == "Approvals")
SHOP, TWIN = (Signer(seed=number.to_bytes(32)).address for number in LOOK_ALIKES.values())


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def read(player: Player) -> str:
    return " ".join(player.text.replace("│", " ").split())


async def sign_and_mine(player: Player) -> None:
    count = len(player.payments)
    await player.press("enter")
    await player.until(lambda: len(player.payments) > count)
    await player.advance_until(lambda: player.payments[0].view.height is not None)


async def review(player: Player, action: Action) -> str:
    """Review and send a call, and return the text of the review."""
    app = player.app
    assert app.wallets.account is not None
    app.start(review_and_send, app, app.payments.prepare(app.wallets.account, action, gas_limit=900_000), "")
    await player.expect(ReviewDialog)
    await player.see("Sign and send", "through")
    text = read(player)
    await sign_and_mine(player)
    return text


async def test_warns_of_a_lookalike_and_lists_it_differently(home: Path) -> None:
    assert shorten_address(SHOP) == shorten_address(TWIN)
    async with play_with_coins(home) as player:
        for is_first in True, False:
            await player.pay(encode_address(SHOP), "1")
            await player.see("You pay 1 CR to cr1qy0m2…ctm5.")
            assert ("first payment" in player.text) == is_first
            assert "resembles" not in player.text
            await player.sign()
        await player.pay(encode_address(TWIN), "2")
        await player.see("resembles", f"cr1qy0m2[{encode_address(TWIN)[8:-4]}]ctm5", "through", "Sign and send")
        await player.sign()
        await player.see(*(f"→ {encode_address(address)[:10]}" for address in (SHOP, TWIN)))
        await player.pilot.resize_terminal(60, 24)
        await player.see(*(f"→ …{encode_address(address)[-5:-1]}…" for address in (SHOP, TWIN)))


async def test_an_approval_is_explained_listed_and_revoked(home: Path) -> None:
    token = load_artifact("token")
    async with play_with_coins(home, scenario="token-launch") as player:
        assert "You receive 500 MINE." in await review(player, build_create(token, ("Mine", "MINE", 2, 50_000)))
        tokens = list_tokens(player.app.world, player.session.now_us)
        address = next(known.address for known in tokens if known.symbol == "MINE")

        async def call(name: str, amount: int) -> str:
            return await review(player, build_call(address, token.abi.get_function(name), (SHOP, amount)))

        assert "You pay 2.5 MINE to cr1qy0m2…ctm5." in await call("transfer", 250)
        assert "▲ The call will fail: more than there is." in await call("transfer", 50_000)
        assert "▲" not in await call("approve", 100)
        text = await call("approve", 2**256 - 1)
        assert "▲ Unlimited approval" in text
        assert "to take any amount of your MINE." in text

        await player.press("ctrl+p", *"approval")
        await player.see("who can spend your tokens")
        await player.press("escape")
        await player.home_again()
        await player.wallet.run_action(APPROVALS)
        await player.expect(ChoiceDialog)
        await player.see("any amount of your MINE")
        await player.press("enter")
        await player.expect(ReviewDialog)
        await player.see("can no longer take your MINE.")
        await sign_and_mine(player)
        await player.see("revoked: cr1q", "unlimited appro", "approval: cr1q")
        await player.wallet.run_action(APPROVALS)
        await player.see("no active approvals")


async def test_previews_cover_collections_and_coins_that_come_back(home: Path) -> None:
    async with play_with_coins(home, scenario="token-launch") as player:
        payments = player.app.payments
        account = player.app.wallets.accounts[0]

        async def send(action: Action) -> tuple[str, ...]:
            draft = payments.prepare(account, action, gas_limit=2_000_000)
            preview = preview_in_wallet(payments, account.address, draft.transaction)
            payments.submit(payments.sign(draft))
            await player.advance_until(lambda: payments.compute_account(account.address).payments[0].view.height)
            return preview.effects

        async def call(name: str, function: str, *arguments: object, value: int = 0) -> tuple[str, ...]:
            contract = list_tokens(payments.world, player.session.now_us)[-1].address
            return await send(build_call(contract, load_artifact(name).abi.get_function(function), arguments, value))

        def list_granted() -> list[tuple[Approval, Permission]]:
            head = payments.world.view(payments.node).get_head()
            return list_approvals(payments.world, head, player.session.now_us, account.address)

        await send(build_create(load_artifact("wrapped_coin"), ()))
        await call("wrapped_coin", "deposit", value=3 * COIN)
        leaves, arrives = await call("wrapped_coin", "withdraw", 2 * COIN)
        assert (leaves[:10], arrives) == ("You pay 2 ", "You receive 2 CR.")

        await send(build_create(load_artifact("deed"), ("Land", "LAND")))
        assert await call("deed", "mint", account.address, "a field") == ("You receive LAND #1.",)
        await call("deed", "approve", SHOP, 1)
        await call("deed", "setApprovalForAll", TWIN, True)
        assert [permission.what for _, permission in list_granted()] == ["your LAND #1", "all of your LAND"]
        for approval, _ in list_granted():
            await send(build_revocation(approval))
        assert list_granted() == []


async def test_paying_yourself_costs_only_the_fee_and_the_zero_address_everything(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay(player.app.wallets.accounts[0].address_text, "5")
        await player.see("You pay yourself, so only the fee leaves the account.")
        await player.press("escape")
        await player.see("this account itself", "Maya 99.9")
        assert "+5" not in player.text
        await player.pilot.click("#wallet-history")
        await player.pay("0x" + "0" * 40, "50")
        await player.see("▲ This is the zero address.")
        assert "first payment" not in player.text


def test_a_thousand_ordinary_payments_bring_no_lookalike_warning() -> None:
    holders = Holders(begin("quiet", 1, seconds=0).world)
    known = Acquaintances(paid={SHOP}, approved=set(), payers={TWIN})
    luck = random.Random(1)

    def list_kinds(address: Address) -> list[str]:
        return [warning.kind for warning in find_warnings(Transfer(address, COIN), Effects(), known, (), holders)]

    for _ in range(1000):
        address = Address(luck.randbytes(20))
        assert list_kinds(address) == ["first-payment"]
        known.paid.add(address)
    assert list_kinds(SHOP) == [], "the thief's dust doesn't discredit the shop"
    assert list_kinds(TWIN) == ["look-alike", "first-payment"]


def test_narrow_columns_show_where_addresses_differ() -> None:
    assert len(set(find_distinct_parts([encode_address(SHOP), encode_address(TWIN)]).values())) == 2
