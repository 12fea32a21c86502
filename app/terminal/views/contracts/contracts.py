"""The contracts view: contracts deployed in this run and the library to deploy from.

Lists are on the left; on the right are the selected contract's source, form, calls, events, storage and properties.
A story, or the cards in its place, have the whole page until the user turns to another panel or searches the library.
Everything is read at the cursor. Transactions go through the wallet.
"""

from functools import partial
from typing import Any, Final

from msgspec.structs import replace
from textual import events, getters, on, work
from textual.app import ComposeResult
from textual.containers import Vertical
from textual.content import Content
from textual.message import Message

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.models import Cell, Explanation, Table
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.contracts import contracts as present
from app.run.contracts.contracts import Deployed, get_library, read_notice
from app.run.contracts.failures import LARGE_BLOCKS
from app.run.contracts.notation import adapt_holders
from app.run.contracts.own_contracts import NewContract
from app.run.contracts.storage import build_storage_table
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.contracts.about import AboutPanel
from app.terminal.views.contracts.acting import Acting
from app.terminal.views.contracts.authoring import Authoring
from app.terminal.views.contracts.cards import (
    CALL_KEY,
    CARDS_KEY,
    TO_CARDS,
    ContractCards,
    describe_run,
    list_ways,
    read_diagrams,
)
from app.terminal.views.contracts.compiler_notes import CompilerNotes
from app.terminal.views.contracts.desk import ABSENT, ContractDesk
from app.terminal.views.contracts.form import ContractForm
from app.terminal.views.contracts.library_list import LibraryList, list_choices
from app.terminal.views.contracts.setting_up import SettingUp
from app.terminal.views.contracts.stage import Stage
from app.terminal.views.contracts.story import StoryPanel
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.keys import bind, build_key_link
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.selection import Selection
from app.terminal.widgets.source_view import SourceView
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.locations import Location, read_key
from app.timeline.slides import find_slide
from app.views.contracts.briefs import find_guide
from app.views.contracts.ether import WORKSHOP
from app.views.contracts.linking import explain_missing, find_libraries
from app.views.contracts.recent_calls import build_recent_calls
from app.views.contracts.stories import build_story, find_application, find_story
from chain.contracts.artifact import Artifact
from chain.contracts.library import get_codes
from chain.ledger.block_run import runs_code
from chain.ledger.state import State
from chain.units import Address

READ_CODES_S: Final = 2.0
"""Delay before loading the shipped contracts' code, so that it doesn't slow the first paint."""
PANELS: Final = ("story", "source", "use", "calls", "events", "storage", "about")
TABLES: Final = ("calls", "events", "storage")
LISTS: Final = build_key_link(f"{name_key('go.panel')} contracts and library", name_key("go.panel"))
SEARCH_CELLS: Final = 66
"""From this width on, the border of the cards has room for the way to search."""
HOW_TO_USE: Final = "how to use"
CALL: Final = "Call a contract"
OF_LIBRARY: Final = "library "
"""In a location's subject, it comes before the name of a contract that is not deployed."""
OF_CARD: Final = "card "
"""Likewise, while the cards are shown."""
NOT_DEPLOYED: Final = "Not deployed in this run. Open the Use tab to deploy it."


class ContractsView(Panels, View):
    """The contracts of this run, the library, and the selected contract's functions."""

    # The lists keep enter for themselves, but the menu's entry needs a key that works everywhere.
    BINDINGS = [
        *get_bindings("contracts"),
        bind(f"enter,{CALL_KEY}", "call", "contracts.call", CALL),
        bind(CARDS_KEY, "cards", "contracts.cards", "Set up a contract from a card"),
    ]
    BESIDE = (0, 0)
    FRAMES = 4
    SCOPED_CSS = False  # the rules use the screen's size classes
    DEFAULT_CSS = """
    ContractsView { layout: horizontal; }
    ContractsView #contracts-left { width: 40; height: 1fr; }
    ContractsView #contracts-right { width: 1fr; height: 1fr; }
    .-narrow ContractsView { layout: vertical; }
    .-narrow ContractsView #form-args Horizontal, .-narrow ContractsView #form-title,
    .-narrow ContractsView #form-caller, .-narrow ContractsView #form-buttons { margin-bottom: 0; }
    .-narrow ContractsView #contracts-left { width: 1fr; height: 8; layout: horizontal; }
    """

    app: WalletProgram
    setting_up = getters.query_one(SettingUp)
    _address: OfRun[Address | None] = None
    _deployed: OfRun[tuple[Deployed, ...]] = ()
    _is_fresh: OfRun[bool] = True
    """Whether the user has yet to select a contract; until then, the run's first one is shown."""
    _has_cards: OfRun[bool] = False
    """Whether the cards are shown. They stay when somebody deploys a contract, until the user turns away."""
    _aside: OfRun[tuple[Address, list[Selection | None]] | None] = None
    """The selected contract and the chosen rows of its tables, while a look at the past is from before it."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.library = get_library()
        self._chosen_name = ""
        """The contract selected in the library. It is shown unless a deployed one is selected."""
        self.authoring = Authoring(self.app, self.library)
        self._has_lists = False
        self._wanted_card = ""
        """The card for which a run with larger blocks is being opened."""

    def compose(self) -> ComposeResult:
        yield SettingUp()
        yield Acting()
        with Vertical(id="contracts-left"):
            yield VirtualTable(
                present.DEPLOYED_COLUMNS,
                id="contracts-deployed",
                classes="panel",
                empty="None yet. Deploy a contract from the library.",
            )
            yield LibraryList()
        with Vertical(id="contracts-right"):
            yield CompilerNotes()
            yield StoryPanel(id="panel-story", classes="panel")
            yield SourceView(id="panel-source", classes="panel")
            yield ContractDesk(self.library, id="panel-use", classes="panel")
            for name in TABLES:
                yield VirtualTable((), id=f"panel-{name}", classes="panel", empty="Not deployed in this run")
            yield AboutPanel(id="panel-about", classes="panel")

    def on_mount(self) -> None:
        self._chosen_name = self.library.get_names()[0]
        self.show_library()
        self.set_timer(READ_CODES_S, get_codes)  # cached for the first contract page

    def on_show(self) -> None:
        """Redraw when the user returns from another view, where the reason of a refusal may have been mended."""
        self.pace.reset()
        self.query_one(ContractDesk).forget_refusal()

    def on_hide(self) -> None:
        """Let the next visit begin with the run's contracts, if there are any by then."""
        self._is_fresh |= self._has_cards
        self._has_cards = False
        self.pace.reset()

    # What is shown ---------------------------------------------------------------------------------------------------

    def get_deployed(self) -> Deployed | None:
        """Return the selected contract of the run, or None if a library contract is selected."""
        return next((contract for contract in self._deployed if contract.address == self._address), None)

    def get_artifact(self) -> Artifact | None:
        """Return the selected contract's artifact, if known."""
        chosen = self.get_deployed()
        if chosen is not None:
            return chosen.artifact
        return self.library.get(self._chosen_name) if self._chosen_name else None

    def begin(self, session: Session) -> bool:
        """Switch to another run. Show its story and return True if it has one."""
        name = "" if session.now_us else session.simulation.scenario.name  # only a new run is opened for a contract
        card = self._wanted_card
        self._wanted_card = ""
        if card and name == LARGE_BLOCKS:
            self.call_after_refresh(self._open_card, card)
            return True
        if name == WORKSHOP and self._panel != "use" and self._chosen_name in self.authoring.compiled:
            self.call_after_refresh(self._choose_to_deploy, self._chosen_name)  # it has brought the user here
            return True
        if self._panel == "use" and name in (LARGE_BLOCKS, WORKSHOP):  # what the user wants to deploy may fit here
            self.choose(self._chosen_name)
            self.query_one(ContractDesk).forget_refusal()
            self.call_after_refresh(self.query_one(ContractDesk).enter)
            return True
        self.show_panel("story")
        return session.has_story

    def show(self, session: Session) -> None:
        """Update the lists and the panel to the cursor."""
        world = session.simulation.world
        layout = self.active, self._has_lists, self._has_cards
        appearance = layout, self.app.theme, self._has_audience(session), session.is_playing
        if not self.pace.is_due(session, self._address, self._chosen_name, appearance, self.display):
            return
        if self.is_new("gas limit", world.setup.ledger.gas_limit):
            self.show_library(world.setup.ledger.gas_limit)
        holders = get_holders(self.app, world)
        state = world.ledger.state(get_canonical(world, session.cursor_us).hash)
        before = {contract.address for contract in self._deployed}
        self._deployed = present.list_deployed(world, session.cursor_us, self.library, holders)
        rows = self._deployed
        table = self.query_one("#contracts-deployed", VirtualTable)

        def build_row(index: int) -> tuple[Cell, ...]:
            return present.build_deployed_row(rows[index], state, holders, table.get_widths(table.size.width)[0])

        table.show(len(rows), build_row, lambda index: rows[index].address)
        has_hints = rows and not self.app.is_for_audience
        table.border_title = f"In this run {len(rows)}" + (" · enter to call" if has_hints else "")
        table.border_subtitle = build_key_link("d debug", "d") if has_hints else ""
        is_empty = not rows and self._panel != "story"  # a story's contracts will soon be there
        self.query_one("#contracts-library").set_class(is_empty, "entry")
        if self._is_fresh and self.display and not self._has_cards and (unfinished := self.setting_up.list_open()):
            self.setting_up.shown = unfinished[0]
            self._is_fresh = False
        if self._has_cards:
            self._address = None
        elif self._is_fresh and self._deployed:
            self._address = self._deployed[0].address
            self._is_fresh = False
            self._has_lists |= not session.has_story
        elif self._address is None:  # what the user has just deployed is ready to be called
            own = {account.address for account in self.app.wallets.accounts}
            new = [
                contract
                for contract in self._deployed
                if contract.address not in before and contract.artifact is self.get_artifact()
            ]
            self._address = next(
                (contract.address for contract in new if contract.interactions[0].signed.sender in own), None
            )
        self._follow_contract(table)
        self._show_chosen(state, holders)
        self.query_one("#contracts-left").display = self._has_lists

    def _follow_contract(self, table: VirtualTable) -> None:
        """Keep the list's cursor on the selected contract. One that has left the chain stays only in its form."""
        addresses = [contract.address for contract in self._deployed]
        tables = [self.query_one(f"#panel-{name}", VirtualTable) for name in TABLES]
        selections: list[Selection | None] = [None] * len(tables)
        session = self.app.run_shown
        is_past = session.cursor_us < session.now_us
        if self._aside is not None and self._aside[0] in addresses:
            self._address, selections = self._aside
            self._aside = None
        elif not is_past:
            self._aside = None
        if self._address in addresses:
            table.choose_quietly(addresses.index(self._address))
        elif self._address is not None and self._panel != "use" and self.aim is None:
            if is_past and self._aside is None:
                self._aside = self._address, [panel.selection for panel in tables]
            self._address = addresses[table.cursor] if addresses else None
            self._is_fresh = not addresses
        if self.is_new("contract", self._address):
            for panel, selection in zip(tables, selections, strict=True):
                panel.forget_selection()
                panel.selection = selection

    def show_library(self, gas_limit: int | None = None) -> None:
        """List the contracts in the library, and mark those that don't fit into blocks of this size."""
        self.query_one(LibraryList).show_library(self.library, gas_limit)
        self.query_one(ContractCards).show_library(self.library, gas_limit)

    def _show_chosen(self, state: State, holders: Holders) -> None:
        chosen = self.get_deployed()
        if chosen is None and self._address is not None:
            self.query_one(ContractDesk).show_absence(self._address)
            return
        artifact = self.get_artifact()
        title = f"{self._chosen_name.replace('_', ' ')} (not deployed)"
        if chosen is not None:
            title = holders.name_contract(chosen.address) or chosen.name
        self.query_one(f"#panel-{self._panel}").border_subtitle = clean(title, 60)
        compiled = next((new for new in self.authoring.compiled.values() if new.artifact is artifact), None)
        self.query_one(CompilerNotes).show(compiled if self._panel == "source" else None)
        if self._panel == "story":
            self._show_story(chosen, holders)
        elif self._panel == "source":
            warnings = compiled.warnings if compiled else ()
            lines = frozenset(warning.line for warning in warnings if warning.line and not warning.file)
            self.query_one(SourceView).show(artifact.source if artifact else "", problems=lines)
        elif self._panel == "use":
            libraries = find_libraries(artifact, self.library.own, self._deployed) if artifact else {}
            self.query_one(ContractDesk).show_contract(chosen, artifact, libraries)
        elif chosen is not None:
            self._show_run_panel(chosen, state, adapt_holders(holders, artifact))
        else:
            for name in TABLES:
                self.query_one(f"#panel-{name}", VirtualTable).show(0)
            self.query_one("#panel-about", AboutPanel).show_about((), _list_texts(artifact))

    def _show_run_panel(self, chosen: Deployed, state: State, holders: Holders) -> None:
        if self._panel == "about":
            properties = present.build_contract_fields(chosen, state, holders)
            self.query_one("#panel-about", AboutPanel).show_about(properties, {HOW_TO_USE: find_guide(chosen.code)})
            return
        table: Table[Any]
        if self._panel == "calls":
            table = present.build_call_table(self.app.world, chosen, holders)
        elif self._panel == "events":
            table = present.build_event_table(chosen, holders)
        else:
            table, is_unfinished = build_storage_table(self.app.world, chosen, state, holders)
            if is_unfinished:
                self.pace.reset()  # the next frame resolves more names
        self.query_one(f"#panel-{self._panel}", VirtualTable).show_table(table)

    def _show_story(self, chosen: Deployed | None, holders: Holders) -> None:
        """Show the selected contract's story, or else the run's. It fills the page unless the user is in the lists."""
        session = self.app.run_shown
        simulation = session.simulation
        panel = self.query_one(StoryPanel)
        if self._has_cards:
            self._show_cards()
            return
        if setup := self.setting_up.describe():
            self._show_ways(TO_CARDS)
            panel.show(setup[0], staged=setup[1])
            return
        application = find_application(simulation, chosen.address) if chosen else None
        story = None
        if application is not None:
            story = build_story(simulation, application, session.cursor_us, holders)
        elif self._is_fresh or not (session.has_applications or self._address in self.setting_up.made):
            story = find_story(simulation, session.cursor_us, holders)
        if story is not None:
            self._show_ways(Content(story.title))
            panel.show(story, has_audience=self._has_audience(session))
        elif not (self._has_lists or self._deployed or session.has_story):
            self._show_cards()
        elif chosen is None:
            self._has_lists = True
            panel.show_texts(NOT_DEPLOYED, _list_texts(self.get_artifact()))
        else:
            self._show_calls(chosen, holders)

    def _show_calls(self, chosen: Deployed, holders: Holders) -> None:
        """Show a contract's newest calls, below its picture if a card draws it."""
        calls = build_recent_calls(self.app.world, chosen, holders)
        headline, staged = self.query_one(Acting).describe(chosen, holders) or (calls.headline, None)
        self._has_lists |= staged is None
        self.query_one(StoryPanel).show(calls._replace(headline=headline), staged=staged)
        name = Content(clean(holders.name_contract(chosen.address) or chosen.name, 30))
        self._show_ways(name, *(() if self.app.is_for_audience else (TO_CARDS,)))

    def _show_cards(self) -> None:
        """Show the cards. The selected one is the selected contract of the library."""
        self._has_cards = self.display  # a hidden view has shown nothing that must stay
        cards = self.query_one(ContractCards)
        cards.follow(self._chosen_name)
        cards.mark_unfinished(self.setting_up.list_open())
        self._chosen_name = cards.chosen_name
        names = self.library.get_names()
        self.query_one(LibraryList).choose_quietly(names.index(self._chosen_name))
        count = len(self._deployed)
        self.query_one(StoryPanel).show_cards(describe_run(count, is_for_audience=self.app.is_for_audience))
        in_run, search = list_ways(count, len(names))
        is_brief = self.app.is_for_audience or self.size.width < SEARCH_CELLS
        self._show_ways(in_run, *(() if is_brief else (search,)))

    def _show_ways(self, *parts: Content) -> None:
        """Fill the story's border, and end it with the way to the lists if they are hidden."""
        hints = () if self._has_lists or self.app.is_for_audience else (LISTS,)
        self.query_one(StoryPanel).border_subtitle = Content(" · ").join([*parts, *hints])

    def _has_audience(self, session: Session) -> bool:
        return self.app.is_presenting or session.is_on_way or find_slide(session) is not None

    @property
    def _panel(self) -> str:
        return PANELS[self.active]

    def get_panels(self) -> list[Panel]:
        """Return a contract's panels, which are shown one at a time, as tabs."""
        return [Panel(self.query_one(f"#panel-{name}"), name.capitalize()) for name in PANELS]

    def fold(self) -> None:
        """Fill the visible panel."""
        before = self._folded
        super().fold()
        if self._folded is not before:
            self.pace.reset()  # new tabs take the place of the contract's name
        self.show(self.app.run_shown)

    def turn_to(self, index: int) -> None:
        """Switch to one of the tabs. The lists make way for a story, and return with any other panel."""
        self._has_lists = PANELS[index] != "story"
        self._has_cards &= not self._has_lists
        super().turn_to(index)
        if self._has_cards:
            self.query_one(ContractCards).focus()
        elif self.query_one(Stage).display and PANELS[index] == "story":
            self.query_one(StoryPanel).enter()

    def show_panel(self, name: str) -> None:
        """Switch to a panel by its name."""
        self.active = PANELS.index(name)
        self._has_lists = name != "story"
        self._has_cards = False
        self.fold()

    # Choosing --------------------------------------------------------------------------------------------------------

    def choose(self, name: str = "", address: Address | None = None) -> None:
        self._chosen_name = name or self._chosen_name
        self._address = address
        self._aside = None
        self._is_fresh = False
        self.setting_up.shown = ""
        if self._has_cards and name not in read_diagrams():
            self._has_cards = False
            self._has_lists = True
        self.show(self.app.run_shown)

    @on(VirtualTable.RowChosen, "#contracts-left VirtualTable")
    @on(VirtualTable.RowOpened, "#contracts-left VirtualTable")
    def on_contract_chosen(self, message: VirtualTable.RowChosen) -> None:
        """Show a contract of the run or the library. Opening it goes to its form."""
        if message.table.id == "contracts-library":
            self.choose(self.library.get_names()[message.row])
        elif message.row < len(self._deployed) and not message.table.has_lost_item:
            self.choose(address=self._deployed[message.row].address)
        if isinstance(message, VirtualTable.RowOpened):
            self._open_form()

    def on_key(self, event: events.Key) -> None:
        """Let → lead from the run's contracts to the buttons of Story."""
        is_in_list = self.query_one("#contracts-deployed").has_focus
        if event.key == "right" and is_in_list and self._panel == "story" and self.query_one(Stage).list_buttons():
            event.stop()
            self.query_one(StoryPanel).enter()

    @on(ContractCards.ExhibitChosen)
    def on_card_chosen(self) -> None:
        self.choose(self.query_one(ContractCards).chosen_name)

    def _open_card(self, name: str) -> None:
        self._chosen_name = name
        self.action_cards()
        if self.app.is_for_audience:
            self._open_form()
        else:
            self.setting_up.open_card(name)

    @on(SettingUp.Changed)
    def on_setup_changed(self) -> None:
        """Show the setup that the user has turned to, or the cards if it was given up."""
        if not self.setting_up.shown:
            self.action_cards()
            return
        self._is_fresh = False
        self._enter_story()

    @on(SettingUp.Stopped)
    @on(Acting.Changed)
    def on_stage_changed(self, message: Message) -> None:
        self.renew()
        if isinstance(message, SettingUp.Stopped) and self.query_one(StoryPanel).numbers.has_focus:
            self.query_one(StoryPanel).enter()

    @on(SettingUp.Completed)
    def on_setup_completed(self, message: SettingUp.Completed) -> None:
        """Turn from a setup to its contract, unless the user has turned to something else."""
        if message.was_shown:
            self.choose(address=message.contract)
        self.renew()
        if message.was_shown and self.query_one(StoryPanel).has_focus_within:
            self.query_one(StoryPanel).enter()

    def _enter_story(self) -> None:
        self.show_panel("story")
        self.renew()
        self.query_one(StoryPanel).enter()

    @on(SettingUp.OwnFormWanted)
    def on_own_form_wanted(self) -> None:
        self._open_form()

    @on(SettingUp.RoomWanted)
    def on_room_wanted(self) -> None:
        self.query_one(ContractDesk).offer_room(partial(setattr, self, "_wanted_card", self._chosen_name))

    def _report_absence(self) -> bool:
        """Say so if the selected contract has left the chain, and return whether it has."""
        is_absent = self._address is not None and self.get_deployed() is None
        if is_absent:
            self.app.show_notice(ABSENT, is_answer=True)
        return is_absent

    def _open_form(self) -> None:
        if self._report_absence():
            return
        self.show_panel("use")
        desk = self.query_one("#panel-use", ContractDesk)
        desk.enter()
        if desk.misfit is not None and desk.misfit.is_certain:
            desk.offer_room()
        elif desk.ether_warning and self._address is None:
            desk.offer_ether()

    @on(ContractForm.Left)
    def on_form_left(self) -> None:
        self.query_one("#contracts-deployed" if self._address else "#contracts-library").focus()

    def get_subject(self) -> Entity | None:
        """Return the selected contract of the run."""
        return None if self._address is None else Entity("address", self._address)

    def get_location(self) -> Location:
        """Add a contract of the library, and the place in the open panel, which need not have the focus."""
        location = super().get_location()
        panel = self.query_one(f"#panel-{self._panel}")
        is_card = self._has_cards or (self._panel == "story" and bool(self.setting_up.shown))
        return replace(
            location,
            subject=location.subject or f"{OF_CARD if is_card else OF_LIBRARY}{self._chosen_name}",
            line=panel.chosen_index if isinstance(panel, ContractForm) else panel.scroll_offset.y,
            column=panel.shift if isinstance(panel, SourceView) else 0,
        )

    def show_location(self, location: Location) -> None:
        """Select a caption's contract, and go to its place in the panel."""
        self.setting_up.shown = ""
        self._has_cards = location.subject.startswith(OF_CARD)
        if location.panel == PANELS.index("story") and (self._has_cards or not self.app.run_shown.has_story):
            self.active = location.panel
            is_on_stage = location.part.startswith("story-button")
            self._has_lists = bool(location.subject) and not (self._has_cards or is_on_stage)
        is_found = self._choose_subject(location)
        is_in_lists = location.part in ("contracts-deployed", "contracts-library")
        # The focused row may be another contract than the one shown, and libraries differ between computers.
        super().show_location(replace(location, row=None) if location.subject and is_in_lists else location)
        if not is_found:
            return
        panel = self.query_one(f"#panel-{self._panel}")
        if isinstance(panel, ContractForm):
            panel.chosen_index = location.line
        else:
            panel.scroll_to(y=location.line, animate=False, force=True, immediate=True)
        if isinstance(panel, SourceView):
            panel.shift = location.column

    def _choose_subject(self, location: Location) -> bool:
        """Select the contract that a location names. Return whether the run or the library has it."""
        addresses = [contract.address for contract in self._deployed]
        names = self.library.get_names()
        with self.prevent(VirtualTable.RowChosen):  # it would arrive after the next slide's choice
            if (address := read_key(location, "address")) in addresses:
                self.query_one("#contracts-deployed", VirtualTable).choose(addresses.index(address))
                self.choose(address=address)
            elif (name := location.subject.removeprefix(OF_LIBRARY).removeprefix(OF_CARD)) in names:
                self.query_one("#contracts-library", VirtualTable).choose(names.index(name))
                self.choose(name)
            else:
                return False
        return True

    def open_tab(self, index: int) -> None:
        """Show a panel, with the lists if it has room for them."""
        is_arranged = (
            self._has_cards or not self.app.run_shown.has_story
        )  # the cards or the lists are as they should be
        if index == self.active and is_arranged:
            self.fold()
        else:
            self.show_panel(PANELS[index])

    def get_why(self) -> Explanation | None:
        """Return what a contract of the library does, unless a line of the run is selected."""
        artifact = self.get_artifact() if self._address is None else None
        notice = read_notice(artifact.source) if artifact is not None else ""
        return super().get_why() or (Explanation(self._chosen_name.replace("_", " "), text=notice) if notice else None)

    def open_chosen(self) -> None:
        """Set up a card's contract, debug a call, or open a line's entity. The lists handle enter themselves."""
        if self._has_cards:
            self._open_card(self.query_one(ContractCards).chosen_name)
        elif self.query_one("#panel-calls").has_focus:
            self.action_debug()
        elif not self.query_one("#contracts-left").has_focus_within:
            super().open_chosen()

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_call(self) -> None:
        """Go to the selected contract's form. A story hides the lists, so from there the user first selects one."""
        if self._has_lists:
            self._open_form()
        else:
            self.show_panel("use")
            self.on_form_left()

    def action_cards(self) -> None:
        """Show the cards, whatever the run has."""
        self.active = PANELS.index("story")
        self.setting_up.shown = ""
        self._has_lists = False
        self._has_cards = True
        self.fold()
        self.query_one(ContractCards).focus()

    def action_debug(self) -> None:
        """Open the debugger on the selected call, or the latest."""
        from app.terminal.views.contracts.debugger import DebuggerScreen

        if self._report_absence():
            return
        chosen = self.get_deployed()
        if chosen is None or not chosen.interactions:
            self.app.show_notice(
                f"Select a deployed contract that has been called, then press {name_key('contracts.debug')}."
            )
            return
        selected = self._find_selected_call()
        calls = (call for call in reversed(chosen.interactions) if selected in (None, call.signed.id))
        if (interaction := next(calls, None)) is None:
            self.app.show_notice("This call is no longer on the chain, so it can't be debugged.", is_answer=True)
            return
        if not runs_code(interaction.signed.transaction):
            self.app.show_notice("No code ran in that transaction.")
            return
        self.app.push_screen(DebuggerScreen(interaction.block, interaction.position, self.library))

    def _find_selected_call(self) -> object:
        """Return the hash of the selected call, or of the one that the selected event comes from."""
        item = self.get_focused_entity()
        if item is not None and item.kind == "transaction":
            return item.key
        return self.query_one("#panel-calls", VirtualTable).selected_key if self._panel == "calls" else None

    def action_search(self) -> None:
        """Search the library by name and description."""
        dialog = ChoiceDialog("Library", list_choices(self.library))
        self.app.push_screen(dialog, lambda name: self._choose_to_deploy(name) if name else None)

    def _choose_to_deploy(self, name: str) -> None:
        """Select a contract in the library, so that enter opens its form."""
        table = self.query_one("#contracts-library", VirtualTable)
        table.choose(self.library.get_names().index(name))
        self._has_lists = True
        self._has_cards = False
        self.choose(name)
        table.focus()

    def action_new(self) -> None:
        """Write a new contract, or continue the draft."""
        self._edit(None)

    def action_edit(self) -> None:
        """Edit a copy of the source."""
        if not self._report_absence():
            artifact = self.get_artifact()
            self._edit(artifact if artifact is not None and artifact.source else None)

    @work(exclusive=True, group="contracts-edit")
    async def _edit(self, original: Artifact | None) -> None:
        if new := await self.authoring.edit(original, has_contracts=bool(self._deployed)):
            self._take(new)

    @work(exclusive=True, group="contracts-edit")
    async def action_load(self) -> None:
        """Open a source file, or a contract compiled elsewhere."""
        if new := await self.authoring.load(has_contracts=bool(self._deployed)):
            self._take(new)

    def _take(self, new: NewContract) -> None:
        name = new.artifact.name
        moves = self.authoring.add(new, has_contracts=bool(self._deployed))
        if moves:
            self.query_one(ContractDesk).visit(WORKSHOP)
        if moves or new.notes or new.warnings:
            self.show_panel("source")
        self.show_library(self.app.ledger.gas_limit)
        self._choose_to_deploy(name)
        found = find_libraries(new.artifact, self.library.own, self._deployed)
        self.app.show_notice(
            explain_missing(new.artifact, self.library.own, found)
            or f"{name} is in the library. Press Enter, then choose “Sign and send” to deploy it."
        )


def _list_texts(artifact: Artifact | None) -> dict[str, str]:
    """Return what there is to read about a contract of the library, by label."""
    if artifact is None:
        return {}
    return {"what it does": read_notice(artifact.source), HOW_TO_USE: find_guide(artifact.runtime)}
