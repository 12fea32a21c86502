"""The page that goes with one transaction, from its signature to a final block.

It borrows the run's clock: it goes back to the signature, and sets the speed for each stage. Leaving the page returns
to the moment and the speed from before, unless the user has gone back beyond the signature. A replay that opens the
page keeps the clock to itself.
"""

import asyncio
from functools import cached_property, partial
from typing import Any, Final

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Container

from app.base.commands import get_command, get_key
from app.base.entities import Entity
from app.base.journey_models import Caption, RailStop
from app.base.models import ChainPicture, Explanation
from app.run.faults.healing import can_heal, heal
from app.run.faults.liveness import get_interval_us
from app.run.payments.transaction_view import Submission, TransactionView, TransactionViews, find_submission
from app.run.reasons import Outage
from app.run.session import Session
from app.terminal.shell.keys_in_force import find_target
from app.terminal.shell.panels import Pace
from app.terminal.shell.run_screen import RunScreen
from app.terminal.views.network.network import GLOW_S
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.pay import replace_sent
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.journey import CaptionCard, StageRail
from app.terminal.widgets.keys import bind
from app.terminal.widgets.network_map import NetworkMap
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.workers import start_worker
from app.timeline.follow.captions import Captioner
from app.timeline.follow.journey import Journey, Stage, build_journey, find_rival
from app.timeline.follow.pacing import Pacer, is_shared
from app.timeline.follow.pictures import build_chain, build_heading, build_map, build_stops
from app.timeline.follow.skipping import can_skip, iter_skip
from app.views.network.map import NetworkPresenter
from app.views.wallet.payments import explain_too_late
from chain.errors import ChainroomError
from chain.units import NEVER, SECOND, Hash, TimeUs

SIDE_BY_SIDE_FROM: Final = 76
"""Columns from which the caption stands beside the map."""
SKIP_PAUSE_S: Final = 0.001
"""Time for the interface between two slices of a skip."""
WORDS_EVERY: Final = 2
"""Frames between updates of the caption and the blocks, which need the mempool.

They also follow the map's legend at once, because the caption counts the same nodes."""
REPLACING: Final = [
    bind(spec.key, spec.action, spec.id.replace("wallet.", "follow."), spec.title)
    for spec in map(get_command, ("wallet.speed-up", "wallet.cancel"))
]
"""The wallet's keys for a payment that waits."""


class FollowPage(RunScreen):
    """One transaction on its way: ◆ marks it on the map, in the mempool and in its block."""

    app: WalletProgram
    AUTO_FOCUS = "StageRail"
    BINDINGS = [*REPLACING]
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    FollowPage StageRail { height: 4; }
    FollowPage.-tall StageRail { height: 5; margin: 1 0; }
    FollowPage #follow-scene { height: 1fr; layout: horizontal; }
    FollowPage CaptionCard { width: 36; height: 1fr; margin-left: 1; }
    FollowPage.-tall CaptionCard { margin-top: 1; }
    FollowPage.-medium CaptionCard { width: 40; }
    FollowPage.-wide CaptionCard { width: 50; }
    FollowPage NetworkMap { width: 1fr; height: 1fr; }
    FollowPage.-stacked #follow-scene { layout: vertical; }
    FollowPage.-stacked CaptionCard { width: 1fr; height: 6; margin-top: 0; }
    FollowPage BlockStrip { height: 4; }
    FollowPage.-forked BlockStrip { height: 6; }
    FollowPage.-stacked.-short BlockStrip { height: 3; }
    FollowPage.-tall BlockStrip { height: 6; }
    FollowPage.-tall.-forked BlockStrip { height: 9; }
    """

    rail = getters.query_one(StageRail)
    card = getters.query_one(CaptionCard)
    map = getters.query_one(NetworkMap)
    strip = getters.query_one(BlockStrip)
    journey: OfRun[Journey | None] = None
    """The state at the cursor; None before the signature."""
    _is_in_run: OfRun[bool] = False
    """Whether the transaction has been found in the open run, or found to be missing."""

    def __init__(self, session: Session, traveller: Submission, *, is_from_start: bool = True) -> None:
        super().__init__()
        self.is_from_start = is_from_start
        """Whether the page moves the cursor. Otherwise, it joins the transaction where it is."""
        self.traveller = traveller
        self._signed_us = traveller.submitted_us
        """NEVER in a future that doesn't have the transaction."""
        self._opened_in = session
        self._return_us = None if session.is_live else session.cursor_us
        self._pacer = Pacer(session, is_overruled=session.replay is not None and not is_from_start)
        self._is_in_run = True

    @cached_property
    def _presenter(self) -> OfRun[NetworkPresenter]:
        return NetworkPresenter(self.app.world)

    @cached_property
    def _words_pace(self) -> OfRun[Pace]:
        return Pace(WORDS_EVERY)

    def compose_body(self) -> ComposeResult:
        """Yield the rail, the caption beside the map, and the blocks."""
        yield StageRail()
        with Container(id="follow-scene"):
            yield CaptionCard()
            yield NetworkMap()
        yield BlockStrip()

    def on_mount(self) -> None:
        """Clear the stage, and begin."""
        session = self._opened_in
        scenario: Any = session.simulation.scenario
        self.map.node_layout = scenario.view.layout
        self.map.can_focus = False
        self.strip.can_focus = False
        self.app.withdraw(lambda notice: notice.severity == "information")
        self.begin(self.traveller)

    def begin(self, traveller: Submission) -> None:
        """Follow a transaction from its signature on. A class doesn't wait for that, so there it is shown as it is."""
        session = self.app.run_shown
        self.traveller = traveller
        self._signed_us = traveller.submitted_us
        if self.is_from_start and not is_shared(session):
            session.seek(traveller.submitted_us)
            self._pacer.pace(build_journey(session.simulation.world, traveller, traveller.submitted_us))

    def on_screen_suspend(self) -> None:
        """Don't leave other pages in slow motion, nor another run that has inherited it."""
        if self.app.session is not None and self.app.session is not self._pacer.session:
            self._pacer.move_to(self.app.session)
        self._pacer.release()

    def release_clock(self) -> None:
        """End the slow motion."""
        self._pacer.release()

    def on_unmount(self) -> None:
        """Give the clock back."""
        self._pacer.release()
        is_rewound = self.app.session is self._opened_in and self._opened_in.cursor_us < self._signed_us
        if is_rewound or not self.is_from_start:
            return
        return_us = self._opened_in.end_us if self._return_us is None else self._return_us
        if return_us != self._opened_in.cursor_us:  # seeking would leave the caption that is on screen
            self._opened_in.seek(return_us)

    # Showing ---------------------------------------------------------------------------------------------------------

    def show_body(self, session: Session) -> None:
        """Update the pictures to the cursor, and set the speed for this stage."""
        world = session.simulation.world
        if not self._is_in_run:
            self._move_to(session)
        self.set_class(0 < self.rail.size.width < SIDE_BY_SIDE_FROM, "-stacked")
        traveller = self.traveller
        if session.cursor_us < self._signed_us:
            self._show_nothing(session)
            return
        journey = build_journey(world, traveller, session.cursor_us)
        self._pacer.pace(journey)
        if session.cursor_us != journey.at_us:
            journey = build_journey(world, traveller, session.cursor_us)
        self.journey = journey
        self.map.is_large = self.app.is_presenting
        glow_us = max(1, round(GLOW_S * session.speed * SECOND))
        view = build_map(self._presenter, journey, glow_us, has_links=self.map.node_layout != "map")
        self.map.show(view)
        subject = (traveller.signed.id, journey.stage, journey.dead_end, journey.view.confirmations, session.is_playing)
        if self._words_pace.is_due(session, *subject, session.bookmarks.slide, view.keys):
            holders = get_holders(self.app, world)
            self.rail.can_skip = can_skip(session, journey)
            self.rail.show(build_heading(holders, journey.view), build_stops(world, journey))
            self.card.show(Captioner(world, holders, journey).build(), self._build_prompt(session, journey))
            chain = build_chain(world, journey, self.app.list_mining_accounts())
            self.strip.show(chain)
            self.set_class(len(chain.followers) > 1 or journey.view.lost_block is not None, "-forked")

    def _move_to(self, session: Session) -> None:
        """Go on in another future, which may not have the transaction."""
        self._pacer.move_to(session)
        self._is_in_run = True
        found = find_submission(session.simulation.world, self.traveller.id, session.now_us)
        self.traveller = found or self.traveller
        self._signed_us = TimeUs(NEVER) if found is None else found.submitted_us

    def _show_nothing(self, session: Session) -> None:
        """Show a moment at which the transaction doesn't exist."""
        self.journey = None
        self._pacer.release()
        self._words_pace.reset()
        self.rail.can_skip = bool(self._list_starts())
        self.rail.show(self.rail.heading, tuple(RailStop(stop.name, "ahead") for stop in self.rail.stops))
        self.card.show(Caption("Not signed", "accent", "The transaction doesn't exist at this point in the run."))
        self.map.show(self._presenter.build_network(session.cursor_us))
        self.strip.show(ChainPicture())

    def _build_prompt(self, session: Session, journey: Journey) -> str:
        """Return what the user can do, if nothing more happens without them, or if their payment waits."""
        if self.has_invitation or session.bookmarks.slide is not None:  # the tour or the clicker leads on
            return ""
        if journey.dead_end and find_rival(journey.view) is not None:
            return f"Press {_name_key('thing.open')} to follow that transaction."
        if journey.dead_end or journey.stage is Stage.FINAL:
            return f"Press {_name_key('go.back')} to go back."
        if self._offers_healing():
            return f"Press {_name_key('thing.open')} to heal the network. {self._describe_replacing(journey)}".rstrip()
        ways = (self._describe_going_on(session, journey), self._describe_replacing(journey))
        return " ".join(filter(None, ways))

    def _describe_going_on(self, session: Session, journey: Journey) -> str:
        if not session.is_playing:
            return f"Paused. Press {_name_key('run.pause')} to continue."
        if (
            get_interval_us(self.app.world) is None
            and session.is_live
            and journey.stage in (Stage.MEMPOOL, Stage.CONFIRMING)
        ):
            return f"Press {_name_key('do.mine')} to mine a block."
        return ""

    def _describe_replacing(self, journey: Journey) -> str:
        """Return the keys that replace the user's payment, or that it only waits in the moment on screen."""
        view = self._find_own_present()
        if view is not None and view.is_waiting:
            return f"Press {_name_key('wallet.speed-up')} to speed it up, or {_name_key('wallet.cancel')} to cancel it."
        if view is None or not journey.view.is_waiting or self.app.run_shown.is_live:
            return ""
        if view.height is None:
            return "In the present, it no longer waits."
        return f"In the present, it is already in block {view.height}."

    def _find_own_present(self) -> TransactionView | None:
        """Return the transaction as the wallet sees it in the present, if the user has signed it and can act there."""
        session = self.app.run_shown
        if session.replay is not None or self.app.is_for_audience or self._signed_us > session.now_us:
            return None
        account = self.app.wallets.get_account(self.traveller.signed.sender)
        if account is None or account.is_watch_only:
            return None
        node = self.app.payments.find_node(session.now_us)
        return TransactionViews(self.app.world, session.now_us, node).get(self.traveller)

    def _explain_no_replacement(self) -> str:
        view = self._find_own_present()
        if view is None:
            return "You can only speed up or cancel your own payments, and not in a replay."
        return "" if view.is_waiting else explain_too_late(view) or "This payment isn't waiting for a block."

    @property
    def idle_keys(self) -> list[str | None]:
        """The keys that the menu must not offer."""
        return [binding.id for binding in REPLACING] if self._explain_no_replacement() else []

    def _offers_healing(self) -> bool:
        """Return whether an outage holds the transaction up, and the user can end it."""
        session = self.app.run_shown
        is_held_up = self.journey is not None and isinstance(self.journey.view.obstacle, Outage)
        return is_held_up and not is_shared(session) and can_heal(session)

    # Keys and clicks -------------------------------------------------------------------------------------------------

    def get_focused_entity(self) -> Entity | None:
        """Return the transaction."""
        return Entity("transaction", self.traveller.signed.id)

    def get_why(self) -> Explanation | None:
        """Return the caption in full."""
        caption = self.card.caption
        numbers = tuple((gauge.label, gauge.value) for gauge in caption.gauges)
        return Explanation(caption.title, "", numbers, f"{caption.news} {caption.lesson}".strip())

    def action_open(self) -> None:
        """Do what the prompt offers: heal, or follow the replacement. Otherwise, open the transaction's page."""
        if self._offers_healing():
            self._words_pace.reset()
            self.app.attempt(lambda: heal(self.app.run_shown))
            return
        journey = self.journey
        rival = find_rival(journey.view) if journey is not None and journey.dead_end else None
        if rival is None:
            super().action_open()
            return
        self.begin(rival)
        self.app.show()

    def action_replace(self, is_cancel: bool) -> None:
        """Return to the present, and review the payment's replacement on the Wallet screen."""
        app = self.app
        if obstacle := self._explain_no_replacement():
            app.show_notice(obstacle)
            return
        self._return_us = None
        self._pacer.release()
        app.run_shown.go_live()
        app.action_go("wallet")
        app.start(replace_sent, app, self.traveller.signed, is_cancel)

    @on(StageRail.Turned)
    def on_turned(self, message: StageRail.Turned) -> None:
        """Go to the stage before or after this one."""
        session = self.app.run_shown
        starts_us = self._list_starts()
        self.workers.cancel_group(self, "skip")
        if message.step > 0 and starts_us:
            start_worker(self, partial(self._skip, session), group="skip")
        elif message.step < 0 and self.journey is not None:
            current_us = self.journey.starts_us[self.journey.stage]
            earlier = (start_us for start_us in starts_us.values() if start_us < current_us)
            session.seek(max(earlier, default=current_us))
        self.app.show()

    async def _skip(self, session: Session) -> None:
        """Go to the next stage, or else as far as the run goes without it."""
        traveller = self.traveller
        from_us = session.cursor_us
        for _ in iter_skip(session, traveller):
            await asyncio.sleep(SKIP_PAUSE_S)
            if not self.is_active or self.app.session is not session or self.traveller is not traveller:
                return
        if session.cursor_us == from_us and Stage.FINAL not in self._list_starts():
            session.go_live()
        self.app.show()

    @on(StageRail.StageChosen)
    def on_stage_chosen(self, message: StageRail.StageChosen) -> None:
        """Go to a stage that the transaction has reached."""
        start_us = self._list_starts().get(Stage(message.stage))
        if start_us is not None:
            self.app.run_shown.seek(start_us)
            self.app.show()

    def _list_starts(self) -> dict[Stage, int]:
        """Return when the stages began, as far as the run has been computed."""
        session = self.app.run_shown
        if self._signed_us > session.now_us:
            return {}
        return build_journey(session.simulation.world, self.traveller, session.now_us).starts_us

    @on(BlockStrip.BlockChosen)
    def on_block_chosen(self, message: BlockStrip.BlockChosen) -> None:
        """Open the page of a block that was clicked."""
        self.app.open_entity(Entity("block", bytes.fromhex(message.block)))

    @on(NetworkMap.NodeOpened)
    def on_node_opened(self, message: NetworkMap.NodeOpened) -> None:
        """Open the page of a node."""
        self.app.open_entity(Entity("node", message.node))


def _name_key(command_id: str) -> str:
    return get_key(get_command(command_id))


def follow_transaction(app: WalletProgram, transaction: Hash, *, is_from_start: bool = True) -> None:
    """Open the page for a transaction. Raises ChainroomError if the run doesn't have it."""
    session = app.run_shown
    traveller = find_submission(session.simulation.world, transaction, session.now_us)
    if traveller is None:
        raise ChainroomError("This transaction was not submitted in this run.")
    if isinstance(app.screen, FollowPage):
        app.screen.begin(traveller)
    else:
        app.push_screen(FollowPage(session, traveller, is_from_start=is_from_start))


def accompany_replay(app: WalletProgram, payment: Hash | None) -> None:
    """Show the payment that a replay has come to, or with None the home screen, unless the user is elsewhere."""
    is_open = isinstance(app.screen, FollowPage) and not app.screen.is_from_start
    if payment is None and is_open:
        app.pop_screen()
    elif payment is not None and (is_open or len(app.screen_stack) == 1):
        follow_transaction(app, payment, is_from_start=False)


def follow_signed(app: WalletProgram, transaction: Hash) -> bool:
    """Follow the first payment since the start, and the tour's, but none in a lesson or a class.

    Return whether the page opens.
    """
    session = app.run_shown
    is_wanted = app.is_paying_for_tour or not app.has_shown_journey
    if not is_wanted or session.is_lesson or is_shared(session):
        return False
    app.has_shown_journey = True
    follow_transaction(app, transaction)
    return True


def follow_selected(app: WalletProgram) -> None:
    """Follow the selected transaction, or else the user's latest one, or else the latest of the run."""
    session = app.run_shown
    if (entity := find_target(app.screen, "thing.follow")) is not None:
        follow_transaction(app, Hash(entity.key))
        return
    account = app.account
    own = app.payments.compute_account(account.address, 1).payments if account is not None else ()
    records = session.simulation.world.transactions.records
    count = records.count_submitted(session.cursor_us)
    if not own and not count:
        raise ChainroomError("There is no transaction to follow yet. Send a payment first.")
    follow_transaction(app, own[0].id if own else records[count - 1].id)
