"""The metrics of a run, updated incrementally with its canonical chain."""

from collections.abc import Iterable, Iterator
from functools import cache
from importlib.resources import files
from math import isfinite, nan
from typing import Final
from warnings import catch_warnings

import msgspec
import numpy as np
from msgspec.structs import replace

from chain.analytics.metrics import METRICS
from chain.analytics.reader import BranchReader
from chain.analytics.thresholds import find_what_stops
from chain.analytics.view import Array, BlockWindow, Missing, get_recent_span_us
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.schema import suggest
from chain.simulation.facts import find_rivals
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import DAY, NEVER, TimeUs
from chain.wording import offer_nearest, quote_value

NOTHING: Final = "there were no such events in the window"
SPANS_US: Final = {"now": DAY, "1d": DAY, "1y": 365 * DAY, "run": NEVER}


class Metric(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The description of a metric in metrics.toml."""

    unit: str
    window: str
    formula: str
    source: str
    id: str = ""
    caveat: str = ""
    group: str = ""
    finding: str = ""
    """What a bad value means, with ``{}`` for the value."""
    finding_for_zero: str = ""
    brief: str = ""
    """The finding in about 16 characters."""
    brief_for_zero: str = ""
    breakdown: str = ""
    """What has broken down if it makes a grade F."""
    without_quorum: dict[str, dict[str, str]] = {}
    """Other words for protocols with a quorum, by whether ``blocks`` or ``finality`` stop without it."""
    finding_for_one: str = ""


Value = float | str
"""A metric's value, or the reason why it has none."""


@cache
def _read_metrics() -> dict[str, Metric]:
    text = files(__package__).joinpath("metrics.toml").read_bytes()
    groups = msgspec.toml.decode(text, type=dict[str, dict[str, Metric]])
    return {name: replace(metric, group=group) for group, named in groups.items() for name, metric in named.items()}


def find_metrics(names: Iterable[str] = ()) -> dict[str, Metric]:
    """Return the metrics with these names or Coin Metrics IDs, by default all. Raises InvalidInput."""
    metrics = dict(_read_metrics())
    keys = {metric.id.lower(): name for name, metric in metrics.items()}
    keys.update((name, name) for name in metrics)
    chosen = {}
    for name in names:
        if not name or name.lower() not in keys:
            suggestion = suggest(name.lower(), list(metrics))
            advice = offer_nearest(name.lower(), [*metrics]) or "Use a name such as price."
            sentence = f"There is no metric {quote_value(name)}. {advice}"
            raise InvalidInput("metric", name, f"the name of a metric, such as price{suggestion}", sentence=sentence)
        key = keys[name.lower()]
        chosen[key] = metrics[key]
    return chosen or metrics


def _fit_words(metrics: dict[str, Metric], world: World) -> dict[str, Metric]:
    rules = world.consensus.rules
    stopping = find_what_stops(rules, rules.get_holdings(world.tree.records[0].state, world.consensus.agents)) or ""
    return {name: replace(metric, **metric.without_quorum.get(stopping, {})) for name, metric in metrics.items()}


class Analysis:
    """Metrics of a run. ``update`` adds new blocks, at a cost that does not depend on the length of the run."""

    def __init__(self, simulation: Simulation, names: Iterable[str] = (), *, is_read: bool = True) -> None:
        self.simulation = simulation
        self.metrics = _fit_words(find_metrics(names), simulation.world)
        self.before = dict[str, Value]()
        """``before`` has the values before the latest reorg, if there was one."""
        world = simulation.world
        self._reader = BranchReader(world)
        self.joining = self._reader.joining
        rivals = find_rivals(world, world.now_us, self.joining.get_head())
        left = next((tip for tip, _ in rivals if self._was_head(tip)), None)
        # Blocks to read, next one last. Starts with the branch that the latest reorg abandoned.
        self._ahead = self._line_up(self._reader.compare(left)[1]) if left is not None else []
        if is_read:
            self.update()

    def _was_head(self, record: BlockRecord) -> bool:
        [joined_us] = self.joining.compute_times([record])
        return joined_us < NEVER and self.joining.get_head(joined_us) is record

    def _line_up(self, branch: list[BlockRecord]) -> list[tuple[BlockRecord, TimeUs]]:
        return list(zip(branch, self.joining.compute_times(branch), strict=True))[::-1]

    @property
    def head(self) -> BlockRecord:
        """The last block that was read; at first, genesis."""
        return self._reader.path[-1] if self._reader.path else self._reader.world.tree.records[0]

    @property
    def head_us(self) -> TimeUs:
        """When that block joined the chain."""
        return self._reader.head_us

    @property
    def next_us(self) -> TimeUs:
        """When the block joined that ``find_next_block`` has found; NEVER without one."""
        return self._ahead[-1][1] if self._ahead else TimeUs(NEVER)

    @property
    def at_us(self) -> TimeUs:
        """The moment that metrics describe."""
        return self._reader.at_us

    def count_unread(self) -> int:
        """Return how much higher the chain is than the last block that was read."""
        return self.joining.get_head().height - self.head.height

    def update(self) -> None:
        """Read all new blocks of the canonical chain."""
        while self.advance() is not None:
            pass

    def advance(self) -> int | None:
        """Read one block and return its height, or None at the end of the canonical chain.

        Metrics then describe the moment of that block or, at the end, the present.
        """
        reader = self._reader
        if self.find_next_block() is None:
            reader.at_us = reader.world.now_us
            return None
        reader.read(*self._ahead.pop())
        return len(reader.path) - 1

    def find_next_block(self) -> BlockRecord | None:
        """Return the block that ``advance`` reads next. After a reorg, go back to its parent."""
        reader = self._reader
        if not self._ahead:
            height, new = reader.compare(self.joining.get_head())
            if height < len(reader.path):
                reader.leave_chain()
                self.before = self.compute()
                reader.take_back(height)
                reader.at_us = reader.head_us
            self._ahead = self._line_up(new)
        return self._ahead[-1][0] if self._ahead else None

    def wait_until(self, at_us: int) -> None:
        """Let metrics describe a moment between the last block that was read and the next one."""
        self._reader.at_us = TimeUs(at_us)

    def compute(self, window: str = "") -> dict[str, Value]:
        """Return the metrics after the latest block that was read. ``window`` overrides their own time windows."""
        return dict(self.iterate(window))

    def iterate(self, window: str = "") -> Iterator[tuple[str, Value]]:
        """Yield the results of ``compute`` one by one. No blocks may be read in the meantime."""
        views = dict[int, BlockWindow]()
        for name, metric in self.metrics.items():
            span_us = _get_span_us(self._reader, window or metric.window)
            if span_us not in views:
                views[span_us] = BlockWindow(self._reader, span_us)
            yield name, _compute(name, views[span_us])

    def open_view(self) -> BlockWindow:
        """Return a view of all blocks read so far. It must be released before the next block is read."""
        return BlockWindow(self._reader)

    def find_blocks(self, name: str) -> list[BlockRecord]:
        """Return the blocks that a metric's value is based on, oldest first."""
        used: list[Array] = []
        _compute(name, BlockWindow(self._reader, _get_span_us(self._reader, self.metrics[name].window), used))
        return [self._reader.path[height] for height in np.unique(np.concatenate(used)).tolist()] if used else []


def compute_metric(reader: BranchReader, name: str, window: str | int) -> Value:
    """Return a metric at a reader's moment, over a named window or so many µs."""
    span_us = _get_span_us(reader, window) if isinstance(window, str) else window
    return _compute(name, BlockWindow(reader, span_us))


def _get_span_us(reader: BranchReader, window: str) -> int:
    return get_recent_span_us(reader.world) if window == "recent" else SPANS_US[window]


def _compute(name: str, view: BlockWindow) -> Value:
    try:
        with np.errstate(all="ignore"), catch_warnings(action="ignore"):
            number = METRICS[name](view)
    except ZeroDivisionError, IndexError:  # NumPy raises IndexError
        number = nan
    except Missing as error:
        return str(error) or NOTHING
    return number if isfinite(number) else NOTHING
