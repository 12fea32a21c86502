"""Token ratings, the efficient frontier, its test and an account's holdings, as tables and text."""

from typing import Any

from app.base.formatting import format_value
from app.base.models import Cell, Column, Explanation, Table
from app.views.analytics.verdict import TONES
from chain.analytics.allocation import Allocation, Backtest, Mix
from chain.analytics.tokens import TokenRating, TokenReason

TOO_EARLY = "There isn't enough price history yet. This needs several minutes of trading, as in token-market."
TOO_FEW_TRADES = "too few trades"


def build_token_table(ratings: list[TokenRating]) -> Table[TokenRating]:
    """Return the tokens with their grades, sentiment and weakest parts."""

    def build_row(rating: TokenRating) -> tuple[Cell | str, ...]:
        weakest = next((reason.sentence for reason in rating.reasons if reason.name == rating.weakest), "")
        price = "" if rating.price is None else format_value(rating.price)
        grade = Cell(f"{rating.letter} {rating.points:3}", TONES[rating.letter])
        sentiment = rating.sentiment.word or Cell(TOO_FEW_TRADES, "muted")
        return rating.symbol, grade, price, sentiment, weakest

    def explain(rating: TokenRating) -> Explanation:
        numbers = tuple((reason.name, _describe_points(reason)) for reason in rating.reasons)
        text = " ".join(reason.sentence for reason in rating.reasons)
        if sum(reason.points for reason in rating.reasons) >= rating.points + 1:
            text += f" The rating is limited by the score for “{rating.weakest}”."
        numbers += (("sentiment", rating.sentiment.word or TOO_FEW_TRADES),)
        text += f" {rating.sentiment.sentence} Sentiment doesn't count towards the rating."
        return Explanation(f"{rating.symbol}: {rating.letter}, {rating.points} of 100", numbers=numbers, text=text)

    columns = (
        Column("token", 6),
        Column("grade", 5, kind="sentence"),
        Column("price $", 9, "right", kind="quantity"),
        Column("sentiment", len(TOO_FEW_TRADES)),
        Column("weakest part", 20, is_flexible=True, kind="sentence"),
    )
    empty = "This run has no tokens. Try the token-market scenario."
    return Table(
        title="Tokens",
        columns=columns,
        items=ratings,
        build_row=build_row,
        empty=empty,
        explain=explain,
        identify=lambda rating: rating.address,
    )


def _describe_points(reason: TokenReason) -> str:
    return f"{reason.points:.0f} of {reason.most:.0f}" if reason.most else "left out"


def describe_weights(mix: Mix) -> str:
    """Return the weights of at least half a percent, largest first: ``GOLD 60, cash 40``."""
    weights = sorted(mix.weights.items(), key=lambda weight: -weight[1])
    return ", ".join(f"{name} {percent:.0f}" for name, percent in weights if percent > 0.5)


def build_frontier_table(allocation: Allocation | None) -> Table[Mix]:
    """Return the portfolios of the frontier, the least risky first."""

    def build_row(mix: Mix) -> tuple[str, ...]:
        return f"{mix.volatility:.2f}", f"{mix.mean:+.3f}", describe_weights(mix)

    def explain(mix: Mix) -> Explanation:
        text = "No other mix achieved this mean return with less risk (the standard deviation of returns)."
        return Explanation(
            "An efficient portfolio", numbers=_list_weights(mix), text=(f"{text} Return and risk are in % per minute.")
        )

    columns = (
        Column("risk", 5, "right", kind="quantity"),
        Column("return", 6, "right", kind="quantity"),
        Column("mix in %", 16, is_flexible=True, kind="sentence"),
    )
    return Table(
        "Frontier", columns, allocation.frontier if allocation else [], build_row, empty=TOO_EARLY, explain=explain
    )


def build_backtest_table(allocation: Allocation | None) -> Table[Backtest]:
    """Return what portfolios from the first half of the data promised, and what they brought in the second."""

    def build_row(backtest: Backtest) -> tuple[Cell | str, ...]:
        result = Cell(f"{backtest.result:+.1f} %", "bad" if backtest.result < 0 else "text")
        return backtest.name.replace("_", " "), f"{backtest.expected:+.1f} %", result

    def explain(backtest: Backtest) -> Explanation:
        text = (
            "The mix was chosen using the first half of the data and held for the second half, without fees. Its risk "
            f"went from {backtest.chosen.volatility:.2f} to {backtest.later_volatility:.2f} % per minute."
        )
        return Explanation(backtest.name.replace("_", " "), numbers=_list_weights(backtest.chosen), text=text)

    columns = (
        Column("portfolio", 16, is_flexible=True),
        Column("expected", 8, "right", kind="quantity"),
        Column("got", 8, "right", kind="quantity"),
    )
    backtests = allocation.backtests if allocation else []
    return Table("Test on later data", columns, backtests, build_row, empty=TOO_EARLY, explain=explain)


def _list_weights(mix: Mix) -> tuple[tuple[str, str], ...]:
    return tuple((name, f"{percent:.1f} %") for name, percent in mix.weights.items())


def describe_portfolio(portfolio: dict[str, Any]) -> str:
    """Return the holdings as a table, followed by a line for each other group of numbers."""
    holdings = portfolio["holdings"]
    headings = [heading.upper() for heading in holdings[0]]
    body = [[format_value(value) for value in holding.values()] for holding in holdings]
    width = max(len(holding["name"]) for holding in holdings) + 2
    lines = []
    for name, *cells in (headings, *body):
        line = name.ljust(width) + " ".join(f"{cell:<9}" for cell in cells)
        lines.append(line.rstrip())
    groups = {"risk per minute": portfolio["risk"], "value if half coins, half dollars": portfolio["rebalancing"]}
    groups |= {f"{name} in %": weights for name, weights in portfolio["weights"].items()}
    for name, numbers in groups.items():
        values = ", ".join(f"{key} {format_value(value)}" for key, value in numbers.items())
        lines += [f"{name}: {values}".replace("_", " ")] if values else []
    return "\n".join(lines)
