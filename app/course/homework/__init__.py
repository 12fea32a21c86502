"""Lessons as homework: links, class lists, hand-ins and marks."""
