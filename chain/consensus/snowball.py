"""Snowball, the decision rule of Avalanche's protocols: repeatedly poll random peers and follow large majorities.

A node asks ``k`` peers, drawn by stake with replacement, for their preference. If ``alpha`` of them name one value, the
query succeeds and the value gains strength. The node prefers the strongest value, and accepts a value for good after
``beta`` consecutive successes.

All functions work on many nodes at once: arrays have a row per value and a column per node. Values are integers; for
blocks, these are the hashes.

Source: Team Rocket, Yin, Sekniqi, van Renesse & Sirer, "Scalable and Probabilistic Leaderless BFT Consensus through
Metastability", arXiv:1906.08936, Figure 3 (Snowball); AvalancheGo, snow/consensus/snowball (tree.go), with one alpha
for preference and for confidence.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import accumulate
from typing import Final

import numpy as np
import numpy.typing as npt

from chain.randomness import draw_array

Counts = npt.NDArray[np.int64]
Mask = npt.NDArray[np.bool_]

K: Final = 20
ALPHA: Final = 15
BETA: Final = 20
"""AvalancheGo, snowball.DefaultParameters."""
UNDECIDED: Final = -1


class Snowball:
    """The counters of one decision, for all nodes.

    With more than two values, a plurality could persist without ever reaching a quorum. So values are decided bit by
    bit, as in AvalancheGo (tree.go): each bit where values diverge has a binary instance, and a query counts for a side
    if ``alpha`` peers name any value on it.

    With ``patience``, a node forgets its strengths, but not its preference, after that many failed queries in a row.
    Otherwise two equal camps can each be so sure of their own value that chance hardly ever moves one of them.
    """

    __slots__ = ("_failures", "_sides", "_strengths", "nodes", "patience", "streaks", "wins")

    def __init__(self, nodes: int, patience: int = 0) -> None:
        self.nodes = nodes
        self.patience = patience
        self.wins: dict[int, Counts] = {}
        """Each node's number of successful queries per value (d in Figure 3)."""
        self.streaks: dict[int, Counts] = {}
        """Each node's number of consecutive successes per value (cnt in Figure 3)."""
        self._strengths: dict[tuple[int, int], Counts] = {}  # successes for 0 and 1, by (bit, prefix)
        self._sides: dict[tuple[int, int], Counts] = {}  # each node's preference: 0, 1 or -1 (initial)
        self._failures: dict[tuple[int, int], Counts] = {}  # queries since the last success for either side

    def apply_query(self, values: Sequence[int], votes: Counts, known_us: Counts, alpha: int, is_asked: Mask) -> Counts:
        """Count one query per asking node, and return the row of each node's preferred value.

        ``values`` must be in ascending order. ``votes`` and ``known_us`` have a row per value: the number of peers that
        named it, and when the node first knew it. Before its first success, a node prefers the value it knew first.
        """
        for value, row in zip(values, votes, strict=True):
            self.apply_successes(value, row >= alpha, is_asked)
        return self._choose(values, list(range(len(values))), votes, known_us, alpha)

    def apply_successes(self, value: int, is_success: Mask, is_asked: Mask) -> None:
        """Count the successful queries for a value. If there is only one value, no further step is needed."""
        wins = self.wins.get(value)
        streak = self.streaks.get(value)
        if wins is None or streak is None:
            wins = streak = np.zeros(self.nodes, dtype=np.int64)
        self.wins[value] = wins + is_success
        self.streaks[value] = np.where(is_asked, (streak + 1) * is_success, streak)

    def _choose(self, values: Sequence[int], rows: list[int], votes: Counts, known_us: Counts, alpha: int) -> Counts:
        if len(rows) == 1:
            return np.full(self.nodes, rows[0], dtype=np.int64)
        bit = (values[rows[0]] ^ values[rows[-1]]).bit_length() - 1
        sides = [[row for row in rows if values[row] >> bit & 1 == side] for side in (0, 1)]
        key = bit, values[rows[0]] >> bit + 1
        won = np.stack([votes[side].sum(axis=0) >= alpha for side in sides])
        strength = self._strengths.get(key)
        if strength is None:  # include successes from before the values diverged
            strength = np.stack([sum(self.wins[values[row]] for row in side) for side in sides])
        else:
            strength = strength + won
        if self.patience:
            self._failures[key] = np.where(won.any(axis=0), 0, self._failures.get(key, 0) + 1)
            strength = np.where(self._failures[key] >= self.patience, 0, strength)
        first = np.array([row in sides[1] for row in rows], dtype=np.int64)[np.argmin(known_us[rows], axis=0)]
        led = self._sides.get(key, np.full(self.nodes, -1, dtype=np.int64))
        prefers = np.where(led >= 0, led, first)
        for side in (0, 1):
            prefers = np.where(won[side] & (strength[side] > strength[1 - side]), side, prefers)
        self._strengths[key] = strength
        self._sides[key] = np.where((led >= 0) | (prefers != first), prefers, -1)
        zero, one = (self._choose(values, side, votes, known_us, alpha) for side in sides)
        return np.where(prefers == 0, zero, one)

    def copy(self) -> Snowball:
        """Return independent counters. Arrays can be shared, since they are never changed in place."""
        other = Snowball(self.nodes, self.patience)
        other._failures = self._failures.copy()
        other.wins = self.wins.copy()
        other.streaks = self.streaks.copy()
        other._strengths = self._strengths.copy()
        other._sides = self._sides.copy()
        return other


def choose_peers(luck32: npt.NDArray[np.uint32], powers: Sequence[int]) -> Counts:
    """Return the node drawn by each random value, weighted by stake to within 2^-32."""
    if min(powers) == max(powers):
        return luck32.astype(np.int64) * len(powers) >> 32
    return np.searchsorted(_build_bounds(tuple(powers)), luck32, side="right")


@lru_cache(maxsize=4)
def _build_bounds(powers: tuple[int, ...]) -> Counts:
    total = sum(powers)
    return np.array([-(-(power << 32) // total) for power in accumulate(powers)], dtype=np.int64)


def split_luck(luck: npt.NDArray[np.uint64]) -> npt.NDArray[np.uint32]:
    """Split each value into its low and high half along a new last axis."""
    return luck.astype("<u8", copy=False).view("<u4").reshape(*luck.shape, 2)


@dataclass(frozen=True, slots=True)
class Decision:
    """The outcome of a decision between two values."""

    rounds: Counts
    """Number of rounds until each honest node accepted a value, or the total if it did not."""
    accepted: Counts
    """The value each honest node accepted: 0, 1 or UNDECIDED."""


def run_snowball(
    seed: int,
    nodes: int,
    supporters: int,
    k: int = K,
    alpha: int = ALPHA,
    beta: int = BETA,
    *,
    byzantine: int = 0,
    is_frozen: bool = False,
    max_rounds: int = 2000,
) -> Decision:
    """Simulate one decision by ``nodes`` equal nodes in synchronous rounds. The first ``supporters`` prefer value 1.

    The last ``byzantine`` nodes always name the value that fewer honest nodes prefer, which prolongs a split as much as
    possible. With ``is_frozen``, peers always answer their initial preference, so every query has the same odds.
    """
    honest = nodes - byzantine
    preference = (np.arange(honest) < supporters).astype(np.int64)
    known_us = np.stack((preference, 1 - preference))  # each node knew its preferred value first
    snowball = Snowball(honest)
    equal = (1,) * nodes
    rounds = np.zeros(honest, dtype=np.int64)
    accepted = np.full(honest, UNDECIDED, dtype=np.int64)
    answers = np.empty(nodes, dtype=np.int64)
    answers[:honest] = preference
    for number in range(max_rounds):
        is_open = accepted == UNDECIDED
        if not is_open.any():
            break
        if not is_frozen:
            answers[:honest] = preference
        answers[honest:] = 2 * int(np.count_nonzero(preference)) <= honest
        luck = draw_array(seed, "snowball", number, size=honest * k).reshape(honest, k)
        for_one = answers[choose_peers(split_luck(luck)[..., 0], equal)].sum(axis=1)
        votes = np.stack((k - for_one, for_one)) * is_open
        preference = snowball.apply_query((0, 1), votes, known_us, alpha, is_open)
        rounds += is_open
        for value in (0, 1):
            accepted[is_open & (snowball.streaks[value] >= beta)] = value
        preference = np.where(accepted == UNDECIDED, preference, accepted)
    return Decision(rounds, accepted)
