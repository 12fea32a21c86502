"""Timestamps for the edits of a class, so that merging can tell which of two is the later one.

This is a hybrid logical clock. It follows the computer's clock, but never falls behind a timestamp that the class
already has. So an edit made after an import wins over the imported ones, even if this computer's clock is slow.
"""

import time


class EditClock:
    """Issues increasing timestamps, in milliseconds since 1970."""

    def __init__(self, latest_ms: int) -> None:
        self.latest_ms = latest_ms

    def tick(self) -> int:
        """Return the timestamp for a new edit."""
        self.latest_ms = max(self.latest_ms + 1, int(1000 * time.time()))
        return self.latest_ms
