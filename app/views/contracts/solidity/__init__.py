"""Compiles Solidity with solc, which stays a separate program under its own licence."""
