"""The hints of a step. The last one is a recipe, derived from the solution so that it can't be wrong.

Hints are free. So where a step has a point, the recipe leaves out the values: only “Show me” gives them away.
"""

from collections.abc import Iterator

from app.course.forms import is_offered
from app.course.lesson import Values
from app.course.progress import PRESS, Progress
from app.course.wording import fill_controls
from chain.simulation.world import World
from chain.units import TimeUs


def _names_values(progress: Progress) -> bool:
    return progress.lesson.kind == "lesson" and (progress.step.practice or not progress.records_answers)


def count_hints(progress: Progress) -> int:
    """Return how many hints the current step has. On a page or a figure, a recipe without values would say nothing."""
    step = progress.step
    if progress.lesson.is_exam:
        return 0
    if progress.reader.is_on_page or step.figure:
        return len(step.hints) + (_names_values(progress) and is_offered(step) and bool(step.solution))
    return len(step.hints) + bool(step.button)


def build_hint(progress: Progress, index: int, world: World, at_us: TimeUs) -> str:
    """Return a hint of the current step."""
    step = progress.step
    if index < len(step.hints):
        return step.hints[index]
    sentences = [] if progress.reader.is_on_page or step.figure else [fill_controls("Press {go.answer}."), step.keys]
    if _names_values(progress):
        sentences += iter_entries(progress, progress.fill_templates(step.solution, world, at_us))
    elif step.solution:
        sentences.append("What to enter there is up to you.")
    return " ".join(filter(None, sentences))


def iter_entries(progress: Progress, values: Values) -> Iterator[str]:
    """Yield the sentences that say how to enter values in the current step's form or playground."""
    confirmation = () if progress.reader.is_on_page else ("Press Enter.",)
    for field in progress.step.input:
        if progress.step.figure:
            if field.key in values:
                yield f"{field.label}: “{field.get_label(values[field.key])}”."
        elif field.choices:
            yield f"Choose “{field.get_label(values[field.key])}”."
        else:
            yield f"Type “{values[field.key]}”."
            yield from confirmation
    playground = progress.playground
    if playground is None or not progress.step.is_puzzle:
        return
    for box in playground.boxes:
        if box.key in values:
            yield f"Set “{box.label}” to “{values[box.key]}”."
    if PRESS in values:
        yield f"Press “{dict(playground.buttons)[values[PRESS]]}”."
    yield from confirmation
