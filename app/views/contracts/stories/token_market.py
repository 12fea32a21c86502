"""The token market: each asset's price since its listing, and the rug pull."""

from typing import Final

from app.base.models import NamedValue
from app.views.contracts.reader import NOBODY, WRAPPED, Chart, ContractReader, Story, build_series, find_range
from chain.economy.applications.token_market import LISTINGS, RUG

OPENING = f"The founder issues five tokens, wraps coins as a sixth ({WRAPPED}), and opens a pool for each."
CAVEAT: Final = "The chain can't know whether a token is backed by anything, whatever its name."


def build_story(reader: ContractReader) -> Story:
    fields = []
    lines = []
    changes = {}
    for listing in LISTINGS:
        events = reader.list_events(listing.pool, "Sync")
        prices = [(event.time_us, event.values["reserve1"] / event.values["reserve0"]) for event in events]
        if not prices:
            return Story(OPENING)
        symbol = WRAPPED if listing.label == "coin" else listing.label.upper()
        first = prices[0][1]
        last = prices[-1][1]
        changes[symbol] = 100 * (last / first - 1)
        fields.append(NamedValue(listing.label, symbol, f"{last:.4g} USD", note=f"{changes[symbol]:+.1f} %"))
        lines.append(build_series(symbol, [(time_us, 100 * price / first) for time_us, price in prices]))
    chart = Chart("Prices, from 100", tuple(lines), y_range=find_range(lines), is_area=False)
    return Story(_build_headline(reader, changes), tuple(fields), (chart,))


def _build_headline(reader: ContractReader, changes: dict[str, float]) -> str:
    created = [event for event in reader.list_events(RUG.label, "Transfer") if event.values["sender"] == NOBODY]
    if created[-1].time_us > created[0].time_us:
        symbol = RUG.label.upper()
        return (
            f"The founder has minted more {symbol}. Its price has changed by {changes[symbol]:+.0f} % since it was "
            "listed."
        )
    if not any(changes.values()):
        return "All pools are open; no price has moved yet."
    best = max(changes, key=changes.__getitem__)
    return f"{best} has performed best since it was listed."
