"""A run contains another one only if that is certain."""

import pytest
from msgspec.structs import replace

from app.run.classes.links import join_class
from app.run.saves.last_run import build_document
from app.run.tag import TAG, put_tag
from app.run.work import contains, continues, name_bookmarks, name_part
from tests.helpers.class_records import build_record, build_run


@pytest.fixture
def document():
    return build_document(build_run("Ana"))


def test_parts_keep_the_names_under_which_files_list_them():
    assert name_part("notes", "mine") == "7d555dc5fbbc92f7"


@pytest.mark.parametrize("change", [{"seed": 2}, {"digests": {}}, {"digests": None}, {"commands": 7}])
def test_a_run_with_another_seed_or_with_damage_is_not_contained(document, change):
    assert not contains(document, document | change)
    assert not contains(document | change, document)


@pytest.mark.parametrize("change", [{"name": "mine"}, {"key_of_a_later_release": 1}])
def test_the_same_events_in_another_scenario_are_another_run(document, change):
    other = document | {"scenario": document["scenario"] | change}
    assert (contains(document, other), contains(other, other)) == (False, True)


def test_a_scenario_stays_the_same_without_a_key_that_has_its_default(document):
    earlier = dict(document["scenario"])
    del earlier["account"]
    assert contains(document, document | {"scenario": earlier})


def test_a_run_does_not_continue_one_without_digests(document):
    assert not continues(document, document | {"digests": {}})


def test_belonging_to_a_class_is_work_that_a_copy_without_the_tag_lacks():
    session = build_run("Ana")
    join_class(session, build_record("Ana"))
    tagged = build_document(session)
    untagged = tagged | {"highlights": [highlight for highlight in tagged["highlights"] if highlight["kind"] != TAG]}
    assert (contains(tagged, untagged), contains(untagged, tagged)) == (True, False)


def test_a_bookmark_that_one_future_has_removed_is_still_work_in_another():
    session = build_run("Ana")
    plain = build_document(session)
    session.bookmark("mine", 0)
    marked = build_document(session)
    dropped = tuple(name_bookmarks(session.bookmarks))
    assert contains(put_tag(plain, replace(session.tag, dropped=dropped)), marked)
    assert not contains(put_tag(plain, replace(session.tag.copy(), dropped=dropped)), marked)
