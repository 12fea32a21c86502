"""A visitor on a phone is cheated in a lesson, gets the same diagnosis as outside a tab, and pays someone."""

import json
import os
from collections.abc import Callable
from typing import Any

import pytest
from playwright.async_api import Page, expect

from tests.browser.player import make_guess
from tests.browser.xterm import run_python, see

DIAGNOSE = """
import json
from app.run.faults.syntax import add_faults
from app.run.saves.starting import read_shipped_scenario
from chain.analytics.diagnosis import diagnose
from chain.scenario import apply_settings, build

def describe(scenario, settings, faults):
    run = build(add_faults(apply_settings(read_shipped_scenario(scenario), settings), faults), 7)
    run.run_until("8m")
    found = diagnose(run)
    return [found.cause, round(found.probability or 0, 6), found.sentence]
"""
WORK = ["consensus.grind_hashes=0"]
CASES = [("classroom", [*WORK, "network.nodes=6"], ["3m partition half"])]
if os.environ.get("CHAINROOM_FULL"):
    CASES += [
        ("classroom", WORK, []),
        ("attack-censorship", WORK, []),
        ("attack-selfish-mining", WORK, []),
        ("classroom", ["consensus.protocol=proof-of-stake", "network.nodes=6"], ["3m stop half"]),
        ("classroom", ["consensus.protocol=tendermint", "network.nodes=6"], ["2m lag all 3s"]),
    ]


async def pay_the_thief(page: Page) -> None:
    await make_guess(page)
    await page.get_by_role("button", name="Received +0.001 coins").tap()
    await expect(page.locator(".wallet-sheet")).to_contain_text("part in brackets is different")
    await page.get_by_role("button", name="Sign", exact=True).tap()
    await expect(page.get_by_role("button", name="Go back in time")).to_be_visible()
    await expect(page.locator(".figure-caption")).to_contain_text("coins went from you to the thief.")


async def pay_before_and_after_a_lesson(page: Page) -> None:
    """The throwaway account outlives the run in which it got its coins."""
    await page.evaluate("location.hash = '#scenario=classroom&view=pay'")
    await see(page, "spendable 100")
    await page.evaluate("location.hash = '#lesson=soft-fork&view=network'")
    await see(page, "Make a guess")
    await page.evaluate("location.hash = '#scenario=classroom&view=pay'")
    await see(page, "Throwaway", "spendable 100")


async def compare_diagnoses(page: Page) -> None:
    here: dict[str, Any] = {}
    exec(DIAGNOSE, here)  # noqa: S102  # the same lines as in the tab
    for case in CASES:
        found = json.loads(await run_python(page, f"{DIAGNOSE}\njson.dumps(describe(*{case!r}))"))
        assert found == here["describe"](*case)
        assert found[1] > 0, "the model has answered"


@pytest.mark.usefixtures("site")
async def test_a_visitor_follows_stolen_coins_gets_a_diagnosis_and_pays(serve: Callable[..., Any], phone: Page) -> None:
    await phone.goto(f"{serve().url}/try/#lesson=look-alike")  # one tab for all, because its start takes long
    await pay_the_thief(phone)
    await compare_diagnoses(phone)
    await pay_before_and_after_a_lesson(phone)
