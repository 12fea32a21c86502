"""Explanations of the rules, from rules.toml. tools/make_rules.py writes docs/rules.md from the same file."""

from functools import cache
from pathlib import Path
from typing import Any

import tomli


@cache
def read_rules() -> dict[str, Any]:
    """Return the content of rules.toml."""
    return tomli.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))


def describe_rule(name: str, protocol: str) -> str:
    """Return a rule's meaning under a protocol, and its source; empty for an unknown rule."""
    for part in read_rules()["parts"]:
        if rule := part["rules"].get(name):
            here = rule.get("under", {}).get(protocol, "")
            source = f"Source: {rule['source']}" if "source" in rule else ""
            meaning = f"{rule['meaning']} {here and f'Here, {here}'} {source}"
            return " ".join(meaning.replace("`", "").split())
    return ""
