"""A contract's source, whose lines the learner adds, removes and moves, and then the tests of an auditor."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.subjects.code import _listing as listing
from app.course.subjects.code._draft import Draft
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.code import RUN, CodeFigure, Tab
from app.figures.model import COMMIT, Control, Drag, Pick, State
from app.run.contracts.arranged import Arrangement, read_arrangement
from app.views.contracts.call_figures import build_mark
from app.views.contracts.function_calls import Stop, name_call
from chain.errors import InvalidInput

FUNCTION: Final = "source-function"
"""The entry for the function that is shown."""
VIEW: Final = "source-test"
"""The entry for the test and the stop that are shown, after the edits that were tested."""


class Test(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One of the auditor's tests."""

    label: Annotated[str, Meta(min_length=1, max_length=16)]
    about: Annotated[str, Meta(min_length=1, max_length=80)]
    """What the auditor tries, as a sentence."""
    is_theft: bool = False
    """Whether it should fail."""


class Result(NamedTuple):
    """What a test has done."""

    has_worked: bool
    stops: list[Stop]


class Subject(BaseSubject, frozen=True):
    """A contract whose lines can be added, removed and moved, one function at a time. After the commit, it shows an
    auditor's tests of that source, each with its real calls.

    Tags: in an audit, the caption has the number of the shown `test=`, `theft` or `honest`, `worked` or `failed`, the
    shown `function=`, and `call-1-waits=` and so on with the functions that haven't returned. Lines have the tags of
    `calls`.
    """

    contract: str
    """One of `app/run/contracts/arranged`, with the edits that it begins with, as in `deploy`."""
    functions: Annotated[tuple[str, ...], Meta(min_length=1, max_length=3)]
    """The functions to show."""
    edits: str
    """An input whose choices are edits. Its `most` is the number of lines that may be changed."""
    auditor: str
    """A contract that the step calls once, and that runs each test as a call of itself."""
    tests: Annotated[tuple[Test, ...], Meta(min_length=1, max_length=5)]
    """In their order."""
    words: dict[str, str] = {}
    """What lines mean, by their source. It stands beside a line until the audit."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.edits

    def build(self, moment: Moment) -> CodeFigure:
        asked = moment.get_input(self.edits)
        given = read_arrangement(self.contract)
        given.edit(asked.choices)
        chosen = [word for word in moment.entries.get(self.edits, "").split() if word in asked.choices]
        draft = Draft(asked, given, given.edit(chosen))
        state = (self.contract, self.functions, self.auditor, self.tests, moment.probe.head.hash)
        results = [] if moment.is_open else moment.remember(state, partial(self._read_audit, moment, draft.present))
        return self._build_audit(moment, draft, results) if results else self._build_editor(moment, draft)

    def _build_editor(self, moment: Moment, draft: Draft) -> CodeFigure:
        function = moment.entries.get(FUNCTION, "")
        function = function if function in self.functions else self.functions[0]
        source = draft.present.list_lines()
        statements = listing.list_function([line.text for line in source], function)
        shown = [source[statement.number - 1] for statement in statements]
        notes = (draft.annotate(line, self.words.get(line.text.strip(), "")) for line in shown)
        lines = (
            replace(listing.build_line(function, statement, note), is_movable=bool(line.rows))
            for statement, line, note in zip(statements, shown, notes, strict=True)
        )
        passages = (draft.build_passage(line, row) for row, line in enumerate(shown) if line.edit and not line.rows)
        tabs = tuple(
            Tab(f"tab {name}", name if name == function else f"Show {name}", "plain", name == function)
            for name in self.functions
        )
        picks = (
            Pick(id=tab.id, label=f"Show {name}", sets={FUNCTION: name}, is_on=tab.is_shown)
            for name, tab in zip(self.functions, tabs, strict=True)
        )
        return CodeFigure(
            sentence=draft.describe() if moment.is_open else "This source is deployed, and then the auditor tries it.",
            controls=(*picks, *draft.iter_controls(shown)),
            focus=COMMIT,
            tabs=tabs,
            heading=listing.build_heading(draft.given.name),
            call=f"{len(draft.list_changed())} of {plural(draft.asked.most, 'change')}",
            lines=tuple(lines),
            passages=tuple(passages),
        )

    def _read_audit(self, moment: Moment, arrangement: Arrangement) -> list[Result]:
        audits = listing.list_own_calls(moment, listing.find_deployed(moment, self.auditor))
        if not audits:
            return []
        debugger = listing.trace(moment, audits[-1])
        calls = debugger.trace.calls
        source = arrangement.source.splitlines()
        lines = [line for function in self.functions for line in listing.list_function(source, function)]
        wanted = {(arrangement.name, function) for function in self.functions}
        results = []
        for test in (call for call in calls if call.parent == 0 and call.address == calls[0].address):
            inside = (call for call in calls if test.first_step <= call.first_step <= test.last_step)
            own = [call for call in inside if name_call(debugger, call) in wanted]
            results.append(Result(test.error is None, listing.list_stops(moment, debugger, own, lines)))
        if not (0 < len(results) <= len(self.tests) and all(result.stops for result in results)):
            raise InvalidInput("tests", len(self.tests), f"one for each test of {self.auditor}, of the shown functions")
        return results

    def _build_audit(self, moment: Moment, draft: Draft, results: list[Result]) -> CodeFigure:
        states: list[State] = ["pending"] * len(self.tests)
        for index, result in enumerate(results):
            states[index] = "broken" if result.has_worked == self.tests[index].is_theft else "holds"
        prefix = f"{VIEW} {draft.present.settings}"
        longest = max(reversed(range(len(results))), key=lambda index: len(results[index].stops))
        index = min(
            len(results) - 1, moment.read_number(prefix, states.index("broken") if "broken" in states else longest)
        )
        has_worked, stops = results[index]
        key = f"{prefix} {index}"
        deepest = max(range(len(stops)), key=lambda position: len(stops[position].waiting))
        position = min(len(stops) - 1, moment.read_number(key, deepest))
        stop = stops[position]
        names = {other.call: other.function for other in stops}
        tabs = tuple(Tab(f"test {at}", test.label, states[at], at == index) for at, test in enumerate(self.tests))
        controls: list[Control] = [
            Pick(id=tab.id, label=f"Show: {tab.label}", sets={prefix: str(at)}, is_on=tab.is_shown)
            for at, tab in enumerate(tabs[: len(results)])
        ]
        call = f"the end of call {stop.call + 1}" if stop.is_return else f"call {stop.call + 1}"
        if len(stops) > 1:
            controls.append(
                Drag(id=RUN, label="Call", key=key, value=position, least=0, most=len(stops) - 1, text=call)
            )
        statements = listing.list_function(draft.present.source.splitlines(), stop.function)
        return CodeFigure(
            sentence=_describe(self.tests[index], has_worked=has_worked),
            tags=(
                f"test={index + 1}",
                "theft" if self.tests[index].is_theft else "honest",
                "worked" if has_worked else "failed",
                f"function={stop.function}",
                *(f"call-{outer + 1}-waits={names[outer]}" for outer in stop.waiting),
            ),
            controls=tuple(controls),
            focus=RUN,
            tabs=tabs,
            heading=listing.build_heading(draft.given.name),
            call=call,
            lines=tuple(listing.iter_lines(stop.function, statements, stop)),
            waiting=tuple(f"{names[outer]}, call {outer + 1}: waits" for outer in stop.waiting),
            stops=tuple(map(build_mark, range(len(stops)), stops, strict=True)),
        )


def _describe(test: Test, *, has_worked: bool) -> str:
    if test.is_theft:
        return f"{test.about} {'The theft works.' if has_worked else 'That gains it nothing.'}"
    return f"{test.about} {'That works.' if has_worked else 'That fails.'}"
