"""The Lab screen: protocols are selected and compared while the clock runs. Comparisons can be stopped."""

import csv
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager
from typing import Any

import pytest
from textual.pilot import Pilot

from app.base.storage.import_export import get_exports
from app.run.faults.syntax import add_faults
from app.run.protocols.presentation import rank_protocols
from app.run.saves.starting import read_shipped_scenario
from app.terminal.views.lab.lab import FIRST_CHOICE, LabView, read_span
from app.timeline.captions import _describe_run
from app.views.lab import scoreboard as present
from app.views.lab.experiments import summarize_scores
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build
from chain.simulation.report import compute_verdict
from chain.units import HOUR

VIEWS = ("lab",)
HEALTHY = compute_verdict(build(read_shipped_scenario("quiet")).world)
Start = Callable[..., AbstractAsyncContextManager[tuple[Any, Pilot[None]]]]


async def open_lab(app: Any, pilot: Pilot[None], span: str = "40s") -> LabView:
    await pilot.press("6", "down", "enter")
    view = app.home.get_view("lab")
    assert isinstance(view, LabView)
    view.query_one("Input").value = span  # type: ignore[attr-defined]
    await pilot.pause()
    return view


async def compare(app: Any, view: LabView, pilot: Pilot[None]) -> None:
    await pilot.press("c")
    await app.wait_until(lambda: view._worker is None)
    app.show()
    await pilot.pause()
    await pilot.pause()


async def test_compares_three_protocols_without_changing_the_run(start_still: Start) -> None:
    sizes = ((200, 50), (120, 36), (80, 24))
    async with start_still(seconds=10) as (app, pilot):
        view = await open_lab(app, pilot)
        for size in sizes:
            await pilot.resize_terminal(*size)
            assert "✓ Tendermint" in app.get_text(), size
            assert "○ Raft" in app.get_text(), size
        digest = app.run_shown.simulation.compute_digest()
        await compare(app, view, pilot)
        assert app.run_shown.simulation.compute_digest() == digest
        assert [score["protocol"] for score in view._scores] == list(FIRST_CHOICE)
        for size in reversed(sizes):
            await pilot.resize_terminal(*size)
            app.show()
            await pilot.pause()
            text = app.get_text()
            assert "until final" in text, size
            assert "Proof of Stake" in text, size
            assert len(view._board.columns) == 1 + 3, size  # all of them fit, even into 80 columns
            if size[0] < 100:
                await pilot.press("right_square_bracket")
                assert len(view._board.columns) == 1 + 3  # there is no other place for the first ones
                scores = view._scores
                view._scores = view._scores * 2
                for index in (1, 2, 3, 0):
                    await pilot.press("right_square_bracket")
                    assert view._first == index
                    assert len(view._board.columns) == 1 + 3
                view._scores = scores
                await pilot.press("v")
                assert "○ Raft" in app.get_text()
                await pilot.press("v")


async def test_enter_selects_a_protocol(start_still: Start) -> None:
    async with start_still(seconds=5) as (app, pilot):
        view = await open_lab(app, pilot)
        view._choice.focus()
        view._choice.cursor = rank_protocols().index("raft")
        await pilot.press("enter")
        assert view._chosen == ["proof-of-work", "tendermint", "proof-of-stake", "raft"]
        await pilot.press("enter")
        assert "raft" not in view._chosen


async def test_shows_progress_and_can_be_stopped(start_still: Start) -> None:
    async with start_still(seconds=5) as (app, pilot):
        view = await open_lab(app, pilot, span="20h")
        await pilot.press("c")
        await app.wait_until(lambda: view._comparison is not None and view._comparison.get_progress() > 0)
        app.show()
        app.show()
        await pilot.pause()
        assert "%" in app.get_text()
        assert "Select protocols" not in app.get_text()
        assert "Results appear here" in app.get_text()
        await pilot.press("1")  # another screen while it continues
        assert "Network" in app.get_text()
        assert view._worker is not None
        await pilot.press("6", "x")
        await pilot.pause()
        assert view._worker is None
        assert "stopped" in app.get_text()
        assert "Results appear here" not in app.get_text()


async def test_shows_invalid_settings_inline(start_still: Start) -> None:
    async with start_still(seconds=5) as (app, pilot):
        view = await open_lab(app, pilot, span="soon")
        await pilot.press("c")
        assert "soon" in app.get_text()
        view._chosen = []
        view.query_one("Input").value = "1m"  # type: ignore[attr-defined]
        await pilot.press("c")
        assert "Press enter to select" in " ".join(app.get_text().split())


async def test_a_row_has_an_explanation(start_still: Start) -> None:
    async with start_still(seconds=5) as (app, pilot):
        view = await open_lab(app, pilot)
        view._chosen = ["raft", "tendermint"]
        await compare(app, view, pilot)
        view._board.focus()
        await pilot.pause()
        labels = [measure.label for measure in present.MEASURES]
        rows = {
            "Nakamoto coefficient": "at least 1/3 of the stake",
            "cost of a majority": "not for sale",
            "final means": "for good",
        }
        for label, words in rows.items():
            view._board.cursor = labels.index(label)
            why = view.get_why()
            assert why is not None
            assert any(words in text for _, text in why.numbers)
            assert "docs/experiments.md" in why.text
        await pilot.press("question_mark")
        await pilot.pause()
        assert "final means" in app.get_text().lower()
        await pilot.press("escape")
        assert ", if honest" in app.get_text()  # more members than elsewhere, but only against crashes
        await pilot.press("e", "enter")
        await pilot.pause()
        raft, _ = csv.DictReader((get_exports() / "comparison.csv").read_text("utf-8-sig").splitlines())
        assert (raft["protocol"], raft["majority_unit"]) == ("raft", "members")
        view._choice.focus()
        await pilot.press("question_mark")
        assert "such as Bitcoin" in app.get_text()


def test_marks_the_best_value_unless_all_are_equal() -> None:
    measure = next(measure for measure in present.MEASURES if measure.key == "stale_rate")
    row = present.build_row(measure, *[[HEALTHY | {"stale_rate": 0.1}, HEALTHY | {"stale_rate": 0.0}]] * 2)
    assert [cell.text for cell in row] == ["stale blocks", "10.00 %", "✓ 0.00 %"]
    row = present.build_row(measure, *[[HEALTHY | {"stale_rate": 0.0}, HEALTHY | {"stale_rate": 0.0}]] * 2)
    assert [cell.text for cell in row] == ["stale blocks", "0.00 %", "0.00 %"]


def test_differences_within_noise_have_no_winner() -> None:
    measure = next(measure for measure in present.MEASURES if measure.key == "throughput_per_s")
    row = present.build_row(measure, *[[HEALTHY | {"throughput_per_s": 1.0}, HEALTHY | {"throughput_per_s": 0.99}]] * 2)
    assert not any("✓" in cell.text for cell in row)


def test_numbers_use_a_suitable_unit() -> None:
    def show(text: str, x: object) -> str:
        return present.Measure("", text, "").show(HEALTHY | {"x": x})

    assert show("{x:,.2f s}", None) == show("{x:bytes}", None) == "–"
    assert [show("{x:,.2f s}", 3), show("{x:bytes}", 12_345)] == ["3.00 s", "12.3 kB"]


def test_energy_has_one_row_in_one_unit() -> None:
    """Simulated miners are tiny, so two rows suggested that proof of work saves energy."""
    (row,) = (measure for measure in present.MEASURES if "energy" in measure.text)
    shown = [row.show(HEALTHY | {"energy_real_kwh": kwh, "virtual_seconds": 1800}) for kwh in (2_016_000.4, 285.2)]
    assert shown == ["4 032 001 kWh", "570 kWh"]
    assert "per hour" in row.label


def test_writes_the_dollar_sign_first() -> None:
    row = next(measure for measure in present.MEASURES if measure.label == "cost of a majority")
    shown = [row.show(HEALTHY | {"majority_cost": {"amount": 1202.4, "unit": unit}}) for unit in ("$", "CR")]
    assert shown == ["$1 202", "1 202 CR"]


def test_says_so_when_nothing_was_finalised() -> None:
    score = HEALTHY | {"finality": "economic", "finality_seconds_mean": None, "finality_seconds_median": None}
    row = next(measure for measure in present.MEASURES if measure.label == "until final, s")
    assert row.show(score) == "none yet"
    assert row.show(score | {"finality": "none"}) == "never"
    assert row.show(score | {"finality_seconds_mean": 6.5, "finality_seconds_median": 6}) == "6.50 / 6.00"


def test_liveness_is_not_judged_before_the_first_final_block() -> None:
    row = next(measure for measure in present.MEASURES if measure.label == "liveness")
    assert row.show(HEALTHY | {"finality": "economic", "final_blocks": 0}) == "no final block"


def test_the_span_is_limited_to_a_day() -> None:
    assert read_span(" 2h ") == 2 * HOUR
    for wrong in ("0s", "2d", "x", ""):
        with pytest.raises(InvalidInput):
            read_span(wrong)


async def test_a_halted_protocol_is_named_first_and_wins_no_row(start_still: Start) -> None:
    scenario = apply_settings(read_shipped_scenario("classroom"), ["network.nodes=4"])
    run = build(add_faults(scenario, ["30s stop half"]))
    async with start_still(size=(80, 24), seconds=1, run=run) as (app, pilot):
        view = await open_lab(app, pilot, "2m")
        await compare(app, view, pilot)
        assert "Tendermint · The chain has halted" in app.get_text()
        assert "Proof of Stake · Finality is stuck" in app.get_text()
        halted = [score for score in view._scores if score["protocol"] == "tendermint"]
        assert not any("✓" in present.build_row(row, view._scores, halted)[1].text for row in present.MEASURES)
        assert summarize_scores(halted).bars[0].note == "halted"


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_notes_stay_above_the_table_and_fail_no_protocol(start_still: Start, size: tuple[int, int]) -> None:
    run = build(read_shipped_scenario("attack-eclipse"), 3)
    async with start_still(size=size, seconds=1, run=run) as (app, pilot):
        view = await open_lab(app, pilot, "4m")
        await compare(app, view, pilot)
        text = app.get_text()
        assert "* Proof of Work · A double spend succeeded" in text
        assert "held at depth 6*" in text
        assert "held*" in text
        assert not any(map(present.has_failed, view._scores))
        assert "A double spend succeeded" in summarize_scores(view._scores).text
        assert "notes" not in present.build_scores_csv(view._scores)


async def test_a_wrong_clock_names_the_simplification(start_still: Start) -> None:
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.protocol=tendermint"]), rules_version=8)
    async with start_still(size=(80, 24), seconds=1, run=run) as (app, pilot):
        await pilot.press("f", *"clock-skew n03", "enter")
        await app.wait_until(lambda: "Simplified in" in app.get_text())
        assert "Simplified in tendermint" in _describe_run(app.run_shown, 0, has_commands=True).text
