"""Scheduled payments: stored in a file, due at a time or height, and sent once."""

from pathlib import Path

import pytest

from app.views.wallet.scheduled_payments import SCHEDULE_FILE, Schedule
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer
from chain.units import COIN, MINUTE, Address

MAYA = Address(bytes(20))
OMAR = Address(bytes(range(20)))
RENT = (Transfer(OMAR, 5 * COIN, "rent"),)


@pytest.fixture
def schedule(tmp_path: Path) -> Schedule:
    return Schedule(tmp_path / SCHEDULE_FILE)


def test_scheduled_payments_persist_and_are_sorted_by_due_time(schedule: Schedule, tmp_path: Path) -> None:
    schedule.add("aa", MAYA, RENT, "normal", None, 30)
    schedule.add("aa", MAYA, RENT, "fast", 9 * MINUTE, None)
    schedule.add("aa", MAYA, RENT, "slow", 2 * MINUTE, None)
    schedule.add("bb", MAYA, RENT, "slow", 1, None)
    schedule.add("aa", OMAR, RENT, "slow", 1, None)
    entries = Schedule(tmp_path / SCHEDULE_FILE).get_entries("aa", [MAYA])
    assert [(entry.at_us, entry.height) for entry in entries] == [(2 * MINUTE, None), (9 * MINUTE, None), (None, 30)]
    assert entries[0].payments == RENT


def test_a_payment_is_due_from_its_scheduled_time(schedule: Schedule) -> None:
    at_time = schedule.add("aa", MAYA, RENT, "slow", 100, None)
    at_height = schedule.add("aa", MAYA, RENT, "slow", None, 7)
    assert [at_time.is_due(now_us, 0) for now_us in (99, 100, 101)] == [False, True, True]
    assert [at_height.is_due(10**9, height) for height in (6, 7, 8)] == [False, True, True]


def test_only_one_of_two_processes_sends_a_payment(schedule: Schedule, tmp_path: Path) -> None:
    entry = schedule.add("aa", MAYA, RENT, "slow", 100, None)
    other = Schedule(tmp_path / SCHEDULE_FILE)
    assert other.remove(entry)
    assert not schedule.remove(entry)
    assert schedule.entries == ()


def test_rejects_a_payment_that_could_never_be_sent(schedule: Schedule) -> None:
    with pytest.raises(InvalidInput, match="either a time or a height"):
        schedule.add("aa", MAYA, RENT, "slow", 1, 1)
    with pytest.raises(InvalidInput, match="slow, normal, fast"):
        schedule.add("aa", MAYA, RENT, "free", 1, None)
    assert schedule.entries == ()


def test_reports_a_corrupt_payment_and_keeps_the_others(tmp_path: Path) -> None:
    broken = '{"chainroom":{"1":{"kind":"schedule","format":1}},"payments":{"1":{"fee":"slow"}}}'
    (tmp_path / SCHEDULE_FILE).write_text(broken)
    notices: list[str] = []
    schedule = Schedule(tmp_path / SCHEDULE_FILE, notices.append)
    assert schedule.entries == ()
    assert "cannot be read" in notices[0]
    assert schedule.add("aa", MAYA, RENT, "slow", 1, None) in schedule.entries
