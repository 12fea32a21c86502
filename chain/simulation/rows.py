"""A run as plain rows, for pandas, Polars or ``csv.DictWriter``. Times are in seconds, amounts in coins."""

from typing import Any

from chain.errors import InvalidInput
from chain.ledger.transaction import SignedTransaction
from chain.simulation.joining import Joining
from chain.simulation.world import World
from chain.units import SECOND
from chain.wallet.address import encode_address


def build_rows(world: World, table: str) -> list[dict[str, Any]]:
    """Return a row for each block (genesis first), published transaction, or arrival of a block at a node.

    Proposals that have not joined the chain are left out.
    """
    joining = Joining(world)
    canonical = {record.index: record for record in world.tree.iter_branch(joining.get_head())}
    joined = joining.list_joined()
    if table == "blocks":
        not_stale = {*canonical, *joining.find_ahead()}
        return [
            {
                "block": record.height,
                "hash": record.hash.hex(),
                "seconds": joined_us / SECOND,
                "node": record.origin,
                "is_stale": record.index not in not_stale,
                "parent": record.parent.hash.hex() if record.parent else None,
                "transactions": len(record.block.transactions),
                "bytes": record.block.size_bytes,
            }
            for record, joined_us in joined
        ]
    if table == "transactions":
        coin = world.ledger.parameters.coin
        times_us = {record.index: joined_us for record, joined_us in joined}
        blocks = canonical.values()
        paid = {
            receipt.transaction: (block, receipt) for block in blocks for receipt in world.ledger.receipts(block.hash)
        }
        return [
            describe_transaction(record.signed)
            | {
                "node": record.origin,
                "seconds": record.submitted_us / SECOND,
                "amount": record.signed.transaction.action.amount / coin,
                "block": block.height if block else None,
                "block_seconds": times_us[block.index] / SECOND if block else None,
                "fee": receipt.fee / coin if receipt else None,
                "tip": receipt.tip / coin if receipt else None,
            }
            for record in world.transactions.records
            for block, receipt in [paid.get(record.id, (None, None))]
        ]
    if table == "arrivals":
        return [
            {
                "block": record.height,
                "hash": record.hash.hex(),
                "node": node,
                "delay_seconds": (us - record.published_us) / SECOND,
            }
            for record, _ in joined[1:]
            for node, us in enumerate(record.arrival_us.tolist())
            if us <= world.now_us
        ]
    raise InvalidInput("table", table, "blocks, transactions, arrivals", choices=("blocks", "transactions", "arrivals"))


def describe_transaction(signed: SignedTransaction) -> dict[str, str]:
    """Return its hash, kind, sender and recipients."""
    action = signed.transaction.action
    recipients = " ".join(encode_address(payment.recipient) for payment in action.get_payments())
    kind = type(action).__name__.lower()
    return {"transaction": signed.id.hex(), "action": kind, "from": encode_address(signed.sender), "to": recipients}
