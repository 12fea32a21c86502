"""Runs don't depend on NumPy's default integer, which has 32 bits in browsers and on 32-bit systems."""

from collections.abc import Callable
from typing import Any

import numpy as np
import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.network import announce
from chain.network.topology import index_links
from chain.scenario import apply_settings, build
from chain.simulation.commands import Partition
from chain.units import MINUTE

NAMES = ("array", "arange", "full", "where", "flatnonzero", "searchsorted", "lexsort", "argsort", "bincount", "cumsum")


def give_default_integers(make: Callable[..., Any]) -> Callable[..., Any]:
    """Return a NumPy function as it behaves where default integers have 32 bits."""

    def make_small(*given: Any, **named: Any) -> Any:
        made = make(*given, **named)
        is_wide = any(getattr(value, "dtype", None) == np.int64 for value in given)
        if made.dtype != np.int64 or "dtype" in named or (is_wide and make.__name__ in ("where", "array", "cumsum")):
            return made
        if made.size and abs(made).max() >= 1 << 31:
            assert make.__name__ in ("array", "full"), "Python int too large to convert to C long"
            return made
        return made.astype(np.int32)

    return make_small


@pytest.mark.parametrize(
    ("name", "minutes", "settings"),
    [
        ("bitcoin-2019", 25, []),
        ("classroom", 1, []),
        ("classroom", 1, ["consensus.protocol=snowman"]),
        ("traitors", 1, []),
    ],
)
def test_results_are_the_same_with_32_bit_default_integers(
    name: str, minutes: int, settings: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def run() -> str:
        index_links.cache_clear()
        simulation = build(apply_settings(read_shipped_scenario(name), settings), 7)
        simulation.run_until(minutes * MINUTE // 2)
        simulation.submit(Partition(where="europe asia", duration="20s"))
        simulation.run_until(minutes * MINUTE)
        return simulation.compute_digest()

    monkeypatch.setattr(announce, "is_numba_installed", lambda: False)  # as there
    with_64_bits = run()
    for function in NAMES:
        monkeypatch.setattr(np, function, give_default_integers(getattr(np, function)))
    assert run() == with_64_bits
