"""Work that is cancelled before it starts leaves no coroutine to warn about."""

from pathlib import Path

from textual.app import App

from app.terminal.widgets import workers


async def test_work_that_is_cancelled_before_it_starts_is_never_called():
    called = []

    async def work():
        pass

    def begin(name):
        return lambda: called.append(name) or work()

    async with App().run_test() as pilot:
        workers.start_worker(pilot.app, begin("first"), exclusive=True)
        await workers.start_worker(pilot.app, begin("second"), exclusive=True).wait()
    assert called == ["second"]


def test_no_other_module_starts_a_worker():
    sources = Path(workers.__file__).parents[2].rglob("*.py")
    assert [path.name for path in sources if "run_worker(" in path.read_text(encoding="utf-8")] == ["workers.py"]
