"""A node's page says when a block waits for its clock."""

from app.run.faults.byzantine import list_dishonest
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import describe_difference
from app.run.protocols.fork_choice import explain_state
from app.views.network.node import build_fields
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.wrong_clocks import is_from_future
from chain.units import SECOND


def play(rules_version):
    consensus = {"protocol": "proof-of-authority", "variant": "aura", "interval": "10s"}
    table = {"name": "test", "network": {"nodes": 4}, "consensus": consensus}
    run = build(convert_scenario(table, rules_version), rules_version=rules_version)
    run.run_until("15s")
    run.submit(c.ClockSkew(where="n00", by="-1m", duration="20s"))
    run.run_until("36s")
    return run


def find_waiting(run, node, at_s):
    return [(field.value, field.note) for field in build_fields(run, node, at_s * SECOND) if field.label == "waiting"]


def test_the_line_is_there_only_while_a_block_has_arrived_and_waits():
    run = play(9)
    assert find_waiting(run, 0, 20) == []
    assert find_waiting(run, 0, 25) == [("for its clock: #2", "dated 55.0 s ahead")]
    assert find_waiting(run, 1, 25) == []
    assert find_waiting(run, 0, 36) == []
    assert "dated too far ahead" in explain_state(run.world, 0, 25 * SECOND).text
    assert "still waiting for the block" in explain_state(run.world, 0, 20 * SECOND).text


def test_no_block_waits_in_a_run_of_earlier_rules():
    assert find_waiting(play(8), 0, 25) == []


def test_a_fast_node_is_no_liar_and_its_block_is_said_to_wait():
    run = play(9)
    run.submit(c.ClockSkew(where="n01", by="1h"))
    while not is_from_future(run.world, run.world.tree.records[-1], run.now_us):
        run.run_until(run.now_us + SECOND)
    assert ("clock", "1 h 00 min fast") in [(field.label, field.value) for field in build_fields(run, 1, run.now_us)]
    assert "dated in the future" in explain_state(run.world, 1, run.now_us).text
    assert list_dishonest(run.world, run.now_us) == []


def test_a_payment_that_a_slow_node_cannot_see_names_the_clock():
    run = play(9)
    run.submit(c.ClockSkew(where="n00", by="-1h"))
    sent = run.submit(c.RequestCoins(0, bytes(20), 1))
    run.run_until("70s")
    view = TransactionViews(run.world, run.now_us, 0).get(run.world.transactions.get(sent.subject))
    assert "too far ahead of n00's clock" in describe_difference(view)
