"""What there is to see in a run, by subject. No subject imports another, and none draws."""
