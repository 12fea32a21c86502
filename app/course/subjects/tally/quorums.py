"""Liars who vote with two groups, counted on paper."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from app.base.formatting import plural
from app.course.measurements.weights import divide_honest, read_weights
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, build_slider, find_focus
from app.course.subjects.tally.validators import SIDES
from app.figures.model import State
from app.figures.tally import Column, Gauge, Line, Member, Segment, TallyFigure

BLOCKS: Final = ("A", "B")


class Subject(BaseSubject, frozen=True):
    """Liars divide the honest members into two groups, show each its own block, and vote for both blocks.

    The learner picks the liars, or drags the quorum. The votes are the lesson's own, not those of the run.

    Tags: each column has `group` and its `votes=`. The caption has the number of blocks that are `final=`.
    The gauge of the votes without the liars is `silence`.
    """

    votes: str
    """Those of n00, n01 and so on, such as `27 25 17`."""
    quorum: str
    """The votes that make a block final, as an expression."""
    pick: str = ""
    """The input whose choices are the members who can lie, by their keys."""
    liars: str = ""
    """Members who lie anyway, such as `n00 n01`."""
    drag: str = ""
    """The input for the quorum. With it, a gauge shows whether the honest votes reach it alone."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        votes = read_weights(self.votes)
        total = sum(votes.values())
        quorum = int(moment.measure(self.quorum))
        liars = [*self.liars.split(), *list_picked(moment, self.pick)]
        groups = divide_honest(votes, liars) if moment.shows_outcome else ([], [])
        sums = [sum(votes[name] for name in (*liars, *group)) for group in groups]
        finals = sum(amount >= quorum for amount in sums)
        is_split = finals == len(BLOCKS)
        final_state: State = "broken" if is_split and self.drag else "holds"
        columns = []
        for side, block, group, amount in zip(SIDES, BLOCKS, groups, sums, strict=True):
            state: State = "plain" if amount < quorum else final_state
            note = f"{amount}: {'final' if amount >= quorum else 'too few'}"
            segments = tuple(_iter_segments(side, votes, liars, group))
            tags = ("group", f"votes={amount}")
            columns.append(Column(side, f"Votes for block {block}", state, note, segments, side=side, tags=tags))
        offered = moment.get_input(self.pick).choices if self.pick else {}
        members = [self._build_member(name, votes[name], is_liar=name in liars) for name in offered]
        labels = {name: f"{name}, {plural(votes[name], 'vote')}" for name in offered}
        controls = [*build_picks(moment, self.pick, labels)] if self.pick else []
        lying = sum(votes[name] for name in liars)
        outcome = ("Neither block is final.", "Only one block is final.", "Both blocks are final: a split.")[finals]
        if self.drag:
            if_silent = "goes on" if total - lying >= quorum else "stops"
            if_lying = "splits" if is_split else "doesn't split"
            outcome = f"If they vote twice, the chain {if_lying}. If they stay silent, it {if_silent}."
        sliders = [build_slider(moment, self.drag)] if self.drag else []
        silence = [_build_silence(total - lying, total, quorum)] if self.drag and moment.shows_outcome else []
        all_controls = (*controls, *(drag for _, drag in sliders))
        return TallyFigure(
            sentence=f"Liars hold {lying} of the {total} votes. {outcome if moment.shows_outcome else ''}".strip(),
            tags=(f"final={finals}",) if moment.shows_outcome else (),
            controls=all_controls,
            focus=find_focus(moment, self.pick, all_controls),
            columns=tuple(columns),
            line=Line(min(1, quorum / total), str(quorum), "needed"),
            members=tuple(members),
            gauges=(*silence, *(gauge for gauge, _ in sliders)),
        )

    def _build_member(self, name: str, votes: int, *, is_liar: bool) -> Member:
        state: State = "broken" if is_liar else "plain"
        unit = "vote" if votes == 1 else "votes"
        return Member(f"{self.pick}-{name}", name, state, amount=votes, unit=unit, note="liar" if is_liar else "honest")


def _iter_segments(
    side: str, votes: Mapping[str, int], liars: Sequence[str], group: Sequence[str]
) -> Iterator[Segment]:
    total = sum(votes.values())
    for name in (*liars, *group):
        amount = "" if total == len(votes) else str(votes[name])
        yield Segment(f"{side}-{name}", name, "broken" if name in liars else "plain", votes[name] / total, amount)


def _build_silence(honest: int, total: int, quorum: int) -> Gauge:
    goes_on = honest >= quorum
    text = f"{honest}: {'enough' if goes_on else 'stuck'}"
    state: State = "holds" if goes_on else "broken"
    return Gauge("silence", "Without liars", state, honest / total, text, needed=quorum / total)
