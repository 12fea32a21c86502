"""Lets the students of a small class mine by tapping."""

from collections import Counter

from app.server.classroom.race import TAPS_PER_S
from tests.helpers.class_client import SmallClass

NAMES = ("Ana", "Ben", "Chen", "Dara")


async def race(room: SmallClass, names: tuple[str, ...], blocks: int) -> Counter[str]:
    """Let students tap as fast as counts until they have found some blocks. Return who has found how many."""
    wins = Counter[str]()
    while wins.total() < blocks:
        room.wait(2)
        for name in names:
            wins[name] += (await room.do(name, "POST", "/class/me/taps", count=2 * TAPS_PER_S))["has_won"]
    return wins
