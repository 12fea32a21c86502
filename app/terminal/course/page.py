"""What the lesson's own screen shows at each stage, and what its button does."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from msgspec.structs import replace
from textual.content import Content

from app.base.text import clean
from app.course.gestures import commits, list_story_figures, press, use
from app.course.view import StepView, describe_step, describe_summary, find_rule
from app.figures.model import COMMIT, Control, Figure, Pick
from app.terminal.course.attempt import Attempt
from app.terminal.course.column import describe_hand_in, link_terms, list_outcome
from app.terminal.course.lesson import choose_lesson, leave_task
from app.terminal.course.questions import GUESS_NOTE, REVIEW_NOTE, build_story, build_summary
from app.terminal.figures.answers import build_answers
from app.terminal.figures.layout import Button
from app.terminal.shell.program import Program
from chain.errors import ChainroomError, describe_error
from chain.wording import end_sentence


@dataclass
class Page:
    """A stage of a lesson, as the terminal lays it out."""

    position: str
    """Where in the lesson it is: “step 2 of 3”."""
    lead: Sequence[Content] = ()
    """The paragraphs above the figure."""
    figures: Sequence[Figure] = ()
    room: Sequence[Sequence[Content]] = ()
    """Others that may take their place. Room is kept for them, so that the figure doesn't jump."""
    picture: Sequence[Figure] | None = None
    """That of a story, above its text."""
    reading: Content | None = None
    """A long text in place of a figure."""
    button: Button | None = None
    phase: str = ""
    """Changes within a position when the button does something else."""
    is_step: bool = False
    has_hints: bool = False
    press: Callable[[], object] = lambda: None
    use: Callable[[Control, str], object] = lambda *_: None
    """Takes a control of the figures, and its value."""

    @property
    def stakes(self) -> tuple[object, ...]:
        """What enter can do here that can't be taken back. When this changes, the learner needs a moment to see it."""
        committing = [control.id for figure in self.figures for control in figure.controls if commits(control)]
        return self.position, self.phase, committing, any(figure.focus == COMMIT for figure in self.figures)


def build_page(app: Program, attempt: Attempt) -> Page:
    """Return what a lesson with figures shows now."""
    lesson = attempt.lesson
    stage = attempt.stage
    if attempt.session.catch_up_us is not None:
        percent = int(100 * attempt.session.computed_share)
        return Page("", [Content.styled(f"◌ preparing the lesson … {percent} %", "$muted")])
    if stage == "story":
        return _build_story(attempt)
    if stage == "guess" and lesson.question is not None:
        idea = [] if lesson.story else [link_terms(lesson.idea), Content()]  # it is often the answer
        lead = [*idea, _style_task(lesson.question.ask)]
        answers = build_answers(lesson.question.answers, find_rule(attempt) or GUESS_NOTE)
        return Page("your guess", lead, [answers], use=lambda answer, _: attempt.guess(int(answer.id)))
    if stage == "rule":
        reading = Content(find_rule(attempt))
        return Page("points", [link_terms(lesson.idea)], reading=reading, button=Button("Begin"), press=attempt.go_on)
    if stage == "review" and lesson.review is not None:
        answers = build_answers(lesson.review.answers, REVIEW_NOTE)
        lead = [_style_task(lesson.review.ask)]
        return Page("one last question", lead, [answers], use=lambda answer, _: attempt.review(int(answer.id)))
    if stage == "summary":
        return _build_summary(app, attempt)
    try:
        return _build_step(app, attempt)
    except ChainroomError as error:
        problem = f"This step can't be drawn: {clean(describe_error(error), 300)}"
        problem = f"{end_sentence(problem)} Its author can test it with “lesson check”."
        return Page(f"step {attempt.seen + 1}", [Content.styled(problem, "$error")], phase="faulty")


def _build_story(attempt: Attempt) -> Page:
    assert attempt.lesson.story is not None
    story = build_story(attempt.lesson.story)
    page = Page("the story", picture=(), reading=story, button=Button("Start"), press=attempt.start)
    with suppress(ChainroomError):  # “lesson check” tells its author
        page.picture = list_story_figures(attempt)
    return page


def _style_task(task: str) -> Content:
    return link_terms(task).stylize("bold $primary")


def _build_summary(app: Program, attempt: Attempt) -> Page:
    summary = describe_summary(attempt)
    lead = [Content.styled(f"✓ {summary.verdict}", "bold $success")]
    if attempt.lesson.story:
        lead.append(link_terms(attempt.lesson.idea))
    lead += (Content.styled(*line) for line in describe_hand_in(attempt, app.saves.directory))
    reading = build_summary(summary)
    return Page("summary", lead, reading=reading, button=Button("Next lesson"), press=partial(choose_lesson, app))


def _build_step(app: Program, attempt: Attempt) -> Page:
    step = describe_step(attempt, attempt.seen)
    position = f"step {attempt.seen + 1} of {len(attempt.lesson.step)}"
    if step.occasion:
        position = f"{step.occasion} · {position}"
    is_task = attempt.lesson.is_task
    page = Page(
        "one try" if is_task else position, _build_lead(step), step.figures, is_step=True, use=partial(use, attempt)
    )
    page.room = [_build_task(step), [Content(" ".join(["✓", *["words"] * (step.outcome_letters // 6)]))]]
    page.has_hints = attempt.stage == "step" and not attempt.lesson.is_exam
    if step.lead == "commit" and not step.objection:
        if step.button:
            page.button = Button(step.button.label, step.button.is_ready, needs_gesture=step.needs_gesture)
        page.press = partial(press, attempt)
        return page
    if is_task and step.lead in ("go_on", "leave"):
        page.phase = "Go on"
        page.press = partial(leave_task, app, attempt)
    else:
        page.phase, page.press = _find_way_on(attempt, step)
    page.button = Button(page.phase)
    page.figures = [*map(_lead_to_button, step.figures)]
    return page


def _build_lead(step: StepView) -> list[Content]:
    """Return the text and the task, or in their place the outcome. A hint takes the place of the text."""
    hints = [Content.assemble(("Hint: ", "bold $accent"), link_terms(hint)) for hint in step.hints[-1:]]
    outcome = [link_terms(text).stylize(f"bold {style}") for text, style in list_outcome(step)]
    if step.answer:
        return [*_build_task(step), *outcome]
    return outcome or ([_style_task(step.task), *hints] if hints else _build_task(step))


def _build_task(step: StepView) -> list[Content]:
    return [link_terms(step.text), _style_task(step.task)] if step.text else [_style_task(step.task)]


def _find_way_on(attempt: Attempt, step: StepView) -> tuple[str, Callable[[], object]]:
    """Return the label and the action of the button once the entries are committed."""
    if step.lead == "go_on":
        return "Next", attempt.go_on
    if step.lead == "solution":
        return "See the solution", attempt.show
    if step.setback or step.objection:
        return "Go back in time" if step.setback else "Try again", attempt.return_to_task
    if attempt.session.is_playing:
        return "Faster", attempt.hurry
    return "Let the clock run", partial(setattr, attempt.session, "is_playing", True)


def _lead_to_button(figure: Figure) -> Figure:
    """Return a figure on which enter presses the button, as it does on a scale or in a text."""
    control = figure.find_control(figure.focus)
    return replace(figure, focus=COMMIT) if control is None or isinstance(control, Pick) else figure
