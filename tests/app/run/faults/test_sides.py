"""What is said about a split or halted network, held against the nodes' own views: every protocol with every fault."""

import re
from functools import cache

import pytest

from app.base.models import GridCell
from app.run.attacks import describe_attack
from app.run.faults.liveness import is_halted
from app.run.faults.side_words import describe_side, describe_sides, name_holders
from app.run.faults.sides import foresee_sides, is_disrupted, list_sides
from app.run.faults.syntax import parse_fault
from app.run.protocols.board import Board, Member
from app.run.protocols.events import get_log
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.captions import choose_caption
from app.timeline.narrator import Narrator
from app.views.network.consensus import build_board
from app.views.network.tally import build_tally
from chain.consensus.registry import PROTOCOLS
from chain.errors import CommandRefused
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.units import SECOND

pytestmark = pytest.mark.crossing

VARIANTS = {
    "proof-of-stake": ["consensus.slots_per_epoch=2"],
    "delegated-proof-of-stake": ["consensus.repetitions=1"],
    "snowman": ["consensus.window=1s"],
    "proof-of-authority aura": ["consensus.variant=aura"],
}
FAULTS = [
    "partition n00",
    "partition half",
    "partition bridge",
    "stop n05",
    "stop all",
    "crash half",
    "old-keys half",
    "collude n00 n01 n02 n03",
    "long-range half",
    "lag all 2m",
    "loss n00 50%",
    "clock-skew n00 1m",
    "eclipse n00",
    "churn n00 1m",
    "traffic 1/s",
    "block-size half 300%",
]
SETTLING_S = 30
WATCHED_S = 30
OUTCOMES = {
    "finalising": (True, True),
    "mining": (True, None),
    "unfinal": (True, False),
    "marginal": (None, False),
    "late": (True, False),
    "waiting": (False, False),
    "overdue": (False, False),
    "unknown": (None, None),
}
"""By course: whether the nodes get new blocks, and new final ones. None promises nothing."""


@cache
def _build_run(case):
    settings = [f"consensus.protocol={case.split()[0]}", "network.nodes=6", "consensus.interval=2s"]
    settings += ["traffic.rate_per_s=0.01", *VARIANTS.get(case, ())]
    run = build(apply_settings(read_shipped_scenario("sandbox"), settings), 7)
    run.run_until(30 * SECOND)
    return run


def begin(case, *faults, seconds=SETTLING_S):
    run = _build_run(case).copy()
    for fault in faults:
        run.submit(parse_fault(fault))
    run.run_until(run.now_us + seconds * SECOND)
    return run


def describe(run):
    return describe_sides(run.world, list_sides(run.world, run.now_us))


def read_value(board, label):
    return next(field.value for field in board.fields if field.label == label)


def measure_progress(world, nodes, since_us, until_us):
    """Whether any of some nodes has got new blocks, and new final ones, by its own view."""
    views = [(world.view(node, since_us), world.view(node, until_us)) for node in nodes]
    has_blocks = any(after.get_head().height > before.get_head().height for before, after in views)
    has_final = any(after.get_finalized().height > before.get_finalized().height for before, after in views)
    return has_final if world.consensus.name == "snowman" else has_blocks, has_final  # its heads are only preferences


def test_every_kind_of_fault_has_an_example():
    assert {fault.split()[0] for fault in FAULTS} == c.FAULTS.keys()


@pytest.mark.slow
@pytest.mark.parametrize("case", [*PROTOCOLS, "proof-of-authority aura"])
@pytest.mark.parametrize("text", FAULTS)
def test_each_side_does_what_is_said_of_it(case, text):
    run = begin(case, seconds=0)
    world = run.world
    foreseen = foresee_sides(world, parse_fault(text))
    try:
        run.submit(parse_fault(text))
    except CommandRefused:  # an attack on another protocol
        return
    if foreseen is not None:
        assert foreseen == list_sides(world, run.now_us)
    since_us = run.now_us + SETTLING_S * SECOND
    run.run_until(since_us + WATCHED_S * SECOND)
    sides = list_sides(world, run.now_us)

    assert sorted(node for side in sides for node in side.nodes) == world.network.links.get_online_now().tolist()
    for side, before in zip(sides, list_sides(world, since_us), strict=False):
        new_blocks = [record for record in world.tree.records if record.published_us > since_us]
        heard = {record.origin for record in new_blocks if record.known_us[side.nodes[0]] <= run.now_us}
        assert len(sides) == 1 or heard <= set(side.nodes), "nothing comes from another side"
        if side.course == before.course:
            progress = measure_progress(world, side.nodes, since_us, run.now_us)
            for promised, happened in zip(OUTCOMES[side.course], progress, strict=True):
                assert promised in (None, happened), (describe_side(world, side), progress)
    for preview, side in zip(foreseen or (), sides, strict=False):
        is_leaked = case == "proof-of-stake" and preview.course == "unfinal"  # the absent stake has melted by now
        assert is_leaked or side.course == {"running out": "waiting"}.get(preview.course, preview.course)

    board = build_board(world, run.now_us)
    figure = build_tally(board)
    assert (figure.sentence, figure.tags) == (describe(run), tuple(side.course for side in sides))
    assert sum(field.label.startswith("side ") for field in board.fields) == (len(sides) if len(sides) > 1 else 0)
    assert all(board.get_member_cells(index) for index in range(len(board.members)))
    assert all(row.cells for row in board.grid.rows)
    session = Session(run, cursor_us=run.now_us, is_playing=False)
    session.speed = 1
    caption = choose_caption(session, has_commands=False)
    has_news = (
        any(event.time_us > since_us for event in get_log(world).events) or describe_attack(world, run.now_us).text
    )
    if is_disrupted(sides) and not has_news:
        assert caption.text == describe(run)


@pytest.mark.parametrize(
    ("case", "fault", "sentences"),
    [
        (
            "raft",
            "partition n00 n01",
            "The network is split, and 4 must vote. n02, n03 and 2 others can finalise blocks with 4 of 6 members. "
            "n00 and n01 are waiting with 2 of 6 members.",
        ),
        ("tendermint", "stop n00 n01", "2 of 6 validators are off, and 5 must vote. The chain has halted."),
        ("tendermint", "stop all", "No node is running, so the chain has halted."),
    ],
)
def test_the_narrator_describes_each_side_once(case, fault, sentences):
    run = begin(case, seconds=0)
    narrator = Narrator(Session(run, cursor_us=run.now_us))
    narrator.plan(fault)
    assert [text for _, text in narrator.iter_sentences(run.now_us + 30 * SECOND)].count(sentences) == 1


@pytest.mark.slow
@pytest.mark.parametrize("case", ["tendermint", "raft", "snowman", "proof-of-authority"])
@pytest.mark.parametrize("fault", ["partition half", "stop half"])
def test_no_block_is_overdue_at_the_end_of_a_halt(case, fault):
    assert "overdue" not in describe(begin(case, f"{fault} for {SETTLING_S}s"))


def test_the_shares_of_two_sides_of_miners_add_up():
    run = begin("proof-of-work", "partition n00 n02", seconds=0)
    sides = list_sides(run.world, run.now_us)
    assert any(100 * side.turnout.present % side.turnout.total for side in sides)
    assert sum(map(int, re.findall(r"(\d+) % of the hash rate", describe(run)))) == 100
    columns = build_tally(build_board(run.world, run.now_us)).columns
    assert [column.note.split()[0] for column in columns] == re.findall(r"(\d+) % of the hash rate", describe(run))


def test_a_minority_of_signers_runs_out_of_turns_before_it_waits():
    run = begin("proof-of-authority", "partition half", seconds=0)
    assert "running out" in [side.course for side in list_sides(run.world, run.now_us)]
    run.run_until(run.now_us + SETTLING_S * SECOND)
    assert [side.course for side in list_sides(run.world, run.now_us)] == ["waiting", "waiting"]


@pytest.mark.parametrize("cuts_leader", [False, True])
def test_each_side_of_raft_has_its_own_leader_or_none(cuts_leader):
    before = begin("raft", seconds=0)
    old = before.world.get_canonical().origin
    cut = old if cuts_leader else (old + 1) % 6
    run = begin("raft", f"partition n{cut:02d}")
    leader = run.world.get_canonical().origin
    assert (leader != old) == cuts_leader
    board = build_board(run.world, run.now_us)
    assert read_value(board, "leader").startswith(f"n{leader:02d} in term ")
    assert board.members[leader].state == "★ leader"
    larger, smaller = build_tally(board).columns
    assert larger.label.endswith(f"leader n{leader:02d}")
    if not cuts_leader:
        assert smaller.label.endswith("no leader")
        assert read_value(build_board(run.world, run.now_us, cut), "leader") == "none: too few to elect one"


def test_the_votes_of_two_sides_are_not_added_up():
    run = begin("tendermint", "partition half")
    assert read_value(build_board(run.world, run.now_us), "prevotes").startswith("96 of 192")


@pytest.mark.parametrize("second", [5, 15, 29])
def test_the_block_whose_confirmations_are_shown_has_too_few(second):
    board = build_board(_build_run("delegated-proof-of-stake").world, second * SECOND)
    assert 0 < len(board.votes.nodes) < board.sides[0].turnout.needed


def test_a_board_builds_only_the_rows_that_are_read():
    board = Board(_build_run("raft").world, 0, None, "", {})
    built = []
    board.list_members(range(6), lambda index: built.append(index) or Member("", "text", {}))
    board.draw("", "", range(6), lambda node: built.append(node) or [GridCell("x")], legend="")
    board.measure_columns(slice(2, 4))
    assert built == [0, 2, 3]


def test_outsiders_of_a_private_network_are_no_side():
    run = begin("raft", seconds=0)
    scenario = apply_settings(run.scenario, ["access.kind=private", "access.join=[0, 1, 2, 3, 4]"])
    assert [side.nodes for side in list_sides(build(scenario, 7).world, 0)] == [(0, 1, 2, 3, 4)]


def test_snowman_hardly_finalises_with_exactly_its_quorum():
    run = build(apply_settings(_build_run("snowman").scenario, ["network.nodes=8"]), 7)
    assert [side.course for side in foresee_sides(run.world, parse_fault("stop n00"))] == ["finalising"]
    assert [side.course for side in foresee_sides(run.world, parse_fault("stop n00 n01"))] == ["marginal"]
    run.submit(parse_fault("stop n00 n01"))
    run.run_until(20 * SECOND)
    assert run.world.view(7).get_finalized().height == 0
    board = build_board(run.world, run.now_us)
    assert [column.note for column in build_tally(board).columns] == ["6: stalls", "6 so far"]
    assert [(field.tone, field.note) for field in board.fields if field.label == "running"] == [("bad", "stalls")]


@pytest.mark.parametrize("seconds", [0, 4])
@pytest.mark.parametrize("fault", ["stop n00", "stop n02", "stop n01 n02", "stop n04", "partition n00", "crash n00"])
def test_a_side_has_the_colluders_votes_only_while_the_node_with_their_keys_is_there(fault, seconds):
    run = begin("tendermint", "collude n00 n01 n02 n03", seconds=seconds)
    run.submit(parse_fault(fault))
    sides = list_sides(run.world, run.now_us)
    since_us = run.now_us + 4 * SECOND
    run.run_until(since_us + 16 * SECOND)
    progress = [measure_progress(run.world, side.nodes, since_us, run.now_us) for side in sides]
    assert progress == [OUTCOMES[side.course] for side in sides]
    assert is_halted(run.world, run.now_us) == ((True, True) not in progress)


@pytest.mark.parametrize(
    "case", ["tendermint", "proof-of-stake", "delegated-proof-of-stake", "proof-of-authority aura"]
)
@pytest.mark.parametrize("is_silent", [False, True])
def test_validators_that_are_not_heard_make_no_quorum(case, is_silent):
    run = begin(case, seconds=0)
    silences = [c.TurnByzantine(node, "silent") for node in range(3)]
    for command in silences if is_silent else [parse_fault("lag n00 n01 n02 2m")]:
        run.submit(command)
    run.run_until(run.now_us + (SETTLING_S + 4) * SECOND)
    [side] = list_sides(run.world, run.now_us)
    assert {3, 4, 5} <= set(side.voters)  # a delayed one counts until a vote of it is overdue
    assert describe(run).startswith(f"{6 - len(side.voters)} of 6 {name_holders(side.turnout)} are not being heard")
    assert side.course in ("waiting", "unfinal")
    tally = build_tally(build_board(run.world, run.now_us))
    assert "that are heard" in tally.columns[0].label
    assert tally.members[0].note == ("mute" if is_silent else "on")
    assert list_sides(run.world, 29 * SECOND)[0].course == "finalising"


@pytest.mark.parametrize("case", ["proof-of-stake", "delegated-proof-of-stake"])
def test_validators_count_again_as_soon_as_they_are_back(case):
    run = begin(case, f"stop half for {SETTLING_S}s")
    assert [(len(side.voters), side.course) for side in list_sides(run.world, run.now_us)] == [(6, "late")]


def test_a_silent_node_still_answers_the_polls_of_snowman():
    run = begin("snowman", seconds=0)
    for node in range(3):
        run.submit(c.TurnByzantine(node, "silent"))
    since_us = run.now_us
    run.run_until(since_us + 10 * SECOND)
    assert measure_progress(run.world, range(6), since_us, run.now_us) == (True, True)
    assert list_sides(run.world, run.now_us)[0].course == "finalising"


def test_a_colluder_who_turns_honest_no_longer_signs_for_the_others():
    run = begin("tendermint", "collude n00 n01 n02 n03", seconds=4)
    before_us = run.now_us - 1
    run.submit(c.TurnByzantine(0, "honest"))
    assert [side.course for side in list_sides(run.world, run.now_us)] == ["finalising", "waiting"]
    assert [side.course for side in list_sides(run.world, before_us)] == ["finalising", "finalising"]


def test_the_line_of_a_tally_is_at_the_number_that_it_names():
    run = begin("tendermint", seconds=0)
    line = build_tally(build_board(run.world, run.now_us)).line
    assert (line.label, line.position) == ("5 must vote", 5 / 6)


def test_a_split_explains_why_its_sides_have_more_votes_than_nodes():
    explanation = "These counts include the keys that the colluders share."
    assert explanation in describe(begin("tendermint", "collude n00 n01 n02 n03", seconds=0))
    assert explanation not in describe(begin("tendermint", "partition half", seconds=0))


def test_the_past_has_the_sides_of_its_time():
    run = begin("raft", "partition n00 for 10s")
    assert [len(list_sides(run.world, second * SECOND)) for second in (29, 35, 45)] == [1, 2, 1]
