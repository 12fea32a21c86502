"""The state that a call has read has the value of the current step."""

import pytest

from app.run.contracts.state_reads import list_reads
from chain.contracts.evm.host import Account, Context, MemoryHost
from chain.contracts.evm.message import Message
from chain.contracts.tracer import trace_message

OUTER = b"\x11" * 20
INNER = b"\x22" * 20
WRITE_AND_READ = "60095f55" + "5f5450"  # slot 0 becomes 9, and is read
DELEGATE = f"5f5f5f5f73{INNER.hex()}5af450"


def trace_call(outer, inner="", gas=500_000):
    codes = {OUTER: bytes.fromhex(outer), INNER: bytes.fromhex(inner)}
    host = MemoryHost(dict.fromkeys(codes, Account(1, 0)), codes, {OUTER: {0: 7}})
    return trace_message(host, Context(), Message(b"\x33" * 20, OUTER, gas))


def list_changes(trace):
    """Return what is listed, each time that this changes."""
    listed = [[read.value for read in list_reads(trace, step)] for step in range(len(trace))]
    return [values for step, values in enumerate(listed) if not step or values != listed[step - 1]]


def test_a_slot_appears_when_it_is_read_and_follows_writes():
    assert list_changes(trace_call("5f5450" + WRITE_AND_READ + "00")) == [[], [7], [9]]


@pytest.mark.parametrize(("ending", "expected"), [("00", [[], [9]]), ("5f5ffd", [[], [9], [7]])])
def test_a_failed_call_takes_its_writes_back(ending, expected):
    assert list_changes(trace_call(DELEGATE + "00", WRITE_AND_READ + ending)) == expected


def test_a_read_that_fails_is_not_listed():
    assert not trace_call(DELEGATE + "00", "54").reads
