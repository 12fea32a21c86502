"""What a loop needs in order to run both as plain Python and as machine code (machine_code.py)."""

from typing import Annotated, Any

Short = Annotated[Any, "int32"]
"""An array of int32 in a loop that is compiled. Others are of int64."""


def open_heap(_room: Any) -> list[int]:
    """Return an empty heap. Compiled code uses the given memory instead."""
    return []
