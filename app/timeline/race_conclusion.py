"""The conclusion of a race: the first thing in which two setups treat a payment differently.

That is whether they undo it, and otherwise when it becomes final. Sentences are in the present tense, which also suits
a forecast.
"""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from app.base.formatting import format_span
from app.run.futures.payment_comparison import PaymentCourse, PaymentKey, RunCourse
from chain.consensus.base import Finality, Setup
from chain.units import HOUR, MINUTE, NEVER, SECOND

DEPTH_CAVEAT: Final = "Sooner isn't safer: finality by depth can still be undone."
OTHER_CAVEAT: Final = "Sooner doesn't mean safer: the two define “final” differently."
_ON_CHAIN: Final = ("confirmed", "final", "failed")
_TIMES: Final = {1: "once", 2: "twice"}


class Conclusion(NamedTuple):
    """What differs between two runs, and what must not be read into it."""

    text: str
    caveat: str = ""


class _Finisher(NamedTuple):
    """A protocol that makes the payment final for the whole network."""

    name: str
    course: PaymentCourse
    consensus: Setup[Any]

    @property
    def wait_us(self) -> int:
        return self.course.final_us - self.course.sent_us


def is_finished(course: PaymentCourse) -> bool:
    """Return whether a payment ends up final, and not just in a part of the network."""
    return course.final_us < NEVER and course.state in _ON_CHAIN and not course.is_one_sided


def conclude(runs: Sequence[RunCourse], names: Sequence[str], key: PaymentKey, subject: str) -> Conclusion:
    """Compare what two runs do to a payment. ``subject`` names it: ``your payment to Mei``."""
    courses = [run.payments.get(key) for run in runs]
    sent = [course for course in courses if course is not None]
    finishers = [
        _Finisher(name, course, run.ahead.world.consensus)
        for name, course, run in zip(names, courses, runs, strict=True)
        if course is not None and is_finished(course)
    ]
    fails_in_one = sum(course is not None and course.state == "failed" for course in courses) == 1
    if len(finishers) == len(runs) and not (fails_in_one or _is_sooner_unclear(*finishers)):
        clause, caveat = _compare_finishers(finishers, subject)
    else:
        is_in_both = len(sent) == len(runs)
        clause = _describe_both(names, sent, subject) if is_in_both else _describe_one(names, courses, subject)
        caveat = ""
    return Conclusion(clause + _describe_forecast(runs, sent), caveat)


def _describe_forecast(runs: Sequence[RunCourse], courses: Sequence[PaymentCourse]) -> str:
    """Return the end of the sentence, which says whether it is a forecast, and how far an open one has looked."""
    followed = format_span(runs[0].ahead.now_us - min(course.sent_us for course in courses))
    if any(run.is_cut_short for run in runs):
        return f". The forecast ends after {followed}, while the fault is still active."
    if any(map(_is_open, courses)):
        return f". The forecast ends after {followed}."
    now_us = min(run.now_us for run in runs)
    return " (forecast)." if any(course.turns[-1].at_us > now_us for course in courses) else "."


def _is_open(course: PaymentCourse) -> bool:
    return course.turns[-1].stage not in ("final", "dropped")


def _is_sooner_unclear(one: _Finisher, other: _Finisher) -> bool:
    """Return whether the payment with the shorter wait is final later, because it was sent later."""
    return (one.course.final_us < other.course.final_us) != (one.wait_us < other.wait_us)


def _compare_finishers(finishers: Sequence[_Finisher], subject: str) -> Conclusion:
    undoers = [finisher for finisher in finishers if finisher.course.is_undone]
    keepers = [finisher for finisher in finishers if not finisher.course.is_undone]
    if undoers and keepers:
        return Conclusion(_contrast_undoing(undoers[0], keepers[0], subject))
    shared = f"Both undo {subject}" if undoers else f"Neither undoes {subject}"
    winner, loser = sorted(finishers, key=lambda finisher: finisher.wait_us)
    lead_us = _round_as_shown(loser.wait_us) - _round_as_shown(winner.wait_us)
    if not lead_us:
        return Conclusion(f"{shared}, and both make it final after {format_span(winner.wait_us)}")
    text = f"{shared}; {winner.name} makes it final {format_span(lead_us)} sooner"
    if winner.consensus.rules.finality is Finality.DEPTH:
        return Conclusion(text, DEPTH_CAVEAT)
    return Conclusion(text, "" if winner.consensus.name == loser.consensus.name else OTHER_CAVEAT)


def _contrast_undoing(undoer: _Finisher, keeper: _Finisher, subject: str) -> str:
    count = sum(turn.stage == "undone" for turn in undoer.course.turns)
    times = _TIMES.get(count, f"{count} times")
    does_wait = keeper.course.turns[1].at_us > undoer.course.turns[1].at_us
    instead = "makes it wait, but never undoes it" if does_wait else "never does"
    return f"{undoer.name} undoes {subject} {times}; {keeper.name} {instead}"


def _round_as_shown(span_us: int) -> int:
    """Return the span that ``format_span`` shows, so that a difference agrees with the two times on the screen."""
    if span_us < SECOND:
        return span_us - span_us % (SECOND // 1000)
    if span_us < MINUTE:
        return round(span_us, -5)
    return span_us - span_us % (SECOND if span_us < HOUR else MINUTE)


def _describe_one(names: Sequence[str], courses: Sequence[PaymentCourse | None], subject: str) -> str:
    """Tell the outcome in the only run that has a payment. Its absence says nothing about the other's setup."""
    [(name, course)] = [(name, course) for name, course in zip(names, courses, strict=True) if course is not None]
    outcome = _describe_outcome(course, "it", is_contrasted=False)
    return f"{subject[0].upper()}{subject[1:]} was sent only in {name}, which {outcome}"


def _describe_both(names: Sequence[str], courses: Sequence[PaymentCourse], subject: str) -> str:
    """Tell each run's outcome, since they can't be compared by one number."""
    is_contrasted = any(course.is_undone for course in courses)
    first = _describe_outcome(courses[0], subject, is_contrasted=is_contrasted)
    second = _describe_outcome(courses[1], "it", is_contrasted=is_contrasted)
    lead = "Neither is finished: " if all(map(_is_open, courses)) else ""
    return f"{lead}{names[0]} {first}; {names[1]} {second}"


def _describe_outcome(course: PaymentCourse, what: str, *, is_contrasted: bool) -> str:
    """Return what a protocol does to a payment. ``is_contrasted`` says that one of the two undoes it."""
    last = course.turns[-1]
    included = next((turn for turn in course.turns if turn.stage in ("in a block", "final")), None)
    is_canonical = course.state in _ON_CHAIN
    if included is None:
        return _describe_exclusion(course, what)
    wait = format_span(included.at_us - course.sent_us)
    paid = f"puts {what} in a block after {wait}"
    if course.state == "failed" and not course.is_undone:
        return f"{paid}, where it fails"
    if course.is_undone:
        return f"{paid} but undoes it{_describe_return(course)}"
    finished = f"makes {what} final after {format_span(last.at_us - course.sent_us)}"
    if not is_canonical:
        done = f"{finished}," if last.stage == "final" else paid
        return f"{done} but only on the sending node's own branch"
    if last.stage == "final" and course.is_one_sided:
        return f"{finished}, but not for all nodes"
    if last.stage == "final" and is_contrasted:
        return f"makes {what} wait {wait} but never undoes it"
    if last.stage == "final":
        return finished
    if course.state == "final":
        return f"{paid} but makes it final only for other nodes"
    return f"{paid} but doesn't make it final"


def _describe_exclusion(course: PaymentCourse, what: str) -> str:
    """Return what becomes of a payment that its node never sees in a block."""
    if course.state in _ON_CHAIN:
        return f"puts {what} in a block, but not in the sending node's chain"
    if course.lacks_coins:
        return f"refuses {what} for insufficient funds"
    if course.state == "replaced":
        return f"replaces {what} with one that has the same nonce"
    if course.turns[-1].stage == "dropped":
        return f"refuses {what}" if course.state == "refused" else f"drops {what} before any block includes it"
    return f"leaves {what} waiting"


def _describe_return(course: PaymentCourse) -> str:
    """Return what becomes of a payment after it has been undone."""
    stage = course.turns[-1].stage
    if stage not in ("in a block again", "final"):
        return " for good" if stage == "dropped" else ""
    if course.state not in _ON_CHAIN:
        return ", then has it only on the sending node's own branch"
    if stage != "final":
        ending = "makes it final only for other nodes" if course.state == "final" else "doesn't make it final"
        return f", then includes it again but {ending}"
    return ", then includes it again and makes it final" + (", but not for all nodes" if course.is_one_sided else "")
