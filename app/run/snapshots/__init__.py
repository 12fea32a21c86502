"""Copies of a run's state, in memory and on disk, which save computing it again. None is a source of truth."""
