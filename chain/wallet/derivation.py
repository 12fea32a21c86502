"""Derives keys from a seed: SLIP-0010 for Ed25519 along BIP-44 paths, and BIP-32 for Ethereum accounts.

A key and a chain code are hashed with an index to get the next key and chain code. A path such as ``m/44'/1'/0'/0'``
lists the indices, starting from the seed (m). Ed25519 only supports hardened derivation (marked with an apostrophe), in
which a child's public key cannot be derived from its parent's.

Source: SLIP-0010 (derivation), BIP-32 (paths), BIP-44 (meaning of the levels), SLIP-0044 (coin types). Implemented here
because bip-utils takes 300 ms and 600 modules to import; the tests compare the two.

Paths such as ``m/44'/60'/0'/0/0`` lead to Ethereum accounts with secp256k1 keys, where non-hardened levels use the
public key.

The default path uses coin type 1, "testnet, all coins", so that keys of the simulated coin never match real ones, even
if someone enters a real recovery phrase.
"""

import hmac
import re
from collections.abc import Mapping
from dataclasses import dataclass
from types import MappingProxyType
from typing import Final

from chain.crypto.secp256k1 import N, compute_public_key
from chain.crypto.secp256k1 import compute_address as compute_ethereum_address
from chain.crypto.signatures import PublicKey, get_public_key
from chain.errors import InvalidInput
from chain.units import Address
from chain.wallet.address import compute_address
from chain.wallet.secret import Secret
from chain.wording import quote_value

HARDENED: Final = 1 << 31
MAX_DEPTH: Final = 255
"""BIP-32 stores the depth in a byte."""

PRESETS: Final[Mapping[str, str]] = MappingProxyType(
    {
        "chainroom": "m/44'/1'/{account}'/0'",
        "solana": "m/44'/501'/{account}'/0'",  # Phantom, Solflare
        "solana-ledger": "m/44'/501'/{account}'",  # Ledger, Trust Wallet
        "solana-cli": "m/44'/501'",  # solana-keygen's prompt: without a key, single account
        "solana-keygen": "seed",  # solana-keygen new without a path, single account
        "stellar": "m/44'/148'/{account}'",  # SEP-0005
        "tezos": "m/44'/1729'/{account}'/0'",
        "near": "m/44'/397'/{account}'",
        "aptos": "m/44'/637'/{account}'/0'/0'",
        "sui": "m/44'/784'/{account}'/0'/0'",
        "multiversx": "m/44'/508'/0'/0'/{account}'",
        "ethereum": "m/44'/60'/0'/0/{account}",  # MetaMask, Trezor, the accounts of Anvil and Hardhat
    }
)
"""Account paths of common wallets."""
NO_PATH: Final = "seed"
"""Instead of a path: use the first half of the seed as the private key, like some programs without BIP-32."""
DEFAULT_PRESET: Final = "chainroom"
DEFAULT_PATH: Final = PRESETS[DEFAULT_PRESET].format(account=0)

_ETHEREUM_PATH: Final = re.compile(r"m/44'/60'/\d+'/\d+/\d+", re.ASCII)
_LETTER_MARK: Final = re.compile(r"(?<=[0-9}])[hH](?=/|$)")
_ACCOUNT: Final = "{account}"
_ALLOWED_PATH: Final = "m, then /index' for each level, as in m/44'/1'/0'/0'"


@dataclass(frozen=True, slots=True)
class DerivedKey:
    """A derived key."""

    path: str
    private_key: Secret[bytes]
    """32 bytes: an Ed25519 seed, or the secp256k1 key of an Ethereum account."""
    public_key: PublicKey
    """Empty for Ethereum accounts, whose transactions do not contain it."""
    chain_code: Secret[bytes]
    """32 bytes that are combined with the private key to derive child keys."""

    @property
    def address(self) -> Address:
        """The account of this key."""
        if not self.public_key:
            return Address(compute_ethereum_address(int.from_bytes(self.private_key.reveal())))
        return compute_address(self.public_key)


def get_path(account: int, preset: str = DEFAULT_PRESET) -> str:
    """Return the path of an account, from 0, for a known wallet or a custom path.

    Custom paths contain ``{account}`` for the account number; without it, they have a single account. Raises
    InvalidInput.
    """
    pattern = preset.strip() if preset.strip().startswith("m") and preset not in PRESETS else PRESETS.get(preset)
    if pattern is None:
        phrase = f"{', '.join(PRESETS)} or a path such as m/44'/1'/0'/0'"
        raise InvalidInput(
            "derivation preset", preset, ", ".join(PRESETS) + f", or a path: {_ALLOWED_PATH}", phrase=phrase
        )
    if not 0 <= account < HARDENED:
        raise InvalidInput("account number", account, "0 to 2**31 - 1")
    if account and _ACCOUNT not in pattern:
        sentence = f"The account number must be 0, not {account}: the path {pattern} leads to one account."
        raise InvalidInput("account number", account, f"0: the path {pattern} leads to one account", sentence=sentence)
    path = pattern.replace(_ACCOUNT, str(account))
    check_path(path)
    return normalize_path(path)


def normalize_path(path: str) -> str:
    """Return a path, or a preset, with apostrophes in place of the marks ``h`` and ``H``."""
    return _LETTER_MARK.sub("'", path.strip())


def is_ethereum_path(path: str) -> bool:
    """Return whether a path leads to an Ethereum account."""
    return _ETHEREUM_PATH.fullmatch(normalize_path(path)) is not None


def check_path(path: str) -> None:
    """Validate a path. Raises InvalidInput like ``parse_path``."""
    if path != NO_PATH:
        parse_path(path)


def parse_path(path: str) -> tuple[int, ...]:
    """Return the indices in a path without the hardened bit; ``'``, ``h`` and ``H`` mark hardened levels.

    Raises InvalidInput with the level (from 1) that is malformed, too large or, except for Ethereum, not hardened.
    """
    marked = re.sub(r"\d(?=/|$)", r"\g<0>'", path) if is_ethereum_path(path) else path
    root, *levels = marked.strip().split("/")
    if root != "m" or len(levels) > MAX_DEPTH:
        phrase = f"like m/44'/1'/0'/0' (m, then /index' for each of up to {MAX_DEPTH} levels)"
        raise InvalidInput("derivation path", path, _ALLOWED_PATH + f", at most {MAX_DEPTH} levels", phrase=phrase)
    return tuple(_parse_level(number, level) for number, level in enumerate(levels, 1))


def _parse_level(number: int, level: str) -> int:
    thing = f"derivation path level {number}"
    digits = level.rstrip("'hH")
    if not (digits.isascii() and digits.isdecimal()) or len(level) - len(digits) > 1:
        sentence = f"The {thing} can't be {quote_value(level) or 'empty'}. A path must be {_ALLOWED_PATH}."
        raise InvalidInput(thing, level, _ALLOWED_PATH, sentence=sentence)
    if digits == level:
        sentence = (
            f"The {thing} can't be {quote_value(level)}. It must be {level}', since Ed25519 has hardened keys only."
        )
        raise InvalidInput(thing, level, f"{level}', since Ed25519 has hardened keys only", sentence=sentence)
    if len(digits) > 10 or int(digits) >= HARDENED:
        raise InvalidInput(thing, level, f"an index from 0 to {HARDENED - 1}")
    return int(digits)


def derive_key(seed: Secret[bytes], path: str = DEFAULT_PATH) -> DerivedKey:
    """Derive a key from a seed of 16 to 64 bytes. Raises InvalidInput for other lengths or an invalid path."""
    if not 16 <= len(seed.reveal()) <= 64:
        raise InvalidInput("seed length", len(seed.reveal()), "16 to 64 bytes")
    is_ethereum = is_ethereum_path(path)
    node = seed.reveal()
    if path != NO_PATH:
        node = hmac.digest(b"Bitcoin seed" if is_ethereum else b"ed25519 seed", node, "sha512")
        for depth, index in enumerate(parse_path(path)):
            key = int.from_bytes(node[:32])
            data = b"\0" + node[:32] + (HARDENED | index).to_bytes(4)
            if is_ethereum and depth > 2:
                x, y = compute_public_key(key)
                data = bytes([2 + (y & 1)]) + x.to_bytes(32) + index.to_bytes(4)
            node = hmac.digest(node[32:], data, "sha512")
            if is_ethereum:  # invalid keys have a probability of 2**-127 and are ignored
                node = ((int.from_bytes(node[:32]) + key) % N).to_bytes(32) + node[32:]
    public_key = PublicKey(b"") if is_ethereum else get_public_key(node[:32])
    return DerivedKey(normalize_path(path), Secret(node[:32]), public_key, Secret(node[32:]))
