"""Well-used runs, and a walk through their screens."""

from app.base.entities import Entity
from app.run.address_holders import Holders
from app.run.contracts.calls import build_create
from app.run.contracts.contracts import get_library, list_deployed
from app.run.faults.healing import heal
from app.run.payments.payment import Payment
from app.terminal.main_screen import TABS
from app.terminal.shell.panels import Panels
from app.terminal.timeline.follow import FollowPage
from app.timeline.tour import choose_cut
from app.views.explorer.pages import LISTS
from chain.contracts.library import load_artifact
from chain.simulation.commands import SetPayee, TakeNode
from chain.units import Hash
from tests.helpers.wallet_player import Player

STRANGER = "cr1qe4jpvl483s89720p0kspwcsuq9wda830mygpcf"
PAGES = ("go.consensus", "go.safety", "go.lists")
PARTICIPANTS = ("100234 Müller-Lüdke", "4711000 Köln", "202401151234567890")
ACCOUNT = "20261231 savings"
TOKEN = "1000000 pizzas"
MEMOS = ("20240115 rent", "12345678.90123456789012345678901234567890 " + "and so on " * 9 + "to the end")
USERS_TEXTS = (*PARTICIPANTS, ACCOUNT, TOKEN, *MEMOS)
SUPPLY = 10**24 + 5


async def pay(player: Player, recipient: str, amount: str, memo: str = "") -> None:
    await player.pay(recipient, amount, memo)
    await player.press("enter")
    if isinstance(player.app.screen, FollowPage):
        await player.leave_following()


async def use_run(player: Player) -> None:
    """Make a token, mine, and pay before, during and after a partition."""
    app = player.app
    token = build_create(load_artifact("token"), ("Pizza", "PZZ", 6, 5_000_000 * 10**6))
    app.payments.submit(app.payments.sign(app.payments.prepare(app.account, token, gas_limit=700_000)))
    app.submit(SetPayee(0, app.account.address))
    await player.advance(60)
    await pay(player, "Omar", "1234567.123456 PZZ")
    await player.advance(60)
    app.submit(choose_cut(app.world, 0))
    await pay(player, "Mei", "12.345678912", "rent for 12 months")
    await player.advance(90)
    heal(player.session)
    await player.advance(60)
    await pay(player, STRANGER, "20")
    await player.advance(2)
    await player.press("2", "left")  # the newest block is empty


async def use_run_with_numbers(player: Player) -> None:
    """Give the nodes, the account, a token and the memos names that look like numbers, and use them."""
    app = player.app
    for node, name in enumerate(PARTICIPANTS):
        app.submit(TakeNode(node, name, bytes([node + 1]) * 20))
    app.wallets.rename_account(app.account, ACCOUNT)
    token = build_create(load_artifact("token"), (TOKEN, "PZZ", 6, SUPPLY))
    app.payments.submit(app.payments.sign(app.payments.prepare(app.account, token, gas_limit=700_000)))
    await player.advance(60)
    await pay(player, STRANGER, "123456789012.345678 PZZ")
    await pay(player, PARTICIPANTS[0], "12.345678912", MEMOS[0])
    await player.advance(60)
    await pay(player, STRANGER, "2", MEMOS[1])
    await player.advance(60)
    await pay(player, PARTICIPANTS[1], "1", MEMOS[0])
    await player.advance(1)


class ScreenTour:
    """Goes from screen to screen, and inspects each."""

    def __init__(self, player: Player) -> None:
        self.player = player
        self.app = player.app

    async def inspect(self, location: str) -> None:
        """Look at what is on screen."""
        raise NotImplementedError

    async def inspect_tabs(self, location: str) -> None:
        """Turn the panels until each has been on screen."""
        self.app.clear_notifications()
        await self.player.pause()
        await self.inspect(location)
        screen = self.app.screen
        owner = self.app.get_view(self.app.get_view_name()) if screen is self.app.home else screen
        if isinstance(owner, Panels) and not all(panel.widget.display for panel in owner._turning):
            for _ in owner._turning:
                await self.player.press("v")
                await self.inspect(location)

    async def go_back(self) -> None:
        while self.app.screen is not self.app.home:
            await self.player.press("escape")

    async def visit(self, location: str) -> None:
        """Look at the page or dialog that is opening, and leave it."""
        await self.player.until(lambda: self.app.screen is not self.app.home, location)
        await self.inspect_tabs(location)
        await self.go_back()

    async def visit_main_screens(self) -> None:
        for number, tab in enumerate(TABS, 1):
            await self.player.press(str(number))
            await self.inspect_tabs(tab.name)
        for keys, location in (("1", "a node"), ("2", "a block"), ("3", "a payment")):
            await self.player.press(keys, "enter")
            await self.visit(location)
        for command in (*PAGES, "thing.follow"):
            await self.visit_command(command)

    async def visit_command(self, command: str) -> None:
        self.app.input_queue.call(lambda: self.app.run_command(command))
        await self.visit(command)

    async def visit_entity(self, entity: Entity) -> None:
        self.app.input_queue.call(lambda: self.app.open_entity(entity))
        await self.visit(f"the page of a {entity.kind}")

    async def visit_details(self) -> None:
        """Visit the search, the lists, the account, its transactions, and the debugger of its calls."""
        world = self.app.world
        own = self.app.account.address
        await self.player.press("slash")
        await self.player.type(ACCOUNT[:3])
        await self.visit("the search")
        for name in LISTS:
            await self.visit_entity(Entity("list", name))
        await self.visit_entity(Entity("address", own))
        for contract in list_deployed(world, self.player.session.cursor_us, get_library(), Holders(world)):
            await self.visit_entity(Entity("address", contract.address))
            for interaction in contract.interactions:
                await self.visit_entity(Entity("block", interaction.block.hash))
                await self.visit_transaction(interaction.signed.id, "d")
        for payment in self.player.payments:
            if isinstance(payment, Payment) and payment.memo and payment.view.block is not None:
                await self.visit_transaction(payment.view.id, "t")

    async def visit_transaction(self, transaction: Hash, key: str) -> None:
        """Look at a transaction's page, and at the one that a key opens from there."""
        self.app.input_queue.call(lambda: self.app.open_entity(Entity("transaction", transaction)))
        await self.player.until(lambda: self.app.screen is not self.app.home, "a transaction")
        page = self.app.screen
        await self.inspect_tabs("a transaction")
        await self.player.press(key)
        await self.player.until(lambda: self.app.screen is not page, key)
        await self.visit(f"{key} on a transaction")
