"""The recovery phrase of a lesson's wallet, and the keys that follow from it."""

from functools import lru_cache
from itertools import count
from typing import Final

from chain.randomness import draw_bytes
from chain.wallet.derivation import PRESETS, derive_key
from chain.wallet.mnemonic import build_phrase, check_phrase, complete_word, to_seed
from chain.wallet.secret import Secret

SMUDGE_LETTERS: Final = 3


@lru_cache(maxsize=8)
def draw_backup(seed: int) -> tuple[str, ...]:
    """Return the recovery phrase of a lesson's wallet. The beginning of its last word fits four to six words."""
    for attempt in count():
        words = build_phrase(draw_bytes(seed, 16, "lesson", "backup", attempt)).reveal().split()
        candidates = complete_word(words[-1][:SMUDGE_LETTERS], "english")
        if 4 <= len(candidates) <= 6 and words[-1] not in candidates[:2]:
            return tuple(words)
    raise AssertionError("unreachable")


def build_path(account: int) -> str:
    """Return the derivation path of an account."""
    return PRESETS["chainroom"].format(account=account)


@lru_cache(maxsize=32)
def restore_key(words: str, passphrase: str, account: int) -> Secret[bytes]:
    """Return the private key of an account of a recovery phrase. Raises InvalidMnemonic and InvalidInput."""
    seed = to_seed(check_phrase(words, "english"), Secret(passphrase))
    return derive_key(seed, build_path(account)).private_key
