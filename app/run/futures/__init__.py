"""Other futures of a run: branches, the same run under another protocol, and how they differ."""
