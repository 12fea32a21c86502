"""The narrow column of a lesson beside the live view. It is built from the run and its bookmarks alone."""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

from textual.content import Content
from textual.style import Style
from textual.widgets import Button

from app.base.background import IS_POSSIBLE
from app.base.commands import get_command, get_key
from app.base.text import clean_lines
from app.course.catalogue import get_teaser
from app.course.editions.answers import find_way
from app.course.glossary import find_terms
from app.course.lesson import Lesson, Step
from app.course.runs import get_save_name, get_student
from app.course.view import RECORDED, ResultView, StepView, describe_step, describe_summary, find_rule
from app.run.session import Asked, Session
from app.terminal.course.attempt import Attempt, find_class_lesson, get_attempt
from app.terminal.shell.accessibility import takes_letters
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import Program
from app.terminal.views.explorer.tampering import TamperPage
from app.terminal.widgets.buttons import write_label
from app.terminal.widgets.keys import build_key_link

COLUMNS: Final = 24
"""Width of the column, in cells."""
LESSON, ANSWER, OWN, PAUSE = (get_key(get_command(name)) for name in ("go.lesson", "go.answer", "run.own", "run.pause"))
OFFER: Final = "$accent"
"""The style of lines that begin with a key."""
BUTTON: Final = "bold reverse $primary"
"""The style of the one such line that leads on."""
PROSE: Final = ""
"""The style of explanations, in which the terms of the glossary are links."""
Part = tuple[str, str]
"""A paragraph of the column and its style."""


def build_column(app: Program) -> Content | None:
    """Return the column's content: the teacher's question or the lesson, if there is one.

    If the window is too low, paragraphs are left out from the top.
    """
    session = app.run_shown
    attempt = get_attempt(session)
    asked = session.asked
    if asked is not None and (attempt is None or not asked.is_answered or asked.right is not None):
        return _join(_build_question(asked))
    if attempt is None:
        return _build_class_note(app)
    if attempt.is_closed or attempt.has_screen:
        return None
    lesson = attempt.lesson
    reached = sum(record.time_us <= session.cursor_us for record in attempt.progress.reached)
    optional: list[Part] = [(lesson.title, "bold $primary")]
    if reached:
        optional.append(_describe_reached(attempt, reached - 1))
    needed: list[Part]
    if lesson.is_task and attempt.is_withheld(0):
        optional = [optional[0], (lesson.step[0].task, "bold")]
        needed = [(RECORDED, "bold")]
    elif waits_on_outcome(app, attempt):
        needed = [optional.pop(), _build_button("Continue")]
    elif reached == len(lesson.step):
        needed = _build_ending(session, attempt, app.saves.directory)
    elif attempt.stage in ("story", "rule"):
        optional.append((get_teaser(lesson), PROSE))
        needed = [(find_rule(attempt), PROSE), _build_button("Begin")]
    elif attempt.stage != "guess" or lesson.question is None:
        text, *needed = _build_step(app, attempt, reached)
        optional.append(text)
    elif lesson.step[0].button:
        needed = [(get_teaser(lesson), PROSE), (lesson.question.ask, "bold"), _build_button("Make a guess")]
    else:
        needed = [(get_teaser(lesson), PROSE), (lesson.question.ask, PROSE), (f"{LESSON}  make a guess", OFFER)]
    if takes_enter(app, attempt):
        needed = [*map(_mark_enter, needed)]
    return _fit(optional, needed, app.size.height)


def _build_class_note(app: Program) -> Content | None:
    """Name a lesson in which each student acts, and tell its teacher where to lead it."""
    session = app.run_shown
    lesson = find_class_lesson(session)
    if lesson is None:
        return None
    title = (lesson.title, "bold $primary")
    if session.replay is not None or session.is_copy:
        return _join([title, ("This run belongs to a class, where each student does the lesson's steps.", PROSE)])
    return _join(
        [
            title,
            (
                "Your class is taking this lesson, and each student does the steps. Lead it from the teacher's page.",
                PROSE,
            ),
            (f"To get the link, press {describe_way(app, 'run.serve')}.", "bold"),
            (f"{OWN}  leave the lesson", OFFER),
        ]
    )


def _describe_reached(attempt: Attempt, index: int) -> Part:
    if attempt.is_withheld(index):
        return RECORDED, "bold"
    return f"✓ {attempt.progress.reached[index].text}", "$success"


def takes_enter(app: Program, attempt: Attempt) -> bool:
    """Return whether enter presses the column's button, because nothing else can be meant."""
    session = attempt.session
    progress = attempt.progress
    if attempt.is_browsing or attempt.is_closed or attempt.has_screen or session.is_copy or not session.is_live:
        return False
    if app.screen is not app.screen_stack[0] or takes_letters(app.focused) or isinstance(app.focused, Button):
        return False
    if progress.is_done or attempt.stage == "guess":
        return bool(attempt.lesson.step[0].button)
    is_at_work = progress.step.is_manual and attempt.opened_step == progress.number and not progress.setback
    return bool(progress.step.button) and not is_at_work


def _mark_enter(part: Part) -> Part:
    text, style = part
    has_room = style == BUTTON and text.endswith("   ")
    return (f"{text[:-2]}↵ ", style) if has_room else part


def build_reminder(session: Session) -> Content | None:
    """Return the line that leads from the program's views back to a lesson that has a screen of its own."""
    attempt = get_attempt(session)
    if attempt is None or not attempt.has_screen:
        return None
    label = write_label("Back to the lesson", LESSON)
    line = Content.assemble((f"{label} ", BUTTON), " · ", (attempt.lesson.title, "bold"))
    return line.stylize(Style.from_meta({"@click": "app.page('course.lesson:ask_lesson')"}))


def waits_on_outcome(app: Program, attempt: Attempt) -> bool:
    """Return whether the column shows only what has just happened, because the next step has no room below it."""
    progress = attempt.progress
    reached = len(progress.reached)
    if attempt.stage != "reached" or not attempt.session.is_live:
        return False
    if attempt.is_on_figures and (progress.is_done or progress.step.figure):
        return True
    if (
        progress.is_done
        or not progress.step.button
        or progress.attempt
        or progress.setback
        or progress.reader.is_in_class
    ):
        return False
    outcome = _describe_reached(attempt, reached - 1)
    return _join([outcome, *_build_step(app, attempt, reached)]).get_height({}, COLUMNS) > app.size.height


def _fit(optional: list[Part], needed: list[Part], rows: int) -> Content:
    column = _join([*optional, *needed])
    if optional and column.get_height({}, COLUMNS) > rows:
        return _fit(optional[1:], needed, rows)
    return column


def _build_step(app: Program, attempt: Attempt, index: int) -> list[Part]:
    """Return a step's text, then its task or why it has failed, a hint, and the ways to go on."""
    session = app.run_shown
    lesson = attempt.lesson
    step = lesson.step[index]
    is_watched = bool(step.figure) and not attempt.progress.reader.is_in_class  # in a replay, or on a second screen
    view = StepView(step.text, step.task) if is_watched else describe_step(attempt, index)
    is_on_its_page = any(isinstance(screen, TamperPage) for screen in app.screen_stack)
    text = step.text if step.button or is_on_its_page else _describe_way(lesson, step)
    task = step.task
    if not step.button and step.goal.get("page", "tamper") != "tamper":
        task = f"Press {describe_way(app, 'go.playground')}. {task}"
    parts = [(text, PROSE), (task, "bold")]
    if view.setback:
        parts = [(task, "bold"), mark_setback(view)]
    if view.hints:
        hint = (f"Hint: {view.hints[-1]}", "$warning")
        parts = [parts[1], hint] if step.button else [*parts, hint]
    if step.practice and attempt.progress.has_points:
        parts.append(("Practice: no point", "$muted"))
    if session.is_live:
        parts += _build_offer(session, view, step)
    return [*parts, (f"{LESSON}  help · step {index + 1} of {len(lesson.step)}", OFFER)]


def list_outcome(view: StepView) -> list[Part]:
    """Return the answer to a step, and how it has ended, as far as the view has them."""
    parts = [(view.answer, "")] if view.answer else []
    if view.happened:
        parts.append((f"✓ {view.happened}", "$success"))
    if view.setback or view.objection:
        parts.append(mark_setback(view))
    return parts


def mark_setback(view: StepView) -> Part:
    """Return why an attempt hasn't completed a step. In play, that is no failure."""
    reason = view.setback or view.objection
    return (f"→ {reason}", "$accent") if view.is_play else (f"✗ {reason}", "$error")


def _build_button(label: str) -> Part:
    return write_label(label, ANSWER).ljust(COLUMNS), BUTTON


def _build_offer(session: Session, view: StepView, step: Step) -> list[Part]:
    """Return what leads on in a step: its button, or that only time is missing."""
    match view.lead:
        case "go_back":
            return [_build_button("Try again")]
        case "solution":
            return [_build_button("See the solution")]
        case "teacher":
            return [("◌ your teacher does this step", "$muted")]
        case "commit":
            return [_build_button(step.button) if step.button else (f"{ANSWER}  answer", OFFER)]
        case "wait" if session.is_playing:
            return [("◌ watch the network" if step.button else "◌ wait for the network", "$muted")]
        case "wait" if step.button:
            return [_build_button("Let the clock run")]
        case "wait":
            return [("◌ the clock is stopped" if session.send else f"◌ clock stopped: {PAUSE}", "$warning")]
    return []


def _describe_way(lesson: Lesson, step: Step) -> str:
    """Return a step's text. If it continues on a page that the student has left, say what led there instead."""
    location = step.goal.get("page"), step.goal.get("boxes")
    first = next(other for other in lesson.step if (other.goal.get("page"), other.goal.get("boxes")) == location)
    return step.text if first is step or location[0] != "tamper" else find_way(first.task)


def _build_question(asked: Asked) -> list[Part]:
    parts: list[Part] = [("Your teacher asks", "bold $primary"), (asked.ask, "")]
    parts += [(f"Your answer: {asked.answers[asked.own]}", "")] if asked.own is not None else []
    if asked.is_counted:
        parts.append(("Your vote is counted.", ""))
    if asked.right is None:
        return parts if asked.is_counted else [*parts, (f"{LESSON}  answer", OFFER)]
    right = [(f"✓ {asked.answers[asked.right]}", "$success"), (asked.reveal, "")]
    return [*parts, *(right if asked.right >= 0 else [])]


def _join(parts: Sequence[Part]) -> Content:
    """Return paragraphs with an empty line between them. Lines that begin with a key stay together."""
    column = Content()
    previous = PROSE
    for text, style in parts:
        if column:
            column += "\n" if previous == style == OFFER else "\n\n"
        column += _build_paragraph(text, style)
        previous = style
    return column


def _build_paragraph(text: str, style: str) -> Content:
    if style in (OFFER, BUTTON):
        key = ANSWER if style == BUTTON else text.partition(" ")[0]
        return build_key_link(text, key).stylize(style)
    return link_terms(text) if style == PROSE else Content.styled(clean_lines(text), style)


def link_terms(text: str) -> Content:
    """Return plain text in which a click on a term opens its entry in the glossary."""
    text = clean_lines(text)  # lessons come from other people
    content = Content(text)
    for start, end, term in find_terms(text):
        content = content.stylize(
            Style(underline=True) + Style.from_meta({"@click": f"app.glossary({term!r})"}), start, end
        )
    return content


def _build_ending(session: Session, attempt: Attempt, folder: Path) -> list[Part]:
    """Return the review question's button or the result, the ways to continue and, for homework, the file."""
    if session.send is not None:
        return [("All steps are done.", PROSE)]  # the teacher reveals the answer
    if not attempt.is_complete:
        return [("One question is left.", "bold"), _build_button("Answer it")]
    summary = describe_summary(attempt)
    if attempt.lesson.step[0].button or summary.guess is None:
        parts = [(summary.verdict, "bold"), _build_button("Read the summary")]
    else:
        parts = [(summary.verdict, "bold")] if attempt.progress.has_points else []
        parts += _build_reveal(summary.guess)
    parts += describe_hand_in(attempt, folder)
    return [*parts, (f"{LESSON}  next lesson", OFFER), (f"{OWN}  leave the lesson", OFFER)]


def _build_reveal(guess: ResultView) -> list[Part]:
    verdict = "That is right." if guess.own == guess.right else f"The answer: {guess.answers[guess.right]}."
    own = [] if guess.own is None else [(f"Your guess: {guess.answers[guess.own]}.", PROSE)]  # a moment has none
    return [*own, (f"{verdict} {guess.reveal}", PROSE)]


def describe_hand_in(attempt: Attempt, folder: Path) -> list[Part]:
    """Name the file to hand in, if this is homework and the file has been written."""
    session = attempt.session
    if not get_student(session.simulation):
        return []
    if not IS_POSSIBLE:  # the files of a browser tab are out of the student's reach
        return [("Press “Hand in” in the bar above.", "bold")]
    if not attempt.is_saved:
        return [("Not saved yet. Keep chainroom open while it retries.", "bold $error")]
    if attempt.lesson_set is not None:
        return [("Hand in all your lessons together from the lesson list.", "bold")]
    file = folder / f"{attempt.name or get_save_name(session.simulation)}.json"
    if not (attempt.name or file.exists()):  # a replay from somewhere else
        return []
    return [(f"Hand in this file: {str(file).replace(str(Path.home()), '~')}", "bold")]
