"""In the challenge “proposals”, a learner designs a shared record for each of four cases, which the seed draws.

A design is a list of words: `a` to `d` for those who keep the record, and `anchors` if its hashes go to a public chain.
The design `public` puts the record itself there.
"""

from typing import Final

from app.base.formatting import join_names
from app.course import proposals
from app.course.probe import Probe

_FAILURES: Final = {
    "rewritten": "With enough keys in the hands of {cheats}, entry {height} is gone, and every block is valid.",
    "exposed": "The anchor exposes {cheats}. But no court will help here, and entry {height} stays erased.",
    "halted": "Entry {height} survives. But without {cheats}, the other keepers are no majority, and the record stops.",
}


def measure_design_result(probe: Probe, number: int, design: str) -> str:
    """Return what comes of the worst attempt to cheat: `rewritten`, `exposed`, `halted` or `refused`; or `unkept`."""
    attempt = _try(probe, number, design)
    return attempt.result if attempt else "unkept"


def measure_design_is_safe(probe: Probe, number: int, design: str) -> bool:
    """Return whether every attempt is refused, or exposed where a court can act."""
    attempt = _try(probe, number, design)
    return attempt is not None and attempt.is_harmless


def measure_design_cost(_: Probe, design: str) -> int:
    """Return what a design costs: 2 for each keeper, 1 for anchors, and 9 for a public chain."""
    return proposals.compute_cost(str(design).split())


def measure_best_design(probe: Probe, number: int) -> str:
    """Return one of the cheapest safe designs for a proposal."""
    return " ".join(_draw(probe, number).best_design)


def measure_design_review(probe: Probe, number: int, design: str) -> str:
    """Return why a design fails or is too dear, or else what its proposal teaches."""
    proposal = _draw(probe, number)
    attempt = _try(probe, number, design)
    if attempt is None:
        return "Anchors hold only hashes. Somebody has to keep the record itself."
    if not attempt.is_harmless:
        return _FAILURES[attempt.result].format(cheats=join_names(attempt.cheats), height=attempt.height)
    cost = measure_design_cost(probe, design)
    if cost > proposals.compute_cost(proposal.best_design):
        return f"That is safe, but it costs {cost}. A simpler design would protect this record too."
    return proposal.moral


def _draw(probe: Probe, number: int) -> proposals.Proposal:
    return proposals.draw_proposal(probe.world.setup.seed, int(number))


def _try(probe: Probe, number: int, design: str) -> proposals.Attempt | None:
    proposal = _draw(probe, number)
    words = str(design).split()
    proposals.compute_cost(words)  # refuses unknown words
    if not proposals.is_kept(words):
        return None
    return proposals.find_worst_attempt(
        proposal, proposals.start_trial(proposal, words, probe.world.setup.rules_version)
    )
