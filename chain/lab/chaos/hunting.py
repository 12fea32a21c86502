"""Searches for a schedule in which two sides finalise different blocks, by trying many on copies of a run.

Every proof of safety rests on the honest nodes that two quorums share. So the nodes are cast as *witnesses*, *rivals*
and those in the *middle*, and the liars' twins run among the rivals:

1. Witnesses and rivals stop hearing each other. The middle helps the witnesses to finalise a block.
2. The search goes back in time, and cuts the middle off from the witnesses just after its last vote for them.
3. The middle now hears the rivals. Only what it remembers keeps it from finalising another block with them.

The search sees who sends when, and what is final. It never reads a message.
"""

from dataclasses import dataclass
from typing import Final

from chain.consensus.block_tree import BlockRecord
from chain.lab.chaos.edges import HOP_US
from chain.lab.chaos.finality import find_conflict, is_too_strong
from chain.lab.chaos.steps import INTERVAL_US, Dice, TimedCommand
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Span, TimeUs

ATTEMPTS: Final = 8
"""Schedules that are tried for one plan."""
FIRST_ACT_US: Final = 12 * INTERVAL_US
"""How long the witnesses may take to finalise a block."""
SECOND_ACT_US: Final = 24 * INTERVAL_US
"""How long the rivals may take."""
HELD_US: Final = 60 * INTERVAL_US
"""Longer than both acts together."""

Nodes = tuple[int, ...]


@dataclass(frozen=True, slots=True)
class Cast:
    """The part of each node."""

    witnesses: Nodes
    liars: Nodes
    """They side with the witnesses, and their twins with the rivals."""
    middle: Nodes
    rivals: Nodes


def draw_cast(dice: Dice, world: World) -> Cast:
    """Return a cast in which each side, with the middle and the liars, is a bare quorum."""
    nodes = sorted(world.consensus.agents)
    first = dice.below(len(nodes))
    ring = nodes[first:] + nodes[:first]  # leaders often take turns by number, and finality may need several in a row
    ring = dice.choose((ring, ring, ring[::-1], ring[::-1], dice.shuffle(ring)))
    tolerates_liars = world.consensus.rules.tolerates_liars
    spare = max(1, (len(nodes) - 1) // (3 if tolerates_liars else 2))
    shared = dice.shuffle(ring[spare:-spare])
    liars: list[int] = []
    for node in shared[:spare] if tolerates_liars else ():
        if not is_too_strong(world, {*liars, node}, world.tree.records[0]):
            liars.append(node)
    middle = [node for node in shared if node not in liars]
    return Cast(tuple(ring[:spare]), tuple(liars), tuple(middle), tuple(ring[-spare:]))


def hunt(dice: Dice, start: Simulation) -> list[TimedCommand]:
    """Return a schedule that ends in a conflict or an exception; if none is found, the last that was tried."""
    for _ in range(ATTEMPTS):
        attempt = _Attempt(dice, start.copy())
        try:
            if attempt.play():
                break
        except Exception:  # the trial will run into it again, and report it
            break
    return [*attempt.steps, TimedCommand(TimeUs(attempt.run.now_us + INTERVAL_US), c.Heal())]


class _Attempt:
    def __init__(self, dice: Dice, run: Simulation) -> None:
        self._dice = dice
        self._cast = draw_cast(dice, run.world)
        self.run = run
        self.steps: list[TimedCommand] = []

    def play(self) -> bool:
        """Draw a schedule and follow it. Return whether honest nodes have finalised conflicting blocks."""
        dice = self._dice
        cast = self._cast
        side = cast.witnesses + cast.liars
        self._advance(1)
        for host, liar in zip(cast.rivals, cast.liars, strict=False):
            self._give(c.StartTwin(host, liar))
        self._advance(self._draw_beginning_us())
        self._hold(side, cast.rivals)
        self._hold(cast.rivals, side)
        directions = ((cast.rivals, cast.middle), (cast.middle, cast.rivals))
        muted = [direction for direction in directions if not dice.is_one_in(3)]
        before = self.run.freeze()
        count = len(self.steps)
        for senders, receivers in muted:
            self._hold(senders, receivers)
        last_votes_us = self._find_last_votes_us()
        if last_votes_us is None:
            return self._has_conflict()
        turn_us = max(last_votes_us.values(), default=self.run.now_us) + 1
        final_us = self.run.now_us
        self.run = before()
        del self.steps[count:]
        for senders, receivers in muted:
            if dice.is_one_in(3):
                self._hold(senders, receivers, final_us + 2 * HOP_US - self.run.now_us)
            else:
                self._hold(senders, receivers, turn_us - self.run.now_us, turn_us - self.run.now_us)
        for node, at_us in sorted(last_votes_us.items(), key=lambda item: item[1]):
            self._advance(at_us + 1)
            self._hold(side, (node,))
        while self.run.now_us < turn_us + SECOND_ACT_US and not self._has_conflict():
            self._advance(self.run.now_us + 2 * INTERVAL_US)
        return self._has_conflict()

    def _draw_beginning_us(self) -> int:
        """Return the start of the run, or the moment after some block or message of the first rounds is sent."""
        if self._dice.is_one_in(3):
            return 1
        scout = self.run.copy()
        scout.run_until(Span(3 * INTERVAL_US))
        blocks = [block.published_us for block in scout.world.tree.records]
        sent = [at_us for _, at_us in _list_sent(scout.world)]
        return self._dice.choose(self._dice.choose((blocks, sent))) + 1

    def _find_last_votes_us(self) -> dict[int, int] | None:
        """Run until a witness finalises a block that the rivals lack. Return when each of the middle last spoke."""
        run = self.run
        since_us = run.now_us
        sent = set[tuple[int, int]]()
        while not any(self._is_secret(run.world.view(node).get_finalized(), since_us) for node in self._cast.witnesses):
            next_us = run.world.get_next_us()
            if next_us is None or next_us > since_us + FIRST_ACT_US:
                return None
            self._advance(next_us + HOP_US // 2)
        sent.update(_list_sent(run.world))
        back = self._dice.choose((1, 1, 1, 2))
        last_us = {}
        for node in self._cast.middle:
            times = sorted(
                at_us for sender, at_us in sent if sender == node and since_us < at_us < run.now_us - HOP_US // 2
            )
            last_us[node] = [since_us, *times][-back:][0]
        return last_us

    def _is_secret(self, block: BlockRecord, since_us: int) -> bool:
        return any(block.known_us[node] > since_us for node in self._cast.rivals)

    def _has_conflict(self) -> bool:
        world = self.run.world
        honest = [node for node in range(world.node_count) if node not in self._cast.liars]
        return find_conflict([world.view(node).get_finalized() for node in honest]) is not None

    def _advance(self, until_us: int) -> None:
        self.run.run_until(Span(until_us))

    def _hold(self, senders: Nodes, receivers: Nodes, span_us: int = HELD_US, release_us: int = HELD_US) -> None:
        if senders and receivers:
            self._give(c.HoldMessages(tuple(sorted(senders)), tuple(sorted(receivers)), span_us, release_us))

    def _give(self, command: c.Command) -> None:
        self.steps.append(TimedCommand(self.run.now_us, command))
        self.run.submit(command)


def _list_sent(world: World) -> list[tuple[int, int]]:
    """Return the sender and time of each block and message."""
    blocks = [(block.origin, block.published_us) for block in world.tree.records]
    return [*blocks, *((message.origin, message.published_us) for message in world.messages.records.values())]
