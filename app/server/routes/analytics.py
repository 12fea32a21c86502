"""Prices, metrics, grades and signals of the chain, which are also sent to followers."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Annotated
from weakref import WeakKeyDictionary

from fastapi import Depends, FastAPI, Query
from pydantic import BaseModel, Field

from app.server.host import SessionHost
from app.server.routes.base import Run, build_router
from app.views.analytics.readings import Readings
from app.views.analytics.verdict import build_verdict
from chain.analytics.allocation import Allocation
from chain.analytics.analysis import find_metrics
from chain.analytics.diagnosis import Diagnosis
from chain.analytics.grades import Grade
from chain.analytics.market import Candle, Signal, build_candles
from chain.analytics.portfolio import read_allocation
from chain.analytics.tokens import TokenRating, rate_tokens
from chain.units import SECOND
from chain.wallet.address import encode_address

analytics = build_router("analytics")
_known: WeakKeyDictionary[SessionHost, Readings] = WeakKeyDictionary()


class NowModel(BaseModel):
    """The chain after a block."""

    height: int
    verdict: str = Field(description="The state of the network in one sentence.")
    diagnosis: Diagnosis = Field(description="The likely cause of trouble, learned from what one node saw.")
    metrics: dict[str, float | str] = Field(description="Values, or why there is none.")
    before_reorg: dict[str, float | str] = Field(
        description="Metrics before the latest reorg; empty if there was none."
    )
    grades: list[Grade]
    signals: list[Signal]
    insights: list[str] = Field(description="The largest changes in the grades, and a summary of the signals.")
    contracts: dict[str, str] = Field(description="The market's contracts, such as `pool` and `router`.")


class MarketModel(BaseModel):
    """The tokens of the chain, and the portfolios that they allow."""

    tokens: list[TokenRating]
    allocation: Allocation | None = Field(description="The efficient frontier and its test; null without prices.")


class CurveModel(BaseModel):
    """A grade or metric by height, and the blocks that determine its current value."""

    values: dict[int, float | str]
    blocks: list[int]


async def _read(host: Run) -> Readings:
    """Analyse the chain to its end, in steps that don't block the event loop."""
    readings = _known.get(host)
    if readings is None or readings.analysis.simulation is not host.session.simulation:
        readings = _known[host] = Readings(host.session.simulation)
    enough = readings.rounds + 2  # the second began after this request; a fast run always has more blocks
    while readings.read(0.01) and readings.rounds < enough:
        await asyncio.sleep(0)
    return readings


Read = Annotated[Readings, Depends(_read)]


@analytics.get("")
async def get_now(readings: Read, signals_on: str = "price", node: int | None = None) -> NowModel:
    """Return the current metrics, grades and signals, and a node's diagnosis."""
    analysis = readings.analysis
    signals = readings.read_signals(*find_metrics([signals_on]))
    markets = analysis.open_view().markets
    return NowModel(
        height=max(readings.samples),
        verdict=build_verdict(readings, node).main.sentence,
        diagnosis=readings.diagnose(node),
        metrics={name: readings.now[name] for name in analysis.metrics},
        before_reorg=analysis.before,
        grades=[*readings.grades.values()],
        signals=signals,
        insights=readings.list_insights(signals),
        contracts={label: encode_address(address) for market in markets for label, address in market.addresses.items()},
    )


@analytics.get("/prices")
async def list_prices(
    readings: Read,
    interval_s: Annotated[int, Query(ge=1, le=10**9)] = 60,
    limit: Annotated[int, Query(ge=1, le=10_000)] = 500,
) -> list[Candle]:
    """Return the latest candles, oldest first. The last one is incomplete."""
    return build_candles(readings.analysis.open_view(), interval_s * SECOND)[-limit:]


@analytics.get("/tokens")
async def get_market(readings: Read) -> MarketModel:
    """Return the ratings of all tokens with their sentiment, and the efficient frontier."""
    view = readings.analysis.open_view()
    return MarketModel(tokens=rate_tokens(view), allocation=read_allocation(view))


@analytics.get("/{name}")
async def get_curve(readings: Read, name: str) -> CurveModel:
    """Return a grade or metric by height, and the blocks that determine it."""
    is_grade = any(weight.grade == name for weight in readings.weights.values())
    [name] = [name] if is_grade else find_metrics([name])
    blocks = [] if is_grade else readings.analysis.find_blocks(name)
    values = {height: sample[name] for height, sample in readings.samples.items() if name in sample}
    return CurveModel(values=values, blocks=[block.height for block in blocks])


async def _broadcast_analytics(host: SessionHost) -> None:
    """Send new analytics to all followers."""
    shown: object = None
    while True:
        await asyncio.sleep(1)
        if host.followers and (readings := await _read(host)).samples is not shown:
            shown = readings.samples
            now = await get_now(readings)
            for queue in (follower for follower in host.followers if not follower.full()):
                queue.put_nowait(f'{{"events":[],"missed":0,"analytics":{now.model_dump_json()}}}')


@asynccontextmanager
async def broadcast_while_serving(api: FastAPI) -> AsyncIterator[None]:
    """Send analytics to the followers of an application, as its lifespan."""
    broadcasting = asyncio.create_task(_broadcast_analytics(api.state.host))
    yield
    broadcasting.cancel()
