"""Steps of the course, played second by second, for the tests of blocks and networks."""

from app.course.gestures import commit
from app.course.solving import copy_run, iter_solution
from tests.app.figures.number_lessons import get_figure
from tests.helpers.lesson_files import read_released


def open_step(name, number):
    lesson = read_released(name)
    solved = next(run for run in iter_solution(lesson) if run.progress.number == number)
    run = copy_run(lesson, solved)
    run.guess(0)
    return run


def iter_figures(run, **entries):
    """Commit, and yield the figure whenever the lesson looks at the run, until the step has ended."""
    run.enter(entries)
    number = run.progress.number
    commit(run)
    while run.progress.number == number and run.due_us is not None:
        run.session.simulation.run_until(max(run.due_us, run.session.now_us))
        run.session.go_live()
        run.advance()
        yield get_figure(run)
