"""What differs from seed to seed in a lesson's texts, so that each student has another answer."""

from typing import Final

from app.course.playgrounds.playground import hash_text
from app.run.actions.backups import SMUDGE_LETTERS, draw_backup
from chain.randomness import draw_below, draw_bytes
from chain.rules_version import RULES_VERSION
from chain.wallet.mnemonic import get_word_list

HASH_LETTERS: Final = 4
BACKUP: Final = ("{first_words}", "{next_words}", "{last_word}", "{smudge}")
"""The parts of the recovery phrase of a lesson's wallet, and the beginning of its last word."""
PLACEHOLDERS: Final = ("{word}", "{digit}", "{hash}", *BACKUP)


def fill(text: str, seed: int, rules_version: int = RULES_VERSION) -> str:
    """Fill in what differs per run: ``{word}``, ``{digit}`` (2 to 9), and the beginning of the digit's ``{hash}``."""
    if any(placeholder in text for placeholder in BACKUP):
        phrase = draw_backup(seed)
        parts = (" ".join(phrase[:6]), " ".join(phrase[6:-1]), phrase[-1], phrase[-1][:SMUDGE_LETTERS])
        for placeholder, part in zip(BACKUP, parts, strict=True):
            text = text.replace(placeholder, part)
    words = get_word_list("english")
    word = words[draw_below(seed, len(words), "lesson", "word")]
    digit = str(2 + draw_below(seed, 8, "lesson", "digit"))
    beginning = hash_text(digit, rules_version).hex()[:HASH_LETTERS]
    return text.replace("{word}", word).replace("{digit}", digit).replace("{hash}", beginning)


def roll(seed: int, size: int) -> bytes:
    """Return random bytes that depend only on the run's seed."""
    return draw_bytes(seed, size, "lesson", "dice")
