"""A vote in which each coin counts, however many keys hold them."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names, plural
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, build_slider, find_focus
from app.figures.model import State
from app.figures.tally import Column, Line, Member, Segment, TallyFigure

HEADROOM: Final = 1.45
"""The height of a column, as a multiple of the honest votes."""


class Attacker(NamedTuple):
    """Somebody who spreads some coins over some keys."""

    name: str
    coins: int
    keys: int


class Subject(BaseSubject, frozen=True):
    """An attacker's keys beside the honest members, with a vote for each coin.

    The learner is the attacker and drags `keys` and `coins`, or picks those of some `attackers` who would win.

    Tags: the columns `attacker` and `honest` have their `votes=`. With the outcome, an attacker's card has `wins` or
    `loses`, and `misjudged` if the learner thought otherwise.
    """

    honest: Annotated[dict[str, Annotated[int, Meta(ge=1)]], Meta(min_length=1, max_length=6)]
    """The coins of the honest members, by their names."""
    keys: str = ""
    """The input for the learner's keys."""
    coins: str = ""
    """The input for the learner's coins."""
    pick: str = ""
    """The input for several attackers."""
    attackers: dict[str, Annotated[str, Meta(pattern=r"^([1-9][0-9]? [1-9][0-9]?|\{\w+\})$")]] = {}
    """The coins and the keys of each of its choices, such as `"12 3"`."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.keys, self.coins, self.pick))

    @property
    def _savings(self) -> int:
        return sum(self.honest.values())

    def build(self, moment: Moment) -> TallyFigure:
        if self.pick:
            return self._build_choice(moment)
        own = Attacker("You", moment.read_number(self.coins), max(1, moment.read_number(self.keys)))
        sliders = [build_slider(moment, key) for key in (self.keys, self.coins)]
        controls = tuple(drag for _, drag in sliders)
        return replace(
            self._compare(own, "yours"),
            controls=controls,
            focus=find_focus(moment, "", controls),
            gauges=tuple(gauge for gauge, _ in sliders),
        )

    def _build_choice(self, moment: Moment) -> TallyFigure:
        labels = moment.get_input(self.pick).labels
        attackers = {key: Attacker(labels[key], *map(int, text.split())) for key, text in self.attackers.items()}
        picked = list_picked(moment, self.pick)
        winners = [key for key, attacker in attackers.items() if attacker.coins > self._savings]
        misjudged = [key for key in attackers if (key in picked) != (key in winners)]
        members = []
        for key, (name, coins, keys) in attackers.items():
            state: State = "yours" if key in picked else "plain"
            member = Member(f"{self.pick}-{key}", name, state, amount=coins, unit="coins", note=plural(keys, "key"))
            if moment.shows_outcome:
                verdict = "wins" if key in winners else "loses"
                member = replace(member, note=verdict, tags=(verdict, *(("misjudged",) if key in misjudged else ())))
            members.append(member)
        spoken = {
            key: f"{name}, {coins} coins, {plural(keys, 'key')}" for key, (name, coins, keys) in attackers.items()
        }
        controls = tuple(build_picks(moment, self.pick, spoken))
        shown = attackers[[*misjudged, *winners, *attackers][0]] if moment.shows_outcome else None
        figure = self._compare(shown, "broken")
        if picked:
            choice = f"You have picked {join_names([labels[key] for key in picked])}."
            figure = replace(figure, sentence=f"{choice} {figure.sentence}" if shown else choice)
        return replace(figure, controls=controls, focus=find_focus(moment, self.pick, controls), members=tuple(members))

    def _compare(self, attacker: Attacker | None, state: State) -> TallyFigure:
        """Return the two columns. Without an attacker, the first is still empty."""
        full = max(HEADROOM * self._savings, attacker.coins if attacker else 0)
        heaps = (Segment(name, name, "plain", coins / full, str(coins)) for name, coins in self.honest.items())
        votes = plural(self._savings, "vote")
        honest = Column("honest", "Honest members", "plain", votes, tuple(heaps), tags=(f"votes={self._savings}",))
        line = Line(self._savings / full, str(self._savings), "to beat")
        if attacker is None:
            empty = Column("attacker", "An attacker", "pending", "not counted yet", ())
            sentence = "Each card shows an attacker's coins, and below them, over how many keys they are spread."
            return TallyFigure(sentence=sentence, columns=(empty, honest), line=line)
        name, coins, keys = attacker
        shares = [len(range(index, coins, keys)) for index in range(keys)]
        segments = (
            Segment(f"key-{n}", f"key {n}", state, share / full, str(share)) for n, share in enumerate(shares, 1)
        )
        column = Column("attacker", name, "plain", plural(coins, "vote"), tuple(segments), tags=(f"votes={coins}",))
        verdict = "enough to outvote" if coins > self._savings else "too few to outvote"
        sentence = f"{coins} coins on {plural(keys, 'key')} make {coins} votes: {verdict} {self._savings}."
        return TallyFigure(sentence=sentence, columns=(column, honest), line=line)
