"""A press counts once, in order, and for what was shown. test_every_press.py tries each route."""

import asyncio
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from app.server import presses
from app.server.authentication import BODY_LIMIT_BYTES
from chain.units import SECOND
from tests.helpers.class_rooms import open_room
from tests.helpers.presses import Presser

PAY = ("POST", "/class/me/payments")
PAYMENT = {"to": "Ben", "amount": "7"}
QUESTION = {"ask": "Who checks?", "answers": ["Banks", "Nodes", "Nobody"], "is_poll": False}
LOCK = ("PATCH", "/class/controls", {"is_locked": True})
SPLIT = ("POST", "/run/actions", {"text": "partition half for 1m"})
HEAL = ("POST", "/run/actions", {"text": "heal everything"})
STOP = ("POST", "/run/actions", {"text": "stop-node node=@Ana"})
ASK = ("PUT", "/class/question", QUESTION)


@pytest_asyncio.fixture
async def page(saves, access, monkeypatch) -> AsyncIterator[Presser]:
    room = await open_room(saves, access, ["Ana", "Ben"])
    room.host.session.is_playing = True
    room.run(60 * SECOND)  # until they have coins
    yield Presser(room, monkeypatch)
    await room.host.close()


async def count_payments(page: Presser) -> int:
    return sum(payment["text"] == "-7 CR · Ben" for payment in (await page.room.read_phone())["sent"])


async def test_copies_at_the_same_time_pay_once_and_equal_presses_pay_twice(page: Presser) -> None:
    ana = page.room.students[0]
    for count in 1, 2:
        key = await page.make_key()
        responses = await asyncio.gather(*(page.send(key, *PAY, ana, **PAYMENT) for _ in range(3)))
        assert [response.status_code for response in responses] == [201] * 3
        assert await count_payments(page) == count


async def test_a_key_without_a_time_stops_repeats_and_serves_one_request_and_token(page: Presser) -> None:
    ana, ben = page.room.students
    for key in "one", '"one"':
        assert (await page.send(key, *PAY, ana, **PAYMENT)).status_code == 201
    assert (await page.send("one", *PAY, ana, to="Ben", amount="8")).json()["rule"] == "press/key"
    assert "yourself" in (await page.send("one", *PAY, ben, **PAYMENT)).json()["detail"]
    for key in '"two";pressed=soon', '"two"; pressed', '"two" ;pressed="5e44a1c0-1"':
        assert (await page.send(key, *PAY, ana, **PAYMENT)).status_code == 400
    assert await count_payments(page) == 1


@pytest.mark.parametrize(
    "header",
    [
        '"k"; pressed={}',
        '"k";pressed={};try=2',
        '"k";  via="a;b";new; pressed={}',
        '"k;pressed=";pressed={}',
        "k; pressed={}",
    ],
)
async def test_the_time_is_found_among_other_parameters(page: Presser, header: str) -> None:
    late = (await page.make_key()).partition("pressed=")[2]
    page.now_ms += presses.PATIENCE_MS
    response = await page.send(header.format(late), *PAY, page.room.students[0], **PAYMENT)
    assert response.json()["rule"] == "press/late"


@pytest.mark.parametrize(
    ("earlier", "later", "rule"),
    [
        (LOCK, ("PATCH", "/class/controls", {"is_locked": False}), "press/replaced"),
        (LOCK, ("PATCH", "/class/controls", {"has_messages": False}), None),
        (LOCK, ("PATCH", "/class/controls", {"is_locked": "no"}), None),
        (SPLIT, HEAL, "press/overtaken"),
        (HEAL, SPLIT, "press/overtaken"),
        (SPLIT, STOP, None),
        (STOP, ("POST", "/run/actions", {"text": "start-node node=@Ana"}), "press/replaced"),
        (ASK, ("PUT", "/class/plan", {"name": "single-period"}), "press/overtaken"),
        (ASK, LOCK, None),
    ],
)
async def test_a_late_press_is_refused_only_if_it_could_undo_a_later_one(page: Presser, earlier, later, rule) -> None:
    if earlier is STOP:
        await page.press(*STOP[:2], **STOP[2])
    key = await page.make_key()
    await page.press(*later[:2], **later[2])
    response = await page.send(key, *earlier[:2], **earlier[2])
    assert response.is_success if rule is None else response.json()["rule"] == rule


async def test_the_later_answer_stays_whichever_arrives_first(page: Presser) -> None:
    await page.room.do("PUT", "/class/question", **QUESTION)
    ana = page.room.students[0]
    for order in (0, 1, 2), (2, 1, 0), (1, 2, 0):
        keys = [await page.make_key() for _ in order]
        await asyncio.gather(*(page.send(keys[own], "POST", "/class/me/vote", ana, answer=own) for own in order))
        assert (await page.room.read_phone())["question"]["own"] == 2


async def test_a_time_in_the_future_holds_up_no_later_press(page: Presser) -> None:
    page.now_ms += 10**6
    key = await page.make_key()
    page.now_ms -= 10**6
    await page.send(key, "PATCH", "/class/controls", is_locked=True)
    assert (await page.press("PATCH", "/class/controls", is_locked=False)).is_success


async def test_after_a_restart_a_repeat_is_refused_and_since_pays_once(page: Presser) -> None:
    ana = page.room.students[0]
    since = (await page.room.read_phone())["commands"]
    key = await page.make_key()
    assert not (await page.send(key, *PAY, ana, **PAYMENT)).json()["is_repeat"]
    await page.room.restart()
    assert (await page.send(key, *PAY, ana, **PAYMENT)).json()["rule"] == "press/unknown"
    assert (await page.press(*PAY, ana, **PAYMENT, since=since)).json()["is_repeat"]
    assert await count_payments(page) == 1


async def test_a_flood_is_forgotten_first_and_its_repeats_are_refused(page: Presser, monkeypatch) -> None:
    monkeypatch.setattr(presses, "MEMORY_BYTES", 5 * presses.OVERHEAD_BYTES)
    ana = page.room.students[0]
    payment_key = await page.make_key()
    await page.send(payment_key, *PAY, ana, **PAYMENT)
    keys = []
    for _ in range(6):
        keys.append(await page.make_key())
        assert (await page.send(keys[-1], "POST", "/class/code")).is_success
    assert (await page.send(keys[0], "POST", "/class/code")).json()["rule"] == "press/unknown"
    assert (await page.send(payment_key, *PAY, ana, **PAYMENT)).status_code == 201
    assert (await count_payments(page), page.room.room.controls.code_changes) == (1, 6)


async def test_mining_taps_crowd_out_no_payment_that_may_still_be_repeated(page: Presser, monkeypatch) -> None:
    monkeypatch.setattr(presses, "MEMORY_BYTES", 10 * presses.OVERHEAD_BYTES)
    ana = page.room.students[0]
    payment_key = await page.make_key()
    await page.send(payment_key, *PAY, ana, **PAYMENT)
    delayed_key = await page.make_key()
    for number in range(6):
        page.now_ms += 2000
        assert (await page.send(f'"taps {number}"', "POST", "/class/me/taps", ana, version="")).is_success
    assert (await page.send(payment_key, *PAY, ana, **PAYMENT)).status_code == 201
    assert await count_payments(page) == 1
    assert (await page.send(delayed_key, *PAY, ana, **PAYMENT)).status_code == 201


async def test_each_request_counts_once_towards_the_rate(page: Presser, monkeypatch) -> None:
    key = await page.make_key()
    monkeypatch.setattr("app.server.rate_limit.REQUESTS_PER_S", 0.001)
    monkeypatch.setattr("app.server.rate_limit.BURST", 3.5)
    statuses = [(await page.send(key, "POST", "/class/code")).status_code for _ in range(4)]
    assert statuses == [200, 200, 200, 429]


async def test_a_body_without_a_stated_size_is_limited(page: Presser) -> None:
    async def write() -> AsyncIterator[bytes]:
        yield b" " * (BODY_LIMIT_BYTES + 1)

    headers = {"Authorization": f"Bearer {page.room.teacher}", "Idempotency-Key": await page.make_key()}
    assert (await page.room.client.post("/class/code", content=write(), headers=headers)).status_code == 413


async def test_the_old_link_gets_only_the_repeat_of_beginning_a_class(page: Presser) -> None:
    code_key = await page.make_key()
    await page.send(code_key, "POST", "/class/code")
    key = await page.make_key()
    token = (await page.send(key, "POST", "/class", name="7b")).json()
    assert (await page.send(key, "POST", "/class", name="7b")).json() == token
    refused = [
        await page.send(code_key, "POST", "/class/code"),
        await page.send(key, "POST", "/class", name="7c"),
        await page.send(key, "GET", "/class"),
        await page.send(key, "POST", "/class", page.room.students[0], name="7b"),
        await page.press("POST", "/class", name="7b"),
    ]
    assert {response.status_code for response in refused} == {403}


@pytest.mark.parametrize(
    ("shown", "begin", "orders"),
    [
        ("question", ASK, [("POST", "/class/question/answer", {"right": 0}), ("DELETE", "/class/question", {})]),
        ("guide", ("PUT", "/class/lesson", {"name": "fees"}), [("DELETE", "/class/lesson", {})]),
        (
            "bait",
            ("PUT", "/class/bait", {"name": "bonus"}),
            [
                ("POST", "/class/me/bait", {"signs": True}),
                ("PUT", "/class/bait/hands", {"signs": True, "count": 1}),
                ("POST", "/class/bait/result", {}),
                ("DELETE", "/class/bait", {}),
            ],
        ),
    ],
)
async def test_an_order_for_what_is_over_leaves_its_equal_successor_alone(page: Presser, shown, begin, orders) -> None:
    room = page.room
    ids = []
    for _ in range(2):
        await room.do(*begin[:2], **begin[2])
        ids.append((await room.do("GET", "/class"))[shown]["id"])
    for method, path, body in orders:
        token = room.students[0] if "/me/" in path else ""
        assert (await room.send(method, path, token, **body, id=ids[0])).json()["rule"] == "command/target"
        await room.do(method, path, token, **body, id=ids[1])


async def test_a_payment_that_arrives_after_leaving_is_refused_in_plain_words(page: Presser) -> None:
    ana = page.room.students[0]
    key = await page.make_key()
    await page.room.do("DELETE", "/class/me", ana)
    response = await page.send(key, *PAY, ana, **PAYMENT)
    assert response.status_code == 403
    assert response.json()["detail"] == "You are no longer in the class, so nothing was done."


async def test_an_order_for_a_student_spares_the_next_one_on_that_node(page: Presser) -> None:
    room = page.room
    ben = (await room.do("GET", "/class"))["participants"][1]
    path = f"/class/participants/{ben['node']}"
    await room.do("DELETE", path)
    await room.join("Cem")
    for method, end in ("PATCH", ""), ("DELETE", ""), ("POST", "/ban"):
        assert (await room.send(method, path + end, name="Benno", id=ben["id"])).json()["rule"] == "command/target"
    assert room.room.roster.get(ben["node"]).name == "Cem"


@pytest.mark.parametrize(("body", "status"), [("", 200), ("{}", 200), ('{"id": 3}', 422), ("[", 422)])
async def test_an_order_needs_no_target_but_refuses_an_invalid_one(page: Presser, body: str, status: int) -> None:
    await page.press(*ASK[:2], **QUESTION)
    headers = {"Authorization": f"Bearer {page.room.teacher}", "Content-Type": "application/json"}
    response = await page.room.client.request("DELETE", "/class/question", content=body, headers=headers)
    assert response.status_code == status
