"""The way back from “Next”: to the step or question before in a lesson, and otherwise to the part before.

Votes and points stay as they are, and return with their question or step.
"""

from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.classroom.scenes import find_scene
from app.server.classroom.stage import get_plan, get_stage, go_to_part
from app.server.classroom.steps import find_asked


async def press_back(room: Classroom) -> None:
    """Go back, unless this is the beginning. Raises ChainroomError."""
    await room.host.settle()
    progress = room.get_progress()
    has_moved = progress is not None and await _go_back_in_lesson(room, progress)
    position = get_stage(room).position
    if not has_moved and get_plan(room) is not None and position > 0:
        await go_to_part(room, position - 1, resumes=True)
    await room.host.store()


async def _go_back_in_lesson(room: Classroom, progress: ClassProgress) -> bool:
    """Return whether the lesson had something to go back to."""
    guess, _ = find_asked(room, progress.lesson)
    is_asking = find_scene(room) == "question"
    if is_asking and progress.is_done and guess is not None and room.question is not guess:
        room.questions.display(guess.id)
        return True
    is_tried = bool(progress.attempt or progress.setback or progress.objection)
    if is_tried or progress.reached:
        return await _return_to_step(room, progress, len(progress.reached) - (0 if is_tried else 1))
    if is_asking or guess is None:
        return False
    room.host.session.is_playing = False
    round_id = room.questions.reopen(guess)
    stage = get_stage(room)
    if stage.questions.get(stage.position) == guess.id:
        stage.questions[stage.position] = round_id
    return True


async def _return_to_step(room: Classroom, progress: ClassProgress, index: int) -> bool:
    """Return whether a step could begin again. What each student has done in one is never undone."""
    since_us = progress.reached[index - 1].time_us if index else progress.begin_us
    if since_us >= room.host.now_us or any(map(progress.is_for_each, progress.lesson.step[index : progress.number])):
        return False
    await room.host.check_leaving()
    room.questions.close()
    room.lessons.notes.begin_vote(0)
    await room.rewind(since_us, f"The class has gone back to step {index + 1}.")
    return True
