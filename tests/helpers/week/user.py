"""A seeded user who works in one home, and checks the laws after each step."""

import asyncio
import random
import shutil
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, suppress
from itertools import count

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from chain.errors import InvalidTransaction
from chain.simulation.commands import RequestCoins
from chain.units import SECOND, TimeUs
from tests.helpers.quiet_pilot import wait_until
from tests.helpers.wallet_player import PASSWORD
from tests.helpers.week import laws
from tests.helpers.week.acts import ACTS, IN_VAIN
from tests.helpers.week.diary import PAYEE, Diary, get_caption, list_shown_payments


def _install_threads():
    threads = ThreadPoolExecutor()
    asyncio.get_running_loop().set_default_executor(threads)
    return threads


class User:
    def __init__(self, seed, folder):
        """``folder`` is for the files that she keeps outside her home."""
        self.dice = random.Random(seed)
        self.numbers = count(1)
        self.folder = folder
        self.password_file = folder / "password"
        self.password_file.write_text(PASSWORD)
        self.saves = Saves(get_saves())
        self.shelf = laws.Shelf(self.saves)
        self.diary = Diary()
        self.windows = []
        self.server = None
        """The desk of ``serve --class``."""
        self.performed = Counter()
        self._threads = _install_threads()

    # What is open

    @property
    def window(self):
        """The window in front."""
        return self.windows[-1] if self.windows else None

    @property
    def desks(self):
        return [desk for desk in (self.server, *(window.desk for window in self.windows)) if desk]

    @property
    def desk(self):
        """The desk of a class that isn't on hold, unless that is in a window at the back."""
        window = self.window
        return window.desk if window and window.desk and window.desk.run is window.shown else self.server

    def count_programs(self):
        return len(self.windows) + bool(self.server)

    def list_open(self):
        return [*(window.shown for window in self.windows), *(desk.run for desk in self.desks)]

    def list_left(self):
        """Return the networks that she can continue."""
        return [run for run in self.diary.runs if not (run in self.list_open() or run.is_lesson or run.is_dev_chain)]

    def name(self, word):
        return f"{word} {next(self.numbers):04}"

    # What all her programs have in common

    async def pay(self, session, run):
        """Make a payment that no other run has, and let two seconds pass."""
        session.go_live()
        for desk in self.desks:
            if desk.school.network is run and desk.run is not run:  # the class's own copy waits, without this payment
                desk.school.network = None
        self.diary.note_payment(run, amount := next(self.numbers))
        with suppress(InvalidTransaction):  # the node may refuse it, but the run keeps the command
            session.submit(RequestCoins(0, PAYEE, amount))
        session.simulation.run_until(TimeUs(session.now_us + 2 * SECOND))
        session.go_live()

    def note_changed(self, save, but=None):
        """Note that a save has gone another way than the runs that belong to it."""
        for run in (*self.diary.runs, *self.list_open()):
            run.is_link_unknown |= run.save is save and run is not but

    def note_passed(self, run):
        """Note that a run was open only in passing, which may have saved it."""
        if run not in self.diary.runs:
            self.diary.copied |= {*run.payments}

    def forget(self, state):
        self.diary.forget(state)
        for window in self.windows:
            if window.own is state:
                window.own = None
            if window.shown.save is state:
                window.shown.save = None

    def delete(self, state):
        """Note a deletion for good. What a window still has open may be saved again."""
        futures = (future for window in self.windows for future in window.app.futures)
        self.diary.copied |= {amount for future in futures for amount in list_shown_payments(future)}
        if any(desk.school.network is state for desk in self.desks):  # it waits in memory during a lesson
            self.diary.copied |= {*state.payments}
        self.forget(state)
        self.diary.delete(state)

    async def take_up(self, session, run, *, is_marked=True):
        """Note that a run is open, and mark it if it is new."""
        session.is_playing = False
        await wait_until(lambda: session.catch_up_us is None and not session.is_busy)
        if run.is_link_unknown:
            run.caption = get_caption(session.bookmarks)
        elif run.save is not None and run.caption == run.saved_caption:
            run.caption = run.saved_caption = run.save.caption
        laws.check_session(session, run)
        run.id = session.tag.id
        self.diary.gone_runs.discard(run.id)
        if is_marked and not run.is_replay and run not in self.diary.runs:
            self.diary.runs.append(run)
            await self.pay(session, run)

    async def end(self, leave, runs, *, is_killed):
        """End a program. A kill leaves the saves as they were just before."""
        after_kill = self.folder / "after the kill"
        if is_killed:
            for desk in self.desks:
                await desk.host.finish_writing()
            shutil.copytree(self.saves.directory, after_kill, ignore=shutil.ignore_patterns("*.lock", "*.tmp"))
        await leave()
        if is_killed:
            await self._end_threads()
            shutil.rmtree(self.saves.directory)
            after_kill.rename(self.saves.directory)
        self.diary.killed = runs if is_killed else []

    async def _end_threads(self):
        """A real kill ends a program's threads. Here, that of a cancelled worker would go on using the saves."""
        threads = self._threads
        self._threads = _install_threads()
        await asyncio.to_thread(threads.shutdown)

    # The week

    def choose(self):
        """Return what she does next. She prefers what she has seldom done, so that a short week has it all."""
        names = [name for name, act in ACTS.items() if act.is_possible(self)]
        untried = [name for name in names if not self.performed[name]]
        names = untried if untried and self.dice.random() < 0.5 else names
        return self.dice.choices(names, [ACTS[name].weight for name in names])[0]

    async def perform(self, name):
        print(name)
        assert ACTS[name].is_possible(self), f"she can't {name} now"
        async with AsyncExitStack() as stack:
            if self.window is not None:
                await stack.enter_async_context(self.window.focus())
            if await ACTS[name].perform(self) is not IN_VAIN:
                self.performed[name] += 1
        if self.count_programs() > 1:
            self._note_company()
        await self.check()

    def _note_company(self):
        """Of two programs, either may have saved the last run or opened the latest class."""
        for program in (*self.windows, *self.desks):
            program.has_had_company = True
        for window in self.windows:
            if window.own is window.inherited_own:
                window.own = None
        self.diary.is_latest_class_known &= len(self.desks) < 2

    async def check(self):
        for window in self.windows:
            laws.check_session(window.session, window.shown)
            is_own = window.shown is window.own
            assert window.own is None or window.session.tag.is_visit != is_own, "it is wrong about her own run"
            async with window.focus():
                await window.flush()
        for desk in self.desks:
            laws.check_session(desk.host.session, desk.run)
            await laws.check_class(desk)
            await desk.host.wait()
            await desk.host.store()
        laws.check_files(self.diary, self.shelf)

    async def close(self):
        """End what is still open, also after a failure."""
        for desk in self.desks:
            await desk.client.aclose()
        for window in self.windows:
            with suppress(Exception):
                await window.close()
        if self.server is not None:
            await self.server.command.interrupt()
