"""Installs and plays a lesson about an outage, without any screen."""

from pathlib import Path

import msgspec

from app.course.catalogue import find_lesson, find_lesson_of, get_own
from app.course.driver import LessonRun
from app.course.homework.assignment import Assignment
from app.course.progress import Progress
from app.course.view import describe
from app.run.saves.last_run import continue_document
from app.run.session import Session
from chain.replay import record

OUTAGE = Path(__file__).parents[1].joinpath("app/course/outage.toml").read_text(encoding="utf-8")
RIGHT = {"miner": "7", "when": "soon"}
REFUSED = {"miner": "3", "when": "soon"}


def install(text=OUTAGE):
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "outage.toml").write_text(text, encoding="utf-8")


def drive(session):
    session.clock = lambda: 0.0  # a busy machine gets as far as an idle one
    run = LessonRun(session, Progress(find_lesson_of(session.simulation), session.simulation))
    run.advance()
    return run


def begin(text=OUTAGE):
    install(text)
    start = Assignment(find_lesson("outage"), "Ana").build_start()
    run = drive(Session(start, is_playing=False, cursor_us=start.now_us))
    run.guess(0)
    return run


def play(run, ticks=1000):
    for _ in range(ticks):
        if run.session.is_playing:
            run.session.tick(0.02)
    return describe(run)


def save(run):
    return msgspec.json.decode(msgspec.json.encode(record(run.session.simulation, tuple(run.session.bookmarks))))


def reopen(run):
    return drive(continue_document(save(run), lambda _: None, 10**9))


def finish(run):
    run.commit(RIGHT)
    play(run)
    run.commit({"node": "third"})
    run.go_on()
