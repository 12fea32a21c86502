"""What one node has seen of a network with a hidden fault."""

from collections.abc import Iterator, Mapping, Sequence
from string import ascii_uppercase
from typing import Annotated

from msgspec import Meta

from app.base.formatting import plural
from app.course.measurements.diagnoses import get_mystery, read_fault_log
from app.course.playgrounds.mysteries import LogEntry
from app.course.subjects.planning import find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure, Card
from app.figures.model import COMMIT, Caption, Part, Pick, State
from chain.errors import InvalidInput

_Reading = tuple[Sequence[LogEntry], Mapping[LogEntry, State], Caption]
"""A log, the states of its entries that aren't plain, and the caption about it."""


class Subject(BaseSubject, frozen=True):
    """The last twenty blocks that reached one node of another network. The learner picks a block, and then a cause.

    The measurements on diagnoses judge the same logs.

    Tags: the caption of a solved case has the number of `clues=`, if there are any. That of a comparison has the number
    of `differing=` entries.
    """

    cause: str
    """The input whose choices are the buttons below the log."""
    case: Annotated[int, Meta(ge=1, le=2)] = 1
    """Which of the learner's two cases to show."""
    block: str = ""
    """The input for the height of the picked block. It is 0 while none is."""
    fault: str = ""
    """Instead of a case, a fault of `same_log`. After the commit, the picked cause's log is compared with its log."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.block, self.cause))

    def build(self, moment: Moment) -> BlocksFigure:
        field = moment.get_input(self.cause)
        if not field.choices or field.takes_several:
            raise InvalidInput("cause", self.cause, "an input for one of some choices")
        entry = find_entry(moment, field)
        log, states, caption = self._compare(moment, entry) if self.fault else self._examine(moment)
        cards = _list_cards(log, states)
        picks = [self._build_pick(*shown) for shown in zip(log, cards, strict=True)] if self.block else []
        causes = [
            Pick(id=f"cause-{key}", label=label, sets={self.cause: key}, is_on=key == entry)
            for key, label in field.labels.items()
        ]
        focus = COMMIT if entry and moment.phase != "refused" else causes[0].id
        if picks and not entry and not any(pick.is_on for pick in picks):
            focus = picks[0].id
        return BlocksFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(*picks, *causes),
            focus=focus,
            cards=tuple(cards),
            causes=tuple(Part(cause.id, cause.label, "yours" if cause.is_on else "plain") for cause in causes),
        )

    def _build_pick(self, seen: LogEntry, card: Card) -> Pick:
        sets = {self.block: str(seen.height)}
        return Pick(id=card.id, label=_describe(seen), sets=sets, is_on=card.state == "yours")

    def _examine(self, moment: Moment) -> _Reading:
        """Return the log of the learner's case, with the picked height or, once it is solved, with the clues."""
        mystery = get_mystery(moment.probe, self.case)
        log = mystery.log
        if moment.phase == "done":
            clues = {*mystery.clues}
            states: dict[LogEntry, State] = {seen: "broken" for seen in log if seen.height in clues}
            if not clues:
                return log, states, Caption("No height appears twice, and no block leaves out all waiting payments.")
            sentence = f"The fault shows at {plural(len(clues), 'height')} of this log."
            return log, states, Caption(sentence, (f"clues={len(clues)}",))
        height = moment.read_number(self.block)
        picked = [seen for seen in log if seen.height == height]
        states = dict.fromkeys(picked, "yours")
        if len(picked) > 1:
            return log, states, Caption(f"{len(picked)} blocks have the height {height}.")
        sentence = f"{_describe(picked[0])}." if picked else "These blocks reached the node, in this order."
        return log, states, Caption(sentence)

    def _compare(self, moment: Moment, entry: str) -> _Reading:
        """Return the log of the lesson's fault or, after the commit, how the picked cause's log differs from it."""
        log = moment.remember(self.fault, lambda: read_fault_log(moment.probe, self.fault))
        if moment.phase == "trying" or not entry:
            return log, {}, Caption(f"The node's log with the fault “{self.fault}”.")
        cause = moment.get_input(self.cause).read(entry)
        other = moment.remember(cause, lambda: read_fault_log(moment.probe, cause))
        states: dict[LogEntry, State] = {seen: "holds" if seen in log else "broken" for seen in other}
        differing = sum(seen not in log for seen in other)
        sentence = f"The log with your fault: {differing or 'none'} of its {len(other)} entries would be different."
        return other, states, Caption(sentence, (f"differing={differing}",))


def _list_cards(log: Sequence[LogEntry], states: Mapping[LogEntry, State]) -> list[Card]:
    return [
        Card(
            f"entry-{index}",
            str(entry.height),
            states.get(entry, "plain"),
            miner=entry.miner,
            camp=ascii_uppercase.index(entry.miner),
            is_stale=entry.is_stale,
            gap_s=entry.gap_s,
            included=entry.included,
            waiting=entry.waiting,
        )
        for index, entry in enumerate(log)
    ]


def _describe(seen: LogEntry) -> str:
    block = f"{'Stale block' if seen.is_stale else 'Block'} {seen.height} by {seen.miner}"
    return f"{block} came after {seen.gap_s} s, with {plural(seen.included, 'payment')}; {seen.waiting} had waited"
