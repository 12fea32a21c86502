"""The HTTP API of a run, a class on it, and JSON-RPC."""
