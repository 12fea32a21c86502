"""Captions at the decisive moment of a demonstration, with any seed."""

import re
from itertools import pairwise

import pytest

from app.base.models import CaptionView
from app.run.attacks import NETWORK_ATTACKS
from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.captions import build_caption, build_view
from app.timeline.headlines import find_shown_story
from app.views.explorer.status import get_block_status
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.facts import get_online_heads
from chain.units import SECOND, TimeUs

ATTACKS = {attack.name: attack for attack in NETWORK_ATTACKS}


def open_run(seed: int, scenario: str = "classroom", *settings: str) -> Session:
    described = apply_settings(read_shipped_scenario(scenario), ("consensus.grind_hashes=16", *settings))
    session = Session(build(described, seed), is_playing=False)
    play(session, 60)
    return session


def play(session: Session, seconds: float) -> str:
    session.simulation.run_until(TimeUs(session.now_us + round(seconds * SECOND)))
    session.go_live()
    return build_caption(session)


@pytest.mark.parametrize("seed", range(4))
def test_a_partition_caption_counts_both_sides_and_then_the_lost_blocks(seed: int) -> None:
    session = open_run(seed)
    world = session.simulation.world
    session.submit(parse_fault("partition half"))
    assert play(session, 1) == "You cut half of the nodes off from the others."
    caption = play(session, 150)
    heads = [world.tree.records[head] for head in get_online_heads(world, session.now_us).values()]
    assert caption.startswith("The network is split. ")
    heights = re.findall(r"and 4 others are mining with \d+ % of the hash rate, at block (\d+)", caption)
    assert len(heights) == 2
    assert {*map(int, heights)} <= {head.height for head in heads}
    assert not any(get_block_status(world, head, session.now_us).state == "stale" for head in heads), "still built on"
    session.submit(c.Heal())
    while "All nodes follow one chain again" not in (caption := play(session, 1)):
        assert session.now_us < 600 * SECOND, caption
    assert re.search(r"lost: \d+ blocks? (is|are) undone, the \d+(\.\d)? coins earned there are gone", caption)


def test_the_caption_of_a_healing_claims_no_single_chain_during_a_new_fork() -> None:
    session = open_run(1)
    session.submit(parse_fault("partition half"))
    play(session, 150)
    session.submit(c.Heal())
    while "All nodes follow one chain again" not in play(session, 1):
        assert session.now_us < 600 * SECOND
    for node in (3, 8):
        session.submit(c.MineBlock(node))
    assert play(session, 0.5).startswith("One side of the earlier fork has won. The other one lost: ")


def test_a_fork_caption_names_the_miners_as_soon_as_it_is_requested() -> None:
    session = open_run(2)
    for node in (3, 8):
        session.submit(c.MineBlock(node))
    session.go_live()
    assert re.match(r"The chain has forked: n0[38] and n0[38] both found block \d+\. ", build_caption(session))


def test_a_multiway_fork_caption_names_the_miners_and_counts_each_branch() -> None:
    session = open_run(2, "class")
    for node, name in enumerate(("Leyla", "Tom", "Priya", "Jonas", "Ida"), 8):
        session.submit(c.TakeNode(node, name, bytes([node]) * 20))
    for node in (8, 9, 10):
        session.submit(c.MineBlock(node, template=()))
    assert play(session, 0).startswith("The chain has forked: Leyla, Tom and Priya all found block ")
    while not (caption := play(session, 1)).startswith("The fork is over"):
        assert session.now_us < 600 * SECOND, caption
    assert re.search(r"build on Leyla's block \d+, and the blocks by Tom and Priya are stale", caption)
    for node in range(8, 13):
        session.submit(c.MineBlock(node, template=()))
    assert "The chain has forked: Leyla, Tom, Priya and 2 others all found" in play(session, 0)


def test_reports_a_selfish_pools_share_only_after_enough_blocks() -> None:
    session = open_run(3, "classroom", "traffic.rate_per_s=0")
    ATTACKS["selfish-mining"].start(session, session.simulation)
    assert "Its earnings will be shown after 100 blocks (" in play(session, 300)
    caption = play(session, 3000)
    assert re.search(r"has 42 % of the hash rate and earns \d+ % of the rewards\.$", caption)


def test_attributes_a_selfish_pools_bad_luck_to_chance() -> None:
    session = open_run(9, "classroom", "traffic.rate_per_s=0")
    ATTACKS["selfish-mining"].start(session, session.simulation)
    while "after 100 blocks" in (caption := play(session, 10)):
        pass
    assert re.search(r"earns [12]\d % of the rewards so far\. That is due to chance: .* about 5\d %\.$", caption)


def test_the_count_of_secret_blocks_never_decreases() -> None:
    session = open_run(1)
    ATTACKS["double-spend"].start(session, session.simulation)
    counts = []
    while "reveals a longer chain" not in (caption := play(session, 0.2)):
        counts.append(int(re.search(r"(\d+) blocks? to \d", caption)[1]))
    assert all(one <= other for one, other in pairwise(counts))
    assert counts[-1] > 6


def test_reports_the_fees_of_full_blocks_in_coins() -> None:
    session = open_run(3)
    session.submit(parse_fault("traffic 8/s"))
    fees = [re.search(r"each payment now burns ([\d.]+) coins", play(session, 60)) for _ in range(6)]
    first, *_, last = (float(fee[1]) for fee in fees if fee)
    assert last > 2 * first


def test_a_slashing_caption_gives_the_amount() -> None:
    session = open_run(3, "classroom-pos")
    ATTACKS["equivocation"].start(session, session.simulation)
    assert play(session, 120).endswith("must leave, and will lose about 8 of its 32 coins.")


def test_a_collusion_that_has_ended_is_not_offered_to_be_ended() -> None:
    session = open_run(3, "sandbox", "consensus.protocol=tendermint", "network.nodes=4")
    session.submit(parse_fault("collude n00 n01 for 30s"))
    play(session, 100)
    view = build_view(session, is_presenting=False, is_taught=False)
    assert "2 validators voted with two groups" in view.text
    assert view.aside == "Press O to see your network before the attack."


def test_an_attack_caption_yields_to_later_faults_and_expires() -> None:
    session = open_run(1)
    ATTACKS["double-spend"].start(session, session.simulation)
    play(session, 1)
    session.submit(parse_fault("stop n07"))
    assert "n07" in play(session, 1)
    while "reveals a longer chain" not in (caption := play(session, 5)):
        assert "n07" in caption or "Ines" in caption or "In secret" in caption
    assert "reveals a longer chain" in play(session, 5)
    play(session, 120)
    assert build_view(session, is_presenting=False, is_taught=False) == CaptionView()
    session.submit(parse_fault("stop n05"))
    assert "n05" in play(session, 1)


def test_a_story_is_the_caption_until_something_happens_to_the_network() -> None:
    session = open_run(1, "crowdfunding")
    story = find_shown_story(session)
    assert story is not None
    assert build_view(session, is_presenting=True, is_taught=False) == CaptionView(story.headline)
    session.submit(c.StopNode(3))
    assert play(session, 1) == "You switched off n03."


def test_a_running_clock_renews_the_headline_once_a_second_and_a_pause_at_once() -> None:
    session = open_run(1, "crowdfunding")
    session.speed = 100
    session.is_playing = True
    first = build_caption(session)
    assert play(session, 90) == first
    session.is_playing = False
    assert build_caption(session) != first
    session.is_playing = True
    assert play(session, 10) != first
