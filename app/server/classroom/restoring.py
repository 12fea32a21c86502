"""“Restore earlier points”: the teacher confirms that a student is an absent one of the same name."""

from contextlib import suppress

from app.run.blocks.heads import get_canonical
from app.run.classes.students import Student
from app.server.classroom.names import are_confusable
from app.server.classroom.room import Classroom
from app.server.classroom.steps import load_own_run
from chain.errors import ChainroomError, CommandRefused
from chain.simulation.world import World


def list_earlier(room: Classroom) -> dict[str, list[Student]]:
    """Return, by the id of each student who is present, the absent namesakes who have answers or an account to give."""
    absent = room.roster.select("left", "removed")
    respondents = room.questions.list_respondents() if absent else set()

    def is_offered(earlier: Student, student: Student) -> bool:
        if not are_confusable(student.name, earlier.name):
            return False
        return earlier.id in respondents or room.members.accounts.can_return(earlier, student)

    present = [*room.roster.get_seated().values()]
    return {student.id: [earlier for earlier in absent if is_offered(earlier, student)] for student in present}


async def load_own_world(room: Classroom) -> World:
    """Return the network whose coins count. Those of a lesson end with it."""
    with suppress(ChainroomError):  # a class may have only a lesson
        return (await load_own_run(room)).simulation.world
    return room.host.world


def get_balance(room: Classroom, world: World, student: Student) -> int:
    """Return the units in a student's account."""
    state = world.ledger.state(get_canonical(world, world.now_us).hash)
    return state.get_account(room.members.accounts.get_address(student)).balance


def returns_account(room: Classroom, world: World, earlier: Student, student: Student) -> bool:
    """Return whether an earlier account would replace a student's.

    A new account always gives way. Of restored ones, the one with the most coins stays, in any order.
    """
    accounts = room.members.accounts
    if not accounts.can_return(earlier, student):
        return False
    is_restored = any(other.same_as == student.id and other.removals for other in room.roster.list_all())
    richest = max(earlier, student, key=lambda one: (get_balance(room, world, one), accounts.get_address(one)))
    return not is_restored or richest is earlier


async def restore_student(room: Classroom, student_id: str, earlier_id: str) -> None:
    """Give a student the answers of one of ``list_earlier``, and perhaps the account. Raises CommandRefused."""
    world = await load_own_world(room)
    await room.host.settle()
    earlier = next((one for one in list_earlier(room).get(student_id, ()) if one.id == earlier_id), None)
    if earlier is None:
        raise CommandRefused("command/name", "This student has no such earlier answers. Nothing was changed.")
    [student] = (one for one in room.roster.get_seated().values() if one.id == student_id)
    room.members.link(earlier, student, returns_account=returns_account(room, world, earlier, student))
    room.questions.reassign(earlier_id, student_id)
    room.lessons.notes.reassign(earlier_id, student_id)
    await room.host.store()
