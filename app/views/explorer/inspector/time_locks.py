"""A transaction's lock time, and the waits that its inputs' sequence numbers demand (BIP 68)."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

from btclib.script.engine import ScriptFlag
from btclib.tx import Tx
from btclib.tx.limits import (
    LOCKTIME_THRESHOLD,
    SEQUENCE_FINAL,
    SEQUENCE_LOCKTIME_DISABLE_FLAG,
    SEQUENCE_LOCKTIME_GRANULARITY,
    SEQUENCE_LOCKTIME_MASK,
    SEQUENCE_LOCKTIME_TYPE_FLAG,
)

from app.base.formatting import plural
from app.views.explorer.inspector.checks import CheckOutcome, DataCheck, build_check, skip_check
from app.views.explorer.inspector.rules import Rules


def describe_lock_time(lock_time: int) -> str:
    """Return a lock time of up to 32 bits as a block or a date."""
    if lock_time < LOCKTIME_THRESHOLD:
        return f"block {lock_time}"
    return f"{datetime(1970, 1, 1, tzinfo=UTC) + timedelta(seconds=lock_time):%Y-%m-%d %H:%M:%S} UTC"


def describe_wait(sequence: int) -> str:
    """Return the relative lock time in a sequence number."""
    count = sequence & SEQUENCE_LOCKTIME_MASK
    if sequence & SEQUENCE_LOCKTIME_TYPE_FLAG:
        return plural(count << SEQUENCE_LOCKTIME_GRANULARITY, "second")
    return plural(count, "block")


def iter_lock_checks(transaction: Tx, rules: Rules) -> Iterator[DataCheck]:
    """Yield a check for each kind of time lock that a transaction has."""
    if transaction.lock_time:
        yield _check_lock_time(transaction, rules.height)
    if transaction.version < 2 or transaction.is_coinbase or ScriptFlag.CHECKSEQUENCEVERIFY not in rules.flags:
        return
    waits = [
        f"input {index} has waited {describe_wait(spending.sequence)}"
        for index, spending in enumerate(transaction.vin)
        if spending.sequence & SEQUENCE_LOCKTIME_MASK and not spending.sequence & SEQUENCE_LOCKTIME_DISABLE_FLAG
    ]
    if waits:
        others = f" The same goes for {plural(len(waits) - 1, 'other input')}." if waits[1:] else ""
        yield skip_check("relative lock time", f"The chain is needed to check whether {waits[0]}.{others}")


def _check_lock_time(transaction: Tx, height: int | None) -> DataCheck:
    if all(spending.sequence == SEQUENCE_FINAL for spending in transaction.vin):
        return DataCheck("lock time", CheckOutcome.OK, "It has no effect, since every input's sequence is final.")
    demand = f"It can be mined only after {describe_lock_time(transaction.lock_time)}"
    if height is None or transaction.lock_time >= LOCKTIME_THRESHOLD:
        return skip_check("lock time", f"{demand}.")
    return build_check(
        "lock time",
        holds=transaction.lock_time < height,
        good=f"{demand}, and is in block {height}.",
        bad=f"{demand}, but is in block {height}.",
    )
