"""A channel with vouchers pays once, and only what the payer has signed for it."""

import pytest
from stage import ALICE, BOB, CAROL, COIN, Reverted, Stage

from chain.crypto import secp256k1
from chain.crypto.keccak import compute_keccak

PAYER = ALICE
PAYEE = BOB
KEY = 7
HOUR_S = 3600


def sign(address, total, key=KEY):
    signature = secp256k1.sign(key, compute_keccak(bytes(12) + address + total.to_bytes(32)))
    return 27 + signature[64], signature[:32], signature[32:64]


@pytest.fixture
def channel():
    return Stage().deploy("voucher_channel", PAYER, PAYEE, secp256k1.compute_address(KEY), HOUR_S, value=20 * COIN)


def test_the_payee_gets_one_total_and_the_payer_the_rest(channel):
    before = {address: channel.stage.get_balance(address) for address in (PAYER, PAYEE)}
    channel.send(PAYEE, "close", 8 * COIN, *sign(channel.address, 8 * COIN))
    assert [channel.stage.get_balance(address) - was for address, was in before.items()] == [12 * COIN, 8 * COIN]
    with pytest.raises(Reverted, match="already closed"):
        channel.send(PAYEE, "close", 9 * COIN, *sign(channel.address, 9 * COIN))


def test_refuses_what_was_not_signed_for_it_or_is_not_covered(channel):
    attempts = [
        (PAYEE, 9, sign(channel.address, 8), "not signed"),
        (PAYEE, 8, sign(CAROL, 8), "not signed"),
        (PAYEE, 8, sign(channel.address, 8, key=KEY + 1), "not signed"),
        (PAYEE, 8, (0, bytes(32), bytes(32)), "not signed"),
        (PAYEE, 20 * COIN + 1, sign(channel.address, 20 * COIN + 1), "more than the deposit"),
        (PAYER, 8, sign(channel.address, 8), "not the payee"),
    ]
    for sender, total, signature, reason in attempts:
        with pytest.raises(Reverted, match=reason):
            channel.send(sender, "close", total, *signature)


def test_the_payer_takes_everything_back_only_after_the_deadline(channel):
    with pytest.raises(Reverted, match="before the deadline"):
        channel.send(PAYER, "take_back")
    channel.stage.pass_time(HOUR_S)
    with pytest.raises(Reverted, match="not the payer"):
        channel.send(CAROL, "take_back")
    channel.send(PAYER, "take_back")
    assert channel.stage.get_balance(channel) == 0
    with pytest.raises(Reverted, match="already closed"):
        channel.send(PAYEE, "close", 8, *sign(channel.address, 8))
