"""Until the results of an assigned exam open, only the teacher sees them.

The exam's code is the digest of her key, an underscore, and the time in Unix seconds: ``3fa91c07be52_1799758800``.
Every seed depends on the code, so work with another time has other numbers. No other code has an underscore.
"""

import re
import secrets
import time
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Final

from chain.crypto.hashing import digest
from chain.errors import InvalidInput

DIGEST_LETTERS: Final = 12
TIMED_CODE: Final = re.compile(rf"[0-9a-f]{{{DIGEST_LETTERS}}}_([1-4][0-9]{{9}})")
LATEST_S: Final = 4_102_444_800
"""The beginning of the year 2100."""
KEY_BYTES: Final = 12


@dataclass
class Clock:
    """Tells the Unix time. A browser tab asks its host, since a student can set a device's clock."""

    read_s: Callable[[], float] = time.time


CLOCK: Final = Clock()


def make_timed_code(opens_s: int) -> tuple[str, str]:
    """Return a new code whose results open at a time, and the teacher's key. Raises InvalidInput."""
    if opens_s >= LATEST_S:
        raise InvalidInput("time", opens_s, sentence="Results must open before the year 2100. Check the year.")
    if opens_s <= CLOCK.read_s():
        sentence = "That time has passed, so students could see the solutions at once. Choose a later one."
        raise InvalidInput("time", opens_s, sentence=sentence)
    key = secrets.token_hex(KEY_BYTES)
    return _write_code(key, opens_s), key


def _write_code(key: str, opens_s: int) -> str:
    return f"{digest('exam key', key.encode(errors='replace')).hex()[:DIGEST_LETTERS]}_{opens_s}"


def find_opening_s(code: str) -> int | None:
    """Return when the results of a code open; None if it has no time."""
    timed = TIMED_CODE.fullmatch(code)
    return int(timed[1]) if timed else None


def is_key(key: str, code: str) -> bool:
    """Return whether a code was made with this key."""
    opens_s = find_opening_s(code)
    return opens_s is not None and _write_code(key, opens_s) == code


def is_locked(code: str) -> bool:
    """Return whether the results of a code are not open yet."""
    opens_s = find_opening_s(code)
    return opens_s is not None and CLOCK.read_s() < opens_s


def describe_opening(code: str) -> str:
    """Return when the results of a code open, in local time; empty if it has no time."""
    opens_s = find_opening_s(code)
    if opens_s is None:
        return ""
    local = datetime.fromtimestamp(opens_s).astimezone()
    return f"{local.day} {local:%B %Y} at {local:%H:%M}"
