"""Finds the votes in a trace of any protocol, and those on which a node has decided.

A message votes for the block that it names. One that names none votes for the block of the message that it answers.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from typing import NamedTuple

from chain.trace.contents import BLOCK, HEIGHT_NAMES
from chain.trace.model import Message, Round, Trace
from chain.units import NEVER


class Vote(NamedTuple):
    """A message's support for a block."""

    message: Message
    block: str
    round: Round | None
    question: Message | None = None
    """The message that it answers, if only that names the block."""


@dataclass(frozen=True, slots=True)
class Ballot:
    """Votes of one kind, round and block, one from each node."""

    votes: tuple[Vote, ...]
    block: str
    backers: tuple[str, ...]
    """The lanes that sent them, and a leader whose own vote goes without saying."""

    @property
    def kind(self) -> str:
        """That of its messages."""
        return self.votes[0].message.kind

    @property
    def round(self) -> Round | None:
        """That of its votes."""
        return self.votes[0].round

    def has_any(self, messages: tuple[int, ...]) -> bool:
        """Return whether one of some messages is among its votes."""
        return any(vote.message.number in messages for vote in self.votes)


def get_arrival_us(message: Message, lane: str) -> int:
    """Return when a lane has a message; NEVER if it doesn't get it."""
    if message.lane == lane:
        return message.sent_us
    times_us = (arrival.at_us for arrival in message.arrivals if arrival.lane == lane and arrival.at_us is not None)
    return next(times_us, NEVER)


def has_own_height(message: Message) -> bool:
    """Return whether a message names a height. If so, its protocol may count rounds anew at each height."""
    return any(name in HEIGHT_NAMES for name, _ in message.fields)


class Evidence:
    """Answers questions about a trace."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.steps = {step.number: step for step in trace.steps}
        self.lanes = {lane.name: lane for lane in trace.lanes}
        self.messages = list(trace.messages.values())
        self.votes = [vote for message in self.messages if (vote := self._read_vote(message))]
        self._by_block = defaultdict[str, list[Message]](list)
        for message in self.messages:
            self._by_block[message.block].append(message)

    def _read_vote(self, message: Message) -> Vote | None:
        if message.kind == BLOCK or message.is_refusal:
            return None
        if message.block:
            return Vote(message, message.block, message.round)
        question = self.find_question(message)
        return Vote(message, question.block, question.round, question) if question and question.block else None

    def find_question(self, message: Message) -> Message | None:
        """Return the message that one answers: that which woke its step, if it goes to that one's sender."""
        step = None if message.step is None else self.steps.get(message.step)
        if step is None or step.handler == "on_quorum" or not step.woken_by:
            return None
        question = self.trace.messages.get(step.woken_by[0])
        if question is None or question.lane == message.lane:
            return None
        return question if self.lanes[question.lane].node == message.target else None

    def is_honest(self, lane: str) -> bool:
        """Return whether a lane has never lied."""
        return self.lanes[lane].is_honest

    def descends(self, block: str, ancestor: str) -> bool:
        """Return whether a block is another, or is built on it."""
        blocks = self.trace.blocks
        while block in blocks and blocks[block].height > blocks[ancestor].height:
            block = blocks[block].parent
        return block == ancestor

    def find_proposal(self, block: str) -> Message | None:
        """Return the message with which a block first appeared: the block itself, unless another announced it."""
        messages = self._by_block[block]
        alongside = [message for message in messages if message.step == messages[0].step]
        has_proposal = len(alongside) > 1 and alongside[0].kind == BLOCK
        if has_proposal and len({other.lane for other in messages if other.label == alongside[1].label}) == 1:
            return alongside[1]
        return messages[0] if messages else None

    def list_ballots(self, votes: Iterable[Vote]) -> list[Ballot]:
        """Return votes in groups, in the order in which these began."""
        groups = defaultdict[tuple[str, Round | None, str], dict[int, Vote]](dict)
        for vote in votes:
            groups[vote.message.kind, vote.round, vote.block].setdefault(self.lanes[vote.message.lane].node, vote)
        return [self.build_ballot(tuple(group.values())) for group in groups.values()]

    def build_ballot(self, votes: tuple[Vote, ...]) -> Ballot:
        """Return the ballot of some equal votes."""
        first = votes[0]
        backers = {self.lanes[vote.message.lane].node: vote.message.lane for vote in votes}
        if leader := first.question or self._find_silent_proposal(first):
            backers.setdefault(self.lanes[leader.lane].node, leader.lane)
        return Ballot(votes, first.block, tuple(sorted(backers.values())))

    def _find_silent_proposal(self, vote: Vote) -> Message | None:
        """Return the proposal of a vote's block, if its leader sends no such votes, as PBFT's sends no Prepare."""
        proposal = self.find_proposal(vote.block)
        if proposal is None or proposal.kind in (BLOCK, vote.message.kind) or proposal.round != vote.round:
            return None
        kinds = [message.kind for message in self._by_block[vote.block] if message.lane != proposal.lane]
        own_kinds = {message.kind for message in self._by_block[vote.block] if message.lane == proposal.lane}
        is_first_phase = kinds[:1] == [vote.message.kind]
        return proposal if is_first_phase and vote.message.kind not in own_kinds else None

    def list_received(self, lane: str, at_us: int, root: str) -> list[Vote]:
        """Return the votes that a lane has at a time for a block, or for those that are built on it."""
        votes = (vote for vote in self.votes if get_arrival_us(vote.message, lane) <= at_us)
        return [vote for vote in votes if self.descends(vote.block, root)]

    def find_deciding(self, lane: str, at_us: int, step: int | None, root: str, needed: int) -> Ballot | None:
        """Return the last large ballot for a branch that a lane has, or else has heard of, when it decides."""
        causes = self.steps[step].woken_by if step is not None else ()
        votes = [vote for vote in self.list_received(lane, at_us, root) if _precedes(vote.message, step)]
        ballots = self._list_branch_ballots(votes, root)
        if all(len(ballot.backers) < 2 for ballot in ballots):
            influences = self._find_influences(lane, at_us)
            heard_of = (vote for vote in self.votes if vote.message.number in influences)
            ballots += self._list_branch_ballots([vote for vote in heard_of if self.descends(vote.block, root)], root)
        largest = max((len(ballot.backers) for ballot in ballots), default=0)
        waking = [len(ballot.backers) for ballot in ballots if len(ballot.backers) > 1 and ballot.has_any(causes)]
        enough = min(needed, largest, *waking)
        return next((ballot for ballot in reversed(ballots) if len(ballot.backers) >= enough), None)

    def _list_branch_ballots(self, votes: list[Vote], root: str) -> list[Ballot]:
        """Return ballots, where to acknowledge an entry of a log is to acknowledge those before it."""
        return self.list_ballots(vote._replace(block=root) if vote.question else vote for vote in votes)

    def _find_influences(self, lane: str, at_us: int) -> set[int]:
        """Return the messages that can have influenced a lane by a time."""
        horizons_us = {lane: at_us}
        known = set()
        for message in reversed(self.messages):
            if any(get_arrival_us(message, other) <= until_us for other, until_us in horizons_us.items()):
                known.add(message.number)
                horizons_us[message.lane] = max(message.sent_us, horizons_us.get(message.lane, 0))
        return known

    def find_election(self, proposal: Message) -> Ballot | None:
        """Return the answers in its round that a leader had before it proposed a block."""
        groups = defaultdict[str, dict[str, Vote]](dict)
        for message in self.messages:
            is_there = get_arrival_us(message, proposal.lane) <= proposal.sent_us
            if not is_there or message.is_refusal or message.round != proposal.round:
                continue
            question = self.find_question(message)
            if question is not None and question.lane == proposal.lane:
                groups[message.kind].setdefault(message.lane, Vote(message, proposal.block, message.round, question))
        first = next(iter(groups.values()), None)
        return self.build_ballot(tuple(first.values())) if first else None


def _precedes(message: Message, step: int | None) -> bool:
    return step is None or message.step is None or message.step < step
