"""The keys of a multisig account, in the locations where they are kept."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.measurements.puzzles import measure_can_sign
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, build_slider
from app.figures.model import COMMIT, Control, Drag, Pick, State
from app.figures.tally import Column, Gauge, Line, Member, Segment, TallyFigure
from chain.errors import InvalidInput

THRESHOLD: Final = "threshold"
PHONE: Final = "phone"
FIRE: Final = "fire"
RAID: Final = "raid"
Count = Annotated[int, Meta(ge=0, le=4)]


class _Plan(NamedTuple):
    """Where the keys are, and how many must sign."""

    keys: Mapping[str, Sequence[str]]
    """Their ids, by location."""
    threshold: int
    total: int

    def list_copied(self, raided: str) -> list[str]:
        """Return the thief's keys."""
        known = [key for key in self.list_left("") if key == PHONE]
        return [*dict.fromkeys((*known, *self.keys.get(raided, ())))]

    def list_left(self, burnt: str) -> list[str]:
        """Return the owner's keys."""
        return [key for location, keys in self.keys.items() if location != burnt for key in keys]


class Subject(BaseSubject, frozen=True):
    """Keys in up to three locations, where a raid copies them and a fire destroys them.

    The learner picks a disaster for a given plan. Or they place the keys, and then meet the worst raid and fire: that
    needs an input with the name of each location, and one called `threshold`, from 1.

    Tags: after a disaster, the column `thief` is `broken` if the coins can be stolen, and `owner` if they can't be
    spent. Otherwise they are `holds`. Each has its number of `keys=`.
    """

    locations: Annotated[tuple[str, ...], Meta(min_length=2, max_length=3)]
    """Their names, such as `office`."""
    phone: str = ""
    """The location of a phone, whose key the thief has copied already."""
    spare: Annotated[int, Meta(ge=0, le=8)] = 0
    """How many further keys the learner places."""
    stored: dict[str, Count] = {}
    """Or how many each location has, besides the phone."""
    threshold: int = 0
    """How many of those must sign."""
    pick: str = ""
    """The input for the disaster that hits them, with choices such as `fire-office` and `raid-office`."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (self.pick,) if self.pick else (*self.locations, THRESHOLD)

    def build(self, moment: Moment) -> TallyFigure:
        plan = self._read_plan(moment)
        members, controls = self._offer_disasters(moment, plan) if self.pick else self._offer_keys(moment, plan)
        unplaced = plan.total - len(plan.list_left(""))
        columns = [_build_column(plan, name, name.capitalize(), keys) for name, keys in plan.keys.items()]
        theft = " The thief has a copy of the phone's key." if self.phone else ""
        sentence = f"A payment needs {plan.threshold} of the {plan.total} keys.{theft}"
        disasters = self._find_disasters(moment, plan)
        if unplaced:
            sentence = f"You have {plural(unplaced, 'key')} left to place.{theft}"
        elif moment.shows_outcome and any(disasters):
            columns, sentence = _strike(moment, plan, *disasters)
        focus = COMMIT if list_picked(moment, self.pick) else members[0].id
        gauges = []
        if not self.pick:
            gauge, drag = _build_threshold(moment, plan)
            gauges.append(replace(gauge, state="pending") if unplaced else gauge)
            if not unplaced:
                controls = [*controls, drag]
                focus = drag.id
        return TallyFigure(
            sentence=sentence,
            controls=tuple(controls),
            focus=focus,
            has_button=not unplaced,
            columns=tuple(columns),
            line=Line(plan.threshold / plan.total, str(plan.threshold), "must sign"),
            members=tuple(members),
            gauges=tuple(gauges),
        )

    def _read_plan(self, moment: Moment) -> _Plan:
        counts = self.stored or {location: moment.read_number(location) for location in self.locations}
        if self.phone not in ("", *self.locations) or set(counts) != set(self.locations):
            sentence = f"'phone' and 'stored' can name only the locations {', '.join(self.locations)}."
            raise InvalidInput(
                "phone and stored", self.phone, f"only the locations {', '.join(self.locations)}", sentence=sentence
            )
        keys = {location: [f"{location}-{number}" for number in range(counts[location])] for location in self.locations}
        if self.phone:
            keys[self.phone].insert(0, PHONE)
        total = bool(self.phone) + max(self.spare, sum(counts.values()))
        threshold = self.threshold or moment.read_number(THRESHOLD, 1)
        if not 1 <= threshold <= total:
            raise InvalidInput(THRESHOLD, threshold, between=(1, total))
        return _Plan(keys, threshold, total)

    def _find_disasters(self, moment: Moment, plan: _Plan) -> tuple[str, str]:
        """Return the location that is raided, and the one that burns; empty for none."""
        if not self.pick:
            raided = max(self.locations, key=lambda location: len(plan.list_copied(location)))
            return raided, min(self.locations, key=lambda location: len(plan.list_left(location)))
        event, _, location = moment.entries.get(self.pick, "").partition("-")
        return (location, "") if event == RAID else ("", location)

    def _offer_disasters(self, moment: Moment, plan: _Plan) -> tuple[list[Member], Sequence[Control]]:
        labels = moment.get_input(self.pick).labels
        members = []
        for choice in labels:
            event, _, location = choice.partition("-")
            if event not in (FIRE, RAID) or location not in self.locations:
                raise InvalidInput("choice", choice, f"{FIRE}-LOCATION or {RAID}-LOCATION")
            state: State = "yours" if choice in list_picked(moment, self.pick) else "plain"
            members.append(_build_card(plan, f"{self.pick}-{choice}", location, state, event))
        return members, build_picks(moment, self.pick, labels)

    def _offer_keys(self, moment: Moment, plan: _Plan) -> tuple[list[Member], Sequence[Control]]:
        placed = len(plan.list_left("")) - bool(self.phone)
        can_add = placed < self.spare
        members = []
        controls = []
        for location in self.locations:
            members.append(_build_card(plan, location, location, "plain", "add one" if can_add else ""))
            if can_add:
                one_more = str(moment.read_number(location) + 1)
                controls.append(Pick(id=location, label=f"Add a key: {location}", sets={location: one_more}))
        if placed:
            empty = dict.fromkeys(self.locations, "0") | {THRESHOLD: "1"}
            controls.append(Pick(id="clear", label="Clear", sets=empty, is_in_bar=True))
        return members, controls


def _build_threshold(moment: Moment, plan: _Plan) -> tuple[Gauge, Drag]:
    """Return a slider that ends at the number of keys, which a lesson may draw from its seed."""
    gauge, drag = build_slider(moment, THRESHOLD)
    stops = drag.stops[: plan.total]
    most = len(stops) - 1
    return replace(gauge, share=drag.value / max(1, most)), replace(drag, stops=stops, most=most)


def _build_card(plan: _Plan, card_id: str, location: str, state: State, note: str) -> Member:
    count = len(plan.keys[location])
    return Member(card_id, location.capitalize(), state, amount=count, unit="key" if count == 1 else "keys", note=note)


def _build_column(plan: _Plan, column_id: str, label: str, keys: Sequence[str], verdict: State = "plain") -> Column:
    segments = (
        Segment(key, PHONE, "broken", 1 / plan.total, "")
        if key == PHONE
        else Segment(key, "key", "yours", 1 / plan.total, "")
        for key in keys
    )
    return Column(column_id, label, verdict, plural(len(keys), "key"), tuple(segments), tags=(f"keys={len(keys)}",))


def _strike(moment: Moment, plan: _Plan, raided: str, burnt: str) -> tuple[list[Column], str]:
    """Return the thief's keys after a raid and the owner's after a fire, and what their signatures achieve."""
    copied = plan.list_copied(raided)
    left = plan.list_left(burnt)
    is_robbed = measure_can_sign(moment.probe, plan.threshold, plan.total, len(copied))
    can_pay = measure_can_sign(moment.probe, plan.threshold, plan.total, len(left))
    thief = f"Thief: {raided} raided" if raided else "Thief"
    owner = f"You: {burnt} burnt" if burnt else "You"
    raid = _build_column(plan, "thief", thief, copied, "broken" if is_robbed else "holds")
    fire = _build_column(plan, "owner", owner, left, "holds" if can_pay else "broken")
    columns = [
        replace(raid, note=f"{len(copied)}: {'robs you' if is_robbed else 'refused'}"),
        replace(fire, note=f"{len(left)}: {'can pay' if can_pay else 'locked out'}"),
    ]
    theft = "can steal the coins" if is_robbed else "is refused"
    payment = "can pay" if can_pay else "are locked out"
    return columns, f"With {plural(len(copied), 'key')}, the thief {theft}. With {len(left)}, you {payment}."
