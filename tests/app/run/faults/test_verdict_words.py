"""A verdict says whether a failure is over."""

import pytest

from app.run.faults.verdict_words import describe_failures

SAFE = {"conflicting_nodes": 0, "conflicting_final_blocks": 0, "lost_confirmed_blocks": 0}


@pytest.mark.parametrize(("is_ongoing", "lead"), [(True, "The chain has halted:"), (False, "The chain halted:")])
def test_the_last_of_several_halts_decides_whether_the_chain_is_still_halted(is_ongoing, lead):
    halts = [
        {"of": "blocks", "from_seconds": 60, "seconds": 200, "is_ongoing": False},
        {"of": "blocks", "from_seconds": 500, "seconds": 100, "is_ongoing": is_ongoing},
    ]
    [sentence] = describe_failures(SAFE | {"halts": halts})
    assert sentence.startswith(lead)
