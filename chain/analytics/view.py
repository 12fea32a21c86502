"""The input of metrics: the blocks in a time window, the balances at its end, and prices."""

from collections.abc import Callable
from dataclasses import replace
from functools import cached_property
from statistics import median
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from chain.analytics.outcomes import Outcomes
from chain.analytics.reader import KINDS, BranchReader, ColumnTable, get_events
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import Holdings
from chain.economy.application import Application, Deploy
from chain.errors import ChainroomError
from chain.ledger.actions import Call, Create
from chain.node.transaction_records import TransactionRecord
from chain.simulation.halts import is_on_demand
from chain.simulation.world import World
from chain.theory.lending import WAD
from chain.units import COIN, DAY, NEVER, SECOND, TimeUs

Array = npt.NDArray[Any]
RECENT_INTERVALS: Final = 60
"""Length of the window ``recent``, in block intervals."""


class Missing(ChainroomError):
    """A metric has no value in this run. The message has the reason; if empty, there were no such events."""


class Rows:
    """Rows of a table. Adds the blocks of rows whose values are read to ``used``, if given."""

    def __init__(self, columns: dict[str, Array], used: list[Array] | None) -> None:
        self.peek = columns
        self.used = used

    def keep(self, mask: Array) -> Rows:
        """Return the rows where ``mask`` is true. Use ``peek`` to compute it, which does not count as reading."""
        return Rows({name: column[mask] for name, column in self.peek.items()}, self.used)

    def where(self, **values: int) -> Rows:
        """Return the rows with these values."""
        return self.keep(np.logical_and.reduce([self.peek[name] == value for name, value in values.items()]))

    def __getitem__(self, name: str) -> Array:
        if self.used is not None:
            self.used.append(self.peek["block"])
        return self.peek[name]

    def __len__(self) -> int:
        return len(self["block"])

    def sum(self, name: str) -> int | float:
        """Return the sum of a column, exact for integers of any size. Rows with 0 do not count as read."""
        values = self.peek[name]
        if self.used is not None:
            self.used.append(self.peek["block"][values != 0])
        if values.dtype.kind == "f":
            return float(values.sum())
        return (int((values >> 32).sum()) << 32) + int((values & 0xFFFFFFFF).sum())

    def coins(self, name: str) -> float:
        """Return the sum of a column in coins instead of units."""
        return self.sum(name) / COIN

    def mean(self, name: str) -> float:
        return self.sum(name) / len(self)

    def quantile(self, name: str, share: float) -> float:
        """Return a quantile of a column."""
        return float(np.quantile(self[name], share))


def select(table: ColumnTable, height: int, used: list[Array] | None) -> Rows:
    """Return the rows from a height on. They must be released before the table grows."""
    start = table.find(height)
    return Rows({name: np.frombuffer(column, column.typecode)[start:] for name, column in table.columns.items()}, used)


def find_latest(blocks: Array, heights: Array) -> Array:
    """Return the index of the latest row up to each height, or of the first row if there is none."""
    indices: Array = np.maximum(np.searchsorted(blocks, heights, "right") - 1, 0)
    return indices


def get_recent_span_us(world: World) -> int:
    """Return the length of the window ``recent``. Without a block interval, it is the whole run."""
    return NEVER if is_on_demand(world) else RECENT_INTERVALS * world.consensus.rules.interval_us


class BlockWindow:
    """The blocks in a time window up to the reader's moment. Must be released before the reader continues.

    ``used`` collects the heights of the blocks that are read.
    """

    def __init__(self, reader: BranchReader, span_us: int = NEVER, used: list[Array] | None = None) -> None:
        self.reader = reader
        self.world = reader.world
        self.used = used
        self.head = reader.path[-1]
        self.times = np.array(reader.blocks.columns["time_us"])
        self.at_us = reader.at_us
        self.start_us = TimeUs(max(-1, self.at_us - span_us))
        """The window begins just after this time."""
        self.seconds = min(self.at_us, span_us) / SECOND
        self.first = max(1, int(np.searchsorted(self.times, self.start_us, "right")))
        tables = (reader.blocks, reader.transactions, reader.payments, reader.spent, reader.events, reader.accounts)
        self.blocks, self.transactions, self.payments, self.spent, self.events, self.accounts = (
            select(table, self.first, used) for table in tables
        )
        self.inclusions = select(reader.inclusions, self.first, used)
        self._faucet = reader.numbers.get(self.world.faucet.address, -1)
        owners = select(reader.lots, 0, None).peek["owner"]
        self.spent = self.spent.keep(owners[self.spent.peek["lot"]] != self._faucet)
        spent = self.spent.peek
        spent["coin_days"] = (self.times[spent["block"]] - self.times[spent["created"]]) / DAY * spent["amount"]
        self.calls = self.transactions.keep(np.isin(self.transactions.peek["kind"], (KINDS[Create], KINDS[Call])))

    @cached_property
    def run(self) -> BlockWindow:
        """A view of the whole run."""
        return BlockWindow(self.reader, NEVER, self.used)

    def get_head(self) -> BlockRecord:
        """Return the latest block, and add it to ``used``."""
        self.note_blocks([self.head.height])
        return self.head

    def note_blocks(self, heights: list[int]) -> None:
        """Add blocks to ``used``."""
        if self.used is not None:
            self.used.append(np.array(heights, dtype=np.int64))

    @cached_property
    def outcomes(self) -> Outcomes:
        """The run's reorgs and final times, which may reach beyond the window."""
        return self.reader.get_outcomes()

    def check_canonical(self) -> None:
        """Raise Missing on an abandoned branch."""
        if not self.outcomes.is_canonical(self.head):
            raise Missing("this metric covers the whole network, not a single branch")

    @cached_property
    def waiting(self) -> list[TransactionRecord]:
        """The transactions that wait for a block at the end of the window."""
        return self.reader.backlog.list_waiting(self.at_us, self.head.height + 1)

    @cached_property
    def left_out(self) -> list[TransactionRecord]:
        """The transactions that the chain lacks, including those that expired in the window."""
        return self.reader.backlog.list_left_out(self.start_us, self.at_us)

    def report(self, compute: Callable[[World, list[BlockRecord]], dict[str, Any]], key: str) -> float:
        """Return a value from the run's report, which uses all blocks. Raises Missing on an abandoned branch."""
        self.check_canonical()
        value: float | None = compute(self.world, self.reader.path[1:])[key] if len(self.run.blocks) else None
        if value is None:
            raise Missing
        return value

    @cached_property
    def lots(self) -> Rows:
        """The lots of all coins outside the faucet: owner, block of arrival, and age in days."""
        lots = select(self.reader.lots, 0, self.used)
        lots.peek["days"] = (self.at_us - self.times[lots.peek["block"]]) / DAY
        lots.peek["coin_days"] = lots.peek["days"] * lots.peek["left"]
        return lots.keep((lots.peek["left"] > 0) & (lots.peek["owner"] != self._faucet))

    @cached_property
    def shares(self) -> Array:
        """The share of the circulating supply of each account with a balance, in descending order."""
        owned: Array = np.bincount(self.lots["owner"], self.lots.peek["left"])
        shares: Array = owned[owned > 0] / owned.sum()
        return np.sort(shares)[::-1]

    @cached_property
    def contracts(self) -> Array:
        """The contracts that accounts have deployed."""
        return np.unique(self.run.transactions.where(kind=KINDS[Create], success=1)["target"])

    def get_power(self, resource: str = "") -> Holdings:
        """Return the distribution of power after the latest block. Raises Missing if ``resource`` does not match."""
        self.note_blocks([self.head.height])
        if resource not in ("", self._power.resource):
            raise Missing(f"power is based on {self._power.resource} here, not {resource}")
        return self._power

    @cached_property
    def _power(self) -> Holdings:
        agents: Any = self.world.consensus.agents
        power = self.world.consensus.rules.get_holdings(self.head.state, agents)
        if power.resource != "hash rate":
            return power
        return replace(power, amounts=tuple(agents[node].get_hash_rate(self.at_us) for node in power.nodes))

    @cached_property
    def running_power(self) -> Holdings:
        """The distribution of power among the nodes that are running."""
        power = self.get_power()
        links = self.world.network.links
        running = [index for index, node in enumerate(power.nodes) if links.is_online(node, self.at_us)]
        amounts = tuple(power.amounts[index] for index in running)
        return replace(power, amounts=amounts, nodes=tuple(power.nodes[index] for index in running))

    def get_events(self, name: str) -> Rows:
        return self.events.where(kind=get_events().index(name))

    def get_trades(self, name: str) -> Rows:
        """Return these events from pools of coins and dollars. ``a`` is an amount of coins, ``b`` one of dollars."""
        events = self.get_events(name)
        return events.keep(np.isin(events.peek["contract"], self.pools))

    @cached_property
    def markets(self) -> list[Application]:
        """The applications that use coins and dollars."""
        return [actor for actor in self.world.actors if isinstance(actor, Application) and "coin" in actor.addresses]

    @cached_property
    def pools(self) -> list[int]:
        """The accounts of pools of coins and dollars."""
        pools = [
            market.addresses[step.label]
            for market in self.markets
            for step in market.steps
            if isinstance(step, Deploy) and step.artifact == "pool" and step.arguments[0] == market.addresses["coin"]
        ]
        return [self.reader.numbers[pool] for pool in pools if pool in self.reader.numbers]

    @cached_property
    def reserves(self) -> Rows:
        """The reserves of pools of coins and dollars after each change, unless they were empty."""
        syncs = self.run.get_trades("Sync")
        return syncs.keep(syncs.peek["a"] > 0)

    @cached_property
    def ticks(self) -> tuple[Array, Array]:
        """Heights and prices, after each change of a pool or, if there are no pools, after each oracle report.

        Raises Missing if there are no prices.
        """
        reports = self.reserves.peek if self.pools else self.run.get_events("Reported").peek
        if not len(reports["block"]):
            raise Missing("there is no price: no coins have been traded for dollars, and no oracle has reported one")
        if self.pools:
            return reports["block"], reports["b"] / reports["a"]
        latest = dict[int, float]()
        prices = list[float]()  # latest price per reporter, and their median
        for who, price in zip(reports["who"].tolist(), reports["a"].tolist(), strict=True):
            latest[who] = price / WAD
            prices.append(median(latest.values()))
        return reports["block"], np.array(prices)

    def get_prices(self, heights: Array) -> Array:
        """Return the price of a coin in dollars after each of the blocks. Uses the first price for earlier blocks."""
        blocks, prices = self.ticks
        indices = find_latest(blocks, heights)
        if self.used is not None:
            self.used.append(blocks[indices])
        return prices[indices]
