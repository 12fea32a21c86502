"""The account of a transaction. Each reason is held against what then happens."""

import pytest

from app.run import reasons
from app.run.address_holders import Holders
from app.run.blocks.movements import AssetMovement
from app.run.faults.syntax import parse_fault
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import YOU, describe_deed, describe_reason
from chain.consensus.registry import PROTOCOLS
from chain.contracts.abi import encode_arguments
from chain.contracts.library import load_artifact
from chain.ledger.actions import Batch, Call, Create, Transfer
from chain.simulation import commands as c
from chain.simulation.facts import is_never_final
from chain.units import COIN, SECOND, TimeUs
from tests.helpers.payer import PAYEE, PAYS_HALF_BACK, REVERTS, Payer

MANUAL = "consensus.mining=manual"
SMALL_BLOCKS = "ledger.gas_limit=84000"
ABSENCES = {
    "tendermint": (3, "4 of 12 validators are off, and 9 must vote."),
    "raft": (5, "6 of 12 members are off, and 7 must vote."),
    "proof-of-authority": (5, "6 of 12 signers are off, and 7 must sign."),
    "proof-of-authority consensus.variant=aura": (5, "6 of 12 signers are off, and 7 must sign."),
    "delegated-proof-of-stake": (3, "4 of 12 producers are off, and 9 must sign."),
    "delegated-proof-of-stake consensus.variant=bitshares": (3, "4 of 12 producers are off, and 9 must sign."),
    "proof-of-stake": (3, "5 of 12 validators are off"),
    "snowman": (2, "4 of 12 validators are off, and 9 must vote."),
    "proof-of-work": (11, ""),
    "ghost": (11, ""),
}
"""How many of twelve a protocol does without, and what is said when too many are off."""


def explain(view):
    return describe_reason(view.reason, view.observer.world)


def finalize(payer, transaction, seconds=300):
    if is_never_final(payer.world):  # such as the protocol of the tutorial
        payer.run_until(lambda: payer.view(transaction, 0).confirmations >= 6, seconds)
    else:
        payer.run_until(lambda: payer.view(transaction, 0).state == "final", seconds)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_in_a_healthy_network_nothing_holds_a_payment_up(protocol):
    payer = Payer(protocol)
    balance = payer.get_balance()
    payment = payer.send()
    first = payer.view(payment)
    assert (first.state, first.reason, first.coin_movements) == ("pending", reasons.NextBlock(1, 1), ())
    if is_never_final(payer.world):
        return  # such as the protocol of the tutorial
    deadline_us = first.observer.at_us + 3600 * SECOND
    while (view := payer.view(payment, 0)).state != "final":
        assert view.observer.at_us < deadline_us
        assert isinstance(view.reason, reasons.UsualCourse)
        assert view.lost_block is None or protocol in ("proof-of-work", "ghost")
        payer.run(0.1)
    assert view.reason is None
    assert view.coin_movements == (AssetMovement(payer.address, PAYEE, 5 * COIN),)
    assert payer.get_balance() == balance + view.compute_change(payer.address) - view.fee
    assert view.fee <= first.max_fee


@pytest.mark.parametrize("case", ABSENCES)
def test_a_payment_becomes_final_while_enough_validators_run(case):
    payer = Payer(*case.split())
    payer.stop(ABSENCES[case][0])
    payment = payer.send()
    payer.include(payment)
    assert not isinstance(payer.view(payment).reason, reasons.TooFewValidators | reasons.Partitioned)
    finalize(payer, payment, 900)


@pytest.mark.parametrize("case", [case for case, (_, sentence) in ABSENCES.items() if sentence])
def test_too_few_validators_keep_a_payment_from_finality_until_they_return(case):
    sentence = ABSENCES[case][1]
    off = int(sentence.split()[0])
    payer = Payer(*case.split())
    payer.stop(off)
    payer.run(20)
    payment = payer.send()
    makes_blocks = not isinstance(payer.view(payment).reason, reasons.TooFewValidators)
    payer.run(60)
    for node in (None, 0):
        view = payer.view(payment, node)
        assert view.state == ("confirmed" if makes_blocks else "pending")
        assert view.state != "final"
        assert explain(view).startswith(sentence)
    payer.start(off)
    assert not isinstance(payer.view(payment).reason, reasons.TooFewValidators)
    finalize(payer, payment)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_payment_on_the_small_side_of_a_partition_stays_out_of_the_chain_until_it_heals(protocol):
    payer = Payer(protocol)
    before_us = payer.simulation.now_us
    payer.run(1)
    payer.simulation.submit(c.Partition(((0, 1),)))
    payer.run(30)
    payment = payer.send()
    for _ in range(2):
        view = payer.view(payment)
        assert (view.state, view.reason.nodes, view.reason.turnout.holders_present) == ("pending", (0, 1), 2)
        assert explain(view).startswith("A partition separates 2 of 12 nodes from the rest. That side has ")
        assert payer.view(payment, 5).reason.nodes == tuple(range(2, 12)), "it can't reach the other side"
        payer.run(15)
    was_included = payer.view(payment, 0).block is not None
    split_us = payer.simulation.now_us - 1
    payer.simulation.submit(c.Heal())
    assert not isinstance(payer.view(payment).reason, reasons.Partitioned)
    if was_included:
        payer.run_until(lambda: payer.view(payment, 0).lost_block)
    finalize(payer, payment)
    assert TransactionViews(payer.world, split_us).find(payment).reason.nodes == (0, 1), "the past stays as it was"
    assert TransactionViews(payer.world, before_us).find(payment) is None


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_partition_does_not_hold_up_the_large_side(protocol):
    payer = Payer(protocol)
    payer.simulation.submit(c.Partition(((11,),)))
    payment = payer.send()
    assert payer.view(payment).reason == reasons.NextBlock(1, 1)
    finalize(payer, payment)


def test_either_half_of_the_miners_may_lose():
    payer = Payer("proof-of-work", "nodes.hash_rate_deviation_percent=0")
    payer.simulation.submit(c.Partition(((8, 9, 10, 11),)))
    payment = payer.send()
    side = "That side has 67 % of the hash rate, and its blocks will count only if its branch wins."
    assert explain(payer.view(payment)).endswith(side)
    payer.simulation.submit(c.Partition(((9, 10, 11),)))
    assert payer.view(payment).obstacle is None


def test_a_reorg_undoes_a_payment_of_a_node_that_was_cut_off():
    payer = Payer("proof-of-work", MANUAL)
    payer.simulation.submit(c.Partition(((0,),)))
    payment = payer.send()
    assert explain(payer.view(payment)).startswith("n00 is cut off from all other nodes.")
    for node in (0, 1, 1):
        payer.simulation.submit(c.MineBlock(node))
        payer.run(1)
    own = payer.view(payment, 0)
    assert (own.state, own.is_undone, payer.view(payment).undecided_block) == ("confirmed", False, own.block)
    payer.simulation.submit(c.Heal())
    payer.run(5)
    for node in (None, 0):
        view = payer.view(payment, node)
        assert (view.state, view.is_undone, view.lost_block) == ("pending", True, own.block)
        assert (view.reason, view.compute_change(PAYEE)) == (reasons.ManualMining(), 0)
    assert not payer.view(payment, 1).is_undone, "that node never followed the block"


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_payment_waits_with_the_only_node_that_has_it(protocol):
    payer = Payer(protocol)
    payer.simulation.submit(c.Partition(((0,),)))
    payment = payer.send()
    payer.simulation.submit(c.StopNode(0))
    payer.simulation.submit(c.Heal())
    payer.run(30)
    assert payer.view(payment).reason == payer.view(payment, 0).reason == reasons.NodeOff(0)
    payer.simulation.submit(c.StartNode(0))
    finalize(payer, payment)


def test_a_payment_that_has_spread_does_not_need_its_node():
    payer = Payer("proof-of-work", MANUAL)
    payment = payer.send()
    assert payer.view(payment, 5).reason == reasons.NotReceived(5)
    payer.run(2)
    payer.simulation.submit(c.StopNode(0))
    assert payer.view(payment).reason == reasons.ManualMining()


def test_silent_validators_make_no_quorum():
    payer = Payer("tendermint")
    for node in range(6, 12):
        payer.simulation.submit(c.TurnByzantine(node, "silent"))
    payer.run(3)
    payment = payer.send()
    assert explain(payer.view(payment)).startswith("6 of 12 validators are not being heard, and 9 must vote.")


def test_late_messages_show_as_overdue_blocks():
    payer = Payer("tendermint")
    payer.simulation.submit(parse_fault("lag all 5m"))
    payer.run(3)
    payment = payer.send()
    assert payer.view(payment).obstacle is None
    payer.run(60)
    assert explain(payer.view(payment)).startswith("There has been no block for 1 min 0")


def test_an_outbid_payment_gets_into_the_block_that_was_named():
    payer = Payer("tendermint", SMALL_BLOCKS)
    payer.crowd(8)
    cheap = payer.send(fee_cap=10_000)
    eager = payer.send(tip=900, fee_cap=10_000)
    height = payer.world.get_canonical().height
    outbid = reasons.Outbid(rank=9, waiting=10, blocks=3)
    assert payer.view(cheap).reason == outbid
    assert payer.view(eager).reason == reasons.EarlierNonce(1, 0, outbid)
    assert payer.include(cheap).height == payer.include(eager).height == height + 3


def test_a_payment_returns_to_a_full_mempool_when_there_is_room():
    payer = Payer("tendermint", SMALL_BLOCKS, "ledger.max_transactions=8")
    payer.crowd(8)
    payment = payer.send(fee_cap=10_000)
    assert (payer.view(payment).state, payer.view(payment).reason) == ("pending", reasons.CrowdedOut(8))
    payer.include(payment)


def test_a_payment_below_the_base_fee_holds_up_the_next_until_the_fee_falls():
    payer = Payer("tendermint", SMALL_BLOCKS)
    payer.crowd(16)
    fee_cap = payer.view(payer.send(nonce=9)).observer.base_fee
    cheap = payer.send(tip=1, fee_cap=fee_cap)
    behind = payer.send(fee_cap=10_000)
    payer.run_until(lambda: payer.view(cheap).state == "queued")
    view = payer.view(cheap)
    assert view.reason == reasons.BelowBaseFee(fee_cap, view.observer.base_fee)
    assert payer.view(behind).reason == reasons.EarlierNonce(1, 0, view.reason)
    assert payer.include(cheap).block.block.header.base_fee_per_gas <= fee_cap


def test_a_gap_in_the_nonces_holds_a_payment_up_until_it_is_filled():
    payer = Payer("tendermint")
    later = payer.send(nonce=1)
    payer.run(20)
    assert (payer.view(later).state, payer.view(later).reason) == ("queued", reasons.EarlierNonce(1, 0, None))
    payer.send()
    payer.include(later)


def test_a_payment_waits_for_funds_until_they_arrive():
    payer = Payer("tendermint")
    payer.include(first := payer.send(Transfer(PAYEE, 1)))
    payer.send(Transfer(PAYEE, 70 * COIN))
    second = payer.send(Transfer(PAYEE, 70 * COIN))
    assert 29 * COIN < payer.view(second).reason.available < 30 * COIN - payer.view(first).fee
    payer.run(20)
    view = payer.view(second)
    assert view.reason == reasons.TooFewCoins(70 * COIN + view.max_fee, payer.get_balance())
    payer.simulation.submit(c.RequestCoins(0, payer.address, 50 * COIN))
    payer.include(second)


def test_a_crash_loses_a_payment_at_its_node():
    payer = Payer("proof-of-work", MANUAL)
    payment = payer.send()
    payer.run(1)
    payer.simulation.submit(c.Crash(where="n00", duration="1s"))
    payer.run(5)
    assert payer.view(payment, 0).reason == reasons.NotHeld(0)
    payer.simulation.submit(c.MineBlock(0))
    payer.run(1)
    assert payer.view(payment).state == "pending"


def test_a_replaced_payment_names_its_rival():
    payer = Payer("tendermint")
    first = payer.send(nonce=0)
    second = payer.send(nonce=0, tip=200)
    assert (payer.view(first).state, payer.view(first).reason) == ("replaced", reasons.Replaced(0, second, None))
    height = payer.include(second).height
    assert payer.view(first).reason == reasons.Replaced(0, second, height)
    assert payer.view(first).compute_change(PAYEE) == 0


def test_a_speed_up_that_comes_too_late_says_so():
    payer = Payer("tendermint")
    first = payer.send(nonce=0)
    payer.simulation.submit(c.SetLag(0, 5 * SECOND))
    payer.run_until(lambda: payer.view(first).in_network.block is not None)
    late = payer.send(nonce=0, tip=200)
    payer.run(30)
    assert payer.view(first).block is not None
    assert describe_reason(payer.view(late).reason, payer.world).startswith("It came too late. The earlier transaction")


def test_a_payment_expires_at_its_time():
    payer = Payer("proof-of-work", MANUAL, "ledger.expiry_us=60000000")
    payment = payer.send()
    payer.run(60)
    assert TransactionViews(payer.world, TimeUs(payer.simulation.now_us - 1)).find(payment).state == "pending"
    assert (payer.view(payment).state, payer.view(payment).reason) == ("expired", reasons.Expired(60_000_000))


def test_a_payment_is_void_once_it_has_ended_outside_the_chain():
    payer = Payer("proof-of-work", MANUAL, "ledger.expiry_us=60000000")
    replaced = payer.send(nonce=0)
    included = payer.send(nonce=0, tip=200, fee_cap=100_000)
    refused = payer.send(coins=120, nonce=1)
    payer.include(included)
    expired = payer.send(nonce=1)
    payer.run(60)
    pending = payer.send(nonce=1, tip=200, fee_cap=100_000)
    queued = payer.send(nonce=5)
    views = map(payer.view, (replaced, refused, expired, included, pending, queued))
    assert {view.state: (view.is_void, view.is_waiting) for view in views} == {
        "replaced": (True, False),
        "refused": (True, False),
        "expired": (True, False),
        "confirmed": (False, False),
        "pending": (False, True),
        "queued": (False, True),
    }
    assert payer.view(expired).obstacle is None


@pytest.mark.parametrize(("room_for_tip", "paid_tip"), [(59, 59), (61, 60)], ids=["capped", "below its cap"])
def test_the_fee_of_a_waiting_payment_is_what_the_next_block_charges(room_for_tip, paid_tip):
    payer = Payer("proof-of-work", MANUAL)
    base_fee = TransactionViews(payer.world, payer.simulation.now_us).base_fee
    payment = payer.send(tip=60, fee_cap=base_fee + room_for_tip)
    waiting = payer.view(payment)
    assert (waiting.fee, waiting.max_fee) == (21_000 * (base_fee + paid_tip), 21_000 * (base_fee + room_for_tip))
    assert payer.include(payment).fee == waiting.fee


def test_counts_the_nodes_that_have_a_payment_and_the_blocks_that_confirm_it():
    payer = Payer("proof-of-work", MANUAL)
    payment = payer.send()
    assert (payer.view(payment).nodes_reached, payer.view(payment).confirmations) == (1, 0)
    payer.run(2)
    assert (payer.view(payment).nodes_reached, payer.include(payment).confirmations) == (12, 1)


def test_the_next_nonce_fills_the_first_gap():
    payer = Payer("proof-of-work", MANUAL)
    payer.send(nonce=0)
    later = payer.send(nonce=2)
    assert payer.view(later, 0).observer.get_next_nonce(payer.address) == 1


def test_a_refused_payment_names_its_rule_until_a_node_takes_it():
    payer = Payer("tendermint")
    payment = payer.send(Transfer(PAYEE, 120 * COIN), nonce=0, fee_cap=10_000)
    refused_us = payer.simulation.now_us
    assert (payer.view(payment).state, payer.view(payment).reason.rule) == ("refused", "ledger/balance")
    payer.simulation.submit(c.RequestCoins(0, payer.address, 50 * COIN))
    payer.run(10)
    assert payer.send(Transfer(PAYEE, 120 * COIN), nonce=0, fee_cap=10_000) == payment
    assert payer.view(payment).state == "pending"
    assert TransactionViews(payer.world, refused_us).find(payment).state == "refused"


@pytest.mark.parametrize(
    ("runtime", "state", "change"),
    [(REVERTS, "failed", 0), (PAYS_HALF_BACK, "final", -5 * COIN)],
    ids=["reverts", "pays back"],
)
def test_a_call_moves_what_the_balance_says(runtime, state, change):
    payer = Payer("tendermint")
    call = payer.call(runtime)
    balance = payer.get_balance()
    view = payer.include(call)
    (contract,) = view.recipients
    assert (view.state, view.compute_change(payer.address), view.compute_change(contract)) == (state, change, -change)
    assert view.compute_change(view.block.block.header.proposer) == 0, "the tip is part of the fee"
    assert payer.get_balance() == balance + change - view.fee
    there_and_back = AssetMovement(payer.address, contract, 10 * COIN), AssetMovement(contract, payer.address, 5 * COIN)
    assert view.coin_movements == (there_and_back if change else ())


def test_tokens_move_as_their_logs_say():
    payer = Payer("tendermint")
    token = load_artifact("token")
    code = token.bytecode + encode_arguments(token.abi.constructor.inputs, ("Gold", "GLD", 2, 1000))
    contract = payer.include(payer.send(Create(0, code), gas=2_000_000)).receipt.created
    data = token.abi.get_function("transfer").encode_call((PAYEE, 250))
    view = payer.include(payer.send(Call(contract, 0, data), gas=100_000))
    assert (view.token_movements, view.coin_movements) == ((AssetMovement(payer.address, PAYEE, 250, contract),), ())


def test_what_a_transaction_did_is_said_from_its_sender_s_side():
    payer = Payer("tendermint")
    holders = Holders(payer.world, {payer.address: "Ana", PAYEE: "Omar"})
    payment = payer.send()
    assert describe_deed(payer.view(payment), holders, YOU) == "Your payment of 5 CR to Omar is waiting for a block"
    assert describe_deed(payer.include(payment), holders, YOU) == "You paid Omar 5 CR"
    batch = payer.include(payer.send(Batch((Transfer(PAYEE, COIN), Transfer(PAYEE, COIN)))))
    assert describe_deed(batch, holders) == "Ana paid Omar 2 CR"
    own = payer.include(payer.send(Transfer(payer.address, COIN)))
    assert describe_deed(own, holders) == "Ana moved 1 CR within one account"
    assert (own.is_to_self, own.compute_change(payer.address)) == (True, 0)
    failed = payer.include(payer.call(REVERTS, coins=0))
    assert describe_deed(failed, holders, function="rob") == "Ana's call to rob failed"


@pytest.mark.parametrize("protocol", ["tendermint", "raft", "delegated-proof-of-stake", "proof-of-work"])
def test_a_proposal_that_was_never_decided_is_not_called_a_stale_block(protocol):
    payer = Payer(protocol)
    payer.run(20)
    origin = payer.world.get_canonical().origin if protocol == "raft" else 0
    side = range(8) if protocol == "tendermint" else {0, 1, 2, origin}  # with the next proposer, but without a quorum
    payer.simulation.submit(c.Partition((tuple(sorted(side)),)))
    payment = payer.send()
    payer.run_until(lambda: payer.view(payment).record.blocks)
    was_in_chain = any(payer.view(payment, node).block for node in range(12))
    payer.run(60)
    payer.simulation.submit(c.Heal())
    payer.run_until(lambda: payer.view(payment, 0).lost_block)
    view = payer.view(payment, 0)
    assert view.was_only_proposed == (not was_in_chain) == (protocol in ("tendermint", "raft"))
