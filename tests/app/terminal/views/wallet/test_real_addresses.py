"""Addresses on real blockchains, checked against published vectors, on the command line and on the screen."""

from pathlib import Path

import pytest

from app.terminal.shell.dialogs import TextDialog
from app.terminal.wallet_dialogs.manage import show_addresses
from app.views.wallet import real_addresses
from app.views.wallet.real_addresses import compute_real_addresses
from chain.wallet.mnemonic import NO_PASSPHRASE, check_phrase
from tests.helpers.wallet_player import PASSWORD, play_with_coins


@pytest.mark.parametrize(
    ("phrase", "path", "address"),
    [  # BIP-84 and BIP-86; Trezor's tests for Ethereum; cardano-serialization-lib, tests/address.rs
        ("abandon " * 11 + "about", "m/84'/0'/0'/0/0", "bc1qcr8te4kr609gcawutmrza0j4xv80jy8z306fyu"),
        (
            "abandon " * 11 + "about",
            "m/86'/0'/0'/0/0",
            "bc1p5cyxnuxmeuwuvkwfem96lqzszd02n6xdcjrs20cac6yqjjwudpxqkedrcr",
        ),
        ("abandon " * 11 + "about", "m/44'/60'/0'/0/0", "0x9858EfFD232B4033E47d90003D41EC34EcaEda94"),
        (
            "test walk nut penalty hip pave soap entry language right filter choice",
            "m/1852'/1815'/0'/0/0",
            "addr1qx2fxv2umyhttkxyxp8x0dlpdt3k6cwng5pxj3jhsydzer3jcu5d8ps7zex2k2xt3uqxgjqnnj83ws8lhrn648jjxtwqfjkjv7",
        ),
        # The Solana cookbook; the first test case of SEP-0005
        (
            "neither lonely flavor argue grass remind eye tag avocado spot unusual intact",
            "m/44'/501'/0'/0'",
            "5vftMkHL72JaJG6ExQfGAsT2uGVHpRR7oTNUPMs68Y2N",
        ),
        (
            "illness spike retreat truth genius clock brain pass fit cave bargain toe",
            "m/44'/148'/0'",
            "GDRXE2BQUC3AZNPVFSCEZ76NJ3WWL25FYFK6RGZGIEKWE4SOOHSUJUJ6",
        ),
    ],
)
def test_addresses_match_published_vectors(phrase: str, path: str, address: str) -> None:
    pytest.importorskip("bip_utils")
    found = {entry.path: entry.address for entry in compute_real_addresses(check_phrase(phrase), NO_PASSPHRASE)}
    assert found[path] == address


async def test_the_page_shows_addresses_and_no_secret(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pytest.importorskip("bip_utils")
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path) as player:
        player.app.action_page("wallet_dialogs.manage:show_addresses")
        await player.see("its keys stay hidden")
        await player.type(PASSWORD)
        await player.press("enter")
        await player.expect(TextDialog)
        await player.see("If a restored wallet looks empty", "1LqBGSKuX5yYUonjxT5qGfpUsXKYYWeabA")
        assert "abandon" not in player.text
        await player.press("escape")
        player.app.is_presenting = True
        with pytest.raises(real_addresses.ChainroomError, match="Everyone can see this screen"):
            await show_addresses(player.app)
        monkeypatch.setattr(real_addresses, "find_spec", lambda _: None)
        with pytest.raises(real_addresses.ChainroomError, match="need the bip-utils package"):
            await show_addresses(player.app)
