"""A network that the learner designs, and what a disaster does to it."""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.measurements import sites
from app.course.measurements.trials import FAULT_US, DesignTrial, strike
from app.course.subjects.planning import build_ruler, find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.model import COMMIT, Control, Part, Pick, State
from app.figures.network import NetworkFigure, Node, Site
from app.views.network.branches import Branches
from chain.errors import InvalidInput
from chain.units import SECOND, TimeUs

Slot = tuple[int, int]
"""A site, and a server's position in it."""
_EFFECTS: Final = {"stop": "lost", "collude": "lying", "partition": "cut off"}
_NO_BLOCKS: Final = NetworkFigure(sentence="", nodes=(), links=(), is_ring=False, messages=(), trunk=(), branches=())


class Disaster(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A fault that strikes the largest sites."""

    fault: Literal["stop", "collude", "partition"]
    """After `stop`, a new block must become final. After the others, final blocks must not conflict."""
    seconds: int
    """How long the trial lasts."""
    sites: Annotated[int, Meta(ge=1)] = 1
    """How many sites it strikes."""
    more: Annotated[int, Meta(ge=0)] = 0
    """How many other servers it strikes."""


class Subject(BaseSubject, frozen=True):
    """The learner puts servers at sites, and picks a protocol. The commit shows the first disaster that it fails.

    The step is a puzzle with the inputs `design`, `servers` and perhaps `confirmations`, as the measurements of sites
    describe them. `servers` is a text.

    Tags: after the commit, the caption has the disaster's `fault=`, and `failed` or `survived`. A server that it has
    struck has `down` or `liar`.
    """

    sites: Annotated[tuple[str, ...], Meta(min_length=2, max_length=4)]
    """Their names."""
    disasters: Annotated[tuple[Disaster, ...], Meta(min_length=1)]
    """Those that the step's goal tries. If all are survived, the first one is shown."""
    room: Annotated[int, Meta(ge=1, le=4)] = 3
    """The slots at each site. The servers with which the input starts can't be taken out."""
    has_confirmations: bool = False
    """Whether proof of work gets a scale for them."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (sites.SERVERS, sites.DESIGN, *([sites.CONFIRMATIONS] if self.has_confirmations else ()))

    def build(self, moment: Moment) -> NetworkFigure:
        counts = sites.list_servers(moment.probe)
        if len(counts) != len(self.sites) or max(counts) > self.room:
            raise InvalidInput(sites.SERVERS, counts, f"{len(self.sites)} numbers up to {self.room}")
        figure = self._draw_plan(counts) if moment.phase == "trying" else self._draw_trial(moment, counts)
        field = moment.get_input(sites.DESIGN)
        chosen = find_entry(moment, field)
        slots = [*self._iter_slot_picks(moment, counts)]
        protocols = [
            Pick(id=f"protocol-{key}", label=label, sets={field.key: key}, is_on=key == chosen)
            for key, label in field.labels.items()
        ]
        controls: list[Control] = [*slots, *protocols]
        focus = COMMIT if chosen else controls[0].id
        if self.has_confirmations and sites.PROOF_OF_WORK in moment.probe.fields.get(field.key, "").split():
            ruler, drag = build_ruler(moment, sites.CONFIRMATIONS)
            controls.append(drag)
            figure = replace(figure, ruler=ruler)
            focus = drag.id
        parts = (Part(pick.id, pick.label, "yours" if pick.is_on else "plain") for pick in protocols)
        return replace(figure, controls=tuple(controls), focus=focus, protocols=tuple(parts))

    def _iter_slot_picks(self, moment: Moment, counts: Sequence[int]) -> Iterator[Pick]:
        """Yield a pick for each slot: an empty one fills the site up to itself, and a full one empties it."""
        start = moment.probe._replace(fields={sites.SERVERS: moment.get_input(sites.SERVERS).start})
        for site, (name, least) in enumerate(zip(self.sites, sites.list_servers(start), strict=True)):
            for slot in range(least, self.room):
                is_on = slot < counts[site]
                changed = [*counts[:site], slot if is_on else slot + 1, *counts[site + 1 :]]
                sets = {sites.SERVERS: " ".join(map(str, changed))}
                yield Pick(id=f"slot-{site}-{slot}", label=f"{name}, server {slot + 1}", sets=sets, is_on=is_on)

    def _draw_plan(self, counts: Sequence[int]) -> NetworkFigure:
        placed = {slot: _build_server(slot, "server", "yours") for slot in rank_slots(counts)}
        sentence = f"{plural(sum(counts), 'server')}, and {max(counts)} at the largest site."
        sentence = sentence if placed else "The sites are empty. Each slot can take a server."
        return replace(_NO_BLOCKS, sentence=sentence, sites=self._build_sites(counts, placed, {}))

    def _draw_trial(self, moment: Moment, counts: Sequence[int]) -> NetworkFigure:
        verdicts = (disaster for disaster in self.disasters if not survives(moment, disaster))
        failed = next(verdicts, None)
        disaster = failed or self.disasters[0]
        slots = rank_slots(counts)
        struck = min(len(slots), count_struck(moment, disaster))
        figure = _NO_BLOCKS
        if struck < len(slots):
            figure = _draw_end(sites.read_design(moment.probe, disaster.fault, struck, disaster.seconds))
        placed = {}
        for index, slot in enumerate(slots):
            if index < struck and disaster.fault == "stop":
                placed[slot] = replace(_build_server(slot, "down", "faded"), tags=("down",))
            elif index < struck and disaster.fault == "collude":
                placed[slot] = replace(_build_server(slot, "liar", "broken"), tags=("liar",))
            else:
                placed[slot] = replace(_build_server(slot, "runs", "plain"), camp=figure.nodes[index].camp)
        largest = [*dict.fromkeys(site for site, _ in slots)][: disaster.sites]
        effects = dict.fromkeys(largest, _EFFECTS[disaster.fault])
        sentence = describe_trial(disaster, struck, len(slots), has_failed=failed is not None)
        tags = (f"fault={disaster.fault}", "failed" if failed else "survived")
        return replace(figure, sentence=sentence, tags=tags, nodes=(), sites=self._build_sites(counts, placed, effects))

    def _build_sites(
        self, counts: Sequence[int], placed: dict[Slot, Node], effects: dict[int, str]
    ) -> tuple[Site, ...]:
        built = []
        for site, name in enumerate(self.sites):
            slots = [(site, slot) for slot in range(self.room)]
            servers = tuple(placed.get(slot) or _build_server(slot, "empty", "pending") for slot in slots)
            note = effects.get(site) or plural(counts[site], "server")
            built.append(Site(f"site-{site}", name, "broken" if site in effects else "plain", servers, note))
        return tuple(built)


def rank_slots(counts: Sequence[int]) -> list[Slot]:
    """Return the slots in the order of the trial's nodes, where the first ones are struck: largest sites first."""
    ranked = sorted(range(len(counts)), key=lambda site: -counts[site])
    return [(site, slot) for site in ranked for slot in range(counts[site])]


def _build_server(slot: Slot, label: str, state: State) -> Node:
    return Node(f"slot-{slot[0]}-{slot[1]}", label, state, turn=0, camp=None, is_small=False)


def count_struck(moment: Moment, disaster: Disaster) -> int:
    """Return how many servers a disaster strikes."""
    return sites.measure_servers(moment.probe, disaster.sites) + disaster.more


def survives(moment: Moment, disaster: Disaster) -> bool:
    """Return whether the design passes its trial."""
    struck = count_struck(moment, disaster)
    if disaster.fault == "stop":
        return sites.measure_design_wait(moment.probe, struck, disaster.seconds) > 0
    return not sites.measure_design_splits(moment.probe, disaster.fault, struck, disaster.seconds)


@lru_cache(maxsize=128)
def _draw_end(trial: DesignTrial) -> NetworkFigure:
    """Return the branches at the end of a trial, without their makers, whose numbers mean nothing to the learner."""
    run = strike(trial)
    run.run_until(TimeUs(FAULT_US + trial.seconds * SECOND))
    figure = Branches(run.world, FAULT_US, run.now_us).build_figure((), None, names_makers=False)
    return replace(figure, links=(), messages=())


def describe_trial(disaster: Disaster, struck: int, servers: int, *, has_failed: bool) -> str:
    """Return what a trial has shown."""
    who = f"{struck} of {plural(servers, 'server')}"
    if disaster.fault == "stop":
        return f"With {who} down, {'no new block is final in time' if has_failed else 'the chain goes on'}."
    outcome = "final blocks conflict" if has_failed else "no final blocks conflict"
    return f"With {who} {_EFFECTS[disaster.fault]}, {outcome}."
