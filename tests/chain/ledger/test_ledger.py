"""The ledger's past, what its contracts can read, and what a test suite may change in it."""

import pickle

import pytest
from msgspec.structs import replace

from chain.ledger.actions import Call, Deposit, SetBalance
from chain.ledger.block_run import compute_prev_randao
from chain.ledger.context import get_no_hash
from chain.ledger.ledger import Ledger
from chain.ledger.multisig import build_policy
from chain.ledger.parameters import LedgerParameters
from chain.ledger.signing import join_signatures, sign_for_policy, sign_transaction
from chain.ledger.state import AccountState, State, encode_word
from chain.ledger.state_changes import MachineHost, StateChanges
from chain.units import COIN, SECOND

BEN = b"\xbb" * 20
CONTRACT = b"\xcc" * 20
RETURN_1025_BYTES = bytes.fromhex("6104015ff3")


def extend(ledger, parent, *transactions, **options):
    block = ledger.build_block(parent.hash, BEN, parent.header.time_us + SECOND, transactions, b"", **options)
    ledger.add(block, **options)
    assert block.transactions == transactions
    return block


def sign(person, action, **fields):
    return sign_transaction(replace(person.write(BEN, **fields), action=action), person.seed)


@pytest.fixture
def ledger(people):
    allocations = {people[0].address: 100 * COIN, CONTRACT: 0}
    return Ledger(LedgerParameters(is_for_tests=True, start_s=100), allocations, {CONTRACT: RETURN_1025_BYTES})


def test_the_genesis_block_only_allocates(ledger):
    execution = ledger.execution(ledger.genesis.hash)
    assert {execution.gas_used, execution.burned, execution.tips, execution.subsidy, execution.deposited} == {0}
    assert ledger.genesis.header.gas_used == 0
    state = ledger.state(ledger.genesis.hash)
    assert list(state.iterate_contracts()) == [(CONTRACT, RETURN_1025_BYTES)]
    assert state.get_account(CONTRACT) == AccountState(1, 0)


def test_old_receipts_survive_packing_and_pickling(ledger, people):
    first = extend(ledger, ledger.genesis, people[0].pay(BEN))
    before = replace(ledger.execution(first.hash))
    head = first
    for _ in range(140):
        head = extend(ledger, head)
    execution = ledger.execution(first.hash)
    assert execution.receipts is not before.receipts, "they have been packed"
    assert pickle.loads(pickle.dumps(execution)) == execution == before
    assert execution not in [ledger.execution(head.hash), head]


def test_reopens_a_block_before_any_of_its_transactions(ledger, people):
    block = extend(ledger, ledger.genesis, people[0].pay(BEN), people[0].pay(BEN, 1))
    assert [ledger.open_run(block.hash, index).gas_used for index in range(3)] == [0, 21_000, 42_000]
    assert ledger.execution(block.hash).balances == ()


def test_a_transfer_may_take_the_last_gas_of_a_block(ledger, people):
    payments = [people[0].pay(BEN, nonce, gas_limit=21_000) for nonce in range(2)]
    assert extend(ledger, ledger.genesis, *payments, gas_limit=42_000).header.gas_limit == 42_000


def test_contracts_read_their_block_and_its_ancestors(ledger):
    first = extend(ledger, ledger.genesis)
    host, context = ledger.open_next(first.hash, 3 * SECOND - 1)
    assert (context.number, context.time_s, context.gas_limit) == (2, 102, 900_000)
    assert context.prev_randao == ledger.get_prev_randao(first.hash) == compute_prev_randao(first.hash)
    assert [host.get_block_hash(height) for height in (0, 1)] == [ledger.genesis.hash, first.hash]


@pytest.mark.parametrize("is_for_tests", [True, False])
def test_only_chains_for_tests_have_bls_and_accounts_with_nothing_but_code(is_for_tests):
    ledger = Ledger(LedgerParameters(is_for_tests=is_for_tests), {}, {CONTRACT: b"\0"})
    host, context = ledger.open_next(ledger.genesis.hash, SECOND)
    assert context.has_bls == is_for_tests
    assert (host.get_account(CONTRACT) is not None) == is_for_tests
    assert host.get_account(BEN) is None


def test_a_receipt_keeps_1024_bytes_of_output(ledger, people):
    execution = ledger.execution(extend(ledger, ledger.genesis, sign(people[0], Call(CONTRACT))).hash)
    (receipt,) = execution.receipts
    assert (receipt.output, receipt.error) == (bytes(1024), "")
    assert dict(execution.balances)[people[0].address] == 100 * COIN - receipt.fee


def test_a_call_pays_for_the_further_signatures_of_a_policy(ledger, people):
    policy = build_policy(2, (people[0].public_key, people[1].public_key))
    funded = extend(ledger, ledger.genesis, sign(people[0], SetBalance(policy.address, COIN)))
    call = replace(people[0].write(BEN), authority=policy, action=Call(BEN))
    block = extend(ledger, funded, join_signatures(call, [sign_for_policy(call, owner.seed) for owner in people[:2]]))
    assert block.header.gas_used == 24_000


def test_consensus_counts_stake_in_gwei_on_a_ledger_in_wei(people):
    ledger = Ledger(LedgerParameters(decimals=18), {people[0].address: 10**19})
    assert (ledger.parameters.coin, ledger.genesis.header.base_fee_per_gas) == (10**18, 10**9)
    block = extend(ledger, ledger.genesis, sign(people[0], Deposit(10**18, BEN), max_fee_per_gas=10**9))
    execution = ledger.execution(block.hash)
    assert (execution.deposited, execution.changes[0].action.units) == (10**18, 10**9)
    assert dict(execution.balances)[BEN] == 50 * 10**18 + execution.tips


def test_a_test_suite_sets_the_next_block_on_its_own_branch(ledger):
    head = ledger.genesis.hash
    branch = ledger.branch()
    branch.set_next(head, base_fee=0)
    branch.set_next(head, base_fee=None, prev_randao=b"\7" * 32)
    _, context = branch.open_next(head, SECOND)
    assert context.prev_randao == branch.get_prev_randao(head) == b"\7" * 32
    assert (context.base_fee, ledger.next_base_fee(head)) == (0, 875)
    assert extend(branch, ledger.genesis).header.base_fee_per_gas == 0


def test_a_test_suite_changes_only_what_it_names_of_an_account(ledger):
    def change(nonce=None, balance=None, code=None, slots=()):
        ledger.set_account(ledger.genesis.hash, BEN, nonce=nonce, balance=balance, code=code, slots=slots)
        state = ledger.state(ledger.genesis.hash)
        return state.get_account(BEN), state.get_code(BEN), dict(state.iterate_storage(BEN))

    assert change(code=b"\0") == (AccountState(0, 0), b"\0", {})
    assert change(nonce=3, balance=5) == (AccountState(3, 5), b"\0", {})
    assert change(slots=[(b"\1", b"\2")]) == (AccountState(3, 5), b"\0", {1: 2})


def test_storage_exists_until_its_last_slot_is_cleared():
    host = MachineHost(StateChanges(State().put_contracts({}, {(CONTRACT, 1): 5})), get_no_hash)
    assert (host.has_storage(CONTRACT), host.has_storage(BEN)) == (True, False)
    host.set_storage(CONTRACT, 1, 0)
    host.set_storage(BEN, 1, 5)
    assert (host.has_storage(CONTRACT), host.has_storage(BEN)) == (False, True)


def test_removing_an_account_leaves_the_others():
    changes = StateChanges(State())
    host = MachineHost(changes, get_no_hash)
    for address in BEN, CONTRACT:
        host.set_code(address, b"\0")
        host.set_storage(address, 1, 5)
    host.set_account(BEN, None)
    assert changes.build_state().root == State().put_contracts({CONTRACT: b"\0"}, {(CONTRACT, 1): 5}).root


def test_words_are_stored_without_leading_zeros():
    assert [encode_word(word) for word in (0, 1, 255, 256)] == [None, b"\1", b"\xff", b"\1\0"]
