"""The report of a class: its questions with their votes, and each participant's results, as HTML or CSV."""

from datetime import date
from html import escape
from typing import Final

from app.base.formatting import plural
from app.base.storage.errors import MissingFile
from app.run.attacks.war_game import describe_winner
from app.run.csv_export import build_csv, make_harmless
from app.server.classroom.ballots import LETTERS, FirstVote
from app.server.classroom.pages import find_game_end
from app.server.classroom.questions import ClassQuestion
from app.server.classroom.room import Classroom
from app.server.classroom.scores import PersonResult, describe_class_score, list_judged, list_marked, list_results
from app.server.classroom.stage import get_plan
from app.server.classroom.steps import load_own_run
from chain.simulation.world import World

VERDICTS: Final = {True: "right", False: "wrong", None: ""}
TICKS: Final = {True: "✓", False: "✗", None: "–"}
STYLE: Final = """
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.45 system-ui, sans-serif; color: #1a2342 }
section { break-inside: avoid }
table { width: 100%; border-collapse: collapse }
th, td { padding: 0.3rem 0.6rem 0.3rem 0; border-top: 1px solid #ccd; text-align: left; overflow-wrap: anywhere }
section td + td { width: 12rem; white-space: nowrap }
meter { width: 8rem }
"""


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
    """Return a row for each participant, with a column for each question and judged step. A poll's is empty."""
    world, columns = await _find_network(room)
    questions = _list_answered(room)
    steps = list_judged(room)
    titles = [*(question.ask for question in questions), *(step.title for step in steps)]
    columns += [f"{number}. {title}" for number, title in enumerate(titles, 1)]
    rows = []
    for result in list_results(room, world):
        answers = [_get_answer(question, result.node) for question in questions]
        answers += [VERDICTS[step.verdicts.get(result.node)] for step in steps]
        rows.append([make_harmless(cell) for cell in (*_list_cells(result), *answers)])
    return build_csv([make_harmless(column) for column in columns], rows)


async def build_report_page(room: Classroom) -> str:
    """Return a page that needs no other file."""
    world, columns = await _find_network(room)
    plan = get_plan(room)
    title = escape(": ".join(filter(None, [room.controls.name, plan.title if plan else "Class report"])))
    today = date.today()
    questions = _list_answered(room)
    marked = {question.number for question in list_marked(room)}
    steps = list_judged(room)
    results = list_results(room, world)
    ended_us = find_game_end(world)
    unmarked = len(questions) - len(marked)
    summary = [
        f"Report of {today.day} {today:%B %Y}.",
        f"{plural(len(results), 'participant')}.",
        describe_class_score(room),
        f"{plural(unmarked, 'question has', 'questions have')} no points." if unmarked else "",
        "" if ended_us is None else describe_winner(world, ended_us),
    ]
    columns += [str(number) for number in range(1, len(questions) + len(steps) + 1)]
    rows = []
    for result in results:
        marks = [_mark_vote(question, result.node, has_point=question.number in marked) for question in questions]
        marks += [TICKS[step.verdicts.get(result.node)] for step in steps]
        rows.append(_draw_row([*_list_cells(result), *marks]))
    lines = [
        '<!doctype html><html lang="en"><meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width, initial-scale=1">',
        f"<title>{title}</title><style>{STYLE}</style>",
        f"<h1>{title}</h1><p>{escape(' '.join(filter(None, summary)))}</p>",
        *(_draw_question(room, question, number) for number, question in enumerate(questions, 1)),
        *(_draw_step(step, number) for number, step in enumerate(steps, len(questions) + 1)),
        f'<h2>Participants</h2><table id="participants">{_draw_row(columns, tag="th")}',
        *rows,
        "</table></html>",
    ]
    return "\n".join(lines)


def _get_answer(question: ClassQuestion, node: int) -> str:
    vote = question.votes.get(node)
    return "" if vote is None or question.is_anonymous else question.answers[vote]


def _mark_vote(question: ClassQuestion, node: int, *, has_point: bool) -> str:
    if question.is_anonymous:
        return ""
    vote = question.votes.get(node)
    if vote is None:
        return "–"
    return f"{LETTERS[vote]} ✓" if has_point and vote == question.right else LETTERS[vote]


def _draw_row(cells: list[str], tag: str = "td") -> str:
    return f"<tr>{''.join(f'<{tag}><bdi>{escape(cell)}</bdi></{tag}>' for cell in cells)}</tr>"


def _draw_bar(count: int, total: int) -> str:
    return f'<td><meter value="{count}" max="{total}"></meter> {count}</td>'


def _draw_step(step: FirstVote, number: int) -> str:
    counts = {"Right ✓": step.right, "Wrong": step.wrong}
    rows = [_draw_row(["First vote", "Votes"], tag="th")]
    rows += [f"<tr><td>{name}</td>{_draw_bar(count, sum(counts.values()))}</tr>" for name, count in counts.items()]
    return f"<section><h2>{number}. {escape(step.title)}</h2><table>{''.join(rows)}</table></section>"


def _draw_question(room: Classroom, question: ClassQuestion, number: int) -> str:
    shown = question.show(is_teacher=True, earlier=room.questions.find_earlier(question))
    columns = {"Before": shown.before, "After": shown.counts} if shown.before else {"Votes": shown.counts}
    rows = [_draw_row(["Answer", *columns], tag="th")]
    for index, answer in enumerate(question.answers):
        mark = " ✓" if index == question.right else ""
        bars = [_draw_bar(counts[index], sum(counts)) for counts in filter(None, columns.values())]
        rows.append(f"<tr><td>{LETTERS[index]}: {escape(answer)}{mark}</td>{''.join(bars)}</tr>")
    changed = "" if shown.changed is None else f"{plural(shown.changed, 'person', 'people')} chose another answer."
    remarks = escape(f"{shown.reveal} {changed}".strip())
    return f"<section><h2>{number}. {escape(question.ask)}</h2><table>{''.join(rows)}</table><p>{remarks}</p></section>"
