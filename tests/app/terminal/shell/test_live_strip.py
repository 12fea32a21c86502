"""The mempool at the end of the strip of blocks."""

from app.run.blocks.tree import build_intake
from app.run.saves.starting import read_shipped_scenario
from app.terminal.shell.live_strip import LiveStrip
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings, build
from chain.simulation.commands import StopNode, SubmitTransaction
from chain.units import SECOND

VIEWS = ("network",)


def start(*settings):
    return build(apply_settings(read_shipped_scenario("sandbox"), ["consensus.mining='manual'", *settings]), 7)


async def test_the_strip_shows_the_mempool_of_a_running_node(start_still):
    run = start()
    run.submit(StopNode(0))
    async with start_still((80, 24), seconds=20, run=run) as (app, _):
        app.show()
        await app.wait_until(lambda: "mempool n01" in app.get_text())
        assert app.screen.query_one(LiveStrip).picture.intake.mempool.transactions > 0


def test_a_payment_behind_a_gap_waits_in_the_mempool_but_is_not_next():
    run = start("traffic.rate_per_s=0")
    world = run.world
    base_fee = world.ledger.next_base_fee(world.get_canonical().hash)
    payment = Transfer(world.tables.proposers[1], 1)
    signed = world.faucet.sign(world.ledger.parameters.chain_id, 1, payment, base_fee, 1)
    run.submit(SubmitTransaction(node=0, transaction=encode_transaction(signed)))
    run.run_until(SECOND)
    intake = build_intake(world, 0, run.now_us, ())
    assert (intake.mempool.transactions, intake.next.transactions) == (1, 0)
