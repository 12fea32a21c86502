"""Hostile text is shown as text in every view and on every page, and never interpreted.

Here it comes from the network (memos, contracts that name themselves), from files (scenarios, saves) and from the
user's own labels; the wallet's fields have a test of their own (test_wallet_flows.py).
"""

import sys
import unicodedata
from importlib.resources import files
from typing import Any

import pytest
from textual.pilot import Pilot
from textual.widgets import Input

from app.base.entities import Entity
from app.base.models import Explanation
from app.base.storage.paths import get_saves
from app.run.address_holders import Holders
from app.run.payments.tokens import list_tokens
from app.terminal.views.explorer.tampering import TamperPage
from app.views.explorer.pages import LISTS
from chain.contracts.abi import encode_arguments
from chain.contracts.library import load_artifact
from chain.ledger.actions import Action, Create, Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import Scenario, load_scenario
from chain.simulation.commands import MineBlock, SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.units import COIN, SECOND, Address, TimeUs
from tests.app.conftest import StillApp, get_text

MARKUP = "[/x][bold red][@click=app.quit]"
HOSTILE = MARKUP + "\x1b[2J\x07\u202egnp.exe\u2066\U000e0041\ufeff漢" + "e\u0301\u0301\u0301\u0301" * 4
LONGEST = HOSTILE + "x" * 10_000
ACCOUNT = Address(bytes(range(20)))
SIZES = ((80, 24), (120, 36))


def check_harmless(app: StillApp, *context: object) -> str:
    """No painted text can move the cursor, change its direction or hide. Return the text."""
    text = get_text(app)
    bad = {letter for letter in text if unicodedata.category(letter) in ("Cc", "Cf", "Cs", "Co", "Zl", "Zp")} - {"\n"}
    assert not bad, (context, bad)
    return text


def build_scenario() -> Scenario:
    text = (files("chain") / "scenarios/quiet.toml").read_text(encoding="utf-8")
    lines = [line for line in text.splitlines() if not line.startswith(("title", "description"))]
    title, more = (repr_toml(text) for text in (HOSTILE, HOSTILE * 20))
    return load_scenario("\n".join([f"title = {title}", f"description = {more}", *lines]), MARKUP)


def repr_toml(text: str) -> str:
    return (
        '"'
        + "".join(
            character if character.isalnum() or character in "[]/@=. " else f"\\U{ord(character):08x}"
            for character in text
        )
        + '"'
    )


def play_hostile_run(simulation: Simulation) -> None:
    """A token with a hostile name, and payments with hostile memos."""
    faucet = simulation.world.faucet
    token = load_artifact("token")
    arguments = encode_arguments(token.abi.constructor.inputs, [HOSTILE[:30], HOSTILE[:20], 2, 1000])
    actions: tuple[tuple[Action, int], ...] = (
        (Create(0, token.bytecode + arguments), 850_000),
        (Transfer(ACCOUNT, COIN, HOSTILE), 20_000),
        (Transfer(ACCOUNT, COIN, LONGEST[:200]), 20_000),
    )
    for nonce, (action, gas) in enumerate(actions):
        signed = faucet.sign(simulation.world.ledger.parameters.chain_id, nonce, action, 1000, 10, gas)
        simulation.submit(SubmitTransaction(0, encode_transaction(signed)))
    for _ in range(3):
        simulation.run_until(TimeUs(simulation.now_us + 20 * SECOND))
        simulation.submit(MineBlock(0))
    simulation.run_until(TimeUs(simulation.now_us + 5 * SECOND))


def label_everything(monkeypatch: pytest.MonkeyPatch, simulation: Simulation) -> None:
    """The user's labels for an account and transactions."""
    world = simulation.world
    notes = {record.id: HOSTILE for record in world.transactions.records}
    holders = Holders(world, {ACCOUNT: HOSTILE, world.faucet.address: LONGEST}, notes)
    for module in [
        loaded for name, loaded in [*sys.modules.items()] if name.startswith("app.") and hasattr(loaded, "get_holders")
    ]:
        monkeypatch.setattr(module, "get_holders", lambda *_: holders)


async def read_all_panels(app: StillApp, pilot: Pilot[None], context: object) -> str:
    """Every panel on the screen, with its explanations."""
    seen = check_harmless(app, context)
    for key in ("down", "v", "down", "v", "down", "v", "question_mark", "escape"):
        await pilot.press(key)
        await pilot.pause()
        seen += check_harmless(app, context, key)
    return seen


async def test_hostile_text_is_shown_harmlessly_everywhere(
    still_app: type[StillApp], monkeypatch: pytest.MonkeyPatch
) -> None:
    app: Any = still_app(scenario=build_scenario(), seed=7)
    async with app.run_test(size=SIZES[0], notifications=True) as pilot:
        await app.wait_for_run()
        simulation = app.run_shown.simulation
        play_hostile_run(simulation)
        app.run_shown.go_live()
        app.run_shown.bookmark(HOSTILE)
        for view in "1234567812":  # the labels, after the views have imported the modules they need
            await pilot.press(view)
            await pilot.pause()
            check_harmless(app, view)
            await pilot.resize_terminal(*SIZES[app.size == SIZES[0]])
            check_harmless(app, view, app.size)
            label_everything(monkeypatch, simulation)
        world = simulation.world
        entities = [Entity("list", name) for name in LISTS]
        entities += [Entity("transaction", record.id) for record in world.transactions.records]
        entities += [Entity("block", world.tree.records[1].hash), Entity("address", ACCOUNT), Entity("node", 0)]
        entities += [Entity("address", world.faucet.address), Entity("event", len(world.history.records) - 1)]
        entities += [Entity("address", token.address) for token in list_tokens(world, simulation.now_us)]
        seen = ""
        for number, entity in enumerate(entities):
            await pilot.resize_terminal(*SIZES[number % 2])
            app.open_entity(entity)
            await pilot.pause()
            seen += await read_all_panels(app, pilot, entity)
            app.action_go("network")
        assert "[/x][bold" in seen
        assert "\u0301" * 3 not in seen
        await search_and_tamper(app, pilot, simulation)
        app.action_presenter()
        await pilot.pause()
        check_harmless(app, "presenting")


async def search_and_tamper(app: StillApp, pilot: Pilot[None], simulation: Simulation) -> None:
    """Searches for and by hostile text; saves, dialogs and a changed block that contain it."""
    for text in (HOSTILE, MARKUP, "[/x", "\u202e", "\ud800", "x" * 500):
        app.action_find()
        await pilot.pause()
        earlier = app.screen._found
        app.screen.query_one(Input).value = text
        await app.wait_until(lambda earlier=earlier: app.screen._found is not earlier)
        await pilot.pause()
        check_harmless(app, "search", text)
        await pilot.press("escape")
    record = next(record for record in simulation.world.tree.records if record.block.transactions)
    app.push_screen(TamperPage(record.hash, 0))
    await pilot.pause()
    await read_all_panels(app, pilot, "tamper")
    app.action_go("network")
    get_saves().mkdir(parents=True, exist_ok=True)
    for name in (f"{MARKUP.replace('/', '')}\u202e", "broken"):
        (get_saves() / f"{name}.json").write_text(HOSTILE, encoding="utf-8")
    for ask in ("timeline.saved_runs:ask_save", "timeline.run_list:ask_open"):
        app.action_page(ask)
        await pilot.pause()
        check_harmless(app, ask)
        for field in app.screen.query(Input):
            field.value = HOSTILE
        await pilot.press("enter")
        await pilot.pause()
        check_harmless(app, ask, "enter")
        app.action_go("network")
    app.show_notice(LONGEST, "error")
    app.show_why(Explanation(HOSTILE, "ledger/nonce", (), LONGEST))
    await pilot.pause()
    check_harmless(app, "told")
    await pilot.press("escape")
