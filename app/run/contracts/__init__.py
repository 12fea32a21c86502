"""The contracts of a run: which there are, and how their calls are built, previewed and traced."""
