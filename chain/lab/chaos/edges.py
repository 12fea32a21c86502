"""Schedules that take a protocol to the edge of what it promises, knowing only what its rules declare.

As many nodes as may lie get a twin (chain/node/twin.py). Then a few episodes follow each other. Their partitions keep
each twin from its original, so that the liars vote on both sides.
"""

from collections.abc import Collection
from itertools import combinations
from typing import Final

from chain.lab.chaos.finality import is_too_strong
from chain.lab.chaos.steps import DISTURBED_US, INTERVAL_US, Dice, TimedCommand, name_nodes
from chain.lab.chaos.transactions import STRANGER
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import MILLISECOND, TimeUs

HOP_US: Final = 100 * MILLISECOND
"""Mean delay of a message."""
LAG_US: Final = 3 * HOP_US

Side = frozenset[int]


class EdgeSchedule:
    """Draws the commands of one plan, for a run at its beginning."""

    def __init__(self, dice: Dice, world: World) -> None:
        self._dice = dice
        self._world = world
        self._nodes = frozenset(range(world.node_count))
        holdings = world.consensus.rules.get_holdings(world.tree.records[0].state, world.consensus.agents)
        self._power = dict(zip(holdings.nodes, holdings.amounts, strict=True))
        self._hosts: dict[int, int] = {}
        """The host of each liar's twin."""
        self._steps: list[TimedCommand] = []
        self._now_us = 1

    def draw(self, number: int, halts: bool = True) -> list[TimedCommand]:
        """Return the commands in order of time, for a protocol's schedule with this number.

        With ``halts``, it ends with faults of any number of nodes, from which the shipped protocols recover.
        """
        dice = self._dice
        if self._world.consensus.rules.tolerates_liars and number % 4 != 1:
            self._start_twins()
        self._split_evenly()  # before the twins have been found out
        episodes = [self._isolate_witness] if number % 2 else [self._reshuffle, self._restart, self._slow_down]
        end_us = self._now_us // 2 + DISTURBED_US * 3 // 4
        while self._now_us < end_us:
            dice.choose(episodes)()
        if halts:
            self._halt(number)
        self._give(c.Heal())
        return self._steps

    def _start_twins(self) -> None:
        nodes = self._dice.shuffle(self._world.consensus.agents)
        liars: list[int] = []
        for node in nodes:
            if node in self._power and not is_too_strong(self._world, {*liars, node}, self._world.tree.records[0]):
                liars.append(node)
        self._hosts = dict(zip(liars, (node for node in nodes if node not in liars), strict=False))
        for liar, host in self._hosts.items():
            self._give(c.StartTwin(host, liar))

    # Episodes ----------------------------------------------------------------------------------------------------

    def _split_evenly(self) -> None:
        """Make the weaker side as strong as possible, for long. With too small a quorum, both sides decide."""
        side = max(self._list_sides(), key=self._rate_split)
        weaker, _ = self._rate_split(side)
        has_two_majorities = 2 * weaker > sum(self._power.values())
        if has_two_majorities or self._dice.is_one_in(3):
            self._split(side)
            self._now_us += self._dice.choose((10, 14, 24)) * INTERVAL_US

    def _isolate_witness(self) -> None:
        """Let a bare quorum vote, one of it slowly, and cut that node off in mid-round.

        It may be the only one that has seen the quorum. The others go on without it, and must not contradict it.
        It returns as a block is proposed, and must not contradict itself.
        """
        dice = self._dice
        quorum = self._draw_bare_quorum()
        witness = dice.choose(sorted(quorum - {*self._hosts, *self._hosts.values()} or quorum))
        self._give(c.SetLag(witness, LAG_US))
        self._split(quorum, awaits_block=True)
        self._now_us += dice.choose((1, 1, 1, 1, 2, 3)) * (LAG_US + HOP_US) + LAG_US // 2 + dice.below(2 * HOP_US)
        if len(quorum) > 1 and not dice.is_one_in(3):  # until those outside the quorum have given up on the round
            self._give(c.Partition(groups=((witness,), tuple(sorted(quorum - {witness})))))
            self._now_us += 2 * INTERVAL_US
        self._split({witness})
        self._give(c.SetLag(witness, 0))
        self._now_us += dice.choose((0, 0, 3)) * INTERVAL_US
        self._split(self._nodes, awaits_block=True)
        self._now_us += INTERVAL_US // 2

    def _reshuffle(self) -> None:
        """Draw new sides as a block is proposed, and again while the votes on it are under way."""
        dice = self._dice
        for _ in range(3):
            self._split(self._draw_bare_quorum(), awaits_block=True)
            self._now_us += HOP_US + dice.below(3 * HOP_US)
            self._split(dice.choose((self._draw_bare_quorum(), self._list_sides()[0])))
            self._now_us += dice.choose((1, 1, 3, 6)) * INTERVAL_US // 2

    def _restart(self) -> None:
        """Crash nodes in mid-round. They must remember what they have signed."""
        dice = self._dice
        self._split(self._draw_bare_quorum(), awaits_block=True)
        self._now_us += HOP_US + dice.below(3 * HOP_US)
        nodes = dice.shuffle(sorted(self._nodes - set(self._hosts.values())))
        self._give(c.Crash(where=name_nodes(nodes[: 1 + dice.below(len(nodes))]), duration="300ms"))
        self._split(self._draw_bare_quorum())
        self._now_us += 2 * INTERVAL_US

    def _slow_down(self) -> None:
        """Let a quorum's messages take longer than a round, so that timeouts expire and forks grow."""
        duration_us = 6 * INTERVAL_US
        side = self._draw_bare_quorum()
        self._split(side)
        self._give(
            c.Lag(where=name_nodes(sorted(side)), by=self._dice.choose(("1s", "3s")), duration=f"{duration_us}us")
        )
        self._now_us += duration_us
        self._split(self._nodes)
        self._now_us += INTERVAL_US // 2

    def _halt(self, number: int) -> None:
        """Disturb so many nodes in one way that the chain can only go on if they recover. The ways take turns."""
        dice = self._dice
        nodes = sorted(dice.choose((self._nodes, self._draw_bare_quorum())))
        behaviour = dice.choose(("silent", "silent", "forging", "withholding"))
        skew = dice.choose(("-40s", "5s"))
        ways: tuple[list[c.Command], ...] = (
            [c.SetNextBlock(node, coinbase=STRANGER) for node in nodes],
            [c.TurnByzantine(node, behaviour) for node in nodes],
            [dice.choose((c.Stop(where=name_nodes(nodes)), c.ClockSkew(where=name_nodes(nodes), by=skew)))],
        )
        for command in (c.Heal(), *ways[number % len(ways)]):
            self._give(command)
        self._now_us += 4 * INTERVAL_US

    # Sides -------------------------------------------------------------------------------------------------------

    def _list_sides(self) -> list[Side]:
        """Return, in random order, the sides of all partitions that separate each twin from its original."""
        nodes = sorted(self._nodes)
        sides = [Side(side) for size in range(1, len(nodes)) for side in combinations(nodes, size)]
        pairs = self._hosts.items()
        return self._dice.shuffle(
            side for side in sides if all((liar in side) != (host in side) for liar, host in pairs)
        )

    def _weigh(self, side: Side) -> int:
        return sum(power for node, power in self._power.items() if node in side or node in self._hosts)

    def _rate_split(self, side: Side) -> tuple[int, int]:
        """Return the weaker side's power, and how often a side has two turns in a row if nodes lead by number."""
        sides = [part.union(self._hosts) for part in (side, self._nodes - side)]
        in_a_row = [sum((node + 1) % len(self._nodes) in part for node in part) for part in sides]
        return min(map(self._weigh, sides)), min(in_a_row)

    def _draw_bare_quorum(self) -> Side:
        """Return a side with little more than two thirds or, against crashes only, half of the power."""
        total = sum(self._power.values())
        needed = 2 * total // 3 if self._world.consensus.rules.tolerates_liars else total // 2
        enough = [side for side in self._list_sides() if self._weigh(side) > needed]
        return min(enough, key=self._weigh, default=self._nodes)

    def _split(self, side: Collection[int], awaits_block: bool = False) -> None:
        self._give(c.Partition(groups=(tuple(sorted(side)),)), awaits_block)

    def _give(self, command: c.Command, awaits_block: bool = False) -> None:
        self._steps.append(TimedCommand(TimeUs(self._now_us), command, awaits_block))
