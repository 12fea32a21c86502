"""Export and Import on the map of the course."""

import zipfile
from pathlib import Path

from playwright.async_api import Page, expect

from app.base.storage.throwaway_file import THROWAWAY_FILE
from tests.app.course.homework.homework_files import pack, play_homework
from tests.browser.host import serve_folder
from tests.browser.waiting import poll
from tests.browser.xterm import run_python

HAS_THROWAWAY = f"from app.base.storage.paths import get_home; (get_home() / {THROWAWAY_FILE!r}).exists()"
WITHOUT_PYTHON = "Object.defineProperty(navigator, 'connection', { value: { saveData: true } })"


async def export(page: Page, target: Path) -> list[str]:
    async with page.expect_download() as download:
        await page.locator("#backup").get_by_role("button", name="Export").press("Enter")
    await (await download.value).save_as(target)
    with zipfile.ZipFile(target) as archive:
        return archive.namelist()


async def choose(page: Page, file: Path) -> None:
    async with page.expect_file_chooser() as chooser:
        await page.get_by_role("button", name="Import").tap()
    await (await chooser.value).set_files(file)


async def test_an_import_that_waits_for_python_is_done_or_asked_for_again(site, phone, request, tmp_path: Path) -> None:
    file = tmp_path / "chainroom"  # it has lost its suffix
    file.write_bytes(pack({"saves/merkle.json": play_homework("", "merkle")}))
    backup = phone.locator("#backup")
    await phone.add_init_script(WITHOUT_PYTHON)
    with serve_folder(request.config.rootpath / "try") as host:
        await phone.goto(f"{host.url}#course")
        host.behind_sign_in.add("worker.js")
        await choose(phone, file)
        await expect(backup).to_contain_text("“chainroom” is not imported yet.")
        await expect(backup).to_contain_text("couldn't start")
        host.behind_sign_in.clear()
        await phone.get_by_role("button", name="Try again").tap()
        await expect(phone.locator("#notice")).to_contain_text(
            "Not imported, since the page was reloaded: “chainroom”."
        )

        await choose(phone, file)
        await expect(backup).to_contain_text("is not imported yet")
        assert "saves/merkle.json" in await export(phone, tmp_path / "backup.zip")
        await expect(backup).to_contain_text("Your progress has arrived: 1 finished lesson")
        await expect(phone.locator("#lessons")).to_contain_text("1 of ")


async def test_progress_moves_to_another_browser_without_the_program(site, open_page, request, tmp_path: Path) -> None:
    first = await open_page()
    second = await open_page()
    await second.add_init_script(WITHOUT_PYTHON)
    with serve_folder(request.config.rootpath / "try") as host:
        await first.goto(f"{host.url}#course")
        await first.get_by_role("button", name="Export").tap()  # while Python is still loading
        await expect(first.locator("#notice")).to_have_text("This browser has nothing to export yet.")
        await first.goto(f"{host.url}#lesson=forks")
        await first.locator("#lesson[data-stage] #start").press("Enter")
        await first.locator("#answers button").first.press("Enter")
        await expect(first.locator("#task")).to_be_visible()
        await first.goto(f"{host.url}#course")
        names = await export(first, tmp_path / "backup.zip")
        assert "saves/last.json" not in names
        await expect(first.locator("#notice")).to_contain_text("The file is a backup")
        await expect(first.locator("#notice")).not_to_contain_text("throwaway")

        await second.goto(f"{host.url}#course")
        await choose(second, tmp_path / "backup.zip")
        await expect(second.locator("#notice")).to_contain_text("Your progress has arrived: 1 begun lesson")
        await expect(second.locator(".trail a[href='#lesson=forks']").first).to_contain_text("begun")
        assert not await run_python(second, "import sys; 'textual' in sys.modules")


async def test_the_export_says_how_to_take_a_throwaway_account_along(site, desktop, request, tmp_path: Path) -> None:
    advice = "Your throwaway account is left out. To take it along, choose “Open the whole program”"
    with serve_folder(request.config.rootpath / "try") as host:
        await desktop.goto(f"{host.url}#scenario=classroom&view=pay")
        await expect(desktop.locator("html")).to_have_attribute("data-engine", "ready")
        await poll(lambda: run_python(desktop, HAS_THROWAWAY), bool)
        await desktop.goto(f"{host.url}#course")
        for _ in ("while the program runs behind the map", "without the program"):
            names = await export(desktop, tmp_path / "backup.zip")
            assert "saves/last.json" in names
            assert THROWAWAY_FILE not in names
            await expect(desktop.locator("#notice")).to_contain_text(advice)
            await desktop.reload()
