"""The screens of lessons, sets and playgrounds."""
