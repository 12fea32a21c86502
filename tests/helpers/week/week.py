"""A week of the user's in a home of her own, with all her acts."""

from contextlib import asynccontextmanager

from tests.helpers.week import in_class, in_shell, in_tab, in_window, programs  # noqa: F401  # each adds its acts
from tests.helpers.week.acts import ACTS
from tests.helpers.week.user import User

__all__ = ["ACTS", "begin_week"]


@asynccontextmanager
async def begin_week(seed, folder, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(folder / "home"))
    programs.prepare(monkeypatch)
    in_tab.write_lesson()
    user = User(seed, folder)
    try:
        yield user
    finally:
        await user.close()
