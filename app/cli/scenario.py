"""``chainroom scenario``: the included scenarios and the user's own files."""

import click

from app.cli.base import json_option, print_result, print_text
from app.cli.completion import offer
from app.cli.root import cli
from app.cli.scenario_options import scenario_options


@cli.group("scenario")
def scenario() -> None:
    """List, show and check scenarios."""


@scenario.command("list", short_help="List the included scenarios.")
@json_option
def list_scenarios(as_json: bool) -> None:
    """List the included scenarios, with the best starting points first."""
    from app.cli.sources import read_scenario
    from app.run.saves import starting

    scenarios = [read_scenario(name) for name in starting.list_scenarios()]
    found = [
        {"name": scenario.name, "title": scenario.title, "description": scenario.description} for scenario in scenarios
    ]
    rows = list[tuple[str, str]]()
    for heading, names in starting.group_scenarios().items():
        rows += [(heading.upper(), ""), *((name, starting.describe_scenario(name)) for name in names), ("", "")]
    print_result(
        as_json, found, rows, "To start one: chainroom play NAME", "To read one:  chainroom scenario show NAME"
    )


@scenario.command("show", short_help="Print a scenario.")
@click.argument("scenario", shell_complete=offer("scenario"))
@json_option
def show_scenario(scenario: str, as_json: bool) -> None:
    """Print SCENARIO as written. With --json, print every key, including the defaults."""
    from app.base.storage.texts import read_text
    from app.cli.sources import find_scenario, read_scenario
    from app.run.saves.scenario_files import SCENARIO_LIMIT_BYTES
    from chain.scenario import to_table

    loaded = read_scenario(scenario)
    text = read_text(find_scenario(scenario), SCENARIO_LIMIT_BYTES)
    print_result(as_json, to_table(loaded), *text.splitlines())


@scenario.command("check", short_help="Check a scenario and its settings.")
@click.argument("scenario", shell_complete=offer("scenario"))
@scenario_options
def check_scenario(scenario: str, settings: tuple[str, ...]) -> None:
    """Check that SCENARIO is valid. An error names the invalid key and the allowed values."""
    from app.cli.idle_keys import note_events, note_idle_keys
    from app.cli.sources import read_scenario
    from chain.scenario import build

    checked = read_scenario(scenario, settings, is_final=False)
    note_idle_keys(settings, checked)
    note_events([checked], checked.until)
    build(checked)
    print_text(f"{checked.name} is valid and has {checked.network.nodes} nodes.")
