"""From a gradebook's export to its import, through the teacher's desk alone."""

import csv
import io
from base64 import b64encode
from pathlib import Path

from playwright.async_api import Page, expect

from app.course.catalogue import find_lesson
from app.course.homework.assignment import choose_seed
from app.course.lesson import roll_lesson
from tests.app.course.homework.homework_files import pack, play_homework
from tests.test_browser import KEPT
from tests.web_host import serve_folder
from tests.web_player import Player, make_guess
from tests.web_tab import Tab

LESSONS = ("merkle", "tampering", "forks")
WORKSHEET = (
    "Identifier;Full name;Grade;Maximum Grade\r\nParticipant 1;Zoë Müller;{};20,00\r\n"
    "Participant 2;Ben Okafor;{};20,00\r\nParticipant 3;Ana Ruiz;{};20,00\r\nParticipant 4;Kim Lee;;20,00\r\n"
)
EXPORT = WORKSHEET.format("", "", "").encode("cp1252")
DROP = """
async (zone, [name, content]) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0))], name));
  zone.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}
"""


async def drop(page: Page, section: str, name: str, content: bytes) -> None:
    await page.locator(f"{section} .drop").evaluate(DROP, [name, b64encode(content).decode()])


async def download(page: Page, button: str) -> bytes:
    async with page.expect_download() as waiting:
        await page.get_by_role("button", name=button, exact=True).press("Enter")
    return Path(await (await waiting.value).path()).read_bytes()


async def choose_lessons(page: Page) -> None:
    for lesson in map(find_lesson, LESSONS):
        unit = page.locator(".desk-units details", has=page.locator("summary", has_text=lesson.part))
        box = unit.get_by_role("checkbox", name=f"{lesson.title} {lesson.idea}")
        if not await box.is_visible():
            await unit.locator("summary").press("Enter")
        await box.press("Space")


async def do_first_lesson(page: Page, link: str, student: str) -> bytes:
    await page.goto(link)
    await page.get_by_role("link", name="Start: ").tap()
    lesson = find_lesson(LESSONS[0])
    rolled = roll_lesson(lesson, choose_seed(lesson, student))
    await make_guess(page)
    player = Player(page, Tab(page))
    for number in range(1, len(lesson.step) + 1):
        await page.wait_for_selector(f"#lesson[data-stage=step][data-step='{number}']")
        async for _ in player.play_step(rolled, number, errs=False):
            pass
        await player.tap(page.locator("#continue"))
    await page.get_by_role("button", name=rolled.review.right_answer).tap()
    await page.wait_for_selector("#lesson[data-stage=summary]")
    await page.goto(link)
    return await download(page, "Hand in unfinished")


async def test_from_a_gradebooks_export_to_its_import(site: None, desktop: Page, phone: Page, request) -> None:
    page = desktop
    requests = []
    page.context.on("request", requests.append)
    with serve_folder(request.config.rootpath / "try") as host:
        await page.goto(host.url)
        await page.get_by_role("link", name="Set and mark homework").press("Enter")
        await choose_lessons(page)
        await page.get_by_text("Or put them into your platform").press("Enter")
        assert b"imsmanifest.xml" in await download(page, "Download a SCORM package")
        await page.get_by_label("Or paste the names").fill("Ana Ruiz\nBen Okafor")
        await expect(page.locator("#desk-links")).to_contain_text("2 links")
        await drop(page, "#desk-class", "7b.csv", EXPORT)
        await expect(page.locator("#desk-links")).to_contain_text("4 links")
        table = io.StringIO((await download(page, "Download the list with links")).decode("cp1252"))
        links = {row["Full name"]: row["Link"] for row in csv.DictReader(table, delimiter=";")}
        assert links["Kim Lee"] == f"{host.url}#set={','.join(LESSONS)}&student=Kim%20Lee"

        bens = {f"{name}.json": play_homework("Ben Okafor", name, is_careless=name == "forks") for name in LESSONS}
        hand_ins = {
            "Zoë Müller_1_assignsubmission_file/a.zip": await do_first_lesson(phone, links["Zoë Müller"], "Zoë Müller"),
            "Ben Okafor_2_assignsubmission_file/a.zip": pack(bens),
            "Ana Ruiz_3_assignsubmission_file/a.zip": pack(bens)[:200],
        }

        # A week later, the bookmark knows the lessons, and nothing knows the class.
        await page.reload()
        await expect(page.locator("#desk-lessons")).to_contain_text("3 chosen")
        await expect(page.locator("#desk-links")).to_contain_text("once you have lessons and a class")
        await page.set_input_files("#desk-list", {"name": "7b.csv", "mimeType": "text/csv", "buffer": EXPORT})
        await drop(page, "#desk-files", "all.zip", pack(hand_ins))
        await expect(page.locator("#desk-marks")).to_contain_text("2 of 4 students marked")
        await expect(page.get_by_role("row", name="Ana Ruiz")).to_contain_text("unreadable")
        await expect(page.locator("#desk-choices")).to_contain_text(find_lesson("forks").question.misconception)
        assert await download(page, "Download the marks") == WORKSHEET.format("6,67", 20, "").encode("cp1252")

        await page.set_viewport_size({"width": 360, "height": 740})
        assert await page.evaluate("document.documentElement.scrollWidth") == 360
        stored = await page.evaluate(KEPT) + await page.evaluate("JSON.stringify([localStorage, history.state])")
        assert "Okafor" not in stored + page.url
        assert all(sent.method == "GET" and sent.url.startswith((host.url, "blob:")) for sent in requests)
        await page.get_by_role("button", name="Clear the desk").press("Enter")
        await expect(page.locator("#desk-marks")).to_have_count(0)
        await expect(page.get_by_role("checkbox", checked=True, include_hidden=True)).to_have_count(0)
