"""A lecture, recorded as a lecturer does it: captions on several screens, and private words beside them."""

from contextlib import asynccontextmanager

from tests.helpers.quiet_pilot import in_menu
from tests.helpers.screen_tour import STRANGER, pay
from tests.helpers.wallet_player import play_with_coins

NOTE = "Whisper this"
PRIVATE = (NOTE, "Landlord", "Lawyer")
"""A speaker note, a contact and a label."""
CAPTIONS = (
    "The network [b]waits[/b].",
    "I paid 4 coins. It is pending.",
    "It is in the mempool.",
    "A block has it.",
)


async def write_caption(player, view, text, note=""):
    await player.press(view, *in_menu("Bookmark"))
    await player.type(text)
    if note:
        await player.press("tab")
        await player.type(note)
    await player.press("enter")
    await player.home_again()


@asynccontextmanager
async def record_lecture(home, size=(120, 36)):
    async with play_with_coins(home, size, views=()) as player:
        player.app.wallets.address_book.add("Landlord", STRANGER)
        await write_caption(player, "1", CAPTIONS[0])
        await player.advance(1)
        await pay(player, "Landlord", "4")
        await player.advance(1)
        player.app.wallets.labels.set_transaction_label(player.payments[0].id, "Lawyer")
        await write_caption(player, "3", CAPTIONS[1], NOTE)
        await write_caption(player, "4", CAPTIONS[2])
        await player.press("3")
        await player.advance_until(lambda: player.payments[0].view.block)
        await write_caption(player, "2", CAPTIONS[3])
        await player.advance(2)
        yield player


async def save_lecture(player, name="lecture"):
    await player.press("ctrl+s")
    await player.type(name)
    await player.press("enter")
    await player.see(f"Saved as {name}")
