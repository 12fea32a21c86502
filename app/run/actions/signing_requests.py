"""The requests of the challenge “sign or reject?”. The seed decides their order and amounts, and which are honest."""

from functools import cache, lru_cache
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from chain.errors import InvalidInput
from chain.randomness import draw_below, draw_bytes

SITUATIONS: Final = Path(__file__).with_suffix(".toml")
MIN_AMOUNT: Final = 11
AMOUNTS: Final = 19


class Situation(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What the learner wants to do, with an action that does it and one that doesn't."""

    story: str
    honest: str
    fraud: str
    flaw: str
    aim: str = ""
    """The story without its address, for a figure, which puts that address above the request's."""
    source: str = ""
    """Where the learner has that address from."""
    account: str = ""
    """Whose it is."""
    theft: str = ""
    """What somebody does with a fraudulent approval."""


class SigningRequest(NamedTuple):
    """An action that the learner is asked to sign."""

    story: str
    action: str
    flaw: str
    """What gives a fraud away; empty for an honest request."""
    aim: str
    source: str
    account: str
    theft: str
    """Empty unless it is a fraud that takes a second transaction."""


@cache
def _read_situations() -> tuple[Situation, ...]:
    return msgspec.toml.decode(SITUATIONS.read_bytes(), type=dict[str, tuple[Situation, ...]])["situation"]


@lru_cache(maxsize=8)
def draw_requests(seed: int) -> tuple[SigningRequest, ...]:
    """Return a request for each situation. Four to six of the ten are frauds."""
    situations = _read_situations()
    frauds = _shuffle(seed, "frauds", len(situations))[: 4 + draw_below(seed, 3, "lesson", "fraud count")]
    requests = []
    for index in _shuffle(seed, "requests", len(situations)):
        situation = situations[index]
        amount = str(MIN_AMOUNT + draw_below(seed, AMOUNTS, "lesson", "amount", index))
        request = _build_request(situation, is_fraud=index in frauds)
        requests.append(SigningRequest(*(text.replace("{amount}", amount) for text in request)))
    return tuple(requests)


def _build_request(situation: Situation, *, is_fraud: bool) -> SigningRequest:
    return SigningRequest(
        story=situation.story,
        action=situation.fraud if is_fraud else situation.honest,
        flaw=situation.flaw if is_fraud else "",
        aim=situation.aim or situation.story,
        source=situation.source,
        account=situation.account,
        theft=situation.theft if is_fraud else "",
    )


def get_request(seed: int, number: int) -> SigningRequest:
    """Return a request by its number, from 1. Raises InvalidInput."""
    requests = draw_requests(seed)
    if not 1 <= number <= len(requests):
        raise InvalidInput("request", number, between=(1, len(requests)))
    return requests[number - 1]


def _shuffle(seed: int, label: str, count: int) -> list[int]:
    return sorted(range(count), key=lambda index: draw_bytes(seed, 8, "lesson", label, index))
