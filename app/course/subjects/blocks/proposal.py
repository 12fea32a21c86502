"""Choosing who keeps a record, and seeing who then cheats."""

from collections.abc import Iterator, Sequence
from typing import Final

from msgspec.structs import replace

from app.base.formatting import join_names
from app.course import proposals
from app.course.proposals import ANCHORS, COSTS, PUBLIC, SLOTS, Attempt, Entry, Proposal
from app.course.subjects.blocks._signed import add_anchors, build_wagons
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, BlocksFigure, Wagon
from app.figures.model import COMMIT, Part, Pick, State
from chain.errors import InvalidInput

_STORIES: Final = {
    "rewritten": "Entry {height} is erased by {cheats}, and the blocks are signed again. An outsider sees no fault.",
    "exposed": "Entry {height} is erased by {cheats}. The blocks are valid, but the anchor no longer matches.",
    "halted": "Too few keys to erase entry {height}, but enough to stop the record: no more blocks from {cheats}.",
    "refused": "The attempt by {cheats} to erase entry {height} is refused, for lack of {means}.",
}


class Subject(BaseSubject, frozen=True):
    """A proposed record: its entries, and whom each tempts to erase it. The learner picks who keeps it.

    After the commit, the worst attempt to cheat is played out. The measurements on designs judge the same trial.

    Tags: the banner `proposal` is `holds` once the design has proved safe, and otherwise `broken`.
    """

    number: int
    """Which of the seed's four proposals to show."""
    pick: str
    """The input for the design, with the choices `a`, `b`, `c`, `d`, `anchors` and `public`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> BlocksFigure:
        field = moment.get_input(self.pick)
        if list(field.choices) != list(COSTS) or field.most < len(COSTS) - 1:
            raise InvalidInput(
                "pick", self.pick, f"an input for up to five of the choices {', '.join(COSTS)}", is_key=True
            )
        proposal = proposals.draw_proposal(moment.world.setup.seed, self.number)
        design = list_picked(moment, self.pick)
        trial = proposals.start_trial(proposal, design, moment.world.setup.rules_version)
        attempt = None
        if moment.phase != "trying" and proposals.is_kept(design):
            attempt = moment.remember(("attempt", *design), lambda: proposals.find_worst_attempt(proposal, trial))
        copy = attempt.copy if attempt and attempt.result != "halted" else None
        wagons = build_wagons(trial.world, trial.branch, copy, trial.signers)
        wagons = add_anchors(wagons, copy, trial.anchors, is_compared=attempt is not None)
        labels = field.labels | dict(zip(SLOTS, proposal.parties, strict=True))
        picks = [self._offer(moment, design, choice, label) for choice, label in labels.items()]
        return BlocksFigure(
            sentence=_describe_attempt(attempt, design) if attempt else _describe(proposal, design),
            controls=tuple(picks),
            focus=COMMIT if proposals.is_kept(design) else picks[0].id,
            wagons=tuple(
                _write(wagon, entry, is_played=copy is not None)
                for wagon, entry in zip(wagons, proposal.entries, strict=False)
            ),
            members=tuple(
                _build_member(pick, labels[choice], attempt) for choice, pick in zip(labels, picks, strict=True)
            ),
            members_label=field.label,
            banner=_build_banner(proposal, attempt),
        )

    def _offer(self, moment: Moment, design: Sequence[str], choice: str, label: str) -> Pick:
        """Return the control for a choice. A public chain excludes all else."""
        kept = [word for word in design if (word == PUBLIC) == (choice == PUBLIC)]
        entry = " ".join(toggle(moment.get_input(self.pick), kept, choice))
        action = f"Give {label} a key" if choice in SLOTS else label
        label = f"{action}, for {COSTS[choice]}"
        return Pick(id=f"design-{choice}", label=label, sets={self.pick: entry}, is_on=choice in design)


def _write(wagon: Wagon, entry: Entry, *, is_played: bool) -> Wagon:
    """Return a block with its entry, and until somebody cheats, with those who would like to."""
    wagon = replace(wagon, tags=())  # they are about the payment that stands for the entry
    if wagon.is_struck:
        return replace(wagon, content=f"Erased: {entry.text}", is_struck=False)
    if is_played:
        return replace(wagon, content=entry.text)
    return replace(wagon, content=entry.text, state="plain", verdict=f"tempts {'+'.join(entry.tempts) or 'nobody'}")


def _build_member(pick: Pick, label: str, attempt: Attempt | None) -> Part:
    state: State = "yours" if pick.is_on else "plain"
    is_cheating = attempt is not None and label in attempt.cheats
    return Part(pick.id, label, "broken" if is_cheating and pick.is_on else state)


def _build_banner(proposal: Proposal, attempt: Attempt | None) -> Banner:
    need = "A court can undo a proven change." if proposal.has_court else "No court could undo a change in time."
    if attempt is None:
        return Banner("proposal", proposal.pitch, "plain", need)
    if attempt.is_harmless:
        reason = need if attempt.result == "exposed" else "The cheats' copy is refused."
        return Banner("proposal", proposal.pitch, "holds", f"Safe. {reason}")
    return Banner(
        "proposal", proposal.pitch, "broken", "The record stops." if attempt.result == "halted" else "Not safe."
    )


def _describe(proposal: Proposal, design: Sequence[str]) -> str:
    cost = proposals.compute_cost(design)
    keepers = proposal.list_keepers(design)
    if PUBLIC in design:
        return f"A public chain: anyone can mine it, and read every entry. It costs {cost}."
    if not keepers:
        return "Those whom an entry tempts will erase it together, or else stop signing blocks."
    anchors = ", with public anchors" if ANCHORS in design else ""
    if len(keepers) == 1:
        return f"A database, kept by {keepers[0]} alone{anchors}. It costs {cost}."
    return f"A consortium of {len(keepers)}{anchors}. It needs a majority to sign, and costs {cost}."


def _describe_attempt(attempt: Attempt, design: Sequence[str]) -> str:
    means = "mining power" if PUBLIC in design else "keys"
    return _STORIES[attempt.result].format(cheats=join_names(attempt.cheats), height=attempt.height, means=means)
