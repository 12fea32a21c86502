"""The commands that a run was given, and the words for what they did."""
