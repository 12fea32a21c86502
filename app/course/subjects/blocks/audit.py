"""A rewritten private chain, as an outsider sees it."""

from collections.abc import Iterator

from msgspec.structs import replace

from app.course.measurements import rewriting
from app.course.subjects.blocks._signed import add_anchors, build_wagons
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure, Wagon
from app.figures.model import COMMIT, Pick
from app.views.explorer.wagons import identify_wagon
from chain.errors import InvalidInput


class Subject(BaseSubject, frozen=True):
    """The headers of a hybrid network's newest six blocks, after all signers have erased a payment.

    The learner compares them with the public anchors, and picks the blocks in which the change may have begun.
    """

    erased: int
    """The height of the block whose first payment is gone. The figure doesn't show which it is."""
    pick: str
    """The input for several blocks. Its choices are their heights."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> BlocksFigure:
        world = moment.world
        anchors = rewriting.list_anchors(world, moment.probe.begin_us)
        if not anchors:
            sentence = "This figure needs a hybrid network with an anchor in its public chain."
            raise InvalidInput(
                "figure", "audit", "a hybrid network with an anchor in its public chain", sentence=sentence
            )
        branch = rewriting.list_newest(world, moment.probe.begin_us)
        signers = rewriting.list_accounts(world, range(world.node_count))
        copy = moment.remember("audited", lambda: rewriting.rewrite(world, branch, self.erased, signers))
        is_compared = moment.phase != "trying"
        wagons = add_anchors(build_wagons(world, branch, copy, {}), copy, anchors, is_compared=is_compared)
        field = moment.get_input(self.pick)
        picked = list_picked(moment, self.pick)
        picks = [
            Pick(
                id=identify_wagon(height),
                label=f"Suspect block {height}",
                sets={self.pick: " ".join(toggle(field, picked, height))},
                is_on=height in picked,
            )
            for height in field.choices
            if len(toggle(field, picked, height)) <= field.most
        ]
        sentence = "Every block is valid. An anchor is the hash that its block had at the time."
        if is_compared:
            exposing = rewriting.find_exposing_anchor(copy, anchors)
            sentence = f"Block {exposing} is the first to contradict its anchor." if exposing else "All anchors match."
        return BlocksFigure(
            sentence=sentence,
            controls=tuple(picks),
            focus=picks[0].id if picks and not picked else COMMIT,
            wagons=tuple(_close(wagon, is_picked=wagon.id in map(identify_wagon, picked)) for wagon in wagons),
        )


def _close(wagon: Wagon, *, is_picked: bool) -> Wagon:
    """Return a block without all that an outsider can't see."""
    closed = replace(wagon, content="private", is_struck=False, change="", tags=())
    return replace(closed, state="yours", change="suspect") if is_picked else closed
