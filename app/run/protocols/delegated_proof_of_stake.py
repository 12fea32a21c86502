"""Delegated proof of stake, as in EOS and BitShares: elected producers, slots and irreversible blocks."""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from typing import Any, Final

from msgspec.structs import replace

from app.base.entities import Entity
from app.base.formatting import format_span, format_stake, name_node, plural, read_amount
from app.base.glyphs import get_bar
from app.base.models import Cell, GridCell, Tone
from app.run.blocks.credits import find_maker
from app.run.protocols.board import Board, Member, Votes, format_left, format_share
from app.run.protocols.presentation import ClockRule, NodeChange, Presentation, ProtocolEvent, Wording
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedSeal
from chain.encoding import decode
from chain.errors import InvalidInput
from chain.ledger.actions import Action, Deposit, Exit, Vote
from chain.simulation.world import World
from chain.units import Address

MAX_ROUNDS: Final = 12
"""Rounds shown in the grid, one per row."""


def find_events(world: World, parent: BlockRecord, record: BlockRecord) -> Iterator[ProtocolEvent]:
    """Yield newly elected producers and those voted out."""
    rules: Any = world.consensus.rules
    before = parent.state.schedule.producers
    after = record.state.schedule.producers
    for index in (producer for producer in after if producer not in before):
        yield ProtocolEvent(rules.keyring.validators[index].node, "joined", "was elected as a producer")
    for index in (producer for producer in before if producer not in after):
        yield ProtocolEvent(rules.keyring.validators[index].node, "not elected", "is no longer a producer")


# User actions: vote and stake ----------------------------------------------------------------------------------------


def list_changes(world: World, node: int) -> Iterator[NodeChange]:
    """Yield the actions that the user's account can take on a candidate."""
    name = name_node(world, node)
    candidate = world.tables.proposers[node]

    def vote(_: str, voter: Address) -> Action:
        approved = get_approved(world, voter)
        if candidate in approved:
            sentence = f"Your account is already voting for {name}."
            raise InvalidInput("vote", name, "a node your account does not approve yet", sentence=sentence)
        return Vote((*approved, candidate))

    def withdraw_vote(_: str, voter: Address) -> Action:
        approved = get_approved(world, voter)
        if candidate not in approved:
            sentence = f"Your account is not voting for {name}, so there is no vote to withdraw."
            raise InvalidInput("vote", name, "a node your account approves", sentence=sentence)
        return Vote(tuple(other for other in approved if other != candidate))

    yield NodeChange("Vote", f"Your account adds a vote for {name}.", build_action=vote)
    yield NodeChange("Unvote", f"Your account withdraws its vote for {name}.", build_action=withdraw_vote)
    yield NodeChange(
        "Stake",
        "Your votes are weighted by your stake.",
        build_action=lambda value, voter: Deposit(read_amount(value, world.setup.ledger), voter),
        prompt="coins to stake, such as 50",
        value="50",
    )
    yield NodeChange(
        "Unstake",
        "Your stake is being withdrawn and will be paid out later.",
        build_action=lambda _, voter: Exit(voter),
    )


def get_approved(world: World, voter: Address) -> tuple[Address, ...]:
    """Return the candidates that an account approves, including a pending vote."""
    waiting = [
        pending.signed.transaction for pending in world.transactions.open.values() if pending.signed.sender == voter
    ]
    votes = sorted(
        (transaction.nonce, transaction.action.candidates)
        for transaction in waiting
        if isinstance(transaction.action, Vote)
    )
    if votes:
        return votes[-1][1]
    state = world.get_canonical().state
    rules = world.consensus.rules
    accounts = [validator.account for validator in rules.keyring.validators]  # type: ignore[attr-defined]
    return tuple(accounts[index] for index in dict(state.electorate.ballots).get(voter, ()))


# The consensus page --------------------------------------------------------------------------------------------------


def draw(board: Board) -> None:
    """Show slots, irreversible blocks, votes and candidates."""
    _add_slots(board)
    _add_irreversible(board)
    _add_votes(board)
    _draw_rounds(board)
    _add_candidates(board)
    board.votes = _find_confirmers(board)


def _find_confirmers(board: Board) -> Votes:
    """Return who has confirmed the oldest block that needs it. Under EOS rules, a block says which it confirms."""
    known = board.state.confirmations
    is_eos = board.rules.is_eos
    height = (known.proposed if is_eos else known.irreversible) + 1
    height = max(height, board.branch[0].height if board.branch else 1)  # without finality, old ones pile up
    later = [record for record in board.branch if record.height >= height]
    if is_eos:
        later = [record for record in later if record.height - _count_confirmed(record) <= height]
    return Votes(f"Who has confirmed block {height}", {find_maker(board.world, record) for record in later})


def _count_confirmed(record: BlockRecord) -> int:
    return decode(DelegatedSeal, record.block.header.consensus).confirmed


def _get_turn(board: Board, slot: int) -> int:
    """Return the node scheduled for a slot, by the schedule of the last block before it."""
    before = next((record for record in reversed(board.branch) if record.state.slot < slot), board.head)
    return board.get_node(board.rules.get_turn(before.state, slot))


def _add_slots(board: Board) -> None:
    state = board.state
    parameters = board.rules.parameters
    slot = board.at_us // parameters.interval
    size = len(state.order) * parameters.repetitions
    node = _get_turn(board, slot)
    left_us = (slot + 1) * parameters.interval - board.at_us
    numbers = ("slot length", format_span(parameters.interval)), ("slots in a row", parameters.repetitions)
    value = f"{slot} · {name_node(board.world, node)} can produce"
    note = format_left(left_us, parameters.interval)
    board.add("slot", value, *numbers, tone="strong", note=note, entity=Entity("node", node))
    position = slot % size + 1
    board.add(
        "round", f"{position} of {size} {get_bar(position / size, 8)}", ("order", parameters.order), text="proposer"
    )
    first = slot - slot % parameters.repetitions
    coming = [_get_turn(board, first + ahead * parameters.repetitions) for ahead in range(1, 6)]
    board.add_nodes("next", coming, tone="muted", text="proposer")
    late = max(0, slot - state.slot - 1)
    share = ("of all slots", format_share(state.missed, state.slot))
    tone: Tone = "warning" if state.missed else "good"
    missed = f"{plural(state.missed, 'slot')} on this branch"
    board.add("missed", missed, share, tone=tone, note=f"{late} since the head" if late else "")


def _add_irreversible(board: Board) -> None:
    known = board.state.confirmations
    lag = board.head.height - known.irreversible
    note = f"about {format_span(lag * board.rules.parameters.interval)}"
    entity = Entity("block", board.final.hash)
    board.add("irreversible", f"#{known.irreversible} · {lag} behind", tone="final", note=note, entity=entity)
    if board.rules.is_eos:
        board.add("proposed", f"#{known.proposed}", ("behind the head", board.head.height - known.proposed))


def _add_votes(board: Board) -> None:
    schedule = board.state.schedule
    parameters = board.rules.parameters
    next_us = schedule.counted_slot * parameters.interval + parameters.election_interval - board.at_us
    numbers: list[tuple[str, object]] = [("next vote count in", format_span(max(0, next_us)))]
    numbers += [("voters", len(board.state.electorate.ballots)), ("seats", parameters.producers)]
    if coming := schedule.pending or schedule.proposed:
        step = "pending" if schedule.pending else "proposed"
        numbers.append((f"{step} schedule", board.list_nodes(map(board.get_node, coming))))
    value = f"{len(schedule.producers)} of {plural(len(board.rules.keyring.validators), 'candidate')}"
    board.add("elected", value, *numbers, note="new schedule coming" if coming else "")


def _draw_rounds(board: Board) -> None:
    """Draw the latest rounds, one per row, with a cell for each producer's turn."""
    repetitions = board.rules.parameters.repetitions
    turns = len(board.state.order)
    now = board.at_us // board.rules.parameters.interval
    made = {record.state.slot: record for record in board.branch}
    last = now // (turns * repetitions)
    rounds = {f"round {number}": number for number in range(max(0, last - MAX_ROUNDS + 1), last + 1)}

    def build_cells(name: str) -> list[GridCell]:
        cells = []
        for turn in range(turns):
            start = (rounds[name] * turns + turn) * repetitions
            slots = range(max(1, start), start + repetitions)  # slot 0 belongs to genesis
            records = [made[slot] for slot in slots if slot in made]
            cells.append(_build_turn(board, slots, records, now) if slots else GridCell("   "))
        return cells

    legend = "■ all blocks made  ◇ some  ✕ missed  ◌ now  · to come"
    board.draw("dpos/slot", "Rounds and turns", [*rounds], build_cells, legend=legend, current=f"round {last}")


def _build_turn(board: Board, slots: range, blocks: list[BlockRecord], now: int) -> GridCell:
    node = find_maker(board.world, blocks[0]) if blocks else _get_turn(board, slots[0])
    name = name_node(board.world, node)
    due = sum(slot < now for slot in slots)
    entity = Entity("block", blocks[-1].hash) if blocks else Entity("node", node)
    where = f"slot {slots[0]}" if len(slots) == 1 else f"slots {slots[0]} to {slots[-1]}"
    if slots[0] > now:
        return GridCell(f"{name}·", "muted", f"{name} is scheduled for {where}.", entity)
    if board.branch and slots[-1] < board.branch[0].state.slot:
        return GridCell(f"{name} ", "muted", f"{name}'s turn in {where} is too old to show.", entity)
    if len(blocks) == len(slots) or (blocks and len(blocks) >= due and slots[-1] >= now):
        words = f"{name} made {plural(len(blocks), 'block')} in {where}, up to #{blocks[-1].height}."
        return GridCell(f"{name}■", "good", words, entity)
    if slots[-1] >= now:
        return GridCell(
            f"{name}◌", "pending", f"{name} has made {plural(len(blocks), 'block')} so far in {where}.", entity
        )
    if blocks:
        return GridCell(f"{name}◇", "warning", f"{name} made {len(blocks)} of {len(slots)} blocks in {where}.", entity)
    return GridCell(f"{name}✕", "bad", f"{name} made no blocks in {where}.", entity)


def _add_candidates(board: Board) -> None:
    schedule = board.state.schedule
    ballots = board.state.electorate.ballots
    elected = schedule.producers
    coming = schedule.pending or schedule.proposed
    stakes = board.state.electorate.book.compute_stakes()
    tally = Counter[int]()
    voters = Counter[int]()
    missed = Counter[int]()
    for voter, approved in ballots:
        for candidate in dict.fromkeys(approved):
            tally[candidate] += stakes.get(voter, 0)
            voters[candidate] += 1
    for before, after in pairwise(board.branch):
        for slot in range(before.state.slot + 1, min(after.state.slot, before.state.slot + 1000)):
            missed[board.get_node(board.rules.get_turn(before.state, slot))] += 1
    candidates = range(len(board.rules.keyring.validators))
    order = sorted(candidates, key=lambda index: (index not in elected, -tally[index], index))

    def build_member(position: int) -> Member:
        index = order[position]
        node = board.get_node(index)
        cells = {
            "place": elected.index(index) + 1 if index in elected else "–",
            "votes": format_stake(tally[index], 0),
            "share": format_share(tally[index], sum(stakes.values())),
            board.made_title: board.made[node],
            "missed": Cell(str(missed[node]), "warning" if missed[node] else "muted"),
        }
        state: tuple[str, Tone] = ("◔ elected", "pending") if index in coming else ("○ standby", "muted")
        state = ("● produces", "good") if index in elected else state
        return Member(*state, cells, (("voters", voters[index]),))

    board.list_members([*map(board.get_node, order)], build_member)


BITSHARES: Final = Presentation(
    title="Delegated Proof of Stake",
    short="DPoS",
    payout="withdrawal",
    brief="a few elected producers take turns",
    idea=(
        "Coin holders elect a few nodes, the producers, which take turns making blocks. A block is final once "
        "enough of them have built on it."
    ),
    rank=7,
    clock_rule=ClockRule("EOS rejects blocks that are 7 s or more ahead"),
    wording=Wording(
        made="produced",
        confirming="confirming",
        final="irreversible",
        turn=("slot", "next"),
        progress=("proposed", "irreversible"),
    ),
    suits=("open networks", "It suits open networks such as EOS, where a few elected producers make the blocks."),
    summary="BitShares rules",
    role="candidate",
    producer="producer",
    seal="signed by the scheduled producer",
    joining="The faucet stakes for {name} from the next vote count.",
    leaving="{name} gets its stake back at the next vote count.",
    unpunished="there is no penalty unless voters elect others.",
    describe_weight=lambda record: (
        "irreversible, height",
        f"#{record.state.confirmations.irreversible}, #{record.height}",
    ),
    find_events=find_events,
    list_changes=list_changes,
    draw=draw,
    has_fixed_coinbase=True,
    texts="""
head: consensus/fork-choice
A node builds on the longest branch it knows. Under EOS rules, the height of the last irreversible block takes priority.

proposer: dpos/producer
The schedule gives each slot to one of the elected producers. Under EOS rules the order is always the same; under
BitShares rules it is shuffled after each round.

final: consensus/finality
This finality is a convention, not a guarantee. 70 % of the producers have built on the block, but a producer that
switches branches is counted on both. After a partition heals, the block can still be undone.

not final: consensus/finality
The block becomes final once 70 % of the producers have built on it.

slot: dpos/slot
Time is divided into slots. In each round, every producer has one or more consecutive slots. If a producer is offline,
its slots stay empty.

missed: dpos/slot
The number of empty slots since genesis.

irreversible: consensus/finality
70 % of the producers have built on this block. A producer that switches branches is counted on both, so a partition can
still undo it.

elected: dpos/producer
Accounts with stake approve candidates. The candidates with the most stake behind them produce the blocks. Under EOS
rules, a vote that would reduce the number of producers has no effect.

members: dpos/producer
An elected producer keeps its seat until the votes change, however many slots it misses.
""",
)
EOS: Final = replace(
    BITSHARES,
    summary="EOS rules",
    final=("irreversible", "irreversible"),
    texts=f"""{BITSHARES.texts}
final: consensus/finality
More than two thirds of the producers have seen this block proposed as irreversible. One partition can't undo it as
long as fewer than a third of them are dishonest. A series of partitions can, even if all of them are honest.

not final: consensus/finality
The block is not irreversible yet. Two thirds of the producers must confirm it, and then two thirds must build on those
confirmations.

irreversible: consensus/finality
Each block states how many earlier blocks its producer confirms. A block confirmed by more than two thirds of the
producers is proposed as irreversible. Once more than two thirds have seen that proposal, the block is irreversible.

proposed: dpos/double-confirm
More than two thirds of the producers have confirmed this block. It becomes irreversible once as many producers have
built on that proposal. Until then, they may still switch to another branch.
""",
)
PRESENTATION: Final = replace(EOS, choose=lambda rules: EOS if rules.is_eos else BITSHARES)
