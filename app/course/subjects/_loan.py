"""A loan in lending.vy, for the figures of its price and its oracle."""

from typing import Any, Final, NamedTuple

from app.course.conditions import format_value
from app.course.probe import Probe
from app.run.actions.language import find_account, find_address
from app.run.contracts.calls import read_function
from app.run.payments.tokens import Token, TokenReader
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Abi
from chain.contracts.library import load_artifact
from chain.errors import InvalidTransaction
from chain.theory.lending import WAD, compute_liquidation_price
from chain.units import Address

ROUND_HALF_UP: Final = 1e-9
"""Without it, a limit of 6.625 would read 6.62, and 6.63 after a second's interest."""


class Position(NamedTuple):
    """A borrower's collateral and debt, in units."""

    collateral: int
    debt: int


class Loan:
    """Reads a borrower's market and its oracle after any block. Raises ChainroomError if they aren't there."""

    def __init__(self, probe: Probe, market: str, borrower: str) -> None:
        self._world = probe.world
        self.borrower = find_address(probe.world, borrower)
        self.market, self.abi = find_account(probe.world, market)
        self.oracle: Address = self._ask_market(probe.head, "oracle")
        self.oracle_abi = load_artifact("oracle").abi
        self._threshold: int = self._ask_market(probe.head, "threshold")
        reader = TokenReader(*probe.world.ledger.open_next(probe.head.hash, probe.head.block.header.time_us + 1))
        self.lent: Token = reader.read_token(self._ask_market(probe.head, "token"))
        self.pledged: Token = reader.read_token(self._ask_market(probe.head, "collateral_token"))

    @property
    def threshold(self) -> float:
        """The share of the collateral's value above which a debt can be liquidated."""
        return self._threshold / WAD

    def read_position(self, head: BlockRecord) -> Position:
        """Return the borrower's position after a block."""
        return Position(*(self._ask_market(head, name, self.borrower) for name in ("collateral_of", "debt_of")))

    def read_price(self, head: BlockRecord) -> float | None:
        """Return the oracle's price after a block; None if it has too few reports."""
        try:
            return self.to_price(self._ask(head, self.oracle, self.oracle_abi, "price"))
        except InvalidTransaction:
            return None

    def read_report(self, head: BlockRecord, reporter: Address) -> float:
        """Return a reporter's latest price after a block; 0 if there is none."""
        price, _ = self._ask(head, self.oracle, self.oracle_abi, "report_of", reporter)
        return self.to_price(price)

    def is_liquidated_in(self, block: BlockRecord) -> bool:
        """Return whether a block has a liquidation of the borrower."""
        logs = (log for receipt in self._world.ledger.receipts(block.hash) for log in receipt.logs)
        events = filter(None, (self.abi.decode_log(log) for log in logs if log.address == self.market))
        return any(event.name == "Liquidated" and fields["borrower"] == self.borrower for event, fields in events)

    def compute_limit(self, position: Position) -> float:
        """Return the price below which a position can be liquidated; 0 without collateral."""
        if not position.collateral:
            return 0
        return self.to_price(compute_liquidation_price(position.collateral, self._threshold, position.debt))

    def to_price(self, reported: int) -> float:
        """Return a price in the oracle's format as that of a whole token."""
        return float(reported * 10**self.pledged.decimal_count / (WAD * 10**self.lent.decimal_count))

    def format_price(self, price: float) -> str:
        """Return a price with its unit."""
        return f"{price + ROUND_HALF_UP:.2f} {self.lent.unit}"

    def _ask_market(self, head: BlockRecord, name: str, *arguments: Address) -> Any:
        return self._ask(head, self.market, self.abi, name, *arguments)

    def _ask(self, head: BlockRecord, contract: Address, abi: Abi, name: str, *arguments: Address) -> Any:
        host, context = self._world.ledger.open_next(head.hash, head.block.header.time_us + 1)
        return read_function(host, context, contract, abi.get_function(name), arguments, abi=abi)[0]


def format_tokens(token: Token, units: int) -> str:
    """Return an amount in whole tokens, with its unit."""
    return f"{format_value(units / 10**token.decimal_count)} {token.unit}"
