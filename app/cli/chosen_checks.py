"""Which checks ``chainroom check --only`` selects."""

from dataclasses import replace

from chain.errors import InvalidInput
from chain.lab.all_checks import CHECKS
from chain.lab.checks import Check
from chain.lab.checks_released import FORMER_CHECKS, FORMER_NAMES


def choose_checks(quick: bool, only: tuple[str, ...]) -> list[Check]:
    """Return the checks that match a part of their names, or by default all, or all quick ones. Raises InvalidInput."""
    parts = [part.casefold() for part in only]
    if not parts:
        return [check for check in CHECKS if check.is_quick or not quick]
    for part in parts:
        if not _list_matches([part]):
            raise InvalidInput("name", part, "a part of a name in the table, such as leak, stale, quorum or base fee")
    return _list_matches(parts)


def _list_matches(parts: list[str]) -> list[Check]:
    """Return the checks of all releases whose names contain one of the parts, each under the name that does."""
    matches = []
    for check in (*CHECKS, *FORMER_CHECKS):
        names = (check.name, FORMER_NAMES.get(check.name, check.name))
        if fitting := [name for name in names if any(part in name.casefold() for part in parts)]:
            matches.append(replace(check, name=fitting[0]))
    return matches
