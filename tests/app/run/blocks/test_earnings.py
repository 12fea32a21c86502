"""No block is told as unpaid if its maker was paid for it, or the reverse. Balances and nodes are the witnesses."""

import os
import re
from collections import Counter
from fractions import Fraction
from random import Random

import pytest

from app.run.address_holders import Holders
from app.run.blocks.earnings import describe_earning, find_reward_status
from app.run.blocks.heads import get_canonical, get_node_head
from app.run.blocks.known_chain import KnownChain
from app.run.faults.syntax import add_faults
from app.run.payments.income_words import describe_income, describe_outcome
from app.run.saves.starting import read_shipped_scenario
from app.views.explorer.block import build_block_page
from app.views.network.node import build_fields
from app.views.wallet.balances import compute_account
from app.views.wallet.payment_history import build_income_entry, unfold
from chain.consensus.ghost import choose_uncles
from chain.consensus.registry import PROTOCOLS
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.units import COIN, SECOND
from tests.helpers.payer import PAYEE, Payer
from tests.helpers.protocol_variants import VARIANTS
from tests.helpers.random_faults import NODES, draw_faults

SEEDS = range(8) if os.environ.get("CHAINROOM_FULL") else (1,)


def read_units(text):
    return Fraction(re.search(r"(\d[\d. ]*) CR", text)[1].replace(" ", "")) * COIN


def read_gains(world, head):
    """Return by how much each block of a chain has raised each maker's balance. Nobody pays anybody in these runs."""
    gains = Counter()
    for block in world.tree.iter_branch(head):
        for maker in world.setup.proposers if block.parent else ():
            after, before = (world.ledger.state(known.hash).get_account(maker) for known in (block, block.parent))
            gains[block.height, maker] = after.balance - before.balance
    return +gains


def read_wallets(world, node, at_us):
    """Return the same from what the histories say about each block."""
    shown = Counter()
    for maker in world.setup.proposers:
        for row in unfold(compute_account(world, node, at_us, maker).list_history()):
            if row.source != "block reward":
                continue
            as_uncle = re.search(r"earned (.*) as an uncle in block (\d+)", describe_outcome(row))
            assert describe_income(row).startswith("paid") == bool(as_uncle)
            if row.is_paid:
                shown[row.block.height, maker] += row.amount
            elif as_uncle:
                shown[int(as_uncle[2]), maker] += read_units(as_uncle[1])
    return shown


def read_pages(run, at_us):
    """Return the same from the blocks' pages."""
    world = run.world
    shown = Counter()
    for block in world.tree.records[1 : world.tree.count_published(at_us)]:
        page = build_block_page(run, Holders(world), block.hash, at_us)
        reward = next(field for field in page.fields if field.key == "reward")
        if reward.tone == "good":
            assert "no reward" not in page.meaning
            height = int(reward.note.partition("#")[2] or block.height)
            shown[height, block.block.header.proposer] += read_units(reward.value)
    return +shown


@pytest.mark.slow
@pytest.mark.crossing
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_blocks_are_shown_as_they_were_paid(protocol, seed):
    luck = Random(f"{protocol} {seed}")
    interval = "500ms" if protocol == "ghost" else "2s"
    settings = [f"consensus.protocol={protocol}", f"network.nodes={NODES}", f"consensus.interval={interval}"]
    settings += ["traffic.rate_per_s=0", *VARIANTS.get(protocol, ())]
    scenario = add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), draw_faults(luck, protocol))
    run = build(scenario, seed)
    world = run.world
    run.run_until(80 * SECOND)
    for at_us in (*(luck.randrange(run.now_us) for _ in range(4)), run.now_us):
        node = luck.randrange(NODES)
        gains = read_gains(world, get_node_head(world, node, at_us))
        assert read_wallets(world, node, at_us) == gains
        assert read_pages(run, at_us) == read_gains(world, get_canonical(world, at_us))
        panel = next(field.value for field in build_fields(run, node, at_us) if field.key == "rewards")
        earned = sum(gain for (_, maker), gain in gains.items() if maker == world.setup.proposers[node])
        assert 0 <= earned - read_units(panel) < COIN / 1000
    assert gains
    assert protocol != "ghost" or any(world.ledger.execution(block.hash).rewards for block in world.tree.records)


def split_off_miner(protocol):
    payer = Payer(protocol, "consensus.mining=manual")
    payer.simulation.submit(c.SetPayee(0, PAYEE))
    payer.simulation.submit(c.Partition(where="n00"))
    return payer


def mine(payer, node, count=1):
    for _ in range(count):
        payer.simulation.submit(c.MineBlock(node))
        payer.run(1)
    return payer.world.tree.records[-1]


def read_notes(payer, *, is_cramped=False):
    world = payer.world
    rows = compute_account(world, 0, world.now_us, PAYEE).list_history()
    return [build_income_entry(row, world.setup.ledger, is_narrow=True, is_cramped=is_cramped).note for row in rows]


@pytest.mark.parametrize(("rivals", "ending"), [(6, "as an uncle in block 8."), (7, "as an uncle in time.")])
def test_a_block_may_become_an_uncle_exactly_while_miners_would_name_it(rivals, ending):
    payer = split_off_miner("ghost")
    world = payer.world
    first = mine(payer, 0)
    second = mine(payer, 0)
    head = mine(payer, 5, rivals)
    payer.simulation.submit(c.Heal())
    payer.run(5)
    known = KnownChain(world, world.now_us, 0)
    possible = [block.hash for block in (first, second) if find_reward_status(known, block) == "possible uncle"]
    assert possible == [uncle.hash for uncle in choose_uncles(world.view(5), head)]
    assert ("may be paid as an uncle · block 2 lost a fork" in read_notes(payer)) == bool(possible)
    mine(payer, 5)
    known = KnownChain(world, world.now_us, 0)
    assert describe_earning(known, first).endswith(ending)
    assert "only the first block of a losing branch" in describe_earning(known, second)


def test_a_reward_on_the_leading_side_of_a_split_is_marked():
    payer = split_off_miner("proof-of-work")
    mine(payer, 0, 8)
    assert all("on your side only" in note for note in read_notes(payer))
    assert read_notes(payer, is_cramped=True) == ["on your side only"] * 2
    rows = compute_account(payer.world, 0, payer.world.now_us, PAYEE).list_history()
    assert all(describe_outcome(row).endswith("may still be lost.") for row in rows)
    payer.simulation.submit(c.Heal())
    payer.run(5)
    assert not any("side" in note for note in read_notes(payer))
