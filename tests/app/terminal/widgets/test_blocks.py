"""Lanes, the strip of recent blocks, and the block tree."""

import pytest

from app.base.models import BlockState, ChainBlock
from app.terminal.widgets.block_picker import compute_lanes
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.block_tree import BlockTreeWidget


def make_chain(low: int = 800, high: int = 812, rival: BlockState = "stale") -> tuple[ChainBlock, ...]:
    """A main chain with a branch of two blocks at 811 and another at 812."""
    main = [
        ChainBlock(f"b{h}", f"b{h - 1}", h, f"{h:04x}", f"n{h % 7:02d}", h % 50, "final" if h < 807 else "canonical")
        for h in range(low, high + 1)
    ]
    stale = [
        ChainBlock("s811", "b810", 811, "77aa", "n03", 22, rival),
        ChainBlock("s812", "s811", 812, "41bc", "n03", 9, rival),
        ChainBlock("x812", "b811", 812, "0bd0", "n05", 1, "stale"),
    ]
    return tuple(main + stale)


def test_branches_never_share_a_lane_at_the_same_height() -> None:
    lanes = compute_lanes(make_chain())
    assert (lanes["b812"], lanes["s811"], lanes["s812"], lanes["x812"]) == (0, 1, 1, 2)
    blocks = make_chain()
    assert len({(block.height, lanes[block.block]) for block in blocks}) == len(blocks)


def test_both_halves_of_a_split_network_keep_their_own_lane() -> None:
    blocks = [
        block._replace(block=block.block.replace("s", "a"), parent=block.parent.replace("s", "a"))
        for block in make_chain(rival="pending")
    ]
    ahead = ChainBlock("a813", "a812", 813, "0bd1", "n03", 1, "pending")  # longer, but with less work
    lanes = compute_lanes([*blocks, ahead])
    assert {lanes[block.block] for block in blocks if block.state in ("final", "canonical")} == {0}
    assert lanes["a811"] == lanes["a812"] == lanes["a813"] == 1


def test_a_lane_is_free_again_after_the_branch() -> None:
    blocks = (*make_chain(), ChainBlock("s803", "b802", 803, "aaaa", "n01", 0, "stale"))
    assert compute_lanes(blocks)["s803"] == 1


def test_orphans_without_a_known_parent_have_a_lane_too() -> None:
    lanes = compute_lanes([ChainBlock("o", "?", 5, "aaaa", "n", 0, "stale"), ChainBlock("m", None, 5, "bbbb", "n")])
    assert lanes == {"m": 0, "o": 1}


async def test_a_branch_that_follows_a_lower_lane_is_joined_to_it(stage) -> None:
    blocks = make_chain(high=811)[:-1]
    widget = BlockTreeWidget((*blocks, ChainBlock("b813", "s812", 813, "0bd1", "n05", 1, "canonical")))
    app = stage(widget)
    async with app.run_test(size=(60, 12)):
        lines = app.get_lines()
        (upper,) = [line for line in lines if "┏" in line]
        (lower,) = [line for line in lines if "┛" in line]
        assert upper.index("┏") == lower.index("┛")
        assert lines.index(upper) < lines.index(lower)


@pytest.mark.parametrize("rows", [7, 3])
async def test_the_strip_matches_its_golden(stage, check_golden, rows: int) -> None:
    app = stage(BlockStrip(make_chain()))
    app.widget.styles.height = rows
    async with app.run_test(size=(110, rows + 1)):
        check_golden(app, f"strip_110x{rows + 1}")


async def test_the_strip_follows_the_tip_until_a_block_is_selected(stage) -> None:
    widget = BlockStrip(make_chain())
    app = stage(widget)
    async with app.run_test(size=(60, 8), message_hook=app.watch) as pilot:
        await pilot.press("left", "left", "down", "enter")
        await pilot.pause()
        assert widget.chosen == "s811"
        assert any(isinstance(m, BlockStrip.Opened) for m in app.seen)
        widget.show(make_chain(high=830))
        await pilot.pause()
        assert "811" in "\n".join(app.get_lines())
        await pilot.press("end")
        await pilot.pause()
        assert "830" in "\n".join(app.get_lines())


async def test_clicking_a_box_selects_it(stage) -> None:
    widget = BlockStrip(make_chain())
    app = stage(widget)
    async with app.run_test(size=(60, 8)) as pilot:
        lines = app.get_lines()
        await pilot.click(widget, offset=(lines[0].index("810"), 0))
        assert widget.chosen == "b810"


@pytest.mark.parametrize("widget", [BlockStrip(), BlockTreeWidget()])
async def test_shows_a_placeholder_without_blocks(stage, widget) -> None:
    app = stage(widget)
    async with app.run_test(size=(60, 8)) as pilot:
        await pilot.press("left", "down", "enter", "end", "home")
        assert "no blocks yet" in "\n".join(app.get_lines())


async def test_the_tree_matches_its_golden(stage, check_golden) -> None:
    app = stage(BlockTreeWidget(make_chain()))
    async with app.run_test(size=(100, 16)) as pilot:
        await pilot.pause()
        check_golden(app, "tree_100x16")


async def test_the_tree_follows_the_tip_unless_scrolled_away(stage) -> None:
    widget = BlockTreeWidget(make_chain())
    app = stage(widget)
    async with app.run_test(size=(60, 16)) as pilot:
        widget.show(make_chain(high=840))
        await pilot.pause()
        assert "840" in app.get_lines()[0]
        widget.scroll_to(x=0, animate=False)
        await pilot.pause()
        widget.show(make_chain(high=860))
        await pilot.pause()
        assert "800" in app.get_lines()[0]


async def test_keys_navigate_the_tree(stage) -> None:
    widget = BlockTreeWidget(make_chain())
    app = stage(widget)
    async with app.run_test(size=(60, 16), message_hook=app.watch) as pilot:
        walk = []
        for key in ("left", "down", "left", "right", "up", "left"):
            await pilot.press(key)
            walk.append(widget.chosen)
        assert walk == ["b812", "s812", "s811", "s812", "b812", "b811"]
        await pilot.press("home", "end", "enter", "plus", "plus", "minus", "minus", "minus")
        await pilot.pause()
        assert any(isinstance(m, BlockTreeWidget.Opened) for m in app.seen)
        assert list(dict.fromkeys(m.end for m in app.seen if isinstance(m, BlockTreeWidget.EndAsked))) == [-1, 1]
        assert "810" in "\n".join(app.get_lines())


async def test_clicking_a_block_in_the_tree_selects_it(stage) -> None:
    widget = BlockTreeWidget(make_chain())
    app = stage(widget)
    async with app.run_test(size=(100, 16)) as pilot:
        await pilot.pause()
        y = next(y for y, line in enumerate(app.get_lines()) if "77aa" in line)
        await pilot.click(widget, offset=(app.get_lines()[y].index("77aa"), y))
        assert widget.chosen == "s811"


async def test_a_long_chain_draws_only_what_is_visible(stage) -> None:
    widget = BlockTreeWidget(make_chain(low=0, high=6000))
    app = stage(widget)
    async with app.run_test(size=(80, 16)) as pilot:
        await pilot.pause()
        drawn = []
        draw = widget._draw_block
        widget._draw_block = lambda *arguments: drawn.append(1) or draw(*arguments)  # type: ignore[method-assign]
        widget.scroll_to(x=300, animate=False)
        await pilot.pause()
        assert 0 < len(drawn) < 60
