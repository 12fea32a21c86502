"""Recognises the migrated rounds that two copies of a class have in common.

A migrated id only says that a round was, say, the second with its wording. That is wrong if both computers asked the
question before upgrading, or if an old release dropped earlier rounds. So these rounds, and no others, are matched by
their votes.
"""

from collections import Counter
from collections.abc import Callable, Sequence

from msgspec.structs import replace

from app.run.classes.rounds import Round
from app.run.work import name_part


def match_migrated(
    known: Sequence[Round], arriving: Sequence[Round], *, is_older: bool, keeps_all: bool
) -> list[Round]:
    """Return the arriving rounds, each with the id of the same round among ``known``, or with an id of its own.

    ``is_older`` means that the arriving copy is an earlier state of the known one. ``keeps_all`` means that no round
    can have been dropped since, so that equal ids can be trusted.
    """
    tests: list[Callable[[Round, Round], bool]] = [
        lambda one, other: one.id == other.id and _may_be_same(one, other),
        _may_be_same,
        lambda one, other: one.id == other.id and keeps_all,
        lambda one, other: one.id == other.id and not is_older and any(map(_is_open_quiz, (one, other))),
    ]
    free = {asked.id: asked for asked in known if asked.is_migrated}
    unmatched = {asked.id: asked for asked in arriving if asked.is_migrated}
    rounds = [asked for asked in arriving if not asked.is_migrated]
    for test in tests:
        for asked in [*unmatched.values()]:
            if match := next((other for other in free.values() if test(asked, other)), None):
                rounds.append(replace(_drop_outdated(asked) if is_older else asked, id=match.id))
                del free[match.id], unmatched[asked.id]

    shift = 0
    if is_older and known and unmatched:  # they were dropped before the known ones were asked
        shift = min(0, known[0].asked_ms - max(asked.asked_ms for asked in unmatched.values()) - 1)
    known_ids = {asked.id for asked in known}
    for asked in unmatched.values():
        own_id = name_part("round", asked) if asked.id in known_ids else asked.id
        rounds.append(replace(asked, id=own_id, asked_ms=asked.asked_ms + shift))
    return rounds


def _drop_outdated(asked: Round) -> Round:
    """Return an earlier state of a round without the migrated votes that could still change."""
    if not _is_open_quiz(asked):
        return asked
    return replace(asked, answers=tuple(answer for answer in asked.answers if answer.given_ms), unnamed={})


def _is_open_quiz(asked: Round) -> bool:
    """Return whether a quiz could still take votes at its migration, so that its copies may differ in any way."""
    return not (asked.is_anonymous or _is_final(asked))


def _is_final(asked: Round) -> bool:
    """Return whether a round was revealed before its migration, so that its votes haven't changed since."""
    return asked.right is not None and not asked.closed_ms


def _may_be_same(one: Round, other: Round) -> bool:
    is_same_question = one.choices == other.choices and one.question == other.question
    return is_same_question and (_may_become(one, other) or _may_become(other, one))


def _may_become(earlier: Round, later: Round) -> bool:
    votes = earlier.list_votes()
    later_votes = later.list_votes()
    if not _is_final(earlier):
        has_voters = len(votes.keys() - later_votes.keys()) <= sum(later.unnamed.values())
        has_hands = bool(later.hands or not earlier.hands)
        return has_voters and has_hands and earlier.count_phones().total() <= later.count_phones().total()
    if later.right is None or earlier.count_phones() != later.count_phones():
        return False
    if earlier.count_phones():  # hands can be corrected, so they only decide where there is nothing else
        return all(later_votes.get(student, choice) == choice for student, choice in votes.items())
    return bool(later.hands_ms) or Counter(earlier.hands) == Counter(later.hands)
