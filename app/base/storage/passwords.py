"""Password strength check for wallets.

zxcvbn estimates the number of guesses an attacker needs, based on common passwords, names, keyboard patterns, dates and
repetitions. Argon2id makes each guess take half a second. There are no rules about special characters because length
matters more (NIST SP 800-63B, section 5.1.1).
"""

import hashlib
import os
import unicodedata
from typing import Final

from app.base.storage.errors import WeakPassword
from chain.wallet.secret import Secret

PASSWORD_MIN: Final = 8
PASSWORD_MAX: Final = 1024
FEWEST_GUESSES: Final = 50_000_000
_CHECKED: Final = 24, 72
"""Numbers of characters checked, the second one only if the first are weak. More can be slow, and weaken nothing."""
_EXPECTED: Final = ("chainroom", "blockchain", "bitcoin", "ethereum", "satoshi", "wallet", "passwort", "contraseña")


class PastedSecret(Secret[str]):
    """A pasted password or passphrase, in which versions up to 0.13.0 read line breaks at the ends as spaces."""

    __slots__ = ("former",)

    def __init__(self, value: str, former: str) -> None:
        super().__init__(value)
        self.former = Secret(former)
        """What those versions made of the same paste."""


def check_password(password: Secret[str]) -> None:
    """Check a password's strength. Raises WeakPassword with the reason, but never the password."""
    if reason := _find_weakness(password):
        raise WeakPassword(f"This password {reason}")


def _find_weakness(password: Secret[str]) -> str:
    text = password.reveal()
    if len(text) < PASSWORD_MIN:
        return f"has {len(text)} characters. Use at least {PASSWORD_MIN}."
    if len(text) > PASSWORD_MAX:
        return f"has {len(text)} characters. Use at most {PASSWORD_MAX}."
    from zxcvbn import zxcvbn  # slow to import

    for length in _CHECKED:
        if zxcvbn(text[:length], user_inputs=_EXPECTED)["guesses"] >= FEWEST_GUESSES:
            return ""
    return "is one of the first that attackers would try. Use several uncommon words."


class PasswordMark:
    """Detects a password in texts without storing it, by means of a keyed hash."""

    def __init__(self, password: Secret[str]) -> None:
        data = encode_password(password)
        self._key = os.urandom(32)
        self._length = len(data)
        self._hash = self._compute(data)

    def is_in(self, text: str) -> bool:
        """Return whether a text contains the password."""
        data = encode_password(Secret(text))
        offsets = range(len(data) - self._length + 1)
        return any(self._compute(data[offset : offset + self._length]) == self._hash for offset in offsets)

    def _compute(self, data: bytes) -> bytes:
        return hashlib.blake2b(data, key=self._key).digest()


def encode_password(password: Secret[str]) -> bytes:
    """Encode a password independently of its Unicode composition."""
    return unicodedata.normalize("NFKC", password.reveal()).encode("utf-8", "surrogatepass")


def is_same_secret(first: Secret[str], second: Secret[str]) -> bool:
    """Return whether two spellings of a password, or of a passphrase, open the same wallet."""
    return encode_password(first) == encode_password(second)
