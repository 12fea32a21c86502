"""A payment channel pays for the hash preimage that is shown, and nothing else."""

import pytest
from stage import ALICE, BOB, CAROL, COIN, Contract, Reverted, Stage

from chain.crypto.keccak import compute_keccak

PAYER = ALICE
PAYEE = BOB
STRANGER = CAROL
HOUR_S = 3600


def hash_often(word: bytes, times: int) -> bytes:
    for _ in range(times):
        word = compute_keccak(word)
    return word


SECRET = b"s" * 32


@pytest.fixture
def channel() -> Contract:
    """A hundred payments of a coin."""
    return Stage().deploy("channel", PAYER, PAYEE, hash_often(SECRET, 100), COIN, HOUR_S, value=100 * COIN)


def test_the_payee_gets_the_proven_amount_and_the_payer_the_rest(channel: Contract) -> None:
    stage = channel.stage
    before = [stage.get_balance(address) for address in (PAYER, PAYEE)]
    channel.send(PAYEE, "close", 30, hash_often(SECRET, 70))
    assert [stage.get_balance(address) - was for address, was in zip((PAYER, PAYEE), before, strict=True)] == [
        70 * COIN,
        30 * COIN,
    ]
    with pytest.raises(Reverted, match="more than there is"):
        channel.send(PAYEE, "close", 30, hash_often(SECRET, 70))


@pytest.mark.parametrize(
    ("who", "payments", "word", "message"),
    [
        (PAYEE, 31, hash_often(SECRET, 70), "not the word"),
        (PAYEE, 29, hash_often(SECRET, 70), "not the word"),
        (PAYEE, 101, SECRET, "more than there is"),
        (PAYEE, 10_001, SECRET, "too many payments"),
        (PAYER, 100, SECRET, "not the payee"),
        (STRANGER, 100, SECRET, "not the payee"),
    ],
)
def test_the_payee_cannot_claim_more_than_is_proven(
    channel: Contract, who: bytes, payments: int, word: bytes, message: str
) -> None:
    with pytest.raises(Reverted, match=message):
        channel.send(who, "close", payments, word)


def test_the_payer_is_refunded_only_after_the_deadline(channel: Contract) -> None:
    with pytest.raises(Reverted, match="before the deadline"):
        channel.send(PAYER, "take_back")
    channel.stage.pass_time(HOUR_S)
    with pytest.raises(Reverted, match="not the payer"):
        channel.send(STRANGER, "take_back")
    channel.send(PAYER, "take_back")
    assert channel.stage.get_balance(channel) == 0
