"""The transactions that nodes have refused. The run keeps them only in its commands."""

from itertools import islice
from typing import NamedTuple

from app.base.formatting import format_coins, round_up
from app.run.blocks.heads import get_node_tip
from app.run.cache import per_world
from app.run.reasons import NodeRefusal
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Hash, NodeId, TimeUs


class RefusedTransaction(NamedTuple):
    """A transaction that a command gave to a node, and that the node did not take."""

    signed: SignedTransaction
    origin: NodeId
    submitted_us: TimeUs
    refusal: NodeRefusal

    @property
    def id(self) -> Hash:
        return self.signed.id


def describe_shortfall(cost: int, balance: int, ledger: LedgerParameters) -> str:
    """Return why a balance is too low. The engine's words for it are part of a run's digest, so they can't change."""
    decimals = 4 if cost - balance >= ledger.coin // 1000 else None
    has = format_coins(balance, ledger, decimals)
    needs = format_coins(round_up(cost, ledger) if decimals else cost, ledger)
    return f"the account has {has}, but this costs up to {needs} with its fee"


def _reword(world: World, signed: SignedTransaction, result: Record) -> str:
    if result.rule != "ledger/balance":
        return result.reason
    head = get_node_tip(world, NodeId(result.node), result.time_us)
    balance = world.ledger.state(head.hash).get_account(signed.sender).balance
    cost = signed.transaction.compute_max_cost()
    is_short = balance < cost  # unless a block of the same microsecond has brought the coins
    return describe_shortfall(cost, balance, world.setup.ledger) if is_short else result.reason


class _RefusedLog:
    def __init__(self) -> None:
        self.transactions: list[RefusedTransaction] = []
        self._commands = 0

    def update(self, world: World) -> None:
        history = world.history
        if len(history.commands) == self._commands:
            return
        for index, command in list(islice(history.commands.items(), self._commands, None)):
            if isinstance(command, SubmitTransaction):
                if index + 1 == len(history.records):  # the engine's thread has not recorded the result yet
                    return
                result = history.records[index + 1]
                if result.kind == "refused-transaction":
                    signed = decode_transaction(command.transaction)
                    refusal = NodeRefusal(result.rule, _reword(world, signed, result))
                    self.transactions.append(RefusedTransaction(signed, NodeId(result.node), result.time_us, refusal))
            self._commands += 1


_get_log = per_world(_RefusedLog, _RefusedLog.update)


def list_refused(world: World, at_us: int) -> list[RefusedTransaction]:
    """Return the refused transactions that no node had taken by a time, oldest first."""

    def is_taken(refused: RefusedTransaction) -> bool:
        record = world.transactions.get(refused.id)
        return record is not None and record.submitted_us <= at_us

    until_then = (refused for refused in _get_log(world).transactions if refused.submitted_us <= at_us)
    return [refused for refused in until_then if not is_taken(refused)]
