"""The screens for moving between moments and runs, for following a payment, and for the tour."""
