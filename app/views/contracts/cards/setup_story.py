"""A setup in words: where it stands, and a line for each step."""

from typing import Final

from app.base.entities import Entity
from app.base.formatting import to_sentence
from app.base.models import NamedValue, Tone
from app.base.text import clean
from app.views.contracts.cards.model import Bar, Bars
from app.views.contracts.cards.progress import Progress, StepProgress, StepState, describe_break
from app.views.contracts.cards.setups import Setups
from app.views.contracts.reader import Story

_MARKS: Final[dict[StepState, tuple[str, Tone]]] = {
    "done": ("✔", "text"),
    "waiting": ("◌", "pending"),
    "unsent": ("○", "muted"),
    "broken": ("✖", "bad"),
}


def build_setup_story(setups: Setups, progress: Progress) -> Story:
    lines = (_build_line(number, step) for number, step in enumerate(progress.steps, 1))
    return Story(describe_setup(setups, progress), tuple(lines))


def draw_progress(progress: Progress) -> Bars:
    done_count = progress.count_steps("done")
    total = len(progress.steps)
    return Bars((Bar("in a block", f"{done_count} of {total}", done_count / total, "holds"),), line=1)


def describe_setup(setups: Setups, progress: Progress) -> str:
    card = progress.setup.card
    if progress.is_done:
        return f"Your node has the whole {card} in its blocks, but the main chain doesn't have it yet."
    position = f"step {progress.next_number} of {len(progress.steps)}"
    if setups.is_stopped(progress):
        return f"Setting up the {card} has stopped at {position}. {_explain_stop(setups, progress)}"
    has_begun = progress.count_steps("unsent") < len(progress.steps)
    if has_begun:
        return f"Setting up the {card}: {position} waits for a block."
    return f"Setting up the {card}: the coins for it are on their way."


def _explain_stop(setups: Setups, progress: Progress) -> str:
    if problem := setups.problems.get(progress.setup.card):
        return to_sentence(problem)
    view = progress.steps[progress.next_number - 1].view
    return "It has not been sent." if view is None else f"It {describe_break(view)}."


def _build_line(number: int, step: StepProgress) -> NamedValue:
    mark, tone = _MARKS[step.state]
    view = step.view
    return NamedValue(
        key=f"step-{number}",
        label=f"{mark} {number}",
        value=clean(step.step.words, 200),
        tone=tone,
        note="" if view is None or view.height is None else f"block #{view.height}",
        entity=None if view is None else Entity("transaction", view.id),
    )
