"""A class of 0.8.0 or before keeps its answers, and its copies are recognised as one class."""

import pytest
from msgspec.structs import replace

from app.run.classes.merging import merge
from app.run.classes.rounds import Answer
from app.run.classes.scoring import compute_scores
from tests.helpers.class_records import build_member, build_question, build_record, name_votes

OPEN = {"right": None, "is_poll": False}


def test_answers_go_to_the_students_who_are_present_or_have_left():
    parts = {
        "controls": {"left": [{"name": "Dara K", "first_name": "Dara", "device": "tablet"}]},
        "kept": {"answers": {"Dara": {"questions": {4: 1}, "steps": {"forks 1": True}}}},
        "lesson": {
            "first_votes": {"forks 1": {"title": "Fork", "verdicts": {1: False}, "right": 3, "wrong": 1}, "b 2": None},
            "vote": {"step": 2, "ballots": {1: ["7"]}},
        },
        "stage": {"questions": {6: 4}},
    }
    question = build_question(number=4, votes={0: 0, 1: 1}, former_votes=[1, 0], hands={1: 5}, left_s=9)
    record = build_record("Ana", "Ben", question=question, parts=parts, devices={1: "phone"})
    [asked] = record.rounds
    [step] = record.steps
    assert (name_votes(record, asked), asked.count_votes()) == ({"Ana": 0, "Ben": 1, "Dara K": 1}, [2, 7])
    assert (name_votes(record, step), step.count_votes()) == ({"Ben": 1, "Dara K": 0}, [3, 1])
    assert (record.question, record.left_s, record.parts["stage"]["questions"]) == (asked.id, 9, {"6": asked.id})
    students = {student.name: student for student in record.students}
    assert record.parts["lesson"]["vote"]["ballots"] == {students["Ben"].id: ["7"]}
    assert (students["Dara K"].status, students["Dara K"].device, students["Ben"].device) == ("left", "tablet", "phone")


def test_two_copies_get_the_same_ids_despite_other_nodes_names_and_numbers():
    school = build_record("Ana", "Ben", question=build_question(number=1, votes={0: 0, 1: 1}))
    home = build_record(
        members=[build_member(5, "Anita", "Ana"), build_member(0, "Ben")],
        closed_questions=[build_question("How?", number=1), build_question(number=2, votes={5: 0, 0: 1})],
        parts={"controls": {"own_code_changes": {"Ana": 1}, "departures": {"Ana": 1, "Ben": 2}}},
    )
    assert (home.rounds[1].id, home.rounds[1].answers) == (school.rounds[0].id, school.rounds[0].answers)
    assert [student.name for student in merge(school, home).students] == ["Anita", "Ben"]


def test_a_recovered_round_does_not_replace_a_later_answer():
    rounds = [build_question(number=1, votes={0: 0}), build_question(number=2, votes={0: 1}, is_recovered=True)]
    assert compute_scores(build_record("Ana", closed_questions=rounds).rounds).points.total() == 1


def count_merged(known, other, **fields):
    arriving = build_record("Ana", "Ben", question=build_question(**other), **fields)
    merged = merge(build_record("Ana", "Ben", question=build_question(**known), **fields), arriving)
    assert merge(merged, arriving) == merged
    return [asked.count_votes() for asked in merged.rounds]


@pytest.mark.parametrize(
    ("known", "other", "counts"),
    [
        ({"votes": {0: 1}, "hands": {0: 3}}, {"votes": {0: 1}, "hands": {0: 4}}, [3, 1]),
        ({"former_votes": [1]}, {"votes": {0: 1}}, [0, 1]),
        ({"votes": {0: 0}}, OPEN | {"votes": {0: 1}}, [1, 0]),
        (OPEN | {"votes": {0: 1}}, {"votes": {0: 0}}, [1, 0]),
        ({"hands": {0: 2}}, OPEN | {"hands": {0: 3}}, [2, 0]),
        ({"former_votes": [0, 1], "right": -1}, {"former_votes": [0], "right": None}, [1, 1]),
    ],
)
def test_two_states_of_a_round_stay_one_round(known, other, counts):
    assert count_merged(known, other) == [counts]


@pytest.mark.parametrize(
    ("known", "other"),
    [
        ({}, {"ask": "How?"}),
        ({"votes": {1: 1}}, OPEN | {"votes": {0: 0}}),
        ({}, {"answers": ["no", "yes"]}),
        ({}, {"former_votes": [1]}),
        ({"hands": {0: 2}}, {"hands": {0: 3}}),
        ({"votes": {0: 0, 1: 1}}, {"votes": {0: 1, 1: 0}}),
        ({"former_votes": [0], "right": -1}, {"former_votes": [1, 1], "right": None}),
    ],
)
def test_rounds_with_contradicting_votes_are_both_kept(known, other):
    assert len(count_merged(known, other)) == 2


def test_a_corrected_count_of_hands_is_no_second_round():
    assert count_merged({"hands": {0: 4}}, {"hands": {0: 5}}, sittings={"Monday": 1}) == [[4, 0]]


@pytest.mark.parametrize(
    ("controls", "status"),
    [
        ({"departures": {"Ana": 1}}, "present"),
        ({"own_code_changes": {"Ana": 1}}, "present"),
        ({"departures": {"Ana": 1}, "own_code_changes": {"Ben": 1}}, "present"),
        ({"departures": {"Ana": 1}, "own_code_changes": {"Ana": 1}}, "removed"),
    ],
)
def test_a_removed_students_answer_does_not_go_to_the_next_of_that_name(controls, status):
    older = build_record("Ana", question=build_question(votes={0: 0}))
    merged = merge(build_record("Ana", parts={"controls": controls}), older)
    [answer] = merged.rounds[0].answers
    assert [student.status for student in merged.students if student.id == answer.student] == [status]


def test_an_older_copy_undoes_neither_a_ban_nor_its_lifting():
    counters = {"departures": {"Ana": 1}, "own_code_changes": {"Ana": 1}}
    banned = build_record(parts={"controls": counters | {"banned": [{"name": "Ana", "first_name": "Ana"}]}})
    lifted = build_record(parts={"controls": counters})
    assert [student.status for student in merge(build_record("Ana"), banned).students] == ["banned"]
    assert [student.status for student in merge(banned, lifted).students] == ["removed"]


def test_a_quiz_that_was_open_on_two_computers_gets_the_votes_of_both():
    school = build_record("Ana", question=build_question(votes={0: 0}), sittings={"school": 1})
    home = build_record("Eva", question=build_question(**OPEN, votes={0: 1}), sittings={"home": 1})
    merged = merge(school, home)
    assert name_votes(merged, *merged.rounds) == {"Ana": 0, "Eva": 1}


def test_a_corrected_round_stays_apart_from_the_other_computers_round_of_that_question():
    school = build_record("Ana", question=build_question(votes={0: 0}), sittings={"school": 1})
    home = build_record("Ana", question=build_question(votes={0: 1}), sittings={"home": 1})
    corrected = replace(school, rounds=(replace(school.rounds[0], right=1, revealed_ms=5),))
    assert sorted(asked.count_votes() for asked in merge(corrected, home).rounds) == [[0, 1], [1, 0]]


@pytest.mark.parametrize(
    ("closed", "is_second_attempt"),
    [(["forks 1", "forks 2"], True), (["forks 2", "forks 3"], False), (["forks 2", "keys 2"], False)],
)
def test_an_open_vote_is_a_second_attempt_only_if_the_class_has_never_gone_further(closed, is_second_attempt):
    first_votes = {step: {"title": step, "verdicts": {0: True}, "right": 1} for step in closed}
    parts = {"lesson": {"first_votes": first_votes, "vote": {"step": 2}}}
    record = build_record("Ana", "Ben", parts=parts, lesson="today")
    [first] = (asked for asked in record.steps if asked.step == "forks 2")
    ben = record.students[1].id
    repeat = replace(first, id="open", asked_ms=9, teaching="today", answers=(Answer(ben, 0),))
    assert compute_scores([first, repeat]).points[ben] == (0 if is_second_attempt else 1)
