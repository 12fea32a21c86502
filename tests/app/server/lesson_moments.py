"""Leads a class through a lesson by shows of hands, and stops wherever the wall shows something new."""

from collections.abc import AsyncIterator

from app.course.exploring import find_route
from app.course.lesson import Values
from tests.app.server.class_driver import Class


async def iter_moments(room: Class, name: str, *, errs: bool = True) -> AsyncIterator[str]:
    """Yield the name of each moment, from the story to the answer of the review."""
    await room.do("PUT", "/class/lesson", name=name)
    yield "story"
    await room.press_next()
    lesson = room.progress.lesson
    while not room.progress.is_done:
        number = room.progress.number
        if room.students and room.progress.is_personal:
            yield f"step {number}, personal"
            await room.press_next()  # goes on without them
            continue
        async for moment in iter_step(room, number, errs=errs):
            yield f"step {number}, {moment}"
        await room.press_next()
    for moment in ("answer", "review", "review's answer") if lesson.review else ("answer",):
        await room.press_next()
        yield moment


async def iter_step(room: Class, number: int, *, errs: bool) -> AsyncIterator[str]:
    """The class votes for the solution. One that ``errs`` first votes for a mistake that the lesson lists."""
    progress = room.progress
    step = progress.step
    yield "open"
    mistakes = (wrong.values for wrong in progress.lesson.wrong if wrong.step == number and wrong.values)
    if errs and (mistake := next(mistakes, None)):
        await count_hands(room, step.solution, 9)
        await count_hands(room, mistake, 15)
        yield "voted"
        await show_votes(room)
        await room.send("POST", "/class/next", key=(await room.do("GET", "/class"))["next"]["key"])  # may be refused
        room.run()
        assert progress.setback or progress.objection
        yield "failed"
        if (await room.do("GET", "/class/screen"))["vote"] is None:
            await room.press_next()
    if step.input:
        await enter(room, step.solution)
        await count_hands(room, step.solution, 24)
    yield "entered"
    await show_votes(room)
    await room.press_next()
    room.run()
    assert len(room.progress.reached) == number
    yield "done"


async def show_votes(room: Class) -> None:
    """In a class with phones, the votes are shown before they are played."""
    if (await room.do("GET", "/class"))["next"]["label"] == "Show the votes":
        await room.press_next()


async def count_hands(room: Class, values: Values, count: int) -> None:
    number = (await room.do("GET", "/class/screen"))["vote"]["number"]
    await room.do("PUT", "/class/lesson/hands", number=number, values=room.build_entries(values), count=count)


async def enter(room: Class, values: Values) -> None:
    """Make all gestures on the teacher's figure but the one that commits. A step may have only a form."""
    if (await room.do("GET", "/class/screen"))["board"] is None:
        return
    for control, value in find_route(room.progress.get_driver(room.host.session), values)[:-1]:
        await room.do("POST", "/class/lesson/gesture", number=room.progress.number, control=control, value=value)
