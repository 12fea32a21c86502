"""The course: its lessons, the driver that plays them, and homework."""
