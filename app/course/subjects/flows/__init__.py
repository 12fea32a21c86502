"""Up to six holders, and what passes between them. A broad arrow was paid, a dashed one wasn't, and a pipe is an
allowance.
"""
