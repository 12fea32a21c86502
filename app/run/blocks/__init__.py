"""What the blocks of a run say at a moment: heads, branches, indexes, and what has become of each block."""
