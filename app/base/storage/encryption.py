"""Encryption of the recovery phrase and its passphrase in the wallet file.

Argon2id derives a SecretBox key from the password, with the salt and cost stored in the file. The content is padded, so
that its size does not reveal the length of the phrase.

Invariants: No exception, ``repr`` or log contains the password, the key or the content. An imported file cannot demand
more than twice the usual work.

Source: libsodium's crypto_pwhash (Argon2id, RFC 9106) and crypto_secretbox (XSalsa20-Poly1305).
"""

import json
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, Final, NamedTuple

from nacl.exceptions import CryptoError
from nacl.exceptions import RuntimeError as OutOfMemory
from nacl.pwhash import argon2id
from nacl.secret import SecretBox
from nacl.utils import random as random_bytes

from app.base.storage.errors import DamagedFile, StorageError, WrongPassword
from app.base.storage.passwords import PastedSecret, encode_password
from chain.wallet.secret import Secret

_BOX_STEP: Final = 512


class Cost(NamedTuple):
    """Work required for each password guess."""

    passes: int
    memory_bytes: int


MODERATE: Final = Cost(argon2id.OPSLIMIT_MODERATE, argon2id.MEMLIMIT_MODERATE)
"""About half a second and 256 MB."""
CHEAPEST: Final = Cost(argon2id.OPSLIMIT_MIN, argon2id.MEMLIMIT_MIN)
"""For tests."""
_LIMIT: Final = 2 * MODERATE.passes * MODERATE.memory_bytes


def close_box(phrase: Secret[str], passphrase: Secret[str], password: Secret[str], cost: Cost) -> dict[str, Any]:
    """Encrypt phrase and passphrase. Return the box with its salt and cost."""
    content = json.dumps({"phrase": phrase.reveal(), "passphrase": passphrase.reveal()}).encode()
    padded = content.ljust(-(-len(content) // _BOX_STEP) * _BOX_STEP)
    salt = random_bytes(argon2id.SALTBYTES)
    return {
        "kdf": "argon2id",
        "salt": salt.hex(),
        "passes": cost.passes,
        "memory_bytes": cost.memory_bytes,
        "box": bytes(SecretBox(_compute_key(password, salt, cost)).encrypt(padded)).hex(),
    }


def open_box(vault: Mapping[str, Any], password: Secret[str], where: Path) -> tuple[Secret[str], Secret[str]]:
    """Decrypt phrase and passphrase. Raises WrongPassword, DamagedFile."""
    salt, box, cost = check_vault(vault, where)
    for candidate in _iter_candidates(password):
        try:
            content = json.loads(SecretBox(_compute_key(candidate, salt, cost)).decrypt(box))
        except CryptoError:
            continue
        return Secret(content["phrase"]), Secret(content["passphrase"])
    raise WrongPassword("That is not the password for this wallet.", where)


def _iter_candidates(password: Secret[str]) -> Iterator[Secret[str]]:
    """Yield the password, and what earlier versions made of the same paste. Up to 0.12.0, a tab got it twice."""
    readings = [password, password.former] if isinstance(password, PastedSecret) else [password]
    yield from readings
    if sys.platform == "emscripten":
        yield from (Secret(2 * reading.reveal()) for reading in readings)


def check_vault(vault: Mapping[str, Any], where: Path) -> tuple[bytes, bytes, Cost]:
    """Return salt, box and cost after checking their limits. Raises DamagedFile."""
    try:
        salt = bytes.fromhex(vault["salt"])
        box = bytes.fromhex(vault["box"])
        passes = vault["passes"]
        memory_bytes = vault["memory_bytes"]
    except KeyError, TypeError, ValueError:
        raise DamagedFile("The wallet's encrypted recovery phrase is damaged", where) from None
    is_known = vault.get("kdf") == "argon2id" and len(salt) == argon2id.SALTBYTES and len(box) > SecretBox.NONCE_SIZE
    if not (is_known and type(passes) is type(memory_bytes) is int):
        raise DamagedFile("The wallet's recovery phrase is encrypted in an unsupported way", where)
    is_possible = passes >= CHEAPEST.passes and memory_bytes >= CHEAPEST.memory_bytes
    if not is_possible or passes * memory_bytes > _LIMIT:
        raise DamagedFile(
            f"Opening the wallet would take {passes} passes over {memory_bytes:,} bytes, which is not allowed", where
        )
    return salt, box, Cost(passes, memory_bytes)


def _compute_key(password: Secret[str], salt: bytes, cost: Cost) -> bytes:
    try:
        return argon2id.kdf(
            SecretBox.KEY_SIZE, encode_password(password), salt, opslimit=cost.passes, memlimit=cost.memory_bytes
        )
    except OutOfMemory:
        raise StorageError(
            f"There is not enough memory to check the password ({cost.memory_bytes >> 20} MB is needed). "
            "Close other programs and try again."
        ) from None
