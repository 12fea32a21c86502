"""How a checker says no."""

from chain.consensus.block_tree import BlockRecord


class Violation(Exception):
    """A run has broken one of the properties."""

    def __init__(self, check: str, message: str) -> None:
        super().__init__(message)
        self.check = check


def check_equal(check: str, subject: str, found: object, expected: object) -> None:
    """Raise a Violation unless the engine's value is the one that the checker has computed."""
    if found != expected:
        raise Violation(check, f"{subject}: {found}, not {expected}")


def shorten_hash(block: BlockRecord) -> str:
    """Return both ends of a block's hash, as the screens show it."""
    return f"{block.hash[:2].hex()}…{block.hash[-2:].hex()}"


def name_block(block: BlockRecord) -> str:
    """Return a block's height and its short hash."""
    return f"block {block.height} ({shorten_hash(block)})"
