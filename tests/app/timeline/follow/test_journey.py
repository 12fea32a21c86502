"""A payment's journey under each protocol, at the speed that the page chooses."""

from collections import Counter

import pytest

from app.run.address_holders import Holders
from app.run.payments.transaction_view import find_submission
from app.run.protocols.presentation import get_presentation
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.follow.captions import Captioner
from app.timeline.follow.journey import Stage, build_journey
from app.timeline.follow.pacing import Pacer
from app.timeline.follow.pictures import build_chain
from app.timeline.follow.wording import get_wording
from chain.scenario import apply_settings, build
from chain.simulation.commands import RequestCoins
from chain.units import COIN, SECOND, Address, Hash, TimeUs

FRAME_S = 0.1
SHIPPED = (
    "proof-of-work",
    "ghost",
    "proof-of-stake",
    "delegated-proof-of-stake",
    "proof-of-authority",
    "tendermint",
    "snowman",
    "raft",
)


@pytest.mark.parametrize("protocol", SHIPPED)
def test_every_stage_can_be_watched_and_is_named_in_the_protocol_s_terms(protocol: str) -> None:
    scenario = read_shipped_scenario("classroom-pos" if protocol == "proof-of-stake" else "classroom")
    simulation = build(apply_settings(scenario, [f"consensus.protocol={protocol}", "traffic.rate_per_s=0.1"]), 7)
    simulation.run_until(TimeUs(24 * SECOND))
    session = Session(simulation, cursor_us=simulation.now_us, clock=lambda: 0.0)
    world = simulation.world
    payment = Hash(session.submit(RequestCoins(0, Address(bytes(range(20))), COIN)))
    traveller = find_submission(world, payment, simulation.now_us)
    assert traveller is not None
    pacer = Pacer(session)
    frames = Counter[Stage]()
    captions = {}
    while not frames[Stage.FINAL] and frames.total() < 600:
        pacer.pace(build_journey(world, traveller, session.cursor_us))
        journey = build_journey(world, traveller, session.cursor_us)
        frames[journey.stage] += 1
        if journey.stage not in captions:
            captions[journey.stage] = Captioner(world, Holders(world), journey).build()
            is_in_a_block = any(block.mine for block in build_chain(world, journey).blocks)
            assert is_in_a_block == (journey.stage >= Stage.BLOCK)
        session.tick(FRAME_S)

    assert list(frames) == list(Stage), "all stages, in order, within a minute"
    assert all(frames[stage] * FRAME_S >= 1 for stage in Stage if stage is not Stage.FINAL), frames
    assert session.speed == 10, "the user's speed is back"
    assert journey.block is not None
    if (final_us := get_presentation(world).estimate_final_us(world, journey.block)) is not None:
        assert 0 <= journey.starts_us[Stage.FINAL] - final_us <= world.consensus.rules.interval_us
    wording = get_wording(world)
    assert captions[Stage.BLOCK].title.lower().startswith(wording.made)
    assert captions[Stage.FINAL].title.lower().startswith(wording.final)
    assert {gauge.label for gauge in captions[Stage.MEMPOOL].gauges} >= set(wording.turn)
    assert {gauge.label for gauge in captions[Stage.CONFIRMING].gauges} >= set(wording.progress)
    assert ("miner" in str(captions).lower()) == (wording.made == "mined")
