"""The report of a class: each student's results and the totals of questions and drills, as HTML or CSV."""

from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import date
from html import escape
from string import ascii_uppercase
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.base.storage.errors import MissingFile
from app.run.attacks.war_game import describe_winner
from app.run.classes.rounds import VERDICTS, Round
from app.run.classes.scoring import ScoredQuestion
from app.run.csv_export import build_csv, make_harmless
from app.server.classroom.closing_drills import list_revealed
from app.server.classroom.pages import find_game_end
from app.server.classroom.questions import ClassQuestion
from app.server.classroom.room import Classroom
from app.server.classroom.scores import PersonResult, describe_class_score, list_results
from app.server.classroom.stage import get_plan
from app.server.classroom.steps import load_own_run
from chain.simulation.world import World

TICKS: Final = {True: "✓", False: "✗"}
NO_ANSWER: Final = "–"
DRILL_ANSWERS: Final = ("Signed", "Rejected")
COLUMNS_PER_TABLE: Final = 15
"""So many fit beside a long name on a printed page."""
LEGEND: Final = (
    "A tick earns a point, and a cross marks a wrong answer. A dash means no answer. An answer in brackets was "
    "replaced by the student's answer to a repeat. Polls are anonymous, so their columns are empty."
)
STYLE: Final = """
body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.45 system-ui, sans-serif; color: #1a2342 }
section, tr { break-inside: avoid }
h2, h2 + p { break-after: avoid }
h3 { margin-bottom: 0.3rem; font-size: 1.05em }
table { width: 100%; border-collapse: collapse }
th, td { padding: 0.3em 0.6em 0.3em 0; border-top: 1px solid #ccd; text-align: left }
section { overflow-wrap: anywhere }
section td + td { width: min(12rem, 27vw); white-space: nowrap }
meter { width: 65% }
.sheet { margin-bottom: 1.5rem; overflow-x: auto; break-inside: avoid }
.sheet table { width: auto; white-space: nowrap }
.sheet tr { background: #fff }
.sheet tr:nth-child(even) { background: #f1f3f9 }
.sheet tr > :first-child { position: sticky; left: 0; background: inherit }
.sheet tr > * + * { min-width: 2.2em; padding-inline: 0.25em; text-align: center }
#participants tr > * + * { padding-left: 1.5em; text-align: right }
@media print {
  body { margin: 0; padding: 0; font-size: 8.5pt }
  th, td { padding-block: 0.1em }
  .sheet { overflow: visible }
  .sheet tr > :first-child { position: static }
}
"""


class _Total(NamedTuple):
    """The votes for one answer."""

    answer: str
    votes: int | None
    """None while they are secret."""
    is_right: bool


class _Column(NamedTuple):
    """A round of a question, or a step, with a cell for each student who has answered."""

    title: str
    answers: dict[str, str]
    """For the CSV."""
    marks: dict[str, str]
    """For the page."""
    votes_html: str
    totals: list[_Total]
    """For the CSV of a class without students."""
    blank: str = NO_ANSWER


class _Report(NamedTuple):
    world: World
    headings: list[str]
    results: list[PersonResult]
    columns: list[_Column]


async def _build_report(room: Classroom) -> _Report:
    try:
        world = (await load_own_run(room)).simulation.world
        headings = ["Name", "Right answers", "Blocks", "Coins"]
    except MissingFile:  # a class may have only a lesson
        world = room.host.world
        headings = ["Name", "Right answers", "Blocks in the lesson", "Coins in the lesson"]
    respondents = room.questions.list_respondents()

    def is_listed(result: PersonResult) -> bool:
        student = result.student
        return student.node is not None or student.id in respondents or (student.is_enrolled and result.blocks > 0)

    columns = [_describe_round(room, asked) for asked in room.questions.list_all() if asked.has_votes]
    columns += [_describe_step(step) for step in room.questions.get_scores().questions.values() if step.is_step]
    return _Report(world, headings, [*filter(is_listed, list_results(room, world))], columns)


def _describe_round(room: Classroom, asked: Round) -> _Column:
    column = _Column(asked.ask, {}, {}, _draw_votes(room, asked), _list_round_totals(room, asked))
    if asked.is_anonymous:
        return column._replace(blank="")
    for student, choice in asked.list_votes().items():
        column.answers[student] = asked.choices[choice]
        column.marks[student] = letter = _get_letter(choice)
        if asked.has_right_answer:
            mark = room.questions.get_scores().questions[asked.question].marks[student]
            column.marks[student] = f"{letter} {TICKS[mark.is_right]}" if mark.round_id == asked.id else f"({letter})"
    return column


def _list_round_totals(room: Classroom, asked: Round) -> list[_Total]:
    is_secret = room.questions.is_open_poll(asked) and bool(asked.count_phones())  # hands are no secret
    return [
        _Total(asked.choices[choice], None if is_secret else votes, choice == asked.right)
        for choice, votes in enumerate(asked.count_votes())
    ]


def _describe_step(step: ScoredQuestion) -> _Column:
    counts = {"Right ✓": step.right, "Wrong": step.wrong}
    answers = {student: VERDICTS[not mark.is_right] for student, mark in step.marks.items()}
    marks = {student: TICKS[mark.is_right] for student, mark in step.marks.items()}
    totals = [_Total(VERDICTS[0], step.right, is_right=True), _Total(VERDICTS[1], step.wrong, is_right=False)]
    return _Column(step.title, answers, marks, _draw_counts("First vote", counts), totals)


def _draw_counts(heading: str, counts: dict[str, int]) -> str:
    rows = [_draw_row([heading, "Votes"], tag="th")]
    rows += [f"<tr><td>{name}</td>{_draw_bar(count, sum(counts.values()))}</tr>" for name, count in counts.items()]
    return f"<table>{''.join(rows)}</table>"


def _get_letter(choice: int) -> str:
    return ascii_uppercase[choice : choice + 1]


def _label_students(results: Sequence[PersonResult], *, marks_absent: bool) -> dict[str, str]:
    """Return a different label for each student. Absent students who share a name always get their status."""
    names = Counter(result.student.name for result in results)
    used = Counter[str]()
    labels = {}
    for student in (result.student for result in results):
        has_status = student.node is None and (marks_absent or names[student.name] > 1)
        label = f"{student.name} ({student.status})" if has_status else student.name
        used[label] += 1
        labels[student.id] = label if used[label] == 1 else f"{label} {used[label]}"
    return labels


def _list_totals(result: PersonResult, labels: dict[str, str]) -> list[str]:
    return [labels[result.student.id], str(result.right), str(result.blocks), result.coins]


async def build_report_csv(room: Classroom) -> str:
    """Return a row for each student, with a column for each round and judged step. A poll's column is empty.

    Without students, as with a projector alone, it has the totals of questions and drills instead.
    """
    _, headings, results, columns = await _build_report(room)
    if not results and (totals := _list_all_totals(room, columns)):
        return _build_totals_csv(totals)
    labels = _label_students(results, marks_absent=False)
    headings += [f"{number}. {column.title}" for number, column in enumerate(columns, 1)]
    rows = []
    for result in results:
        answers = [column.answers.get(result.student.id, "") for column in columns]
        rows.append([make_harmless(cell) for cell in (*_list_totals(result, labels), *answers)])
    return build_csv([make_harmless(heading) for heading in headings], rows)


def _list_all_totals(room: Classroom, columns: Sequence[_Column]) -> dict[str, list[_Total]]:
    """Return the totals of each question and then of each drill, by a numbered title."""
    totals = {f"{number}. {column.title}": column.totals for number, column in enumerate(columns, 1)}
    for number, drill in enumerate(list_revealed(room), 1):
        counts = zip(DRILL_ANSWERS, drill.count(room.roster), strict=True)
        totals[f"Drill {number}. {drill.story}"] = [_Total(answer, votes, is_right=False) for answer, votes in counts]
    return totals


def _build_totals_csv(totals: dict[str, list[_Total]]) -> str:
    rows = []
    for title, answers in totals.items():
        for answer, votes, is_right in answers:
            count = "" if votes is None else str(votes)
            mark = "yes" if is_right else ""
            cells = title, answer, count, mark
            rows.append([make_harmless(cell) for cell in cells])
    return build_csv(["Question", "Answer", "Votes", "Right answer"], rows)


async def build_report_page(room: Classroom) -> str:
    """Return a page that needs no other file."""
    world, headings, results, columns = await _build_report(room)
    labels = _label_students(results, marks_absent=True)
    plan = get_plan(room)
    title = escape(": ".join(filter(None, [room.controls.name, plan.title if plan else "Class report"])))
    lines = [
        '<!doctype html><html lang="en"><meta charset="utf-8">',
        '<meta name="viewport" content="width=device-width, initial-scale=1">',
        f"<title>{title}</title><style>{STYLE}</style>",
        f"<h1>{title}</h1><p>{escape(_summarise(room, world, len(results)))}</p>",
    ]
    if results:
        totals = [_list_totals(result, labels) for result in results]
        lines += ["<h2>Participants</h2>", _draw_sheet('id="participants"', headings, totals)]
    if results and columns:
        lines += [f"<h2>Answers</h2><p>{LEGEND}</p>", *_draw_answers(labels, columns)]
    if columns:
        lines.append("<h2>Questions</h2>")
    for number, column in enumerate(columns, 1):
        lines.append(f"<section><h3>{number}. {escape(column.title)}</h3>{column.votes_html}</section>")
    if drills := [*_draw_drills(room)]:
        lines += ["<h2>Scam drills</h2><p>Drills are anonymous and give no points.</p>", *drills]
    return "\n".join([*lines, "</html>"])


def _draw_drills(room: Classroom) -> Iterator[str]:
    """Yield the totals of each closed drill. Those of an open one would show how each student answers."""
    for drill in list_revealed(room):
        counts = dict(zip(DRILL_ANSWERS, drill.count(room.roster), strict=True))
        table = _draw_counts("Answer", counts)
        yield f"<section><h3>“{escape(drill.story)}”</h3>{table}<p>{escape(drill.moral)}</p></section>"


def _summarise(room: Classroom, world: World, people: int) -> str:
    today = date.today()
    possible = len(room.questions.get_scores().questions)
    ended_us = find_game_end(world)
    sentences = [
        f"Report of {today.day} {today:%B %Y}.",
        f"{plural(people, 'participant')}." if people else "",
        describe_class_score(room),
        "Each is worth one point, however often it was asked." if people and possible > 1 else "",
        "" if ended_us is None else describe_winner(world, ended_us),
    ]
    return " ".join(filter(None, sentences))


def _draw_answers(labels: dict[str, str], columns: Sequence[_Column]) -> Iterator[str]:
    for start in range(0, len(columns), COLUMNS_PER_TABLE):
        shown = columns[start : start + COLUMNS_PER_TABLE]
        numbers = [str(start + offset + 1) for offset in range(len(shown))]
        rows = []
        for student, label in labels.items():
            rows.append([label, *(column.marks.get(student, column.blank) for column in shown)])
        yield _draw_sheet('class="answers"', ["Name", *numbers], rows)


def _draw_sheet(attribute: str, headings: list[str], rows: list[list[str]]) -> str:
    head = f"<thead>{_draw_row(headings, tag='th')}</thead>"
    return "\n".join([f'<div class="sheet"><table {attribute}>{head}', *map(_draw_row, rows), "</table></div>"])


def _draw_row(cells: list[str], tag: str = "td") -> str:
    return f"<tr>{''.join(f'<{tag}><bdi>{escape(cell)}</bdi></{tag}>' for cell in cells)}</tr>"


def _draw_bar(count: int, total: int) -> str:
    return f'<td><meter value="{count}" max="{total}"></meter> {count}</td>'


def _list_right_answers(room: Classroom, asked: Round) -> set[str]:
    repeats = (other for other in room.questions.list_all() if other.question == asked.question)
    return {text for other in repeats for choice, text in enumerate(other.choices) if choice == other.right}


def _list_count_columns(shown: ClassQuestion) -> dict[str, list[int]]:
    """Return the counts of a round by their headings. An open poll has only its hands."""
    if shown.counts is None:
        hands = [shown.hands.get(choice, 0) for choice in range(len(shown.answers))]
        return {"Hands": hands} if any(hands) else {}
    return {"Before": shown.before, "After": shown.counts} if shown.before else {"Votes": shown.counts}


def _draw_votes(room: Classroom, asked: Round) -> str:
    shown = room.questions.describe(asked, is_teacher=True)
    columns = _list_count_columns(shown)
    rows = [_draw_row(["Answer", *columns], tag="th")]
    for choice, text in enumerate(asked.choices):
        mark = " ✓" if choice == asked.right else ""
        bars = [_draw_bar(counts[choice], sum(counts)) for counts in columns.values()]
        rows.append(f"<tr><td>{_get_letter(choice)}: {escape(text)}{mark}</td>{''.join(bars)}</tr>")
    remarks = [shown.reveal]
    if shown.counts is None:
        voters = plural(shown.voted, "person has", "people have")
        remarks.append(f"{voters} answered. The totals appear once the poll is revealed or closed.")
    if shown.changed is not None:
        remarks.append(f"{plural(shown.changed, 'person', 'people')} chose another answer.")
    if asked.is_anonymous:
        remarks.append("This poll is anonymous and gives no points.")
    elif not asked.has_right_answer:
        remarks.append("No right answer was revealed, so this round gives no points.")
    elif len(_list_right_answers(room, asked)) > 1:
        remarks.append("Another round of this question had a different right answer. Each round is marked by its own.")
    return f"<table>{''.join(rows)}</table><p>{escape(' '.join(remarks).strip())}</p>"
