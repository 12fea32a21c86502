"""The page inside other people's: slides on another site, a sandbox, and the SCORM package on a learning platform."""

import io
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.async_api import BrowserContext, FrameLocator, Page, Route, expect

from app.course.catalogue import adopt_lesson, find_lesson
from app.course.homework.assignment import Assignment, choose_seed
from app.course.homework.links import write_homework_link
from app.course.lesson import Lesson, Values, roll_lesson
from app.course.sets import build_set
from app.web.scorm import build_package
from tests.browser.host import Host, serve_folder
from tests.browser.learning_platform import DENY_STORAGE, SCORE, STATUS, STUDENT, Platform
from tests.browser.player import make_guess
from tests.helpers.web_lessons import LESSON

SLIDES = """<!doctype html><h1>Slides</h1>
<script>
  var presses = 0, messages = [];
  addEventListener("keydown", () => (presses += 1));
  addEventListener("message", ({ data }) => messages.push(data));
</script>
"""
HEAD = {"source": "chainroom", "version": 1}


@pytest.fixture
def host(site: None, request: pytest.FixtureRequest) -> Iterator[Host]:
    with serve_folder(request.config.rootpath / "try") as served:
        yield served


@pytest.fixture
def other(tmp_path: Path) -> Iterator[Host]:
    """Another site, which serves the test's folder."""
    with serve_folder(tmp_path) as served:
        served.url = served.url.replace("127.0.0.1", "localhost")
        yield served


async def show_slides(page: Page, other: Host, code: str) -> FrameLocator:
    (other.folder / "slides.html").write_text(SLIDES + code, encoding="utf-8")
    await page.goto(f"{other.url}slides.html")
    return page.frame_locator("iframe")


async def deny_storage(device: BrowserContext) -> None:
    async def patch_worker(route: Route) -> None:
        response = await route.fetch()
        await route.fulfill(response=response, body=DENY_STORAGE + await response.text())

    await device.add_init_script(DENY_STORAGE)
    await device.route("**/worker/downloads.js", patch_worker)


async def start(frame: FrameLocator) -> None:
    await frame.get_by_role("button", name="Start", exact=True).click()


async def test_shared_code_leaves_the_slides_alone_until_a_click(host: Host, other: Host, desktop: Page) -> None:
    await desktop.goto(f"{host.url}#lesson=forks")
    await desktop.get_by_role("button", name="Help").click()
    await desktop.get_by_role("button", name="Share").click()
    await desktop.get_by_role("button", name="Embed").click()
    code = await desktop.get_by_label("HTML").input_value()
    await desktop.goto("about:blank")
    host.requested.clear()

    frame = await show_slides(desktop, other, code)
    await expect(frame.get_by_role("heading")).to_have_text(find_lesson("forks").title)
    await desktop.keyboard.press("ArrowRight")
    assert await desktop.evaluate("[presses, messages]") == [1, [HEAD | {"type": "ready"}]]
    assert (desktop.workers, "worker.js" in host.requested) == ([], False)

    # The speaker starts it, and goes back to the slides while it loads.
    await start(frame)
    await desktop.get_by_text("Slides").click()
    await expect(frame.locator("#lesson")).to_have_attribute("data-stage", "story")
    await desktop.keyboard.press("ArrowRight")
    assert await desktop.evaluate("presses") == 2
    await make_guess(frame)
    await expect(frame.locator("#lesson")).to_have_attribute("data-stage", "step")
    await expect(frame.locator("h1")).to_be_focused()


async def test_reports_progress_from_a_sandbox_without_storage(host: Host, other: Host, desktop: Page) -> None:
    (other.folder / "mine.toml").write_text(f"rules = 6\n{LESSON}", encoding="utf-8")
    link = write_homework_link(host.url, Assignment(adopt_lesson(str(other.folder / "mine.toml")), "Ana"))
    await deny_storage(desktop.context)
    sandbox = 'sandbox="allow-scripts allow-same-origin"'
    frame = await show_slides(desktop, other, f'<iframe src="{link}" {sandbox} width="900" height="600"></iframe>')
    await start(frame)
    await frame.locator("#answers button").first.click()
    await expect(frame.locator(".unsaved")).to_contain_text("third-party")
    await frame.locator("[name=node]").fill("2")
    await desktop.keyboard.press("Enter")
    await desktop.wait_for_function("messages.at(-1).steps_done === 1")
    progress = {"lesson": "mine", "steps_done": 1, "steps": 3, "is_complete": False}
    progress |= {"points": None, "max_points": None}
    assert await desktop.evaluate("messages.at(-1)") == HEAD | {"type": "progress"} | progress


async def test_a_framed_program_takes_the_keyboard_after_a_click(host: Host, other: Host, desktop: Page) -> None:
    frame = await show_slides(desktop, other, f'<iframe src="{host.url}#scenario=quiet" width="900" height="600">')
    await start(frame)
    await expect(frame.locator("#terminal textarea").first).to_be_focused()


@pytest.mark.parametrize(("sandbox", "cause"), [("allow-scripts", "in a sandbox"), ("", "Scripts are switched off")])
async def test_names_the_sandbox_that_stops_it(host: Host, other: Host, desktop: Page, sandbox, cause) -> None:
    frame = await show_slides(desktop, other, f'<iframe src="{host.url}#lesson=forks" sandbox="{sandbox}"></iframe>')
    await expect(frame.locator("#fallback")).to_be_visible()
    text = await frame.locator("#fallback").inner_text()
    assert cause in text
    assert "allow-scripts allow-same-origin" in text


async def test_says_that_a_file_needs_a_server(host: Host, desktop: Page) -> None:
    await desktop.goto((host.folder / "index.html").as_uri())
    await expect(desktop.get_by_text("python -m http.server")).to_be_visible()
    await expect(desktop.get_by_text("It needs JavaScript")).to_be_hidden()
    await desktop.get_by_role("link", name="Publish it in three steps").click()
    await expect(desktop.get_by_role("heading", name="Publishing")).to_be_in_viewport()


# SCORM with the real site. test_marks.py has the package's own rules. ------------------------------------------------


async def pick_miner(frame: FrameLocator, forks: Lesson, step: int, values: Values) -> None:
    await frame.get_by_role("button", name=f"Pick {values['miner']}").click()
    if delay := values.get("delay"):
        await frame.get_by_role("slider").fill(str(int(delay) - 1))
    await frame.get_by_role("button", name=forks.step[step - 1].fill_button(values)).click()


async def test_a_package_resumes_on_another_device_with_its_miss(host: Host, platform: Platform) -> None:
    forks = roll_lesson(find_lesson("forks"), choose_seed(find_lesson("forks"), STUDENT))
    platform.upload(build_package(host.url, build_set(["forks"])))
    tab = await platform.enter()
    frame = tab.lessons
    await start(frame)
    await make_guess(frame)
    await expect(frame.locator("#lesson")).to_have_attribute("data-stage", "step")
    await tab.pass_time(20)
    await tab.page.evaluate("frames[0].addEventListener('message', ({ data }) => (window.lastType = data.type))")
    await frame.locator("h1").click()  # postpones the timeout without any progress
    await tab.page.wait_for_function("window.lastType === 'activity'")
    await tab.pass_time(20)
    assert not await tab.is_stopped()
    await pick_miner(frame, forks, 1, forks.step[0].solution)
    await frame.locator("#continue").click()
    platform.outage = "503"
    await pick_miner(frame, forks, 2, next(wrong.values for wrong in forks.wrong if wrong.step == 2))
    await expect(frame.locator("#task .setback")).to_be_visible()
    await expect(tab.alert).to_contain_text("has not confirmed")
    platform.outage = ""
    await tab.pass_time()
    await expect(tab.alert).to_be_hidden()
    await tab.close()
    assert (platform.kept[STATUS], platform.kept[SCORE]) == ("incomplete", "0")

    device = await platform.add_device()
    await deny_storage(device)
    tab = await platform.enter(device)
    frame = tab.lessons
    await start(frame)
    await expect(frame.locator("#lesson")).to_have_attribute("data-step", "2")
    await expect(frame.locator(".unsaved, #inside, #student")).to_have_count(0)
    await pick_miner(frame, forks, 2, forks.step[1].solution)
    await frame.locator("#continue").click()
    for number in (3, 4):
        await expect(frame.locator("#lesson[data-stage=step]")).to_have_attribute("data-step", str(number))
        for button in ("#ask-for-help", "#ask-to-show", "#confirm-show", "#continue"):
            await frame.locator(button).click()
    await frame.get_by_role("button", name=forks.review.answers[forks.review.right - 1]).click()
    await frame.locator("#onward").click()
    await expect(frame.locator("#score")).to_contain_text("You have completed 1 of 1 lesson.")
    await expect(frame.get_by_role("button", name="Hand in")).to_have_count(0)

    # Another set would replace this one's progress.
    await frame.locator("body").evaluate("location.hash = 'lesson=fees'")
    await tab.page.frames[-1].wait_for_function("location.hash.startsWith('#set=forks')")
    await tab.close()
    assert (platform.kept[STATUS], platform.kept[SCORE]) == ("completed", "100")
    assert platform.kept["cmi.suspend_data"].split(".")[-3].startswith("w"), "the first answer to step 2"


EXAM = build_set(["exam-short-path"])


def write_right_answers(count: int) -> str:
    return ";".join([f"1.{EXAM.revision}", *(f"{task.name}:1:1:::r" for task in EXAM.lessons[:count])])


async def test_entering_repairs_the_mark_from_the_stored_answers(host: Host, platform: Platform) -> None:
    platform.upload(build_package(host.url, EXAM))
    platform.kept |= {STATUS: "browsed", "cmi.suspend_data": write_right_answers(3), SCORE: "12.5"}
    tab = await platform.enter()
    await start(tab.lessons)
    await tab.page.wait_for_function(f"written.some(([name]) => name === '{SCORE}')")
    await tab.close()
    assert (platform.kept[STATUS], platform.kept[SCORE]) == ("incomplete", "37.5")
    assert platform.kept["cmi.suspend_data"] == write_right_answers(3)


@pytest.mark.parametrize(("answers", "reports"), [(3, 0), (len(EXAM.lessons), 1)], ids=["begun", "finished"])
async def test_an_earlier_package_hears_only_of_a_finished_set_when_it_opens(
    host: Host, other: Host, desktop: Page, answers, reports
) -> None:
    address = f"{host.url}#set=exam-short-path&student={STUDENT}"
    frame = await show_slides(desktop, other, f'<iframe src="{address}" width="900" height="600"></iframe>')
    await desktop.wait_for_function("messages.length")
    resume = HEAD | {"type": "resume", "state": write_right_answers(answers)}
    await desktop.evaluate("resume => frames[0].postMessage(resume, '*')", resume)
    await expect(frame.get_by_role("link")).to_have_count(0)
    await start(frame)
    await expect(frame.locator("#score")).to_be_visible()
    await frame.locator("body").evaluate("parent.postMessage({ type: 'last' }, '*')")
    await desktop.wait_for_function("messages.at(-1).type === 'last'")
    assert await desktop.evaluate("messages.filter(({ type }) => type === 'suspend').length") == reports


async def test_a_package_without_a_platform_says_that_nothing_is_graded(host: Host, other: Host, desktop: Page) -> None:
    zipfile.ZipFile(io.BytesIO(build_package(host.url, build_set(["short-path"])).content)).extractall(other.folder)
    await desktop.goto(other.url)
    await expect(desktop.frame_locator("iframe").get_by_role("button", name="Start")).to_be_visible()
    await expect(desktop.get_by_role("alert")).to_contain_text("not graded")
