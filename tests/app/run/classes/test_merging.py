"""Two states of a class become one, with each question once and each answer with its person."""

from copy import deepcopy

import pytest

from app.run.classes.merging import is_later, merge, read_votes
from app.run.classes.record import Member
from tests.helpers.class_records import build_question, build_record

OPEN = {"right": None, "is_poll": False}
ANA_LEFT = {"departures": {"Ana": 1}, "own_code_changes": {}}


@pytest.mark.parametrize(
    ("sittings", "opened_s", "expected"),
    [
        ({"Monday": 2}, 4, True),
        ({"Monday": 1, "Friday": 1}, 4, True),
        ({"Friday": 9}, 6, False),
        ({"Monday": 1}, 6, True),
        ({"Monday": 1}, 5, False),
    ],
)
def test_sittings_decide_the_later_state_before_the_clock_does(sittings, opened_s, expected):
    other = build_record(sittings={"Monday": 1}, opened_s=5)
    assert is_later(build_record(sittings=sittings, opened_s=opened_s), other) == expected


def test_the_later_state_decides_who_is_in_the_class_and_where():
    earlier = build_record("Ana", network="old", beginnings=["a"], migrated=["c"])
    later = build_record("Ben", network="new", beginnings=["b"], migrated=["d"], opened_s=1)
    expected = build_record("Ben", network="new", beginnings=["a", "b"], migrated=["c", "d"], opened_s=1)
    assert merge(earlier, later) == merge(later, earlier) == expected
    assert merge(earlier, build_record(lesson="forks", opened_s=1)).network == "old"


@pytest.mark.parametrize(
    ("fields", "expected"),
    [
        ({"right": None}, True),
        ({"right": -1}, True),
        ({"right": 0}, False),
        ({"right": None, "expected": 0}, False),
        ({"right": 0, "is_poll": True}, True),
        (OPEN, False),
    ],
)
def test_a_question_without_a_right_answer_is_anonymous_by_default(fields, expected):
    assert read_votes(build_question(**fields)).is_anonymous == expected


def count_merged(known, other, **controls):
    own = build_record("Ana", "Ben", question=build_question(**known), parts={"controls": controls})
    return len(merge(own, build_record("Ana", "Ben", question=build_question(**other))).questions)


@pytest.mark.parametrize(
    ("known", "other"),
    [
        ({"votes": {0: 1}, "hands": {0: 3}}, {"votes": {0: 1}, "hands": {0: 3}}),
        ({"former_votes": [1], "is_poll": True}, {"votes": {0: 1}}),
        ({"votes": {0: 0}}, OPEN | {"votes": {0: 1}}),
        ({"hands": {0: 2}}, OPEN | {"hands": {0: 3}}),
        ({"former_votes": [0, 1], "is_poll": True}, {"right": None, "votes": {0: 1}, "former_votes": [0]}),
    ],
)
def test_a_question_that_has_only_gone_on_stays_one(known, other):
    assert count_merged(known, other) == 1


@pytest.mark.parametrize(
    ("known", "other"),
    [
        ({}, {"ask": "How?"}),
        ({}, {"answers": ["no", "yes"]}),
        (OPEN, {}),
        ({}, {"former_votes": [1]}),
        ({"hands": {0: 2}}, {"hands": {0: 3}}),
        ({"votes": {0: 0, 1: 1}}, {"votes": {0: 1, 1: 0}}),
        ({"votes": {1: 1}}, OPEN | {"votes": {0: 1}}),
        ({}, OPEN | {"hands": {0: 3}}),
        ({"votes": {0: 1}}, OPEN | {"votes": {0: 1}, "former_votes": [0]}),
    ],
)
def test_a_question_with_anything_that_the_class_lacks_is_added(known, other):
    assert count_merged(known, other) == 2


def test_the_vote_of_someone_who_joined_only_another_copy_is_kept_once():
    own = build_record("Ana", question=build_question(number=1, votes={0: 0}), sittings={"here": 1})
    question = build_question(**OPEN, number=1, votes={0: 0, 1: 1})
    other = build_record("Ana", "Eva", question=question, sittings={"there": 1})
    merged = merge(own, other)
    assert merged.parts["kept"]["answers"]["Eva"]["questions"] == {"2": 1}
    assert merge(merged, other) == merged


def test_a_question_stays_one_after_a_voter_has_left():
    assert count_merged({"former_votes": [1]}, {"votes": {0: 1}}, **ANA_LEFT) == 1


@pytest.mark.parametrize(("known", "numbers"), [([], [1, 2]), ([{}], [0, 2]), ([{"number": 5}], [5, 6])])
def test_a_question_that_was_asked_twice_comes_back_under_the_next_number(known, numbers):
    own = build_record(closed_questions=[build_question(**fields) for fields in known])
    merged = merge(own, build_record(closed_questions=[build_question(number=1), build_question(number=2)]))
    assert [read_votes(question).number for question in merged.questions] == numbers


@pytest.mark.parametrize(("opened_s", "is_recovered"), [(5, True), (6, False)])
def test_an_added_question_has_no_deadline_and_knows_whether_it_is_older(opened_s, is_recovered):
    other = build_record(question=build_question(ends_s=9, left_s=9), opened_s=opened_s)
    [added] = merge(build_record(opened_s=5, sittings={"Monday": 1}), other).closed_questions
    assert (added["ends_s"], added["left_s"], added["is_recovered"]) == (None, None, is_recovered)


def test_answers_follow_people_to_their_nodes_or_wait_for_their_return():
    own = build_record("Ben", "Dara")
    before = deepcopy(own)
    question = build_question(number=4, votes={0: 0, 1: 1}, former_votes=[1])
    kept = {"answers": {"Dara": {"questions": {"4": 1}, "steps": {}}}}
    merged = merge(own, build_record("Ana", "Ben", question=question, parts={"kept": kept}))
    [added] = map(read_votes, merged.questions)
    assert (added.votes, added.former_votes) == ({0: 1, 1: 1}, [0])
    assert merged.parts["kept"]["answers"] == {"Ana": {"questions": {"1": 0}, "steps": {}}}
    assert own == before


@pytest.mark.parametrize(
    ("controls", "is_removed"),
    [
        (ANA_LEFT, False),
        ({"own_code_changes": {"Ana": 1}}, False),
        (ANA_LEFT | {"own_code_changes": {"Ben": 1}}, False),
        (ANA_LEFT | {"own_code_changes": {"Ana": 1}}, True),
        (ANA_LEFT | {"own_code_changes": {"Anita": 1}}, True),
        ({"departures": {"Ana": 1}}, True),  # 0.4.0 had no personal codes
    ],
)
def test_the_answer_of_someone_who_was_removed_does_not_go_to_a_namesake(controls, is_removed):
    members = [Member(0, "Anita", "Ana", b"a"), Member(1, "Ben", "Ben", b"b")]
    other = build_record(members=members, question=build_question(votes={0: 0, 1: 1}))
    [added] = map(read_votes, merge(build_record("Ana", "Ben", parts={"controls": controls}), other).questions)
    assert (added.votes, added.former_votes) == (({1: 1}, [0]) if is_removed else ({0: 0, 1: 1}, []))


def test_first_votes_are_added_only_to_steps_that_have_none():
    ours = {"both": {"verdicts": {"0": False}}, "theirs": None}
    theirs = {"open": None, "both": [0], "theirs": {"title": "Fork", "verdicts": {"0": False}}, "of 0.5.0": [1]}
    own = build_record("Ben", "Ana", parts={"lesson": {"first_votes": ours}})
    merged = merge(own, build_record("Ana", "Ben", parts={"lesson": {"first_votes": theirs}}))
    assert merged.parts["lesson"]["first_votes"] == {
        "both": ours["both"],
        "theirs": {"title": "Fork", "verdicts": {"1": False}},
        "of 0.5.0": {"verdicts": {"0": True}},
    }
