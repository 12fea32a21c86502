"""The newest blocks' transactions in sentences, for lessons that follow coins on a page without the explorer."""

from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from typing import Final

from app.course.probe import Probe
from app.run.address_holders import Holders
from app.run.blocks.movements import AssetMovement
from app.run.cache import per_world
from app.run.contracts.contracts import ContractLibrary, get_deployed
from app.run.payments.tokens import get_token
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.payments.transaction_words import describe_deed, describe_reason
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Action, Call
from chain.units import Address, Hash

MAX_BLOCKS: Final = 10
MAX_TRANSACTIONS: Final = 8
"""For each block."""


@dataclass
class BlockContents:
    """A block with transactions."""

    height: int
    sentences: list[str]


_get_contents = per_world(dict[Hash, BlockContents])


def list_contents(probe: Probe) -> list[BlockContents]:
    """Return those of the newest blocks that have transactions, newest first."""
    known = _get_contents(probe.world)
    writer = _SentenceWriter(probe)
    newest = islice(probe.world.tree.iter_branch(probe.head), MAX_BLOCKS)
    records = [record for record in newest if record.block.transactions]
    for record in records:
        if record.hash not in known:
            known[record.hash] = writer.describe_block(record)
    return [known[record.hash] for record in records]


class _SentenceWriter:
    def __init__(self, probe: Probe) -> None:
        self._probe = probe
        self._world = probe.world
        self._holders = Holders(probe.world)
        self._views = TransactionViews(probe.world, probe.at_us)

    @cached_property
    def _library(self) -> ContractLibrary:
        return ContractLibrary()

    def describe_block(self, record: BlockRecord) -> BlockContents:
        transactions = record.block.transactions
        views = (self._views.find(signed.id) for signed in transactions[:MAX_TRANSACTIONS])
        sentences = [self._describe_transaction(view) for view in views if view is not None]
        if len(transactions) > MAX_TRANSACTIONS:
            sentences.append(f"… and {len(transactions) - MAX_TRANSACTIONS} more.")
        return BlockContents(record.height, sentences)

    def _describe_transaction(self, view: TransactionView) -> str:
        created = view.receipt and view.receipt.created
        named = Holders(
            self._world,
            labels={address: self._name(address) for address in view.recipients},
            name_code=lambda _: self._name(created) if created else "",
        )
        deed = describe_deed(view, named, self._name(view.sender), self._name_function(view.action))
        sentences = [f"{deed}.", describe_reason(view.ending, self._world)]
        sentences += map(self._describe_tokens, view.token_movements)
        return " ".join(filter(None, sentences))

    def _describe_tokens(self, movement: AssetMovement) -> str:
        token = get_token(self._world, movement.token, self._probe.at_us) if movement.token else None
        if token is None or movement.item is not None:
            return ""
        tokens = f"{token.format_whole(movement.amount)} {token.unit}"
        target = self._name(movement.target) if movement.target and any(movement.target) else "nobody"
        if not any(movement.source):
            return f"{tokens} went to {target}."
        return f"{tokens} went from {self._name(movement.source)} to {target}."

    def _name_function(self, action: Action) -> str:
        if not isinstance(action, Call):
            return ""
        contract = get_deployed(self._world, action.contract, self._probe.at_us, self._library, self._holders)
        function = contract.abi.find_function(action.data) if contract else None
        return f"“{function.name}” of {self._name(action.contract)}" if function else ""

    def _name(self, address: Address) -> str:
        if token := get_token(self._world, address, self._probe.at_us):
            return token.unit
        contract = get_deployed(self._world, address, self._probe.at_us, self._library, self._holders)
        if contract and contract.artifact:  # several contracts may have the same code
            return f"{contract.artifact.name} ({self._holders.shorten(address)})"
        return self._holders.describe(address)
