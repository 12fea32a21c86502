"""What a SCORM package does about long breaks and downloads, and when it restores unsent answers."""

import pytest
from playwright.async_api import expect

from tests.browser.learning_platform import PROGRESS, SCORE, STATUS, STUDENT, Platform, Tab

REPEAT = "Please repeat"
UNSENT = "1;r1;w2;r3;r-last"


async def time_out_with_unsent_answers(tab: Tab) -> Tab:
    await tab.answer("r1", "w2")
    tab.platform.outage = "503"
    await tab.answer("r3", "r-last")
    tab.platform.outage = ""
    await tab.pass_time(31)
    await tab.expect_stop()
    await tab.leave()
    assert tab.platform.kept[PROGRESS] == "1;r1;w2"
    return tab


def move_package(platform: Platform, folder: str) -> None:
    for name in ("index.html", "player.js"):
        platform.files[f"/package/{folder}/{name}"] = platform.files[f"/package/{name}"]
    platform.folder = f"/package/{folder}"


@pytest.mark.parametrize("stored", ["1;r1;w2", "1;r1;w2;r3", UNSENT])
async def test_unsent_answers_survive_the_timeout(platform: Platform, stored) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    await expect(tab.alert).to_contain_text("Use the same tab")
    backups = str(await tab.get_backups())
    assert [text in backups for text in (UNSENT, STUDENT, "Zoë")] == [True, False, False]
    platform.kept[PROGRESS] = stored
    await tab.press_reload()
    await tab.expect_open(UNSENT)
    assert [platform.kept[name] for name in (PROGRESS, SCORE, STATUS)] == [UNSENT, "3", "completed"]
    assert await tab.get_backups() == {}


async def test_unsent_answers_survive_a_preview_a_second_outage_and_a_login(platform: Platform) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    for mode, state in (("browse", ""), ("review", "1;r1;w2")):
        platform.mode = mode
        await tab.enter()
        assert (await tab.get_state(), platform.kept[SCORE]) == (state, "1")
    platform.mode = "normal"
    platform.outage = "writes break off"
    await tab.reload()
    await tab.leave()
    platform.outage = ""
    await tab.page.evaluate("localStorage.clear()")  # as Moodle does at a login
    await tab.enter()
    await tab.expect_open(UNSENT)


@pytest.mark.parametrize(
    ("stored", "student"),
    [("", STUDENT), ("1;r1", STUDENT), ("1;r1;w2;w-phone", STUDENT), ("1;r1;w2", "s-7")],
    ids=["new attempt", "new attempt that began alike", "another device", "classmate"],
)
async def test_unsent_answers_that_do_not_fit_are_erased(platform: Platform, stored, student) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    platform.kept |= {PROGRESS: stored, "cmi.core.student_id": student}
    await tab.page.evaluate("localStorage.clear()")
    await tab.enter()
    assert (await tab.get_state(), platform.kept[PROGRESS], await tab.get_backups()) == (stored, stored, {})
    assert (REPEAT in await tab.alert.text_content()) == (student == STUDENT)
    await tab.answer("r4")
    await expect(tab.alert).to_be_hidden()


async def test_nothing_is_restored_onto_empty_progress(platform: Platform) -> None:
    tab = await platform.enter()
    platform.outage = "writes break off"
    await tab.answer("r1")
    await tab.reload()
    await expect(tab.alert).to_contain_text(REPEAT)
    assert (await tab.get_state(), await tab.get_backups()) == ("", {})


async def test_a_cached_page_restores_nothing_over_another_tabs_answers(platform: Platform) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    other = await platform.enter(tab.device)
    await other.answer("r-other")
    platform.repeated_page = await other.get_page_number()
    await tab.reload()
    assert platform.kept[PROGRESS] == "1;r1;w2;r-other"


@pytest.mark.parametrize(
    ("first", "other", "again"), [("a", "b", "a"), ("7/mod_scorm/1", "8/mod_scorm/1", "7/mod_scorm/2")]
)
async def test_unsent_answers_stay_with_their_activity(platform: Platform, first, other, again) -> None:
    move_package(platform, first)
    tab = await time_out_with_unsent_answers(await platform.enter())
    move_package(platform, other)
    await tab.enter()
    assert await tab.get_state() == "1;r1;w2"
    if "mod_scorm" in other:
        await expect(tab.alert).to_be_hidden()
    move_package(platform, again)
    await tab.enter()
    await tab.expect_open(UNSENT)


async def test_a_review_erases_answers_that_have_arrived(platform: Platform) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    platform.kept |= {PROGRESS: UNSENT, STATUS: "completed"}
    await tab.enter()
    assert await tab.get_backups() == {}


async def test_a_damaged_backup_locks_nobody_out(platform: Platform) -> None:
    tab = await time_out_with_unsent_answers(await platform.enter())
    await tab.page.evaluate("sessionStorage.setItem(sessionStorage.key(0), '{')")
    await tab.press_reload()
    await expect(tab.alert).to_contain_text(REPEAT)
    assert await tab.get_state() == "1;r1;w2"


async def test_a_download_neither_causes_a_warning_nor_hides_one(platform: Platform) -> None:
    tab = await platform.enter()
    await tab.download()
    await tab.answer("r1")
    await tab.expect_open("1;r1")
    platform.outage = "writes break off"
    await tab.answer("r-last")
    await tab.download()
    await expect(tab.alert).to_contain_text("has not confirmed")
    platform.outage = ""
    await tab.pass_time()
    await tab.expect_open("1;r1;r-last")
    assert (platform.scores, platform.kept[STATUS]) == ({"1", "2"}, "completed")


async def test_activity_postpones_the_timeout_but_does_not_undo_it(platform: Platform) -> None:
    tab = await platform.enter()
    for _ in range(2):
        await tab.pass_time(29)
        await tab.touch_task()
    await tab.expect_open("")
    await tab.page.evaluate("document.body.style.height = '500vh'; scrollTo(0, 2000)")
    await tab.page.evaluate("frames[0].skippedMs += 31 * 60_000")  # asleep, so no timer has run
    await tab.touch_task()
    await tab.expect_stop()
    await expect(tab.alert).to_be_in_viewport()


async def test_a_finished_exam_stays_on_screen_but_writes_nothing_after_the_timeout(platform: Platform) -> None:
    tab = await platform.enter()
    await tab.answer("r-last")
    requests = set(platform.requests)
    await tab.pass_time(31)
    await tab.touch_task()
    await tab.expect_open("1;r-last")
    await tab.answer("r-late")
    await tab.expect_stop()
    await tab.leave()
    assert platform.requests == requests
