"""A tally of Clique's signers, as they admit and expel each other."""

from collections.abc import Iterator
from typing import Final

from app.base.formatting import plural
from app.course.probe import Probe
from app.course.subjects.planning import list_planned
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_slider, find_focus
from app.figures.model import State
from app.figures.tally import Column, Line, Segment, TallyFigure
from chain.consensus.proof_of_authority import CliqueRules
from chain.errors import InvalidInput
from chain.simulation.commands import ProposeSigner

LEAST_ROOM: Final = 10
"""For so many signers, a column has room from the start, so that a new one doesn't shrink the others."""


class Subject(BaseSubject, frozen=True):
    """Clique's signers with one vote each: the learner's keys beside the others.

    Keys that the step's ``propose-signer`` would admit are dashed until they have been. Expelled ones leave.
    """

    yours: str
    """The nodes whose keys the learner holds or can invent, such as ``n00-n08``."""
    drag: str = ""
    """The input that gets a slider."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> TallyFigure:
        if not isinstance(moment.world.consensus.rules, CliqueRules):
            sentence = "This figure needs a run under Clique."
            raise InvalidInput("figure", "signers", "a run under Clique", sentence=sentence)
        own = set(map(int, moment.probe.read_nodes(self.yours)))
        at_start = _list_signers(moment.start)
        signers = _list_signers(moment.probe)
        votes = (command for _, command in list_planned(moment) if isinstance(command, ProposeSigner))
        applicants = {vote.other for vote in votes if vote.authorize} - at_start
        waiting = applicants - signers if moment.phase in ("trying", "running") else set()
        everyone = signers | waiting
        room = max(LEAST_ROOM, len(everyone & own), len(everyone - own))
        columns = (
            _build_column("Your keys", "yours", everyone & own, waiting=waiting, room=room),
            _build_column("Honest members", "plain", everyone - own, waiting=waiting, room=room),
        )
        needed = len(everyone) // 2 + 1
        sliders = [build_slider(moment, key) for key in self.iter_inputs()]
        controls = tuple(drag for _, drag in sliders)
        holding = "Once all are admitted, you hold" if waiting else "You hold"
        expelled = f" {plural(len(at_start - signers), 'member')} expelled." if at_start - signers else ""
        return TallyFigure(
            sentence=f"{holding} {len(everyone & own)} of {plural(len(everyone), 'vote')}.{expelled}",
            controls=controls,
            focus=find_focus(moment, "", controls),
            columns=columns,
            line=Line(min(1, needed / room), "majority", plural(needed, "vote")),
            gauges=tuple(gauge for gauge, _ in sliders),
        )


def _list_signers(probe: Probe) -> set[int]:
    consensus = probe.world.consensus
    return set(map(int, consensus.rules.get_holdings(probe.head.state, consensus.agents).nodes))


def _build_column(label: str, state: State, nodes: set[int], waiting: set[int], room: int) -> Column:
    segments = (
        Segment(f"signer-{node}", f"n{node:02d}", "pending" if node in waiting else state, 1 / room, "")
        for node in sorted(nodes)
    )
    note = plural(len(nodes - waiting), "vote")
    if nodes & waiting:
        note += f" + {len(nodes & waiting)}"
    return Column(f"column-{state}", label, "plain", note, tuple(segments))
