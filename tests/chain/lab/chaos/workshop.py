"""Answers to the workshop's exercise, right and wrong, written into its starter file."""

import re

from app.base.storage.paths import get_shipped_manual

SOLUTION = {
    "is_leader": "node == epoch % node_count",
    "count_needed_votes": "2 * node_count // 3 + 1",
    "may_vote": "get_epoch(block) > last_voted_epoch and block.height > tip.height",
    "find_final": "tip.parent if tip.height >= 2 and get_epoch(tip.parent.parent) == get_epoch(tip) - 2 else None",
}
ONCE = "get_epoch(block) > last_voted_epoch"
TWO_IN_A_ROW = "tip.parent if tip.parent and get_epoch(tip.parent) == get_epoch(tip) - 1 else None"
MISTAKES = {  # the stage, the wrong answer, and what the tester says
    "nobody leads": (1, {"is_leader": "False"}, "no node has published"),
    "one leader for good": (1, {"is_leader": "node == 0"}, "off, the others have agreed on no block"),
    "one vote": (2, {"count_needed_votes": "1"}, "two notarised blocks"),
    "a majority": (2, {"count_needed_votes": "node_count // 2 + 1"}, "two notarised blocks"),
    "all votes": (2, {"count_needed_votes": "node_count"}, "off, the others have agreed on no block"),
    "votes twice": (2, {"may_vote": "True"}, "two notarised blocks"),
    "never votes": (2, {"may_vote": "False"}, "every node still builds on block 0"),
    "never final": (3, {"find_final": "None"}, "the chain grows"),
    "final when notarised": (3, {"find_final": "tip"}, "finalised"),
    "final with a child": (3, {"find_final": "tip.parent"}, "finalised"),
    "final after two epochs": (3, {"find_final": TWO_IN_A_ROW}, "finalised"),
    "votes on any chain": (3, {"may_vote": ONCE}, "finalised"),
}


def solve(stage: int = 3, **answers: str) -> str:
    """Return the starter file at a stage, with the right answers except for those given."""
    source = (get_shipped_manual() / "starter.py").read_text(encoding="utf-8").replace("STAGE = 1", f"STAGE = {stage}")
    for name, answer in (SOLUTION | answers).items():
        source, count = re.subn(rf"(?s)(def {name}\(.*?\n    return )[^\n]*", rf"\g<1>{answer}", source)
        assert count == 1
    return source
