"""The engine's companion: the open run with its clock and saves, what can be done to it, and what all views share."""
