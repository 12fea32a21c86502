"""Snowman's polls, computed for all nodes at once in each tick of the clock.

A poll is evaluated when it ends, so it depends only on the past. Among the children of a block, a peer prefers the one
it received first (``BlockRecord.known_us``) unless its own polls favour another (``BlockRecord.choices``). Both are
looked up at the time the question arrives. Sources and simplifications are in chain/consensus/snowman.py.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from chain.consensus.base import Effect, Effects, Ensemble, FinalizeFor, GlobalView, Prefer, SetTimer
from chain.consensus.block_tree import BlockRecord, Nodes, Times
from chain.consensus.snowball import Counts, Mask, Snowball, choose_peers, split_luck
from chain.randomness import draw_array
from chain.units import MILLISECOND, NEVER, NodeId, TimeUs

POLL_BYTES: Final = 100
"""Approximate size of a PullQuery or Chits message."""
LEAST_INTERVAL_US: Final = 10 * MILLISECOND  # between polls that follow the network
_POLL: Final = "poll"
_AWARE, _MAYBE, _UNAWARE = np.arange(3, dtype=np.int8)  # whether a peer knows the block when asked
Indices = npt.NDArray[np.intp]
"""Flat indices of questions."""


class PollParameters(NamedTuple):
    """The part of ``SnowmanParameters`` that concerns polls."""

    sample_size: int
    alpha: int
    beta: int
    interval_us: int
    """0 follows the network."""
    concurrent: int
    max_processing: int
    patience: int = 0
    """See ``Snowball``."""


class Polls(Ensemble):
    """All nodes' polls. Ticks only while a block is open, that is, not yet accepted by every online node."""

    __slots__ = ("_is_ticking", "_open", "_settled", "_snowballs", "parameters", "powers")

    def __init__(self, parameters: PollParameters, powers: Sequence[int]) -> None:
        self.parameters = parameters
        self.powers = tuple(powers)
        self._settled = 0  # index of the highest block accepted by all
        self._open: list[int] = []  # indices of the blocks above it, parents first
        self._snowballs: dict[int, Snowball] = {}  # by index of the parent
        self._is_ticking = False

    def copy(self) -> Polls:
        other = Polls(self.parameters, self.powers)
        other._settled = self._settled
        other._is_ticking = self._is_ticking
        other._open = self._open.copy()
        other._snowballs = {index: snowball.copy() for index, snowball in self._snowballs.items()}
        return other

    def get_streaks(self, blocks: Sequence[BlockRecord]) -> dict[int, Counts]:
        """Return each node's number of consecutive successful polls, by index of the blocks being polled."""
        streaks: dict[int, Counts] = {}
        for block in blocks:
            snowball = self._snowballs.get(block.parent.index) if block.parent is not None else None
            streak = snowball.streaks.get(int.from_bytes(block.hash)) if snowball is not None else None
            if streak is not None:
                streaks[block.index] = streak
        return streaks

    def on_block(self, stage: GlobalView, block: BlockRecord) -> Effects:
        assert block.parent is not None
        if block.parent.index != self._settled and block.parent.index not in self._open:
            return ()  # on a rejected branch
        self._open.append(block.index)
        return self._tick_from(stage)

    def on_start(self, stage: GlobalView, node: NodeId) -> Effects:
        tree = stage.tree
        settled = tree.records[self._settled]
        final = tree.get_final(node, stage.now_us)
        if final.height < settled.height:
            lowest = max(final.height, settled.height - self.parameters.max_processing)
            self._settle(stage, tree.get_ancestor(settled, lowest))
        return self._tick_from(stage)

    def _tick_from(self, stage: GlobalView) -> Effects:
        if self._is_ticking or not self._open:
            return ()
        self._is_ticking = True
        return [self._set_timer(stage, -(-stage.now_us // self._unit_us))]

    @property
    def _unit_us(self) -> int:
        """Length of a tick. Polls that follow the network begin at any time, so each microsecond is one."""
        return self.parameters.interval_us or 1

    def _set_timer(self, stage: GlobalView, tick: int) -> SetTimer:
        """Return the timer for the end of the polls that begin at a tick."""
        wait_us = self.parameters.concurrent * self.parameters.interval_us or stage.get_round_trip_us()[1]
        return SetTimer(_POLL, TimeUs(max(stage.now_us, tick * self._unit_us + wait_us)), tick)

    def on_timer(self, stage: GlobalView, name: str, data: int) -> Effects:
        self._advance(stage)
        self._is_ticking = bool(self._open)
        if not self._open:
            return ()
        parameters = self.parameters
        ticks = (
            1
            if parameters.interval_us
            else max(LEAST_INTERVAL_US, stage.get_round_trip_us()[0] // parameters.concurrent)
        )
        return [*self._end_polls(stage, data), self._set_timer(stage, data + ticks)]

    def _advance(self, stage: GlobalView) -> None:
        """Advance the settled block to what every online node has accepted.

        Nodes that lag too far behind are ignored.
        """
        tree = stage.tree
        online = stage.get_online()
        settled = tree.records[self._settled]
        top = tree.get_first_final(stage.now_us)
        for record in map(tree.records.__getitem__, self._open if len(online) else ()):
            if record.parent is settled and record.final_us is not None and record.final_us[online].max() < NEVER:
                settled = record
        lowest = top.height - 2 * self.parameters.max_processing
        if settled.height < lowest:
            settled = tree.get_ancestor(top, lowest)
        if settled.index != self._settled:
            self._settle(stage, settled)

    def _settle(self, stage: GlobalView, settled: BlockRecord) -> None:
        kept = {settled.index: None}
        for record in stage.tree.records[settled.index + 1 :]:
            if record.parent is not None and record.parent.index in kept:
                kept[record.index] = None
        self._settled = settled.index
        self._open = list(kept)[1:]
        self._snowballs = {index: snowball for index, snowball in self._snowballs.items() if index in kept}

    def _end_polls(self, stage: GlobalView, tick: int) -> list[Effect]:
        """Count the answers to the polls that started at a tick and end now."""
        sent_us = tick * self._unit_us
        tree = stage.tree
        asking = self._get_asking(stage, sent_us)
        if not len(asking):
            return []
        alone = self._end_uncontested(stage, tick, asking)
        if alone is not None:
            return alone
        peers, query_us, is_answered = self._ask(stage, tick, asking)
        agrees = {self._settled: is_answered}  # by block: whether each answer supports it
        families: dict[int, list[BlockRecord]] = {}
        for record in map(tree.records.__getitem__, self._open):
            assert record.parent is not None
            families.setdefault(record.parent.index, []).append(record)
        is_asked = np.zeros(len(tree.records[0].known_us), dtype=np.bool_)
        is_asked[asking] = True
        effects: list[Effect] = []
        for index, family in families.items():
            parent = tree.records[index]
            children = sorted(family, key=lambda child: child.hash)
            answers = compute_answers(parent, children, peers, query_us, sent_us)
            votes = np.zeros((len(children), len(parent.known_us)), dtype=np.int64)
            for row, child in enumerate(children):
                agrees[child.index] = agrees[index] & answers[row]
                count = np.count_nonzero(agrees[child.index], axis=1)
                votes[row, asking] = count * (child.known_us[asking] <= sent_us)
            if len(children) == 1:
                effects += self._count_alone(children[0], votes[0] >= self.parameters.alpha, is_asked)
            else:
                effects += self._count(stage, parent, children, votes, is_asked)
        return effects

    def _get_asking(self, stage: GlobalView, sent_us: int) -> Nodes:
        """Return the online nodes that had a known but unaccepted block at a time."""
        online = stage.get_online()
        is_asking = np.zeros(len(online), dtype=np.bool_)
        for record in map(stage.tree.records.__getitem__, self._open):
            is_open = record.known_us[online] <= sent_us
            if record.final_us is not None:
                is_open &= record.final_us[online] > sent_us
            is_asking |= is_open
        return online[is_asking]

    def _ask(self, stage: GlobalView, tick: int, asking: Nodes) -> tuple[Nodes, Times, Mask]:
        """Return the peers, the times at which they are asked, and whether they answer in time.

        Each array has a row per asking node and a column per question.
        """
        peers, luck = self._draw(stage, tick, asking)
        levels = luck.astype(np.int64)
        sources = asking[:, None]
        out_us = stage.ask(sources, peers, levels & 0xFFF, POLL_BYTES)
        back_us = stage.ask(peers, sources, levels >> 12 & 0xFFF, POLL_BYTES)
        groups = stage.get_groups()
        sent_us = tick * self._unit_us
        back_us += out_us
        is_answered = back_us <= stage.now_us - sent_us
        if groups.any():  # not all are connected
            is_answered &= groups.take(sources) == groups.take(peers)
        out_us += sent_us
        return peers, out_us, is_answered

    def _draw(self, stage: GlobalView, tick: int, asking: Nodes) -> tuple[Nodes, npt.NDArray[np.uint32]]:
        """Return the peers and random values, with a row per asking node and a column per question.

        The lowest 12 bits of a random value are for the delay of the question, the next 12 for that of the answer.
        """
        size = self.parameters.sample_size
        nodes = len(stage.tree.records[0].known_us)
        luck = draw_array(stage.seed, "poll", tick, size=nodes * size).reshape(nodes, size)
        halves = split_luck(luck if len(asking) == nodes else luck[asking])
        return choose_peers(halves[..., 0], self.powers), halves[..., 1]

    def _end_uncontested(self, stage: GlobalView, tick: int, asking: Nodes) -> list[Effect] | None:
        """Do the same faster if no blocks compete and all nodes are connected; otherwise return None.

        Delays then matter only if an answer might be late, or if a peer received a block while the question was in
        transit. So they are computed only for these questions.
        """
        records = stage.tree.records
        longest_us = stage.get_longest_us()
        open_ = [records[index] for index in self._open]
        if longest_us is None or len({id(record.parent) for record in open_}) < len(open_) or stage.get_groups().any():
            return None
        if any(stage.tree.get_choices(record.parent, stage.now_us) is not None for record in open_ if record.parent):
            return None
        peers, luck = self._draw(stage, tick, asking)
        stage.count_asked(2 * (peers.size - int(np.count_nonzero(peers == asking[:, None]))), POLL_BYTES)
        questions = Questions(
            stage=stage, asking=asking, peers=peers, luck=luck, sent_us=tick * self._unit_us, longest_us=longest_us
        )
        silent = questions.find_late(stage.now_us - questions.sent_us)
        agrees = {self._settled: silent}  # by block: answers that do not support it
        is_asked = np.zeros(len(records[0].known_us), dtype=np.bool_)
        is_asked[asking] = True
        effects: list[Effect] = []
        for child in open_:
            assert child.parent is not None
            is_success = np.zeros(len(is_asked), dtype=np.bool_)
            knows = child.known_us[asking] <= questions.sent_us
            unaware = None
            if knows.any():  # otherwise no node has asked about it or its descendants
                unaware = questions.find_unaware(child.known_us, agrees[child.parent.index])
                is_success[asking] = (questions.count(unaware) >= self.parameters.alpha) & knows
            agrees[child.index] = unaware
            effects += self._count_alone(child, is_success, is_asked)
        return effects

    def _get_snowball(self, parent: BlockRecord) -> Snowball:
        """Return the instance that decides between the children of a block."""
        return self._snowballs.setdefault(parent.index, Snowball(len(parent.known_us), self.parameters.patience))

    def _count_alone(self, child: BlockRecord, is_success: Mask, is_asked: Mask) -> list[Effect]:
        """Update the Snowball instance of an only child, and finalize it for the nodes that now accept it."""
        assert child.parent is not None
        snowball = self._get_snowball(child.parent)
        number = int.from_bytes(child.hash)
        snowball.apply_successes(number, is_success, is_asked)
        streaks = snowball.streaks[number]
        if streaks.max() < self.parameters.beta:
            return []
        is_sure = is_asked & (streaks >= self.parameters.beta)
        if child.final_us is not None:
            is_sure &= child.final_us == NEVER
        return [FinalizeFor(child.hash, np.flatnonzero(is_sure))] if is_sure.any() else []

    def _count(
        self, stage: GlobalView, parent: BlockRecord, children: list[BlockRecord], votes: Counts, is_asked: Mask
    ) -> list[Effect]:
        """Update the Snowball instance of a block's children, and return new preferences and acceptances.

        The children must be in order of their hashes.
        """
        snowball = self._get_snowball(parent)
        known_us = np.stack([child.known_us for child in children])
        values = [int.from_bytes(child.hash) for child in children]
        choice = snowball.apply_query(values, votes, known_us, self.parameters.alpha, is_asked)
        finals = [NEVER if child.final_us is None else child.final_us for child in children]
        is_free = is_asked.copy()
        effects = list[Effect]()
        for row, final_us in enumerate(finals):
            choice = np.where(np.less(final_us, NEVER), row, choice)
            is_free &= np.equal(final_us, NEVER)
        for row, child in enumerate(children):
            is_sure = is_free & (snowball.streaks[values[row]] >= self.parameters.beta)
            if is_sure.any():
                choice = np.where(is_sure, row, choice)
                effects.append(FinalizeFor(child.hash, np.flatnonzero(is_sure)))
        indexes = np.array([child.index for child in children])
        led = np.where(choice == np.argmin(known_us, axis=0), -1, indexes[choice])
        before = stage.tree.get_choices(parent, stage.now_us)
        if (led >= 0).any() if before is None else (led != before).any():
            effects.append(Prefer(parent.hash, led))
        return effects


class Questions:
    """The questions of one tick, with a row per asking node. Sets of questions are masks; None is the empty set."""

    def __init__(
        self,
        stage: GlobalView,
        asking: Nodes,
        peers: Nodes,
        luck: npt.NDArray[np.uint32],
        sent_us: int,
        longest_us: Times,
    ) -> None:
        self.sent_us = sent_us
        self._stage = stage
        self._asking = asking
        self._peers = peers
        self._luck = luck
        self._longest_us = longest_us

    def find_late(self, limit_us: int) -> Mask | None:
        """Return the questions whose answers take longer than a limit."""
        is_slow = self._longest_us > limit_us // 2  # per random value: might take more than half the limit
        if not is_slow.any():
            return None
        there = self._luck & 0xFFF
        back = self._luck >> 12 & 0xFFF
        if is_slow.argmin() == np.count_nonzero(is_slow):  # all slow values come first
            maybe = np.minimum(there, back) < np.count_nonzero(is_slow)
        else:
            maybe = is_slow.take(there) | is_slow.take(back)
        indices = maybe.ravel().nonzero()[0]
        sources = self._asking.take(indices // self._peers.shape[1])
        peers = self._peers.ravel().take(indices)
        levels = self._luck[maybe].astype(np.int64)
        span_us = self._stage.compute_asked_us(sources, peers, levels & 0xFFF)
        span_us += self._stage.compute_asked_us(peers, sources, levels >> 12 & 0xFFF)
        late = indices[span_us > limit_us]
        if not len(late):
            return None
        return self._build_mask(late)

    def find_unaware(self, known_us: Times, besides: Mask | None) -> Mask | None:
        """Return the questions that reach a peer before it knows a block, in addition to ``besides``."""
        if known_us.max() <= self.sent_us:
            return besides
        is_aware = known_us <= self.sent_us
        stage_of = np.where(known_us <= self.sent_us + int(self._longest_us.max()), _MAYBE, _UNAWARE)
        stage_of[is_aware] = _AWARE
        found = stage_of.take(self._peers)
        unaware = found != _AWARE
        maybe = found == _MAYBE
        indices = maybe.ravel().nonzero()[0]
        if len(indices):
            sources = self._asking.take(indices // self._peers.shape[1])
            peers = self._peers.ravel().take(indices)
            levels = self._luck[maybe].astype(np.int64) & 0xFFF
            out_us = self._stage.compute_asked_us(sources, peers, levels)
            unaware.ravel()[indices] = known_us.take(peers) > out_us + self.sent_us
        return np.asarray(unaware if besides is None else unaware | besides, dtype=np.bool_)

    def count(self, excepted: Mask | None) -> Counts:
        """Return the number of questions per row that are not in a set."""
        rows, size = self._peers.shape
        if excepted is None:
            return np.full(rows, size, dtype=np.int64)
        return np.asarray(size - np.count_nonzero(excepted, axis=1), dtype=np.int64)

    def _build_mask(self, indices: Indices) -> Mask:
        mask = np.zeros(self._peers.shape, dtype=np.bool_)
        mask.ravel()[indices] = True
        return mask


def compute_answers(
    parent: BlockRecord, children: list[BlockRecord], peers: Nodes, query_us: Times, sent_us: int
) -> list[Mask]:
    """Return for each child whether the peers knew it and preferred it to its siblings when asked.

    The children must be in order of their hashes, because the smaller hash wins if two became known at the same time.
    """
    knows = [_is_known(child, peers, query_us, sent_us) for child in children]
    if len(children) == 1:
        return knows
    indexes = np.array([child.index for child in children])
    first = indexes[np.argmin(np.stack([child.known_us for child in children]), axis=0)]
    prefers = first[peers]
    for since_us, led in parent.choices or ():
        chosen = np.where(led >= 0, led, first)[peers]
        prefers = chosen if since_us <= sent_us else np.where(query_us >= since_us, chosen, prefers)
    return [mask & (prefers == index) for mask, index in zip(knows, indexes, strict=True)]


def _is_known(block: BlockRecord, peers: Nodes, query_us: Times, sent_us: int) -> Mask:
    if block.known_us.max() <= sent_us:
        return np.ones(peers.shape, dtype=np.bool_)
    return np.asarray(block.known_us.take(peers) <= query_us)
