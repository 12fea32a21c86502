"""The moves that a random term can make next. It makes none whose result the manual leaves open."""

from collections.abc import Iterator
from itertools import product
from random import Random

from tests.helpers.class_term import OTHER, PLAN, QUESTIONS, Term
from tests.helpers.score_sheet import Round, ScoreSheet

NAMES = ("Ana", "Ben", "Cem", "Dora", "Eva", "Femi")
NAMES_PER_DEVICE = 5
WEIGHTS = {"answer": 24, "vote": 20, "join": 5, "reveal": 7, "confirm": 3, "go_to_step": 9, "show_votes": 3}
WEIGHTS |= {"vote_again": 3, "carry": 2, "switch": 3, "leave": 2, "remove": 2, "export": 0.5, "fail_to_join": 0.5}
WEIGHTS |= {"sign": 12, "end_drill": 4, "start_drill": 3, "pay": 4, "end_by": 3}
"""How likely each kind of move is. The others have the weight 1."""


def choose_move(term: Term, random: Random) -> str:
    kinds: dict[str, list[str]] = {}
    for move in list_moves(term):
        kinds.setdefault(move.split()[0], []).append(move)
    weights = dict(WEIGHTS)
    if term.sheet.shown is None:
        weights |= {"ask": 10, "ask_again": 3, "go_to_part": 3, "start_lesson": 4}
    elif term.sheet.shown.right is not None:
        weights |= {"close": 25, "reveal": 2}
    [kind] = random.choices([*kinds], [weights.get(kind, 1) for kind in kinds])
    return random.choice(kinds[kind])


def list_moves(term: Term) -> list[str]:
    sheet = term.sheet
    if sheet.drill is not None:
        return [*_iter_joins(sheet), *_iter_drill_moves(sheet)]
    teaching = _iter_question_moves(term) if sheet.step is None else _iter_step_moves(sheet)
    return [*_iter_joins(sheet), *_iter_student_moves(sheet), *teaching, *_iter_computer_moves(term)]


def _iter_joins(sheet: ScoreSheet) -> Iterator[str]:
    barred = {student.device for student in sheet.list_students("banned")}
    busy = {student.device for student in sheet.list_students("seated")}
    devices = [student.device for student in sheet.list_students()]
    for name in NAMES:
        namesakes = sheet.list_students(name=name)
        holders = [student.status for student in namesakes if student.status != "removed"]
        for device in sorted({f"{name}-phone", f"{name}-laptop", "tablet", *(one.device for one in namesakes)} - busy):
            known = [student.status for student in namesakes if student.device == device]
            if known == ["banned"] or (not known and (holders or device in barred)):
                yield f"fail_to_join {name} {device}"
            if device in barred or len(known) > 1 or devices.count(device) >= NAMES_PER_DEVICE:
                continue
            if not holders or {*holders} == {*known} == {"left"}:
                yield f"join {name} {device}"
            if holders == ["left"] and not known:
                yield f"join_by_code {name} {device}"


def _iter_student_moves(sheet: ScoreSheet) -> Iterator[str]:
    free_names = [name for name in NAMES if not sheet.list_students("seated", "left", "banned", name=name)]
    for student in sheet.list_students("seated"):
        yield from (f"{kind} {student.name}" for kind in ("leave", "remove", "ban"))
        yield from (f"rename {student.name} {name}" for name in free_names)
        if len(sheet.list_earlier(student.name)) == 1:
            yield f"confirm {student.name}"
    yield from (f"lift_ban {student.name}" for student in sheet.list_students("banned"))


def _iter_drill_moves(sheet: ScoreSheet) -> Iterator[str]:
    yield from ("end_drill", "restart", "kill")
    for student in sheet.list_students("seated"):
        yield from (f"{kind} {student.name}" for kind in ("leave", "remove"))
        yield from (f"sign {student.name} {signs}" for signs in range(2))


def _iter_votes(kind: str, sheet: ScoreSheet, vote: Round) -> Iterator[str]:
    for student, choice in product(sheet.list_students("seated"), range(2)):
        is_final = vote.question.is_poll and student.key in vote.answers
        if choice != vote.find_choice(student) and not is_final:
            yield f"{kind} {student.name} {choice}"


def _iter_hands(kind: str, vote: Round) -> Iterator[str]:
    for choice, count in product(range(2), (0, 3, 7)):
        if count != (vote.hands[choice].value if choice in vote.hands else 0):
            yield f"{kind} {choice} {count}"


def _iter_question_moves(term: Term) -> Iterator[str]:
    sheet = term.sheet
    if sheet.stage.teaching is None:
        yield from (f"ask {name}" for name in QUESTIONS)
        yield from (f"ask_again {column}" for column in range(len(sheet.list_questions())))
        yield from (f"go_to_part {index + 1}" for index in range(len(PLAN)))
        yield from ("start_lesson", "start_drill", "linger")
        yield from (f"pay {student.name} {coins}" for student in sheet.list_students("seated") for coins in (1, 3, 7))
    else:
        yield from ("go_to_step", "end_lesson")
    for column, earlier in enumerate(sheet.list_questions()):
        if earlier.right is not None and not earlier.question.is_poll:
            yield from (f"correct {column} {right}" for right in (0, 1, -1) if right != earlier.right.value)
    if (vote := sheet.shown) is None:
        return
    yield "close"
    yield from _iter_hands("hands", vote)
    yield from (f"reveal {right}" for right in (0, 0, 0, 1, 1, -1) if vote.right is None or right != vote.right.value)
    if vote.right is None and (vote is term.own_poll or not vote.question.is_poll):
        yield from _iter_votes("answer", sheet, vote)


def _iter_step_moves(sheet: ScoreSheet) -> Iterator[str]:
    vote = sheet.step
    yield from ("solve", "end_lesson")
    has_hands = any(entry.value for entry in vote.hands.values())
    deciding = (one for one in sheet.list_students("seated") if one.facts["presence"].time < vote.closed_at)
    if has_hands or any(vote.find_choice(student) is not None for student in deciding):
        yield "vote_again"
    if vote.right is None:
        yield "show_votes"
        yield from _iter_votes("vote", sheet, vote)
        yield from _iter_hands("step_hands", vote)


def _iter_imports(kind: str, here: ScoreSheet, file: ScoreSheet) -> Iterator[str]:
    shares_open_step = any(one.step and one.stage.step in other.rounds for one, other in ((here, file), (file, here)))
    if shares_open_step and here.have_both_changed(file):
        return  # the manual says to finish a vote first
    yield kind
    if here.have_both_changed(file):
        yield from (f"{kind} here", f"{kind} file")


def _iter_computer_moves(term: Term) -> Iterator[str]:
    other = OTHER[term.computer]
    yield from ("restart", "kill")
    yield from (f"end_by {ending}" for ending in ("stop", "hang_up", "kill") if ending != term.ending)
    if term.sheet.students:
        yield "export"
        yield from _iter_imports("carry", term.sheets.get(other, ScoreSheet()), term.sheet)
    if other in term.sheets:
        yield "switch"
    if other in term.exported:
        yield from _iter_imports("import_file", term.sheet, term.exported[other])
