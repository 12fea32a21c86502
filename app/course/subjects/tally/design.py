"""Servers in buildings, and what a disaster leaves of their quorum."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.measurements import sites
from app.course.subjects.network.sites import Disaster, count_struck, describe_trial, rank_slots, survives
from app.course.subjects.planning import find_entry
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks
from app.figures.model import COMMIT, Caption, Pick, State
from app.figures.tally import Gauge, Member, Pile, Piles, Segment, TallyFigure
from chain.consensus.quorums import compute_majority, compute_quorum
from chain.errors import InvalidInput

_QUORUMS: Final = {"consensus.protocol=raft": compute_majority, "consensus.protocol=tendermint": compute_quorum}
_EFFECTS: Final[dict[str, tuple[State, str]]] = {
    "stop": ("faded", "down"),
    "collude": ("broken", "lies"),
    "partition": ("broken", "cut off"),
}


class Subject(BaseSubject, frozen=True):
    """The learner puts servers into buildings, and picks a protocol. The inputs are those of `network of sites`.

    Beforehand, it shows whom the first disaster would strike, and counts the rest against the protocol's quorum. After
    the commit, it shows the first disaster that the design fails in a trial.

    Tags: after the commit, the caption has the disaster's `fault=`, and `failed` or `survived`.
    """

    sites: Annotated[tuple[str, ...], Meta(min_length=2, max_length=5)]
    """Their names."""
    disasters: Annotated[tuple[Disaster, ...], Meta(min_length=1)]
    """Those that the step's goal tries."""
    room: Annotated[int, Meta(ge=1, le=4)] = 3
    """The servers that fit into each site. Those with which the input starts can't be taken out."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (sites.SERVERS, sites.DESIGN)

    def build(self, moment: Moment) -> TallyFigure:
        counts = sites.list_servers(moment.probe)
        if len(counts) != len(self.sites) or max(counts) > self.room:
            raise InvalidInput(sites.SERVERS, counts, f"{len(self.sites)} numbers up to {self.room}")
        field = moment.get_input(sites.DESIGN)
        chosen = find_entry(moment, field)
        is_tried = moment.phase != "trying"
        failed = next((disaster for disaster in self.disasters if is_tried and not survives(moment, disaster)), None)
        disaster = failed or self.disasters[0]
        total = sum(counts)
        struck = min(total, count_struck(moment, disaster)) if moment.shows_outcome and chosen else 0
        quorum = _QUORUMS.get(moment.probe.fields.get(sites.DESIGN, ""))
        needed = quorum(total) if quorum and struck and disaster.fault == "stop" else 0
        caption = _describe_plan(total, struck, needed, has_room=min(counts) < self.room)
        if is_tried:
            sentence = " ".join(
                describe_trial(tried, min(total, count_struck(moment, tried)), total, has_failed=failed is not None)
                for tried in ([failed] if failed else self.disasters)
            )
            caption = Caption(sentence, (f"fault={disaster.fault}", "failed" if failed else "survived"))
        protocols = build_picks(moment, sites.DESIGN, field.labels)
        controls = (*self._iter_site_picks(moment, counts), *protocols)
        return TallyFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=controls,
            focus=COMMIT if chosen else controls[0].id,
            piles=Piles("The servers at each site", tuple(self._iter_sites(counts, disaster, struck)), are_racks=True),
            members=tuple(map(_build_protocol, protocols)),
            gauges=(_build_gauge(total - struck, total, needed),) if needed else (),
        )

    def _iter_site_picks(self, moment: Moment, counts: Sequence[int]) -> Iterator[Pick]:
        """Yield a pick that adds a server for each site with room, and one that starts again."""
        for site, name in enumerate(self.sites):
            if counts[site] < self.room:
                more = (count + (other == site) for other, count in enumerate(counts))
                sets = {sites.SERVERS: " ".join(map(str, more))}
                yield Pick(id=f"site-{site}", label=f"Add a server: {name}", sets=sets)
        start = moment.get_input(sites.SERVERS).start
        if [*map(str, counts)] != start.split():
            yield Pick(id="clear", label="Clear", sets={sites.SERVERS: start}, is_in_bar=True)

    def _iter_sites(self, counts: Sequence[int], disaster: Disaster, struck: int) -> Iterator[Pile]:
        hit = rank_slots(counts)[:struck]
        for site, name in enumerate(self.sites):
            servers = []
            for slot in range(self.room):
                state: State = "yours" if slot < counts[site] else "pending"
                label = "" if slot < counts[site] else "+"
                if (site, slot) in hit:
                    state, label = _EFFECTS[disaster.fault]
                servers.append(Segment(f"slot-{site}-{slot}", label, state, 1 / self.room, ""))
            is_lost = site in [*dict.fromkeys(struck_site for struck_site, _ in hit)][: disaster.sites]
            yield Pile(
                f"site-{site}", name, "broken" if is_lost else "plain", tuple(servers), plural(counts[site], "server")
            )


def _build_protocol(pick: Pick) -> Member:
    if pick.is_on:
        return Member(pick.id, pick.label, "yours", 1, unit="", note="chosen")
    return Member(pick.id, pick.label, "plain", 1, unit="", note="")


def _build_gauge(left: int, total: int, needed: int) -> Gauge:
    state: State = "holds" if left >= needed else "broken"
    return Gauge("left", "Still running", state, left / total, f"{left}, needs {needed}", needed=needed / total)


def _describe_plan(total: int, struck: int, needed: int, *, has_room: bool) -> Caption:
    if not total:
        return Caption("The sites are empty. Pick one to add a server there.")
    if not struck:
        return Caption(f"The network has {plural(total, 'server')}.{' Pick a site to add one.' if has_room else ''}")
    rule = f"This protocol needs {needed}." if needed else "This protocol has no quorum."
    return Caption(f"The disaster would leave {total - struck} of your {plural(total, 'server')}. {rule}")
