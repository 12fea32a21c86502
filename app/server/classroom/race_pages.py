"""What phones and the projector show of the mining game."""

from time import monotonic
from typing import Final

from pydantic import BaseModel, Field

from app.base.formatting import format_coins, name_simulated
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.server.classroom.pace import check_pace
from app.server.classroom.pools import POOLS, Find
from app.server.classroom.race import BURST_TAPS, HASHES_PER_TAP, TAPS_PER_S, Try
from app.server.classroom.room import Classroom
from app.server.classroom.stage import check_control, list_controls
from chain.consensus.block_tree import BlockRecord
from chain.errors import CommandRefused
from chain.simulation.commands import MineBlock

LEADERS: Final = 8
SHOWN_DIGITS: Final = 12
UPCOMING_TAPS: Final = BURST_TAPS + TAPS_PER_S
PAUSED: Final = "The network is paused. Mining goes on when your teacher resumes it."


class RunnerModel(BaseModel):
    """A student in the present round."""

    name: str
    node: int
    hash: str = Field(description="This student's lowest hash so far.")
    tries: int
    pool: str


class WinnerModel(BaseModel):
    """The student who has found the class's latest block."""

    name: str
    node: int
    round: int
    hash: str
    text: str = Field(description="`hash` is the SHA-256 of this text.")
    prefix: str = Field(description="`text` without the `nonce` at its end.")
    nonce: int
    target: str = Field(description="The target of that round.")
    tries: int = Field(description="Hashes that the whole class tried in that round.")
    height: int | None = Field(description="Of the block; null if it is kept secret.")
    is_lost: bool = Field(description="Whether a longer chain without the block has overtaken it.")
    pool: str
    age_s: int


class PoolModel(BaseModel):
    """A pool, or all who mine alone."""

    name: str = Field(examples=["Otters"], description="Empty for those who mine alone.")
    members: int
    percent: int = Field(description="Share of the class's hash rate.")
    blocks: int = Field(description="How many of the class's `recent_blocks` they have found.")
    paid: int = Field(description="Members who have earned something from those that it has found.")


class RoundModel(BaseModel):
    """The part of the race that all pages show."""

    closed: str = Field(description="Why taps don't count now, or empty.")
    is_running: bool = Field(description="Whether somebody has tapped in the last seconds.")
    round: int
    target: str = Field(examples=["000da7"], description="A hash wins if its first digits are below these.")
    odds: int = Field(description="One of so many hashes wins.")
    miners: int = Field(description="Students who are tapping.")
    winner: WinnerModel | None
    pools: list[PoolModel] = Field(description="Pools with members, and last those who mine alone.")
    recent_blocks: int = Field(description="Number of the class's latest blocks that pools and incomes refer to.")


class RaceModel(RoundModel):
    """The race as the projector shows it."""

    hashes_per_s: int
    tries: int = Field(description="Hashes that the class has tried in this round.")
    leaders: list[RunnerModel] = Field(description="The students with the lowest hashes, lowest first.")
    busiest: list[RunnerModel] = Field(description="Those with the most tries, the most first.")
    prefix: str = Field(description="With `nonce`, what was hashed last in this round, or what the teacher would hash.")
    nonce: int
    hash: str = Field(description="The SHA-256 of these two; empty before the round's first try.")


class MiningModel(RoundModel):
    """The race as a student sees it."""

    taps_per_s: int = Field(description="The rate up to which taps count.")
    hashes_per_tap: int
    tries: int = Field(description="Hashes that you have tried in this round.")
    prefix: str = Field(description="What you hash: this text, and then the number of the try, from 1.")
    upcoming: list[str] = Field(description="How your next hashes begin, so that a page can show them with each tap.")
    pool: str = Field(description="The pool that you have chosen, or empty.")
    is_changing: bool = Field(description="Whether that choice only takes effect in the next round.")
    new_pool: str = Field(description="The name of a pool without members, if there is one.")
    income: list[int] = Field(description="Your percentage of the reward of each recent block, oldest first.")
    earned: str = Field(examples=["2.5 CR"], description="The sum of these.")


def has_game(room: Classroom) -> bool:
    """Return whether the protocol and the lesson let students mine."""
    return room.host.world.consensus.rules.proposes_on_demand and room.lessons.allows_mining()


def can_mine(room: Classroom, node: int) -> bool:
    """Return whether a student can take part in the game, which needs a node of their own."""
    return node < room.host.world.node_count and room.share(has_game)


def explain_closed(room: Classroom) -> str:
    """Return why taps don't count now, or an empty string."""
    if not room.host.world.consensus.rules.proposes_on_demand:
        return "In this network, nodes take turns to make blocks."
    if not room.host.is_playing and room.get_progress() is None:  # a lesson may ask for blocks at one moment
        return PAUSED
    try:
        check_control(room, "mining")
        room.check_order(MineBlock(0))
        check_pace(room.host.world, MineBlock(0))
    except CommandRefused as refusal:
        return refusal.message
    return ""


def _is_overtaken(room: Classroom, block: BlockRecord) -> bool:
    head = get_canonical(room.host.world, room.host.now_us)
    return head.height > block.height and not get_index(room.host.world).is_on_branch(block, head)


def _name_runner(room: Classroom, node: int) -> str:
    owner = room.host.world.tables.owners.get(node)
    return owner.name if owner else f"The class ({name_simulated(room.host.world, node)})"


def _describe_winner(room: Classroom) -> WinnerModel | None:
    win = room.mining.win
    if win is None:
        return None
    return WinnerModel(
        name=_name_runner(room, win.node),
        node=win.node,
        round=win.round.number,
        **win.found._asdict(),
        text=win.found.text,
        target=win.round.target,
        tries=sum(runner.tries for runner in win.round.runners.values()),
        height=None if win.block is None else win.block.height,
        is_lost=win.block is not None and _is_overtaken(room, win.block),
        pool=win.pool,
        age_s=int(monotonic() - win.at_s),
    )


def _list_pools(room: Classroom, finds: list[Find], taps: dict[int, int]) -> list[PoolModel]:
    chosen = room.mining.pools.notes.chosen
    paid = {(find.pool, node) for find in finds for node in find.taps}
    groups = {name: set[int]() for name in (*POOLS, "")}
    for node in room.host.world.tables.owners:
        groups[chosen.get(node, "")].add(node)
    total = sum(taps.values()) or 1
    return [
        PoolModel(
            name=name,
            members=len(nodes),
            percent=round(100 * sum(taps.get(node, 0) for node in nodes) / total),
            blocks=sum(find.pool == name for find in finds),
            paid=sum((name, node) in paid for node in nodes),
        )
        for name, nodes in groups.items()
        if nodes
    ]


def _describe_round(room: Classroom) -> tuple[RoundModel, list[Find]]:
    race = room.mining.race
    finds = room.mining.pools.list_recent()
    taps = race.count_taps()
    model = RoundModel(
        closed=room.share(explain_closed),
        is_running=race.is_running,
        round=race.round.number,
        target=race.round.target,
        odds=race.round.odds,
        miners=len(taps),
        winner=_describe_winner(room),
        pools=_list_pools(room, finds, taps),
        recent_blocks=len(finds),
    )
    return model, finds


def describe_race(room: Classroom) -> RaceModel | None:
    """Return the race for the projector; None if the protocol or the lesson has none."""
    if not has_game(room):
        return None
    race = room.mining.race
    runners = [
        RunnerModel(
            name=_name_runner(room, node),
            node=node,
            hash=runner.best,
            tries=runner.tries,
            pool=room.mining.pools.active.get(node, ""),
        )
        for node, runner in race.round.runners.items()
        if runner.latest
    ]
    shared, _ = _describe_round(room)
    return RaceModel(
        **vars(shared),
        **_find_latest_try(room)._asdict(),
        hashes_per_s=race.compute_hash_rate(),
        tries=sum(runner.tries for runner in runners),
        leaders=sorted(runners, key=lambda runner: runner.hash)[:LEADERS],
        busiest=sorted(runners, key=lambda runner: -runner.tries)[:LEADERS],
    )


def _find_latest_try(room: Classroom) -> Try:
    present = room.mining.race.round
    runner = max(present.runners.values(), key=lambda runner: runner.tapped_s, default=None)
    if runner is not None and runner.latest is not None:
        return runner.latest
    if (node := room.mining.find_class_node()) is None:
        return Try("", 1, "")
    room.mining.deal(node)
    return Try(present.write_prefix(node), 1, "")


def describe_mining(room: Classroom, node: int) -> MiningModel | None:
    """Return the race for a student's page; None if they can't take part in any."""
    if not can_mine(room, node):
        return None
    shared, finds = room.share(_describe_round)
    present = room.mining.race.round
    tries = present.get_runner(node).tries
    room.mining.deal(node, is_shown="mining" in room.share(list_controls))
    upcoming = present.list_upcoming(node, UPCOMING_TAPS * HASHES_PER_TAP)
    pools = room.mining.pools
    pool = pools.notes.chosen.get(node, "")
    taken = {known.name for known in shared.pools}
    earned = sum(find.compute_share(node) for find in finds)
    return MiningModel(
        **vars(shared),
        taps_per_s=TAPS_PER_S,
        hashes_per_tap=HASHES_PER_TAP,
        tries=tries,
        prefix=present.write_prefix(node),
        upcoming=[digits[:SHOWN_DIGITS] for digits in upcoming],
        pool=pool,
        is_changing=shared.is_running and pool != pools.active.get(node, ""),
        new_pool=next((name for name in POOLS if name not in taken), ""),
        income=[-(-100 * find.taps.get(node, 0) // find.total_taps) for find in finds],
        earned=format_coins(earned, room.host.world.setup.ledger, 2),
    )
