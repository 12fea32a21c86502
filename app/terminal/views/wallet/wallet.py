"""The wallet view: the figure ``wallet`` with its send form, the accounts and contacts, and the latest blocks.

Shows the run at the session's cursor as the wallet's node sees it. Addresses and balances are public, so they stay
visible while the wallet is locked. This module arranges the parts and binds the keys; ``card`` and ``history`` fill
theirs. Actions that need neither the form nor a selected row are in ``manage``, ``accounts`` and ``pay``.
"""

from functools import cached_property, partial
from typing import Any, Final

from msgspec.structs import replace
from textual import events, getters, on
from textual.app import ComposeResult
from textual.containers import Grid, Horizontal, Vertical
from textual.geometry import Size
from textual.widgets import Button, Static

from app.base.commands import WALLET_GROUP, get_command, name_key
from app.base.entities import Entity
from app.base.models import Cell, Explanation, Tone
from app.base.storage.accounts import WalletAccount
from app.base.text import clean, wrap
from app.run.address_holders import Holders, write_address
from app.run.blocks.heads import get_node_head
from app.run.faults.healing import can_heal, heal
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.income import Income
from app.run.payments.income_words import explain_income
from app.run.payments.payment import Payment
from app.run.payments.signing_warnings import IRREVERSIBLE
from app.run.protocols.finality import get_promise
from app.run.session import Session
from app.terminal.figures.wallet import DIGITS, count_large
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.panels import Pace, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.wallet.accounts import get_coins
from app.terminal.views.wallet.card import NO_ACCOUNT, AccountCard, build_card, build_invitation
from app.terminal.views.wallet.figure import FRAME_CELLS, Balances
from app.terminal.views.wallet.history import ELSEWHERE, NO_PAYMENTS, PaymentHistory
from app.terminal.views.wallet.strip import WalletStrip
from app.terminal.wallet_dialogs.dialogs import ContactDialog
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.manage import OF_LESSON, need_account
from app.terminal.wallet_dialogs.mining import describe_income
from app.terminal.wallet_dialogs.pay import (
    explain_no_replacement,
    pay_later,
    pay_many,
    replace_payment,
    review_and_send,
)
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.recipients import list_recipients
from app.terminal.wallet_dialogs.send import PaymentRequest, SendForm
from app.terminal.wallet_dialogs.watching import explain_authorship, explain_no_paying, explain_watching
from app.terminal.wallet_dialogs.widgets import HEAL_KEY, Line, Lines
from app.terminal.widgets.buttons import KeyButton, fit_row
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind, build_key_links
from app.terminal.widgets.prose import PROSE_CELLS
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.locations import Location, write_subject
from app.views.wallet.balances import AccountView
from app.views.wallet.card import list_assets, list_numbers
from app.views.wallet.payment_history import (
    ACCOUNT_COLUMNS,
    CONTACT_COLUMNS,
    FEE,
    build_account_row,
    explain_payment,
)
from chain.ledger.actions import Transfer

FORM_ROWS: Final = 7
"""With its heading."""
SIDE_CELLS: Final = 42
SPREAD_SIDE_CELLS: Final = 58
"""In a large window, where the lists reach down beside the history."""
LIST_ROWS: Final = 10
HISTORY_ROWS: Final = 4
"""The least that the history needs, with its frame."""
INVITATION_ROWS: Final = 9
MAX_NOTICE_ROWS: Final = 6
STRIP_EVERY: Final = 2
PENDING_EVERY: Final = 6
IDLE_EVERY: Final = 20
"""Frames between updates while the run plays: of the strip, and of everything with and without a pending payment."""
ROOMY_ROWS: Final = 28
"""From this height of the window on, the large digits stay beside the send form."""


class WalletView(Panels, View):
    """The balances above the history. In a small window, the send form is between them only while it is in use."""

    BINDINGS = [
        *get_bindings("wallet"),
        bind("e", f"app.menu(None, {WALLET_GROUP!r})", "wallet.menu", "Menu of the wallet"),
        bind("j", get_command("thing.follow").action, "wallet.follow", "Follow the payment"),
        bind(HEAL_KEY, "heal", "send.heal", "Heal the network"),
    ]
    BESIDE = (0, 2)
    FRAMES = 1  # between fee estimates, since whole frames are left out
    BESIDE_FROM = 114
    ALL_FROM = Size(160, 40)
    DEFAULT_CSS = """
    WalletView > #wallet-grid { height: 1fr; grid-size: 2; grid-columns: 1fr 42; grid-rows: 13 1fr; }
    WalletView > #wallet-grid, WalletView > #wallet-none { max-height: 100%; }
    WalletView #wallet-history { column-span: 2; }
    WalletView #wallet-main { padding: 0 1; }
    WalletView Balances { height: 3; }
    WalletView #wallet-history, WalletView #wallet-numbers { height: 1fr; }
    WalletView #wallet-divider { height: 1; color: $muted; text-wrap: nowrap; }
    WalletView .buttons KeyButton { margin-right: 1; }
    WalletView #wallet-none { display: none; align: center middle; height: 1fr; padding: 0 1; }
    WalletView #wallet-none Lines { width: 68; max-width: 100%; height: 6; }
    WalletView #wallet-none Horizontal { width: auto; height: auto; }
    WalletView.-formless #wallet-divider, WalletView.-formless #wallet-send { display: none; }
    WalletView.-watched #wallet-faucet { display: none; }
    WalletView.-none > #wallet-grid { display: none; }
    WalletView.-none > #wallet-none { display: block; }
    WalletView.-folded > #wallet-grid { grid-size: 1; grid-columns: 1fr; }
    WalletView.-spread > #wallet-grid { grid-columns: 1fr 58; }
    WalletView.-spread #wallet-side { row-span: 2; }
    WalletView.-folded #wallet-history, WalletView.-spread #wallet-history { column-span: 1; }
    """

    app: WalletProgram
    accounts = getters.query_one("#wallet-accounts", VirtualTable)
    contacts = getters.query_one("#wallet-contacts", VirtualTable)
    form = getters.query_one(SendForm)
    history = getters.query_one("#wallet-history", PaymentHistory)
    numbers = getters.query_one("#wallet-numbers", FieldList)
    strip = getters.query_one(WalletStrip)
    view: OfRun[AccountView | None] = None
    """The selected account at the cursor."""
    _title = ""
    _is_sending = False
    _fees: tuple[FeeChoice, ...] = ()

    def compose(self) -> ComposeResult:
        with Grid(id="wallet-grid"):
            with Vertical(id="wallet-main", classes="panel"):
                yield Balances()
                yield AccountCard(id="wallet-card")
                yield Static("── Send " + "─" * 200, id="wallet-divider")
                yield SendForm(id="wallet-send")
            with Vertical(id="wallet-side", classes="panels"):
                yield VirtualTable(ACCOUNT_COLUMNS, id="wallet-accounts", classes="panel", empty="No account")
                yield VirtualTable(
                    CONTACT_COLUMNS,
                    id="wallet-contacts",
                    classes="panel",
                    empty="" if self.app.is_for_audience else f"Press {name_key('wallet.contact')} to add one",
                )
                yield FieldList(id="wallet-numbers", classes="panel")
            # the entry: in a field of the form, keys such as f would be typed
            yield PaymentHistory(id="wallet-history", classes="panel entry", empty=NO_PAYMENTS)
        with Vertical(id="wallet-none"):
            yield Lines(id="wallet-invitation")
            with Horizontal(classes="buttons"):
                yield _build_button("Get coins", "f", variant="primary", id="wallet-faucet")
                yield _build_button("Make a wallet", "w")
                yield _build_button("Restore", "r")
                yield _build_button("More", "e")
        yield WalletStrip()

    def get_panels(self) -> list[Panel]:
        """Return all panels except the history, which is always visible."""
        card = Panel(self.query_one("#wallet-main"), self._title)
        numbers = Panel(self.numbers, "Numbers")
        lists = Panel(self.accounts, "Accounts"), Panel(self.contacts, "Address book")
        return [card, numbers, *lists] if self._is_folded else [card, *lists, numbers]  # the first to be out of view

    @property
    def _width(self) -> int:
        return self.size.width or self.screen.size.width  # a view that was hidden has no size yet

    @property
    def _is_folded(self) -> bool:
        return self._width < self.BESIDE_FROM or not self.screen.has_class("-tall")

    @property
    def _side_cells(self) -> int:
        """Width of the lists beside the card."""
        if self.is_spread:
            return SPREAD_SIDE_CELLS
        return 0 if self._is_folded else SIDE_CELLS

    def turn_to(self, index: int) -> None:
        """Switch to a list, or to the history below the balances."""
        super().turn_to(index)
        if not self.active:
            self.history.focus()
        self.app.show()

    def on_descendant_focus(self) -> None:
        """Show the send form while the focus is in it. The event may name a widget that has already lost it."""
        is_sending = self.form.has_focus_within
        if is_sending != self._is_sending and self.screen.is_ready:
            self._is_sending = is_sending
            self.app.show()

    def get_location(self) -> Location:
        """Add the account."""
        account = self.app.shown_account
        return replace(super().get_location(), subject=write_subject(account and Entity("address", account.address)))

    def _describe_lending(self) -> str:
        """Return whose account is shown if it isn't the wallet's; empty otherwise."""
        return explain_authorship(self.app) or ("" if self.app.lesson_account is None else OF_LESSON)

    @property
    def _is_watched(self) -> bool:
        """Whether nobody can pay here. The view then offers nothing of the kind, and doesn't say why until asked."""
        return self.app.is_for_audience or bool(explain_watching(self.app))

    @property
    def _can_leave_story(self) -> bool:
        """Whether the story's account only stands in until the user turns to one of their own."""
        app = self.app
        return app.authors_account is not None and not (app.is_in_story or app.is_for_audience)

    @property
    def _is_account_selected(self) -> bool:
        """Whether the focus is on no payment, contact, number or moment."""
        focused = self.screen.focused
        return self._is_sending or focused is self.accounts or (focused is self.history and not self.history.shown)

    def _list_accounts(self) -> tuple[WalletAccount, ...]:
        lent = self.app.authors_account or self.app.lesson_account
        if lent is None:
            return () if self.app.shown_account is None else self.app.wallets.accounts
        return (lent, *self.app.wallets.accounts) if self._can_leave_story else (lent,)

    def get_payment(self) -> Payment | None:
        return self.history.get_payment()

    # Showing ---------------------------------------------------------------------------------------------------------

    @cached_property
    def _update_pace(self) -> OfRun[Pace]:
        return Pace(PENDING_EVERY)

    @cached_property
    def _strip_pace(self) -> OfRun[Pace]:
        return Pace(STRIP_EVERY)

    def _is_update_due(self, session: Session) -> bool:
        """While the run plays, input, a command or a block shows at once, and a payment's progress a little later."""
        world = session.simulation.world
        head = get_node_head(world, self.app.payments.node, session.cursor_us)
        causes = self.app.show_count, len(world.history.commands), head
        return not session.may_lag or self._update_pace.is_due(session, *causes)

    def show(self, session: Session) -> None:
        wallets = self.app.wallets
        payments = self.app.payments
        if not self._is_update_due(session):
            if self._strip_pace.is_due(session):
                self.strip.show_run(session, payments.node)
            return
        wallets.poll()
        lent = self.app.authors_account or self.app.lesson_account
        accounts = self._list_accounts()
        account = self.app.shown_account
        is_watched = self._is_watched
        if account is not None and account not in accounts:
            return  # a thread is replacing the wallet
        if account is not None and self.has_class("-none"):  # there is a wallet now, and its keys work at once
            self.call_after_refresh(self._take_keys)
        width = self._width
        self.update_classes(
            {
                "-none": account is None,
                "-watched": is_watched,
                "-formless": lent is not None or is_watched or (self._is_folded and not self._is_sending),
            }
        )
        self.strip.show_run(session, payments.node)
        if account is None:
            if self.is_new("width", width):
                fit_row([*self.query("#wallet-none KeyButton").results(KeyButton)], width - 2)
            self._share_rows("#wallet-none", INVITATION_ROWS)
            self.query_one("#wallet-invitation", Lines).show(NO_ACCOUNT if is_watched else build_invitation(wallets))
            return
        views = [payments.compute_account(account.address) for account in accounts]
        self.view = view = views[accounts.index(account)]
        is_waiting = view.has_pending or self._is_sending  # the form's fees follow the mempool
        self._update_pace.frames = PENDING_EVERY if is_waiting else IDLE_EVERY
        if self.pace.is_due(session, account, self.form.memo, self.form.size.width):
            memo = self.form.memo.encode("utf-8", "replace").decode()  # replaces lone surrogates
            example = Transfer(account.address, 1, memo)
            self._fees = payments.get_fees(account, example)
            self.form.show_outlook(payments.compute_outlook())
        holders = get_holders(self.app, payments.world)
        self._show_side(accounts, views, account, holders)
        self._show_account(session, account, view, holders)
        listed = view.list_history()
        empty = ELSEWHERE if any(view.has_payments or view.balance.confirmed for view in views) else NO_PAYMENTS
        empty = "No payments yet." if is_watched else empty
        if self.is_new("history of", account.address):
            self.history.forget_selection()
        self.history.show_payments(listed, holders, empty, width - SPREAD_SIDE_CELLS if self.is_spread else width)
        self.history.choose_confirmed()
        self._show_replacing()
        self.fold()

    def _share_rows(self, upper: str, least_rows: int) -> None:
        """Fix the height of the part above the strip. A notice then takes the strip's rows, and moves nothing."""
        notices = (notice for rack in self.screen.query_children("ToastRack") for notice in rack.query("Toast"))
        notice_rows = min(MAX_NOTICE_ROWS, sum(notice.outer_size.height for notice in notices))
        rows = self.size.height + notice_rows
        if self.size.height and self.is_new(upper, height := rows - self.strip.count_rows(rows - least_rows)):
            self.query_one(upper).styles.height = height

    def on_resize(self, event: events.Resize) -> None:
        """Share the rows again, also while the run is paused."""
        self.call_after_refresh(self.app.show)

    def _take_keys(self) -> None:
        if not self._is_sending:  # a payment may have begun meanwhile
            self.history.focus()

    def _show_side(
        self, accounts: tuple[WalletAccount, ...], views: list[AccountView], chosen: WalletAccount, holders: Holders
    ) -> None:
        wallets = self.app.wallets
        ledger = self.app.ledger
        rows = [
            build_account_row(account, view, ledger, is_chosen=account == chosen)
            for account, view in zip(accounts, views, strict=True)
        ]
        if self.is_new("accounts", rows):
            self.accounts.show(len(rows), rows.__getitem__)
            self.accounts.choose_quietly(accounts.index(chosen))
        listed = () if self.app.is_for_audience else wallets.contacts
        contacts = [(Cell(contact.label), Cell(holders.shorten(contact.address), "muted")) for contact in listed]
        if self.is_new("contacts", contacts):
            self.contacts.show(len(contacts), contacts.__getitem__, [contact.address for contact in listed].__getitem__)
        if self.is_new("lock", wallets.is_locked) and wallets.has_timed_out:
            self.app.show_notice(
                f"The {wallets.noun} locked itself after a period of inactivity. Press "
                f"{describe_way(self.app, 'wallet.lock')} to unlock it."
            )

    def _show_account(self, session: Session, account: WalletAccount, view: AccountView, holders: Holders) -> None:
        if self.app.authors_account is not None:
            state = "read-only"
        elif account.is_watch_only:
            state = "watched"
        elif self.app.wallets.is_locked:
            state = "locked"
        else:
            state = "unlocked"
        is_watched = self._is_watched
        name = clean(account.label, 24)
        self._title = name if self.app.is_for_audience else f"{name} · {state}"
        payments = self.app.payments
        hindrance = payments.find_hindrance(account)
        has_form = not self.has_class("-formless")
        cells = self._width - FRAME_CELLS - self._side_cells
        holdings = payments.list_holdings(account.address)
        assets = list_assets(payments.world, view.balance, holdings)
        has_room = not has_form or self.screen.size.height >= ROOMY_ROWS + self.form.outage_rows
        large = count_large(assets, cells) if has_room else 0
        digit_rows = len(DIGITS) if large else 0
        balances = self.query_one(Balances)
        balances.show(assets[:large])
        balances.display = bool(large)
        lending = self._describe_lending()
        lines = build_card(
            self.app,
            account,
            view,
            assets[max(1, large) :],
            cells=cells,
            is_live=session.is_live,
            is_own=not (lending or is_watched),
            has_form=has_form,
            is_folded=self._is_folded,
            is_selected=self._is_account_selected,
        )
        if not (has_form and self._is_folded):  # a small window needs these rows for the form
            lines += _wrap_prose(describe_income(self.app, account.address), "text", cells)
            lines += _wrap_prose(payments.describe_stand_in(), "warning", cells)
        if lending and not self.app.is_for_audience:
            lines += _wrap_prose(lending, "muted", cells)
        elif is_watched:
            lines += _wrap_prose(self.form.describe_outage(), "warning", cells)
        elif not has_form:  # which would say so
            lines += _wrap_prose(hindrance or self.form.describe_outage(), "warning", cells)
        card = self.query_one("#wallet-card", Lines)
        card.show(lines)
        card.styles.height = len(lines)
        rows = 2 + digit_rows + len(lines) + (FORM_ROWS + self.form.outage_rows if has_form else 0)
        has_lists = self.active or not self._is_folded
        upper_rows = max(rows, LIST_ROWS) if has_lists and not self.is_spread else rows
        if self.is_new("rows", upper_rows):
            self.query_one(Grid).styles.grid_rows = f"{upper_rows} 1fr"
        self._share_rows("#wallet-grid", upper_rows + HISTORY_ROWS)
        self.numbers.show(list_numbers(payments.world, payments.node, account, view.balance, holdings))
        names = holders.labels, self.app.wallets.others, holders.participants, self.app.wallets.contacts
        if self.is_new("known", (names, self.app.wallets.accounts, account)):
            self.form.offer(list_recipients(self.app, holders, account))
        self.form.show(account, view.balance, holdings, self._fees, hindrance)

    def _show_replacing(self) -> None:
        payment = self.get_payment()
        can_replace = not (explain_no_paying(self.app) or explain_no_replacement(payment))
        can_follow = payment is not None and payment.is_outgoing
        if self.is_new("buttons", (can_replace, can_follow)) and not self.app.is_for_audience:
            keys = [("u speed up", "u"), ("x cancel", "x")] if can_replace else []
            keys += [("j follow it", "j")] if can_follow else []
            self.history.border_subtitle = build_key_links((f" {text} ", key) for text, key in keys)

    # Accounts and names ----------------------------------------------------------------------------------------------

    def action_turn(self, step: int) -> None:
        accounts = self._list_accounts()
        if (shown := self.app.shown_account) in accounts:
            self._choose((accounts.index(shown) + step) % len(accounts))

    @on(VirtualTable.RowChosen, "#wallet-accounts")
    def on_account_chosen(self, event: VirtualTable.RowChosen) -> None:
        self._choose(event.row)

    def _choose(self, index: int) -> None:
        if self._can_leave_story and index:
            self.app.run_shown.has_own_account = True
            self.app.wallets.chosen = index - 1
        elif not self._describe_lending():
            self.app.wallets.chosen = index
        self.app.show()

    def action_note_contact(self, is_new: bool = False) -> None:
        """Edit the selected contact, or add one: the other side of the selected payment, if it has no name yet."""
        contacts = self.app.wallets.contacts
        payment = self.get_payment()
        edited = None
        address = None
        if self.contacts.has_focus and self.contacts.cursor < len(contacts) and not is_new:
            edited = contacts[self.contacts.cursor]
            address = edited.address
        elif self.history.has_focus and payment is not None and payment.other is not None and not is_new:
            is_known = self.app.wallets.get_holders(self.app.payments.world).get(payment.other) is not None
            address = payment.other if any(payment.other) and not is_known else None  # new tokens come from address 0
        written = write_address(address, self.app.ledger) if address is not None else ""
        self.app.push_screen(ContactDialog(self.app.wallets.address_book, edited, written))

    @on(VirtualTable.RowOpened, "#wallet-contacts")
    def on_contact_opened(self, event: VirtualTable.RowOpened) -> None:
        event.prevent_default()
        if event.row < len(self.app.wallets.contacts):
            contact = self.app.wallets.contacts[event.row]
            name = self.form.recipients.get_name(contact.address)
            self.form.fill(name or write_address(contact.address, self.app.ledger))
            self.start_payment()
            self.form.enter()

    # Paying ----------------------------------------------------------------------------------------------------------

    def start_payment(self) -> None:
        """Focus the send form. Without a wallet, get coins first, and suggest a payment."""
        self.app.run_shown.has_own_account |= self._can_leave_story
        if obstacle := explain_watching(self.app) or self._describe_lending():
            self.app.show_notice(obstacle)
            return
        if self.app.account is None:
            get_coins(self.app)
            if self.app.wallets.account is not None:
                self.form.fill(next((recipient.name for recipient in self.form.recipients.listed), ""), "5")
                self._is_sending = True  # or the history takes the focus, and its late event closes the form
                self.call_after_refresh(self.start_payment)
            return
        self.active = 0
        self._is_sending = True
        self.app.show()
        self.form.to_field.focus()
        self.form.to_field.select_all()

    @on(SendForm.Reviewed)
    def on_reviewed(self, event: SendForm.Reviewed) -> None:
        self.app.start(self._pay, event.request)

    async def _pay(self, request: PaymentRequest) -> bool:
        draft = self.app.payments.prepare(need_account(self.app), request.action, request.choice)
        draft = draft._replace(is_max=request.is_max)
        if is_sent := await review_and_send(self.app, draft, IRREVERSIBLE):
            self.form.fill()
            self.history.focus()
        return is_sent

    @on(Button.Pressed, "#send-heal")
    def action_heal(self) -> None:
        if self.form.outlook.outage is None and not can_heal(self.app.run_shown):
            self.app.show_notice("There are no network faults that you can heal right now.")
        else:
            self.app.attempt(partial(heal, self.app.run_shown))

    def action_pay_many(self) -> None:
        self.app.start(pay_many, self.app, self.form, self._pay)

    def action_pay_later(self) -> None:
        self.app.start(pay_later, self.app, self.form)

    def action_replace(self, is_cancel: bool) -> None:
        self.app.start(replace_payment, self.app, self.get_payment(), is_cancel)

    # The history -----------------------------------------------------------------------------------------------------

    def action_label(self) -> None:
        self.history.ask_label()

    @property
    def shows_own_result(self) -> bool:
        """Whether the history is searched, which a second screen doesn't show."""
        return bool(self.history.words)

    def action_filter(self) -> None:
        self.history.ask_words()

    def action_export_csv(self) -> None:
        self.history.ask_export()

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected payment, contact or account, and an explanation: mostly of the payment."""
        payment = self.get_payment()
        contacts = self.app.wallets.contacts
        account = self.app.shown_account
        if self.contacts.has_focus and self.contacts.cursor < len(contacts):
            return Entity("address", contacts[self.contacts.cursor].address), None
        entity = Entity("address", account.address) if account is not None else None
        if self.numbers.has_focus:
            return super().get_chosen()[0] or entity, None
        if self.form.fees.has_focus:
            return entity, FEE
        if isinstance(row := self.history.get_selected(), Income):
            return Entity("block", row.block.hash) if self.history.has_focus else entity, explain_income(row)
        if payment is None:
            return entity, None
        world = self.app.payments.world
        why = explain_payment(payment, get_holders(self.app, world), get_promise(world))
        return Entity("transaction", payment.id) if self.history.has_focus else entity, why

    def open_chosen(self) -> None:
        """Open the selected entity. For a refused payment, show the reason."""
        payment = self.get_payment()
        if self.history.has_focus and payment is not None and payment.state == "refused":
            self.screen.action_why()
        else:
            super().open_chosen()


def _wrap_prose(text: str, tone: Tone, cells: int) -> list[Line]:
    return [[(line, tone)] for line in wrap(text, min(cells, PROSE_CELLS)) if line]


def _build_button(title: str, key: str, **options: Any) -> KeyButton:
    """Return a button that simulates a key press."""
    return KeyButton(title, key, is_tall_for_touch=True, action=f"app.simulate_key({key!r})", **options)
