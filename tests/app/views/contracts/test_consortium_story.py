"""Private and hybrid chains have stories, which agree with their access lists and anchors."""

from collections.abc import Callable
from typing import Any

from app.figures.blocks import BlocksFigure
from app.figures.flows import FlowsFigure
from app.run.address_holders import Holders
from app.run.attacks.double_spend import MAJORITY, build_double_spend
from app.run.saves.starting import read_shipped_scenario
from app.views.contracts.reader import Story
from app.views.contracts.stories import find_story
from chain.scenario import apply_settings, build
from chain.simulation.anchoring import get_anchoring
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, TimeUs

VIEWS = ("contracts",)
Start = Callable[..., Any]


def story_at(simulation: Simulation, at_us: int) -> Story:
    story = find_story(simulation, TimeUs(at_us), Holders(simulation.world))
    assert story is not None
    return story


async def test_a_private_chain_opens_on_its_members_and_outsiders(start_still: Start) -> None:
    async with start_still(size=(80, 24), seconds=240, scenario="classroom-private") as (app, pilot):
        text = app.get_text()
        assert "A connection was refused: n11 may not join." in text
        assert "n00–n08" in text
        assert "outsiders     n11" in text
        app.play(120)
        await pilot.pause()
        text = app.get_text()
        assert "n11 can now read the chain" in text
        assert "outsiders     n11" not in text


def test_only_its_recipients_may_see_a_confidential_text() -> None:
    simulation = build(read_shipped_scenario("classroom-private"))
    simulation.run_until(TimeUs(2 * MINUTE))
    shared = next(iter(simulation.world.tables.payloads.records.values()))
    assert "confidential" not in story_at(simulation, shared.shared_us - 1).headline
    story = story_at(simulation, shared.shared_us)
    assert story.headline.startswith(f"n{shared.origin:02d} sent a confidential message")
    assert shared.payload.content.decode() not in repr(story)
    (figure,) = story.figures
    assert isinstance(figure, FlowsFigure)
    trusted, _, excluded = figure.holders
    assert trusted.note == ", ".join(f"n{node:02d}" for node in shared.members)
    assert excluded.note == "n10, n11"


def test_an_anchor_exposes_a_rewritten_chain() -> None:
    settings = ["consensus.protocol=proof-of-work", "consensus.grind_hashes=16"]
    simulation = build(apply_settings(read_shipped_scenario("classroom-hybrid"), settings), 2)
    simulation.run_until(TimeUs(90 * SECOND))
    for command in build_double_spend(simulation.world, MAJORITY, confirmations=18):
        simulation.submit(command)
    simulation.run_until(TimeUs(5 * MINUTE))
    anchoring = get_anchoring(simulation.world)
    assert anchoring is not None
    assert any("is anchored" in story_at(simulation, at_s * SECOND).headline for at_s in range(60, 200, 10))
    rewritten = [
        anchor for anchor in anchoring.anchors if anchoring.is_rewritten(simulation.world, anchor, simulation.now_us)
    ]
    story = story_at(simulation, simulation.now_us)
    assert story.headline.startswith("The private chain was rewritten")
    assert all(f"#{anchor.height} " in story.headline.replace(",", "") for anchor in rewritten)
    (figure,) = story.figures
    assert isinstance(figure, BlocksFigure)
    for private, public in zip(*(lane.blocks for lane in figure.lanes), strict=True):
        assert (private.state == "broken") == (private.label[-4:] != public.label[-4:])
    assert sum(block.state == "broken" for block in figure.lanes[0].blocks) == len(rewritten)
