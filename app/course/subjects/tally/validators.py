"""A tally of Tendermint's votes on the two sides of a collusion."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Final, Literal, NamedTuple

from msgspec import Meta

from app.base.formatting import join_names, plural
from app.course.lesson import StepInput
from app.course.subjects.picking import NodeInput, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Pick, State
from app.figures.tally import Column, Gauge, Line, Member, Segment, TallyFigure
from chain.consensus.block_tree import BlockRecord
from chain.consensus.tendermint_messages import NIL, PRECOMMIT, PREVOTE
from chain.consensus.tendermint_rules import TendermintRules, TendermintState
from chain.errors import InvalidInput
from chain.simulation.fault_kinds import Collude
from chain.simulation.fault_record import ActiveFault

MAX_MEMBERS: Final = 14
SIDES: Final[tuple[Literal["first", "second"], ...]] = ("first", "second")
HEADROOM: Final = 1.06
"""A column is this much higher than the quorum, or as high as its votes."""
HASH_DIGITS: Final = 4


class _Ballot(NamedTuple):
    """What one side has voted for."""

    block: bytes | None = None
    """The block's hash; None before the side's first vote."""
    voters: tuple[int, ...] = ()
    is_final: bool = False


class Subject(BaseSubject, frozen=True):
    """The learner picks Tendermint validators who lie or, with a budget, bribes them at one coin per vote.

    The step's action is ``collude``. After it, two columns fill with the votes that are cast on each side.

    Tags: each column has `group` and its `votes=`. It is `holds` once its block is final, and `broken` if it is stuck.
    The budget has `spent=` and `limit=`. In the end, the caption has the votes that `counted-twice=`.
    """

    pick: str
    """The key of an input with ``least`` and ``most``, whose choices stand for nodes such as ``n03``. Those
    without a vote aren't offered."""
    budget: Annotated[int, Meta(ge=0)] = 0
    """The coins to spend; 0 if liars cost nothing."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TallyFigure:
        state = moment.start.head.state
        if not isinstance(state, TendermintState):
            sentence = "This figure needs a run under Tendermint."
            raise InvalidInput("figure", "validators", "a run under Tendermint", sentence=sentence)
        field = moment.get_input(self.pick)
        if not (field.takes_several and len(field.choices) <= MAX_MEMBERS):
            raise InvalidInput("pick", self.pick, f"an input for several of up to {MAX_MEMBERS} choices", is_key=True)
        powers = Counter(dict(zip(_list_seats(moment), state.powers, strict=True)))
        nodes = {key: node for node, key in NodeInput(moment, self.pick, +powers).keys.items()}
        chosen = [key for key in nodes if key in moment.entries.get(self.pick, "").split()]
        bribed = [nodes[key] for key in chosen]
        spent = sum(powers[node] for node in bribed)
        members, picks = self._offer(moment, field, {key: powers[node] for key, node in nodes.items()}, chosen)
        fault = _find_collusion(moment)
        height, ballots = _count_votes(moment, fault) if fault else (0, [_Ballot(), _Ballot()])
        stacks = [[*bribed, *_sort_honest(ballot, bribed, powers)] for ballot in ballots]
        full = max(state.quorum * HEADROOM, *(sum(powers[node] for node in stack) for stack in stacks))
        columns = []
        for side, ballot, stack in zip(SIDES, ballots, stacks, strict=True):
            segments = (
                Segment(
                    id=f"{side}-{node}",
                    label=f"n{node:02d}",
                    state="broken" if node in bribed else "plain",
                    size=powers[node] / full,
                    amount=str(powers[node]),
                )
                for node in stack
            )
            votes = sum(powers[node] for node in ballot.voters)
            label, verdict, note = _describe_ballot(moment, side, ballot, votes)
            tags = ("group", f"votes={votes}")
            columns.append(Column(side, label, verdict, note, segments=tuple(segments), side=side, tags=tags))
        names = [f"n{node:02d}" for node in bribed]
        is_over = moment.phase in ("failed", "done") and fault is not None
        return TallyFigure(
            sentence=_describe_end(ballots, height, spent) if is_over else self._describe(names, spent),
            tags=(f"counted-twice={spent}",) if is_over else (),
            controls=tuple(picks),
            focus=COMMIT if len(chosen) >= field.least else next((pick.id for pick in picks if not pick.is_on), ""),
            columns=tuple(columns),
            line=Line(state.quorum / full, str(state.quorum), f"of {powers.total()}: quorum"),
            members=tuple(members),
            gauges=(self._build_gauge(spent),) if self.budget else (),
        )

    def _build_gauge(self, spent: int) -> Gauge:
        text = f"{spent} of {self.budget} coins"
        tags = (f"spent={spent}", f"limit={self.budget}")
        return Gauge("budget", "Spent", "yours", min(1, spent / self.budget), text, tags=tags)

    def _describe(self, names: Sequence[str], spent: int) -> str:
        if not names:
            rule = "Each vote costs you a coin." if self.budget else "A liar's vote counts in both groups."
            return f"{rule} A block is final once its votes reach the quorum."
        who = join_names(names) if len(names) <= 4 else plural(len(names), "validator")
        return f"You {'bribe' if self.budget else 'pick'} {who}: {plural(spent, 'vote')} for each group."

    def _offer(
        self, moment: Moment, field: StepInput, prices: Mapping[str, int], chosen: Sequence[str]
    ) -> tuple[list[Member], list[Pick]]:
        left = (self.budget or sum(prices.values())) - sum(prices[key] for key in chosen)
        members = []
        picks = []
        for key, price in prices.items():
            is_on = key in chosen
            can_pick = is_on or (price <= left and len(chosen) < field.most)
            state: State = "plain"
            note = "honest"
            if is_on:
                state = "broken"
                note = "bribed" if self.budget else "liar"
            elif moment.is_open and not can_pick:
                state = "faded"
                note = "too dear" if price > left else note
            unit = "vote" if price == 1 else "votes"
            member = Member(f"{self.pick}-{key}", field.labels[key], state, amount=price, unit=unit, note=note)
            members.append(member)
            if can_pick:
                toggled = " ".join(toggle(field, chosen, key))
                label = f"{'Bribe' if self.budget else 'Pick'} {member.label}, {plural(price, 'vote')}"
                picks.append(Pick(id=member.id, label=label, sets={self.pick: toggled}, is_on=is_on))
        return members, picks


def _list_seats(moment: Moment) -> list[int]:
    """Return the node of each validator."""
    rules = moment.world.consensus.rules
    assert isinstance(rules, TendermintRules)
    return [int(validator.node) for validator in rules.keyring.validators]


def _find_collusion(moment: Moment) -> ActiveFault | None:
    probe = moment.probe
    faults = (fault for fault in reversed(moment.world.faults) if probe.since_us <= fault.since_us < probe.at_us)
    return None if moment.is_open else next((fault for fault in faults if isinstance(fault.command, Collude)), None)


def _count_votes(moment: Moment, fault: ActiveFault) -> tuple[int, list[_Ballot]]:
    """Return the first height on which the two sides don't agree, and their votes for it."""
    world = moment.world
    groups = [[node for node in range(world.node_count) if bool(fault.sides[node]) == side] for side in (True, False)]
    finals = []
    for group in groups:
        honest = [node for node in group if node not in fault.nodes] or group
        known = (world.view(node, moment.probe.at_us).get_finalized() for node in honest)
        finals.append(max(known, key=lambda record: record.height))
    height = world.tree.get_fork_point(*finals).height + 1
    return height, [_read_ballot(moment, group, final, height) for group, final in zip(groups, finals, strict=True)]


def _read_ballot(moment: Moment, group: Sequence[int], final: BlockRecord, height: int) -> _Ballot:
    """Return the votes of a side's latest round. A liar's votes count where they are sent, whoever signs them."""
    world = moment.world
    votes = [
        record
        for topic, tally in world.messages.tallies.items()
        if topic[:2] in ((PREVOTE, height), (PRECOMMIT, height))
        for record in tally.records
        if record.origin in group and record.published_us <= moment.probe.at_us
    ]
    is_final = final.height >= height
    latest = max((vote.message.round for vote in votes), default=0)
    weights = Counter[bytes]()
    for vote in votes:
        if vote.message.round == latest and vote.message.kind == PREVOTE:
            weights[vote.value] += vote.weight
    block = final.get_ancestor(height).hash if is_final else max(weights, key=weights.__getitem__, default=None)
    seats = _list_seats(moment)
    voters = {seats[vote.sender] for vote in votes if vote.value == block}
    return _Ballot(block, tuple(voters), is_final)


def _sort_honest(ballot: _Ballot, bribed: Sequence[int], powers: Mapping[int, int]) -> list[int]:
    return sorted((node for node in ballot.voters if node not in bribed), key=lambda node: (powers[node], node))


def _describe_ballot(moment: Moment, side: str, ballot: _Ballot, votes: int) -> tuple[str, State, str]:
    """Return a column's label, its state and its note."""
    if ballot.block is None:
        return f"{side.capitalize()} group", "pending", "no vote yet"
    label = "No block" if ballot.block == NIL else f"Block {ballot.block.hex()[:HASH_DIGITS]}"
    counted = plural(votes, "vote")
    if ballot.is_final:  # nodes forget the votes for old blocks
        return label, "holds", f"{counted}: final" if votes else "final"
    return (label, "broken", f"{counted}: stuck") if moment.phase == "failed" else (label, "pending", counted)


def _describe_end(ballots: Sequence[_Ballot], height: int, spent: int) -> str:
    finals = sum(ballot.is_final for ballot in ballots)
    outcome = ("No block is", "Only one block is", "Two blocks are")[finals]
    return f"{outcome} final at height {height}. Your {plural(spent, 'vote')} counted twice."
