"""A node's chain is the one that it holds final."""

from app.run.blocks.heads import get_node_tip
from app.run.blocks.tree import build_tree
from app.views.network.node import build_fields
from tests.chain.lab.chaos.workshop import solve
from tests.chain.trace.schedules import hold, load, play


def test_a_head_that_has_left_the_final_block_is_not_marked_as_final() -> None:
    source = solve(find_final="tip if tip.height == 1 else None")
    from_genesis = source.replace("final = view.latest_final()", "final = view.latest_final().get_ancestor(0)")
    run = play(load(from_genesis), [hold("023", "123", 1, 3), hold("0", "123", 3)], 11)
    final = run.world.view(0).get_finalized()
    assert get_node_tip(run.world, 0, run.now_us).get_ancestor(1) is not final

    blocks = build_tree(run.world, run.now_us, low=1, high=9, node=0)
    assert [block.block for block in blocks if block.state == "final"] == [final.hash.hex()]
    assert build_fields(run, 0, run.now_us)[0].value == "✕ final on another branch"
