"""Searches for hashes that begin alike, and the work in a branch of headers. The texts tried are `TEXT1`, `TEXT2`, …"""

from functools import lru_cache
from itertools import count, takewhile
from math import pi, sqrt
from typing import Final, NamedTuple

from app.course.playgrounds.playground import hash_text
from app.course.probe import Probe
from chain.errors import InvalidInput

MAX_PAIR_DIGITS: Final = 6
MAX_MATCH_DIGITS: Final = 3
LEAST_ZEROS: Final = 8
MISSED: Final = "!"


class Header(NamedTuple):
    """A header, by the zeros that its target asks for."""

    zeros: int
    is_met: bool

    @property
    def work(self) -> int:
        """The tries that its target takes, as a multiple of those for Bitcoin's easiest one."""
        return int(16 ** (self.zeros - LEAST_ZEROS))


@lru_cache(maxsize=128)
def find_pair(text: str, digits: int) -> tuple[int, int]:
    """Return the numbers of the first two texts whose hashes begin alike. Raises InvalidInput."""
    if not 1 <= digits <= MAX_PAIR_DIGITS:
        raise InvalidInput("digits", digits, between=(1, MAX_PAIR_DIGITS))
    seen: dict[str, int] = {}
    firsts = ((seen.setdefault(_begin(f"{text}{number}", digits), number), number) for number in count(1))
    return next((first, number) for first, number in firsts if first != number)


@lru_cache(maxsize=16)
def find_match(text: str, given: str, digits: int) -> int:
    """Return the number of the first text whose hash begins like that of a given one. Raises InvalidInput."""
    if not 1 <= digits <= MAX_MATCH_DIGITS:
        raise InvalidInput("digits", digits, between=(1, MAX_MATCH_DIGITS))
    wanted = _begin(given, digits)
    return next(number for number in count(1) if _begin(f"{text}{number}", digits) == wanted)


def _begin(text: str, digits: int) -> str:
    return hash_text(text).hex()[:digits]


def read_headers(branch: str) -> list[Header]:
    """Return the headers in a text such as ``8 9 10!``, where the last misses its target. Raises InvalidInput."""
    words = branch.split()
    if not all(word.removesuffix(MISSED) in ("8", "9", "10") for word in words):
        raise InvalidInput("branch", branch, f"the numbers 8 to 10, each perhaps with {MISSED}")
    return [Header(int(word.removesuffix(MISSED)), not word.endswith(MISSED)) for word in words]


def list_valid(headers: list[Header]) -> list[Header]:
    """Return the headers before the first that misses its target."""
    return list(takewhile(lambda header: header.is_met, headers))


def measure_tries_to_pair(_: Probe, text: str, digits: int) -> int:
    """Return how many texts it takes until the hashes of any two begin with the same digits."""
    return find_pair(str(text), int(digits))[1]


def measure_tries_to_match(_: Probe, text: str, given: str, digits: int) -> int:
    """Return how many texts it takes until a hash begins with the same digits as that of a given text."""
    return find_match(str(text), str(given), int(digits))


def measure_usual_tries_to_pair(_: Probe, digits: int) -> int:
    """Return how many tries such a pair takes on average: the root of π/2 times the number of beginnings."""
    return round(sqrt(pi / 2 * 16 ** min(int(digits), 64)))


def measure_branch_work(_: Probe, branch: str) -> int:
    """Return the work in the valid part of a branch such as `8 9 10!`. A header with eight zeros counts as 1."""
    return sum(header.work for header in list_valid(read_headers(str(branch))))
