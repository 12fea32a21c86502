"""The ways in which a simulated user leaves a run."""

from tests.helpers.wallet_player import Player


async def choose(player: Player, title: str) -> None:
    await player.press("M")
    await player.type(title)
    await player.press("enter")


async def change_run(player: Player, *keys: str) -> None:
    before = player.session
    await player.press(*keys)
    await player.until(lambda: player.session is not before and not player.app.life_cycle.is_switching)
    player.session.is_playing = False
    await player.until(lambda: player.session.catch_up_us is None)


async def open_run(player: Player, text: str) -> None:
    await player.press("o")
    await player.type(text)
    await change_run(player, "enter")


async def quit_program(player: Player) -> None:
    await player.press("ctrl+q")
    await player.until(lambda: player.app.return_code is not None)
    assert player.app.return_code == 0
