"""Snowman: proposers keep to their windows, and a block is accepted only after enough polls of enough stake."""

from chain.consensus.block_tree import BlockRecord
from chain.consensus.snowman import SEAL_DOMAIN, SnowmanSeal
from chain.encoding import decode
from chain.lab.chaos.audits.base import Audit, Forgeries, expect, reject_head, require
from chain.lab.chaos.violation import name_block
from chain.node.view import NodeView
from chain.units import SECOND


class SnowmanAudit(Audit):
    """Polls are not messages, so they are judged by their results."""

    tolerance_us = 10 * SECOND

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        header = block.block.header
        waited_us = header.time_us - parent.block.header.time_us - self.parameters.interval
        expect(block, "window", decode(SnowmanSeal, header.consensus).window, waited_us // self.parameters.window)

    def check_view(self, view: NodeView) -> None:
        final = view.get_finalized()
        if (preferred := self._find_preferred(view, final)) is not view.get_head():
            reject_head(view, preferred)
        if final.final_us is None:
            return
        name = f"n{view.node:02d} accepted {name_block(final)}"
        accepted_us = final.final_us.item(view.node)
        require(final.known_us[view.node] <= accepted_us, f"{name} without having it")
        least_us = (self.parameters.beta - 1) * self.parameters.poll_interval
        require(accepted_us - final.published_us >= least_us, f"{name} in less time than its polls take")
        # With the default parameters and 60 % of the stake, one poll in eight succeeds, and never twenty in a row.
        informed = [self.accounts[node] for node in (final.known_us <= accepted_us).nonzero()[0]]
        stake = sum(self.stakes.get(account, 0) for account in informed)
        require(5 * stake > 3 * sum(self.stakes.values()), f"{name} when at most 60 % of the stake had it")

    def _find_preferred(self, view: NodeView, tip: BlockRecord) -> BlockRecord:
        """Follow the children that a node's polls have favoured, or else those that it got first."""
        later = [block for block in self.list_known(view) if block.height > tip.height]
        while children := [block for block in later if block.parent is tip]:
            polls = [choices.item(view.node) for since_us, choices in tip.choices or () if since_us <= view.now_us]
            if len(children) > 1 and polls and polls[-1] >= 0:
                tip = self.world.tree.records[polls[-1]]
            else:
                tip = min(children, key=lambda block: (block.known_us.item(view.node), block.hash))
        return tip

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        header = block.block.header
        seal = decode(SnowmanSeal, header.consensus)
        yield from self.iter_impostors(block, seal, SEAL_DOMAIN)
        early_us = header.time_us - self.parameters.window
        yield "a time before its window", self.sign(block, seal, SEAL_DOMAIN, header.proposer, time_us=early_us)
