"""Each limit of the ledger, at the last value that passes and the first that doesn't. The numbers are written out."""

import msgspec
import pytest
from msgspec.structs import replace

from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidEncoding, InvalidInput, InvalidTransaction
from chain.ledger import transaction_validation as validation
from chain.ledger.actions import Anchor, Batch, Call, Commit, Create, Deposit, Exit, SetBalance, Transfer, Vote
from chain.ledger.block import Block, check_block_shape
from chain.ledger.execution import check_header
from chain.ledger.fees import compute_fee_cap, compute_intrinsic_gas, compute_replacement_fee
from chain.ledger.genesis import build_genesis, check_allocations
from chain.ledger.multisig import Policy, build_policy, check_policy, is_satisfied
from chain.ledger.parameters import LedgerParameters
from chain.ledger.signing import sign_for_policy
from chain.ledger.state import AccountState
from chain.ledger.transaction import SignedTransaction, Transaction, check_form, compute_signing_hash

MAX_INT64 = 2**63 - 1
BEN = b"\xbb" * 20
DEFAULT = LedgerParameters()
IN_WEI = LedgerParameters(decimals=18)
FOR_TESTS = LedgerParameters(is_for_tests=True)
GENESIS = build_genesis({}, DEFAULT)[0].header
PAYMENT = Transaction(
    chain_id=1,
    authority=bytes(32),
    nonce=5,
    gas_limit=21_000,
    max_fee_per_gas=10,
    max_tip_per_gas=0,
    action=Transfer(BEN, 7),
)


def list_distinct(count, size):
    return tuple(number.to_bytes(size) for number in range(count))


def check_range(check, least, most, error, rule=None):
    """Assert that both ends pass, and their neighbours outside don't. None is an open end."""
    for end, step in (least, -1), (most, 1):
        if end is not None:
            check(end)
            with pytest.raises(error) as refusal:
                check(end + step)
            assert rule is None or refusal.value.rule == f"ledger/{rule}"


@pytest.mark.parametrize(
    ("rule", "least", "most", "build"),
    [
        ("amount", 1, MAX_INT64, lambda units: Transfer(BEN, units)),
        ("amount", 1, MAX_INT64, lambda units: Batch((Transfer(BEN, units),))),
        ("amount", 1, MAX_INT64 - 1, lambda units: Batch((Transfer(BEN, 1), Transfer(BEN, units)))),
        ("amount", 0, MAX_INT64, lambda units: Create(units, b"")),
        ("amount", 0, MAX_INT64, lambda units: Call(BEN, units)),
        ("amount", 1, MAX_INT64, lambda units: Deposit(units, BEN)),
        ("amount", 0, MAX_INT64, lambda units: SetBalance(BEN, units)),
        ("recipient", 20, 20, lambda size: Transfer(bytes(size), 1)),
        ("recipient", 20, 20, lambda size: Call(bytes(size))),
        ("recipient", 20, 20, lambda size: Vote((BEN, bytes(size)))),
        ("recipient", 20, 20, lambda size: Deposit(1, bytes(size))),
        ("recipient", 20, 20, lambda size: Exit(bytes(size))),
        ("recipient", 20, 20, lambda size: SetBalance(bytes(size), 1)),
        ("memo", None, 256, lambda size: Transfer(BEN, 1, "a" * size)),
        ("batch", 1, 100, lambda count: Batch((Transfer(BEN, 1),) * count)),
        ("code", None, 49_152, lambda size: Create(0, bytes(size))),
        ("data", None, 131_072, lambda size: Call(BEN, 0, bytes(size))),
        ("candidates", None, 30, lambda count: Vote(list_distinct(count, 20))),
        ("candidates", None, 1, lambda count: Vote((BEN,) * count)),
    ],
)
def test_limits_of_actions(rule, least, most, build):
    check_range(lambda value: build(value).check(FOR_TESTS), least, most, InvalidTransaction, rule)


@pytest.mark.parametrize(
    ("rule", "least", "most", "check"),
    [
        ("amount", 1, 2**127 - 1, lambda wei: Transfer(BEN, wei).check(IN_WEI)),
        ("amount", 10**9, 10**9, lambda wei: Deposit(wei, BEN).check(IN_WEI)),
        ("policy", 1, 15, lambda count: check_policy(Policy(1, list_distinct(count, 32)))),
        ("policy", None, 1, lambda count: check_policy(Policy(1, (bytes(32),) * count))),
        ("policy", 32, 32, lambda size: check_policy(Policy(1, (bytes(size),)))),
        ("policy", 1, 3, lambda needed: check_form(replace(PAYMENT, authority=Policy(needed, list_distinct(3, 32))))),
        ("policy", 0, MAX_INT64, lambda time_us: check_policy(Policy(1, (bytes(32),), time_us))),
        ("number", 0, MAX_INT64, lambda nonce: check_form(replace(PAYMENT, nonce=nonce))),
        ("signature", 32, 32, lambda size: check_form(replace(PAYMENT, authority=bytes(size)))),
        ("tip", None, 10, lambda tip: check_form(replace(PAYMENT, max_tip_per_gas=tip))),
        ("nonce", 5, 5, lambda nonce: validation.check_nonce(PAYMENT, AccountState(nonce))),
        ("fee-cap", None, 10, lambda base_fee: validation.check_fee_cap(PAYMENT, base_fee)),
        ("block-gas", None, 9_000, lambda used: validation.check_gas_left(PAYMENT, used, 30_000)),
        ("balance", 210_007, None, lambda balance: validation.check_balance(PAYMENT, balance)),
        ("locked", 9, None, lambda now: validation.check_unlocked(replace(PAYMENT, authority=Policy(1, (), 9)), now)),
    ],
)
def test_limits_of_transactions(rule, least, most, check):
    check_range(check, least, most, InvalidTransaction, rule)


@pytest.mark.parametrize(
    ("field", "rule", "least", "most"), [("gas_limit", "gas-limit", 21_000, 900_000), ("chain_id", "chain-id", 1, 1)]
)
def test_limits_of_signed_transactions(people, field, rule, least, most):
    def check(value):
        validation.check_validity(people[0].pay(BEN, **{field: value}), DEFAULT)

    check_range(check, least, most, InvalidTransaction, rule)


@pytest.mark.parametrize(
    ("field", "rule", "least", "most"),
    [
        ("height", "height", 1, 1),
        ("time_us", "time", 1, None),
        ("gas_limit", "block-gas-limit", 900_000, 900_000),
        ("gas_used", "gas-used", None, 900_000),
        ("base_fee_per_gas", "base-fee", 875, 875),
    ],
)
def test_limits_of_headers(field, rule, least, most):
    child = replace(GENESIS, parent=GENESIS.hash, height=1, time_us=1, base_fee_per_gas=875)

    def check(value):
        header = replace(child, **{field: value})
        check_block_shape(Block(header))
        check_header(GENESIS, header, DEFAULT)

    check_range(check, least, most, InvalidBlock, rule)


@pytest.mark.parametrize(
    ("least", "most", "build"),
    [
        (20, 20, lambda size: Exit(bytes(size))),
        (32, 32, lambda size: Commit(bytes(size))),
        (0, MAX_INT64, lambda chain_id: Anchor(chain_id, 1, bytes(32))),
        (0, MAX_INT64, lambda height: Anchor(1, height, bytes(32))),
        (32, 32, lambda size: replace(GENESIS, parent=bytes(size))),
        (20, 20, lambda size: replace(GENESIS, proposer=bytes(size))),
        (8, 8, lambda size: replace(GENESIS, nonce=bytes(size))),
        (0, None, lambda height: replace(GENESIS, height=height)),
        (32, 32, lambda size: Policy(1, (bytes(size),))),
        (20, 32, lambda size: replace(PAYMENT, authority=bytes(size))),
        (64, None, lambda size: SignedTransaction(PAYMENT, bytes(size))),
        (64, 64, lambda size: SignedTransaction(PAYMENT, ((0, bytes(size)),))),
    ],
)
def test_limits_of_decoding(least, most, build):
    check_range(lambda value: decode(type(build(value)), encode(build(value))), least, most, InvalidEncoding)


@pytest.mark.parametrize(
    ("key", "least", "default", "most"),
    [
        ("chain_id", 1, 1, MAX_INT64),
        ("gas_limit", 21_000, 900_000, 10**12),
        ("initial_base_fee_per_gas", 0, 1_000, 10**15),
        ("initial_subsidy", 0, 50 * 10**9, 10**15),
        ("halving_interval_blocks", 1, 210_000, 10**9),
        ("max_transactions", 1, 5_120, 10**7),
        ("expiry_us", 1, 10_800 * 10**6, MAX_INT64),
        ("replacement_bump_percent", 0, 10, 1_000),
        ("decimals", 9, 9, 18),
        ("start_s", 0, 0, 10**12),
        ("max_code_bytes", 1, 24_576, 2**30),
    ],
)
def test_limits_and_defaults_of_parameters(key, least, default, most):
    assert getattr(DEFAULT, key) == default
    check_range(lambda value: msgspec.convert({key: value}, LedgerParameters), least, most, msgspec.ValidationError)


@pytest.mark.parametrize(
    ("parameters", "most"),
    [
        (LedgerParameters(initial_subsidy=0), MAX_INT64),
        (DEFAULT, MAX_INT64 - 21_000_000 * 10**9),
        (IN_WEI, 2**127 - 1 - 21_000_000 * 10**18),
    ],
)
def test_allocations_leave_room_for_all_coins_to_be_mined(parameters, most):
    check_range(lambda units: check_allocations({BEN: units}, parameters), 0, most, InvalidInput)


def test_only_a_chain_for_tests_sets_balances():
    with pytest.raises(InvalidTransaction, match="only chains for tests"):
        SetBalance(BEN, 1).check(DEFAULT)


def test_one_key_cannot_sign_twice_under_a_negative_position(people):
    policy = build_policy(2, (people[0].public_key, people[1].public_key))
    payment = replace(PAYMENT, authority=policy)
    position, signature = sign_for_policy(payment, people[0].seed)
    assert not is_satisfied(policy, compute_signing_hash(payment), ((position - 2, signature), (position, signature)))


def test_a_signature_counts_only_at_the_position_of_its_key(people):
    policy = build_policy(1, (people[0].public_key,))
    assert policy == Policy(1, policy.public_keys) == Policy(1, policy.public_keys, 0)
    payment = replace(PAYMENT, authority=policy)
    _, signature = sign_for_policy(payment, people[0].seed)
    message = compute_signing_hash(payment)
    assert [position for position in (-1, 0, 1) if is_satisfied(policy, message, ((position, signature),))] == [0]


@pytest.mark.parametrize(
    ("action", "gas"),
    [
        (Batch((Transfer(BEN, 1, "é"),) * 3), 39_096),
        (Vote(list_distinct(2, 20)), 21_640),
        (Anchor(1, 1, bytes(32)), 21_768),
        (Commit(bytes(32)), 21_512),
        (Call(BEN), 21_000),
        (Create(0, b""), 53_000),
    ],
)
def test_the_least_gas_of_an_action_grows_with_its_signatures(action, gas):
    assert compute_intrinsic_gas(action) == gas
    assert compute_intrinsic_gas(action, Policy(3, ())) == gas + 6_000


@pytest.mark.parametrize(("fee", "bump_percent", "least"), [(1000, 10, 1100), (1001, 10, 1102), (0, 10, 1), (7, 0, 8)])
def test_a_replacement_pays_the_bump_rounded_up(fee, bump_percent, least):
    assert compute_replacement_fee(fee, bump_percent) == least


def test_the_default_fee_cap_lets_the_base_fee_double():
    assert compute_fee_cap(1000, 7) == 2007
