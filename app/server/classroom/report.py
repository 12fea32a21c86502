"""The report of a class: its questions with their votes, and each participant's results, as HTML or CSV."""

from html import escape
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.base.storage.errors import MissingFile
from app.run.attacks.war_game import describe_winner
from app.run.csv_export import build_csv, format_number, make_harmless
from app.run.index import get_index
from app.server.classroom.pages import find_game_end
from app.server.classroom.questions import ClassQuestion
from app.server.classroom.room import Classroom
from app.server.classroom.stage import get_plan, get_stage
from app.server.classroom.steps import load_own_run
from chain.simulation.world import World
from chain.units import TimeUs

LETTERS: Final = "ABCD"
STYLE: Final = """
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.45 system-ui, sans-serif; color: #1a2342 }
section { break-inside: avoid }
table { width: 100%; border-collapse: collapse }
th, td { padding: 0.3rem 0.6rem 0.3rem 0; border-top: 1px solid #ccd; text-align: left; overflow-wrap: anywhere }
section td + td { width: 12rem; white-space: nowrap }
meter { width: 8rem }
"""


class PersonResult(NamedTuple):
    """What a participant has achieved."""

    name: str
    node: int
    right: int
    """Right answers and first votes on steps. Of a repeated question, the last revealed one counts."""
    blocks: int
    coins: str


def list_marked(room: Classroom) -> list[ClassQuestion]:
    """Return the questions whose right answer has been revealed; of repeated ones, the last."""
    named = (question for question in room.questions.list_all() if not question.is_anonymous)
    revealed = {question.ask: question for question in named if question.right not in (None, -1)}
    return [*revealed.values()]


def list_results(room: Classroom, world: World) -> list[PersonResult]:
    """Return the results by name. Blocks and coins are those of the best chain in ``world``.

    While the podium is shown, they stay as they were when it appeared.
    """
    head = world.get_canonical(TimeUs(min(world.now_us, get_stage(room).podium_us or world.now_us)))
    state = world.ledger.state(head.hash)
    marked = list_marked(room)
    results = []
    for node, owner in room.host.world.tables.owners.items():
        answered = sum(question.votes.get(node) == question.right for question in marked)
        result = PersonResult(
            name=owner.name,
            node=node,
            right=answered + room.lessons.notes.count_right(node),
            blocks=get_index(world).get_earnings(owner.address, head)[0],
            coins=format_number(state.get_account(owner.address).balance, world.setup.ledger),
        )
        results.append(result)
    return sorted(results, key=lambda result: result.name.casefold())


def _list_answered(room: Classroom) -> list[ClassQuestion]:
    return [question for question in room.questions.list_all() if any(question.count_votes())]


async def _find_network(room: Classroom) -> tuple[World, list[str]]:
    """Return the network whose blocks and coins count, and the columns. A class may have only a lesson."""
    try:
        world = (await load_own_run(room)).simulation.world
    except MissingFile:
        return room.host.world, ["Name", "Right answers", "Blocks in the lesson", "Coins in the lesson"]
    return world, ["Name", "Right answers", "Blocks", "Coins"]


def _list_cells(result: PersonResult) -> list[str]:
    return [result.name, str(result.right), str(result.blocks), result.coins]


async def build_report_csv(room: Classroom) -> str:
    """Return a row for each participant, with a column for each question. That of an anonymous one is empty."""
    world, columns = await _find_network(room)
    questions = _list_answered(room)
    columns += [f"{number}. {question.ask}" for number, question in enumerate(questions, 1)]
    rows = []
    for result in list_results(room, world):
        answers = [_get_answer(question, result.node) for question in questions]
        rows.append([make_harmless(cell) for cell in (*_list_cells(result), *answers)])
    return build_csv([make_harmless(column) for column in columns], rows)


async def build_report_page(room: Classroom) -> str:
    """Return a page that needs no other file."""
    world, columns = await _find_network(room)
    plan = get_plan(room)
    title = escape(plan.title if plan else "Class report")
    questions = _list_answered(room)
    results = list_results(room, world)
    ended_us = find_game_end(world)
    summary = [
        f"{plural(len(results), 'participant')}, {plural(len(questions), 'question')}.",
        "" if ended_us is None else describe_winner(world, ended_us),
    ]
    columns += [str(number) for number in range(1, len(questions) + 1)]
    rows = [
        _draw_row([*_list_cells(result), *(_mark_vote(question, result.node) for question in questions)])
        for result in results
    ]
    lines = [
        '<!doctype html><html lang="en"><meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width, initial-scale=1">',
        f"<title>{title}</title><style>{STYLE}</style>",
        f"<h1>{title}</h1><p>{escape(' '.join(summary))}</p>",
        *(_draw_question(room, question, number) for number, question in enumerate(questions, 1)),
        f'<h2>Participants</h2><table id="participants">{_draw_row(columns, tag="th")}',
        *rows,
        "</table></html>",
    ]
    return "\n".join(lines)


def _get_answer(question: ClassQuestion, node: int) -> str:
    vote = question.votes.get(node)
    return "" if vote is None or question.is_anonymous else question.answers[vote]


def _mark_vote(question: ClassQuestion, node: int) -> str:
    if question.is_anonymous:
        return ""
    vote = question.votes.get(node)
    if vote is None:
        return "–"
    return f"{LETTERS[vote]} ✓" if vote == question.right else LETTERS[vote]


def _draw_row(cells: list[str], tag: str = "td") -> str:
    return f"<tr>{''.join(f'<{tag}><bdi>{escape(cell)}</bdi></{tag}>' for cell in cells)}</tr>"


def _draw_question(room: Classroom, question: ClassQuestion, number: int) -> str:
    shown = question.show(is_teacher=True, earlier=room.questions.find_earlier(question))
    columns = {"Before": shown.before, "After": shown.counts} if shown.before else {"Votes": shown.counts}
    rows = [_draw_row(["Answer", *columns], tag="th")]
    for index, answer in enumerate(question.answers):
        mark = " ✓" if index == question.right else ""
        bars = [
            f'<td><meter value="{counts[index]}" max="{sum(counts)}"></meter> {counts[index]}</td>'
            for counts in filter(None, columns.values())
        ]
        rows.append(f"<tr><td>{LETTERS[index]}: {escape(answer)}{mark}</td>{''.join(bars)}</tr>")
    changed = "" if shown.changed is None else f"{plural(shown.changed, 'person', 'people')} chose another answer."
    remarks = escape(f"{shown.reveal} {changed}".strip())
    return f"<section><h2>{number}. {escape(question.ask)}</h2><table>{''.join(rows)}</table><p>{remarks}</p></section>"
