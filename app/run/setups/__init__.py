"""Editing a scenario's nodes and its plan of events. Each change returns another scenario, which has been checked."""
