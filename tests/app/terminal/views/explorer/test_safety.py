"""The safety of a payment over time: the chart on its page, checked against published tables."""

from collections.abc import Callable, Iterator
from contextlib import AbstractAsyncContextManager
from pathlib import Path
from typing import Any

import pytest
from textual.pilot import Pilot

from app.terminal.timeline import futures
from app.views.explorer.transaction_safety import build_safety_curve, list_steps
from chain.consensus.base import Finality
from chain.consensus.registry import PROTOCOLS
from chain.scenario import apply_settings, build, load_scenario
from chain.units import MINUTE, TimeUs

VIEWS = ("network",)

Start = Callable[..., AbstractAsyncContextManager[tuple[Any, Pilot[None]]]]
ROSENFELD = {
    10: ("20 %", "5.6 %", "1.71 %", "0.546 %", "0.178 %"),
    30: ("60 %", "43.2 %", "32.6 %", "25.2 %", "19.8 %"),
}
"""arXiv:1402.2009, table 1: by the attacker's share in per cent, for 1 to 5 confirmations."""


def work_here(tasks: Iterator[Any], work: Callable[[Any], Any]) -> Iterator[Any]:
    return map(work, tasks)


async def test_reversal_probability_matches_published_tables(
    start_still: Start, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(futures, "work_on", work_here)
    monkeypatch.setattr(futures, "COUNT", 2)
    async with start_still((80, 24), seconds=120) as (app, pilot):
        session = app.run_shown
        world = session.simulation.world
        payment = world.transactions.records[3]
        await pilot.press("slash", *payment.id.hex()[:12], "enter")
        await pilot.press("v", "v")
        for percent, chances in ROSENFELD.items():
            steps = {step.reached: step.time_us for step in list_steps(world, payment, session.now_us)}
            for confirmations, chance in enumerate(chances, 1):
                session.seek(steps[confirmations])
                for _ in range(3):  # while playing, a page is updated every third frame
                    app.show()
                await pilot.pause()
                text = app.get_text()
                assert f"An attacker with ◂ {percent} % ▸ of the total computing power" in text
                assert f"can reverse it with a probability of {chance}." in text
            await pilot.press(*["right"] * 4)
        await pilot.press(*["left"] * 8, "question_mark")
        assert "0.0914 %" in app.get_text()  # Nakamoto, section 11: q = 0.1, z = 5
        await pilot.press("escape", "escape")
        session.go_live()
        await pilot.resize_terminal(120, 36)
        await pilot.press("slash", *payment.id.hex()[:12], "enter")
        text = app.get_text()
        assert text.index("6 confirmations") < text.index("An attacker with ◂ 10 % ▸")  # below the timeline
        assert text.count("◆") > 2  # when the risk fell below 1 % and below 0.1 %
        assert " · 4 blocks" in text  # 1 %
        await pilot.press("v", "v", "v")
        assert "Raw" in app.get_text(), "the tab is named, though not all have room"
        await pilot.press("H")
        await app.wait_until(
            lambda: sum(count for _, count in futures.get_samples(world).get(payment.id, {}).values()) == 6
        )
        assert len(app.screen.query_one(futures.SafetyChart).curve.samples) == 3
        assert "of 6 futures." in app.screen.query_one(futures.SafetyChart).curve.lines[1]


async def test_the_palette_shows_how_long_a_shop_should_wait(start_still: Start) -> None:
    async with start_still((80, 24), seconds=120) as (app, pilot):
        await pilot.press("ctrl+p", *"how long should a shop wait")
        await app.wait_until(lambda: "See how many blocks" in app.get_text())
        await pilot.press("enter")
        await app.wait_until(lambda: "An attacker with ◂ 10 % ▸" in app.get_text())
        assert " · 4 blocks" in app.get_text()
        await pilot.press("right")
        assert "An attacker with ◂ 15 % ▸" in app.get_text()


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_every_protocol_says_what_its_finality_means(protocol: str) -> None:
    path = Path(__file__).parents[5] / "chain" / "scenarios" / "classroom.toml"
    scenario = load_scenario(path.read_text(encoding="utf-8"), "classroom")
    simulation = build(apply_settings(scenario, [f"consensus.protocol={protocol}", "traffic.rate_per_s=0.1"]), 7)
    simulation.run_until(TimeUs((30 if protocol == "proof-of-stake" else 8) * MINUTE))
    curve = build_safety_curve(simulation.world, simulation.world.transactions.records[0], simulation.now_us)
    depths = [depth for _, depth in curve.steps]
    assert depths == sorted(depths)
    assert depths[0] == 0
    assert (depths[-1] == 1) == (simulation.world.consensus.rules.finality is not Finality.NONE)
    assert [time_us for time_us, _ in curve.steps] == sorted(time_us for time_us, _ in curve.steps)
    assert curve.why.text
    assert bool(curve.percent) == (protocol in ("proof-of-work", "ghost"))
