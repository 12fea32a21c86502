"""For whom each hand-in counts. Where that would be a guess, the teacher is asked.

A copy of someone else's work counts against the student who has uploaded it, and never against its author. It takes a
platform's word for who that is, and no doubt about the author.
"""

from collections import Counter
from collections.abc import Hashable, Iterable, Mapping, Sequence
from itertools import count
from string import ascii_uppercase
from typing import NamedTuple

from app.course.homework.grading import HomeworkGrade
from app.course.homework.members import Member
from app.course.homework.problems import Problem
from app.course.homework.roster import Roster, is_same_name
from app.course.homework.shell_words import drop_shell_signs
from app.course.homework.submissions import Submission
from app.course.students import Student, has_accents, identify, split_name


class Owned(NamedTuple):
    """A grade under the name of the student for whom it counts."""

    grade: HomeworkGrade
    problem: Problem | None = None
    """All files of a hand-in have the same one."""


class _File(NamedTuple):
    grade: HomeworkGrade
    sender: Member | None
    folder: tuple[str, ...]


def _identify(authors: Iterable[Student]) -> dict[Student, Hashable]:
    """Return what the files of one person have in common. Accents may be left out, but other ones are another name."""
    groups: dict[Hashable, set[Student]] = {}
    for author in authors:
        groups.setdefault(identify(author.write()), set()).add(author)
    identities: dict[Student, Hashable] = {}
    for key, group in groups.items():
        spellings = {author: "".join(split_name(author.name, keeps_accents=True)) for author in group}
        accented = {spellings[author] for author in group if has_accents(author.name) and not author.tags}
        for author in group:
            if author.tags:  # a classmate may have put their own name into the link
                alike = (other.name for other in group if _share_word(other.name, author.name))
                identities[author] = key, min(alike, default="")
            else:
                identities[author] = key, spellings[author] if len(accented) > 1 else ""
    return identities


def _share_word(name: str, other: str) -> bool:
    return not set(split_name(name)).isdisjoint(split_name(other))


class _Labels:
    """Gives names to those whom the class list doesn't, and never a name that is taken."""

    def __init__(self, taken: Sequence[str]) -> None:
        self._taken = set(taken)
        self._given: dict[Hashable, str] = {}
        self._labels: dict[str, list[str]] = {}
        """By name. Names that a command can't tell apart count as the same."""

    def give(self, key: Hashable, name: str) -> str:
        if key not in self._given:
            labels = (f"{name} [{number}]" if number > 1 else name for number in count(1))
            self._given[key] = next(label for label in labels if drop_shell_signs(label) not in self._taken)
            self._taken.add(drop_shell_signs(self._given[key]))
            self._labels.setdefault(drop_shell_signs(name), []).append(self._given[key])
        return self._given[key]

    def list_names(self, key: Hashable, name: str) -> list[str]:
        """Return what a hand-in is called: best with a letter, since “Alex Kim [2]” suggests “Alex Kim 2”."""
        label = self.give(key, name)
        index = self._labels[drop_shell_signs(name)].index(label)
        repeats, letter = divmod(index, len(ascii_uppercase))
        lettered = f"{name} [file {ascii_uppercase[letter] * (repeats + 1)}]"
        if index:
            return [lettered, label]
        return [name] if label == name else [lettered, label, name]


def find_owners(
    submissions: Sequence[Submission],
    grades: Sequence[HomeworkGrade],
    members: Sequence[Member],
    matches: Mapping[str, str],
) -> list[Owned]:
    """Return each grade with its student. ``matches`` has the teacher's answers: a student for a hand-in's name."""
    judge = _Judge(members, grades, matches)
    files = [
        _File(grade, judge.roster.find_sender(submission.parts), submission.parts[:-1])
        for submission, grade in zip(submissions, grades, strict=True)
    ]
    senders: dict[Hashable, set[Member | None]] = {}
    for file in files:
        senders.setdefault(judge.identities[file.grade.author], set()).add(file.sender)
    return [judge.decide(file, len(senders[judge.identities[file.grade.author]]) == 1) for file in files]


class _Judge:
    def __init__(self, members: Sequence[Member], grades: Sequence[HomeworkGrade], matches: Mapping[str, str]) -> None:
        listed = [member.label for member in members]
        self.identities = _identify(grade.author for grade in grades)
        self._labels = _Labels(listed)
        valid = {"", *listed}
        self._matches = {drop_shell_signs(name): student for name, student in matches.items() if student in valid}
        self._copies: Counter[Hashable] = Counter()
        self._authors: dict[Hashable, Member] = {}
        """Without a class list, the class is those who have handed in."""
        for author in () if members else (grade.author for grade in grades if grade.is_accepted):
            label = self._labels.give(self.identities[author], author.name)
            self._authors.setdefault(self.identities[author], Member(label, author.name, label))
        self.roster = Roster(members or [*dict.fromkeys(self._authors.values())])

    def _list_authors(self, author: Student) -> list[Member]:
        known = self._authors.get(self.identities[author])
        return [known] if known else self.roster.list_authors(author)

    def decide(self, file: _File, has_one_sender: bool) -> Owned:
        grade, sender, _ = file
        author = grade.author
        found = self._list_authors(author)
        disputing = self.roster.list_disputing(author)
        owner = found[0] if len(found) == 1 and not disputing else None
        if not grade.is_accepted:
            member = sender or owner
            stranger = "" if found or author.tags else author.name
            return Owned(grade._replace(student=member.label if member else stranger))
        if disputing:
            return self._ask(file, found, None, disputing)
        if sender and sender in found and (sender == owner or author.code or has_one_sender):
            return Owned(grade._replace(student=sender.label))
        if sender and not author.tags and _may_be_called(sender, author.name, found):
            return self._ask(file, found, sender if has_one_sender else None)
        if owner is None:
            return self._ask(file, found, None if author.code else self.roster.find_numbered(author.name))
        is_certain = bool(author.tags) or is_same_name(owner.name, author.name)
        if sender and not is_same_name(sender.name, owner.name, keeps_accents=True):
            if not author.tags and is_same_name(sender.name, author.name) and not has_accents(author.name):
                return self._ask(file, found, None)  # Dũng may have typed “Dung”, which is a classmate's name
            may_be_mistyped = has_one_sender and not is_certain  # an ID may differ from a classmate's in one digit
            return self._ask(file, found, None) if may_be_mistyped else _reject_copy(grade, sender, owner)
        is_shortened = not is_certain and owner in self.roster.list_namesakes(author.name)
        return self._ask(file, found, owner) if is_shortened else Owned(grade._replace(student=owner.label))

    def _ask(
        self, file: _File, found: Sequence[Member], likely: Member | None, disputing: Sequence[Member] = ()
    ) -> Owned:
        """Let a file count for the student that the teacher has chosen, or else for the likely one, if any."""
        grade, sender, folder = file
        key: Hashable = self.identities[grade.author], sender, tuple(disputing)
        is_shared = len(found) > 1 and likely is None  # each of the namesakes may have typed this name
        if is_shared:
            self._copies[key, folder, grade.lesson] += 1
            key = key, folder, self._copies[key, folder, grade.lesson]
        name, *others = self._labels.list_names(key, grade.author.name)
        aliases = tuple(map(drop_shell_signs, (name, *others)))
        student = next((self._matches[alias] for alias in aliases if alias in self._matches), None)
        candidates: tuple[str, ...] = ()
        if student is None:
            student = likely.label if likely else ""
            candidates = tuple(member.label for member in disputing)
            text = _write_dispute(name, found) if disputing else _write_question(name, file, found, likely)
        else:
            upload = f", in {_name_upload(file)}," if is_shared and not sender else ""
            text = f"The work done as {name}{upload} counts for {student or 'nobody'}, as you have chosen"
        problem = Problem(text, hand_in=name, student=student, aliases=aliases, candidates=candidates)
        return Owned(grade._replace(student=student or name), problem)


def _may_be_called(sender: Member, name: str, found: Sequence[Member]) -> bool:
    """Return whether a name is part of a student's own or, if it is nobody's, has a word in common with it."""
    return set(split_name(name)) < set(split_name(sender.name)) if found else _share_word(name, sender.name)


def _write_dispute(name: str, found: Sequence[Member]) -> str:
    owners = " or ".join(member.label for member in found)
    return f"The work done as {name} has a link with the ID of {owners}. It counts for nobody until you choose"


def _write_question(name: str, file: _File, found: Sequence[Member], likely: Member | None) -> str:
    work = f"The work done as {name}"
    if likely and likely == file.sender:
        return f"{work} counts for {likely.label}, who has handed it in"
    if likely and len(found) > 1:
        return f"{work} counts for {likely.label} by the order of the list, as its old link has no ID. Check that"
    if likely:
        return f"{work} counts for {likely.label}, the only such name in the list"
    if file.sender:
        return f"{work} was handed in by {file.sender.label}. It counts for nobody until you choose"
    if found:
        choices = " or ".join(member.label for member in found)
        return f"{work}, in {_name_upload(file)}, may be that of {choices}. It counts for nobody until you choose"
    if file.grade.author.tags:
        return f"{work} counts for nobody, since no student of this list has the ID that its link was made for"
    return f"{work} counts for nobody, since that name or ID is not in the class list"


def _name_upload(file: _File) -> str:
    is_packed = bool(file.folder) and file.folder[-1].casefold().endswith(".zip")
    return f"“{file.folder[-1] if is_packed else file.grade.file}”"


def _reject_copy(grade: HomeworkGrade, sender: Member, owner: Member) -> Owned:
    reason = f"it is the homework of {owner.label}"
    text = f"{sender.label} has handed in the homework of {owner.label}. That copy doesn't count"
    return Owned(grade.refuse("rejected", reason)._replace(student=sender.label), Problem(text))
