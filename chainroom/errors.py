"""The exceptions, all subclasses of ``ChainroomError``."""

from chain.errors import *
