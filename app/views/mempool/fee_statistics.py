"""Fee statistics: offered tips, base fee history, and expected waiting time by tip."""

from bisect import bisect_right
from typing import Final, NamedTuple

from app.base.formatting import format_amount, format_coins, format_count, format_price, format_span, plural
from app.base.models import Bar, Cell, Column, Series, Table, Tone
from app.run.blocks.index import RunIndex
from app.views.mempool.mempool import Mempool, get_tip
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters

HISTOGRAM_EDGES: Final = (10, 20, 50, 100, 200, 500)
LADDER: Final = (1, 10, 20, 40, 60, 80, 100, 150, 200, 300, 500, 1000)
"""Tips quoted on the screen, in price steps."""
HISTORY_BLOCKS: Final = 120


class Quote(NamedTuple):
    """Expected fee and waiting time of a plain payment with a given tip."""

    tip: int
    fee: int
    """Total fee in units, at the next block's base fee."""
    ahead: int
    """Pending transactions with a higher or equal tip."""
    blocks: int
    """Expected number of blocks; 1 means the next block."""
    wait_us: int


def build_histogram(mempool: Mempool) -> tuple[Bar, ...]:
    """Return the distribution of pending transactions by tip."""
    counts = [0] * (len(HISTOGRAM_EDGES) + 1)
    edges = [edge * mempool.ledger.price_step for edge in HISTOGRAM_EDGES]
    for signed in mempool.view.pending:
        counts[bisect_right(edges, get_tip(signed, mempool.base_fee))] += 1
    names = [format_price(edge, mempool.ledger) for edge in edges]
    labels = [f"<{names[0]}", *names]
    return tuple(Bar(label, (count,), str(count) if count else "") for label, count in zip(labels, counts, strict=True))


def build_fee_history(index: RunIndex, mempool: Mempool, blocks: int = HISTORY_BLOCKS) -> Series:
    """Return the base fee of the latest blocks in 10⁻⁹ coins per gas, by height."""
    head = mempool.head
    gwei = mempool.ledger.gwei
    branch = index.get_branch(head)[max(0, head.height + 1 - blocks) : head.height + 1]
    return Series("base fee", tuple((r.height, r.block.header.base_fee_per_gas / gwei) for r in branch))


def quote(mempool: Mempool, tip: int, interval_us: int) -> Quote:
    """Return a quote for a plain payment that is sent now."""
    ahead = [signed for signed in mempool.view.pending if get_tip(signed, mempool.base_fee) >= tip]
    gas = sum(signed.transaction.gas_limit for signed in ahead)
    blocks = 1 + (gas + TRANSFER_GAS - 1) // mempool.ledger.gas_limit
    return Quote(
        tip=tip,
        fee=TRANSFER_GAS * (mempool.base_fee + tip),
        ahead=len(ahead),
        blocks=blocks,
        wait_us=blocks * interval_us,
    )


_LADDER_COLUMNS: Final = (
    Column("tip", 5, "right", kind="cost"),
    Column("fee", 8, "right", kind="cost"),
    Column("ahead", 5, "right", kind="quantity"),
    Column("block", 5, kind="quantity"),
    Column("≈ wait", 8, "right", is_flexible=True, kind="quantity"),
)


def build_ladder(mempool: Mempool, interval_us: int, own_tip: int | None) -> Table[Quote]:
    """Return quotes for several tips, including the user's."""
    ledger = mempool.ledger

    def build_row(quote: Quote) -> tuple[Cell, ...]:
        is_own = quote.tip == own_tip
        tone: Tone
        if quote.blocks == 1:
            tone = "good"
        elif quote.blocks <= 3:
            tone = "warning"
        else:
            tone = "bad"
        return (
            Cell(("▸" if is_own else "") + format_price(quote.tip, ledger), "strong" if is_own else "text"),
            Cell(format_amount(quote.fee, ledger, 6)),
            Cell(format_count(quote.ahead), "muted"),
            Cell("next" if quote.blocks == 1 else f"+{quote.blocks}", tone),
            Cell(format_span(quote.wait_us) if quote.wait_us else "–", "muted"),
        )

    tips = sorted({steps * ledger.price_step for steps in LADDER} | ({own_tip} if own_tip is not None else set()))
    quotes = [quote(mempool, tip, interval_us) for tip in tips]
    return Table("What a fee buys", _LADDER_COLUMNS, quotes, build_row, identify=lambda quoted: quoted.tip)


def describe_quote(quote: Quote | None, ledger: LedgerParameters) -> str:
    """Return a summary of the quote for the user's tip."""
    if quote is None:
        return "type a tip to get an estimate"
    block = "the next block" if quote.blocks == 1 else f"block {quote.blocks} from now"
    return f"{block}, {plural(quote.ahead, 'payment')} ahead, {format_coins(quote.fee, ledger, 6)}"
