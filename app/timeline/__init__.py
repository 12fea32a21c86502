"""A run as a story: its marks and captions, the journey of a payment, and the tour."""
