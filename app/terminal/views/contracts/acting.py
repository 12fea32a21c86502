"""Shows the scene of a card's live contract, and carries out what its buttons offer."""

from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from textual import work
from textual.message import Message
from textual.widget import Widget

from app.base.formatting import to_sentence
from app.run.address_holders import Holders
from app.run.contracts.calls import try_action
from app.run.contracts.contracts import Deployed, get_library
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.terminal.views.contracts.card_dialogs import PlanReview, ask
from app.terminal.views.contracts.proposing import Proposed, build_cast
from app.terminal.views.contracts.sender import fund
from app.terminal.views.contracts.stage import StageButton, Staged
from app.terminal.views.contracts.waiting import explain_wait
from app.terminal.wallet_dialogs.pay import review_and_send
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.run_memory import OfRun
from app.views.contracts.cards import find_card
from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.live import LiveContract
from app.views.contracts.cards.model import Offer, Step
from app.views.contracts.cards.persons import plan_for_person, sign_for_person
from app.views.contracts.cards.plan import build_action
from app.views.contracts.cards.progress import describe_break, follow, judge
from app.views.wallet.payments import Draft
from chain.errors import ChainroomError
from chain.units import Address


class _Sent(NamedTuple):
    """The latest call that a button has sent."""

    contract: Address
    title: str
    transaction: bytes


class Acting(Widget):
    """Acts on live contracts. It draws nothing."""

    ALLOW_SELECT = False
    DEFAULT_CSS = "Acting { display: none; }"
    app: WalletProgram
    _sent: OfRun[tuple[_Sent, ...]] = ()

    class Changed(Message):
        """A button's call has been sent."""

    def describe(self, contract: Deployed, holders: Holders) -> tuple[str, Staged] | None:
        """Return a contract's headline and stage; None if no card draws it."""
        card = find_card(contract)
        if card is None or card.build_scene is None:
            return None
        session = self.app.run_shown
        is_watching = self.app.is_for_audience or bool(session.explain_not_live())
        account = self.app.shown_account if is_watching else self.app.wallets.account
        cast = Cast(session, holders, account.address if account else None)
        try:
            scene = card.build_scene(LiveContract(self.app.world, contract, session.cursor_us), cast)
        except ChainroomError:  # such as a name that is no text
            return None
        if is_watching:
            return scene.headline, Staged(scene.picture)
        buttons = tuple(StageButton(f"{offer.title} …", partial(self._take, offer, contract)) for offer in scene.offers)
        return scene.headline, Staged(scene.picture, buttons, *self._describe_sent(contract.address))

    def _list_sent(self, contract: Address) -> list[tuple[str, TransactionView]]:
        views = TransactionViews(self.app.world, self.app.run_shown.cursor_us, self.app.payments.node)
        found = ((sent.title, follow(views, sent.transaction)) for sent in self._sent if sent.contract == contract)
        return [(title, view) for title, view in found if view is not None]

    def _describe_sent(self, contract: Address) -> tuple[str, bool]:
        """Return what has become of the buttons' calls unless the picture shows it, and whether that is a warning."""
        sent = self._list_sent(contract)
        for title, view in reversed(sent):
            if view.is_waiting and view.in_network.block is None:
                why = explain_wait(self.app, view)
                return f"◌ “{title}” waits for a block. {why}", bool(why)
        for title, view in sent[-1:]:
            if judge(view) == "broken":
                return f"✖ “{title}” {describe_break(view)}.", True
            if view.block is not None and view.in_network.block is None:
                return f"◌ “{title}” is in a block of your node, but not on the main chain, which is drawn here.", True
        return "", False

    @work(exclusive=True, group="contracts-card")
    async def _take(self, offer: Offer, contract: Deployed) -> None:
        waiting = [title for title, view in self._list_sent(contract.address) if view.is_waiting]
        try:
            if offer.title in waiting and not offer.questions:
                raise ChainroomError(f"“{offer.title}” is already on its way into a block.")
            if offer.person is None:
                transaction = await self._act_as_user(offer, contract)
            else:
                transaction = await self._act_as_person(offer, offer.person, contract)
        except ChainroomError as error:
            self.app.report(error)
            return
        if transaction is not None:
            still_waiting = [sent for sent in self._sent if sent.contract != contract.address or sent.title in waiting]
            self._sent = (*still_waiting, _Sent(contract.address, offer.title, transaction))
            self.post_message(self.Changed())

    async def _act_as_user(self, offer: Offer, contract: Deployed) -> bytes | None:
        """Return the ID of the call, unless the user leaves."""

        def prepare(texts: Mapping[str, str]) -> tuple[Step, Draft]:
            step = offer.build_step(Answers(texts, build_cast(self.app)))
            return step, self._prepare(step, contract)

        async def review(step: Step, draft: Draft) -> bytes | None:
            is_sent = await review_and_send(self.app, draft, to_sentence(step.words))
            return self.app.payments.confirmed if is_sent else None

        if not offer.questions:
            return await review(*prepare({}))
        typed: dict[str, str] = {}
        heading = offer.title, offer.lead
        while isinstance(answer := await ask(self.app, heading, offer.questions, typed, act=prepare), tuple):
            if transaction := await review(*answer):
                return transaction
        return None

    def _prepare(self, step: Step, contract: Deployed) -> Draft:
        """Return the user's call. Raises ChainroomError if it would fail."""
        payments = self.app.payments
        session = payments.session
        account = self.app.wallets.take_account()
        if hindrance := payments.find_hindrance(account):
            raise ChainroomError(hindrance)
        if fund(self.app, account):
            raise ChainroomError("This account had no coins, so the faucet is sending some. Try again after a block.")
        action = build_action(step, {step.contract: contract.address})
        trial = try_action(
            simulation=session.simulation,
            node=payments.node,
            at_us=session.cursor_us,
            account=account,
            action=action,
            abi=contract.abi,
            library=get_library(),
        )
        if trial.problem:
            raise ChainroomError(f"It would fail: {trial.problem}.")
        return payments.prepare(account, action, gas_limit=trial.gas_limit)

    async def _act_as_person(self, offer: Offer, address: Address, contract: Deployed) -> bytes | None:
        payments = self.app.payments
        cast = build_cast(self.app)
        step = offer.build_step(Answers({}, cast))
        person = cast.people[address]

        def propose() -> Proposed:
            if build_cast(self.app).find_actor([address]) is None:
                raise ChainroomError("Simulated people don't act in a class.")
            plan = plan_for_person(payments.session, payments.node, person, step, contract.address)
            return Proposed(plan, f"{cast.name(address)}, a simulated person, who also pays the fee")

        review = PlanReview(f"Review: {offer.title}", propose(), propose, f"Sign as {cast.name(address)}")
        if not await self.app.push_screen_wait(review):
            return None
        signed = sign_for_person(person, propose().plan)  # the person's own payments keep using up nonces
        payments.submit(signed)
        return signed.id
