"""Rules for all dialogs: fields take typed and pasted text, lists take clicks. The first test fails if a dialog is
missing here.
"""

import importlib
import pkgutil
import re
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from rich.style import Style
from textual import events
from textual.geometry import Size
from textual.widget import Widget
from textual.widgets import Button, Input, OptionList, Select, TextArea

import app
from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.course.catalogue import iter_lessons, list_headings
from app.course.records import Independence
from app.course.syllabus import read_units
from app.course.view import ResultView, SummaryView
from app.run.address_holders import Holders
from app.run.futures.payment_comparison import RunCourse
from app.run.saves.starting import read_shipped_scenario
from app.run.setups.nodes import NodeEditor
from app.terminal.course.course_map import CourseMap, UnitDialog
from app.terminal.course.questions import GuessDialog, SummaryDialog
from app.terminal.course.welcome import FirstRunScreen
from app.terminal.exporting.dialog import ExportDialog
from app.terminal.shell.dialogs import ChoiceDialog, NameDialog, TextDialog, build_save_dialog
from app.terminal.shell.forms import Dialog, Field, Form, FormButton
from app.terminal.timeline.caption_list import CaptionList
from app.terminal.timeline.new_run import NewRunScreen
from app.terminal.timeline.nodes_and_plan import Draft as SetupDraft
from app.terminal.timeline.nodes_and_plan import LineDialog, NodeDialog, PlanDialog, build_node_form
from app.terminal.timeline.protocol_comparison import RaceDialog, RaceForm
from app.terminal.timeline.run_list import OpenDialog
from app.terminal.views.contracts.card_dialogs import PlanReview
from app.terminal.views.contracts.editor import ArtifactDialog, ContractEditor
from app.terminal.views.contracts.proposing import Proposed
from app.terminal.views.manual.manual import ManualContents
from app.terminal.views.network.faults import FaultDialog
from app.terminal.views.network.strikes import StrikeDialog
from app.terminal.views.wallet.accounts import ReceiveDialog
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.dialogs import (
    AccountDialog,
    ContactDialog,
    ReviewDialog,
    UnlockDialog,
)
from app.terminal.wallet_dialogs.manage import BackupDialog, PartingDialog, RevealDialog, SheetDialog
from app.terminal.wallet_dialogs.proposal import ProposalDialog
from app.terminal.wallet_dialogs.recipients import Recipient, RecipientDialog
from app.terminal.wallet_dialogs.restore import RestoreWallet
from app.timeline.race import Race
from app.views.contracts.cards.plan import Plan
from app.views.wallet.address_book import Contact
from app.views.wallet.multisig_proposals import build_proposal
from app.views.wallet.payments import Draft, Payments
from app.views.wallet.wallet import Wallets
from chain.ledger.actions import Transfer
from chain.ledger.multisig import build_policy
from chain.ledger.parameters import NINE_DECIMALS
from chain.replay import Bookmark
from chain.units import COIN, Address
from chain.wallet.secret import Secret
from tests.app.conftest import Opened
from tests.helpers.mouse import check_returning_clicks

pytestmark = pytest.mark.asyncio(loop_scope="module")
SIZES = [(80, 24), (120, 36)]
OMAR = Address(bytes(range(20)))
PEOPLE = [Recipient(name, "person", OMAR) for name in ("Ana", "Ines", "Lars", "Mei", "Omar", "Yara")]
LINES = [Choice("", "Letters"), *(Choice(letter, letter * 3) for letter in "abcdefgh")]


class World:
    """A run and a wallet for opening dialogs."""

    def __init__(self, program: Any, wallets: Wallets) -> None:
        self.program = program
        self.wallets = wallets
        self.account = wallets.accounts[0]

    def draft(self, account: WalletAccount) -> Draft:
        return Payments(self.program.session, self.wallets).prepare(account, Transfer(OMAR, COIN, "lunch"))

    def list_captions(self) -> CaptionList:
        self.program.session.bookmarks.replace_all([Bookmark(0, "The start", "A note"), Bookmark(1, "Then")])
        return CaptionList()

    def race(self) -> RaceDialog:
        run = self.program.session.simulation
        race = Race([RunCourse(run.now_us, run, {})] * 2, Holders(run.world), may_pair=False)
        return RaceDialog(RaceForm(race, ["A note."], "M", Size(80, 24), is_tour=False))

    def propose(self) -> ProposalDialog:
        assert self.account.public_key is not None
        policy = build_policy(2, (self.account.public_key, bytes(range(32))))
        shared = WalletAccount(0, "shared", policy.address, None, None, policy=policy)
        proposal = build_proposal(self.draft(shared).transaction, NINE_DECIMALS)
        return ProposalDialog(self.program, proposal, ["Maya", "Otto"], False)


CAFE = NodeEditor(read_shipped_scenario("cafe"), 1)
NO_STEPS = Proposed(Plan(OMAR, ()), "Maya")
RESULT = ResultView("Which?", ("This", "That"), right=0, own=1, reveal="This one.")
DIALOGS: dict[str, Callable[[World], Dialog]] = {
    "account": lambda given: AccountDialog(given.wallets),
    "artifact": lambda _: ArtifactDialog(),
    "captions": World.list_captions,
    "choice": lambda _: ChoiceDialog("Choose", LINES, "c"),
    "contact": lambda given: ContactDialog(given.wallets.address_book, Contact("Omar", OMAR)),
    "create": lambda given: CreateWallet(given.wallets),
    "export": lambda _: ExportDialog(),
    "fault": lambda _: FaultDialog("What goes wrong?", LINES, "c"),
    "first run": lambda _: FirstRunScreen(),
    "guess": lambda _: GuessDialog(next(iter_lessons()).question),
    "manual": lambda _: ManualContents(),
    "name": lambda _: NameDialog("Save", "A name.", "run", lambda _: "no"),
    "new run": lambda _: NewRunScreen(),
    "node": lambda _: NodeDialog(build_node_form(CAFE, 0, "Edit n00", "OK", lambda scenario: scenario)),
    "plan": lambda _: PlanDialog(SetupDraft(CAFE.scenario), 1, [("Begin", "ctrl+s")], 0),
    "plan review": lambda _: PlanReview("Review", NO_STEPS, lambda: NO_STEPS, "Sign and send"),
    "planned line": lambda _: LineDialog(CAFE, None),
    "open": lambda _: OpenDialog(),
    "parting": lambda _: PartingDialog(),
    "proposal": World.propose,
    "race": World.race,
    "receive": lambda given: ReceiveDialog(given.account, given.account.address_text),
    "recipient": lambda given: RecipientDialog(PEOPLE, given.program.ledger),
    "restore": lambda given: RestoreWallet(given.wallets),
    "backup": lambda _: BackupDialog(Form("Backup on paper", "Print this sheet.", button="Done")),
    "sheet": lambda _: SheetDialog("Backup on paper", "Print this sheet.", "1. ____", extra="Reveal the words"),
    "reveal": lambda given: RevealDialog(given.wallets),
    "review": lambda given: ReviewDialog(
        given.program, given.draft(given.account), "Review", "It cannot be called back."
    ),
    "save": lambda _: build_save_dialog("a.txt", "text"),
    "strike": lambda _: StrikeDialog("What do you do?", [Choice("partition n03 for 1m", "Cut n03 off")]),
    "summary": lambda _: SummaryDialog("Lesson", SummaryView(Independence.ALONE, "", RESULT, RESULT, ("Background.",))),
    "course": lambda _: CourseMap(Choice("next", "Next"), (), list_headings(), {}, {}),
    "unit": lambda _: UnitDialog(read_units()[0], {lesson.name: lesson for lesson in list_headings()}, {}, {}),
    "text": lambda _: TextDialog("Read", "A text.", "line\n" * 30, file_name="a.txt", extra="More"),
    "unlock": lambda given: UnlockDialog(given.wallets),
    "write": lambda _: TextDialog("Write", "A text.", "", "Sign", lambda _: None),
}


@pytest.fixture(scope="module")
def wallets(tmp_path_factory: pytest.TempPathFactory) -> Wallets:
    """A wallet with a cheap password hash."""
    keystore = Keystore(tmp_path_factory.mktemp("wallet") / "wallet.json", cost=CHEAPEST)
    keystore.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
    return Wallets(keystore)


def find_kinds(kind: type = Dialog) -> Iterator[type]:
    """All dialog classes of the program."""
    yield kind
    for narrower in kind.__subclasses__():
        yield from find_kinds(narrower)


async def test_every_dialog_class_is_covered(story_app: Opened, wallets: Wallets) -> None:
    for module in pkgutil.walk_packages(app.__path__, "app."):
        if module.name.startswith("app.terminal."):
            importlib.import_module(module.name)
    async with story_app() as (program, _):
        tried = {type(build(World(program, wallets))) for build in DIALOGS.values()}
    assert {kind.__name__ for kind in find_kinds()} == {dialog_class.__name__ for dialog_class in tried}


@pytest.mark.parametrize("name", DIALOGS)
async def test_a_dialog_survives_tiny_windows(story_app: Opened, wallets: Wallets, name: str) -> None:
    async with story_app((1, 1)) as (program, pilot):
        dialog = DIALOGS[name](World(program, wallets))
        await program.push_screen(dialog)
        for size in ((24, 24), (200, 3), (1, 1)):
            await pilot.resize_terminal(*size)
            await pilot.pause()
            assert program.get_text()
        assert program.screen is dialog


@pytest.mark.parametrize("name", DIALOGS)
@pytest.mark.parametrize("size", SIZES)
async def test_a_dialog_receives_typed_and_pasted_text(
    story_app: Opened, wallets: Wallets, name: str, size: tuple[int, int]
) -> None:
    async with story_app(size) as (program, pilot):
        dialog = DIALOGS[name](World(program, wallets))
        await program.push_screen(dialog)
        await pilot.pause()
        assert program.get_text()
        entries = [entry for entry in dialog.form.query(".entry") if entry.region]
        assert dialog.focused in (entries[:1] or [dialog.form.main]), "the first field has the focus"
        assert dialog.region.contains_region(dialog.form.region)
        shown = [button for button in dialog.query(Button) if button.display]
        assert not [button for button in shown if button.disabled], "a button that cannot act says why"
        for options in dialog.form.query("OptionList.entry").results(OptionList):
            assert options.highlighted_option is not None, "enter chooses something"
            assert not options.highlighted_option.disabled

        # Tab moves through the fields from the top, and then to the buttons.
        for entry in entries:
            assert dialog.focused is entry
            await pilot.press("tab")
        if any(isinstance(entry, Input) for entry in entries):
            positions = [(entry.region.y, entry.region.x) for entry in entries]
            assert positions == sorted(positions)
        if size != SIZES[0]:
            return  # the rest is the same in every size

        # Pasted text arrives once. Typed letters are text, even if buttons use them as keys, also in numbered fields.
        letters = (
            "".join(button.key for button in dialog.query(FormButton) if len(button.key) == 1 and button.key.isalpha())
            + "yqh"
        )
        for field in {
            re.sub(r"\d+$", "", entry.id or str(index)): entry for index, entry in enumerate(entries)
        }.values():
            if isinstance(field, Input | TextArea) and not getattr(field, "read_only", False):
                field.clear()
                field.focus()
                await pilot.pause()
                program.post_message(events.Paste("Omar"))
                await pilot.pause()
                await pilot.type(letters)
                typed = field.value if isinstance(field, Input) else field.text
                assert typed == "Omar" + letters
                assert program.screen is dialog
                field.clear()
            if isinstance(field, Input):
                assert not field.placeholder or " " in field.placeholder, (
                    "a hint is in words: nobody takes it for a value"
                )


@pytest.mark.parametrize("name", DIALOGS)
async def test_a_returning_click_reaches_fields_and_no_button(story_app: Opened, wallets: Wallets, name: str) -> None:
    async with story_app((80, 24)) as (program, pilot):
        await program.push_screen(DIALOGS[name](World(program, wallets)))
        await pilot.pause()
        await check_returning_clicks(pilot)


def read_style(control: Widget) -> Style:
    """Return the style of the cell in the middle of a control."""
    return control.screen.get_style_at(*map(int, control.region.center))


def is_distinct(one: Style, other: Style) -> bool:
    """Return whether two cells differ at a glance."""
    pairs = ((one.color, other.color), (one.bgcolor, other.bgcolor))
    colours = [(first.get_truecolor(), second.get_truecolor()) for first, second in pairs if first and second]
    steps = [abs(left - right) for first, second in colours for left, right in zip(first, second, strict=True)]
    is_marked = (bool(one.reverse), bool(one.underline)) != (bool(other.reverse), bool(other.underline))
    return is_marked or max(steps) >= 20


@pytest.mark.parametrize("theme", ["chainroom-dark", "chainroom-light"])
async def test_every_control_shows_the_focus(story_app: Opened, wallets: Wallets, theme: str) -> None:
    faint = []
    async with story_app((80, 24)) as (program, pilot):
        own_theme = program.theme
        program.theme = theme
        for name, build in (DIALOGS | {"editor": lambda _: ContractEditor("", "mine", lambda _: None)}).items():
            await program.push_screen(screen := build(World(program, wallets)))
            await pilot.pause()
            controls = [control for control in screen.focus_chain if isinstance(control, Input | Select | Button)]
            for control in controls if len(screen.focus_chain) > 1 else ():
                control.focus().scroll_visible(animate=False, immediate=True)
                await pilot.pause()
                focused = read_style(control)
                screen.set_focus(next(other for other in reversed(screen.focus_chain) if other is not control), False)
                await pilot.pause()
                if not is_distinct(focused, read_style(control)):
                    faint.append((name, control))
            await program.pop_screen()
        program.theme = own_theme
    assert faint == []


@pytest.mark.parametrize("name", ["choice", "recipient"])
async def test_a_click_selects_the_row_under_the_mouse(story_app: Opened, wallets: Wallets, name: str) -> None:
    async with story_app() as (program, pilot):
        for row in (1, 4):
            chosen: list[Any] = []
            dialog = DIALOGS[name](World(program, wallets))
            await program.push_screen(dialog, chosen.append)
            await pilot.pause()
            options = dialog.query_one(OptionList)
            text = str(options.get_option_at_index(row).prompt).split()[0]
            y = next(y for y, line in enumerate(program.get_text().split("\n")) if f"  {text} " in line)
            await pilot.click(offset=(options.region.x + 2, y))
            assert [getattr(value, "name", None) or str(value) * 3 for value in chosen] == [text]


async def test_new_run_takes_an_interval_as_screens_write_it(story_app: Opened) -> None:
    async with story_app() as (program, pilot):
        await program.push_screen(dialog := NewRunScreen())
        field = next(field for field in dialog.query(Field) if field.label == "interval")
        field.control.focus()
        await pilot.press("ctrl+a", "3", "space", "s")
        assert field.read() == "3 s"
        assert "✖" not in program.get_text()
