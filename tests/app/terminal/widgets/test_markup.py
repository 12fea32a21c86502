"""User text never reaches a parser of markup, on any page and under any protocol.

The pages come from the registry of commands, so a new one is visited as soon as it has a command.
"""

import json
import os
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import rich.markup
import textual.markup
from textual.app import ComposeResult
from textual.widgets import Button, Input, Label, OptionList, Select, Tabs, TextArea

from app.base.commands import COMMANDS, EVERYWHERE, RUN, CommandSpec
from app.base.entities import Entity
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_themes
from app.course import editions
from app.run.payments.tokens import list_tokens
from app.terminal.shell.program import Program
from app.terminal.views.explorer.lists import LISTS
from chain.consensus.registry import PROTOCOLS
from chain.contracts.abi import encode_arguments
from chain.contracts.library import load_artifact
from chain.ledger.actions import Create, Transfer
from chain.ledger.transaction import encode_transaction
from chain.replay import Bookmark, record
from chain.scenario import Scenario, load_scenario
from chain.simulation.commands import SubmitTransaction, TakeNode
from chain.units import COIN, Address, Hash
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import get_text
from tests.helpers.wallet_player import PASSWORD, PHRASE, Player, play

VISITED_PROTOCOLS = PROTOCOLS if os.environ.get("CHAINROOM_FULL") else ("proof-of-work", "tendermint", "proof-of-stake")
NAME = "Ana [/] [b]"
TEXT = "Ana [/] [b] [@click=app.quit]"
FILE_NAME = "Ana [b] [@click=app.quit]"
CONTACT = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"
SKIPPED = {
    "app.quit": "ends the visit",
    "app.picture": "only writes files",
    "run.own": "leaves the run",
    "run.serve": "starts a server",
    "run.ahead": "computes for a long time",
    "lab.compare": "computes for a long time",
    "tamper.mine": "computes for a long time",
    "tamper.all": "computes for a long time",
    "node.stop": "would leave the wallet's node off",
    "node.cut": "would leave the wallet's node alone",
    "wallet.lock": "hides the other dialogs",
}


@pytest.fixture
def parsed(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The user's texts that reached Textual's or Rich's parser."""
    texts: list[str] = []

    def spy(parse: Callable[..., Any], markup: str, *arguments: Any, **options: Any) -> Any:
        if "Ana [" in markup:
            texts.append(markup)
            markup = ""  # carry on, to report all of them
        return parse(markup, *arguments, **options)

    monkeypatch.setattr(textual.markup, "_to_content", partial(spy, textual.markup._to_content))
    monkeypatch.setattr(rich.markup, "_parse", partial(spy, rich.markup._parse))
    return texts


def build_scenario(protocol: str) -> Scenario:
    text = f"""
        title = "{TEXT}"
        description = "{TEXT}"
        network.nodes = 4
        consensus.protocol = "{protocol}"
        ledger.gas_limit = 3_000_000
    """
    return load_scenario(text, FILE_NAME)


def write_files(home: Path) -> None:
    """A wallet, a lesson and a theme. The theme is refused, and its name shown."""
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label=TEXT)
    lesson = (editions.FOLDER / "second" / "your-first-payment.toml").read_text(encoding="utf-8")
    for key in ("title", "idea", "text", "task", "ask"):
        lesson = f"\n{lesson}".replace(f'\n{key} = "', f'\n{key} = "{NAME} ')
    (home / "lessons").mkdir()
    (home / "lessons" / "brackets.toml").write_text(lesson, encoding="utf-8")
    get_themes().mkdir(parents=True)
    (get_themes() / f"{FILE_NAME}.toml").write_text(f'name = "{TEXT}"', encoding="utf-8")


async def write_everywhere(player: Player) -> list[Hash]:
    """Name nodes, a token, the wallet and a contact; write a memo, a label, a bookmark and a save.

    Return the ids of the token's creation and of the payment.
    """
    app = player.app
    wallets = app.wallets
    world = app.world
    wallets.unlock(Secret(PASSWORD))
    wallets.rename_wallet(TEXT)
    wallets.address_book.add(NAME, CONTACT)
    for node in range(2):
        player.session.submit(TakeNode(node=node, name=f"{NAME}{node}", address=Address(bytes([node + 1]) * 20)))
    token = load_artifact("token")
    arguments = encode_arguments(token.abi.constructor.inputs, [TEXT, "Ana [b]", 2, 1000])
    payment = Transfer(wallets.accounts[0].address, 50 * COIN, TEXT)
    transaction_ids = []
    for nonce, (action, gas) in enumerate([(Create(0, token.bytecode + arguments), 2_000_000), (payment, 30_000)]):
        signed = world.faucet.sign(world.ledger.parameters.chain_id, nonce, action, 1000, 10, gas)
        player.session.submit(SubmitTransaction(0, encode_transaction(signed)))
        wallets.labels.set_transaction_label(signed.id, TEXT)
        transaction_ids.append(signed.id)
    await player.advance_until(lambda: list_tokens(world, world.now_us))
    await player.advance(20)
    player.session.bookmark(TEXT)
    document = record(player.session.simulation, (Bookmark(world.now_us, TEXT, TEXT),))
    app.saves.write("brackets", json.loads(json.dumps(document)))
    saved = next(app.saves.directory.glob("brackets*"))
    saved.rename(saved.with_stem(FILE_NAME))
    return transaction_ids


class Visitor:
    """Runs each command once, where it works, and types brackets into whatever it opens."""

    def __init__(self, player: Player, commands: list[CommandSpec]) -> None:
        self.player = player
        self.app = player.app
        self.left = {spec.id: spec for spec in commands if spec.id not in SKIPPED}
        self.seen = ""

    async def visit_all(self, transaction_ids: list[Hash]) -> None:
        world = self.app.world
        token = list_tokens(world, world.now_us)[0]
        block = next(record for record in world.tree.records if record.block.transactions)
        entities = [Entity("transaction", transaction_id) for transaction_id in transaction_ids]
        entities += [Entity("node", 0), Entity("block", block.hash), Entity("address", token.address)]
        entities += [Entity("list", choice.key.encode()) for choice in LISTS]
        for entity in entities:
            await self.visit([partial(self.open_entity, entity)])
        for spec in list(self.left.values()):
            if spec.scope in (EVERYWHERE, RUN) or self.app.get_view(spec.scope) is not None:
                await self.visit([partial(self.app.run_command, spec.id)], spec.id)

    async def visit_lesson(self) -> None:
        await self.visit([])
        await self.app.run_command("app.palette")
        await self.player.type("Lesson Ana")
        await self.player.see(f"Lesson: {NAME}")
        first_run = self.app.session
        await self.player.press("enter")
        await self.player.until(lambda: self.app.session not in (first_run, None), "the lesson's run")
        await self.player.see(NAME)
        for command_id in ("go.lesson", "go.notes", "go.answer"):
            await self.visit([partial(self.app.run_command, command_id)])

    async def open_entity(self, entity: Entity) -> None:
        self.app.open_entity(entity)

    async def visit(self, route: list[Callable[[], Any]], command_id: str = "", *, is_there: bool = False) -> None:
        """Follow a route from the first view, and then each command of the page at its end.

        ``is_there`` says that only the last step is left.
        """
        self.left.pop(command_id, None)
        if not is_there:
            self.app.action_go("network")
            self.player.session.is_playing = False
            self.player.session.go_live()
            await self.player.pause()
        for step in route[-1:] if is_there else route:
            await step()
            await self.player.pause()
        await self.read_screen()
        bound = {active.binding.id for active in self.app.screen.active_bindings.values()}
        scopes = {spec.scope for spec in COMMANDS if spec.id in bound} - {EVERYWHERE, RUN}
        own = [spec.id for spec in self.left.values() if spec.scope in scopes]
        page = self.app.screen
        for name in own if page is not self.app.home else ():
            if name in self.left:
                step = partial(self.app.run_command, name)
                await self.visit([*route, step], name, is_there=self.app.screen is page)

    async def read_screen(self) -> None:
        screen = self.app.screen
        if screen.is_modal:
            for field in screen.query(Input):
                field.value = TEXT
            for area in screen.query(TextArea):
                area.text = TEXT
        self.app.show()
        await self.player.pause()
        self.seen += self.player.text


def is_page(spec: CommandSpec) -> bool:
    return spec.id.startswith("go.") or spec.id in ("do.fault", "run.moments") or spec.scope == "consensus"


@pytest.mark.parametrize("protocol", VISITED_PROTOCOLS)
async def test_brackets_stay_text_on_every_page(
    protocol: str, parsed: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Under proof of work, all other commands are run too, with their dialogs and the pages behind pages."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.chdir(tmp_path)  # some commands write files
    write_files(tmp_path)
    commands = [spec for spec in COMMANDS if protocol == "proof-of-work" or is_page(spec)]
    async with play(tmp_path, size=(100, 30), views=(), scenario=build_scenario(protocol), seed=7) as player:
        transaction_ids = await write_everywhere(player)
        visitor = Visitor(player, commands)
        await visitor.visit_all(transaction_ids)
        if protocol == "proof-of-work":  # a lesson brings its own network
            await visitor.visit_lesson()
    assert parsed == []
    assert TEXT in visitor.seen
    assert f"{NAME}0" in visitor.seen
    assert list(visitor.left) == [], "the page of these commands was never opened"


class Showcase(Program):
    """Every kind of text that Textual would read as markup."""

    def compose(self) -> ComposeResult:
        label = Label(f"label {TEXT}\u202e\x1b")
        label.border_title = f"title {TEXT}"
        label.border_subtitle = f"subtitle {TEXT}"
        label.styles.border = ("round", "white")
        label.styles.width = 60
        yield label
        yield Button(f"button {TEXT}")
        yield OptionList(f"option {TEXT}")
        yield Select([(f"choice {TEXT}", 1)], value=1)
        yield Tabs(f"tab {TEXT}")
        yield TextArea(placeholder=f"placeholder {TEXT}")


async def test_any_widget_shows_a_string_as_it_is(parsed: list[str]) -> None:
    app = Showcase()  # type: ignore[abstract]
    async with app.run_test(size=(120, 40), notifications=True) as pilot:
        app.notify(f"message {TEXT}")
        await pilot.pause()
        text = get_text(app)
    for kind in ("label", "title", "subtitle", "button", "option", "choice", "tab", "placeholder", "message"):
        assert f"{kind} {TEXT}" in text
    assert not {"\u202e", "\x1b"} & set(text)
    assert parsed == []
