"""What is still read as an Ethereum transaction, who has signed it, and which of several rules it breaks."""

import pytest

from app.run.payments.tokens import encode_call
from app.views.explorer.inspector.ethereum import read_ethereum
from app.views.explorer.inspector.ethereum_review import build_review
from app.views.explorer.inspector.reading import flip_bit
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.crypto import secp256k1
from chain.crypto.keccak import compute_keccak
from tests.app.views.explorer.inspector.builders import Verdict
from tests.helpers.raw_ethereum import KEY, OTHER, SIGNER, delegate, sign

BLOB_HASH = b"\1" + bytes(31)
TOKENS = f"tokens at 0x{'11' * 20}"


def write(kind, **changes):
    """Return a transaction of a type in which some items were replaced after signing."""
    items = read_ethereum(sign(**delegate(OTHER)) if kind == 4 else sign(type=min(kind, 2))).items
    if kind == 3:
        signature = {name: items.pop(name) for name in "vrs"}
        items |= {"max_fee_per_blob_gas": 3, "blob_hashes": [BLOB_HASH] * 2, **signature}
    prefix = bytes([kind]) if kind else b""
    return prefix + encode_rlp(list((items | changes).values()))


@pytest.mark.parametrize(("kind", "chain_id"), [(0, 0), (0, 1), (0, 137), (1, 1), (2, 137)])
def test_finds_signer_and_chain_with_either_parity(kind, chain_id):
    payments = [read_ethereum(sign(type=kind, chain_id=chain_id, nonce=nonce)) for nonce in range(8)]
    assert len({payment.get_number("v") for payment in payments}) == 2
    assert {(payment.signer, payment.chain_id) for payment in payments} == {(SIGNER, chain_id)}
    assert SIGNER.hex() in payments[0].checks[0].text
    assert flip_bit(payments[0], -1, "s").signer != SIGNER


@pytest.mark.parametrize(
    ("name", "allowed", "refused"), [("v", 1, 2), ("r", 1, 0), ("s", 1, 0), ("s", secp256k1.N - 1, secp256k1.N)]
)
def test_a_signature_outside_its_range_is_nobodys(name, allowed, refused):
    assert [Verdict(write(2, **{name: value})).results["signature"] for value in (allowed, refused)] == ["ok", "failed"]


@pytest.mark.parametrize(
    ("kind", "name", "allowed", "refused"),
    [
        (2, "value", 2**256 - 1, [2**256, []]),
        (2, "to", OTHER, [bytes(1), bytes(19), bytes(21)]),
        (2, "access_list", [], [b""]),
        (3, "blob_hashes", [BLOB_HASH], [[bytes(31)], [bytes(33)], [[1] * 32]]),
        (
            4,
            "authorizations",
            [[1, OTHER, 0, 0, 1, 2**255]],
            [[[1, OTHER, 0, 0, 1, 2**256]], [[1, OTHER, 0, 0, 1, []]]],
        ),
        (4, "authorizations", [], [[b""], [[1, OTHER, 0, 0, 1]], [[1, OTHER[1:], 0, 0, 1, 1]]]),
    ],
)
def test_an_item_of_the_wrong_shape_is_not_read(kind, name, allowed, refused):
    assert read_ethereum(write(kind, **{name: allowed}))
    assert not any(read_ethereum(write(kind, **{name: value})) for value in refused)


def test_only_a_whole_list_of_a_known_type_is_read():
    others = b"\0" + write(0), b"\0" + write(1)[1:], b"\5" + write(2)[1:], write(2)[:-1], b"\2\1", write(2, more=1)
    assert not any(map(read_ethereum, others))


@pytest.mark.parametrize(
    ("kind", "others", "is_read"), [(3, 2, False), (3, 3, True), (3, 4, True), (3, 5, False), (2, 3, False)]
)
def test_a_transaction_is_taken_out_of_the_list_with_its_blobs(kind, others, is_read):
    raw = write(kind)
    payment = read_ethereum(raw[:1] + encode_rlp([decode_rlp(raw[1:]), *[b""] * others]))
    assert (payment and payment.raw) == (raw if is_read else None)


@pytest.mark.parametrize(
    ("kind", "changes", "check", "beginning"),
    [
        (3, {}, "form", "It has the fields"),
        (3, {"to": b""}, "form", "This transaction type requires a recipient"),
        (3, {"blob_hashes": []}, "form", "This transaction type requires a recipient and blob hashes"),
        (4, {"authorizations": []}, "form", "This transaction type requires a recipient and authorizations"),
        (2, {"to": b"", "gas_limit": 21_000}, "gas limit", "It breaks EIP-2"),
        (2, {"to": b"", "data": bytes(49_153)}, "size", "Valid until EIP-3860"),
        (3, {"data": b"\1", "gas_limit": 21_016}, "gas limit", "Valid until EIP-7623"),
        (4, {"gas_limit": 2**24 + 1}, "gas limit", "Valid until EIP-7825"),
        (1, {"chain_id": 0, "s": secp256k1.N - 1}, "low s", "It breaks EIP-2"),
        (3, {}, "blobs", "Only their hashes"),
        (4, {}, "authorizations", "The chain skips"),
    ],
)
def test_a_verdict_depends_on_the_type(kind, changes, check, beginning):
    assert Verdict(write(kind, **changes)).texts[check].startswith(beginning)


@pytest.mark.parametrize(
    ("chain_ids", "finding"), [((1, 560_048, 11_155_111), "failed"), ((10, 56, 137, 1337, 8453, 31_337), "not checked")]
)
def test_ethereums_limits_bind_only_its_own_chains(chain_ids, finding):
    for chain_id in chain_ids:
        verdict = Verdict(sign(chain_id=chain_id, gas_limit=2**24 + 1))
        assert verdict.results["gas limit"] == finding
        assert "with ID" not in verdict.fields["network"]


def test_lists_eight_blob_hashes_and_who_has_authorised_what():
    entries = read_ethereum(write(3, blob_hashes=[BLOB_HASH] * 9)).list_entries()
    assert list(entries) == [f"blob hash {number}" for number in range(1, 9)]
    signature = secp256k1.sign(KEY, compute_keccak(b"\5" + encode_rlp([1, OTHER, 0])))
    consents = [[1, OTHER, 0, signature[64], signature[:32], signature[32:64]], [1, bytes(20), 1, 0, 0, 0]]
    payment = read_ethereum(write(4, authorizations=consents))
    assert payment.list_entries() == {
        "authority 1": f"0x{SIGNER.hex()}",
        "delegate 1": f"0x{OTHER.hex()}",
        "authority 2": "nobody",
        "delegate 2": "none: it revokes",
    }
    (warning,) = build_review(payment).warnings
    assert OTHER.hex() in warning.text


@pytest.mark.parametrize(
    ("call", "effect"),
    [
        (("transfer(address,uint256)", OTHER, 2**255), "You pay 57"),
        (("transferFrom(address,address,uint256)", SIGNER, OTHER, 5), f"You pay 5 units of your {TOKENS}"),
        (("safeTransferFrom(address,address,uint256)", SIGNER, OTHER, 5), f"You give item #5 of your {TOKENS} to 0x22"),
        (("increaseAllowance(address,uint256)", OTHER, 5), f"You allow 0x{OTHER.hex()} to take another 5 units"),
        (("withdraw(uint256)", 5), "You call 0x2e1a7d4d on"),
    ],
)
def test_the_review_reads_the_arguments_of_token_calls(call, effect):
    first, _ = build_review(read_ethereum(sign(data=encode_call(*call)))).effects
    assert first.startswith(effect)


def test_the_fee_in_a_review_includes_the_blobs():
    assert build_review(read_ethereum(write(3))).effects == ("You pay a fee of up to 0.000000000009786432 ETH.",)
