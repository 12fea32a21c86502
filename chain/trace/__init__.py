"""What each node did in a run, handler by handler, and why a run failed.

A trace is computed by executing a copy of the run whose agents are watched, so other runs pay nothing. An explanation
knows only the trace, and no protocol, so it gives a verdict only where the trace proves one.
"""
