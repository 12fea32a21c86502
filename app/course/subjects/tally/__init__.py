"""Votes, stake or hash rate, stacked against a line. The learner picks members, or drags a share."""
