"""A class apart from its runs: its record, and how that is made from older saves and from imports."""
