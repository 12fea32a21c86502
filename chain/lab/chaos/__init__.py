"""The simulator tests itself: random short runs (plans), checked from outside (checkers, trials).

A newly registered protocol, fault or behaviour takes part automatically. Only the check ``protocol`` needs code for it,
in audits/. If a new command's effect outlasts ``heal``, add its remedy to healing.py. Links and arrivals are not judged
in a run with a fault that links.py doesn't know.
"""
