"""Generate the reference of scenario keys from their types: ``python tools/make_scenarios.py``.

The keys of ``[consensus]`` are on the page of each protocol.
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Final, get_args

import msgspec
from msgspec import inspect as types

from app.run.new_run import read_helps
from chain.access import AccessParameters
from chain.consensus.registry import PROTOCOLS
from chain.economy.application import ApplicationParameters
from chain.economy.traffic import TrafficParameters
from chain.ledger.parameters import LedgerParameters
from chain.network.parameters import NetworkParameters
from chain.scenario import AccountParameters, NodesParameters, Scenario, ViewParameters
from chain.scenario_nodes import NodeParameters
from chain.simulation.commands import FAULTS, Command
from chain.simulation.planned_payment import Pay

DOCS: Final = Path(__file__).resolve().parents[1] / "docs"
INTRODUCTION: Final = """# Scenario files

To set up your own network and story, describe them in a TOML 1.1 file called a scenario, or
[build them in the program](#in-the-program). Every key has a default. Save this example as `story.toml`:

```toml
network = { nodes = 6 }
consensus = { interval = "10s" }
traffic = { names = ["Ana", "Café"] }
node = [
  { index = 2, name = "Mallory", place = "London", share = 40 },
  { index = 5, name = "Newcomer", place = "asia", joins = "2m" },
]
event = [
  { at = "30s", command = "pay", from = "Ana", to = "Café", coins = 12 },
  { at = "1m", command = "partition", where = "Mallory", for = "2m" },
]
```

```sh
chainroom scenario check story.toml    # names mistakes and what is allowed
chainroom play story.toml              # or: chainroom run story.toml
chainroom scenario show cafe           # how a packaged scenario is written; with --json, every key
```

Use `--set` to override individual keys, as in `chainroom run classroom --set consensus.interval=5s`. `--consensus raft`
and `--nodes 20` are shortcuts for setting `consensus.protocol` and `network.nodes`. Every command that runs a scenario
accepts all three options. If you pass them to `chainroom` without a subcommand, it starts a new sandbox. Durations are
written as strings such as `"250ms"`, `"30m"`, `"1h30m"` or `"7d"`.

chainroom reports all errors in a file's keys and types at once, with their line numbers. Errors that depend on the
network, such as an unknown place, may appear only after you have fixed those.
Quotes around numbers are optional, choices are
case-insensitive, and you can use a single string in place of a list of strings. The same rules apply to lessons, plans
and themes.

The keys in `[consensus]` depend on the protocol and are listed on [each protocol's page](protocols/). Keys that belong
to other protocols are ignored, so you can run the same scenario under any protocol. chainroom prints a note to standard
error if a key passed to `--set` or `--vary` has no effect or is overridden by the command. For example,
`network.delay_us` has no effect with the default `delay_model`. It also warns you if your file contains a key that has
no effect under any protocol, or an event scheduled after the run ends. If `nodes.stakes_coins` lists more stakes than
there are nodes, the extra entries are ignored.

## In the program

**Nodes and plan** is in the menu, and behind `f2` in New run. It lists up to 100 nodes, and the planned events. Edit a
node's name, place, share, links, the time at which it joins, and its person. An event is one line, such as
`30s Ana pays Café 12`, `1m partition Mallory for 2m` or `5m heal`; an unknown payer or payee becomes a new person. Then
**Begin** a new run, or replay the open one with [What if](saves.md#what-if). **Edit…** on a node's page does that too.
Removing any but the last nodes needs a new run.
[Save as scenario](saves.md#saving-a-run-as-a-scenario) writes it all to a file.

## Names and coins

- **A node** is given by its name, as `"n05"` or as `5`, in `network.edges` and in every event. Case and accents don't
  matter. A name is one word that fits 12 cells, and isn't a number, a region or a word that faults use, such as `half`.
  Renaming changes nothing that happens, so the digest stays the same. In a class, a participant's name wins.
- **A person** is given by name in `pay`, also by a built-in one such as `Omar`. A node's name goes to its person, if
  they have no given one. `you` is the last of them. `to` may also be an address, or that of a node's rewards, as in
  `"n05"` or `"Mallory (miner)"`. The first person pays through node 0, the second through node 1, and so on, unless
  the event has a `node`. A payment is refused if that node is off, or if the person lacks the coins.
- **`coins` counts coins**, as in `12` or `0.5`. **A bare `amount` counts units**, of which a coin has 10⁹, or 10¹⁸ with
  `ledger.decimals = 18`; stake always has 10⁹. Write `amount = "20 CR"` to give it in coins.
- **A `share`** is of both hash rate and stake, so it survives a change of protocol. Where each validator has one vote,
  only a share of 0 matters.
"""
TABLES: Final[dict[str, type[msgspec.Struct]]] = {
    "Top level": Scenario,
    "[network]": NetworkParameters,
    "[nodes]": NodesParameters,
    "[[node]]": NodeParameters,
    "[ledger]": LedgerParameters,
    "[[account]]": AccountParameters,
    "[traffic]": TrafficParameters,
    "[[application]]": ApplicationParameters,
    "[access]": AccessParameters,
    "[view]": ViewParameters,
}


def build_pages() -> dict[Path, str]:
    """Return the pages and their content."""
    tables = "".join(map(build_table, TABLES, TABLES.values(), strict=True))
    others = [Pay, *(kind for kind in get_args(Command) if kind not in FAULTS.values())]
    pages = {DOCS / "scenarios.md": INTRODUCTION + tables + build_commands("[[event]]", others)}
    pages[DOCS / "scenarios.md"] += "\nFor the remaining commands, see [Faults](faults.md).\n"
    before, heading, after = (DOCS / "faults.md").read_text(encoding="utf-8").partition("\n## What can go wrong\n")
    table = build_commands(heading.strip("\n# "), list(FAULTS.values()))
    pages[DOCS / "faults.md"] = before + table + "\n## " + after.partition("\n## ")[2]
    for name, protocol in PROTOCOLS.items():
        page = DOCS / "protocols" / f"{name}.md"
        before, _, after = page.read_text(encoding="utf-8").partition("\n## Parameters\n")
        _, heading, rest = after.partition("\n## ")
        pages[page] = before + build_table("Parameters", protocol.parameters) + heading + rest
    return pages


def build_table(title: str, kind: type[msgspec.Struct]) -> str:
    """Return a section for a table's keys. Nested tables have their own sections."""
    helps = read_helps(kind)
    rows = []
    for field in get_fields(kind):
        if not isinstance(field.type, types.StructType | types.DictType | types.VarTupleType) or field.name in helps:
            default = "" if field.default in (msgspec.NODEFAULT, None, ()) else str(field.default).lower()
            meaning = helps.get(field.name, "")
            if isinstance(field.type, types.LiteralType) and len(field.type.values) > 1:
                choices = ", ".join(f"`{value}`" for value in field.type.values)
                meaning += f" One of {choices}."
            rows.append((f"`{field.name}`", default, meaning.strip()))
    return format_table(title, ("key", "default", "meaning"), rows)


def get_fields(kind: type[msgspec.Struct]) -> tuple[types.Field, ...]:
    """Return the fields of a struct with their types."""
    info = types.type_info(kind)
    assert isinstance(info, types.StructType)
    return info.fields


def build_commands(title: str, kinds: Sequence[type[msgspec.Struct]]) -> str:
    """Return a section for commands."""
    rows = []
    for kind in kinds:
        keys = ", ".join(f"`{field.encode_name}`" for field in get_fields(kind))
        rows.append((f"`{kind.__struct_config__.tag}`", keys, " ".join((kind.__doc__ or "").split())))
    return format_table(title, ("`command`", "its keys", "meaning"), rows)


def format_table(title: str, head: tuple[str, ...], rows: Sequence[tuple[str | None, ...]]) -> str:
    """Return a section with a table."""
    lines = ["| " + " | ".join(map(str, row)).replace("``", "`") + " |" for row in (head, *rows)]
    lines.insert(1, "| --- " * len(head) + "|")
    return "\n".join([f"\n## {title}", "", *lines, ""])


if __name__ == "__main__":
    for path, text in build_pages().items():
        path.write_text(text, encoding="utf-8")
