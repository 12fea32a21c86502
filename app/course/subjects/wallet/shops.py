"""Tokens, and whether the shops that buy them back could pay."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta, Struct

from app.course.measurements.money import measure_coins
from app.course.measurements.scams import measure_extra_functions, measure_tokens
from app.course.measurements.views import measure_read
from app.course.subjects.planning import find_entry, list_entries
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet.account import build_drag
from app.figures.model import COMMIT, Pick, State
from app.figures.wallet import AMOUNT, Bar, Row, WalletFigure

MAX_SHOPS: Final = 4
UNLISTED: Final = ("unpause", "renounceOwnership")
"""Functions that only undo or give up a power."""


class Shop(Struct, frozen=True, forbid_unknown_fields=True):
    """A `token_shop`, which trades a token for coins, one for one."""

    token: str
    """Its symbol."""
    name: str
    """The shop's contract, as in actions."""
    choice: str = ""
    """The key of the choice that picking it makes."""


class Stock(NamedTuple):
    """What the contracts of a token and its shop answer."""

    outside: float
    """The tokens that anyone but the shop holds."""
    own: float
    """Those of them that the founder holds."""
    coins: float
    functions: str


class Subject(BaseSubject, frozen=True):
    """For each token, the functions that its author has added, the tokens that people hold, and its shop's coins."""

    shops: Annotated[tuple[Shop, ...], Meta(min_length=1, max_length=MAX_SHOPS)]
    """Each has a `token`, a `name` and a `choice`. They stand in the order of their symbols."""
    input: str
    """The input that picking a token fills or, with a `founder`, the number of tokens that are sold."""
    founder: str = ""
    """The account that the learner plays. Its tokens get a bar of their own, and are sold to the first shop."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.input

    def build(self, moment: Moment) -> WalletFigure:
        return self._sell(moment, self.shops[0]) if self.founder else self._compare(moment)

    def _read(self, moment: Moment, shop: Shop) -> Stock:
        probe = moment.probe

        def read() -> Stock:
            unit = 10 ** int(measure_read(probe, shop.token, "decimals"))
            supply = float(measure_read(probe, shop.token, "totalSupply")) / unit
            functions = measure_extra_functions(probe, shop.token).split(", ")
            return Stock(
                outside=supply - measure_tokens(probe, shop.token, shop.name),
                own=measure_tokens(probe, shop.token, self.founder) if self.founder else 0,
                coins=measure_coins(probe, shop.name),
                functions=", ".join(name for name in functions if name not in UNLISTED),
            )

        return moment.remember((shop, probe.head.hash), read)

    def _compare(self, moment: Moment) -> WalletFigure:
        chosen = find_entry(moment, moment.get_input(self.input))
        stocks = {shop: self._read(moment, shop) for shop in sorted(self.shops, key=lambda shop: shop.token)}
        full = max(1, *(max(stock.outside, stock.coins) for stock in stocks.values()))
        rows: list[Row] = []
        picks: list[Pick] = []
        for shop, stock in stocks.items():
            bars = (
                Bar(f"{shop.token} held", "Tokens held", "plain", stock.outside / full, f"{stock.outside:g}"),
                Bar(f"{shop.token} coins", "Shop's coins", "holds", stock.coins / full, f"{stock.coins:g}"),
            )
            is_chosen = shop.choice == chosen
            note = f"Code: {stock.functions}"
            state: State = "yours" if is_chosen else "plain"
            rows.append(Row(shop.token, "", state, shop.token, is_named=False, note=note, bars=bars))
            label = ". ".join((shop.token, note, *(f"{bar.label}: {bar.amount}" for bar in bars)))
            picks.append(Pick(id=shop.token, label=label, sets={self.input: shop.choice}, is_on=is_chosen))
        return WalletFigure(
            sentence="“Code” lists a token's extra functions. “Tokens held” counts all outside its shop.",
            controls=tuple(picks),
            focus=COMMIT if chosen else picks[0].id,
            rows=tuple(rows),
        )

    def _sell(self, moment: Moment, shop: Shop) -> WalletFigure:
        field = moment.get_input(self.input)
        entry = find_entry(moment, field) or list_entries(field)[0]
        stock = self._read(moment, shop)
        asked = float(field.read(entry)) if moment.is_open and moment.shows_outcome else 0
        sold = asked if asked <= min(stock.coins, stock.own) else 0
        bought = stock.outside - stock.own
        left = stock.coins - sold
        full = moment.remember((shop, "full"), lambda: max(1, stock.own, bought, stock.coins))
        bars = (
            Bar("own", "Your tokens", "yours", (stock.own - sold) / full, f"{stock.own - sold:g}"),
            Bar("bought", "Buyers' tokens", "plain", bought / full, f"{bought:g}"),
            Bar("coins", "Shop's coins", "holds" if left >= bought else "broken", left / full, f"{left:g}"),
        )
        sentence = f"The buyers hold {bought:g} {shop.token}, and the shop has {left:g} coins left to pay for them."
        if asked > sold:
            sentence = f"The shop would refuse this sale: it can buy at most {min(stock.coins, stock.own):g}."
        note = "One coin for each token"
        return WalletFigure(
            sentence=sentence,
            controls=(build_drag(field, entry),),
            focus=AMOUNT,
            rows=(Row(shop.token, "", "plain", shop.token, is_named=False, note=note, bars=bars),),
        )
