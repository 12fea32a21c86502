"""The figure wallet shows the run's own balances and history, and the sheet that the Wallet screen would."""

import dataclasses
from functools import cache

import pytest
from msgspec.structs import replace

from app.base.glyphs import to_ascii
from app.course.gestures import build_moment, list_figures, touch
from app.course.lesson import fill_lesson
from app.course.solving import copy_run, iter_solution, play_entries
from app.course.subjects import read_subject
from app.course.wording import Reader
from app.figures.wallet import AMOUNT
from app.run.actions.signing_requests import draw_requests
from app.terminal.figures.sheet import Sheet
from app.terminal.figures.wallet import paint
from app.terminal.widgets.canvas import Canvas
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released


@cache
def list_starts(name, seed):
    lesson = read_released(name)
    return [copy_run(lesson, run) for run in iter_solution(lesson, seed)]


def begin(name, step, seed=1):
    run = copy_run(read_released(name), list_starts(name, seed)[step - 1])
    run.guess(0)
    return run


def build_wallet(run, **fields):
    """Return the step's wallet, even if another figure has taken its place."""
    moment = build_moment(run)
    return read_subject(moment.step.figure | fields).build(moment)


def read_balances(figure):
    return {asset.label: float(asset.whole.replace(" ", "") + asset.fraction) for asset in figure.assets}


def draw(figure, width, height):
    sheet = Sheet(Canvas(width, height), figure)
    paint(sheet, figure)
    return "\n".join("".join(row) for row in sheet.canvas.rows)


def test_the_history_hides_the_difference_that_the_sheet_brackets():
    run = begin("look-alike", 1)
    bait, deposit = build_wallet(run).rows
    assert bait.party == deposit.party
    touch(run, deposit.id)
    assert not build_wallet(run).review.warnings
    touch(run, "reject")
    touch(run, bait.id)
    review = build_wallet(run).review
    this, other = review.addresses
    assert "part in brackets is different" in review.warnings[0].text
    assert (this.start, this.end) == (other.start, other.end) == tuple(bait.party.split("…"))
    assert this.difference != other.difference


def test_a_rejected_sheet_signs_nothing():
    run = begin("look-alike", 1)
    touch(run, build_wallet(run).rows[0].id)
    touch(run, "reject")
    assert build_wallet(run).review is None
    assert run.progress.attempt is None


def test_a_payment_waits_and_then_leaves_the_balance_that_the_sheet_promised():
    run = begin("your-first-payment", 2)
    touch(run, build_wallet(run).focus)
    review = build_wallet(run).review
    assert review.effects == ("You pay 5 coins to Omar.",)
    before = read_balances(build_wallet(run))
    touch(run, "sign")
    assert (build_wallet(run).rows[0].state, read_balances(build_wallet(run))) == ("pending", before)
    play_entries(run)
    [coins] = build_wallet(run).assets
    assert f"→ {coins.whole}{coins.fraction} " in review.balance
    assert (build_wallet(run).rows[0].party, build_wallet(run).rows[0].note) == ("Omar", "1 confirmation")


def test_lists_a_transfer_that_a_stranger_has_planted():
    rows = build_wallet(begin("look-alike", 4)).rows
    assert {(row.label, row.what) for row in rows} == {("Sent", "0 GOLD"), ("Sent", "−10 GOLD")}


def test_items_show_measured_values_and_an_earlier_pick_makes_room():
    run = begin("fake-support", 3)
    rows = build_wallet(run).rows
    assert [row.what for row in rows] == ["30 coins"] * 4
    assert [row.party for row in rows] == sorted(row.party for row in rows)
    for row in rows[:3]:
        touch(run, row.id)
    assert [row.state for row in build_wallet(run).rows].count("yours") == 2
    assert build_wallet(run).rows[2].state == "yours"
    with pytest.raises(InvalidInput):
        build_wallet(run, items={"missing": {}})


def test_the_trail_after_a_choice_leaves_out_the_accounts_that_took_no_part():
    run = begin("fake-support", 2)
    touch(run, "holder-wallet/1")
    play_entries(run)
    [figure] = list_figures(run)
    assert [holder.label for holder in figure.holders] == ["Your account 1", "Your account 2", "The thief"]


def test_a_site_insists_after_a_rejection():
    run = begin("free-token", 1)
    [first] = build_wallet(run).replies
    touch(run, first.id)
    assert build_wallet(run).review.warnings[0].text.startswith("Unlimited approval")
    touch(run, "reject")
    assert len(build_wallet(run).replies) == 2
    assert first not in build_wallet(run).replies


def test_a_token_that_is_stolen_stays_on_the_card():
    run = begin("free-token", 1)
    touch(run, build_wallet(run).focus)
    touch(run, "sign")
    play_entries(run)
    assert read_balances(build_wallet(run))["GOLD"] == 0
    assert "500 GOLD less" in build_wallet(run).sentence


def test_revoking_removes_the_approval():
    run = begin("free-token", 2)
    touch(run, next(row.id for row in build_wallet(run).rows if row.party == "Trading bot"))
    assert build_wallet(run).review.effects == ("Trading bot can no longer take your GOLD.",)
    touch(run, "sign")
    play_entries(run)
    assert [row.party for row in build_wallet(run).rows] == ["Amara"]


def test_the_warning_follows_the_dragged_amount():
    run = begin("free-token", 3)
    touch(run, build_wallet(run).focus)
    assert build_wallet(run).review.warnings
    touch(run, AMOUNT, "0")
    review = build_wallet(run).review
    assert f"up to {build_wallet(run).find_control(AMOUNT).text} of your GOLD" in review.effects[0]
    assert not review.warnings


def test_a_choice_without_an_action_still_has_to_be_picked():
    run = begin("look-alike", 2)
    assert not run.progress.step.is_complete(build_moment(run).entries)
    touch(run, "reply watch")
    assert run.progress.step.is_complete(build_moment(run).entries)


def test_warnings_come_with_frauds_and_with_honest_requests():
    requests = draw_requests(1)
    figures = [build_wallet(begin("sign-or-reject", number)) for number in range(1, len(requests) + 1)]
    kinds = {(bool(asked.flaw), bool(figure.review.warnings)) for asked, figure in zip(requests, figures, strict=True)}
    assert len(kinds) == 4


def test_a_signed_approval_is_exploited():
    numbers = [number for number, request in enumerate(draw_requests(1), 1) if request.theft]
    assert numbers
    for number in numbers:
        run = begin("sign-or-reject", number)
        before = read_balances(build_wallet(run))["GOLD"]
        touch(run, "sign")
        play_entries(run)
        assert run.progress.setback
        assert read_balances(build_wallet(run))["GOLD"] < before


def test_a_class_pays_without_figures():
    for reader in (Reader.CLASS, Reader.CLASS_TERMINAL):
        steps = fill_lesson(read_released("your-first-payment"), 1, reader).step
        assert [(step.is_personal, step.figure) for step in steps] == [(True, {})] * 3


def test_a_teacher_can_drag_a_number_instead_of_choices():
    moment = build_moment(begin("free-token", 3), {"amount": "7", "wallet.opened": "yes"})
    step = moment.step
    number = replace(step.input[0], choices={}, min=1, max=9)
    varied = replace(step, input=(number,), do=("0s pay {amount} to Ines",))
    figure = read_subject(step.figure).build(dataclasses.replace(moment, step=varied))
    assert figure.review.effects == ("You pay 7 coins to Ines.",)
    assert figure.find_control(AMOUNT).most == 9


@pytest.mark.parametrize(
    "fields",
    [
        {"account": "Nobody"},
        {"input": "missing"},
        {"amount": "payee"},
        {"contacts": {"Friend": "Nobody"}},
        {"insists": {"from": "Shop", "text": "Well?", "replies": ["missing"]}},
    ],
)
def test_refuses_a_figure_that_does_not_fit_its_step(fields):
    with pytest.raises(InvalidInput):
        build_wallet(begin("look-alike", 1), **fields)


@pytest.mark.parametrize(("name", "step"), [("look-alike", 1), ("look-alike", 4), ("free-token", 3)])
def test_paints_the_wallet_and_its_sheet_at_any_size(name, step):
    run = begin(name, step)
    for _ in range(2):
        [figure] = list_figures(run)
        for size in ((1, 1), (9, 6), (30, 10), (200, 60)):
            draw(figure, *size)
        text = draw(figure, 78, 15)
        assert "?" not in to_ascii(text)
        assert figure.message.text in text
        touch(run, figure.focus, "0")
    assert figure.review.effects[0] in text
    assert all(address.start in text for address in figure.review.addresses)
