"""One of the ten requests that the seed draws."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet._holdings import find_named, get_holdings
from app.course.subjects.wallet._review import REJECT, SIGN, build_review, get_action
from app.figures.model import Pick
from app.figures.wallet import Message, WalletFigure
from app.run.actions.accounts import LEARNER
from app.run.actions.signing_requests import get_request

ROWS: Final = 3


class Subject(BaseSubject, frozen=True):
    """What the learner wants, and the sheet of a request that may or may not do it: `sign request 3` in an action."""

    number: Annotated[int, Meta(ge=1)]
    """Which of the ten requests it is. Their contracts are those that `sign-or-reject` deploys."""
    input: str = "reply"
    """An input with the choices `Sign` and `Reject`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.input

    def build(self, moment: Moment) -> WalletFigure:
        request = get_request(moment.world.setup.seed, self.number)
        holdings = get_holdings(moment, LEARNER, {})
        figure = WalletFigure(
            sentence=holdings.describe(),
            has_button=False,
            title="Your wallet",
            assets=holdings.assets,
            message=Message("aim", "What you want", "yours", request.aim),
        )
        reject = self._build_answer(moment, REJECT, choice="Reject", label="Reject")
        if not (moment.is_open or reject.sets.items() <= moment.entries.items()):
            return replace(
                figure,
                sentence="Whoever you approved can send your GOLD anywhere." if request.theft else figure.sentence,
                heading="History",
                rows=tuple(listed.row for listed in holdings.history[:ROWS]),
            )
        known = {request.source: find_named(moment, request.account)} if request.account else {}
        actions = [get_action(moment, request.action)]
        review = moment.remember(("request", self.number), partial(build_review, holdings, actions, known))
        if not moment.is_open:  # the sheet stays, since the verdict is about it
            rejected = replace(review, title="If you had signed", balance="")
            return replace(figure, sentence="Nothing was signed, so nothing has left the wallet.", review=rejected)
        return replace(
            figure,
            sentence="Your wallet has tried the request out. It can't know what you want.",
            controls=(reject, self._build_answer(moment, SIGN, choice="Sign", label="Sign")),
            focus=REJECT,
            review=review,
        )

    def _build_answer(self, moment: Moment, control_id: str, *, choice: str, label: str) -> Pick:
        """Return a button of the sheet. ``choice`` is what lessons call the answer, whatever the button says."""
        entry = moment.get_input(self.input).parse(choice)
        return Pick(id=control_id, label=label, sets={self.input: entry}, is_in_bar=True, commits=True)
