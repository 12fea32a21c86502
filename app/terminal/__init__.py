"""The program in a terminal. No other folder imports Textual, except the ways in."""
