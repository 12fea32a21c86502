"""The transactions that nodes have refused. The run keeps them only in its commands."""

from itertools import islice
from typing import NamedTuple

from app.run.cache import per_world
from app.run.reasons import NodeRefusal
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.simulation.commands import SubmitTransaction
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
                    refusal = NodeRefusal(result.rule, result.reason)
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
