"""Cheques, phrases, messages and shops show what the run says, and a prediction shows no outcome."""

from decimal import Decimal
from functools import cache

import pytest

from app.base.glyphs import to_ascii
from app.course.catalogue import find_lesson, iter_lessons
from app.course.gestures import list_figures, touch
from app.course.solving import Stages, play_entries
from app.figures.wallet import AMOUNT
from app.terminal.figures.cursor import measure_areas
from app.terminal.figures.sheet import Sheet
from app.terminal.figures.wallet import paint
from app.terminal.widgets.canvas import Canvas


@cache
def get_stages(name):
    return Stages(next(lesson for lesson in iter_lessons() if lesson.name == name), 1)


def begin(name, step_id):
    stages = get_stages(name)
    run = stages.open([step.id for step in stages.lesson.step].index(step_id))
    run.guess(0)
    return run


def show(run):
    return list_figures(run)[0]


@pytest.mark.parametrize("seed", range(1, 7))
def test_the_rounded_balances_and_their_change_add_up(seed):
    run = Stages(find_lesson("your-first-payment"), seed).open(1)
    run.guess(0)
    before = show(run).assets[0]
    play_entries(run)
    after = show(run).assets[0]
    change = Decimal(after.change.replace("−", "-"))
    assert Decimal(before.whole + before.fraction) + change == Decimal(after.whole + after.fraction)
    assert show(run).sentence == f"The wallet holds {-change} coins less than before."


def test_a_key_signs_each_amount_differently():
    run = begin("signatures", "sign")
    touch(run, "signer-private")
    first = show(run).cheque
    touch(run, AMOUNT, "2")
    second = show(run).cheque
    assert first.bits != second.bits
    assert first.verdict.state == second.verdict.state == "holds"


def test_a_copied_signature_stays_the_same_and_fits_one_amount():
    run = begin("signatures", "verify")
    cheques = []
    for amount in range(1, 16):
        touch(run, AMOUNT, str(amount))
        cheques.append(show(run).cheque)
    assert len({cheque.bits for cheque in cheques}) == 1
    assert [cheque.verdict.state for cheque in cheques].count("holds") == 1


def test_a_predicted_cheque_is_judged_only_after_the_commit():
    run = begin("signatures", "steal")
    touch(run, "signer-own")
    assert show(run).cheque.verdict.state == "pending"
    assert not play_entries(run)
    assert show(run).cheque.verdict.state == "broken"


def test_the_thief_reaches_phrases_only_after_the_commit():
    run = begin("keys", "refuge")
    touch(run, "account-gift")
    assert {phrase.state for phrase in show(run).keyring.phrases} == {"plain"}
    play_entries(run)
    keyring = show(run).keyring
    assert sorted(phrase.state for phrase in keyring.phrases) == ["broken", "broken", "broken", "holds"]
    assert keyring.thief.coins == "79.8 coins", "after two fees"


def test_every_message_can_be_ignored_and_each_reply_changed():
    run = begin("keys", "messages")
    senders = []
    while (figure := show(run)).message:
        assert not figure.has_button
        senders.append(figure.message.label)
        touch(run, next(reply.id for reply in figure.replies if reply.id.endswith("ignore")))
    assert [row.party for row in figure.rows] == senders
    touch(run, figure.rows[2].id)
    assert show(run).message.label == senders[2]


def test_a_bait_can_be_ignored_before_and_after_it_insists():
    run = begin("free-token", "gift")
    first = show(run)
    touch(run, "reply verify")
    touch(run, "reject")
    second = show(run)
    assert {reply.id for reply in first.replies} & {reply.id for reply in second.replies} == {"reply ignore"}


def test_the_bar_on_the_sheet_follows_the_allowance_up_to_the_balance():
    run = begin("free-token", "approve")
    touch(run, show(run).focus)
    assert show(run).review.bars[0].share == 1
    touch(run, AMOUNT, "1")
    assert show(run).review.bars[0].share == 50 / 500


def test_a_wallet_without_warnings_still_shows_both_addresses():
    run = begin("look-alike", "pay-rest")
    matches = []
    for reply in show(run).replies:
        touch(run, reply.id)
        review = show(run).review
        invoice, request = review.addresses
        assert not review.warnings
        matches.append(invoice.start == request.start)
        touch(run, "reject")
    assert sorted(matches) == [False, False, True]


def test_a_sale_leaves_the_shop_as_its_preview_said():
    run = begin("honeypot", "dump")
    untouched = show(run).rows
    touch(run, AMOUNT, "2")
    preview = show(run).rows
    play_entries(run)
    assert untouched != preview == show(run).rows


@pytest.mark.parametrize(
    ("name", "step_id"),
    [("signatures", "forge"), ("keys", "refuge"), ("honeypot", "dump"), ("honeypot", "sellable")],
)
def test_paints_at_any_size_with_all_controls_within_reach(name, step_id):
    figure = show(begin(name, step_id))
    for size in [(1, 1), (20, 5), (160, 40), (78, 13)]:
        sheet = Sheet(Canvas(*size), figure)
        paint(sheet, figure)
    assert "?" not in to_ascii("".join("".join(row) for row in sheet.canvas.rows))
    drawn = {control.id for control in figure.controls if not getattr(control, "is_in_bar", False)}
    assert set(measure_areas(sheet.canvas)) == drawn
