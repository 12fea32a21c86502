"""Pictures of every step of a lesson, for each front end."""
