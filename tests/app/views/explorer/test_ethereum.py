"""Ethereum transactions in the explorer: type, hash and bytes, and the search by the hash that tools show."""

import pytest

from app.base.entities import Entity
from app.run.address_holders import Holders
from app.run.saves.starting import read_shipped_scenario
from app.server.rpc.chains import build_dev_chain, list_accounts
from app.terminal.views.contracts.debugger import build_debugger_screen
from app.views.explorer.address import build_address_page
from app.views.explorer.block import build_block_page
from app.views.explorer.proof import build_proof
from app.views.explorer.raw import build_parts
from app.views.explorer.search import search
from app.views.explorer.tampering import build_fields, get_value, open_copy
from app.views.explorer.transaction import build_transaction_page
from chain.contracts.abi import encode_arguments
from chain.contracts.addresses import compute_create_address
from chain.contracts.ethereum_transaction import EthereumEnvelope, sign_ethereum
from chain.contracts.library import load_artifact
from chain.crypto.secp256k1 import compute_address
from chain.ledger.transaction import SignedTransaction
from chain.scenario import build, load_scenario
from chain.simulation.commands import MineBlock, RequestCoins, SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.simulation.tampering import get_parts
from chain.units import COIN, MINUTE, SECOND, Address, NodeId
from chain.wallet.address import encode_ethereum_address

KEY = 7
SENDER = Address(compute_address(KEY))
CODE = bytes.fromhex("6460015f55005f526005601bf3")  # leaves the program 60015f5500: storage[0] = 1


@pytest.fixture(scope="module")
def run() -> tuple[Simulation, list[SignedTransaction]]:
    """A contract is created and paid, and another account is paid."""
    scenario = (
        '[traffic]\nrate_per_s = 0.0\n[network]\nnodes = 4\n[consensus]\ninterval = "30s"\n[ledger]\nchain_id = 7'
    )
    simulation = build(load_scenario(scenario, "quiet"))
    simulation.submit(RequestCoins(0, SENDER, 10 * COIN))
    simulation.run_until(10 * MINUTE)
    for nonce, to in enumerate((None, compute_create_address(SENDER, 0), Address(b"\x09" * 20))):
        envelope = EthereumEnvelope(2, 7, nonce, 200_000, 9_000, 100, to, COIN if to else 0, b"" if to else CODE)
        simulation.submit(SubmitTransaction(0, sign_ethereum(envelope, KEY)))
        simulation.run_until(simulation.now_us + 10 * MINUTE)
    return simulation, [record.signed for record in simulation.world.transactions.records[1:]]


def test_the_page_shows_the_ethereum_transaction_type(run) -> None:
    simulation, (_, _, payment) = run
    page = build_transaction_page(simulation, Holders(simulation.world), payment.id, simulation.now_us)
    fields = {field.key: field for field in page.fields}
    assert fields["id"].value == "0x" + payment.id.hex()
    assert fields["type"].value == "2: base fee and tip (EIP-1559)"
    assert fields["signature"].value == "✓ valid secp256k1"


def test_raw_bytes_use_ethereum_s_encoding(run) -> None:
    for signed in run[1]:
        parts = build_parts(signed)
        assert b"".join(part.data for part in parts) == signed.signature
        assert [part.name for part in parts][:3] == ["type", "list", "chain_id"]
        assert all(part.meaning for part in parts)


def test_search_finds_a_transaction_by_its_ethereum_hash(run) -> None:
    simulation, (*_, payment) = run
    for text in ("0x" + payment.id.hex(), encode_ethereum_address(SENDER), encode_ethereum_address(SENDER)[:10]):
        found = search(simulation.world, Holders(simulation.world), text, simulation.now_us)
        assert found.results[0].entity.key in (payment.id, SENDER), text


def test_a_dev_chain_shows_0x_addresses() -> None:
    simulation = build(build_dev_chain(read_shipped_scenario("ethereum-dev")))
    (ada, key), (ben, _), *_ = list_accounts().items()
    world = simulation.world
    token = load_artifact("token")
    contract_address = compute_create_address(ada, 0)
    code = token.bytecode + encode_arguments(token.abi.constructor.inputs, ("Gold", "GLD", 18, 10**24))
    pay = token.abi.get_function("transfer").encode_call((ben, 1))
    for nonce, (to, data) in enumerate(((None, code), (contract_address, pay))):
        envelope = EthereumEnvelope(2, 31_337, nonce, 3_000_000, 10**11, 10**9, to, 0, data)
        simulation.submit(SubmitTransaction(0, sign_ethereum(envelope, key)))
        simulation.run_until(simulation.now_us + SECOND)
        simulation.submit(MineBlock(0))
    now_us = simulation.now_us
    holders = Holders(world)
    paid = world.transactions.records[-1]
    pages = [build_address_page(simulation, holders, address, now_us) for address in (contract_address, ben)]
    pages.append(build_transaction_page(simulation, holders, paid.id, now_us))
    pages.append(build_block_page(simulation, holders, world.tree.records[-1].hash, now_us))
    for page in pages:
        rows = [table.get_row(0) for table in page.tables if table.count]
        assert "cr1" not in f"{page.title} {page.copy} {page.fields} {rows}"
    copy = open_copy(world, 0, world.tree.records[-1], now_us)
    assert "cr1" not in f"{build_fields(copy, holders)} {get_value(copy, 'proposer')}"
    found = search(world, holders, encode_ethereum_address(contract_address), now_us).results[0]
    assert (pages[0].title, found.title.split()[0]) == ("Contract Gold (token)", "Gold")


def test_a_payment_reverted_by_a_contract_is_shown_as_failed(run) -> None:
    simulation = run[0].copy()
    world = simulation.world
    refusing = bytes.fromhex("635f5ffd005f526004601cf3")  # leaves a program that reverts
    for to, data in ((None, refusing), (compute_create_address(SENDER, 3), b"")):
        nonce = world.view(NodeId(0)).get_account_state().get_account(SENDER).nonce
        simulation.submit(
            SubmitTransaction(
                0, sign_ethereum(EthereumEnvelope(2, 7, nonce, 90_000, 9_000, 100, to, COIN * (not data), data), KEY)
            )
        )
        simulation.run_until(simulation.now_us + 10 * MINUTE)
    holders = Holders(world)
    record = world.transactions.records[-1]
    now_us = simulation.now_us
    page = build_transaction_page(simulation, holders, record.id, now_us)
    assert {field.key: field.value for field in page.fields}["failed"] == "reverted"
    history = build_address_page(simulation, holders, SENDER, now_us).tables[0]
    assert [history.get_row(index)[0].text for index in (0, 1)] == ["✖", "✔"]
    assert "failed to pay 1 CR to" in build_proof(world, Entity("transaction", record.id), now_us).proven


def test_values_shown_in_a_stored_copy_can_be_typed_back(run) -> None:
    simulation, (*_, payment) = run
    world = simulation.world
    block = world.tree.records[world.transactions.get(payment.id).blocks[0]]
    copy = open_copy(world, 0, block, simulation.now_us)
    for name in get_parts(payment):
        copy.edit(f"{name}-0", get_value(copy, f"{name}-0"))
    assert copy.blocks[0] == block.block


def test_the_debugger_opens_where_code_ran(run) -> None:
    simulation, signed = run
    world = simulation.world
    opened = [build_debugger_screen(world, transaction.id, simulation.now_us) is not None for transaction in signed]
    assert opened == [True, True, False]
