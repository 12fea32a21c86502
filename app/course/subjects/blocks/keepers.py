"""Four ways to keep a record, and how far a cheat gets with each."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.base.formatting import join_names
from app.course import proposals
from app.course.proposals import ANCHORS, PUBLIC, SLOTS, Attempt, Entry, Proposal
from app.course.subjects.blocks._signed import add_anchors, build_wagons
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure, Wagon
from app.figures.model import COMMIT, Part, Pick
from chain.errors import InvalidInput

DESIGNS: Final = {"database": ("a",), "anchors": ("a", ANCHORS), "consortium": SLOTS, "public": (PUBLIC,)}
TEMPTING: Final = 2
"""The height of the entry that the cheats want to erase."""
_ABOUT: Final = {
    "database": "Only {keeper} has a key, and a server.",
    "anchors": "Only {keeper} has a key, and pays for anchors.",
    "consortium": "All four have a key and a server.",
    "public": "Anyone can read it; each entry costs a fee.",
}
_RESULTS: Final = {
    "rewritten": "Entry {height} is erased unnoticed.",
    "exposed": "Entry {height} is erased, but that shows.",
    "halted": "The cheats bring it to a halt.",
    "refused": "The edit by {cheats} is refused.",
}


class Subject(BaseSubject, frozen=True):
    """A record of four entries, kept in the way that the learner picks. Some cheats try to erase the second entry.

    Tags: with the outcome, the caption has the `design=`, and the `result=`: `rewritten`, `exposed`, `halted` or
    `refused`.
    """

    parties: str
    """Four names of one word. The first keeps the database, and all are in the consortium."""
    entries: str
    """Four lines, separated by semicolons."""
    cheats: str
    """Some of the parties."""
    pick: str
    """The input with the choices `database`, `anchors`, `consortium` and `public`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> BlocksFigure:
        field = moment.get_input(self.pick)
        if list(field.choices) != list(DESIGNS):
            raise InvalidInput("pick", self.pick, f"an input with the choices {', '.join(DESIGNS)}", is_key=True)
        proposal = self._read_proposal()
        design = moment.entries.get(self.pick, "")
        is_picked = design in DESIGNS
        trial = proposals.start_trial(proposal, DESIGNS.get(design, ("a",)), moment.world.setup.rules_version)
        attempt = None
        if is_picked and moment.shows_outcome:
            attempt = moment.remember(("attempt", design), lambda: proposals.find_worst_attempt(proposal, trial))
        copy = attempt.copy if attempt and attempt.result in ("rewritten", "exposed") else None
        wagons = build_wagons(trial.world, trial.branch, copy, trial.signers if is_picked else {})
        wagons = add_anchors(wagons, copy, trial.anchors, is_compared=attempt is not None)
        wagons = [_write(wagon, entry, attempt) for wagon, entry in zip(wagons, proposal.entries, strict=False)]
        picks = tuple(
            Pick(id=f"design-{choice}", label=label, sets={self.pick: choice}, is_on=choice == design)
            for choice, label in field.labels.items()
        )
        return BlocksFigure(
            sentence=_describe(proposal, design, attempt),
            tags=(f"design={design}", f"result={attempt.result}") if attempt else (),
            controls=picks,
            focus=COMMIT if is_picked and moment.is_prediction else picks[0].id,
            wagons=tuple(wagons),
            members=tuple(Part(pick.id, pick.label, "yours" if pick.is_on else "plain") for pick in picks),
            members_label=field.label,
        )

    def _read_proposal(self) -> Proposal:
        parties = self.parties.split()
        lines = [line.strip() for line in self.entries.split(";")]
        cheats = tuple(self.cheats.split())
        if not (len(parties) == len(lines) == len(SLOTS) and cheats and {*cheats} <= {*parties}):
            phrase = "four parties that include the cheats, with four entries"
            raise InvalidInput(
                "parties", self.parties, "four, among them the cheats, and four entries", phrase=phrase, is_key=True
            )
        entries = [Entry(line, cheats if height == TEMPTING else ()) for height, line in enumerate(lines, 1)]
        return Proposal(
            pitch="",
            has_court=False,
            parties=(parties[0], parties[1], parties[2], parties[3]),
            entries=(entries[0], entries[1], entries[2], entries[3]),
            best=(),
            moral="",
        )


def _write(wagon: Wagon, entry: Entry, attempt: Attempt | None) -> Wagon:
    """Return a block with its entry, in place of the payment that stands for it."""
    written = replace(wagon, content=entry.text, is_struck=False, tags=())
    if wagon.is_struck:
        return replace(written, content=f"Erased: {entry.text}", state="yours")
    return replace(written, change="edit refused") if attempt and entry.tempts else written


def _describe(proposal: Proposal, design: str, attempt: Attempt | None) -> str:
    if design not in DESIGNS:
        return "These are the first entries. Somebody will try to erase one of them."
    about = _ABOUT[design].format(keeper=proposal.parties[0])
    if attempt is None:
        return about
    return f"{about} {_RESULTS[attempt.result].format(height=attempt.height, cheats=join_names(attempt.cheats))}"
