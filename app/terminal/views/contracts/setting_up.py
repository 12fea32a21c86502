"""Leads from a card to its working contract: the form, the review, and the setup while it is under way."""

from collections import defaultdict
from collections.abc import Mapping
from functools import cached_property, partial
from typing import Any, Final

from textual import work
from textual.message import Message
from textual.widget import Widget

from app.base.storage.accounts import WalletAccount
from app.terminal.shell.forms import FormButton
from app.terminal.views.contracts.card_dialogs import PlanReview, ask
from app.terminal.views.contracts.cards import CALL_KEY
from app.terminal.views.contracts.proposing import Proposed, build_cast, fits_blocks, propose, rehearse
from app.terminal.views.contracts.stage import StageButton, Staged
from app.terminal.views.contracts.waiting import explain_wait
from app.terminal.wallet_dialogs.manage import unlock
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.run_memory import OfRun
from app.views.contracts.cards import CARDS
from app.views.contracts.cards.model import Card
from app.views.contracts.cards.plan import TooLarge
from app.views.contracts.cards.progress import Progress
from app.views.contracts.cards.setup_story import build_setup_story, describe_setup, draw_progress
from app.views.contracts.cards.setups import Setups
from app.views.contracts.reader import Story
from app.views.wallet.payments import Draft
from chain.errors import ChainroomError
from chain.units import Address

FOLLOW_EVERY_S: Final = 0.05
_READING_S: Final = 15
_OWN_FORM: Final = "own form"
_TOO_LARGE: Final = "too large"


class SettingUp(Widget):
    """Sets up the cards' contracts. It draws nothing, and goes on while other views are shown."""

    ALLOW_SELECT = False
    DEFAULT_CSS = "SettingUp { display: none; }"
    app: WalletProgram
    shown: OfRun[str] = ""
    """The card whose setup Story shows."""
    _watched: OfRun[frozenset[str]] = frozenset()
    """The setups that were under way at the latest look."""
    _looked_at: OfRun[object] = None
    made: OfRun[frozenset[Address]] = frozenset()
    """The contracts that have been set up since the run was opened."""

    class Changed(Message):
        """The user has turned to a setup, or given it up."""

    class Stopped(Message):
        """A setup needs the user to get any further."""

    class Completed(Message):
        """All steps of a setup are in blocks of the main chain."""

        def __init__(self, contract: Address, *, was_shown: bool) -> None:
            super().__init__()
            self.contract = contract
            self.was_shown = was_shown

    class OwnFormWanted(Message):
        """The user prefers the form of the contract's constructor."""

    class RoomWanted(Message):
        """A card is too large for this run's blocks."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._typed = defaultdict[str, dict[str, str]](dict)
        """What the user has changed in each card's form. It lasts into other runs."""

    @cached_property
    def setups(self) -> OfRun[Setups]:
        return Setups(self.app.payments, partial(self.app.show_notice, severity="warning"))

    def on_mount(self) -> None:
        self._timer = self.set_interval(FOLLOW_EVERY_S, self._follow, pause=True)

    def list_open(self) -> list[str]:
        """Return the cards whose setups are not complete. Only the present has any, and an audience sees none."""
        if self.app.is_for_audience or self.app.run_shown.explain_not_live() or not self.setups.open:
            return []
        self._timer.resume()
        return list(self.setups.open)

    # The form and the review -----------------------------------------------------------------------------------------

    @work(exclusive=True, group="contracts-card")
    async def open_card(self, name: str) -> None:
        """Show a card's form and its review, or the setup that it has to wait for."""
        card = CARDS[name]
        if name in self.list_open():
            self._show(name)
        elif self.setups.sending and self.list_open():
            self.app.show_notice(f"The {self.setups.sending} is still being set up. The {name} can follow after that.")
            self._show(self.setups.sending)
        elif fits_blocks(self.app, card):
            await self._ask(card)
        else:
            self.post_message(self.RoomWanted())

    async def _ask(self, card: Card) -> None:
        def check(texts: Mapping[str, str]) -> object:
            if not_live := self.app.run_shown.explain_not_live():
                raise ChainroomError(not_live)
            try:
                if self.app.wallets.account is None:  # a mistake in the form must not make an account
                    rehearse(self.app, card, texts)
                account = self.app.wallets.take_account()
                return texts, account, self._propose(card, texts, account)
            except TooLarge:
                return _TOO_LARGE

        while True:  # back from the review leads to the form
            questions = card.list_questions(build_cast(self.app))
            own_form = FormButton("The contract's own form", lambda _: _OWN_FORM)
            heading = card.title, card.lead
            answer = await ask(self.app, heading, questions, self._typed[card.name], act=check, others=[own_form])
            if not isinstance(answer, tuple):
                break
            if await self._review(card, *answer):
                self._typed[card.name].clear()
                return
        if answer is not None:
            self.post_message(self.OwnFormWanted() if answer == _OWN_FORM else self.RoomWanted())

    async def _review(self, card: Card, texts: Mapping[str, str], account: WalletAccount, proposed: Proposed) -> bool:
        """Return whether the user has signed the steps that remain of a setup."""
        renew = partial(self._propose, card, texts, account)
        review = PlanReview(f"Review and sign: {card.title.lower()}", proposed, renew, "Sign and send")
        if not await self.app.push_screen_wait(review) or not await unlock(self.app, "Unlock the wallet to sign."):
            return False
        return self.app.attempt(partial(self._begin, card, texts, account, review.proposed))

    def _begin(self, card: Card, texts: Mapping[str, str], account: WalletAccount, proposed: Proposed) -> None:
        payments = self.app.payments
        if self.app.wallets.get_account(account.address) is None:
            raise ChainroomError("Nothing was sent, because the open wallet no longer has the account.")
        plan = proposed.plan
        drafts = (Draft(account, payments.node, planned.transaction, planned.fee, None) for planned in plan.planned)
        signed = list(map(payments.sign, drafts))
        self.setups.begin(card.name, texts, plan, signed, needs_faucet=proposed.faucet_amount > 0)
        self._watched |= {card.name}
        self._show(card.name)

    def _propose(self, card: Card, texts: Mapping[str, str], account: WalletAccount) -> Proposed:
        progress = self.setups.read(card.name) if card.name in self.setups.open else None
        return propose(self.app, card, texts, account, progress)

    # Under way -------------------------------------------------------------------------------------------------------

    def _show(self, card: str) -> None:
        self.shown = card
        self.post_message(self.Changed())

    def _follow(self) -> None:
        """Send what is due, and report the setups that are complete or have stopped."""
        session = self.app.session
        if session is None or not self.setups.open:
            self._timer.pause()
            return
        moment = session.cursor_us, len(session.simulation.history.records), session.is_busy
        if moment == self._looked_at or session.explain_not_live():
            return
        self._looked_at = moment
        self.setups.send_due()
        for card in list(self.setups.open):
            self._report(self.setups.read(card))

    def _report(self, progress: Progress) -> None:
        card = progress.setup.card
        is_in_view = self.shown == card and self.app.get_view() is self.parent
        if self.setups.is_stopped(progress):
            if card in self._watched and not is_in_view:
                where = "Its card on the Contracts screen goes on with it."
                self.app.show_notice(f"{describe_setup(self.setups, progress)} {where}", "warning")
            if card in self._watched:
                self.post_message(self.Stopped())
            self._watched -= {card}
        elif progress.is_done and self._is_on_main_chain(progress):
            self.setups.forget(card)
            contract = progress.deployed[CARDS[card].used_through or card]
            self.made |= {contract}
            self.post_message(self.Completed(contract, was_shown=self.shown == card))
            self._announce(CARDS[card], is_in_view=is_in_view)
        else:
            self._watched |= {card}

    def _announce(self, card: Card, *, is_in_view: bool) -> None:
        """Say how to use a new contract, unless its picture is on screen."""
        if not is_in_view:
            self.app.show_notice(f"The {card.name} is set up. It is on the Contracts screen.", lasts_s=_READING_S)
        elif card.way_on:
            way = f"Press {CALL_KEY} for its functions. {card.way_on}"
            self.app.show_notice(f"The {card.name} is set up. {way}", lasts_s=_READING_S)

    def _is_on_main_chain(self, progress: Progress) -> bool:
        return all(step.view is not None and step.view.in_network.block is not None for step in progress.steps)

    def describe(self) -> tuple[Story, Staged] | None:
        """Return the setup that Story shows, if any."""
        if self.shown not in self.list_open():
            return None
        card = self.shown
        progress = self.setups.read(card)
        note = ""
        buttons: tuple[StageButton, ...] = ()
        if self.setups.is_stopped(progress):
            buttons = (
                StageButton("Go on …", partial(self._go_on, card)),
                StageButton("Give up", partial(self._give_up, card)),
            )
        elif not progress.is_done:
            note = explain_wait(self.app, progress.steps[progress.next_number - 1].view)
        if self.setups.sending == card and progress.count_steps("unsent"):
            buttons = (StageButton("Send no more", self._stop, takes_focus=False),)
        return build_setup_story(self.setups, progress), Staged(draw_progress(progress), buttons, note, is_warning=True)

    def _stop(self) -> None:
        self.setups.stop()
        self.post_message(self.Stopped())

    def _give_up(self, card: str) -> None:
        if card in self.setups.open:
            self._typed[card] = dict(self.setups.open[card].texts)
            self.setups.forget(card)
            self.app.show_notice("The setup has ended. What is already in a block stays there.")
            self._show("")

    @work(exclusive=True, group="contracts-card")
    async def _go_on(self, name: str) -> None:
        try:
            setup = self.setups.open[name]
            account = self.app.wallets.get_account(Address(setup.sender))
            if self.setups.sending:
                raise ChainroomError(f"The {self.setups.sending} is still being set up. Go on after that.")
            if account is None:
                raise ChainroomError("Another wallet has begun this setup. Open that one to go on, or give up.")
            proposed = self._propose(CARDS[name], setup.texts, account)
        except ChainroomError as error:
            self.app.report(error)
            return
        await self._review(CARDS[name], setup.texts, account, proposed)
