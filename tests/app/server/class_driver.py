"""A class that tests lead through the routes of its pages, without a browser."""

import asyncio

import httpx2

from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.server.api import build_api
from app.server.authentication import Authenticator
from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.host import SessionHost
from chain.units import MINUTE, SECOND, TimeUs


class Class:
    """A server with the pages of a teacher and some students. The test is its clock."""

    def __init__(self, host: SessionHost, access: Authenticator) -> None:
        self.access = access
        self.teacher = access.issue("teacher", "teacher")
        self.students: list[str] = []
        self.serve(host)

    def serve(self, host: SessionHost) -> None:
        self.host = host
        self.room = Classroom(host, self.access)
        api = build_api(host, self.access, room=self.room)
        self.client = httpx2.AsyncClient(transport=httpx2.ASGITransport(api), base_url="http://localhost/api/v1")

    async def restart(self) -> None:
        assert not await self.host.close()
        saves = self.host.saves
        self.serve(SessionHost(open_class(saves, read_shipped_scenario("class"), None, lambda _: None), saves))

    async def send(self, method: str, path: str, token: str = "", **body: object) -> httpx2.Response:
        headers = {"Authorization": f"Bearer {token or self.teacher}"}
        while True:
            response = await self.client.request(method, path, json=body or None, headers=headers)
            if response.status_code != 429:
                return response
            await asyncio.sleep(0.1)  # a fast machine outruns the rate limit

    async def do(self, method: str, path: str, token: str = "", **body: object) -> dict:
        response = await self.send(method, path, token, **body)
        assert response.is_success, response.text
        return response.json()

    async def join(self, name: str) -> None:
        code = (await self.do("GET", "/class"))["code"]
        self.students.append(str(await self.do("POST", "/join", code=code, name=name)))

    async def read_phone(self) -> dict:
        return await self.do("GET", "/class/me", self.students[0])

    @property
    def progress(self) -> ClassProgress:
        return self.room.get_progress()

    def run(self, span_us: int = 90 * MINUTE) -> None:
        """Let time pass as the server's clock would, until it is stopped."""
        session = self.host.session
        end_us = session.now_us + span_us
        while session.is_playing and session.now_us < end_us:
            stops = [guide.due_us for guide in session.guides if guide.due_us is not None]
            session.simulation.run_until(TimeUs(min(session.now_us + SECOND, end_us, *stops)))
            session.go_live()
            self.host.follow()

    async def press(self, values: dict[str, str]) -> httpx2.Response:
        return await self.send("POST", "/class/lesson/action", values=values)

    def read_entries(self) -> dict[str, str]:
        return self.progress.get_driver(self.host.session).list_entries()

    async def press_next(self) -> str:
        """Return what the button said."""
        button = (await self.do("GET", "/class"))["next"]
        await self.do("POST", "/class/next", key=button["key"])
        return button["label"]

    def build_entries(self, values: dict[str, str]) -> dict[str, str]:
        filled = self.progress.fill_values(values, self.host.world, self.host.now_us)
        return {field.key: field.parse(filled[field.key]) for field in self.progress.step.input}

    async def solve_step(self) -> None:
        progress = self.progress
        step = progress.step
        count = len(progress.reached)
        guide = (await self.do("GET", "/class"))["guide"]
        assert (guide["step_form"]["label"], guide["actions"]) == (step.fill_button(self.read_entries()), [])
        phone = await self.read_phone()
        assert (phone["lesson"][3], phone["step_form"], len(phone["decision"])) == (step.task, None, len(step.input))
        response = await self.press(self.build_entries(step.solution))
        assert response.is_success, response.text
        self.run()
        assert len(progress.reached) > count, (count, progress.setback, progress.objection)
        assert "{" not in (await self.read_phone())["lesson"][1]
        progress.go_on(self.host.session)

    async def fail_step(self, values: dict[str, str]) -> None:
        progress = self.progress
        count = len(progress.reached)
        await self.press(self.build_entries(values))
        self.run()
        assert (len(progress.reached), bool((await self.read_phone())["setback"])) == (count, True), values
        if not progress.is_asked:
            await self.do("DELETE", "/class/lesson/action")

    async def finish(self) -> None:
        while not self.progress.is_done:
            await self.solve_step()
        assert (await self.read_phone())["lesson"][3] == "All steps are done."

    async def check_answer(self, right_answer: str) -> None:
        await self.do("POST", "/class/question/answer", right=(await self.do("GET", "/class"))["guide"]["right"])
        question = (await self.read_phone())["question"]
        assert question["answers"][question["right"]] == right_answer
