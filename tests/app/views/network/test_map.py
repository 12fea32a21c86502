"""The network view's models at any moment: heads, messages in flight, faults, and one node's view."""

from pathlib import Path

import pytest

from app.base.entities import Entity
from app.base.formatting import format_clock
from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import Saves
from app.run.address_holders import Holders
from app.run.blocks.tree import build_tree
from app.run.protocols.fork_choice import explain_state
from app.run.session import Session
from app.timeline.timeline import build_header, build_transport, get_timeline
from app.views.explorer.pages import explain_entity, get_copy_text
from app.views.network.map import (
    NetworkPresenter,
    compute_groups,
    compute_mining,
    describe_mining,
    iter_flights,
)
from app.views.network.node import build_events, build_fields, build_mempool_table, build_peers, get_lag_us
from chain.replay import Replay
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation import commands as c
from chain.simulation.facts import compute_heads
from chain.simulation.simulation import Simulation
from chain.units import MILLISECOND, SECOND, NodeId, TimeUs
from chain.wallet.address import encode_address

SCENARIOS = Path(__file__).parents[4] / "chain" / "scenarios"
STEP_US = 700 * MILLISECOND


def build_run(name: str = "two-continents", *settings: str) -> Simulation:
    """A shipped scenario at its start."""
    text = (SCENARIOS / f"{name}.toml").read_text(encoding="utf-8")
    return build(apply_settings(load_scenario(text, name), settings), 5)


def play(simulation: Simulation, seconds: float) -> TimeUs:
    """Advance the run, and return the new time."""
    simulation.run_until(TimeUs(simulation.now_us + round(seconds * SECOND)))
    return simulation.now_us


@pytest.fixture(scope="module")
def run() -> Simulation:
    """Four minutes in which one node is stopped, one is cut off, and one has a slow link that causes forks."""
    simulation = build_run()
    play(simulation, 60)
    simulation.submit(c.StopNode(2))
    simulation.submit(c.CutNode(7))
    play(simulation, 60)
    simulation.submit(c.SetLag(4, 2 * SECOND))
    simulation.submit(c.StartNode(2))
    play(simulation, 60)
    simulation.submit(c.ReconnectNode(7))
    play(simulation, 60)
    return simulation


# Heads -----------------------------------------------------------------------------------------------------------


def test_bulk_heads_match_each_nodes_head(run: Simulation) -> None:
    world = run.world
    for at_us in range(0, run.now_us, STEP_US):
        expected = [world.tree.get_head(NodeId(node), TimeUs(at_us)).index for node in range(world.node_count)]
        assert compute_heads(world, TimeUs(at_us)).tolist() == expected


def test_computes_heads_of_long_idle_nodes(run: Simulation) -> None:
    simulation = build_run("classroom", "consensus.interval=1s")
    play(simulation, 20)
    simulation.submit(c.StopNode(3))
    now_us = play(simulation, 200)
    heads = compute_heads(simulation.world, now_us)
    assert heads[3] == simulation.world.tree.get_head(NodeId(3), now_us).index
    assert heads[3] < heads[0]


def test_groups_cover_every_online_node(run: Simulation) -> None:
    for at_us in range(0, run.now_us, STEP_US):
        groups = compute_groups(run.world, TimeUs(at_us))
        assert sum(group.nodes for group in groups.groups) + groups.offline == run.world.node_count
        weights = [head.weight for head in groups.heads]
        assert weights == sorted(weights, reverse=True)
        assert len({group.label for group in groups.groups}) == len(groups.groups)


def test_offline_nodes_are_those_that_were_stopped(run: Simulation) -> None:
    presenter = NetworkPresenter(run.world)
    assert [node.node for node in presenter.build_view(TimeUs(90 * SECOND), SECOND).nodes if not node.is_online] == [2]
    assert all(node.is_online for node in presenter.build_view(run.now_us, SECOND).nodes)


# What moves ------------------------------------------------------------------------------------------------------


def test_flights_go_from_informed_to_uninformed_nodes(run: Simulation) -> None:
    world = run.world
    seen = 0
    links = {frozenset(ends) for ends in world.network.topology.links}
    for at_us in range(0, run.now_us, STEP_US):
        spreads = [*world.spreads.values(), *(record.spread for record in world.transactions.records)]
        for flight in iter_flights(world, TimeUs(at_us)):
            seen += 1
            assert 0 <= flight.fraction < 1
            assert frozenset((flight.source, flight.target)) in links
            assert any(
                spread.parent_of(flight.target) == flight.source
                and spread.arrival_us(flight.source) <= at_us < spread.arrival_us(flight.target)
                for spread in spreads
            )
    assert seen > 20


def test_a_flight_is_halfway_at_half_time_in_both_directions(run: Simulation) -> None:
    spread = run.world.spreads[run.world.tree.records[1].hash]
    node = int(spread.arrival.argmax())  # the last to receive it, over the slow link
    start_us = spread.arrival_us(spread.parent_of(node))
    end_us = spread.arrival_us(node)

    def get_fraction(part: float) -> float:
        at_us = TimeUs(start_us + round((end_us - start_us) * part))
        hop = (spread.parent_of(node), node)
        return next(f.fraction for f in iter_flights(run.world, at_us) if (f.source, f.target) == hop)

    parts = [0.0, 0.25, 0.5, 0.75]
    assert [get_fraction(part) for part in parts] == pytest.approx(parts, abs=0.01)
    assert [get_fraction(part) for part in reversed(parts)] == pytest.approx(parts[::-1], abs=0.01)


def test_the_newest_block_spreads_to_all_nodes(run: Simulation) -> None:
    presenter = NetworkPresenter(run.world)
    block = run.world.tree.records[1]
    early = presenter.build_view(block.published_us, SECOND).spread
    assert early is not None
    assert early.reached == 1 / run.world.node_count
    later = presenter.build_view(TimeUs(run.world.tree.records[2].published_us - 1), SECOND).spread
    assert later is not None
    assert later.label == "block #1"
    assert later.reached > early.reached


def test_a_recent_block_has_a_ring_and_a_trail(run: Simulation) -> None:
    block = run.world.tree.records[1]
    view = NetworkPresenter(run.world).build_view(TimeUs(block.published_us + SECOND), 2 * SECOND)
    assert [(pulse.node, pulse.fraction) for pulse in view.pulses] == [(block.origin, 0.5)]
    assert view.trails
    assert all(run.world.spreads[block.hash].parent_of(target) == source for source, target in view.trails)


def test_shows_links_as_cut_and_then_reopened(run: Simulation) -> None:
    presenter = NetworkPresenter(run.world)
    cut = [link for link in presenter.build_view(TimeUs(90 * SECOND), SECOND).links if link.is_cut]
    assert cut
    assert all(7 in (link.source, link.target) for link in cut)
    assert not any(link.is_cut for link in presenter.build_view(run.now_us, SECOND).links)


def test_unchanged_data_is_reused(run: Simulation) -> None:
    presenter = NetworkPresenter(run.world)
    one, two = (presenter.build_view(TimeUs(200 * SECOND + tick), SECOND) for tick in range(2))
    assert one.nodes is two.nodes
    assert one.links is two.links


# The strip -------------------------------------------------------------------------------------------------------


def test_the_strip_has_one_canonical_block_per_height_and_the_stale_ones(run: Simulation) -> None:
    strip = build_tree(run.world, run.now_us, 0, 999)
    kept = [block.height for block in strip if block.state in ("canonical", "final")]
    assert len(set(kept)) == len(kept)
    assert any(block.state == "stale" for block in strip)
    depth = run.world.consensus.depth
    assert all(
        (kept[-1] - block.height + 1 >= depth) == (block.state == "final") for block in strip if block.state != "stale"
    )


def test_a_rival_as_heavy_as_the_head_is_undecided_then_stale(run: Simulation) -> None:
    world = run.world
    rival = next(r for r in world.tree.records[2:] if world.tree.records[r.index - 1].height == r.height)

    def get_state(at_us: int) -> set[str]:
        pair = {world.tree.records[rival.index - 1].hash.hex(), rival.hash.hex()}
        return {block.state for block in build_tree(world, TimeUs(at_us), 0, 999) if block.block in pair}

    assert get_state(rival.published_us) == {"canonical", "pending"}
    assert get_state(run.now_us) & {"stale"}


def test_a_node_shows_only_what_it_knows(run: Simulation) -> None:
    world = run.world
    at_us = TimeUs(115 * SECOND)
    blocks = build_tree(world, at_us, 0, 99, node=7)
    known = [world.tree[bytes.fromhex(block.block)] for block in blocks]  # type: ignore[index]
    assert all(record.known_us[7] <= at_us for record in known)
    assert len(blocks) < world.tree.count_published(at_us)


def test_describes_the_active_miners(run: Simulation) -> None:
    assert "10 miners at work" in describe_mining(compute_mining(run.world, run.now_us))
    assert "9 miners at work" in describe_mining(compute_mining(run.world, TimeUs(90 * SECOND)))
    assert "press z" in describe_mining(compute_mining(build_run("quiet").world, TimeUs(0)))


def test_secret_blocks_do_not_count_towards_the_block_rate() -> None:
    replay = Replay(Saves(get_shipped_saves()).read("payment-taken-back"))
    while not replay.is_finished:
        replay.advance()
    sentences = [describe_mining(compute_mining(replay.simulation.world, TimeUs(at * SECOND))) for at in (29, 39, 110)]
    assert [sentence.partition(" · ")[0] for sentence in sentences] == [
        "12 miners at work",
        "11 honest miners",
        "12 miners at work",
    ]
    texts = [explain_state(replay.simulation.world, 1, TimeUs(at * SECOND)).text for at in (29, 39)]
    assert ["“!” marks a node that is cheating" in text for text in texts] == [False, True]


# One node --------------------------------------------------------------------------------------------------------


def test_node_fields_reflect_the_nodes_own_view(run: Simulation) -> None:
    at_us = TimeUs(115 * SECOND)
    facts = {field.key: field for field in build_fields(run, 7, at_us)}
    head = run.world.tree.get_head(NodeId(7), at_us)
    assert facts["head"].value.startswith(f"#{head.height}′ "), "the others are on another branch"
    groups = compute_groups(run.world, at_us)
    assert groups.groups[groups.of[7]].label == f"#{head.height}′", "the map calls it the same"
    assert "0 open" in facts["peers"].value
    assert "behind" in facts["state"].value
    assert {field.key: field for field in build_fields(run, 2, at_us)}["state"].value == "○ switched off"


def test_a_node_on_an_equally_long_branch_is_not_behind() -> None:
    run = build_run("quiet")
    play(run, 1)
    for node in (0, 1):
        run.submit(c.MineBlock(node))
    states = [build_fields(run, node, run.now_us)[0].value for node in (0, 1)]
    assert {*states} == {"● up to date", "◆ on another branch"}


def test_rewards_count_the_blocks_on_its_own_branch(run: Simulation) -> None:
    world = run.world
    at_us = run.now_us
    for node in range(world.node_count):
        head = world.tree.get_head(NodeId(node), at_us)
        found = sum(record.origin == node for record in world.tree.iter_branch(head) if record.height)
        value = {field.key: field for field in build_fields(run, node, at_us)}["rewards"].value
        assert value.startswith(f"{found} block")


def test_rewards_stay_with_the_node_whoever_it_pays(run: Simulation) -> None:
    run = run.copy()
    node = run.world.view(0).get_head().origin
    payee = run.world.faucet.address

    def read_panel(*own):
        return {field.label: field.value for field in build_fields(run, node, run.now_us, own)}

    before = read_panel(payee)
    assert not before["rewards"].startswith("0 blocks")
    run.submit(c.SetPayee(node, payee))
    assert read_panel(payee) == before | {"mines for": "you"}
    assert read_panel() == before | {"mines for": "faucet"}
    run.submit(c.SetPayee(node))
    assert read_panel(payee) == before


def test_a_stopped_node_does_not_call_its_running_peers_offline(run: Simulation) -> None:
    at_us = TimeUs(115 * SECOND)  # n02 is switched off
    peers = build_peers(run, 2, at_us)
    assert {peer.state for peer in peers} == {"closed"}
    assert {field.key: field.value for field in build_fields(run, 2, at_us)}["peers"] == f"0 open · {len(peers)} closed"
    neighbour = peers[0].node
    assert {peer.node: peer.state for peer in build_peers(run, neighbour, at_us)}[2] == "offline"
    assert "1 offline" in {field.key: field.value for field in build_fields(run, neighbour, at_us)}["peers"]


def test_lag_reflects_the_latest_command(run: Simulation) -> None:
    assert get_lag_us(run, 4, TimeUs(60 * SECOND)) == 0
    assert get_lag_us(run, 4, run.now_us) == 2 * SECOND
    slow = {peer.node: peer.latency_us for peer in build_peers(run, 4, run.now_us)}
    quick = {peer.node: peer.latency_us for peer in build_peers(run, 4, TimeUs(0))}
    assert all(slow[node] == quick[node] + 2 * SECOND for node in quick)


def test_events_are_in_order_and_never_from_the_future(run: Simulation) -> None:
    for at_us in (30 * SECOND, 115 * SECOND, run.now_us):
        times = [event.time for event in build_events(Session(run), 7, TimeUs(at_us))]
        assert times == sorted(times, reverse=True)
        assert times[0] <= format_clock(at_us)[-9:-2]


def test_a_refusal_is_listed_with_its_reason() -> None:
    simulation = build_run("classroom")
    play(simulation, 30)
    world = simulation.world
    signed = world.transactions.records[0].signed
    world.submit_transaction(NodeId(3), signed)
    event = build_events(Session(simulation), 3, simulation.now_us)[0]
    assert event.why is not None
    assert event.why.rule == "mempool/known"
    assert event.tone == "bad"
    entity = Entity("transaction", bytes(signed.id))
    assert explain_entity(simulation, Holders(simulation.world), entity, simulation.now_us) is not None


def test_the_mempool_of_a_node_is_listed_best_tip_first(run: Simulation) -> None:
    table = build_mempool_table(run.world, 0, run.now_us)
    mempool = run.world.view(0, run.now_us).compute_mempool()
    assert [table.get_entity(index).key for index in range(table.count)] == [
        *(signed.id for signed in mempool.pending),
        *(hindrance.signed.id for hindrance in mempool.queued),
    ]


# Explanations ----------------------------------------------------------------------------------------------------


def test_every_block_transaction_and_node_can_be_explained(run: Simulation) -> None:
    world = run.world
    for block in world.tree.records:
        why = explain_entity(run, Holders(run.world), Entity("block", block.hash), run.now_us)
        assert why is not None
        assert f"#{block.height}" in why.title
    for record in world.transactions.records[-20:]:
        why = explain_entity(run, Holders(run.world), Entity("transaction", record.id), run.now_us)
        assert why is not None
        assert why.text
    for index, event in enumerate(world.history.records):  # more of them than nodes, and never taken for one
        why = explain_entity(run, Holders(run.world), Entity("event", index), run.now_us)
        assert why is not None
        assert why.title == event.kind.replace("-", " ")
    balance = explain_entity(run, Holders(run.world), Entity("address", world.faucet.address), run.now_us)
    assert balance is not None
    assert (balance.title, balance.rule) == ("Balance", "ledger/account")
    assert "switched off" in explain_state(world, 2, TimeUs(90 * SECOND)).text
    assert "is still waiting for the block" in explain_state(world, 7, TimeUs(115 * SECOND)).text


def test_copies_names_and_whole_hashes(run: Simulation) -> None:
    block = run.world.tree.records[1]
    faucet = run.world.faucet.address
    copied = {
        Entity("node", 3): "n03",
        Entity("block", block.hash): block.hash.hex(),
        Entity("address", faucet): encode_address(faucet),
        Entity("list", b"rich"): "Rich list",
    }
    for entity, text in copied.items():
        found = get_copy_text(run, Holders(run.world), entity, run.now_us)
        assert found is not None
        assert found[0] == text


# The clock -------------------------------------------------------------------------------------------------------


def test_forks_and_faults_are_marked_once(run: Simulation) -> None:
    session = Session(run)
    marks = get_timeline(run.world).build_marks(session)
    assert get_timeline(run.world).build_marks(session) == marks
    assert sum(mark.kind == "attack" for mark in marks) == 5
    children: dict[int, int] = {}
    for record in run.world.tree.records[1:]:
        assert record.parent is not None
        children[record.parent.index] = children.get(record.parent.index, 0) + 1
    assert sum(mark.kind == "fork" for mark in marks) == sum(count - 1 for count in children.values())
    assert all(0 <= mark.fraction <= 1 for mark in marks)


def test_the_bars_show_the_cursor_position(run: Simulation) -> None:
    session = Session(run)
    session.go_live()
    assert build_transport(session).fraction == 1.0
    assert build_header(session).state == "playing"
    session.seek(run.now_us // 2)
    view = build_transport(session)
    assert view.fraction == 0.5
    assert view.moment.strip() == "00:02:00"
    header = build_header(session)
    assert header.state == "past"
    assert header.height == run.world.tree.get_best(session.cursor_us).height
