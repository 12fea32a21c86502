"""The race for the next block: its hashes are real, its rows agree with the nodes, and watching changes nothing."""

import re
from typing import Any

import pytest

from app.run.blocks.heads import get_node_head
from app.run.protocols.presentation import get_presentation, rank_protocols
from app.terminal.views.explorer.mining import MiningPage
from app.views.explorer import mining
from app.views.explorer.mining import Race, describe_turn, explain_row, has_race
from chain.crypto.hashing import digest
from chain.errors import InvalidBlock
from chain.ledger.block import HEADER_DOMAIN, Block
from chain.scenario import build, load_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

VIEWS = ("network", "chain")
MINED = ("proof-of-work", "ghost")


def start(protocol: str = "proof-of-work", more: str = "grind_hashes = 4", nodes: int = 6) -> Simulation:
    text = f'[network]\nnodes = {nodes}\n[consensus]\nprotocol = "{protocol}"\ninterval = "10s"\n{more}\n'
    return build(load_scenario(text, protocol), 9)


def play(simulation: Simulation, seconds: int) -> None:
    simulation.run_until(TimeUs(simulation.now_us + seconds * SECOND))


def list_rows(simulation: Simulation, at_us: int) -> list[mining.MinerRow]:
    race = Race(simulation.world, TimeUs(at_us))
    return [race.build_row(node) for node in race.miners]


@pytest.mark.parametrize("protocol", MINED)
def test_every_try_is_a_block_on_the_miners_own_head_that_only_misses_the_target(protocol: str) -> None:
    watched = start(protocol)
    unwatched = start(protocol)
    world = watched.world
    rules = world.consensus.rules
    seen = {}
    for second in range(120):
        for simulation in (watched, unwatched):
            if second == 20:
                simulation.submit(c.Partition(((0, 1),)))
                simulation.submit(c.StopNode(5))
            play(simulation, 1)
        seen[watched.now_us] = list_rows(watched, watched.now_us)
        for row in seen[watched.now_us]:
            assert (row.status == "off") == (row.node == 5 and second >= 20)
            head = get_node_head(world, row.node, watched.now_us)
            if row.status == "won":
                assert (row.header.hash, row.node) == (head.hash, head.origin)
            elif row.status != "off":
                assert (row.header.parent, row.header.proposer) == (head.hash, world.tables.proposers[row.node])
                with pytest.raises(InvalidBlock, match="exceeds the target"):
                    rules.check(head.state, Block(row.header, ()))
    rows = [row for rows in seen.values() for row in rows]
    assert {row.status for row in rows} == {"too high", "won", "off"}
    assert any(row.block.endswith("′") for row in rows), "one side falls behind"
    assert watched.compute_digest() == unwatched.compute_digest()
    del seen[20 * SECOND]  # the faults came at this very moment, after it was looked at
    assert all(list_rows(watched, at_us) == rows for at_us, rows in seen.items()), "the past looks as it did"


def test_the_explanation_has_what_was_hashed() -> None:
    row = list_rows(start(), 0)[0]
    digits = "".join(value for label, value in explain_row(row).numbers if label != "nonce")
    assert digest(HEADER_DOMAIN, bytes.fromhex(digits[64:])).hex() == digits[:64]


def test_shows_no_try_where_none_is_made_or_known() -> None:
    manual = start(more='mining = "manual"')
    manual.submit(c.MineBlock(2))
    play(manual, 60)
    assert {row.node: row.status for row in list_rows(manual, manual.now_us) if row.header} == {2: "won"}
    unhashed = start(more="grind_hashes = 0")
    assert {row.status for row in list_rows(unhashed, 0)} == {"at work"}
    assert "skips the work" in Race(unhashed.world, TimeUs(0)).describe_scale()
    attacked = start()
    for behaviour in ("selfish", "honest"):
        play(attacked, 10)
        attacked.submit(c.TurnByzantine(1, behaviour))
    play(attacked, 10)
    for second, hidden in ((5, []), (15, [1]), (25, [])):
        assert [row.node for row in list_rows(attacked, second * SECOND) if row.status == "dishonest"] == hidden
    for node in range(6):
        attacked.submit(c.StopNode(node))
    assert Race(attacked.world, attacked.now_us).describe_state() == "no miner is running"


@pytest.mark.parametrize("protocol", [name for name in rank_protocols() if name not in MINED])
def test_says_whose_turn_it_is_without_mining(protocol: str) -> None:
    simulation = start(protocol, "")
    play(simulation, 15)
    sentence, fields = describe_turn(simulation.world, simulation.now_us)
    assert not has_race(simulation.world)
    assert "Consensus" in sentence
    names_turn = bool(get_presentation(simulation.world).wording.turn)
    assert any(re.search(r"n\d\d", field.value) for field in fields[:-1]) == names_turn, fields


async def test_hashes_only_the_visible_rows(start_still: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    asked = set()
    build_row = Race.build_row
    monkeypatch.setattr(Race, "build_row", lambda race, node: asked.add(node) or build_row(race, node))
    async with start_still((80, 24), seconds=1, run=start(nodes=200)) as (app, pilot):
        app.push_screen(MiningPage())
        await app.wait_until(lambda: app.show() or "miners 1–5 of 200" in app.get_text())
        assert len(asked) == 5
        await pilot.press("pagedown")
        await app.wait_until(lambda: "miners 7–11 of 200" in app.get_text())


async def test_the_chain_screen_leads_to_the_race_by_its_key_and_by_the_next_block(start_still: Any) -> None:
    async with start_still((80, 24), seconds=60) as (app, pilot):

        async def see(words: str) -> None:
            await app.wait_until(lambda: app.show() or words in app.get_text())

        await pilot.press("2")
        await see("w watch mining")
        await pilot.press("w")
        await see("too high")
        await pilot.press("z")
        await see(f"{app.world.tree.records[-1].hash.hex()[:20]}… ★ won")
        await pilot.press("escape")
        await see("next")
        await pilot.press("right", "enter")
        await see("The race for the next block")
        await pilot.press("escape", "left", "enter")
        await app.wait_until(lambda: type(app.screen).__name__ == "EntityPage")
