"""Units of time and money."""

from chain.units import *
