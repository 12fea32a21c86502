"""A link to a distant moment says how far it is computed, and can be given up."""

from collections.abc import Iterator

import pytest
from playwright.async_api import Page, expect

from app.run.sharing import write_line
from app.run.starting import build_session
from chain.units import HOUR
from tests.test_browser import see
from tests.web_host import Host, serve_folder


@pytest.fixture
def host(site: None, request: pytest.FixtureRequest) -> Iterator[Host]:
    with serve_folder(request.config.rootpath / "try") as served:
        yield served


async def test_a_distant_moment_can_be_cancelled_on_the_page_and_in_the_program(host: Host, phone: Page) -> None:
    line = write_line(build_session("classroom", 7, None).simulation, 20 * HOUR)
    cancel = phone.get_by_role("button", name="Cancel")
    progress = phone.get_by_role("progressbar")

    await phone.goto(f"{host.url}#{line}&view=network&on=page")
    await cancel.tap()
    await expect(phone.get_by_role("heading")).to_have_text("Now break it yourself")
    await expect(phone.get_by_role("button", name="Mend all")).to_be_visible()

    await phone.goto(f"{host.url}#{line}&view=chain")
    await expect(progress).to_be_visible()
    await cancel.tap()
    await see(phone, "Stopped at")
    await expect(progress).to_be_hidden()
    await expect(phone.locator("#caption")).not_to_contain_text("Recomputed")
