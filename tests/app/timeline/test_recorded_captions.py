"""The captions of the shipped recordings are true, and their screens show what they name."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from app.base.storage.saves import Saves
from app.course.conditions import evaluate
from app.course.probe import Probe
from app.run.address_holders import Holders
from app.terminal.widgets.caption_bar import CaptionBar
from app.views.contracts.reader import ContractReader
from app.views.contracts.stories import list_applications
from chain.economy.applications.lending import FACTOR, THRESHOLD
from chain.names import FIRST_NAMES
from chain.replay import Replay
from chain.simulation.anchoring import get_anchoring
from chain.theory.lending import WAD
from chain.units import SECOND, TimeUs
from tests.conftest import IS_FULL
from tests.helpers.caption_walk import list_flaws, read_screen, walk_captions

SAVES = Path(__file__).parents[3] / "saves"
VIEWS = ("network", "chain", "mempool", "contracts")
PEOPLE = FIRST_NAMES[:24]
THINGS = (
    "anchor", "authority", "bakery", "base fee", "batch", "borrower", "collateral", "computing power", "confirmation",
    "conflicting", "deliver", "deposit", "difficulty", "farm", "final", "fork", "founder", "goal", "invalid", "lots",
    "mill", "mould", "naive bank", "next block", "off", "payment", "private chain", "public chain", "publish", "recall",
    "reject", "repaired bank", "rewards", "robbed", "sale", "secret", "shop", "signer", "slashed", "split", "stale",
    "thief", "token", "undone", "validator", "wheat", "withdraw",
)  # fmt: skip
"""Words that the screen has to have if its caption has them."""
OTHER_WORDS = {
    "payment": r"payment|•|→",
    "computing power": r"computing power|secret chain, \d+ %",
    "publish": r"published|keeps what it makes to itself",
    "Europe": r"Europe|Frankfurt",
    "Asia": r"Asia|n05",
}
"""What else shows a thing."""


class Since(NamedTuple):
    """A condition on the span before a caption, for one that describes a change."""

    holds: str
    seconds: float


CONDITIONS: dict[str, dict[str, str | Since]] = {
    "payment-taken-back": {
        "rents 60 %": "purchase == 'waiting' and round(100 * hash_share('n01')) == 60",
        "in block 7": "purchase == 'waiting' and height == 7 and confirmations_seen == 1",
        "sees 6 confirmations": "purchase == 'delivered' and confirmations_seen == 6",
        "Kenji is robbed": "purchase == 'robbed' and nodes_off_chain == 0",
    },
    "selfish-miner": {
        "show each block at once": "commands == 0",
        "keeps its blocks secret": Since("new_blocks > 0 == share_of_blocks('n01')", 99),
        "7 of their blocks are undone": Since("lost_blocks == 7 and nodes_off_chain == 0", 108),
        "has earned 55 %": "round(100 * hash_share('n01')) == 42 and share_of_blocks('n01') > 0.5",
    },
    "a-fork": {
        "Usually one of them is first": "lost_blocks == 0",
        "both found a block 12": "height_at('n03') == height_at('n08') == 12 and own_blocks('n03', 'n08') == 1",
        "n08's is stale": "height == 13 and lost_blocks == 1 and own_blocks('n03', 'n00') == 0",
        "No payment is lost": "nodes_off_chain == 0 and double_spends(1) == 0",
    },
    "cut-in-half": {
        "agree on one chain": "nodes_off_chain == 0",
        "two chains": "nodes_off_chain == 6 and split_depth >= 2",
        "are undone": "nodes_off_chain == 0 and lost_blocks >= 2",
    },
    "half-the-miners-leave": {
        "about every 10 seconds": "hash_share('n00-n11') == 1 and difficulty == 1",
        "twice as long": "difficulty == 1 and online == 6 and 5.5 < hash_rate('n00-n11') < 6.5",
        "The difficulty has fallen": "difficulty < 0.8 and online == 6",
    },
    "split-and-heal": {
        "a chain of its own": "5 <= nodes_off_chain <= 7 and split_depth >= 5",
        "are undone": Since("nodes_off_chain == 0 and abandoned_at('n11') >= 10", 3),
        "don't need it": Since("online == 11 and share_of_blocks('n07') == 0 and new_blocks > 10", 120),
    },
    "two-continents": {
        "One slow cable": "nodes == 10 and nodes_off_chain == 0",
        "hadn't heard": "height_at('n03') == height_at('n06') == 12 and nodes_off_chain == 5",
        "breaks": Since("commands == 1", 1),
        "go on alone": "nodes_off_chain == 5 and split_depth >= 4",
        "are undone": Since("nodes_off_chain == 0 and abandoned_at('n05') >= 5", 9),
    },
    "three-traitors": {
        "it is slashed": "slashed('n03') == 1",
        "reject it": Since("height == 29 and new_blocks == 0", 6),
        "n07's is stale": Since("height == 41 and lost_blocks == 1 and share_of_blocks('n08') == 1", 6),
    },
    "a-token-is-born": {
        "sells a new token": "calls('token_sale', 'buy') > 0",
        "claim their tokens": Since("calls('token_sale', 'buy') == 0 < calls('token_sale', 'claim')", 60),
    },
    "private-and-anchored": {
        "Only n00 to n06": "signers('n00-n07') == 7 and share_of_blocks('n00-n06') == 1",
        "go on making blocks": Since("online == 7 and share_of_blocks('n01') == 0 and new_blocks > 5", 55),
    },
    "first-payment": {
        "12 nodes": "nodes == 12 and nodes_off_chain == 0",
        "passes it on": Since("submitted('amount', 'Omar') == 25 and height == 0", 1),
        "into block 1": "height == 1 and paid_by('Omar') == 25",
        "counts as final": "height == 6 and final_height_at('n00') == 1",
    },
    "slashed": {
        "no mining": "round(stake('n00')) == 32",
        "it is slashed": "slashed('n00') == slashed('n00-n11') == 1",
        "only a small penalty": "31.9 < stake('n00') < 32",
    },
    "censored": {
        "decides which payments": "commands == 0 and empty_blocks == 0",
        "Their blocks are empty": Since("empty_blocks == new_blocks - 2 and share_of_blocks('n00-n08') == 0.8", 60),
        "still get through": Since(
            "empty_blocks > new_blocks / 2 and new_blocks > empty_blocks and lost_blocks == 0", 170
        ),
    },
    "a-rush": {
        "room for every payment": "largest_block_at('n00') < 210000 and next_base_fee < base_fee < 1000",
        "are left out": "pending_at('n00') > 40",
        "raises the base fee": "next_base_fee > 1.1 * base_fee",
        "the base fee stays high": Since("pending_at('n00') < 20 and 5000 < base_fee < before(base_fee)", 80),
    },
    "a-bug-and-its-fix": {
        "hold coins": "contract_coins('naive_vault') > 0 < contract_coins('fixed_vault')",
        "calls again": Since("contract_coins('naive_vault') < before(contract_coins('naive_vault')) / 10", 2),
        "attack fails": Since(
            "calls('reentrancy_thief', 'rob') == 1 "
            "and contract_coins('fixed_vault') == before(contract_coins('fixed_vault'))",
            2,
        ),
    },
    "a-liquidation": {
        "borrows dollars": "min(calls('lending', 'add_collateral'), calls('lending', 'borrow')) > 0",
        "borrows almost as much": Since("calls('lending', 'borrow') == 1", 5),
        "too little collateral": "calls('lending', 'liquidate') == 0",
        "A liquidator has repaid": "calls('lending', 'liquidate') == 1",
    },
    "a-recall": {
        "enters its harvest": "calls('supply_chain', 'make') == 1",
        "where each batch came from": "min(calls('supply_chain', 'merge'), calls('supply_chain', 'split')) > 0",
        "recalls batch 3": Since("calls('supply_chain', 'recall') == 1", 5),
        "is withdrawn": Since("calls('supply_chain', 'retire') >= 3", 34),
    },
    "rewritten-and-exposed": {
        "keep a private chain": "hash_rate('n00-n06') > 0 and commands == 0",
        "mines a secret chain": "purchase == 'waiting' and round(100 * hash_share('n00')) == 60",
        "gets the hashes": "purchase == 'waiting' and height - confirmations_seen < 19",
        "The payment is gone": "purchase == 'robbed' and nodes_off_chain == 0",
        "no longer match": "purchase == 'robbed'",
    },
}


def iter_unseen(caption: str, picture: str) -> Iterator[str]:
    """Yield the people, nodes, numbers and things that a caption names, and that a picture lacks."""
    for name in re.findall(rf"\b(?:n\d\d|{'|'.join(PEOPLE)}|\d+(?:\.\d+)?)\b", caption):
        if not re.search(rf"(?<![\w.]){name}(?!\w)", picture):
            yield name
    for thing in {*THINGS, *OTHER_WORDS}:
        is_named = re.search(rf"\b{thing}", caption, re.IGNORECASE)
        if is_named and not re.search(OTHER_WORDS.get(thing, thing), picture, re.IGNORECASE):
            yield thing


def read_picture(app: Any) -> str:
    """Return the screen above the caption, without the header and the tabs, which have numbers of their own."""
    rows = read_screen(app)[1 : app.screen.query_one(CaptionBar).region.y]
    return "\n".join(row for row in rows if "1 Network" not in row and "▸Overview" not in row)


@pytest.mark.parametrize(
    ("size", "is_presenting"), [((80, 24), False), ((80, 24), True), ((120, 36), True)][: None if IS_FULL else 1]
)
async def test_each_caption_is_true_and_shown(start_still: Any, size: tuple[int, int], is_presenting: bool) -> None:
    assert sorted(CONDITIONS) == sorted(path.stem for path in SAVES.glob("*.json"))
    faults = []
    async with start_still(size=size, seconds=0) as (app, pilot):
        app.animation_level = "none"
        app.set_presenting(is_presenting)
        for name, conditions in CONDITIONS.items():
            expected = iter(conditions.items())
            async for caption in walk_captions(app, pilot, name):
                words, condition = next(expected)
                assert words in caption.name
                assert app.run_shown.cursor_us == caption.time_us
                since = condition if isinstance(condition, Since) else Since(condition, caption.time_us / SECOND)
                since_us = TimeUs(caption.time_us - round(since.seconds * SECOND))
                if not evaluate(since.holds, Probe(world=app.world, since_us=since_us, at_us=caption.time_us)):
                    faults.append(f"“{caption.name}” is false")
                faults += [f"“{caption.name}”: no {name}" for name in iter_unseen(caption.name, read_picture(app))]
                faults += [f"“{caption.name}”: {flaw}" for flaw in list_flaws(app)]
            assert next(expected, None) is None
    assert not faults, "\n".join(faults)


def test_the_main_penalty_is_as_large_as_announced() -> None:
    simulation = Replay(Saves(SAVES).read("slashed")).simulation
    simulation.run_until(TimeUs(1800 * SECOND))
    probe = Probe(world=simulation.world, since_us=TimeUs(120 * SECOND), at_us=simulation.now_us)
    assert evaluate("7 < stake_lost('n00') < 9 and voting_share('n00') == 0", probe)


def test_two_published_anchors_expose_the_rewritten_chain() -> None:
    replay = Replay(Saves(SAVES).read("rewritten-and-exposed"))
    world = replay.simulation.world
    *_, anchored, _, exposed = replay.document.bookmarks
    replay.simulation.run_until(exposed.time_us)
    anchoring = get_anchoring(world)
    assert anchoring is not None
    broken = [anchor for anchor in anchoring.anchors if anchoring.is_rewritten(world, anchor, exposed.time_us)]
    assert [anchor.height for anchor in broken] == [20, 25]
    for anchor in broken:
        assert anchoring.get_inclusion(anchor, anchored.time_us)
        assert not anchoring.is_rewritten(world, anchor, anchored.time_us)


def test_the_loan_is_at_its_limit_then_unsafe_then_halved() -> None:
    replay = Replay(Saves(SAVES).read("a-liquidation"))
    simulation = replay.simulation
    (market,) = list_applications(simulation)
    (borrower,) = (person for person in market.get_borrowers() if market.get_person_name(person) == "borrower 4")
    healths = []
    debts = []
    for caption in replay.document.bookmarks[1:]:
        simulation.run_until(caption.time_us)
        reader = ContractReader(simulation, market, caption.time_us, Holders(simulation.world))
        healths.append(reader.read("lending", "health_factor", reader.get_address(borrower)) / WAD)
        debts.append(reader.read("lending", "debt_of", reader.get_address(borrower)))
    assert healths[0] == pytest.approx(THRESHOLD / FACTOR, rel=0.05)
    assert healths[1] < 1
    assert debts[2] == pytest.approx(debts[1] / 2, rel=0.01)
