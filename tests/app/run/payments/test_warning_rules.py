"""When each warning before a signature appears, and the nearest case in which it doesn't."""

import pytest

from app.run.actions.accounts import LOOK_ALIKES
from app.run.address_holders import Holders
from app.run.payments.effects import Effects, Flow, Permission
from app.run.payments.signing_warnings import Acquaintances, find_acquaintances, find_party, find_warnings, is_approval
from chain.ledger.actions import Batch, Call, Create, Transfer
from chain.ledger.transaction import encode_transaction
from chain.simulation.commands import MineBlock, RequestCoins, SubmitTransaction
from chain.simulation.signer import Signer
from chain.units import COIN, HOUR, SECOND
from chain.wallet.address import encode_address
from tests.helpers.runs import begin

SHOP, TWIN = (Signer(number.to_bytes(32)).address for number in LOOK_ALIKES.values())
ME = Signer(bytes(32))
BEN = b"\xbb" * 20
TOKEN = b"\xcc" * 20
ZERO = bytes(20)
NO_EFFECTS = Effects()
TRANSFER = "a9059cbb"
APPROVE = "095ea7b3"


def call(selector, address, amount=bytes(32)):
    return Call(TOKEN, 0, bytes.fromhex(selector) + bytes(12) + address + amount)


def warn(action, effects=NO_EFFECTS, *, paid=(), approved=(), payers=(), own=(), labels=()):
    holders = Holders(begin("quiet", 1, seconds=0).world, dict.fromkeys(labels, "Shop"))
    known = Acquaintances(set(paid), set(approved), set(payers))
    return {warning.kind: warning for warning in find_warnings(action, effects, known, own, holders)}


def mine(run):
    run.submit(MineBlock(0))
    run.run_until(run.now_us + 10 * SECOND)


def send(run, action, nonce=0, price=1000):
    signed = ME.sign(run.world.setup.ledger.chain_id, nonce, action, price, price)
    run.submit(SubmitTransaction(0, encode_transaction(signed)))
    run.run_until(run.now_us + SECOND)


def find_known(run):
    return find_acquaintances(run.world, [ME.address], run.now_us)


@pytest.fixture
def run():
    run = begin("quiet", 1, seconds=1)
    run.submit(RequestCoins(0, ME.address, 10 * COIN))
    mine(run)
    return run


def test_waiting_and_included_transactions_make_their_parties_known(run):
    for nonce, action in enumerate([Transfer(SHOP, 1), call(TRANSFER, BEN), call(APPROVE, TWIN)]):
        send(run, action, nonce)
    expected = Acquaintances(paid={SHOP, BEN, TOKEN}, approved={TWIN}, payers={run.world.faucet.address})
    assert find_known(run) == expected
    for _ in range(10):
        mine(run)
    assert find_known(run) == expected


@pytest.mark.parametrize("blocks", [0, 1, 10])
def test_a_replaced_payment_makes_nobody_known(run, blocks):
    send(run, Transfer(TWIN, 1))
    send(run, Transfer(SHOP, 1), price=2000)
    for _ in range(blocks):
        mine(run)
    assert find_known(run).paid == {SHOP}


def test_an_expired_payment_makes_nobody_known(run):
    send(run, Transfer(TWIN, 1))
    run.run_until(run.now_us + 3 * HOUR - 10 * SECOND)
    assert find_known(run).paid == {TWIN}
    run.run_until(run.now_us + 20 * SECOND)
    assert find_known(run).paid == set()


@pytest.mark.parametrize(
    ("action", "party", "approves"),
    [
        (Transfer(BEN, 1), BEN, False),
        (call(TRANSFER, BEN), BEN, False),
        (call(APPROVE, BEN), BEN, True),
        (call(APPROVE, BEN, amount=b""), BEN, True),
        (call(APPROVE, BEN[:19], amount=b""), TOKEN, False),
        (call("095ea7b4", BEN), TOKEN, False),
        (Create(0, call(APPROVE, BEN).data), None, False),
    ],
)
def test_reads_the_party_only_from_a_whole_argument(action, party, approves):
    assert (find_party(action), is_approval(action)) == (party, approves)


@pytest.mark.parametrize("relation", ["paid", "approved", "own", "labels", "payers"])
def test_warns_of_the_twin_of_any_known_address(relation):
    warning = warn(Transfer(TWIN, 1), **{relation: [SHOP]})["look-alike"]
    assert warning.is_serious
    assert warning.lookalikes == (encode_address(TWIN), encode_address(SHOP))
    assert ("the address of Shop" in warning.text) == (relation == "labels")


@pytest.mark.parametrize("relation", ["paid", "approved", "own", "labels"])
def test_dust_from_a_twin_does_not_discredit_a_trusted_address(relation):
    assert "look-alike" not in warn(Transfer(SHOP, 1), payers=[TWIN], **{relation: [SHOP]})


@pytest.mark.parametrize(
    ("action", "effects", "warns"),
    [
        (call(TRANSFER, TWIN), NO_EFFECTS, True),
        (Batch((Transfer(BEN, 1), Transfer(TWIN, 1))), NO_EFFECTS, True),
        (Call(TOKEN), Effects(flows=(Flow("1 GLD", True, TWIN),)), True),
        (Call(TOKEN), Effects(flows=(Flow("1 GLD", False),)), False),
        (Call(TOKEN), Effects(permissions=(Permission(TWIN, "GLD"),)), True),
        (Call(TOKEN), Effects(permissions=(Permission(TWIN, "GLD", is_revoked=True),)), False),
    ],
)
def test_finds_twins_among_all_who_gain(action, effects, warns):
    assert ("look-alike" in warn(action, effects, paid=[SHOP])) == warns


def test_an_own_account_needs_no_warning():
    assert warn(Transfer(TWIN, 1), paid=[SHOP], own=[TWIN]) == {}


@pytest.mark.parametrize(
    ("flags", "headings"),
    [
        ({}, []),
        ({"is_unlimited": True}, ["Unlimited approval"]),
        ({"exceeds_supply": True}, ["Approval of more tokens than exist"]),
        ({"is_unlimited": True, "is_revoked": True}, []),
    ],
)
def test_warns_of_an_approval_that_covers_everything(flags, headings):
    warnings = warn(call(APPROVE, BEN), Effects(permissions=(Permission(BEN, "GLD", **flags),)))
    assert [warning.text.partition(":")[0] for warning in warnings.values()] == headings


@pytest.mark.parametrize(
    ("payee", "effects", "kinds"),
    [
        (ZERO, NO_EFFECTS, ["loss"]),
        (ZERO, Effects(failure="It fails."), ["failure", "first-payment"]),
        (TOKEN, Effects(keepers=(TOKEN,)), ["loss"]),
        (TOKEN, NO_EFFECTS, ["first-payment"]),
    ],
)
def test_warns_of_a_loss_only_if_coins_stay_at_a_dead_end(payee, effects, kinds):
    assert list(warn(Transfer(payee, 1), effects)) == kinds


@pytest.mark.parametrize(
    ("payees", "whom", "is_serious"),
    [([SHOP, SHOP, TOKEN], "Shop", False), ([SHOP, BEN], "2 of these addresses", True)],
)
def test_a_first_payment_is_serious_if_it_goes_to_a_stranger(payees, whom, is_serious):
    batch = Batch(tuple(Transfer(payee, 1) for payee in payees))
    warning = warn(batch, paid=[TOKEN], payers=[BEN], labels=[SHOP])["first-payment"]
    assert (warning.text, warning.is_serious) == (f"This is your first payment to {whom}.", is_serious)
