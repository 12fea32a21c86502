"""A function for each table of a scenario and for each protocol, whose result ``apply_settings`` takes."""

from chain.settings import *
