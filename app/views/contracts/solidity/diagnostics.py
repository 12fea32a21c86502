"""Turns solc's errors and warnings into problems with a position and, where a course is outdated, with advice."""

from collections.abc import Sequence
from typing import Any, Final

from app.run.contracts.compiler_problem import CompilerProblem
from app.views.contracts.solidity import openzeppelin
from app.views.contracts.solidity.sources import SourceSet
from chain.contracts.compiler_output import dig, get_list, get_table

_UNHELPFUL: Final = frozenset({"1878", "3420", "5574", "3860"})
"""solc's codes for a missing licence or pragma, and for the size of code, which is checked against the run's limit."""
_BASE_ARGUMENTS: Final = frozenset({"3415", "2973", "7927"})
"""The codes for missing arguments of a base constructor."""


def read_errors(errors: Sequence[Any], sources: SourceSet) -> tuple[CompilerProblem, ...]:
    """Return the errors, first those with advice, which often mends the others too."""
    advised = dict[str, CompilerProblem]()
    others = []
    for error in errors:
        if advice := _advise(error, sources):
            advised.setdefault(advice, _locate(advice, error, sources))
        else:
            others.append(_locate(f"{dig(error, 'type')}: {dig(error, 'message')}", error, sources))
    return (*advised.values(), *others)


def read_warnings(answer: object, sources: SourceSet) -> tuple[CompilerProblem, ...]:
    """Return the warnings about the user's own files."""
    warnings = [
        _locate(str(dig(warning, "message")), warning, sources)
        for warning in get_list(answer, "errors")
        if dig(warning, "severity") == "warning"
        and dig(warning, "errorCode") not in _UNHELPFUL
        and sources.is_own(str(dig(warning, "sourceLocation", "file")))
    ]
    return tuple(sorted(warnings, key=lambda warning: (warning.file, warning.line or 0)))


def _locate(text: str, error: object, sources: SourceSet) -> CompilerProblem:
    location = get_table(error, "sourceLocation")
    file = location.get("file", "")
    start = location.get("start", -1)
    if file not in sources.get_texts() or start < 0:
        return CompilerProblem(text)
    before = sources.get_texts()[file].encode()[:start]
    return sources.locate_problem(text, file, len(before.decode(errors="ignore")))


def _advise(error: object, sources: SourceSet) -> str:
    locations = [get_table(error, "sourceLocation"), *map(get_table, get_list(error, "secondarySourceLocations"))]
    source = sources.get_texts().get(locations[0].get("file", ""), "").encode()
    start = locations[0].get("start", 0)
    marked = source[start : locations[0].get("end", 0)].partition(b"{")[0].decode(errors="ignore")
    if marked.startswith("override"):  # the function's name comes before it
        marked = source[:start].rpartition(b"function")[2].decode(errors="ignore")
    files = [str(location.get("file")) for location in locations]
    is_ownable = marked == "Ownable()" or any(file.endswith("access/Ownable.sol") for file in files)
    return openzeppelin.advise(sources.package, marked, is_ownable and dig(error, "errorCode") in _BASE_ARGUMENTS)
