"""Protocol files as users write them."""

from pathlib import Path

FOLDER = Path(__file__).parent
PAGE = (FOLDER.parents[1] / "docs" / "adding-a-protocol.md").read_text(encoding="utf-8")
TUTORIAL = PAGE.partition("```python\n")[2].partition("```")[0]
RELEASED = (FOLDER / "released_tutorial.py").read_text(encoding="utf-8")
VOTING = (FOLDER / "voting.py").read_text(encoding="utf-8")


def edit(old: str, new: str) -> str:
    """Return the voting protocol with a change."""
    assert VOTING.count(old) == 1, old
    return VOTING.replace(old, new)
