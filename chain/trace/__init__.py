"""What each node did in a run, handler by handler, and why a run failed."""
