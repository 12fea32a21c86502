"""A verdict says whether a failure is over, and claims no more than the run shows."""

from collections import defaultdict

import pytest

from app.run.faults.verdict_words import describe_failures, describe_notes

SAFE = {"conflicting_nodes": 0, "conflicting_final_blocks": 0, "lost_confirmed_blocks": 0}


@pytest.mark.parametrize(("is_ongoing", "lead"), [(True, "The chain has halted:"), (False, "The chain halted:")])
def test_the_last_of_several_halts_decides_whether_the_chain_is_still_halted(is_ongoing, lead):
    halts = [
        {"of": "blocks", "from_seconds": 60, "seconds": 200, "is_ongoing": False},
        {"of": "blocks", "from_seconds": 500, "seconds": 100, "is_ongoing": is_ongoing},
    ]
    [sentence] = describe_failures(SAFE | {"halts": halts})
    assert sentence.startswith(lead)


def test_a_nonce_used_on_both_sides_is_not_called_a_double_spend_since_it_may_be_an_accident():
    [sentence] = describe_notes({"notes": defaultdict(list, displaced_payments=1)})
    assert sentence.startswith("A fork permanently undid 1 confirmed payment whose nonce was used for something else")
