"""Two states of a class become one, with each question once and each answer with its person."""

import pytest
from msgspec.structs import replace

from app.run.classes.edit_clock import EditClock
from app.run.classes.merging import is_later, merge
from app.run.classes.record import ClassRecord, read_step_vote
from app.run.classes.rounds import Answer, Round
from app.run.classes.students import Removal, Student
from tests.helpers.class_records import build_record

ANA = Student("a", "Ana", "Ana", b"a", node=3, joined_ms=1)
QUIZ = Round("Why?", ("yes", "no"), id="q", asked_ms=2, is_poll=False)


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


def merge_both_ways(one, other):
    """Return the results of importing each of two copies that have both changed."""
    school = ClassRecord(sittings={"school": 1}, **one)
    home = ClassRecord(sittings={"home": 1}, **other)
    return merge(school, home), merge(home, school)


def merge_rounds(one, other):
    merged = merge_both_ways({"rounds": (replace(QUIZ, **one),)}, {"rounds": (replace(QUIZ, **other),)})
    return [asked for record in merged for asked in record.rounds]


def test_each_part_of_a_round_takes_its_later_edit():
    one = {"right": 0, "revealed_ms": 9, "hands": {0: 5}, "hands_ms": 4, "answers": (Answer("a", 0, 3),)}
    other = {
        "right": 1,
        "revealed_ms": 8,
        "hands": {0: 4},
        "hands_ms": 6,
        "answers": (Answer("a", 1, 5), Answer("b", 0, 3)),
    }
    results = [(asked.right, asked.hands, asked.list_votes()) for asked in merge_rounds(one, other)]
    assert results == 2 * [(0, {0: 4}, {"a": 1, "b": 0})]


def test_the_totals_of_a_poll_are_never_added():
    earlier = {"is_poll": True, "unnamed": {0: 2}, "revision": 2}
    later = {"is_poll": True, "unnamed": {0: 1, 1: 2}, "revision": 4}
    assert [asked.count_votes() for asked in merge_rounds(earlier, later)] == 2 * [[1, 2]]


def test_votes_that_were_anonymous_until_the_reveal_count_once():
    revealed = {"is_poll": None, "answers": (Answer("a", 0, 3),), "right": 0, "revealed_ms": 4}
    assert [asked.count_votes() for asked in merge_rounds({"is_poll": None, "unnamed": {0: 1}}, revealed)] == 2 * [
        [1, 0]
    ]


@pytest.mark.parametrize(("closed_ms", "votes"), [(4, {"a": 0}), (6, {})])
def test_a_removal_drops_a_vote_only_if_the_round_was_still_open(closed_ms, votes):
    answered = {"answers": (Answer("a", 0, 3),), "right": 0, "revealed_ms": 9, "closed_ms": closed_ms}
    assert [asked.list_votes() for asked in merge_rounds(answered, {"answers": (Answer("a", None, 5),)})] == 2 * [votes]


def test_a_later_return_elsewhere_undoes_neither_a_ban_nor_a_rename():
    banned = replace(ANA, name="Anita", named_ms=2, node=None, left_ms=3, removals={3: Removal.BANNED})
    returned = replace(ANA, joined_ms=9, removals={5: Removal.RETURNED})
    for merged in merge_both_ways({"students": (banned,)}, {"students": (returned,)}):
        assert [(student.name, student.status, student.node) for student in merged.students] == [
            ("Anita", "banned", None)
        ]


def test_no_node_and_no_name_is_seated_twice():
    arriving = (Student("b", "Ben", "Ben", b"b", node=3), Student("c", "ana", "ana", b"c", node=4))
    merged, _ = merge_both_ways({"students": (ANA,)}, {"students": arriving})
    assert {student.id: student.node for student in merged.students} == {"a": 3, "b": 0, "c": None}


def test_two_ids_that_have_replaced_each_other_become_one_student():
    second = replace(ANA, id="b")
    one = {"students": (replace(ANA, same_as="b"), second), "rounds": (replace(QUIZ, answers=(Answer("b", 0, 3),)),)}
    other = {"students": (ANA, replace(second, same_as="a")), "rounds": (replace(QUIZ, answers=(Answer("a", 0, 3),)),)}
    for merged in merge_both_ways(one, other):
        [student] = (student for student in merged.students if student.is_enrolled)
        assert merged.rounds[0].list_votes() == {student.id: 0}


def test_each_setting_takes_its_later_edit_and_revoked_codes_stay_revoked():
    one = {"name": "9A", "is_locked": False, "own_code_changes": {"Ana": 2}}
    other = {"name": "8A", "is_locked": True, "own_code_changes": {"Ana": 1, "Ben": 1}}
    for merged in merge_both_ways(
        {"parts": {"controls": one}, "settings_ms": {"name": 7}},
        {"parts": {"controls": other}, "settings_ms": {"name": 5, "is_locked": 6}},
    ):
        assert merged.controls == {"name": "9A", "is_locked": True, "own_code_changes": {"Ana": 2, "Ben": 1}}


@pytest.mark.parametrize(("key", "network"), [("school-class", "home"), ("school", "school")])
def test_a_merged_copy_replaces_the_network_only_if_no_payments_stay_behind(key, network):
    school = ClassRecord(network="school", sittings={key: 1})
    home = merge(ClassRecord(network="home", sittings={"home": 1}), school)
    assert (home.network, merge(school, home).network) == ("home", network)


def test_the_leading_copy_decides_between_two_ballots_of_one_student():
    def build_copy(ballot):
        return {"students": (ANA,), "parts": {"lesson": {"vote": {"id": "v", "ballots": {"a": [ballot]}}}}}

    merged = merge_both_ways(build_copy("4"), build_copy("6"))
    assert [read_step_vote(record).ballots for record in merged] == [{"a": ["4"]}, {"a": ["6"]}]


def test_an_edit_after_an_import_is_later_than_those_from_a_fast_clock():
    future_ms = 10**14
    for merged in merge_both_ways({"edited_ms": 5}, {"edited_ms": future_ms}):
        assert EditClock(merged.edited_ms).tick() > future_ms
