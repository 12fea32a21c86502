"""Uptime of nodes, and their energy use in protocols without proof of work: power × time.

Source: CCRI (2022) and Kohli et al. (2023) estimate proof of stake as number of nodes × mean power per node.
"""

import msgspec

from chain.consensus.base import Agent, Effects, LocalView
from chain.units import NEVER, SECOND, TimeUs


class Uptime(msgspec.Struct, frozen=True, gc=False):
    """Simulated time for which a node has been online. Immutable, so copied agents can share it."""

    before_us: int = 0
    """Total time of earlier sessions."""
    since_us: int = NEVER
    """Start of the current session; NEVER while offline."""

    def start(self, now_us: int) -> Uptime:
        """Return the uptime with a session started now."""
        return Uptime(self.get_us(now_us), now_us)

    def stop(self, now_us: int) -> Uptime:
        """Return the uptime with the session ended now."""
        return Uptime(self.get_us(now_us))

    def get_us(self, now_us: int) -> int:
        """Return the total time online, in microseconds."""
        return self.before_us + max(0, now_us - self.since_us)

    def compute_joules(self, watts: int, now_us: int) -> int:
        """Return the energy used at a constant power, in joules."""
        return watts * self.get_us(now_us) // SECOND


class RunningAgent(Agent):
    """An agent whose node uses constant power while online."""

    def __init__(self, watts: int) -> None:
        self.watts = watts
        self.uptime = Uptime()

    def start(self, view: LocalView) -> Effects:
        self.uptime = self.uptime.start(view.now_us)
        return self.plan(view)

    def plan(self, view: LocalView) -> Effects:
        """Return timers for the node's next duties."""
        return ()

    def on_resume(self, view: LocalView) -> Effects:
        return self.plan(view)

    def stop(self, view: LocalView) -> None:
        self.uptime = self.uptime.stop(view.now_us)

    def compute_energy_joules(self, now_us: TimeUs) -> int:
        return self.uptime.compute_joules(self.watts, now_us)
