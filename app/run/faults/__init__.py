"""Faults: how they are written and ended, the sides that they leave, and whether the network can go on."""
