"""A run on disk: opening and saving it, the automatic saves, recovery after a crash, and deleting it for good."""
