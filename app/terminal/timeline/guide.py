"""Shows the tour's offer in a line, and carries it out with the program's own screens."""

from collections.abc import Awaitable, Callable
from itertools import count
from typing import TYPE_CHECKING, Final

from textual.widgets import Button

from app.base.commands import MENU, get_command, name_entry
from app.base.models import Invitation
from app.run.faults.healing import heal
from app.run.payments.signing_warnings import IRREVERSIBLE
from app.run.saves.saving import save_session
from app.run.saves.starting import DEFAULT_SCENARIO, Source
from app.run.session import Session
from app.terminal.shell.accessibility import takes_letters
from app.terminal.shell.keys_in_force import find_key
from app.terminal.timeline.bookmarks import build_share_dialog
from app.terminal.timeline.follow import FollowPage, follow_transaction
from app.terminal.timeline.key_card import build_key_card, build_last_card
from app.terminal.timeline.switching import replay_under
from app.terminal.timeline.tour_ending import describe_ending, resume_story
from app.terminal.views.wallet.accounts import get_coins
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.manage import make_wallet, need_account
from app.terminal.wallet_dialogs.pay import review_and_send
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.tour import (
    FIRST_PAYEE,
    SECOND_PAYEE,
    SUGGESTED_COINS,
    Scene,
    Step,
    choose_cut,
    choose_rival,
    find_scene,
    skip_to_coins,
)
from chain.errors import ChainroomError, describe_error
from chain.ledger.actions import Transfer
from chain.units import COIN

if TYPE_CHECKING:
    from app.base.storage.settings import Value

STORY: Final = "my story"
"""Name of the save that the tour replays."""
PAYING: Final = (Step.PAY, Step.CUT, Step.PAY_AGAIN)
HOLDING: Final = (Step.HEAL, Step.UNDONE)
"""Steps at which the clock stops, because the next block could end them before they are read."""
NEXT: Final = "run.next-caption"
CLICKER: Final = get_command(NEXT).key
ENDING_NOTICE_S: Final = 15.0
PAST: Final = "You are looking at the past."


class TourGuide:
    """The tour on the home screen and on a payment's page. There, enter takes its offer and escape ends it."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app
        self.scene: Scene | None = None
        self._held: Session | None = None
        """The run whose clock the tour has stopped."""
        self._is_busy = False
        """Whether an offer's dialogs are under way. The page shows between them, and must offer nothing then."""

    @property
    def _step(self) -> Step | None:
        return None if self.scene is None else self.scene.step

    @property
    def is_on(self) -> bool:
        return self._app.settings["tour"] == "on"

    @property
    def awaits_payment(self) -> bool:
        """Whether the next payment is the tour's, be it from its own review or from the wallet's form."""
        return self._step in (Step.PAY, Step.PAY_AGAIN) or (self._is_busy and self._step in PAYING)

    def begin(self) -> None:
        """Begin the tour with its first step."""
        self._remember("tour", "on")
        self.follow_run()
        self.take()

    def restart(self) -> None:
        """Offer the first step again, in a new network, since the tour reads its progress from the run.

        For someone who has used their own network, the tour is a visit.
        """
        self._remember("story", "")
        self._remember("tour", "on")
        session = self._app.run_shown
        has_network = session.tag.is_visit or bool(session.simulation.log or session.bookmarks or session.tag.class_id)
        self._app.open_run(Source("scenario", DEFAULT_SCENARIO, is_visit=has_network))

    def follow_run(self) -> None:
        """Find the scene, and stop the clock if it is one to look at."""
        session = self._app.run_shown
        before = self._step
        self._find_scene()
        if self._step in HOLDING and self._step is not before and session.is_playing:
            session.go_live()
            self._find_scene()  # a payment's page may have gone back to a step that is over by now
            if self._step in HOLDING:
                session.is_playing = False
                self._held = session

    def _find_scene(self) -> None:
        app = self._app
        account = app.wallets.account
        address = None if account is None else account.address
        has_raced = bool(app.settings["story"])
        self.scene = find_scene(app.run_shown, address, app.payments.node, has_raced=has_raced) if self.is_on else None

    # The line ---------------------------------------------------------------------------------------------------------

    def build_invitation(self) -> Invitation | None:
        """Return the line for the top page; None where the tour has none."""
        app = self._app
        scene = self.scene
        page = next(screen for screen in reversed(app.screen_stack) if not screen.is_modal)
        if scene is None or not (page is app.screen_stack[0] or isinstance(page, FollowPage)):
            return None
        if self._is_enter_taken():
            return Invitation(scene.text)
        return Invitation(PAST if self._is_in_past() else scene.text, self._name_button(scene))

    def _name_button(self, scene: Scene) -> str:
        session = self._app.run_shown
        if self._is_busy:
            return ""
        if self._is_in_past():
            return "Go to now"
        if scene.step is Step.UNDONE and session.is_playing:
            return ""
        if not (scene.button or session.is_playing):
            return "Start the clock"
        return scene.button if session.is_at_work or session.is_over else ""

    def _is_in_past(self) -> bool:
        """Return whether the user has stopped at an earlier moment. A payment's page also goes back, but plays on."""
        session = self._app.run_shown
        return session.replay is None and not (session.is_live or session.is_playing)

    def _is_enter_taken(self) -> bool:
        focused = self._app.focused
        return self._app.screen.is_modal or takes_letters(focused) or isinstance(focused, Button)

    def handle_key(self, key: str) -> bool:
        """Act on enter and escape while the line is shown, and on a clicker. Return whether the key is used up."""
        if key not in ("enter", "escape", CLICKER) or self._app.screen.is_modal or self.build_invitation() is None:
            return False
        if key == "escape":
            self.leave()
            screen = self._app.screen
            return screen is self._app.screen_stack[0] and bool(find_key(screen, "go.back"))  # the lists stay
        if self._is_enter_taken() or (key == CLICKER and not find_key(self._app.screen, NEXT)):  # a list has the key
            return False
        self.take()
        return True

    # What the offers do -----------------------------------------------------------------------------------------------

    def take(self) -> None:
        """Carry out what the line offers, unless the run has gone on since. A double press counts once."""
        self._app.press_guard.once(self._take_offer)

    def _take_offer(self) -> None:
        app = self._app
        session = app.run_shown
        shown = self.scene
        self.follow_run()
        scene = self.scene
        if scene is None or shown is None or scene.step is not shown.step:
            return
        if self._is_in_past():
            session.go_live()
            session.is_playing = True
        elif self._name_button(scene):
            session.is_playing = not session.is_over
            self._held = None
            app.attempt(lambda: self._carry_out(scene))
        self.follow_run()
        app.show()

    def _carry_out(self, scene: Scene) -> None:
        app = self._app
        match scene.step:
            case Step.KEY:
                self._start(self._make_key)
            case Step.COINS:
                app.action_go("wallet")
                get_coins(app)
            case Step.PAY | Step.CUT | Step.PAY_AGAIN:
                self._start(self._pay)
            case Step.MEND | Step.HEAL:
                heal(app.run_shown)
                if scene.payment is not None and not isinstance(app.screen, FollowPage):
                    follow_transaction(app, scene.payment, is_from_start=False)
            case Step.RACE:
                self._start(self._race)
            case Step.WATCH:
                self._watch()
            case Step.SHARE:
                self._start(self._finish)

    def _start(self, dialogs: Callable[[], Awaitable[None]]) -> None:
        async def go_through() -> None:
            self._is_busy = True
            try:
                await dialogs()
            finally:
                self._is_busy = False
            self.follow_run()

        self._app.start(go_through)

    async def _make_key(self) -> None:
        """Make a throwaway key with coins, show how, and go on to the payment."""
        app = self._app
        account = app.wallets.take_account()
        throwaway = app.wallets.throwaway
        if throwaway is None:  # another window has made a wallet meanwhile
            return
        app.payments.request_coins(account.address)
        skip_to_coins(app.run_shown, account.address, app.payments.node)
        self._find_scene()
        button = self.scene.button if self.scene is not None and self._step in PAYING else "Go on"
        if await app.push_screen_wait(build_key_card(app, account, throwaway.phrase, button)):
            await self._pay()

    async def _pay(self) -> None:
        """Lead to the review of the scene's payment, if it has one, after the cut if that is due."""
        app = self._app
        self._find_scene()
        step = self._step
        if step not in PAYING:
            return
        name = FIRST_PAYEE if step is Step.PAY else SECOND_PAYEE
        payee = get_holders(app, app.world).find_simulated(name)
        if payee is None:
            raise ChainroomError(f"There is no {name} in this network. Pay someone else from the wallet.")
        app.action_go("network")  # the map shows the cut
        if step is Step.CUT and (cut := choose_cut(app.world, app.payments.node)):
            app.run_shown.submit(cut)
        draft = app.payments.prepare(need_account(app), Transfer(payee, SUGGESTED_COINS * COIN))
        await review_and_send(app, draft, IRREVERSIBLE)

    async def _race(self) -> None:
        """Save the story, which ends here, and replay it under the other protocol."""
        app = self._app
        session = app.run_shown
        app.action_go(app.get_view_name())  # a payment's page gives the clock back
        taken = {entry.name for entry in app.saves.get_entries()}
        names = (STORY if number == 1 else f"{STORY} {number}" for number in count(1))
        name = next(name for name in names if name not in taken)
        session.own_from = 0  # the story is all of the run, for its author as for those who get its line
        save_session(app.saves, session, name)
        self._remember("story", name)
        await replay_under(app, choose_rival(app.world), is_tour=True)

    def _watch(self) -> None:
        name = str(self._app.settings["story"])
        if any(entry.name == name for entry in self._app.saves.get_entries()):
            self._app.open_run(Source("save", name))
        else:
            self._remember("story", "")
            raise ChainroomError(f"The save “{name}” no longer exists, so the tour will continue with this run.")

    async def _finish(self) -> None:
        """Share the story, return to the run in which it was made, and offer to keep a throwaway key."""
        app = self._app
        self._remember("tour", "over")
        await app.push_screen_wait(build_share_dialog(app))
        await resume_story(app)
        if (throwaway := app.wallets.throwaway) is not None:
            card = build_last_card(is_at_risk=throwaway.is_at_risk(throwaway.accounts[0]))
            if await app.push_screen_wait(card) == "keep":
                await make_wallet(app)
        app.show_notice(describe_ending(app), lasts_s=ENDING_NOTICE_S)

    def leave(self) -> None:
        """End the tour for good, with a running clock and a whole network."""
        app = self._app
        session = app.run_shown
        step = self._step
        self._remember("tour", "over")
        self.scene = None
        if self._held is session:
            session.is_playing = True
        message = "You have left the tour."
        if step in (Step.PAY_AGAIN, Step.AWAIT_BLOCK, Step.AWAIT_LEAD, Step.HEAL):
            session.go_live()
            if app.attempt(lambda: heal(session)):
                message = "You have left the tour, and the network has been reconnected."
        way_back = name_entry("Take the tour", find_key(app.screen, MENU))
        app.show_notice(f"{message} To start it again, press {way_back}.", lasts_s=ENDING_NOTICE_S)
        app.show()

    def _remember(self, name: str, value: Value) -> None:
        """Change a setting. If it can't be stored, it still holds until the program ends."""
        try:
            self._app.settings.change(name, value)
        except ChainroomError as error:
            self._app.settings.override(name, value)
            self._app.show_notice(f"The tour's progress was not saved: {describe_error(error)}", "warning")
