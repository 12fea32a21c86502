"""Budgets of work, for runs that come from other people: a small file can ask for years of computing.

Work is counted and not timed, so a file gets the same verdict on every computer. The engine calls ``spend`` where its
effort depends on the input. Outside ``limit_work``, that does nothing, and no result ever depends on it.

A unit is about a microsecond on a laptop. The prices are rough: they only have to grow as the effort does.

Long work is a ``Job``, which is done in slices. Between them, a front end shows the progress and may cancel it.
"""

from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final, cast

from chain.errors import TooMuchWork

type Job[T] = Generator[float, None, T]
"""Yields the share of its work that is done after each slice, and returns its result."""
WORK_PER_S: Final = 1_000_000
UNLIMITED: Final = 2**63
EVENT_WORK: Final = 20
COMMAND_WORK: Final = 500
KEY_WORK: Final = 100
"""Deriving an account's key."""
TRANSACTION_WORK: Final = 150
PENDING_WORK: Final = 5
"""Looking at a transaction in a mempool."""
LINK_WORK: Final = 10
"""Building a link of the network."""
FLIGHT_WORK: Final = 200
"""Computing how an item spreads, besides a unit for each link."""
GAS_PER_WORK: Final = 5
OVERDRAFT_WORK: Final = 30_000_000 // GAS_PER_WORK
"""A message may always ask for the gas of a usual block, since most use little of it."""


class Budget:
    """The work that has been done inside a ``limit_work``."""

    __slots__ = ("limit", "outer", "spent")

    def __init__(self, limit: int, outer: Budget | None) -> None:
        self.limit = limit
        self.outer = outer
        self.spent = 0


class _Exhausted(BaseException):
    """Passes all handlers on its way out, so that none takes it for a refused command or a bug."""

    def __init__(self, budget: Budget) -> None:
        self.budget = budget


_budget: Final = ContextVar[Budget | None]("budget", default=None)


@contextmanager
def limit_work(limit: int, refusal: str, *, is_separate: bool = False) -> Iterator[Budget]:
    """Raise TooMuchWork with ``refusal`` if the block needs more. A run that it was advancing is then unusable.

    The work also counts for the limits around this one, unless it ``is_separate``. That is for results that are cached,
    which would otherwise cost only the first file that asks for them. A separate limit allows at least as much as the
    one around it, or everything if there is none, and is refused in that one's words.
    """
    outer = _budget.get()
    budget = Budget(limit, outer)
    if is_separate:
        budget = Budget(max(limit, outer.limit) if outer else UNLIMITED, None)
    token = _budget.set(budget)
    try:
        yield budget
    except _Exhausted as exhausted:
        if exhausted.budget is not budget:
            raise
        if is_separate and outer is not None:
            raise _Exhausted(outer) from None
        raise TooMuchWork(refusal) from None
    finally:
        _budget.reset(token)


def limit_job[T](job: Job[T], limit: int, refusal: str) -> Job[T]:
    """Do a job, and raise TooMuchWork if all its slices need more. What happens between them is not counted."""
    while True:
        with limit_work(limit, refusal) as budget:
            try:
                share = next(job)
            except StopIteration as end:
                return cast("T", end.value)
        limit -= budget.spent
        yield share


def scale_job[T](job: Job[T], first: float, last: float) -> Job[T]:
    """Do a job that is the part of a larger one between two shares."""
    while True:
        try:
            share = next(job)
        except StopIteration as end:
            return cast("T", end.value)
        yield first + (last - first) * share


def finish[T](job: Job[T], report: Callable[[float], object] = lambda _: None) -> T:
    """Do all of a job, and return its result. ``report`` is told each share, and may raise an exception to cancel."""
    while True:
        try:
            share = next(job)
        except StopIteration as end:
            return cast("T", end.value)
        report(share)


def spend(work: int) -> None:
    """Count work, if possible before it is done."""
    budget = _budget.get()
    while budget is not None:
        budget.spent += work
        if budget.spent > budget.limit:
            raise _Exhausted(budget)
        budget = budget.outer


def check_affordable(work: int) -> None:
    """Stop before a task whose cost is only known afterwards, if its worst case is far more than is left."""
    excess = max(0, work - OVERDRAFT_WORK)
    spend(excess)
    spend(-excess)


def is_limited() -> bool:
    """Return whether work is being counted, for loops that can't afford a call in each round."""
    return _budget.get() is not None
