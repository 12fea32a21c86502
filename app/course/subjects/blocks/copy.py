"""The learner's own copy of the chain, to tamper with."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.subjects.planning import find_entry, list_entries
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure, Wagon
from app.figures.model import COMMIT, Caption, Part, Pick
from app.run.address_holders import Holders
from app.views.explorer.wagons import (
    abbreviate,
    build_copied_wagon,
    build_edited_copy,
    build_wagon,
    describe_break,
    identify_wagon,
    list_refused,
)
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.actions import Transfer
from chain.ledger.block import Block, compute_transactions_root

MAX_WAGONS: Final = 7
EDITS: Final = ("amount", "recipient", "remove")
MINE: Final = "mine"
UNDO: Final = "undo"


class Subject(BaseSubject, frozen=True):
    """The newest seven blocks close up, each with its first payment. The learner edits one, and mines blocks again.

    The measurements `tampered_blocks` and `tampered_rule` judge the same copy.

    Tags: a block is `broken` if nodes refuse it, and has the `payer=`, `payee=` and `amount=` of its payment. The
    caption has the height `first-refused=`, and the `rule=` that this block breaks.
    """

    block: Annotated[int, Meta(ge=1)] | str
    """The height of the block to edit, or the input for picking it."""
    edit: str = ""
    """The input with some of the choices `amount`, `recipient` and `remove`. Without it, the amount is lowered."""
    mined: str = ""
    """The input that counts the blocks that were mined again. Without it, none can be."""
    budget: Annotated[int, Meta(ge=0)] = 0
    """Instead of those two inputs: the payment is removed, and up to so many blocks are mined again."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (key for key in (self.block, self.edit, self.mined) if key and isinstance(key, str))

    def build(self, moment: Moment) -> BlocksFigure:
        branch = moment.remember("branch", lambda: _list_branch(moment))
        height = self._read_height(moment, branch)
        edit = self._read_edit(moment) if height else ""
        mined = max(0, moment.read_number(self.mined)) if edit else 0
        done = (edit, mined)
        if self.budget and height:
            done = ("remove", self.budget) if moment.shows_outcome else ("", 0)
        wagons, caption = moment.remember(("wagons", height, done), lambda: _tamper(moment, branch, height, *done))
        if self.budget and not moment.shows_outcome:
            chosen = identify_wagon(height)
            wagons = tuple(
                replace(wagon, state="yours", verdict="to erase") if wagon.id == chosen else wagon for wagon in wagons
            )
            caption = Caption(f"Your copy is still untouched. You can mine {plural(self.budget, 'block')} again.")
        elif not moment.shows_outcome:
            wagons = tuple(replace(wagon, state="plain", verdict="not checked yet") for wagon in wagons)
            caption = Caption("The other nodes have not checked your copy yet.")
        worked_on, tools = self._list_tools(moment, branch, height, edit, mined)
        buttons = tuple(Part(tool.id, label, "yours") for label, tool in tools.items())
        worked_id = identify_wagon(worked_on)
        wagons = tuple(replace(wagon, tools=buttons, change="") if wagon.id == worked_id else wagon for wagon in wagons)
        # A block with buttons can't be a button itself.
        picks = (pick for pick in self._list_picks(moment, branch, height) if pick.id != worked_id)
        controls = (*tools.values(), *picks, *self._list_undo(moment, edit, mined))
        focus = controls[0].id if controls and (tools or not edit) else COMMIT
        if moment.phase == "refused" and not tools and any(control.id == UNDO for control in controls):
            focus = UNDO
        return BlocksFigure(sentence=caption.sentence, tags=caption.tags, controls=controls, focus=focus, wagons=wagons)

    def _read_height(self, moment: Moment, branch: list[BlockRecord]) -> int:
        """Return the height of the block to edit; 0 until one is picked."""
        if isinstance(self.block, int):
            height = str(self.block)
        elif entry := find_entry(moment, moment.get_input(self.block)):
            height = moment.get_input(self.block).read(entry)
        else:
            return 0
        heights = [str(record.height) for record in branch if _has_payment(record)]
        if height not in heights:
            raise InvalidInput("block", height, f"one of the newest that begin with a payment: {', '.join(heights)}")
        return int(height)

    def _read_edit(self, moment: Moment) -> str:
        if not self.edit:
            return "amount"
        field = moment.get_input(self.edit)
        if field.takes_several or not field.choices or not {*field.meanings.values()} <= {*EDITS}:
            raise InvalidInput("edit", self.edit, f"an input for one of the choices {', '.join(EDITS)}", is_key=True)
        return field.meanings.get(find_entry(moment, field), "")

    def _list_picks(self, moment: Moment, branch: list[BlockRecord], picked: int) -> Iterator[Pick]:
        if isinstance(self.block, int):
            return
        field = moment.get_input(self.block)
        entries = {field.read(entry): entry for entry in list_entries(field)}
        afresh = {self.mined: "0"} if self.mined else {}
        for height in (record.height for record in branch if _has_payment(record) and str(record.height) in entries):
            sets = afresh | {self.block: entries[str(height)]}
            yield Pick(id=identify_wagon(height), label=f"Edit block {height}", sets=sets, is_on=height == picked)

    def _list_tools(
        self, moment: Moment, branch: list[BlockRecord], height: int, edit: str, mined: int
    ) -> tuple[int, dict[str, Pick]]:
        """Return the height of the block that is next to be worked on, and the controls for that by their labels."""
        if height and not edit:
            labels = moment.get_input(self.edit).labels
            return height, {
                label: Pick(id=f"edit-{key}", label=f"{label}: the payment in block {height}", sets={self.edit: key})
                for key, label in labels.items()
            }
        following = height + mined
        if not (edit and self.mined) or following > branch[-1].height or mined >= moment.get_input(self.mined).max:
            return 0, {}
        mine = Pick(id=MINE, label=f"Mine block {following} again", sets={self.mined: str(mined + 1)})
        return following, {"Mine again": mine}

    def _list_undo(self, moment: Moment, edit: str, mined: int) -> Iterator[Pick]:
        start = {key: entry for key, entry in ((self.edit, ""), (self.mined, "0")) if key}
        if mined and moment.phase == "refused":
            yield Pick(id=UNDO, label="Start again", sets=start, is_in_bar=True)
        elif mined:
            yield Pick(id=UNDO, label="Undo", sets={self.mined: str(mined - 1)}, is_in_bar=True)
        elif edit and self.edit:
            yield Pick(id=UNDO, label="Undo", sets=start, is_in_bar=True)


def _list_branch(moment: Moment) -> list[BlockRecord]:
    """Return the newest blocks after genesis, lowest first."""
    head = moment.probe.head
    if not head.height:
        sentence = "The chain has no block to edit yet."
        raise InvalidInput("chain", "empty", "one with a block to edit", sentence=sentence)
    heights = range(1, head.height + 1)[-MAX_WAGONS:]
    return [head.get_ancestor(height) for height in heights]


def _has_payment(record: BlockRecord) -> bool:
    return any(isinstance(signed.transaction.action, Transfer) for signed in record.block.transactions[:1])


def _tamper(
    moment: Moment, branch: list[BlockRecord], height: int, edit: str, mined: int
) -> tuple[tuple[Wagon, ...], Caption]:
    """Return the wagons after an edit, and the sentence about them."""
    holders = Holders(moment.world)
    untouched = [build_wagon(record, holders) for record in branch if not edit or record.height < height]
    if height and not edit:
        return tuple(untouched), Caption(
            f"Your copy is still untouched. What happens to the payment in block {height}?"
        )
    if not edit:
        return tuple(untouched), Caption("Each block names the hash of the one before it, and nodes accept them all.")
    copy = build_edited_copy(moment.world, branch[len(untouched) :], edit, mined)
    copied = [build_copied_wagon(copy, position, holders) for position in range(len(copy.blocks))]
    wagons = (*untouched, *copied)
    refused = list_refused(copy)
    if not refused:
        return wagons, Caption(f"All links hold again, after mining {plural(len(copy.mined), 'block')}.")
    first = refused[0]
    rule = copy.get_opinion(first).rule
    sentence = describe_break(copy, first) if copy.mined else _describe_edit(copy.blocks[first])
    return wagons, Caption(sentence, (f"first-refused={height + first}", f"rule={rule}"))


def _describe_edit(block: Block) -> str:
    actual = abbreviate(compute_transactions_root(block.transactions))
    stated = abbreviate(block.header.transactions_root)
    return f"Block {block.header.height}'s payments now hash to {actual}, but its header still says {stated}."
