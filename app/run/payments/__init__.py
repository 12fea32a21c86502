"""A transaction from its fee and signature to its fate, and the words for that."""
