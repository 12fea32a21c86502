"""A phone that mines gets its page with the answer to its taps, and a question no later than an idle one."""

from collections.abc import AsyncIterator
from dataclasses import dataclass, field

import httpx2
import pytest
from playwright.async_api import Page, expect

from tests.app.server.stage_pages import connect
from tests.browser.player import stop_clock
from tests.browser.waiting import poll
from tests.conftest import page_fixture
from tests.helpers.class_pages import join

QUESTION = {"ask": "Who checks?", "answers": ["Banks", "Nodes"]}
POLL_MS = 2000
TAP_MS = 250
COUNT_POLLS = """() => {
  const wait = window.setTimeout;
  window.polls = 0;
  window.setTimeout = (act, ...more) => {
    if (act.name === "follow") window.polls += 1;
    return wait(act, ...more);
  };
}"""
NO_LUCK = """const parse = Response.prototype.json;
Response.prototype.json = async function () {
  const answer = await parse.call(this);
  for (const mining of [answer?.mining, answer?.page?.mining]) if (mining) mining.target = "000000";
  return answer;
}"""
"""A page sends a winning tap at once."""


@dataclass
class Miner:
    """A phone whose clock only the test moves."""

    phone: Page
    teacher: httpx2.AsyncClient
    requests: list[str] = field(default_factory=list)

    async def tap_for(self, span_ms: int) -> None:
        for _ in range(span_ms // TAP_MS):
            await self.phone.evaluate("document.getElementById('mine')?.click()")
            await self.phone.clock.run_for(TAP_MS)

    async def wait_for_polls(self, count: int) -> None:
        await poll(lambda: self.phone.evaluate("window.polls"), lambda polls: polls >= count)


@page_fixture
async def miner(serve, phone: Page) -> AsyncIterator[Miner]:
    served = serve("--class", "--seed", "5")
    await phone.add_init_script(NO_LUCK)
    await join(phone, served.url, served.code, "Ana")
    await stop_clock(phone)
    await phone.evaluate(COUNT_POLLS)
    async with connect(served.url, served.teacher.rpartition("=")[2]) as teacher:
        miner = Miner(phone, teacher)
        await miner.wait_for_polls(1)  # the last one by the real clock
        phone.on("request", lambda request: miner.requests.append(request.url.rpartition("/class")[2]))
        yield miner


async def test_a_phone_that_taps_sends_one_request_in_two_seconds_and_misses_nothing(miner: Miner) -> None:
    await miner.teacher.post("/run/actions", json={"text": "lag @Ana by 2s for 5m"})
    for count in 2, 3, 4:
        await miner.tap_for(POLL_MS)
        await miner.wait_for_polls(count)
    assert miner.requests == ["/me/taps"] * 3
    await expect(miner.phone.locator("#struck")).to_contain_text("our node")
    await miner.phone.clock.run_for(POLL_MS)
    await miner.wait_for_polls(5)
    assert miner.requests[3:] == ["/me"], "once the thumb rests"


@pytest.mark.parametrize("has_plan", [False, True], ids=["taps count", "taps are refused"])
async def test_a_question_reaches_a_phone_that_taps_within_two_seconds(miner: Miner, has_plan: bool) -> None:
    if has_plan:
        plan = 'title = "A race"\n[[part]]\nscene = "mining"\n'
        await miner.teacher.put("/class/plan", json={"name": "race.toml", "text": plan})
    await miner.tap_for(POLL_MS)
    await miner.wait_for_polls(2)
    await miner.teacher.put("/class/question", json=QUESTION)
    await miner.tap_for(POLL_MS)
    await expect(miner.phone.get_by_role("button", name="Nodes")).to_be_visible()
    await expect(miner.phone.locator("#problem")).to_have_count(0)


async def test_taps_that_are_stuck_hold_up_no_question(miner: Miner) -> None:
    await miner.phone.route("**/me/taps", lambda _: None)
    await miner.teacher.put("/class/question", json=QUESTION)
    await miner.tap_for(2 * POLL_MS)
    await expect(miner.phone.get_by_role("button", name="Nodes")).to_be_visible()
