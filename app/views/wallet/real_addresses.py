"""A recovery phrase's addresses on real blockchains, with their derivation paths.

Only addresses leave this module, never keys. bip-utils is imported on first use, because the import takes as long as
starting the program.
"""

from importlib.util import find_spec
from typing import Final, NamedTuple

from chain.errors import ChainroomError
from chain.wallet.mnemonic import Phrase, to_seed
from chain.wallet.secret import Secret

WHY_EMPTY: Final = (
    "If a restored wallet looks empty, it may use another derivation path or address type, or need your passphrase. "
    "The coins are still at the address that received them."
)
MISSING: Final = (
    "These addresses need the bip-utils package, which comes only with Python 3.14, and not on Windows on ARM. "
    "“Systems” in the manual says how to switch."
)


class RealAddress(NamedTuple):
    """The first address of an account on a real blockchain."""

    chain: str
    kind: str
    """Address format, or the wallets that use this path."""
    path: str
    address: str


_PLACES: Final = (
    ("Bitcoin", "legacy, begins with 1", "m/44'/0'/0'/0/0", "Bip44", "BITCOIN"),
    ("Bitcoin", "nested SegWit, begins with 3", "m/49'/0'/0'/0/0", "Bip49", "BITCOIN"),
    ("Bitcoin", "native SegWit, begins with bc1q", "m/84'/0'/0'/0/0", "Bip84", "BITCOIN"),
    ("Bitcoin", "Taproot, begins with bc1p", "m/86'/0'/0'/0/0", "Bip86", "BITCOIN"),
    ("Ethereum", "and chains with the same addresses", "m/44'/60'/0'/0/0", "Bip44", "ETHEREUM"),
    ("Solana", "Phantom, Solflare", "m/44'/501'/0'/0'", "Bip44", "SOLANA"),
    ("Solana", "Ledger, Trust Wallet", "m/44'/501'/0'", "Bip44", "SOLANA"),
    ("Cardano", "Shelley, without your passphrase", "m/1852'/1815'/0'/0/0", "Cip1852", "CARDANO_ICARUS"),
    ("XRP Ledger", "", "m/44'/144'/0'/0/0", "Bip44", "RIPPLE"),
    ("Litecoin", "native SegWit", "m/84'/2'/0'/0/0", "Bip84", "LITECOIN"),
    ("Dogecoin", "", "m/44'/3'/0'/0/0", "Bip44", "DOGECOIN"),
    ("Tron", "", "m/44'/195'/0'/0/0", "Bip44", "TRON"),
    ("Cosmos", "", "m/44'/118'/0'/0/0", "Bip44", "COSMOS"),
    ("Stellar", "", "m/44'/148'/0'", "Bip44", "STELLAR"),
)
"""Chain, kind, path, and bip-utils' names for the standard and the coin."""


def check_available() -> None:
    """Raise ChainroomError if bip-utils is not installed."""
    if find_spec("bip_utils") is None:
        raise ChainroomError(MISSING)


def compute_real_addresses(phrase: Phrase, passphrase: Secret[str]) -> tuple[RealAddress, ...]:
    """Return the first address on every chain. Raises ChainroomError if bip-utils is not installed."""
    check_available()
    import bip_utils

    seed = to_seed(phrase, passphrase).reveal()
    found = []
    for chain, kind, path, standard, coin in _PLACES:
        is_cardano = standard == "Cip1852"  # its keys come from the entropy (CIP-3, Icarus)
        coins = getattr(bip_utils, f"{standard}Coins")
        key = getattr(bip_utils, standard).FromSeed(phrase.entropy.reveal() if is_cardano else seed, coins[coin])
        key = key.Purpose().Coin().Account(0)
        if is_cardano:
            key = bip_utils.CardanoShelley.FromCip1852Object(key)
        levels = path.count("/")
        key = key.Change(bip_utils.Bip44Changes.CHAIN_EXT) if levels > 3 else key
        key = key.AddressIndex(0) if levels > 4 else key
        address = (key.PublicKeys() if is_cardano else key.PublicKey()).ToAddress()
        found.append(RealAddress(chain, kind, path, str(address)))
    return tuple(found)
