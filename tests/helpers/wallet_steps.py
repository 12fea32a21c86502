"""Steps on the Wallet screen: its menu, its forms and a new token."""

from textual.widgets import Input, TextArea

from app.run.contracts.calls import build_create
from app.terminal.shell.dialogs import TextDialog
from app.terminal.shell.forms import Dialog
from app.terminal.shell.menu import MenuScreen
from app.terminal.views.wallet.menu import GROUPS
from chain.contracts.library import load_artifact
from tests.helpers.wallet_player import Player

MENU = [item for group in GROUPS.values() for item in group]
OTHER_PHRASE = "zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo zoo wrong"
FIRST = "cr1qh0c7q29twyxfhzg32fskp5jsv59e98nnd05ft5"
SECOND = "cr1qdx66gjzvm7wymf7u28j9r3z6jwek8nn7xfa5pf"


async def choose(player: Player, name: str) -> None:
    """Open the menu, leaving a field if necessary, and select an item."""
    if isinstance(player.app.screen.focused, Input):
        await player.press("escape")
    await player.press("e")
    menu = await player.expect(MenuScreen)
    way = next((group, item.title) for group, items in GROUPS.items() for item in items if name in item.key)
    for title in way:
        menu.options.highlighted = [entry.title for entry in menu.entries].index(title)
        await player.press("enter")


async def fill(player: Player, *texts: str) -> None:
    """Fill in the fields of a form in order, and submit it."""
    dialog = player.app.screen
    assert isinstance(dialog, Dialog)
    for field, text in zip(dialog.query(Input), texts, strict=True):
        field.value = text
    dialog.form.main.press()


async def write(player: Player, text: str) -> None:
    """Type a text, and confirm the dialog."""
    dialog = await player.expect(TextDialog)
    dialog.query_one(TextArea).text = text
    await player.press("f2")


async def deploy(player: Player, symbol: str, decimals: int = 2) -> None:
    """Give the account ten of a new token."""
    payments = player.app.payments
    action = build_create(load_artifact("token"), ("Pizza", symbol, decimals, 10 * 10**decimals))
    payments.submit(payments.sign(payments.prepare(player.app.account, action, gas_limit=700_000)))
    await settle(player)


async def settle(player: Player) -> None:
    await player.advance(1)
    await player.advance_until(lambda: not player.wallet.view.balance.committed)
