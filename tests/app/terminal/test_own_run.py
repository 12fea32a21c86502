"""A seeded user does a week's work in one home. A plain record of it says what must be there, and which run is hers.

Each run gets a payment of its own when it begins, so its list of payments tells it from all others.
"""

import json
import os
import random
import shutil
from dataclasses import dataclass, field
from itertools import count

import click
import httpx2
import pytest
from textual.widgets import Input

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.cli.root import build_interface, cli
from app.run.saves.journal import read_journal
from app.run.saves.starting import Source, read_shipped_scenario
from app.terminal.shell.forms import Dialog
from chain.replay import read
from chain.scenario import apply_settings
from chain.simulation.commands import RequestCoins
from chain.units import SECOND
from tests.helpers.quiet_pilot import mount_only
from tests.helpers.wallet_player import Player

pytestmark = [pytest.mark.crossing, pytest.mark.e2e, pytest.mark.needs("file modes")]

SEEDS, STEPS = (50, 100) if os.environ.get("CHAINROOM_FULL") else (2, 60)
NETWORK = apply_settings(read_shipped_scenario("quiet"), ["network.nodes=40"])
PAYEE = bytes(range(20))


@dataclass(eq=False)
class Run:
    payments: list = field(default_factory=list)
    caption: str = ""
    save: "Run | None" = None
    """The named save that it belongs to."""
    class_number: int = 0
    is_replay: bool = False
    is_lesson: bool = False
    is_protected: bool = False
    position: tuple = ()
    """The moment and the speed at which it was left."""

    def copy(self, **more):
        return Run([*self.payments], self.caption, class_number=self.class_number, **more)


def list_payments(log):
    commands = (entry.command for entry in log)
    return [command.amount for command in commands if isinstance(command, RequestCoins) and command.address == PAYEE]


def get_caption(bookmarks):
    return "".join(bookmark.name for bookmark in bookmarks if bookmark.name.startswith("caption"))


class User:
    """Does each thing twice: in the program, and in her record."""

    def __init__(self, seed):
        self.dice = random.Random(seed)
        self.numbers = count(1)
        self.saves = Saves(get_saves())
        self.runs = []
        self.named = {}
        self.quizzes = {}
        self.shown = self.own = self.class_run = None

    # What she does in a run

    async def pay(self):
        session = self.app.run_shown
        session.go_live()
        self.shown.payments.append(amount := next(self.numbers))
        session.submit(RequestCoins(0, PAYEE, amount))
        session.speed = self.dice.choice([1, 2, 5])
        await self.player.advance(2)

    async def caption(self):
        run = self.shown
        self.app.run_shown.seek(0)
        self.app.clear_notifications()
        run.caption = f"caption {next(self.numbers)}"
        names = self.list_names()
        await self.app.run_command("run.bookmark")
        await self.enter(run.caption)
        if run.save is not None and run.save.is_protected:
            await self.player.see("is write-protected")
            if run.is_replay:
                (name,) = self.list_names() - names
                run.save = self.named[name] = run.copy()
        elif run.save is not None:
            for other in (run.save, *(other for other in self.runs if other.save is run.save)):
                other.caption = run.caption
        if self.class_run is run:
            self.app.run_shown.go_live()

    async def save(self):
        name = self.dice.choice(["day {}", "my future {}", "class 1 May, day {}"]).format(next(self.numbers))
        await self.player.press("ctrl+s")
        await self.enter(name)
        self.shown.save = self.named[name] = self.shown.copy()

    async def rename(self):
        name = self.dice.choice([*self.named])
        await self.highlight(name)
        await self.player.press("f2")
        await self.enter(new_name := f"week {next(self.numbers)}")
        await self.player.press("escape")
        self.named[new_name] = self.named.pop(name)

    async def protect(self):
        name = self.dice.choice([*self.named])
        self.saves.get_entry(name).path.chmod(0o400)
        self.named[name].is_protected = True

    async def host(self):
        await self.app.run_command("run.serve")
        await self.player.expect(Dialog)
        await self.player.press("escape")
        await self.player.until(lambda: not isinstance(self.app.run_shown.notes, str))
        self.room = self.app.run_shown.notes
        self.own = self.shown
        self.shown.is_replay = False
        await self.arrive()
        self.class_run = self.shown
        self.shown.class_number = self.shown.class_number or next(self.numbers)
        await self.quiz()

    async def quiz(self):
        self.app.run_shown.go_live()
        number = next(self.numbers)
        async with httpx2.AsyncClient(base_url=f"{self.room.url}/api/v1", timeout=None) as client:

            async def ask(method, path, token, **body):
                answer = await client.request(method, path, json=body, headers={"Authorization": f"Bearer {token}"})
                return answer.raise_for_status()

            teacher = self.room.members.issue_teacher_token()
            student = (await ask("POST", "/join", teacher, code=self.room.codes.compute(), name=f"No {number}")).json()
            await ask("PUT", "/class/question", teacher, ask=f"quiz {number}", answers=["a", "b"], is_poll=False)
            await ask("POST", "/class/me/vote", student, answer=number % 2)
            await ask("DELETE", "/class/question", teacher)
        *earlier, latest = json.loads(self.room.build_notes())["closed_questions"]
        quizzes = self.quizzes.setdefault(self.shown.class_number, [])
        assert earlier == quizzes, "the class goes on without some of its answers"
        quizzes.append(latest)
        await self.pay()

    # Where she goes

    async def start_network(self):
        await self.go(Run(), self.open(Source("scenario", "quiet", NETWORK, 1)), is_own=True)

    async def present(self):
        name = self.dice.choice([*self.named])
        save = self.named[name]
        await self.highlight(name)
        await self.go(save.copy(save=save, is_replay=True), self.player.press("f5"))

    async def branch(self):
        session = self.app.run_shown
        session.seek(session.end_us - SECOND)
        await self.player.until(lambda: session.awaited_us is None)
        branch = self.shown.copy()
        await self.go(branch, self.player.press("B"), is_own=self.shown is self.own)

    async def take_lesson(self):
        async def choose():
            self.app.action_page("course.lesson:open_listed", "keys")

        await self.go(Run(is_lesson=True), choose())

    async def continue_run(self):
        run = self.dice.choice(self.list_left())
        await self.player.press("o")
        names = [choice.key.removeprefix("live/") for choice in self.app.screen.find("") if choice.key[:5] == "live/"]
        listed = {tuple(list_payments(read(self.saves.read(name)).commands)): name for name in reversed(names)}
        assert {tuple(left.payments) for left in self.list_left()} <= {*listed}, "a run is missing from the list"
        await self.player.press("escape")
        is_foreign = self.class_run is not None and run.class_number not in (0, self.class_run.class_number)
        await self.go(run, self.open(Source("live", listed[tuple(run.payments)])), is_own=not is_foreign)

    async def go_back(self):
        position = self.own.position
        await self.go(self.own, self.player.press("O"), is_own=True)
        session = self.app.run_shown
        assert session.speed == position[1]
        assert session.cursor_us == position[0] or (self.own.class_number and session.is_live)

    async def adopt(self):
        await self.player.see("O my network")
        await self.app.run_command("run.adopt")
        await self.player.until(lambda: "O my network" not in self.player.text)
        self.own = self.shown
        self.shown.is_replay = False
        await self.arrive()

    async def open(self, source):
        self.app.open_run(source)

    async def go(self, run, way, is_own=False):
        left = self.app.run_shown
        self.note_position()
        await way
        await self.player.until(lambda: self.app.session is not left and not self.app.life_cycle.is_switching)
        self.shown = run
        self.own = run if is_own else self.own
        await self.arrive()

    async def arrive(self):
        run = self.shown
        self.app.run_shown.is_playing = False
        await self.player.until(lambda: self.app.run_shown.catch_up_us is None)
        if self.app.is_in_lesson:
            await self.player.press("escape")
        if not (run.is_replay or self.app.world.tables.owners):  # a branch from before the class came
            run.class_number = 0
        if self.class_run is not None and run is self.own:
            await self.player.until(lambda: self.room.host.session is self.app.session)
            run.class_number = self.class_run.class_number
            self.class_run = run
        if not run.is_replay:
            self.last = run
            if run not in self.runs:
                self.runs.append(run)
                await self.pay()

    def note_position(self):
        if self.shown is not None:
            self.shown.position = (self.app.run_shown.cursor_us, self.app.run_shown.speed)

    async def enter(self, text):
        await self.player.until(lambda: isinstance(self.app.focused, Input))
        self.app.focused.value = text
        await self.player.press("enter")

    async def highlight(self, name):
        await self.player.press("o")
        choices = self.app.screen.find("")
        self.app.screen.show_choices(choices, next(line.key for line in choices if line.key.endswith(f"/{name}")))

    def list_names(self):
        return {entry.name for entry in self.saves.get_own_entries()}

    def list_left(self):
        return [run for run in self.runs if run is not self.shown and not run.is_lesson]

    # The week

    def choose(self):
        """Return what she does next, or None to end the program."""
        run = self.shown
        acts = [None, self.start_network]
        if not run.is_lesson:
            acts += [self.caption, self.caption, self.save, self.branch]
        if not run.is_replay:
            acts += [self.pay]
        if self.named:
            acts += [self.present, self.present, self.dice.choice([self.rename, self.rename, self.protect])]
        if self.list_left():
            acts += [self.continue_run, self.continue_run]
        if run is not self.own:
            acts += [self.go_back] * 3
        if self.class_run is run:
            acts += [self.quiz]
        elif self.class_run is None:
            acts += [self.take_lesson]
            if not run.is_lesson:
                acts += [self.host if run is self.own else self.dice.choice([self.host, self.adopt])]
        return self.dice.choice(acts)

    async def work(self, steps):
        """Start the program, do some of the steps, and quit or be killed."""
        with click.Context(cli):
            app = self.app = build_interface(None if self.runs else "quiet")
        async with app.run_test(size=(80, 24), notifications=True) as pilot:
            mount_only(app.home, ("network",))
            self.player = Player(app, pilot)
            await self.player.until(lambda: not app.life_cycle.is_starting)
            await (self.resume() if self.runs else self.start_network())
            await self.check()
            while steps and steps.pop() and (act := self.choose()):
                print(act.__name__)
                await act()
                await self.check()
            self.note_position()
            is_killed = self.dice.random() < 0.5
            print("kill" if is_killed else "quit")
            after_kill = self.saves.directory.with_name("after the kill")
            if is_killed:
                shutil.copytree(self.saves.directory, after_kill)
            await pilot.press("ctrl+q")
            await self.player.until(lambda: app.return_code == 0)
        await app.workers.wait_for_complete([worker for worker in app.workers if not worker.is_cancelled])
        if is_killed:
            shutil.rmtree(self.saves.directory)
            after_kill.rename(self.saves.directory)

    async def resume(self):
        """A program that served a class had two open runs, and may continue either."""
        is_class = self.class_run and list_payments(self.app.run_shown.simulation.log) == self.class_run.payments
        self.shown = self.class_run if is_class else self.last
        self.class_run = None
        await self.arrive()

    async def check(self):
        session = self.app.run_shown
        log = session.simulation.log if session.replay is None else session.replay.document.commands
        assert list_payments(log) == self.shown.payments, "another run is on the screen"
        assert get_caption(session.bookmarks) == self.shown.caption, "the run lacks a correction"

        await self.player.until(lambda: not self.app.autosave._lock.locked())  # or this line would be left for later
        await self.app.write_journal()
        if self.class_run is not None:
            await self.room.host.finish_writing()
        saved = {name: read(self.saves.read(name)) for name in self.list_names()}
        for name, save in self.named.items():
            found = (list_payments(saved[name].commands), get_caption(saved[name].bookmarks))
            assert found == (save.payments, save.caption), f"the save {name} is not as she left it"

        journals = filter(None, map(read_journal, self.saves.directory.glob("*.journal")))
        stored = [*saved.values(), *map(read, journals)]
        payments = {amount for run in stored for amount in list_payments(run.commands)}
        assert {amount for run in self.runs for amount in run.payments} <= payments, "a payment is lost"
        captions = {"", *(get_caption(run.bookmarks) for run in stored)}
        assert {run.caption for run in self.runs} <= captions, "a caption is lost"
        notes = [json.loads(part.text) for run in stored for part in run.highlights if part.kind == "notes"]
        quizzes = [quiz for kept in notes for quiz in kept["closed_questions"]]
        assert all(quiz in quizzes for asked in self.quizzes.values() for quiz in asked), "a class's answers are lost"


@pytest.mark.parametrize("seed", range(SEEDS))
@pytest.mark.sampled
async def test_nothing_is_lost_and_the_way_back_leads_to_her_own_run(tmp_path, monkeypatch, seed):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr("app.terminal.serve.find_addresses", tuple)
    monkeypatch.setattr("app.terminal.serve.PORT", 0)
    user = User(seed)
    steps = [*range(1, STEPS + 1)]
    while steps:
        await user.work(steps)
