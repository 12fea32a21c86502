"""A proposal is not a block: every result of a run, under every protocol, held against the nodes' own views."""

import json
import os
import re
from itertools import pairwise
from statistics import fmean

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.run.blocks.tree import build_tree
from app.run.csv_export import iter_blocks
from app.run.faults.syntax import add_faults
from app.run.payments.transaction_view import TransactionViews
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.narrator import Narrator
from app.timeline.timeline import TimelineMarks
from app.views.analytics.readings import Readings
from app.views.explorer.status import get_block_status
from chain.analytics.analysis import Analysis
from chain.analytics.diagnosis import diagnose
from chain.consensus.registry import PROTOCOLS
from chain.lab.compare import Comparison
from chain.lab.futures import Future, open_run, run_future
from chain.lab.sweep import Trial, run_trial
from chain.replay import record
from chain.scenario import apply_settings, build
from chain.simulation.commands import Redraw
from chain.simulation.report import compute_report
from chain.units import SECOND
from tests.chain.trace.schedules import load
from tests.helpers.protocol_variants import FILES, VARIANTS, VOTED

pytestmark = pytest.mark.crossing

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEED = 7
NODES = 6
INTERVAL_S = 2
CUT_S = 11
HEALED_S = 41
END_S = 64
TICK_S = 0.25
"""The nodes are asked this often."""
SLACK_S = 0.5

STATES = {
    "healthy": [],
    "split": [f"{CUT_S}s partition half for 5m"],
    "halted": [f"{CUT_S}s stop half for 5m"],
    "healed": [f"{CUT_S}s partition half for {HEALED_S - CUT_S}s"],
    "conflict": [f"{CUT_S}s collude n00 n01 n02 n03 for 5m"],
}
CASES = [(protocol, state) for protocol in (*PROTOCOLS, *FILES) for state in STATES if state != "conflict"]
CASES.append(("tendermint", "conflict"))
METRICS = ["height", "time_since_block", "missed_blocks", "block_interval", "stale_rate", "waiting_time"]


def describe(protocol, state):
    name = load(FILES[protocol]) if protocol in FILES else protocol
    settings = [f"consensus.protocol={name}", f"network.nodes={NODES}", f"consensus.interval={INTERVAL_S}s"]
    settings += ["traffic.rate_per_s=0.4", *VARIANTS.get(protocol, ())]
    return add_faults(apply_settings(read_shipped_scenario("sandbox"), settings), STATES[state])


def play(protocol, state, seconds=END_S):
    run = build(describe(protocol, state), SEED)
    run.run_until(seconds * SECOND)
    return run


class Witness:
    """What the nodes say when they are asked again and again. It knows by name which protocols vote."""

    def __init__(self, protocol, world):
        self.world = world
        self.is_voted = protocol in VOTED
        self.joined_s = {}
        """By index, when a node first had a block in its chain or, without votes, had it at all."""
        for tick in range(round(world.now_us / SECOND / TICK_S) + 1):
            for node in range(NODES):
                view = world.view(node, round(tick * TICK_S * SECOND))
                blocks = world.tree.iter_branch(view.get_finalized()) if self.is_voted else view.iter_known_back()
                for block in blocks:
                    self.joined_s.setdefault(block.index, tick * TICK_S)
        self.blocks = [world.tree.records[index] for index in sorted(self.joined_s) if index]
        self.chain = self.list_chain(world.now_us)
        self.stale = [block for block in self.blocks if block not in self.chain]
        self.times_s = [self.joined_s[block.index] for block in self.chain]

    def list_tips(self, at_us):
        views = [self.world.view(node, at_us) for node in self.world.network.links.get_online(at_us).tolist()]
        return [view.get_finalized() if self.is_voted else view.get_head() for view in views]

    def list_chain(self, at_us):
        tip = self.world.get_canonical(at_us)
        if self.is_voted:
            finals = [self.world.view(node, at_us).get_finalized() for node in range(NODES)]
            tip = max(finals, key=lambda final: (final.height, final is self.world.get_finalized(at_us)))
        return list(self.world.tree.iter_branch(tip))[-2::-1]

    def count_split_off(self, at_us):
        chain = self.list_chain(at_us)
        return sum(tip.height > 0 and tip not in chain for tip in self.list_tips(at_us))

    def list_fork_heights(self, since_s=-1):
        seen = set()
        heights = []
        for block in sorted(self.blocks, key=lambda block: self.joined_s[block.index]):
            if block.parent.index in seen and self.joined_s[block.index] > since_s:
                heights.append(block.height)
            seen.add(block.parent.index)
        return sorted(heights)

    def count_steps(self):
        return len(set(self.times_s)) if self.is_voted else len(self.times_s)

    def list_waits_s(self):
        return [
            self.joined_s[block.index] - self.world.transactions.get(signed.id).submitted_us / SECOND
            for block in self.chain
            for signed in block.block.transactions
        ]


def near(seconds):
    return pytest.approx(seconds, abs=SLACK_S)


def check_results(run, witness):
    report = compute_report(run)
    assert report["blocks"]["canonical"] == len(witness.chain)
    assert report["blocks"]["stale"] == len(witness.stale)
    assert report["blocks"]["interval_mean_seconds"] == pytest.approx(witness.times_s[-1] / witness.count_steps(), 0.1)
    assert report["transactions"]["confirmed"] == len(witness.list_waits_s())
    assert not report["reorgs"]["count"] or witness.stale
    for fault in report["faults"]:
        until_s = fault["until_seconds"] or END_S
        moments = [CUT_S, *(time_s for time_s in witness.times_s if CUT_S < time_s <= until_s), until_s]
        assert fault["block_wait_seconds"] == near(max(later - earlier for earlier, later in pairwise(moments)))
        assert fault["off_best_chain"] == witness.count_split_off(round(until_s * SECOND) - 1)
        if fault["recovery_seconds"] is not None:
            resumed_s = min(time_s for time_s in witness.times_s if time_s >= until_s)
            assert until_s + fault["recovery_seconds"] >= resumed_s - SLACK_S


def check_rows(run, witness):
    rows = run.to_rows("blocks")[1:]
    assert [row["hash"] for row in rows] == [block.hash.hex() for block in witness.blocks]
    assert [row["is_stale"] for row in rows] == [block in witness.stale for block in witness.blocks]
    assert [row["seconds"] for row in rows] == near([witness.joined_s[block.index] for block in witness.blocks])
    paid = [row for row in run.to_rows("transactions") if row["block"]]
    assert sorted(row["block_seconds"] - row["seconds"] for row in paid) == near(sorted(witness.list_waits_s()))
    assert {(row[1], row[4]) for row in iter_blocks(run.world) if row[0] != "0"} == {
        (block.hash.hex(), str(int(block in witness.stale))) for block in witness.blocks
    }
    summary = re.search(r"(\d+) blocks? in the best chain .*, (\d+) on other branches", run._repr_html_())
    assert summary.groups() == (str(len(witness.chain)), str(len(witness.stale)))


def check_score(score, witness):
    assert score["blocks"] == len(witness.chain)
    assert score["interval_seconds"] == pytest.approx(witness.times_s[-1] / witness.count_steps(), 0.1)
    assert score["inclusion_seconds_mean"] == near(fmean(witness.list_waits_s()))
    assert bool(score["stale_rate"]) == bool(witness.stale)


def check_analytics(run, witness):
    analysis = Analysis(run, [*METRICS, "waiting_payments", "stranded_payments", "reversed_payments"])
    values = analysis.compute()
    assert values["height"] == len(witness.chain)
    assert values["time_since_block"] * INTERVAL_S == near(END_S - witness.times_s[-1])
    assert values["block_interval"] == pytest.approx(END_S / witness.count_steps(), 0.1)
    assert values["stale_rate"] == pytest.approx(100 * len(witness.stale) / len(witness.blocks))
    if not witness.stale:
        assert (values["stranded_payments"], values["reversed_payments"], analysis.before) == (0, 0, {})
    if witness.is_voted:
        due = END_S / INTERVAL_S
        assert values["missed_blocks"] == pytest.approx(100 * max(0, due - 1 - witness.count_steps()) / due, abs=4)
        paid = {signed.id for block in witness.chain for signed in block.block.transactions}
        waiting = [sent for sent in run.world.transactions.records if sent.id not in paid]
        waits_s = [*witness.list_waits_s(), *(END_S - sent.submitted_us / SECOND for sent in waiting)]
        assert values["waiting_payments"] == len(waiting)
        assert values["waiting_time"] == near(fmean(waits_s))


def check_future(run, witness, protocol):
    """Look from the middle of the fault to the end, at a payment that the fault has caught."""
    at_us = (CUT_S + 15) * SECOND
    document = json.dumps(record(run)).encode()
    caught = [sent for sent in run.world.transactions.records if CUT_S * SECOND < sent.submitted_us < at_us]
    payment = max(caught, key=lambda sent: sum(run.world.tree.records[at] not in witness.chain for at in sent.blocks))
    facts = run_future(Future(document, at_us, run.now_us, 1, payment.id))
    future = open_run(document, at_us)()
    future.submit(Redraw(1))
    future.run_until(run.now_us)
    seen = Witness(protocol, future.world)
    carriers = [block for block in seen.blocks if payment.signed in block.block.transactions]
    is_confirmed = any(block in seen.chain for block in carriers)
    is_split = bool(seen.count_split_off(future.now_us))
    assert ("confirmed" in facts) == is_confirmed
    is_followed = any(
        tip.get_ancestor(block.height) is block for tip in seen.list_tips(run.now_us) for block in carriers
    )
    assert ("reversed" in facts) == (bool(carriers) and not is_confirmed and not is_followed)
    assert ("split" in facts) == is_split
    assert ("fork" in facts) == bool(is_split or seen.count_split_off(at_us) or seen.list_fork_heights(at_us / SECOND))


def check_narration(protocol, state, witness):
    """Listen to the run as it goes, and mark its timeline meanwhile."""
    session = Session(build(describe(protocol, state), SEED))
    marks = TimelineMarks()
    height = 0
    for time_us, sentence in Narrator(session).iter_sentences(END_S * SECOND):
        marks.update(session.simulation.world)
        assert witness.stale or not re.search("fork|Two chains|one chain again|undone", sentence)
        if summary := re.match(r"Blocks? (?:\d+ to )?(\d+) \w+ added", sentence):
            height = int(summary[1])
            assert height == len(witness.list_chain(time_us))
            is_standing = not any(CUT_S + 5 < time_s <= time_us / SECOND for time_s in witness.times_s)
            assert not is_standing or time_us < (CUT_S + 10) * SECOND, "old blocks are told in a halt"
    assert height == len(witness.chain)
    marks.update(session.simulation.world)
    assert sorted(mark.height for mark in marks.find(session) if mark.kind == "fork") == witness.list_fork_heights()


def check_screens(run, witness):
    world = run.world
    drawn = {block.block for block in build_tree(world, run.now_us, 1, 99) if block.state in ("canonical", "final")}
    assert drawn == {block.hash.hex() for block in witness.chain}
    counts = [get_block_status(world, block, run.now_us).confirmations for block in world.tree.records[1:]]
    assert [*filter(None, counts)] == [*range(len(witness.chain), 0, -1)]
    views = TransactionViews(world, run.now_us)
    for view in (views.find(sent.id) for sent in world.transactions.records):
        if view.lost_block is not None:
            assert view.was_only_proposed == (view.lost_block not in witness.blocks)
            assert not (view.is_undone and view.was_only_proposed)


def read_to_the_end(readings):
    while readings.read(1):
        pass
    return readings


@pytest.mark.slow
@pytest.mark.parametrize(("protocol", "state"), CASES)
def test_every_result_agrees_with_the_nodes(protocol, state):
    run = play(protocol, state)
    witness = Witness(protocol, run.world)
    if witness.is_voted:
        assert bool(witness.stale) == (state == "conflict")
    check_results(run, witness)
    check_rows(run, witness)
    check_score(run_trial(Trial(run.scenario, (), SEED, run.now_us)), witness)
    if IS_FULL or state == "healed":
        comparison = Comparison(run.scenario, (run.world.consensus.name,), SEED, run.now_us)
        while not comparison.advance():
            pass
        check_score(comparison.scores[0], witness)
    check_analytics(run, witness)
    check_future(run, witness, protocol)
    check_narration(protocol, state, witness)
    check_screens(run, witness)


@pytest.mark.slow
@pytest.mark.parametrize("protocol", [*PROTOCOLS, *FILES] if IS_FULL else ["raft", "snowman", "tendermint", "ghost"])
def test_the_series_show_the_past_as_it_was(protocol):
    """The charts and the API's series, of an analysis that goes with the run and of one that begins afterwards."""
    run = play(protocol, "healed", HEALED_S - 1)
    following = read_to_the_end(Readings(run))
    run.run_until(END_S * SECOND)
    witness = Witness(protocol, run.world)
    for readings in (read_to_the_end(following), read_to_the_end(Readings(run))):
        assert max(readings.samples) == len(witness.chain)
        for height, sample in list(readings.samples.items())[1:-1]:
            assert sample["block_interval"] > 0
            assert (witness.times_s[height - 1], height) in [
                (near(time_us / SECOND), old["height"]) for time_us, old in readings.history.items()
            ] or witness.times_s[height] == witness.times_s[height - 1]
        if not witness.is_voted:  # a reorg does change the chain
            continue
        halted = [time_us for time_us in readings.history if (CUT_S + 15) * SECOND < time_us < HEALED_S * SECOND]
        assert halted
        for time_us in (halted[0], halted[-1]):
            then = Analysis(play(protocol, "healed", time_us // SECOND), METRICS).compute()
            assert {name: readings.history[time_us][name] for name in METRICS} == pytest.approx(then)
        assert readings.now["missed_blocks"] > 30


@pytest.mark.slow
def test_the_command_line_reports_the_halt_of_raft():
    arguments = ["run", "sandbox", "--consensus", "raft", "--set", "network.nodes=4", "--until", "3m"]
    printed = CliRunner().invoke(cli, [*arguments, "--fault", "35s partition half for 2m"]).output
    assert printed.startswith("The chain halted")
    assert "up to 120 s without a canonical block" in printed
    assert float(re.search(r"0 stale .* every (\S+) s", printed)[1]) > 20


@pytest.mark.slow
def test_the_diagnosis_calls_no_failed_proposal_a_branch():
    run = play("tendermint", "healed")
    assert len(run.world.tree) > run.world.get_canonical().height + 2
    reasons = [reason for node in range(NODES) for reason in diagnose(run, node).reasons]
    assert any("proposal" in reason.sentence for reason in reasons)
    assert not [reason for reason in reasons if re.search("branch|stale|replaced", reason.sentence)]
