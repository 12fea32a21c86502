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
from chain.scenario import AccountParameters, NodeParameters, NodesParameters, Scenario, ViewParameters
from chain.simulation.commands import FAULTS, Command

DOCS: Final = Path(__file__).resolve().parents[1] / "docs"
INTRODUCTION: Final = """# Scenario files

To set up a network of your own, describe it in a scenario, which is a TOML file. Every key has a default, so write only
what you want to change. Save this one as `halves.toml`:

```toml
title = "Two halves"

[network]
nodes = 12

[consensus]
protocol = "proof-of-work"
interval = "10s"

[[event]]
at = "2m"
command = "partition"
where = "half"
for = "4m"
```

```sh
chainroom scenario check halves.toml    # names mistakes and what is allowed
chainroom play halves.toml              # or: chainroom run halves.toml
chainroom scenario show classroom       # how a packaged scenario is written; with --json, every key
```

`--set` changes single keys, as in `chainroom run classroom --set consensus.interval=5s`. `--consensus raft` and
`--nodes 20` are short for `consensus.protocol` and `network.nodes`. Every command that runs a scenario takes all three,
and with `chainroom` alone they begin a new sandbox. Lengths of time are written like `"250ms"`, `"30m"`, `"1h30m"` or
`"7d"`.

All mistakes of a file are named at once, each with its line. Numbers may have quotes or not, a choice may have
capitals, and one text may stand for a list of texts. The same holds for lessons, plans and themes.

`[consensus]` has other keys for each protocol; [their pages](protocols/) list them. Keys that only other protocols have
are ignored, so a scenario runs under each of them. A key of `--set` or `--vary` gets a note on standard error if the
other keys leave it without effect, as `network.delay_us` is under the default `delay_model`, or if the command replaces
its value. A key in your own file gets a note if it has no effect under any protocol, and so does an event that comes
after the end of the run. If `nodes.stakes_coins` lists more stakes than there are nodes, only the first ones are used.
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
    tables = "".join(map(build_table, TABLES, TABLES.values()))
    others = [kind for kind in get_args(Command) if kind not in FAULTS.values()]
    pages = {DOCS / "scenarios.md": INTRODUCTION + tables + build_commands("[[event]]", others)}
    pages[DOCS / "scenarios.md"] += "\nOther commands are [faults](faults.md).\n"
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
