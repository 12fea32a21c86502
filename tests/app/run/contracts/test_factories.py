"""A contract that another one creates belongs to the transaction that made it."""

from app.run.contracts.contracts import get_contract_index
from app.run.saves.starting import read_shipped_scenario
from chain.ledger.actions import Create
from chain.scenario import build
from chain.simulation.commands import MineBlock, RequestCoins
from chain.units import SECOND

FACTORY = bytes.fromhex("6360015ff35f526004601c5ff0")  # CREATE, with initcode that returns one byte


def test_tells_the_transactions_of_one_block_apart():
    simulation = build(read_shipped_scenario("ethereum-dev"))
    world = simulation.world
    signer = world.actors[0].signers[0]

    def mine():
        simulation.submit(MineBlock(0))
        simulation.run_until(simulation.now_us + SECOND)

    simulation.submit(RequestCoins(0, signer.address, 10**18))
    mine()
    for code in (FACTORY, b"\0", FACTORY):
        world.submit_transaction(0, world.sign_action(signer, 0, Create(0, code), 100, 4, 200_000))
    mine()
    interactions = get_contract_index(world).interactions
    assert [made.position for address, [made] in interactions.items() if made.receipt.created != address] == [0, 2]
