"""The formulas of an automated market maker."""

from chain.theory.amm import *
