"""Payment links: written, parsed, and refused if invalid."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.errors import InvalidAddress, InvalidInput
from chain.units import Address, Amount
from chain.wallet.address import encode_address
from chain.wallet.payment_link import PaymentLink, format_link, is_link, parse_link

BAKERY = Address(bytes(range(20)))
TEXT = encode_address(BAKERY)


def test_a_link_has_recipient_amount_and_memo() -> None:
    link = PaymentLink(BAKERY, Amount(12_500_000_000), "Bakery & Sons", "two rolls + coffee")
    text = format_link(link)
    assert text == f"{TEXT}?amount=12.5&label=Bakery%20%26%20Sons&memo=two%20rolls%20%2B%20coffee"
    assert parse_link(text) == parse_link(f"  chainroom:{text}\n") == link


def test_a_link_may_have_only_an_address() -> None:
    assert parse_link(TEXT) == parse_link(TEXT + "?") == PaymentLink(BAKERY)
    assert format_link(PaymentLink(BAKERY)) == TEXT
    assert not is_link(TEXT)
    assert not is_link("Omar")
    assert is_link(f"{TEXT}?amount=1")


@given(
    st.integers(1, 10**18),
    st.text(max_size=40).filter(lambda text: text.isprintable()),
    st.text(st.characters(exclude_categories=["Cs"]), max_size=60),
)
def test_links_round_trip(amount: int, label: str, memo: str) -> None:
    link = PaymentLink(BAKERY, Amount(amount), label, memo)
    assert parse_link(format_link(link)) == link


def test_ignores_unknown_parameters_unless_required() -> None:
    assert parse_link(f"{TEXT}?colour=red&amount=2") == PaymentLink(BAKERY, Amount(2 * 10**9))
    with pytest.raises(InvalidInput, match="'req-escrow'"):
        parse_link(f"{TEXT}?req-escrow=1")


@pytest.mark.parametrize(
    ("query", "message"),
    [
        ("amount=1&amount=2", "each part once"),
        ("amount=0", "more than 0"),
        ("amount=-1", "amount"),
        ("amount=1e3", "amount"),
        ("amount=", "amount"),
        ("memo=%ff", "UTF-8"),
        ("label=" + "x" * 41, "at most 40"),
        ("memo=" + "x" * 3000, "at most 2048"),
    ],
)
def test_errors_explain_an_invalid_link(query: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        parse_link(f"{TEXT}?{query}")


def test_reports_a_mistyped_address() -> None:
    with pytest.raises(InvalidAddress):
        parse_link(TEXT[:-1] + "b?amount=1")
    with pytest.raises(InvalidInput, match="label"):
        format_link(PaymentLink(BAKERY, None, "x" * 41))


def test_rejects_lone_surrogates_and_ignores_the_case_of_the_scheme() -> None:
    for link in (PaymentLink(BAKERY, label="a\ud800"), PaymentLink(BAKERY, memo="a\ud800")):
        with pytest.raises(InvalidInput, match=r"U\+D800 at position 1"):
            format_link(link)
    assert parse_link(f"CHAINROOM:{TEXT.upper()}") == PaymentLink(BAKERY)


def test_parameter_names_are_case_insensitive() -> None:
    link = f"CHAINROOM:{TEXT.upper()}?AMOUNT=2.5&Label=BAKERY&MEMO=TWO%20ROLLS"
    assert parse_link(link) == PaymentLink(BAKERY, Amount(2_500_000_000), "BAKERY", "TWO ROLLS")
    with pytest.raises(InvalidInput, match="requires an unsupported feature"):
        parse_link(f"{link}&REQ-ESCROW=1")
    with pytest.raises(InvalidInput, match="each part once"):
        parse_link(f"{link}&amount=1")
