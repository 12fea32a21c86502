"""The captions of the shipped recordings are true."""

from pathlib import Path
from typing import NamedTuple

import pytest

from app.base.storage.saves import Saves
from app.course.conditions import evaluate
from app.course.probe import Probe
from app.run.address_holders import Holders
from app.views.contracts.reader import ContractReader
from app.views.contracts.stories import list_applications
from chain.economy.applications.lending import FACTOR, THRESHOLD
from chain.replay import Replay
from chain.simulation.anchoring import get_anchoring
from chain.theory.lending import WAD
from chain.units import SECOND, TimeUs

SAVES = Path(__file__).parents[3] / "saves"


class Around(NamedTuple):
    """A condition on a span around a caption, for one that announces something or describes a change."""

    holds: str
    seconds_before: float = 0
    seconds_after: float = 0


CONDITIONS: dict[str, dict[str, str | Around]] = {
    "payment-taken-back": {
        "is about to rent": "purchase == 'none'",
        "sees six confirmations": "purchase == 'delivered' and confirmations_seen == 6 and hash_share('n01') > 0.5",
        "his coins are gone": "purchase == 'robbed' and nodes_off_chain == 0",
    },
    "selfish-miner": {
        "show a block at once": "commands == 0",
        "has earned more than 42 %": "round(100 * hash_share('n01')) == 42 and share_of_blocks('n01') > 0.42",
    },
    "a-fork": {
        "Usually one of them is first": "lost_blocks == 0",
        "both found a block 12": "height_at('n03') == height_at('n08') == 12 and own_blocks('n03', 'n08') == 1",
        "n08's is stale": "height == 13 and lost_blocks == 1 and own_blocks('n03', 'n00') == 0",
        "No payment is lost": "nodes_off_chain == 0 and double_spends(1) == 0",
    },
    "cut-in-half": {
        "agree on one chain": "nodes_off_chain == 0",
        "two histories": "nodes_off_chain == 6 and split_depth >= 2",
        "are undone": "nodes_off_chain == 0 and lost_blocks >= 2",
    },
    "half-the-miners-leave": {
        "about every ten seconds": "hash_share('n00-n11') == 1 and difficulty == 1",
        "blocks take longer": "difficulty == 1 and hash_rate('n00-n11') < 7 and block_time(5) > 10",
        "The difficulty has fallen": "difficulty < 0.8",
    },
    "split-and-heal": {
        "a chain of its own": Around("5 <= nodes_off_chain <= 7 and split_depth >= 10", seconds_after=400),
        "are undone": Around("nodes_off_chain == 0 and abandoned_at('n11') >= 10", seconds_before=3),
        "don't need it": Around("online == 11 and share_of_blocks('n07') == 0 and new_blocks > 10", seconds_after=170),
    },
    "two-continents": {
        "often haven't heard": Around("lost_blocks >= new_blocks / 10", seconds_after=860),
        "goes on alone": Around("nodes_off_chain == 5 and split_depth >= 5", seconds_after=295),
        "loses its blocks": Around("nodes_off_chain == 0 and abandoned_at('n05') >= 5", seconds_before=6),
    },
    "three-traitors": {
        "it will be slashed": Around("slashed('n03') == 1", seconds_after=45),
        "most of them become stale": Around("lost_blocks > share_of_blocks('n07') * new_blocks", seconds_after=360),
        "reject every one": Around("share_of_blocks('n10') == 0 and new_blocks > 30", seconds_after=300),
    },
    "a-token-is-born": {
        "sells a new token": Around("calls('token_sale', 'buy') > 0", seconds_after=60),
        "claim their tokens": Around(
            "calls('token_sale', 'buy') == 0 < min(calls('token_sale', 'claim'), calls('token', 'transfer'))",
            seconds_after=120,
        ),
    },
    "private-and-anchored": {
        "Seven companies": "signers('n00-n07') == 7 and share_of_blocks('n00-n06') == 1",
        "go on signing": Around("online == 7 and share_of_blocks('n01') == 0 and new_blocks > 20", seconds_after=170),
    },
    "first-payment": {
        "Twelve nodes": "nodes == 12 and nodes_off_chain == 0",
        "passes it on": Around("submitted('amount', 'Omar') == 25 and 0 < gossip('direct') < 11", seconds_after=1),
        "into block 1": "height == 1 and paid_by('Omar') == 25",
        "six confirmations": "height == 6 and final_height_at('n00') == 1",
    },
    "slashed": {
        "no mining": "height == 1 and round(stake('n00')) == 32",
        "It is slashed": "slashed('n00') == slashed('n00-n11') == 1",
        "about 8 of its 32": Around(
            "31.9 < before(stake('n00')) < 32 and 7 < stake_lost('n00') < 9 and voting_share('n00') == 0",
            seconds_after=1680,
        ),
    },
    "censored": {
        "decides which payments": "commands == 0 and empty_blocks == 0",
        "still get through": Around(
            "empty_blocks > new_blocks / 2 and new_blocks > empty_blocks and lost_blocks == 0", seconds_before=170
        ),
    },
    "a-rush": {
        "the base fee is low": "largest_block_at('n00') < 210000 and next_base_fee < base_fee < 1000",
        "have to wait": "pending_at('n00') > 40 and next_base_fee > 1.1 * base_fee",
        "the base fee stays high": Around(
            "pending_at('n00') < 20 and 5000 < base_fee < before(base_fee)", seconds_before=80
        ),
    },
    "a-bug-and-its-fix": {
        "holds coins": Around("contract_coins('naive_vault') > 0", seconds_after=45),
        "is robbed": Around(
            "contract_coins('naive_vault') < before(contract_coins('naive_vault')) / 10", seconds_before=2
        ),
        "attack fails": Around(
            "calls('reentrancy_thief', 'rob') == 1 "
            "and contract_coins('fixed_vault') == before(contract_coins('fixed_vault'))",
            seconds_before=2,
        ),
    },
    "a-liquidation": {
        "borrow dollars against them": Around(
            "min(calls('lending', 'add_collateral'), calls('lending', 'borrow')) > 0", seconds_after=240
        ),
        "borrows almost as much": Around("calls('lending', 'borrow') == 1", seconds_before=5),
        "no longer safe": "calls('lending', 'liquidate') == 0",
        "A liquidator has repaid": "calls('lending', 'liquidate') == 1",
    },
    "a-recall": {
        "enter every batch": Around("calls('supply_chain', 'make') > 0", seconds_after=30),
        "Each mix and each split": "min(calls('supply_chain', 'merge'), calls('supply_chain', 'split')) > 0",
        "recalls a mouldy batch": Around("calls('supply_chain', 'recall') == 1", seconds_before=5),
        "have withdrawn": Around("calls('supply_chain', 'retire') >= 3", seconds_before=34),
    },
    "rewritten-and-exposed": {
        "Seven companies": "hash_rate('n00-n06') > 0 and commands == 0",
        "mines in secret": Around("purchase == 'waiting' and hash_share('n00') > 0.5", seconds_after=10),
        "now holds the hashes": "purchase == 'waiting' and height - confirmations_seen < 19",
        "The payment is gone": "purchase == 'robbed' and nodes_off_chain == 0",
        "no longer match": "purchase == 'robbed'",
    },
}


@pytest.mark.parametrize("name", sorted(path.stem for path in SAVES.glob("*.json")))
def test_each_caption_holds_at_its_moment(name: str) -> None:
    replay = Replay(Saves(SAVES).read(name))
    simulation = replay.simulation
    for caption, (words, condition) in zip(replay.document.bookmarks, CONDITIONS[name].items(), strict=True):
        assert words in caption.name
        span = condition if isinstance(condition, Around) else Around(condition, caption.time_us / SECOND)
        since_us = TimeUs(caption.time_us - round(span.seconds_before * SECOND))
        at_us = TimeUs(caption.time_us + round(span.seconds_after * SECOND))
        simulation.run_until(max(at_us, simulation.now_us))
        assert evaluate(span.holds, Probe(world=simulation.world, since_us=since_us, at_us=at_us)), caption.name


def test_the_private_chain_is_anchored() -> None:
    simulation = Replay(Saves(SAVES).read("private-and-anchored")).simulation
    simulation.run_until(TimeUs(120 * SECOND))
    anchoring = get_anchoring(simulation.world)
    assert anchoring is not None
    assert anchoring.anchors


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


def test_the_forger_makes_blocks_that_are_invalid() -> None:
    simulation = Replay(Saves(SAVES).read("three-traitors")).simulation
    simulation.run_until(TimeUs(480 * SECOND))
    assert simulation.world.invalid_blocks
