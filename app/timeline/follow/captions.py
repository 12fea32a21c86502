"""Says what is happening to a followed transaction. Names and numbers come from the run, rules from its protocol."""

from itertools import takewhile

from app.base.formatting import format_coins, format_span, name_maker, name_node, plural, shorten_hash
from app.base.journey_models import Caption, Gauge
from app.run import reasons
from app.run.address_holders import Holders
from app.run.advice import get_advice
from app.run.blocks.heads import get_canonical, name_block
from app.run.blocks.index import get_index
from app.run.faults.liveness import get_interval_us
from app.run.payments.transaction_words import (
    AT_RISK,
    describe_deed,
    describe_reason,
    describe_risk,
    describe_why,
    has_no_effect,
    name_reason,
)
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import describe_role, get_presentation
from app.timeline.follow.journey import Journey, Stage
from app.timeline.follow.wording import get_wording
from app.views.explorer.status import get_block_status
from app.views.network.consensus import build_board
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World


class Captioner:
    """Describes a journey at one moment."""

    def __init__(self, world: World, holders: Holders, journey: Journey) -> None:
        self.world = world
        self.holders = holders
        self.journey = journey
        self.view = journey.view
        self.submission = journey.view.submission
        self.at_us = journey.at_us
        self.node = name_node(world, self.submission.origin)
        self.wording = get_wording(world)
        self.promise = get_promise(world)

    def build(self) -> Caption:
        """Return the caption of the current stage."""
        journey = self.journey
        if self.view.is_at_risk:
            return Caption(AT_RISK.capitalize(), "warning", describe_risk(self.view))
        if journey.dead_end:
            return self._describe_dead_end()
        is_spreading = journey.stage in (Stage.SIGNED, Stage.SPREADING, Stage.BLOCK)
        if self.view.obstacle is not None and not is_spreading:
            return self._describe_obstacle(self.view.obstacle)
        if has_no_effect(self.view):
            return self._describe_failure()
        if journey.block is None:
            return (self._describe_signed, self._describe_spreading, self._describe_waiting)[journey.stage]()
        if journey.stage is Stage.BLOCK:
            return self._describe_block(journey.block)
        if journey.stage is Stage.CONFIRMING:
            return self._describe_confirming(journey.block)
        return self._describe_final()

    # Before a block --------------------------------------------------------------------------------------------------

    def _describe_signed(self) -> Caption:
        city = self.world.network.places[self.submission.origin].city
        news = (
            f"{self.holders.describe(self.view.sender)} signed it and sent it to {self.node} in {city}. {self.node} "
            "has checked it and is passing it on to its peers."
        )
        lesson = "Changing a single byte would make the signature invalid."
        return Caption("Signed", "accent", news, lesson, (self._count_reached(),))

    def _describe_spreading(self) -> Caption:
        news = f"It left {self.node} {format_span(self.at_us - self.submission.submitted_us)} ago."
        lesson = (
            "The payment travels from peer to peer. Each node keeps it in its mempool, "
            "the list of waiting transactions."
        )
        return Caption("Spreading", "pending", news, lesson, (self._count_reached(),))

    def _describe_waiting(self) -> Caption:
        gauges = self._read_board(self.wording.turn)
        if (reached := self._count_reached()).fraction != 1:
            gauges = (reached, *gauges)
        lesson = f"Who makes the next block? {get_presentation(self.world).explained['proposer'][1]}"
        if get_interval_us(self.world) is None:
            lesson = "In this run, a block is mined only when you ask for one."
        if (lost := self.view.lost_block) is not None:
            return self._describe_reorg(lost, gauges)
        news = " ".join(filter(None, (self._describe_replacing(), describe_why(self.view))))
        return Caption("In the mempool", "pending", news, lesson, gauges)

    def _describe_replacing(self) -> str:
        same_nonce = get_index(self.world).get_sent(self.view.sender, self.view.signed.transaction.nonce)
        earlier = [*takewhile(lambda other: other.id != self.view.id, same_nonce)]
        if not earlier:
            return ""
        return f"It has the same nonce as {shorten_hash(earlier[-1].id)}, so only one of them can get into the chain."

    def _describe_obstacle(self, obstacle: reasons.Reason) -> Caption:
        block = self.journey.block
        title = name_reason(obstacle).capitalize()
        if block is None:
            return Caption(title, "warning", describe_why(self.view), "", (self._count_reached(),))
        news = f"It is in {self._name(block)}. {describe_reason(self.view.reason, self.world)}"
        return Caption(title, "warning", news, self._describe_fork(block), self._read_board(self.wording.progress))

    def _describe_reorg(self, lost: BlockRecord, gauges: tuple[Gauge, ...]) -> Caption:
        if self.view.was_only_proposed:
            news = f"It was in a proposal for block #{lost.height}, which was never decided."
            lesson = (
                "A proposal counts only once it is decided, so nothing was undone. "
                "The payment is waiting for the next one."
            )
            return Caption("Its proposal failed", "pending", news, lesson, gauges)
        news = f"It was in {self._name(lost)}, which lost"
        head = self.view.observer.head
        if lost.height <= head.height:
            news += f" to {self._name(get_index(self.world).get_branch(head)[lost.height])}"
        title = "Undone by a reorg" if self.view.is_undone else "Its block lost"
        lesson = "The winning chain doesn't include the payment, so it is back in the mempools."
        return Caption(title, "warning", f"{news}.", lesson, gauges)

    def _describe_dead_end(self) -> Caption:
        news = describe_why(self.view)
        match self.view.ending:
            case reasons.NodeRefusal(rule, _):
                news = f"{news} No other node has seen it, and no fee is charged."
                return Caption(f"Refused by {self.node}", "bad", news, get_advice(rule))
            case reasons.Replaced():
                return Caption("Replaced", "bad", news, "An account can use each nonce only once in the chain.")
        return Caption("Expired", "bad", news)

    # In a block ------------------------------------------------------------------------------------------------------

    def _describe_block(self, block: BlockRecord) -> Caption:
        world = self.world
        others = len(block.block.transactions) - 1
        company = f"along with {plural(others, 'other transaction')}" if others else "as its only transaction"
        city = world.network.places[block.origin].city
        role = get_presentation(world).producer or describe_role(world, block.origin)
        news = f"{role.capitalize()} {name_maker(world, block)} in {city} included it in the block {company}."
        lesson = self._describe_fork(block) or "The block is spreading, and each node checks it."
        reached = self._count_nodes("reached", world.spreads[block.hash].count_known(self.at_us))
        title = f"{self.wording.made.capitalize()} in block {name_block(world, block, self.at_us)}"
        return Caption(title, "good", news, lesson, (reached,))

    def _describe_confirming(self, block: BlockRecord) -> Caption:
        confirmations = self.view.confirmations
        gauges = self._read_board(self.wording.progress)
        if (final_us := get_presentation(self.world).estimate_final_us(self.world, block)) is not None:
            wait = f"{format_span(final_us - self.at_us)} at best" if final_us > self.at_us else "overdue"
            gauges = (Gauge("final in", wait), *gauges)
        title = self.wording.confirming.capitalize()
        news = f"It is in {self._name(block)}."
        if confirmations > 1:
            news = f"It is in {self._name(block)}, with {plural(confirmations - 1, 'block')} on top."
        if depth := self.promise.depth:
            title = self.promise.describe_progress(confirmations) if confirmations else "Undecided"
            if self.promise.is_within_depth(confirmations):
                gauges = (Gauge("depth", f"{confirmations} of {depth}", confirmations / depth), *gauges)
        elif confirmations:
            head = get_canonical(self.world, self.at_us)
            title = get_presentation(self.world).describe_progress(block, head).capitalize() or title
        news = " ".join(filter(None, (news, self._describe_fork(block))))
        lesson = get_block_status(self.world, block, self.at_us).meaning if depth else self.promise.waits
        return Caption(title, "good", news, lesson, gauges)

    def _describe_final(self) -> Caption:
        took = format_span(self.journey.starts_us[Stage.FINAL] - self.submission.submitted_us)
        title = self.promise.final if self.promise.depth else self.wording.final
        news = f"{describe_deed(self.view, self.holders)}."
        return Caption(title.capitalize(), "final", news, self.promise.keeps, (Gauge("took", took), self._read_fee()))

    def _describe_failure(self) -> Caption:
        assert self.view.block is not None
        news = f"It is in block {name_block(self.world, self.view.block, self.at_us)}. {describe_why(self.view)}"
        undone = "The failed call's changes were reverted" if self.view.has_failed else "No tokens were transferred"
        lesson = f"{undone}, but the gas was still used."
        return Caption("Failed", "bad", news, lesson, (self._read_fee(),))

    def _describe_fork(self, block: BlockRecord) -> str:
        """Return which block competes with this one, if any."""
        for other in get_index(self.world).get_at_height(block.height, self.at_us):
            if other is not block and self.view.observer.known.get_status(other) != "lost":
                return f"There is a fork: its block is competing with {self._name(other)}."
        return ""

    # Parts -----------------------------------------------------------------------------------------------------------

    def _read_fee(self) -> Gauge:
        return Gauge("fee", format_coins(self.view.fee, self.holders.ledger, 6))

    def _name(self, block: BlockRecord) -> str:
        return f"block {name_block(self.world, block, self.at_us)} by {name_maker(self.world, block)}"

    def _count_reached(self) -> Gauge:
        return self._count_nodes("seen by", self.view.nodes_reached)

    def _count_nodes(self, label: str, count: int) -> Gauge:
        return Gauge(label, f"{count} of {plural(self.world.node_count, 'node')}", count / self.world.node_count)

    def _read_board(self, labels: tuple[str, ...]) -> tuple[Gauge, ...]:
        """Return values of the Consensus page. A variant of a protocol may lack some."""
        if not labels:
            return ()
        values = {field.label: field.value for field in build_board(self.world, self.at_us).fields}
        return tuple(Gauge(label, values[label].rstrip()) for label in labels if label in values)
