"""The checks of a raw Ethereum transaction, and the wallet's review of it."""

import pytest

from app.run.payments.tokens import encode_call
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.crypto.secp256k1 import N
from tests.app.views.explorer.inspector.builders import Verdict
from tests.helpers.raw_ethereum import OTHER, SIGNER, delegate, sign


@pytest.mark.parametrize(
    ("changes", "least", "words"),
    [
        ({}, 21_000, "Too low"),
        ({"access_list": ((OTHER, (1, 2)),)}, 27_200, "Too low"),
        (delegate(OTHER), 46_000, "Too low"),
        ({"to": None}, 53_000, "It breaks EIP-2"),
        ({"to": None, "type": 0, "chain_id": 0}, 53_000, "Valid until EIP-2 "),
        ({"to": None, "data": b"\0"}, 53_006, "Valid until EIP-3860"),
        ({"data": b"\1"}, 21_040, "Valid until EIP-7623"),
        ({"data": b"\1" * 2000, **delegate(OTHER)}, 101_000, "It breaks EIP-7623"),
    ],
)
def test_the_gas_limit_must_cover_the_intrinsic_gas(changes, least, words):
    assert Verdict(sign(**changes, gas_limit=least)).failed == []
    verdict = Verdict(sign(**changes, gas_limit=least - 1))
    assert verdict.failed == ["gas limit"]
    assert words in verdict.texts["gas limit"]


@pytest.mark.parametrize(
    ("field", "allowed", "refused", "check"),
    [
        ("max_tip_per_gas", 9, 10, "tip"),
        ("gas_limit", 2**24, 2**24 + 1, "gas limit"),
        ("nonce", 2**64 - 2, 2**64 - 1, "form"),
        ("nonce", b"\1", b"\0\1", "form"),
        ("chain_id", 1, 0, "form"),
        ("access_list", ((OTHER, ()),), ((OTHER[1:], ()),), "form"),
        pytest.param("data", bytes(49_152), bytes(49_153), "size", id="initcode"),
    ],
)
def test_a_field_has_its_limit(field, allowed, refused, check):
    assert Verdict(sign(to=None, **{field: allowed})).failed == []
    assert Verdict(sign(to=None, **{field: refused})).failed == [check]


def test_another_chain_may_have_other_limits():
    verdict = Verdict(sign(chain_id=42161, gas_limit=2**24 + 1))
    assert (verdict.fields["network"], verdict.results["gas limit"]) == ("Arbitrum One", "not checked")


@pytest.mark.parametrize(("s", "failed"), [(N // 2, []), (N // 2 + 1, ["low s"])])
def test_a_high_s_was_valid_in_its_day(s, failed):
    verdict = Verdict(encode_rlp([*decode_rlp(sign(type=0, chain_id=0))[:-1], s]))
    assert verdict.failed == failed
    assert ("Valid until EIP-2" in verdict.texts["low s"]) == bool(failed)


@pytest.mark.parametrize(
    ("count", "version", "words"),
    [(6, 1, []), (7, 1, ["Valid"]), (9, 1, ["Valid"]), (10, 1, ["Too"]), (1, 2, ["A"])],
)
def test_blobs_have_a_limit_and_a_version(count, version, words):
    items = decode_rlp(sign()[1:])
    verdict = Verdict(b"\3" + encode_rlp([*items[:-3], 1, [bytes([version] * 32)] * count, *items[-3:]]))
    assert [verdict.texts[name].split()[0] for name in verdict.failed] == words


@pytest.mark.parametrize(
    ("changes", "effect", "warnings"),
    [
        ({"value": 15 * 10**17}, "You pay 1.5 ETH to 0x1111", []),
        ({"value": 1, "to": bytes(20)}, "You pay", ["loss"]),
        ({"value": 1, "to": SIGNER[:8] + bytes(4) + SIGNER[12:]}, "You pay", ["look-alike"]),
        ({"data": encode_call("transfer(address,uint256)", 0, 5)}, "5 units", ["loss"]),
        ({"data": encode_call("approve(address,uint256)", OTHER, 10**33)}, "any amount", ["unlimited-approval"]),
        ({"data": encode_call("approve(address,uint256)", OTHER, 10**33 - 1)}, f"0x{OTHER.hex()} to take up to", []),
        ({"data": encode_call("approve(address,uint256)", OTHER, 0)}, "no longer", []),
        ({"data": encode_call("approve(address,uint256)", OTHER, 1)[:-1]}, "unknown effects", []),
        ({"data": encode_call("setApprovalForAll(address,bool)", OTHER, 1)}, "all of", ["unlimited-approval"]),
        ({"data": encode_call("setApprovalForAll(address,bool)", OTHER, 0)}, "no longer", []),
        ({"data": encode_call("transferFrom(address,address,uint256)", SIGNER, OTHER, 5)}, "to 0x2222", []),
        ({"data": encode_call("transferFrom(address,address,uint256)", OTHER, SIGNER, 5)}, "unknown effects", []),
        (delegate(OTHER), "a fee of up to 0.000000000009 ETH", ["unlimited-approval"]),
        (delegate(bytes(20)), "a fee", []),
    ],
)
def test_gets_the_wallets_review(changes, effect, warnings):
    review = Verdict(sign(**changes)).fields
    assert effect in review["effects"][0]
    assert [warning["kind"] for warning in review["warnings"]] == warnings
