"""A real and a forged history, and the block that a newcomer trusts."""

from collections.abc import Iterator, Mapping
from typing import Annotated, Final

from msgspec import Meta

from app.base.glyphs import RIVAL
from app.course.measurements.old_keys import list_checkpoint_ages
from app.course.probe import Probe
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import COMMIT, Drag, State
from app.figures.ruler import Ruler
from chain.errors import InvalidInput

TRUSTED: Final = "◆"
MIN_FORGED: Final = 2
"""A single block off the chain is only a proposal."""


class Subject(BaseSubject, frozen=True):
    """The beginning of the real history, and a forged one. The learner can drag a newcomer's checkpoint along it.

    The step's action is like `long-range n00 n01 after=1s newcomer=9 checkpoint={age}s`.
    """

    newcomer: str
    """The node that has to choose between them."""
    drag: str = ""
    """The input for the checkpoint's age in seconds. Its scale stops once at each block."""
    last: Annotated[int, Meta(ge=1, le=100)] = 10
    """The greatest height that is shown."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> BlocksFigure:
        forged = _find_forged_heights(moment.probe)
        heights = range(1 + min(self.last, moment.start.head.height))
        banner = self._build_banner(moment, forged)
        if not self.drag:
            parting = f"The forgery begins at block {forged.start}." if forged else "There is only one history."
            return BlocksFigure(
                sentence=f"{parting} {self.newcomer} {banner.note}.",
                focus=COMMIT,
                lanes=tuple(_iter_lanes(moment, heights, forged, None)),
                columns=len(heights),
                banner=banner,
            )
        ages = moment.remember("checkpoint ages", lambda: list_checkpoint_ages(moment.start))
        if not (forged and len(heights) > 1 and ages.keys() >= set(heights)):
            raise InvalidInput(
                "drag", self.drag, "a young chain for which a second history has been forged", is_key=True
            )
        drag = self._build_drag(moment, heights, ages)
        sentence = f"{self.newcomer} trusts {drag.text}."
        if moment.shows_outcome:
            sentence += f" The forged history {'contains' if drag.value < forged.start else 'lacks'} it."
        return BlocksFigure(
            sentence=sentence,
            controls=(drag,),
            focus=drag.id,
            lanes=tuple(_iter_lanes(moment, heights, forged, drag.value)),
            columns=len(heights),
            banner=banner,
            ruler=Ruler(drag.id, drag.label, "yours", drag.text, position=drag.value, stops=len(heights)),
        )

    def _build_drag(self, moment: Moment, heights: range, ages: Mapping[int, int]) -> Drag:
        entered = moment.read_number(self.drag, ages[0])
        trusted = min(heights, key=lambda height: abs(ages[height] - entered))
        return Drag(
            id=self.drag,
            label=moment.get_input(self.drag).label,
            key=self.drag,
            value=trusted,
            least=0,
            most=heights[-1],
            text=f"block {trusted}",
            stops=tuple(str(ages[height]) for height in heights),
        )

    def _build_banner(self, moment: Moment, forged: range) -> Banner:
        label = f"The newcomer {self.newcomer}"
        if moment.measure(f"is_off_chain('{self.newcomer}')"):
            return Banner("newcomer", label, "broken", "follows the forgery")
        if moment.measure(f"height_at('{self.newcomer}')") >= max(1, forged.start):
            return Banner("newcomer", label, "holds", "follows the real history")
        return Banner("newcomer", label, "pending", "has no history yet")


def _find_forged_heights(probe: Probe) -> range:
    """Return the heights of the longest branch off the canonical chain; none if there is no forgery."""
    tree = probe.world.tree
    head = probe.head
    published = (record for record in tree.records if record.published_us <= probe.at_us)
    branches = (range(tree.get_fork_point(record, head).height + 1, record.height + 1) for record in published)
    return max((heights for heights in branches if len(heights) >= MIN_FORGED), key=len, default=range(0))


def _iter_lanes(moment: Moment, heights: range, forged: range, trusted: int | None) -> Iterator[Lane]:
    real_blocks = (
        Block(f"real-{height}", str(height), "yours", height, TRUSTED)
        if height == trusted
        else Block(f"real-{height}", str(height), "plain", height)
        for height in heights
    )
    yield Lane("real", "The real history", "plain", tuple(real_blocks), f"up to block {moment.probe.head.height}")
    if not forged:
        return
    state: State = "broken"
    note = f"up to block {forged[-1]}"
    if trusted is not None and moment.shows_outcome:
        state = "broken" if trusted < forged.start else "pending"
        note = f"contains {TRUSTED}" if trusted < forged.start else f"lacks {TRUSTED}"
    forged_blocks = (
        Block(f"forged-{height}", f"{height}{RIVAL}", state, height) for height in heights if height in forged
    )
    yield Lane("forged", "The forged history", state, tuple(forged_blocks), note)
