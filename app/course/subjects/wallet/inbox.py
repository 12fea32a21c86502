"""A wallet that receives some messages, of which the learner answers or ignores each."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.planning import find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet._holdings import get_holdings
from app.course.subjects.wallet.account import Letter, build_message
from app.figures.model import COMMIT, Part, Pick
from app.figures.wallet import Row, WalletFigure
from app.run.actions.accounts import LEARNER

MAX_MESSAGES: Final = 4


class Subject(BaseSubject, frozen=True):
    """One message after another, each with its replies. Then all replies are listed, and each can still be changed."""

    messages: Annotated[dict[str, Letter], Meta(min_length=1, max_length=MAX_MESSAGES)]
    """By the keys of the inputs whose choices are the replies. They come in the order of their senders' names."""

    def iter_inputs(self) -> Iterator[str]:
        yield from self.messages

    def build(self, moment: Moment) -> WalletFigure:
        holdings = get_holdings(moment, LEARNER, {})
        keys = sorted(self.messages, key=lambda key: self.messages[key].sender)
        replies = {key: find_entry(moment, moment.get_input(key)) if moment.entries.get(key) else "" for key in keys}
        wallet = WalletFigure(sentence=holdings.describe(), title="Your wallet", assets=holdings.assets)
        unanswered = next((key for key in keys if not replies[key]), None)
        if unanswered is None:
            return self._list_replies(moment, wallet, replies)
        labels = moment.get_input(unanswered).labels
        parts = {choice: Part(f"reply {unanswered} {choice}", label, "plain") for choice, label in labels.items()}
        picks = [Pick(id=part.id, label=part.label, sets={unanswered: choice}) for choice, part in parts.items()]
        return replace(
            wallet,
            sentence=f"This is message {keys.index(unanswered) + 1} of {len(keys)}. Nothing is sent until the end.",
            controls=tuple(picks),
            focus=picks[0].id,
            has_button=False,
            message=build_message(moment, holdings, self.messages[unanswered]),
            replies=tuple(parts.values()),
        )

    def _list_replies(self, moment: Moment, wallet: WalletFigure, replies: dict[str, str]) -> WalletFigure:
        verb = "Change" if moment.is_open else ""
        rows: list[Row] = []
        picks: list[Pick] = []
        for key, reply in replies.items():
            sender = self.messages[key].sender
            note = moment.get_input(key).labels[reply]
            rows.append(Row(f"message {key}", "", "plain", sender, is_named=True, note=note, verb=verb))
            picks.append(Pick(id=rows[-1].id, label=f"{sender}: {note}. Change", sets={key: ""}))
        return replace(
            wallet,
            sentence="You can still change each reply." if moment.is_open else wallet.sentence,
            controls=tuple(picks),
            focus=COMMIT,
            heading="Your replies",
            rows=tuple(rows),
        )
