"""The list of what the user can do. An act does its thing twice: in the program, and in her diary."""

from collections.abc import Callable
from typing import NamedTuple


class Act(NamedTuple):
    perform: Callable
    is_possible: Callable
    weight: float


ACTS = {}
IN_VAIN = object()
"""What an act returns if the program has offered nothing to do it with."""


def act(is_possible, weight=1.0):
    """Add a coroutine function of the user to the acts."""

    def add(perform):
        assert perform.__name__ not in ACTS
        ACTS[perform.__name__] = Act(perform, is_possible, weight)
        return perform

    return add
