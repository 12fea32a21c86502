"""The message diagram: which steps of a trace it shows, where they go, and what it says about one of them."""
