"""The figures of a payment channel agree with its contract."""

import pytest

from app.course.gestures import touch
from app.course.solving import play_entries
from app.terminal.figures import blocks, flows
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read
from tests.helpers.channel_lesson import RUN, VERDICT

PAYING = f"""{VERDICT}
input = [{{ key = "total", label = "Total", min = 0, max = 7, start = "0" }}]
do = ["0s redeem {{total}} from Ines to you", "1s mine-block node=0"]
solution = {{ total = "6" }}
figure = {{ is = "flows", of = "channel", from = "Ines", total = "total", price = 3 }}
"""
PICKING = f"""{VERDICT}
input = [{{ key = "card", label = "Card", choices = {{ A = "5", B = "5 signed 2", C = "5 for voucher_channel_1" }} }}]
do = ["0s redeem {{card}} from Ines to you", "1s mine-block node=0"]
solution = {{ card = "A" }}
figure = {{ is = "flows", of = "vouchers", from = "Ines", pick = "card" }}
"""
WAITING = f"""{VERDICT}
input = [{{ key = "at", label = "After block", min = 1, max = 2 }}]
do = [
  "{{at}}5s redeem 1 from Ines to you",
  "22s as Ines tip 500 call voucher_channel_2 take_back",
  "1s mine-block node=0",
  "10s mine-block node=0",
  "20s mine-block node=0",
  "30s mine-block node=0",
]
solution = {{ at = "1" }}
figure = {{ is = "blocks", of = "deadline", drag = "at", deadline = 3, title = "Too late", says = "Choose." }}
"""


def test_each_payment_signs_a_new_voucher_and_sends_no_transaction():
    run = begin(PAYING, RUN)
    sent = len(run.world.transactions)
    signatures = set()
    for _ in range(3):
        touch(run, "channel-pay")
        signatures.add(get_figure(run).holders[1].note.split()[-1])
    assert len(signatures) == 2, "the third would pass the input's maximum"
    assert len(run.world.transactions) == sent
    assert "6 coins" in read(draw(flows, get_figure(run)))
    assert play_entries(run)


@pytest.mark.parametrize("index", [1, 2, 3])
def test_the_contract_pays_a_voucher_only_if_its_card_has_the_deposits_channel_and_key(index):
    run = begin(PICKING, RUN)
    holders = get_figure(run).holders
    touch(run, holders[index].id)
    draw(flows, get_figure(run))
    assert play_entries(run) == (holders[index].note == holders[0].note) == (index == 1)


@pytest.mark.parametrize(("stop", "marks"), [("0", ["", "", "✓", "◆"]), ("1", ["", "", "", "✗"])])
def test_marks_the_block_that_takes_the_closing(stop, marks):
    run = begin(WAITING, RUN)
    touch(run, "at", stop)
    play_entries(run)
    figure = get_figure(run)
    draw(blocks, figure)
    assert [block.mark for block in figure.lanes[0].blocks] == marks


@pytest.mark.parametrize(
    ("step", "words"),
    [
        (PAYING.replace('from = "Ines"', 'from = "Omar"'), "whose channel is in a block"),
        (PAYING.replace("price = 3", "price = 8"), "at least the price"),
        (PICKING.replace("5 signed 2", "5 forged"), "12 signed 2"),
        (WAITING.replace("deadline = 3", "deadline = 4"), "from the deadline"),
    ],
    ids=["payer", "price", "voucher", "deadline"],
)
def test_refuses_a_lesson_that_does_not_fit(step, words):
    with pytest.raises(InvalidInput, match=words):
        get_figure(begin(step, RUN))
