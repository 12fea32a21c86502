"""The tier that each test belongs to, and the tests that the merge check leaves out."""

import inspect
import os
from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
TIERS = ("browser", "e2e", "ui", "slow", "numba", "quick")
"""Each test is in one of these, described in pyproject.toml. They start in this order, the longest first."""
E2E_FIXTURES = {"serve", "start_node", "run_node", "site", "site_zip", "solidity_cache"}
E2E_MODULES = {"pexpect", "distributed"}
SLOW_TESTS = set((TESTS / "slow_tests.txt").read_text(encoding="utf-8").splitlines())


def read_tier_only(text: str) -> set[str]:
    """Return the ids in a list that has each file's path, and its tests indented below."""
    ids = set()
    for line in text.splitlines():
        if line.startswith("tests/"):
            path = line
        elif line.startswith(" "):
            ids.add(f"{path}::{line.strip()}")
    return ids


TIER_ONLY = read_tier_only((TESTS / "tier_only.txt").read_text(encoding="utf-8"))


def get_function_id(test_id: str) -> str:
    """Return a test's id without its parameters."""
    return test_id.partition("[")[0]


def is_tier_only(test_id: str) -> bool:
    """Return whether the merge check leaves out this case, or all cases of its function."""
    return test_id in TIER_ONLY or get_function_id(test_id) in TIER_ONLY


def find_tier(test: pytest.Function) -> str:
    """Return the tier that a test is marked with, or else the one that follows from what it needs and costs."""
    markers = list(test.iter_markers())
    if tier := next((marker.name for marker in markers if marker.name in TIERS), ""):
        return tier
    if "chromium" in test.fixturenames:
        return "browser"
    reasons = " ".join(marker.kwargs.get("reason", "") for marker in markers)
    if "Vyper" in reasons or E2E_FIXTURES & set(test.fixturenames) or E2E_MODULES & set(vars(test.module)):
        return "e2e"
    if inspect.iscoroutinefunction(test.function):  # it drives a running application or server
        return "e2e" if "server" in test.path.parts else "ui"
    if "`fast`" in reasons:
        return "numba"
    is_slow = get_function_id(test.nodeid) in SLOW_TESTS and not os.environ.get("CHAINROOM_ANY_COST")
    return "slow" if is_slow else "quick"
