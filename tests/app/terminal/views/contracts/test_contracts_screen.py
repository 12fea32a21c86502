"""The contracts screen and the debugger, operated by keyboard and mouse."""

import re
from dataclasses import replace
from functools import cache

from textual.widgets import Button, Input, TextArea

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.blocks.heads import get_canonical
from app.run.contracts import contracts as present
from app.run.contracts.calls import build_call
from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.failures import LARGE_BLOCKS
from app.run.contracts.own_contracts import read_own
from app.run.payments.payment import FAUCET_AMOUNT
from app.run.saves.starting import DEFAULT_SCENARIO
from app.run.sharing import read_line, write_line
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.views.contracts.contracts import ContractsView
from app.terminal.views.contracts.debugger import DebuggerScreen
from app.terminal.views.contracts.editor import ContractEditor
from app.terminal.views.contracts.form import ContractForm
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.widgets.source_view import SourceView
from app.terminal.widgets.transport_bar import TransportBar
from app.terminal.widgets.virtual_table import VirtualTable
from chain.contracts.library import load_artifact
from chain.simulation.commands import RequestCoins
from chain.wallet.secret import Secret
from tests.helpers.vyper_mark import needs_vyper

VIEWS = ("contracts",)
SIZES = [(80, 24), (120, 36)]
RUN = {"scenario": "token-launch", "seconds": 240}
TO_LISTS = ("v", "shift+tab", "shift+tab")
"""The keys from a story, which has the whole page, to the contracts of the run."""


async def go(app, pilot, *keys):
    for key in ("5", *keys):
        await pilot.press(key)
        app.show()
        await pilot.pause()
    for _ in range(4):
        app.show()
    await pilot.pause()
    return app.home.query_one(ContractsView)


def read_number(form):
    """Return the number in a call's answer, which must name the block it holds for."""
    number, *_, when = str(form.query_one("#form-answer").content).splitlines()
    assert when.startswith("after block #")
    return int(number.replace(" ", ""))


async def test_lists_deployed_and_library_contracts(start_still):
    async with start_still(**RUN) as (app, pilot):
        for size in SIZES:
            await pilot.resize_terminal(*size)
            (await go(app, pilot)).show_panel("story")
            await pilot.pause()
            text = app.get_text()
            assert "The sale is open" in text or "reach the goal" in text or "has been reached" in text, size
            await go(app, pilot, "v")
            text = app.get_text()
            assert "token sale" in text, size
            assert "Library" in text, size


async def test_steps_through_a_call_and_leaves_the_debugger(start_still):
    async with start_still(**RUN) as (app, pilot):
        for size, keys in zip(SIZES, ((*TO_LISTS, "down", "d"), ("d",)), strict=True):
            await pilot.resize_terminal(*size)
            await go(app, pilot, *keys)
            assert isinstance(app.screen, DebuggerScreen)
            await pilot.pause()
            assert "buy" in app.get_text()
            first = app.screen.query_one(SourceView).marked
            await pilot.press("right", "right", "right")
            assert app.screen.query_one(SourceView).marked != first
            await pilot.press("left", "left", "left")
            assert app.screen.query_one(SourceView).marked == first
            for key in ("full_stop", "comma", "n", "u", "w", "W", "home", "end", "v", "question_mark"):
                await pilot.press(key)
            await pilot.press("escape", "escape")
            assert not isinstance(app.screen, DebuggerScreen)


async def test_every_panel_has_content(start_still):
    async with start_still(**RUN) as (app, pilot):
        await go(app, pilot, *TO_LISTS, "down")
        expected = {
            "use": "sold_lots",
            "calls": "buy()",
            "events": "Bought",
            "storage": "sold_lots",
            "about": "deployed by",
        }
        expected["story"] = "the goal"
        for name, word in expected.items():
            await pilot.click(offset=app.find_text(name.capitalize()))
            await pilot.pause()
            app.show()
            await pilot.pause()
            assert word in app.get_text(), name


async def test_search_finds_a_contract_and_its_page_describes_it(start_still):
    async with start_still(size=(80, 24), seconds=20) as (app, pilot):
        view = await go(app, pilot)
        app.screen.query_one(TransportBar).focus()
        await pilot.press("F", *"escrow", "enter")
        view.show_panel("about")
        app.show()
        await pilot.pause()
        assert "the contract holds the money until a deal is" in app.get_text()


async def test_a_view_function_is_evaluated_at_the_cursor(start_still):
    async with start_still(**RUN) as (app, pilot):
        view = await go(app, pilot, *TO_LISTS, "down", "enter")
        form = view.query_one(ContractForm)
        index = next(n for n, function in enumerate(form.functions) if function.name == "sold_lots")
        options = form.query_one("OptionList")
        options.highlighted = index
        await pilot.pause()
        await pilot.click("#form-ask")
        await pilot.pause()
        await app.wait_until(
            lambda: not form.query_one("#form-ask").has_class("-active")
        )  # clicks have no effect until then
        now = read_number(form)
        assert now > 0
        app.run_shown.seek(app.run_shown.now_us // 2)
        app.show()
        await pilot.click("#form-ask")
        await pilot.pause()
        assert read_number(form) < now


async def test_the_form_reports_invalid_arguments(start_still):
    async with start_still(**RUN) as (app, pilot):
        view = await go(app, pilot, *TO_LISTS, "enter")
        form = view.query_one(ContractForm)
        form.query_one("OptionList").highlighted = next(
            n for n, function in enumerate(form.functions) if function.name == "balanceOf"
        )
        await pilot.pause()
        form.query_one("#form-args Input", Input).value = "[/x] nobody"
        form.query_one("#form-ask", Button).press()
        await pilot.pause()
        answer = str(form.query_one("#form-answer").content)
        assert "Enter a known name" in answer
        assert "[/x] nobody" in answer


async def test_sending_without_a_wallet_explains_how_to_get_one(start_still):
    async with start_still(**RUN) as (app, pilot):
        view = await go(app, pilot, *TO_LISTS, "tab", "enter")
        await app.wait_until(lambda: app.focused in view.query("#form-args Input, #form-try"))
        view.query_one("#form-try", Button).press()
        await pilot.pause()
        assert "press 3, then f" in str(view.query_one("#form-answer").content)


async def test_what_cannot_work_is_marked_before_the_form_is_filled_in(start_still):
    async with start_still(size=(80, 24)) as (app, pilot):
        view = await go(app, pilot)
        assert re.search("─ may not fit ─.*─ too large ─", app.get_text())
        await pilot.press("u")
        await app.wait_until(lambda: re.search(r"token +may not fit.*deed +too large", app.get_text(), re.DOTALL))
        await pilot.press("down", "enter")
        await app.wait_until(lambda: isinstance(app.screen, ChoiceDialog))
        assert "needs at least" in str(view.query_one("#form-warning").content)
        app.pop_screen()
        view.choose("puzzle")
        await app.wait_until(lambda: "A call needs an account" in app.get_text())


async def test_a_new_user_deploys_a_token_in_the_first_network(start_still):
    async with start_still(scenario=DEFAULT_SCENARIO, views=("contracts", "wallet")) as (app, pilot):
        await pilot.press("3", "f")
        app.play(90)
        view = await go(app, pilot, "u", "enter")
        assert not any(view.library.find_misfit(name, app.ledger.gas_limit) for name in view.library.get_names())
        await app.wait_until(lambda: app.focused in view.query("#form-args Input"))
        for text in ("Lena", "LENA", "2", "500"):
            await pilot.press(*text, "enter")
        await app.wait_until(lambda: app.focused is view.query_one("#form-send"))
        await pilot.press("enter")
        await app.wait_until(lambda: isinstance(app.screen, ReviewDialog))
        await pilot.pause()
        await pilot.press("enter")
        await app.wait_until(lambda: app.screen is app.home)
        app.play(90)
        (holding,) = app.payments.list_holdings(app.wallets.account.address)
        assert holding.token.write(holding.amount) == "5 LENA"


async def test_an_oversized_contract_offers_a_run_with_larger_blocks(start_still):
    async with start_still() as (app, pilot):
        keystore = Keystore(app.keystore.path, cost=CHEAPEST)
        keystore.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
        app.wallets.reload()
        typed = "LenaCoin", "LENA", "18", "1000e18"
        view = await go(app, pilot, "u", "enter")
        for text in typed:
            await pilot.press(*text, "enter")
        await app.wait_until(lambda: isinstance(app.screen, ChoiceDialog))
        await pilot.pause()  # an answer does not count before the question is complete
        before = app.run_shown
        await pilot.press("enter")
        await app.wait_until(lambda: app.run_shown is not before)
        app.play(60)
        assert app.run_shown.simulation.scenario.name == LARGE_BLOCKS
        world = app.run_shown.simulation.world
        address = app.wallets.account.address
        state = world.ledger.state(get_canonical(world, app.run_shown.now_us).hash)
        assert state.get_account(address).balance == FAUCET_AMOUNT
        await app.wait_until(lambda: app.focused in view.query("#form-args Input"))  # the input is kept
        assert tuple(field.value for field in view.query("#form-args Input")) == typed
        view.query_one("#form-try", Button).press()
        await app.wait_until(lambda: "LENA (1 000 000" in str(view.query_one("#form-answer").content))
        await pilot.press("escape", "escape", "shift+tab", "enter", "escape", "escape", "tab", "enter")
        await app.wait_until(lambda: app.focused is view.query("#form-args Input").first())
        app.action_go("network")
        await pilot.press("O")
        await app.wait_until(lambda: app.run_shown.simulation.scenario.name != LARGE_BLOCKS)


BROKEN = """# pragma version ^0.4.0

@external
def add(a: uint256, b: uint256) -> uint256:
    return a + c
"""


@needs_vyper
async def test_a_new_contract_never_replaces_another(start_still, library):
    """Each gets a name of its own, and a name that is taken is refused. Backspace removes an indentation at once."""
    library.add(replace(load_artifact("escrow"), name="my_contract"))
    async with start_still(scenario="token-launch", seconds=0) as (app, pilot):
        await go(app, pilot, "n")
        name = app.screen.query_one("#editor-name", Input)
        area = app.screen.query_one(TextArea)
        assert name.value == "my_contract_2"
        await pilot.press("ctrl+end", "backspace", "enter", "backspace", "a")
        assert area.text.splitlines()[-2:] == ["    self.counted += 1", "a"]
        name.value = "my_contract"
        await pilot.press("ctrl+r")
        await app.wait_until(lambda: "You already have a contract called my_contract" in app.get_text())


@needs_vyper
async def test_a_contract_is_written_deployed_and_shared(start_still, monkeypatch):
    """Errors are shown with line and column, and the cursor moves there. Drafts are kept."""
    async with start_still(scenario="token-launch", seconds=0) as (app, pilot):
        view = await go(app, pilot, "e")
        assert isinstance(app.screen, ContractEditor)
        name = app.screen.query_one("#editor-name", Input).value
        assert name.startswith("my_")
        app.screen.query_one(TextArea).text = BROKEN
        await app.wait_until(lambda: read_own()[1] == {name: BROKEN})  # before it is closed, in case the power fails
        await pilot.press("escape")
        await pilot.press("e")
        await app.wait_until(lambda: isinstance(app.screen, ContractEditor))
        area = app.screen.query_one(TextArea)
        assert area.text == BROKEN
        await pilot.press("ctrl+r")
        await app.wait_until(lambda: "line 5, column 16" in app.get_text())
        assert area.cursor_location == (4, 15)
        assert area.has_focus
        area.text = BROKEN.replace("a + c", "a + b")
        await pilot.press("ctrl+r")
        area.text += "\n"  # typed while it compiles
        await app.wait_until(lambda: "you have edited it" in app.get_text())
        area.text = area.text[:-1]
        app.screen.query_one("#editor-name", Input).value = "my_sum"
        await pilot.click("#editor-compile")
        await app.wait_until(lambda: "my_sum" in view.library.own)
        assert view.library.own["my_sum"].abi.get_function("add")
        await app.wait_until(lambda: app.screen is app.home)
        await pilot.pause()
        app.show()
        assert "my sum (not deployed)" in app.get_text()
        assert view.authoring.drafts == {}

        keystore = Keystore(app.keystore.path, cost=CHEAPEST)
        keystore.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
        app.wallets.reload()
        app.wallets.unlock(Secret("violet tractor 81"))
        app.submit(RequestCoins(0, app.wallets.account.address, FAUCET_AMOUNT))
        app.play(60)
        await pilot.press("enter")
        view.query_one("#form-send", Button).press()
        await app.wait_until(lambda: isinstance(app.screen, ReviewDialog))
        await pilot.pause()
        await pilot.press("enter")
        await app.wait_until(lambda: app.screen is app.home and "Sent." in app.get_text())
        app.play(60)
        app.show()
        assert "my sum (contract)" in str(view.query_one("#panel-use").border_subtitle)
        assert view.get_deployed().interactions

        moment = read_line(write_line(app.run_shown.simulation, app.run_shown.now_us))
        monkeypatch.setattr(
            "app.run.contracts.contracts.get_library", cache(ContractLibrary)
        )  # belongs to another person
        moment.simulation.run_until(moment.at_us)
        world = moment.simulation.world
        library = present.get_library()
        shared = present.list_deployed(world, moment.at_us, library, get_holders(app, world))
        assert [command.artifact.source for command in shared if command.name == "my_sum"] == [
            BROKEN.replace("a + c", "a + b")
        ]


async def test_lists_only_calls_made_before_the_cursor(start_still):
    async with start_still(**RUN) as (app, pilot):
        view = await go(app, pilot, *TO_LISTS, "down")
        view.show_panel("calls")
        table = view.query_one("#panel-calls", VirtualTable)
        count = table.count
        app.run_shown.seek(app.run_shown.now_us // 2)
        for _ in range(4):
            app.show()
        assert 0 < table.count < count


def test_encodes_a_call_according_to_the_abi():
    function = load_artifact("token").abi.get_function("transfer")
    call = build_call(bytes(20), function, (bytes(20), 7))
    assert call.data[:4].hex() == "a9059cbb"


async def test_a_deadline_argument_hints_at_the_current_time(start_still):
    async with start_still((80, 24), seconds=20, views=("contracts",)) as (app, pilot):
        await go(app, pilot, "down", "u", "enter")
        await app.wait_until(lambda: "now + 7 days; now=20" in app.get_text())
