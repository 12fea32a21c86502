"""Nodes and their links. Colour and shape tell which branch each node follows, and blocks travel between them."""
