"""The scoreboard of a protocol comparison."""

from collections.abc import Sequence
from pathlib import Path
from string import Formatter
from typing import Any, Final

import msgspec
from msgspec import Struct

from app.base.commands import name_key
from app.base.formatting import format_count
from app.base.models import Cell, Column, Explanation, Table
from app.run.csv_export import build_csv
from app.run.faults.verdict_words import (
    NOTE_MARK,
    describe_failures,
    describe_notes,
    format_seconds,
    name_liveness,
    name_safety,
)
from app.run.protocols.presentation import find_presentation
from chain.lab.finality_words import CORRECTIONS

Score = dict[str, Any]
NONE: Final = "–"
FINALITY_WORDS: Final = {"none": "never", "depth": "by depth", "economic": "economic", "instant": "instant"}
UNITS: Final = {
    "bytes": ((10**6, ",.1f", "MB"), (10**3, ",.1f", "kB"), (1, ",.0f", "B")),
    "share": ((0.01, ".2f", "%"),),
}
"""Units by kind of quantity, largest first: (minimum, number format, name)."""
LEAST_LEAD: Final = 0.02
"""Minimum relative difference between best and worst for a row to have a winner. Smaller ones are noise."""
LABEL_CELLS: Final = 20
SCORE_CELLS: Final = 17


def name_protocol(protocol: str, cells: int = SCORE_CELLS) -> str:
    """Return a protocol's title, or a shorter name if it does not fit into a column."""
    presentation = find_presentation(protocol)
    return presentation.title if len(presentation.title) <= cells else presentation.short or protocol


class _Words(Formatter):
    """Formats scores: a unit may follow the number format, quantities get a suitable unit, and None becomes a dash."""

    def format_field(self, value: Any, format_spec: str) -> str:
        if value is None:
            return NONE
        digits, space, unit = format_spec.partition(" ")
        if units := UNITS.get(format_spec):
            least, digits, unit = next((unit for unit in units if value >= unit[0]), units[-1])
            value = value / least
            space = " "
        text = f"{value:{digits}}"
        if "," in digits:
            text = text.replace(",", " ")
        return text + space + unit


class Measure(Struct, frozen=True, forbid_unknown_fields=True):
    """A row of the scoreboard, from scoreboard.toml."""

    label: str
    text: str
    """Format of the cells."""
    meaning: str
    """Explanation of the measure."""
    note: str = ""
    """Format of the values in the explanation, if different."""
    key: str = ""
    """Score that determines the best protocol; empty if there is none."""
    is_less_better: bool = True
    is_average_time: bool = False
    """Whether it can look good in a run that failed, since it covers only what has succeeded."""

    def show(self, score: Score, text: str = "") -> str:
        """Return the text of a protocol's cell."""
        final = "never" if score.get("finality") == "none" else "none yet"
        if score.get("finality_seconds_mean") is not None:
            final = _Words().vformat("{finality_seconds_mean:,.2f} / {finality_seconds_median:,.2f}", (), score)
        presentation = find_presentation(score.get("protocol", "none"))
        more = {
            "suits": presentation.suits,
            "until_final": final,
            "if_honest": ", if honest" * presentation.trusts_members,
            "energy_per_hour": _compute_hourly_energy(score),
            "price_of_majority": _format_price(score.get("majority_cost")),
            "final_means": FINALITY_WORDS.get(score.get("finality", "")),
            "safety": name_safety(score),
            "liveness": name_liveness(score),
            "longest_gap": format_seconds(score["longest_gap_seconds"]),
        }
        if corrected := CORRECTIONS.get((score.get("protocol", ""), score.get("finality", ""))):
            more["final_means"], more["finality_meaning"] = corrected
        cell = _Words().vformat(text or self.text, (), score | more)
        return f"! {cell}" if self.is_average_time and has_failed(score) else cell


def has_failed(score: Score) -> bool:
    """Return whether a run has lost safety or liveness."""
    return bool(describe_failures(score))


def describe_failed_runs(scores: Sequence[Score]) -> list[str]:
    """Return a line for each protocol that has lost safety or liveness."""
    failed = filter(has_failed, scores)
    return [f"{name_protocol(score['protocol'])} · {' '.join(describe_failures(score))}" for score in failed]


def describe_noted_runs(scores: Sequence[Score]) -> list[str]:
    """Return a line for each note on the verdicts, with the protocols to which it applies."""
    names: dict[str, list[str]] = {}
    for score in scores:
        for sentence in describe_notes(score):
            names.setdefault(sentence, []).append(name_protocol(score["protocol"]))
    return [f"{NOTE_MARK} {', '.join(protocols)} · {sentence}" for sentence, protocols in names.items()]


def _compute_hourly_energy(score: Score) -> float | None:
    """Return the real network's energy in kWh per hour, which doesn't depend on the length of the comparison."""
    energy_kwh = score.get("energy_real_kwh")
    return None if energy_kwh is None else energy_kwh * 3600 / score["virtual_seconds"]


def _format_price(cost: dict[str, Any] | None) -> str:
    """Return ``$202`` or ``128 CR``."""
    if cost is None:
        return NONE
    amount = format_count(round(cost["amount"]))
    return f"${amount}" if cost["unit"] == "$" else f"{amount} {cost['unit']}"


MEASURES: Final = msgspec.toml.decode(
    Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"), type=dict[str, tuple[Measure, ...]]
)["rows"]


def count_fitting(room_cells: int) -> int:
    """Return the number of protocols that fit into a width."""
    return max(1, (room_cells - LABEL_CELLS) // (SCORE_CELLS + 2))


def build_board(scores: Sequence[Score], first: int, room_cells: int, *, is_comparing: bool) -> Table[Measure]:
    """Return the scoreboard, with one row per measure and as many protocols as fit, from ``first`` on."""
    shown = scores[first : first + count_fitting(room_cells)]
    columns = [Column(name_protocol(score["protocol"]), SCORE_CELLS, "right", kind="quantity") for score in shown]
    advice = (
        f"Select protocols, then press {name_key('lab.compare')} to run each with the same seed, people and network"
    )
    return Table(
        "",
        (Column("", LABEL_CELLS, kind="sentence"), *columns),
        MEASURES if scores else (),
        lambda measure: build_row(measure, scores, shown),
        empty="Results appear here as each protocol finishes" if is_comparing else advice,
        explain=lambda measure: explain_measure(measure, scores),
    )


def build_scores_csv(scores: Sequence[Score]) -> str:
    """Return the figures behind the scoreboard, with a row for each protocol."""
    rows = []
    for score in scores:
        row: Score = {}
        for key, value in score.items():
            if key == "majority_cost":
                row |= {f"majority_{name}": part for name, part in value.items()}
            elif key not in ("halts", "notes"):
                row[key] = value
        rows.append({key: "" if value is None else str(value) for key, value in row.items()})
    columns = list(rows[0])
    return build_csv(columns, [[row[column] for column in columns] for row in rows])


def explain_protocol(protocol: str) -> Explanation:
    """Return what a protocol is made for, who proposes blocks, and what protects them."""
    presentation = find_presentation(protocol)
    proposer, final = (presentation.explained[key][1] for key in ("proposer", "final"))
    text = f"{presentation.suits[1]} Who proposes the next block? {proposer} What protects a final block? {final}"
    return Explanation(presentation.title, text=text)


def build_row(measure: Measure, scores: Sequence[Score], shown: Sequence[Score]) -> list[Cell]:
    """Return a row of the scoreboard. The best protocol that has not failed is marked, unless all are similar."""
    sound = [score for score in scores if not has_failed(score)]
    values = [score[measure.key] for score in sound if measure.key and score[measure.key] is not None]
    best = None
    if values and max(values) - min(values) > LEAST_LEAD * max(values):
        best = min(values) if measure.is_less_better else max(values)
    cells = [Cell(measure.label, "muted")]
    for score in shown:
        if best is not None and score[measure.key] == best and not has_failed(score):
            cells.append(Cell(f"✓ {measure.show(score)}", "good"))
        else:
            cells.append(Cell(measure.show(score), "text"))
    return cells


def explain_measure(measure: Measure, scores: Sequence[Score]) -> Explanation:
    """Return an explanation of a row, with every protocol's value."""
    numbers = tuple((name_protocol(score["protocol"]), measure.show(score, measure.note)) for score in scores)
    text = f"{measure.meaning} The formula is in docs/experiments.md."
    return Explanation(measure.label.capitalize(), "", numbers, text)
