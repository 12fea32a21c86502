"""Notes on keys and events that have no effect, or not the expected one.

A note needs no run, so it comes before the work and costs nothing. It is given only if a key is idle in every run of
the command, whatever the seed. A key in a user's file must also be idle under every protocol, since a scenario is meant
to run under each of them.
"""

from collections.abc import Iterable, Sequence
from typing import Any, Final

import click

from app.cli.base import note
from app.run.commands.caveats import list_caveats
from app.run.new_run import get_key
from app.run.protocols.idle_keys import Reasons, explain_always_idle, find_idle_keys
from chain.scenario import Scenario, to_table
from chain.units import NEVER

_REPLACED_BY: Final = {"seed": "seed", "seeds": "seed", "until": "until"}
"""By option, the key that it replaces."""
_ENDLESS: Final = ("play", "serve", "dev")


def note_idle_keys(
    settings: Iterable[str], asked: Scenario, runs: Sequence[Scenario] = (), varied: Iterable[str] = ()
) -> list[str]:
    """Note the keys that have no effect, and return them. ``runs`` are what a command makes of the asked scenario."""
    given = [get_key(setting) for setting in settings]
    keys = dict.fromkeys([*given, *map(get_key, varied)])
    context = click.get_current_context(silent=True)
    if not keys or context is None:  # benchmarks read scenarios outside any command
        return []
    unread = _find_unread(context)
    reasons = [_find_replaced(given, asked, run) | find_idle_keys(run) | unread for run in runs or [asked]]
    idle = [key for key in keys if all(key in found for found in reasons)]
    for key in idle:
        note(f"{key} has no effect {reasons[0][key]}.")
    return idle


def note_file_keys(keys: Iterable[str], runs: Sequence[Scenario], settings: Iterable[str]) -> None:
    """Note the keys of a file that have no effect under any protocol, except those that ``settings`` replace."""
    replaced = {get_key(setting) for setting in settings}
    candidates = find_idle_keys(runs[0]).keys() - replaced
    for key in keys:
        if key in candidates and all(explain_always_idle(key, run) for run in runs):
            note(f"{key} has no effect {explain_always_idle(key, runs[0])}.")


def note_events(runs: Iterable[Scenario], until_us: int = NEVER) -> None:
    """Note late events, repeated accounts and disconnected nodes."""
    for caveat in list_caveats(runs, until_us):
        note(caveat)


def _find_unread(context: click.Context) -> Reasons:
    """Return the keys that a command has no use for."""
    options = context.params
    reasons = Reasons()
    if context.parent is None or context.command.name in _ENDLESS:
        reasons["until"] = "here, since this run continues until you stop it"
    elif context.command.name != "check" and not options.get("save"):
        reasons |= dict.fromkeys(("view.speed", "view.layout"), "outside the interface")
    for option, key in _REPLACED_BY.items():
        if options.get(option) is not None:
            reasons[key] = f"here, since --{option} replaces it"
    return reasons


def _find_replaced(keys: Iterable[str], asked: Scenario, run: Scenario) -> Reasons:
    """Return the keys to which a command has given values of its own. To lists and tables, it may only have added."""
    before = to_table(asked)
    after = to_table(run)
    changed = [key for key in keys if _get_value(before, key) != _get_value(after, key)]
    single = [key for key in changed if not isinstance(_get_value(before, key), dict | list | tuple)]
    return dict.fromkeys(single, "here, since this command overrides it")


def _get_value(table: Any, key: str) -> Any:
    for part in key.split("."):
        table = table.get(part) if isinstance(table, dict) else None
    return table
