"""Finding a student of the class by what a hand-in or a platform calls them. All who fit are returned."""

import re
from collections.abc import Callable, Sequence
from functools import cache
from typing import Final

from app.course.homework.members import Member, compute_tag, fold_id
from app.course.homework.senders import Sender, iter_senders
from app.course.students import Student, Words, drop_strokes, has_accents, split_name

FULL_NAME_WORDS: Final = 2
ROLL_NUMBER: Final = re.compile(r"\d{1,3}")
"""An ID that another class, or the same list in another order, gives to someone else."""


def _drop_numbers(words: Words) -> Words:
    return tuple(word for word in words if not word.isdigit())


def _is_reordered(one: Words, other: Words) -> bool:
    """Return whether two names differ only in spaces, and in which part comes first."""
    return "".join(other) in _list_rotations(one) or "".join(one) in _list_rotations(other)


def _list_rotations(words: Words) -> list[str]:
    return ["".join(words[start:] + words[:start]) for start in range(len(words))]


def _is_shortened(one: Words, other: Words) -> bool:
    """Return whether one name is the other without middle names."""
    shorter, longer = sorted((set(one), set(other)), key=len)
    return len(shorter) >= FULL_NAME_WORDS and shorter <= longer


_COMPARISONS: Final[tuple[Callable[[Words, Words], bool], ...]] = (
    lambda one, other: one == other,
    _is_reordered,
    _is_shortened,
    lambda one, other: _is_reordered(drop_strokes(one), drop_strokes(other)),
)


def _split(name: str, *, keeps_accents: bool = False) -> Words:
    return _drop_numbers(split_name(name, keeps_accents=keeps_accents))


def is_same_name(one: str, other: str, *, keeps_accents: bool = False) -> bool:
    """Return whether two names differ at most in order, accents, spaces and numbers."""
    return _is_reordered(_split(one, keeps_accents=keeps_accents), _split(other, keeps_accents=keeps_accents))


def _has_exactly(member: Member, ids: Sequence[str]) -> bool:
    return bool(ids) and {*ids} <= {*member.numbers}


def _prefer_exact(members: list[Member], ids: Sequence[str]) -> list[Member]:
    """Let leading zeros decide a tie, such as between 00417 and 417."""
    return [member for member in members if _has_exactly(member, ids)] or members


class Roster:
    """The students of a class."""

    def __init__(self, members: Sequence[Member]) -> None:
        self.members = members
        self._words = {member: _split(member.name) for member in members}
        self._ids = {member: {*map(fold_id, member.ids)} for member in members}
        self.list_namesakes = cache(self._list_namesakes)  # a hand-in has many files
        self.list_authors = cache(self._list_authors)
        self._compute_tags = cache(self._compute_all_tags)

    def _list_namesakes(self, name: str) -> list[Member]:
        """Return the students who fit a name best, whatever numbers it has. If it has accents, they decide a tie."""
        words = _split(name)
        accented = _split(name, keeps_accents=True)
        for is_same in _COMPARISONS:
            if found := [member for member, own in self._words.items() if words and is_same(own, words)]:
                exact = [member for member in found if is_same(_split(member.name, keeps_accents=True), accented)]
                return exact if exact and has_accents(name) else found
        return []

    def list_identified(self, text: str) -> list[Member]:
        """Return the students with this ID or email address."""
        folded = fold_id(text)
        return _prefer_exact([member for member, ids in self._ids.items() if folded in ids], [text])

    def list_called(self, typed: str) -> list[Member]:
        """Return the students whom a name, an ID, or both together may mean."""
        exact = [member for member in self.members if member.name.casefold() == typed.casefold()]
        if found := exact or self.list_identified(typed):
            return found
        ids = [word for word in re.split(r"[\s(),;/]+", typed) if re.search(r"[\d@]", word)]
        name = " ".join(word for word in re.split(r"[\s();/]+", typed) if word.strip(",") not in ids).strip(" ,")
        wanted = {*map(fold_id, ids)}
        named = _prefer_exact(self.list_namesakes(name), ids)
        return [
            member for member in named if wanted <= self._ids[member] or not member.ids or _has_exactly(member, ids)
        ]

    def _list_authors(self, author: Student) -> list[Member]:
        """Return the students whose homework a run may be."""
        if author.tags:
            return self._list_tagged(author)
        if author.code:
            return self.list_called(author.name)
        numbered = self.find_numbered(author.name)
        namesakes = self.list_namesakes(author.name)
        if numbered is None:
            return namesakes or self.list_identified(author.name)
        return [member for member in self.members if member.name.casefold() == numbered.name.casefold()]

    def find_numbered(self, name: str) -> Member | None:
        """Return the student to whom 0.5.0 gave this name in a link, if the list is still in the same order."""
        return next((member for member in self.members if member.numbered.casefold() == name.casefold()), None)

    def _compute_all_tags(self, code: str) -> dict[Member, set[str]]:
        return {member: {compute_tag(code, key) for key in member.ids + member.other_keys} for member in self.members}

    def _list_tagged(self, author: Student) -> list[Member]:
        """Another export of the class may have only one of a student's keys, or none. The name then has to fit too."""
        tags = self._compute_tags(author.code)
        named = self.list_namesakes(author.name)
        whole = [member for member in self.members if tags[member] >= {*author.tags}]
        partly = [member for member in named if tags[member] & {*author.tags}]
        if len(whole) > 1:
            return [member for member in whole if member in named] or whole
        return whole or partly or [member for member in named if not member.ids]

    def list_disputing(self, author: Student) -> list[Member]:
        """Return the students whose work it may be, if the name in a personal link contradicts its ID."""
        found = self.list_authors(author) if author.tags else []
        named = self.list_namesakes(author.name)
        named = [member for member in named if is_same_name(member.name, author.name, keeps_accents=True)] or named
        if not found or any(member in named for member in found):
            return []
        keys = (key for member in found for key in member.ids + member.other_keys)
        matching = (fold_id(key) for key in keys if compute_tag(author.code, key) in author.tags)
        return [*named, *found] if named or all(map(ROLL_NUMBER.fullmatch, matching)) else []

    def find_sender(self, path: Sequence[str]) -> Member | None:
        """Return the student who has uploaded a file, if a platform has named exactly one."""
        for sender in iter_senders(path):
            if found := self._list_senders(sender):  # what is further inside was named by the student
                return found[0] if len(found) == 1 else None
        return None

    def _list_senders(self, sender: Sender) -> list[Member]:
        if not sender.name:
            return [member for member in self.members if self._has_login(member, sender.number)]
        found = self.list_namesakes(sender.name)
        if not found:  # anonymous submissions are named as in Moodle's worksheet: Participant 101
            return self.list_identified(f"{sender.name}{sender.number}")
        return [member for member in found if self._has_number(member, sender.number)] or found

    def _has_login(self, member: Member, login: str) -> bool:
        return fold_id(login) in {fold_id(key.partition("@")[0]) for key in member.ids}

    def _has_number(self, member: Member, number: str) -> bool:
        own = () if member.is_by_position else self._ids[member]
        return bool(number) and any(re.fullmatch(rf"\D*{number}", key) for key in own)
