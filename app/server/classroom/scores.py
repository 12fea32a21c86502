"""What counts for the podium, and who got it right. The projector, phones and the report take their numbers here."""

from typing import NamedTuple

from app.base.formatting import plural
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.csv_export import format_number
from app.server.classroom.ballots import FirstVote
from app.server.classroom.questions import ClassQuestion
from app.server.classroom.room import Classroom
from app.server.classroom.stage import get_stage
from chain.simulation.world import World
from chain.units import TimeUs


class PersonResult(NamedTuple):
    """What a participant has achieved."""

    name: str
    node: int
    right: int
    """Of ``list_scored``."""
    blocks: int
    coins: str


def list_marked(room: Classroom) -> list[ClassQuestion]:
    """Return the answered questions whose right answer has been revealed; of repeated ones, the last."""
    named = (question for question in room.questions.list_all() if not question.is_anonymous)
    revealed = (question for question in named if question.right not in (None, -1))
    return [*{question.ask: question for question in revealed if any(question.count_votes())}.values()]


def list_judged(room: Classroom) -> list[FirstVote]:
    """Return the first votes on steps that count. Up to 0.5.0, their titles and totals were not saved."""
    votes = []
    for name, vote in room.lessons.notes.list_judged().items():
        right = sum(vote.verdicts.values())
        guessed = {"title": name, "right": right, "wrong": len(room.host.world.tables.owners) - right}
        votes.append(vote if vote.title else vote.model_copy(update=guessed))
    return votes


def list_scored(room: Classroom) -> list[FirstVote]:
    """Return all that counts: questions, and then steps."""
    return [*map(_judge, list_marked(room)), *list_judged(room)]


def _judge(question: ClassQuestion) -> FirstVote:
    counts = question.count_votes()
    right = counts[question.right or 0]
    verdicts = {node: answer == question.right for node, answer in question.votes.items() if node is not None}
    return FirstVote(title=question.ask, verdicts=verdicts, right=right, wrong=sum(counts) - right)


def list_results(room: Classroom, world: World) -> list[PersonResult]:
    """Return the results by name. Blocks and coins are those of the best chain in ``world``.

    While the podium is shown, they stay as they were when it appeared.
    """
    head = get_canonical(world, TimeUs(min(world.now_us, get_stage(room).podium_us or world.now_us)))
    state = world.ledger.state(head.hash)
    scored = list_scored(room)
    results = []
    for node, owner in room.host.world.tables.owners.items():
        result = PersonResult(
            name=owner.name,
            node=node,
            right=sum(vote.verdicts.get(node, False) for vote in scored),
            blocks=get_index(world).get_earnings(owner.address, head)[0],
            coins=format_number(state.get_account(owner.address).balance, world.setup.ledger),
        )
        results.append(result)
    return sorted(results, key=lambda result: result.name.casefold())


def describe_class_score(room: Classroom) -> str:
    """Return how the class did as a whole, raised hands included. Empty if it has answered nothing."""
    scored = list_scored(room)
    majorities = sum(vote.right > vote.wrong for vote in scored)
    return f"The majority was right on {majorities} of {plural(len(scored), 'question')}." if scored else ""
