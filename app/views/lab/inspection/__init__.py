"""Finds what makes a protocol file's run depend on more than its messages and its seed, and names the line."""
