"""Times as they are typed into the form of a call."""

import re

import pytest

from app.run.contracts.times import advise_on_time, find_time_hint, parse_later, read_timestamp
from chain.contracts.evm import Account, Context, MemoryHost, Message, execute_message
from chain.contracts.evm.message import Result
from chain.contracts.tracer import trace_message
from chain.errors import InvalidInput
from chain.units import Address

NOW_S = 1_767_225_600
DAY_S = 86_400


@pytest.mark.parametrize(
    ("text", "later_s"),
    [
        ("", 0),
        ("now", 0),
        ("3 days", 3 * DAY_S),
        ("In 1 day", DAY_S),
        ("+1h30m", 5_400),
        ("block.timestamp + 7 days + 1", 7 * DAY_S + 1),
        ("1 767 225 660", 60),
    ],
)
def test_reads_a_later_time(text, later_s):
    assert parse_later(text, NOW_S) == later_s


@pytest.mark.parametrize("text", ["soon", "-3 days", "3 ether", "now +", "60", "99999999 weeks", "9" * 5_000, "²"])
def test_refuses_what_is_no_later_time(text):
    with pytest.raises(InvalidInput, match="such as 3 days"):
        parse_later(text, NOW_S)


def test_an_argument_counts_from_now_only_if_it_says_so():
    assert read_timestamp("now + 2 minutes", NOW_S) == NOW_S + 120
    assert read_timestamp("2 minutes", NOW_S) is None


@pytest.mark.parametrize(
    ("name", "hint"),
    [
        ("_saleDurationInSeconds", "3600, 30 minutes or 7 days"),
        ("biddingTime", "3600, 30 minutes or 7 days"),
        ("_unlockTime", "now + 7 days; now=5"),
        ("durationInDays", "a number of days"),
        ("deadlineBlock", ""),
        ("endIndex", ""),
    ],
)
def test_the_hint_follows_the_name(name, hint):
    assert find_time_hint(name, 5) == hint


@pytest.mark.parametrize(
    ("opens_s", "closes_s", "advice"),
    [
        (3 * 86_400 - 5, 10**12, "in 3 days;"),
        (2_000 * 86_400, 10**12, "in 2 000 days;"),
        (100_000, 100_010, "in 100 000 seconds;"),
        (0, 5, "clear “when”"),
        (0, 0, ""),
    ],
)
def test_suggests_only_a_time_at_which_the_call_succeeds(opens_s: int, closes_s: int, advice: str) -> None:
    host = MemoryHost()
    contract = Address(b"\x0c" * 20)
    # It reverts in one place before it opens, and in another once it has closed.
    code = f"65{opens_s:012x}4210601b57" + f"4265{closes_s:012x}11601f57" + "5f5ffd" + "5b5f5ffd" + "5b00"
    host.set_code(contract, bytes.fromhex(code))
    host.set_account(contract, Account(1, 0))
    message = Message(Address(b"\x0a" * 20), contract, 100_000, 0, b"")

    def run_later(later_s: int) -> Result:
        return execute_message(host, Context(time_s=later_s), message, write=False)

    text = advise_on_time(trace_message(host, Context(time_s=6), message), run_later)
    assert advice in text
    assert bool(text) == bool(advice)
    for typed in re.findall("enter (.+) under", text):
        assert run_later(parse_later(typed, 0)).success
