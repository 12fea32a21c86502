"""The user of test_own_run.py knows every command, key and route that can reach app/run/destroying.py."""

import pytest

from tests.helpers.week import reach
from tests.helpers.week.ways import JUNCTIONS, UNPLAYED_CALLS, WAYS, Unplayed
from tests.helpers.week.week import ACTS

pytestmark = pytest.mark.quick


def test_each_way_to_destroy_is_in_the_table():
    found = reach.list_ways(JUNCTIONS)
    assert not sorted(found - WAYS.keys()), "give the user an act for each, and enter it in tests/helpers/week/ways.py"
    assert not sorted(WAYS.keys() - found), "these no longer destroy, so remove them from tests/helpers/week/ways.py"


def test_the_table_names_only_acts_and_calls_that_exist():
    named = {name for acts in WAYS.values() if not isinstance(acts, Unplayed) for name in acts.split()}
    assert named <= ACTS.keys()
    assert UNPLAYED_CALLS.keys() <= {str(caller) for caller, _ in reach.list_calls()}
