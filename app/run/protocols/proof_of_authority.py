"""Proof of authority: signers, turns and votes in Clique, or steps and scores in Aura."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import FULL_CELLS, format_span, name_maker, name_node, plural
from app.base.glyphs import get_bar
from app.base.models import Cell, GridCell, Tone
from app.run.protocols.board import Board, Member, Votes, format_left, format_share
from app.run.protocols.presentation import ClockRule, NodeChange, Presentation, ProtocolEvent, Wording
from chain.consensus.aura import AuraRules, count_unfinal
from chain.consensus.block_tree import BlockRecord
from chain.consensus.proof_of_authority import DIFF_INTURN, NONCE_AUTH, CliqueSeal
from chain.encoding import decode
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import Address

SHOWN_BLOCKS: Final = 30
NOTHING: Final = GridCell("·", "muted")
EMPTY: Final = GridCell(" ")


# Clique --------------------------------------------------------------------------------------------------------------


def get_nodes(world: World) -> dict[Address, int]:
    """Return nodes by proposer account."""
    return {account: node for node, account in enumerate(world.tables.proposers)}


def find_events(world: World, parent: BlockRecord, record: BlockRecord) -> Iterator[ProtocolEvent]:
    """Yield the signers that were voted in or out."""
    before = parent.state.snapshot.signers
    after = record.state.snapshot.signers
    if before != after:
        nodes = get_nodes(world)
        added = (nodes[signer] for signer in after if signer not in before)
        dropped = (nodes[signer] for signer in before if signer not in after)
        yield from (ProtocolEvent(node, "joined", "was voted in as a signer") for node in added)
        yield from (ProtocolEvent(node, "voted out", "was voted out") for node in dropped)


def list_changes(world: World, node: int) -> Iterator[NodeChange]:
    """Yield the votes that the signers can cast on a node."""
    name = name_node(world, node)
    nodes = get_nodes(world)
    signers = sorted(nodes[account] for account in world.get_canonical().state.snapshot.signers)
    add, drop = ([c.ProposeSigner(signer, node, adds) for signer in signers] for adds in (True, False))
    stop = [c.WithdrawProposal(signer, node) for signer in signers]
    yield NodeChange("Vote in", f"From now on, every signer votes to make {name} a signer.", add)
    yield NodeChange("Vote out", f"From now on, every signer votes to drop {name} as a signer.", drop)
    yield NodeChange("Withdraw votes", f"The signers stop voting on {name}; votes already cast remain.", stop)


def draw_clique(board: Board) -> None:
    """Show the signer in turn, the votes, and the signers of recent blocks."""
    snapshot = board.state.snapshot
    nodes = get_nodes(board.world)
    parameters = board.rules.parameters
    next_signer = snapshot.signers[(snapshot.number + 1) % len(snapshot.signers)]
    node = nodes[next_signer]
    may_sign = snapshot.may_sign(next_signer)
    wait_us = board.state.time_us + parameters.interval - board.at_us
    value = name_node(board.world, node)
    if not may_sign:
        value += ", but signed recently"
    value += f" · in {format_span(wait_us)}" if wait_us > 0 else " · due now"
    wiggle = f"{plural(len(snapshot.signers), 'signer')} × {format_span(parameters.wiggle)}"
    numbers = ("period", format_span(parameters.interval)), ("longest out-of-turn wait", wiggle)
    board.add("in turn", value, *numbers, tone="strong" if may_sign else "warning", entity=Entity("node", node))
    _add_signers(board, nodes)
    in_turn = [record for record in board.branch if record.state.turn == 0]
    share = f"{format_share(len(in_turn), len(board.branch))} in turn"
    total = f"{board.state.total_difficulty} in total"
    board.add("difficulty", total, ("fork choice", parameters.fork_choice), note=share, text="head")
    _add_votes(board, nodes)
    done = snapshot.number % parameters.epoch_blocks
    left = plural(parameters.epoch_blocks - done, "block")
    every = ("every", plural(parameters.epoch_blocks, "block"))
    board.add("checkpoint", f"in {left} {get_bar(done / parameters.epoch_blocks, 6)}", every)
    _draw_signatures(board, nodes, node)
    _add_clique_nodes(board, in_turn)
    if latest := board.branch[-snapshot.signer_limit :]:
        board.votes = Votes(f"Who signed the last {plural(len(latest), 'block')}", {block.origin for block in latest})


def _add_clique_nodes(board: Board, in_turn: list[BlockRecord]) -> None:
    snapshot = board.state.snapshot
    accounts = board.world.tables.proposers
    signers = set(snapshot.signers)
    nodes = sorted(range(len(accounts)), key=lambda node: accounts[node] not in signers)

    def build_member(index: int) -> Member:
        signer_node = nodes[index]
        account = accounts[signer_node]
        votes = [vote for vote in snapshot.votes if vote.beneficiary == account]
        cells = {
            board.made_title: board.made[signer_node],
            "in turn": sum(record.origin == signer_node for record in in_turn),
            "votes": Cell(f"{len(votes)} to {_get_verb(votes[0].authorize)}", "accent") if votes else "–",
        }
        seen = snapshot.get_seen(account)
        state: tuple[str, Tone] = ("● may sign", "good")
        if account not in signers:
            state = "○ not a signer", "muted"
        elif seen is not None:
            state = f"◔ waits until #{seen + snapshot.signer_limit}", "pending"
        return Member(*state, cells, (("needed", snapshot.signer_limit),))

    board.list_members(nodes, build_member)


def _get_verb(authorize: bool) -> str:
    return "add" if authorize else "drop"


def _add_signers(board: Board, nodes: dict[Address, int]) -> None:
    snapshot = board.state.snapshot
    signers = [nodes[signer] for signer in snapshot.signers]
    value = f"{len(signers)}: {board.list_nodes(signers)}"
    board.add("signers", value, ("majority", snapshot.signer_limit), whole=board.list_all_nodes(signers))
    limit = snapshot.signer_limit
    recents = [(nodes[signer], height) for height, signer in snapshot.recents if height > snapshot.number + 1 - limit]
    numbers = [(name_node(board.world, node), f"#{height}, again from #{height + limit}") for node, height in recents]
    board.add_nodes("recents", [node for node, _ in recents], *numbers, note="must wait")


def _add_votes(board: Board, nodes: dict[Address, int]) -> None:
    snapshot = board.state.snapshot
    about = dict[str, list[int]]()
    for vote in snapshot.votes:
        name = f"{_get_verb(vote.authorize)} {name_node(board.world, nodes[vote.beneficiary], FULL_CELLS)}"
        about.setdefault(name, []).append(nodes[vote.signer])
    said = " · ".join(f"{name} {len(voters)}/{snapshot.signer_limit}" for name, voters in about.items())
    numbers = [(name, board.list_nodes(voters)) for name, voters in about.items()]
    board.add("votes", said or "none", *numbers, tone="accent" if said else "muted")


def _draw_signatures(board: Board, nodes: dict[Address, int], next_node: int) -> None:
    shown = board.branch[-SHOWN_BLOCKS:]

    def build_spot(record: BlockRecord) -> GridCell:
        seal = decode(CliqueSeal, record.block.header.consensus)
        entity = Entity("block", record.hash)
        is_in_turn = seal.difficulty == DIFF_INTURN
        turn = "in turn" if is_in_turn else "out of turn"
        name = name_maker(board.world, record)
        words = f"{name} signed #{record.height} {turn}, with difficulty {seal.difficulty}."
        if any(seal.beneficiary):
            adds = record.block.header.nonce == NONCE_AUTH
            words += f" It votes to {_get_verb(adds)} {name_node(board.world, nodes[seal.beneficiary])}."
            return GridCell("+" if adds else "✖", "accent", words, entity)
        return GridCell("■", "good", words, entity) if is_in_turn else GridCell("□", "warning", words, entity)

    def build_cells(node: int) -> list[GridCell]:
        return [build_spot(record) if record.origin == node else NOTHING for record in shown]

    signers = {nodes[signer] for signer in board.state.snapshot.signers} | {int(record.origin) for record in shown}
    legend = "■ in turn, difficulty 2  □ out of turn, 1  + votes to add  ✖ to drop  ▸ in turn next"
    headings = [str(record.height % 10) for record in shown]
    title = "Who signed the latest blocks"
    board.draw(
        "clique/difficulty",
        title,
        sorted(signers),
        build_cells,
        legend=legend,
        headings=headings,
        current=next_node,
        column_names=[record.hash for record in shown],
    )


# Aura ----------------------------------------------------------------------------------------------------------------


def draw_aura(board: Board) -> None:
    """Show the current step, the score and the steps that stayed empty."""
    rules = board.rules
    state = board.state
    validators = rules.keyring.validators
    step = board.at_us // rules.interval_us
    node = board.get_node(rules.get_primary(step))
    left_us = (step + 1) * rules.interval_us - board.at_us
    length = ("step length", format_span(rules.interval_us))
    note = format_left(left_us, rules.interval_us)
    value = f"{step} · {name_node(board.world, node)} can propose"
    entity = Entity("node", node)
    board.add("step", value, length, tone="strong", note=note, entity=entity, text="proposer")
    coming = [board.get_node(rules.get_primary(step + ahead)) for ahead in range(1, 5)]
    board.add_nodes("next", coming, tone="muted", text="proposer")
    score = _format_score(board.head)
    empty = plural(max(0, state.step - board.head.height), "step")
    board.add("score", score, ("head's step", state.step), note=f"{empty} empty")
    signers = [record.block.header.proposer for record in board.branch]
    unfinal = count_unfinal(reversed(signers), len(validators), rules.is_two_thirds) or 0
    builders = len(set(signers[len(signers) - unfinal :]))
    board.add("built on", f"{builders} of {len(validators)} signers on #{board.final.height + 1}")
    _draw_steps(board, step)
    _add_aura_signers(board, step)
    above = board.branch[len(board.branch) - unfinal :]
    board.votes = Votes(f"Who has built on block {board.final.height + 1}", {record.origin for record in above})


def _add_aura_signers(board: Board, step: int) -> None:
    rules = board.rules
    validators = rules.keyring.validators
    first = board.branch[0].state.step if board.branch else step

    def build_member(index: int) -> Member:
        validator = validators[index]
        turns = sum(rules.get_primary(earlier) == validator.index for earlier in range(first, step))
        missed = max(0, turns - board.made[validator.node])
        wait = (validator.index - step) % len(validators)
        cells = {
            "turn": f"in {wait}" if wait else "▸ now",
            board.made_title: board.made[validator.node],
            "missed": Cell(str(missed), "warning" if missed else "muted"),
        }
        return Member("● signs", "good", cells)

    board.list_members([validator.node for validator in validators], build_member)


def _format_score(record: BlockRecord) -> str:
    return f"2^128 × {record.height} − {record.height + record.state.step}"


def _draw_steps(board: Board, step: int) -> None:
    made = {record.state.step: record for record in board.branch}
    rules = board.rules
    indexes = {int(validator.node): validator.index for validator in rules.keyring.validators}
    steps = range(max(1, step - SHOWN_BLOCKS + 1), step + 1)

    def build_spot(name: str, shown_step: int) -> GridCell:
        record = made.get(shown_step)
        if record is not None:
            words = f"{name} proposed #{record.height} in its step {shown_step}."
            return GridCell("■", "good", words, Entity("block", record.hash))
        if shown_step == step:
            return GridCell("◌", "pending", f"{name} can propose now, in step {shown_step}.")
        return GridCell("✕", "bad", f"{name} has no block for step {shown_step} on this branch.")

    def build_cells(node: int) -> list[GridCell]:
        name = name_node(board.world, node)
        return [build_spot(name, shown) if rules.get_primary(shown) == indexes[node] else EMPTY for shown in steps]

    headings = [str(shown_step % 10) for shown_step in steps]
    current = board.get_node(rules.get_primary(step))
    legend = "■ block  ✕ empty  ◌ due  ▸ this step"
    board.draw(
        "aura/step",
        "Steps and their signers",
        [*indexes],
        build_cells,
        legend=legend,
        headings=headings,
        current=current,
        column_names=steps,
    )


# Presentations -------------------------------------------------------------------------------------------------------


def _describe_majority(_world: World, _record: BlockRecord, head: BlockRecord) -> str:
    snapshot = head.state.snapshot
    return f"A majority is {plural(snapshot.signer_limit, 'signer')} of {len(snapshot.signers)}."


AURA: Final = Presentation(
    title="Proof of Authority",
    short="PoA",
    brief="a few named signers take turns",
    idea=(
        "A few approved nodes, the signers, take turns making blocks. Recent blocks can be undone if the signers "
        "disagree."
    ),
    rank=6,
    clock_rule=ClockRule("Real Clique and Aura nodes don't accept blocks from the future"),
    wording=Wording(made="sealed", turn=("in turn",), progress=("in turn",)),
    suits=(
        "private networks",
        "It suits test networks and groups of companies that know each other. A few named signers make the blocks.",
    ),
    summary="Aura",
    role="signer",
    seal="signed by a signer authorised for this step or height",
    unpunished="there is no penalty.",
    describe_weight=lambda record: ("branch score", _format_score(record)),
    draw=draw_aura,
    has_fixed_coinbase=True,
    texts="""
head: consensus/fork-choice
A node builds on the known branch with the highest score, which is the longest one. In a tie, the branch whose last step
came first wins.

proposer: aura/primary
Time is divided into steps, and the signers take turns. If a signer is offline, its step stays empty.

final: consensus/finality
This finality is a convention, not a guarantee. A majority of the signers could still undo the block, and so could the
healing of a partition. There is no slashing.

not final: consensus/finality
The block becomes final once enough signers have built on it.

score: aura/score
Each block adds 2^128 − 1, minus the number of empty steps before it, to the score of its branch. As a result, the
longest branch wins.

built on: consensus/finality
A block is final once more than half of the signers (or two thirds, if the scenario says so) have signed it or a block
above it. A signer that switches branches is counted on both, so a partition can undo the block.

members: aura/primary
With N signers, each gets every N-th step, regardless of what happens in the other steps.
""",
)
PRESENTATION: Final = replace(
    AURA,
    summary="Clique",
    nonce="votes on signers",
    unpunished="the signers can vote it out.",
    describe_weight=lambda record: ("total difficulty", str(record.state.total_difficulty)),
    describe_cost=_describe_majority,
    find_events=find_events,
    list_changes=list_changes,
    draw=draw_clique,
    choose=lambda rules: AURA if isinstance(rules, AuraRules) else None,
    texts=f"""{AURA.texts}
head: consensus/fork-choice
A node builds on the known branch with the highest total difficulty. In a tie, the shorter branch wins, then the
one whose last signer was in turn most recently, then the one with the smaller hash.

proposer: clique/signer
The signers take turns by block height. If the in-turn signer is offline, another one signs after a random delay.

in turn: clique/difficulty
The in-turn signer can sign with difficulty 2 as soon as the period is over. The others wait for a short random delay
and sign with difficulty 1. This keeps the chain going if a signer is offline, and gives more weight to blocks signed in
turn.

signers: clique/signer
Only authorised signers can make blocks. Signers use their blocks to vote on adding or removing other signers.

recents: clique/recently-signed
A signer can sign only one of any floor(N/2) + 1 consecutive blocks, so a minority soon runs out of eligible signers.

votes: clique/vote
A signer votes in the blocks it signs. The beneficiary field identifies the candidate, and the nonce says whether to add
or drop it. A vote passes once more than half of the signers support it, and takes effect in the next block. On the
Consensus page, select a node and press {name_key("consensus.change")} to start a vote.

checkpoint: clique/checkpoint-signers
At regular intervals, a block lists all signers and clears the pending votes, so that a node can sync from there
without reading earlier blocks.

members: clique/signer
Adding or dropping a signer takes votes from more than half of the signers.
""",
)
