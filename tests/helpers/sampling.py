"""The cases of a test marked ``sampled`` take turns, so that ``.ci/run`` ends within an hour."""

from collections import Counter
from collections.abc import Iterator

import pytest

TURNS = 3


def iter_sample(tests: list[pytest.Function], turn: int) -> Iterator[pytest.Function]:
    """Yield the tests of a turn. Each function keeps a case, and any ``TURNS`` consecutive turns cover all cases."""
    totals = Counter(test.function for test in tests if test.get_closest_marker("sampled"))
    seen = Counter()
    for test in tests:
        if not test.get_closest_marker("sampled"):
            yield test
            continue
        seen[test.function] += 1
        period = min(TURNS, totals[test.function])
        if (seen[test.function] + turn) % period == 0:
            yield test
