"""Everything that ``run.submit`` takes."""

from chain.simulation.commands import *
