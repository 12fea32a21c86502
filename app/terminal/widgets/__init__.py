"""Drawing without knowledge of blockchains."""
