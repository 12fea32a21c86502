"""The Lab's experiments: each starts with enter or its key, and shows its latest result."""

from collections.abc import Callable, Iterator
from contextlib import AbstractAsyncContextManager
from typing import Any

import pytest
from textual.pilot import Pilot

from app.run.saves.last_run import build_document, continue_document
from app.terminal.timeline import futures
from app.terminal.views.lab.lab import read_sketches
from app.views.lab.experiments import measure_attack
from chain.simulation.faults import find_faults
from tests.helpers.quiet_pilot import in_menu

VIEWS = ("network", "lab")

Start = Callable[..., AbstractAsyncContextManager[tuple[Any, Pilot[None]]]]


def work_here(tasks: Iterator[Any], work: Callable[[Any], Any]) -> Iterator[Any]:
    return map(work, tasks)


async def test_every_experiment_produces_a_chart(start_still: Start, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(futures, "work_on", work_here)
    monkeypatch.setattr(futures, "COUNT", 2)
    monkeypatch.setattr(futures, "SIZE_BLOCKS", 12)
    monkeypatch.setattr(futures, "PAYMENTS", 100)

    async with start_still((80, 24), seconds=60) as (app, pilot):

        async def see(*words: str) -> None:
            def is_seen() -> bool:
                app.show()
                return all(word in app.get_text() for word in words)

            await app.wait_until(is_seen)

        await pilot.press("6")
        await see("mined in secret", "Can a payment be", "Can spies find the")
        await pilot.press("enter", "enter")  # the first attack
        app.play(60)
        await see("share of the rewards", "█")
        result = measure_attack(app.world, app.session.cursor_us)
        await app.wait_until(lambda: app.show() or app.get_text().count(result.text[:30]) == 1)  # in the caption
        assert [bar.note for bar in result.bars].count("attacker") == 1
        await see("┄ the attacker's", "% of the hash rate")
        share = round(next(bar.reference for bar in result.bars if bar.note == "attacker"))
        assert any(f"{share} ┤" in line and "┄" in line for line in app.get_text().splitlines())
        await pilot.press("right", "enter", *"half", "enter")
        app.play(60)
        await see("nodes that agreed on a block", "The last fault was: partition half")
        await pilot.press("right", "enter")
        await see("A hundred futures")
        await pilot.press("escape")
        await see("number of futures with each outcome")
        await pilot.press("right", "enter")
        app.home.get_view("lab").query_one("Input").value = "40s"
        await pilot.press("c")
        app.clear_notifications()  # they take the table's last row
        await see("payments not final")
        await pilot.press("escape")
        await see("seconds until a payment is final", "3 protocols compared")
        await pilot.press("right", "enter")
        await see("stale blocks, %", "Proof of Work with 12 nodes", "64.0 MB")
        await pilot.press("right", "enter")
        await see("payments traced to their sender, %", "10 % spies", "Dandelion")
        await pilot.press("1", "6", "up", "down", "left", "left")
        await see("3 protocols compared")
        kept = continue_document(build_document(app.session), lambda _: None, 10**9)  # as after a restart
        assert kept.results == app.session.results
        assert len(kept.results) == 4


async def test_the_timeline_lists_the_outcome_of_an_attack(start_still: Start) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("a", *"surround", "enter")
        app.play(600)
        await pilot.press(*in_menu("Go to a moment"), *"outcome")
        assert "Ines has handed over the goods, and still sees" in " ".join(app.get_text().split())
        result = measure_attack(app.world, app.session.now_us)
        await pilot.press("escape", "f", *"end the attack", "enter")
        app.play(10)
        assert measure_attack(app.world, app.session.now_us).text == result.text
        assert not find_faults(app.world, app.session.now_us), "the eclipse ends with the attack"


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_a_click_on_a_picture_selects_its_experiment_and_another_starts_it(start_still: Any, size: Any) -> None:
    async with start_still(size, views=("network", "lab")) as (app, pilot):
        await pilot.press("6")
        await app.wait_until(lambda: all(sketch.title in app.get_text() for sketch in read_sketches()))
        for _ in range(2):
            await pilot.click(offset=app.find_text("Which reaches finality"))
        await app.wait_until(lambda: "duration of each run" in app.get_text())


async def test_censorship_is_charted_by_the_payments_in_blocks(start_still: Start) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("a", *"shut", "enter")
        app.play(200)
        await pilot.press("6")
        await app.wait_until(lambda: app.show() or "payments per block" in app.get_text())
        result = measure_attack(app.world, app.session.now_us)
        payments = {bar.label: bar.parts[0] for bar in result.bars}
        assert payments["censors"] == 0 < payments["before"] < payments["others"]
        await pilot.press("f", *"end the attack", "enter")
        app.play(30)
        assert measure_attack(app.world, app.session.now_us) == result


async def test_an_attack_is_found_by_the_name_that_the_manual_uses(start_still: Start) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("6", "enter", *"collusion")
        await app.wait_until(lambda: "Finalise two histories" in app.get_text() and "Race a" not in app.get_text())
