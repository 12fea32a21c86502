"""CSV export, including a run's blocks.

Spreadsheets execute formulas even from CSV files, and memos are untrusted. So text that looks like a formula gets a
leading apostrophe, every cell is quoted, and control characters are removed. Numbers remain numbers.

Source: OWASP, CSV injection; RFC 4180.
"""

import csv
import io
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Final

from app.base.formatting import format_amount
from app.base.storage.atomic import SHARED_MODE, STANDARD_STREAM
from app.base.text import clean
from app.run.destroying import Request, write_file
from chain.ledger.parameters import LedgerParameters
from chain.simulation.rows import build_rows, describe_transaction
from chain.simulation.world import World
from chain.units import Hash

BLOCK_COLUMNS: Final = (
    "block", "hash", "seconds", "node", "is_stale", "transaction", "action", "from", "to", "amount", "memo",
)  # fmt: skip
_STARTS_A_FORMULA: Final = ("=", "+", "-", "@", "＝", "＋", "－", "＠", "|", "%")


def build_csv(columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return a table as CSV. The caller must sanitize the cells."""
    buffer = io.StringIO()
    writer = csv.writer(buffer, quoting=csv.QUOTE_ALL, lineterminator="\r\n")
    writer.writerow(columns)
    writer.writerows(rows)
    return buffer.getvalue()


def write_csv(path: Path, text: str, *, overwrite: bool = False, mode: int = SHARED_MODE) -> None:
    """Write a table to a new file, with a byte-order mark for Excel, or without it to standard output for ``-``.

    Raises ExistingFile, StorageError.
    """
    is_stream = str(path) == STANDARD_STREAM
    content = text.encode("utf-8" if is_stream else "utf-8-sig")
    write_file(path, content, Request.FORCE if overwrite else None, mode)


def make_harmless(text: str) -> str:
    """Sanitize a text so that no spreadsheet treats it as a formula."""
    plain = clean(text, 2_000).strip()
    return "'" + plain if plain.startswith(_STARTS_A_FORMULA) else plain


def format_number(units: int, ledger: LedgerParameters) -> str:
    """Return units as coins, exactly and without grouping: ``-12.5``."""
    return format_amount(units, ledger).replace(" ", "")


def iter_blocks(world: World) -> Iterator[list[str]]:
    """Yield a row for each transaction in a block and for each empty block."""
    for row in build_rows(world, "blocks"):
        record = world.tree[Hash(bytes.fromhex(row["hash"]))]
        stem = [str(row["block"]), row["hash"], f"{row['seconds']:.6f}", str(row["node"]), str(int(row["is_stale"]))]
        for signed in record.block.transactions:
            action = signed.transaction.action
            memos = make_harmless(" · ".join(payment.memo for payment in action.get_payments() if payment.memo))
            amount = format_number(action.amount, world.setup.ledger)
            yield [*stem, *describe_transaction(signed).values(), amount, memos]
        if not record.block.transactions:
            yield stem + [""] * (len(BLOCK_COLUMNS) - len(stem))
