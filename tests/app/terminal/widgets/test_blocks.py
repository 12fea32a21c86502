"""The strip of blocks: its lanes, its boxes and its keys."""

import pytest

from app.base.models import BlockState, ChainBlock, ChainPicture, Followers, Intake, Load
from app.terminal.widgets.block_box import LARGE, SMALL, Box, draw_box
from app.terminal.widgets.block_layout import compute_lanes
from app.terminal.widgets.block_painter import StripPainter, Viewpoint
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.canvas import Canvas

WAITING = Intake("n00", "b812", Load(2, (1,)), Load(3, (1,)))


def make_chain(low: int = 800, high: int = 812, rival: BlockState = "stale") -> tuple[ChainBlock, ...]:
    """A main chain with a branch of two blocks at 811 and another at 812."""
    main = [
        ChainBlock(f"b{h}", f"b{h - 1}", h, f"n{h % 7:02d}", h % 50, "final" if h < 807 else "canonical")
        for h in range(low, high + 1)
    ]
    stale = [
        ChainBlock("s811", "b810", 811, "n03", 22, rival),
        ChainBlock("s812", "s811", 812, "n03", 9, rival),
        ChainBlock("x812", "b811", 812, "n05", 1, "stale"),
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
    ahead = ChainBlock("a813", "a812", 813, "n03", 1, "pending")  # longer, but with less work
    lanes = compute_lanes([*blocks, ahead])
    assert {lanes[block.block] for block in blocks if block.state in ("final", "canonical")} == {0}
    assert lanes["a811"] == lanes["a812"] == lanes["a813"] == 1


def test_a_lane_is_free_again_after_the_branch() -> None:
    blocks = (*make_chain(), ChainBlock("s803", "b802", 803, "n01", 0, "stale"))
    assert compute_lanes(blocks)["s803"] == 1


def test_orphans_without_a_known_parent_have_a_lane_too() -> None:
    lanes = compute_lanes([ChainBlock("o", "?", 5, "n", 0, "stale"), ChainBlock("m", None, 5, "n")])
    assert lanes == {"m": 0, "o": 1}


def draw(picture: ChainPicture, width: int, height: int) -> list[str]:
    canvas = Canvas(width, height)
    StripPainter(picture, compute_lanes(picture.blocks), canvas, Viewpoint()).paint()
    return ["".join(row) for row in canvas.rows]


def test_a_strip_that_holds_an_old_block_counts_the_later_ones() -> None:
    blocks = make_chain(high=830)
    canvas = Canvas(76, 6)
    StripPainter(ChainPicture(blocks), compute_lanes(blocks), canvas, Viewpoint(selected=blocks[1], first=800)).paint()
    last = max(int(entity[1:]) for entity in canvas.entities.values())
    assert f"┄+{830 - last}" in "".join(map("".join, canvas.rows))


def make_split(high: int) -> ChainPicture:
    """Two nodes are left on a branch with the user's payment, while the others go on to ``high``."""
    *blocks, first, second, _ = make_chain(high=high, rival="pending")
    followers = (Followers(f"b{high}", high, ("n02", "n04", "n05")), Followers("s812", 812, ("n00", "n01")))
    return ChainPicture((*blocks, first._replace(mine=(20,)), second), followers, WAITING._replace(head="s812"))


@pytest.mark.parametrize("size", [SMALL, LARGE])
@pytest.mark.parametrize("count", [1, 6, 7, 9, 10, 13, 108, 1500])
def test_dots_and_the_number_of_the_rest_add_up_and_yours_is_among_them(size, count: int) -> None:
    canvas = Canvas(*size)
    draw_box(canvas, 0, 0, Box("7", "canonical", Load(count, (count - 1,))), size)
    inside = " ".join("".join(row[1:-1]) for row in canvas.rows[1:-1])
    dots, _, rest = inside.partition("+")
    assert dots.count("◆") == 1
    assert dots.count("•") + 1 + int(rest or 0) == count


@pytest.mark.parametrize("rows", [9, 6, 4, 1])
async def test_the_strip_matches_its_golden(stage, check_golden, rows: int) -> None:
    app = stage(BlockStrip(ChainPicture(make_chain()[:-1], intake=WAITING)))
    app.widget.styles.height = rows
    async with app.run_test(size=(100, rows + 1)):
        check_golden(app, f"strip_100x{rows + 1}")


@pytest.mark.parametrize("high", [812, 814, 830])
def test_a_fork_stays_in_view_with_both_tips_and_your_payment(high: int) -> None:
    rows = draw(make_split(high), 78, 6)
    upper = " ".join(rows[:3])
    lower = " ".join(rows[3:])
    assert all(text in upper for text in ("810", "811", str(high), "◂ 3 nodes"))
    assert all(text in lower for text in ("811′", "◆+", "◂ 2 nodes", "mempool n00"))
    assert "mempool" not in upper, "it feeds the branch that its node follows"


@pytest.mark.parametrize(("high", "is_in_view"), [(817, True), (818, False)])
def test_a_lost_branch_stays_in_view_while_it_is_recent(high: int, is_in_view: bool) -> None:
    rows = draw(ChainPicture(make_chain(high=high)[:-1], intake=WAITING._replace(head=f"b{high}")), 78, 6)
    assert ("811′" in " ".join(rows)) == is_in_view


def test_names_a_followed_branch_that_is_out_of_sight() -> None:
    picture = make_split(900)
    rows = draw(picture._replace(blocks=picture.blocks[60:-2]), 78, 4)
    assert rows[-1].strip() == "◂ 812′ is followed by 2 nodes: n00 n01"


def test_a_proposal_that_lost_has_failed_and_is_not_stale() -> None:
    blocks = tuple(block._replace(is_proposal=True) for block in make_chain()[:-1])
    text = " ".join(draw(ChainPicture(blocks), 78, 6))
    assert "failed" in text
    assert "stale" not in text


def test_draws_at_every_size_and_always_has_the_tip() -> None:
    for picture in (make_split(830), ChainPicture(make_chain(), intake=WAITING)):
        tip = str(max(block.height for block in picture.blocks))
        for width in range(1, 130, 3):
            for height in range(1, 13):
                assert tip in draw(picture, width, height)[0] or width < 8


async def test_follows_the_tip_until_a_block_is_selected(stage) -> None:
    widget = BlockStrip(ChainPicture(make_chain()))
    app = stage(widget)
    async with app.run_test(size=(60, 8), message_hook=app.watch) as pilot:
        await pilot.press("left", "down", "enter")
        assert widget.chosen == "s811"
        assert any(isinstance(message, BlockStrip.Opened) for message in app.seen)
        widget.show(ChainPicture(make_chain(high=830)))
        await pilot.pause()
        assert "811′" in "\n".join(app.get_lines())
        await pilot.press("end")
        assert "830" in app.get_lines()[0]


async def test_keys_walk_along_and_between_branches(stage) -> None:
    widget = BlockStrip(ChainPicture(make_chain()))
    app = stage(widget)
    async with app.run_test(size=(60, 8)) as pilot:
        walk = []
        for key in ("down", "down", "up", "left", "right", "up", "left", "shift+left", "shift+left", "shift+right"):
            await pilot.press(key)
            walk.append(widget.selected.block)
            assert str(widget.selected.height) in "\n".join(app.get_lines())
        assert walk == ["s812", "x812", "s812", "s811", "s812", "b812", "b811", "b801", "b800", "b810"]


async def test_plus_and_minus_go_through_three_sizes(stage) -> None:
    app = stage(BlockStrip(ChainPicture(make_chain()[:-3])))
    async with app.run_test(size=(60, 8)) as pilot:
        heights = []
        for key in ("minus", "minus", "minus", "plus", "plus", "plus"):
            await pilot.press(key)
            heights.append(sum(bool(line.strip()) for line in app.get_lines()[:5]))
        assert heights == [3, 1, 1, 3, 5, 5]


async def test_a_click_selects_a_box_or_asks_for_the_next_block(stage) -> None:
    widget = BlockStrip(ChainPicture(make_chain(), intake=WAITING))
    app = stage(widget)
    async with app.run_test(size=(80, 8), message_hook=app.watch) as pilot:
        await pilot.click(widget, offset=(app.get_lines()[0].index("810"), 0))
        assert widget.chosen == "b810"
        await pilot.click(widget, offset=(app.get_lines()[0].index("next"), 0))
        assert any(isinstance(message, BlockStrip.NextOpened) for message in app.seen)


async def test_keys_do_nothing_without_blocks(stage) -> None:
    widget = BlockStrip()
    async with stage(widget).run_test(size=(60, 8)) as pilot:
        await pilot.press("left", "down", "enter", "end", "plus")
        assert widget.selected is None
