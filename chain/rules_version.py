"""The versions of the rules, and the defaults of earlier versions.

A saved run must re-execute to its recorded digest in every later release. A changed rule therefore belongs to a new
version; runs recorded under an older version keep its rules, and its defaults for keys that they leave unset. How to
change a rule: docs/design.md, "Rules versions".
"""

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any, Final

import tomli

RULES_VERSION: Final = 9
"""The version of new runs."""
OLDEST_RULES_VERSION: Final = 2
"""The oldest version that this release supports."""
SAME_DEFAULTS_SINCE: Final = 8
"""From this version on, a scenario reads as it does today. Raise it when a default changes."""


@cache
def read_earlier_defaults(version: int) -> Mapping[str, Any]:
    """Return the defaults of an earlier version from chain/defaults, or an empty table for the current version.

    ``consensus`` has a table per protocol, ``public`` holds the defaults of a hybrid network's public chain, and
    ``scenario`` the other tables.
    """
    if version == RULES_VERSION:
        return {}
    path = Path(__file__).with_name("defaults") / f"version-{version}.toml"
    return tomli.loads(path.read_text(encoding="utf-8"))


def merge_tables(defaults: Mapping[str, Any], table: Mapping[str, Any]) -> dict[str, Any]:
    """Return a table with unset keys filled in from ``defaults``, including those of nested tables."""
    merged = dict(defaults)
    for key, value in table.items():
        default = merged.get(key)
        merged[key] = default | value if isinstance(default, dict) and isinstance(value, dict) else value
    return merged
