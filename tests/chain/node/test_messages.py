"""Messages and quorums: when a node has enough votes is an order statistic of arrivals, updated per vote."""

from dataclasses import dataclass

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.consensus.base import Broadcast, Envelope
from chain.network.propagation import Spread
from chain.node.message_records import compute_order_statistic
from chain.node.messages import MessageTable
from chain.units import NEVER, Hash, NodeId, TimeUs

NODES = 5
TOPIC = ("vote", 1)


@dataclass(frozen=True)
class Vote:
    sender: int
    value: bytes
    arrivals: tuple[int, ...]


def add(table: MessageTable, vote: Vote, number: int, weight: int = 1) -> list[str]:
    """Publish a vote, and return the watches that changed."""
    key = number.to_bytes(32)
    arrival = np.array(vote.arrivals, dtype=np.int64)
    spread = Spread(key, 0, 0, 100, "message", True, arrival, np.zeros(NODES, dtype=np.int16))
    about = Envelope(TOPIC, vote.value, vote.sender, weight)
    record = table.add(Hash(key), Broadcast(None), about, NodeId(0), TimeUs(0), spread)
    return [watch.name for watch in table.update(record)]


def test_a_quorum_is_reached_when_its_last_vote_arrives() -> None:
    table = MessageTable(NODES)
    watch = table.watch(2, TOPIC, b"A", 3, "three for A")
    for number, arrivals in enumerate([(1, 9, 3, 4, 5), (2, 8, 3, 4, 5)]):
        assert add(table, Vote(number, b"A", arrivals), number) == []
    add(table, Vote(2, b"B", (0, 0, 0, 0, 0)), 2)
    assert watch.quorum_us is None
    assert add(table, Vote(3, b"A", (7, 7, 7, 7, NEVER)), 3) == ["three for A"]
    assert watch.quorum_us is not None
    assert watch.quorum_us.tolist() == [7, 9, 7, 7, NEVER]
    assert add(table, Vote(4, b"A", (6, 9, 8, 2, 6)), 4) == ["three for A"]
    assert watch.quorum_us.tolist() == [6, 9, 7, 4, 6]
    assert add(table, Vote(5, b"A", (9, 9, 9, 9, 9)), 5) == []


def test_counts_votes_in_batches_of_any_size_with_64_bit_delays() -> None:
    table = MessageTable(NODES)
    luck = np.random.default_rng(27)
    arrivals = []
    for size, longest_us in (2, 10**6), (1, 10**6), (130, 10**6), (60, NEVER), (1, 10**6):
        for row in luck.integers(longest_us, size=(size, NODES)).tolist():
            add(table, Vote(len(arrivals), b"A", row), len(arrivals))
            arrivals.append(row)
        stack = table.tallies[TOPIC].get_stack(None)
        ranked = [stack.compute_quorum_us(count + 1) for count in range(len(arrivals))]
        assert np.array_equal(ranked, np.sort(arrivals, axis=0))


def test_waiting_nodes_are_notified_once_and_in_order() -> None:
    table = MessageTable(NODES)
    for node in (3, 1, 4):
        watch = table.watch(node, TOPIC, None, 1, "any")
    assert watch.get_next_us() == NEVER
    add(table, Vote(0, b"A", (1, 5, 1, 5, 8)), 0)
    assert watch.get_next_us() == 5
    assert watch.pop_due(4) == []
    assert watch.pop_due(5) == [1, 3]
    assert (watch.get_next_us(), watch.pop_due(5)) == (8, [])
    assert table.watch(1, TOPIC, None, 1, "any") is watch
    assert watch.pop_due(6) == [1]


def test_counts_a_sender_once_and_keeps_conflicting_votes() -> None:
    table = MessageTable(NODES)
    anything = table.watch(0, TOPIC, None, 2, "two for anything")
    add(table, Vote(7, b"A", (1,) * NODES), 0)
    add(table, Vote(7, b"B", (2,) * NODES), 1)
    add(table, Vote(7, b"A", (3,) * NODES), 2)
    assert anything.quorum_us is None
    assert [(one.value, other.value) for one, other in table.tallies[TOPIC].conflicts] == [(b"A", b"B")]
    add(table, Vote(8, b"", (5,) * NODES), 3)
    assert anything.quorum_us is not None
    assert anything.quorum_us.tolist() == [5] * NODES


def test_forgetting_a_topic_removes_its_messages_and_watches() -> None:
    table = MessageTable(NODES)
    table.watch(0, TOPIC, None, 1, "any")
    add(table, Vote(0, b"A", (1,) * NODES), 0)
    assert table.forget([TOPIC, ("unknown",)]) == [bytes(32)]
    assert (table.tallies, table.records, table.watches, table.count) == ({}, {}, {}, 1)
    assert table.get(bytes(32)) is None


@pytest.mark.parametrize(
    ("weights", "threshold", "expected"),
    [([1, 1, 1], 2, 20), ([1, 1, 1], 3, 30), ([3, 1, 1], 3, 10), ([3, 1, 1], 4, 20), ([1, 1, 5], 3, 30)],
)
def test_a_quorum_counts_votes_by_weight(weights: list[int], threshold: int, expected: int) -> None:
    arrivals = np.array([[10], [20], [30]], dtype=np.int64)
    assert compute_order_statistic(arrivals, weights, threshold).tolist() == [expected]


VOTES = st.lists(
    st.builds(
        Vote,
        st.integers(0, 9),
        st.sampled_from([b"A", b"B"]),
        st.tuples(*[st.one_of(st.integers(0, 20), st.just(int(NEVER)))] * NODES),
    ),
    max_size=25,
)


@given(VOTES, st.lists(st.integers(1, 4), min_size=10, max_size=10), st.integers(1, 20), st.booleans())
def test_adding_votes_one_by_one_equals_adding_them_at_once(
    votes: list[Vote], weights: list[int], threshold: int, are_equal: bool
) -> None:
    """Checked against a model that sums the weights of known senders, for each node and time."""
    weights = [2] * 10 if are_equal else weights
    table = MessageTable(NODES)
    watches = {value: table.watch(0, TOPIC, value, threshold, "q") for value in (None, b"A", b"B")}
    for number, vote in enumerate(votes):
        add(table, vote, number, weights[vote.sender])
        table = table if number % 7 else table.copy()
        watches = {watch.value: watch for watch in table.watches.values()}
        for value, watch in watches.items():
            for node in range(NODES):
                heard = [weigh(votes[: number + 1], weights, value, node, at_us) for at_us in range(21)]
                expected = min((at_us for at_us in range(21) if heard[at_us] >= threshold), default=NEVER)
                assert (NEVER if watch.quorum_us is None else watch.quorum_us[node]) == expected
                assert table.tallies[TOPIC].get_stack(value).compute_weight(node, 11) == heard[11]
    late = table.watch(1, TOPIC, b"A", threshold, "late")
    assert late.quorum_us is None or late.quorum_us.tolist() == watches[b"A"].quorum_us.tolist()  # type: ignore[union-attr]


def weigh(votes: list[Vote], weights: list[int], value: bytes | None, node: int, at_us: int) -> int:
    senders = {vote.sender for vote in votes if value in (None, vote.value) and vote.arrivals[node] <= at_us}
    return sum(weights[sender] for sender in sorted(senders))
