"""From a gradebook's export to its import, through the teacher's desk alone, on a host that got the page's zip."""

import csv
import io
import re
import shutil
import time
from datetime import datetime
from pathlib import Path
from zipfile import ZipFile
from zoneinfo import ZoneInfo

from playwright.async_api import Page, expect

from app.course.catalogue import find_lesson
from app.course.exam_lock import make_timed_code
from app.course.homework.assignment import choose_seed
from app.course.homework.links import read_set
from app.course.homework.members import compute_tag
from app.course.lesson import roll_lesson
from app.course.students import Student
from app.course.syllabus import list_exams
from app.course.view import RECORDED
from tests.app.course.homework.homework_files import pack, play_homework
from tests.browser.host import serve_folder
from tests.browser.player import Player, make_guess
from tests.browser.tab import Tab
from tests.browser.xterm import KEPT
from tests.conftest import DESKTOP, PHONE
from tests.helpers.file_drop import drop

LESSON = find_lesson("merkle")
EXAM = list_exams()["exam-consensus"]
FIRST, SECOND, THIRD = EXAM.task_names[:3]
HEADING = f"Student;ID;{EXAM.title} (72)"
MAXIMUM = f"Points Possible;;{len(EXAM.task_names)}"
ROWS = ["Müller, Jörg;3;", "Müller, Jörg;4;", "Okafor, Ben;5;", "Ruiz, Ana;6;", "Lee, Kim;7;"]
PUBLISHING = "manual/browser.html#publishing"
OPENING = "2090-06-28T14:00"
WORKSHEET = (
    "ID,Name,Status,Bewertung,Bestwertung,Geändert (Abgabe),Geändert (Bewertung)\n"
    "Teilnehmer/in1,Ana Ruiz,OK,{},20,-,-\n"
)
CANVAS = "Student,ID,Section,Essay (12)\nPoints Possible,,,50\nAna Ruiz,1,7b,4\nBen Okafor,2,7b,\n"
BREAK_READING = "() => { Blob.prototype.arrayBuffer = () => Promise.reject(new DOMException('', 'NotReadableError')) }"
COLLECT_CODES = """() => {
  window.namedCodes = new Set();
  const collect = () => {
    const found = /These links have the code (.*?)\\./.exec(document.body.textContent);
    if (found) namedCodes.add(found[1]);
  };
  collect();
  new MutationObserver(collect).observe(document.body, { subtree: true, childList: true, characterData: true });
}"""


async def download(page: Page, button: str) -> bytes:
    async with page.expect_download() as waiting:
        await page.get_by_role("button", name=button, exact=True).press("Enter")
    return Path(await (await waiting.value).path()).read_bytes()


def export(*lines: str) -> bytes:
    return "".join(f"{line}\r\n" for line in lines).encode("cp1252")


async def tick(page: Page, title: str) -> None:
    box = page.get_by_role("checkbox", name=title, include_hidden=True).last
    await box.locator("xpath=ancestor::details/summary").press("Enter")
    await box.press("Space")


async def confirm_letters(page: Page) -> None:
    await expect(page.locator("#desk-letters")).to_contain_text("Müller, Jörg")
    await page.get_by_role("button", name="These names are right").press("Enter")


async def download_links(page: Page) -> dict[str, str]:
    """Return the links by ID."""
    table = io.StringIO((await download(page, "Download the list with links")).decode("cp1252"))
    return {row["ID"]: row["Link"] for row in csv.DictReader(table, delimiter=";") if row["ID"]}


def sit(link: str, *, right: tuple[str, ...] = (), wrong: tuple[str, ...] = ()) -> bytes:
    student = read_set(link.partition("#")[2])[1]
    return pack({f"{name}.json": play_homework(student, name, is_careless=name in wrong) for name in right + wrong})


async def enter_name(page: Page, link: str, name: str) -> None:
    """Open the link of the class, and correct a typo."""
    await page.goto(link)
    await page.get_by_label("Your full name, or your student ID").fill(name[:-1])
    await page.get_by_role("button", name="Next").tap()
    await page.get_by_role("button", name="Correct it").tap()
    await expect(page.get_by_role("textbox")).to_have_value(name[:-1])
    await page.get_by_role("textbox").fill(name)
    await page.get_by_role("textbox").press("Enter")
    await page.get_by_role("link", name="Begin").tap()


async def do_lesson(page: Page, link: str) -> bytes:
    await expect(page.locator("#student")).to_be_visible()
    rolled = roll_lesson(LESSON, choose_seed(LESSON, read_set(page.url.partition("#")[2])[1]))
    await page.get_by_role("link", name="Start: ").tap()
    await make_guess(page)
    player = Player(page, Tab(page))
    for number in range(1, len(LESSON.step) + 1):
        await page.wait_for_selector(f"#lesson[data-stage=step][data-step='{number}']")
        async for _ in player.play_step(rolled, number, errs=False):
            pass
        await player.tap(page.locator("#continue"))
    await page.get_by_role("button", name=rolled.review.right_answer).tap()
    await page.wait_for_selector("#lesson[data-stage=summary]")
    await page.goto(link)
    await page.get_by_role("link", name="Go on", exact=True).tap()  # the name is remembered
    return await download(page, "Hand in unfinished")


async def test_from_a_gradebooks_export_to_its_import(site_zip: Path, desktop: Page, phone: Page, tmp_path) -> None:
    shutil.unpack_archive(site_zip, tmp_path)
    page = desktop
    requests = []
    page.context.on("request", requests.append)
    with serve_folder(tmp_path) as host:
        await page.goto(host.url)
        await page.get_by_role("link", name="Set and mark homework").press("Enter")
        await tick(page, f"{LESSON.title} {LESSON.idea}")
        await tick(page, EXAM.title)
        await page.get_by_label("Or paste the names").fill("Ana Ruiz\nAna Ruiz")
        await expect(page.locator("#desk-links")).to_contain_text("More than one student is called Ana Ruiz")
        await drop(page, "#desk-class", "7b.csv", export(HEADING, MAXIMUM, *ROWS))
        await confirm_letters(page)
        await page.get_by_label("Results open on").fill(OPENING)
        await page.get_by_role("button", name="Make the links").press("Enter")
        await expect(page.locator("#desk-links")).to_contain_text("5 links")
        links = await download_links(page)
        for_all = await page.locator("#class-link code").inner_text()
        assert all(link.startswith(f"{host.url}#") for link in (for_all, *links.values()))
        await expect(page.get_by_role("link", name="Publish the page")).to_have_attribute("href", PUBLISHING)
        await page.get_by_text("Or put them into your platform").press("Enter")
        assert b"imsmanifest.xml" in await download(page, "Download a SCORM package")

        await enter_name(phone, for_all, "ana ruiz")
        hand_ins = {
            "a.zip": await do_lesson(phone, for_all),
            "b.zip": sit(links["3"], right=(LESSON.name, FIRST, SECOND)),
            "c.zip": sit(links["5"], wrong=(FIRST,)),
            "c (1).zip": sit(links["5"], right=(FIRST, SECOND)),
            "d.zip": sit(f"{for_all}&student=Kimmy", right=(FIRST,)),
        }

        # A week later, the browser knows the code, and nothing knows the class. The list has another order.
        await page.goto(f"{host.url}#desk={LESSON.name},{EXAM.name}")
        await page.reload()
        await expect(page.locator("#desk-links")).to_contain_text("1 link")
        resorted = export(HEADING, MAXIMUM, *ROWS[::-1])
        await page.set_input_files("#desk-list", {"name": "7b.csv", "mimeType": "text/csv", "buffer": resorted})
        await confirm_letters(page)
        await expect(page.locator("#desk-links")).to_contain_text("5 links")
        assert await download_links(page) == links
        await drop(page, "#desk-files", "all.zip", pack(hand_ins))
        await expect(page.locator("#desk-marks")).to_contain_text("3 of 5 students marked")
        await expect(page.get_by_role("row", name="Okafor, Ben")).to_contain_text("taken twice")
        await expect(page.locator("#desk-problems li")).to_have_count(2)
        await page.get_by_label("Whose work is that done as Kimmy?").select_option("Lee, Kim")
        await expect(page.locator("#desk-marks")).to_contain_text("4 of 5 students marked")
        await expect(page.locator("#desk-choices")).to_contain_text(LESSON.title)
        top = f"{HEADING};Lessons completed in {LESSON.title}", f"{MAXIMUM};1"
        marked = ["Lee, Kim;7;1;", "Ruiz, Ana;6;;1", "Okafor, Ben;5;1;", "Müller, Jörg;4;;", "Müller, Jörg;3;2;1"]
        assert await download(page, "Download the marks") == export(*top, *marked)

        # Ben resits. The others keep the marks that the gradebook has by now, and a resit begins afresh.
        await page.get_by_text("A resit, or another class").press("Enter")
        await page.get_by_label("Results open on").fill(OPENING)
        await page.get_by_role("button", name="Make new links").press("Enter")
        await expect(page.locator("#class-link code")).not_to_have_text(for_all)
        await enter_name(phone, await page.locator("#class-link code").inner_text(), "ana ruiz")
        await expect(phone.locator("#done")).to_contain_text("0 of")
        resit = sit((await download_links(page))["5"], right=(FIRST, SECOND, THIRD))
        await drop(page, "#desk-files", "resit.zip", resit)
        await drop(page, "#desk-class", "marked.csv", export(*top, *marked))
        await expect(page.locator("#desk-class")).to_contain_text("marked.csv")
        await confirm_letters(page)
        await expect(page.locator("#desk-marks")).to_contain_text("3 of 5 students marked")  # lessons still count
        await expect(page.locator("#desk-problems li")).to_have_count(2)
        marked[2] = "Okafor, Ben;5;3;"
        assert await download(page, "Download the marks") == export(*top, *marked)

        await page.set_viewport_size({"width": 360, "height": 740})
        assert await page.evaluate("document.documentElement.scrollWidth") == 360
        stored = await page.evaluate(KEPT) + await page.evaluate("JSON.stringify([localStorage, history.state])")
        assert "Okafor" not in stored + page.url
        assert all(sent.method == "GET" and sent.url.startswith((host.url, "blob:")) for sent in requests)
        await page.get_by_role("button", name="Clear the desk").press("Enter")
        await expect(page.locator("#desk-marks")).to_have_count(0)
        await expect(page.get_by_role("checkbox", checked=True, include_hidden=True)).to_have_count(0)


async def test_from_an_assigned_exam_to_one_wrong_answer(site: None, desktop: Page, phone: Page, request) -> None:
    exam = list_exams()["exam-short-path"]
    with serve_folder(request.config.rootpath / "try") as host:
        await desktop.goto(f"{host.url}#desk={exam.name}")
        await desktop.get_by_label("Results open on").fill(OPENING)
        await desktop.get_by_role("button", name="Make the links").press("Enter")
        link = await desktop.locator("#class-link code").inner_text()
        await enter_name(phone, link, "zoe miller")
        await phone.get_by_role("link", name="Start: ").tap()
        task = find_lesson(exam.task_names[0])
        task = roll_lesson(task, choose_seed(task, read_set(phone.url.partition("#")[2])[1]))
        await phone.wait_for_selector("#lesson[data-stage=step] .figure-step")
        facts = await phone.locator(".figure-boxes").text_content()
        async for _ in Player(phone, Tab(phone)).commit(task.wrong[0].values):
            pass
        answer = await phone.inner_text("#task .given")
        await phone.reload()
        await expect(phone.locator("#task .given")).to_have_text(answer)
        await expect(phone.get_by_text(task.step[0].task)).to_be_visible()
        assert not re.search("✓|✗|wrong", await phone.locator("#lesson").aria_snapshot())

        await phone.goto(f"{link}&student=Miller%20Zoe")
        await expect(phone.locator("#done")).to_contain_text("1 of")
        assert not re.search("right|wrong", await phone.locator(".trail").aria_snapshot())
        await drop(desktop, "#desk-files", "zoe.zip", await download(phone, "Hand in unfinished"))
        cell = desktop.get_by_role("button", name="zoe miller, Task 1: wrong")
        await cell.press("Enter")
        await expect(desktop.get_by_role("dialog")).to_contain_text(task.step[0].task)
        await expect(desktop.locator("#desk-answered .given")).to_have_text(answer.removeprefix(RECORDED).strip(" ."))
        await expect(desktop.locator("#desk-asked .figure-boxes")).to_have_text(facts)
        await expect(desktop.locator("#desk-answered .setback")).to_be_visible()
        await expect(desktop.locator("#desk-solved .happened")).to_be_visible()
        await expect(desktop.locator("#desk-solved .figure").first).to_be_visible()
        await desktop.keyboard.press("Escape")
        await expect(cell).to_be_focused()


async def test_a_classmate_with_other_accents_is_asked_first(site: None, phone: Page, request) -> None:
    with serve_folder(request.config.rootpath / "try") as host:
        link = f"{host.url}#set={LESSON.name},forks&code=k7"
        await enter_name(phone, link, "Hùng Trần")
        await expect(phone.locator("#done")).to_be_visible()
        await expect(phone.get_by_role("link", name="Teach")).to_have_count(0)
        await phone.get_by_role("link", name="Start: ").tap()
        await make_guess(phone)
        await phone.wait_for_selector("#lesson[data-stage=step]")

        await phone.goto(f"{host.url}#lesson={LESSON.name}&code=k7&student=Hung Tran")
        await expect(phone.get_by_role("alert")).to_contain_text("Hùng Trần has begun")
        await expect(phone.locator(".figure-step")).to_have_count(0)
        await phone.get_by_role("link", name="Yes, go on").tap()
        await expect(phone.locator(".figure-step")).to_be_visible()

        await phone.goto(f"{link}&student=Hưng Trần")
        await expect(phone.get_by_role("alert")).to_contain_text("Hùng Trần has begun")
        await expect(phone.locator(".trail")).to_have_count(0)
        await phone.get_by_role("link", name="I am someone else").tap()
        await expect(phone.get_by_role("link", name="Teach")).to_have_count(0)
        await enter_name(phone, link, "Hưng Trần 12")
        await expect(phone.get_by_role("link", name="Start: ")).to_be_visible()


# An exam whose results open later -------------------------------------------------------------------------------------

SHORT_EXAM = list_exams()["exam-short-path"]
OPENS_S = datetime(2090, 6, 28, 14, tzinfo=ZoneInfo("Asia/Tokyo")).timestamp()
IN_TOKYO = "28 June 2090 at 14:00"
IN_UTC = "28 June 2090 at 05:00"


async def take_exam(page: Page) -> None:
    """Answer the first task wrongly, and the others correctly."""
    student = read_set(page.url.partition("#")[2])[1]
    await page.get_by_role("link", name="Start: ").tap()
    for name in SHORT_EXAM.task_names:
        task = roll_lesson(find_lesson(name), choose_seed(find_lesson(name), student))
        await expect(page.get_by_text(task.step[0].task)).to_be_visible()
        answer = task.wrong[0].values if name == SHORT_EXAM.task_names[0] else task.step[0].solution
        async for _ in Player(page, Tab(page)).commit(answer):
            pass
        await page.locator("#onward").tap()


async def test_only_the_teacher_sees_results_until_they_open(site: None, open_page, request) -> None:
    teacher = await open_page(DESKTOP | {"timezone_id": "Asia/Tokyo"})
    phone = await open_page(PHONE | {"timezone_id": "UTC"})
    other = await open_page(DESKTOP | {"timezone_id": "UTC"})
    wrong = "Zoe Miller, Task 1: wrong"
    with serve_folder(request.config.rootpath / "try") as host:
        await teacher.goto(f"{host.url}#desk={SHORT_EXAM.name}")
        make = teacher.get_by_role("button", name="Make the links")
        await expect(teacher.get_by_label("Results open on")).to_have_value("")
        await make.click()
        await expect(teacher.locator("#desk-links")).to_contain_text("Choose the date and time")
        await teacher.get_by_label("Results open on").fill("2020-06-28T14:00")
        await make.click()
        await expect(teacher.locator("#desk-links")).to_contain_text("That time has passed")
        await teacher.get_by_label("Or paste the names").fill("Zoe Miller\nKing, Martin\nCem Demir\nDee Lo")
        await expect(teacher.locator("#desk-doubts")).to_contain_text("King, Martin")
        await expect(make).to_have_count(0)
        await teacher.get_by_role("button", name="Accept this reading").click()
        await teacher.get_by_label("Results open on").fill(OPENING)
        await make.click()
        await expect(teacher.locator("#desk-opening")).to_contain_text(IN_TOKYO)
        link = await teacher.locator("#class-link code").inner_text()
        bookmark = teacher.url
        without_key, _, key = bookmark.partition("&key=")
        assert key not in link

        await enter_name(phone, link, "Zoe Miller")
        await expect(phone.locator("#done")).to_be_visible()
        await take_exam(phone)
        await expect(phone.locator("#set")).to_contain_text(f"Results open on {IN_UTC}")
        await expect(phone.locator(".result")).to_have_count(0)
        hand_in = await download(phone, "Hand in")

        # The same computer, without the bookmark
        await teacher.goto(f"{host.url}#desk")
        await teacher.reload()
        await expect(teacher.locator("#desk-files")).to_be_visible()
        await drop(teacher, "#desk-files", "zoe.zip", hand_in)
        await expect(teacher.get_by_role("button", name=wrong)).to_be_visible()

        # Another computer, first with the code alone
        await other.goto(without_key.replace("#desk=", f"#desk={LESSON.name},"))  # or her row would be one cell
        await expect(other.locator("#desk-opening")).to_contain_text("doesn't have the teacher's key")
        await drop(other, "#desk-files", "zoe.zip", hand_in)
        await expect(other.locator("#desk-locked")).to_contain_text(IN_UTC)
        await expect(other.locator("#desk-locked")).to_contain_text("Zoe Miller")
        await expect(other.locator("td.task button, #desk-choices")).to_have_count(0)
        await expect(other.locator("td.task").get_by_role("img", name="handed in").first).to_have_text("•")
        await other.goto(bookmark)
        await expect(other.get_by_role("button", name=wrong)).to_be_visible()
        assert key not in await other.evaluate("JSON.stringify(localStorage)")

        # Only the host's clock reaches the time, and the service worker has kept the page.
        host.ahead_s = OPENS_S - time.time() + 1
        await other.goto(f"{host.url}#desk")
        await other.reload()
        await expect(other.locator("#desk-files")).to_be_visible()
        await drop(other, "#desk-files", "zoe.zip", hand_in)
        await expect(other.get_by_role("button", name=wrong)).to_be_visible()
        await phone.reload()
        count = len(SHORT_EXAM.task_names)
        await expect(phone.locator(".result")).to_contain_text(f"{count - 1} of {count} right")


async def test_a_resit_keeps_the_key_of_the_bookmark_that_it_was_made_from(site: None, open_page, request) -> None:
    code, key = make_timed_code(int(OPENS_S))
    page = await open_page(DESKTOP)
    opening = page.locator("#desk-opening")
    with serve_folder(request.config.rootpath / "try") as host:
        first_sitting = f"{host.url}#desk={SHORT_EXAM.name}&code={code}"
        await page.goto(f"{first_sitting}&key={key}")
        await expect(opening).to_contain_text("has your key")
        await page.get_by_text("A resit, or another class").click()
        await page.get_by_label("Results open on").fill(OPENING)
        await page.get_by_role("button", name="Make new links").click()
        await expect(page.locator("#class-link code")).not_to_contain_text(code)
        await page.goto("about:blank")
        await page.goto(first_sitting)
        await expect(opening).to_contain_text("has your key")

        # Until the engine has answered, the old links are on screen, and must be named by their own code.
        await page.evaluate(COLLECT_CODES)
        await tick(page, LESSON.title)
        await expect(page.get_by_role("button", name="Make the links")).to_be_visible()
        assert await page.evaluate("[...namedCodes]") == [code]


async def download_package_code(page: Page, button: str = "Download a SCORM package") -> str:
    """Return the code in the package, once the desk shows it and its address has it."""
    with ZipFile(io.BytesIO(await download(page, button))) as package:
        code = re.search(r"code=(\w+)", package.read("index.html").decode())[1]
    await expect(page.locator("#desk-package-code b")).to_have_text(code)
    await expect(page).to_have_url(re.compile(f"&package={code}$"))
    return code


async def test_a_package_keeps_its_code_and_an_exams_links_never_take_it(site: None, desktop: Page, request) -> None:
    page = desktop
    with serve_folder(request.config.rootpath / "try") as host:
        await page.goto(f"{host.url}#desk={SHORT_EXAM.name}")
        await page.get_by_text("Or put them into your platform").click()
        await expect(page.locator("#desk-package")).to_contain_text("their mark as soon as they finish")
        code = await download_package_code(page)
        await page.get_by_label("Results open on").fill(OPENING)
        await page.get_by_role("button", name="Make the links").click()
        await expect(page.locator("#class-link code")).not_to_contain_text(code)
        assert await download_package_code(page) == code
        bookmark = page.url
        assert await download_package_code(page, "Download with a new code") != code
        await page.get_by_label("Code for the next download").select_option(code)
        assert await download_package_code(page) == code

        # Another computer has only the bookmark.
        await page.evaluate("localStorage.clear()")
        await page.get_by_role("button", name="Clear the desk").click()
        await page.goto(bookmark)
        await page.get_by_text("Or put them into your platform").click()
        assert await download_package_code(page) == code

        # Release 0.14.0 had a package's code in the address as that of the links, and 0.15.0 stored a single one.
        await page.evaluate(f"localStorage['chainroom codes'] = JSON.stringify({{'scorm={SHORT_EXAM.name}': 'm8'}})")
        await page.goto(f"{host.url}#desk={SHORT_EXAM.name}&code=k7")
        await expect(page.locator("#desk-open-code")).to_contain_text("The code k7 has no time")
        await expect(page.locator("#class-link")).to_have_count(0)
        assert await download_package_code(page) == "m8"


async def test_asks_recalls_and_offers_every_file(site: None, desktop: Page, request) -> None:
    page = desktop
    question = page.locator("#desk-question")
    marks = page.get_by_role("button", name="Download the marks")
    with serve_folder(request.config.rootpath / "try") as host:
        await page.goto(f"{host.url}#desk=merkle,coins")
        await page.get_by_role("button", name="Make the links").click()
        link = await page.locator("#class-link code").inner_text()
        ana, ben = (read_set(f"{link.partition('#')[2]}&student={name}")[1] for name in ("Ana Ruiz", "Ben Okafor"))

        # Nothing is ticked, and the one hand-in shows half of the homework.
        await page.get_by_role("button", name="Clear the desk").click()
        await drop(page, "#desk-class", "7b.csv", WORKSHEET.format("3").encode())
        await drop(page, "#desk-files", "a.json", play_homework(ana, "merkle"))
        await expect(question).to_contain_text("Ana Ruiz had 3")
        await expect(marks).to_be_disabled()
        await page.get_by_role("button", name="Use “Bewertung”").click()
        await expect(page.locator("#desk-gradebook")).to_contain_text("The hand-ins have the code of")
        assert await download(page, "Download the marks") == WORKSHEET.format("10").encode()

        await drop(page, "#desk-class", "canvas.csv", CANVAS.encode())
        await drop(page, "#desk-files", "b.json", play_homework(ben, "coins"))
        await expect(page.locator("#desk-gradebook")).to_contain_text("there are 2 files")
        labels = await page.get_by_role("button", name="Download “").all_inner_texts()
        rows = [(await download(page, label)).decode().splitlines()[2:] for label in labels]
        assert rows == [["Ana Ruiz,1,7b,100"], ["Ben Okafor,2,7b,100"]]

        # Another browser doesn't know the code.
        await page.evaluate("localStorage.clear()")
        await page.get_by_role("button", name="Clear the desk").click()
        await drop(page, "#desk-class", "7b.csv", b"Name,Grade,Maximum grade\nAna Ruiz,,\n")
        await drop(page, "#desk-files", "a.json", play_homework(ana, "merkle"))
        await expect(question).to_contain_text("choose all that you assigned")
        await page.get_by_role("button", name="I assigned only what was handed in").click()
        await expect(question).to_contain_text("The maximum of “Grade” is empty")
        await page.get_by_role("textbox", name="Full mark").press_sequentially("12", delay=200)
        await expect(page.locator("#desk-gradebook")).to_contain_text("out of 12")
        assert await download(page, "Download the marks") == b"Name,Grade,Maximum grade\nAna Ruiz,12,\n"

        await page.evaluate(BREAK_READING)
        await drop(page, "#desk-files", "b.json", play_homework(ben, "coins"))
        await expect(page.locator("#desk-files")).to_contain_text("This computer failed at b.json")
        await expect(marks).to_have_count(0)


async def test_asks_where_a_link_or_a_mark_would_rest_on_a_guess(site: None, desktop: Page, request) -> None:
    page = desktop
    links = page.locator("#desk-links")
    code = "3fa91c07be52_1700000000"
    class_list = f"Roll no,Name,{SHORT_EXAM.title},Name\n1,Çağla Doğan,,\n2,Ayşe Yılmaz,,\n"
    ayse = Student("Ayşe Yılmaz", code, (compute_tag(code, "1"),))
    with serve_folder(request.config.rootpath / "try") as host:
        await page.goto(f"{host.url}#desk={SHORT_EXAM.name}&code={code}")
        await expect(links).to_contain_text(f"The code {code} opened its results")
        await drop(page, "#desk-class", "7b.csv", class_list.encode("cp1254"))
        await expect(page.locator("#desk-letters")).to_contain_text("Ayþe Yýlmaz")
        await expect(page.get_by_label("Encoding")).to_have_value("windows-1252")
        await page.get_by_label("Encoding").select_option("windows-1254")
        await expect(page.locator("#desk-doubts")).to_contain_text("repeats the heading")
        await page.get_by_role("button", name="Accept this reading").click()
        await expect(page.locator("#class-link")).to_have_count(0)
        await page.get_by_role("button", name="Show the old links").click()
        await expect(page.locator("#class-link")).to_contain_text(code)

        await drop(page, "#desk-files", "a.json", play_homework(ayse.write(), SHORT_EXAM.task_names[0]))
        await expect(page.locator("#desk-marks")).to_contain_text("0 of 2 students marked")
        await page.get_by_label("Whose work is that done as Ayşe Yılmaz").select_option("Ayşe Yılmaz")
        await expect(page.locator("#desk-question")).to_contain_text("is out of")
        await page.get_by_role("textbox", name="Full mark").fill(str(len(SHORT_EXAM.task_names)))
        await expect(page.locator("#desk-gradebook")).to_contain_text("has the marks")
        marked = class_list.replace("Yılmaz,,", "Yılmaz,1,")
        assert await download(page, "Download the marks") == marked.encode("cp1254")
