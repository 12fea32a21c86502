"""Trials of a design whose servers stand at sites.

The field `servers` has their number at each site, such as `2 2 1 0`, and the field `design` the settings of a protocol.
Under proof of work, the field `confirmations` says when a block counts as final.
"""

from typing import Final

from app.course.measurements.trials import DesignTrial, compute_trial_wait, has_trial_conflict, read_trial
from app.course.probe import Probe
from chain.errors import CommandRefused, InvalidInput

SERVERS: Final = "servers"
DESIGN: Final = "design"
CONFIRMATIONS: Final = "confirmations"
PROOF_OF_WORK: Final = "consensus.protocol=proof-of-work"


def measure_servers(probe: Probe, sites: int = 0) -> int:
    """Return the number of servers, or of those at the largest so many sites."""
    return sum(sorted(list_servers(probe), reverse=True)[: sites or None])


def measure_design_wait(probe: Probe, stopped: int, seconds: int) -> int:
    """Return the seconds until a new block is final after so many servers stop; -1 if none is within ``seconds``."""
    if stopped >= measure_servers(probe):
        return -1
    return compute_trial_wait(read_design(probe, "stop", stopped, seconds))


def measure_design_splits(probe: Probe, fault: str, struck: int, seconds: int) -> bool:
    """Return whether final blocks conflict after a `partition` of so many servers, or after they `collude`."""
    try:
        return has_trial_conflict(read_design(probe, fault, struck, seconds))
    except CommandRefused as refusal:
        raise InvalidInput("fault of a trial", fault, f"one that the design can have ({refusal})") from None


def list_servers(probe: Probe) -> list[int]:
    """Return the number of servers at each site. Raises InvalidInput."""
    text = probe.fields.get(SERVERS, "")
    if not all(word.isdecimal() for word in text.split()):
        raise InvalidInput(SERVERS, text, "a number for each site, such as 2 2 1 0")
    return [*map(int, text.split())]


def read_design(probe: Probe, fault: str, struck: int, seconds: int) -> DesignTrial:
    """Return the trial in which a fault strikes the first so many servers. Raises InvalidInput."""
    design = probe.fields.get(DESIGN, "")
    if PROOF_OF_WORK in design.split() and CONFIRMATIONS in probe.fields:
        design += f" consensus.confirmations={probe.fields[CONFIRMATIONS]}"
    fields = {"design": design, "nodes": str(measure_servers(probe))}
    return read_trial(probe._replace(fields=fields), fault, struck, seconds)
