"""Tendermint: the current height and round, the proposer, and each validator's votes and lock.

Votes come from the message table, which keeps recent heights only. A validator is locked on the block that it last
precommitted.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_delay, format_span, name_node, plural, shorten_hash
from app.base.glyphs import get_bar
from app.base.models import Cell, GridCell, Tone
from app.run.protocols.board import Board, Member, Votes, format_share
from app.run.protocols.presentation import ClockRule, Presentation, ProtocolEvent, Wording
from chain.consensus.block_tree import BlockRecord
from chain.consensus.tendermint import KEPT_HEIGHTS
from chain.consensus.tendermint_messages import EVIDENCE, NIL, PRECOMMIT, PREVOTE, PROPOSAL
from chain.consensus.tendermint_rules import TendermintState
from chain.node.message_records import MessageRecord
from chain.simulation.world import World
from chain.units import Hash

MAX_ROUNDS: Final = 8
"""Latest rounds shown per height."""


def find_events(world: World, parent: BlockRecord, record: BlockRecord) -> Iterator[ProtocolEvent]:
    """Yield the validators whose voting power a block changed."""
    if parent.state.powers == record.state.powers:
        return
    validators = world.consensus.rules.keyring.validators  # type: ignore[attr-defined]
    for index, (old, new) in enumerate(zip(parent.state.powers, record.state.powers, strict=True)):
        node = validators[index].node
        if index in record.state.convicted and old:
            # Old lessons' goals read these texts, so don't reword them.
            yield ProtocolEvent(node, "slashed", "lost its seat: it contradicted itself")
        elif old and not new:
            yield ProtocolEvent(node, "left", "has left")
        elif new and not old:
            yield ProtocolEvent(node, "joined", "joined the validators")
        elif old != new:
            yield ProtocolEvent(node, "power", f"now has a power of {new}")


class _Height:
    """Proposals and votes for the height after a block."""

    def __init__(self, board: Board, before: BlockRecord) -> None:
        self.board = board
        self.number = before.height + 1
        self.state: TendermintState = before.state
        self.votes = defaultdict[tuple[str, int, int], list[MessageRecord]](list)
        """Votes by kind, round and validator."""
        for topic in board.world.messages.tallies:
            if topic[:2] in ((PREVOTE, self.number), (PRECOMMIT, self.number)):
                for vote in board.get_messages(topic):
                    self.votes[str(topic[0]), int(topic[2]), vote.sender].append(vote)
        self.proposals = {
            message.message.round: message.value for message in reversed(board.get_messages((PROPOSAL, self.number)))
        }
        self.round = max((0, *self.proposals, *(round_ for _, round_, _ in self.votes)))
        """The latest round with a proposal or vote."""
        self.rounds = range(max(0, self.round - MAX_ROUNDS + 1), self.round + 1)
        self.seated = [index for index, power in enumerate(self.state.powers) if power]
        seats = {board.get_node(index): index for index in self.seated}
        self._counted = [seats[node] for node in board.keep_side(seats)]

    def list_heard(self, kind: str, value: bytes | None = None) -> list[int]:
        """Return the validators that the viewer's side has heard in the latest round, for one value or for all."""
        sent = (vote for index in self._counted for vote in self.get_votes(kind, self.round, index))
        return sorted({vote.sender for vote in sent if self.board.has_heard(vote) and value in (None, vote.value)})

    def sum_power(self, kind: str, value: bytes | None = None) -> int:
        """Return their voting power."""
        return sum(self.state.powers[index] for index in self.list_heard(kind, value))

    def get_votes(self, kind: str, round_: int, index: int) -> list[MessageRecord]:
        """Return a validator's votes in a round."""
        return self.votes.get((kind, round_, index), [])

    def get_lock(self, index: int) -> MessageRecord | None:
        """Return the precommit that a validator is locked on: its latest one for a block."""
        sent = [
            vote for round_ in self.rounds for vote in self.get_votes(PRECOMMIT, round_, index) if vote.value != NIL
        ]
        return sent[-1] if sent else None


# The consensus page --------------------------------------------------------------------------------------------------


def draw(board: Board) -> None:
    """Show the round, the votes and locks, and the validators."""
    at = _Height(board, board.head)
    is_silent = not at.proposals and not at.votes  # show the previous height until the first message
    shown = _Height(board, board.head.parent) if is_silent and board.head.parent is not None else at
    _add_round(board, at)
    _add_votes(board, shown)
    board.add_running()
    accused = _find_accused(board, shown)
    out = board.list_nodes(board.get_node(index) for index, power in enumerate(at.state.powers) if not power)
    numbers = ("convicted so far", out), ("kept for", plural(KEPT_HEIGHTS, "height"))
    said = f"against {board.list_nodes(map(board.get_node, accused))}" if accused else "none"
    whole = board.list_all_nodes(map(board.get_node, accused))
    board.add("evidence", said, *numbers, tone="attack" if accused else "good", whole=whole)
    _draw_votes(board, shown)
    _add_validators(board, at, accused)
    backers = shown.list_heard(PRECOMMIT, shown.proposals[shown.round]) if shown.round in shown.proposals else []
    board.votes = Votes(f"Who has precommitted block {shown.number}", [*map(board.get_node, backers)])


def _add_round(board: Board, at: _Height) -> None:
    parameters = next(iter(board.world.consensus.agents.values())).parameters  # type: ignore[attr-defined]
    wait_us = board.head.block.header.time_us + parameters.interval - board.at_us
    quorum = at.state.quorum
    if wait_us > 0 and not at.proposals:
        step = f"begins in {format_span(wait_us)}"
    elif at.sum_power(PRECOMMIT) >= quorum:
        step = "precommits are in"
    elif at.sum_power(PREVOTE) >= quorum:
        step = "precommitting"
    else:
        step = "prevoting" if at.round in at.proposals else "waiting for the proposal"
    note = plural(at.round, "failed round") if at.round else ""
    value = f"{at.number} · round {at.round} · {step}"
    board.add("height", value, tone="warning" if at.round else "strong", note=note)
    proposers = [board.get_node(board.rules.get_proposer(at.state, at.round + ahead)) for ahead in range(4)]
    block = board.world.tree.get(Hash(at.proposals.get(at.round, b"")))
    said = f"■ {shorten_hash(block.hash)}" if block is not None else "◌ nothing yet"
    entity = Entity("block", block.hash) if block is not None else Entity("node", proposers[0])
    board.add("proposer", f"{name_node(board.world, proposers[0])} · {said}", entity=entity)
    board.add_nodes("next rounds", proposers[1:], tone="muted", text="proposer")
    grown = at.round * parameters.timeout_delta
    timeouts = {
        step: format_span(getattr(parameters, f"timeout_{step}") + grown) for step in ("propose", PREVOTE, PRECOMMIT)
    }
    board.add(
        "timeouts", " · ".join(timeouts.values()), *timeouts.items(), note=f"+{format_span(parameters.timeout_delta)}"
    )


def _add_votes(board: Board, at: _Height) -> None:
    total = sum(at.state.powers)
    quorum = at.state.quorum
    for kind in (PREVOTE, PRECOMMIT):
        heard = at.sum_power(kind)
        value = f"{heard} of {total} {get_bar(heard / max(1, total), 8)}"
        numbers = ("for nil", at.sum_power(kind, NIL))
        tone: Tone = "good" if heard >= quorum else "text"
        board.add(f"{kind}s", value, ("height", at.number), numbers, tone=tone, note=f"needs {quorum}")
    locked = defaultdict[str, list[int]](list)
    for index in at.seated:
        if lock := at.get_lock(index):
            locked[shorten_hash(lock.value)].append(board.get_node(index))
    count = sum(map(len, locked.values()))
    names = [(block, board.list_nodes(nodes)) for block, nodes in locked.items()]
    said = plural(count, "validator") if count else "none"
    note = plural(len(locked), "block") if locked else ""
    board.add("locked", said, *names, tone="accent" if locked else "muted", note=note)


def _find_accused(board: Board, at: _Height) -> list[int]:
    """Return the validators that double-signed, according to the evidence and votes that the viewer has heard."""
    accused = {message.message.one.validator for message in board.get_messages(EVIDENCE) if board.has_heard(message)}
    for (_, _, index), sent in at.votes.items():
        if len({message.value for message in sent if board.has_heard(message)}) > 1:
            accused.add(index)
    return sorted(accused)


def _draw_votes(board: Board, at: _Height) -> None:
    seats = {board.get_node(index): index for index in at.seated}
    kinds = [(kind, round_) for round_ in at.rounds for kind in (PREVOTE, PRECOMMIT)]

    def build_cells(node: int) -> list[GridCell]:
        index = seats[node]
        lock = at.get_lock(index)
        lock_cell = GridCell(" ", "accent")
        if lock:
            lock_cell = GridCell(
                "◆", "accent", f"{name_node(board.world, node)} is locked on {shorten_hash(lock.value)}."
            )
        spots = [_build_vote(board, at, kind, round_, index) for kind, round_ in kinds]
        return [*spots, lock_cell]

    legend = "pv prevote  pc precommit  ● for the block  ○ nil  ◔ not heard  · none  ◆ locked  ! two votes  ▸ proposes"
    abbreviations = {PREVOTE: "pv", PRECOMMIT: "pc"}
    headings = [f"{abbreviations[kind]}{round_}" for kind, round_ in kinds]
    decided = " (decided)" if at.number <= board.head.height else ""
    proposer = board.get_node(board.rules.get_proposer(at.state, at.round))
    title = f"Votes at height {at.number}{decided}, as heard by {board.viewer}"
    board.draw(
        "tendermint/proposer",
        title,
        [*seats],
        build_cells,
        legend=legend,
        headings=[*headings, "lock"],
        current=proposer,
    )


def _build_vote(board: Board, at: _Height, kind: str, round_: int, index: int) -> GridCell:
    sent = at.get_votes(kind, round_, index)
    name = name_node(board.world, board.get_node(index))
    heard = [message for message in sent if board.has_heard(message)]
    when = f"in round {round_} at height {at.number}"
    block = next((message.value for message in sent if board.world.tree.get(Hash(message.value)) is not None), None)
    entity = Entity("block", block) if block is not None else None
    if len({message.value for message in heard}) > 1:
        return GridCell(
            "!", "attack", f"{name} sent two different {kind}s {when}, which proves that it cheated.", entity
        )
    if heard:
        delay = board.get_heard_us(heard[0]) - heard[0].published_us
        after = f" (arrived {format_delay(delay)})" if delay else ""
        if heard[0].value == NIL:
            return GridCell(
                "○", "warning", f"{name} sent a {kind} for nil {when}{after} because it saw no valid block.", entity
            )
        return GridCell("●", "good", f"{name} sent a {kind} for {shorten_hash(heard[0].value)} {when}{after}.", entity)
    if sent:
        return GridCell("◔", "pending", f"The {kind} from {name} {when} has not reached {board.viewer}.", entity)
    return GridCell("·", "muted", f"There is no {kind} from {name} {when} yet.", entity)


def _add_validators(board: Board, at: _Height, accused: list[int]) -> None:
    validators = board.rules.keyring.validators
    priorities = {seat.address: seat.priority for seat in at.state.seats}

    def build_member(index: int) -> Member:
        validator = validators[index]
        power = at.state.powers[validator.index]
        lock = at.get_lock(validator.index)
        state: tuple[str, Tone] = ("! accused", "attack") if index in accused else ("● votes", "good")
        cells = {
            "power": power,
            "share": format_share(power, sum(at.state.powers)),
            "priority": Cell(str(priorities.get(validator.account, 0)), "muted"),
            board.made_title: board.made[validator.node],
            "locked on": Cell(shorten_hash(lock.value), "accent") if lock else "–",
        }
        return Member(*state, cells) if power else Member("○ no seat", "muted", cells)

    nodes = [validator.node for validator in validators]
    board.list_members(nodes, build_member)


PRESENTATION: Final = Presentation(
    title="Tendermint",
    short="Tendermint",
    payout="withdrawal",
    brief="votes · final at once",
    idea=(
        "A group of nodes, the validators, vote on each block. It is final as soon as more than two thirds agree. "
        "With fewer, payments wait instead of being undone."
    ),
    rank=2,
    hides_failed_proposals=True,
    clock_rule=ClockRule(
        "Real validators use their own timers, and would keep going",
        simulated="validators wait for the last block's timestamp, so one fast clock can halt the chain",
    ),
    wording=Wording(confirming="voting", final="decided", turn=("proposer",), progress=("prevotes", "precommits")),
    suits=(
        "several companies",
        "It suits companies that distrust each other, and is safe if cheaters hold under a third of the votes.",
    ),
    final=("decided", "final at once"),
    beginning="The validators are about to vote on the first block.",
    seal="the proposer, and votes by two thirds if the headers include them",
    joining="The faucet stakes for {name}, effective two blocks later.",
    leaving="{name} gets its stake back and leaves two blocks later.",
    is_compared=True,
    describe_cost=lambda _world, record, _head: _describe_third((record.parent or record).state),
    find_events=find_events,
    draw=draw,
    has_fixed_coinbase=True,
    texts="""
head: consensus/fork-choice
A node builds on the last block that it knows has been decided. Proposals do not count.

proposer: tendermint/proposer
In every round, each validator's priority grows by its power. The validator with the highest priority proposes a block,
and its priority then drops by the total power. So over time, each validator proposes in proportion to its power.

final: consensus/finality
More than two thirds of the voting power precommitted it. It cannot be undone as long as less than a third is Byzantine.
If there is a conflict, at least a third has broken the rules.

not final: consensus/finality
This block is only a proposal. It joins the chain when more than two thirds of the voting power precommits it.

height: tendermint/proposer
Each height is decided in rounds. One validator proposes a block; all validators prevote, then precommit. The block is
decided when more than two thirds of the power precommits it. If a round ends without a decision, the next one has a
different proposer.

timeouts: tendermint/proposer
How long a validator waits in this round for the proposal, for prevotes and for precommits. The timeouts grow with every
round, until they are long enough for the network. If network delays are unbounded, the chain may never advance.

prevotes: tendermint/signature
Once more than two thirds of the power has prevoted for a block, a validator locks on that block and precommits it.

precommits: tendermint/signature
A block is final as soon as more than two thirds of the power has precommitted it. A simple majority is not enough,
because two majorities might overlap only in dishonest validators who vote both ways.

locked: tendermint/evidence
A validator that precommits a block is locked on it. In later rounds, it won't prevote for a different block unless two
thirds have since prevoted for that block. This prevents two blocks from being decided at the same height, unless a
third or more cheat.

running: tendermint/proposer
If a third of the power is offline, there is no quorum. The chain halts instead of forking, and resumes as soon as
enough validators are back.

evidence: tendermint/evidence
Evidence consists of two votes by one validator for different blocks in the same round. The next block includes both
votes, and the validator loses its seat.

members: tendermint/proposer
The validator with the highest priority proposes the next block.
""",
)


def _describe_third(state: TendermintState) -> str:
    return f"A third of the voting power is {state.witness} of {sum(state.powers)}."
