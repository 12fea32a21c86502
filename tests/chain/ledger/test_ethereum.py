"""Ethereum transactions in the ledger: they pay, run code, and are refused as on Ethereum."""

import msgspec
import pytest

from chain.contracts.ethereum_transaction import EthereumEnvelope, sign_ethereum
from chain.contracts.evm.message import Authorization
from chain.contracts.rlp import encode_rlp
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import compute_address, sign
from chain.crypto.signatures import get_public_key
from chain.encoding import decode, encode
from chain.errors import InvalidTransaction
from chain.ledger.actions import Call, Create, Exit, Transfer
from chain.ledger.block_run import BlockRun
from chain.ledger.context import BlockContext
from chain.ledger.parameters import LedgerParameters
from chain.ledger.signing import sign_as_ethereum, sign_transaction
from chain.ledger.state import AccountState, State
from chain.ledger.transaction import (
    SignedTransaction,
    Transaction,
    decode_transaction,
    encode_transaction,
    read_ethereum,
)
from chain.ledger.transaction_validation import check_validity
from chain.node.mempool import check_admissible
from chain.units import COIN, Address

KEY = 7
SENDER = Address(compute_address(KEY))
BEN = Address(b"\xbb" * 20)
CODE = Address(b"\xcc" * 20)
PARAMETERS = LedgerParameters()
CONTEXT = BlockContext(5, 7_000_000, Address(b"\x09" * 20), 1_000, PARAMETERS)
STORE_VALUE = bytes.fromhex("34600055")  # storage[0] = the money received
REVERT = bytes.fromhex("5f5ffd")


def write(to=BEN, value=COIN, data=b"", kind=2, **other) -> bytes:
    fields = {"chain_id": 1, "nonce": 0, "gas_limit": 100_000, "max_fee_per_gas": 2_000, "max_tip_per_gas": 100} | other
    return sign_ethereum(EthereumEnvelope(kind, to=to, value=value, data=data, **fields), KEY)


def begin(codes: dict[Address, bytes]) -> BlockRun:
    """Return an empty block after one in which the sender has ten coins, and contracts have these codes."""
    accounts = dict.fromkeys(codes, AccountState(1, 0)) | {SENDER: AccountState(0, 10 * COIN)}
    return BlockRun(State().put_accounts(accounts).put_contracts(codes, {}), CONTEXT)


def run(raw: bytes, codes=None) -> BlockRun:
    """Execute a transaction in such a block."""
    block = begin(codes or {})
    block.apply(read_ethereum(raw))
    return block


def test_a_payment_becomes_a_transfer_with_its_ethereum_hash():
    raw = write()
    signed = read_ethereum(raw)
    assert signed.transaction.action == Transfer(BEN, COIN)
    assert (signed.sender, signed.id, signed.size_bytes) == (SENDER, compute_keccak(raw), len(raw))
    assert signed.is_signature_valid
    block = run(raw)
    (receipt,) = block.receipts
    assert (receipt.is_success, receipt.gas_used, receipt.tip_per_gas) == (True, 21_000, 100)
    assert block.changes.get_account(BEN) == AccountState(0, COIN)
    assert block.changes.get_account(SENDER) == AccountState(1, 9 * COIN - 21_000 * 1_100)
    assert block.changes.get_account(CONTEXT.proposer).balance == 21_000 * 100


def test_round_trips_as_raw_bytes_and_inside_a_block():
    signed = read_ethereum(write(data=b"\1\2", kind=0))
    assert encode_transaction(signed) is signed.signature
    assert decode_transaction(encode_transaction(signed)) == signed
    again = decode(SignedTransaction, encode(signed))
    assert again == signed
    assert (again.id, again.is_signature_valid, again.envelope) == (signed.id, True, signed.envelope)


@pytest.mark.parametrize(
    ("change", "value"),
    [
        ("nonce", 1),
        ("authority", BEN),
        ("authority", bytes(32)),
        ("action", Transfer(CODE, COIN)),
        ("max_tip_per_gas", 99),
    ],
)
def test_fields_that_differ_from_the_signed_bytes_are_a_forgery_with_another_hash(change, value):
    signed = read_ethereum(write())
    forged = SignedTransaction(msgspec.structs.replace(signed.transaction, **{change: value}), signed.signature)
    assert not forged.is_signature_valid
    assert forged.id != signed.id
    with pytest.raises(InvalidTransaction, match="ledger/signature"):
        check_validity(forged, PARAMETERS)


def test_a_payment_runs_the_code_of_its_recipient():
    block = run(write(CODE, 5), {CODE: STORE_VALUE})
    assert block.changes.get_storage(CODE, 0) == 5
    failed = run(write(CODE, 5), {CODE: REVERT})
    assert not failed.receipts[0].is_success
    assert failed.changes.get_account(SENDER).balance == 10 * COIN - failed.receipts[0].fee
    assert failed.changes.get_account(CODE).balance == 0


def test_contract_addresses_match_ethereum():
    raw = write(None, 0, bytes.fromhex("60015f5360015ff3"))  # returns the code 01
    assert isinstance(read_ethereum(raw).transaction.action, Create)
    block = run(raw)
    created = Address(compute_keccak(encode_rlp([SENDER, 0]))[12:])
    assert block.receipts[0].created == created
    assert block.changes.get_code(created) == b"\1"


def test_access_lists_and_authorizations_are_charged():
    consent = (1, CODE, 0)
    signature = sign(9, compute_keccak(b"\5" + encode_rlp(consent)))
    r = int.from_bytes(signature[:32])
    s = int.from_bytes(signature[32:64])
    lists = {"access_list": ((BEN, (1, 2)),), "authorizations": (Authorization(*consent, signature[64], r, s),)}
    needed = 21_000 + 2_400 + 2 * 1_900 + 25_000
    block = run(write(value=1, kind=4, gas_limit=needed, **lists), {CODE: STORE_VALUE})
    assert block.receipts[0].gas_used == needed
    authority = Address(compute_address(9))
    assert block.changes.get_code(authority) == b"\xef\x01\x00" + CODE
    assert block.changes.get_account(authority).nonce == 1
    with pytest.raises(InvalidTransaction, match=f"needs {needed}, .* rule: ledger/gas-limit"):
        run(write(value=1, kind=4, gas_limit=needed - 1, **lists))


def test_only_pre_eip_155_transactions_are_valid_on_every_chain():
    assert run(write(kind=0, chain_id=0)).receipts[0].is_success
    own = sign_transaction(
        Transaction(0, get_public_key(bytes(32)), 0, 21_000, 2_000, 100, Transfer(BEN, 1)), bytes(32)
    )
    with pytest.raises(InvalidTransaction, match="the transaction is for chain 0; this is 1"):
        check_validity(own, PARAMETERS)
    with pytest.raises(InvalidTransaction, match="the transaction is for chain 2; this is 1"):
        run(write(kind=0, chain_id=2))
    with pytest.raises(InvalidTransaction, match="ledger/tip"):
        run(write(max_tip_per_gas=2_001))


@pytest.mark.parametrize(
    ("raw", "codes", "rule"),
    [
        (write(), {SENDER: REVERT}, "ledger/contract"),
        (write(None, 0, bytes(49_153), gas_limit=900_000), {}, "ledger/code"),
        (write(value=10 * COIN), {}, "ledger/balance"),
        (write(nonce=1), {}, "ledger/nonce"),
        (write(max_fee_per_gas=999), {}, "ledger/fee-cap"),
        (write(data=b"\1" * 2_000, gas_limit=60_000), {}, "ledger/gas-limit"),
    ],
)
def test_a_rejected_transaction_changes_nothing(raw, codes, rule):
    block = begin(codes)
    with pytest.raises(InvalidTransaction) as refused:
        block.apply(read_ethereum(raw))
    assert refused.value.rule == rule
    assert block.changes.accounts == {}
    if rule != "ledger/nonce":  # a mempool accepts it, because earlier ones may follow
        with pytest.raises(InvalidTransaction, match=rule):
            check_admissible(read_ethereum(raw), block.changes.parent, CONTEXT.base_fee_per_gas, PARAMETERS)


def test_enforces_the_transaction_gas_cap():
    parameters = LedgerParameters(gas_limit=10**8)
    check_validity(read_ethereum(write(gas_limit=2**24)), parameters)
    check_validity(read_ethereum(write(gas_limit=2**24 + 1)), msgspec.structs.replace(parameters, is_for_tests=True))
    for strict in (parameters, msgspec.structs.replace(parameters, is_for_tests=True, fork="osaka-3")):
        with pytest.raises(InvalidTransaction, match="Ethereum allows 16777216 a transaction"):
            check_validity(read_ethereum(write(gas_limit=2**24 + 1)), strict)


def test_a_delegated_account_can_still_send_payments():
    assert run(write(), {SENDER: b"\xef\x01\x00" + CODE}).receipts[0].is_success


def test_a_transaction_without_value_is_a_call():
    assert read_ethereum(write(value=0)).transaction.action == Call(BEN)


def test_only_a_chain_for_tests_takes_an_unsigned_transaction():
    unsigned = sign_as_ethereum(read_ethereum(write()).transaction, key=0)
    check_validity(unsigned, LedgerParameters(is_for_tests=True))
    with pytest.raises(InvalidTransaction, match="it is not signed"):
        check_validity(unsigned, PARAMETERS)


@pytest.mark.parametrize("action", [Transfer(BEN, 1, "a memo"), Exit(BEN)])
def test_an_ethereum_account_signs_only_what_ethereum_can_express(action):
    payment = read_ethereum(write()).transaction
    assert sign_as_ethereum(payment, KEY).signature == write()
    with pytest.raises(InvalidTransaction, match="ethereum/action"):
        sign_as_ethereum(msgspec.structs.replace(payment, action=action), KEY)
