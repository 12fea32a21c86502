"""Comparing branches of headers by their total work."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.measurements.searches import LEAST_ZEROS, Header, list_valid, read_headers
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.hash import Branch, HashFigure, Link, Offers
from app.figures.model import COMMIT, Control, Pick, State

YOURS: Final = "Your forgery"
LEAST_COLUMNS: Final = 8
MISSED_SIZE: Final = 0.11
"""The width of a header that proves no work."""


class Subject(BaseSubject, frozen=True):
    """Invented branches of linked headers, as `branch_work` reads them. With the outcome, width stands for work.

    Tags: the branches are `branch-0` and so on, and `forgery`. With the outcome, each has its `work=`, and the one that
    a node follows is `holds` and `followed`. Of equal ones, that is the first.
    """

    branches: Annotated[dict[str, str], Meta(min_length=1, max_length=3)]
    """By their names, such as `{ "Server A" = "8 9 10!" }`."""
    pick: str = ""
    """The input for one of them. Its choices are in the same order."""
    forged: str = ""
    """The input for the length of one more branch, `forgery`, whose headers have eight zeros."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.forged))

    def build(self, moment: Moment) -> HashFigure:
        offered = {name: read_headers(branch) for name, branch in self.branches.items()}
        ids = {name: f"branch-{index}" for index, name in enumerate(offered)}
        controls: list[Control] = [*self._iter_picks(moment, ids)]
        columns = max(LEAST_COLUMNS, *map(len, offered.values()))
        ruler = None
        room = 0
        if self.forged:
            ruler, drag = build_ruler(moment, self.forged)
            controls.append(drag)
            offered[YOURS] = [Header(LEAST_ZEROS, is_met=True)] * moment.read_number(self.forged)
            ids[YOURS] = "forgery"
            room = moment.get_input(self.forged).max
        works = {name: sum(header.work for header in list_valid(headers)) for name, headers in offered.items()}
        best = max(works, key=works.__getitem__)
        picked = [control.id for control in controls if isinstance(control, Pick) and control.is_on]
        branches = []
        for name, headers in offered.items():
            state: State = "yours" if ids[name] in picked or name == YOURS else "plain"
            note = plural(len(headers), "header")
            sizes = [1 / max(columns, len(headers))] * len(headers)  # a long forgery squeezes only itself
            tags: tuple[str, ...] = ()
            if moment.shows_outcome:
                sizes = [header.work / max(room, works[best]) for header in list_valid(headers)]
                sizes += [MISSED_SIZE] * (len(headers) - len(sizes))
                note = f"{note}, work {works[name]}"
                tags = (f"work={works[name]}", *(("followed",) if name == best else ()))
            links = tuple(_iter_links(headers, sizes, state))
            state = "holds" if "followed" in tags else state
            branches.append(Branch(ids[name], name, state, links, note, tags=tags))
        label = "A header's number is the zeros of its target."
        sentence = "All of these headers are properly linked. A cross marks a hash that misses its target."
        if moment.shows_outcome:
            label = "Width is work. A header with 8 zeros counts as 1."
            sentence = f"A node follows “{best}”. Its work adds up to {works[best]}, and no branch has more."
        return HashFigure(
            sentence=sentence,
            controls=tuple(controls),
            focus=controls[0].id if controls and not picked else COMMIT,
            offers=Offers(label=label, branches=tuple(branches), ruler=ruler),
        )

    def _iter_picks(self, moment: Moment, ids: dict[str, str]) -> Iterator[Pick]:
        if not self.pick:
            return
        for choice, (name, branch) in zip(moment.get_input(self.pick).choices, self.branches.items(), strict=False):
            zeros = (f"{header.zeros}{'' if header.is_met else ' (missed)'}" for header in read_headers(branch))
            label = f"{name}, whose targets have these zeros: {', '.join(zeros)}"
            yield Pick(
                id=ids[name], label=label, sets={self.pick: choice}, is_on=moment.entries.get(self.pick) == choice
            )


def _iter_links(headers: list[Header], sizes: list[float], state: State) -> Iterator[Link]:
    for index, (header, size) in enumerate(zip(headers, sizes, strict=True)):
        yield Link(f"header-{index}", str(header.zeros), state if header.is_met else "broken", size)
