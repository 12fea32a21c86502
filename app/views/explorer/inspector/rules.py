"""Which of Bitcoin's rules a verdict rests on: those of a block's day, or else today's."""

from collections.abc import Callable
from typing import Final, NamedTuple

from btclib.script.engine import ALL_FLAGS, NO_FLAGS, ScriptFlag

from app.views.explorer.inspector.networks import ASSUMED, Network


class SoftFork(NamedTuple):
    """A rule for scripts that was added to mainnet."""

    flag: ScriptFlag
    bip: int
    year: int
    is_formality: bool = False
    """Whether it only fixes an encoding, so that the owner's own payments could break it."""

    def describe(self) -> str:
        """Return its name and year."""
        return f"BIP {self.bip} ({self.year})"


SOFT_FORKS: Final = (
    SoftFork(ScriptFlag.P2SH, 16, 2012),
    SoftFork(ScriptFlag.DERSIG, 66, 2015, is_formality=True),
    SoftFork(ScriptFlag.CHECKLOCKTIMEVERIFY, 65, 2015),
    SoftFork(ScriptFlag.CHECKSEQUENCEVERIFY, 112, 2016),
    SoftFork(ScriptFlag.WITNESS, 141, 2017),
    SoftFork(ScriptFlag.NULLDUMMY, 147, 2017, is_formality=True),
    SoftFork(ScriptFlag.TAPROOT, 341, 2021),
)
"""In the order of their activation."""


class Rules(NamedTuple):
    """A network, and a place in its history. By default, today on mainnet."""

    network: Network = ASSUMED
    flags: ScriptFlag = ALL_FLAGS
    height: int | None = None

    @classmethod
    def at(cls, network: Network, height: int, block_hash: bytes) -> Rules:
        """Return the rules that Bitcoin Core applies to a block."""
        return cls(network, network.parameters.script_flags_at(height, block_hash), height)

    def describe(self) -> str:
        """Return their name."""
        later = [fork for fork in SOFT_FORKS if fork.flag not in self.flags]
        if self.height is None and not later:
            return "today's consensus rules"
        era = "of the early years" if self.height is None else f"at height {self.height}"
        return f"the consensus rules {era}" + (f", before BIP {later[0].bip}" if later else "")


TODAY: Final = Rules()


def find_ending_fork(passes: Callable[[ScriptFlag], bool], *, has_witness: bool) -> SoftFork | None:
    """Return the soft fork since which some scripts fail; None if they never passed, or still do.

    A transaction with a witness can't be older than SegWit, so only Taproot can have ended it.
    """
    flags = ALL_FLAGS & ~ScriptFlag.TAPROOT if has_witness else NO_FLAGS
    if not passes(flags):
        return None
    for fork in [fork for fork in SOFT_FORKS if fork.flag not in flags]:
        flags |= fork.flag
        if not passes(flags):
            return fork
    return None
