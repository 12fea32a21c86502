"""Compares a class's reports and pages with a score sheet."""

import csv
import html
import io
import re

from chain.units import COIN, Address
from chain.wallet.address import encode_address
from tests.helpers.class_home import ClassHome
from tests.helpers.score_sheet import Round, ScoreSheet, Student

SHOP = encode_address(Address(b"s" * 20))
VERDICTS = {True: "right", False: "wrong", None: ""}
TICKS = {True: "✓", False: "✗", None: "–"}


def compare(subject: str, shown: object, expected: object) -> None:
    assert shown == expected, f"{subject}:\n  shown    {shown}\n  expected {expected}"


async def check_scores(home: ClassHome, sheet: ScoreSheet) -> None:
    await check_reports(home, sheet)
    await _check_teachers_page(home, sheet)
    if sheet.stage.teaching is None:  # a lesson has its own coins
        await _check_coins(home, sheet)
    if sheet.drill is not None:
        await _check_drill(home, sheet)
    elif sheet.shown is None and sheet.stage.teaching is None:
        await _check_podium(home, sheet)
    else:  # the podium is hidden
        await _check_own_answers(home, sheet)


async def check_reports(home: ClassHome, sheet: ScoreSheet) -> None:
    _check_csv((await home.send("teacher", "GET", "/class/report.csv")).text, sheet)
    _check_html((await home.send("teacher", "GET", "/class/report.html")).text, sheet)


def _label(student: Student) -> str:
    return student.name if student.status == "seated" else f"{student.name} ({student.status})"


def _drop_number(label: str) -> str:
    """The manual doesn't say which of several namesakes gets which number."""
    return re.sub(r",? \d+", "", label)


def _build_csv_row(sheet: ScoreSheet, student: Student) -> list[str]:
    has_namesake = [other.name for other in sheet.list_reported()].count(student.name) > 1
    row = [_label(student) if has_namesake else student.name, str(sheet.count_points(student))]
    for vote in sheet.list_questions():
        choice = vote.find_choice(student)
        row.append("" if choice is None else vote.question.choices[choice])
    return row + [VERDICTS[verdict] for verdict in sheet.judge_steps(student)]


def _is_open_poll(sheet: ScoreSheet, vote: Round) -> bool:
    return vote is sheet.shown and vote.question.is_poll and vote.right is None


def _check_csv(text: str, sheet: ScoreSheet) -> None:
    header, *rows = csv.reader(io.StringIO(text))
    titles = [*(vote.question.ask for vote in sheet.list_questions()), *sheet.list_steps()]
    numbered = [f"{number}. {title}" for number, title in enumerate(titles, 1)]
    if (titles or header[1] == "Answer") and not sheet.list_reported():
        questions = (row[0] for row in rows if not row[0].startswith("Drill "))
        compare("CSV questions", [*dict.fromkeys(questions)], numbered)
        return
    shown = [[_drop_number(name), points, *answers] for name, points, _, _, *answers in rows]
    expected = [_build_csv_row(sheet, student) for student in sheet.list_reported()]
    compare("CSV rows", sorted(shown), sorted(expected))
    compare("Different names in the CSV", len({row[0] for row in rows}), len(rows))
    compare("CSV columns", header[4:], numbered)


def _read_rows(table: str) -> list[list[str]]:
    rows = (re.findall(r"<t[dh]\b.*?</t[dh]>", row, re.DOTALL) for row in table.split("<tr")[1:])
    return [[html.unescape(re.sub("<.*?>", "", cell)) for cell in row] for row in rows]


def _mark(vote: Round, choice: int | None, verdict: bool | None) -> str:
    if choice is None:
        return "" if vote.question.is_poll else "–"
    letter = "ABCD"[choice]
    if verdict is not None:
        return f"{letter} {TICKS[verdict]}"
    return f"({letter})" if vote.gives_points else letter


def _build_html_row(sheet: ScoreSheet, student: Student) -> list[str]:
    verdicts = sheet.judge_questions(student)
    marks = [_mark(vote, vote.find_choice(student), verdicts.get(vote)) for vote in sheet.list_questions()]
    marks += [TICKS[verdict] for verdict in sheet.judge_steps(student)]
    return [_label(student), str(sheet.count_points(student)), *marks]


def _check_html(page: str, sheet: ScoreSheet) -> None:
    table, _, rest = page.partition('<table id="participants"')[2].partition("</table>")
    shown = [[_drop_number(name), points] for name, points, *_ in _read_rows(table)[1:]]
    for answers in re.findall('<table class="answers".*?</table>', rest, re.DOTALL):
        for row, (name, *marks) in zip(shown, _read_rows(answers)[1:], strict=True):
            compare("Name beside the answers", _drop_number(name), row[0])
            row.extend(marks)
    expected = [_build_html_row(sheet, student) for student in sheet.list_reported()]
    compare("HTML rows", sorted(shown), sorted(expected))


async def _check_teachers_page(home: ClassHome, sheet: ScoreSheet) -> None:
    page = await home.teach("GET", "")
    names = sorted(person["name"] for person in page["participants"])
    compare("Seated students", names, sorted(student.name for student in sheet.list_students("seated")))
    for person in page["participants"]:
        offered = [(earlier["status"], earlier["right"]) for earlier in person.get("earlier", [])]
        expected = [(earlier.status, sheet.count_points(earlier)) for earlier in sheet.list_earlier(person["name"])]
        compare("Earlier students", sorted(offered), sorted(expected))
    totals = [question["counts"] for question in page["asked"] if question["voted"]]
    compare(
        "Totals",
        totals,
        [None if _is_open_poll(sheet, vote) else vote.count_votes() for vote in sheet.list_questions()],
    )
    compare("In a lesson", page["guide"] is not None, sheet.stage.teaching is not None)
    question = page["question"]
    vote = sheet.shown
    compare(
        "Shown question",
        question and (tuple(question["answers"]), question["right"]),
        vote and (vote.question.choices, vote.right and vote.right.value),
    )


async def _check_podium(home: ClassHome, sheet: ScoreSheet) -> None:
    await home.teach("PUT", "/scene", scene="podium")
    ranks = sheet.list_ranks()
    podium = (await home.teach("GET", "/screen"))["stage"]["podium"]
    compare("Podium", [(rank["right"], sorted(rank["names"])) for rank in podium], ranks[:3])
    for student in sheet.list_students("seated"):
        points = sheet.count_points(student)
        expected = {"right": points, "position": None, "tied": 0, "questions": sheet.count_possible_points()}
        for position, (rank_points, names) in enumerate(ranks, 1):
            if rank_points == points:
                expected |= {"position": position, "tied": len(names) - 1}
        standing = (await home.do(student.name, "GET", "/class/me"))["stage"]["standing"]
        compare(f"Standing: {student.name}", {key: standing[key] for key in expected}, expected)
    await home.teach("PUT", "/scene", scene="lobby")


async def _check_own_answers(home: ClassHome, sheet: ScoreSheet) -> None:
    for student in sheet.list_students("seated"):
        phone = await home.do(student.name, "GET", "/class/me")
        compare("Name on the phone", phone["name"], student.name)
        if sheet.shown is not None and not sheet.shown.question.is_poll:
            compare(f"Own answer: {student.name}", phone["question"]["own"], sheet.shown.find_choice(student))
        if sheet.step is not None and sheet.step.right is None:
            choice = sheet.step.find_choice(student)
            expected = "" if choice is None else sheet.step.question.choices[choice]
            compare(f"Own vote: {student.name}", phone["vote"]["own"], expected)


async def read_coins(home: ClassHome) -> dict[str, str]:
    """Return the coins of the seated students in the report, by address."""
    rows = csv.reader(io.StringIO((await home.send("teacher", "GET", "/class/report.csv")).text))
    coins = {row[0]: row[3] for row in rows}
    return {person["address"]: coins[person["name"]] for person in (await home.teach("GET", ""))["participants"]}


async def _check_coins(home: ClassHome, sheet: ScoreSheet) -> None:
    shop = await home.do("teacher", "GET", f"/addresses/{SHOP}")
    compare("Coins of the shop", int(shop["balance"]), sheet.network.paid * COIN)
    shown = await read_coins(home)
    for address in shown.keys() & sheet.network.coins.keys():
        compare(f"Coins of {address}", shown[address], sheet.network.coins[address])


async def _check_drill(home: ClassHome, sheet: ScoreSheet) -> None:
    for student in sheet.list_students("seated"):
        bait = (await home.do(student.name, "GET", "/class/me"))["bait"]
        answer = sheet.drill.get(student.key)
        is_visible = answer is not None and answer.time > student.facts["presence"].time
        expected = len(sheet.drill), answer is not None, answer.value if is_visible else None
        compare(f"Drill: {student.name}", (bait["answered"], bait["is_counted"], bait["has_signed"]), expected)
