"""What a measurement can see."""

import re
from collections.abc import Callable, Hashable, Iterator, Mapping
from types import MappingProxyType
from typing import Any, Final, NamedTuple

from app.figures.model import Figure
from app.run.cache import per_world
from app.run.commands.given_commands import iter_commands
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import Command, LeaveNode, RequestCoins, SubmitTransaction, TakeNode
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

_get_folds: Final = per_world(dict[Hashable, dict[int, Any]])
"""For each run, key and block: the value of ``Probe.fold_new_blocks``."""


class _Link(NamedTuple):
    """A list of blocks that shares its earlier ones with other lists."""

    record: BlockRecord
    earlier: _Link | None


class Probe(NamedTuple):
    """A moment of a lesson's run, and the step that has led to it.

    The run may have gone on since, as it has when homework is graded. Nothing after ``at_us`` may affect a measurement.
    """

    world: World
    since_us: TimeUs
    """When the step began. A claim's own actions count as a step."""
    at_us: TimeUs
    begin_us: TimeUs = TimeUs(0)
    """When the lesson began."""
    fields: Mapping[str, str] = MappingProxyType({})
    """What the learner has entered for a puzzle."""
    has_onlookers: bool = False
    """Whether a teacher does the step for a class, whose students may join and pay each other meanwhile."""
    figures: tuple[Figure, ...] = ()
    """For a claim about them: the step's figures."""
    too_much: str = ""
    """For a lesson whose work is limited: what to say if a condition exceeds the limit."""
    step: object = None
    """The lesson's ``Step``, for measurements that read the table of its figure. Lessons import this module."""

    @property
    def head(self) -> BlockRecord:
        """The head of the canonical chain."""
        return self.world.get_canonical(self.at_us)

    def iter_new_blocks(self) -> Iterator[BlockRecord]:
        """Yield the canonical blocks that were published during the step, newest first."""
        for record in self.world.tree.iter_branch(self.head):
            if record.parent is None or record.published_us < self.since_us:
                return
            yield record

    def fold_new_blocks[T](self, key: Hashable, start: T, add: Callable[[T, BlockRecord], T]) -> T:
        """Return what becomes of ``start`` when ``add`` is applied for each of the step's canonical blocks, in order.

        A condition is measured at every second. So that this doesn't get slower as a step goes on, the value after each
        block is remembered under ``key``, which must name ``start`` and all that ``add`` depends on.
        """
        values = _get_folds(self.world).setdefault((key, self.since_us), {})
        value = start
        unseen = []
        for record in self.iter_new_blocks():
            if record.index in values:
                value = values[record.index]
                break
            unseen.append(record)
        for record in reversed(unseen):
            value = add(value, record)
            values[record.index] = value
        return value

    def sum_new_blocks(self, key: Hashable, measure: Callable[[BlockRecord], int]) -> int:
        """Return the sum of a number over the step's canonical blocks. ``key`` is as in ``fold_new_blocks``."""
        return self.fold_new_blocks(key, 0, lambda total, record: total + measure(record))

    def iter_some_new_blocks(self, key: Hashable, is_wanted: Callable[[BlockRecord], bool]) -> Iterator[BlockRecord]:
        """Yield some of the step's canonical blocks, newest first. ``key`` is as in ``fold_new_blocks``."""

        def link(earlier: _Link | None, record: BlockRecord) -> _Link | None:
            return _Link(record, earlier) if is_wanted(record) else earlier

        found = self.fold_new_blocks(key, None, link)
        while found is not None:
            yield found.record
            found = found.earlier

    def iter_commands(self) -> Iterator[tuple[TimeUs, Command]]:
        """Yield the commands that were given during the step, with their times, newest first."""
        commands = iter_commands(self.world, self.since_us, self.at_us)
        return ((time_us, command) for time_us, command in commands if not self.is_by_onlooker(command))

    def is_by_onlooker(self, command: Command) -> bool:
        """Return whether a command comes from a student who only watches the step."""
        if not self.has_onlookers:
            return False
        if isinstance(command, SubmitTransaction):
            sender = decode_transaction(command.transaction).sender
            return any(owner.address == sender for owner in self.world.tables.owners.values())
        if isinstance(command, RequestCoins):
            return any(owner.address == command.address for owner in self.world.tables.owners.values())
        return isinstance(command, TakeNode | LeaveNode)

    def read_nodes(self, text: str) -> list[NodeId]:
        """Return the nodes in a text such as ``n00 n03`` or ``n04-n11``. Raises InvalidInput."""
        nodes: list[int] = []
        for word in str(text).split():
            match = re.fullmatch(r"n(\d{1,5})(?:-n(\d{1,5}))?", word)
            if match is None or int(match[2] or match[1]) >= self.world.node_count:
                raise InvalidInput("nodes", text, "nodes of this run, such as n00 n03 or n04-n11")
            nodes += range(int(match[1]), int(match[2] or match[1]) + 1)
        return [NodeId(node) for node in nodes]

    def read_node(self, text: str) -> NodeId:
        """Return the node with a name such as ``n03``. Raises InvalidInput."""
        nodes = self.read_nodes(text)
        if len(nodes) != 1:
            raise InvalidInput("node", text, "one node of this run, such as n03")
        return nodes[0]


def get_command_name(command: Command) -> str:
    """Return the name under which a command is written in lessons, such as ``mine-block``."""
    return str(type(command).__struct_config__.tag)
