"""Hashes that climb to a Merkle root, or keys that descend from a recovery phrase."""
