"""Follows a run with all checkers that only read it."""

from chain.lab.chaos.accounts import check_accounts
from chain.lab.chaos.audits.registry import build_audit
from chain.lab.chaos.finality import FinalityChecker, find_traitors
from chain.lab.chaos.forgeries import check_forgeries
from chain.lab.chaos.network import NetworkChecker
from chain.lab.chaos.nodes import NodeChecker
from chain.lab.chaos.steps import INTERVAL_US
from chain.lab.chaos.violation import Violation, check_equal
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.report import compute_report
from chain.simulation.simulation import Simulation


class Checkers:
    """The checkers of one run, from its beginning. They keep hashes, so the run may be replaced by a copy."""

    def __init__(self, simulation: Simulation) -> None:
        self.finality = FinalityChecker(simulation)
        self._simulation = simulation
        self._audit = build_audit(simulation)
        self._network = NetworkChecker(self._audit)
        self._nodes = NodeChecker(self._audit)
        self._checked_blocks = 0
        self._surveyed_us = 0

    def check_news(self) -> None:
        """Check what has happened since the last call. Protocols forget old messages, so call it every few blocks."""
        world = self._simulation.world
        audit = self._audit
        self.finality.check()
        audit.traitors = find_traitors(self._simulation)
        for block in world.tree.records[self._checked_blocks :]:
            if block.parent is None:
                total = world.ledger.state(block.hash).compute_total_balance()
                check_equal("supply", "units at genesis", total, sum(world.setup.allocations.values()))
                people = get_people(world)
                check_equal("supply", "accounts of people", len({person.address for person in people}), len(people))
            else:
                audit.check_block(block.parent, block)
                check_accounts(audit, block.parent, block)
        self._checked_blocks = len(world.tree)
        audit.read_messages()
        for node in range(world.node_count):
            if node not in audit.traitors:
                audit.check_view(world.view(node))
        self._check_honest_items()
        if world.now_us >= self._surveyed_us + INTERVAL_US:
            self._survey()

    def check_end(self) -> None:
        """Check what needs to be looked at only once."""
        self.check_news()
        self._survey()
        self._network.check_end()
        check_forgeries(self._audit)
        compute_report(self._simulation)

    def _survey(self) -> None:
        """Call the checkers that go through all transactions or messages, which takes too long for every step."""
        self._surveyed_us = self._simulation.now_us
        self._network.check_news()
        self._nodes.check_news()

    def _check_honest_items(self) -> None:
        """Check that nothing invalid is sent while all nodes have their own keys, clocks, accounts and rights."""
        items = self._simulation.world.refusals.items
        excuses = (c.ClockSkew, c.SetNextBlock, c.SetAccount, c.TakeNode, c.RevokeAccess, c.RevokeSending)
        if items and not self._audit.traitors and not self._audit.was_given(*excuses):
            item = items[0]
            raise Violation("validity", f"a {item.kind} of honest n{item.spread.origin:02d} is refused: {item.error}")
