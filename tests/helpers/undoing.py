"""Makes payments on the screen, and undoes them."""

from app.terminal.timeline.follow import FollowPage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.simulation.commands import SubmitTransaction
from tests.helpers.quiet_pilot import in_menu


def count_signed(session):
    return sum(isinstance(entry.command, SubmitTransaction) for entry in session.simulation.log)


async def pay(player, name, amount):
    await player.pay(name, amount)
    await player.press("enter")
    await player.until(lambda: not isinstance(player.app.screen, ReviewDialog))
    if isinstance(player.app.screen, FollowPage):
        await player.leave_following()
    player.session.is_playing = False


async def undo(player, *keys):
    left = player.session
    await player.press(*in_menu("undo"), *keys)
    await player.until(lambda: player.session is not left and player.session.catch_up_us is None)
