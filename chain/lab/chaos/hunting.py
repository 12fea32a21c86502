"""Searches for a schedule in which two sides finalise different blocks, by trying many on copies of a run.

Every proof of safety rests on the honest nodes that two quorums share. So the nodes are cast as *witnesses*, *rivals*
and those in the *middle*, and the liars' twins run among the rivals:

1. Witnesses and rivals stop hearing each other. The middle helps the witnesses to finalise a block.
2. The search goes back in time, and cuts the middle off from the witnesses just after its last vote for them.
3. The middle now hears the rivals. Only what it remembers keeps it from finalising another block with them.

The search sees who sends when, and what is final. It never reads a message.
"""

from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from chain.consensus.block_tree import BlockRecord
from chain.lab.chaos.edges import HOP_US
from chain.lab.chaos.finality import find_conflict, is_too_strong
from chain.lab.chaos.steps import INTERVAL_US, Dice, TimedCommand, name_nodes
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NodeId, Span, TimeUs

EFFORT: Final = 256
"""The schedules that are tried for one plan, times the square of its nodes."""
FIRST_ACT_US: Final = 12 * INTERVAL_US
"""How long the witnesses may take to finalise a block."""
SECOND_ACT_US: Final = 20 * INTERVAL_US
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


def draw_cast(dice: Dice, world: World, liar: int | None) -> Cast:
    """Return a cast in which each side, with the middle and the liars, is a bare quorum. One liar may be given."""
    nodes = sorted(world.consensus.agents)
    first = dice.below(len(nodes))
    ring = nodes[first:] + nodes[:first]  # leaders often take turns by number, and finality may need several in a row
    ring = dice.choose((ring, ring, ring[::-1], ring[::-1], dice.shuffle(ring)))
    tolerates_liars = world.consensus.rules.tolerates_liars
    spare = max(1, (len(nodes) - 1) // (3 if tolerates_liars else 2))
    shared = dice.shuffle(ring[spare:-spare])
    if shared and liar is not None:
        shift = ring.index(NodeId(liar)) - ring.index(shared[0])
        ring = ring[shift:] + ring[:shift]
        shared = sorted(dice.shuffle(ring[spare:-spare]), key=lambda node: node != liar)
    liars: list[int] = []
    for node in shared[:spare] if tolerates_liars else ():
        if not is_too_strong(world, {*liars, node}, world.tree.records[0]):
            liars.append(node)
    middle = [node for node in shared if node not in liars]
    return Cast(tuple(ring[:spare]), tuple(liars), tuple(middle), tuple(ring[-spare:]))


@dataclass(frozen=True, slots=True)
class Tactic:
    """How the acts are played."""

    cast: Cast
    beginning_us: int
    muted: tuple[tuple[Nodes, Nodes], ...]
    """Senders and receivers between whom nothing passes in the first act."""
    blackout_us: int = 0
    """For so long, nobody hears anything at first. That can leave a quorum which comes to light only later."""
    spares_rivals: bool = False
    """Whether the rivals hear everything during the blackout."""
    lateness_us: int = 0
    """What calls for the middle's last vote comes this much later, when its round may be over."""
    restarts: bool = False
    """Whether the middle crashes between the acts."""


def draw_tactic(dice: Dice, calm: World) -> Tactic:
    """Return a tactic, given the first rounds of an undisturbed run."""
    block = dice.choose(calm.tree.records[1:] or calm.tree.records)
    if calm.consensus.rules.tolerates_liars and dice.is_one_in(4):  # a liar leads, and the middle gets both its blocks
        cast = draw_cast(dice, calm, liar=block.origin)
        return Tactic(cast, block.published_us + 1, dice.choose(((), ((cast.middle, cast.rivals),))))
    cast = draw_cast(dice, calm, liar=None)
    _, sent_us = dice.choose(_list_sent(calm))
    directions = ((cast.rivals, cast.middle), (cast.middle, cast.rivals))
    muted = tuple(direction for direction in directions if not dice.is_one_in(3))
    plain = Tactic(cast, dice.choose((0, block.published_us, sent_us)) + 1, muted)
    variants = (
        plain,
        replace(plain, restarts=dice.is_one_in(2)),
        replace(plain, beginning_us=sent_us + 1, blackout_us=INTERVAL_US // 2),
        replace(plain, lateness_us=dice.choose((3, 3, 5, 7, 13)) * INTERVAL_US // 2),
    )
    return dice.choose(variants)


def draw_stale_tactic(dice: Dice, calm: World) -> Tactic:
    """Return a tactic in which only the rivals see a first quorum, so that they bring an outdated one to the middle."""
    block = dice.choose(calm.tree.records[1:] or calm.tree.records)
    cast = draw_cast(dice, calm, liar=None)
    later = [(sender, at_us) for sender, at_us in _list_sent(calm) if at_us >= block.published_us]
    first_us = sorted(min(at_us for sender, at_us in later if sender == node) for node in dict(later))
    quorum_us = first_us[: calm.node_count - len(cast.rivals)][-1]
    muted = ((cast.rivals, cast.middle), (cast.middle, cast.rivals))
    return Tactic(cast, quorum_us + 1, muted, blackout_us=INTERVAL_US // 2, spares_rivals=True)


def hunt(dice: Dice, start: Simulation) -> list[TimedCommand]:
    """Return a schedule that ends in a conflict or an exception; if none is found, one that was tried."""
    attempt = None
    with suppress(Exception):  # the trial will run into it again, and report it
        calm = start.copy()
        calm.run_until(Span(4 * INTERVAL_US))
        for _ in range(EFFORT // calm.world.node_count**2):
            attempt = _Attempt(dice, start.copy(), draw_tactic(dice, calm.world))
            if attempt.play():
                break
        else:
            usual = attempt
            attempt = _Attempt(dice, start.copy(), draw_stale_tactic(dice, calm.world))
            attempt = attempt if attempt.play() else usual
    return [*attempt.steps, TimedCommand(TimeUs(attempt.run.now_us + INTERVAL_US), c.Heal())] if attempt else []


class _Attempt:
    """One schedule, written down while it is followed."""

    def __init__(self, dice: Dice, run: Simulation, tactic: Tactic) -> None:
        self.run = run
        self.steps: list[TimedCommand] = []
        self._dice = dice
        self._tactic = tactic
        self._cast = tactic.cast

    def play(self) -> bool:
        """Return whether honest nodes end up with conflicting final blocks."""
        cast = self._cast
        self._advance(1)
        for host, liar in zip(cast.rivals, cast.liars, strict=False):
            self._give(c.StartTwin(host, liar))
        self._advance(self._tactic.beginning_us)
        checkpoint = self.run.freeze()
        count = len(self.steps)
        self._divide(turn_us=self.run.now_us + HELD_US)
        if last_votes_us := self._find_last_votes_us():
            self.run = checkpoint()
            del self.steps[count:]
            self._divide(turn_us=max(last_us for _, last_us in last_votes_us.values()) + 1)
            self._turn_the_middle(last_votes_us)
        return self._has_conflict()

    def _divide(self, turn_us: int) -> None:
        """Begin the first act, which lasts until the middle turns to the rivals."""
        cast = self._cast
        side = cast.witnesses + cast.liars
        others = cast.middle + cast.rivals
        if blackout_us := self._tactic.blackout_us:
            self._hold(side + others, side, blackout_us)
            deaf = cast.middle if self._tactic.spares_rivals else others
            self._hold(side + others, deaf, blackout_us, turn_us - self.run.now_us)
            self._advance(self.run.now_us + blackout_us)
        self._hold(side, cast.rivals)
        self._hold(cast.rivals, side)
        left_us = turn_us - self.run.now_us
        for senders, receivers in self._tactic.muted:
            if self._dice.is_one_in(3):  # what was sent in the first act is as good as lost
                self._hold(senders, receivers, min(left_us + 2 * HOP_US, HELD_US))
            else:
                self._hold(senders, receivers, left_us, left_us)

    def _turn_the_middle(self, last_votes_us: dict[int, tuple[int, int]]) -> None:
        """Play the second act."""
        cast = self._cast
        lateness_us = self._tactic.lateness_us
        holds = []
        for node, (before_us, last_us) in last_votes_us.items():
            holds.append((last_us, node, HELD_US, HELD_US))
            if lateness_us and before_us < last_us:
                holds.append((before_us, node, last_us - before_us, last_us - before_us + lateness_us))
        for at_us, node, span_us, release_us in sorted(holds):
            self._advance(at_us + 1)
            self._hold(cast.witnesses + cast.liars, (node,), span_us, release_us)
        if self._tactic.restarts:
            self._give(c.Crash(where=name_nodes(sorted(cast.middle)), duration="10ms"))
        end_us = self.run.now_us + SECOND_ACT_US
        while self.run.now_us < end_us and not self._has_conflict():
            self._advance(self.run.now_us + 2 * INTERVAL_US)

    def _find_last_votes_us(self) -> dict[int, tuple[int, int]]:
        """Run until a witness finalises a block that the rivals lack. Return the middle's last two votes."""
        run = self.run
        since_us = run.now_us
        while not any(self._is_secret(run.world.view(node).get_finalized(), since_us) for node in self._cast.witnesses):
            next_us = run.world.get_next_us()
            if next_us is None or next_us > since_us + FIRST_ACT_US:
                return {}
            self._advance(next_us + HOP_US // 2)
        times_us: dict[int, set[int]] = {node: {since_us} for node in self._cast.middle}
        for sender, at_us in _list_sent(run.world):
            if sender in times_us and since_us < at_us < run.now_us - HOP_US // 2:  # later ones can't have arrived
                times_us[sender].add(at_us)
        last = self._dice.choose((-1, -1, -1, -2))  # the very last message may only announce the decision
        padded = {node: [since_us, since_us, *sorted(times)] for node, times in times_us.items()}
        return {node: (times[last - 1], times[last]) for node, times in padded.items()}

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
