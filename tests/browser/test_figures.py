"""Figures on the web page, over a native lesson. tests/browser/test_pages.py plays some in the built site."""

import re
from pathlib import Path

import pytest
from msgspec.structs import replace
from playwright.async_api import Locator, Page, expect

from app.course.catalogue import find_lesson, get_own
from app.course.exploring import Gesture
from app.course.records import list_shown_steps
from app.course.subjects.chart import formula
from app.figures.model import Type
from tests.browser.bridge import Bridge
from tests.browser.flaws import PHONE, TURNED_PHONE, find_flaws_both_ways
from tests.browser.player import (
    FIND_SPOT,
    OPENING_MS,
    SIDEWAYS,
    UPRIGHT,
    Player,
    Typist,
    make_guess,
    stop_clock,
    wait_until_ready,
)
from tests.conftest import page_fixture
from tests.helpers.lesson_files import sample_course
from tests.helpers.web_lessons import CAST_LESSON, FIGURE_LESSON, STORY_LESSON

HOLD = "() => { window.isHeld = new Promise((resolve) => (window.release = resolve)) }"
ANSWER_ONE = f"() => {{ release(); ({HOLD})() }}"
READ_STYLE = "(element, name) => getComputedStyle(element).getPropertyValue(name)"
SCROLL_TO_END = """(task) => {
  task.scrollTo(0, task.scrollHeight);
  return task.querySelector("b").getBoundingClientRect().bottom <= task.getBoundingClientRect().bottom + 2;
}"""
FIELD_PAINTER = """import { TextField } from "./parts.js";
export const Chart = (figure, hands) => TextField(hands, "text");"""
TRANSLATE = """(keepsNodes) => {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  for (const node of nodes.filter(({ parentElement }) => parentElement.translate && !parentElement.closest("font"))) {
    const textContent = node.data.toUpperCase();
    if (keepsNodes) node.data = textContent;
    else node.replaceWith(Object.assign(document.createElement("font"), { textContent }));
  }
}"""
"""Translates into capitals. Firefox rewrites a text in place, and Chrome replaces it with an element."""


@page_fixture
async def bridge(open_page, tmp_path: Path) -> Bridge:
    return Bridge(await open_page(UPRIGHT), tmp_path)


@page_fixture
async def player(bridge: Bridge) -> Player:
    """At the first step of a lesson that drags a number."""
    get_own().mkdir(parents=True)
    (get_own() / "sample.toml").write_text(FIGURE_LESSON, encoding="utf-8")
    await bridge.open("sample")
    await bridge.page.locator("#answers button").first.tap()
    await bridge.page.wait_for_selector(".figure-step")
    bridge.actions.clear()
    return Player(bridge.page, bridge)


@pytest.fixture
def page(player: Player) -> Page:
    return player.page


def list_touched(bridge: Bridge) -> list[str]:
    return [values.get("value", action) for action, values in bridge.actions]


@pytest.mark.parametrize("name", [lesson.name for lesson in sample_course()])
async def test_a_finger_finishes_a_lesson_that_fits_the_phone(bridge: Bridge, name: str) -> None:
    page = bridge.page
    player = Player(page, bridge)
    flaws = []
    page.on("console", lambda message: message.type == "error" and flaws.append(message.text))
    await bridge.open(name)
    async for moment in player.play(find_lesson(name)):
        flaws += [f"{moment}: {flaw}" for flaw in await find_flaws_both_ways(page)]
        assert not await page.locator("#map").count(), moment
    assert flaws == []
    assert await page.inner_text("#mark") == "✓ The lesson is complete."
    assert not list_shown_steps(bridge.lesson.run.records)


async def test_the_label_of_an_arrow_between_two_lanes_covers_no_card(bridge: Bridge) -> None:
    page = bridge.page
    await bridge.open("free-token")
    async for moment in Player(page, bridge).play(find_lesson("free-token")):
        if moment == "2-done":
            break
    label = await page.locator(".flows-label").bounding_box()
    thief, site = [await card.bounding_box() for card in (await page.locator(".flows-card").all())[1:]]
    edges = [round(edge) for edge in (thief["x"] + thief["width"], label["x"], label["x"] + label["width"], site["x"])]
    assert edges == sorted(edges)


async def test_labels_stay_inside_their_blocks_on_a_laptop(bridge: Bridge) -> None:
    page = bridge.page
    await page.set_viewport_size({"width": 1366, "height": 650})
    await bridge.open("your-first-payment")
    await make_guess(page)
    await expect(page.locator(".blocks-block").first).to_have_text("block 0")
    assert await Player(page, bridge).find_flaws() == []


async def test_six_blocks_leave_room_for_the_task_and_the_members(bridge: Bridge) -> None:
    page = bridge.page
    await page.set_viewport_size({"width": 360, "height": 640})
    await bridge.open("need-a-chain")
    await make_guess(page)
    await expect(page.locator(".blocks-slot")).to_have_count(6)
    assert await Player(page, bridge).find_flaws() == []


async def test_a_thin_zone_keeps_its_name_and_the_reading_is_the_captions_sum(bridge: Bridge) -> None:
    page = bridge.page
    await page.set_viewport_size({"width": 360, "height": 560})
    await bridge.open("optimistic-rollup")
    await make_guess(page)
    await Player(page, bridge).perform(Gesture("size", "22"))
    share, data = map(float, re.findall(r"\d[\d.]*", await page.inner_text(".figure-caption")))
    assert share % 1
    await expect(page.locator(".chart-point b")).to_have_text(f"{share + data:g}")
    name = await page.get_by_text("cheap enough", exact=True).bounding_box()
    assert name["y"] + name["height"] < (await page.locator(".chart-plot").bounding_box())["y"]


async def test_slanting_arrows_have_heads_too(bridge: Bridge) -> None:
    await bridge.open("exam-short-path-spy")
    lines = await bridge.page.locator(".layers-gap line").all()
    assert lines
    for line in lines:
        marker = (await line.get_attribute("marker-end")).removeprefix("url(").removesuffix(")")
        assert await bridge.page.locator(f"{marker} path").first.evaluate(READ_STYLE, "fill") != "none"


async def test_a_long_script_follows_its_cursor_on_a_small_phone(bridge: Bridge) -> None:
    page = bridge.page
    await page.set_viewport_size({"width": 360, "height": 640})
    await bridge.open("script")
    async for moment in Player(page, bridge).play(find_lesson("script")):
        if moment.startswith("4-") and await page.locator(".code-caret").count():
            break
    for _ in range(4):
        count = await page.locator(".code-word").count()
        await page.locator(".code-key", has_text="CHECKSIG").first.click()
        await expect(page.locator(".code-word")).to_have_count(count + 1)
        await expect(page.locator(".code-caret")).to_be_in_viewport(ratio=0.9)


async def test_a_keyboard_finishes_a_lesson(bridge: Bridge, page: Page) -> None:
    typist = Typist(page, bridge)
    async for moment in typist.play_step(find_lesson("sample"), 1):
        if moment == "wrong":
            await expect(page.get_by_role("button", name="Go back in time")).to_be_focused()
    await expect(page.locator("#continue")).to_be_focused()


async def test_the_button_waits_for_a_gesture_also_after_going_back(bridge: Bridge, player: Player, page: Page) -> None:
    slider = page.get_by_role("slider")
    await slider.press("Enter")
    await expect(page.locator(".figure-caption")).to_contain_text("Move the handle first.")
    await player.perform(Gesture("node", "0"))  # where it already is
    await player.tap(player.find("commit"))
    await bridge.finish_attempt()
    await player.tap(page.locator("#retry"))
    await expect(slider).to_be_focused()
    await expect(player.find("commit")).to_be_disabled()
    await page.keyboard.press("ArrowRight")
    await expect(page.get_by_role("button", name="Stop 2")).to_be_enabled()


async def open_cast(bridge: Bridge, text: str = CAST_LESSON) -> Player:
    get_own().mkdir(parents=True)
    (get_own() / "sample.toml").write_text(text, encoding="utf-8")
    await bridge.open("sample")
    return Player(bridge.page, bridge)


async def test_story_play_and_prediction_are_set_apart(bridge: Bridge) -> None:
    page = bridge.page
    player = await open_cast(bridge, CAST_LESSON.replace("They share the fee.", "They share the fee. " * 12))
    boxes = {}
    async for moment in player.play(find_lesson("sample")):
        assert await player.find_flaws() == []
        if moment == "story":
            assert await page.locator("#story-words b").all_inner_texts() == ["rollup", "batch"]
        elif moment in ("1-start", "1-done"):
            boxes[moment] = await page.locator(".figure").bounding_box()
        elif moment == "1-wrong":
            assert await page.inner_text("#occasion") == "Try it"
            await expect(page.locator(".setback")).to_have_text("→ Each still pays more.")
            await expect(page.get_by_role("slider")).to_be_focused()
        elif moment == "2-wrong":
            assert await page.inner_text("#occasion") == "Predict"
            await expect(page.locator(".setback")).to_have_text("✗ You only send it.")
            await page.get_by_role("button", name="Help").tap()
            await page.get_by_text("Read the story again").tap()
            await expect(page.get_by_text("You pay through")).to_be_visible()
            await page.get_by_role("button", name="Close").tap()
    assert boxes["1-start"] == boxes["1-done"]


async def test_the_longest_texts_scroll_beside_a_whole_figure(bridge: Bridge) -> None:
    page = bridge.page
    text = CAST_LESSON.replace("A batch costs 90 cents.", "A batch costs 90 cents. " * 16)
    player = await open_cast(bridge, text.replace("Bring each", f"{'Think it over. ' * 24}Bring each"))
    await player.tap(page.locator("#start"))
    await page.locator("#answers button").first.tap()
    for size in (PHONE, TURNED_PHONE):
        await page.set_viewport_size(size)
        for whole in ("h1", ".figure", ".figure-bar"):
            await expect(page.locator(whole)).to_be_in_viewport(ratio=1)
        assert (await page.locator(".figure").bounding_box())["height"] > 260
        assert await page.locator("#task").evaluate(SCROLL_TO_END)


async def test_forced_colours_hide_nothing(page: Page) -> None:
    await page.emulate_media(reduced_motion="reduce")
    figure = page.locator(".figure")
    usual = await figure.screenshot()
    await page.emulate_media(forced_colors="active")
    assert await figure.screenshot() == usual
    ground = await page.locator("html").evaluate(READ_STYLE, "background-color")
    assert await page.locator(".dots .done").evaluate(READ_STYLE, "background-color") != ground
    for outlined in await page.locator(".dots i, .figure-bar > button").all():
        assert await outlined.evaluate(READ_STYLE, "border-top-width") != "0px"
        assert await outlined.evaluate(READ_STYLE, "border-top-color") != ground


async def test_enter_commits_from_a_slider_after_its_last_value(bridge: Bridge, player: Player, page: Page) -> None:
    await page.evaluate(HOLD)
    await page.get_by_role("slider").focus()
    for _ in range(4):
        await page.keyboard.press("ArrowRight")
    await page.evaluate(ANSWER_ONE)
    await expect(page.locator(".figure-caption")).to_have_text("2 would stop.")
    await page.keyboard.press("ArrowRight")  # from where the keys have left it, not from the reply
    await page.keyboard.press("Enter")
    await page.keyboard.press("Enter")
    await page.evaluate("release()")
    await player.settle()
    assert list_touched(bridge) == ["1", "4", "5", "commit"]
    await expect(page.get_by_role("button", name="Faster")).to_be_focused()
    await expect(page.locator(".figure-caption")).to_have_attribute("aria-live", "off")
    await bridge.finish_attempt()
    await expect(page.locator("#task")).to_contain_text("✓ It has stopped.")
    await expect(page.locator(".figure-caption")).to_have_attribute("aria-live", "polite")


async def test_a_held_button_repeats_until_the_end_of_the_scale(page: Page) -> None:
    await page.get_by_role("button", name="Node: more").hover()
    await page.mouse.down()
    await expect(page.locator(".figure-caption")).to_have_text("8 would stop.")
    await page.mouse.up()


async def test_lifting_the_finger_from_a_held_button_is_no_further_press(bridge: Bridge, page: Page) -> None:
    await page.get_by_role("button", name="Node: more").hover()
    await stop_clock(page)
    await page.mouse.down()
    await page.clock.run_for(360)
    await expect(page.locator(".figure-caption")).to_have_text("2 would stop.")
    await page.mouse.up()
    await wait_until_ready(page)
    assert list_touched(bridge) == ["1"]


@page_fixture
async def commit_spot(bridge: Bridge, player: Player, page: Page) -> list[float]:
    """Where a finger has just committed the solution, and “Go on” has appeared. The page's clock stands still."""
    await player.perform(Gesture(await page.get_by_role("slider").get_attribute("data-control"), "5"))
    await stop_clock(page)
    spot = await player.find("commit").evaluate(FIND_SPOT)
    await page.touchscreen.tap(*spot)
    await player.settle()
    await bridge.finish_attempt()
    return spot


async def test_the_second_of_a_double_tap_does_not_skip_the_outcome(
    bridge: Bridge, player: Player, page: Page, commit_spot: list[float]
) -> None:
    for elapsed_ms, last_action in ((OPENING_MS - 1, "commit"), (1, "continue")):
        await page.clock.run_for(elapsed_ms)
        await page.touchscreen.tap(*commit_spot)
        await player.settle()
        assert list_touched(bridge)[-1] == last_action


async def test_only_the_keyboard_gets_a_ring_around_the_focus(page: Page, commit_spot: list[float]) -> None:
    has_ring = """() => {
        const { outlineStyle, outlineWidth } = getComputedStyle(document.activeElement);
        return outlineStyle !== "none" && outlineWidth !== "0px";
    }"""
    await expect(page.locator("button:focus")).to_be_visible()
    assert not await page.evaluate(has_ring)
    await page.keyboard.press("Shift+Tab")
    assert await page.evaluate(has_ring)


async def test_a_tap_elsewhere_ends_a_double_tap(
    bridge: Bridge, player: Player, page: Page, commit_spot: list[float]
) -> None:
    await player.tap(page.locator(".figure-caption"))
    await page.touchscreen.tap(*commit_spot)
    await player.settle()
    assert list_touched(bridge)[-1] == "continue"


async def test_quick_taps_on_a_stepper_and_elsewhere_all_count(bridge: Bridge, player: Player, page: Page) -> None:
    await stop_clock(page)
    for name in ("more", "more", "more", "less"):
        await player.tap(page.get_by_role("button", name=f"Node: {name}"))
    await player.tap(player.find("commit"))
    assert list_touched(bridge) == ["1", "2", "3", "2", "commit"]


async def test_a_held_enter_and_a_busy_button_press_once(bridge: Bridge, player: Player, page: Page) -> None:
    await player.tap(page.get_by_role("button", name="Node: more"))
    bridge.actions.clear()
    await player.find("commit").focus()
    for _ in range(2):
        await page.keyboard.down("Enter")
        await player.settle()
    await page.keyboard.up("Enter")
    assert list_touched(bridge) == ["commit"]
    await page.evaluate(HOLD)
    for _ in range(2):
        await page.get_by_role("button", name="Faster").press("Enter")
    await page.evaluate("release()")
    await player.settle()
    assert list_touched(bridge) == ["commit", "faster"]


async def test_a_report_about_an_earlier_run_is_not_drawn(page: Page) -> None:
    await page.evaluate("deliver(JSON.stringify([['page', { ticket: 0, view: null }]]))")
    assert await page.locator(".figure-step").count() == 1


async def test_the_figure_is_beside_the_words_when_there_is_room(player: Player, page: Page) -> None:
    for size in (SIDEWAYS, {"width": 1366, "height": 768}):
        await page.set_viewport_size(size)
        words = await page.locator("#task").bounding_box()
        figure = await page.locator(".figure").bounding_box()
        assert figure["x"] > words["x"] + words["width"]
        assert figure["height"] > 0.75 * size["height"]
        assert await player.find_flaws() == []


async def test_help_has_hints_and_shows_the_step(bridge: Bridge, page: Page) -> None:
    await page.get_by_role("button", name="Help").tap()
    await page.get_by_role("button", name="Hint").tap()
    await expect(page.get_by_role("dialog")).to_contain_text("Hint: It is in the middle.")
    await page.get_by_text("What do these words mean?").tap()
    await expect(page.locator("#help details p").first).to_be_visible()
    await page.get_by_role("button", name="Show me").tap()
    await expect(page.get_by_role("dialog")).to_contain_text("try it yourself first")
    await page.get_by_role("button", name="Keep trying").tap()
    await expect(page.locator("#lesson")).to_have_attribute("data-stage", "step")
    await page.get_by_role("button", name="Help").tap()
    await page.get_by_role("button", name="Show me").tap()
    await page.get_by_role("button", name="Show the solution").tap()
    await expect(page.get_by_role("dialog")).to_be_hidden()
    await expect(page.locator(".figure-caption")).to_have_text("6 would stop.")


@pytest.mark.parametrize("keeps_nodes", [False, True])
async def test_a_translated_page_neither_repeats_nor_goes_stale(player: Player, page: Page, keeps_nodes: bool) -> None:
    for number in (2, 3, 4):
        await page.evaluate(TRANSLATE, keeps_nodes)
        await player.tap(page.get_by_role("button", name="Node: more"))
        assert await page.inner_text(".figure-caption") == f"{number} would stop."
        assert await player.find("commit").inner_text() == f"Stop {number}"
        assert await page.inner_text("#task") == "EACH NODE HAS A MEMPOOL. STOP THE SIXTH.", "it stays translated"


@pytest.mark.usefixtures("third_edition")
async def test_a_hash_in_a_sentence_is_not_translated(bridge: Bridge) -> None:
    await bridge.open("merkle")
    page = bridge.page
    await page.locator("#answers button").first.tap()
    await expect(page.locator(".figure-caption")).to_contain_text("hashes to 0e84.")
    await page.evaluate(TRANSLATE, False)
    assert "HASHES TO 0e84." in await page.inner_text(".figure-caption")


@page_fixture
async def field(bridge: Bridge, page: Page, monkeypatch: pytest.MonkeyPatch) -> Locator:
    """In place of the sample's chart, a field whose text is the caption."""
    build = formula.Subject.build

    def build_field(subject, moment):
        text = moment.entries.get("text", "")
        control = Type(id="text", label="Text", key="text", value=text, letters=20)
        return replace(build(subject, moment), controls=(control,), sentence=f"Typed: {text}")

    monkeypatch.setattr(formula.Subject, "build", build_field)
    await page.route("**/chart.js", lambda route: route.fulfill(body=FIELD_PAINTER, content_type="text/javascript"))
    await page.reload()
    await page.get_by_label("Text").tap()
    return page.get_by_label("Text")


async def test_a_late_reply_eats_no_letters_and_the_field_stays_above_the_keyboard(field: Locator, page: Page) -> None:
    caption = page.locator(".figure-caption")
    await page.set_viewport_size({"width": 390, "height": 330})
    await page.evaluate(HOLD)
    await page.keyboard.type("o")
    await page.wait_for_function("window.awaited === window.isHeld")
    await page.keyboard.type("tt")
    await page.evaluate(ANSWER_ONE)
    await expect(caption).to_have_text("Typed: o")
    await page.keyboard.type("er")
    await page.evaluate("() => { release(); window.isHeld = null }")
    await expect(caption).to_have_text("Typed: otter")
    await expect(field).to_be_in_viewport(ratio=1)
    await expect(caption).to_be_in_viewport(ratio=1)


async def test_a_step_without_a_figure_shows_the_story_of_its_run(bridge: Bridge) -> None:
    page = bridge.page
    get_own().mkdir(parents=True)
    (get_own() / "sample.toml").write_text(STORY_LESSON, encoding="utf-8")
    await bridge.open("sample")
    await page.locator("#answers button").first.tap()
    await expect(page.locator("#headline")).to_contain_text("two banks")
    await expect(page.locator("#story .figure-caption")).to_contain_text("how the naive bank pays")
    await page.get_by_role("button", name="Watch").tap()
    await page.get_by_role("button", name="Pause").wait_for()
    await bridge.finish_attempt()
    await expect(page.locator("#headline")).to_contain_text("again and again")
    await expect(page.locator("#map")).to_have_count(0)
    caption = page.locator("#story .figure-caption")
    first = await caption.inner_text()
    await page.get_by_role("button", name="Call: more").tap()
    await expect(caption).not_to_have_text(first)
