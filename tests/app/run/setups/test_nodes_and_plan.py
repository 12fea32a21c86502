"""A network and its story are built in the program: nodes are named, linked, added and removed, and events planned."""

import pytest
from textual.widgets import Input

from app.run.commands.caveats import describe_network
from app.run.differences import list_differences
from app.run.saves.starting import read_shipped_scenario
from app.run.setups.nodes import NodeEditor
from app.run.setups.plan import plan_line, write_line
from chain.errors import ChainroomError, describe_error
from chain.scenario import apply_settings, build
from tests.helpers.quiet_pilot import in_menu

CAFE = read_shipped_scenario("cafe")
SANDBOX = read_shipped_scenario("sandbox")


def list_lines(scenario):
    return [write_line(scenario, event) for event in scenario.event]


def list_links(network):
    return {tuple(sorted(link)) for link in network.topology.links}


def test_a_changed_link_or_an_added_node_leaves_the_others_as_they_were():
    editor = NodeEditor(SANDBOX, 5)
    before = build(SANDBOX, 5).world.network
    grown = build(editor.add(), 5).world.network
    assert grown.places[:12] == before.places
    assert list_links(grown) == {*list_links(before), (11, 12)}
    linked = editor.edit(3, {"links": "n00, 7"})
    others = {link for link in list_links(before) if 3 not in link}
    assert list_links(build(linked, 5).world.network) == {*others, (0, 3), (3, 7)}
    assert [change.key for change in list_differences(SANDBOX, linked)] == ["links"]
    assert editor.edit(3, editor.read_values(3)) == SANDBOX


def test_the_later_nodes_of_a_removed_one_keep_their_settings_people_and_events():
    smaller = NodeEditor(CAFE, 1).remove(0)
    assert list_lines(smaller) == list_lines(CAFE)
    assert [NodeEditor(smaller, 1).read_values(node) for node in (1, 4)] == [
        NodeEditor(CAFE, 1).read_values(node) for node in (2, 5)
    ]
    assert NodeEditor(smaller, 1).read_values(0)["person"] == "Café"
    with pytest.raises(ChainroomError, match="The plan names Mallory in “1m partition Café-Mallory for 90s”"):
        NodeEditor(CAFE, 1).remove(2)
    paying = plan_line(CAFE, "5m Ana pays Mei (miner) 1").scenario
    assert list_lines(NodeEditor(paying, 1).remove(3)) == list_lines(paying)


@pytest.mark.parametrize(
    ("typed", "written"),
    [
        ("10s ana pays 0.5 coins to Corner Shop", "10s Ana pays Corner Shop 0.5"),
        ("at 10s you pay Mallory 3 CR through mei", "10s you pay Mallory 3 through Mei"),
        ("10s partition Ana cafe | Mei for 1m", "10s partition Ana Café | Mei for 1m"),
        ("10s stop-node Bruno", "10s stop-node node=Bruno"),
        ("10s deposit-stake node=Mei amount=20CR", "10s deposit-stake node=Mei amount=20CR"),
        ("10s Ana pays n02 1", "10s Ana pays Mallory (miner) 1"),
        ("10s heal", "10s heal"),
    ],
)
def test_a_line_of_the_plan_is_read_as_it_is_written(typed, written):
    planned = plan_line(CAFE, typed).scenario
    assert list_lines(planned) == [written, *list_lines(CAFE)]
    assert plan_line(CAFE, written).scenario == planned == apply_settings(planned, [])


@pytest.mark.parametrize(
    ("typed", "advice"),
    [
        ("Ana pays Café 12", "Write a time"),
        ("10s Ana pays Café", "how many coins"),
        ("10s Ana pays Café 1 250", "without spaces"),
        ("10s Ana pays cr1abc 3", "address"),
        ("10s partition Malory", "Mallory"),
    ],
)
def test_a_mistake_in_a_line_shows_the_way(typed, advice):
    with pytest.raises(ChainroomError) as raised:
        plan_line(CAFE, typed)
    assert advice in describe_error(raised.value)


async def fill(app, pilot, title, **values):
    await app.wait_until(lambda: title in app.get_text())
    dialog = app.screen
    for key, value in values.items():
        dialog.query_one(f"#{key}", Input).focus()
        await pilot.press("end", "ctrl+u", *value)
    await pilot.press("enter")
    await app.wait_until(lambda: app.screen is not dialog)


def test_a_name_may_end_in_a_number():
    planned = plan_line(CAFE, "10s Ana pays 250 to Shop 1").scenario
    assert list_lines(plan_line(planned, "20s Ana pays Shop 1 250").scenario)[:2] == [
        "10s Ana pays Shop 1 250",
        "20s Ana pays Shop 1 250",
    ]


def test_a_payment_through_a_node_that_has_not_joined_is_warned_of():
    assert "through Newcomer, which joins only at 3m" in describe_network(
        plan_line(CAFE, "2m Newcomer pays Ana 1")[0], 1
    )
    assert not describe_network(plan_line(CAFE, "3m Newcomer pays Ana 1").scenario, 1)


async def test_a_line_of_named_nodes_is_built_and_played_without_a_file(start_still):
    async with start_still((80, 24), 5) as (app, pilot):
        before = app.run_shown
        await pilot.press("N", *["down"] * 4, "3", "f2")
        await app.wait_until(lambda: "Add a payment or a fault" in app.get_text())
        await pilot.press("enter")
        await fill(app, pilot, "Edit n00", name="Zoë", links="n01")
        await pilot.press("down", "enter")
        await fill(app, pilot, "Edit n01", name="[b]字[/b]", share="40", links="zoe, n02")
        await pilot.click(offset=app.find_text("[f4] Add a node"))
        await fill(app, pilot, "person here", name="Late", joins="20s")
        for line in "5s Zoë pays Café 12", "9s partition Zoë for 9s":
            await pilot.press("f5")
            await fill(app, pilot, "Plan an event", line=line)
        await app.wait_until(lambda: "40 %  linked to Zoë and n02" in app.get_text())
        await pilot.press("escape", "escape")
        await app.wait_until(lambda: "Discard your changes?" in app.get_text())
        await pilot.press("escape", "ctrl+s")
        await app.wait_until(lambda: app.run_shown is not before)
        run = app.run_shown.simulation.copy()
        assert run.world.network.topology.links == ((0, 1), (1, 2), (2, 3))
        assert run.world.setup.node_names.names == {0: "Zoë", 1: "[b]字[/b]", 3: "Late"}
        run.run_until("30s")
        kinds = [type(command).__name__ for command in run.history.commands.values()]
        assert kinds == ["StopNode", "Pay", "Partition", "Heal", "StartNode"]


async def test_a_change_on_a_nodes_page_replays_the_run_and_a_new_name_compares_nothing(start_still):
    async with start_still((80, 24), seconds=60, views=("network",)) as (app, pilot):
        first = app.run_shown
        await pilot.press("enter", "e")
        await fill(app, pilot, "Edit n00", name="Mallory")
        await app.wait_until(lambda: app.run_shown is not first)
        assert app.run_shown.simulation.compute_digest() == first.simulation.compute_digest()
        await pilot.press("enter")
        await app.wait_until(lambda: "Mallory (n00)" in app.get_text())
        await pilot.press("e")
        await fill(app, pilot, "Edit Mallory", share="40 %")
        await app.wait_until(lambda: "Mallory share 40 %" in app.get_text())


async def test_removing_an_early_node_needs_a_new_run(start_still):
    async with start_still((80, 24), 5) as (app, pilot):
        await pilot.press(*in_menu("Nodes and plan"))
        await app.wait_until(lambda: "[f8] Remove" in app.get_text())
        await pilot.press("f8", "f3")
        await app.wait_until(lambda: "Choose Begin." in app.get_text())
        assert len(app.futures) == 1
