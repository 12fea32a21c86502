"""Addresses: the 20-byte identifier of an account and its text form.

The identifier is the last 20 bytes of the hash of the Ed25519 public key, in the domain ``address``. The text is
bech32m with the prefix ``cr`` and a version, so addresses look like ``cr1q…``, and a future kind could be ``cr1p…``.

Ethereum's form, ``0x`` and 40 hexadecimal digits with a checksum in the upper-case letters (EIP-55), is also accepted
everywhere.

Source: BIP-173 and BIP-350 (same structure as a segregated witness address, with another prefix).
"""

from functools import lru_cache
from string import hexdigits
from typing import Final

from chain.crypto.hashing import digest
from chain.crypto.keccak import compute_keccak
from chain.crypto.signatures import PUBLIC_KEY_BYTES
from chain.errors import InvalidAddress, InvalidInput
from chain.units import Address
from chain.wallet.bech32m import bech32m_encode, check_case, check_data, join_bytes, split_bytes

ADDRESS_BYTES: Final = 20
ADDRESS_PREFIX: Final = "cr"
ADDRESS_VERSION: Final = 0
ADDRESS_LENGTH: Final = 42
"""Length of an address: prefix, separator, version, 32 characters of data and 6 of checksum."""

_HEAD: Final = ADDRESS_PREFIX + "1"
ETHEREUM_PREFIX: Final = "0x"


def compute_address(public_key: bytes) -> Address:
    """Return the address of a public key. Raises InvalidInput if its length is not 32 bytes."""
    if len(public_key) != PUBLIC_KEY_BYTES:
        raise InvalidInput("public key length", len(public_key), f"{PUBLIC_KEY_BYTES} bytes")
    return Address(digest(b"address", public_key)[-ADDRESS_BYTES:])


@lru_cache(maxsize=4096)
def encode_address(address: Address) -> str:
    """Return the text of an address. Raises InvalidInput if its length is not 20 bytes."""
    if len(address) != ADDRESS_BYTES:
        raise InvalidInput("address length", len(address), f"{ADDRESS_BYTES} bytes")
    return bech32m_encode(ADDRESS_PREFIX, [ADDRESS_VERSION, *split_bytes(address)])


def encode_ethereum_address(address: Address) -> str:
    """Return the text of an address in Ethereum's format. Source: EIP-55."""
    digits = address.hex()
    marks = compute_keccak(digits.encode()).hex()
    pairs = zip(digits, marks, strict=False)
    return ETHEREUM_PREFIX + "".join(digit.upper() if mark > "7" else digit for digit, mark in pairs)


def is_address(text: str) -> bool:
    """Return whether a text starts like an address. ``decode_address`` validates it."""
    return text.strip().lower().startswith((_HEAD, ETHEREUM_PREFIX))


def decode_address(text: str) -> Address:
    """Return the address in a text. Spaces and line breaks are ignored.

    Raises InvalidAddress with the reason: the prefix, the length, an invalid character with its position (from 1),
    mixed case, the version, or the checksum, if possible with the position of the wrong character. Errors never contain
    the full text, which may be a recovery phrase pasted into the wrong field.
    """
    clean = "".join(text.split())
    try:
        return _decode(clean, len(text.strip()))
    except InvalidAddress as error:
        if not (is_address(clean) and ("…" in clean or "..." in clean)):
            raise
        # It is never completed, since a look-alike has the same ends. Programs go by the fault that it has as a text.
        sentence = "This address is shortened, so it could match other addresses. Copy the whole address."
        shortened = InvalidAddress(
            "shortened address", f"{len(clean)} characters", "the whole address", sentence=sentence
        )
        shortened.thing = error.thing
        shortened.value = error.value
        raise shortened from None


def _decode(clean: str, typed_length: int) -> Address:
    lower = clean.lower()
    if lower.startswith(ETHEREUM_PREFIX):
        return _decode_ethereum_address(clean[len(ETHEREUM_PREFIX) :])
    if not lower.startswith(_HEAD):
        sentence = f"An address must begin with {_HEAD} or {ETHEREUM_PREFIX}."
        raise InvalidAddress(
            "address",
            f"{typed_length} characters",
            f"a text that begins with {_HEAD} or {ETHEREUM_PREFIX}",
            sentence=sentence,
        )  # never show the text
    check_case(clean)
    if len(lower) != ADDRESS_LENGTH:
        sentence = f"This address has {len(lower)} characters, but a complete one has {ADDRESS_LENGTH}."
        raise InvalidAddress("address length", len(lower), f"{ADDRESS_LENGTH} characters", sentence=sentence)
    version, *values = check_data(ADDRESS_PREFIX, lower[len(_HEAD) :])
    if version != ADDRESS_VERSION:
        raise InvalidAddress("address version", version, f"{ADDRESS_VERSION}")
    return Address(join_bytes(values))


def _decode_ethereum_address(digits: str) -> Address:
    if len(digits) != 2 * ADDRESS_BYTES or not all(digit in hexdigits for digit in digits):
        allowed = f"{ETHEREUM_PREFIX} and {2 * ADDRESS_BYTES} digits from 0 to f"
        sentence = f"The address must be {allowed}, not {len(digits)} characters after {ETHEREUM_PREFIX}."
        raise InvalidAddress("address", f"{len(digits)} characters after {ETHEREUM_PREFIX}", allowed, sentence=sentence)
    address = Address(bytes.fromhex(digits))
    if digits not in (digits.lower(), digits.upper(), encode_ethereum_address(address)[len(ETHEREUM_PREFIX) :]):
        sentence = "This address may have a typo: its capital letters don't match its EIP-55 checksum."
        raise InvalidAddress(
            "address checksum", "capital letters", "those of EIP-55; a character may be mistyped", sentence=sentence
        )
    return address


def shorten_address(address: Address) -> str:
    """Return an address shortened for tables: the first and last characters."""
    text = encode_address(address)
    return f"{text[: len(_HEAD) + 5]}…{text[-4:]}"
