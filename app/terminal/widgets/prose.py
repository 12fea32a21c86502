"""The width of running text."""

from typing import Final

PROSE_CELLS: Final = 100
"""The longest line of prose in a large window. After a longer one, the eye loses the next."""
