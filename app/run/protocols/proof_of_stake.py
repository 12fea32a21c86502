"""Proof of stake, as in Ethereum (Gasper): slots, committees, checkpoints, inactivity leak and validator registry.

Balances and duties come from the state of the viewer's head, advanced to the current epoch. Votes come from the message
table.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from typing import Final

from app.base.entities import Entity
from app.base.formatting import format_span, format_stake, name_node, plural
from app.base.glyphs import get_bar
from app.base.models import Cell, GridCell, Tone
from app.run.blocks.credits import find_maker
from app.run.protocols.board import Board, Member, Votes, describe_block, format_left, format_share
from app.run.protocols.presentation import EventKind, Presentation, ProtocolEvent, Wording
from chain.consensus.beacon_chain import NOBODY, BeaconState, get_proposer
from chain.consensus.block_tree import BlockRecord
from chain.consensus.gasper import get_vote_topic
from chain.consensus.validator_rewards import (
    FAR_FUTURE_EPOCH,
    HEAD_FLAG,
    SOURCE_FLAG,
    TARGET_FLAG,
    StakeConstants,
    ValidatorRecord,
    compute_churn_limit,
    compute_correlation_penalty,
    compute_slashing_penalty,
    compute_total_balance,
    is_leaking,
)
from chain.node.message_records import MessageRecord
from chain.simulation.world import World
from chain.units import format_amount

NEXT_PROPOSERS: Final = 4
STANDINGS: Final[dict[str, tuple[str, Tone]]] = {
    "slashed": ("! slashed", "attack"),
    "active": ("● active", "good"),
    "leaving": ("◔ leaves", "warning"),
    "left": ("○ has left", "muted"),
    "entering": ("◔ enters", "pending"),
    "queued": ("◌ queued", "pending"),
    "none": ("○ no stake", "muted"),
}
"""Validator statuses: label and tone."""
EVENTS: Final[dict[str, tuple[EventKind, str]]] = {
    "slashed": ("slashed", "was slashed: it contradicted itself, must leave, and will lose about {} coins"),
    "active": ("joined", "is a validator now"),
    "leaving": ("leaving", "is in the exit queue"),
    "left": ("left", "has left"),
    "entering": ("queued", "waits to become a validator"),
    "queued": ("queued", "waits to become a validator"),
}
"""The event when a validator reaches a status. Old lessons' goals read the texts, so don't reword them."""


def get_standing(validator: ValidatorRecord, epoch: int) -> str:
    """Return a validator's status in an epoch, as a key of STANDINGS."""
    if validator.is_slashed:
        return "slashed"
    if validator.is_active(epoch):
        return "leaving" if validator.exit_epoch < FAR_FUTURE_EPOCH else "active"
    if validator.exit_epoch <= epoch:
        return "left"
    if validator.activation_epoch < FAR_FUTURE_EPOCH:
        return "entering"
    return "queued" if validator.eligibility_epoch < FAR_FUTURE_EPOCH else "none"


def find_events(world: World, parent: BlockRecord, record: BlockRecord) -> Iterator[ProtocolEvent]:
    """Yield the validators whose status a block changed."""
    before = parent.state
    after = record.state
    rules = world.consensus.rules
    if before.registry.validators is after.registry.validators and before.epoch == after.epoch:
        return
    for index, (old, new) in enumerate(zip(before.registry.validators, after.registry.validators, strict=True)):
        was = get_standing(old, before.epoch)
        now = get_standing(new, after.epoch)
        if was == now or now not in EVENTS:
            continue
        kind, text = EVENTS[now]
        if now == "slashed":
            text = text.format(_estimate_fines(new, after, rules.constants))  # type: ignore[attr-defined]
        yield ProtocolEvent(rules.keyring.validators[index].node, kind, text)  # type: ignore[attr-defined]


def _estimate_fines(validator: ValidatorRecord, state: BeaconState, constants: StakeConstants) -> str:
    """Return a slashed validator's total penalty, and its stake."""
    stake = validator.effective_balance
    fine = compute_slashing_penalty(stake, constants) + estimate_main_penalty(validator, state, constants)
    return f"{format_amount(fine, 1)} of its {format_amount(stake, 0)}"


def estimate_main_penalty(validator: ValidatorRecord, state: BeaconState, constants: StakeConstants) -> int:
    """Return what a slashed validator pays later, assuming no further slashings."""
    registry = state.registry
    total = compute_total_balance(registry, registry.get_active(state.epoch), constants)
    slashed = sum(amount for _, amount in registry.slashings)
    return compute_correlation_penalty(validator.effective_balance, slashed, total, constants)


def describe_progress(record: BlockRecord, head: BlockRecord) -> str:
    """Return ``justified`` if the justified checkpoint is at or above a block."""
    above: BlockRecord | None = head
    while above is not None and above.hash != head.state.justification.justified.block:
        above = above.parent
    return "justified" if above is not None and record.height <= above.height else ""


class _Epoch:
    """The current epoch, with its state, duties, votes and blocks."""

    def __init__(self, board: Board) -> None:
        rules = board.rules
        self.board = board
        self.slot = rules.get_slot(board.at_us)
        self.number = rules.get_epoch(self.slot)
        self.slots = rules.constants.slots_per_epoch
        self.first = self.number * self.slots
        self.state: BeaconState = rules.get_state(board.state, self.number)
        self.duties = self.state.get_duties(self.number)
        self.known = rules.get_justification(board.state, self.number)
        self.votes = defaultdict[int, list[MessageRecord]](list)
        """Votes by validator, including those still in flight."""
        for vote in board.get_messages(get_vote_topic(self.number)):
            self.votes[vote.message.validator].append(vote)
        self.blocks = defaultdict[int, list[BlockRecord]](list)
        """Blocks known to the viewer, by slot."""
        for record in board.view.iter_known_back():
            if record.state.slot < self.first or record.parent is None:
                break
            self.blocks[record.state.slot].append(record)

    def get_proposer(self, slot: int) -> int:
        """Return the node that proposes in a slot, or NOBODY without active validators."""
        validator = get_proposer(self.duties, slot)
        return self.board.get_node(validator) if validator >= 0 else NOBODY

    def list_nodes(self, validators: Iterable[int]) -> str:
        """Return the names of the validators' nodes."""
        return self.board.list_nodes(map(self.board.get_node, validators))


# The consensus page --------------------------------------------------------------------------------------------------


def draw(board: Board) -> None:
    """Show the slot, votes, checkpoints and validators."""
    at = _Epoch(board)
    _add_slot(board, at)
    _add_checkpoints(board, at)
    _add_participation(board, at)
    _add_leak(board, at)
    _add_registry(board, at)
    _draw_slots(board, at)
    _add_validators(board, at)
    voters = [board.get_node(index) for index, votes in at.votes.items() if any(map(board.has_heard, votes))]
    board.votes = Votes(f"Who has voted in epoch {at.number}", voters)


def _add_validators(board: Board, at: _Epoch) -> None:
    active = at.duties.active
    validators = at.state.registry.validators

    def build_member(index: int) -> Member:
        validator = validators[index]
        flags = at.state.previous_flags[index]
        balance = at.state.registry.balances[index]
        votes = ((SOURCE_FLAG, "source"), (TARGET_FLAG, "target"), (HEAD_FLAG, "head"))
        correct = [name for flag, name in votes if flags & flag]
        node = board.get_node(index)
        weight = validator.effective_balance
        cells = {
            "stake": format_amount(balance, 4),
            "weight": format_share(weight if index in active else 0, at.duties.total_balance),
            "voted": Cell(f"{len(correct)}/{len(votes)}", "good" if flags & TARGET_FLAG else "muted"),
            board.made_title: board.made[node],
        }
        numbers = (
            ("correct votes", ", ".join(correct) or "none"),
            ("counts", format_stake(weight, 0)),
            ("inactivity score", at.state.registry.scores[index]),
        )
        state, tone = STANDINGS[get_standing(validator, at.number)]
        return Member(state, tone, cells, numbers)

    nodes = [*map(board.get_node, range(len(validators)))]
    board.list_members(nodes, build_member)


def _add_slot(board: Board, at: _Epoch) -> None:
    rules = board.rules
    left_us = rules.get_start_us(at.slot + 1) - board.at_us
    value = f"{at.slot} · {at.slot - at.first + 1} of {at.slots} in epoch {at.number}"
    due = ("votes due after", format_span(rules.due_us))
    length = ("slot length", format_span(rules.interval_us))
    board.add("slot", value, length, due, tone="strong", note=format_left(left_us, rules.interval_us))
    made = at.blocks[at.slot]
    node = find_maker(board.world, made[0]) if made else at.get_proposer(at.slot)
    said = f"{at.board.list_nodes([node])} {f'■ #{made[0].height}' if made else '◌ nothing yet'}"
    board.add("proposer", said, entity=Entity("node", node) if node != NOBODY else None)
    stop = min(at.first + at.slots, at.slot + 1 + NEXT_PROPOSERS)
    coming = [at.get_proposer(slot) for slot in range(at.slot + 1, stop)]
    if coming:
        board.add_nodes("next", coming, tone="muted", text="proposer")
    else:
        board.add("next", f"known when epoch {at.number + 1} begins", tone="muted", text="proposer")
    committee = at.duties.committees[at.slot - at.first]
    heard = [index for index in committee if any(map(board.has_heard, at.votes[index]))]
    bar = get_bar(len(heard) / max(1, len(committee)), 6)
    numbers = ("members", at.list_nodes(committee)), ("heard from", at.list_nodes(heard))
    board.add("committee", f"{len(heard)} of {len(committee)} votes {bar}", *numbers)


def _add_checkpoints(board: Board, at: _Epoch) -> None:
    bits = "".join("■" if at.known.bits >> bit & 1 else "·" for bit in range(4))
    tones: dict[str, Tone] = {"justified": "accent", "finalized": "final"}
    for label, tone in tones.items():
        checkpoint = getattr(at.known, label)
        block = board.world.tree.get(checkpoint.block)
        ago = at.number - checkpoint.epoch
        value = f"epoch {checkpoint.epoch}" + (f" · #{block.height}" if block is not None else "")
        note = plural(ago, "epoch ago", "epochs ago")
        entity = Entity("block", checkpoint.block)
        last = ("last four justified", f"{bits} (latest first)")
        board.add(label, value, last, tone=tone, note=note, entity=entity, text="checkpoint")


def _add_participation(board: Board, at: _Epoch) -> None:
    total = at.duties.total_balance
    before, now = (_sum_voted(at.state, flags) for flags in (at.state.previous_flags, at.state.flags))
    value = f"{format_share(now, total)} so far · {format_share(before, total)} before"
    needed = ("needed", f"{format_stake(-(-2 * total // 3), 0)} of {format_stake(total, 0)}")
    is_enough = 3 * max(before, now) >= 2 * total
    board.add("participation", value, needed, tone="good" if is_enough else "warning", note="needs 2/3")


def _sum_voted(state: BeaconState, flags: bytes) -> int:
    """Return the stake that voted for the correct target."""
    voted = (validator for validator, flag in zip(state.registry.validators, flags, strict=True) if flag & TARGET_FLAG)
    return sum(validator.effective_balance for validator in voted if not validator.is_slashed)


def _add_leak(board: Board, at: _Epoch) -> None:
    constants = board.rules.constants
    finalized = at.known.finalized.epoch
    scores = at.state.registry.scores
    is_on = is_leaking(at.number, finalized, constants)
    late = at.number - 1 - finalized
    worst = max(range(len(scores)), key=lambda index: scores[index])
    begins = ("begins above", f"{constants.min_epochs_to_inactivity_penalty} epochs")
    score = ("highest inactivity score", f"{scores[worst]} ({at.list_nodes([worst])})")
    said = f"on: finality is {late} epochs late" if is_on else "off"
    board.add("leak", said, begins, score, tone="bad" if is_on else "good")


def _add_registry(board: Board, at: _Epoch) -> None:
    validators = at.state.registry.validators
    constants = board.rules.constants
    standings = [get_standing(validator, at.number) for validator in validators]
    entering, leaving, slashed = (
        [index for index, standing in enumerate(standings) if standing in wanted]
        for wanted in (("queued", "entering"), ("leaving",), ("slashed",))
    )
    churn = compute_churn_limit(len(at.duties.active), constants)
    numbers = ("entering", at.list_nodes(entering)), ("leaving", at.list_nodes(leaving))
    board.add("queue", f"{len(entering)} to enter · {len(leaving)} to leave", *numbers, note=f"{churn} per epoch")
    fine = compute_slashing_penalty(
        max((validator.effective_balance for validator in validators), default=0), constants
    )
    tone: Tone = "attack" if slashed else "good"
    board.add_nodes(
        "slashed", [*map(board.get_node, slashed)], ("maximum first fine", format_stake(fine, 3)), tone=tone
    )


def _draw_slots(board: Board, at: _Epoch) -> None:
    """Draw one row per slot, with its block and its committee's votes."""
    slots = {f"slot {slot}": slot for slot in range(at.first, at.first + len(at.duties.committees))}

    def build_cells(name: str) -> list[GridCell]:
        slot = slots[name]
        votes = [_build_vote(board, at, slot, index) for index in at.duties.committees[slot - at.first]]
        return [_build_proposal(at, slot), *votes]

    legend = "■ block  ✕ missed  ● voted head and target  ◆ other branch  ◔ not heard  ◌ due  ! contradicts itself"
    headings = ("block", *("vote" for _ in range(max(map(len, at.duties.committees), default=0))))
    title = f"Epoch {at.number}: blocks and votes, as heard by {board.viewer}"
    board.draw(
        "proof-of-stake/attestation",
        title,
        [*slots],
        build_cells,
        legend=legend,
        headings=headings,
        current=f"slot {at.slot}",
    )


def _build_proposal(at: _Epoch, slot: int) -> GridCell:
    made = at.blocks[slot]
    if made:
        first = made[0]
        makers = Counter(find_maker(at.board.world, record) for record in made)
        names = {node: at.board.list_nodes([node]) for node in makers}
        first_maker = next(iter(makers))
        name = names[first_maker]
        entity = Entity("block", first.hash)
        for node, count in makers.items():
            if count > 1:
                text = f"{names[node]} made {count} blocks for slot {slot}, so it can be slashed."
                return GridCell(f"{names[node]}!", "attack", text, entity)
        text = f"{name} proposed #{first.height} in slot {slot}."
        if len(makers) > 1:  # branches of other epochs draw other proposers
            others = at.board.list_nodes(node for node in makers if node != first_maker)
            return GridCell(f"{name}◆", "warning", f"{text} On another branch, this slot belonged to {others}.", entity)
        return GridCell(f"{name}■", "good", text, entity)
    node = at.get_proposer(slot)
    name = at.board.list_nodes([node])
    entity = Entity("node", max(0, node))
    if slot < at.slot:
        return GridCell(
            f"{name}✕", "bad", f"Slot {slot} stayed empty because no block was received from {name}.", entity
        )
    return GridCell(f"{name}◌", "pending" if slot == at.slot else "muted", f"{name} proposes in slot {slot}.", entity)


def _build_vote(board: Board, at: _Epoch, slot: int, index: int) -> GridCell:
    node = board.get_node(index)
    name = name_node(board.world, node)
    entity = Entity("node", node)
    sent = at.votes[index]
    heard = [record for record in sent if board.has_heard(record)]
    if len({record.value for record in heard}) > 1:
        return GridCell(
            f"{name}!", "attack", f"{name} voted twice for epoch {at.number}, so it can be slashed.", entity
        )
    if heard:
        return GridCell(*_describe_vote(board, at, name, heard[0]), entity)
    if sent:
        return GridCell(f"{name}◔", "pending", f"{name}'s vote has not reached {board.viewer}.", entity)
    if slot < at.slot:
        return GridCell(f"{name}✕", "bad", f"No vote was received from {name} for slot {slot}.", entity)
    return GridCell(f"{name}◌", "pending" if slot == at.slot else "muted", f"{name} votes in slot {slot}.", entity)


def _describe_vote(board: Board, at: _Epoch, name: str, record: MessageRecord) -> tuple[str, Tone, str]:
    vote = record.message.vote
    head = board.world.tree.get(vote.head)
    delay = format_span(board.get_heard_us(record) - board.rules.get_start_us(vote.slot))
    said = f"{name} voted for head {describe_block(head) if head else '(unknown)'} and epochs {vote.source.epoch} → "
    said += f"{vote.target.epoch}. The vote arrived {delay} into the slot."
    if vote.target.block != at.state.get_root(at.first):
        return f"{name}◆", "warning", f"{said} This branch has a different target."
    if vote.head != at.state.get_root(vote.slot):
        return f"{name}◆", "warning", f"{said} This branch has a different head."
    return f"{name}●", "good", said


def _estimate_final_us(world: World, block: BlockRecord) -> int:
    """Return when a block becomes final if all goes well.

    The first checkpoint at or after the block is justified in its epoch, and finalized in the next. The votes of the
    first two epochs are not counted at once.
    """
    slots = world.consensus.traits.get_rhythm(world.node_count).epoch
    checkpoint = max(2, -(-block.state.slot // slots))
    return int((checkpoint + 2) * slots * world.consensus.rules.interval_us)


PRESENTATION = Presentation(
    title="Proof of Stake",
    short="PoS",
    payout="withdrawal",
    brief="depositors vote · final after two rounds",
    idea=(
        "Nodes deposit coins to become validators, which take turns making blocks and vote on them. A block is "
        "final once two thirds of the deposits have backed it in two rounds of votes, called epochs."
    ),
    rank=3,
    estimate_final_us=_estimate_final_us,
    wording=Wording(
        confirming="attesting", final="finalized", turn=("slot", "next"), progress=("justified", "finalized")
    ),
    suits=("open networks", "It suits open networks such as Ethereum, which anyone can join with a deposit."),
    summary="Gasper",
    seal="slot, proposer and signature, plus any attestations in the headers",
    joining="The faucet stakes for {name}. New validators wait in a queue.",
    leaving="{name} joins the exit queue and leaves when its turn comes.",
    is_compared=True,
    describe_weight=lambda record: (
        "slot, justified epoch",
        f"{record.state.slot}, {record.state.justification.justified.epoch}",
    ),
    describe_cost=lambda _world, _record, head: (
        f"A third of the stake is {format_stake(-(-head.state.duties.total_balance // 3), 0)}."
    ),
    describe_progress=describe_progress,
    find_events=find_events,
    draw=draw,
    texts="""
head: consensus/fork-choice
A node follows the branch with the most votes, and a larger deposit (stake) gives a vote more weight. It starts at the
last block that two thirds have approved (the justified checkpoint), and at each fork counts the latest vote of every
validator. A block that arrives on time in its slot gets a boost.

proposer: proof-of-stake/proposer
A lottery picks a node for each turn, and a larger deposit (stake) wins more often. So that nobody controls the lottery,
every block mixes a new number into it (RANDAO). Its maker can't choose that number, but can bias the draw by
withholding the block and giving up the reward.

final: consensus/finality
Two thirds of the stake voted for it twice in a row. To undo the block, a third of all stake must sign conflicting votes
and be slashed. The exception is a partition that outlasts the inactivity leak: both sides can then finalise without
slashing.

not final: consensus/finality
Two thirds of all deposits must vote for it in two rounds in a row. Such a round is called an epoch, and it justifies a
checkpoint.

slot: proof-of-stake/slot
Time is divided into slots. In each slot, one validator can propose a block and a committee votes. In each epoch, every
validator votes once.

committee: proof-of-stake/attestation
The committee of a slot votes for the head it sees and for a link between checkpoints. Votes are signed messages, which
count towards finality once a later block includes them.

checkpoint: consensus/finality
A checkpoint is the first block of an epoch. Votes from two thirds of the stake justify it. A checkpoint is final when
the next checkpoint is justified from it.

participation: proof-of-stake/attestation
The share of the stake whose votes for the correct target are included in this branch. It takes two thirds of the stake
to justify a checkpoint. With less, nothing becomes final, and after a few epochs the inactivity leak begins.

leak: proof-of-stake/attestation
If nothing has become final for too long, validators that do not vote lose more stake with every epoch, until the voting
validators hold two thirds again. Meanwhile, votes earn no rewards.

queue: proof-of-stake/exit
Only a few validators can enter or leave per epoch, so that the set changes slowly. The others wait in a queue.

slashed: proof-of-stake/slashing
A validator is slashed for proposing twice in a slot, voting twice for an epoch, or casting a vote that surrounds
another of its own, as soon as a block includes both signatures. The validator is removed, and pays one penalty
immediately and another in proportion to the stake slashed around that time.

members: proof-of-stake/exit
A validator's weight is its effective balance. A validator earns rewards by voting on time for the correct source,
target and head, and pays a penalty for missing the source or the target. “voted” counts how many of the three it got
right last epoch.
""",
)
