"""How each protocol is presented: its board, its events, and what "final" means under it."""
