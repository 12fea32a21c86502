"""Votes on two branches, among which the learner looks for evidence."""

from collections.abc import Iterator
from typing import Final

from app.course.measurements.stake import ListedVote, judge_votes, read_votes
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import find_focus
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import Pick, State
from chain.errors import InvalidInput

BRANCHES: Final = "AB"
PICKED: Final = "◆"


class Subject(BaseSubject, frozen=True):
    """Two branches whose blocks each hold a validator's vote. The learner picks two as evidence for slashing.

    The votes are the lesson's own, not those of the run. The measurement `evidence` judges them by the protocol's rule.

    Tags: after the commit, the banner `evidence` is `holds` if it convicts a validator, and otherwise `broken`.
    """

    votes: str
    """Signers and epochs on each branch, as in `n01:7 n02:8 / n02:7 n01:7`."""
    pick: str
    """An input for two choices, whose keys number the votes from 1."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> BlocksFigure:
        votes = {str(number): vote for number, vote in enumerate(read_votes(self.votes), 1)}
        field = moment.get_input(self.pick)
        if list(field.choices) != list(votes) or (field.least, field.most) != (2, 2):
            raise InvalidInput("pick", self.pick, f"an input for two of the choices 1 to {len(votes)}", is_key=True)
        picked = [votes[number] for number in list_picked(moment, self.pick)]
        picks = [*self._iter_picks(moment, votes)]
        banner = _build_banner(moment, picked)
        lanes = tuple(self._build_lane(moment, votes, branch, banner.state) for branch in range(len(BRANCHES)))
        sentence = (
            ", and ".join(map(_describe, picked))
            or "Each block holds a vote for its branch, with its signer and its epoch"
        )
        return BlocksFigure(
            sentence=f"{sentence}.",
            controls=tuple(picks),
            focus=find_focus(moment, self.pick, picks),
            lanes=lanes,
            columns=1 + max(lane.blocks[-1].column for lane in lanes),
            banner=banner,
        )

    def _iter_picks(self, moment: Moment, votes: dict[str, ListedVote]) -> Iterator[Pick]:
        """A third vote begins a new pair."""
        picked = list_picked(moment, self.pick)
        for number, vote in votes.items():
            toggled = toggle(moment.get_input(self.pick), picked, number)
            sets = {self.pick: " ".join(toggled) if len(toggled) <= 2 else number}
            yield Pick(id=f"{self.pick}-{number}", label=_describe(vote), sets=sets, is_on=number in picked)

    def _build_lane(self, moment: Moment, votes: dict[str, ListedVote], branch: int, verdict: State) -> Lane:
        picked = list_picked(moment, self.pick)
        blocks = [] if branch else [Block("fork", "fork", "plain", 0)]
        own = [number for number, vote in votes.items() if vote.branch == branch]
        for column, number in enumerate(own, 1):
            vote = votes[number]
            state: State = "holds" if verdict == "holds" else "yours"
            state, mark = (state, PICKED) if number in picked else ("plain", "")
            blocks.append(Block(f"{self.pick}-{number}", vote.signer, state, column, mark, note=f"ep. {vote.epoch}"))
        return Lane(f"branch-{branch}", f"Branch {BRANCHES[branch]}", "plain", tuple(blocks))


def _build_banner(moment: Moment, picked: list[ListedVote]) -> Banner:
    """Return the verdict, which would give the answer away before the commit."""
    if moment.phase == "trying" or len(picked) < 2:
        return Banner("evidence", "Your evidence", "pending", f"{len(picked)} of 2 votes")
    if judge_votes(*picked) == "slashable":
        return Banner("evidence", "Your evidence", "holds", f"convicts {picked[0].signer}")
    return Banner("evidence", "Your evidence", "broken", "proves no offence")


def _describe(vote: ListedVote) -> str:
    return f"{vote.signer} voted for {BRANCHES[vote.branch]} in epoch {vote.epoch}"
