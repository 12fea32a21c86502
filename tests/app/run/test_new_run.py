"""The form for a new run: fields are checked as the user types, each protocol has its own, and Begin opens the run."""

import re
from itertools import pairwise
from typing import Any

import pytest
from textual.widgets import Input, Select

from app.run.new_run import build_scenario, list_parameters, read_helps, read_seed, set_protocol
from app.run.saves.starting import read_shipped_scenario
from app.terminal.main_screen import MainScreen
from app.terminal.shell.forms import Field
from app.terminal.timeline.new_run import NewRunScreen
from app.terminal.timeline.parameter_form import ParameterField
from chain.consensus.registry import PROTOCOLS
from chain.consensus.tendermint import TendermintParameters
from chain.errors import InvalidScenario
from chain.scenario import get_consensus_parameters

VIEWS = ("network",)


# The model -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_every_protocol_lists_its_parameters_with_help_texts(protocol: str) -> None:
    scenario = set_protocol(read_shipped_scenario("classroom"), protocol)
    parameters = list_parameters(scenario)
    own = [parameter for parameter in parameters if parameter.key.startswith("consensus.")]
    assert get_consensus_parameters(scenario).protocol == protocol
    assert "consensus.interval" in {setting.key for setting in own}
    assert sum(bool(setting.help) for setting in own) >= len(own) - 1
    assert build_scenario(scenario, {parameter.key: parameter.value for parameter in parameters}) == scenario


def test_help_texts_come_from_field_docstrings() -> None:
    assert read_helps(TendermintParameters)["timeout_delta"] == "How much these timeouts grow per round."


def test_typed_values_are_applied_to_the_scenario() -> None:
    scenario = set_protocol(read_shipped_scenario("classroom"), "tendermint")
    changed = build_scenario(scenario, {"consensus.timeout_propose": "7s", "network.nodes": "5"})
    assert get_consensus_parameters(changed).timeout_propose == 7_000_000
    assert changed.network.nodes == 5


@pytest.mark.parametrize(
    ("key", "value"), [("consensus.interval", "soon"), ("network.nodes", "-1"), ("consensus.mining", "sometimes")]
)
def test_reports_an_invalid_value_with_its_key(key: str, value: str) -> None:
    with pytest.raises(InvalidScenario) as caught:
        build_scenario(read_shipped_scenario("classroom"), {key: value})
    assert caught.value.thing == key


@pytest.mark.parametrize("text", ["", "-1", "1.5", "seven", "9" * 30])
def test_a_seed_is_a_whole_number(text: str) -> None:
    with pytest.raises(InvalidScenario):
        read_seed(text)
    assert read_seed(" 42 ") == 42


# The form --------------------------------------------------------------------------------------------------------


def get_control(app: Any, key: str) -> Any:
    """The input or list of a parameter."""
    return app.screen.query_one(f"#{key.replace('.', '-')}")


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_opens_the_chosen_scenario(start_still: Any, size: tuple[int, int]) -> None:
    async with start_still(size, 5) as (app, pilot):
        await pilot.press("N")
        assert isinstance(app.screen, NewRunScreen)
        assert "Begin" in app.get_text()
        assert get_control(app, "nodes.hash_rate_per_s").value == "1T"
        assert "`" not in app.get_text()
        get_control(app, "seed").value = "99"
        get_control(app, "protocol").value = "raft"
        await app.wait_until(lambda: app.screen.query("#consensus-election_timeout"))
        await pilot.pause()
        assert get_control(app, "consensus.election_timeout").value == "3s"
        assert app.focused is get_control(app, "protocol")
        get_control(app, "network.nodes").value = "5"
        await pilot.press("ctrl+s")
        await app.wait_until(lambda: app.run_shown.simulation.world.consensus.name == "raft")
        assert app.run_shown.simulation.seed == 99, "what was typed before stays"
        assert app.run_shown.simulation.world.node_count == 5
        assert isinstance(app.screen, MainScreen)


async def test_the_description_does_not_describe_a_replaced_protocol(start_still: Any) -> None:
    async with start_still(size=(80, 24), scenario="classroom-private") as (app, pilot):
        await pilot.press("N")
        assert "by Raft" in app.get_text()
        app.screen.query_one("#protocol", Select).value = "tendermint"
        await app.wait_until(lambda: "another protocol: Tendermint" in app.get_text())
        assert "by Raft" not in app.get_text()


async def test_a_chosen_protocol_stays_when_the_scenario_changes(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("N")
        for name, value, protocol in (
            ("#scenario", "bitcoin-2019", "proof-of-work"),
            ("#protocol", "tendermint", "tendermint"),
            ("#scenario", "classroom", "tendermint"),
        ):
            app.screen.query_one(name, Select).value = value
            await app.wait_until(lambda expected=protocol: app.screen.form.read()["protocol"] == expected)
            await pilot.pause()
        assert "“Classroom” with another protocol: Tendermint." in app.get_text()


async def test_shows_an_error_at_its_field_and_focuses_it(start_still: Any) -> None:
    async with start_still((120, 36), 5) as (app, pilot):
        await pilot.press("N")
        field = get_control(app, "consensus.interval")
        field.value = "soon"
        await pilot.pause()
        assert "✖ It must be a time with units" in app.get_text()
        await pilot.press("ctrl+s")
        assert app.focused is field
        field.value = "9s"
        await pilot.pause()
        assert "It must be" not in app.get_text()


async def test_the_fields_up_to_the_interval_fit_the_smallest_window_above_the_key_line(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await pilot.press("N")
        await app.wait_until(lambda: "scenario: " in app.get_text())
        rows = app.get_text().splitlines()
        fields = list(app.screen.form.query(Field))
        for field in fields[: [field.label for field in fields].index("interval") + 1]:
            assert rows[field.region.y].startswith(f"│  {field.label}  ")
        assert "ctrl+s begin" in rows[23]


@pytest.mark.parametrize("protocol", PROTOCOLS)
async def test_every_field_is_in_view_with_its_whole_help_while_it_has_the_focus(
    start_still: Any, protocol: str
) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await app.push_screen(NewRunScreen(protocol))
        for field in app.screen.form.query(ParameterField):

            def is_explained(field: ParameterField = field) -> bool:
                words = " ".join(re.sub("[│▁-█]", " ", app.get_text()).split())
                return f"│  {field.label}  " in app.get_text() and f"{field.label}: {field.about}" in words

            await app.wait_until(is_explained)
            await pilot.press("down")


async def test_lists_show_titles_and_find_them_by_name(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await pilot.press("N", *"attack-access", "enter")
        await app.wait_until(lambda: "called attack-access" in app.get_text())
        assert "A purse that anyone can take" in app.get_text()
        await pilot.press("down", *"proof-of-stake", "enter")
        await app.wait_until(lambda: "─ Proof of Stake ─" in app.get_text() and " more ─" in app.get_text())


async def test_an_invalid_field_stays_marked_when_the_focus_moves_on(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await pilot.press("N", "down", "down", "x")
        await app.wait_until(lambda: "seed: ✖" in app.get_text())
        await pilot.press("down")
        await app.wait_until(lambda: "access: Whether" in app.get_text())
        assert "✖ invalid" in app.get_text()
        await pilot.press("ctrl+s")
        await app.wait_until(lambda: "seed: ✖" in app.get_text())


async def test_says_which_scenario_allows_fewer_nodes(start_still: Any) -> None:
    async with start_still((80, 24), 5, "classroom-private") as (app, pilot):
        await pilot.press("N")
        get_control(app, "network.nodes").value = "3"
        await pilot.pause()
        assert "✖ this scenario needs more" in app.get_text()


async def test_warns_of_runs_that_need_much_memory(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await pilot.press("N")
        get_control(app, "protocol").value = "tendermint"
        await app.wait_until(lambda: app.screen.query("#consensus-timeout_propose"))
        await pilot.pause()
        get_control(app, "network.nodes").value = "3000"
        await app.wait_until(lambda: "Reduce network.nodes" in app.get_text())
        get_control(app, "network.nodes").value = "30"
        await app.wait_until(lambda: "Reduce network.nodes" not in app.get_text())


async def test_cancelling_changes_nothing_and_the_run_list_offers_the_dialog_too(start_still: Any) -> None:
    async with start_still((120, 36), 5) as (app, pilot):
        before = app.run_shown
        await pilot.press("N", "escape")
        assert app.run_shown is before
        await pilot.press("o", "enter")
        assert isinstance(app.screen, NewRunScreen)


async def test_enter_leads_through_the_text_fields_to_the_button(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        before = app.run_shown
        await pilot.press("N")
        form = app.screen.form
        stops = [*(field.control for field in form.query(Field)), form.main]
        for control, following in pairwise(stops):
            if isinstance(control, Input):
                control.focus()
                await app.wait_until(lambda: "enter next  f2 nodes and plan…  f3 what if" in app.get_text())
                await pilot.press("enter")
                assert app.focused is following
        assert app.run_shown is before
        await pilot.press("enter")
        await app.wait_until(lambda: app.run_shown is not before)


async def choose(app: Any, pilot: Any, field: str, name: str) -> dict[str, str]:
    """Choose from a list, and return the values of the form that follows."""
    form = app.screen.form
    get_control(app, field).focus()
    await pilot.press(*name, "enter")
    await app.wait_until(lambda: not form.is_attached)
    return app.screen.form.read()


async def test_typed_values_outlast_a_change_of_protocol_and_others_follow_it(start_still: Any) -> None:
    async with start_still((120, 36), 5) as (app, pilot):
        await pilot.press("N")
        untouched = await choose(app, pilot, "protocol", "tendermint")
        await choose(app, pilot, "protocol", "proof-of-work")
        for key, text in (("consensus.interval", "2s"), ("nodes.hash_rate_per_s", "5G")):
            get_control(app, key).focus()
            await pilot.press(*text)
        assert await choose(app, pilot, "protocol", "tendermint") == untouched | {"consensus.interval": "2s"}
        assert (await choose(app, pilot, "protocol", "proof-of-work"))["nodes.hash_rate_per_s"] == "5G"
        await choose(app, pilot, "protocol", "tendermint")
        await pilot.press("ctrl+s")
        await app.wait_until(lambda: app.world.consensus.name == "tendermint")
        assert get_consensus_parameters(app.run_shown.simulation.scenario).interval == 2_000_000


async def test_a_mistyped_value_stays_marked_until_another_scenario_is_chosen(start_still: Any) -> None:
    async with start_still((120, 36), 5) as (app, pilot):
        await pilot.press("N")
        get_control(app, "consensus.interval").focus()
        await pilot.press(*"soon")
        assert (await choose(app, pilot, "protocol", "raft"))["consensus.interval"] == "soon"
        await app.wait_until(lambda: "✖ invalid" in app.get_text())
        assert (await choose(app, pilot, "scenario", "bitcoin-2019"))["consensus.interval"] == "10m"


@pytest.mark.parametrize("size", [(80, 24), (108, 30)])
async def test_for_touch_the_fields_are_apart_and_the_hidden_ones_counted(
    start_still: Any, size: tuple[int, int]
) -> None:
    async with start_still(size, 5) as (app, _):
        app.add_class("-touched")
        await app.push_screen(NewRunScreen("tendermint"))
        await app.wait_until(lambda: " more ─" in app.get_text())
        fields = list(app.screen.query(Field))
        assert all(below.control.region.y > above.control.region.bottom for above, below in pairwise(fields))
        hidden = [field for field in fields if f"│  {field.label}  " not in app.get_text()]
        assert f"↓ {len(hidden)} more" in app.get_text()


async def test_a_message_below_the_fields_does_not_cover_the_focused_one(start_still: Any) -> None:
    async with start_still((80, 24), 5) as (app, pilot):
        await app.push_screen(NewRunScreen("snowman"))
        form = app.screen.form
        last = form.fields[-1]
        await pilot.press(*["down"] * (len(form.query(ParameterField)) - 1))
        await app.wait_until(lambda: f"│  {last.label}  " in app.get_text())
        form.show_message("A warning that takes several rows. " * 5)
        await app.wait_until(lambda: "A warning" in app.get_text())
        await app.wait_until(lambda: f"│  {last.label}  " in app.get_text())


async def test_the_description_goes_while_it_does_not_fit_the_fields(start_still: Any) -> None:
    async with start_still((80, 24), 5, "classroom") as (app, pilot):
        await pilot.press("N")
        await app.wait_until(lambda: "Twelve miners" in app.get_text())
        get_control(app, "network.nodes").value = "20"
        await app.wait_until(lambda: "Twelve miners" not in app.get_text())
        get_control(app, "network.nodes").value = "12"
        await app.wait_until(lambda: "Twelve miners" in app.get_text())
