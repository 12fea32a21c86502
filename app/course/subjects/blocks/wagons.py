"""Blocks close up, with contents that a lesson makes up."""

from typing import Annotated

from msgspec import Meta, Struct

from app.course.playgrounds.playground import hash_text
from app.course.subjects.comparing import Comparison
from app.course.subjects.subject import Moment
from app.figures.blocks import BlocksFigure, Wagon
from app.views.explorer.wagons import abbreviate


class Contents(Struct, frozen=True, forbid_unknown_fields=True):
    """What a block shows."""

    content: Annotated[str, Meta(max_length=40)]
    note: Annotated[str, Meta(max_length=20)] = ""


class Subject(Comparison, frozen=True, kw_only=True):
    """A chain of up to six blocks, of which the learner picks some. Their names are their heights, from 1.

    It needs nothing from the run. Each block's hash is made from its content and its parent's hash.
    """

    blocks: Annotated[tuple[Contents, ...], Meta(min_length=2, max_length=6)]
    """Each has a `content` of a few words, and perhaps a `note` of up to ten letters."""

    def build(self, moment: Moment) -> BlocksFigure:
        wagons = []
        labels = {}
        parent = hash_text("genesis")
        for height, block in enumerate(self.blocks, 1):
            name = str(height)
            own = hash_text(f"{parent.hex()} {block.content}")
            wagon = Wagon(
                self.identify(name),
                name,
                self.find_state(moment, name),
                parent=abbreviate(parent),
                hash=abbreviate(own),
                original="",
                is_coupled=True,
                content=f"◆ {block.content}" if self.is_picked(moment, name) else block.content,
                verdict=block.note,
            )
            wagons.append(wagon)
            labels[name] = ", ".join(filter(None, (f"Block {name}", block.content, block.note)))
            parent = own
        picks = self.list_picks(moment, labels)
        return BlocksFigure(
            sentence=self.describe(moment),
            controls=tuple(picks),
            focus=picks[0].id if picks else "",
            wagons=tuple(wagons),
        )
