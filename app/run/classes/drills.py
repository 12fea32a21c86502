"""The totals of a class's closed scam drills, which are the part ``drills`` of its record."""

from collections import Counter
from dataclasses import dataclass, replace
from typing import Any, Final, Literal

import msgspec

from app.run.work import name_part

BaitName = Literal["bonus", "doubling", "approval", "honest"]
Parts = dict[str, dict[str, Any]]
PART: Final = "drills"


@dataclass(frozen=True)
class DrillTotals:
    """What a drill has shown. The fields are named as in ``Bait`` (app/server/classroom/bait.py)."""

    name: BaitName = "bonus"
    text: str = ""
    why: str = ""
    result: tuple[int, int] | None = None
    """How many have signed and rejected it."""
    revealed_ms: int = 0
    """Orders the drills. Those of earlier releases have their position instead, since their time is unknown."""

    @property
    def content(self) -> DrillTotals:
        """What all copies of the drill have in common."""
        return replace(self, revealed_ms=0)

    def identify(self, origin: str | int) -> str:
        """Return the lasting id. If two computers have revealed one drill with different totals, both are kept."""
        return name_part("drill", (origin, self.content))


def _read[T](parts: Parts, name: str, key: str, kind: type[T], default: T) -> T:
    """Return a value from a part. A damaged one doesn't keep the class from opening."""
    try:
        return msgspec.convert(parts.get(name, {}).get(key, default), kind, str_keys=True)
    except msgspec.ValidationError:
        return default


def _read_kept(parts: Parts) -> dict[str, DrillTotals]:
    return _read(parts, PART, "revealed", dict[str, DrillTotals], {})


def _build_part(drills: dict[str, DrillTotals]) -> Parts:
    return {PART: {"revealed": msgspec.json.decode(msgspec.json.encode(drills))}} if drills else {}


def _list_staged(parts: Parts) -> list[DrillTotals]:
    """Return the revealed drills with answers that the plan remembers, and then the one on the pages."""
    planned = _read(parts, "stage", "drills", dict[int, DrillTotals], {})
    drills = [planned[position] for position in sorted(planned)]
    shown = _read(parts, "drill", "bait", DrillTotals, DrillTotals())
    if shown != planned.get(_read(parts, "stage", "position", int, 0)):  # after a return, it is in both places
        drills.append(shown)
    return [drill for drill in drills if any(drill.result or ())]


def adopt_drills(parts: Parts) -> Parts:
    """Return the part with the drills that releases up to 0.14.0 left on the stage. Their ids are their content's."""
    kept = _read_kept(parts)
    known = Counter(drill.content for drill in kept.values())
    repeats = Counter[DrillTotals]()
    for position, drill in enumerate(_list_staged(parts)):
        repeats[drill] += 1
        if repeats[drill] > known[drill]:
            kept[drill.identify(repeats[drill])] = replace(drill, revealed_ms=position)
    return _build_part(kept)


def merge_drills(leading: Parts, other: Parts) -> Parts:
    """Return the part with the drills of two copies."""
    return _build_part(_read_kept(other) | _read_kept(leading))
