"""Whatever the program prints, it accepts when it is pasted back."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from msgspec.structs import replace
from rich.console import Console
from rich.text import Text

from app.base import formatting
from app.base.entities import Entity
from app.base.formatting import format_coins, format_count, group_address, parse_moment, read_amount, shorten_hash
from app.base.text import wrap
from app.run.address_holders import Holders
from app.run.advice import explain_mistake
from app.run.payments.payment import format_signed
from app.terminal.widgets.internals import keep_numbers_on_one_line
from app.views.explorer.search import search
from chain.errors import InvalidAddress, InvalidInput
from chain.ledger.parameters import NINE_DECIMALS
from chain.wallet.address import decode_address, encode_address, encode_ethereum_address, shorten_address
from tests.helpers.runs import begin

addresses = st.binary(min_size=20, max_size=20)
amounts = st.integers(1, 10**20)
ledgers = st.sampled_from([NINE_DECIMALS, replace(NINE_DECIMALS, decimals=18)])
widths = st.integers(8, 60)


def break_lines(text, width):
    return "\n  ".join(wrap(text, width))


@given(addresses, widths)
def test_an_address_in_any_form_and_on_any_number_of_lines(address, width):
    for text in encode_address(address), group_address(encode_address(address)), encode_ethereum_address(address):
        assert decode_address(break_lines(text, width)) == address


@given(addresses)
def test_a_shortened_address_is_never_completed_for_a_payment(address):
    with pytest.raises(InvalidAddress) as refusal:
        decode_address(shorten_address(address))
    assert "Copy the whole address" in explain_mistake(refusal.value)


@given(amounts, ledgers)
def test_an_amount_with_separators_sign_and_unit(amount, ledger):
    signed = [format_signed(change, ledger, None) for change in (amount, -amount)]
    for text in formatting.format_amount(amount, ledger), format_coins(amount, ledger), *signed:
        assert read_amount(text, ledger) == amount


@given(st.integers(1, 10**6) | amounts, ledgers)
def test_a_rounded_amount_is_read_as_it_is_shown(amount, ledger):
    shown = format_coins(amount, ledger, 4)
    assert format_coins(read_amount(shown, ledger), ledger, 4) == shown


@pytest.mark.parametrize("text", ["-5", "5 GLD", "1e3", "CR", "−", "5 CR CR", "1e-10", "1,000 CR"])
def test_refuses_an_amount_that_was_never_printed_so(text):
    with pytest.raises(InvalidInput):
        read_amount(text, NINE_DECIMALS)


@given(amounts, st.integers(30, 60))
def test_an_amount_stays_on_one_line(amount, width):
    coins = format_coins(amount, NINE_DECIMALS)
    text = f"This costs up to {coins} with its fee."
    keep_numbers_on_one_line()
    assert any(coins in line for line in wrap(text, width))
    assert any(coins in line.plain for line in Text(text).wrap(Console(), width))


@given(st.integers(0, 10**9))
def test_a_block_number(height):
    for text in f"#{height}", f"#{height}′", f"Block #{height}", f"block {format_count(height)}":
        assert parse_moment(text, 0).height == height


@given(st.data(), widths)
def test_the_search_finds_whatever_it_is_called(data, width):
    world = begin("classroom", 3, 60).world
    holders = Holders(world)
    block = data.draw(st.sampled_from(world.tree.records[1:]))
    record = data.draw(st.sampled_from(world.transactions.records))
    node = data.draw(st.integers(0, world.node_count - 1))
    sender = record.signed.sender
    ethereum = encode_ethereum_address(sender)
    names = {
        Entity("block", block.hash): [block.hash.hex(), shorten_hash(block.hash), f"Block #{block.height}′"],
        Entity("transaction", record.id): [record.id.hex(), f"0x{record.id.hex()}", shorten_hash(record.id)],
        Entity("node", node): [formatting.name_node(world, node)],
        Entity("address", sender): [
            group_address(holders.write(sender)),
            holders.shorten(sender),
            holders.describe(sender),
            ethereum,
            f"{ethereum[:6]}…{ethereum[-4:]}",
        ],
    }
    for entity, texts in names.items():
        for text in texts:
            found = search(world, holders, break_lines(text, max(width, 16)), world.now_us)
            assert entity in [result.entity for result in found.results], text
