"""Flash arbitrage between two pools: the price gap, and a figure of the latest loop."""

from typing import Final, NamedTuple

from app.base.formatting import format_count, plural
from app.base.models import NamedValue
from app.figures.flows import Flow, FlowsFigure, Holder, Slot, route_flows
from app.views.contracts.reader import WRAPPED, Chart, ContractReader, Story, build_series, find_range
from chain.economy.applications.flash_arbitrage import PENNILESS, POOLS
from chain.theory.amm import compute_arbitrage_bounds
from chain.units import COIN, format_amount

LATEST: Final = 5
REMARK: Final = "The loan is repaid after the sale. If step 3 didn't cover the cost of step 4, everything would revert."
NAMES: Final = tuple(label.replace("_", " ") for label in POOLS)


class ArbitrageTrade(NamedTuple):
    """Coins borrowed from one pool and sold in the other, in one transaction."""

    time_us: int
    source: str
    target: str
    coins: int
    got: int
    owed: int
    gain: int
    """Profit, in the dollar token's smallest unit."""


def build_story(reader: ContractReader) -> Story:
    synced = [reader.list_events(label, "Sync") for label in POOLS]
    if not all(synced):
        return Story(
            "The founder gives two pools the same liquidity; a trader with no capital deploys an arbitrage bot."
        )
    prices = [
        [(event.time_us, event.values["reserve1"] / event.values["reserve0"]) for event in events] for events in synced
    ]
    east, west = (points[-1][1] for points in prices)
    _, two_fees = compute_arbitrage_bounds(compute_arbitrage_bounds(1.0)[1])
    is_apart = max(east / west, west / east) > two_fees
    owned = reader.read("dollar", "balanceOf", reader.get_address(PENNILESS)) / COIN
    loops = _list_loops(reader)
    gain = reader.sum_up("loop", "Gained")
    price_fields = [
        NamedValue(label, name, f"{price:.4f} USD", note=f"for 1 {WRAPPED}")
        for label, name, price in zip(POOLS, NAMES, (east, west), strict=True)
    ]
    loop_fields = [
        NamedValue(
            f"loop-{index}",
            f"from {loop.source}",
            f"{format_amount(loop.coins, 2)} {WRAPPED}",
            note=f"+{format_amount(loop.gain, 3)} USD",
        )
        for index, loop in enumerate(loops[: -LATEST - 1 : -1])
    ]
    fields = (
        *price_fields,
        NamedValue(
            "gap",
            "apart",
            f"{100 * abs(east / west - 1):.2f} %",
            "warning" if is_apart else "good",
            note="a loop pays" if is_apart else "less than the fees",
        ),
        NamedValue("loops", "loops", format_count(len(loops)), "strong"),
        NamedValue("gain", "gained", f"{gain / COIN:.2f} USD", "good", note="for gas only"),
        NamedValue("own", "trader has", f"{owned:.2f} USD", "muted", note="nothing at first"),
        NamedValue(
            "undone", "reverted", plural(len(reader.list_failures("loop")), "loop"), "muted", note="cost gas only"
        ),
        *loop_fields,
    )
    lines = tuple(build_series(name.split()[0], points) for name, points in zip(NAMES, prices, strict=True))
    gained = build_series("gain", reader.add_up(reader.list_amounts("loop", Gained=1), gain))
    charts = (
        Chart(f"Price of {WRAPPED}", lines, "USD", y_range=find_range(lines), is_area=False),
        Chart("Gained without capital", (gained,), "USD"),
    )
    is_last = bool(loops) and loops[-1].time_us == max(events[-1].time_us for events in synced)
    headline = _build_headline(reader, loops[-1] if is_last else None, is_apart)
    return Story(headline, fields, charts, figures=(_build_figure(loops[-1]),) if loops else ())


def _list_loops(reader: ContractReader) -> list[ArbitrageTrade]:
    """Return the loops. The transaction of each one contains a swap in both pools."""
    swaps: dict[bytes, dict[str, dict[str, int]]] = {}
    for label, name in zip(POOLS, NAMES, strict=True):
        for event in reader.list_events(label, "Swap"):
            swaps.setdefault(event.interaction.signed.id, {})[name] = event.values
    loops = []
    for gained in reader.list_events("loop", "Gained"):
        pair = swaps[gained.interaction.signed.id]
        source, target = sorted(pair, key=lambda name: -pair[name]["amount0Out"])
        bought = pair[source]
        sold = pair[target]
        amounts = bought["amount0Out"], sold["amount1Out"], bought["amount1In"], gained.values["amount"]
        loops.append(ArbitrageTrade(gained.time_us, source, target, *amounts))
    return loops


def _build_headline(reader: ContractReader, loop: ArbitrageTrade | None, is_apart: bool) -> str:
    if not any(reader.list_events(label, "Swap") for label in POOLS):
        return f"The pools have equal reserves, so {WRAPPED} costs the same in both and arbitrage yields no profit."
    if loop is not None:
        return (
            f"A trader with no capital took {format_amount(loop.coins, 2)} {WRAPPED} from the {loop.source}, "
            f"sold it in the {loop.target}, repaid the loan and kept {format_amount(loop.gain, 3)} USD, "
            "all in one transaction."
        )
    if is_apart:
        return "The pools' prices now differ by more than the two fees, so arbitrage is profitable."
    return "The prices are nearly the same: the two fees would exceed any gain from arbitrage."


def _build_figure(loop: ArbitrageTrade) -> FlowsFigure:
    """Return the flow of coins and dollars in a loop, numbered in its order."""
    holders = (
        Holder("source", loop.source, "plain", Slot(0), note=f"cheap {WRAPPED}"),
        Holder("loop", "the loop", "yours", Slot(1), note=f"+{format_amount(loop.gain, 2)} USD"),
        Holder("target", loop.target, "plain", Slot(2), note=f"dear {WRAPPED}"),
    )
    payments = (
        ("source", "loop", loop.coins, WRAPPED),
        ("loop", "target", loop.coins, WRAPPED),
        ("target", "loop", loop.got, "USD"),
        ("loop", "source", loop.owed, "USD"),
    )
    flows = (
        Flow(str(number), f"{number}: {format_amount(amount, 2)} {unit}", "holds", source, target)
        for number, (source, target, amount, unit) in enumerate(payments, 1)
    )
    return FlowsFigure(sentence=REMARK, holders=holders, flows=route_flows(flows, holders))
