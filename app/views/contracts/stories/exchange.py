"""The exchange pool: its price against the market, slippage per trade, and the liquidity provider's return."""

from typing import Final, NamedTuple

from app.base.formatting import format_count
from app.base.models import NamedValue, Tone
from app.views.contracts.reader import NOBODY, WRAPPED, Chart, ContractReader, Story, build_series, find_range, thin
from chain.economy.applications.exchange import ARBITRAGEUR, Exchange
from chain.economy.applications.money import FOUNDER
from chain.theory.amm import compute_arbitrage_bounds, compute_impermanent_loss, compute_slippage
from chain.units import COIN, MINUTE, SECOND, format_amount

CAVEAT: Final = "The pool knows only its reserves, not what WCR or USD is worth elsewhere."
SHOWN_S: Final = 20 * MINUTE // SECOND
"""Time span of the price chart. Over hours, the arbitrage bounds would be too narrow to see."""
STEP_S: Final = 10
LATEST: Final = 6
DEAR: Final = 0.03
"""Slippage from which a trade is marked as bad."""
STRATEGIES: Final = {"market maker": "market making", "momentum trader": "momentum"}
"""Labels, by the role of those who follow them."""


class Trade(NamedTuple):
    """A swap with its slippage."""

    time_us: int
    trader: bytes
    source: str
    target: str
    given: int
    taken: int
    slippage: float
    """Relative loss against the price before the trade, fee included."""

    def describe(self, decimals: int, way: str) -> str:
        amounts = format_amount(self.given, decimals), format_amount(self.taken, decimals)
        return f"{amounts[0]} {self.source} {way} {amounts[1]} {self.target}"


class PoolSnapshot(NamedTuple):
    """The pool after a change."""

    time_us: int
    x: int
    y: int
    shares: int

    @property
    def price(self) -> float:
        """Dollars per coin."""
        return self.y / self.x


def build_story(reader: ContractReader) -> Story:
    moments, trades = _replay_pool(reader)
    if not moments:
        return Story("The founder deploys two tokens, a pool and a router, and adds the first liquidity.")
    outside = _get_outside(reader, reader.time_s)
    first = moments[0]
    last = moments[-1]
    low, high = compute_arbitrage_bounds(outside)
    is_inside = low <= last.price <= high
    compared = _compare_with_holding(reader, moments)
    _, gain, loss = compared[-1]
    strategies = _compute_strategy_gains(reader, trades, last.price)
    fields = (
        *(NamedValue(role, STRATEGIES[role], _format_dollars(won), note="versus holding") for role, won in strategies),
        NamedValue(
            "price",
            "price here",
            f"{last.price:.4f} USD",
            "good" if is_inside else "warning",
            note="inside the bounds" if is_inside else f"{100 * (last.price / outside - 1):+.2f} %",
        ),
        NamedValue("outside", "outside", f"{outside:.4f} USD", note=f"{low:.3f} to {high:.3f}"),
        NamedValue("reserves", "in the pool", f"{format_amount(last.x, 1)} {WRAPPED} · {format_amount(last.y, 1)} USD"),
        *_build_volume_fields(trades),
        *_build_provider_fields(first, last, gain, loss),
        NamedValue("gain", "arbitrageur", _format_dollars(_compute_arbitrage_gain(reader, trades)), note="gain"),
        NamedValue("trades", "trades", format_count(len(trades)), "strong", note="slippage"),
        *_build_trade_fields(reader, trades),
    )
    lines = (
        build_series("with fees", [(time_us, 100 * gain) for time_us, gain, _ in compared]),
        build_series("without", [(time_us, 100 * loss) for time_us, _, loss in compared]),
    )
    charts = _build_price_chart(reader, moments), Chart("First provider versus holding", lines, "%", is_area=False)
    return Story(_describe_lead(strategies) or _build_headline(reader, trades), fields, charts)


def _get_outside(reader: ContractReader, time_s: int) -> float:
    """Return the market price in dollars per coin."""
    assert isinstance(reader.application, Exchange)
    return reader.application.course.compute_price(time_s) / COIN


def _build_volume_fields(trades: list[Trade]) -> list[NamedValue]:
    """Return the amounts traded and the fees paid on them, in both tokens."""
    volume = {unit: sum(trade.given for trade in trades if trade.source == unit) for unit in (WRAPPED, "USD")}
    traded = " · ".join(f"{format_amount(amount, 1)} {unit}" for unit, amount in volume.items())
    fees = " · ".join(f"{format_amount(amount * 3 // 1000, 2)} {unit}" for unit, amount in volume.items())
    return [NamedValue("volume", "volume", traded), NamedValue("fees", "fees", fees)]


def _build_provider_fields(first: PoolSnapshot, last: PoolSnapshot, gain: float, loss: float) -> list[NamedValue]:
    """Return how the first liquidity provider has done, compared with holding the tokens."""
    held = (first.x * last.price + first.y) / COIN
    earned = gain - loss
    loss_tone: Tone = "bad" if loss < -0.001 else "text"
    total_tone: Tone = "good" if gain > -0.00001 else "bad"
    price_change = f"price × {last.price / first.price:.3f}"
    return [
        NamedValue("held", "1st provider", f"{held:.2f} USD", "muted", note="if held"),
        NamedValue("loss", "imperm. loss", _format_part(loss), loss_tone, note=price_change),
        NamedValue("earned", "fees earned", _format_part(earned), "good", note=_format_dollars(earned * held)),
        NamedValue("sum", "total", _format_part(gain), total_tone, note=_format_dollars(gain * held)),
    ]


def _build_trade_fields(reader: ContractReader, trades: list[Trade]) -> list[NamedValue]:
    """Return the latest trades with their slippage, newest first."""
    fields = []
    for index, trade in enumerate(reversed(trades[-LATEST:])):
        trader = reader.name(trade.trader)
        slippage = f"{100 * trade.slippage:.2f} %"
        fields.append(NamedValue(f"trade-{index}", trader, trade.describe(1, "→"), _judge(trade), note=slippage))
    return fields


def _replay_pool(reader: ContractReader) -> tuple[list[PoolSnapshot], list[Trade]]:
    """Replay the pool's events. Shares come from mint and burn transfers, reserves from Sync events."""
    moments = list[PoolSnapshot]()
    trades = list[Trade]()
    shares = 0
    for event in reader.list_events("pool"):
        values = event.values
        if event.name == "Transfer":
            shares += values["amount"] * ((values["sender"] == NOBODY) - (values["receiver"] == NOBODY and shares > 0))
        elif event.name == "Sync":
            moments.append(PoolSnapshot(event.time_us, values["reserve0"], values["reserve1"], shares))
        elif event.name == "Swap":  # the latest Sync already includes this swap
            _, x, y, _ = moments[-2]
            if values["amount0In"]:
                source = WRAPPED
                target = "USD"
                given = values["amount0In"]
                taken = values["amount1Out"]
                before = (x, y)
            else:
                source = "USD"
                target = WRAPPED
                given = values["amount1In"]
                taken = values["amount0Out"]
                before = (y, x)
            slippage = compute_slippage(given, *before)
            trader = values["to"]
            trades.append(Trade(event.time_us, trader, source, target, given, taken, slippage))
    return moments, trades


def _build_headline(reader: ContractReader, trades: list[Trade]) -> str:
    if not trades:
        return f"The pool is open: it holds dollars (USD) and coins wrapped as a token ({WRAPPED})."
    last = trades[-1]
    if last.trader == reader.get_address(ARBITRAGEUR):
        return (
            f"The arbitrageur swapped {last.describe(2, 'for')} to profit from the price gap between the pool and the "
            "market."
        )
    worse = f"{100 * last.slippage:.2f} % worse than the previous price"
    what = f"{reader.name(last.trader)} swapped {last.describe(2, 'for')}, {worse}"
    if last.slippage >= DEAR:
        return f"{what}. That trade was too large for this pool, so the next trader will profit."
    return f"{what}."


def _judge(trade: Trade) -> Tone:
    if trade.slippage >= DEAR:
        return "bad"
    return "warning" if trade.slippage >= DEAR / 3 else "text"


def _format_part(part: float) -> str:
    return f"{round(100 * part, 3) + 0:+.3f} %"  # + 0 avoids negative zero


def _format_dollars(dollars: float) -> str:
    return f"{round(dollars, 2) + 0:+.2f} USD"


def _compute_arbitrage_gain(reader: ContractReader, trades: list[Trade]) -> float:
    """Return the arbitrageur's gain in dollars, valuing each trade at the market price of its time."""
    arbitrageur = reader.get_address(ARBITRAGEUR)
    gain = 0.0
    for trade in trades:
        if trade.trader == arbitrageur:
            price = _get_outside(reader, trade.time_us // SECOND)
            is_coins = trade.source == WRAPPED
            gain += (trade.taken - trade.given * price if is_coins else trade.taken * price - trade.given) / COIN
    return gain


def _compute_strategy_gains(reader: ContractReader, trades: list[Trade], price: float) -> list[tuple[str, float]]:
    """Return what each strategy's trades have gained, in dollars at the present price, best first."""
    application = reader.application
    roles = {
        bytes(signer.address): role
        for person, signer in enumerate(application.signers)
        for role in STRATEGIES
        if application.get_person_name(person).startswith(role)
    }
    worth = {WRAPPED: price, "USD": 1.0}
    gains = dict[str, float]()
    for trade in trades:
        if role := roles.get(trade.trader):
            gain = trade.taken * worth[trade.target] - trade.given * worth[trade.source]
            gains[role] = gains.get(role, 0) + gain / COIN
    return sorted(gains.items(), key=lambda entry: -entry[1])


def _describe_lead(strategies: list[tuple[str, float]]) -> str:
    """Return which strategy is ahead; empty until both have traded."""
    if len(strategies) < 2:
        return ""
    (first, gain), (second, _) = strategies
    result = "and have made a profit" if gain > 0 else "but both have made a loss"
    return f"At the pool's price, the {first}s are ahead of the {second}s, {result}."


def _compare_with_holding(reader: ContractReader, moments: list[PoolSnapshot]) -> list[tuple[int, float, float]]:
    """Compare the founder's shares with holding the deposit: (time, return with fees, return without), as fractions.

    Both use the pool's price. Without fees, the loss depends only on the price ratio r: 2 √r / (1 + r) − 1.
    """
    owned = reader.read("pool", "balanceOf", reader.get_address(FOUNDER))
    first = moments[0]
    return [
        (
            moment.time_us,
            2 * moment.y * owned / moment.shares / (first.x * moment.price + first.y) - 1,
            compute_impermanent_loss(moment.price / first.price),
        )
        for moment in thin(moments)
    ]


def _build_price_chart(reader: ContractReader, moments: list[PoolSnapshot]) -> Chart:
    """Plot the pool's price, the market price, and the range in which arbitrage doesn't pay."""
    start_s = max(moments[0].time_us // SECOND, reader.time_s - SHOWN_S)
    here = [(moment.time_us, moment.price) for moment in moments if moment.time_us >= start_s * SECOND]
    times = range(reader.time_s, start_s - 1, -STEP_S)[::-1]
    outside = [(time_s * SECOND, _get_outside(reader, time_s)) for time_s in times]
    low, high = ([(time_us, compute_arbitrage_bounds(price)[side]) for time_us, price in outside] for side in (0, 1))
    lines = (
        build_series("pool", here or [(reader.time_us, moments[-1].price)]),
        build_series("outside", outside),
        build_series("bounds", low),
        build_series("", high),
    )
    return Chart(f"Price of {WRAPPED}", lines, "USD", y_range=find_range(lines), is_area=False)
