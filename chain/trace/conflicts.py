"""Explains how two rival blocks both got their votes, under any protocol.

Every proof of safety says that two quorums share an honest node, and that this node won't back both sides. So either
the quorums are too small, or there is such a node, and what it sent and knew in between tells the mistake. Each
function below recognises one case from the trace alone. The first that applies tells the story.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import product
from typing import Final, NamedTuple

from chain.trace.ballots import Ballot, Evidence, Vote, get_arrival_us, has_own_height
from chain.trace.contents import BLOCK
from chain.trace.model import Message, Step
from chain.trace.notation import format_seconds, join_words, shorten
from chain.trace.slices import Slicer
from chain.trace.surroundings import name_node
from chain.trace.text import describe_message

MAX_QUOTED: Final = 64
MAX_CHAIN: Final = 3


class Tolerance(NamedTuple):
    """What a protocol claims to survive."""

    nodes: int
    liars: int
    are_equal: bool
    """Whether all nodes have the same weight, so that votes can be counted."""

    @property
    def quorum(self) -> int:
        """The fewest nodes of which any two groups share an honest one."""
        return (self.nodes + self.liars) // 2 + 1


class Side(NamedTuple):
    """One of two branches, and a node's decision for it."""

    root: str
    """Its first block after the fork."""
    block: str
    lane: str
    at_us: int
    step: int | None
    ballot: Ballot | None


class Finding(NamedTuple):
    """What decides a case."""

    text: str
    culprits: tuple[Message, ...] = ()
    """The messages of an honest node that don't go together."""
    context: tuple[tuple[Message, str], ...] = ()
    """Further messages to show, each with the lane at which it matters."""
    focus: int | None = None
    """The step in which the mistake is made."""


@dataclass(frozen=True, slots=True)
class Case:
    """Two sides, and the trace that led to them."""

    evidence: Evidence
    tolerance: Tolerance
    sides: tuple[Side, Side]

    def list_votes(self, side: Side) -> list[Vote]:
        """Return the votes of honest nodes for a branch, until the later decision."""
        evidence = self.evidence
        end_us = max(side.at_us for side in self.sides)
        votes = (vote for vote in evidence.votes if vote.message.sent_us <= end_us)
        return [vote for vote in votes if evidence.is_honest(vote.message.lane) and self.is_on(side, vote.block)]

    def is_on(self, side: Side, *blocks: str) -> bool:
        """Return whether one of the blocks is on a branch."""
        return any(self.evidence.descends(block, side.root) for block in blocks)


class Crossing(NamedTuple):
    """An honest node's vote that helped to decide one side, and its next vote for the other."""

    left: Side
    joined: Side
    before: Vote
    after: Vote


# Words -----------------------------------------------------------------------------------------------------------


def _list_times(one: Message, other: Message) -> list[str]:
    """Return when two messages were sent, with enough digits to tell them apart."""
    is_close = format_seconds(one.sent_us, 1) == format_seconds(other.sent_us, 1)
    return [f"at {format_seconds(message.sent_us, 3 if is_close else 1)}" for message in (one, other)]


def _name(message: Message, block: str = "") -> str:
    """Return ``Commit for 1a in view 0``."""
    subject = f" for {block}" if (block := block or message.block) else ""
    return f"{message.kind}{subject}" + (f" in {message.round}" if message.round else "")


def _count(ballot: Ballot) -> str:
    return f"{len(ballot.votes)} × {ballot.kind}"


def _quote(message: Message) -> str:
    return shorten(describe_message(message), MAX_QUOTED)


def _describe_crossing(crossing: Crossing) -> str:
    before = crossing.before
    after = crossing.after
    early, late = _list_times(before.message, after.message)
    first, second = (_name(vote.message, vote.block) for vote in (before, after))
    return f"Honest {before.message.lane} sent {first} {early}, then {second} {late}."


def _note_restart(case: Case, one: Message, other: Message) -> tuple[str, int | None]:
    """Return a sentence on a restart between a node's two messages in which it changed its state, and that step."""
    for step in case.evidence.trace.steps:
        is_between = one.sent_us <= step.at_us <= other.sent_us and step.lane == one.lane
        if is_between and step.handler in ("start", "stop") and step.changes:
            names = join_words(change.name for change in step.changes[:MAX_CHAIN])
            return f" In between it restarted, which reset {names}.", step.number
    return "", None


# One round -------------------------------------------------------------------------------------------------------


def _find_two_leaders(case: Case) -> Finding | None:
    """Two honest nodes were elected in one round."""
    evidence = case.evidence
    one, other = (evidence.find_proposal(side.root) for side in case.sides)
    if one is None or other is None or one.round is None or one.round != other.round or one.lane == other.lane:
        return None
    first = evidence.find_election(one)
    second = evidence.find_election(other)
    if first is None or second is None or not (evidence.is_honest(one.lane) and evidence.is_honest(other.lane)):
        return None
    finding = (
        _find_double_elector(case, first, second)
        or _find_yielding_leader(one, second)
        or _find_yielding_leader(other, first)
        or _find_small_electorate(case, first, second)
    )
    return finding and finding._replace(text=f"{one.lane} and {other.lane} both led {one.round}. {finding.text}")


def _find_double_elector(case: Case, one: Ballot, other: Ballot) -> Finding | None:
    for pair in product(one.votes, other.votes):
        first, second = sorted((vote.message for vote in pair), key=lambda message: message.number)
        if first.lane == second.lane and case.evidence.is_honest(first.lane):
            restart, step = _note_restart(case, first, second)
            early, late = _list_times(first, second)
            text = f"Honest {first.lane} voted twice in it: it sent {first.kind} to n{first.target:02d} {early},"
            text += f" and to n{second.target:02d} {late}.{restart}"
            context = tuple((vote.question, first.lane) for vote in pair if vote.question)
            return Finding(text, (first, second), context, second.step if step is None else step)
    return None


def _find_yielding_leader(proposal: Message, rival: Ballot) -> Finding | None:
    for vote in rival.votes:
        if vote.message.lane == proposal.lane:
            text = f"{proposal.lane} counted its own vote, but also sent {_name(vote.message)} to its rival."
            return Finding(text, (vote.message, proposal), focus=vote.message.step)
    return None


def _find_small_electorate(case: Case, one: Ballot, other: Ballot) -> Finding | None:
    voters = f"One was elected by {' '.join(one.backers)}, the other by {' '.join(other.backers)}"
    text = _judge_sizes(case, one, other, voters)
    context = tuple((vote.message, vote.question.lane) for vote in (*one.votes, *other.votes) if vote.question)
    return Finding(text, context=context) if text else None


def _find_double_vote(case: Case) -> Finding | None:
    """An honest node voted for both sides in one phase of one round."""

    def get_slot(vote: Vote) -> tuple[object, ...]:
        message = vote.message
        return message.lane, message.kind, vote.round, message.height if has_own_height(message) else None

    slots = {get_slot(vote): vote for vote in reversed(case.list_votes(case.sides[0])) if vote.round}
    for vote in case.list_votes(case.sides[1]):
        if rival := slots.get(get_slot(vote)):
            first, second = sorted((rival, vote), key=lambda vote: vote.message.number)
            restart, step = _note_restart(case, first.message, second.message)
            early, late = _list_times(first.message, second.message)
            times = f"for {first.block} {early}, and for {second.block} {late}"
            text = f"Honest {vote.message.lane} sent {vote.message.kind} twice in {vote.round}: {times}.{restart}"
            return Finding(text, (first.message, second.message), focus=second.message.step if step is None else step)
    return None


def _find_small_quorum(case: Case) -> Finding | None:
    """A side was decided by too few."""
    one, other = (side.ballot for side in case.sides)
    if one is None or other is None:
        bare = case.sides[0] if one is None else case.sides[1]
        return Finding(f"{bare.lane} had no vote for {bare.block} at all.", focus=bare.step)
    voters = ", and ".join(
        f"{ballot.block} had {ballot.kind} from {' '.join(ballot.backers)}" for ballot in (one, other)
    )
    text = _judge_sizes(case, one, other, voters)
    smaller = min(reversed(case.sides), key=lambda side: len(side.ballot.backers) if side.ballot else 0)
    return Finding(text, focus=smaller.step) if text else None


def _judge_sizes(case: Case, one: Ballot, other: Ballot, voters: str) -> str:
    """Add to a clause on their voters why two ballots prove nothing. Return nothing if they are large enough."""
    nodes, liars, are_equal = case.tolerance
    lanes = case.evidence.lanes
    shared = {lanes[name].node for name in one.backers} & {lanes[name].node for name in other.backers}
    has_honest = any(lane.is_honest and lane.node in shared for lane in lanes.values())
    is_small = are_equal and min(len(one.backers), len(other.backers)) < case.tolerance.quorum
    if has_honest and not is_small:
        return ""
    text = f"{voters}." if has_honest else f"{voters}: no honest node is in both."
    if not is_small:
        actual = len({lane.node for lane in lanes.values() if not lane.is_honest})
        return f"{text} {actual} of {nodes} nodes lie." if actual > liars else text
    size = min(len(one.backers), len(other.backers))
    among = f"{nodes} nodes, of which {liars} may lie," if liars else f"{nodes} nodes"
    return f"{text} A quorum of {size} is too small: {among} need {case.tolerance.quorum}."


def _find_vote_in_old_round(case: Case) -> Finding | None:
    """An honest node voted in a round that it had left."""
    for side in case.sides:
        ballot = side.ballot
        if ballot is None or ballot.round is None:
            continue
        votes = [vote for vote in case.list_votes(side) if vote.round == ballot.round]
        for vote in sorted(votes, key=lambda vote: vote not in ballot.votes):
            if vote.message.sent_us <= side.at_us and (leaving := _find_leaving(case, vote)):
                message = vote.message
                deed = f"accepted {_name(vote.question)}" if vote.question else f"sent {_name(message)}"
                early, late = _list_times(leaving, message)
                text = f"Honest {message.lane} sent {_name(leaving)} {early}, but still {deed} {late}."
                text += f" It voted in {ballot.round} after it had left it."
                context = ((vote.question, message.lane),) if vote.question else ()
                return Finding(text, (leaving, message), context, message.step)
    return None


def _find_leaving(case: Case, vote: Vote) -> Message | None:
    """Return an earlier message of a voter that belongs to a later round."""
    for message in case.evidence.messages:
        if message.number == vote.message.number:
            break
        if message.lane != vote.message.lane or not message.round or not vote.round:
            continue
        is_comparable = not has_own_height(message) or message.height == vote.message.height
        if is_comparable and message.round.name == vote.round.name and message.round.number > vote.round.number:
            return message
    return None


# From one round to another ---------------------------------------------------------------------------------------


def _iter_crossings(case: Case) -> Iterator[Crossing]:
    """Yield the crossings, first those of nodes that helped to decide both sides, then by time."""
    crossings = []
    for left, joined in (case.sides, case.sides[::-1]):
        later = case.list_votes(joined)
        for before in _list_own_votes(case, left):
            message = before.message
            own = (vote for vote in later if vote.message.lane == message.lane and vote.message.number > message.number)
            if after := next(own, None):
                crossings.append(Crossing(left, joined, before, after))

    def rank(crossing: Crossing) -> tuple[bool, int]:
        backers = crossing.joined.ballot.backers if crossing.joined.ballot else ()
        return crossing.before.message.lane not in backers, crossing.after.message.sent_us

    yield from sorted(crossings, key=rank)


def _list_own_votes(case: Case, side: Side) -> list[Vote]:
    """Return the honest votes that decided a side, including the question of a leader that counts itself."""
    votes = list(side.ballot.votes) if side.ballot else []
    if votes and (question := votes[0].question):
        votes.append(Vote(question, question.block, question.round))
    return [vote for vote in votes if case.evidence.is_honest(vote.message.lane)]


def _find_ignorant_leader(case: Case) -> Finding | None:
    """An honest node that had backed one side answered the call of a leader which then began the other."""
    evidence = case.evidence
    for left, joined in (case.sides, case.sides[::-1]):
        proposal = evidence.find_proposal(joined.root)
        if joined.ballot and (question := joined.ballot.votes[0].question):  # a log's later entry decides earlier ones
            proposal = question
        election = evidence.find_election(proposal) if proposal else None
        if proposal is None or election is None:
            continue
        for vote, answer in product(_list_own_votes(case, left), election.votes):
            first = vote.message
            second = answer.message
            call = answer.question
            if call is None or first.lane != second.lane or first.number > second.number:
                continue
            early, late = _list_times(first, second)
            text = f"Honest {first.lane} sent {_name(first, vote.block)} {early}"
            if case.is_on(left, *second.mentions):
                text += f", and told {call.lane} so {late}, in {_quote(second)}."
                text += f" But {call.lane} proposed {proposal.block}."
            else:
                text += f", yet {late} it answered {_quote(call)} with {second.kind}."
                text += f" That made {call.lane} a leader whose chain lacked {left.root}."
            restart, step = _note_restart(case, first, second)
            context = ((call, first.lane), (second, call.lane))
            return Finding(text + restart, (first, second), context, second.step if step is None else step)
    return None


def _find_ignored_report(case: Case) -> Finding | None:
    """An honest node crossed over although a message of the new round reported the block that it had backed."""
    for crossing in _iter_crossings(case):
        if (report := _find_report(case, crossing)) is None:
            continue
        lane = crossing.before.message.lane
        woken = (arrival.step for arrival in report.arrivals if arrival.lane == lane and arrival.step is not None)
        step = case.evidence.steps.get(next(woken, -1))
        text = f"{_describe_crossing(crossing)} {_describe_report(case, crossing, report, step)}"
        culprits = (crossing.before.message, crossing.after.message)
        return Finding(text, culprits, ((report, lane),), step.number if step else crossing.after.message.step)
    return None


def _find_report(case: Case, crossing: Crossing) -> Message | None:
    """Return what told a node of the side that it left. A leader's summary counts for more than one of many."""
    after = crossing.after.message
    in_round = [message for message in case.evidence.messages if after.round and message.round == after.round]
    senders = Counter(message.kind for message in in_round)
    reports = [
        message
        for message in in_round
        if not case.is_on(crossing.left, message.block)
        and case.is_on(crossing.left, *message.mentions)
        and crossing.before.message.sent_us < get_arrival_us(message, after.lane) <= after.sent_us
    ]
    return min(reversed(reports), key=lambda message: senders[message.kind], default=None)


def _describe_report(case: Case, crossing: Crossing, report: Message, step: Step | None) -> str:
    lane = crossing.before.message.lane
    old = next(block for block in report.mentions if case.is_on(crossing.left, block))
    new = next((block for block in report.mentions if case.is_on(crossing.joined, block)), "")
    changes = step.changes if step else ()
    for change in changes:
        if new and new in change.mentions and old not in change.mentions:
            blocks = " and ".join(_date(case, block) for block in (old, new))
            return f"{report.kind} had reported {blocks}, and {lane} chose {new}: {change.name} = {change.after}."
    if any(old in change.mentions for change in changes):
        return f"{report.kind} had reported {old}, and {lane} noted that, but went on regardless."
    return f"{report.kind} had reported {old}, but {lane} kept nothing of that."


def _date(case: Case, block: str) -> str:
    """Return a block with the round in which it was proposed."""
    proposal = case.evidence.find_proposal(block)
    return f"{block} of {proposal.round}" if proposal and proposal.round else block


def _find_broken_lock(case: Case) -> Finding | None:
    """An honest node crossed over to a block that was no higher than one for which it had seen a quorum."""
    evidence = case.evidence
    blocks = evidence.trace.blocks
    for crossing in _iter_crossings(case):
        before = crossing.before.message
        after = crossing.after.message
        ballots = evidence.list_ballots(evidence.list_received(after.lane, after.sent_us, crossing.left.root))
        for ballot in reversed(ballots):
            height = blocks[ballot.block].height
            if len(ballot.backers) < case.tolerance.quorum or height < blocks[crossing.after.block].height:
                continue
            restart, step = _note_restart(case, before, after)
            text = f"{_describe_crossing(crossing)} It had already seen a quorum for {ballot.block} ({_count(ballot)}),"
            is_lower = blocks[crossing.after.block].height < height
            text += f" yet backed a rival {'on a shorter chain' if is_lower else 'of the same height'}."
            context = [(vote.message, after.lane) for vote in ballot.votes]
            if not restart and (silence := _find_silence(case, crossing)):
                text += f" Its {silence.kind} didn't report {ballot.block}."
                context.append((silence, after.lane))
            return Finding(text + restart, (before, after), tuple(context), after.step if step is None else step)
    return None


def _find_silence(case: Case, crossing: Crossing) -> Message | None:
    """Return the message with which a node entered the new round, if it says nothing of the side that it left."""
    before = crossing.before.message
    after = crossing.after.message
    for message in case.evidence.messages:
        is_between = message.lane == after.lane and before.number < message.number < after.number
        if is_between and message.round == after.round and message.kind not in (BLOCK, before.kind, after.kind):
            return None if message.block or case.is_on(crossing.left, *message.mentions) else message
    return None


def _find_early_decision(case: Case) -> Finding | None:
    """An honest node crossed over without knowing of the quorum on which another had already decided."""
    evidence = case.evidence
    for crossing in _iter_crossings(case):
        left = crossing.left
        after = crossing.after.message
        assert left.ballot is not None
        same = (vote for vote in evidence.votes if vote.message.label == crossing.before.message.label)
        seen = {vote.message.lane for vote in same if get_arrival_us(vote.message, after.lane) <= after.sent_us}
        if len(seen) >= case.tolerance.quorum:
            continue
        text = f"{_describe_crossing(crossing)} It had seen no quorum for {left.ballot.block},"
        text += f" so {left.lane} was too early: it finalised {_describe_basis(case, left, left.ballot)}."
        context = tuple((vote.message, after.lane) for vote in left.ballot.votes)
        return Finding(text, (crossing.before.message, after), context, left.step)
    return None


def _describe_basis(case: Case, side: Side, ballot: Ballot) -> str:
    """Return what a decision rested on: how many phases of votes, or which blocks on top."""
    evidence = case.evidence
    chain = [ballot.block]
    while chain[0] != side.block and chain[0] in evidence.trace.blocks and len(chain) <= MAX_CHAIN:
        chain.insert(0, evidence.trace.blocks[chain[0]].parent)
    if len(chain) > 1 and chain[0] == side.block:
        return f"{_date(case, side.block)} on a quorum for {join_words(_date(case, block) for block in chain[1:])}"
    votes = (vote for vote in evidence.votes if vote.message.sent_us <= side.at_us and case.is_on(side, vote.block))
    ballots = evidence.list_ballots(votes)
    phases = {other.kind for other in ballots if len(other.backers) >= len(ballot.backers)}
    return f"on {_count(ballot)}" + (", after a single phase of votes" if len(phases) == 1 else "")


def _find_any_crossing(case: Case) -> Finding | None:
    for crossing in _iter_crossings(case):
        after = crossing.after.message
        return Finding(_describe_crossing(crossing), (crossing.before.message, after), focus=after.step)
    return None


_Finder = Callable[[Case], Finding | None]
IN_ONE_ROUND: Final[tuple[_Finder, ...]] = (_find_two_leaders, _find_double_vote, _find_small_quorum)
IN_ANY_ROUNDS: Final[tuple[_Finder, ...]] = (
    *IN_ONE_ROUND,
    _find_vote_in_old_round,
    _find_ignorant_leader,
    _find_ignored_report,
    _find_broken_lock,
    _find_early_decision,
    _find_any_crossing,
)


def find_cause(case: Case, finders: tuple[_Finder, ...]) -> Finding:
    """Return the first finding that applies, or an empty one."""
    return next(filter(None, (find(case) for find in finders)), Finding(""))


def cut_slice(case: Case, finding: Finding) -> Slicer:
    """Choose the proposals, the deciding votes, the decisions, and what the finding is about."""
    slicer = Slicer(case.evidence.trace)
    culprits = {message.lane for message in finding.culprits}
    end_us = max(side.at_us for side in case.sides)
    for side, other in (case.sides, case.sides[::-1]):
        if side.step is not None:
            slicer.add_step(side.step)
            for number in case.evidence.steps[side.step].woken_by[-1:]:
                slicer.add_message(case.evidence.trace.messages[number], [side.lane])
        votes = side.ballot.votes if side.ballot else ()
        if proposal := case.evidence.find_proposal(side.root):
            voters = {side.lane, *(vote.message.lane for vote in votes)}
            slicer.add_message(proposal, _keep_prompt(proposal, voters | culprits))
        for message, _, _, question in votes:
            slicer.add_message(message, [side.lane if message.target is None else name_node(message.target)])
            if get_arrival_us(message, other.lane) > end_us:
                slicer.add_message(message, [other.lane])
            if question:
                slicer.add_message(question, [message.lane])
    for message in finding.culprits:
        deciders = {side.lane for side in case.sides if case.is_on(side, message.block)}
        slicer.add_message(
            message, _keep_prompt(message, deciders) if message.target is None else [name_node(message.target)]
        )
    for message, lane in finding.context:
        slicer.add_message(message, [lane])
    slicer.add_step(finding.focus)
    return slicer


def _keep_prompt(message: Message, lanes: set[str]) -> set[str]:
    """Return the lanes that a message reached without delay. Each late arrival would need room of its own."""
    return {arrival.lane for arrival in message.arrivals if arrival.lane in lanes and not arrival.delay}
