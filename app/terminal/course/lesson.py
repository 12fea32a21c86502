"""What the keys of a lesson do: its button, its menu of help, the teacher's notes, and choosing another lesson."""

from functools import partial
from typing import Final

from app.base.commands import name_key
from app.base.models import Choice
from app.course.catalogue import find_lesson, get_teaser, list_headings
from app.course.editions.answers import find_question
from app.course.glossary import find_entries, find_terms
from app.course.hints import count_hints, iter_entries
from app.course.history import find_furthest, gather_attempt, get_full_name, read_attempts, read_history
from app.course.lesson import Lesson, format_notes
from app.course.records import compute_independence
from app.course.runs import build_start, get_lesson_name, get_student, roll_seed
from app.course.sets import EXAM_RULE, build_set, list_results
from app.course.syllabus import choose_next, list_exams
from app.course.view import describe_step, describe_summary, find_price, find_rule
from app.run.lesson_records import REPLY
from app.run.saves.starting import LIVE, Source
from app.run.session import Answer
from app.terminal.course.answering import commit, open_playground
from app.terminal.course.attempt import Attempt, driving, get_attempt
from app.terminal.course.column import waits_on_outcome
from app.terminal.course.course_map import CourseMap, UnitDialog, list_units
from app.terminal.course.questions import (
    REVIEW_NOTE,
    GuessDialog,
    ScrollingText,
    SummaryDialog,
    build_step_form,
    build_story,
)
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog, TextDialog
from app.terminal.shell.forms import Dialog, Form
from app.terminal.shell.program import Program
from app.terminal.widgets.workers import start_worker
from chain.units import SECOND

JUST_BEGUN_US: Final = 5 * SECOND
"""Within this time after a step began, "Undo" returns to the previous one."""
ONLY_WATCHING: Final = "This terminal is view-only. Use the other terminal to continue."
SET_LIST: Final = "course.set_list"
STORY: Final = Choice("story", "The story", "Read the lesson's introduction again.")
OTHERS: Final = (
    Choice("close", "Close the lesson", "Return to your own network."),
    Choice("stay", "Stay in its network", "Hide the lesson and look around."),
    Choice("notes", "Notes for the teacher", "The notes reveal the answers."),
)


def ask_lesson(app: Program) -> None:
    """Ask for an answer to the teacher or a missing guess, offer help with the current step, or list the lessons."""
    session = app.run_shown
    attempt = get_attempt(session)
    asked = session.asked
    if asked is not None and asked.right is None and not asked.is_counted and (attempt is None or asked.own is None):

        def send(index: int | None) -> None:
            if index is not None and session.send is not None:
                session.send(Answer(index, asked.ask))

        app.push_screen(GuessDialog(asked), send)
    elif attempt is not None and attempt.has_screen and not app.is_in_lesson:
        _return_to_screen(app, attempt)
    elif attempt is not None and attempt.has_screen and session.is_copy:
        app.show_notice(ONLY_WATCHING)
    elif attempt is None or attempt.progress.is_done or attempt.is_closed or attempt.lesson.is_task:
        choose_lesson(app)
    elif attempt.stage == "guess":
        _ask_guess(app, attempt)
    elif attempt.stage in ("story", "rule"):
        choose_lesson(app)
    else:
        _offer_help(app, attempt)


def _return_to_screen(app: Program, attempt: Attempt) -> None:
    attempt.is_screen_due = True
    app.arrange_lesson()


def _ask_guess(app: Program, attempt: Attempt) -> None:
    def note(index: int | None) -> None:
        if index is not None:
            attempt.guess(index)
            app.show()

    if attempt.has_screen:  # the question is already on it
        choose_lesson(app)
    else:
        assert attempt.lesson.question is not None
        app.push_screen(GuessDialog(attempt.lesson.question, note=find_rule(attempt)), note)


# The button ------------------------------------------------------------------------------------------------------


async def press_button(app: Program) -> None:
    """Do what leads on in the lesson: ask a question, or open or start the current step."""
    session = app.run_shown
    attempt = get_attempt(session)
    if attempt is None or attempt.is_closed or (session.asked is not None and not session.asked.is_answered):
        ask_lesson(app)
    elif attempt.has_screen:
        _return_to_screen(app, attempt)
    elif attempt.is_task_over:
        choose_lesson(app)
    elif attempt.stage == "story":
        attempt.start()
    elif attempt.stage == "rule" or waits_on_outcome(app, attempt):
        attempt.go_on()
        app.arrange_lesson()
    elif attempt.progress.is_done and not attempt.progress.reader.is_in_class:
        _conclude(app, attempt)
    elif attempt.progress.is_done or attempt.stage == "guess":
        ask_lesson(app)
    elif session.replay is not None:
        app.show_notice("This is a replay. Create a branch to continue the lesson yourself.")
    elif session.is_copy and session.send is None:
        app.show_notice(ONLY_WATCHING)
    elif describe_step(attempt, len(attempt.progress.reached)).lead == "teacher":
        app.show_notice("Your teacher will do this step.")
    elif attempt.awaits_solution:
        _show_solution(app, attempt)
    else:
        session.go_live()
        await _open_step(app, attempt)


async def _open_step(app: Program, attempt: Attempt) -> None:
    progress = attempt.progress
    if progress.setback:
        with driving(app, attempt):
            attempt.go_back()
    step = progress.step
    number = attempt.opened_step = progress.number
    is_started = progress.attempt is not None
    if step.opens and not (is_started and step.is_manual and not attempt.session.is_playing):
        await app.run_command(step.opens)
    if progress.number != number:
        return
    submit = partial(commit, app, number)
    if progress.playground is not None and step.button:
        open_playground(app)
    elif step.goal["is"] == "answer":
        app.push_screen(NameDialog("Your answer", find_question(step.task), "", lambda reply: submit({REPLY: reply})))
    elif not step.button:
        ask_lesson(app)
    elif is_started:
        attempt.session.is_playing = True
    elif step.input:
        app.push_screen(Dialog(build_step_form(describe_step(attempt, number - 1), submit, {})))
    elif step.do or step.speed or not step.show:
        submit({})


def _conclude(app: Program, attempt: Attempt) -> None:
    """Ask the review question if it is open, then show the summary."""
    review = attempt.lesson.review

    def note(index: int | None) -> None:
        if index is not None:
            with driving(app, attempt):
                attempt.review(index)
            _conclude(app, attempt)

    if review is not None and not attempt.is_complete:
        assert attempt.lesson.question is not None
        app.push_screen(GuessDialog(review, "What follows from this?", REVIEW_NOTE), note)
    else:
        summary = SummaryDialog(attempt.lesson.title, describe_summary(attempt))
        app.push_screen(summary, lambda goes_on: choose_lesson(app) if goes_on else None)


# Help ------------------------------------------------------------------------------------------------------------


def _offer_help(app: Program, attempt: Attempt) -> None:
    step = attempt.progress.step
    read = len(attempt.hints)
    hints = count_hints(attempt.progress)
    is_open = attempt.stage == "step" or not attempt.has_screen  # the column shows the next step below an outcome
    choices = [
        Choice("hint", "Hint", f"{read} of {hints} read" if hints else "There is none.", is_open and read < hints),
        Choice("ask", "Show me", "Watch how this step is done.", is_open and attempt.can_show),
        Choice(
            "undo", "Undo", "Go back to the start of this step, or to the previous one.", not attempt.lesson.is_exam
        ),
        Choice("list", "Another lesson", "Your progress is saved."),
        *_list_others(app),
    ]
    if attempt.lesson.story is not None and not attempt.lesson.is_exam:
        choices.insert(3, STORY)
    if step.goal["is"] == "answer":
        choices.insert(0, Choice("answer", "Answer", "Type the number or word that you found."))
    if terms := find_terms(f"{step.text} {step.task}"):
        choices.append(Choice("", "Terms in this step"))
    for _, _, term in terms:
        entry = find_entries(term)[0]
        choices.append(Choice(f"term/{term}", entry.term, entry.meaning))
    dialog = ChoiceDialog(attempt.lesson.title, choices, lead=find_rule(attempt))
    app.push_screen(dialog, partial(_help, app, attempt, attempt.progress.number))


def _help(app: Program, attempt: Attempt, number: int, key: str | None) -> None:
    kind, _, term = (key or "").partition("/")
    if kind in ("hint", "answer", "ask", "show") and attempt.progress.number != number:
        app.show_notice("You have just completed that step.")
    elif kind == "hint":
        _read_hint(app, attempt)
    elif kind == "answer":
        app.start(press_button, app)
    elif kind == "ask":
        app.call_later(_confirm_solution, app, attempt)
    elif kind == "show":
        app.start(_show_solution, app, attempt)
    elif kind == "undo":
        _undo(app, attempt)
    elif kind == "list":
        choose_lesson(app)
    elif kind == "term":
        app.action_glossary(term)
    elif kind:
        _do_other(app, attempt, kind)
    app.call_later(app.arrange_lesson)
    app.show()


def _read_hint(app: Program, attempt: Attempt) -> None:
    attempt.hint()
    if attempt.has_screen:  # there, a failure takes the place of task and hint
        with driving(app, attempt):
            attempt.return_to_task()


def _confirm_solution(app: Program, attempt: Attempt) -> None:
    choices = [Choice("keep", "Keep trying"), Choice("show", "Show the solution")]
    dialog = ChoiceDialog("Show the solution?", choices, lead=find_price(attempt))
    number = attempt.progress.number
    app.push_screen(dialog, lambda key: _help(app, attempt, number, key) if key == "show" else None)


def _show_solution(app: Program, attempt: Attempt) -> None:
    session = attempt.session
    session.go_live()
    progress = attempt.progress
    if progress.step.solution:
        values = progress.fill_templates(progress.step.solution, attempt.world, session.now_us)
        app.show_notice(f"The solution: {' '.join(iter_entries(progress, values))}")
    elif progress.is_asked:
        app.show_notice(f"The answer is {progress.build_solution(attempt.world, session.now_us).get(REPLY)}")
    with driving(app, attempt):
        attempt.show()


def _undo(app: Program, attempt: Attempt) -> None:
    session = attempt.session
    progress = attempt.progress
    is_own = session.replay is None and not progress.reader.is_in_class
    if is_own and not progress.is_done and progress.step.button and attempt.has_acted:
        with driving(app, attempt):
            attempt.go_back()
    elif attempt.has_screen and attempt.stage == "step" and (attempt.entries or not progress.reached):
        attempt.entries = {}
        attempt.await_gesture()
        attempt.return_to_task()
    elif progress.reached and progress.reached[-1].fields:
        with driving(app, attempt):
            attempt.take_back_answer()
    else:
        begins = [progress.begin_us, *(record.time_us for record in progress.reached)]
        if progress.reached and (progress.is_done or progress.step.button):
            begins.pop()  # the clock may have run on after the previous step
        session.seek(max((begin for begin in begins if begin < session.cursor_us - JUST_BEGUN_US), default=begins[0]))
        session.is_playing = False
        start_worker(app, app.branch, exclusive=True, group="open")


# All lessons -----------------------------------------------------------------------------------------------------


def choose_lesson(app: Program) -> None:
    """Show the list that the present lesson is in, or else the map of the course."""
    attempt = get_attempt(app.run_shown)
    if attempt is None or attempt.lesson_set is None or attempt.is_closed:
        show_course(app)
    else:
        app.action_page(f"{SET_LIST}:show_set", attempt.lesson_set, get_student(attempt.session.simulation))


def leave_task(app: Program, attempt: Attempt) -> None:
    """Go on from a task of an exam that is over."""
    student = get_student(attempt.session.simulation)
    app.action_page(f"{SET_LIST}:go_on_in_exam", attempt.lesson_set, student, attempt.lesson.exam_name)


def show_course(app: Program) -> None:
    """Show the map of the course, beginning with the next lesson, and open the selected one."""
    problems: list[str] = []
    lessons = {lesson.name: lesson for lesson in list_headings(problems.append)}
    attempt = get_attempt(app.run_shown)
    attempts = read_attempts(app.saves)
    finished, begun = read_history(attempts)
    results = list_results(attempts)
    exams = list_exams()
    present = attempt.lesson.exam_name or attempt.lesson.name if attempt is not None else ""
    if attempt is not None and attempt.progress.is_done and not attempt.lesson.is_task:
        finished.setdefault(present, compute_independence(attempt.records))
    waiting = choose_next([*lessons], {*finished, *results}, present)
    verb = "Next" if finished or present else "Start"
    if waiting in exams:
        first = Choice(f"next/{waiting}", f"{verb}: {exams[waiting].title}", detail=EXAM_RULE)
    else:
        first = Choice(f"next/{waiting}", f"{verb}: {lessons[waiting].title}", detail=get_teaser(lessons[waiting]))
    if attempt is not None and attempt.is_closed:
        first = Choice("open", f"Continue: {attempt.lesson.title}", "Show it again.")
    elif begun is not None and begun.lesson in lessons and begun.lesson != present:
        title = lessons[begun.lesson].title
        first = Choice(f"save/{begun.lesson}", f"Continue: {title}", f"From step {begun.steps + 1}.")
    others: tuple[Choice, ...] = ()
    if attempt is not None and not attempt.is_closed:
        has_story = attempt.lesson.story is not None and not attempt.lesson.is_exam and attempt.stage != "story"
        others = (STORY, *_list_others(app)) if has_story else _list_others(app)

    def open_named(name: str | None) -> None:
        if name is None:
            show_course(app)
        elif name in exams:
            app.action_page(f"{SET_LIST}:show_set", build_set([name]), "")
        else:
            open_listed(app, name)

    def choose(key: str | None) -> None:
        kind, _, name = (key or "").partition("/")
        if kind == "next":
            open_named(name)
        elif kind == "unit":
            app.push_screen(UnitDialog(list_units()[int(name)], lessons, finished, results), open_named)
        elif kind == "save" and begun is not None:
            app.attempt(lambda: continue_lesson(app, find_lesson(name), begun.student))
        elif attempt is not None:
            _do_other(app, attempt, kind)

    app.push_screen(CourseMap(first, others, [*lessons.values()], finished, results), choose)
    if problems:
        app.show_notice("\n".join(problems), "warning")


def _list_others(app: Program) -> tuple[Choice, ...]:
    """A terminal that follows another program has no network of its own to return to."""
    return tuple(choice for choice in OTHERS if choice.key != "close" or app.is_visiting)


def _do_other(app: Program, attempt: Attempt, key: str) -> None:
    """Leave the lesson, hide it, show it again, or show its notes or its story."""
    if key == "close":
        app.action_page("shell.own_run:open_own")
    elif key in ("stay", "open"):
        attempt.is_closed = key != "open"
    elif key == "notes":
        show_notes(app)
    elif key == "story" and attempt.lesson.story is not None:
        app.push_screen(Dialog(Form(attempt.lesson.title, "", [ScrollingText(build_story(attempt.lesson.story))])))
    app.call_later(app.arrange_lesson)
    app.show()


def show_notes(app: Program) -> None:
    """Show the teacher's notes on this lesson, and what comes next."""
    attempt = get_attempt(app.run_shown)
    if attempt is None or attempt.lesson.is_task:
        app.show_notice(f"Notes are only available during a lesson. Press {name_key('go.lesson')} to start one.")
        return
    progress = attempt.progress
    if attempt.is_sealed:
        app.show_notice("The notes aren't available in an assigned exam because they reveal the answers.")
        return
    is_marked = attempt.lesson.is_exam or get_student(attempt.session.simulation)
    if is_marked and progress.has_points and not attempt.is_complete:
        app.show_notice("The notes reveal the answers, so you can only read them after you finish.")
        return
    ahead = []
    if not progress.is_done:
        ahead.append(f"What comes next: {progress.step.text} {progress.step.task}")
        attempt.note_hint()
    text = "\n\n".join([*ahead, *format_notes(attempt.lesson)])
    name = f"notes-{attempt.lesson.name}.txt"
    app.push_screen(TextDialog("Notes for the teacher", "", text, file_name=name))


def continue_lesson(app: Program, lesson: Lesson, student: str) -> bool:
    """Leave this run for the furthest attempt at a lesson. Return whether there is one. Raises StorageError."""
    if save := gather_attempt(app.saves, read_attempts(app.saves), lesson, student):
        app.open_run(Source(LIVE, save))
    return bool(save)


def open_listed(app: Program, name: str) -> None:
    """Open a lesson that was chosen from a list. Its file may have changed since.

    One that was left halfway goes on. Choosing the open one again starts it over.
    """

    def open_it() -> None:
        lesson = find_lesson(name)
        left = find_furthest(read_attempts(app.saves), get_full_name(lesson), "")
        is_halfway = left is not None and left.steps > 0 and not left.is_done
        is_open = get_lesson_name(app.run_shown.simulation) == lesson.name
        if is_halfway and not is_open and app.class_run is None:
            continue_lesson(app, lesson, "")
        else:
            open_lesson(app, lesson)

    app.attempt(open_it)


def open_lesson(app: Program, lesson: Lesson) -> None:
    """Leave this run and begin a lesson, paused."""
    seed = roll_seed(lesson)
    app.open_run(Source("scenario", lesson.name, prepare=lambda report: build_start(lesson, seed, report=report)))
