"""Errors about what was typed. They name the option, and offer the nearest value or else an example.

Commands need not know of this. After an error, its command line is read again (``typed``), and the error is traced to a
word in it by its attributes (``usage`` for click's errors, ``refusals`` for the program's). ``values`` knows what each
option takes; a new option without a default needs an example there. ``settings`` does the same for a scenario's keys.
Nothing here is imported before an error.

Any word may be a password in the wrong place. So it is repeated only if the error has named it, or if it is close to
a known name.
"""
