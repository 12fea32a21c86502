"""What can be entered through a step's figures. They are pure functions of the entries, so no engine runs."""

import heapq
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from itertools import count, takewhile
from typing import Final, NamedTuple

from app.course.driver import LessonRun
from app.course.gestures import build_moment, commits, list_figures, list_untouched, needs_gesture
from app.course.lesson import Step, StepInput, Values
from app.figures.model import COMMIT, Control, Drag, Entries, Figure, Type
from chain.errors import ChainroomError

MAX_SEARCHED: Final = 3000
"""Figures that are computed in the search for a route."""
MAX_EXPLORED: Final = 400
"""Figures that are computed to list what can be entered."""
SHORT_SCALE: Final = 16
"""A scale with up to this many values is tried at all of them."""
SAMPLES: Final = 7
"""Values of a longer scale that are tried, evenly spread from end to end."""
ODD_TEXT: Final = "[/b] Zoë <i>"
"""What is typed into every text field."""
Signature = tuple[tuple[str, ...], tuple[object, ...]]
"""The entries of a step's inputs, and what its controls offer."""


class NoRoute(ChainroomError):
    """Some values can't be entered on a step's figures."""


class Gesture(NamedTuple):
    """The use of a control, or of the button ``COMMIT``."""

    control: str
    value: str = ""


class Exploration(NamedTuple):
    """The entries that can be committed."""

    commitments: list[Values]
    is_whole: bool
    """Whether the search has ended by itself. Long scales and texts are always sampled."""
    is_sampled: bool
    """Whether a figure has such a control."""


def find_route(run: LessonRun, values: Values) -> list[Gesture]:
    """Return gestures that enter an author's values and commit them; without typing, if possible. Raises NoRoute."""
    step = run.progress.step
    target = _get_inputs(step, run.progress.fill_values(values, run.world, run.session.now_us))
    route = _search(run, target, may_type=False) or _search(run, target, may_type=True)
    if not route:
        entries = ", ".join(f"{key} = “{entry}”" for key, entry in target.items())
        raise NoRoute(f"the figure of step {run.progress.number} has no controls that enter and commit {entries}")
    return route


def _search(run: LessonRun, target: Values, *, may_type: bool) -> list[Gesture]:
    """Go on from whichever entries are nearest to the target."""
    step = run.progress.step
    order = count()
    frontier: list[tuple[float, int, int, Entries, list[Gesture]]] = [
        (0, 0, next(order), build_moment(run).entries, [])
    ]
    seen: set[Signature] = set()
    while frontier and len(seen) < MAX_SEARCHED:
        *_, entries, route = heapq.heappop(frontier)
        figures = list_figures(run, entries)
        if _has_button(figures) and _get_inputs(step, entries) == target and (route or not needs_gesture(run)):
            used = {gesture.control for gesture in route}
            left = (Gesture(drag.id, str(drag.value)) for drag in list_untouched(run, figures) if drag.id not in used)
            return [*route, *left, Gesture(COMMIT)]
        signature = _sign(step, entries, figures)
        if signature in seen:
            continue
        seen.add(signature)
        for control, value, changed in _iter_moves(figures, entries, target):
            longer = [*route, Gesture(control.id, value)]
            if commits(control):
                if _get_inputs(step, changed) == target:
                    return longer
            elif may_type or not isinstance(control, Type):
                distance = sum(_measure_distance(field, changed, target) for field in step.input)
                heapq.heappush(frontier, (distance, len(longer), next(order), changed, longer))
    return []


def _measure_distance(field: StepInput, entries: Entries, target: Values) -> float:
    entry = entries.get(field.key, "")
    wanted = target[field.key]
    if field.takes_several or field.letters:  # a text may be built word by word
        pairs = zip(entry.split(), wanted.split(), strict=False)
        shared = sum(1 for _ in takewhile(lambda pair: pair[0] == pair[1], pairs))
        return len(entry.split()) + len(wanted.split()) - 2 * shared
    if entry.isdecimal() and wanted.isdecimal():
        gap = abs(int(entry) - int(wanted))
        return gap / (gap + 1)
    return entry != wanted


def explore(run: LessonRun) -> Exploration:
    """Return all that the controls let a learner commit: on long scales, the ends, a sample and the solution's area."""
    step = run.progress.step
    solution = run.progress.fill_values(step.solution, run.world, run.session.now_us)
    commitments: list[Values] = []
    frontier = deque([build_moment(run).entries])
    queued: set[tuple[object, ...]] = set()
    seen: set[Signature] = set()
    is_sampled = False
    while frontier and len(seen) < MAX_EXPLORED:
        entries = frontier.popleft()
        figures = list_figures(run, entries)
        signature = _sign(step, entries, figures)
        if signature in seen:
            continue
        seen.add(signature)
        committed = [entries] if _has_button(figures) else []
        for control, _, changed in _iter_moves(figures, entries, solution):
            is_sampled |= _is_sampled(control)
            if commits(control):
                committed.append(changed)
            elif (move := (control.id, *_get_inputs(step, changed).items(), *signature[1])) not in queued:
                queued.add(move)
                frontier.append(changed)
        for inputs in (_get_inputs(step, entered) for entered in committed if step.is_complete(entered)):
            if inputs not in commitments:
                commitments.append(inputs)
    return Exploration(commitments, is_whole=not frontier, is_sampled=is_sampled)


def _has_button(figures: list[Figure]) -> bool:
    return all(figure.has_button for figure in figures)


def _get_inputs(step: Step, entries: Entries) -> Values:
    inputs = {field.key: entries.get(field.key, "") for field in step.input}
    return step.parse_entries(inputs) if step.is_complete(inputs) else inputs


def _sign(step: Step, entries: Entries, figures: list[Figure]) -> Signature:
    """Return what tells two states apart. Entries that only decorate, such as a list of earlier tries, don't."""
    keys = {field.key for field in step.input}
    controls = [control for figure in figures for control in figure.controls]
    offers = [(control.id, *(item for item in control.sets.items() if item[0] in keys)) for control in controls]
    scales = [(control.id, control.stops) for control in controls if isinstance(control, Drag)]
    return tuple(_get_inputs(step, entries).values()), (*offers, *scales, _has_button(figures))


def _iter_moves(figures: list[Figure], entries: Entries, aim: Values) -> Iterator[tuple[Control, str, Entries]]:
    """Yield each control with values that are worth trying, and the entries that result."""
    for figure in figures:
        for control in figure.controls:
            for value in _list_values(control, aim):
                yield control, value, entries | control.apply(value)


def _is_sampled(control: Control) -> bool:
    """Return whether a control has too many values to try them all."""
    if isinstance(control, Drag):
        return control.most - control.least + 1 > SHORT_SCALE
    return isinstance(control, Type)


def _list_values(control: Control, aim: Values) -> list[str]:
    if isinstance(control, Type):
        return [*dict.fromkeys((aim.get(control.key, ""), "", ODD_TEXT))]
    if not isinstance(control, Drag):
        return [""]
    scale = range(control.least, control.most + 1)
    if not _is_sampled(control):
        return [*map(str, scale)]
    values = [scale[(len(scale) - 1) * sample // (SAMPLES - 1)] for sample in range(SAMPLES)]
    with suppress(ValueError):
        wanted = aim.get(control.key, "")
        aimed = control.stops.index(wanted) if control.stops else int(wanted)
        values += [aimed - 1, aimed, aimed + 1]
    return [str(value) for value in sorted(set(values)) if value in scale]
