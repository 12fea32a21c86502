"""Several futures of one run: none is lost, and they can be switched and compared."""

from textual.widgets import TextArea

from app.run.address_holders import Holders
from app.run.futures.balances import compare_balances
from app.run.futures.branches import compare, find_parting
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.terminal.widgets.network_map import NetworkMap
from chain.scenario import apply_settings, build
from chain.simulation.commands import CutNode, Heal, MineBlock, RequestCoins, StopNode
from chain.units import COIN, SECOND
from tests.helpers.payer import PAYEE, Payer
from tests.helpers.quiet_pilot import in_menu

VIEWS = ("network",)


async def begin_another(app, pilot, at_us):
    """Branch at a moment, and start the new future."""
    first = app.run_shown
    first.seek(at_us)
    await pilot.press("B")
    await app.wait_until(lambda: app.run_shown is not first)
    while app.run_shown.catch_up_us is not None:
        app.run_shown.tick(0)
    return first, app.run_shown


async def test_both_futures_are_kept_and_can_be_compared(start_still):
    async with start_still(seconds=120) as (app, pilot):
        digest = app.run_shown.simulation.compute_digest()
        first, second = await begin_another(app, pilot, 60 * SECOND)
        app.submit(StopNode(4))
        app.play(30)
        assert first.simulation.compute_digest() == digest
        assert app.saves.read("classroom future 1")["digest"] == digest
        parting = find_parting(first, second)
        assert parting.time_us == 60 * SECOND
        assert "n04" in parting.reason
        assert compare((first, second))[0] == ("time", "00:02:00.000", "00:01:30.000")
        holders = Holders(second.simulation.world)
        accounts = [(holder.name, address) for address, holder in holders.search("", 1000)]
        states = [
            session.simulation.world.ledger.state(session.simulation.world.get_canonical().hash)
            for session in (first, second)
        ]
        gaps = {
            name: abs(one - other)
            for name, key in accounts
            for one, other in [[s.get_account(key).balance for s in states]]
        }
        listed = [gaps[row[0]] for row in compare_balances((first, second), holders, ()).rest]
        assert listed == sorted(gaps.values(), reverse=True)[: len(listed)], "those that differ most come first"
        assert len(listed) > 1

        await pilot.press(*in_menu("Futures"), "up", "f3")
        await app.wait_until(lambda: bool(app.screen.query(TextArea)))
        text = app.screen.query_one(TextArea).text
        assert "height" in text
        assert "The other future is “classroom”." in app.get_text()
        await pilot.press("escape", *in_menu("Futures"), "up", "enter")
        await app.wait_until(lambda: app.run_shown is first)
        assert app.saves.read("classroom future 2")["digest"] == second.simulation.compute_digest()


async def test_one_key_jumps_to_the_moment_before_an_attack(start_still):
    async with start_still() as (app, pilot):
        await pilot.press("a", *"take a payment", "enter", "1")  # back from the Chain page, which opens
        thief = app.run_shown.simulation.log[0].command.node
        app.play(10)
        await app.wait_until(lambda: f"n{thief:02d}!" in app.get_text())
        app.home.query_one(NetworkMap).choose(thief)
        await app.wait_until(lambda: "60.0 %" in app.get_text())
        await pilot.press("O")
        assert "Press B to continue from here" in str([*app._notifications][-1].message)
        assert app.run_shown.cursor_us == 60 * SECOND - 1
        assert "60.0 %" not in app.get_text()
        assert f"n{thief:02d}!" not in app.get_text()


async def test_a_future_can_be_renamed_and_deleted(start_still):
    async with start_still(seconds=60) as (app, pilot):
        first, second = await begin_another(app, pilot, 30 * SECOND)
        await pilot.press(*in_menu("Futures"), "up", "f2", "ctrl+u", *"calm", "enter")
        await app.wait_until(lambda: first.tag.save.name == "calm")
        await pilot.press("f8")
        await app.wait_until(lambda: "“calm” will be deleted" in app.get_text())
        await pilot.press("enter")
        await app.wait_until(lambda: app.futures == [second])
        assert [entry.name for entry in app.saves.get_own_entries()] == ["calm"]


def test_a_branch_that_nodes_follow_is_not_counted_as_stale():
    split = build(apply_settings(read_shipped_scenario("quiet"), ["consensus.mining='manual'"]), 7)
    for command in (CutNode(0), MineBlock(0), MineBlock(1), MineBlock(1)):
        split.submit(command)
    healed = split.copy()
    healed.submit(Heal())
    for run in (split, healed):
        run.run_until("20s")
    assert ("stale blocks", "0", "1") in compare((Session(split), Session(healed)))


def test_a_payment_in_both_futures_does_not_put_its_recipient_first():
    one = Payer()
    one.send()
    other = one.copy()
    other.simulation.submit(RequestCoins(0, PAYEE, 7 * COIN))
    for payer in (one, other):
        payer.run(20)
    futures = Session(one.simulation), Session(other.simulation)
    rows = compare_balances(futures, Holders(one.world, {one.address: "Me", PAYEE: "Bakery"}), [one.address])
    assert [row[0] for row in rows.leading] == ["Me (you)"]
    assert "Bakery" in [row[0] for row in rows.rest]
