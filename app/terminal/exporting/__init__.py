"""A run as a file for others: the formats, how each is built, and the dialog that exports the open run."""
