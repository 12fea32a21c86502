"""Times in the form of a call: arguments that are times, trying a call at a later time, and when it would succeed."""

import re
from collections.abc import Callable
from dataclasses import replace
from decimal import Decimal
from typing import Final

from app.base.formatting import format_count, format_span, plural
from app.base.text import clean
from app.run.contracts.values import TIME_UNITS
from chain.contracts.evm.host import Context
from chain.contracts.evm.message import Result
from chain.contracts.tracer import NUMBER, TIMESTAMP, Trace
from chain.errors import InvalidInput
from chain.simulation.world import World
from chain.units import SECOND, parse_span

MAX_LATER_S: Final = 1_000 * 365 * TIME_UNITS["day"]
MAX_SEARCHED_STEPS: Final = 50_000
"""Searching for a time executes a call about 35 times for each phase, so it is left out for longer calls."""
_MAX_PHASES: Final = 4
_NOW: Final = re.compile(r"(?:now|block\.timestamp) *(?:\+(.+))?")
_TERM: Final = re.compile(rf"(\d{{1,20}}(?:\.\d{{1,9}})?)(?:({'|'.join(TIME_UNITS)})s?)?", re.ASCII)
_WORD: Final = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])")
_COUNTED: Final = ("minutes", "hours", "days", "weeks", "months", "years", "blocks")
"""Words in an argument's name that say that it doesn't count seconds."""
_TIMES: Final = frozenset({"time", "seconds", "duration", "period", "delay", "interval", "timeout"})
_MOMENTS: Final = frozenset({"deadline", "timestamp", "expiry", "expires", "expiration", "until"})
_EVENTS: Final = frozenset({"start", "end", "ready", "unlock", "release", "opening", "closing"})
"""Words that make a time a moment: ``unlockTime`` is one, and ``biddingTime`` a duration."""


def find_time_hint(name: str, now_s: int) -> str:
    """Return the placeholder for an argument whose name says that it is a time; empty for any other."""
    words = {word.lower() for word in _WORD.findall(name)}
    is_time = name.endswith("_s") or bool(words & _TIMES)
    if unit := next((unit for unit in _COUNTED if unit in words), ""):
        return f"a number of {unit}"
    if "block" in words:
        return ""
    if words & _MOMENTS or (is_time and words & _EVENTS):
        return f"now + 7 days; now={now_s}"
    return "3600, 30 minutes or 7 days" if is_time else ""


def _parse_seconds(text: str) -> int:
    """Parse a sum such as ``7 days + 1`` or ``1h30m``. Raises InvalidInput."""
    total_s = 0
    text = re.sub(r"mins?\b", "m", text)  # as screens write minutes
    for term in text.replace(" ", "").replace("_", "").split("+"):
        found = _TERM.fullmatch(term)
        total_s += int(Decimal(found[1]) * TIME_UNITS[found[2] or "second"]) if found else parse_span(term) // SECOND
    return total_s


def read_timestamp(text: str, now_s: int) -> int | None:
    """Return the timestamp that ``now`` or ``now + 7 days`` means; None for any other text."""
    found = _NOW.fullmatch(text.strip().lower())
    try:
        return None if found is None else now_s + _parse_seconds(found[1] or "0")
    except InvalidInput:
        return None


def parse_later(text: str, now_s: int) -> int:
    """Return the seconds until a time: ``3 days``, ``now + 3 days`` or a timestamp. Raises InvalidInput."""
    typed = text.strip().lower()
    then_s: int | None
    if re.fullmatch(r"[0-9][0-9 _]{0,30}", typed):
        then_s = int(re.sub("[ _]", "", typed))
    elif _NOW.match(typed):
        then_s = read_timestamp(typed, now_s)
    else:
        span = typed.removeprefix("in ").removeprefix("+") or "0"
        then_s = read_timestamp(f"now + {span}", now_s)
    if then_s is None or not 0 <= then_s - now_s <= MAX_LATER_S:
        allowed = f"a span such as 3 days or 90 minutes, up to 1000 years, or a timestamp from {now_s} on"
        sentence = (
            f"Under “when”, enter a duration of up to 1000 years, such as 3 days or 90 minutes, "
            f"or a timestamp of {now_s} or later."
        )
        raise InvalidInput("when", clean(text, 60), allowed, sentence=sentence)
    return then_s - now_s


def advise_on_time(trace: Trace, run_later: Callable[[int], Result]) -> str:
    """Return when a failed call would succeed; empty if no such time is found. ``run_later`` counts from now."""
    if len(trace) > MAX_SEARCHED_STEPS or not any(read.opcode in (TIMESTAMP, NUMBER) for read in trace.reads):
        return ""
    later_s = _find_first_success(run_later)
    if later_s is None:
        return ""
    if not later_s:
        return "What to do: clear “when”. The call would succeed now."
    span = _round_up(later_s, run_later)
    return f"What to do: wait. The call would succeed in {span}; to try that, enter {span} under “when”."


def _find_first_success(run_later: Callable[[int], Result]) -> int | None:
    """Go from each phase of a contract to the next. Within one, a call fails in the same way and with the same gas."""

    def observe(later_s: int) -> object:
        result = run_later(later_s)
        return result.success, result.gas_used, len(result.output)

    start_s = 0
    for _ in range(_MAX_PHASES):
        if run_later(start_s).success:
            return start_s
        phase = observe(start_s)
        if observe(MAX_LATER_S) == phase:
            break
        start_s = _find_change(observe, start_s)
    return None


def _find_change(observe: Callable[[int], object], start_s: int) -> int:
    """Return the first time at which something differs from what it is at the start."""
    first = observe(start_s)
    same_s = start_s
    other_s = MAX_LATER_S
    while same_s + 1 < other_s:  # a browser's ``bisect`` counts only to 2³¹
        middle_s = (same_s + other_s) // 2
        if observe(middle_s) == first:
            same_s = middle_s
        else:
            other_s = middle_s
    return other_s


def _round_up(later_s: int, run_later: Callable[[int], Result]) -> str:
    """Return a span in the largest unit with which the call still succeeds."""
    for unit in "day", "hour", "minute":
        count = -(-later_s // TIME_UNITS[unit])
        if count > 1 and run_later(count * TIME_UNITS[unit]).success:
            return plural(count, unit)
    return plural(later_s, "second")


def postpone(context: Context, later_s: int, world: World) -> Context:
    """Return the context of a later block, as if empty blocks had come at the protocol's pace until then."""
    blocks = later_s * SECOND // max(1, world.consensus.rules.interval_us)
    return replace(context, time_s=context.time_s + later_s, number=context.number + blocks)


def describe_later(context: Context, later_s: int) -> str:
    """Return when a postponed call ran."""
    days, rest_s = divmod(later_s, TIME_UNITS["day"])
    span = format_span(later_s * SECOND) if rest_s else plural(days, "day")
    return f"In {span}: timestamp {format_count(context.time_s)}, block #{context.number}"
