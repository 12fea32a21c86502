"""Opens sets and exams in the terminal, and goes to their lessons."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from tests.helpers.learner import Learner


@asynccontextmanager
async def start(still_app, monkeypatch: pytest.MonkeyPatch, *arguments: str) -> AsyncIterator[Learner]:
    """Run what ``lesson start`` would open."""
    opened = []
    monkeypatch.setattr("app.cli.root.open_interface", lambda line, first_page: opened.append((line, first_page)))
    folder = still_app().saves.directory
    result = CliRunner().invoke(cli, ["lesson", "start", *arguments, "--saves", str(folder)])
    assert result.exit_code == 0, result.output
    [(line, first_page)] = opened
    app = still_app(scenario=line)
    app.first_page = first_page
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        learner = Learner(app, pilot)
        await arrive(learner, "")
        yield learner
        await app.autosave.save_run()


async def arrive(learner: Learner, name: str) -> None:
    app = learner.app
    await app.wait_until(
        lambda: app.run_shown.simulation.scenario.name.endswith(name) and not app.life_cycle.is_switching
    )
    while app.run_shown.catch_up_us is not None:
        app.run_shown.tick(0.1)
    app.follow_run()
    app.arrange_lesson()
    app.show()
    await learner.pilot.pause()
