"""The workshop's Streamlet, with a leader that proposes only under a condition."""

from pathlib import Path

STARTER = Path(__file__).parents[2] / "docs/starter.py"
SOLUTION = """
def is_leader(node, epoch, count):
    return node == epoch % count

def count_needed_votes(count):
    return 2 * count // 3 + 1

def may_vote(block, last, tip):
    return get_epoch(block) > last and block.height > tip.height

def find_final(tip):
    middle = tip.parent
    if middle and middle.parent and get_epoch(tip) == get_epoch(middle) + 1 == get_epoch(middle.parent) + 2:
        return middle

def has_unfinished(view):
    tip = view.get_head()
    heights = range(view.latest_final().height + 1, tip.height + 1)
    return any(tip.get_ancestor(height).block.transactions for height in heights)
"""


def build_streamlet(condition: str) -> str:
    source = STARTER.read_text().replace("STAGE = 1", "STAGE = 3")
    return source.replace("yield p.Publish(", f"if {condition}: yield p.Publish(") + SOLUTION
