"""A run contains another one only if that is certain."""

import pytest

from app.run.saves.last_run import build_document
from app.run.work import contains, continues, name_part
from tests.helpers.class_records import build_run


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
