"""Raw Ethereum transactions submitted to a node: those that a run accepts and replays, and runs that refuse them."""

from collections.abc import Callable

import pytest

from chain.contracts.ethereum_transaction import EthereumEnvelope, sign_ethereum
from chain.crypto.secp256k1 import compute_address
from chain.encoding import encode
from chain.errors import CommandRefused
from chain.ledger.actions import Transfer
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.scenario import build
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, NodeId

KEY = 7


def write(nonce: int = 0, tip: int = 1_000) -> bytes:
    return sign_ethereum(EthereumEnvelope(2, 1337, nonce, 21_000, 20 * tip, tip, bytes([9]) * 20, COIN, b""), KEY)


def test_a_node_accepts_an_ethereum_transaction_and_the_run_replays(start: Callable[..., Simulation]) -> None:
    digests = []
    for _ in range(2):
        run = start("classroom", 5, "ledger.chain_id=1337")
        run.submit(RequestCoins(0, compute_address(KEY), 10 * COIN))
        run.run_until(10 * MINUTE)
        for raw in (write(), write(tip=1_050), write(tip=2_000)):  # the second offers too little to replace the first
            run.submit(SubmitTransaction(0, raw))
        run.run_until(20 * MINUTE)
        world = run.world
        state = world.view(NodeId(3)).get_account_state()
        assert state.get_account(bytes([9]) * 20).balance == COIN
        sent = [record.blocks for record in world.transactions.records if record.signed.transaction.is_ethereum]
        assert [bool(blocks) for blocks in sent] == [False, True]
        digests.append(run.compute_digest())
    assert digests[0] == digests[1]


@pytest.mark.parametrize("size", [19, 21, 31, 33])
def test_rejects_a_sender_that_is_neither_a_key_nor_an_address(start: Callable[..., Simulation], size: int) -> None:
    run = start("classroom")
    nobody = Transaction(1, bytes(size), 0, 21_000, 2_000, 100, Transfer(bytes([9]) * 20, COIN))
    with pytest.raises(CommandRefused, match="command/transaction"):
        run.submit(SubmitTransaction(0, encode(SignedTransaction(nobody, bytes(64)))))
    assert not run.history.records, "it would not be in the log from which the run is repeated"


def test_earlier_rules_versions_reject_ethereum_transactions(start: Callable[..., Simulation]) -> None:
    run = build(start("classroom").scenario, rules_version=2)
    assert run.world.ledger.parameters.fork == "prague-4"
    with pytest.raises(CommandRefused, match="do not support Ethereum transactions yet"):
        run.submit(SubmitTransaction(0, write()))
    with pytest.raises(CommandRefused, match="ethereum/type"):
        start("classroom").submit(SubmitTransaction(0, b"\3" + write()))
