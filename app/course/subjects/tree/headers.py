"""Linking real headers to one that is trusted."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.course.measurements.headers import measure_linked_headers, read_header
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import chain_levels, list_cards
from app.figures.model import COMMIT, Pick
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput

MAX_LINKS: Final = 3
START_DIGITS: Final = 12
END_DIGITS: Final = 4


class Subject(BaseSubject, frozen=True):
    """Real headers of Bitcoin and of its test network. The learner hangs them below a trusted one, by their hashes.

    Tags: a header that isn't linked to the trusted one is `broken`.
    """

    trusted: str
    """A header, such as `main0`. `linked_headers` measures the same links."""
    pick: str
    """The input for the chain, with `most` up to 3. Its choices stand for headers."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if not (field.takes_several and field.most <= MAX_LINKS):
            raise InvalidInput("pick", self.pick, f"an input for several choices, up to {MAX_LINKS}", is_key=True)
        chosen = [choice for choice in moment.entries.get(self.pick, "").split() if choice in field.choices]
        names = [self.trusted, *(field.meanings[choice] for choice in chosen)]
        linked = measure_linked_headers(moment.probe, self.trusted, " ".join(names[1:]))
        chain = [Node("trusted", "You trust", "holds", value=_format(read_header(self.trusted).hash))]
        chain += [Node(f"link-{index}", "Next header", "pending") for index in range(field.most)]
        for index, choice in enumerate(chosen, 1):
            header = read_header(field.meanings[choice])
            via = f"{field.labels[choice]} names the parent {_shorten(header.parent)}"
            node = replace(chain[index], label=field.labels[choice], state="yours", value=_format(header.hash), via=via)
            if moment.shows_outcome:
                is_linked = index <= linked
                verdict = "linked" if is_linked else "loose"
                node = replace(node, state="holds" if is_linked else "broken", note=verdict)
            chain[index] = replace(node, link=node.state)
        picks = self._list_picks(moment, chosen)
        wrong = chosen[linked:] if moment.shows_outcome else []
        untried = next((pick.id for pick in picks if not pick.is_on), COMMIT)
        return TreeFigure(
            sentence=_describe([field.labels[choice] for choice in wrong], _shorten(read_header(names[-1]).hash)),
            controls=tuple(picks),
            focus=f"{self.pick}-{wrong[0]}" if wrong else untried,
            levels=chain_levels([*([node] for node in chain), self._list_cards(moment, chosen)]),
            climbs=False,
        )

    def _list_cards(self, moment: Moment, chosen: list[str]) -> list[Node]:
        cards = []
        for card, name in list_cards(moment, self.pick, via="to pick from, each with enough work"):
            is_chosen = card.id.removeprefix(f"{self.pick}-") in chosen
            parent = _shorten(read_header(name).parent)
            cards.append(replace(card, state="yours" if is_chosen else "plain", value="parent", note=parent))
        return cards

    def _list_picks(self, moment: Moment, chosen: list[str]) -> list[Pick]:
        """Return picks that add a header, or take it off with those below it."""
        field = moment.get_input(self.pick)
        picks = []
        for choice, label in field.labels.items():
            is_on = choice in chosen
            chain = chosen[: chosen.index(choice)] if is_on else [*chosen, choice]
            if len(chain) <= field.most:
                spoken = f"{label}, whose parent is {_shorten(read_header(field.meanings[choice]).parent)}"
                picks.append(
                    Pick(id=f"{self.pick}-{choice}", label=spoken, sets={self.pick: " ".join(chain)}, is_on=is_on)
                )
        return picks


def _shorten(digest: bytes) -> str:
    return f"…{digest.hex()[-END_DIGITS:]}"


def _format(digest: bytes) -> str:
    return f"{digest.hex()[:START_DIGITS]}{_shorten(digest)}"


def _describe(loose: list[str], tip: str) -> str:
    if loose:
        return f"{loose[0]} names another parent than the header above it. Pick it again to take it off."
    return f"Your chain ends with the hash {tip}. A next header has to name it as its parent."
