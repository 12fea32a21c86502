"""After any sequence of tours, payments, branches, saves and restarts, each row opens what it describes."""

import os
import random

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.settings import Settings
from app.run.names import name_run
from app.run.saves.run_list import YOURS, RunList
from app.terminal.shell.dialogs import NameDialog
from app.terminal.timeline.run_list import OpenDialog
from app.timeline.tour import Step
from chain.replay import read
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play

pytestmark = pytest.mark.crossing
SEEDS = range(8 if os.environ.get("CHAINROOM_FULL") else 1)


def list_commands(session):
    return [*(session.simulation.log if session.replay is None else session.replay.document.commands)]


async def switch(player, *keys):
    before = player.session
    await player.press(*keys)
    await player.until(lambda: player.session is not before and not player.app.life_cycle.is_switching)
    player.session.is_playing = False


async def go_live(player):
    if player.session.replay is not None:
        await player.press(*in_menu("Make this my network"))
        await player.until(lambda: player.session.replay is None)
    player.session.is_playing = False
    await player.advance(2)


async def tour(player, _):
    app = player.app
    await switch(player, *in_menu("tour"))
    original = player.session.tag
    was_visit = original.is_visit
    while app.tour.scene.step is not Step.RACE:
        player.session.is_playing = True
        if app.screen.is_modal or app.tour.build_invitation().button:
            await player.press("enter")
        else:
            await player.advance(20)
    await player.advance(1)
    await player.press("enter")
    await player.see("[↵] Continue the tour")
    assert "Go on with" not in player.text
    await player.press("enter")
    await player.see("[↵] Watch your story")
    await switch(player, "enter")
    player.session.go_live()
    await player.see("[↵] Share it")
    await player.press("enter")
    await player.see("This story")
    await player.press("enter")
    await player.see("The tour is over", "To switch to", "Futures")
    assert (player.session.tag.id, player.session.tag.is_visit) == (original.id, was_visit)
    assert player.session.is_live
    assert player.session.is_playing
    assert name_run(player.session) == app.settings["story"]


async def pay(player, dice):
    await go_live(player)
    await player.press("3", "f")
    await player.advance(90)
    await player.pay("Lars", str(dice.randint(1, 4)))
    await player.sign()


async def branch(player, dice):
    await go_live(player)
    player.session.seek(player.session.now_us - dice.randrange(1, 2_000_000))
    await switch(player, "B")
    await player.until(lambda: player.session.is_at_work)


async def overwrite(player, _, typed=()):
    """Save under the offered name, and open the save as the notice says."""
    await go_live(player)
    saved = list_commands(player.session)
    await player.press("ctrl+s")
    await player.expect(NameDialog)
    await player.press(*typed, "enter")
    await player.home_again()
    name = player.session.tag.save.name
    await switch(player, "o", "enter")
    assert player.session.replay is not None
    assert (name_run(player.session), list_commands(player.session)) == (name, saved)


async def save(player, dice):
    await overwrite(player, dice, ("ctrl+u", *f"s{dice.randrange(10**4)}"))


async def rename(player, dice):
    name = f"r{dice.randrange(10**4)}"
    await player.press(*in_menu("Futures"), "f2", "ctrl+u", *name, "enter")
    await player.expect(OpenDialog)
    await player.press("escape")
    assert name_run(player.session) == name


def list_rows(player):
    """Return the heading and the row of each of the user's lines, by name."""
    runs = RunList(player.app.saves, player.session)
    rows = {}
    for line in runs.choices:
        if not line.key:
            heading = line.title
        elif line.key in runs.rows:
            assert line.title not in rows
            rows[line.title] = heading, runs.rows[line.key]
    return rows


async def check_row(player, name, dice):
    heading, row = list_rows(player)[name]
    is_futures = dice.random() < 0.3
    continues = row.run is not None and (row.save is None or is_futures or (heading == YOURS and not row.run.is_open))
    if continues and row.run.is_open:
        return
    await player.press(*(in_menu("Futures") if is_futures else "o"))
    dialog = await player.expect(OpenDialog)
    if dice.random() < 0.5:
        await player.type(name)
    await player.press("home")
    while dialog._get_row().name != name:
        await player.press("down")
    await switch(player, "enter")
    assert (player.session.replay is None) == continues
    assert list_commands(player.session) == [*read((row.run if continues else row.save).document).commands]
    await player.until(lambda: name_run(player.session) == name, f"called {name}")


async def check_list(player):
    for name, (_, row) in list_rows(player).items():
        if row.run and row.save:
            saved = read(row.save.document).commands
            assert read(row.run.document).commands[: len(saved)] == saved, name
        if row.run and row.run.is_open:
            await player.until(lambda name=name: name_run(player.session) == name, f"called {name}")


@pytest.mark.parametrize("seed", SEEDS)
async def test_every_row_opens_what_it_describes(tmp_path, monkeypatch, seed):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    Settings(tmp_path / "settings.json").change("tour", "over")
    dice = random.Random(seed)
    moves = [tour, pay, pay, pay, branch, branch, save, overwrite, overwrite, overwrite, rename]
    dice.shuffle(moves)
    restart = dice.randrange(1, len(moves))
    for evening in ([tour, *moves[:restart]], moves[restart:], []):
        async with play(tmp_path, (80, 24), ("network", "wallet")) as player:
            player.app.wallets.unlock(Secret(PASSWORD))
            for move in evening:
                await move(player, dice)
                await check_list(player)
            if not evening:
                for name in list_rows(player):
                    if name in list_rows(player):  # a run that adds nothing to its save is hidden once it is left
                        await check_row(player, name, dice)
            await player.app.autosave.save_run()
