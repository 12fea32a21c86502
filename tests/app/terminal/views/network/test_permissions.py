"""The permissions page: the matrix, grants by key and button, refusals, confidential data, anchors."""

import json
from collections.abc import Callable
from importlib.resources import files
from pathlib import Path
from typing import Any

from textual.widgets import Button, Input

from app.base.entities import Entity
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.address_holders import Holders
from app.run.blocks.private_network import describe_commitment, explain_anchor
from app.terminal.shell.forms import Dialog
from app.terminal.views.network.permissions import AccessPage
from app.terminal.widgets.explanation import ExplanationModal
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from app.views.explorer.model import NotThere, Page
from app.views.explorer.pages import build_page
from app.views.network import permissions as present
from app.views.network.node import build_fields
from chain.access import Right
from chain.anchors import verify_anchor
from chain.ledger.actions import Commit
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation import commands as c
from chain.simulation.anchoring import get_anchoring
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu

VIEWS = ("network",)
PHRASE = Secret("abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about")

SIZES = [(80, 24), (120, 36)]
Start = Callable[..., Any]


def run(name: str, seconds: int, *settings: str) -> Simulation:
    text = (files("chain") / f"scenarios/{name}.toml").read_text(encoding="utf-8")
    simulation = build(apply_settings(load_scenario(text, name), settings), 7)
    simulation.run_until(TimeUs(seconds * SECOND))
    return simulation


# What is shown ---------------------------------------------------------------------------------------------------


def test_the_matrix_follows_the_cursor() -> None:
    simulation = run("classroom-private", 30)
    simulation.submit(c.RevokeAccess(2, "read"))
    world = simulation.world
    now_us = simulation.now_us
    now, before = (present.build_matrix(world, at_us) for at_us in (now_us, now_us - 1))
    assert [cell.text for cell in now.rows[2].cells] == ["✓", "✗", "✓ 2/2", "✗"]
    assert [cell.text for cell in before.rows[2].cells] == ["✓", "✓", "✓ 2/2", "✓"]
    assert now.rows[2].cells[1].words == "n02 may not read."
    why = present.explain_cell(world, 2, Right.READ, now_us)
    assert why.rule == "access/read"
    assert why.numbers[0] == ("who may", "n00, n01, n03, n04, n05, n06, n07, n08 and 1 more")
    assert why.numbers[1][0] == "last changed"
    assert (why.numbers[1][1], present.explain_cell(world, 3, Right.READ, now_us).numbers[1][1]) == (
        "00:00:30",
        "never",
    )
    assert [cell.text for cell in now.rows[11].cells] == ["✗", "✗", "✓ 1/1", "✗"]


def test_a_public_network_grants_every_right() -> None:
    simulation = run("quiet", 1)
    matrix = present.build_matrix(simulation.world, simulation.now_us)
    assert {cell.text for row in matrix.rows for cell in row.cells} == {"✓"}
    assert "public" in present.explain_cell(simulation.world, 0, Right.SEND, simulation.now_us).text
    assert present.build_reading_field(simulation.world, 0, simulation.now_us) is None


def test_private_content_is_visible_only_to_members() -> None:
    simulation = run("classroom-private", 90)
    world = simulation.world
    at_us = simulation.now_us
    record = present.build_payloads(world, 0, at_us).items[0]
    text = record.payload.content.decode()
    for node in range(world.node_count):
        table = present.build_payloads(world, node, at_us)
        why = table.get_why(0)
        assert (text in table.get_row(0)[-1].text) == (node in record.members)
        assert (text in why.text) == (node in record.members)
        assert why.rule == "access/read"
    assert text not in describe_commitment(world, record.commitment, at_us)
    assert present.build_payloads(world, 0, TimeUs(0)).count == 0


def test_an_anchor_goes_from_pending_to_final_and_verifies() -> None:
    simulation = run("classroom-hybrid", 300)
    world = simulation.world
    first = present.build_anchors(world, simulation.now_us).items[-1]
    states = [
        present.build_anchors(world, TimeUs(at_us)).build_row(first)[-1].text
        for at_us in (first.sent_us, simulation.now_us)
    ]
    assert states == ["◔ on its way", "✔ final there"]
    assert "has not been included" in explain_anchor(world, first, first.sent_us).text
    why = explain_anchor(world, first, simulation.now_us)
    assert all(name.startswith("✓") for name, _ in why.numbers)
    assert "All checks passed" in why.text


def test_refusals_accumulate_as_history_grows() -> None:
    simulation = run("quiet", 1, "access.kind=private", "access.propose=[0]")
    assert present.build_refusals(simulation.world, simulation.now_us).count == 0
    simulation.submit(c.MineBlock(1))
    simulation.run_until(TimeUs(simulation.now_us + 5 * SECOND))
    why = present.build_refusals(simulation.world, simulation.now_us).get_why(0)
    assert (why.title, why.rule) == ("A block was refused", "access/propose")
    assert why.text == "n01 may not propose block #1; may: n00"
    assert present.build_refusals(simulation.world, TimeUs(1)).count == 0


def test_the_public_chain_shows_which_header_holds_each_anchor() -> None:
    simulation = run("classroom-hybrid", 200)
    world = simulation.world
    at_us = simulation.now_us
    page = build_page(simulation, Holders(world), Entity("list", b"public"), at_us)
    assert isinstance(page, Page)
    anchoring = get_anchoring(world)
    assert anchoring is not None
    public = anchoring.public.world
    (table,) = page.tables
    height = public.get_canonical(at_us).height
    assert table.count == height + 1
    anchored = {anchor.height for anchor in anchoring.get_sent(at_us) if anchoring.get_inclusion(anchor, at_us)}
    rows = [table.get_row(index) for index in range(table.count)]
    assert rows[-1][0].text == "#0"
    held = [row[2].text.removeprefix("private ") for row in rows if row[2].text != "–"]
    assert {int(name.strip("# ")) for names in held for name in names.split(",")} == anchored
    holding = next(index for index, row in enumerate(rows) if row[2].text != "–")
    assert "All checks passed" in table.get_why(holding).text
    bare = next(index for index, row in enumerate(rows) if row[2].text == "–")
    block = public.tree.get_ancestor(public.get_canonical(at_us), height - bare)
    assert dict(table.get_why(bare).numbers)["hash"] == block.hash.hex()
    early = build_page(simulation, Holders(world), Entity("list", b"public"), TimeUs(at_us // 2))
    assert isinstance(early, Page)
    assert early.tables[0].count < table.count


def test_a_network_that_is_not_hybrid_has_no_public_chain() -> None:
    simulation = run("classroom-private", 5)
    page = build_page(simulation, Holders(simulation.world), Entity("list", b"public"), simulation.now_us)
    assert isinstance(page, NotThere)
    assert "private" in page.message


# The page --------------------------------------------------------------------------------------------------------


async def test_the_public_chain_is_one_key_or_click_away(start_still: Start) -> None:
    async with start_still(seconds=120, scenario="classroom-hybrid") as (app, pilot):
        for size in SIZES:
            await pilot.resize_terminal(*size)
            await pilot.press(*in_menu("Permissions"))
            await pilot.pause()
            await pilot.click("#access-public")
            await pilot.pause()
            assert "Public chain" in app.get_text()
            await pilot.press("escape")
            await pilot.pause()
            assert isinstance(app.screen, AccessPage)
            await pilot.press("u")
            await pilot.pause()
            assert "Public chain" in app.get_text()
            await pilot.press("escape", "escape")


async def test_rights_are_granted_and_revoked_by_key(start_still: Start) -> None:
    async with start_still(seconds=30, scenario="classroom-private") as (app, pilot):
        for size in SIZES:
            await pilot.resize_terminal(*size)
            await pilot.press(*in_menu("Permissions"))
            await pilot.pause()
            assert isinstance(app.screen, AccessPage)
            assert "join read send  propose" in app.get_text()
            await pilot.press("down", "down", "down", "right", "right", "right", "r")
            await pilot.pause()
            world = app.run_shown.simulation.world
            assert not world.access.is_allowed(Right.PROPOSE, 3, world.now_us)
            assert world.access.is_allowed(Right.READ, 3, world.now_us)
            await pilot.press("g")
            await pilot.pause()
            assert world.access.is_allowed(Right.PROPOSE, 3, world.now_us)
            await pilot.press("question_mark")
            await pilot.pause()
            assert isinstance(app.screen, ExplanationModal)
            assert "access/propose" in app.get_text()
            await pilot.press("escape", "escape")
            await pilot.pause()
            assert not isinstance(app.screen, AccessPage)


async def test_revokes_rights_by_mouse_and_explains_refusals(start_still: Start) -> None:
    async with start_still(size=(200, 50), seconds=30, scenario="classroom-private") as (app, pilot):
        assert "Raft ▾ · private · 12 nodes" in app.get_text()
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        await pilot.click("#access-revoke")  # n00: join
        await pilot.pause()
        world = app.run_shown.simulation.world
        assert not world.access.is_allowed(Right.JOIN, 0, world.now_us)
        await app.wait_until(lambda: not app.screen.query_one("#access-revoke").has_class("-active"))
        await pilot.click("#access-revoke")
        await pilot.pause()
        assert app.last_refusal is not None
        assert app.last_refusal.text == "n00 may not join as it is"


async def test_every_panel_is_reachable_on_a_small_screen(start_still: Start) -> None:
    async with start_still(size=(80, 24), seconds=120, scenario="classroom-hybrid") as (app, pilot):
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        seen = []
        for _ in range(4):
            focused = app.screen.focused
            assert isinstance(focused, VoteGrid | VirtualTable)
            seen.append(focused.id)
            await pilot.press("v")
            await pilot.pause()
        assert seen == ["rights", "refusals", "shared", "anchors"]


async def test_an_anchor_is_verified_and_exported(start_still: Start, tmp_path: Path) -> None:
    async with start_still(seconds=200, scenario="classroom-hybrid") as (app, pilot):
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        table = app.screen.query_one("#anchors", VirtualTable)
        table.focus()
        await pilot.press("end", "enter")
        await pilot.pause()
        assert isinstance(app.screen, ExplanationModal)
        assert "All checks passed" in app.get_text()
        await pilot.press("escape", "e")
        await pilot.pause()
        assert isinstance(app.screen, Dialog)
        target = tmp_path / "proof.json"
        app.screen.query_one(Input).value = str(target)
        await pilot.press("enter")
        await app.wait_until(target.exists)
        assert verify_anchor(json.loads(target.read_text(encoding="utf-8"))).is_good


async def test_shares_a_text_with_the_named_members(start_still: Start) -> None:
    async with start_still(size=(80, 24), seconds=30, scenario="classroom-private") as (app, pilot):
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        await pilot.press("down", "x")
        await pilot.pause()
        app.screen.query(Input).first().value = "[b]hi[/foo]"
        await pilot.press("enter", *"n99", "enter")
        await pilot.pause()
        assert "There is no place called" in app.get_text()
        app.screen.query(Input).last().value = "n03, 5"
        await pilot.press("enter")
        await app.wait_until(lambda: isinstance(app.screen, AccessPage))
        world = app.run_shown.simulation.world
        (record,) = [
            record for record in world.tables.payloads.records.values() if record.payload.content == b"[b]hi[/foo]"
        ]
        assert (record.origin, record.members) == (1, (1, 3, 5))
        app.play(30)
        committed = [signed.transaction.action for record in world.tree.records for signed in record.block.transactions]
        assert Commit(record.commitment) in committed
        await pilot.press("v", "v")
        await pilot.pause()
        assert "[b]hi[/foo]" in app.get_text()
        await pilot.press("v", "right", "right", "r", "x")
        await pilot.pause()
        app.screen.query(Input).first().value = "again"
        app.screen.query(Input).last().value = "n03"
        await pilot.press("enter")
        await app.wait_until(lambda: "may not send" in app.get_text())
        assert isinstance(app.screen, Dialog), "the refusal of its commitment is reported"


async def test_adds_the_users_accounts_to_the_allowlist(start_still: Start, tmp_path: Path) -> None:
    account = Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(PHRASE, Secret("violet tractor 81"))
    async with start_still(seconds=5, scenario="classroom-private") as (app, pilot):
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        await pilot.press("w")
        await pilot.pause()
        world = app.run_shown.simulation.world
        assert world.access.is_allowed(Right.SEND, account.address, world.now_us)


async def test_a_public_network_has_nothing_to_grant(start_still: Start) -> None:
    async with start_still(seconds=5, scenario="quiet") as (app, pilot):
        await pilot.press(*in_menu("Permissions"))
        await pilot.pause()
        assert "public" in app.get_text()
        assert app.screen.query_one("#access-grant", Button).disabled
        await pilot.press("v", "question_mark")
        await pilot.pause()
        assert "A public network" in app.get_text()
        await pilot.press("escape")
        await pilot.pause()
        await pilot.press("g")
        await pilot.pause()
        assert app.notices[-1] == "This network is public, so no permissions are needed."


def test_a_node_without_read_permission_says_so() -> None:
    simulation = run("classroom-private", 10)
    for node, words in ((10, "✗ not allowed to read"), (11, "✗ not a member")):
        field = build_fields(simulation, node, simulation.now_us)[0]
        assert field.value == words
