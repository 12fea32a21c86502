"""Blocks close up, where their hashes couple like wagons, or from afar, where chains grow and race in lanes."""
