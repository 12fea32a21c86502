"""What the specification of each shipped protocol requires, written out a second time."""
