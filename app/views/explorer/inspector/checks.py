"""The result of checking one thing about real data."""

from collections.abc import Callable, Iterable
from enum import StrEnum
from typing import NamedTuple


class CheckOutcome(StrEnum):
    """What a check has found. What can't be checked is never called valid."""

    OK = "ok"
    FAILED = "failed"
    UNKNOWN = "not checked"


class DataCheck(NamedTuple):
    """A check, its finding, and a sentence about it."""

    name: str
    finding: CheckOutcome
    text: str
    valid_until: str = ""
    """The later rule that makes it fail, if honest data of an earlier day fails in this way."""


def build_check(name: str, *, holds: bool, good: str, bad: str) -> DataCheck:
    """Return a check with the sentence that fits its finding."""
    return DataCheck(name, CheckOutcome.OK, good) if holds else DataCheck(name, CheckOutcome.FAILED, bad)


def skip_check(name: str, text: str) -> DataCheck:
    """Return a check that can't be made."""
    return DataCheck(name, CheckOutcome.UNKNOWN, text)


def build_outdated(name: str, rule: str, problem: str) -> DataCheck:
    """Return a check that fails only by a later rule."""
    return DataCheck(name, CheckOutcome.FAILED, f"Valid until {rule}, but not today: {problem}.", rule)


def try_check(name: str, verify: Callable[[], object], good: str) -> DataCheck:
    """Return the check that one of btclib's assertions makes."""
    try:
        verify()
    except (ValueError, TypeError) as error:
        return DataCheck(name, CheckOutcome.FAILED, f"It breaks a rule: {error}.")
    return DataCheck(name, CheckOutcome.OK, good)


def list_failed(checks: Iterable[DataCheck]) -> list[DataCheck]:
    """Return the checks that have failed."""
    return [check for check in checks if check.finding is CheckOutcome.FAILED]
