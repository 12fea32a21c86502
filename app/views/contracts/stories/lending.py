"""The lending market: utilization, interest rates, the health of each debt, and liquidations."""

from typing import Final

from app.base.formatting import join_names
from app.base.glyphs import get_bar
from app.base.models import Line, NamedValue, Series
from app.views.contracts import collateral
from app.views.contracts.reader import WRAPPED, Chart, ContractReader, Story
from chain.economy.applications.lending import BASE, CAREFUL, JUMP, KINK, SLOPE, THRESHOLD, LendingMarket
from chain.theory.lending import WAD, compute_jump_rate, compute_supply_rate
from chain.units import format_amount

OPENING: Final = "The founder deploys two tokens, an oracle, an interest rate model and the market."
CAVEAT: Final = "The chain can't know the true price: it trusts the oracle's reporters."
BAR_CELLS: Final = 10
BARS_HEADING: Final[Line] = (
    ("How well the collateral covers each debt. Loans left of the line are at risk.", "strong"),
)
HEALTH: Final = collateral.Rule(
    threshold=THRESHOLD,
    least=WAD,
    careful=CAREFUL,
    top=2.5,
    write=lambda percent: f"{percent / 100:.2f}",
    asset=WRAPPED,
    owed="USD",
)
RESERVE: Final = WAD // 10
"""Share of the interest that goes to the reserves."""
SENTENCES: Final = {
    "Supplied": "{supplier} supplied {amount:1} USD to earn interest.",
    "Withdrawn": "{supplier} withdrew {amount:1} USD.",
    "CollateralAdded": "{borrower} deposited {amount:1} {asset} as collateral.",
    "CollateralTaken": "{borrower} withdrew {amount:1} {asset} of collateral.",
    "Borrowed": "{borrower} borrowed {amount:1} USD against their {asset}.",
    "Repaid": "{borrower} repaid {amount:1} USD.",
    "Liquidated": "{borrower} had too little collateral: the {liquidator} repaid {repaid:2} USD of the debt "
    "and took {seized:1} {asset}, worth 8 % more.",
}


def build_story(reader: ContractReader) -> Story:
    market = reader.application
    assert isinstance(market, LendingMarket)

    def read_of(what: str, person: int) -> int:
        return int(reader.read("lending", f"{what}_of", reader.get_address(person)))

    price = collateral.find_price(reader)
    used = reader.read("lending", "utilization")
    debts = [
        (borrower, read_of("collateral", borrower), read_of("debt", borrower)) for borrower in market.get_borrowers()
    ]
    borrowers, drawing = collateral.build_debts(reader, key="borrower", debts=debts, price=price, rule=HEALTH)
    borrow, supply = (100 * reader.read("lending", f"{side}_rate_per_year") / WAD for side in ("borrow", "supply"))
    suppliers = [
        NamedValue(
            f"supplier-{supplier}",
            market.get_person_name(supplier),
            _format_dollars(read_of("supplied", supplier)),
            note="supplied",
        )
        for supplier in market.get_suppliers()
    ]
    fields = (
        collateral.build_price_field(reader, market.reporters, price, HEALTH),
        NamedValue(
            "used",
            "lent out",
            f"{get_bar(used / WAD, BAR_CELLS)} {100 * used / WAD:.1f} %",
            "warning" if used > KINK else "good",
            note=f"kink {100 * KINK // WAD} %",
        ),
        NamedValue("borrow", "borrow rate", f"{borrow:.2f} % a year"),
        NamedValue("supply", "supply rate", f"{supply:.2f} % a year"),
        NamedValue("cash", "cash", _format_dollars(reader.read("lending", "cash"))),
        NamedValue("lent", "lent", _format_dollars(reader.read("lending", "borrows"))),
        NamedValue(
            "reserves",
            "reserves",
            f"{format_amount(reader.read('lending', 'reserves'), 6)} USD",
            note=f"lost: {_format_dollars(reader.sum_up('lending', 'DebtLost'))}",
        ),
        NamedValue(
            "earned", "interest", f"{format_amount(reader.sum_up('lending', 'InterestAccrued', 'interest'), 6)} USD"
        ),
        collateral.build_falls_field(reader, "lending", "paid", HEALTH),
        *borrowers,
        *suppliers,
        *collateral.build_reporter_fields(reader, market.reporters, price),
    )
    charts = collateral.build_price_chart(reader, market.reporters, "lending", HEALTH), _build_rate_chart(used)
    ill = [field.label for field in borrowers if field.tone == "bad"]
    drawing = (BARS_HEADING, *drawing) if drawing else ()
    return Story(_build_headline(reader, price, ill), fields, charts, drawing, main_fields=("price", "falls"))


def _format_dollars(amount: int) -> str:
    return f"{format_amount(amount, 2)} USD"


def _build_headline(reader: ContractReader, price: int | None, ill: list[str]) -> str:
    last = reader.find_last("lending", names=SENTENCES)
    if price is None:
        return "Too few prices have been reported recently, so borrowing and liquidation are on hold."
    if last is None:
        return "The market is open and waiting for its first deposit."
    if ill and last.name != "Liquidated":
        return (
            f"{join_names(ill)} {'has' if len(ill) == 1 else 'have'} too little collateral, "
            "so anyone can liquidate the debt."
        )
    return reader.fill_template(SENTENCES[last.name], last, asset=WRAPPED)


def _build_rate_chart(used: int) -> Chart:
    """Plot borrow and supply rates by utilization, with a mark at the current one."""

    def compute_rates(utilization: float) -> tuple[float, float]:
        rate = compute_jump_rate(int(utilization), BASE, SLOPE, JUMP, KINK)
        return 100 * rate / WAD, 100 * compute_supply_rate(rate, int(utilization), RESERVE) / WAD

    rates = [(float(percent), compute_rates(percent * WAD // 100)) for percent in range(0, 101, 2)]
    lines = tuple(
        Series(label, tuple((percent, pair[side]) for percent, pair in rates))
        for side, label in enumerate(("borrowers", "suppliers"))
    )
    now = tuple(Series("", ((100 * used / WAD, rate),)) for rate in compute_rates(used))
    return Chart("Interest rate by utilization", lines, "%/year", "% lent out", markers=now, is_area=False)
