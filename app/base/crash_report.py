"""The crash report: where the program failed, but no values, since locals and messages can contain secrets."""

import traceback
from typing import Final

MAX_FRAMES: Final = 8
OUT_OF_MEMORY: Final = (
    "There is not enough memory for this. Use fewer nodes (network.nodes) or a shorter run, or close other programs."
)


def describe_crash(error: BaseException | None) -> str:
    """Return the exception's type and traceback."""
    cause = getattr(error, "error", error)  # a worker's exception wraps the original one
    if isinstance(cause, MemoryError):
        return f"{OUT_OF_MEMORY} Your saved runs and your wallet are unchanged."
    from chain.consensus.protocol_file import describe_file_error

    if isinstance(cause, BaseException) and (mistake := describe_file_error(cause)):
        return f"The protocol failed: {mistake}\nYour saved runs and your wallet are unchanged."
    lines = ["chainroom failed because of a bug. Your saved runs and your wallet are unchanged."]
    if isinstance(cause, BaseException):
        lines.append(f"{type(cause).__name__} at:")
        lines += [line.rstrip() for line in traceback.format_tb(cause.__traceback__)[-MAX_FRAMES:]]
    return "\n".join(lines)
