"""A private chain, rewritten by those who hold its keys."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.base.formatting import plural
from app.course.measurements import rewriting
from app.course.subjects.blocks._signed import add_anchors, build_wagons
from app.course.subjects.picking import NodeInput
from app.course.subjects.planning import find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure
from app.figures.model import COMMIT, Caption, Part, Pick
from app.views.explorer.wagons import YOU, identify_wagon
from chain.consensus.block_tree import BlockRecord
from chain.simulation.tampering import StoredCopy
from chain.units import Address

SIGN: Final = "sign"


class Subject(BaseSubject, frozen=True):
    """The newest six blocks under Clique. The learner erases a payment, and signs blocks again with some keys.

    The measurements `unsigned_blocks` and `exposing_anchor` judge the same copy.

    Tags: a block has the `payer=`, `payee=` and `amount=` of its payment, and a member who keeps its key has `refuses=`
    with its name. The caption has `all-valid`, or the height `unsigned=` that is next; once the anchors are compared,
    `exposed` or `anchors-match`.
    """

    keys: str
    """The nodes whose keys the learner has, such as `n00-n04`."""
    block: str = ""
    """The input for picking the block whose first payment is erased. Its choices are heights."""
    erased: int = 0
    """Without that input, the block's height."""
    signed: str = ""
    """The input that counts the blocks that were signed again, one by one. Without it, the keys sign all they may."""
    members: str = ""
    """The input for further nodes that lend their keys. Its labels name them, in up to five letters."""
    refuses: str = ""
    """A node that keeps its key to itself, even if it is picked."""
    anchors: bool = False
    """Whether to show the anchors of a hybrid network. They are compared after the commit, or in play at once."""
    names: dict[str, str] = {}
    """What to call some people in the payments, such as `{ Omar = "Mill" }`."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.block, self.signed, self.members))

    def build(self, moment: Moment) -> BlocksFigure:
        branch = rewriting.list_newest(moment.world, moment.probe.begin_us)
        height = self._read_height(moment)
        nodes = self._list_signing(moment)
        most = max(0, moment.read_number(self.signed)) if self.signed else len(branch)
        signers = rewriting.list_accounts(moment.world, nodes)
        key = ("rewritten", height, nodes, most)
        copy = None
        if height:
            copy = moment.remember(key, lambda: rewriting.rewrite(moment.world, branch, height, signers, most))
        wagons = build_wagons(moment.world, branch, copy, self._name_keys(moment), self.names)
        caption = self._describe(moment, copy, len(signers))
        if self.anchors:
            anchors = rewriting.list_anchors(moment.world, moment.probe.begin_us)
            is_compared = moment.phase != "trying" or moment.step.practice
            wagons = add_anchors(wagons, copy, anchors, is_compared=is_compared)
            if copy and is_compared:
                caption = _describe_anchors(rewriting.find_exposing_anchor(copy, anchors))
        if not moment.shows_outcome:
            wagons = [replace(wagon, state="plain", verdict="not checked", change="") for wagon in wagons]
            caption = Caption("Nobody has checked your copy yet.")
        figure = BlocksFigure(sentence=caption.sentence, tags=caption.tags, wagons=tuple(wagons))
        return self._add_controls(moment, figure, branch, copy)

    def _read_height(self, moment: Moment) -> int:
        """Return the height of the block to edit; 0 until one is picked."""
        if not self.block:
            return self.erased
        entry = find_entry(moment, moment.get_input(self.block))
        return int(entry) if entry.isdecimal() else 0

    def _list_signing(self, moment: Moment) -> frozenset[int]:
        asked = NodeInput(moment, self.members).picked if self.members else []
        return frozenset({*moment.probe.read_nodes(self.keys), *asked} - {*moment.probe.read_nodes(self.refuses)})

    def _name_members(self, moment: Moment) -> dict[int, str]:
        if not self.members:
            return {}
        members = NodeInput(moment, self.members)
        return {node: members.input.labels.get(key, key) for node, key in members.keys.items()}

    def _name_keys(self, moment: Moment) -> dict[Address, str]:
        names = dict.fromkeys(map(int, moment.probe.read_nodes(self.keys)), YOU) | self._name_members(moment)
        return {
            account: name for node, name in names.items() for account in rewriting.list_accounts(moment.world, [node])
        }

    def _describe(self, moment: Moment, copy: StoredCopy | None, keys: int) -> Caption:
        if copy is None and self.anchors:
            return Caption("Nobody here can change the public chain, which holds the anchors.")
        if copy is None:
            return Caption("No block is mined here: each is signed with a key. Anyone can check those signatures.")
        signed = len(copy.mined)
        refused = [position for position in range(len(copy.blocks)) if copy.get_opinion(position).rule]
        if not refused:
            sentence = f"The payment is gone, and every block is valid. That took {plural(signed, 'signature')}."
            return Caption(sentence, ("all-valid",))
        height = copy.records[refused[0]].height
        if refused[0] < signed:
            return Caption(f"Block {height} is signed again, but its payment depends on the one that you erased.")
        if self.signed and signed == moment.read_number(self.signed):
            return Caption(f"The payment is erased. Now block {height} needs a new signature.", (f"unsigned={height}",))
        turn = copy.records[0].state.snapshot.signer_limit
        return Caption(f"With {plural(keys, 'key')}, you are stuck at block {height}. It takes {turn} to keep signing.")

    def _add_controls(
        self, moment: Moment, figure: BlocksFigure, branch: list[BlockRecord], copy: StoredCopy | None
    ) -> BlocksFigure:
        controls = [*self._list_block_picks(moment, branch)]
        focus = controls[0].id if controls and not copy else COMMIT
        wagons = figure.wagons
        if copy and self.signed and len(copy.mined) < min(len(copy.blocks), moment.get_input(self.signed).max):
            height = copy.records[len(copy.mined)].height
            tools = (Part(SIGN, "Sign again", "yours"),)
            worked_id = identify_wagon(height)
            wagons = tuple(replace(wagon, tools=tools) if wagon.id == worked_id else wagon for wagon in wagons)
            sign = Pick(id=SIGN, label=f"Sign block {height} again", sets={self.signed: str(len(copy.mined) + 1)})
            # A block with a button can't be a button itself.
            controls = [sign, *(pick for pick in controls if pick.id != worked_id)]
            focus = SIGN
        figure = replace(figure, wagons=wagons, controls=tuple(controls), focus=focus)
        return self._add_members(moment, figure) if self.members else figure

    def _list_block_picks(self, moment: Moment, branch: list[BlockRecord]) -> Iterator[Pick]:
        if not self.block:
            return
        afresh = {self.signed: "0"} if self.signed else {}
        for height in (str(record.height) for record in branch if record.block.transactions):
            if height in moment.get_input(self.block).choices:
                label = f"Erase the payment in block {height}"
                is_on = height == moment.entries.get(self.block)
                yield Pick(id=identify_wagon(height), label=label, sets=afresh | {self.block: height}, is_on=is_on)

    def _add_members(self, moment: Moment, figure: BlocksFigure) -> BlocksFigure:
        asked = NodeInput(moment, self.members)
        names = self._name_members(moment)
        picks = [*asked.build_picks({node: f"Ask {name} to sign" for node, name in names.items()})]
        signing = self._list_signing(moment)
        members = []
        sentence = figure.sentence
        for node, name in names.items():
            member = Part(f"node-{node}", name, "yours" if node in signing else "plain")
            if node in asked.picked and node not in signing and moment.shows_outcome:
                member = replace(member, state="broken", tags=(f"refuses={name}",))
                sentence = f"{name} refuses. {sentence}"
            members.append(member)
        return replace(
            figure,
            sentence=sentence,
            controls=(*figure.controls, *picks),
            focus=picks[0].id if picks and len(asked.picked) < max(1, asked.input.least) else figure.focus,
            members=tuple(members),
            members_label=asked.input.label,
        )


def _describe_anchors(exposing: int) -> Caption:
    if exposing:
        return Caption(f"Block {exposing} no longer has the hash that the public chain holds.", ("exposed",))
    return Caption("The payment is gone, and every anchor still matches.", ("anchors-match",))
