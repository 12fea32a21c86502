"""Makes one record of two states of a class, such as those of an older run and of a later one.

The later state decides who is in the class, and where it is. The other one adds the questions that are missing. Its
answers go to the same people, whichever node they have now; those of people who have been removed belong to nobody.
"""

from collections import Counter
from copy import deepcopy
from typing import Any

import msgspec
from msgspec.structs import replace

from app.run.classes.record import ClassRecord


class Votes(msgspec.Struct):
    """What is needed of a saved question (app/server/classroom/questions.py)."""

    ask: str
    answers: list[str]
    number: int = 0
    right: int | None = None
    expected: int | None = None
    is_poll: bool | None = None
    votes: dict[int, int] = {}
    former_votes: list[int] = []
    hands: dict[int, int] = {}

    @property
    def is_anonymous(self) -> bool:
        """As ``ClassQuestion.is_anonymous``."""
        has_right_answer = self.expected is not None or self.right not in (None, -1)
        return not has_right_answer if self.is_poll is None else self.is_poll

    def count(self) -> Counter[int]:
        """Return the votes from phones for each answer."""
        return Counter((*self.votes.values(), *self.former_votes))


def read_votes(question: dict[str, Any]) -> Votes:
    """Return the votes of a saved question. Raises ValidationError."""
    return msgspec.convert(question, Votes, str_keys=True)


def is_later(record: ClassRecord, other: ClassRecord) -> bool:
    """Return whether a state of a class has gone on from another one. Without sittings, only the time tells."""
    return _has_sittings(record, other) and (record.sittings != other.sittings or record.opened_s > other.opened_s)


def _has_sittings(record: ClassRecord, other: ClassRecord) -> bool:
    return all(record.sittings.get(sitting, 0) >= count for sitting, count in other.sittings.items())


def merge(own: ClassRecord, arriving: ClassRecord) -> ClassRecord:
    """Return a record with the answers of both. Unless the arriving one is the later, the own one decides.

    Raises ValidationError, LookupError, TypeError, ValueError or AttributeError if one of them is malformed.
    """
    later, other = (arriving, own) if is_later(arriving, own) else (own, arriving)
    merger = _Merger(later, other)
    merger.add_questions()
    merger.add_first_votes()
    return replace(
        merger.record,
        network=later.network or other.network,
        beginnings=sorted({*later.beginnings, *other.beginnings}),
        migrated=sorted({*later.migrated, *other.migrated}),
    )


class _Merger:
    """Adds to a copy of a record what only another one has. People are known by the names that they joined with."""

    def __init__(self, record: ClassRecord, other: ClassRecord) -> None:
        self.record = deepcopy(record)
        self._other = other
        self._nodes = {member.first_name: member.node for member in record.members}
        self._other_people = {member.node: member.first_name for member in other.members}

    def add_questions(self) -> None:
        unmatched = [*map(read_votes, self.record.questions)]
        number = max((known.number or 1 for known in unmatched), default=0)
        for question in sorted(self._other.questions, key=lambda question: read_votes(question).number):
            votes = read_votes(question)
            match = next((known for known in unmatched if self._has_votes(known, votes)), None)
            if match is None:
                number += 1
                self._add_question(question, number)
            else:
                unmatched.remove(match)

    def _has_votes(self, known: Votes, other: Votes) -> bool:
        """Return whether a question is the other one, as it was or as it has gone on."""
        if (known.ask, known.answers) != (other.ask, other.answers):
            return False
        if not known.is_anonymous and self._lacks_stranger(known, other):
            return False
        staying = {person: answer for person, answer in self._name(other.votes).items() if self._has_stayed(person)}
        if other.right is not None:
            has_counts = known.count() >= other.count() and Counter(known.hands) >= Counter(other.hands)
            is_same = all(known.votes.get(self._nodes[person]) == answer for person, answer in staying.items())
            return known.right is not None and has_counts and (is_same or known.is_anonymous)
        has_voters = known.is_anonymous or all(self._nodes[person] in known.votes for person in staying)
        has_hands = bool(known.hands or not other.hands)
        return has_voters and has_hands and known.count().total() >= len(staying) + len(other.former_votes)

    def _lacks_stranger(self, known: Votes, other: Votes) -> bool:
        """Return whether someone who has joined only the other copy of the class has a vote that isn't kept here."""
        kept = self.record.parts.get("kept", {}).get("answers", {})
        absent = (person for person in self._name(other.votes) if person not in self._nodes)
        strangers = (person for person in absent if not self._has_risen("departures", person))
        is_lacking = any(str(known.number) not in kept.get(person, {}).get("questions", {}) for person in strangers)
        return is_lacking and not _has_sittings(self.record, self._other)

    def _add_question(self, question: dict[str, Any], number: int) -> None:
        other = read_votes(question)
        waiting = self._list_waiting("questions", str(other.number))
        votes = self._give_back(waiting | self._name(other.votes), "questions", str(number))
        added = question | {
            "number": number,
            "votes": votes,
            "former_votes": sorted((other.count() - Counter(votes.values())).elements()),
            "ends_s": None,
            "left_s": None,
            "is_recovered": _has_sittings(self.record, self._other) and self._other.opened_s <= self.record.opened_s,
        }
        self.record.closed_questions.append(added)

    def add_first_votes(self) -> None:
        for step, saved in self._other.parts.get("lesson", {}).get("first_votes", {}).items():
            first_votes = self.record.parts.setdefault("lesson", {}).setdefault("first_votes", {})
            if saved is None or first_votes.get(step) is not None:
                continue
            is_released = isinstance(saved, list)  # up to 0.5.0, only the nodes that were right were saved
            vote = {"verdicts": dict.fromkeys(saved, True)} if is_released else saved
            verdicts = {int(node): verdict for node, verdict in vote["verdicts"].items()}
            waiting = self._list_waiting("steps", step)
            given = self._give_back(waiting | self._name(verdicts), "steps", step)
            first_votes[step] = vote | {"verdicts": given}

    def _list_waiting(self, kind: str, key: str) -> dict[str, Any]:
        """Return the answers that the other record keeps for people who had left."""
        people = self._other.parts.get("kept", {}).get("answers", {})
        return {person: kept[kind][key] for person, kept in people.items() if key in kept[kind]}

    def _name(self, by_node: dict[int, Any]) -> dict[str, Any]:
        """Return the other record's answers by person."""
        return {self._other_people[node]: answer for node, answer in by_node.items() if node in self._other_people}

    def _give_back(self, answers: dict[str, Any], kind: str, key: str) -> dict[str, Any]:
        """Return people's answers by their present nodes. Those of someone who is absent wait for their return."""
        by_node = {}
        for person, answer in answers.items():
            if self._was_removed(person):
                continue
            if person in self._nodes:
                by_node[str(self._nodes[person])] = answer
            else:
                kept = self.record.parts.setdefault("kept", {}).setdefault("answers", {})
                kept.setdefault(person, {"questions": {}, "steps": {}})[kind][key] = answer
        return by_node

    def _has_stayed(self, person: str) -> bool:
        return person in self._nodes and not self._has_risen("departures", person)

    def _was_removed(self, person: str) -> bool:
        """Leaving is a departure too, but only a removal withdraws the personal code. 0.4.0 had no such codes."""
        names = {person, *(member.name for member in self._other.members if member.first_name == person)}
        has_codes = "own_code_changes" in self.record.parts.get("controls", {})
        is_withdrawn = any(self._has_risen("own_code_changes", name) for name in names)
        return self._has_risen("departures", person) and (is_withdrawn or not has_codes)

    def _has_risen(self, counter: str, name: str) -> bool:
        now, before = (record.parts.get("controls", {}).get(counter, {}) for record in (self.record, self._other))
        return bool(now.get(name, 0) > before.get(name, 0))
