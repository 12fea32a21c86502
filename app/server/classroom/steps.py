"""Starts and ends a class's lesson. Students press the button of personal steps, and the teacher all others."""

import asyncio
from typing import Final

from msgspec.structs import replace

from app.base.storage.errors import MissingFile
from app.course.catalogue import find_listed_lesson
from app.course.forms import StepFormModel, build_form, is_offered, is_plain_payment
from app.course.lesson import Lesson, Question, Step, choose_rules, fill_lesson
from app.course.runs import build_start, get_lesson_name
from app.course.view import describe_step
from app.course.wording import Reader
from app.run.classes.rounds import Round, identify_question
from app.run.saves.last_run import CLASS_NODES, continue_state
from app.run.saves.saved_classes import find_network
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.saves.states import list_states
from app.run.session import Session
from app.server.classroom.lessons import LeftLesson, has_staged_blocks, is_led_by_teacher, keeps_network
from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.errors import Refusal
from app.web.page_run import Values
from chain.errors import CommandRefused
from chain.scenario import apply_settings

FAST: Final = 20
"""Speed of lessons that would take too long in real time. In others, people on phones need the time."""
GONE_ON: Final = "The lesson has gone on. Look at the next step."


def _ask(room: Classroom, question: Question) -> None:
    room.questions.ask(Round(question.ask, tuple(question.answers), why=question.reveal, expected=question.right - 1))


def is_round_of(asked: Round | None, question: Question | None) -> bool:
    """Return whether a round asks a lesson's question."""
    if asked is None or question is None:
        return False
    return asked.question == identify_question(question.ask, question.answers)


def _find_latest(room: Classroom, question: Question | None) -> Round | None:
    return next((asked for asked in reversed(room.questions.list_all()) if is_round_of(asked, question)), None)


def find_expected(room: Classroom, question: Round | None) -> int | None:
    """Return the index of a question's right answer, if a plan or a lesson names it."""
    progress = room.get_progress()
    if question is None or question.is_poll:
        return None
    if question.expected is None and progress is not None:  # earlier releases didn't save it
        known = filter(None, (progress.lesson.question, progress.lesson.review))
        same = (own for own in known if own.ask == question.ask and tuple(own.answers) == question.choices)
        return next((own.right - 1 for own in same), None)
    return question.expected


def is_guess(question: Round, lesson: Lesson) -> bool:
    """Return whether a question is the one with which a lesson begins."""
    return is_round_of(question, lesson.question)


def find_asked(room: Classroom, lesson: Lesson) -> tuple[Round | None, Round | None]:
    """Return the lesson's guess and the review that followed it, as far as they have been asked."""
    guess = _find_latest(room, lesson.question)
    review = _find_latest(room, lesson.review)
    is_outdated = guess is not None and review is not None and review.asked_ms < guess.asked_ms
    return guess, None if is_outdated else review


def is_guess_in_background(room: Classroom) -> bool:
    """Return whether the steps of a lesson have begun although its first question is still open."""
    progress = room.get_progress()
    question = room.question
    if progress is None or question is None or question.right is not None or progress.is_done:
        return False
    has_begun = room.host.session.is_playing or progress.attempt is not None or bool(progress.reached)
    return has_begun and is_guess(question, progress.lesson)


async def start_lesson(room: Classroom, name: str, asked: Round | None = None) -> None:
    """Start a lesson for the class, with the clock paused. ``asked`` is its guess from before. Raises MissingFile."""
    people = room.host.world.seat_count
    lesson = find_listed_lesson(name)
    if keeps_network(lesson, choose_rules(lesson)):
        lesson = replace(lesson, settings=(*lesson.settings, f"seats={people}"))
    simulation = await asyncio.to_thread(build_start, lesson)
    if simulation.world.seat_count < people:  # never fewer than its own, which its steps may name
        lesson = replace(lesson, settings=(*lesson.settings, f"network.nodes={people}"))
        simulation = await asyncio.to_thread(build_start, lesson)
    is_own = room.get_progress() is None
    left = await room.host.leave()
    own_speed = simulation.scenario.view.speed  # type: ignore[attr-defined]  # built from a scenario
    speed = own_speed if own_speed >= FAST or is_led_by_teacher(lesson) else room.host.session.speed
    session = Session(simulation, speed, is_playing=False)
    session.go_live()
    coins = "in which you need no coins" if has_staged_blocks(simulation) else "with new coins"
    room.lessons.notes.begin_lesson()
    room.open(session, f"A lesson has started, {coins}. You get your own back when it ends.")
    room.lessons.own = left if is_own else room.lessons.own
    room.lessons.left = None
    if asked is not None:
        room.questions.reopen(asked)
    elif guess := fill_lesson(lesson, simulation.seed, Reader.CLASS).question:
        _ask(room, guess)
    await room.host.store()


async def resume_lesson(room: Classroom, left: LeftLesson) -> None:
    """Continue a lesson where the class has left it. Raises ChainroomError."""
    room.lessons.own = await room.host.leave()
    room.lessons.left = None
    left.session.go_live()
    left.session.is_playing = left.is_playing
    room.open(left.session, "The lesson goes on. You get your own coins back when it ends.")
    if room.questions.find(left.round_id) is not None:
        room.questions.display(left.round_id)


async def load_own_run(room: Classroom) -> Session:
    """Return the class's own run, which waits while it takes a lesson. Raises MissingFile."""
    if not get_lesson_name(room.host.session.simulation):
        return room.host.session
    if room.lessons.own is not None:
        return room.lessons.own
    saves = room.host.saves
    saved = find_network(list_states(saves), room.keeper.record)  # the server has restarted during the lesson
    if saved is None:
        raise MissingFile("There is no saved run of the class's own network.")
    lesson = room.host.session
    own = await asyncio.to_thread(continue_state, saves, saved, lambda _: None)
    if room.host.session is lesson:
        room.lessons.own = own
    return own


async def end_lesson(room: Classroom) -> None:
    """Return to the class's own run, where it left off. Raises CommandRefused."""
    if room.get_progress() is None:
        raise CommandRefused("session/lesson", "There is no lesson to end.")
    try:
        own = await load_own_run(room)
        coins = "Your coins and payments are back"
    except MissingFile:  # it has been deleted, or the class began in a lesson
        own = await asyncio.to_thread(build_network, room.host.world.seat_count)
        coins = "The class has a new network, with new coins"
    await room.return_to(own, f"The lesson is over. {coins}.")
    room.questions.close()
    room.lessons.own = None
    await room.host.store()


def build_network(node_count: int) -> Session:
    """Return a new network for a class, with at least so many nodes."""
    from app.server.rpc.chains import give_chain_id  # slow import

    scenario = apply_settings(read_shipped_scenario("class"), [f"network.nodes={max(CLASS_NODES, node_count)}"])
    return build_session(give_chain_id(scenario), None, None)


def find_done(room: Classroom) -> set[int]:
    """Return the nodes whose owners have done the lesson's step. The class goes on when all who are here have."""
    while (progress := room.get_progress()) is not None and progress.is_personal:
        done = list_finished(room, progress)
        present = room.list_present()
        if not present or present - done:
            return done
        end_step(room)
    return set()


def list_finished(room: Classroom, progress: ClassProgress) -> set[int]:
    """Return the nodes whose owners have no step left to do, as far as the class has come."""
    world = room.host.world
    return {node for node in world.tables.owners if progress.find_own(world, room.host.now_us, node)[1] is None}


def end_step(room: Classroom) -> None:
    """Go on to the next step of a lesson, after one that each person does. The others can still catch up."""
    if (progress := room.get_progress()) is not None and progress.is_personal:
        text = f"The class has finished with step {progress.number}."
        room.host.session.bookmarks.add(progress.build_end(room.host.now_us, text).build_bookmark())


def find_own_step(room: Classroom, node: int) -> Step | None:
    """Return a student's step if their page has its button: for a payment, or for one use of a contract."""
    progress = room.get_progress()
    if progress is None or progress.lesson.needs_program or progress.is_demonstrated:
        return None
    _, step = progress.find_own(room.host.world, room.host.now_us, node)
    if step is None or not (step.is_personal and is_offered(step)):
        return None
    is_one_call = step.goal["is"] == "contract" and len(step.do) == 1
    return step if is_one_call or is_plain_payment(step) else None


def find_amount(room: Classroom, step: Step) -> str:
    """Return the coins that a student's step prescribes, or an empty string."""
    progress = room.get_progress()
    return progress.find_amount(step) if progress else ""


def find_teacher_form(room: Classroom) -> StepFormModel | None:
    """Return the form of the class's step if the teacher's page has its button."""
    progress = room.get_progress()
    if progress is None or progress.is_done or progress.is_personal or progress.is_behind(room.host.world):
        return None
    if progress.is_asked and progress.step.needs_program:
        return None
    driver = progress.get_driver(room.host.session)
    if not progress.step.figure:
        return describe_step(driver, len(progress.reached)).form
    if progress.attempt is not None or progress.setback:
        return None
    entries = driver.list_entries() if driver.stage == "step" else {}
    return build_form(replace(progress.fill_step(room.host.world), button=progress.step.fill_button(entries)))


def describe_decision(form: StepFormModel | None) -> list[str]:
    """Return what the teacher's form asks, in words."""
    lines = []
    for field in form.inputs if form else ():
        options = " · ".join(field.choices) or ("" if field.min is None else f"{field.min} to {field.max}")
        lines.append(f"{field.shows}\n{field.label.removesuffix(':')}\n{options}".strip())
    return lines


def press_for_class(room: Classroom, values: Values) -> None:
    """Judge the class's decision, or begin an attempt at the step. Raises ChainroomError."""
    session = room.host.session
    progress = room.get_progress()
    if progress is None or find_teacher_form(room) is None or not session.is_at_work:
        raise Refusal("", GONE_ON)
    room.lessons.notes.is_demonstrated = progress.is_demonstrated
    progress.begin_attempt(session, dict(values))


async def demonstrate_step(room: Classroom, progress: ClassProgress) -> None:
    """Play the solution of a step that nobody has done or decided. Raises ChainroomError."""
    progress.is_watched = bool(progress.step.figure)
    room.lessons.notes.is_demonstrated = progress.is_demonstrated
    progress.get_driver(room.host.session).solve()


async def retry_step(room: Classroom) -> None:
    """Return the class to the beginning of its step. Raises ChainroomError."""
    progress = room.get_progress()
    if progress is None or progress.attempt is None:
        raise Refusal("", "This step has not been tried yet.")
    was_voted = bool(room.lessons.notes.vote.count())  # the next vote needs all parts of the figure again
    entries = {} if was_voted else progress.attempt.fields
    await room.rewind(progress.since_us, "The class tries this step again. What happened since it began is undone.")
    if (again := room.get_progress()) is not None:
        again.get_driver(room.host.session).enter(entries)
    await room.host.store()


def get_review(room: Classroom) -> tuple[ClassProgress, Question]:
    """Return a finished lesson's progress and its review question. Raises Refusal."""
    progress = room.get_progress()
    if progress is None or not progress.is_done or progress.lesson.review is None:
        raise Refusal("", "There is no review question at the moment.")
    return progress, progress.lesson.review


async def ask_review(room: Classroom, asked: Round | None = None) -> None:
    """Ask the lesson's review question, or return to it if it has been ``asked``. Raises ChainroomError."""
    progress, review = get_review(room)
    progress.go_on(room.host.session)
    if asked is None:
        _ask(room, review)
    else:
        room.questions.reopen(asked)
    await room.host.store()
