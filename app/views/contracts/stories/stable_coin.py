"""The stablecoin: its collateral ratio, each vault against the minimum, and the reported prices."""

from typing import Final

from app.base.models import NamedValue, Tone
from app.views.contracts import collateral
from app.views.contracts.reader import NOBODY, Chart, ContractReader, EmittedEvent, Story, build_series
from chain.economy.applications.stable_coin import KEEPER, MINIMUM_RATIO, SAFE, StableCoin
from chain.theory.lending import WAD
from chain.units import SECOND, format_amount

OPENING: Final = "A stable coin and an oracle with five reporters are being deployed."
CAVEAT: Final = "The chain can't know the true price of CR, or whether STC is worth a dollar."
RATIO: Final = collateral.Rule(
    threshold=WAD, least=MINIMUM_RATIO, careful=SAFE, top=4, write="{} %".format, asset="CR", owed="STC"
)
SENTENCES: Final = {
    "Locked": "{owner} locked {coins:1} CR in a vault.",
    "Freed": "{owner} withdrew {coins:1} CR from the vault.",
    "Minted": "{owner} minted {amount:1} STC, each meant to be worth a dollar.",
    "Repaid": "{payer} repaid {amount:1} STC, which were burned.",
    "Liquidated": "{owner} had too little collateral: the {liquidator} burned {repaid:2} STC of the debt "
    "and took {coins:1} CR, worth 13 % more.",
}
LIE: Final = (
    "{reporter} falsely reports {price} USD for 1 CR. The oracle takes the median, which one liar can't control."
)


def build_story(reader: ContractReader) -> Story:
    coin = reader.application
    assert isinstance(coin, StableCoin)
    price = collateral.find_price(reader)
    people = [(person, reader.get_address(person)) for person in (*coin.get_owners(), KEEPER)]
    debts = [
        (person, reader.read("stable_coin", "vault_of", who)[0], reader.read("stable_coin", "debt_of", who))
        for person, who in people
    ]
    vaults, drawing = collateral.build_debts(reader, key="vault", debts=debts, price=price, rule=RATIO)
    supply, owed = (reader.read("stable_coin", name) for name in ("totalSupply", "debt_total"))
    treasury = reader.read("stable_coin", "balanceOf", reader.get_address(0))
    outside = coin.reporters.course.compute_price(reader.time_s)
    off = "no price" if price is None else f"{100 * (price / outside - 1):+.2f} %"
    count, quorum = (reader.read("oracle", name) for name in ("fresh_count", "quorum"))
    fields = (
        collateral.build_price_field(reader, coin.reporters, price, RATIO),
        NamedValue("peg", "1 STC costs", "unknown", "muted", note="not traded here"),
        NamedValue("supply", "minted", f"{format_amount(supply, 2)} STC", "strong"),
        NamedValue("owed", "owed", f"{format_amount(owed, 4)} STC", note="fee included"),
        NamedValue("treasury", "treasury", f"{format_amount(treasury, 6)} STC", note="fee, 5 % a year"),
        _build_cover_field(reader, supply, price),
        collateral.build_falls_field(reader, "stable_coin", "burnt", RATIO),
        *vaults,
        *collateral.build_reporter_fields(reader, coin.reporters, price),
        NamedValue("off", "off market", off, note=f"{count} fresh, {quorum} needed"),
    )
    changes = [
        (event.time_us, event.values["amount"] * (1 if event.values["sender"] == NOBODY else -1))
        for event in reader.list_events("stable_coin", "Transfer")
        if NOBODY in (event.values["sender"], event.values["receiver"])
    ]
    prices = collateral.build_price_chart(reader, coin.reporters, "stable_coin", RATIO)
    charts = prices, Chart("STC in circulation", (build_series("supply", reader.add_up(changes)),), "STC")
    return Story(_build_headline(reader, coin, price), fields, charts, drawing)


def _build_cover_field(reader: ContractReader, supply: int, price: int | None) -> NamedValue:
    if price is None or not supply:
        return NamedValue("cover", "covered", "–", "muted", note="no price" if price is None else "no STC yet")
    ratio = reader.read("stable_coin", "covered_ratio")
    tone: Tone = "good"
    if ratio < MINIMUM_RATIO:
        tone = "bad" if ratio < WAD else "warning"
    return NamedValue(
        "cover",
        "covered",
        f"{100 * ratio // WAD} % by CR",
        tone,
        note=f"{format_amount(reader.get_coins('stable_coin'), 0)} CR",
    )


def _build_headline(reader: ContractReader, coin: StableCoin, price: int | None) -> str:
    last = reader.find_last("stable_coin", names=SENTENCES)
    if price is None:
        return "There are too few recent reports: minting and liquidation are on hold until the oracle has a price."
    if last is None:
        return "Reporters publish the price of CR; no vaults have been opened yet."
    lie = _find_first_lie(reader, coin)
    if lie is not None and lie.time_us >= last.time_us:
        return reader.fill_template(LIE, lie, price=f"{lie.values['price'] / WAD:.2f}")
    return reader.fill_template(SENTENCES[last.name], last)


def _find_first_lie(reader: ContractReader, coin: StableCoin) -> EmittedEvent | None:
    """Return the first report of at least twice the market price."""
    for report in reader.list_events("oracle", "Reported"):
        if report.values["price"] >= 2 * coin.reporters.course.compute_price(report.time_us // SECOND):
            return report
    return None
