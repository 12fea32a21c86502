"""The learner's scripts in the inputs ``lock`` and ``unlock``, against a spender who uses all that is public."""

from contextlib import suppress
from typing import TYPE_CHECKING, Final

from app.course.probe import Probe
from chain.errors import InvalidInput

if TYPE_CHECKING:
    from app.views.explorer.inspector.adversary import Finding

ANY_HEIGHT: Final = 499_999_999


def measure_script_error(probe: Probe, lock: str = "") -> str:
    """Return why the input `unlock` doesn't open a lock, by default the input `lock`; empty if it does."""
    from app.views.explorer.inspector.assembler import run_own
    from app.views.explorer.inspector.narration import describe_error

    try:
        return describe_error(run_own(lock or probe.fields["lock"], probe.fields["unlock"]).trace)
    except InvalidInput:
        return "a word isn't Script"


def measure_can_open(probe: Probe, name: str, lock_time: int) -> bool:
    """Return whether a search finds a script that opens the input `lock` with one person's key, at a lock time."""
    from app.views.explorer.inspector.adversary import find_own_spend

    with suppress(InvalidInput):
        return find_own_spend(*_read_scripts(probe), str(name), _limit(lock_time)).spend is not None
    return False


def measure_opens_without(probe: Probe, lacks: str, until: int = ANY_HEIGHT) -> bool:
    """Return whether a thief finds a script for the input `lock` without some signatures or words, such as
    `'sig(Ana) sig(Ben)'` or `'tulip'`, up to a height. She has all other keys, and has seen the input `unlock`.
    """
    finding = _find_theft(probe, lacks, until)
    return finding is not None and finding.spend is not None


def measure_lock_needs(probe: Probe, lacks: str, until: int = ANY_HEIGHT) -> bool:
    """Return whether every way through the input `lock` is shown to need one of these signatures or words, up to a
    height. Judge a lock by this: a search that has found no script proves nothing.
    """
    finding = _find_theft(probe, lacks, until)
    return finding is not None and finding.is_ruled_out


def _read_scripts(probe: Probe) -> tuple[str, str]:
    return probe.fields["lock"], probe.fields.get("unlock", "")


def _limit(height: int) -> int:
    return max(0, min(ANY_HEIGHT, int(height)))


def _find_theft(probe: Probe, lacks: str, until: int) -> Finding | None:
    from app.views.explorer.inspector.adversary import find_theft

    with suppress(InvalidInput):
        return find_theft(*_read_scripts(probe), str(lacks), _limit(until))
    return None
