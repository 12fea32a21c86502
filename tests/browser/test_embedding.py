"""The page inside other people's: slides on another site, a sandbox, and a learning platform that runs scorm-again."""

import io
import json
import re
import subprocess
import tarfile
import zipfile
from collections.abc import Iterator
from dataclasses import asdict
from pathlib import Path

import pytest
from playwright.async_api import FrameLocator, Page, Route, expect

from app.course.catalogue import adopt_lesson, find_lesson
from app.course.homework.assignment import Assignment, choose_seed
from app.course.homework.links import write_homework_link
from app.course.lesson import Lesson, Values, roll_lesson
from app.course.sets import build_set
from app.web.hosted import HostedSet
from app.web.scorm import build_package
from tests.browser.host import Host, serve_folder
from tests.browser.player import make_guess
from tests.conftest import DESKTOP, OpenPage
from tests.helpers.web_lessons import LESSON

SLIDES = """<!doctype html><h1>Slides</h1>
<script>
  var presses = 0, messages = [];
  addEventListener("keydown", () => (presses += 1));
  addEventListener("message", ({ data }) => messages.push(data));
</script>
"""
HEAD = {"source": "chainroom", "version": 1}
DENY_STORAGE = """
const deny = () => new DOMException("denied", "SecurityError");
IDBFactory.prototype.open = () => { throw deny(); };
CacheStorage.prototype.open = () => Promise.reject(deny());
Object.defineProperty(self, "localStorage", { get() { throw deny(); } });
"""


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


async def deny_storage(page: Page) -> None:
    async def patch_worker(route: Route) -> None:
        response = await route.fetch()
        await route.fulfill(response=response, body=DENY_STORAGE + await response.text())

    await page.context.add_init_script(DENY_STORAGE)
    await page.context.route("**/worker/downloads.js", patch_worker)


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
    await deny_storage(desktop)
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


# SCORM ----------------------------------------------------------------------------------------------------------------

PLATFORM = """<!doctype html><script src="scorm12.js"></script>
<script>
  var API = new Scorm12API({ logLevel: 5 }), written = [], committed = {}, errors = [], outage = "";
  const sent = KEPT, STATUS = "cmi.core.lesson_status";
  API.loadFromFlattenedJSON(sent);
  // As in Moodle, a request has only what differs from the one before, which may never have arrived.
  function request() {
    const isSame = (name, value) => (name.endsWith("raw") ? +sent[name] === +value : sent[name] === value);
    const changed = Object.entries(Object.fromEntries(written)).filter(([name, value]) => !isSame(name, value));
    Object.assign(sent, Object.fromEntries(changed));
    if (outage === "throws") throw new DOMException("no connection", "NetworkError");
    if (!outage) Object.assign(committed, Object.fromEntries(changed));
    return String(outage !== "fails");
  }
  for (const name of ["LMSInitialize", "LMSGetValue", "LMSSetValue", "LMSCommit", "LMSFinish"]) {
    const call = API[name].bind(API);
    API[name] = (...values) => {
      const answer = call(...values);
      if (API.LMSGetLastError() !== "0") errors.push([name, ...values]);
      if (name === "LMSSetValue") written.push(values);
      // As in Moodle, a visit of any kind that ends without a status has completed the attempt.
      const hasStatus = STATUS in sent || written.some(([element]) => element === STATUS);
      if (name === "LMSFinish" && !hasStatus) written.push([STATUS, "completed"]);
      return ["LMSCommit", "LMSFinish"].includes(name) ? request() : answer;
    };
  }
</script>
<iframe id="course" src="index.html" width="900" height="640"></iframe>
"""
ALLOWED = {
    "cmi.suspend_data": r"[ -~]{1,4096}",
    "cmi.core.lesson_status": r"passed|completed|failed|incomplete|browsed",
    "cmi.core.score.raw": r"100|\d\d?(\.\d+)?",
    "cmi.objectives.n.id": r"[!-~]{1,255}",
    "cmi.objectives.n.score.raw": r"100|\d\d?(\.\d+)?",
    "cmi.core.exit": r"time-out|suspend|logout|",
    "cmi.core.session_time": r"\d{2,4}:[0-5]\d:[0-5]\d",
}
"""SCORM 1.2's types for the elements that a package writes. scorm-again accepts longer texts than the standard."""
STUDENT = "s-1042"
STATUS = "cmi.core.lesson_status"


@pytest.fixture(scope="session")
def runtime(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> bytes:
    version = json.loads((request.config.rootpath / "package.json").read_bytes())["devDependencies"]["scorm-again"]
    folder = tmp_path_factory.mktemp("scorm-again")
    subprocess.run(["npm", "pack", "--silent", f"scorm-again@{version}"], cwd=folder, check=True)
    with tarfile.open(next(folder.glob("*.tgz"))) as archive:
        return archive.extractfile("package/dist/scorm12.min.js").read()


async def pick_miner(frame: FrameLocator, forks: Lesson, step: int, values: Values) -> None:
    await frame.get_by_role("button", name=f"Pick {values['miner']}").click()
    if delay := values.get("delay"):
        await frame.get_by_role("slider").fill(str(int(delay) - 1))
    await frame.get_by_role("button", name=forks.step[step - 1].fill_button(values)).click()


class Platform:
    """A learning platform with one package and one student. It keeps only what has been committed.

    Like Moodle, it keeps that in every mode, gives credit only in the normal one, and opens a completed attempt only
    for review.
    """

    def __init__(self, other: Host, open_page: OpenPage) -> None:
        self.other = other
        self.open_page = open_page
        self.kept = {"cmi.core.student_id": STUDENT, "cmi.core.student_name": "Müller, Zoë"}

    def upload(self, content: bytes, runtime: bytes) -> None:
        zipfile.ZipFile(io.BytesIO(content)).extractall(self.other.folder)
        (self.other.folder / "scorm12.js").write_bytes(runtime)

    async def launch(
        self, mode: str = "normal", credit: str = "", *, has_storage: bool = True, is_new_tab: bool = False
    ) -> FrameLocator:
        """Open the package on a device that has never seen it, or else in a new tab."""
        if mode == "normal" and self.kept.get(STATUS) == "completed":
            mode = "review"
        credit = credit or ("credit" if mode == "normal" else "no-credit")
        self.is_graded = (mode, credit) == ("normal", "credit")
        given = self.kept | {"cmi.core.lesson_mode": mode, "cmi.core.credit": credit}
        (self.other.folder / "lms.html").write_text(PLATFORM.replace("KEPT", json.dumps(given)), encoding="utf-8")
        self.page = await (self.page.context.new_page() if is_new_tab else self.open_page(DESKTOP))
        if not has_storage:
            await deny_storage(self.page)
        await self.page.goto(f"{self.other.url}lms.html")
        self.player = self.page.frame_locator("#course")
        frame = self.player.frame_locator("iframe")
        await start(frame)
        return frame

    async def leave(self) -> None:
        await self.page.evaluate("course.src = 'about:blank'")
        await self.page.wait_for_function("API.isTerminated()")
        written, committed, errors = await self.page.evaluate("[written, committed, errors]")
        assert errors == []
        for name, value in written:
            assert re.fullmatch(ALLOWED[re.sub(r"\d+", "n", name)], value), name
        if self.is_graded:
            assert committed.pop("cmi.core.exit") == "suspend"
        committed.pop("cmi.core.session_time", None)
        self.kept |= committed
        await self.page.context.close()


async def test_a_package_resumes_on_another_device_with_its_miss(host: Host, other: Host, open_page, runtime) -> None:
    forks = roll_lesson(find_lesson("forks"), choose_seed(find_lesson("forks"), STUDENT))
    platform = Platform(other, open_page)
    platform.upload(build_package(host.url, build_set(["forks"])).content, runtime)
    frame = await platform.launch()
    await make_guess(frame)
    await pick_miner(frame, forks, 1, forks.step[0].solution)
    await frame.locator("#continue").click()
    await platform.page.evaluate("outage = 'fails'")
    await pick_miner(frame, forks, 2, next(wrong.values for wrong in forks.wrong if wrong.step == 2))
    await expect(frame.locator("#task .setback")).to_be_visible()
    await expect(platform.player.get_by_role("alert")).to_contain_text("has not stored")
    await platform.page.evaluate("outage = ''")
    await expect(platform.player.get_by_role("alert")).to_be_hidden()
    await platform.leave()
    assert (platform.kept["cmi.core.lesson_status"], platform.kept["cmi.core.score.raw"]) == ("incomplete", "0")

    frame = await platform.launch(has_storage=False)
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
    await platform.page.frames[-1].wait_for_function("location.hash.startsWith('#set=forks')")
    await platform.leave()
    assert (platform.kept["cmi.core.lesson_status"], platform.kept["cmi.core.score.raw"]) == ("completed", "100")
    assert platform.kept["cmi.suspend_data"].split(".")[-3].startswith("w"), "the first answer to step 2"


REPORTER = """<script>
  var report = (fields) => parent.postMessage({ source: "chainroom", version: 1, type: "suspend", ...fields }, "*");
  addEventListener("message", ({ data }) => (window.resumed = data.state));
  parent.postMessage({ source: "chainroom", version: 1, type: "ready" }, "*");
</script><button>Start</button>"""
"""Stands in for the site, so that a test can send the last answer at once."""
LAST_ANSWER = {"state": "1.2;done", "percent": 75, "is_complete": True, "lessons_percent": 100, "exam_percent": 75}


@pytest.mark.parametrize("outage", ["fails", "throws", "is hidden"])
@pytest.mark.parametrize("waits", [True, False], ids=["waits", "leaves"])
async def test_the_last_score_arrives_after_an_outage(reporting: Platform, outage, waits) -> None:
    platform = reporting
    await platform.launch()
    player, site = platform.page.frames[1:]
    await player.wait_for_function("canProbe")

    await platform.page.evaluate("kind => (outage = kind)", outage)
    await platform.page.route("**/player.js", lambda route: route.abort())
    await site.evaluate("fields => report(fields)", LAST_ANSWER)
    await expect(platform.player.get_by_role("alert")).to_contain_text("has not stored")
    await platform.page.evaluate("outage = ''")
    await platform.page.unroute("**/player.js")
    if waits:
        await player.evaluate("dispatchEvent(new Event('online'))")
        await expect(platform.player.get_by_role("alert")).to_be_hidden()
        assert await platform.page.evaluate("committed['cmi.core.score.raw']") == "75"
    await platform.leave()
    assert {name: value for name, value in platform.kept.items() if "student" not in name} == {
        "cmi.suspend_data": "1.2;done",
        "cmi.core.lesson_status": "completed",
        "cmi.core.score.raw": "75",
        "cmi.objectives.0.id": "lessons-completed",
        "cmi.objectives.0.score.raw": "100",
        "cmi.objectives.1.id": "exam-mark",
        "cmi.objectives.1.score.raw": "75",
    }


@pytest.fixture
async def reporting(other: Host, open_page, runtime) -> Platform:
    """With a package of the short path, whose site is ``REPORTER``."""
    (other.folder / "site").mkdir()
    (other.folder / "site/index.html").write_text(REPORTER, encoding="utf-8")
    platform = Platform(other, open_page)
    platform.upload(build_package(f"{other.url}site/", build_set(["short-path"])).content, runtime)
    return platform


async def report(platform: Platform, fields: dict) -> None:
    player, site = platform.page.frames[1:]
    await site.evaluate("fields => report(fields)", fields)
    await player.wait_for_function("state => suspended === state", arg=fields["state"])


@pytest.mark.parametrize(("state", "score"), [("1.2;forks:0:1:0::r", None), ("1.2;exam-short-path-spy:0:0:::w", "0")])
async def test_a_package_has_no_score_until_the_exam_is_begun(reporting: Platform, state, score) -> None:
    await reporting.launch()
    await report(reporting, asdict(HostedSet(f"set=forks,exam-short-path&student={STUDENT}", state).suspend()))
    await reporting.leave()
    assert reporting.kept["cmi.suspend_data"] == state
    assert [reporting.kept.get(f"cmi.{name}.score.raw") for name in ("core", "objectives.1")] == [score, score]


UNGRADED = [("browse", "no-credit"), ("browse", "credit"), ("normal", "no-credit"), ("review", "credit")]


@pytest.mark.parametrize(("mode", "credit"), UNGRADED)
async def test_a_visit_that_does_not_count_leaves_a_begun_attempt_as_it_is(reporting: Platform, mode, credit) -> None:
    reporting.kept |= {STATUS: "incomplete", "cmi.suspend_data": "1.2", "cmi.core.score.raw": "25"}
    before = dict(reporting.kept)
    student, state = (STUDENT, "1.2") if mode == "review" else ("preview", "")
    await reporting.launch(mode, credit)
    site = reporting.page.frames[2]
    await site.wait_for_function("state => window.resumed === state", arg=state)
    assert site.url.endswith(f"&student={student}")
    await report(reporting, LAST_ANSWER)
    await expect(reporting.player.get_by_role("alert")).to_contain_text("nothing that you do here is stored")
    await reporting.leave()
    assert reporting.kept == before


@pytest.mark.parametrize(("mode", "credit"), [*UNGRADED, ("normal", "credit")])
async def test_a_first_visit_that_is_left_at_once_leaves_the_attempt_open(reporting: Platform, mode, credit) -> None:
    await reporting.launch(mode, credit)
    await reporting.leave()
    for score in (75, 100):  # the second is too late
        await reporting.launch()
        await report(reporting, LAST_ANSWER | {"state": f"1.2;{score}", "percent": score})
        await reporting.leave()
        assert (reporting.kept[STATUS], reporting.kept.get("cmi.core.score.raw")) == ("completed", "75")


async def test_leaving_while_the_connection_is_probed_keeps_the_result(reporting: Platform) -> None:
    await reporting.launch()
    await report(reporting, LAST_ANSWER | {"state": "1.2;50", "percent": 50})
    await reporting.page.route("**/player.js", lambda _: None)  # a slow platform, which hasn't answered yet
    async with reporting.page.expect_request("**/player.js"):
        await report(reporting, LAST_ANSWER | {"state": "1.2;75", "percent": 75})
    await reporting.leave()
    assert (reporting.kept[STATUS], reporting.kept["cmi.core.score.raw"]) == ("completed", "75")


async def expect_stop(page: Page) -> None:
    player = page.frame_locator("#course")
    await expect(player.get_by_role("alert")).to_contain_text("reload the whole page")
    await expect(player.locator("iframe")).to_be_hidden()


@pytest.mark.parametrize("mode", ["normal", "browse"])
async def test_a_page_from_the_history_writes_nothing_until_it_is_reloaded(reporting: Platform, mode) -> None:
    frame = await reporting.launch(mode)
    page = reporting.page
    await page.goto(f"{reporting.other.url}site/")
    await page.go_back()
    await expect_stop(page)
    assert await page.evaluate("[written, API.isInitialized()]") == [[], False]
    await page.reload()
    await start(frame)


async def test_a_page_that_the_browser_has_kept_alive_asks_for_a_reload(reporting: Platform) -> None:
    await reporting.launch()
    for event in ("pagehide", "pageshow"):
        await reporting.page.frames[1].evaluate(
            f"dispatchEvent(new PageTransitionEvent('{event}', {{persisted: true}}))"
        )
    await expect_stop(reporting.page)


async def test_a_tab_writes_nothing_once_another_has_gone_on(reporting: Platform) -> None:
    await reporting.launch()
    old = reporting.page
    await old.evaluate("written = []")
    await reporting.launch(is_new_tab=True)
    await report(reporting, LAST_ANSWER)
    await expect_stop(old)
    await old.frames[2].evaluate("fields => report(fields)", LAST_ANSWER | {"state": "1.2;old"})
    # As in Moodle, a frame that loads again gets the values of the page around it.
    await old.evaluate("() => { API.LMSInitialize = () => 'true'; }")
    await old.frames[1].goto(old.frames[1].url)
    await expect_stop(old)
    assert await old.evaluate("[written, API.isTerminated()]") == [[], False]


@pytest.mark.parametrize("student", [STUDENT, "s-7"], ids=["second attempt", "classmate"])
async def test_another_attempt_in_the_same_browser_starts_empty(reporting: Platform, student) -> None:
    await reporting.launch()
    await report(reporting, LAST_ANSWER)
    first = reporting.page
    reporting.kept["cmi.core.student_id"] = student
    await reporting.launch(is_new_tab=True)
    await reporting.page.frames[2].wait_for_function("window.resumed === ''")
    await report(reporting, LAST_ANSWER | {"state": "1.2;new"})
    assert await reporting.page.evaluate("committed['cmi.suspend_data']") == "1.2;new"
    if student != STUDENT:
        reporting.page = first
        await report(reporting, LAST_ANSWER | {"state": "1.2;more"})


@pytest.mark.parametrize("call", ["LMSInitialize", "LMSGetValue"])
async def test_an_exception_of_the_platform_asks_for_a_reload(reporting: Platform, call) -> None:
    await reporting.launch()
    page = reporting.page
    await page.evaluate("call => { API.LMSInitialize = () => 'true'; API[call] = () => { throw TypeError(); }; }", call)
    await page.frames[1].goto(page.frames[1].url)
    await expect_stop(page)


async def test_entering_a_finished_set_repairs_its_status(host: Host, other: Host, open_page, runtime) -> None:
    exam = build_set(["exam-short-path"])
    state = ";".join([f"1.{exam.revision}", *(f"{task.name}:1:1:::r" for task in exam.lessons)])
    platform = Platform(other, open_page)
    platform.upload(build_package(host.url, exam).content, runtime)
    platform.kept |= {STATUS: "incomplete", "cmi.suspend_data": state, "cmi.core.score.raw": "100"}
    frame = await platform.launch()
    await expect(frame.locator("#score")).to_be_visible()
    await platform.page.wait_for_function("committed[STATUS] === 'completed'")
    await platform.leave()
    assert (platform.kept["cmi.suspend_data"], platform.kept["cmi.core.score.raw"]) == (state, "100")


async def test_a_package_without_a_platform_says_that_nothing_is_graded(host: Host, other: Host, desktop: Page) -> None:
    zipfile.ZipFile(io.BytesIO(build_package(host.url, build_set(["short-path"])).content)).extractall(other.folder)
    await desktop.goto(other.url)
    await expect(desktop.frame_locator("iframe").get_by_role("button", name="Start")).to_be_visible()
    await expect(desktop.get_by_role("alert")).to_contain_text("not graded")
