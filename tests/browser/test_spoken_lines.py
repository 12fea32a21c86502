"""What a screen reader is told of the lines of figures, held against the figures' data."""

import os
import re
from itertools import pairwise

import msgspec

from app.course.catalogue import find_lesson, iter_lessons
from app.course.gestures import list_figures, list_story_figures
from app.course.solving import iter_solution, solve_step
from app.course.syllabus import list_tasks
from tests.browser.bridge import Bridge
from tests.browser.player import UPRIGHT

SAMPLE = {
    "exam-short-path-spy": "layers",
    "false-entry": "layers",
    "exam-foundations-pair": "hashes",
    "keys": "cast keys flows keyring thief",
    "forks": "links cuts fork lanes",
    "channel": "channel",
    "house": "rent",
}
"""Lessons, and the drawings that they stand for."""
EVERYTHING = [*(lesson.name for lesson in iter_lessons()), *list_tasks()] if os.environ.get("CHAINROOM_FULL") else []
DRAW = """async (figures) => {
  const { render } = await import("/components/dom.js");
  const { Figures } = await import("/components/figures/index.js");
  render(document.querySelector("#probe"), Figures({ figures: JSON.parse(figures), onTouch() {} }));
}"""
ADD_PROBE = """document.body.innerHTML = '<div id="probe" style="display: grid; height: 500px"></div>'"""
SPOKEN_LINE = re.compile(r'(?:img|group) "(?:[A-Z][a-z ]+ from|From) (.+)"')


def iter_moments(name):
    """Yield the figures of the story, and those before and after each step's solution."""
    lesson = find_lesson(name)
    run = next(iter_solution(lesson))
    if lesson.story:
        yield list_story_figures(run)
    if lesson.question:
        run.guess(0)
    for _ in lesson.step:
        yield list_figures(run)
        solve_step(run)
        yield list_figures(run)
        run.go_on()


def join_ends(drawing, parts, links):
    names = {part.id: part.label for part in parts}
    return [(drawing, names[link.source], names[link.target], link.label) for link in links]


def iter_tree(figure):
    if figure.layers:
        rows = figure.layers.rows
        cards = [card for row in rows for card in row.cards]
        yield from join_ends("layers", cards, [link for row in rows for link in row.links])
    for above, below in pairwise(figure.levels):
        if figure.climbs:
            parents = {node.id: node.label for node in above}
            yield from (("hashes", node.label, parents[node.parent], "") for node in below if node.parent in parents)
        else:
            yield "keys", above[-1].label, below[0].label, below[0].via


def iter_flows(figure):
    yield from join_ends("flows", figure.holders, figure.flows)
    if figure.cast:
        yield from ((*line[:3], "") for line in join_ends("cast", figure.cast.members, figure.cast.links))


def iter_network(figure):
    for index, node in enumerate(figure.nodes):
        for is_open in (True, False):
            own = [link for link in figure.links if link.is_open == is_open and index in (link.source, link.target)]
            peers = sorted(figure.nodes[link.source + link.target - index].label for link in own)
            if peers:
                yield "links" if is_open else "cuts", node.label, ", ".join(peers), ""
    if figure.trunk:
        yield from (("fork", figure.trunk[-1].label, branch.label, "") for branch in figure.branches)


def iter_blocks(figure):
    for lane in figure.lanes[1:]:
        columns = {block.column for block in lane.blocks}
        for block in lane.blocks:
            if block.column and block.column - 1 not in columns and not lane.is_apart:
                yield "lanes", figure.lanes[0].label, lane.label, block.label


def iter_wallet(figure):
    for phrase in figure.keyring.phrases if figure.keyring else ():
        if phrase.state == "broken":
            yield "thief", figure.keyring.thief.label, phrase.marks[0], ""
        yield from (("keyring", phrase.marks[0], account.label, "") for account in phrase.accounts)


def iter_queue(figure):
    handed = [row for row in figure.inside if row.state in ("holds", "yours", "broken")]
    if figure.channel and handed:
        yield "channel", handed[0].label, figure.channel.closing.label, figure.channel.link


def iter_tally(figure):
    if house := figure.house:
        if house.is_rented:
            yield "rent", "Tenant", "house", "rent"
        yield from (("rent", "house", party.label, "") for party in house.holders if party.is_paid)
        yield from (("rent", "Tenant", party.label, "") for party in house.outsiders if party.is_paid)


LINES = {
    "blocks": iter_blocks,
    "flows": iter_flows,
    "network": iter_network,
    "queue": iter_queue,
    "tally": iter_tally,
    "tree": iter_tree,
    "wallet": iter_wallet,
}


async def test_the_accessibility_tree_describes_each_line_that_is_drawn_and_no_other(open_page, tmp_path) -> None:
    bridge = Bridge(await open_page(UPRIGHT), tmp_path)
    page = bridge.page
    await bridge.open("exam-short-path-spy")
    assert re.search(r"from Wallet 1 to \w+", await page.locator(".figure-step").aria_snapshot())
    await page.evaluate(ADD_PROBE)
    met = set()
    for name in EVERYTHING or SAMPLE:
        for figure in (figure for figures in iter_moments(name) for figure in figures if figure.kind in LINES):
            await page.evaluate(DRAW, msgspec.json.encode([figure]).decode())
            tree = (await page.locator("#probe").aria_snapshot()).replace("''", "'")  # YAML doubles apostrophes
            spoken = SPOKEN_LINE.findall(tree)
            drawn = [*LINES[figure.kind](figure)]
            assert len(spoken) == len(drawn), (name, spoken)
            assert not re.search(r"\b(undefined|null)\b", " ".join(spoken)), name
            for drawing, source, target, label in drawn:
                ends = f"{re.escape(source)}.* to .*{re.escape(target)}"
                assert any(re.search(ends, line) and label in line for line in spoken), (name, source, target, spoken)
                if drawing == "layers":  # a button has a name of its own, by which its card must still be known
                    cards = tree.partition('group "Lines"')[0]
                    assert (source in cards, target in cards) == (True, True), (name, source, target)
                met.add(drawing)
    assert met == {*" ".join(SAMPLE.values()).split()}
