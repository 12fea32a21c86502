"""Who is linked to whom, and so who can be kept from hearing of blocks."""

from msgspec.structs import replace

from app.course.subjects.network import nodes
from app.course.subjects.picking import NodeInput
from app.course.subjects.subject import Moment
from app.figures.model import Caption
from app.figures.network import Link, NetworkFigure


class Subject(nodes.Subject, frozen=True):
    """The subject `nodes` with all its keys, for following paths: only open links are drawn, and no node moves.

    Tags: those of `nodes`. After a refused answer that leaves `home` without blocks, the caption has `unreached`.
    """

    home: str = ""
    """The learner's node, to which the picked ones would become linked. Until then, nobody's branch is shown."""
    struck: str = ""
    """For a puzzle, an expression that names a node, such as `weak_link(…)`. A refused answer is shown without it."""

    def build(self, moment: Moment) -> NetworkFigure:
        figure = super().build(moment)
        links = [link for link in figure.links if link.is_open]
        if self.home and self.pick and moment.phase not in ("running", "failed"):
            home = moment.probe.read_node(self.home)
            linked = [{link.source, link.target} for link in links]
            new = [node for node in NodeInput(moment, self.pick).picked if {home, node} not in linked]
            links += [Link(home, node, is_open=True) for node in new]
        count = 1 + max((max(link.source, link.target) for link in figure.links), default=len(figure.nodes) - 1)
        shown = figure.nodes[:count]  # a class adds nodes that have no links
        placed = [replace(node, turn=index / count, is_small=False) for index, node in enumerate(shown)]
        caption = Caption(figure.sentence, figure.tags)
        name = str(moment.measure(self.struck)) if self.struck and moment.phase == "refused" else ""
        if name and name == self.home:
            caption = Caption("No miner's block reaches you, even with these peers.", ("unreached",))
        elif name:
            lost = moment.probe.read_node(name)
            placed[lost] = replace(placed[lost], state="faded")
            links = [link for link in links if lost not in (link.source, link.target)]
            caption = Caption(f"Without {name}, no miner's block reaches you.", ("unreached",))
        if self.home and (moment.is_open or moment.step.is_puzzle):  # a node can't see what strangers follow
            placed = [replace(node, camp=None) for node in placed]
            figure = replace(figure, trunk=(), branches=(), messages=())
        figure = replace(figure, sentence=caption.sentence, tags=caption.tags)
        return replace(figure, nodes=tuple(placed), links=tuple(links), is_ring=False)
