"""Every writing route in the API's description is sent too late, then in time, and then again."""

from base64 import b64encode
from typing import Any

import pytest

from app.course.exploring import find_route
from app.server.presses import PATIENCE_MS
from app.server.routes.subjects import SUBJECTS
from chain.units import SECOND
from tests.helpers.class_rooms import open_room
from tests.helpers.presses import Presser

EXEMPT = {
    "POST /join": "It has no token. Its `device` makes a repeat harmless.",
    "POST /join/check": "It only reads.",
    "POST /join/names": "It only reads.",
    "POST /join/returning": "It only reads.",
    "POST /transactions": "No page uses it, and a transaction's nonce lets it count only once.",
    "POST /jobs": "No page uses it, and it would start a process.",
    "DELETE /jobs/{number}": "No page uses it, and it needs such a process.",
}


class Trial(Presser):
    """Remembers which routes it has tried."""

    tried: frozenset[str] = frozenset()

    async def read_state(self) -> object:
        """Return what a write could have changed."""
        self.room.room.forget_shared()
        seen = await self.room.do("GET", "/class")
        for person in seen["participants"]:
            del person["away_s"]
        if seen["plan"]:
            del seen["plan"]["time"]
        log = self.room.host.session.simulation.log
        return seen, await self.room.do("GET", "/class/controls"), len(log), self.room.host.session.tag.id

    async def check(self, route: str, token: str = "", **fields: object) -> Any:
        method, pattern = route.split()
        body = {name: value for name, value in fields.items() if f"{{{name}}}" not in pattern}
        request = (method, pattern.format(**fields), token or self.room.teacher)
        before = await self.read_state()
        late_key = await self.make_key()
        self.now_ms += PATIENCE_MS
        late = await self.send(late_key, *request, **body)
        assert (late.status_code, late.json()["rule"]) == (409, "press/late"), route
        assert await self.read_state() == before, route

        key = await self.make_key()
        self.now_ms += PATIENCE_MS - 1
        first = await self.send(key, *request, **body)
        assert first.is_success, (route, first.text)
        if pattern == "/class":
            self.room.teacher = first.json()
        after = await self.read_state()
        self.now_ms += PATIENCE_MS
        repeat = await self.send(key, *request, **body)
        assert (repeat.status_code, repeat.content) == (first.status_code, first.content), route
        assert await self.read_state() == after, route
        self.tried |= {route}
        return first.json()

    async def read(self) -> dict:
        return await self.room.do("GET", "/class")


async def use_the_network(trial: Trial, ana: str) -> None:
    await trial.check("POST /class/clock", is_playing=True)
    trial.room.run(90 * SECOND)
    await trial.check("POST /class/me/previews", ana, to="Ben", amount="7")
    await trial.check("POST /class/me/payments", ana, to="Ben", amount="7")
    await trial.check("POST /class/me/blocks", ana)
    await trial.check("POST /class/me/taps", ana, count=1)
    await trial.check("POST /class/taps")
    await trial.check("PUT /class/me/pool", ana, name=(await trial.room.read_phone())["mining"]["new_pool"])
    await trial.check("POST /class/me/withholding", ana, is_on=True)
    await trial.check("POST /addresses/{address}/coins", address=(await trial.room.read_phone())["address"], node=0)
    await trial.check("POST /run/tokens", role="reader", name="script")
    await trial.check("POST /run/actions", text="partition half for 1m")
    fault = await trial.check("POST /faults", fault="lag all 5s for 1m")
    await trial.check("DELETE /faults/{number}", number=fault["number"])
    await trial.check("DELETE /faults")
    await trial.check("PUT /class/war-game")
    await trial.check("POST /class/me/strikes", ana, text="partition @Ben for 1m")
    await trial.check("DELETE /class/war-game")
    await trial.check("POST /class/past", span="10s")
    await trial.check("DELETE /class/past")
    await trial.check("PUT /class/shown", node=0)
    await trial.check("PUT /class/scene", scene="podium")


async def ask_and_drill(trial: Trial, ana: str) -> None:
    await trial.check("PUT /class/question", ask="Who checks?", answers=["Banks", "Nodes"], is_poll=False)
    round_id = (await trial.read())["question"]["id"]
    await trial.check("POST /class/me/vote", ana, answer=1, id=round_id)
    await trial.check("PUT /class/questions/{number}/hands", number=1, answer=0, count=3)
    await trial.check("POST /class/question/answer", right=0, id=round_id)
    await trial.check("DELETE /class/question", id=round_id)
    await trial.check("PUT /class/rounds/{round_id}/answer", round_id=round_id, right=1)
    await trial.check("POST /class/questions/{number}/again", number=1)
    await trial.check("PUT /class/bait", name="bonus")
    drill_id = (await trial.read())["bait"]["id"]
    await trial.check("POST /class/me/bait", ana, signs=True, id=drill_id)
    await trial.check("PUT /class/bait/hands", signs=False, count=2, id=drill_id)
    await trial.check("PUT /class/bait/few-answers", shows=True, id=drill_id)
    await trial.check("POST /class/bait/result", id=drill_id)
    await trial.check("DELETE /class/bait", id=drill_id)


async def follow_a_plan(trial: Trial) -> None:
    await trial.check("PUT /class/plan", name="single-period")
    await trial.check("POST /class/next", key=(await trial.read())["next"]["key"])
    await trial.check("PUT /class/plan/position", position=3)
    await trial.check("POST /class/back")
    await trial.check("DELETE /class/plan/time")
    await trial.check("DELETE /class/plan")


async def vote_in_a_lesson(trial: Trial, ana: str) -> None:
    room = trial.room
    await trial.check("PUT /class/lesson", name="fees")
    await room.press_next()
    number = (await trial.read())["vote"]["number"]
    values = room.build_entries(room.progress.step.solution)
    control, value = find_route(room.progress.get_driver(room.host.session), room.progress.step.solution)[0]
    await trial.check("POST /class/me/gesture", ana, number=number, control=control, value=value)
    await trial.check("PUT /class/me/ballot", ana, number=number, values=values)
    await trial.check("PUT /class/lesson/candidates", is_shown=True)
    await trial.check("PUT /class/lesson/hands", number=number, values=values, count=2)
    await trial.check("POST /class/lesson/gesture", number=1, control=control, value=value)
    await trial.check("PUT /class/lesson/choice", number=number, values=values)
    await trial.check("POST /class/lesson/action", values=values)
    await trial.check("DELETE /class/lesson/action")
    await room.finish()
    await trial.check("POST /class/lesson/review")
    await trial.check("DELETE /class/lesson", id=(await trial.read())["guide"]["id"])


async def do_own_steps(trial: Trial, ana: str, request: pytest.FixtureRequest) -> None:
    room = trial.room
    await room.do("PUT", "/class/lesson", name="your-first-payment")
    await room.do("POST", "/class/clock", is_playing=True)
    while not (await room.read_phone())["lesson"][3].startswith("Choose a name") or not room.progress.reached:
        room.run(20 * SECOND)
    await trial.check("POST /class/me/step", ana, values={"to": "Ben"})
    await trial.check("POST /class/lesson/step")
    await room.do("DELETE", "/class/lesson")
    request.getfixturevalue("first_edition")  # in which each student makes the calls
    await room.do("PUT", "/class/lesson", name="contract")
    await room.do("POST", "/class/clock", is_playing=True)
    room.run(60 * SECOND)
    await trial.check("POST /class/me/calls", ana, text=(await room.read_phone())["calls"][0])
    await room.do("DELETE", "/class/lesson")


async def keep_order(trial: Trial, cem: str) -> None:
    ana, ben, leaver = (await trial.read())["participants"]
    await trial.check("DELETE /class/me", cem)
    await trial.check("DELETE /class/absent/{student}", student=leaver["id"])
    await trial.check("PATCH /class/participants/{node}", node=ben["node"], name="Benno", id=ben["id"])
    await trial.check("POST /class/participants/{node}/ban", node=ben["node"], id=ben["id"])
    await trial.check("DELETE /class/bans", name="Benno")
    await trial.check("DELETE /class/participants/{node}", node=ana["node"], id=ana["id"])
    await trial.room.join("Ana")
    [returned] = (await trial.read())["participants"]
    await trial.check("POST /class/students/{student}/points", student=returned["id"], earlier=ana["id"])
    await trial.check("PATCH /class/controls", naming="approved")
    await trial.room.send("POST", "/join", code=(await trial.read())["code"], name="Dev", device="phone")
    await trial.check("POST /class/approvals", names=["Dev"], is_approved=True)
    await trial.check("PUT /class/list", name="7b.txt", content=b64encode(b"Eva Berg\nFinn Ek\n").decode())
    await trial.check("POST /class/code")
    await trial.check("POST /class", name="7c")
    await trial.check("DELETE /class", id=(await trial.room.do("GET", "/class/controls"))["id"])


async def test_each_write_is_refused_when_late_and_counts_once_when_repeated(saves, access, monkeypatch, request):
    monkeypatch.setattr("app.server.routes.teacher.AWAY_S", 10**6)  # real time must not change what is compared
    monkeypatch.setattr("app.server.rate_limit.BURST", 10**6)
    monkeypatch.setattr("app.server.classroom.room.NOTICE_S", 0)
    room = await open_room(saves, access, ["Ana", "Ben", "Cem"])
    trial = Trial(room, monkeypatch)
    ana, _, cem = room.students
    await use_the_network(trial, ana)
    await ask_and_drill(trial, ana)
    await follow_a_plan(trial)
    await vote_in_a_lesson(trial, ana)
    await do_own_steps(trial, ana, request)
    await keep_order(trial, cem)

    paths = (await room.do("GET", "/openapi.json"))["paths"]
    routes = {f"{method.upper()} {path.removeprefix('/api/v1')}" for path in paths for method in paths[path]}
    writes = {route for route in routes if not route.startswith("GET")}
    assert trial.tried == writes - EXEMPT.keys()
    assert SUBJECTS.keys() == {route for route in writes if " /join" not in route}
    await room.host.close()
